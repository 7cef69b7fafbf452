/* servers/plans/servers.h - how plans differ in a world whose guests boot images.
 *
 *     0 ── boots, set-up ──► begin ── operations, and faults ──► end of the window ── the list ──► end
 *
 * Such a run takes seconds, mostly for booting. The software under test is the user's servers.
 *
 *  V1. All plans of a world run identically up to `begin`, because they have the same seed and
 *      the same settings.
 *  V2. Plans keep the scenario's kind of end, so a plan ends when its workload does.
 *  V3. Plans draw only faults that a server should survive, and no fault that affects only a
 *      client.
 *  V4. A VM boots again when its node has power again, unless the scenario says otherwise.
 *  V5. The text of a plan contains the digest of each image.
 *  V6. The faults of a plan begin at its fork and stay close together, because even idle servers
 *      are expensive to simulate.
 *  V7. Each workload ends with a full checkup, unless the scenario says otherwise.
 *  V8. A node's disk that says nothing about its cache may lose any subset of its unflushed
 *      writes, and ext4 commits as often as Linux does by default.
 *  V9. A plan has a fresh or a settled start. In a settled one, all servers run `sync` at `begin`,
 *      and the faults come after that. The item counts as part of the scenario, and not as injected.
 *      Servers that `prepare` has set up completely need no settled start.
 * V10. Each service has a `start-limit`, unless the scenario says otherwise.
 * V11. If the timeline pauses before `begin`, the kernel meanwhile writes what the first start has not
 *      synced. Some plans therefore cut the power early in that pause, and run from time 0.
 * V12. Each workload outlasts the plan's faults, unless the scenario says otherwise. It does not if the
 *      timeline has later faults of its own, which may rely on the workload's end. */
#ifndef ORRERY_SEARCH_SERVERS_H
#define ORRERY_SEARCH_SERVERS_H

#include "language/timeline/test_template.h"
#include "search/fuzz/plans/catalog.h"
#include "search/fuzz/plans/sketch.h"
#include "servers/plans/server_leaders.h"
#include "servers/plans/walk_map.h"

#define SERVERS_ACKS_MAX        64U  /* The size of the sample of acknowledged changes. */
#define SERVERS_MEMBERS_MAX     256U /* of all workloads together */
#define SERVERS_OBSTACLE_BYTES  160U
#define SERVERS_SYNC_ITEM       "fuzz-sync" /* The name of the item of V9. */
#define SERVERS_EARLY_OUTAGE_NS SIM_S       /* The length of the power cut of V11. */
#define SERVERS_COMMANDS_MAX    8U /* So many different offered commands are events of pairs. */
/* If the lease is unknown, an outage at least outlasts the default timeout of a workload. */
#define SERVERS_DEFAULT_OUTAGE_NS (5 * SIM_S)
/* With fewer nodes, a minority of the servers is a single one. */
#define SERVERS_MINORITY_NODES_MIN 5U

/* What the run without faults shows of a test template (server_templates.h). */
struct template_window {
    struct test_commands commands; /* There are none if no template has run. */
    struct template_names names;
    uint32_t item;
    sim_time first_at; /* When the `first` command began, or 0. */
    sim_time schedule_at;
    uint32_t server_count; /* 0 if the scenario decides which VMs are servers. */
    char servers[1024];    /* Their names, as a list in YAML without its brackets. */
};

/* When the judged commands ran (suite_pauses.h). `end` is 0 if the scenario has none. */
struct suite_window {
    uint32_t vm, turn_count;        /* `vm` is where the first of them ran. */
    sim_time begin, end, turns[32]; /* Without turns, the first is 0. */
    sim_time set_up_at; /* When a plan may change their circumstances, before `begin`. */
};

/* A server that answers a workload (server_members.h). The workloads of a file count from 0. */
struct servers_member {
    uint32_t workload, vm;
};

/* The fault window and related facts, measured in the run without faults. The struct has no
 * pointers, so it can be sent through a pipe. */
struct servers_window {
    struct template_window tests;
    struct suite_window suite;
    sim_time begin, end, run_end;
    sim_time early_begin, early_end; /* When the power cut of V11 may begin; both 0 for never. */
    sim_time checkup_ns;             /* The time that a plan must leave for the longest checkup. */
    /* An even sample of the times at which changes were acknowledged. A crash at such a time is
     * the most likely to lose data. */
    sim_time ack_times[SERVERS_ACKS_MAX];
    uint32_t ack_count;
    struct servers_member members[SERVERS_MEMBERS_MAX];
    uint32_t member_count;
    uint32_t client_containers; /* A set of stations (server_containers.h). */
    struct server_leaders leaders;
    struct walk_map walk;
    uint32_t fault_kinds;           /* The result of server_fault_kinds_of. */
    bool has_followers, has_copies; /* Servers run on several nodes, and several have disks. */
    uint32_t command_count,
        undone_commands; /* The second has a bit for each command with an undo. */
    bool may_settle;     /* A server has a disk, and the run had no settled start. */
    bool is_prepared;    /* No server with a disk is set up during the run (V9). */
    bool is_replicated;  /* The servers run on several nodes, or in several containers. */
    bool has_initiators; /* A LUN or share is presented to guests. */
    char late_item[NAME_BYTES_MAX + 1]; /* The first item that starts after all workloads, or "". */
    char shielded_vm[NAME_BYTES_MAX +
                     1]; /* The first VM with both spared and other services, or "". */
    char obstacle[SERVERS_OBSTACLE_BYTES]; /* What did not work even without faults, or "". */
};

/* Returns the number of times in the window at which plans fork. */
uint64_t servers_fork_slots(const struct servers_window *window);
/* Returns the time just after the acknowledged change with index `slot`. If the window has no such
 * changes, `slot` counts its milliseconds. */
sim_time servers_fork_time(const struct servers_window *window, uint64_t slot);

/* Edits the scenario's sketch: VMs start with their nodes (V4), images get digests (V5),
 * workloads get full checkups and continuations (V7, V12), disks get volatile caches (V8), and services
 * get limits (V10). */
void servers_prepare(struct sketch *sketch, const struct scenario *scenario);
/* Gives the scenario's sketch, which has no injected items, a settled start (V9). Returns the item. */
const struct yaml_node *servers_add_sync(struct sketch *sketch, const struct scenario *scenario,
                                         const struct servers_window *fresh);
/* Returns whether an expectation needs recovery time after the faults. Expectations that refer
 * only to actions do not, because they are judged as soon as the actions end. */
bool servers_need_recovery(const struct scenario *scenario);
/* Sets the sketch's end to the `written` end, extended for the recovery, the checkup, and faults
 * that last `overtime` beyond the window (V2). */
void servers_set_end(struct sketch *sketch, const struct scenario_end *written, sim_time window_end,
                     sim_time overtime, sim_time recovery_ns, sim_time checkup_ns);
/* If the run without faults has reached the sketch's limit, moves that to leave time for the checkup of V7.
 * Returns whether it did. */
bool servers_allow_for_checkup(struct sketch *sketch, const struct servers_window *window);

/* Returns how long a restart has to wait so that each workload shows whether the servers recover
 * without it. `limit_ns` stands for a missing `recovers-within`; with 0, such a workload does not count. */
sim_time servers_restart_delay(const struct scenario *scenario, sim_time limit_ns);

/* Returns the weight that replaces the row's own weight in a world with servers (V3). */
uint32_t servers_weight(const struct catalog_row *row);
/* Returns whether the part is exempt from faults (V3): it is a client VM, which only runs
 * workloads against others, or belongs to a node that hosts only such VMs. */
bool servers_is_exempt(const struct scenario *scenario, struct scenario_part part);
/* Returns whether a fault of the whole part would strike a service that is `spared`. */
bool servers_holds_spared(const struct scenario *scenario, struct scenario_part part);
/* Returns the VM's isolated container number `index`, modulo their count, or NULL if it has none.
 * Spared containers and set-up jobs do not count. */
const char *servers_container(const struct scenario *scenario, uint32_t vm, uint32_t index);
uint32_t servers_container_count(const struct scenario *scenario, uint32_t vm);

/* Returns whether the VM is a server: it boots an image and is not a mere client. */
bool servers_is_server(const struct scenario *scenario, uint32_t vm);
/* Returns whether both VMs are servers, with the same image and services of the same names. */
bool servers_are_peers(const struct scenario *scenario, uint32_t a, uint32_t b);
/* Returns whether a server starts on the node. */
bool servers_run_on(const struct scenario *scenario, uint32_t node);
uint32_t servers_count_nodes(const struct scenario *scenario);
struct scenario_program;
/* Returns whether a service of the VM is an isolated container that faults may strike. */
bool servers_may_strike_alone(const struct scenario *scenario, uint32_t vm,
                              const struct scenario_program *program);
/* Returns whether the VM's data store may be embedded in commands, rather than only in its
 * services. */
bool servers_may_embed_store(const struct scenario *scenario, uint32_t vm);
/* Returns whether the VM is a server with a disk. */
bool servers_keeps_data(const struct scenario *scenario, uint32_t vm);
/* Returns the number of servers with a disk. A fault may stop all of them at once. */
uint32_t servers_count_with_data(const struct scenario *scenario);

struct scenario_offer;
/* Returns how many commands the VM's services offer. */
uint32_t servers_offer_count(const struct scenario *scenario, uint32_t vm);
/* Returns the VM's offer with this index, modulo their number, or NULL if it has none. */
const struct scenario_offer *servers_offer(const struct scenario *scenario, uint32_t vm,
                                           uint32_t index);

struct server_command {
    const struct scenario_offer *offer; /* NULL if there is no such command. */
    uint32_t vm, index;                 /* The arguments of servers_offer. */
};
/* Returns the scenario's command with this number, in the VM `preferred` if that has it. Services of
 * the same name count once. */
struct server_command servers_command(const struct scenario *scenario, uint32_t number,
                                      uint32_t preferred);
/* Returns for how long the offer's `undo` is repeated. */
sim_time servers_undo_timeout(const struct scenario_offer *offer);

#endif

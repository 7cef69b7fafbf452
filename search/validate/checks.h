/* search/validate/checks.h - the state and helpers that all checks share. A check is a function
 * with a row in the table of validation.c. */
#ifndef ORRERY_SEARCH_VALIDATE_CHECKS_H
#define ORRERY_SEARCH_VALIDATE_CHECKS_H

#include "language/hosts/scenario_clusters.h"
#include "language/load/scenario_tree.h"
#include "search/validate/validation.h"

#define HOUR_S INT64_C(3600)

/* The steps in which a cluster is set up. */
enum setup_step { STEP_HOSTS, STEP_STORAGE, STEP_CLUSTER, STEP_VMS, STEP_TIMELINE, SETUP_STEPS };

/* A scenario text that is parsed once and then loaded with different edits. */
struct parsed_text {
    struct scenario_tree tree;
    struct diagnostics *sources;
    uint32_t cell;
};

struct validator {
    struct validation *validation;
    struct check *check; /* The check that is running. */
    const char *only;
    validation_progress_callback *on_progress;
    void *progress_context;
    uint32_t jobs;
    volatile sig_atomic_t *signal;
    struct validation_progress progress;
    struct parsed_text file, resolved;
    const char *proposed_nodes;     /* The nodes of the proposed cluster, or NULL. */
    bool has_only_standalone_hosts; /* Neither the file nor --nodes names a cluster. */
    bool is_imported;
    bool
        sees_state; /* The trials of the running check have the state of hosts, links and witnesses. */
    struct scenario *whole; /* The scenario as it would run, or NULL if the file has errors. */
    /* `written` is the whole file, with names resolved but no rule applied. `scenario` contains
     * only the set-up steps that succeed, and is NULL if none does. Parts that exist in both
     * have the same indices. */
    struct scenario *written, *scenario;
    /* The file without its timeline, or NULL if it has no replicas. */
    struct scenario *replicated;
    enum setup_step failed_step; /* The first step that failed, or SETUP_STEPS if none did. */

    /* The cluster under test, and the results that checks pass on to later checks. */
    uint32_t cluster;
    /* The validator from which setup_isolate_cluster made this one, or NULL. */
    const struct validator *parent;
    struct scenario_parts nodes;
    bool is_proposed, has_formed;
    member_set *lun_members;     /* For each LUN: the set of members that could open it. */
    member_set *vm_members;      /* For each VM: the set of members that can run it. */
    member_set critical_members; /* The set of members whose crash loses quorum. */
};

/* ---- results (validation.c) ---- */

/* Formats a string that stays valid as long as the validation. */
#define WORDS(v, ...) arena_print(&(v)->validation->arena, __VA_ARGS__)
const char *time_words(struct validator *v, sim_time ns);
const char *size_words(struct validator *v, int64_t bytes);
const char *member_name(const struct validator *v, uint32_t member);
/* Returns the names of a set of members, such as "node1, node2 and node4". */
const char *member_names(struct validator *v, member_set set);

/* Adds a finding to the running check. Findings that differ only in `part`, which may be NULL,
 * are merged, so the verb of `problem` must suit both a singular and a plural subject. */
struct finding *add_finding(struct validator *v, enum check_result result, const char *part,
                            const char *problem, const char *remedy);
/* Like add_finding, for a problem with a figure that differs from part to part. Findings with
 * the same result and remedy are merged, and keep the problem with the greatest `size`. */
void add_worst_finding(struct validator *v, enum check_result result, const char *part,
                       int64_t size, const char *problem, const char *remedy);
/* Records a headroom. Its `sentence` has no full stop, and its texts must be in the arena. */
void add_headroom(struct validator *v, struct headroom found);
/* Marks the running check as skipped, unless it has findings. */
void check_skip(struct validator *v, const char *why);
void show_progress(const struct validator *v);
/* Adds a table of the inventory. The headings end with NULL. */
struct report_table *add_listing(struct validator *v, const char *name,
                                 const char *const *headings);

/* Creates a table like that of add_listing, but does not add it to the inventory. The caller
 * owns it. */
struct report_table *listing_table(struct validator *v, const char *const *headings);

/* Returns whether a signal has interrupted the validation. After that no trial starts, and new
 * findings and headroom figures are dropped. */
static inline bool is_interrupted(const struct validator *v)
{
    return *v->signal != 0;
}

static inline member_set all_members(const struct validator *v)
{
    return member_set_below(v->nodes.count);
}

/* ---- words for whoever reads them (advice.c) ---- */

/* One text in several wordings. The reader of an import has not written its keys, and changes the real
 * system. */
struct advice {
    const char *keys;              /* For a scenario that was written by hand. */
    const char *steps;             /* For an import of any product. */
    const char *hyper_v, *proxmox; /* Each may be NULL; otherwise it replaces `steps`. */
};
const char *advice_choose(const struct validator *v, struct advice advice);
#define ADVICE(v, ...) advice_choose(v, (struct advice){.keys = __VA_ARGS__})

/* ---- single points of failure (critical_parts.c) ---- */

void names_add(struct validation *validation, struct names *names, const char *name);
/* Sorts the names and returns them as text. `names` must not be empty. `names_max` is passed to
 * name_list_add. */
const char *names_words(struct validation *validation, struct names names, uint32_t names_max);
/* Records `part` as a single point of failure, without which `vms` stay down. `noun` must be a
 * string constant. */
void record_critical_part(struct validator *v, struct scenario_part part, const char *noun,
                          struct names vms);
/* Reports the recorded single points of failure. Call it after the last check. */
void report_critical_parts(struct validator *v);

/* ---- the state of today (check_state.c) ---- */

/* Sets the validation's `blemishes`, before any check. */
void state_survey(struct validator *v);
/* Returns whether check_state has anything to look at. */
bool state_is_checked(const struct validator *v);
/* Returns the first blemish of a kind that the part of this name has, or NULL. */
const struct blemish *state_find(const struct validator *v, enum blemish_kind kind,
                                 const char *name);
/* Returns whether check_state has reported a missing switch in the cluster under test. */
bool state_explains_networks(const struct validator *v);
/* Returns `remedy`, or the advice to mend the state first if that leaves the cluster short of hosts,
 * or with `is_of_votes` short of votes. */
const char *state_remedy_first(struct validator *v, bool is_of_votes, const char *remedy);
void state_add_finding(struct validator *v, const struct blemish *blemish);
/* Returns whether the part is a drive or controller of a storage that an import has only guessed. */
bool state_part_is_guessed(const struct scenario *scenario, struct scenario_part part);
/* Returns the part's name for a report. A guessed part has no name that the user would know. */
const char *state_part_shown(const struct scenario *scenario, struct scenario_part part);
void check_state(struct validator *v);

/* ---- loading (setup.c) ---- */

#define PROPOSED_CLUSTER "proposed-cluster"

/* Loads the parsed text with an edit applied. If the loader refuses it, returns NULL and sets
 * `*errors` to the loader's messages. */
struct scenario *load_edited(struct validator *v, const struct parsed_text *parsed_text,
                             const struct scenario_edit *edit, const char **errors);
/* Removes `key` from each entry of the tree's section `parts`, such as "vms". */
void setup_remove_key(struct yaml_node *root, const char *parts, const char *key);
/* Removes the replicas of the scenario's VMs from its tree, except for replication jobs, without
 * which their VMs cannot be in a cluster. */
void setup_remove_replicas(const struct scenario *scenario, struct yaml_node *root);
/* Removes from the tree everything that belongs to steps after `last`, except for the timeline. */
void setup_keep_steps(struct yaml_node *root, enum setup_step last);
/* Reads the scenario file. Prints the errors and returns false if the file cannot be understood. */
bool setup_open(struct validator *v, const struct validation_options *options, FILE *errors);
/* Sets `replicated`. A proposed cluster is left out, because its nodes may include both sites of
 * a replica. */
void setup_load_replicas(struct validator *v);
/* Runs a check of the whole file without the proposed cluster. */
void setup_check_standalone(struct validator *v, void (*check)(struct validator *v));
/* Makes `isolated` a copy of `v` without the other clusters and their VMs; nodes keep their
 * indices. Returns false if there are no other clusters, or if the cluster needs one of their
 * VMs. */
bool setup_isolate_cluster(struct validator *v, struct validator *isolated);
/* Passes the results that later checks need from `isolated` back to `v`, and releases
 * `isolated`. */
void setup_close_isolated(struct validator *v, struct validator *isolated);
void setup_close(struct validator *v);

/* ---- the checks ---- */

void check_steps(struct validator *v); /* setup.c; sets `scenario` */
void check_order(struct validator *v); /* check_order.c */
/* check_inventory.c */
void check_unused_networks(struct validator *v);
/* Words for the protocol of the storage that has a portal on a network, such as "smb" and "the
 * SMB traffic to nas". */
struct storage_protocol {
    const char *use, *traffic;
};
struct storage_protocol storage_protocol_on(struct validator *v, uint32_t network);
/* Returns whether the file specifies the member's `cpu`. */
bool has_given_cpu(const struct validator *v, uint32_t member);
void check_nics(struct validator *v);
/* check_network.c */
void check_reachability(struct validator *v);
void check_mtu(struct validator *v);
/* check_migration.c */
void check_migration(struct validator *v);
void check_processors(struct validator *v);
/* check_disks.c */
void check_disks(struct validator *v); /* sets `lun_members` */
void check_latency(struct validator *v);
void check_multipath(struct validator *v);
/* check_plans.c */
bool has_recovery_plan(const struct scenario *scenario);
void check_recovery_plans(struct validator *v);
/* check_pool.c */
bool uses_pool(const struct validator *v);
void check_pool(struct validator *v);
/* check_shares.c */
bool uses_shares(const struct validator *v);
void check_shares(struct validator *v);
/* check_reservations.c */
void check_reservations(struct validator *v);
void check_arbitration(struct validator *v);
void check_disk_failover(struct validator *v);
/* check_system.c */
void check_clocks(struct validator *v);
bool has_known_disk_witness(const struct validator *v);
void check_witness(struct validator *v);
void check_formation(struct validator *v); /* sets `has_formed` */
void check_volumes(struct validator *v);
void check_placement(struct validator *v); /* sets `vm_members` */
/* check_sites.c */
void check_network_choice(struct validator *v);
void check_switches(struct validator *v);
void check_sites(struct validator *v);
/* check_replicas.c */
void check_replica_memory(struct validator *v);
void check_replica_space(struct validator *v);
void check_replica_line(struct validator *v);
/* Returns the VMs whose changes cannot reach a replica without this line. */
struct names replicas_that_need(struct validator *v, uint32_t line);
/* The space that replicas occupy on a place or a thin disk. */
struct replica_space {
    int64_t fixed_bytes, growing_bytes;
};
struct replica_space replicas_space_on(const struct validator *v, const char *name);
/* Returns the total startup memory of the replicas that would fail over to the cluster under
 * test. */
int64_t replicas_memory(const struct validator *v);
/* check_failures.c */
void check_single_failures(struct validator *v);
/* check_losses.c */
/* Injects a fault, given in YAML, in a new trial. Returns the set of members that have quorum
 * once the cluster has recovered. */
member_set quorate_members_after(struct validator *v, const char *fault);
void check_redundancy(struct validator *v);
void check_quorum(struct validator *v); /* sets `critical_members` */
void check_spare_memory(struct validator *v);
/* first_fatal_crash returns the first of `members` after whose crash a VM stays down or lacks
 * memory, or MEMBER_NONE. The cluster's load is first increased by `growth`. */
struct trial_growth;
uint32_t first_fatal_crash(struct validator *v, member_set members,
                           const struct trial_growth *growth);
void find_memory_headroom(struct validator *v); /* memory_headroom.c */

#endif

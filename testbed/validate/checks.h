/* testbed/validate/checks.h - what checks work with. A check is a function, and a row of the table
 * in validation.c. */
#ifndef ORRERY_TESTBED_VALIDATE_CHECKS_H
#define ORRERY_TESTBED_VALIDATE_CHECKS_H

#include "testbed/language/load/scenario_tree.h"
#include "testbed/language/scenario_clusters.h"
#include "testbed/validate/validation.h"

/* The steps in which a cluster is set up. */
enum setup_step { STEP_HOSTS, STEP_STORAGE, STEP_CLUSTER, STEP_VMS, STEP_TIMELINE, SETUP_STEPS };

/* A text that was read once, and is loaded with different edits. */
struct draft {
    struct scenario_tree tree;
    struct diagnostics *sources;
    uint32_t cell;
};

struct validator {
    struct validation *validation;
    struct check *check; /* the one that runs */
    const char *only;
    validation_look *look;
    void *look_context;
    uint32_t jobs;
    volatile sig_atomic_t *signal;
    struct validation_progress progress;
    struct draft file, resolved;
    const char *proposed_nodes; /* or NULL */
    bool has_only_lone_hosts;   /* neither the file nor --nodes names a cluster */
    struct scenario *whole;     /* the file as it would run; NULL if it has errors */
    /* All of the file, with names looked up but no rule applied; and the steps that work, or NULL.
     * Parts that both have are numbered alike. */
    struct scenario *written, *scenario;
    struct scenario
        *replicated; /* the file as it is, without its timeline; NULL without replicas */
    enum setup_step failed_step; /* SETUP_STEPS: none */

    /* The cluster that is being tested, and what checks pass on to later ones. */
    uint32_t cluster;
    const struct validator *parent; /* of one that setup_alone has made; else NULL */
    struct scenario_parts nodes;
    bool is_proposed, forms;
    uint32_t *lun_members;  /* by LUN: the set of members that could open it */
    uint32_t *vm_members;   /* by VM: the set of members that can run it */
    uint32_t vital_members; /* those without which quorum is lost */
};

/* ---- results (validation.c) ---- */

/* A text that lives as long as the validation. */
#define WORDS(v, ...) arena_print(&(v)->validation->arena, __VA_ARGS__)
const char *time_words(struct validator *v, sim_time ns);
const char *size_words(struct validator *v, int64_t bytes);
const char *member_name(const struct validator *v, uint32_t member);
/* "node1, node2 and node4" */
const char *member_names(struct validator *v, uint32_t set);

/* Findings that differ only in `part`, which may be NULL, become one. So the verb of `problem` has
 * to suit one part and several. */
struct finding *check_finds(struct validator *v, enum check_result result, const char *part,
                            const char *problem, const char *remedy);
/* For a problem with a figure that differs from part to part. Findings with the same result and
 * remedy become one, with the problem of the greatest `size`. */
void check_finds_worst(struct validator *v, enum check_result result, const char *part,
                       int64_t size, const char *problem, const char *remedy);
/* `sentence` has no full stop. */
void check_margin(struct validator *v, enum margin_kind kind, const char *part, int64_t value,
                  const char *sentence);
void check_skip(struct validator *v, const char *why);
void show_progress(const struct validator *v);
/* Adds a table of the inventory. The headings end with NULL. */
struct report_table *check_listing(struct validator *v, const char *name,
                                   const char *const *headings);

/* A table like it, which the caller owns. */
struct report_table *listing_table(struct validator *v, const char *const *headings);

/* From then on no trial starts, and findings and margins are dropped. */
static inline bool is_interrupted(const struct validator *v)
{
    return *v->signal != 0;
}

static inline bool set_has(uint32_t set, uint32_t member)
{
    return (set >> member & 1) != 0;
}

static inline uint32_t all_members(const struct validator *v)
{
    return (1u << v->nodes.count) - 1;
}

/* ---- single points of failure (vital_parts.c) ---- */

void names_add(struct validation *validation, struct names *names, const char *name);
/* Sorts them. There is at least one; `most` is that of name_list_add. */
const char *names_words(struct validation *validation, struct names names, uint32_t most);
/* These VMs stay down without the part. `noun` is a constant. */
void check_vital_part(struct validator *v, struct scenario_part part, const char *noun,
                      struct names vms);
/* After the last check. */
void tell_vital_parts(struct validator *v);

/* ---- loading (setup.c) ---- */

#define PROPOSED_CLUSTER "proposed-cluster"

/* NULL if the loader refuses it; `errors` are its messages then. */
struct scenario *draft_load(struct validator *v, const struct draft *draft,
                            const struct scenario_edit *edit, const char **errors);
/* Removes `key` from each of the `parts` ("vms") of a tree. */
void setup_remove_key(struct yaml_node *root, const char *parts, const char *key);
/* Takes out what belongs to later steps, except for the timeline. */
void setup_keep_steps(struct yaml_node *root, enum setup_step last);
/* Reads the file. False, with the errors printed, if it cannot be understood. */
bool setup_open(struct validator *v, const struct validation_options *options, FILE *errors);
/* Sets `replicated`. Both sites may be among the nodes of a proposed cluster, so that is left out. */
void setup_load_replicas(struct validator *v);
/* Runs a check of the whole file without the proposed cluster. */
void setup_check_as_lone_hosts(struct validator *v, void (*check)(struct validator *v));
/* Makes `alone` like `v`, without the other clusters and their VMs; nodes keep their numbers. False
 * if there are none, or if the cluster needs one of those VMs. */
bool setup_alone(struct validator *v, struct validator *alone);
/* Hands on what its check has found out for later ones. */
void setup_close_alone(struct validator *v, struct validator *alone);
void setup_close(struct validator *v);

/* ---- the checks ---- */

void check_steps(struct validator *v); /* setup.c; sets `scenario` */
void check_order(struct validator *v); /* check_order.c */
/* check_inventory.c */
void check_unused_networks(struct validator *v);
/* Of the storage that has a portal on the network: "smb" and "the SMB traffic to nas". */
struct storage_protocol {
    const char *use, *traffic;
};
struct storage_protocol storage_protocol_on(struct validator *v, uint32_t network);
bool has_given_cpu(const struct validator *v, uint32_t member);
void check_nics(struct validator *v);
/* check_network.c */
void check_reach(struct validator *v);
void check_mtu(struct validator *v);
/* check_migration.c */
void check_migration(struct validator *v);
void check_processors(struct validator *v);
/* check_disks.c */
void check_disks(struct validator *v); /* sets `lun_members` */
void check_latency(struct validator *v);
void check_multipath(struct validator *v);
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
void check_formation(struct validator *v); /* sets `forms` */
void check_volumes(struct validator *v);
void check_placement(struct validator *v); /* sets `vm_members` */
/* check_sites.c */
void check_choice(struct validator *v);
void check_switches(struct validator *v);
void check_sites(struct validator *v);
/* check_replicas.c */
void check_replica_memory(struct validator *v);
void check_replica_space(struct validator *v);
void check_replica_line(struct validator *v);
/* The VMs whose changes have no way to a replica without that line. */
struct names replicas_that_need(struct validator *v, uint32_t line);
/* What replicas take of the place or thin disk with that name. */
struct replica_space {
    int64_t fixed_bytes, growing_bytes;
};
struct replica_space replicas_space_on(const struct validator *v, const char *name);
/* The memory of those that would fail over to the cluster of the check. */
int64_t replicas_memory(const struct validator *v);
/* check_failures.c */
void check_single_failures(struct validator *v);
/* check_losses.c */
/* The set of members that have quorum once the cluster has got over a fault, which is given in YAML. */
uint32_t survivors_of(struct validator *v, const char *fault);
void check_redundancy(struct validator *v);
void check_quorum(struct validator *v); /* sets `vital_members` */
void check_spare_memory(struct validator *v);
/* Of a set of members, after whose crash a VM of the grown cluster stays down or lacks memory; or
 * MEMBER_NONE. */
struct trial_growth;
uint32_t first_fatal_crash(struct validator *v, uint32_t members,
                           const struct trial_growth *growth);
void margins_of_memory(struct validator *v); /* margins_memory.c */

#endif

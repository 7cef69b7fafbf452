/* language/scenario.h - a scenario as typed structs: what the world is built from.
 *
 * scenario_load_file reads a YAML file and what it extends, applies `--set`, expands ranges, fills these structs as language/schema.h describes,
 * resolves every name to an index, writes defaults into what was not given, and checks that the parts fit together. What it
 * returns is right: a builder asserts and does not check again. docs/reference/scenario.md is the user's view of the same thing.
 *
 *  S1. Parts of a kind (networks, nodes, clients, VMs) are arrays in the order of name_compare: node2 before node10, whatever the
 *      order of the file. An index is valid for the life of the scenario. Timeline and expectations keep the file's order.
 *  S2. No two parts, actions included, have the same name: a name alone says what is meant.
 *  S3. Times are nanoseconds of run time, sizes bytes, rates bits a second, shares and factors parts per billion, frequencies
 *      occurrences an hour (quantity.h). What may be left out and has no default is QUANTITY_ABSENT, NULL, or SIM_NONE.
 *  S4. `auto` and what depends on other parts (subnets, paging, networks of a migration) is decided at load: no builder sees `auto`.
 *  S5. A loaded struct starts with the node of the tree that it came from, for messages; NULL where the file has none.
 *  S6. scenario_load of what resolved_print (language/load/resolved.h) prints gives an equal scenario. */
#ifndef ORRERY_TESTBED_SCENARIO_H
#define ORRERY_TESTBED_SCENARIO_H

#include "language/hosts/scenario_policy.h"
#include "language/scenario_parts.h"
#include "language/timeline/scenario_expect.h"
#include "language/timeline/scenario_faults.h"
#include "language/vms/scenario_prepare.h"

/* A file includes the topics that it reads, so that a change to one does not recompile the readers of the others. */
struct property_row;
struct scenario_network; /* scenario_networks.h */
struct scenario_link;
struct scenario_site; /* scenario_sites.h */
struct scenario_line;
struct scenario_switch;
struct routes;        /* nic/ip/routes.h */
struct scenario_node; /* scenario_machines.h */
struct scenario_client;
struct scenario_disk; /* scenario_storage.h */
struct scenario_san;
struct scenario_controller;
struct scenario_lun;
struct scenario_file_share; /* scenario_shares.h */
struct scenario_cluster;    /* scenario_clusters.h */
struct scenario_volume;
struct scenario_vm; /* scenario_vms.h */
struct scenario_guest;
struct scenario_vm_disk;
struct scenario_image; /* scenario_images.h */
struct scenario_word;
struct scenario_item;     /* scenario_timeline.h */
struct scenario_options;  /* scenario_load.h */
struct scenario_software; /* user_services.h */

struct scenario_assumption; /* scenario_assumptions.h */

/* Who bears a name: sorted as by strcmp. The name of an item that fires several times has an entry with the first of them, and each
 * repetition has one. */
struct scenario_name {
    const char *name;
    struct scenario_part part;
    struct source_place place; /* where the name is given */
};

enum scenario_ties { SCENARIO_TIES_SORTED, SCENARIO_TIES_SHUFFLE };

#define SCENARIO_THRESHOLDS_MAX 32U
struct scenario_thresholds {
    const struct yaml_node *source;         /* NULL: all are as usual */
    int64_t value[SCENARIO_THRESHOLDS_MAX]; /* by enum rt_threshold */
};

/* What a saved finding states about itself. Its texts may be NULL. */
struct scenario_finding {
    const struct yaml_node *source; /* NULL if the scenario is no finding. */
    const char *scenario; /* The loader applies it, and leaves NULL (load/finding_origin.h). */
    const char *failure, *run, *fixed_run;
    int64_t neighbours, failed, fixed_neighbours;
};

struct scenario {
    const struct yaml_node *source;
    struct arena arena;    /* owns all of it, texts and trees included */
    const char *file;      /* as it was given; what messages call it */
    const char *directory; /* paths in the scenario are relative to it */
    const char *name;
    const char *window_start; /* a time of day (base/clock_time.h), or NULL */
    const char *window_date;  /* a date (base/calendar.h), or NULL */
    const char *exported;     /* When the real system was read (state.h), or NULL. */
    int64_t time_of_day_ns;   /* as written; read it with time_of_day.h */
    sim_time start_time_ns;   /* Derived: the time of day at which the run starts. */
    const char *organisation; /* may be NULL */
    int64_t seed;             /* 0 or more */
    enum scenario_ties ties;
    int64_t scale;        /* as written; read it with scale_of (scale.h) */
    int64_t chosen_scale; /* for `scale: auto` */
    /* The keys that adjust `scale: auto`; QUANTITY_ABSENT where they are left out. */
    int64_t estimate_scale;
    sim_time exact_limit_ns;
    /* If `scale: auto` has gone on to this run, the scale of the last estimate; else 0. */
    int64_t estimated_at;
    int64_t divisor; /* that its values have been divided by: 1, but in scenario_divided's result */
    struct scenario_network *networks;
    uint32_t network_count;
    struct scenario_switch *switches; /* of the networks that have several, in their order */
    uint32_t switch_count;
    struct scenario_line *lines;
    uint32_t line_count;
    const struct routes *routes; /* NULL without lines */
    struct scenario_site *sites;
    uint32_t site_count;
    struct scenario_node *nodes;
    uint32_t node_count;
    struct scenario_client *clients;
    uint32_t client_count;
    struct scenario_san *sans; /* the arrays, and then the file servers */
    uint32_t san_count, array_count;
    struct scenario_san *file_servers; /* among those */
    uint32_t file_server_count;
    struct scenario_file_share **shares; /* of all file servers, in their order */
    uint32_t share_count;
    struct scenario_controller *controllers; /* of all arrays, in their order */
    uint32_t controller_count;
    struct scenario_lun **luns; /* the same */
    uint32_t lun_count;
    struct scenario_cluster *clusters;
    uint32_t cluster_count;
    struct scenario_volume **volumes; /* of all clusters, in their order */
    uint32_t volume_count;
    struct scenario_software *software;
    uint32_t software_count;
    struct scenario_image *images;
    uint32_t image_count;
    struct scenario_prepare prepare;
    struct scenario_resource *resources; /* scenario_resources.h */
    uint32_t resource_count;
    struct scenario_vm *vms;
    uint32_t vm_count;
    struct scenario_vm *standbys; /* replicated VMs at their further sites: scenario_replica.h */
    uint32_t standby_count;
    struct scenario_link
        *links; /* machines in the order nodes, clients, controllers; NICs in their order */
    uint32_t link_count;
    struct scenario_disk **disks; /* of all nodes and arrays, in their order */
    uint32_t disk_count;
    struct scenario_item *timeline; /* expanded: timeline_expand.h */
    uint32_t item_count;
    uint32_t item_room;       /* so many more may be added while it runs: scenario_growth.h */
    struct scenario *lenders; /* the later loads of it that those came from; owned */
    uint32_t first_lent;      /* the first item that it was lent; of a lender, that it has lent */
    struct scenario_item *written; /* the timeline as the file has it */
    uint32_t written_count;
    /* So many items at the start of `written` and of `timeline` have `of_state` set. */
    uint32_t state_item_count;
    struct scenario_sweep sweep;
    struct scenario_policy policy;
    struct scenario_thresholds thresholds;
    struct scenario_end end;
    struct scenario_expect *expect;
    uint32_t expect_count;
    /* A search may change the guests (search/fuzz/plans). */
    bool draws_hard_guests;
    /* It has a PC, or a key or an action of real software. Only then may code call a plug of
     * `servers` (language/language_plug.h). */
    bool has_servers;
    bool is_strict; /* A caveat that is not accepted keeps the run from passing. */
    struct scenario_word
        *accept; /* The names of accepted caveats, as in checks/verdict/caveat.h. */
    uint32_t accept_count;
    struct scenario_assumption *assumptions;
    uint32_t assumption_count;
    struct scenario_column *report;
    uint32_t report_count;
    struct scenario_best best;
    struct scenario_finding finding;
    const char
        *first_range; /* A variable of `ranges` that has its first value by default, or NULL. */
    struct scenario_name *names; /* of all of the above but expectations */
    uint32_t name_count;
};

/* The part of that name ("web", "node2/migration", "move"); kind SCENARIO_NO_PART if there is none. */
struct scenario_part scenario_find(const struct scenario *scenario, const char *name);
uint32_t scenario_part_count(const struct scenario *scenario, enum scenario_part_kind kind);
const char *scenario_part_name(const struct scenario *scenario, struct scenario_part part);
/* The name as the file has it: without the number of a repetition. */
const char *scenario_given_name(const struct scenario *scenario, struct scenario_part part);
const char *scenario_part_kind_name(
    enum scenario_part_kind kind); /* "network", "node", ... "action" */
/* Where a file named in the scenario lies; written to `out` (PATH_MAX). False if that is too long. */
SIM_CHECKED bool scenario_path(const struct scenario *scenario, const char *file, char *out,
                               size_t capacity);

/* Asserts S1 to S5. */
void scenario_check(const struct scenario *scenario);

/* The size of a table by item. */
static inline uint32_t scenario_item_capacity(const struct scenario *scenario)
{
    return scenario->item_count + scenario->item_room;
}
/* The next item that is no move of a drain; item_count behind the last. Item 0 is none. */
uint32_t scenario_next_listed(const struct scenario *scenario, uint32_t item);

/* Links and lines are both wires, and are numbered together: the links first. */
static inline uint32_t scenario_wire_count(const struct scenario *scenario)
{
    return scenario->link_count + scenario->line_count;
}
static inline uint32_t scenario_wire_of(const struct scenario *scenario, struct scenario_part wire)
{
    return wire.index + (wire.kind == SCENARIO_LINE ? scenario->link_count : 0);
}
static inline struct scenario_part scenario_wire(const struct scenario *scenario, uint32_t wire)
{
    return wire < scenario->link_count
               ? (struct scenario_part){SCENARIO_LINK, wire}
               : (struct scenario_part){SCENARIO_LINE, wire - scenario->link_count};
}

#endif

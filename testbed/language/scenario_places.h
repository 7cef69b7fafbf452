/* testbed/language/scenario_places.h - what the disks of VMs lie on, whatever its kind.
 *
 * A *place* is a part of the scenario that `place:` may name: a disk of a node, a LUN, a shared
 * volume or a share. Each kind is a row of scenario_places.c. All other code asks what a place is like, and
 * not which kind it is; scripts/check-walls.sh sees to that. */
#ifndef ORRERY_TESTBED_SCENARIO_PLACES_H
#define ORRERY_TESTBED_SCENARIO_PLACES_H

#include "cluster/storage/storage_kinds.h"
#include "testbed/language/scenario.h"

/* The word that leaves the choice among the disks of a node to the loader. */
#define SCENARIO_LOCAL "local"

struct scenario_place {
    const char *name;
    const char *medium;     /* the name of what has its blocks: of a volume, that is its LUN */
    enum storage_kind kind; /* for the settings of node software */

    bool holds_files; /* else each disk of a VM takes a range of its blocks */
    bool is_remote;   /* several nodes may reach it, so it can hold the state of a VM that moves */
    bool has_one_owner;          /* one node at a time has it, with all its VMs */
    bool is_blank, has_image;    /* of one that holds files */
    uint32_t cluster;            /* only its VMs may lie there; SIM_NONE: any */
    struct scenario_part server; /* the node or the array that it is in; of a mirror, its cluster */
    uint32_t lun;                /* under it, or SIM_NONE */
    int64_t mount_ns, unmount_ns; /* of that */

    uint32_t disk; /* that has all its blocks, or SIM_NONE */
    int64_t start_bytes, size_bytes;
    int64_t *taken_bytes; /* NULL if it is unusable, for a reason that has been reported */
};

/* A bit for each kind of part that is a place. */
uint32_t scenario_place_kinds(void);
bool scenario_is_place(struct scenario_part part);
bool scenario_is_local(const char *place);

/* Of a part that is no place, all is false, NULL or SIM_NONE. */
struct scenario_place scenario_place(const struct scenario *scenario, struct scenario_part part);
struct scenario_place scenario_place_of(const struct scenario *scenario,
                                        const struct scenario_vm_disk *disk);
struct scenario_place scenario_volume_place(const struct scenario *scenario,
                                            const struct scenario_volume *volume);
bool scenario_reaches(const struct scenario *scenario, uint32_t node, struct scenario_part place);

/* Whether it lies on the drives of several nodes. */
static inline bool scenario_place_is_mirror(struct scenario_place place)
{
    return place.server.kind == SCENARIO_CLUSTER;
}

/* The places that hold files, numbered together: the volumes, then the shares. */
uint32_t scenario_file_system_count(const struct scenario *scenario);
struct scenario_part scenario_file_system_at(const struct scenario *scenario, uint32_t number);
uint32_t scenario_file_system_number(const struct scenario *scenario, struct scenario_part part);
/* The keys that say what it holds at the start. Those of a share are a plain volume's. */
struct scenario_volume scenario_file_system(const struct scenario *scenario,
                                            struct scenario_part part);

/* The array or file server that a witness is on; a client is its own. */
static inline struct scenario_part scenario_witness_server(const struct scenario *scenario,
                                                           struct scenario_part witness)
{
    return scenario_is_place(witness) ? scenario_place(scenario, witness).server : witness;
}

bool scenario_has_mirrors(const struct scenario *scenario);

static inline bool scenario_same_part(struct scenario_part a, struct scenario_part b)
{
    return a.kind == b.kind && a.index == b.index;
}

/* The array that it is in, or SIM_NONE. */
static inline uint32_t scenario_place_array(struct scenario_place place)
{
    return place.server.kind == SCENARIO_SAN ? place.server.index : SIM_NONE;
}

static inline int64_t scenario_place_left(struct scenario_place place)
{
    return place.taken_bytes != NULL ? place.size_bytes - *place.taken_bytes : 0;
}

#endif

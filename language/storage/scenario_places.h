/* language/storage/scenario_places.h - one interface to all kinds of storage that hold the disks
 * of VMs.
 *
 * A *place* is a part of the scenario that `place:` may name: a disk of a node, a LUN, a shared
 * volume or a share. Each kind is a row of scenario_places.c. All other code tests the
 * attributes of a place, and not its kind; scripts/check-walls.sh enforces that. */
#ifndef ORRERY_LANGUAGE_SCENARIO_PLACES_H
#define ORRERY_LANGUAGE_SCENARIO_PLACES_H

#include "cluster/storage/storage_kinds.h"
#include "language/scenario.h"

/* The word that leaves the choice among the disks of a node to the loader. */
#define SCENARIO_LOCAL "local"

struct scenario_place {
    const char *name;
    const char *medium; /* The name of the part that holds the blocks, such as a volume's LUN. */
    enum storage_kind kind; /* for the settings of node software */

    bool holds_files; /* If false, each disk of a VM takes a range of the place's blocks. */
    /* Several nodes may reach the place, so it can hold the state of a VM that moves. */
    bool is_remote;
    bool has_one_owner;       /* One node at a time owns the place and runs all VMs on it. */
    bool is_blank, has_image; /* The initial state of a place that holds files. */
    uint32_t cluster; /* The cluster whose VMs alone may use the place, or SIM_NONE for any VM. */
    /* The node or array that contains the place; for a mirror, the cluster. */
    struct scenario_part server;
    uint32_t lun;                 /* The underlying LUN, or SIM_NONE. */
    int64_t mount_ns, unmount_ns; /* The times to mount and unmount the underlying LUN. */

    uint32_t disk; /* The disk that holds all blocks of the place, or SIM_NONE. */
    int64_t start_bytes, size_bytes;
    /* The counter of allocated space. NULL if the place is unusable, for a reason that has been
     * reported. */
    int64_t *taken_bytes;
};

/* Returns a mask with a bit for each kind of part that is a place. */
uint32_t scenario_place_kinds(void);
bool scenario_is_place(struct scenario_part part);
bool scenario_is_local(const char *place);

/* Describes a place. If the part is not a place, all fields are false, NULL or SIM_NONE. */
struct scenario_place scenario_place(const struct scenario *scenario, struct scenario_part part);
struct scenario_place scenario_place_of(const struct scenario *scenario,
                                        const struct scenario_vm_disk *disk);
struct scenario_place scenario_volume_place(const struct scenario *scenario,
                                            const struct scenario_volume *volume);
bool scenario_reaches(const struct scenario *scenario, uint32_t node, struct scenario_part place);

/* Returns whether the place is stored on the drives of several nodes. */
static inline bool scenario_place_is_mirror(struct scenario_place place)
{
    return place.server.kind == SCENARIO_CLUSTER;
}

/* Returns the number of places that hold files. They are numbered together: first the volumes,
 * then the shares. */
uint32_t scenario_file_system_count(const struct scenario *scenario);
struct scenario_part scenario_file_system_at(const struct scenario *scenario, uint32_t number);
uint32_t scenario_file_system_number(const struct scenario *scenario, struct scenario_part part);
/* Returns the settings that give a file system's initial content. A share is described as a
 * plain volume. */
struct scenario_volume scenario_file_system(const struct scenario *scenario,
                                            struct scenario_part part);

/* Returns the array or file server that holds a witness. A witness that is a client is returned
 * unchanged. */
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

/* Returns the array that contains the place, or SIM_NONE. */
static inline uint32_t scenario_place_array(struct scenario_place place)
{
    return place.server.kind == SCENARIO_SAN ? place.server.index : SIM_NONE;
}

/* Returns the free bytes of a place, or 0 if the place is unusable. */
static inline int64_t scenario_place_left(struct scenario_place place)
{
    return place.taken_bytes != NULL ? place.size_bytes - *place.taken_bytes : 0;
}

#endif

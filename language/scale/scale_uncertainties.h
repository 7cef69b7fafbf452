/* language/scale/scale_uncertainties.h - the stalls that a scaled run cannot estimate.
 *
 * Test requests find each outage that would affect all requests to a disk. An uncertainty is a
 * case that the scale cannot estimate, because the stall depends on more than such an outage. */
#ifndef ORRERY_LANGUAGE_SCALE_UNCERTAINTIES_H
#define ORRERY_LANGUAGE_SCALE_UNCERTAINTIES_H

#include "language/scenario.h"

enum scale_uncertainty {
    /* One of several paths fails. Which requests wait for that path depends on the order of all
     * earlier requests. */
    UNCERTAINTY_PATH = 1,
    /* NFS clears a range by writing it, and the range is shorter in a divided file. */
    UNCERTAINTY_NFS = 2,
    /* A drive or node of a pool hangs. When a VM first accesses that part depends on where the
     * VM's slabs are stored. */
    UNCERTAINTY_POOL = 4,
    /* Guests may fill a storage place, and each block of their divided files stands for many
     * blocks. */
    UNCERTAINTY_SPACE = 8,
    /* A file cannot grow without a coordinator, and sampled writes take N times longer to use up
     * the file's spare room. */
    UNCERTAINTY_GROWTH = 16,
    /* A fault separates nodes while I/O may be redirected. A request then waits for a new
     * connection, or for a retransmission long after the fault. */
    UNCERTAINTY_REDIRECTED = 32,
    /* A VM with few writes reads the empty part of a growing disk, which needs no storage. */
    UNCERTAINTY_HOLES = 64,
    /* Replication sends SMB requests for each fragment of a disk. Multiplied by N, that wait
     * would cause a timeout on the replica's line. */
    UNCERTAINTY_SCAN = 128,
    /* The sampled writes of an outage are too few to touch all the large regions of a pool that
     * would need repair at full size. */
    UNCERTAINTY_REPAIR = 256,
};

struct scale_vm_uncertainty {
    uint32_t causes; /* A bit set of enum scale_uncertainty. */
    /* The stall time that the causes may add or remove; SIM_NEVER if it is unbounded. */
    sim_time stall_ns;
    /* The length of a stall that test requests either measure or miss entirely. */
    sim_time missed_ns;
    sim_time unnoticed_ns; /* How much of a measured stall may not occur at full size. */
    bool may_time_out; /* Requests may time out in only one of the scaled and the full-size run. */
};

/* Returns what the scale cannot estimate about the VM's stalls. All functions here take the
 * scenario at full size. */
struct scale_vm_uncertainty scale_vm_uncertainty(const struct scenario *scenario,
                                                 uint32_t vm_index);
/* Returns whether a fault takes down a link, a connection, or a machine other than a VM. */
bool scale_may_break_connections(const struct scenario *scenario);
/* Returns whether a fault may cut all nodes off from an array, after which they race for its
 * volumes. */
bool scale_may_lose_an_array(const struct scenario *scenario);
/* Returns the duration of the longest freeze fault. A request that is in progress when its host
 * freezes stalls for up to that long, but a sampled request is rarely in progress at that
 * moment. */
sim_time scale_longest_freeze_ns(const struct scenario *scenario);
/* Returns whether the guests may write more to the place during the run than the place holds. */
bool scale_may_fill(const struct scenario *scenario, struct scenario_part place);
/* Returns how long a migration's pause may spend on flushing the tables and logs of the VM's
 * disks, which sampled writes leave nearly clean. If `vm` is SIM_NONE, the result covers every
 * VM. */
sim_time scale_flush_error_ns(const struct scenario *scenario, uint32_t vm);
/* Returns whether UNCERTAINTY_SPACE applies to the VM. scale_vm_uncertainty does not report
 * this cause. */
bool scale_vm_may_run_out_of_space(const struct scenario *scenario, uint32_t vm_index);
/* Returns the set of enum scale_uncertainty that applies to any VM, order or place. */
uint32_t scale_uncertainties(const struct scenario *scenario);
/* Returns whether the order may have a different outcome than at full size. */
bool scale_order_is_uncertain(const struct scenario *scenario, const struct scenario_item *item);
/* Returns how much time the guest's requests may add to a merge that took `duration_ns`, or
 * SIM_NEVER if there is no bound. Sampled requests rarely coincide with a merge. */
sim_time scale_merge_error_ns(const struct scenario *scenario, uint32_t vm, sim_time duration_ns);

#endif

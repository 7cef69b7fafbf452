/* viz/history/host_conditions.h - what is amiss with a host or a site, for the headline and the picture. */
#ifndef ORRERY_VIZ_HISTORY_HOST_CONDITIONS_H
#define ORRERY_VIZ_HISTORY_HOST_CONDITIONS_H

#include "viz/history/history_mirrors.h"

enum host_drain {
    HOST_IN_SERVICE,
    HOST_PAUSED, /* It takes no more VMs, but still has some. */
    HOST_DRAINING,
    HOST_DRAINED,
    HOST_DRAINS
};
/* The words that follow "is" for each state but the first. */
extern const char *const host_drain_words[HOST_DRAINS];
/* Returns how far a running node is drained. Outside of a cluster, a drain holds until a VM is there again. */
enum host_drain host_drain_at(const struct history *history, uint32_t machine, sim_time at);
/* Returns the volume for whose backup the node's drain waits, or NULL. */
const char *host_awaited_backup(const struct history *history, uint32_t machine, sim_time at);
bool host_action_is_backup(const struct history_action *action);
/* Returns whether two instances of a VM run at `at`, and sets the machines that they are on. */
bool host_runs_twice(const struct history *history, uint32_t vm, sim_time at, uint32_t machines[2]);
/* Returns a bit for each cluster that nothing in a finished run concerns, while another is busy. */
uint64_t host_idle_clusters(const struct history *history);
bool host_has_vm(const struct history *history, uint32_t machine, sim_time at);

/* Returns whether the fault keeps a drive dead at `at`. */
bool host_fault_kills_drive(const struct history_fault *fault, sim_time at);
/* Returns how many of the machine's drives are dead, and sets `name` to one of them, as in "disk1". */
uint32_t host_dead_drives(const struct history *history, uint32_t machine, sim_time at,
                          const char **name);
/* Returns the mirror with the worst health, or NULL if all are healthy. Unless `machine` is SIM_NONE,
 * only its cluster's mirrors count, and only while one of its drives is not current. `count` gets the
 * number of unhealthy mirrors. */
const struct history_mirror *host_worst_mirror(const struct history *history, uint32_t machine,
                                               sim_time at, uint32_t *count);
/* Returns whether all machines of the site are off, and not all of them were shut down in order. */
bool host_site_lacks_power(const struct history *history, uint32_t site, sim_time at);

#endif

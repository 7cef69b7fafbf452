/* search/fuzz/trials/machine_memory.h - how much memory this process uses, and how much more it can get.
 *
 * A search asks this to decide how many forks it parks (parked.h). For example, a process in a container
 * of 4 GiB has at most that much available, however large the machine is. All sizes are in bytes. */
#ifndef ORRERY_SEARCH_MACHINE_MEMORY_H
#define ORRERY_SEARCH_MACHINE_MEMORY_H

#include <stdint.h>

/* Returns the memory that is available without swapping, within the limits of the process's control
 * groups. It is 0 if Linux does not tell. `root` precedes the paths /proc and /sys; only tests pass
 * another than "". */
int64_t machine_memory_available(const char *root);
/* Returns the anonymous memory of this process, including the pages that it shares with its forks. */
int64_t machine_memory_resident(void);
/* Returns the memory that the end of this process would free. */
int64_t machine_memory_private(void);

#endif

/* sim/durable_name.h - names of the host's files and folders that outlast a loss of power.
 *
 * fsync(2) of a file makes its content durable. Its name is durable when its folder is. Both calls
 * return 0 or an errno. */
#ifndef ORRERY_SIM_DURABLE_NAME_H
#define ORRERY_SIM_DURABLE_NAME_H

#include <sys/types.h>

/* Syncs the folder that holds the last name of `path`. A folder that may be written but not read
 * cannot be asked, which is no error. */
int durable_name_sync(const char *path);
/* Makes the folder and those above it, as far as they are missing, and syncs each new name. */
int durable_name_make_folder(const char *path, mode_t mode);

#endif

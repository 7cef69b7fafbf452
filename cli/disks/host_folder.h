/* cli/disks/host_folder.h - a folder of this host as the files of a share.
 *
 *  O1. The kernel resolves every path beneath the folder, and follows no symbolic link on the way
 *      (openat2). So no name leads outside, whatever other programs do meanwhile.
 *  O2. Only regular files and directories exist for clients.
 *  O3. An open file has the lock of sim/file_lock.h, and one that another program has locked is
 *      neither removed, renamed nor replaced, nor is a directory above it renamed. A file that a
 *      client has open is not removed or replaced either; if another program does that, its
 *      requests fail.
 *  O4. After a failed flush all later ones of that file fail, also after it is opened again, for
 *      its data may be gone. After that of a directory, no name is changed any more. */
#ifndef ORRERY_CLI_DISKS_HOST_FOLDER_H
#define ORRERY_CLI_DISKS_HOST_FOLDER_H

#include "san/share/share_files.h"

/* NULL, with errno. */
struct share_files *host_folder_open(struct rt *rt, const char *path);
/* Its files are closed. */
void host_folder_close(struct share_files *files);

#endif

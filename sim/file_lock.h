/* sim/file_lock.h - opens files of the host so that no two programs spoil each other's.
 *
 * A file has any number of readers, or one user that changes it. Two kinds of locks say so, which do
 * not see each other on Linux: flock(2), which all releases of Orrery take, and those of QEMU.
 *
 *  L1. Who changes or replaces a file is refused while anybody holds a lock on any part of it.
 *  L2. A reader is refused while somebody changes the file, and keeps such users out.
 *  L3. The locked file is the one that has the name. So a rename over it, made under the
 *      lock, leaves nobody working on a file without a name.
 *  L4. The lock ends when the descriptor is closed. Only regular files and block devices are
 *      locked, and only where the file system has locks. */
#ifndef ORRERY_SIM_FILE_LOCK_H
#define ORRERY_SIM_FILE_LOCK_H

#include <errno.h>

#define FILE_LOCK_BUSY ETXTBSY

/* As open(2), with a lock: that of a reader for O_RDONLY, else that of L1. Never waits
 * for the lock: -1, and errno is FILE_LOCK_BUSY. */
int file_lock_open(const char *path, int flags);
/* The same with the lock of L1, for a file that is about to be replaced, and may be read-only.
 * Several processes may be writing one output, so it waits a tenth of a second for the lock. */
int file_lock_to_replace(const char *path);
/* Opens an output that is written in place, and makes or empties it under the lock of L1. The
 * descriptor keeps no lock. */
int file_lock_rewrite(const char *path);
/* As strerror, with words for FILE_LOCK_BUSY. */
const char *file_lock_why(int error);

#endif

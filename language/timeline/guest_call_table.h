/* language/timeline/guest_call_table.h - the calls of a guest at which an item of the timeline can start:
 * system calls of Linux, and requests to its disks.
 *
 * Spec: <asm/unistd_64.h> for the numbers. */
#ifndef ORRERY_LANGUAGE_GUEST_CALL_TABLE_H
#define ORRERY_LANGUAGE_GUEST_CALL_TABLE_H

#include "language/timeline/call_table.h"

/* How the first arguments of a call identify the object that it works on. */
enum guest_call_object { NAMES_NOTHING, NAMES_DESCRIPTOR, NAMES_PATH, NAMES_FOLDER_AND_PATH };

/* The externally visible effect that a call can have. */
enum guest_effect {
    EFFECT_NONE,
    EFFECT_CHANGE, /* The call changes a file or a folder. */
    EFFECT_SYNC,
    EFFECT_SEND,
    EFFECT_DISK_WRITE,
    EFFECT_DISK_FLUSH,
    EFFECTS,
    /* Only in the table: a change if the flags after the path create or truncate. */
    EFFECT_BY_FLAGS
};

/* Each row has the call's number, word, object and effect. Requests to disks have numbers that
 * Linux does not use. */
/* clang-format off */
#define GUEST_CALL_TABLE(ROW) \
    ROW(0, "read", DESCRIPTOR, NONE) \
    ROW(17, "pread64", DESCRIPTOR, NONE) \
    ROW(1, "write", DESCRIPTOR, CHANGE) \
    ROW(18, "pwrite64", DESCRIPTOR, CHANGE) \
    ROW(20, "writev", DESCRIPTOR, CHANGE) \
    ROW(296, "pwritev", DESCRIPTOR, CHANGE) \
    ROW(328, "pwritev2", DESCRIPTOR, CHANGE) \
    ROW(40, "sendfile", DESCRIPTOR, CHANGE) \
    ROW(326, "copy_file_range", DESCRIPTOR, CHANGE) \
    ROW(209, "io_submit", NOTHING, CHANGE) \
    ROW(426, "io_uring_enter", NOTHING, CHANGE) \
    ROW(2, "open", PATH, BY_FLAGS) \
    ROW(257, "openat", FOLDER_AND_PATH, BY_FLAGS) \
    ROW(85, "creat", PATH, CHANGE) \
    ROW(3, "close", DESCRIPTOR, NONE) \
    ROW(76, "truncate", PATH, CHANGE) \
    ROW(77, "ftruncate", DESCRIPTOR, CHANGE) \
    ROW(285, "fallocate", DESCRIPTOR, CHANGE) \
    ROW(82, "rename", PATH, CHANGE) \
    ROW(264, "renameat", FOLDER_AND_PATH, CHANGE) \
    ROW(316, "renameat2", FOLDER_AND_PATH, CHANGE) \
    ROW(86, "link", PATH, CHANGE) \
    ROW(265, "linkat", FOLDER_AND_PATH, CHANGE) \
    ROW(88, "symlink", NOTHING, CHANGE) \
    ROW(266, "symlinkat", NOTHING, CHANGE) \
    ROW(87, "unlink", PATH, CHANGE) \
    ROW(263, "unlinkat", FOLDER_AND_PATH, CHANGE) \
    ROW(83, "mkdir", PATH, CHANGE) \
    ROW(258, "mkdirat", FOLDER_AND_PATH, CHANGE) \
    ROW(84, "rmdir", PATH, CHANGE) \
    ROW(74, "fsync", DESCRIPTOR, SYNC) \
    ROW(75, "fdatasync", DESCRIPTOR, SYNC) \
    ROW(277, "sync_file_range", DESCRIPTOR, SYNC) \
    ROW(26, "msync", NOTHING, SYNC) \
    ROW(306, "syncfs", DESCRIPTOR, SYNC) \
    ROW(162, "sync", NOTHING, SYNC) \
    ROW(72, "fcntl", DESCRIPTOR, NONE) \
    ROW(73, "flock", DESCRIPTOR, NONE) \
    ROW(42, "connect", DESCRIPTOR, SEND) \
    ROW(44, "sendto", DESCRIPTOR, SEND) \
    ROW(46, "sendmsg", DESCRIPTOR, SEND) \
    ROW(307, "sendmmsg", DESCRIPTOR, SEND) \
    ROW(45, "recvfrom", DESCRIPTOR, NONE) \
    ROW(47, "recvmsg", DESCRIPTOR, NONE) \
    ROW(59, "execve", PATH, NONE) \
    ROW(GUEST_DISK_WRITE, "disk-write", NOTHING, DISK_WRITE) \
    ROW(GUEST_DISK_FLUSH, "disk-flush", NOTHING, DISK_FLUSH)
/* clang-format on */

enum { GUEST_DISK_WRITE = 510, GUEST_DISK_FLUSH, GUEST_CALL_NUMBERS };

struct guest_call_row {
    const char *word; /* NULL if the table has no call with this number. */
    enum guest_call_object object;
    enum guest_effect effect;
};
extern const struct guest_call_row guest_call_table[GUEST_CALL_NUMBERS];

/* Converts the number of a guest call to the `name` of a scenario's call. Lower values of `name`
 * are an enum call_name. */
#define GUEST_CALL_NAME(number) ((int)CALL_NAMES + (int)(number))
const char *call_word(int name);

#endif

/* language/timeline/call_table.h - the calls of rt/rt.h at which an item of the timeline can start.
 *
 * Each has a macro in rt/rt_callers.h, and a function in testbed/calls/call_tap.c. */
#ifndef ORRERY_LANGUAGE_CALL_TABLE_H
#define ORRERY_LANGUAGE_CALL_TABLE_H

#include "rt/rt.h"

/* Each row has the call's name in upper and in lower case, the error that an injected fault
 * returns (OK if a correct caller never gets an error), and whether the call can hang. */
/* clang-format off */
#define CALL_TABLE(ROW) \
    ROW(ALLOC, alloc, NO_MEMORY, AT_ONCE) \
    ROW(SPAWN, spawn, NO_MEMORY, AT_ONCE) \
    ROW(WAIT, wait, OK, AT_ONCE) \
    ROW(ACCEPT, accept, OK, HANGS) \
    ROW(CONNECT, connect, REFUSED, HANGS) \
    ROW(READ_EXACT, read_exact, RESET, HANGS) \
    ROW(READ_SOME, read_some, RESET, HANGS) \
    ROW(READ_BYTES, read_bytes, RESET, HANGS) \
    ROW(WRITE, write, RESET, HANGS) \
    ROW(SEND, send, UNREACHABLE, AT_ONCE) \
    ROW(RECEIVE, receive, OK, HANGS) \
    ROW(DISK_SUBMIT, disk_submit, MEDIUM, HANGS) \
    ROW(STORE_PUT, store_put, MEDIUM, HANGS) \
    ROW(STORE_GET, store_get, MEDIUM, AT_ONCE) \
    ROW(STORE_REMOVE, store_remove, MEDIUM, HANGS) \
    ROW(STORE_NEXT, store_next, MEDIUM, AT_ONCE) \
    ROW(PAGE_MAKE, page_make, NO_MEMORY, AT_ONCE) \
    ROW(PAGE_COMPRESS, page_compress, NO_MEMORY, AT_ONCE) \
    ROW(PAGE_EXPAND, page_expand, NO_MEMORY, AT_ONCE) \
    ROW(VM_CREATE, vm_create, NO_MEMORY, HANGS) \
    ROW(VM_CONFIG, vm_config, NO_MEMORY, AT_ONCE) \
    ROW(VM_BOOT, vm_boot, OK, HANGS) \
    ROW(VM_SHUT_DOWN, vm_shut_down, MEDIUM, HANGS) \
    ROW(VM_QUIESCE, vm_quiesce, MEDIUM, HANGS) \
    ROW(VM_PAUSE, vm_pause, OK, HANGS) \
    ROW(VM_RESUME, vm_resume, OK, HANGS) \
    ROW(VM_STATE_SAVE, vm_state_save, NO_MEMORY, HANGS) \
    ROW(VM_STATE_LOAD, vm_state_load, OK, HANGS) \
    ROW(VM_HARVEST, vm_harvest, OK, HANGS) \
    ROW(VM_DISKS_RELEASE, vm_disks_release, MEDIUM, HANGS) \
    ROW(VM_DISKS_ACQUIRE, vm_disks_acquire, MEDIUM, HANGS) \
    ROW(VM_MEMORY_RESERVE, vm_memory_reserve, NO_MEMORY, HANGS)
/* clang-format on */

#define CALL_NAME(upper, ...) CALL_##upper,
enum call_name { CALL_TABLE(CALL_NAME) CALL_NAMES };
#undef CALL_NAME

struct call_row {
    const char *word; /* The name of the call, such as "rt_store_put". */
    enum rt_error error;
    bool hangs;
};

extern const struct call_row call_table[CALL_NAMES];

#endif

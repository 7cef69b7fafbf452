/* testbed/debug/gdb_linux.h - what GDB leaves to the server of a Linux process on x86-64: signals and thread-local variables. */
#ifndef ORRERY_TESTBED_GDB_LINUX_H
#define ORRERY_TESTBED_GDB_LINUX_H

#include "testbed/debug/gdb_server.h"

/* GDB's number for one of Linux's, which is from 1 to GDB_SIGNALS. */
uint32_t gdb_linux_signal(uint32_t number);
/* "SIGSEGV" */
void gdb_linux_add_signal(struct report_text *text, uint32_t number);

/* With this symbol, glibc tells debuggers where a link map has the number of its module. */
#define GDB_LINUX_MODULE_SYMBOL "_thread_db_link_map_l_tls_modid"

struct gdb_module {
    uint64_t link_map; /* 0: the program */
    uint64_t symbol;   /* the address of that symbol; 0 if it is not known */
};
/* Where a thread has the thread-local variables of a module. 0: it has none yet, or the library's cannot be found. */
uint64_t gdb_linux_locals(const struct gdb_target *target, uint32_t thread,
                          struct gdb_module module);

#endif

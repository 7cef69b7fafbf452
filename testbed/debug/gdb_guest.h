/* testbed/debug/gdb_guest.h - a PC guest as GDB's target: the whole machine with a thread for each processor, or one process. */
#ifndef ORRERY_TESTBED_GDB_GUEST_H
#define ORRERY_TESTBED_GDB_GUEST_H

#include "testbed/debug/replay.h"

/* Serves GDB from that instant on, until it leaves. `process` is as guest_process_find takes it, or NULL.
 * False, and why, if there is nothing to look at. */
SIM_CHECKED bool gdb_guest_serve(const struct replay_options *options, struct instant instant,
                                 const char *process, struct report_text *why);

#endif

/* vm/pc/pc_watch.h - lets a debugger follow one PC from host to host. A process has one such debugger at most. */
#ifndef ORRERY_VM_PC_WATCH_H
#define ORRERY_VM_PC_WATCH_H

#include "cpu/x86/x86_watch.h"
#include "vm/pc/pc.h"

/* All processors of each instance that starts from now on get this watch, which is borrowed. */
void pc_watch(const struct pc_spec *spec, struct x86_watch *watch);
/* Redirects the first serial port of the VM's instances from the records to `show`. */
void pc_watch_console(const struct pc_spec *spec, void (*show)(uint8_t byte));

#endif

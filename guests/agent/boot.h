/* guests/agent/boot.h - the part of a boot that each VM runs for itself: its name, disk, root and network.
 *
 * A search boots guests very often, and each program that a script starts costs about a million
 * instructions. So the agent makes the usual calls itself. What is rare or happens only once, it leaves
 * to steps of packaging/image/init.sh. Both read the same settings, which are code for sh. */
#ifndef ORRERY_GUESTS_AGENT_BOOT_H
#define ORRERY_GUESTS_AGENT_BOOT_H

#define BOOT_NO_MODULES "/.orrery/no-modules"

/* Waits until the guest runs in a VM, and completes the boot, or else powers off. Returns the
 * variables that all commands get, which are `inherited` and the host's name. */
char **boot_complete(char **inherited);

#endif

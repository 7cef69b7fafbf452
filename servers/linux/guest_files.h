/* servers/linux/guest_files.h - follows the system calls by which a guest changes and syncs files,
 * and records what a power cut discards.
 *
 *     calls ──► unsynced_files.h ── power cut ──► guest.cut, guest.unsynced   at the next boot
 *       └───────────────────────────────────────► guest.looks                 after it
 *
 *  F1. It only reads the guest's memory, and its records are not hashed. So it changes no bit of a
 *      run.
 *  F2. A call counts when it has returned with success. One that is begun twice, because its
 *      thread was held, counts once.
 *  F3. A look shows the state after the power cut only if no program can have changed the file
 *      since the boot. */
#ifndef ORRERY_TESTBED_GUEST_FILES_H
#define ORRERY_TESTBED_GUEST_FILES_H

#include "servers/linux/linux_thread.h"

struct agent;
struct board_front;
struct guest_files;
struct unsynced_files;

/* Begins to follow a guest that boots, if it has a disk. Records what it lost with its memory. */
void guest_files_boot(struct agent *agent);
/* Returns whether guest_files_see needs this event of the tap. It reads no memory of the guest. */
bool guest_files_want(const struct guest_files *files, enum x86_tap_event event,
                      const struct x86_thread *on);
void guest_files_see(struct guest_files *files, enum x86_tap_event event,
                     const struct running_thread *thread);

/* In the next three functions, `files` may be NULL. */

/* Returns the files that may not be on the disks, or NULL if the guest has no memory now. */
const struct unsynced_files *guest_files_unsynced(const struct guest_files *files);
/* Notes which instance runs the guest. */
void guest_files_end_slice(struct guest_files *files, const struct board_front *front);
/* Notes what is not on the disks when the memory of an instance goes. That is forgotten if the
 * guest goes on without a boot, as after a migration. */
void guest_files_lose_memory(struct guest_files *files, const struct guest_mmu *memory,
                             bool has_stopped);

#endif

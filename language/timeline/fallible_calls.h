/* language/timeline/fallible_calls.h - the system calls that `call-fails` can fail in a guest, and the errors
 * that each can have on ext4 and XFS. */
#ifndef ORRERY_LANGUAGE_FALLIBLE_CALLS_H
#define ORRERY_LANGUAGE_FALLIBLE_CALLS_H

#include "language/timeline/scenario_faults.h"
#include "records/guest_fault_words.h"

/* Calls that Linux handles in the same function are one operation. */
enum file_operation {
    FILE_OP_NONE,
    FILE_OP_WRITE,
    FILE_OP_WRITE_VECTOR,
    FILE_OP_ALLOCATE,
    FILE_OP_TRUNCATE,
    FILE_OP_SYNC,
    FILE_OP_SYNC_DATA,
    /* The remaining operations take a path. */
    FILE_OP_CREATE,
    FILE_OP_MAKE_FOLDER,
    FILE_OP_RENAME
};

/* `name` is that of a scenario's call (guest_call_table.h). */
enum file_operation file_operation_of(int name);
enum call_class file_operation_class(enum file_operation operation);
/* Returns whether the operation can have this error. */
bool file_operation_can_fail(enum file_operation operation, enum call_error error);

/* Returns the error with which the fault fails a guest's calls, or CALL_ERROR_UNSET if it fails none. */
enum call_error fault_call_error(const struct scenario_fault *fault);

#endif

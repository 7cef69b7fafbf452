#include "language/timeline/fallible_calls.h"

#include "base/quantity.h"
#include "language/timeline/guest_call_table.h"

enum file_operation file_operation_of(int name)
{
    static const uint8_t operations[GUEST_CALL_NUMBERS] = {
        [1] = FILE_OP_WRITE,          /* write */
        [18] = FILE_OP_WRITE,         /* pwrite64 */
        [20] = FILE_OP_WRITE_VECTOR,  /* writev */
        [296] = FILE_OP_WRITE_VECTOR, /* pwritev */
        [285] = FILE_OP_ALLOCATE,     /* fallocate */
        [77] = FILE_OP_TRUNCATE,      /* ftruncate */
        [74] = FILE_OP_SYNC,          /* fsync */
        [75] = FILE_OP_SYNC_DATA,     /* fdatasync */
        [2] = FILE_OP_CREATE,         /* open */
        [257] = FILE_OP_CREATE,       /* openat */
        [85] = FILE_OP_CREATE,        /* creat */
        [83] = FILE_OP_MAKE_FOLDER,   /* mkdir */
        [258] = FILE_OP_MAKE_FOLDER,  /* mkdirat */
        [82] = FILE_OP_RENAME,        /* rename */
        [264] = FILE_OP_RENAME,       /* renameat */
        [316] = FILE_OP_RENAME,       /* renameat2 */
        [328] = FILE_OP_WRITE_VECTOR, /* pwritev2 */
    };
    return name >= CALL_NAMES ? (enum file_operation)operations[name - CALL_NAMES] : FILE_OP_NONE;
}

enum call_class file_operation_class(enum file_operation operation)
{
    switch (operation) {
    case FILE_OP_NONE:
        return CALLS_UNSET;
    case FILE_OP_SYNC:
    case FILE_OP_SYNC_DATA:
        return CALLS_SYNC;
    case FILE_OP_CREATE:
    case FILE_OP_MAKE_FOLDER:
        return CALLS_CREATE;
    case FILE_OP_RENAME:
        return CALLS_RENAME;
    default:
        return CALLS_WRITE;
    }
}

/* A write reserves its space, so a sync needs none. A truncation frees space or leaves a hole. */
bool file_operation_can_fail(enum file_operation operation, enum call_error error)
{
    const bool needs_space =
        operation != FILE_OP_TRUNCATE && file_operation_class(operation) != CALLS_SYNC;
    return operation != FILE_OP_NONE && (error == CALL_ERROR_IO || needs_space);
}

enum call_error fault_call_error(const struct scenario_fault *fault)
{
    if (fault->value[FAULT_CALL_FAILS] == QUANTITY_ABSENT || fault->machine.kind != SCENARIO_VM) {
        return CALL_ERROR_UNSET;
    }
    return fault->error != CALL_ERROR_UNSET ? (enum call_error)fault->error : CALL_ERROR_IO;
}

#include "records/guest_fault_words.h"

#include "sim/basics.h"

static void add_files(struct report_text *text, const struct fault_facts *fault)
{
    if (fault->files != NULL) {
        report_add(text, " (matching '%s')", fault->files);
    }
}

void guest_fault_words_add_calls(struct report_text *text, const struct fault_facts *fault)
{
    static const char *const calls[] = {
        [CALLS_UNSET] = "calls",    [CALLS_WRITE] = "writes",
        [CALLS_SYNC] = "syncs",     [CALLS_CREATE] = "creations of files",
        [CALLS_RENAME] = "renames", [CALLS_ALL] = "calls"};
    static const char *const errors[] = {[CALL_ERROR_IO] = "EIO",
                                         [CALL_ERROR_NO_SPACE] = "ENOSPC",
                                         [CALL_ERROR_SHORT_WRITE] = "a short write or ENOSPC"};

    report_add(text, " %s", calls[fault->calls]);
    if (fault->service != NULL) {
        report_add(text, " by the service %s", fault->service);
    }
    add_files(text, fault);
    report_add(text, " fail with %s", errors[fault->error]);
}

void guest_fault_words_add_write_back(struct report_text *text, const struct fault_facts *fault)
{
    static const char *const parts[] = {[WRITE_BACK_UNSET] = "unsynced changes",
                                        [WRITE_BACK_JOURNAL] = "the file system's journal",
                                        [WRITE_BACK_FILES] = "unsynced files",
                                        [WRITE_BACK_SOME_FILES] = "some unsynced files",
                                        [WRITE_BACK_SOME_PAGES] = "some unsynced pages",
                                        [WRITE_BACK_SOME_SECTORS] = "some unsynced sectors"};
    const uint64_t part = (uint64_t)fault->value[FAULT_WRITE_BACK];

    report_add(text, " %s", parts[part < ARRAY_LENGTH(parts) ? part : WRITE_BACK_UNSET]);
    add_files(text, fault);
    report_add(text, " to the disk");
}

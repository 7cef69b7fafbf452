/* records/guest_fault_words.h - the choices of a guest's `call-fails` and `write-back`, and their
 * words in a sentence about the fault. */
#ifndef ORRERY_RECORDS_GUEST_FAULT_WORDS_H
#define ORRERY_RECORDS_GUEST_FAULT_WORDS_H

#include "records/fault_words.h"

enum call_error { CALL_ERROR_UNSET, CALL_ERROR_IO, CALL_ERROR_NO_SPACE, CALL_ERROR_SHORT_WRITE };
enum call_class { CALLS_UNSET, CALLS_WRITE, CALLS_SYNC, CALLS_CREATE, CALLS_RENAME, CALLS_ALL };

/* Recordings store these numbers. */
enum write_back {
    WRITE_BACK_UNSET,
    WRITE_BACK_JOURNAL,
    WRITE_BACK_FILES,
    WRITE_BACK_SOME_FILES,
    WRITE_BACK_SOME_PAGES,
    WRITE_BACK_SOME_SECTORS
};

/* These append what follows the verb: " writes fail with EIO", or " the journal to the disk". */
void guest_fault_words_add_calls(struct report_text *text, const struct fault_facts *fault);
void guest_fault_words_add_write_back(struct report_text *text, const struct fault_facts *fault);

#endif

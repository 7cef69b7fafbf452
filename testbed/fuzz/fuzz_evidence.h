/* testbed/fuzz/fuzz_evidence.h - what the plans of a scenario have shown, and what they have not. */
#ifndef ORRERY_TESTBED_FUZZ_EVIDENCE_H
#define ORRERY_TESTBED_FUZZ_EVIDENCE_H

#include "testbed/fuzz/fuzz.h"

/* Counts a plan's checkup and its excuses, and keeps the first plan of each kind that was not fully judged. */
void fuzz_evidence_note(struct fuzz *fuzz, struct fuzz_subject *subject, const struct trial *trial);
/* Calls `line` with each of a few sentences. */
void fuzz_evidence_tell(const struct fuzz_subject *subject, FILE *out,
                        void (*line)(FILE *out, const char *text));

#endif

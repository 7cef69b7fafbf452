/* search/fuzz/fuzz_output.h - the results of a campaign as text, JUnit XML and a page. */
#ifndef ORRERY_SEARCH_FUZZ_OUTPUT_H
#define ORRERY_SEARCH_FUZZ_OUTPUT_H

#include "search/fuzz/fuzz.h"

struct fuzz_totals {
    uint64_t plans, findings, known;
    struct scale_note scale;
};
struct fuzz_totals fuzz_output_count(const struct fuzz *fuzz);
/* Returns the word that `orrery test` uses for failures with this exit status. */
const char *fuzz_output_type(int status);

/* Prints the results of one subject on standard output. */
void fuzz_output_subject(const struct fuzz_subject *subject);

/* These three functions are callbacks for output_write, with a struct fuzz as `context`.
 * docs/guides/testing/fuzzing.md describes the documents that they print. */
bool fuzz_output_totals(const void *context, FILE *out);
bool fuzz_output_junit(const void *context, FILE *out);
bool fuzz_output_html(const void *context, FILE *out);

/* Returns whether the subject has guests that boot server images. This also works for a subject
 * that was read from a results file and so has no rules. */
bool fuzz_output_has_servers(const struct fuzz_subject *subject);

#endif

/* cli/campaign/fuzz_results.h - the outputs and baselines that `orrery fuzz` and `orrery merge` share. */
#ifndef ORRERY_CLI_FUZZ_RESULTS_H
#define ORRERY_CLI_FUZZ_RESULTS_H

#include "testbed/fuzz/fuzz.h"

#include <argp.h>
#include <jansson.h>

struct fuzz_results {
    const char *junit, *json, *html, *baseline_path, *write_baseline_path; /* or NULL */
    struct test_baseline *baseline, *write_baseline;
    json_t *earlier; /* What the file `json` held when it was resumed in place, or NULL. */
};

/* One child parser, whose input is a zeroed struct fuzz_results. */
extern const struct argp_child fuzz_results_parsers[];

/* Reads the baselines, and checks that no output overwrites one of `inputs`. False after a message. */
bool fuzz_results_open(struct fuzz_results *results, const struct scenario_files *inputs);
/* Whether only the JSON, if anything, replaces this earlier result. False after a message. */
bool fuzz_results_spare(const struct fuzz_results *results, const char *path);
/* Lets the campaign continue the one in `path`. If that is also the JSON output, its results are
 * kept there. Returns false after a message. */
bool fuzz_results_resume(struct fuzz_results *results, struct fuzz *fuzz, const char *path);
/* Lets the campaign save its JSON while it runs, unless that goes to a stream or a device. */
void fuzz_results_enable_saves(struct fuzz_results *results, struct fuzz *fuzz);
/* Whether a document goes to standard output, where the text would disturb it. */
bool fuzz_results_quiet(const struct fuzz_results *results);
/* Writes the totals and all documents, and returns the exit status. */
int fuzz_results_write(const struct fuzz_results *results, struct fuzz *fuzz);
void fuzz_results_close(struct fuzz_results *results);

#endif

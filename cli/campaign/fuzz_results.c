/* cli/campaign/fuzz_results.c - parses the options for a campaign's documents, and writes them. */
#include "cli/campaign/fuzz_results.h"

#include "base/terminal.h"
#include "cli/base/output_check.h"
#include "cli/campaign/campaign_options.h"
#include "search/campaign/json_file.h"
#include "search/campaign/output_write.h"
#include "search/fuzz/fuzz_json.h"
#include "search/fuzz/fuzz_output.h"
#include "search/fuzz/fuzz_verdict.h"
#include "sim/basics.h"

#include <string.h>
#include <sys/stat.h>

enum {
    OPTION_JUNIT = 512,
    OPTION_JSON,
    OPTION_HTML,
    OPTION_BASELINE,
    OPTION_WRITE_BASELINE,
    OPTION_REQUIRE_ASSERTIONS,
    OPTION_STRICT,
    OPTION_VERBOSE
};

static const struct argp_option options[] = {
    {NULL, 0, NULL, 0, "Results:", 4},
    {"junit", OPTION_JUNIT, "OUT", 0, "write JUnit XML", 0},
    {"json", OPTION_JSON, "OUT", 0, "write findings and coverage as JSON", 0},
    {"html", OPTION_HTML, "OUT", 0, "write a page of what was found, covered and never reached", 0},
    {"baseline", OPTION_BASELINE, "FILE", 0, "do not fail for the known findings in FILE", 0},
    {"write-baseline", OPTION_WRITE_BASELINE, "FILE", 0, "add all findings to FILE as known", 0},
    {"require-assertions", OPTION_REQUIRE_ASSERTIONS, NULL, 0,
     "fail if no plan met a `sometimes` of the guests, or reached a `reachable` or an `always`", 0},
    {"strict", OPTION_STRICT, NULL, 0,
     "make a PASS with a remark UNKNOWN, unless the scenario accepts it", 0},
    {"verbose", OPTION_VERBOSE, NULL, 0,
     "also print the counts of faults, and where the CPU time of guests went", 0},
    {0},
};

/* NOLINTNEXTLINE(readability-non-const-parameter): argp sets the type. */
static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct fuzz_results *r = state->input;
    if (key == OPTION_REQUIRE_ASSERTIONS) {
        r->requires_assertions = true;
        return 0;
    }
    if (key == OPTION_STRICT) {
        r->is_strict = true;
        return 0;
    }
    if (key == OPTION_VERBOSE) {
        r->is_verbose = true;
        return 0;
    }
    if (key < OPTION_JUNIT || key > OPTION_WRITE_BASELINE) {
        return ARGP_ERR_UNKNOWN;
    }
    const char **paths[] = {&r->junit, &r->json, &r->html, &r->baseline_path,
                            &r->write_baseline_path};
    *paths[key - OPTION_JUNIT] = arg;
    return 0;
}

static const struct argp parser = {.options = options, .parser = parse_option};
const struct argp_child fuzz_results_parsers[] = {{.argp = &parser}, {0}};

/* Returns true unless `output` is the same file as `input`, in which case an error is printed. */
static bool spares(const char *output, const char *input)
{
    if (output != NULL && output_check_same(output, input)) {
        terminal_complain("%s: is read here, and cannot be written", output);
        return false;
    }
    return true;
}

bool fuzz_results_spare(const struct fuzz_results *results, const char *path)
{
    return spares(results->junit, path) && spares(results->html, path);
}

bool fuzz_results_open(struct fuzz_results *results, const struct scenario_files *inputs)
{
    const char *known = results->baseline_path;
    const char *const outputs[] = {results->junit, results->json, results->html,
                                   results->write_baseline_path};
    bool good = campaign_options_outputs(outputs, ARRAY_LENGTH(outputs), inputs);
    if (good && known != NULL) {
        results->baseline = test_baseline_read(known);
        good = results->baseline != NULL && fuzz_results_spare(results, known) &&
               spares(results->json, known);
    }
    if (good && results->write_baseline_path != NULL) {
        results->write_baseline = test_baseline_open(results->write_baseline_path);
        good = results->write_baseline != NULL;
    }
    return good;
}

static bool is_standard_output(const char *path)
{
    return path != NULL && strcmp(path, "-") == 0;
}

bool fuzz_results_resume(struct fuzz_results *results, struct fuzz *fuzz, const char *path)
{
    struct fuzz earlier = {0};
    json_t *document = fuzz_results_spare(results, path) ? json_file_read(path) : NULL;
    bool good = document != NULL && fuzz_json_merge_document(&earlier, document, path);
    if (good) {
        bool in_place =
            !is_standard_output(results->json) && output_check_same(results->json, path);
        results->earlier = in_place ? json_incref(document) : NULL;
        fuzz_resume(fuzz, &earlier, in_place);
    }
    json_decref(document);
    fuzz_close(&earlier);
    return good;
}

/* Returns whether the output takes only one document, as a pipe or an open descriptor does. */
static bool is_stream(const char *path)
{
    static const char *const descriptors[] = {"/dev/std", "/dev/fd/", "/proc/"};
    for (size_t i = 0; i < ARRAY_LENGTH(descriptors); i++) {
        if (strncmp(path, descriptors[i], strlen(descriptors[i])) == 0) {
            return true;
        }
    }
    struct stat status;
    return is_standard_output(path) || (stat(path, &status) == 0 && !S_ISREG(status.st_mode));
}

static bool save_json(void *context, const struct fuzz *fuzz)
{
    const struct fuzz_results *results = context;
    return fuzz_json_write(fuzz, results->earlier, results->json);
}

void fuzz_results_enable_saves(struct fuzz_results *results, struct fuzz *fuzz)
{
    if (results->json != NULL && !is_stream(results->json)) {
        fuzz->save = save_json;
        fuzz->save_context = results;
    }
}

bool fuzz_results_quiet(const struct fuzz_results *results)
{
    return is_standard_output(results->junit) || is_standard_output(results->json) ||
           is_standard_output(results->html) || is_standard_output(results->write_baseline_path);
}

/* Adds all findings to the baseline and saves it. Returns false if saving fails. */
static bool write_baseline(struct test_baseline *baseline, const struct fuzz *fuzz)
{
    for (const struct fuzz_subject *subject = fuzz->subjects; subject != NULL;
         subject = subject->next) {
        for (const struct fuzz_finding *each = subject->findings; each != NULL; each = each->next) {
            test_baseline_add(baseline, subject->name, &each->verdict.failure, each->has_causes);
        }
    }
    return test_baseline_save(baseline);
}

int fuzz_results_write(const struct fuzz_results *results, struct fuzz *fuzz)
{
    bool *failed = &fuzz->write_failed;
    if (results->baseline != NULL && fuzz->options.shard_count == 1 && *fuzz->runner.signal == 0) {
        test_baseline_mention_unmatched(results->baseline, TEST_BASELINE_THIS_SEARCH);
    }
    *failed |= !fuzz_results_quiet(results) && !output_write("-", fuzz_output_totals, fuzz);
    *failed |= results->html != NULL && !output_write(results->html, fuzz_output_html, fuzz);
    *failed |= results->junit != NULL && !output_write(results->junit, fuzz_output_junit, fuzz);
    *failed |= results->write_baseline != NULL && !write_baseline(results->write_baseline, fuzz);
    *failed |= results->json != NULL && !fuzz_json_write(fuzz, results->earlier, results->json);
    return fuzz_status(fuzz);
}

void fuzz_results_close(struct fuzz_results *results)
{
    json_decref(results->earlier);
    test_baseline_free(results->baseline);
    test_baseline_free(results->write_baseline);
}

#include "search/fuzz/fuzz_assertions.h"

#include "language/timeline/test_template.h"

#include <string.h>

const char *fuzz_assertions_message(const struct feature *feature)
{
    const size_t length = strlen(FEATURE_GUEST_PREFIX);
    return feature->kind == FEATURE_MARK &&
                   strncmp(feature->name, FEATURE_GUEST_PREFIX, length) == 0
               ? feature->name + length
               : NULL;
}

static bool is_required(const struct feature *feature)
{
    const char *message = fuzz_assertions_message(feature);
    return message != NULL &&
           (test_kind_of(message) == TEST_KINDS || strstr(message, TEST_STATUS_CLAIM) == NULL);
}

static void add_assertions(struct coverage *sum, const struct coverage *coverage)
{
    for (uint32_t i = 0; i < coverage->count; i++) {
        const struct feature *each = &coverage->features[i];
        if (is_required(each)) {
            coverage_feature(sum, each->kind, each->name)->plans += each->plans;
        }
    }
}

static bool is_of_same_file(const struct fuzz_subject *a, const struct fuzz_subject *b)
{
    return strcmp(a->real_file, b->real_file) == 0;
}

void fuzz_assertions_resume(struct fuzz *fuzz, const struct fuzz *earlier)
{
    fuzz->options.requires_assertions |= earlier->options.requires_assertions;
    for (struct fuzz_subject *subject = fuzz->subjects; subject != NULL; subject = subject->next) {
        for (const struct fuzz_subject *old = earlier->subjects; old != NULL; old = old->next) {
            for (uint32_t i = 0; is_of_same_file(old, subject) && i < old->coverage.count; i++) {
                const struct feature *each = &old->coverage.features[i];
                if (is_required(each) && each->plans > 0) {
                    coverage_feature(&subject->met_earlier, each->kind, each->name)->plans = 1;
                }
            }
        }
    }
}

/* Returns why further plans of the subject's file may still meet an assertion, or NULL (Q3). */
static const char *why_incomplete(const struct fuzz *fuzz, const struct fuzz_subject *subject)
{
    if (fuzz->options.shard_count > 1) {
        return "no plan of this shard met it; `orrery merge` judges all shards together";
    }
    for (const struct fuzz_subject *each = fuzz->subjects; each != NULL; each = each->next) {
        if (is_of_same_file(each, subject) &&
            (each->plans == 0 || each->is_under_way || *fuzz->runner.signal != 0 ||
             verdict_decider(&each->shards) != NULL)) {
            return "no plan met it, but the search is incomplete";
        }
    }
    return NULL;
}

static void add_unmet(struct command_results *results, const char *message, const char *doubt)
{
    const struct verdict_result result = {.kind = VERDICT_EXPECTATION, .state = VERDICT_NOT_JUDGED};
    struct report_text name = {0};
    report_add(&name, "to meet the assertion '%s'", message);
    if (doubt != NULL) {
        verdict_add(&results->list, result, name.bytes, doubt);
    } else {
        command_results_require(results, result, COMMAND_FAILED, name.bytes,
                                "in no plan was it reached and true");
    }
}

void fuzz_assertions_add_results(struct command_results *results, const struct fuzz *fuzz,
                                 const struct fuzz_subject *subject)
{
    const struct fuzz_subject *last = NULL;
    struct coverage sum = {0};

    /* The subjects of one file are judged together, with the last of them. */
    for (const struct fuzz_subject *each = fuzz->subjects; each != NULL; each = each->next) {
        if (is_of_same_file(each, subject)) {
            last = each;
        }
    }
    if (!fuzz->options.requires_assertions || last != subject) {
        return;
    }

    for (const struct fuzz_subject *each = fuzz->subjects; each != NULL; each = each->next) {
        if (is_of_same_file(each, subject)) {
            add_assertions(&sum, &each->coverage);
            add_assertions(&sum, &each->met_earlier);
        }
    }

    const char *doubt = why_incomplete(fuzz, subject);
    uint32_t met = 0;
    for (uint32_t i = 0; i < sum.count; i++) {
        if (sum.features[i].plans > 0) {
            met++;
        } else {
            add_unmet(results, fuzz_assertions_message(&sum.features[i]), doubt);
        }
    }

    if (met > 0 && met == sum.count) {
        command_results_require(results,
                                (struct verdict_result){.kind = VERDICT_EXPECTATION, .seen = met},
                                COMMAND_HELD, "to meet all assertions", "");
    }
    coverage_close(&sum);
}

/* Tests that tests/language/metrics.tsv has the attributes of each metric. WRITE=1 rewrites it. */
#include "checks/judge/estimates/judge_doubt.h"
#include "checks/judge/estimates/judge_error_bounds.h"
#include "checks/judge/estimates/judge_trust.h"
#include "language/expression/expected_harm.h"
#include "language/property_table.h"
#include "language/timeline/action.h"
#include "language/timeline/scenario_timeline.h"
#include "tests/language/helpers.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define GOLDEN "tests/language/metrics.tsv"

static const char *const figure_words[SCALE_FIGURE_COUNT] = {
    [FIGURE_EXACT] = "exact",
    [FIGURE_NO_ESTIMATE] = "no-estimate",
    [FIGURE_MIGRATION] = "migration",
    [FIGURE_DOWNTIME] = "downtime",
    [FIGURE_COPY] = "copy",
    [FIGURE_CYCLE] = "cycle",
    [FIGURE_FAILOVER] = "failover",
    [FIGURE_RESTART] = "restart",
    [FIGURE_STALL] = "stall",
    [FIGURE_OUTAGE] = "outage",
    [FIGURE_MEDIAN] = "median",
    [FIGURE_PAGES] = "pages",
    [FIGURE_MEMORY_BYTES] = "memory-bytes",
    [FIGURE_DISK_BYTES] = "disk-bytes",
    [FIGURE_REQUESTS] = "requests",
    [FIGURE_SPACE] = "space",
    [FIGURE_ROUNDS] = "rounds",
    [FIGURE_RATE] = "rate",
};

/* The first kind of part, or else the first action, that has a row. */
struct owner {
    uint64_t class_bit;
    const char *word;
};

static struct owner owner_of(const struct property_row *row)
{
    for (uint32_t kind = 0; kind < SCENARIO_PART_KINDS; kind++) {
        if (property_belongs(row, PROPERTY_CLASS(kind))) {
            return (struct owner){PROPERTY_CLASS(kind), scenario_part_kind_name(kind)};
        }
    }
    const bool is_of_all = row->classes == PROPERTY_OF_ANY_ACTION;
    uint32_t kind = is_of_all ? SCENARIO_MIGRATE : 0;
    while (!property_belongs(row, PROPERTY_OF(kind))) {
        kind++;
    }
    return (struct owner){PROPERTY_OF(kind), is_of_all ? "any action" : action_table[kind]->word};
}

static enum scale_kind kind_of(const struct property_row *row, struct owner owner)
{
    struct scenario_item item = {0};
    struct scenario_part part = {SCENARIO_ACTION, 0};
    if (owner.class_bit >= PROPERTY_OF(0)) {
        item.kind = (enum scenario_action_kind)((owner.class_bit / PROPERTY_OF(0)) - 1);
    } else {
        part.kind = (enum scenario_part_kind)__builtin_ctzll(owner.class_bit);
    }
    return judge_listed_kind(&(struct scenario){.timeline = &item}, part, row);
}

static const char *or_dash(const char *text)
{
    return text != NULL ? text : "-";
}

static void print_rows(FILE *out)
{
    (void)fputs("owner\tmetric\thealthy\tpeak\tgroup of errors\ttrust\tsampling\n", out);
    for (uint32_t i = 0; i < property_count(); i++) {
        const struct property_row *row = property_at(i);
        const struct owner owner = owner_of(row);
        (void)fprintf(out, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", owner.word, row->name,
                      or_dash(property_healthy_word(row)), or_dash(judge_peak_of(row)),
                      figure_words[judge_figure_of(row)], scale_kind_name(kind_of(row, owner)),
                      judge_is_sampled_count(row) ? "events" : "none");
    }
}

Test(metrics, have_the_attributes_of_the_golden_file)
{
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    cr_assert_not_null(out);
    print_rows(out);
    cr_assert_eq(fclose(out), 0);

    if (getenv("WRITE") != NULL) {
        helper_write(GOLDEN, text);
    }
    char *stored = helper_read(GOLDEN, NULL);
    cr_assert_not_null(stored);
    cr_expect(strcmp(text, stored) == 0, GOLDEN " differs: run `make golden`, and read the diff");
    free(stored);
    free(text);
}

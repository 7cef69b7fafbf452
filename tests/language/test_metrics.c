/* Tests that each row of a metric has all its columns, and that tests/language/metrics.tsv shows
 * them. WRITE=1 rewrites that file. */
#include "base/arena.h"
#include "language/property_table.h"
#include "language/scale/scale_trust.h"
#include "language/timeline/action.h"
#include "tests/language/helpers.h"

#include <criterion/criterion.h>
#include <inttypes.h>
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

static const char *const sampling_words[] = {
    [SAMPLING_UNSTATED] = "unstated", [SAMPLING_NONE] = "none",
    [SAMPLING_EVENTS] = "events",     [SAMPLING_DIRECTION] = "direction",
    [SAMPLING_BATCHES] = "batches",   [SAMPLING_REQUESTS] = "requests",
    [SAMPLING_LATENCY] = "latency",   [SAMPLING_PING_COUNT] = "ping-count",
    [SAMPLING_PING_GAP] = "ping-gap",
};
static const char *const lack_words[] = {
    [LACK_NONE] = "-",      [LACK_RUNNING] = "running",
    [LACK_DISKS] = "disks", [LACK_REACHABILITY] = "reachability",
    [LACK_WORK] = "work",   [LACK_SERVICES] = "services",
    [LACK_DATA] = "data",
};
static const char *const gauge_words[GAUGE_COUNT] = {
    [GAUGE_UNSTATED] = "unstated",   [GAUGE_NONE] = "-",
    [GAUGE_STATE] = "state",         [GAUGE_TIME] = "time",
    [GAUGE_MOVE_TIME] = "move-time", [GAUGE_BOOTS] = "boots",
    [GAUGE_EVENTS] = "events",       [GAUGE_LOSS] = "loss",
    [GAUGE_LATENCY] = "latency",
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

static const char *or_dash(const char *text)
{
    return text != NULL ? text : "-";
}

static void print_healthy(FILE *out, const struct property_row *row)
{
    if (row->healthy.is_known && row->healthy.word == NULL) {
        (void)fprintf(out, "%" PRId64, row->healthy.number);
    } else {
        (void)fputs(or_dash(row->healthy.word), out);
    }
}

static void print_rows(FILE *out)
{
    (void)fputs("owner\tmetric\thealthy\tpeak\tgroup of errors\ttrust\tsampling\tlack\tgauge\n",
                out);
    for (uint32_t i = 0; i < property_count(); i++) {
        const struct property_row *row = property_at(i);
        (void)fprintf(out, "%s\t%s\t", owner_of(row).word, row->name);
        print_healthy(out, row);
        (void)fprintf(out, "\t%s\t%s\t%s\t%s\t%s\t%s\n", or_dash(row->peak),
                      figure_words[row->figure], scale_kind_name(row->trust),
                      sampling_words[row->sampling], lack_words[row->lack],
                      gauge_words[row->gauge]);
    }
}

static bool is_among(const char *word, const char *const *words)
{
    while (*words != NULL && strcmp(*words, word) != 0) {
        words++;
    }
    return *words != NULL;
}

Test(metrics, each_row_says_what_it_measures)
{
    for (uint32_t i = 0; i < property_count(); i++) {
        const struct property_row *row = property_at(i);
        cr_expect_neq(row->gauge, GAUGE_UNSTATED, "%s needs MEASURES or NO_LACK", row->name);
        cr_expect_eq(row->lack == LACK_NONE, row->gauge <= GAUGE_NONE, "%s", row->name);
        if (row->gauge == GAUGE_TIME || row->gauge == GAUGE_MOVE_TIME ||
            row->gauge == GAUGE_LATENCY) {
            cr_expect(row->type == PROPERTY_QUANTITY && row->unit == QUANTITY_TIME, "%s is no time",
                      row->name);
        }
        if (row->type == PROPERTY_WORD && (row->lack != LACK_NONE || row->healthy.is_known)) {
            cr_expect(row->healthy.word != NULL && is_among(row->healthy.word, row->words),
                      "%s needs a HEALTHY_WORD from its words", row->name);
        }
    }
}

/* Returns whether the row's owner has the facts that judge_error_bounds.c reads for its sampling. */
static bool suits_sampling(const struct property_row *row)
{
    const uint64_t owner = owner_of(row).class_bit;
    if (row->sampling == SAMPLING_PING_COUNT || row->sampling == SAMPLING_PING_GAP) {
        return owner == PROPERTY_OF(SCENARIO_PING);
    }
    return row->sampling <= SAMPLING_EVENTS || row->classes == PROPERTY_CLASS(SCENARIO_VM);
}

Test(metrics, each_row_says_how_it_scales)
{
    for (uint32_t i = 0; i < property_count(); i++) {
        const struct property_row *row = property_at(i);
        cr_expect_neq(row->sampling, SAMPLING_UNSTATED, "%s needs SCALED or UNTRUSTED", row->name);
        cr_expect(suits_sampling(row), "%s has the sampling of another class", row->name);
        cr_expect(row->peak == NULL || property_find(owner_of(row).class_bit, row->peak) != NULL,
                  "the peak of %s is no metric", row->name);
        /* Of a loss of data, a scaled run can estimate only the span of time. */
        const bool is_lost_data = property_measures(row, MEASURE(LACK_DATA, GAUGE_LOSS)) &&
                                  (row->type != PROPERTY_QUANTITY || row->unit != QUANTITY_TIME);
        cr_expect_eq(row->trust == ESTIMATE_LOST_DATA, is_lost_data, "%s", row->name);
    }
}

Test(metrics, a_percentile_on_demand_is_not_estimated_like_the_median)
{
    struct arena arena = {0};
    const struct property_row *row =
        property_resolve(&arena, PROPERTY_CLASS(SCENARIO_VM), "io.latency.p95");
    cr_assert_not_null(row);
    cr_expect_eq(row->percentile_ppm, 950000);
    cr_expect_eq(row->figure, FIGURE_NO_ESTIMATE);
    cr_expect_eq(row->trust, ESTIMATE_OTHER);
    cr_expect(property_measures(row, MEASURE(LACK_DISKS, GAUGE_LATENCY)));
    arena_close(&arena);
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

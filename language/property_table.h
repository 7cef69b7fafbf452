/* language/property_table.h - what an expectation or a `when` can ask of a part: one row each.
 *
 * `web.state`, `move.downtime`, `ping.rtt.max`: the part before the first point is a name of the scenario, the rest is a
 * property of its class. The loader checks references and their units by this table, docs/reference/scenario.md is printed from it, and
 * the judge answers for each row from the recording. Actions and features bring their rows as a property_set.
 *
 *  T1. A property's value is unknown until what it speaks of has happened.
 *  T3. A distribution has the percentiles of rows `NAME.p50` and so on, and every other on demand.
 *  T2. An instant is known from the moment it happened: as a condition it means "has happened".
 *  T4. Each row says which lack it measures, and how it scales. tests/language/test_metrics.c refuses a row that does not. */
#ifndef ORRERY_TESTBED_PROPERTY_TABLE_H
#define ORRERY_TESTBED_PROPERTY_TABLE_H

#include "base/quantity.h"
#include "language/finality.h"
#include "language/gauge.h"
#include "language/property_scaling.h"
#include "language/scenario.h"

enum property_type {
    PROPERTY_QUANTITY, /* of `unit`                                             */
    PROPERTY_INSTANT,  /* run time, ns; compares with times                     */
    PROPERTY_WORD,     /* one of `words`                                        */
    PROPERTY_NODE,     /* name of a node                                        */
    PROPERTY_FLAG,     /* true or false                                         */
};

struct property_row {
    /* Who has it: PROPERTY_CLASS bits or one PROPERTY_OF. 0: the actions that have its set. */
    uint64_t classes;
    const char *name; /* "rtt.max" */
    enum property_type type;
    enum quantity_kind unit;
    enum finality finality;
    const char *const *words; /* ends with NULL */
    const char *meaning;      /* one sentence */
    uint32_t
        percentile_ppm; /* of a distribution: how many of a million values are at most as large; 0: no percentile */
    bool grows;                     /* with time alone, from one record to the next */
    int id;                         /* for the `value` of its set to switch on */
    const struct property_set *set; /* filled in by property_at; NULL: judge_value.c answers */
    bool names_vm;                  /* A PROPERTY_NODE whose value is the name of a VM instead. */
    bool yields; /* a glob that reads it leaves the part out, unless no other part is left */
    /* What it measures: MEASURES or NO_LACK. */
    enum lack lack;
    enum gauge gauge;
    /* How a scaled run estimates it: SCALED or UNTRUSTED. */
    enum scale_figure figure;
    enum scale_sampling sampling;
    enum scale_kind trust;
    /* The property whose final value is the highest that this one had. Without it, no estimate
     * settles a `never` or `always` about this one. */
    const char *peak;
    /* Its value if nothing is broken and nothing has failed. A condition that is false for this
     * value expects a harm (expression/expected_harm.h). A word that measures a lack needs one. */
    struct {
        bool is_known;
        const char *word;
        int64_t number;
    } healthy;
};

struct judge;
struct expression_value;

/* The properties that an action (action.h) or a feature (checks/judge/facts.h) brings. */
struct property_set {
    const struct property_row *rows; /* ends with {0} */
    struct expression_value (*value)(const struct judge *judge, struct scenario_part part,
                                     const struct property_row *property);
    /* For rows that grow: the instant that the value counts from; SIM_NEVER while it rests. */
    sim_time (*since)(const struct judge *judge, struct scenario_part part,
                      const struct property_row *property);
    /* Optional. True while the part has had no occasion for a value: the globs of expectations leave it out. */
    bool (*is_spare)(const struct judge *judge, struct scenario_part part,
                     const struct property_row *property);
    /* Optional. False if the part can never have a value: a glob then leaves it out. */
    bool (*applies)(const struct scenario *scenario, struct scenario_part part,
                    const struct property_row *property);
};

/* The sets of all features; ends with NULL. */
extern const struct property_set *const property_sets[];

/* Kinds of parts are bits, which a row may combine. The kind of an action is a number above them. */
#define PROPERTY_CLASS(part_kind) (UINT64_C(1) << (part_kind))
#define PROPERTY_OF(action_kind)  (((uint64_t)(action_kind) + 1) << 32)
#define PROPERTY_OF_ANY_ACTION    PROPERTY_OF(SCENARIO_ACTIONS_MAX)

/* For writing rows. A quantity does not compile without a rule of finality.h. */
#define IN_UNIT(quantity, rule)      .type = PROPERTY_QUANTITY, .unit = (quantity), .finality = (rule)
#define IN_WORDS(list)               .type = PROPERTY_WORD, .words = (list)
#define MEASURES(what, how)          .lack = (what), .gauge = (how)
#define NO_LACK                      MEASURES(LACK_NONE, GAUGE_NONE)
#define SCALED(group, samples, kind) .figure = (group), .sampling = (samples), .trust = (kind)
#define UNTRUSTED(group)             SCALED(group, SAMPLING_NONE, ESTIMATE_OTHER)
#define HEALTHY_WORD(text)           .healthy = {.is_known = true, .word = (text)}
#define HEALTHY_NUMBER(value)        .healthy = {.is_known = true, .number = (value)}
/* The rows of a distribution: its median, and the higher percentiles. The last arguments are their columns of T4. */
#define PROPERTY_MEDIAN_PPM 500000
#define PROPERTY_PERCENTILE(class, name, percent, ppm, what, ...)                                  \
    {                                                                                              \
        class, name ".p" percent, IN_UNIT(QUANTITY_TIME, FINAL_WORK), __VA_ARGS__,                 \
            .percentile_ppm = (ppm),                                                               \
            .meaning = percent " % of the " what " took at most this long."                        \
    }
#define PROPERTY_MEDIAN(class, name, what, ...)                                                    \
    PROPERTY_PERCENTILE(class, name, "50", PROPERTY_MEDIAN_PPM, what, __VA_ARGS__)
#define PROPERTY_PERCENTILES(class, name, what, ...)                                               \
    PROPERTY_PERCENTILE(class, name, "90", 900000, what, __VA_ARGS__),                             \
        PROPERTY_PERCENTILE(class, name, "99", 990000, what, __VA_ARGS__),                         \
        PROPERTY_PERCENTILE(class, name, "99.9", 999000, what, __VA_ARGS__)

/* Returns whether the row's lack and gauge are in a set of gauge.h. */
static inline bool property_measures(const struct property_row *row, uint64_t measures)
{
    return (MEASURE(row->lack, row->gauge) & measures) != 0;
}

/* All rows: those of property_table.c, of features, of actions. */
uint32_t property_count(void);
const struct property_row *property_at(uint32_t index);

/* The class of a part: of its kind, or of the kind of its action. */
uint64_t property_class(const struct scenario *scenario, struct scenario_part part);
bool property_belongs(const struct property_row *row, uint64_t class_bit);
/* The row of `name` for that class, or NULL. */
const struct property_row *property_find(uint64_t class_bit, const char *name);
/* The same, and for a percentile that has no row of its own (`rtt.p99.95`, more than 0 and less than 100, at most four decimals) a row
 * like that of its neighbour, taken from `arena`. */
const struct property_row *property_resolve(struct arena *arena, uint64_t class_bit,
                                            const char *name);

#endif

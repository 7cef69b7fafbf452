/* checks/verdict/caveats/missing_inputs.h - finds the keys that a scenario leaves out, although one of
 * its expectations depends on them.
 *
 * For example, `db.away < 30s` holds only because db has no `boot-time`, and so boots in no time.
 *
 *  I1. An input is missing if a value that is usual for it would break an expectation that has held.
 *      limit_premises.c and limit_data.c know these values.
 *  I2. If the inputs of one sort suffice for that, only such sorts are named. Otherwise all that add up to
 *      it are. So the expectation is decided once the named inputs are there.
 *  I3. Any written value is an answer, even zero or `none`. */
#ifndef ORRERY_CHECKS_VERDICT_CAVEATS_MISSING_INPUTS_H
#define ORRERY_CHECKS_VERDICT_CAVEATS_MISSING_INPUTS_H

#include "checks/verdict/caveats/uncovered.h"

/* A growth that breaks every limit: a year, or as many of anything else. */
#define MISSING_INPUT_ENDLESS (365 * SIM_DAY)

enum input_key {
    INPUT_BOOT_TIME, /* Of a VM or a node. */
    INPUT_VERSION,
    INPUT_USED,
    INPUT_WORKING_SET,
    INPUT_SPREAD,
    INPUT_WINDOW_START,
    INPUT_KEYS
};

/* The keys as a scenario spells them. */
extern const char *const input_key_words[INPUT_KEYS];

struct missing_input {
    enum input_key key;
    struct scenario_part part; /* It is SCENARIO_NO_PART for a key of the whole scenario. */
    uint32_t disk;             /* For INPUT_USED, the index of the VM's disk. */
    char clause[VERDICT_REASON_BYTES];
};

/* A zeroed struct is an empty list. The caller frees `items`. */
struct missing_inputs {
    struct missing_input *items;
    uint32_t count;
};

/* Appends an input with its clause, unless the list is NULL or has it. */
void missing_inputs_take(struct missing_inputs *list, struct missing_input input,
                         const char *clause);
/* Returns the subject of the input's caveat, such as "db/boot-time". */
struct report_text missing_input_subject(const struct scenario *scenario,
                                         const struct missing_input *input);

struct limit; /* checks/verdict/caveats/limit_questions.h */

/* Returns by how much all missing inputs together could raise the limit's figure. */
int64_t missing_inputs_growth(const struct limit *limit);
struct missing_inputs missing_inputs_find(const struct uncovered *uncovered);
/* Adds a caveat `missing-input` for each of them. */
void missing_inputs_add(struct verdict_list *list, const struct uncovered *uncovered);

#endif

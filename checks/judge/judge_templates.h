/* checks/judge/judge_templates.h - what the workloads with a test template have found and run. */
#ifndef ORRERY_CHECKS_JUDGE_TEMPLATES_H
#define ORRERY_CHECKS_JUDGE_TEMPLATES_H

#include "checks/judge/judge.h"
#include "language/test_template.h"
#include "records/guest_records.h"

/* The beginnings of the events that such a workload records. They go on with a template's name, with
 * a number of milliseconds, and with the names of commands. */
#define JUDGE_MATCH_EVENT    "the pattern also matches the template "
#define JUDGE_QUIET_EVENT    "faults are held back for "
#define JUDGE_UNUSABLE_EVENT "these commands cannot be executed: "

struct judge_template {
    char name[RECORD_TEXT_MAX + 1];
    struct template_names names;
    struct test_commands commands;
    uint32_t counts[GUEST_TEST_EVENTS]; /* How often each event has happened to a command. */
    uint32_t failures;                  /* The commands that ended with a status other than 0. */
    sim_time schedule_at;               /* When the schedule began, or 0. */
    /* When each command of the schedule ended or was killed, but for the last command. */
    sim_time ends[TEST_STEPS_MAX];
    uint32_t end_count;
    char last[RECORD_TEXT_MAX + 1]; /* The `eventually` or `finally` command that began, or "". */
    bool has_last_ended;            /* That command has ended by itself. */
    uint32_t ended_after_first;     /* The commands but `first` that have ended by themselves. */
    char unusable[RECORD_TEXT_MAX + 1]; /* The commands that cannot be executed, or "". */
};

/* Returns the item's facts, or NULL unless it is a workload that has found a template. */
const struct judge_template *judge_template(const struct judge *judge, uint32_t item);
/* Returns whether a program has reported `setup_complete`. */
bool judge_setup_is_complete(const struct judge *judge);
/* Returns the end of the latest quiet period that a command has got, or 0. */
sim_time judge_quiet_until(const struct judge *judge);
/* Returns whether an item is of a kind that must not act during a quiet period. */
bool judge_item_disturbs(const struct scenario_item *item);

#endif

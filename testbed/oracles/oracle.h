/* testbed/oracles/oracle.h - how an oracle is written: a file with an oracle_row, and a row in
 * oracle_table.h. oracle_dirty.c is the shortest example.
 *
 *  W1. The context of its readings is its oracle_run.
 *  W2. Trackers hear a record after all oracles, so an oracle sees their state from before it.
 *  W3. Oracles also hear the records written while the world is taken down (vm.gone, for one). */
#ifndef ORRERY_TESTBED_ORACLE_H
#define ORRERY_TESTBED_ORACLE_H

#include "testbed/judge/excuses.h"
#include "testbed/judge/readings.h"
#include "testbed/oracles/oracles.h"

/* An oracle, or a tracker, in one run. */
struct oracle_run {
    const struct scenario *scenario;
    struct recorder *recorder;
    struct arena *arena; /* lives as long as this */
    void *state;         /* what `open` returned */
    struct oracles *all;
    struct oracle_verdict verdict;
    struct oracle_run *whole; /* that it is a part of, or NULL */
    bool is_blind;
};

struct oracle_row {
    const char *name;
    const char *meaning;              /* what must hold, without a full stop */
    const struct oracle_row *part_of; /* optional: its judgements are also those of this one */
    const struct reading *readings;
    /* Optional: makes its state; judges at the end of the run; frees what is not in the arena. */
    void *(*open)(struct oracle_run *oracle);
    void (*finish)(struct oracle_run *oracle, sim_time now);
    void (*close)(struct oracle_run *oracle);
    /* Optional: learns of an item of the timeline, after `open` or when a session adds it. */
    void (*add_item)(struct oracle_run *oracle, uint32_t item);
    /* Optional: whether it is owed something whose time limit still runs. A plan goes on so long. */
    bool (*waits)(const struct oracle_run *oracle, sim_time now);
};

#define ORACLE_DECLARE(upper, lower) extern const struct oracle_row lower##_oracle;
#define ORACLE_DECLARE_TRACKER(name) extern const struct oracle_row name##_tracker;
ORACLE_TABLE(ORACLE_DECLARE)
ORACLE_TRACKERS(ORACLE_DECLARE_TRACKER)

/* Counts one judgement. The first that does not hold is kept, with this text. */
__attribute__((format(printf, 4, 5))) void oracle_check(struct oracle_run *oracle, sim_time now,
                                                        bool holds, const char *format, ...);
/* Counts a judgement only if it holds, and returns that. For a text whose figures cost time. */
bool oracle_passes(struct oracle_run *oracle, bool holds);
/* For something that would fail it: notes the excuse if that `applies`, and returns whether it does. */
bool oracle_excuses(struct oracle_run *oracle, enum excuse excuse, bool applies);
bool oracle_is(const struct oracle_run *oracle, enum oracle which);
/* The state of a tracker, or of another oracle. Not from `open`. */
const void *oracle_state_of(const struct oracle_run *oracle, const struct oracle_row *row);

/* The part that an origin stands for; its index, or SIM_NONE if it is of another kind. */
struct scenario_part oracle_part(const struct oracle_run *oracle, uint32_t origin);
uint32_t oracle_index(const struct oracle_run *oracle, uint32_t origin,
                      enum scenario_part_kind kind);
/* The item of the timeline that has written the record, or NULL. */
const struct scenario_item *oracle_item(const struct oracle_run *oracle,
                                        const struct record *record);
/* The migration of the timeline that a request number stands for, or SIM_NONE. */
uint32_t oracle_migration(const struct oracle_run *oracle, int64_t request);
const char *oracle_node_name(const struct oracle_run *oracle, uint32_t node);
const char *oracle_vm_name(const struct oracle_run *oracle, uint32_t vm);

#endif

/* viz/history/view_facts.h - what views need to know of an instant, read from the lists of a history by binary search. */
#ifndef ORRERY_VIZ_VIEW_FACTS_H
#define ORRERY_VIZ_VIEW_FACTS_H

#include "viz/history/history.h"

/* value * by / of, rounded down; the largest number where it would not fit, 0 for `of` 0. */
uint64_t facts_scale(uint64_t value, uint64_t by, uint64_t of);

/* Items of a history begin with their instant. The first one at or after `at` (`count` for none); the last one at or before it (SIM_NONE). */
uint32_t facts_first(const void *items, uint32_t count, size_t item_bytes, sim_time at);
uint32_t facts_last(const void *items, uint32_t count, size_t item_bytes, sim_time at);

/* The sample that an instant lies in, NULL where nothing was going on. */
const struct history_load *facts_load(const struct history_machine *machine, sim_time at);
const struct history_use *facts_use(const struct history_link *link, sim_time at);
/* What a guest has written to its disks until then. */
uint64_t facts_written_bytes(const struct history_vm *vm, sim_time at);
/* How busy the busiest disk of a node or an array is, in thousandths; SIM_NONE where it has none. `owner` is its origin. */
uint32_t facts_disk_permille(const struct history *history, uint32_t owner, sim_time at);
uint64_t facts_use_bytes(const struct history_use *use);
/* A link's use of its rate, in thousandths. */
uint32_t facts_use_permille(const struct history_link *link, const struct history_use *use);
/* The class with most bytes. */
enum history_class facts_use_class(const struct history_use *use);

/* A migration at an instant. */
enum facts_phase {
    FACTS_WAITS,    /* ordered, not begun */
    FACTS_COPIES,   /* the VM runs at the source while its memory is copied */
    FACTS_AWAY,     /* it is paused */
    FACTS_HANDED,   /* it runs at the target */
    FACTS_GIVEN_UP, /* it ended without that */
};
enum facts_phase facts_phase(const struct history_move *move, sim_time at);
/* How much of the VM's memory the target has as it is at the source, in thousandths. Between the ends of a round, by its samples, or as
 * if pages went at an even rate. */
uint32_t facts_share(const struct history_move *move, sim_time at);
/* Not of a round whose end is not in the recording: how fast its pages went is told when it ends. */
bool facts_share_is_known(const struct history_move *move, sim_time at);
/* How long the VM was paused until then, by this migration. */
sim_time facts_away(const struct history_move *move, sim_time at);

/* Consecutive tries without an answer: from the last answer before them to the next one after, as reports count it. */
struct facts_gap {
    sim_time from, until; /* SIM_NEVER: no answer any more */
    uint32_t first, last; /* tries that were lost */
};
/* The first gap that has tries at number `try` or later; false for none. */
bool facts_gap(const struct history_probe *probe, uint32_t try, struct facts_gap *gap);

#endif

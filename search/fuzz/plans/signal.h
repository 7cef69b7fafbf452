/* search/fuzz/plans/signal.h - names the interesting things that servers do in a run, so that a search
 * can recognize a plan that reached something new.
 *
 * Such a thing is a *signal*, for example a line "starting election" in a log, or an edge of
 * instrumented code. search/fuzz/trials/signal_watch.h collects the signals of a run, and
 * search/fuzz/archive/archive.h keeps for each signal a plan from which further plans go on. */
#ifndef ORRERY_SEARCH_SIGNAL_H
#define ORRERY_SEARCH_SIGNAL_H

#include "sim/types.h"

/* The results of a search store these numbers. */
enum signal_kind {
    SIGNAL_ASSERTION, /* A `sometimes` or `reachable` assertion is met. */
    SIGNAL_GUIDANCE,  /* The software has reported a number that the search is to improve. */
    SIGNAL_EDGE,      /* Instrumented code has taken an edge of its control flow. */
    SIGNAL_STATE,     /* A service has a state, or a resource has changed its holder so often. */
    SIGNAL_LINE,      /* A line was printed. Numbers and generated names in it are ignored. */
    SIGNAL_KINDS
};

/* The struct has no pointers, so it can be sent through a pipe. */
struct signal {
    uint64_t key; /* A hash of the kind, and of what was done. */
    double value; /* The number of SIGNAL_GUIDANCE, where more is better; otherwise 0. */
    sim_time at;  /* When the run first did it, with this value. */
    enum signal_kind kind;
    /* All that a guest does in one slice has the same time. If a VM went on to draw a random number
     * in that slice, these are the VM and the index of its draw. Otherwise `vm` is SIM_NONE. */
    uint32_t vm;
    uint64_t next_draw;
};

/* A hash table of structs that begin with a struct signal. Set `entry_bytes`, and zero the rest. */
struct signal_table {
    size_t entry_bytes;
    char *entries; /* In the order in which they were added. */
    uint32_t count, capacity;
    uint32_t *slots; /* Twice `capacity` of them, each with an index plus 1, or 0. */
    uint32_t kind_counts[SIGNAL_KINDS];
};

/* Returns the entry with this key, or NULL. An entry is valid until the next is added. */
void *signal_table_find(const struct signal_table *table, uint64_t key);
/* Adds an entry with a new key, whose other members are zero. Returns NULL if the table has as many
 * of the kind as it keeps. */
void *signal_table_add(struct signal_table *table, const struct signal *signal);
void signal_table_close(struct signal_table *table);

static inline void *signal_table_at(const struct signal_table *table, uint32_t index)
{
    return table->entries + (index * table->entry_bytes);
}

#endif

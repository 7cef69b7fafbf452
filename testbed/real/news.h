/* testbed/real/news.h - the messages from the machines to the supervisor, which all share one
 * pipe.
 *
 *  N1. A message is written before its process continues. SIGKILL therefore loses nothing that
 *      had an effect, and the order in the pipe never puts an effect before its cause.
 *  N2. Each piece of a message is one atomic write. A message of several pieces arrives when its
 *      last piece does. */
#ifndef ORRERY_TESTBED_REAL_NEWS_H
#define ORRERY_TESTBED_REAL_NEWS_H

#include "testbed/real/plan.h"

enum news_kind {
    NEWS_RECORD, /* Carries a struct news_record. */
    NEWS_LEASE,  /* Carries a struct news_lease. */
    NEWS_DISK,   /* A disk event for witnesses.c. */
    NEWS_SHOW,   /* A call for the supervisor to make; see calls.c. */
    NEWS_TOTALS, /* The records that follow are the machine's totals. */
    NEWS_DONE,   /* The machine has sent all its totals. */
    /* The keeper reports that a process ended on its own; carries the wait status as an int. */
    NEWS_DIED,
};

struct news_record {
    uint32_t kind, origin;
    int64_t values[RECORD_VALUES_MAX];
    char text[RECORD_TEXT_MAX + 1]; /* Only the part up to and including the NUL is sent. */
};

struct news_lease {
    uint32_t instance;
    bool runs;
    sim_time until; /* When the lease expires, on the run's clock. */
};

struct news {
    enum news_kind kind;
    uint32_t machine;
    sim_time time;
    const void *bytes; /* The payload, aligned for any type. */
    size_t length;
};

void news_send(const struct plan *plan, uint32_t machine, enum news_kind kind, const void *bytes,
               size_t length);
/* Copies `text` into `record` and sends it. The caller has set the kind, origin and values. */
void news_send_record(const struct plan *plan, uint32_t machine, struct news_record *record,
                      const char *text);

struct news_reader;
struct news_reader *news_reader_new(const struct plan *plan);
void news_reader_free(struct news_reader *reader);
/* Returns the oldest message, or NULL if none has arrived. The same message is returned until
 * news_drop. */
const struct news *news_peek(struct news_reader *reader);
/* Consumes the peeked message, which stays readable until the next news_peek. */
void news_drop(struct news_reader *reader);
/* Drains the pipe into the reader's buffer, so that no writer blocks. A peeked message stays
 * valid. */
void news_gather(struct news_reader *reader);
/* Waits until the pipe is readable, a signal arrives, or `longest` has passed. */
void news_wait(const struct news_reader *reader, sim_time longest);
/* Discards the incomplete last message of a dead machine. Call it after all the machine's
 * complete messages have been read. */
void news_forget(struct news_reader *reader, uint32_t machine);

#endif

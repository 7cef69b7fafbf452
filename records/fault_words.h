/* records/fault_words.h - the one wording of a fault, for the report, `explain`, the window and
 * findings.
 *
 *     scenario ─► report/summary/report_faults.c ─► struct fault_facts ─► fault_words_add
 *
 * A run records the words as fault.words, because a recording is read without its scenario. For a
 * recording that lacks that record, viz/history/history_faults.c fills in the facts that it has.
 *
 *  F1. Faults that differ in a key that changes their effect have different words, unless the key
 *      is a name beyond the first few of a long list. */
#ifndef ORRERY_RECORDS_FAULT_WORDS_H
#define ORRERY_RECORDS_FAULT_WORDS_H

#include "base/report_text.h"
#include "records/fault_kinds.h"

enum fault_tense { FAULT_PAST, FAULT_PRESENT };

/* A member that is 0 or NULL is not told, except in `value`. */
struct fault_facts {
    const char *target; /* "node1/lan and node2/lan", "the switch lan/1" */
    bool is_plural;     /* The target takes a verb in the plural. */
    const char *others; /* The second group, if the fault acts between two groups of machines. */
    bool others_are_plural, is_one_way;
    const char *over; /* The only network on which it acts between them. */
    bool is_inbound_only, is_outbound_only;
    const char *end; /* The only end of the connections that it strikes. */
    /* The value of each kind, or QUANTITY_ABSENT. With none, the kind is told as unknown. */
    int64_t value[FAULT_KINDS];
    /* The frames that it picks. */
    const char *frames;
    int64_t nth, every_kth, probability_ppb;
    int64_t start_bytes, span_bytes; /* The range of a disk. */
    /* The details of single kinds. */
    sim_time flap_down_ns, flap_up_ns, hold_ns, strobe_every_ns;
    int64_t burst_begin_ppb, burst_end_ppb, burst_loss_ppb, between_bursts_ppb;
    bool is_jitter_normal;
    const char *claimed, *service, *peers, *damaged, *truncated;
    /* The failing calls of a guest, as in guest_fault_words.h. `error` is 0 for node software. */
    int error, calls;
    const char *files;
};

/* Returns the facts of a fault without a target and without any kind. */
struct fault_facts fault_facts_empty(void);
/* Appends a clause such as "node2/lan lost 2% of its frames (inbound only)". */
void fault_words_add(struct report_text *text, const struct fault_facts *fault,
                     enum fault_tense tense);
/* Appends how long a fault acted: " for 2 s"; or, if it had no end and `lasts`, " until the end". */
void fault_words_add_duration(struct report_text *text, sim_time from, sim_time until, bool lasts);
/* Returns whether a kind has happened when it begins, so that no end of it is recorded unless it
 * was asked to last. */
bool fault_strikes_once(int64_t kind);

#endif

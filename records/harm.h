/* records/harm.h - the one ranked list of what a run has suffered.
 *
 * report/summary/harms.h builds the list when the run ends. The report, its JSON, the table of `vary`
 * and the recording read it, and the window and `orrery explain` read it from the recording.
 *
 *  K1. harm_compare is the only rule that says which of two harms is worse.
 *  K2. The kind decides first. Within a kind, times come before counts, and the larger amount first.
 *  K3. The amount of what is down at the end is a number of parts, because the length of such an
 *      outage only says when the run was ended.
 *  K4. A list has each harm, whether or not an expectation covers it. */
#ifndef ORRERY_RECORDS_HARM_H
#define ORRERY_RECORDS_HARM_H

#include "base/arena.h"
#include "base/report_text.h"
#include "records/service.h"

/* A greater kind is worse. Recordings store these numbers. */
enum harm_kind {
    HARM_KIND_NONE,
    HARM_KIND_LOST_PROTECTION,
    HARM_KIND_WAIT,
    HARM_KIND_FAILED_ORDER,
    HARM_KIND_OUTAGE,
    HARM_KIND_STILL_DOWN,
    HARM_KIND_LOST_DATA,
    HARM_KINDS
};

/* Within a kind, a greater unit comes first. Recordings store these numbers. */
enum harm_unit {
    HARM_UNIT_NONE, /* The harm has no figure, and its amount only breaks ties. */
    HARM_UNIT_PAGES,
    HARM_UNIT_REQUESTS,
    HARM_UNIT_RECORDS,
    HARM_UNIT_ORDERS,
    HARM_UNIT_PARTS,
    HARM_UNIT_NS,
    HARM_UNITS
};

/* The words for a kind, such as "outage", "longest outage" and "outage". */
struct harm_kind_row {
    const char *word;    /* For programs. */
    const char *heading; /* For the column of a table. */
    const char *noun;    /* It follows "there was no". */
};

struct harm_unit_row {
    const char *word;    /* For programs. */
    const char *heading; /* It replaces the heading of the kind, unless it is NULL. */
};

extern const struct harm_kind_row harm_kinds[HARM_KINDS];
extern const struct harm_unit_row harm_units[HARM_UNITS];

/* All that decides the rank of a harm. A zeroed struct is no harm. */
struct harm_size {
    enum harm_kind kind;
    enum harm_unit unit;
    int64_t amount;
    bool is_open; /* The harm had not ended when the run did, so a time is only a lower bound. */
};

/* A reader of recordings has only `size`, `times` and `summary`. */
struct harm_entry {
    struct harm_size size;
    uint32_t times;      /* How often its worst subject has suffered it, or its order has failed. */
    const char *summary; /* A clause with the figure, such as "db lost 4 min of writes". */
    const char *text;    /* The sentence of the report, which may tell other harms too. */
    const char *caveat;  /* The name of its caveat, or NULL if it needs none. */

    const char **subjects; /* The names of the parts, the worst first. */
    uint32_t subject_count;
    /* Its indices in the record of service, the worst first. A failed order has none, and neither
     * has a harm that only real software or a single request has noticed. */
    uint32_t *intervals;
    uint32_t interval_count;
    /* The first of those intervals, which has the part and the causes; or NULL. */
    const struct lack_interval *worst;
    uint32_t order; /* The item of the timeline that has failed, or SIM_NONE. */
};

/* The worst entry comes first. The arena owns the entries and their texts. */
struct harm_list {
    struct harm_entry *items;
    uint32_t count;
    struct arena arena;
};

/* Returns a negative number if `a` is worse than `b`, and 0 if they rank equally. */
int harm_compare(struct harm_size a, struct harm_size b);
/* Returns the unit in which the record of service counts a lack of this reason. */
enum harm_unit harm_unit_of(enum lack_reason reason);
/* Returns the rounded amount, such as "41.6 s", "50.0 s (open)" or "1,992". */
struct report_text harm_figure(struct harm_size size);
/* Returns the longest time, or the sum of the counts, of the entries of one kind and unit. The result
 * is no harm if the list has no such entry. */
struct harm_size harm_total(const struct harm_list *list, enum harm_kind kind, enum harm_unit unit);

/* The first place at which two lists differ. */
struct harm_difference {
    enum harm_kind kind; /* That of the worse entry there, or HARM_KIND_NONE if nothing differs. */
    const struct harm_entry *entries[2]; /* NULL for a list that has no such kind there. */
    bool is_further;                     /* Both lists have an entry of this kind before. */
};

/* Compares two lists as they are worded, so that a difference too small to be read is none. */
struct harm_difference harm_first_difference(const struct harm_list *a, const struct harm_list *b);
/* Appends what one of the two lists has there, such as "there was no outage". */
void harm_difference_add(struct report_text *text, const struct harm_difference *difference,
                         uint32_t side);

#endif

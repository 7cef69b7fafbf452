/* search/assess/words.h - sums up harms, and puts the sums into words. */
#ifndef ORRERY_SEARCH_ASSESS_WORDS_H
#define ORRERY_SEARCH_ASSESS_WORDS_H

#include "search/assess/assessment.h"

struct event_kind_row {
    const char *name;   /* For JSON. */
    const char *clause; /* What happens, such as "a host dies". */
};
extern const struct event_kind_row event_kinds[EVENT_KINDS];
extern const char *const effect_names[EFFECTS];

/* Which harms of a variant count. A field that is 0 or NULL lets all pass. */
struct harm_filter {
    uint32_t kinds;
    const family_list *families;
    const struct assess_finding *finding;
    const index_list *vms;
};

struct tally {
    struct effect_tally {
        index_list vms;
        uint32_t at_once; /* The most VMs of one event. */
        uint32_t events;  /* The number of events with this effect. */
        sim_time most;
        const struct assess_event *worst;
    } of[EFFECTS];
};

struct tally tally_of(const struct assessment *a, const struct variant *variant,
                      struct harm_filter filter);
/* Adds one harm. It leaves `at_once`, `events` and `worst` to the caller. */
void tally_add(const struct assessment *a, struct effect_tally *sum,
               const struct assess_harm *harm);

/* Returns a time as a reader would say it, such as "5 min 20 s" or "19 days". */
const char *words_time(const struct assessment *a, sim_time ns);
/* Returns the names of up to three VMs, or else their number. */
const char *words_vms(const struct assessment *a, index_list vms);
/* Returns what VMs suffer, without a subject, such as "stay down". */
const char *words_verb(const struct assessment *a, enum assess_effect effect,
                       const struct effect_tally *sum);
/* Returns in which events that happens, with a blank in front, such as " if hv1 dies". */
const char *words_when(const struct assessment *a, enum assess_effect effect,
                       const struct effect_tally *sum);
/* Returns the subject and the verb. */
const char *words_clause(const struct assessment *a, enum assess_effect effect,
                         const struct effect_tally *sum);
/* Returns the clauses of the gravest effects, as they are in any one of the events, or NULL if there
 * is no harm. */
const char *words_tally(const struct assessment *a, const struct tally *tally, uint32_t most);
/* Returns a clause such as "5 of 6 hosts are patched in 46 min". */
const char *words_patch(const struct assessment *a, const struct outcome_head *head);

#endif

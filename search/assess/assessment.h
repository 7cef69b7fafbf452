/* search/assess/assessment.h - the parts of an assessment, which the files of this folder share.
 *
 * Everything lies in the assessment's arena. No remedy or answer removes a part of the scenario, so a
 * VM, node, network, array, cluster or site has the same index in all variants. */
#ifndef ORRERY_SEARCH_ASSESSMENT_H
#define ORRERY_SEARCH_ASSESSMENT_H

#include "base/arena.h"
#include "language/scenario.h"
#include "search/assess/assess.h"

/* ---- lists that grow in an arena; a copy of one must not grow ---- */

#define LIST_OF(type)                                                                              \
    struct {                                                                                       \
        typeof(type) *items;                                                                       \
        uint32_t count;                                                                            \
    }
#define LIST_ADD(arena, list, ...)                                                                 \
    do {                                                                                           \
        (list).items = (typeof((list).items))list_with_room((arena), (void *)(list).items,         \
                                                            (list).count, sizeof *(list).items);   \
        (list).items[(list).count] = (__VA_ARGS__);                                                \
        (list).count++;                                                                            \
    } while (0)
/* Returns the array, or a larger copy of it if it has no room for one more item. */
void *list_with_room(struct arena *arena, void *items, uint32_t count, size_t item_bytes);

typedef LIST_OF(const char *) text_list;
typedef LIST_OF(uint32_t) index_list;

bool index_list_has(index_list list, uint32_t index);
void index_list_add_once(struct arena *arena, index_list *list, uint32_t index);
void text_list_append(struct arena *arena, text_list *list, text_list more);

/* ---- events ---- */

enum event_kind {
    EVENT_NOTHING,
    EVENT_PATCH,
    EVENT_HOST,
    EVENT_CUT_OFF, /* A host loses all its networks for a short time. */
    EVENT_SWITCH,
    EVENT_CABLE,
    EVENT_CONTROLLER,
    EVENT_DRIVE,
    EVENT_WITNESS,
    EVENT_LINE,
    EVENT_ARRAY,
    EVENT_SITE,
    /* The pairs, which weak points propose. */
    EVENT_HALF_OF_HOSTS,
    EVENT_NARROW_DRAIN,
    EVENT_BUSY_PATCH,
    EVENT_KINDS
};
#define EVENTS_OF(kind) (1U << (kind))
#define FIRST_PAIR      EVENT_HALF_OF_HOSTS

/* The events that stand for one another across variants. A network's switches are one family, so a
 * remedy that adds a second switch is compared with the loss of either. */
struct family {
    enum event_kind kind;
    struct scenario_part part;
};
typedef LIST_OF(struct family) family_list;

/* What an event does to a VM, from the mildest to the gravest. */
enum assess_effect {
    EFFECT_STOPS_REPLICA, /* Its replica gets no changes until the part is repaired. */
    EFFECT_RETURNS,
    EFFECT_UNPROTECTED,
    EFFECT_LOSES_WRITES, /* It loses no more than its replica's interval. */
    /* From here on, a person has to act. */
    EFFECT_STARVES,
    EFFECT_DISK_ERRORS,
    EFFECT_LOSES_DATA,
    EFFECT_LOSES_DISK,
    EFFECT_BLOCKS,
    EFFECT_CUT_OFF,
    EFFECT_STOPS,
    EFFECT_STAYS_DOWN,
    EFFECTS
};
#define FIRST_LASTING_EFFECT EFFECT_STARVES

/* What in the configuration lets an event do harm. remedies.c has a row for each. */
enum assess_cause {
    WHY_NONE, /* The harm is only the fault itself, and no finding. */
    WHY_UNEXPLAINED,
    WHY_NOT_CLUSTERED,
    WHY_LONE_HOST,
    WHY_LOCAL_DISK,
    WHY_LOCAL_IMAGE,
    WHY_DEVICE,
    WHY_NO_AUTO_START,
    WHY_OWNERS,
    WHY_NO_COPY,
    WHY_MISSING_NETWORK,
    WHY_PROCESSOR,
    WHY_ANTI_AFFINITY,
    WHY_MEMORY,
    WHY_NO_HOST,
    WHY_QUORUM,
    WHY_STORAGE_LOST,
    WHY_ONE_PATH,
    WHY_ONE_CONTROLLER,
    WHY_ONE_PART,
    WHY_NO_REPLICA,
    WHY_REPLICA_MEMORY,
    WHY_RESYNC_WINDOW,
    WHY_REPLICA_INTERVAL,
    WHY_FAILOVER_WAIT,
    WHY_SHORT_PATIENCE,
    WHY_MOVES_OFFLINE,
    /* The causes that only a weak point has. */
    WHY_STATE,
    WHY_CHECK,
    WHY_MIGRATION_NETWORK,
    WHY_NO_REBUILD,
    WHY_BACKUP,
    WHYS
};

struct blame {
    enum assess_cause cause;
    struct scenario_part part;
};

/* A job sends these three structs to its parent as they are. */
struct assess_harm {
    uint32_t vm; /* SIM_NONE if a patch has left a host out, and no VM is the reason. */
    enum assess_effect effect;
    sim_time amount; /* The time down or of lost writes; 0 for the other effects. */
    struct blame blame;
    struct assess_finding *finding; /* The parent sets it. */
};

struct rescue_step {
    uint32_t vm, node;
    sim_time began, back; /* Both count from the loss. `back` is SIM_NEVER if the VM stays down. */
    sim_time lost;
};

#define OUTCOME_TEXT_BYTES 400
struct outcome_head {
    uint32_t harm_count, step_count;
    uint32_t hosts, patched; /* Of a patch. */
    sim_time took;           /* Of a patch. */
    /* Why the run is no answer, or "". */
    char doubt[OUTCOME_TEXT_BYTES];
};

struct assess_outcome {
    struct outcome_head head;
    struct assess_harm *harms;
    struct rescue_step *steps;
};

struct assess_event {
    struct family family;
    struct scenario_part part; /* What fails, in its variant's scenario. */
    const char *title;         /* A clause such as "hv1 dies". */
    text_list sets;
    sim_time at;         /* When the fault strikes, or 0 if it has none. */
    uint32_t stands_for; /* The number of like failures, itself included. */
    bool is_asked;       /* It is to be run. */
    struct assess_outcome *outcome;
};

/* What an assessment assumes beyond the scenario. */
struct assess_terms {
    int64_t scale;
    sim_time decision_ns; /* How long after the loss of a site its VMs are failed over. */
};

/* The scenario with some overrides, and its events. */
struct variant {
    text_list sets;
    struct assess_terms terms;
    struct scenario *scenario; /* NULL if the loader refuses it, for the reason in `refusal`. */
    const char *refusal;
    LIST_OF(struct assess_event) events;
    /* The checks of `validate` that are to be run, and the results of those that were. */
    text_list asked_checks;
    LIST_OF(struct check_result_of) checked;
    bool has_failed_check; /* One of them could not be carried out. */
};

/* A finding of a check of `validate`. */
struct check_result_of {
    const char *check, *cluster; /* `cluster` is NULL for a check of the whole file. */
    int kind;                    /* enum finding_kind */
    bool is_failure;
    const char *sentence, *remedy, *instead;
    text_list parts;
};

/* ---- findings ---- */

enum remedy_result {
    REMEDY_NOT_RUN,
    REMEDY_HARMS,     /* It does harm of a new kind. */
    REMEDY_NO_EFFECT, /* The finding's harm stays as it is. */
    REMEDY_NOT_SHOWN, /* No event shows the finding's harm, so none can show the remedy's gain. */
    REMEDY_REDUCES,
    REMEDY_CURES
};

struct remedy {
    const char *sentence;
    text_list sets;     /* Empty if the scenario cannot say it. */
    text_list commands; /* For the product's own shell; Orrery never runs them. */
    struct variant *variant;
    enum remedy_result result;
    const char *after;           /* What is left of the harm, or NULL. */
    text_list side_effects;      /* Clauses. */
    bool has_all_events;         /* It was run on all events. */
    bool has_full_size;          /* Runs at full size have given the same result. */
    const char *full_size_doubt; /* What they gave instead, or NULL. */
};

enum finding_change { CHANGE_NONE, CHANGE_NEW, CHANGE_WORSE, CHANGE_BETTER, CHANGE_GONE };

struct assess_finding {
    const char *key; /* It is the same in next month's assessment. */
    uint32_t number; /* Its rank, from 1. */
    struct blame blame;
    /* A weak point is known without an event. These seven are only set for one. */
    const char *statement, *brief; /* `brief` may be NULL. */
    uint32_t shown_by;             /* The kinds of events in which its harm may show. */
    const struct check_result_of *checked;
    int64_t size;    /* A figure that grows as the weak point gets worse. */
    bool is_due;     /* It will soon stop VMs without any event. */
    bool risks_data; /* It can lose data in a way that no event shows. */

    bool needs_person, is_accepted;
    uint32_t rank_class; /* The keys of the ranking other than the number of VMs (findings.h). */
    index_list vms;
    family_list families; /* The events that do its harm, the worst first. */
    /* Its gravest harm, if it has any. */
    bool has_harm;
    enum assess_effect effect;
    sim_time amount;
    const struct assess_event *worst;

    const char *title, *why, *before;
    LIST_OF(struct remedy) remedies; /* The candidates, in the order in which they are tried. */
    struct remedy *remedy;           /* The best of them, or NULL. */
    text_list guesses;               /* The letters of the questions on which it rests. */
    enum finding_change change;
    const char *earlier_title; /* If it has changed. */
    const json_t *accepted_as; /* Its measure when an earlier assessment accepted it, or NULL. */
};

/* A guess that another answer could replace. */
struct question {
    const char *letter, *key;
    const struct question_row *row;
    struct scenario_part part;
    const char *value, *other; /* As they are written in an answer. */
    const char *statement, *other_words;
    bool is_answered;
    struct variant *variant; /* With the value `other`. */
    const char *consequence; /* NULL if that changes nothing. */
    family_list changed;     /* The events whose harms it changes, other than in their times. */
};

struct gone_finding {
    const char *key, *title;
};

struct assessment {
    struct arena *arena;
    const struct assess_options *options;
    const char *text; /* The resolved scenario, without its timeline. */
    const char *directory;
    struct variant *base; /* It has the answers. */
    LIST_OF(struct variant *) variants;
    LIST_OF(struct assess_event) pairs; /* Each variant gets them too. */
    LIST_OF(struct assess_finding *) findings;
    LIST_OF(struct question) questions;
    LIST_OF(struct gone_finding) gone;
    text_list limits; /* Sentences about what was not tried or is not known. */
    text_list doubts; /* Sentences about what could not be judged (A4). */
    struct assess_finding *opened;
    const char *stage; /* The last stage that has ended. */
    int signal;        /* The signal that has interrupted it, or 0. */
};

#define SAY(assessment, ...) arena_print((assessment)->arena, __VA_ARGS__)

/* Runs the statement that follows for each harm of an event that has run. */
#define EACH_HARM(harm, event)                                                                     \
    for (struct assess_harm * (harm) = (event)->outcome != NULL ? (event)->outcome->harms : NULL;  \
         (harm) != NULL && (harm) < (event)->outcome->harms + (event)->outcome->head.harm_count;   \
         (harm)++)
#define EACH_EVENT(event, variant)                                                                 \
    for (struct assess_event * (event) = (variant)->events.items;                                  \
         (event) != NULL && (event) < (variant)->events.items + (variant)->events.count; (event)++)

bool family_is(struct family one, struct family other);
bool family_list_has(family_list list, struct family family);
void family_list_add_once(struct arena *arena, family_list *list, struct family family);

#endif

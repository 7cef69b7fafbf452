/* report/summary/sentences.h - collects the sentences of a report, sorts them, and joins similar ones.
 *
 *  N1. Failed checks come first, and the other sentences follow in the order of the list of harms
 *      (harm_list.h). Sentences without harm keep the order in which they were added.
 *  N2. Joining keeps the text of the greatest sentence, and adds the names or the number of the others. Two sentences
 *      about orders, downtime or lost data stay separate if they have figures of their own.
 *  N3. No sentence is dropped for lack of room.
 *  N4. Nothing searches the text of a sentence, which may hold any label. A sentence carries its
 *      subject and its gist (base/report_text.h), and the properties that it explains. */
#ifndef ORRERY_REPORT_SENTENCES_H
#define ORRERY_REPORT_SENTENCES_H

#include "base/arena.h"
#include "base/report_text.h"
#include "checks/service/vm_totals.h"
#include "records/harm.h"

/* From so many on, similar sentences are always joined. */
#define SENTENCES_JOINED_LEAST 3U

/* What a sentence tells. That chooses its heading, and how it is joined and shortened. */
enum harm {
    HARM_NO_NEWS = -2, /* Nothing went wrong, or another sentence implies this one. */
    HARM_ROUTINE = -1, /* The sentence only repeats the scenario. */
    HARM_NONE,
    HARM_AT_RISK,      /* A copy was missing for a while, or is still being made. */
    HARM_UNPROTECTED,  /* A replica or a mirror is not healthy at the end. */
    HARM_WAIT,         /* Requests waited for seconds, or failed; `size` is the duration. */
    HARM_MISSED_MOVE,  /* A move, or an order that nothing asks about, did not succeed. */
    HARM_INTERRUPTION, /* A VM was down; `size` is the duration. */
    HARM_STUCK,        /* a step never ended, and others wait for it */
    HARM_STILL_DOWN,   /* VMs are down at the end; `size` is their number. */
    HARM_LOST_DATA, /* Data were lost; `size` is the amount, such as the time span of the writes. */
    HARM_RUN_INTERRUPTED,
    HARM_ORACLE,
};

struct sentence_traits {
    enum harm harm;
    int64_t size;
    /* Sentences with the same `like` can be joined, and `name` represents each in the joined
     * list. If `like` is NULL, sentences that differ only in their subject can be joined. */
    const char *like, *name;
};

enum sentence_topic { TOPIC_OTHER, TOPIC_ORDER, TOPIC_FAULT, TOPIC_TRAFFIC };

struct sentence_subject {
    const struct sentence_subject *next;
    const char *name;
};

/* Patterns for the names of properties. They are extended globs. */
#define PROPERTIES_OF_DOWNTIME                                                                     \
    "@(away*|state|group|restarts|failovers|*downtime|longest-pause|paused-for|node|owner|"        \
    "io.pauses|health)"
#define PROPERTIES_OF_PLACE "@(node|owner|moves|state)"

/* A headline. It begins with a capital letter only if its first word is not a name. */
struct gist {
    const char *text;
    bool takes_capital;
};

/* Properties of a part whose values a sentence explains. */
struct explanation {
    const struct explanation *next;
    const char *name, *properties;
    struct gist gist; /* A clause with these values; its text is NULL if there is none. */
};

struct sentence {
    const char *text;
    struct sentence_traits traits;
    enum sentence_topic topic;
    const char *item;    /* The name of the timeline's item that it is about, or NULL. */
    uint32_t item_index; /* The index of that item. */
    /* The parts that it is about, if it does not name each. They replace `name` in a list. */
    const struct sentence_subject *subjects;
    const struct explanation *explanations;
    struct gist gist;         /* Its short form; the whole text unless another was given. */
    const char *gist_of_many; /* The predicate of the gist for several VMs, or NULL. */
    const char *gist_reason;  /* What follows the gist while there is room, or NULL. */
    enum vm_total_kind total; /* The total of the run of which it tells a part. */
    uint32_t said;            /* The position in the order in which the sentences were added. */
    bool has_own_figures;     /* Similar sentences may have other figures. */
    bool is_joined, is_listed;
    struct sentence *next_alike; /* Only while sentences are joined. */
    /* Whether it explains a failed expectation, and which. Joining keeps the figures of a cause. */
    bool is_cause;
    uint32_t expectation;
    struct gist cause_gist; /* The clause with the value that failed it; may have no text. */

    /* What the record of service and the verdict make of it (harms.h). */
    bool is_news;     /* It belongs in the first paragraph, whatever its harm. */
    bool is_caveat;   /* It tells of something that gives a caveat. */
    bool is_echo;     /* Another sentence tells the same harm. */
    bool is_ordered;  /* The scenario has asked for its downtime, which is therefore no harm. */
    bool is_brief;    /* Its interruption took less than a second, and ranks among the waits. */
    bool is_recorded; /* Its harm, if it is one, is in the record of service. */
    bool is_sum;      /* It sums up recorded harms that other sentences tell, and precedes these. */
    uint32_t entry;   /* The worst entry of the list that has this sentence, or SIM_NONE. */
    struct harm_size rank;
    sim_time began_at;       /* The start of its downtime or stall, or SIM_NEVER. */
    uint32_t named_fault;    /* The fault that it gives as the cause, or SIM_NONE. */
    const char *fault_words; /* The words for that fault, which complete "because", or NULL. */

    /* Its harm without the subject, such as "had no disk for 5 s", or NULL. */
    const char *predicate;
    /* After joining: the sorted list of its subjects, and for how many sentences it stands. */
    const char *whom;
    uint32_t subject_count, joined_count;
    uint32_t line; /* Its place in the account, once it is listed. */
};

/* The sentences of a report. A zeroed struct is an empty collection. */
struct sentences {
    struct arena arena;
    struct sentence *items;
    uint32_t count, capacity;
    struct harm_list harms;
    /* The topic and the item of the sentences that are added next. */
    enum sentence_topic topic;
    const char *item;
    uint32_t item_index;
    bool will_be_joined;
};

/* Adds a sentence. The text and the strings in `traits` are copied. The sentence explains all
 * properties of its item. If it tells of harm, it also explains the properties that measure this
 * harm, for its subject and for the part that `traits.name` names. */
void sentences_add(struct sentences *all, const struct report_text *text,
                   struct sentence_traits traits);
struct sentence *sentences_last(struct sentences *all);
/* Adds a part to those that the last sentence is about. `name` is borrowed. */
void sentences_add_subject(struct sentences *all, const char *name);
/* Sets the short forms of the last sentence, such as "db lost 4 min of writes" and "lost up to
 * 4 min of writes". Both are copied; `of_many` may be NULL. */
void sentences_set_gist(struct sentences *all, const char *gist, const char *of_many);

/* Notes that the last sentence explains these properties of a part. Both strings are borrowed.
 * The caller may fill in the rest of the result. */
struct explanation *sentences_explain(struct sentences *all, const char *name,
                                      const char *properties);

/* Returns whether the sentence explains this property of the part `name`. If so, `gist` gets the
 * clause that has the value, if there is one. */
bool sentence_explains(const struct sentence *sentence, const char *name, const char *property,
                       struct gist *gist);

/* Sorts the sentences (N1). */
void sentences_sort(struct sentences *all);
/* Joins similar ones of the sorted sentences (N2). */
void sentences_join(struct sentences *all);
void sentences_close(struct sentences *all);
/* Calls `line` for each sentence, the worst first, and closes the collection. */
void sentences_tell(struct sentences *all, void (*line)(void *context, const char *text),
                    void *context);

#endif

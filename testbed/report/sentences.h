/* testbed/report/sentences.h - puts the sentences of a report in order, and joins those that are alike.
 *
 *  N1. Sentences come in the order of their harm, the greatest of each kind first. Those without
 *      harm keep the order in which they were said.
 *  N2. In a brief report, those that are alike become one with a list of names, and routine is left
 *      out. Two that differ in their figures stay apart while there is room.
 *  N3. If there are still too many, harm, orders, faults and the rest take turns. The first
 *      result of an order stands right behind the worst harm. */
#ifndef ORRERY_TESTBED_SENTENCES_H
#define ORRERY_TESTBED_SENTENCES_H

#include "words/arena.h"
#include "words/report_text.h"

enum harm {
    HARM_NO_NEWS = -2, /* all stayed well, or it follows from another sentence */
    HARM_ROUTINE = -1, /* it only repeats the scenario */
    HARM_NONE,
    HARM_UNPROTECTED,  /* a replica's health is critical */
    HARM_INTERRUPTION, /* a VM was down or had no disk, for `size` */
    HARM_MISSED_MOVE,
    HARM_STUCK,      /* a step never ended, and others wait for it */
    HARM_STILL_DOWN, /* `size` VMs */
    HARM_LOST_DATA,  /* the writes of a time of `size` */
    HARM_RUN_INTERRUPTED,
    HARM_ORACLE,
};

struct sentence_traits {
    enum harm harm;
    int64_t size;
    /* Sentences with the same `like` are alike, and `name` stands for each in the list. Without
     * them, sentences are alike that differ only in their first word. */
    const char *like, *name;
};

enum sentence_topic {
    TOPIC_OTHER,
    TOPIC_ORDER,
    TOPIC_FAILED_ORDER,
    TOPIC_FAULT,
    TOPIC_TRAFFIC,
    TOPIC_HARM,    /* whatever its topic was given as */
    TOPIC_NO_NEWS, /* likewise */
    TOPICS
};

#define SENTENCES_ALL UINT32_MAX

/* All zero is empty. */
struct sentences {
    struct arena arena;
    struct sentence *items;
    uint32_t count, capacity;
    enum sentence_topic topic; /* of those that are added next */
};

/* Copies all texts. */
void sentences_add(struct sentences *all, const char *text, struct sentence_traits traits);
/* Whether one has this time, and is about that VM, about downtime or about harm. One that another
 * may stand for does not count. */
bool sentences_mention(const struct sentences *all, const char *vm, sim_time ns);
/* Calls `line` with each of SENTENCES_ALL, or with a brief report of `most`, and frees them.
 * Returns how many found no room. */
uint32_t sentences_tell(struct sentences *all, uint32_t most,
                        void (*line)(void *context, const char *text), void *context);

#endif

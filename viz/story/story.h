/* viz/story/story.h - how a run came to its first wrong moment, in a few sentences.
 *
 *     history ─► steps ─► scores ─► story ─► comparison of two ─► terminal, window
 *               steps.h   scores.h           comparison.h         tools/explain, story_view.h
 *
 *  S1. Everything comes from the recording, so older and truncated ones have a story too.
 *  S2. A line `follows` only if the recorded causes lead from it to an earlier line.
 *  S3. Lines are in the order of time. A run that failed has exactly one wrong line. */
#ifndef ORRERY_VIZ_STORY_STORY_H
#define ORRERY_VIZ_STORY_STORY_H

#include "viz/story/steps.h"

#define STORY_LINES_MAX  14u
#define STORY_TEXT_BYTES 768u

struct story_line {
    sim_time at;
    uint32_t step; /* The line's step, or SIM_NONE in the line that states the failure. */
    bool follows;
    char text[STORY_TEXT_BYTES];
};

struct story {
    struct steps steps;
    const struct history_mark *failure; /* The failure that it tells, or NULL. */
    sim_time wrong_at; /* The first wrong moment or, without a failure, the end of the recording. */
    int32_t *scores;   /* The score of each step; see viz/story/scores.h. */
    struct story_line lines[STORY_LINES_MAX];
    uint32_t line_count;
    /* The number of faults up to the first wrong moment that no line mentions. */
    uint32_t faults_untold;
};

/* Builds the story of a run. The history is borrowed, and must not grow while the story is in
 * use. */
struct story *story_new(struct history *history);
/* Does the same for one of the history's failed marks, instead of the first. */
struct story *story_of_failure(struct history *history, const struct history_mark *failure);
/* Returns the failed mark that the message of a finding is about, or NULL. */
const struct history_mark *story_find_failure(const struct history *history, const char *message);
void story_free(struct story *story);
/* Scores the steps and chooses the lines again, after steps were changed. */
void story_score(struct story *story);
/* Chooses the lines again, at most `room` of them. `room` must be from 1 to STORY_LINES_MAX. */
void story_choose(struct story *story, uint32_t room);

/* Returns the index in the history of the VM that the failure concerns, or SIM_NONE. */
uint32_t story_vm(const struct story *story);
/* Returns a line for a single step, without merging similar steps into it. */
struct story_line story_line_of(const struct story *story, uint32_t step);
/* Returns the line that states the failure. The run must have failed. */
struct story_line story_wrong_line(const struct story *story);
/* Returns the label before a line: "fault", "heals", "order", "WRONG", "->" for a line that
 * follows from an earlier line, or "". */
const char *story_label(const struct story *story, const struct story_line *line);
/* Returns "FAIL", "PASS", "UNKNOWN", or "INCOMPLETE" if the recording has no verdict. */
const char *story_verdict(const struct story *story);

#endif

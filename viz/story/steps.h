/* viz/story/steps.h - the events of a run that are worth a sentence.
 *
 *  P1. Steps are in the order of their records.
 *  P2. Events that repeat with other figures are one step, but never across a fault, an order or
 *      the first wrong moment. So a story counts only what had happened by then.
 *  P3. A step's shape is its sentence without figures. It is the same in any recording. */
#ifndef ORRERY_VIZ_STORY_STEPS_H
#define ORRERY_VIZ_STORY_STEPS_H

#include "viz/history/step_words.h"

#define STEP_PARTS_MAX 6u

/* Faults and orders are what the scenario does to the system; effects are the system's response. */
enum step_role { STEP_EFFECT, STEP_FAULT, STEP_FAULT_END, STEP_ORDER };

/* The origins of the machines, VMs, arrays and actions that a step concerns. Parts beyond
 * STEP_PARTS_MAX are dropped. */
struct step_parts {
    uint32_t origins[STEP_PARTS_MAX];
    uint32_t count;
};

struct step {
    sim_time at, until; /* The times of the first and the last repetition. */
    /* The sentence of the first repetition. It lives as long as the history. */
    const char *sentence;
    sim_time lasted_ns; /* The length of a stall, or 0 for other steps. */
    uint64_t shape;
    uint32_t event; /* The index of the step's first event in the history. */
    uint32_t count;
    uint32_t cause; /* the nearest step among its recorded causes, or SIM_NONE */
    uint32_t vm;    /* the origin of the VM that it concerns, or SIM_NONE */
    /* For an order and for a setback, the index of the action in the history. */
    uint32_t action;
    bool is_setback;  /* The action, or a part of it, fails or gives something up here. */
    const char *kind; /* the name of its records' kind */
    const struct step_rule *rule;
    enum step_role role;
    struct step_parts parts;
};

struct steps {
    struct history *history;
    struct step *items;
    uint32_t count;
    /* For each event: its own step, or else the nearest step among its causes, or SIM_NONE. */
    uint32_t *of_event;
};

/* Builds the steps by reading the history's recording again. `wrong_at` is the first wrong
 * moment, or SIM_NEVER. */
void steps_read(struct steps *steps, struct history *history, sim_time wrong_at);
void steps_close(struct steps *steps);

static inline bool step_is_input(const struct step *step)
{
    return step->role == STEP_FAULT || step->role == STEP_ORDER;
}

/* Returns whether a step only restates the fault that caused it, as "db is off" does after "db
 * loses power". */
bool step_repeats_fault(const struct steps *steps, const struct step *step);
/* Replaces a step's sentence with a fuller sentence, which is borrowed. If the step has no VM
 * and the new sentence names only a VM, that becomes the step's VM. */
void step_reword(struct step *step, const struct history *history, const char *sentence);
/* Returns the parts that a failure names, or no parts if `failure` is NULL. */
struct step_parts step_parts_of_failure(const struct history *history,
                                        const struct history_mark *failure);

#endif

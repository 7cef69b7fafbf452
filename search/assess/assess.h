/* search/assess/assess.h - tells what will break in a cluster, and what mends it.
 *
 *     scenario ──events.c──► runs ──outcome.c, blame.c──► harms ──findings.c──► findings
 *         └──weak_points.c──► states and checks ─────────────────────┘ │
 *                                             remedies.c, cures.c, questions.c
 *
 *  A1. The scenario's own timeline and expectations are not used. Each event is a list of overrides,
 *      so `orrery run` repeats it.
 *  A2. Each harm belongs to one finding. A harm without a known cause gets a finding that says so.
 *  A3. The result of a remedy comes from runs with that remedy, and from nothing else.
 *  A4. An event or a check that could not be carried out keeps the assessment from passing.
 *  A5. The same input gives the same assessment, with any number of jobs. */
#ifndef ORRERY_SEARCH_ASSESS_H
#define ORRERY_SEARCH_ASSESS_H

#include "language/scenario_load.h"

#include <jansson.h>
#include <stdio.h>

/* The version of the JSON document, which users store and a later `--since` reads. */
#define ASSESS_FORMAT 1

enum assess_depth {
    ASSESS_FINDINGS, /* No remedy is run, but for those that tell the harm of a weak point. */
    ASSESS_REMEDIES, /* Each remedy is run on its own events, and guesses are varied. */
    ASSESS_PROOFS    /* Each remedy is also run on all events, and at full size. */
};

struct assessment;

struct assess_options {
    const char *name; /* What reports and messages call the input. */
    bool is_import;   /* `text` is not that of the file `name`, but was made from it and others. */
    const char *text;
    size_t length;
    struct scenario_options scenario;
    int64_t scale; /* 0 stands for the largest that the scenario tolerates. */
    enum assess_depth depth;
    /* A finding's number or key. That finding gets its proof at any depth. May be NULL. */
    const char *opened;
    const char *const *answers;  /* Each is "LETTER=VALUE" or "KEY=VALUE". */
    const char *const *accepted; /* The numbers or keys of findings. */
    uint32_t answer_count, accepted_count;
    const json_t *earlier; /* A document that assess_check_earlier has passed, or NULL. */
    uint32_t jobs;         /* 0 stands for one for each processor. */

    /* Each may be NULL. `on_stage` is called whenever the findings have gained something. */
    void (*on_progress)(void *context, const char *stage, uint32_t done, uint32_t count);
    void (*on_stage)(void *context, const struct assessment *assessment);
    void *context;
};

/* Returns what keeps a document from being read as an earlier assessment, or NULL. */
const char *assess_check_earlier(const json_t *document);
/* Returns NULL after printing to `errors` why the scenario or an option cannot be used. The options are
 * borrowed for the life of the result. */
struct assessment *assess_run(const struct assess_options *options, FILE *errors);
void assess_free(struct assessment *assessment);
int assess_exit_status(const struct assessment *assessment);

/* Prints the opened finding if there is one, and else the report. Unless that is verbose, it has at
 * most 45 lines. */
bool assess_print(const struct assessment *assessment, bool is_verbose, FILE *out);
/* Returns a new document. Only a stored one has the scenario, which a later release runs again. */
json_t *assess_json(const struct assessment *assessment, bool is_stored);
/* Calls `write` with the name and text of a scenario for each finding that has an event, and with
 * another that also has the remedy. Stops and returns false when that does. */
bool assess_each_scenario(const struct assessment *assessment,
                          bool (*write)(void *context, const char *name, const char *text),
                          void *context);

#endif

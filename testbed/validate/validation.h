/* testbed/validate/validation.h - the validation wizard: tests a configuration by trying it out.
 *
 *     file ──setup.c──► what of it can be set up ──trial.c──► short runs ──check_*.c──► findings
 *
 *  V1. The file's timeline is not run. Only lasting faults and bindings at 0s count, as a part of
 *      the configuration.
 *  V2. What the loader refuses is a finding, and the steps before that one are still tested.
 *  V3. A check that could not be carried out is never reported as passed.
 *  V4. The same file gives the same report.
 *  V5. After an interruption, what was found stays, and each check that has not ended is UNKNOWN. */
#ifndef ORRERY_TESTBED_VALIDATION_H
#define ORRERY_TESTBED_VALIDATION_H

#include "testbed/language/scenario.h"
#include "testbed/language/scenario_load.h"
#include "words/report_text.h"

#include <signal.h>

/* From the best to the worst. SKIPPED: it does not apply. UNKNOWN: a trial could not be built. */
enum check_result {
    CHECK_SKIPPED,
    CHECK_PASS,
    CHECK_WARNING,
    CHECK_UNKNOWN,
    CHECK_FAIL,
    CHECK_RESULTS
};

struct finding_part {
    struct finding_part *next;
    const char *name;
};

/* The parts, followed by the problem, make a sentence. */
struct finding {
    struct finding *next;
    enum check_result result;
    struct finding_part *parts;
    const char *problem, *remedy;
    const char *detail; /* the loader's messages, or NULL */
    int64_t size;       /* the figure in `problem`, for check_finds_worst */
};

struct check {
    struct check *next;
    const char *name;    /* "network.mtu" */
    const char *cluster; /* NULL: it is about the whole file */
    enum check_result result;
    const char *summary; /* what was done, or why nothing was */
    struct finding *findings;
};

struct listing {
    struct listing *next;
    const char *name, *cluster;
    struct report_table *table; /* the first row has the headings */
};

enum margin_kind {
    MARGIN_VMS,
    MARGIN_MEMORY,
    MARGIN_SPACE,
    MARGIN_REPLICATION,
    MARGIN_POOL,
    MARGIN_KINDS
};

/* How much more the configuration bears: VMs, percent of memory, bytes, bits a second. */
struct margin {
    struct margin *next;
    enum margin_kind kind;
    const char *part; /* that sets the limit: a cluster, a place, a line */
    int64_t value;
    const char *sentence;
};

/* It grows in the validation's arena. Start with {0}. */
struct names {
    const char **items;
    uint32_t count;
};

/* A single point of failure. */
struct vital_part {
    struct vital_part *next;
    const char *name, *noun;
    const char *vms; /* that stay down, in words; NULL if a like part was tried in its place */
    uint32_t vm_count;
};

/* What is known of single failures. Each pointer may be NULL. */
struct failure_report {
    const struct check *check;
    struct vital_part *vital;
    bool lacks_memory;          /* so a cable that drives VMs off their host may be vital too */
    const char *rest;           /* a sentence about the other failures */
    const char *lead;           /* a sentence with the number of vital parts */
    struct names sentences;     /* that follow it */
    struct report_table *table; /* one of the listings */
    struct report_table *short_table;
    const char *note; /* on how to read them */
};

struct validation {
    struct arena arena;
    const char *file;
    enum check_result result; /* the worst */
    int64_t scale;            /* of the tests with the VMs of the file */
    bool has_proposal;        /* a cluster was tested that the file does not have */
    bool was_interrupted;
    struct failure_report failures;
    struct check *checks;
    struct listing *listings;
    struct margin *margins; /* those of memory, cluster by cluster; then the others by kind */
};

struct validation_progress {
    const char *check, *cluster; /* the second is NULL in a check of the whole file */
    uint32_t step, step_count;   /* from 1; checks that are skipped count too */
    uint32_t trial;              /* of this check, from 1; 0 as the check begins */
    uint32_t trial_count;        /* 0: not known */
    bool seeks_margins;
    uint32_t vm_count;
};
typedef void validation_look(void *context, const struct validation_progress *progress);

struct validation_options {
    const char *file, *text;
    size_t length;
    struct scenario_options scenario;
    uint32_t cell;
    /* The `nodes` of a cluster to propose. NULL: all, if the file has no cluster. */
    const char *nodes;
    /* The name of a check or of its group ("storage"); NULL: all. Those that others build on run anyway. */
    const char *only;
    /* Unless NULL, called as each check and each of its trials begins. */
    validation_look *look;
    void *look_context;
    uint32_t jobs; /* single failures that are tried at once; 0: one for each processor */
    /* V5: the number of a signal, from the caller's handler or from the validation's own. May be NULL. */
    volatile sig_atomic_t *signal;
};

/* NULL, with the errors printed, if `only`, or a key or value of the file, cannot be understood. */
struct validation *validation_run(const struct validation_options *options, FILE *errors);
void validation_free(struct validation *validation);

/* ---- output (validation_print.c); false if writing failed ---- */
void finding_add_sentence(struct report_text *text, const struct finding *finding);
enum validation_detail { VALIDATION_SHORT, VALIDATION_WITH_CHECKS, VALIDATION_VERBOSE };
bool validation_print(const struct validation *validation, enum validation_detail detail,
                      FILE *out);
bool validation_json(const struct validation *validation, FILE *out);
bool validation_html(const struct validation *validation, FILE *out);

#endif

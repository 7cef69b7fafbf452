/* testbed/validate/validation.h - the validation wizard: tests a configuration by trying it out.
 *
 *     file ──setup.c──► what of it can be set up ──trial.c──► short runs ──check_*.c──► findings
 *
 *  V1. The file's timeline is not run. Only lasting faults and bindings at 0s count, as a part of
 *      the configuration.
 *  V2. What the loader refuses is a finding, and the steps before that one are still tested.
 *  V3. A check that could not be carried out is never reported as passed.
 *  V4. The same file gives the same report. */
#ifndef ORRERY_TESTBED_VALIDATION_H
#define ORRERY_TESTBED_VALIDATION_H

#include "testbed/language/scenario.h"
#include "testbed/language/scenario_load.h"
#include "words/report_text.h"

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

struct validation {
    struct arena arena;
    const char *file;
    enum check_result result; /* the worst */
    int64_t scale;            /* of the tests with the VMs of the file */
    bool has_proposal;        /* a cluster was tested that the file does not have */
    struct check *checks;
    struct listing *listings;
    struct margin *margins; /* those of memory, cluster by cluster; then the others by kind */
};

struct validation_progress {
    const char *check, *cluster; /* the second is NULL in a check of the whole file */
    uint32_t step, step_count;   /* from 1; checks that are skipped count too */
    uint32_t trial;              /* of this check, from 1; 0 as the check begins */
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
};

/* NULL, with the errors printed, if `only`, or a key or value of the file, cannot be understood. */
struct validation *validation_run(const struct validation_options *options, FILE *errors);
void validation_free(struct validation *validation);

/* ---- output (validation_print.c); false if writing failed ---- */
void finding_add_sentence(struct report_text *text, const struct finding *finding);
bool validation_print(const struct validation *validation, FILE *out);
bool validation_json(const struct validation *validation, FILE *out);
bool validation_html(const struct validation *validation, FILE *out);

#endif

/* search/validate/validation.h - the validation wizard: tests a configuration by trying it out.
 *
 *     file ──setup.c──► what of it can be set up ──trial.c──► short runs ──check_*.c──► findings
 *
 *  V1. The file's timeline is not run. Only lasting faults and bindings at 0s count, as a part of
 *      the configuration. The state of hosts, links and witnesses (language/state.h) is reported
 *      once, and only the checks of single failures, quorum and spare memory run with it.
 *  V2. A set-up step that the loader refuses becomes a finding, and the earlier steps are still
 *      tested.
 *  V3. A check that could not be carried out is never reported as passed.
 *  V4. The same file gives the same report.
 *  V5. After an interruption, the findings so far are kept, and each check that has not ended is
 *      UNKNOWN.
 *
 * Of several clusters, the checks of quorum, migration, volumes, placement and spare memory
 * simulate one at a time, with a second only if the first needs one of its VMs. The checks of a
 * replica's traffic add up the guests' writes on each line and NIC, also with each node or line
 * failed. */
#ifndef ORRERY_SEARCH_VALIDATION_H
#define ORRERY_SEARCH_VALIDATION_H

#include "base/report_text.h"
#include "checks/verdict/verdict.h"
#include "language/scenario.h"
#include "language/scenario_load.h"
#include "language/state.h"

#include <jansson.h>
#include <signal.h>

/* The results of a check, from the best to the worst. SKIPPED means that the check does not
 * apply, and UNKNOWN that a trial could not be built. */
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

/* The problems that search/assess ranks, or for which it knows a remedy that it can run. */
enum finding_kind {
    FINDING_OTHER,
    FINDING_OLDER_PROCESSOR,   /* The parts are VMs that some node cannot take by a migration. */
    FINDING_MIGRATION_NETWORK, /* Migrations take a much slower network than `instead`. */
    FINDING_NO_REBUILD,        /* The parts are drives whose data would find no room. */
    FINDING_ONE_COPY           /* The part is a volume that accepts writes with a single copy. */
};

/* A problem that a check has found. The names in `parts`, followed by `problem`, form a
 * sentence. */
struct finding {
    struct finding *next;
    enum check_result result;
    struct finding_part *parts;
    const char *problem, *remedy;
    const char *detail;            /* The loader's messages, or NULL. */
    int64_t size;                  /* The figure in `problem`, which add_worst_finding compares. */
    const struct blemish *blemish; /* The blemish that the finding reports, or NULL. */
    enum finding_kind kind;
    const char *instead; /* The name of a part that would serve better, or NULL. */
};

struct check {
    struct check *next;
    const char *name;    /* A name such as "network.mtu". */
    const char *cluster; /* NULL for a check of the whole file. */
    enum check_result result;
    const char *summary; /* What the check did, or why it was skipped. */
    struct finding *findings;
};

struct listing {
    struct listing *next;
    const char *name, *cluster;
    struct report_table *table; /* The first row holds the headings. */
};

enum headroom_kind {
    HEADROOM_VMS,
    HEADROOM_MEMORY,
    HEADROOM_SPACE,
    HEADROOM_REPLICATION,
    HEADROOM_POOL,
    HEADROOM_KINDS
};

/* A headroom: how much more load the configuration tolerates. Depending on `kind`, `value` is in
 * VMs, percent of memory, bytes, or bits per second. */
struct headroom {
    struct headroom *next;
    enum headroom_kind kind;
    const char *part; /* The cluster, place or line that sets the limit. */
    int64_t value;
    const char *sentence;
    /* The same for a table: the amount, such as "48 more VMs of 4.00 GiB", and when it holds. */
    const char *amount, *note;
};

/* A list of names that grows in the validation's arena. Initialize it with {0}. */
struct names {
    const char **items;
    uint32_t count;
};

/* A single point of failure. */
struct critical_part {
    struct critical_part *next;
    const char *name, *noun;
    /* The VMs that stay down, as text; NULL if a similar part was tried instead. */
    const char *vms;
    uint32_t vm_count;
    bool has_own_redundancy; /* It stands for many drives and their RAID. */
};

/* The results about single failures. Each pointer may be NULL. */
struct failure_report {
    struct check *check;
    struct critical_part *critical_parts;
    /* VMs did not fit after a host's crash, so a cable whose loss moves VMs off their host may
     * be a single point of failure too. */
    bool lacks_memory;
    const char *recoverable_summary; /* A sentence about the failures that leave no VM down. */
    const char *lead;           /* A sentence that gives the number of single points of failure. */
    struct names sentences;     /* The sentences that follow `lead`. */
    struct report_table *table; /* The full table, which the validation's `listings` own. */
    struct report_table *short_table;
    const char *note; /* A note on how to read the tables. */
};

struct validation {
    struct arena arena;
    const char *file;
    enum check_result result; /* The worst result of any check. */
    /* One for each check that applies. The verdict and the exit status follow from them. */
    struct verdict_list results;
    struct verdict_list caveats; /* They are among the results too, and change no verdict. */
    int64_t scale;               /* The scale of the trials that run the file's VMs. */
    bool has_proposal;           /* A cluster that is not in the file was tested. */
    bool was_interrupted;
    const char *nothing_checked; /* A sentence if `only` names no check that applies, or NULL. */
    struct failure_report failures;
    struct check *checks;
    struct listing *listings;
    /* The memory headroom of each cluster, followed by the other headroom by kind. */
    struct headroom *headrooms;
    struct blemishes blemishes;
    const char *export_words;   /* As state_export_words returns it. */
    const char *stand_in_words; /* As product_stand_in_words returns it. */
    json_t *state;              /* What a later validation compares (since.h). */
    struct names changes;       /* The lines about what has changed; empty without `since`. */
};

struct validation_progress {
    const char *check, *cluster; /* `cluster` is NULL in a check of the whole file. */
    /* The check's number, from 1, and the total. Skipped checks count too. */
    uint32_t step, step_count;
    uint32_t trial; /* The trial's number within the check, from 1; 0 when the check begins. */
    uint32_t trial_count; /* 0 if the number of trials is unknown. */
    bool is_finding_headroom;
    uint32_t vm_count;
};
typedef void validation_progress_callback(void *context,
                                          const struct validation_progress *progress);

struct validation_options {
    const char *file, *text;
    size_t length;
    struct scenario_options scenario;
    uint32_t cell;
    uint32_t chosen_cells; /* How many cells the user has chosen; 0 stands for all. */
    /* The `nodes` of a cluster to propose. If this is NULL and the file has no cluster, all
     * nodes are proposed. */
    const char *nodes;
    /* The name of the check or group ("storage") to run, or NULL for all. Checks on which the
     * selected checks depend run too. */
    const char *only;
    const json_t *since; /* The JSON of an earlier validation, or NULL. */
    /* The progress callback, or NULL. It is called when each check and each trial begins. */
    validation_progress_callback *on_progress;
    void *progress_context;
    uint32_t jobs; /* The number of single failures tried in parallel; 0 means one per processor. */
    /* Where the caller's handler, or the validation itself, stores the number of an interrupting
     * signal (V5). May be NULL. */
    volatile sig_atomic_t *signal;
};

/* Runs the checks and returns their results. Prints the errors and returns NULL if `only`, or a
 * key or value of the file, cannot be understood. */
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

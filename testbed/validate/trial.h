/* testbed/validate/trial.h - a run that is derived from the configuration, and driven by a check.
 *
 * Guests are idle unless it has a `load`, nothing is balanced, and all nodes are members from the start. */
#ifndef ORRERY_TESTBED_VALIDATE_TRIAL_H
#define ORRERY_TESTBED_VALIDATE_TRIAL_H

#include "testbed/run/run.h"
#include "testbed/validate/checks.h"
#include "testbed/world/world.h"

/* What the cluster is given beyond its file. */
struct trial_growth {
    int64_t more_vms, vm_bytes;
    int64_t percent; /* more memory for each VM, and more demand */
    bool is_light;   /* without disks in files, boot times and isolation */
};

enum trial_load {
    TRIAL_IDLE,
    TRIAL_RARE_WRITES, /* each disk gets a write in TRIAL_WRITE_GAP_S */
    TRIAL_LOADED, /* the guests' own load, and a write a second; with a scale, as few as above */
};
#define TRIAL_WRITE_GAP_S 16 /* a checkup demands answers only from a disk that is used so often */

struct trial_plan {
    /* With STEP_STORAGE no software uses the LUNs, so that a check can. */
    enum setup_step last_step;
    const char *vm;     /* the keys of TEST_VM, in YAML; or NULL */
    const char *action; /* in YAML, done at trial_action_time; or NULL */
    const char *items;  /* a list of further items of the timeline, in YAML; or NULL */
    bool with_replicas;
    enum trial_load load;
    const struct trial_growth *growth; /* or NULL */
};
#define TEST_VM "validation-vm"

struct trial {
    struct validator *v;
    struct scenario *scenario;
    struct run *run;
    struct world *world;
    const struct judge *judge;
    uint32_t item; /* of the plan's action */
    sim_time now;
};

/* Builds it and powers it on. After false there is nothing to end, and the check has a finding
 * unless the plan has a growth, which need not fit, or it is interrupted. */
bool trial_start(struct trial *trial, struct validator *v, struct trial_plan plan);
void trial_wait(struct trial *trial, sim_time ns);
void trial_end(struct trial *trial);
/* As jobs_run. A signal interrupts the validation. */
struct jobs_options;
void trial_run_copies(struct validator *v, const struct jobs_options *options);

/* When a healthy cluster has certainly formed; and how long it may take to get over a loss. */
sim_time trial_action_time(const struct validator *v);
sim_time trial_regroup_time(const struct validator *v); /* without the isolation of VMs */
sim_time trial_recovery_time(const struct validator *v, const struct scenario *scenario);
/* The set of members that have quorum. */
uint32_t trial_quorate_members(const struct trial *trial);

/* Something for a node to do, in a task. */
struct trial_job {
    uint32_t member;
    enum rt_error (*work)(struct rt *rt, void *context);
    void *context;
    /* Results. WRONG_STATE: the node does not run. */
    bool running;
    enum rt_error error;
};
/* Starts all at the same instant, and returns when none is left. */
void trial_run_jobs(struct trial *trial, struct trial_job *jobs, uint32_t count);
enum rt_error trial_call(struct trial *trial, uint32_t member,
                         enum rt_error (*work)(struct rt *rt, void *context), void *context);

static inline struct world_machine *trial_node(const struct trial *trial, uint32_t member)
{
    return world_machine(trial->world, trial->v->nodes.items[member]);
}

/* For trial.c: adds guests to the VMs of a tree that have dynamic memory. */
void trial_add_demands(const struct validator *v, int64_t percent_more, struct arena *arena,
                       struct yaml_node *root, struct diagnostics *diagnostics);
/* For trial.c: leaves guests their use of disks and processors, and lets them write to idle disks. */
void trial_keep_load(const struct validator *v, enum trial_load load, struct arena *arena,
                     struct yaml_node *root, struct diagnostics *diagnostics);
/* For trial.c: applies a growth to a tree. */
void trial_grow(const struct validator *v, const struct trial_growth *growth, struct arena *arena,
                struct yaml_node *root, struct diagnostics *diagnostics);
int64_t trial_grown_bytes(int64_t bytes, int64_t percent);
/* The memory of the cluster's VMs; of dynamic ones the demand, when all together need most. */
int64_t trial_needed_bytes(const struct validator *v);

#endif

/* search/validate/trial.h - a run that is derived from the configuration, and driven by a check.
 *
 * In a trial, guests are idle unless the plan has a `load`, load balancing is off, and all nodes
 * are members from the start. */
#ifndef ORRERY_SEARCH_VALIDATE_TRIAL_H
#define ORRERY_SEARCH_VALIDATE_TRIAL_H

#include "search/validate/checks.h"
#include "testbed/run/run.h"
#include "testbed/world/world.h"

/* The VMs and memory that a trial adds to the cluster of the file. */
struct trial_growth {
    int64_t added_vms, vm_bytes;
    int64_t percent;    /* The increase of each VM's memory and memory demand. */
    bool is_simplified; /* Saves time by omitting disk files, boot times and isolation periods. */
};

enum trial_load {
    TRIAL_IDLE,
    TRIAL_RARE_WRITES, /* Each disk gets one write every TRIAL_WRITE_GAP_S. */
    /* The guests' own load plus one write a second. A scale thins these writes, at most down to
     * the rate above. */
    TRIAL_LOADED,
};
/* A checkup requires answers only from disks that are used at least this often. */
#define TRIAL_WRITE_GAP_S 16

struct trial_plan {
    /* The last set-up step that the trial includes. With STEP_STORAGE no node software uses the
     * LUNs, so a check can access them directly. */
    enum setup_step last_step;
    const char *vm;     /* The keys of TEST_VM in YAML, or NULL for no test VM. */
    const char *action; /* An action in YAML that starts at trial_action_time, or NULL. */
    const char *items;  /* A YAML list of additional timeline items, or NULL. */
    bool with_replicas;
    enum trial_load load;
    const struct trial_growth *growth; /* NULL if the cluster does not grow. */
};
#define TEST_VM "validation-vm"

struct trial {
    struct validator *v;
    struct scenario *scenario;
    struct run *run;
    struct world *world;
    const struct judge *judge;
    uint32_t item; /* The timeline index of the plan's action. */
    sim_time now;
};

/* Builds the trial's world and powers it on. On failure, returns false and leaves nothing to
 * end. The check then gets a finding, unless the validation is interrupted or the plan has a
 * growth, which is allowed not to fit. */
bool trial_start(struct trial *trial, struct validator *v, struct trial_plan plan);
void trial_wait(struct trial *trial, sim_time ns);
void trial_end(struct trial *trial);
/* trial_run_forked runs jobs in forked processes, like jobs_run. A signal that stops them
 * interrupts the validation. */
struct jobs_options;
void trial_run_forked(struct validator *v, const struct jobs_options *options);

/* Returns a time by which a healthy cluster has certainly formed. */
sim_time trial_action_time(const struct validator *v);
/* Returns how long the cluster may take to recover from a loss, not counting the isolation of
 * VMs. */
sim_time trial_regroup_time(const struct validator *v);
/* Returns trial_regroup_time plus the longest isolation period of the cluster's VMs. */
sim_time trial_recovery_time(const struct validator *v, const struct scenario *scenario);
/* Returns the set of members that have quorum. */
member_set trial_quorate_members(const struct trial *trial);

/* A function to run in a task on a member's node. */
struct trial_job {
    uint32_t member;
    enum rt_error (*work)(struct rt *rt, void *context);
    void *context;
    /* trial_run_jobs sets these fields. `error` is RT_WRONG_STATE if the node is not running. */
    bool running;
    enum rt_error error;
};
/* Starts all jobs at the same instant, and returns when each has ended or timed out. */
void trial_run_jobs(struct trial *trial, struct trial_job *jobs, uint32_t count);
/* Runs `work` as a single job on the member, and returns its result. */
enum rt_error trial_call(struct trial *trial, uint32_t member,
                         enum rt_error (*work)(struct rt *rt, void *context), void *context);

static inline struct world_machine *trial_node(const struct trial *trial, uint32_t member)
{
    return world_machine(trial->world, trial->v->nodes.items[member]);
}

/* For trial.c: gives each VM of the tree that has dynamic memory a guest with a constant memory
 * demand. */
void trial_add_demands(const struct validator *v, int64_t percent_more, struct arena *arena,
                       struct yaml_node *root, struct diagnostics *diagnostics);
/* For trial.c: keeps the guests' processor and memory load, and with TRIAL_LOADED their disk
 * load. Adds periodic writes to their disks. */
void trial_keep_load(const struct validator *v, enum trial_load load, struct arena *arena,
                     struct yaml_node *root, struct diagnostics *diagnostics);
/* For trial.c: applies a growth to a tree. */
void trial_grow(const struct validator *v, const struct trial_growth *growth, struct arena *arena,
                struct yaml_node *root, struct diagnostics *diagnostics);
/* Returns `bytes` increased by `percent`, with the increase rounded up to a multiple of 2 MiB. */
int64_t trial_grown_bytes(int64_t bytes, int64_t percent);
/* Returns the total memory of the cluster's running VMs. A VM with dynamic memory counts with
 * its demand at the time of the highest total demand. */
int64_t trial_needed_bytes(const struct validator *v);

#endif

/* search/validate/trial.c - builds trials, lets their time pass, and runs jobs on their nodes. */
#include "search/validate/trial.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_groups.h"
#include "language/load/yaml_set.h"
#include "language/rules/ha_rules.h"
#include "language/scale/scale.h"
#include "language/storage/replica_jobs.h"
#include "language/vms/scenario_vms.h"
#include "search/campaign/jobs.h"
#include "sim/basics.h"
#include "testbed/world/services/service_groups.h"

#include <string.h>

#define ACTION_NAME    "validation-action"
#define JOB_TIMEOUT_NS (3600 * SIM_S)
/* The interval of polling a job grows by the elapsed time divided by this. A larger divisor takes
 * more polls, and runs less far past the job's end. */
#define POLL_BACKOFF_DIVISOR 8

/* A cluster gets some lease periods plus a fixed time to form, and to regroup after a loss. Longer
 * times make trials slower; shorter ones could fail a healthy cluster. */
#define FORMATION_LEASES   3
#define FORMATION_EXTRA_NS (15 * SIM_S)
#define REGROUP_LEASES     6
#define REGROUP_EXTRA_NS   (30 * SIM_S)

static sim_time lease_ns(const struct validator *v)
{
    return cluster_lease_ns(&v->scenario->clusters[v->cluster]);
}

sim_time trial_action_time(const struct validator *v)
{
    return (FORMATION_LEASES * lease_ns(v)) + FORMATION_EXTRA_NS;
}

sim_time trial_regroup_time(const struct validator *v)
{
    return (REGROUP_LEASES * lease_ns(v)) + REGROUP_EXTRA_NS;
}

sim_time trial_recovery_time(const struct validator *v, const struct scenario *scenario)
{
    sim_time longest_ns = scenario->clusters[v->cluster].isolation_ns;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        sim_time isolation_ns = vm->cluster == v->cluster ? group_rules_isolation(scenario, vm) : 0;
        longest_ns = max_i64(isolation_ns, longest_ns);
    }
    return trial_regroup_time(v) + longest_ns +
           ha_rules_recovery_wait(&scenario->clusters[v->cluster]);
}

member_set trial_quorate_members(const struct trial *trial)
{
    member_set set = 0;
    for (uint32_t i = 0; i < trial->v->nodes.count; i++) {
        if (world_has_quorum(trial->world, trial->v->nodes.items[i].index)) {
            set |= member_set_of(i);
        }
    }
    return set;
}

/* ---- starting and ending a trial ---- */

struct derivation {
    const struct validator *v;
    struct trial_plan plan;
};

/* Lets the replication jobs run every minute, because each checkup waits for their next sync. */
static void shorten_jobs(const struct scenario *scenario, struct arena *arena,
                         struct yaml_node *root, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const char *name = scenario->vms[i].name;
        if (scenario_has_job(scenario, i) &&
            yaml_tree_get(yaml_tree_get(root, "vms"), name) != NULL) {
            yaml_set(arena, diagnostics, root,
                     arena_print(arena, "vms.%s.replica.every=1min", name));
        }
    }
}

/* Mends the hosts, links and witnesses of a tree, unless the check judges with their state. Replicas
 * are always in step, because each checkup waits for them. */
static void mend_state(const struct validator *v, struct yaml_node *root)
{
    const struct yaml_node *vms = yaml_tree_get(root, "vms");
    for (const struct yaml_node *vm = vms != NULL ? vms->first_child : NULL; vm != NULL;
         vm = vm->next) {
        struct yaml_node *replica = yaml_tree_get(vm, "replica");
        if (replica != NULL) {
            yaml_tree_remove(replica, "state");
            yaml_tree_remove(replica, "age");
        }
    }
    if (!v->sees_state) {
        setup_remove_key(root, "nodes", "state");
        setup_remove_key(root, "nodes", "down-links");
        setup_remove_key(root, "clusters", "witness-state");
    }
}

/* Edits the resolved tree into the scenario that the trial's plan describes. */
static void derive_scenario(const void *context, struct arena *arena, struct yaml_node *root,
                            struct diagnostics *diagnostics)
{
    const struct derivation *derivation = context;
    const struct trial_plan *plan = &derivation->plan;

    setup_keep_steps(root, plan->last_step);
    mend_state(derivation->v, root);
    if (plan->load != TRIAL_IDLE) {
        trial_keep_load(derivation->v, plan->load, arena, root, diagnostics);
    } else {
        setup_remove_key(root, "vms", "guest");
    }
    if (plan->last_step >= STEP_VMS && plan->load == TRIAL_IDLE) {
        trial_add_demands(derivation->v, plan->growth != NULL ? plan->growth->percent : 0, arena,
                          root, diagnostics);
    }
    if (plan->growth != NULL) {
        trial_grow(derivation->v, plan->growth, arena, root, diagnostics);
    }

    /* Trials without the file's VMs, or with a test VM, have their own small sizes and are not
     * scaled. With idle guests, a scale saves little time and makes the headroom less accurate. */
    if (plan->last_step < STEP_VMS || plan->vm != NULL ||
        (derivation->v->written->scale == SCALE_AUTO && plan->load == TRIAL_IDLE)) {
        yaml_tree_remove(root, "scale");
    } else if (yaml_tree_get(root, "scale") != NULL) {
        yaml_set(arena, diagnostics, root,
                 arena_print(arena, "scale=%lld", (long long)derivation->v->validation->scale));
    }

    /* Only VMs need volumes, and formatting them takes time. */
    if (plan->last_step == STEP_CLUSTER) {
        setup_remove_key(root, "clusters", "volumes");
    }
    if (!plan->with_replicas) {
        setup_remove_replicas(derivation->v->scenario, root);
        shorten_jobs(derivation->v->scenario, arena, root, diagnostics);
    }
    setup_remove_key(root, "clusters", "backup-jobs");
    setup_remove_key(root, "clusters", "balance");
    setup_remove_key(root, "clusters", "joins-later");

    yaml_set(arena, diagnostics, root, "end={at: 8760h}");
    if (plan->vm != NULL) {
        yaml_set(arena, diagnostics, root, arena_print(arena, "vms." TEST_VM "={%s}", plan->vm));
    }

    if (plan->action == NULL && plan->items == NULL) {
        return;
    }
    if (yaml_tree_get(root, "timeline") == NULL) {
        yaml_set(arena, diagnostics, root, "timeline=[]");
    }
    const char *text = plan->items != NULL
                           ? plan->items
                           : arena_print(arena, "[{at: %lldns, as: " ACTION_NAME ", %s}]",
                                         (long long)trial_action_time(derivation->v), plan->action);
    const struct yaml_node *items =
        yaml_tree_read(arena, diagnostics, "(trial)", text, strlen(text), NULL);
    SIM_ASSERT(items != NULL);
    for (struct yaml_node *item = items->first_child, *next = NULL; item != NULL; item = next) {
        next = item->next;
        item->next = NULL;
        yaml_tree_append(yaml_tree_get(root, "timeline"), item);
    }
}

bool trial_start(struct trial *trial, struct validator *v, struct trial_plan plan)
{
    const struct derivation derivation = {v, plan};
    const struct scenario_edit edit = {.change = derive_scenario, .context = &derivation};
    const char *errors = NULL;
    char why[1024] = "";
    if (is_interrupted(v)) {
        return false;
    }
    v->progress.trial++;
    show_progress(v);
    *trial = (struct trial){.v = v, .scenario = load_edited(v, &v->resolved, &edit, &errors)};
    if (trial->scenario != NULL) {
        trial->run = run_new(&(struct run_options){.scenario = trial->scenario, .until = SIM_NEVER},
                             why, sizeof why);
    }
    if (trial->run == NULL && plan.growth == NULL) {
        add_finding(v, CHECK_UNKNOWN, NULL, "The test could not be set up",
                    "Remove the obstacle shown, and validate again.")
            ->detail = errors != NULL ? errors : WORDS(v, "%s\n", why);
    }
    if (trial->run == NULL) {
        scenario_free(trial->scenario);
        return false;
    }
    trial->world = run_world(trial->run);
    trial->judge = run_judge(trial->run);
    trial->item = scenario_find(trial->scenario, ACTION_NAME).index;
    trial_wait(trial, SIM_MS);
    return true;
}

void trial_wait(struct trial *trial, sim_time ns)
{
    trial->now += ns;
    (void)run_go(trial->run, trial->now);
}

void trial_end(struct trial *trial)
{
    char why[256];
    bool closed = run_finish(trial->run, why, sizeof why);
    SIM_ASSERT(closed); /* A trial writes no output that could fail. */
    run_free(trial->run);
    scenario_free(trial->scenario);
}

void trial_run_forked(struct validator *v, const struct jobs_options *options)
{
    const int stopped_by = is_interrupted(v) ? 0 : jobs_run(options);
    if (stopped_by != 0) {
        *v->signal = stopped_by;
    }
}

/* ---- jobs ---- */

RT_BLOCKS static void do_job(struct rt *rt, void *context)
{
    struct trial_job *job = context;
    job->error = job->work(rt, job->context);
    job->running = false;
}

void trial_run_jobs(struct trial *trial, struct trial_job *jobs, uint32_t count)
{
    sim_time began = trial->now;
    for (uint32_t i = 0; i < count; i++) {
        const struct world_machine *node = trial_node(trial, jobs[i].member);
        struct rt_task *task = NULL;
        jobs[i].error = RT_WRONG_STATE;
        jobs[i].running = machine_runs(node->machine) &&
                          rt_spawn(node->rt, "validate", do_job, &jobs[i], &task) == RT_OK;
        if (jobs[i].running) {
            rt_detach(node->rt, task);
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        while (jobs[i].running && trial->now - began < JOB_TIMEOUT_NS) {
            trial_wait(trial, SIM_MS + (trial->now - began) / POLL_BACKOFF_DIVISOR);
        }
        /* Power the node off, because the task must not outlive the caller's memory. */
        if (jobs[i].running) {
            world_set_power(trial->world, trial->v->nodes.items[jobs[i].member], false, 0);
            jobs[i].error = RT_TIMED_OUT;
        }
    }
}

enum rt_error trial_call(struct trial *trial, uint32_t member,
                         enum rt_error (*work)(struct rt *rt, void *context), void *context)
{
    struct trial_job job = {.member = member, .work = work, .context = context};
    trial_run_jobs(trial, &job, 1);
    return job.error;
}

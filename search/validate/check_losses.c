/* search/validate/check_losses.c - single points of failure: each network, each node and the
 * witness fail, each in a trial of its own. */
#include "language/storage/scenario_places.h"
#include "search/validate/trial.h"
#include "sim/basics.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_memory.h"
#include "checks/judge/cluster/judge_proxmox.h"
#include "cluster/pool/pool_layout.h"
#include "language/hosts/scenario_networks.h"
#include "language/storage/scenario_storage.h"
#include "language/vms/scenario_vms.h"
#include "search/campaign/jobs.h"

#include <string.h>

/* Up to so many voters, the check of quorum crashes each. A trial costs the square of their number. */
#define FEW_VOTERS 16U

/* Returns the YAML of a fault that crashes the machine. */
static const char *crash_fault(struct validator *v, const char *machine)
{
    return WORDS(v, "fault: {machine: '%s', crash: true}", machine);
}

/* Returns the bit set of the cluster members whose machines are running. */
static member_set running_members(const struct trial *trial)
{
    member_set set = 0;
    for (uint32_t i = 0; i < trial->v->nodes.count; i++) {
        if (machine_runs(trial_node(trial, i)->machine)) {
            set |= member_set_of(i);
        }
    }
    return set;
}

member_set quorate_members_after(struct validator *v, const char *fault)
{
    struct trial trial;
    if (!trial_start(&trial, v, (struct trial_plan){.last_step = STEP_CLUSTER, .action = fault})) {
        return all_members(v); /* The check's result is already CHECK_UNKNOWN. */
    }
    trial_wait(&trial, trial_action_time(v) + trial_regroup_time(v));
    if (trial_quorate_members(&trial) != running_members(&trial)) {
        trial_wait(&trial, trial_recovery_time(v, v->scenario) - trial_regroup_time(v));
    }
    member_set survivors = trial_quorate_members(&trial);
    trial_end(&trial);
    return survivors;
}

void check_redundancy(struct validator *v)
{
    const struct scenario_cluster *cluster = &v->scenario->clusters[v->cluster];
    for (uint32_t i = 0; i < cluster->network_count; i++) {
        const char *name = v->scenario->networks[cluster->networks[i].network].name;
        member_set survivors =
            quorate_members_after(v, WORDS(v, "fault: {link: '*/%s', down: true}", name));
        if (survivors != all_members(v)) {
            add_finding(
                v, CHECK_WARNING, NULL,
                WORDS(v, "The network %s is a single point of failure: without it, %s lost quorum",
                      name,
                      survivors == 0 ? "all nodes" : member_names(v, all_members(v) & ~survivors)),
                cluster->networks[i].role == SCENARIO_ROLE_NONE
                    ? "Give the nodes a second path to the witness."
                    : ADVICE(v, "Connect all nodes to a second network whose role is not `none`.",
                             .steps = "Give the cluster's heartbeats a second network.",
                             .hyper_v =
                                 "Connect all hosts to a second network, and allow cluster "
                                 "communication on it in Failover Cluster Manager, Networks.",
                             .proxmox = "Connect all nodes to a second network, and add it to "
                                        "corosync.conf as a further link."));
        }
    }
}

/* ---- quorum ---- */

static const char *quorum_remedy(const struct validator *v, const struct scenario_cluster *cluster)
{
    bool has_witness = cluster->witness.kind != SCENARIO_NO_PART;
    if (cluster->nodes.count == 1) {
        return has_witness ? "Add a second node."
                           : ADVICE(v, "Add a second node and a `witness`.",
                                    .steps = "Add a second host and a witness.",
                                    .proxmox = "Add a second node and a QDevice.");
    }
    if (cluster->quorum == SCENARIO_QUORUM_DISK_ONLY) {
        return ADVICE(v, "Replace `quorum: disk-only` with `static` or `dynamic`.",
                      .steps = "Let the hosts vote too.",
                      .hyper_v = "Let the hosts vote too: Set-ClusterQuorum -DiskWitness 'DISK'");
    }
    if (cluster->no_vote.count > 0) {
        return has_witness
                   ? ADVICE(
                         v, "The cluster needs three votes: take nodes out of `no-vote`.",
                         .steps = "The cluster needs three votes: give each host a vote.",
                         .hyper_v =
                             "The cluster needs three votes: set each host's NodeWeight to 1.",
                         .proxmox =
                             "The cluster needs three votes: give each node one in corosync.conf.")
                   : ADVICE(v,
                            "The cluster needs three votes: take nodes out of `no-vote`, or add a "
                            "`witness`.",
                            .steps = "The cluster needs three votes: give each host a vote, or add "
                                     "a witness.",
                            .hyper_v = "The cluster needs three votes: set each host's NodeWeight "
                                       "to 1, or add a witness with Set-ClusterQuorum.",
                            .proxmox = "The cluster needs three votes: give each node one in "
                                       "corosync.conf, and have a QDevice outside the cluster.");
    }
    if (has_witness) {
        return "Make sure that every node reaches the witness and all other nodes.";
    }
    return cluster->nodes.count == 2
               ? ADVICE(v,
                        "Give the cluster a `witness` (a LUN or a file server), or a third node.",
                        .steps = "Give the cluster a witness, or a third host.",
                        .hyper_v =
                            "Give the cluster a witness with Set-ClusterQuorum, or a third host.",
                        .proxmox =
                            "Give the cluster a QDevice with pvecm qdevice setup, or a third node.")
               : "Make sure that every node reaches all other nodes.";
}

/* Returns whether the node holds more than half of the pool's initial drives. The pool's quorum
 * counts drives. */
static bool has_most_drives(const struct scenario_cluster *cluster, uint32_t node)
{
    const struct pool_layout *layout = cluster->pool.layout;
    uint32_t count = 0, total = 0;
    for (uint32_t i = 0; layout != NULL && i < layout->drive_count; i++) {
        if (layout->drives[i].joins == POOL_FROM_START) {
            if (cluster->nodes.items[layout->drives[i].member].index == node) {
                count++;
            }
            total++;
        }
    }
    return 2 * count > total;
}

/* Returns whether the member is up, has a vote, and has all its links. */
static bool casts_vote(const struct validator *v, uint32_t member)
{
    const uint32_t node = v->nodes.items[member].index;
    return !scenario_state_is_down(v->whole->nodes[node].state) &&
           v->whole->nodes[node].down_link_count == 0 &&
           !scenario_lists_node(&v->scenario->clusters[v->cluster].no_vote, node);
}

/* Returns the members whose crash has to be tried. If the sound voters are many, and a majority even
 * without two of them, quorum hangs on none in particular, and the first stands for all. */
static member_set members_to_crash(const struct validator *v)
{
    member_set voters = 0;
    for (uint32_t i = 0; i < v->nodes.count && v->whole != NULL; i++) {
        if (casts_vote(v, i)) {
            voters |= member_set_of(i);
        }
    }
    const uint32_t count = member_set_size(voters);
    if (count <= FEW_VOTERS || 2 * (count - 2) <= v->nodes.count + 1) {
        return all_members(v);
    }
    return (all_members(v) & ~voters) | member_set_of(member_set_first(voters));
}

void check_quorum(struct validator *v)
{
    const struct scenario_cluster *cluster = &v->scenario->clusters[v->cluster];
    const member_set tried = members_to_crash(v);
    if (tried != all_members(v)) {
        v->check->summary =
            "crashed one of the many voting nodes, each other node, and the witness if any";
    }
    for (uint32_t i = 0; i < v->nodes.count; i++) {
        if (member_set_has(tried, i) &&
            quorate_members_after(v, crash_fault(v, member_name(v, i))) == 0) {
            v->critical_members |= member_set_of(i);
            /* A cluster that does not exist yet has had no chance to name a witness. */
            add_finding(v, v->is_proposed ? CHECK_WARNING : CHECK_FAIL, member_name(v, i),
                        "must not fail: after one such crash the cluster had no quorum",
                        state_remedy_first(v, true, quorum_remedy(v, cluster)));
        } else if (!scenario_pool_is_ceph(&cluster->pool) &&
                   has_most_drives(cluster, v->nodes.items[i].index)) {
            v->critical_members |= member_set_of(i);
            add_finding(
                v, CHECK_FAIL, member_name(v, i),
                "must not fail: it has most drives of the pool, so all mirrors go offline with it",
                "Spread the drives of the pool evenly over the nodes.");
        }
    }
    if (cluster->witness.kind == SCENARIO_NO_PART) {
        return;
    }
    const char *server =
        scenario_part_name(v->scenario, scenario_witness_server(v->scenario, cluster->witness));
    if (quorate_members_after(v, crash_fault(v, server)) == 0) {
        add_finding(v, CHECK_WARNING, cluster->witness_name,
                    "is a single point of failure: without this witness the cluster had no quorum",
                    state_remedy_first(v, true, quorum_remedy(v, cluster)));
    }
}

/* ---- spare memory ---- */

/* Returns whether the VM should run again after the member `lost` crashes. VMs that can run on
 * no other node are left to check_placement. */
static bool should_survive(const struct validator *v, uint32_t vm, uint32_t lost)
{
    return (v->vm_members[vm] & ~member_set_of(lost)) != 0 && v->scenario->vms[vm].running &&
           v->scenario->vms[vm].failover.priority != PRIORITY_NO_AUTO_START;
}

/* Like should_survive, for a VM index of a trial. VMs that the trial has added to those of the
 * file should always survive. */
static bool should_survive_in_trial(const struct trial *trial, uint32_t vm, uint32_t lost)
{
    const struct scenario *file = trial->v->scenario;
    struct scenario_part original = {SCENARIO_VM, vm};
    if (trial->scenario->vm_count != file->vm_count) {
        original = scenario_find(file, trial->scenario->vms[vm].name);
    }
    return original.kind != SCENARIO_VM || should_survive(trial->v, original.index, lost);
}

/* Returns whether the VM should survive the loss of the member, but is not running. */
static bool is_down(const struct trial *trial, uint32_t vm, uint32_t lost)
{
    return judge_vm(trial->judge, vm)->state != JUDGE_VM_RUNNING &&
           should_survive_in_trial(trial, vm, lost);
}

/* Returns the total startup memory of the VMs for which is_down holds. */
static uint64_t down_memory_bytes(const struct trial *trial, uint32_t lost)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
        if (is_down(trial, i, lost)) {
            bytes += (uint64_t)trial->scenario->vms[i].startup_bytes;
        }
    }
    return bytes;
}

#define SETTLING_NS_MAX (600 * SIM_S) /* Limits the sum of the settling times of all VMs. */
/* The time that a VM's size gets to settle once its balloon driver has started. */
#define BALLOON_SETTLING_NS (30 * SIM_S)

/* Returns how long a started VM with dynamic memory takes to reach its steady size and the
 * cluster takes to learn of it. Returns 0 for static memory. */
static sim_time time_to_settle(const struct scenario_vm *vm)
{
    return vm->dynamic.source != NULL ? vm->guest.balloon.after_ns + BALLOON_SETTLING_NS : 0;
}

/* Why a VM stayed down. The results of all crashes are grouped by this kind, so that similar
 * findings are reported as one. */
enum down_kind { DOWN_WAITING, DOWN_PREEMPTED, DOWN_SLOW_BOOT, DOWN_KINDS };
struct losses {
    struct down {
        member_set crashes; /* The set of members after whose crash VMs stayed down. */
        bool *vms;
        bool has_one_reason;
        /* These fields describe the crash that left the most memory down, and the first VM that
         * it left down. */
        uint64_t bytes;
        uint32_t worst, vm;
        const char *why;
    } down[DOWN_KINDS][2]; /* The second index is 1 for VMs of low priority. */
    sim_time longest_ns;   /* The longest downtime among the VMs that came back. */
};

/* Waits for dynamic memory to settle, and returns by how many bytes the VMs fall short of their
 * demand. There may be a shortfall even if all VMs run. */
static int64_t await_memory_shortfall(struct trial *trial, uint32_t lost)
{
    sim_time settling = 0;
    int64_t lacking = 0;
    for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
        sim_time vm_ns = time_to_settle(&trial->scenario->vms[i]);
        settling = max_i64(vm_ns, settling);
    }
    trial_wait(trial, settling);
    for (uint32_t i = 0; i < trial->scenario->vm_count; i++) {
        const struct judge_memory *vm =
            judge_memory(trial->judge, (struct scenario_part){SCENARIO_VM, i});
        if (vm->lacking.holds && should_survive_in_trial(trial, i, lost) &&
            vm->driver == RT_BALLOON_WORKS &&
            vm->assigned.now < trial->scenario->vms[i].memory_bytes) {
            lacking += vm->demand.now - vm->assigned.now;
        }
    }
    return lacking;
}

/* Returns the name of the first node that the trial has overfilled, or NULL. */
static const char *overfilled_node(const struct trial *trial)
{
    for (uint32_t i = 0; i < trial->scenario->node_count; i++) {
        if (judge_overfill(trial->judge, i) != NULL) {
            return trial->scenario->nodes[i].name;
        }
    }
    return NULL;
}

static void check_memory_pressure(struct trial *trial, uint32_t lost)
{
    struct validator *v = trial->v;
    int64_t lacking = await_memory_shortfall(trial, lost);
    char figure[REPORT_FIGURE_BYTES];
    if (lacking > 0) {
        add_worst_finding(
            v, CHECK_WARNING, member_name(v, lost), lacking,
            WORDS(v, "cannot fail without leaving guests up to %s short of their peak demand",
                  report_size((uint64_t)lacking, figure)),
            state_remedy_first(
                v, false,
                "Add memory or a node, or accept that guests page until the node is back."));
    }

    if (overfilled_node(trial) != NULL) {
        add_finding(
            v, CHECK_FAIL, member_name(v, lost),
            WORDS(v, "cannot fail without overfilling %s", overfilled_node(trial)),
            state_remedy_first(v, false,
                               "Add memory or a node, or spread the large guests with HA rules."));
    }
}

/* Returns an upper bound on the time to start all VMs: the slowest VM, followed by all VMs that
 * wait for others. */
static sim_time time_to_start(const struct scenario *scenario)
{
    sim_time slowest = 0, waiting = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        sim_time vm_ns = vm->failover.boot_ns;
        for (uint32_t j = 0; j < vm->disk_count; j++) {
            vm_ns += scenario_place_of(scenario, &vm->disks[j]).mount_ns;
        }
        slowest = max_i64(vm_ns, slowest);
        if (vm->failover.start_after.count > 0) {
            waiting += vm_ns;
        }
        if (waiting < SETTLING_NS_MAX) {
            waiting += time_to_settle(vm);
        }
    }
    return slowest + waiting;
}

/* Records that the VM stayed down after the member `lost` crashed, and why. */
static void record_down_vm(struct losses *losses, const struct trial *trial, uint32_t vm,
                           uint32_t lost)
{
    struct validator *v = trial->v;
    enum down_kind kind = DOWN_SLOW_BOOT;
    const char *why = "it did not boot in time";

    for (const struct outage *outage = judge_outages(trial->judge); outage != NULL;
         outage = outage->next) {
        if (outage->vm != vm || outage->ended != SIM_NEVER) {
            continue;
        }
        if (outage->cause == OUTAGE_STOPPED && outage->reason == REASON_PREEMPTED) {
            kind = DOWN_PREEMPTED;
            why = group_reason_words[REASON_PREEMPTED];
        } else if (outage->waited != NULL) {
            kind = DOWN_WAITING;
            why = outage->waited;
        }
    }

    struct down *down = &losses->down[kind][v->scenario->vms[vm].failover.priority == PRIORITY_LOW];
    uint64_t bytes = down_memory_bytes(trial, lost);
    if (down->vms == NULL) {
        down->vms = arena_alloc(&v->validation->arena, v->scenario->vm_count * sizeof *down->vms);
    }

    down->has_one_reason = down->crashes == 0 || (down->has_one_reason && down->worst == lost &&
                                                  strcmp(down->why, why) == 0);
    down->vms[vm] = true;
    down->crashes |= member_set_of(lost);
    if (bytes > down->bytes) {
        down->bytes = bytes;
        down->worst = lost;
        down->vm = vm;
        down->why = WORDS(v, "%s", why);
    }
}

static void report_down_vms(struct validator *v, const struct down *down, bool is_low_priority)
{
    char figure[REPORT_FIGURE_BYTES];
    const char *after =
        WORDS(v, "stayed down after %s%s crashed",
              member_set_size(down->crashes) > 1 ? "one of " : "", member_names(v, down->crashes));
    const char *problem =
        down->has_one_reason
            ? WORDS(v, "%s, because %s", after, down->why)
            : WORDS(v, "%s. For example, %s stayed down without %s because %s", after,
                    v->scenario->vms[down->vm].name, member_name(v, down->worst), down->why);
    const char *remedy =
        WORDS(v, "Make room for VMs of %s on nodes that may run them: add memory or a node, or %s.",
              report_size(down->bytes, figure),
              is_low_priority ? "accept that VMs of low priority stay down"
                              : ADVICE(v, "give VMs that may stay down `priority: low`",
                                       .steps = "give VMs that may stay down a low priority",
                                       .proxmox = "take guests that may stay down out of HA"));
    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        if (down->vms[i]) {
            add_finding(v, is_low_priority ? CHECK_WARNING : CHECK_FAIL, v->scenario->vms[i].name,
                        problem, state_remedy_first(v, false, remedy));
        }
    }
}

static bool start_cluster(struct trial *trial, struct validator *v,
                          const struct trial_growth *growth)
{
    if (!trial_start(trial, v, (struct trial_plan){.last_step = STEP_VMS, .growth = growth})) {
        return false;
    }
    trial_wait(trial, trial_action_time(v) - trial->now);
    return true;
}

/* Crashes the member `lost`, and waits until all VMs run again or the time limit passes. Returns
 * the longest downtime among the VMs that came back. */
static sim_time crash_and_wait(struct trial *trial, uint32_t lost)
{
    const sim_time limit = trial->now + trial_recovery_time(trial->v, trial->scenario) +
                           time_to_start(trial->scenario);
    sim_time longest_ns = 0;
    world_set_power(trial->world, trial->v->nodes.items[lost], false, 0);
    trial_wait(trial, SIM_MS);
    while (down_memory_bytes(trial, lost) > 0 && trial->now < limit) {
        trial_wait(trial, SIM_S);
    }
    for (const struct outage *outage = judge_outages(trial->judge); outage != NULL;
         outage = outage->next) {
        if (outage->ended != SIM_NEVER && outage->ended - outage->began > longest_ns) {
            longest_ns = outage->ended - outage->began;
        }
    }
    return longest_ns;
}

/* A series of crashes that share one started cluster. Starting a cluster costs more than a
 * crash, so each crash runs in a forked process. */
struct crashes {
    struct trial trial;
    /* The set of members to crash, and its subset from the first fatal crash on. */
    member_set members, remaining;
    sim_time longest_ns;
};

/* Runs in a forked process: crashes the `index`-th member of the set. Writes the longest
 * downtime to `out` only if all VMs come back with enough memory. */
static int crash_in_child(void *context, uint32_t index, FILE *out)
{
    struct crashes *crashes = context;
    member_set later = crashes->members;
    for (; index > 0; index--) {
        later &= later - 1;
    }
    const uint32_t lost = member_set_first(later);
    const sim_time longest_ns = crash_and_wait(&crashes->trial, lost);
    if (down_memory_bytes(&crashes->trial, lost) == 0 && overfilled_node(&crashes->trial) == NULL &&
        await_memory_shortfall(&crashes->trial, lost) == 0) {
        (void)fwrite(&longest_ns, sizeof longest_ns, 1, out);
    }
    return 0;
}

/* Receives the result of one crash. Returns false, to stop the series, at the first fatal crash
 * or after a signal. */
static bool collect_crash(void *context, uint32_t index, const struct job_end *end)
{
    struct crashes *crashes = context;
    sim_time longest_ns = 0;
    if (end->after_signal) {
        return false;
    }
    (void)fputs(end->said, stderr);
    SIM_ASSERT(end->status == 0);
    if (end->length != sizeof longest_ns ||
        index != member_set_size(crashes->members ^ crashes->remaining)) {
        return false;
    }
    memcpy(&longest_ns, end->output, sizeof longest_ns);
    crashes->longest_ns = max_i64(longest_ns, crashes->longest_ns);
    crashes->remaining &= crashes->remaining - 1;
    if (crashes->remaining != 0) {
        crashes->trial.v->progress.trial++;
    }
    show_progress(crashes->trial.v);
    return true;
}

/* Tries the crash of each of `members` separately, until a crash is fatal: it leaves VMs down or
 * short of memory. */
static struct crashes crash_each(struct validator *v, member_set members,
                                 const struct trial_growth *growth)
{
    struct crashes crashes = {.members = members, .remaining = members};
    if (members != 0 && start_cluster(&crashes.trial, v, growth)) {
        trial_run_forked(v, &(struct jobs_options){
                                .count = member_set_size(members),
                                .parallel = 1,
                                .work = crash_in_child,
                                .done = collect_crash,
                                .context = &crashes,
                            });
        trial_end(&crashes.trial);
    }
    return crashes;
}

uint32_t first_fatal_crash(struct validator *v, member_set members,
                           const struct trial_growth *growth)
{
    const member_set remaining = crash_each(v, members, growth).remaining;
    return remaining != 0 ? member_set_first(remaining) : MEMBER_NONE;
}

/* Crashes the member `lost` in a new trial, and records the VMs that stay down or lack memory. */
static void fail_over_from(struct validator *v, struct losses *losses, uint32_t lost)
{
    struct trial trial;
    if (!start_cluster(&trial, v, NULL)) {
        return;
    }
    const sim_time longest_ns = crash_and_wait(&trial, lost);
    losses->longest_ns = max_i64(longest_ns, losses->longest_ns);
    struct names down = {0};
    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        if (is_down(&trial, i, lost)) {
            record_down_vm(losses, &trial, i, lost);
            names_add(v->validation, &down, v->scenario->vms[i].label.shown);
        }
    }
    if (down.count > 0 && !v->has_only_standalone_hosts) {
        record_critical_part(v, v->nodes.items[lost], "host", down);
        v->validation->failures.lacks_memory = true;
    }
    check_memory_pressure(&trial, lost);
    trial_end(&trial);
}

/* Returns a clause about the running VMs that are set to stay down after a crash, or "". */
static const char *unrestarted_words(struct validator *v)
{
    const char *first = NULL;
    uint32_t count = 0;
    for (uint32_t member = 0; member < v->nodes.count; member++) {
        for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
            const struct scenario_vm *vm = &v->scenario->vms[i];
            if (vm->node == v->nodes.items[member].index && vm->running &&
                !should_survive(v, i, member) && count++ == 0) {
                first = vm->label.shown;
            }
        }
    }

    if (count > 1) {
        return WORDS(v, "; %u do not fail over", count);
    }
    return count == 1 ? WORDS(v, "; %s does not fail over", first) : "";
}

void check_spare_memory(struct validator *v)
{
    member_set members = 0;
    for (uint32_t member = 0; member < v->nodes.count; member++) {
        for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
            if (v->scenario->vms[i].node == v->nodes.items[member].index &&
                should_survive(v, i, member)) {
                members |= member_set_of(member);
            }
        }
    }
    members &= ~v->critical_members;

    v->progress.trial_count = member_set_size(members);
    const struct crashes crashes = crash_each(v, members, NULL);
    v->progress.trial--; /* The fatal crash is repeated below. */
    struct losses losses = {.longest_ns = crashes.longest_ns};
    /* Only these crashes may produce findings. */
    for (member_set remaining = crashes.remaining; remaining != 0; remaining &= remaining - 1) {
        fail_over_from(v, &losses, member_set_first(remaining));
    }

    for (uint32_t kind = 0; kind < DOWN_KINDS; kind++) {
        for (uint32_t low = 0; low < 2; low++) {
            if (losses.down[kind][low].crashes != 0) {
                report_down_vms(v, &losses.down[kind][low], low != 0);
            }
        }
    }

    if (losses.longest_ns == 0) {
        check_skip(v, "no VM can fail over");
    } else if (v->check->findings == NULL) {
        v->check->summary = WORDS(v, "VMs were back within %s of a node's crash%s",
                                  time_words(v, losses.longest_ns), unrestarted_words(v));
        v->progress.is_finding_headroom = true;
        v->progress.trial = v->progress.trial_count = 0;
        find_memory_headroom(v);
    }
}

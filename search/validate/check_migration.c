/* search/validate/check_migration.c - live-migrates a small test VM between nodes. */
#include "search/validate/trial.h"

#include "language/hosts/cpu_table.h"
#include "language/hosts/scenario_networks.h"
#include "language/rules/cpu_rules.h"
#include "language/rules/ha_rules.h"
#include "language/rules/timeline_rules.h"
#include "language/vms/scenario_vms.h"
#include "testbed/world/bindings.h"

/* The time that a test migration gets beyond its fixed delays. */
#define TEST_MIGRATION_TIMEOUT_NS (120 * SIM_S)
/* A slower migration causes a warning. */
#define SLOW_MIGRATION_BPS UINT64_C(500000000)
/* From this rate on, the network's rate does not explain a slow migration. */
#define FAST_NETWORK_BPS INT64_C(1000000000)

struct migration_result {
    bool completed;
    const char
        *competing_traffic; /* The storage traffic that shares the migration's network, or NULL. */
    /* Describes the target's processor if it is incompatible; NULL otherwise. */
    const char *incompatible_cpu;
    const char *why, *network;
    uint64_t bps;
    int64_t network_bps;
};

/* Returns the YAML keys of the test VM. It is attached to the networks of the real VMs, so that
 * its migration avoids those networks as theirs would. */
static const char *test_vm_keys(struct validator *v, uint32_t from, uint32_t to)
{
    const struct scenario *scenario = v->scenario;
    struct report_text nics = {0};
    for (uint32_t network = 0; network < scenario->network_count; network++) {
        bool used = false;
        for (uint32_t i = 0; i < scenario->vm_count && !used; i++) {
            if (scenario->vms[i].cluster == v->cluster &&
                nics_include(&scenario->vms[i].nics, network)) {
                const enum obstacle obstacle =
                    group_rules_obstacle(scenario, i, v->nodes.items[to].index);
                used = obstacle != OBSTACLE_NOT_POSSIBLE && obstacle != OBSTACLE_DEVICES;
            }
        }
        if (used && scenario_link_find(scenario, v->nodes.items[from], network) != SIM_NONE &&
            scenario_link_find(scenario, v->nodes.items[to], network) != SIM_NONE) {
            report_add(&nics, "'%s', ", scenario->networks[network].name);
        }
    }
    return WORDS(v, "cluster: '%s', node: '%s', memory: 8MiB, nics: [%s]", v->check->cluster,
                 member_name(v, from), nics.bytes);
}

/* Migrates the test VM between two members in a new trial, and fills `out`. Returns false if the
 * trial cannot start. */
static bool migrate(struct validator *v, uint32_t from, uint32_t to, struct migration_result *out)
{
    const struct trial_plan plan = {
        .last_step = STEP_CLUSTER,
        .vm = test_vm_keys(v, from, to),
        .action = WORDS(v, "live-migrate: {vm: " TEST_VM ", to: '%s'}", member_name(v, to))};
    const struct scenario_migration_rules *rules =
        &v->scenario->nodes[v->nodes.items[from].index].migration;
    sim_time limit = trial_action_time(v) + rules->setup_ns + rules->switch_over_ns +
                     rules->clean_up_ns + TEST_MIGRATION_TIMEOUT_NS;
    struct report_text why = {0};
    const char *end_reason = "";

    struct trial trial;
    if (!trial_start(&trial, v, plan)) {
        return false;
    }

    while (judge_action_end(trial.judge, trial.item, &end_reason) == SIM_NEVER &&
           trial.now < limit) {
        trial_wait(&trial, SIM_S);
    }

    const struct judge_migration *move = judge_migration(trial.judge, trial.item);
    report_add_reason(&why,
                      end_reason[0] != 0 ? end_reason : "it had not finished after two minutes");
    *out = (struct migration_result){.completed = move->completed,
                                     .incompatible_cpu =
                                         world_refuses_vm(trial.world, 0, v->nodes.items[to].index),
                                     .why = WORDS(v, "%s", why.bytes)};
    if (move->completed && move->network != SIM_NONE && move->round_count > 0) {
        uint32_t link = scenario_link_find(trial.scenario, v->nodes.items[from], move->network);
        out->network = v->scenario->networks[move->network].name;
        out->network_bps = v->scenario->networks[move->network].rate_bps;
        out->competing_traffic = world_serves(trial.world, link, NIC_USE_ISCSI)
                                     ? storage_protocol_on(v, move->network).traffic
                                     : NULL;
        out->bps = report_bps(move->rounds[0].bytes, move->rounds[0].took);
    }

    trial_end(&trial);
    return true;
}

/* Reports a migration that failed, was slow, or shared its network with storage traffic. */
static void check_migration_result(struct validator *v, uint32_t from, uint32_t to,
                                   const struct migration_result *move)
{
    const char *name = member_name(v, from);
    if (!move->completed && move->incompatible_cpu == NULL) {
        add_finding(
            v, CHECK_FAIL, name,
            WORDS(v, "could not migrate a VM to %s: %s", member_name(v, to), move->why),
            ADVICE(v,
                   "Both nodes need a working network with `migration` bound, and the virtual "
                   "networks of the VMs.",
                   .steps = "Both hosts need a working network on which migrations are allowed, "
                            "and the virtual networks of the VMs."));
    }
    if (move->network != NULL && move->bps < SLOW_MIGRATION_BPS) {
        add_finding(
            v, CHECK_WARNING, name,
            WORDS(v, "migrated at less than 500 Mbit/s, over %s", move->network),
            move->network_bps < FAST_NETWORK_BPS
                ? "Give migrations a network of at least 1Gbit/s, or busy VMs will not converge."
                : "The network is faster than that. Look for a limit on migrations, for a slow "
                  "link and for lost frames.");
    }
    if (move->competing_traffic != NULL) {
        add_finding(
            v, CHECK_WARNING, name,
            WORDS(v, "migrated over %s, in competition with %s", move->network,
                  move->competing_traffic),
            ADVICE(v, "Name another network in the cluster's `migration-networks`.",
                   .steps = "Give migrations another network.",
                   .hyper_v = "Put another network first in Failover Cluster Manager, Networks, "
                              "Live Migration Settings.",
                   .proxmox =
                       "Choose another network in Datacenter, Options, Migration Settings."));
    }
}

/* Returns whether the VM belongs to the cluster. In Proxmox VE, so does a guest without HA. */
static bool is_guest_of_cluster(const struct validator *v, const struct scenario_vm *vm)
{
    return vm->cluster == v->cluster || (ha_rules_govern(v->scenario, vm->node) &&
                                         v->scenario->nodes[vm->node].cluster == v->cluster);
}

/* Warns of each VM of the cluster that cannot migrate live. */
static void report_restricted_vms(struct validator *v)
{
    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &v->scenario->vms[i];
        if (is_guest_of_cluster(v, vm) && vm->migration == SCENARIO_MIGRATES_QUICK) {
            add_finding(v, CHECK_WARNING, vm->name, "can move only by quick migration",
                        "Plan for an outage of these VMs in each drain and patch.");
        } else if (is_guest_of_cluster(v, vm) && vm->migration == SCENARIO_MIGRATES_NEVER) {
            add_finding(v, CHECK_WARNING, vm->name, "cannot migrate, so drains and patches fail",
                        "Switch these VMs off, or fail them over, before their node is drained.");
        }
    }
}

void check_migration(struct validator *v)
{
    char figure[REPORT_FIGURE_BYTES];
    uint64_t slowest_bps = UINT64_MAX;
    for (uint32_t from = 0; v->nodes.count > 1 && from < v->nodes.count; from++) {
        uint32_t to = (from + 1) % v->nodes.count;
        struct migration_result move;
        if (migrate(v, from, to, &move)) {
            check_migration_result(v, from, to, &move);
            if (move.network != NULL && move.bps < slowest_bps) {
                slowest_bps = move.bps;
            }
        }
    }
    report_restricted_vms(v);
    if (slowest_bps == UINT64_MAX) {
        check_skip(v, "no node has a compatible neighbour");
    } else {
        v->check->summary =
            WORDS(v, "migrated a test VM at %s or more", report_rate(slowest_bps, figure));
    }
}

static const char *compatibility_remedy(const struct validator *v, const char *keys)
{
    return ADVICE(v, keys,
                  .steps =
                      "Boot the VMs on the oldest processor, or hide the newer features from them.",
                  .hyper_v = "Shut the VMs down, and turn on processor compatibility mode with "
                             "Set-VMProcessor -CompatibilityForMigrationEnabled $true.",
                  .proxmox = "Give the guests a CPU type that all processors have, with qm set "
                             "VMID --cpu TYPE, and restart them.");
}

/* Warns that VMs without `compatible` or a fitting `cpu-type` cannot migrate to an older processor, as `direction`
 * describes. Every VM of the cluster counts, because it may later boot on any node. A cluster
 * without VMs gets one general warning. */
static void report_older_cpu(struct validator *v, enum scenario_cpu older, const char *direction)
{
    bool has_vms = false;
    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &v->scenario->vms[i];
        has_vms = has_vms || is_guest_of_cluster(v, vm);
        if (!is_guest_of_cluster(v, vm) || vm->migration == SCENARIO_MIGRATES_NEVER ||
            vm->migration == SCENARIO_MIGRATES_BY_RESTART) {
            continue;
        }

        const bool has_type = vm->guest.cpu_type != SCENARIO_TYPE_HOST;
        const char *words = WORDS(v, "cannot migrate, once %s", direction);
        if (has_type && !cpu_table_has_type(older, vm->guest.cpu_type)) {
            add_finding(v, CHECK_WARNING, vm->name, words,
                        ADVICE(v, "Give these guests a `cpu-type` that all processors have.",
                               .steps = "Give these guests a CPU type that all processors have.",
                               .proxmox = "Give these guests a CPU type that all processors have, "
                                          "with qm set VMID --cpu TYPE, and restart them."))
                ->kind = FINDING_OLDER_PROCESSOR;
        } else if (!has_type && !vm->guest.compatible) {
            add_finding(v, CHECK_WARNING, vm->name, words,
                        compatibility_remedy(
                            v, "Boot these VMs on the oldest processor, or give their guests "
                               "`compatible: true`."))
                ->kind = FINDING_OLDER_PROCESSOR;
        }
    }
    if (!has_vms) {
        add_finding(
            v, CHECK_WARNING, NULL, WORDS(v, "A VM cannot migrate, once %s", direction),
            compatibility_remedy(
                v, "Boot the VMs on the oldest processor, or give the guests `compatible: true`."));
    }
}

/* Returns whether the cluster has VMs that migrate with their memory, and each has a `cpu-type` that
 * both nodes can show. */
static bool have_common_types(const struct validator *v, uint32_t from, uint32_t to)
{
    const struct scenario_node *nodes = v->scenario->nodes;
    bool has_any = false;
    for (uint32_t i = 0; i < v->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &v->scenario->vms[i];
        if (!is_guest_of_cluster(v, vm) || vm->migration == SCENARIO_MIGRATES_NEVER ||
            vm->migration == SCENARIO_MIGRATES_BY_RESTART) {
            continue;
        }
        if (vm->guest.cpu_type == SCENARIO_TYPE_HOST || cpu_rules_keeps_maker(v->scenario, vm) ||
            !cpu_table_node_has_type(&nodes[v->nodes.items[from].index], vm->guest.cpu_type) ||
            !cpu_table_node_has_type(&nodes[v->nodes.items[to].index], vm->guest.cpu_type)) {
            return false;
        }
        has_any = true;
    }
    return has_any;
}

void check_processors(struct validator *v)
{
    member_set members[SCENARIO_CPUS] = {0};
    bool is_given = false;
    for (uint32_t i = 0; i < v->nodes.count; i++) {
        is_given |= has_given_cpu(v, i);
        members[v->scenario->nodes[v->nodes.items[i].index].cpu] |= member_set_of(i);
    }

    for (enum scenario_cpu a = 0; a < SCENARIO_CPUS; a++) {
        if (members[a] == all_members(v)) {
            v->check->summary = is_given ? WORDS(v, "all nodes have %s", scenario_cpu_word(a))
                                         : "no node names its cpu, so they count as alike";
        }

        for (enum scenario_cpu b = 0; b < SCENARIO_CPUS && members[a] != 0; b++) {
            struct migration_result move;
            if (a == b || members[b] == 0 ||
                !migrate(v, member_set_first(members[a]), member_set_first(members[b]), &move) ||
                move.completed || move.incompatible_cpu == NULL) {
                continue;
            }
            const char *from =
                WORDS(v, "booted on %s (%s)", scenario_cpu_word(a), member_names(v, members[a]));
            const char *to = WORDS(v, "%s (%s)", scenario_cpu_word(b), member_names(v, members[b]));
            if (scenario_cpu_is_intel(a) == scenario_cpu_is_intel(b)) {
                report_older_cpu(v, b, WORDS(v, "%s, to %s", from, to));
            } else if (have_common_types(v, member_set_first(members[a]),
                                         member_set_first(members[b]))) {
                add_finding(
                    v, CHECK_WARNING, NULL,
                    WORDS(v, "A VM that was %s migrates to %s only by its %s", from, to,
                          ADVICE(v, "`cpu-type`", .steps = "CPU type")),
                    "A real guest may fail after such a move. Prefer processors of one maker in a "
                    "cluster.");
            } else {
                add_finding(v, CHECK_FAIL, NULL,
                            WORDS(v, "A VM that was %s cannot migrate to %s", from, to),
                            "Use processors of one maker in a cluster.");
            }
        }
    }
}

/* testbed/actions/action_migrate.c - `live-migrate` and `quick-migrate`. Migrations are the main
 * subject of the report, which describes them together (report/summary/report_happened.c). */
#include "base/follow_on_errors.h"
#include "checks/judge/cluster/downtime_queries.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/network/judge_wires.h"
#include "checks/judge/values.h"
#include "language/hosts/cpu_table.h"
#include "language/hosts/scenario_networks.h"
#include "language/loader.h"
#include "language/rules/cluster_networks.h"
#include "language/rules/cpu_rules.h"
#include "language/rules/layout_rules.h"
#include "language/rules/policy_rules.h"
#include "language/rules/storage_rules.h"
#include "language/rules/timeline_rules.h"
#include "language/schema_maps.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "testbed/actions/migration_order.h"
#include "testbed/actions/order_effects.h"
#include "testbed/world/storage/world_layouts.h"

#include <string.h>

/* ---- the language ---------------------------------------------------------------------------- */

static const struct schema_choice when_busy_choices[] = {
    {"as-node", SCENARIO_AS_NODE, "from the source node's `migration`"},
    {"queue", SCENARIO_QUEUE, "the migration waits its turn"},
    {"refuse", SCENARIO_REFUSE, "the migration fails at once"},
    {0}};

static const struct schema_key migrate_keys[] = {
    {.name = "vm",
     AT(scenario_migrate, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "The VM that moves."},
    {.name = "to",
     AT(scenario_migrate, to),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .required = true,
     .meaning = "The target node. Its processor must be from the same vendor as the one the VM "
                "booted on, and not older."},
    {.name = "over",
     AT(scenario_migrate, over),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_NETWORK),
     .derived = "in a cluster its `migration-networks`; else the target's networks, preferring "
                "those that the VM does not use",
     .safe = SCHEMA_ANY,
     .meaning = "Networks to try, in this order."},
    {.name = "rounds",
     AT(scenario_migrate, rounds),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 1000,
     .derived = "from the policy; 10 with `hyper-v`",
     .safe = "1|3",
     .meaning = "Overrides the policy's maximum number of rounds."},
    {.name = "threshold",
     AT(scenario_migrate, threshold_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = HOURS,
     .derived = "from the policy; 50ms with `hyper-v`",
     .safe = "1ms",
     .meaning = "Overrides the policy's downtime threshold."},
    {.name = "time-limit",
     AT(scenario_migrate, time_limit_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = YEAR,
     .derived = "none",
     .safe = "5ms|1s",
     .meaning = "Aborts the migration if it has not paused the VM within this time."},
    {.name = "when-busy",
     AT(scenario_migrate, when_busy),
     .type = SCHEMA_CHOICE,
     .choices = when_busy_choices,
     .default_text = "as-node",
     .safe = SCHEMA_ANY,
     .meaning = "What happens when the two nodes are at their limit of simultaneous migrations."},
    {.name = "priority",
     AT(scenario_migrate, priority),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = 1000,
     .default_text = "0",
     .safe = "1|1000",
     .meaning = "Among queued migrations between the same nodes, the highest priority goes first."},
    {.name = "policy",
     AT(scenario_migrate, policy),
     .type = SCHEMA_MAP,
     .map = &schema_policy,
     .safe = "qemu|proxmox|{disk-wait: 1s, silence-timeout: 3s}",
     .meaning = "The migration policy."},
    {.name = "compress",
     AT(scenario_migrate, compress),
     .type = SCHEMA_MAP,
     .map = &schema_compress,
     .safe = "{}|{workers: 1}",
     .meaning = "Whether pages are compressed, as `true`, `false` or a number of threads. Without "
                "it, the node's `migration.compress` decides."},
    {.name = "storage",
     AT(scenario_migrate, storage),
     .type = SCHEMA_TEXT,
     .parts = ANY_PLACE,
     .derived = "the disks stay where they are",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Moves the VM's disks along, over the same network: to `local`, the first disk of "
                "the target that has room, or to a disk or LUN that the target reaches. In a "
                "cluster they move to a shared volume or LUN, over the storage network."},
};

static const struct schema_map migrate_map = {
    .name = "timeline.live-migrate",
    .bytes = sizeof(struct scenario_migrate),
    KEYS(migrate_keys),
    .meaning = "A VM moves to another node while it runs.",
};

static const struct schema_choice zero_page_choices[] = {
    {"written", SCENARIO_ZEROES_WRITTEN,
     "written like other pages, so the time depends only on the RAM size"},
    {"skipped", SCENARIO_ZEROES_SKIPPED, "marked in a bitmap and not written"},
    {0}};

static const struct schema_key quick_keys[] = {
    {.name = "vm",
     AT(scenario_migrate, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "The VM. It needs a disk on a LUN, and all VMs on that LUN must migrate to the "
                "same node at the same time."},
    {.name = "to",
     AT(scenario_migrate, to),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_NODE),
     .required = true,
     .meaning = "The target node. Its processor must be from the same vendor as the one the VM "
                "booted on, and not older."},
    {.name = "over",
     AT(scenario_migrate, over),
     .type = SCHEMA_INDEX_LIST,
     .parts = PART(SCENARIO_NETWORK),
     .derived = "in a cluster its `migration-networks`; else the target's networks, preferring "
                "those that the VM does not use",
     .safe = SCHEMA_ANY,
     .meaning = "Networks to try for the control connection. The memory travels over the storage "
                "network."},
    {.name = "zero-pages",
     AT(scenario_migrate, zero_pages),
     .type = SCHEMA_CHOICE,
     .choices = zero_page_choices,
     .default_text = "written",
     .safe = SCHEMA_ANY,
     .meaning = "How zero pages are saved."},
};

static const struct schema_map quick_map = {
    .name = "timeline.quick-migrate",
    .bytes = sizeof(struct scenario_migrate),
    KEYS(quick_keys),
    .meaning = "Saves a VM to its LUN, transfers the LUN, and restores the VM on the target. The "
               "VM is down throughout.",
};

/* Checks the networks in `over`, or fills in the default networks if none are given. */
static void decide_migration_over(struct scenario *scenario, struct scenario_migrate *migrate,
                                  struct diagnostics *diagnostics)
{
    const struct scenario_node *to = &scenario->nodes[migrate->to];
    if (yaml_tree_get(migrate->source, "over") != NULL) {
        for (uint32_t i = 0; i < migrate->over.count; i++) {
            uint32_t network = migrate->over.items[i];
            if (network != SIM_NONE &&
                scenario_nic_towards(scenario, &to->nics, network) == SIM_NONE) {
                diagnostics_unconnected(diagnostics, loader_place(migrate->source, "over"),
                                        "'%s' has no NIC on '%s'", to->name,
                                        scenario->networks[network].name);
            }
        }
        if (migrate->over.count > 0) {
            return;
        }
    }
    migrate->over = migration_networks_of(scenario, migrate->vm, migrate->to);
    if (migrate->over.count == 0 && nics_are_known(&to->nics)) {
        diagnostics_error(diagnostics, loader_place(migrate->source, "to"),
                          "'%s' has no NIC for a migration to use", to->name);
    }
}

/* Returns whether the node has the processor that the scenario file names. After a loading error
 * it has a different one. */
static bool knows_cpu(const struct scenario_node *node)
{
    const struct yaml_node *cpu = yaml_tree_get(node->source, "cpu");
    return cpu == NULL || strcmp(cpu->text, scenario_cpu_word(node->cpu)) == 0;
}

typedef void complaint(struct diagnostics *diagnostics, struct source_place place,
                       const char *format, ...) __attribute__((format(printf, 3, 4)));

/* Returns the function that reports an unfit target: a warning if the node is set to refuse the
 * migration at run time, and otherwise an error. */
static complaint *complaint_about(const struct scenario_node *unfit)
{
    return unfit->migration.unfit_target == SCENARIO_UNFIT_REFUSES ? diagnostics_warning
                                                                   : diagnostics_error;
}

/* Returns whether the guest could run on the node with `compatible: true`. */
static bool compatibility_helps(struct scenario_guest guest, const struct scenario_node *to)
{
    guest.compatible = true;
    return cpu_rules_lacks(&guest, to) == NULL;
}

/* Reports a target whose processor lacks features of the processor on which the VM first boots.
 * The VM cannot get there later or by way of other nodes, since each of them would have to be
 * from the same vendor and no older. Whether the VM has rebooted on a newer processor is known
 * only at run time. */
static void check_processor(const struct scenario *scenario, const struct scenario_migrate *migrate,
                            struct diagnostics *diagnostics)
{
    const struct scenario_vm *vm = &scenario->vms[migrate->vm];
    const struct scenario_node *to = &scenario->nodes[migrate->to];
    if (vm->node == SIM_NONE || vm->migration == SCENARIO_MIGRATES_BY_RESTART || !knows_cpu(to) ||
        !knows_cpu(&scenario->nodes[vm->node])) {
        return;
    }
    if (vm->guest.machine == SCENARIO_PC) {
        const char *lacks = cpu_rules_lacks(&vm->guest, to);
        if (lacks != NULL) {
            diagnostics_error(
                diagnostics, loader_place(migrate->source, "to"),
                "'%s' cannot run on '%s': its guest sees %s (%s), which %s lacks%s", vm->name,
                to->name, lacks, scenario_pc_cpu(&vm->guest), scenario_cpu_word(to->cpu),
                compatibility_helps(vm->guest, to) ? "; `compatible: true` hides it" : "");
            return;
        }
    } else if (!cpu_table_node_has_type(to, vm->guest.cpu_type)) {
        complaint_about(to)(
            diagnostics, loader_place(migrate->source, "to"),
            "'%s' cannot run on '%s', whose processor (%s) lacks its `cpu-type`%s", vm->name,
            to->name, scenario_cpu_word(to->cpu),
            to->migration.unfit_target == SCENARIO_UNFIT_REFUSES
                ? ""
                : "; to try it in the run, give the node `migration: {unfit-target: refuse}`");
        return;
    }

    const bool is_fixed = scenario_has_fixed_cpu(&vm->guest);
    if (is_fixed && !cpu_rules_keeps_maker(scenario, vm)) {
        return;
    }
    const struct scenario_node *from = &scenario->nodes[vm->node];
    const char *refused =
        cpu_table_refuses_vm(from->cpu, to->cpu, vm->guest.compatible || is_fixed);
    /* A VM that is relocated boots again, on the processor of its new node. */
    if (refused != NULL && !timeline_may_relocate(scenario, migrate->vm, SIM_NEVER)) {
        complaint_about(to)(diagnostics, loader_place(migrate->source, "to"),
                            "'%s' cannot run on '%s', which has %s (%s) than '%s', where it starts "
                            "(%s)",
                            vm->name, to->name, refused, scenario_cpu_word(to->cpu), from->name,
                            scenario_cpu_word(from->cpu));
    }
}

/* Checks the target node's networks, processor and access to storage, and that it is not the
 * standalone host of the VM's replica. Also fills in the default networks for `over`. */
static void check_migration(struct scenario *scenario, struct scenario_migrate *migrate,
                            struct diagnostics *diagnostics)
{
    /* The target is also unset if a drain chooses it. */
    if (migrate->vm == SIM_NONE || migrate->to == SIM_NONE) {
        return;
    }

    const struct scenario_node *to = &scenario->nodes[migrate->to];
    decide_migration_over(scenario, migrate, diagnostics);
    const struct scenario_vm *vm = scenario_vm_on(scenario, migrate->vm, migrate->to);
    if (vm->replica.site > 0 && vm->cluster == SIM_NONE &&
        !scenario_has_job(scenario, migrate->vm)) {
        diagnostics_error(diagnostics, loader_place(migrate->source, "to"),
                          "'%s' keeps the replica of '%s'; the VM gets there by `fail-over`",
                          to->name, vm->name);
    }

    for (uint32_t i = 0; i < vm->nics.count; i++) {
        uint32_t network = vm->nics.items[i];
        if (network != SIM_NONE && !nics_include(&to->nics, network)) {
            complaint_about(to)(diagnostics, loader_place(migrate->source, "to"),
                                "'%s' has a NIC on '%s', and '%s' has none there%s", vm->name,
                                scenario->networks[network].name, to->name,
                                vm->cluster != SIM_NONE ? "; add that network to its `nics`" : "");
        }
    }

    check_processor(scenario, migrate, diagnostics);
    const struct scenario_vm_disk *disk = storage_out_of_reach(scenario, migrate->vm, migrate->to);
    if (disk != NULL && (migrate->storage == NULL || disk->as == SCENARIO_AS_WHOLE)) {
        const char *advice = "";
        if (scenario_has_job(scenario, migrate->vm)) {
            advice = "; it moves only between the nodes of its replication job";
        } else if (vm->cluster != SIM_NONE) {
            advice = "; use a LUN or volume that all nodes reach";
        } else if (disk->as != SCENARIO_AS_WHOLE) {
            advice = "; a `live-migrate` with `storage: local` takes it along";
        }
        diagnostics_unconnected(diagnostics, loader_place(migrate->source, "to"),
                                "'%s' has a disk on '%s', which '%s' does not reach%s", vm->name,
                                scenario_place_of(scenario, disk).medium, to->name, advice);
    }
}

/* Reports an error if a quick migration has no space on a LUN to save the VM's memory. */
static void check_saved(const struct scenario *scenario, const struct scenario_migrate *migrate,
                        struct diagnostics *diagnostics)
{
    char size[QUANTITY_TEXT_BYTES];
    if (migrate->vm == SIM_NONE ||
        scenario_place_of(scenario, &scenario_vm_on(scenario, migrate->vm, migrate->to)->saved)
            .is_remote ||
        scenario->vms[migrate->vm].memory_bytes == QUANTITY_ABSENT) {
        return;
    }
    const struct scenario_vm *vm = scenario_vm_on(scenario, migrate->vm, migrate->to);
    if (vm->layout != NULL && vm->layout->location_count > vm->layout->part_count) {
        return; /* The answer depends on where the disks have moved by then. */
    }
    bool on_lun = false;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        on_lun = on_lun || scenario_place_of(scenario, &vm->disks[i]).is_remote;
    }
    if (on_lun) {
        diagnostics_error(
            diagnostics, loader_place(migrate->source, "vm"),
            "'%s' would be saved to the LUN of its disk, which has less than the required %s free",
            vm->name, quantity_print_rounded(QUANTITY_SIZE, vm->saved.size_bytes, size));
    } else {
        diagnostics_error(diagnostics, loader_place(migrate->source, "vm"),
                          "'%s' has no disk on a LUN, to which it could be saved", vm->name);
    }
}

static struct scenario_destination destination_of(const struct scenario_migrate *migrate)
{
    return (struct scenario_destination){.source = migrate->source,
                                         .key = "storage",
                                         .vm = migrate->vm,
                                         .disk = SIM_NONE,
                                         .place = migrate->storage,
                                         .node = migrate->to};
}

/* Checks the move of the VM's disks and reserves room at their destination, if the migration
 * includes storage. */
static void declare(struct scenario *scenario, const struct scenario_item *item,
                    struct diagnostics *diagnostics)
{
    const struct scenario_destination to = destination_of(&item->action.migrate);
    if (to.place != NULL && to.vm != SIM_NONE && to.node != SIM_NONE) {
        layout_rules_move(scenario, &to, diagnostics);
    }
}

static void check(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics)
{
    if (item->kind == SCENARIO_QUICK_MIGRATE) {
        check_saved(scenario, &item->action.migrate, diagnostics);
    }
    check_migration(scenario, &item->action.migrate, diagnostics);
}

/* ---- properties and report ------------------------------------------------------------------- */

static const char *outcome_of(const struct judge_item *item)
{
    return outcome_words[item->outcome == OUTCOME_IN_DOUBT ? OUTCOME_FAILED : item->outcome];
}

/* Returns the average throughput of the pre-copy rounds, without the final round. */
static struct expression_value goodput_of(const struct judge_migration *m)
{
    uint64_t bytes = 0;
    sim_time took = 0;
    for (uint32_t i = 0; i < m->round_count - (m->has_final ? 1 : 0); i++) {
        bytes += m->rounds[i].bytes;
        took += m->rounds[i].took;
    }
    return value_rate(bytes, took);
}

/* Returns the longest pause of all attempts. It is unknown before the first, and during one. */
static struct expression_value downtime_of(const struct judge *judge, struct scenario_part move)
{
    const struct downtimes pauses = downtimes_of(judge, MIGRATION_PAUSES, move);
    return pauses.lasts ? value_unknown() : value_instant(pauses.longest);
}

static struct expression_value migration_value(const struct judge *judge, struct scenario_part part,
                                               const struct property_row *property)
{
    const struct judge_item *item = judge_item(judge, part.index);
    const struct judge_migration *m = &item->migration;
    uint64_t timeouts = 0;
    for (uint32_t step = 0; step < JUDGE_STEPS; step++) {
        timeouts += m->timeouts[step];
    }

    if (item->started_at == SIM_NEVER) {
        return value_unknown();
    }
    if (property_is(property, "step")) {
        return value_word(judge_step_word(m->step));
    }
    if (property_is(property, "outcome")) {
        return m->ended ? value_word(outcome_of(judge_item(judge, part.index))) : value_unknown();
    }

    if (property_is(property, "downtime")) {
        return downtime_of(judge, part);
    }
    if (property_is(property, "save-time")) {
        return value_between(m->step_at[JUDGE_SAVE], m->step_at[JUDGE_DISKS]);
    }
    if (property_is(property, "hand-over-time")) {
        if (m->step_at[JUDGE_RESTORE] != SIM_NEVER) {
            return value_between(m->step_at[JUDGE_DISKS], m->step_at[JUDGE_RESTORE]);
        }
        return value_between(m->step_at[JUDGE_DISKS], m->handover_given > 0 && m->running_known
                                                          ? m->last_resumed_at
                                                          : SIM_NEVER);
    }
    if (property_is(property, "restore-time")) {
        return value_between(m->step_at[JUDGE_RESTORE],
                             m->running_known ? m->last_resumed_at : SIM_NEVER);
    }
    if (property_is(property, "total-time") || property_is(property, "duration")) {
        return m->ended ? value_number(m->ended_at - item->started_at) : value_unknown();
    }

    if (property_is(property, "rounds")) {
        return value_count(m->round_count - (m->has_final ? 1 : 0));
    }
    if (property_is(property, "pages-sent")) {
        return value_count(m->pages_sent);
    }
    if (property_is(property, "zero-pages")) {
        return value_count(m->zero_pages);
    }
    if (property_is(property, "bytes-sent")) {
        return value_count(m->bytes_sent);
    }
    if (property_is(property, "goodput")) {
        return goodput_of(m);
    }
    if (property_is(property, "skipped-pages")) {
        return value_count(m->skipped_pages);
    }
    if (property_is(property, "throttle")) {
        return value_number((int64_t)(m->first_throttled_round > 0 ? 100 - m->throttled_left : 0) *
                            (QUANTITY_WHOLE_PPB / 100));
    }
    if (property_is(property, "bytes-saved")) {
        return value_count(m->packed[0].before - m->packed[0].after);
    }
    if (property_is(property, "compression-time")) {
        return value_number(m->packed[0].busy);
    }

    SIM_ASSERT(property_is(property, "timeouts"));
    return judge_sees_wires(judge) ? value_count(timeouts) : value_unknown();
}

static const char *const migration_steps[] = {
    "waiting", "connect", "configure", "reserve", "storage",   "pre-copy", "stop-copy",
    "save",    "disks",   "resume",    "restore", "post-copy", "done",     NULL};

static const char *const migration_outcomes[] = {"succeeded", "failed", "cancelled", "refused",
                                                 NULL};

static const struct property_row rows[] = {
    {.name = "step",
     IN_WORDS(migration_steps),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     .meaning = "The step it is in."},
    {.name = "outcome",
     IN_WORDS(migration_outcomes),
     NO_LACK,
     SCALED(FIGURE_EXACT, SAMPLING_NONE, ESTIMATE_OUTCOME),
     HEALTHY_WORD("succeeded"),
     .meaning = "Its result, once it has ended."},
    {.name = "downtime",
     IN_UNIT(QUANTITY_TIME, OPEN_LACKING_PAGES),
     MEASURES(LACK_RUNNING, GAUGE_MOVE_TIME),
     SCALED(FIGURE_DOWNTIME, SAMPLING_NONE, ESTIMATE_PAUSE),
     .meaning = "Time from pausing the VM until it runs again, on either node, even if it was "
                "switched off or restarted in between. If a drain tries several targets, it is "
                "the longest such time. In post-copy, a longer wait for one page takes its place."},
    {PROPERTY_OF(SCENARIO_QUICK_MIGRATE), "save-time", IN_UNIT(QUANTITY_TIME, FINAL_STATE), NO_LACK,
     UNTRUSTED(FIGURE_MIGRATION), .meaning = "The part of the downtime spent saving the VM."},
    {.name = "hand-over-time",
     IN_UNIT(QUANTITY_TIME, FINAL_STATE),
     NO_LACK,
     UNTRUSTED(FIGURE_MIGRATION),
     .meaning = "The part of the downtime from the commit point until the target has the disks "
                "(quick) or runs the VM (live)."},
    {PROPERTY_OF(SCENARIO_QUICK_MIGRATE), "restore-time", IN_UNIT(QUANTITY_TIME, FINAL_STATE),
     NO_LACK, UNTRUSTED(FIGURE_MIGRATION),
     .meaning = "The part of the downtime spent restoring the VM."},
    {.name = "total-time",
     IN_UNIT(QUANTITY_TIME, OPEN_UNSUCCESSFUL),
     NO_LACK,
     SCALED(FIGURE_MIGRATION, SAMPLING_NONE, ESTIMATE_MIGRATION_TIME),
     .meaning = "From its start to its end."},
    {.name = "duration",
     IN_UNIT(QUANTITY_TIME, OPEN_UNSUCCESSFUL),
     NO_LACK,
     SCALED(FIGURE_MIGRATION, SAMPLING_NONE, ESTIMATE_MIGRATION_TIME),
     .yields = true,
     .meaning =
         "The same as `total-time`. A pattern that also matches other orders leaves it out."},
    {.name = "rounds",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     UNTRUSTED(FIGURE_ROUNDS),
     .meaning = "Number of pre-copy rounds."},
    {.name = "pages-sent",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     UNTRUSTED(FIGURE_PAGES),
     .meaning = "Pages sent in all rounds, the final one included."},
    {.name = "zero-pages",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     UNTRUSTED(FIGURE_PAGES),
     .meaning = "Zero pages, which are sent as a marker only."},
    {.name = "bytes-sent",
     IN_UNIT(QUANTITY_SIZE, OPEN_UNFINISHED),
     NO_LACK,
     SCALED(FIGURE_MEMORY_BYTES, SAMPLING_NONE, ESTIMATE_MIGRATION_BYTES),
     .meaning = "Bytes written to its connections."},
    {.name = "goodput",
     IN_UNIT(QUANTITY_RATE, FINAL_STATE),
     NO_LACK,
     UNTRUSTED(FIGURE_RATE),
     .meaning = "Average throughput of the pre-copy rounds."},
    {.name = "timeouts",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     UNTRUSTED(FIGURE_EXACT),
     .meaning = "TCP retransmission time-outs of its connections."},
    {.name = "skipped-pages",
     IN_UNIT(QUANTITY_COUNT, OPEN_UNFINISHED),
     NO_LACK,
     UNTRUSTED(FIGURE_PAGES),
     .meaning =
         "Times that a page was left for the next round because it was already dirty again."},
    {.name = "throttle",
     IN_UNIT(QUANTITY_SHARE, OPEN_UNFINISHED),
     MEASURES(LACK_WORK, GAUGE_LOSS),
     UNTRUSTED(FIGURE_RATE),
     .meaning = "The highest CPU throttle applied to the guest."},
    {.name = "bytes-saved",
     IN_UNIT(QUANTITY_SIZE, OPEN_UNFINISHED),
     NO_LACK,
     UNTRUSTED(FIGURE_MEMORY_BYTES),
     .meaning = "Bytes saved by compression."},
    {.name = "compression-time",
     IN_UNIT(QUANTITY_TIME, OPEN_UNFINISHED),
     NO_LACK,
     UNTRUSTED(FIGURE_MIGRATION),
     .meaning = "CPU time that the source spent compressing."},
    {0},
};
static const struct property_set properties = {.rows = rows, .value = migration_value};

const struct action action_live_migrate = {
    .word = "live-migrate",
    .common_properties = &order_cause_properties,
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Move a VM while it runs.",
    .map = &migrate_map,
    .declare = declare,
    .check = check,
    .properties = &properties,
    .start = migration_order_start,
    .wake = order_wake,
    .effects = &effects_of_migration,
};

const struct action action_quick_migrate = {
    .word = "quick-migrate",
    .common_properties = &order_cause_properties,
    .traits = ACTION_KEEPS_VMS_RUNNING,
    .meaning = "Move a VM by saving it beside its disks.",
    .map = &quick_map,
    .check = check,
    .properties = &properties,
    .start = migration_order_start,
    .wake = order_wake,
    .effects = &effects_of_migration,
};

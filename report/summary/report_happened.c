/* What happened, in words, to whom. */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_memory.h"
#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/cluster/judge_postcopy.h"
#include "checks/judge/judge_guests.h"
#include "checks/judge/judge_index.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/values.h"
#include "checks/verdict/caveats/lack_caveats.h"
#include "language/expression/expectation_reads.h"
#include "language/schema.h"
#include "language/state.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/fault_table.h"
#include "language/timeline/item.h"
#include "language/vms/scenario_vms.h"
#include "report/cluster/report_machines.h"
#include "report/migration/report_drains.h"
#include "report/report_plug.h"
#include "report/report_private.h"
#include "report/report_script.h"
#include "report/sections.h"
#include "report/summary/harm_causes.h"
#include "report/summary/harms.h"
#include "report/summary/item_words.h"
#include "report/summary/leading_failure.h"
#include "report/summary/teller.h"
#include "sim/assert.h"

#include <string.h>

struct expression_value report_value(const struct run_result *result, struct scenario_part part,
                                     const char *property)
{
    return value_named(result->judge, part, property);
}

/* The next sentences are about this item. */
static void turn_to(const struct teller *teller, uint32_t item)
{
    const struct scenario_item *own = &teller->scenario->timeline[item];
    enum sentence_topic topic = TOPIC_ORDER;
    if (item_role_of(own) == ITEM_BREAKS) {
        topic = TOPIC_FAULT;
    } else if (action_of(own)->is_traffic) {
        topic = TOPIC_TRAFFIC;
    } else if (own->kind == SCENARIO_POWER &&
               judge_item(teller->judge, item)->ended_at != SIM_NEVER &&
               judge_result(teller->judge, item).outcome == OUTCOME_SUCCEEDED) {
        topic = TOPIC_OTHER; /* that has no result to tell */
    }
    teller->sentences->topic = topic;
    teller->sentences->item = own->name;
    teller->sentences->item_index = item;
}

/* The next sentences are about no item. */
static void turn_away(const struct teller *teller, enum sentence_topic topic)
{
    teller->sentences->topic = topic;
    teller->sentences->item = NULL;
}

/* ---- migrations -------------------------------------------------------------------------------------------------------------- */

uint32_t report_migration_count(const struct run_result *result)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < result->scenario->item_count; i++) {
        count += scenario_action_moves_one(result->scenario->timeline[i].kind) &&
                 judge_action_start(result->judge, i) != SIM_NEVER;
    }
    return count;
}

static void add_way(const struct teller *teller, uint32_t item, const char *verb,
                    struct report_text *text)
{
    const struct scenario_migrate *migrate = &teller->scenario->timeline[item].action.migrate;
    const struct judge_migration *m = judge_migration(teller->judge, item);
    report_add_way(text, teller->scenario->vms[migrate->vm].label.shown, verb,
                   m->from_node != SIM_NONE ? teller_node(teller, m->from_node) : NULL,
                   teller_node(teller, m->to_node));
}

static void add_absence(const struct judge_migration *m, const char *before,
                        struct report_text *text)
{
    if (m->paused_known && m->running_known) {
        report_add_absence(text, before, m->resumed_at - m->paused_at);
        report_add(text, "%s", m->switched_off ? " because it was switched off meanwhile" : "");
    }
}

/* Says a sentence about a migration, which explains where its VM is and how long that was away. */
static void say_migration(const struct teller *teller, uint32_t item,
                          const struct report_text *text, struct sentence_traits traits)
{
    const struct judge_migration *m = judge_migration(teller->judge, item);
    const struct scenario_item *own = &teller->scenario->timeline[item];
    teller_say_as(teller, text, traits);
    teller_explain(teller, report_moved_vm(teller->result, item), PROPERTIES_OF_PLACE);
    if (m->paused_known && m->running_known) {
        teller_state_downtime(teller, own->action.migrate.vm, "had a downtime of",
                              m->resumed_at - m->paused_at);
    }
    teller_explain_by_gist(teller, own->name,
                           m->completed ? "@(total-time|duration|downtime)" : "@(outcome|cause)");
}

/* What its time away consisted of, where its memory or its disks went by way of a LUN. */
static void add_parts(const struct teller *teller, uint32_t item, struct report_text *text)
{
    const struct scenario_vm *vm =
        &teller->scenario->vms[teller->scenario->timeline[item].action.migrate.vm];
    bool has_lun = false;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        has_lun |= scenario_place_of(teller->scenario, &vm->disks[i]).has_one_owner;
    }
    const char *const parts[][2] = {
        {"save-time", "to save it"},
        {"hand-over-time", has_lun ? "to hand its LUN over" : "to hand it over"},
        {"restore-time", "to restore it"}};
    const struct scenario_part part = {SCENARIO_ACTION, item};
    char figure[REPORT_FIGURE_BYTES];
    const char *before = ": ";
    for (uint32_t i = 0; i < 3 && teller->scenario->timeline[item].kind == SCENARIO_QUICK_MIGRATE;
         i++) {
        struct expression_value value = report_value(teller->result, part, parts[i][0]);
        if (value.known) {
            report_add(text, "%s%s %s", before, report_time(value.number, figure), parts[i][1]);
            before = ", ";
        }
    }
}

/* The next migration of the same VM that a node took, or NULL: where it began the VM had run on. */
static const struct judge_migration *next_migration(const struct teller *teller, uint32_t item)
{
    const struct scenario_item *items = teller->scenario->timeline;
    const struct judge_migration *m = judge_migration(teller->judge, item);
    const uint32_t vm = items[item].action.migrate.vm;
    if (!m->ended || teller->last_ordered_at[vm] < m->ended_at) {
        return NULL;
    }
    const struct judge_items later = judge_moves_around(teller->judge, m->ended_at, SIM_NEVER);
    for (const uint32_t *i = later.items; i < later.items + later.count; i++) {
        const struct judge_migration *other = judge_migration(teller->judge, *i);
        /* The target may get an order for what is left there of this migration. */
        bool met_remains =
            other->from_node == m->to_node && report_last_step(other) == JUDGE_WAITING;
        if (*i != item && !met_remains && items[*i].action.migrate.vm == vm && other->ordered &&
            other->from_node != SIM_NONE && other->started >= m->ended_at) {
            return other;
        }
    }
    return NULL;
}

/* The first migration by which its cluster moved the VM away after this one had failed, or NULL. */
static const struct own_move *next_own_move(const struct teller *teller, uint32_t item)
{
    const struct judge_migration *m = judge_migration(teller->judge, item);
    const struct own_move *move = m->ended ? judge_own_moves(teller->judge) : NULL;
    while (move != NULL && !(move->vm == teller->scenario->timeline[item].action.migrate.vm &&
                             move->completed && move->began >= m->ended_at)) {
        move = move->next;
    }
    return move != NULL && move->from == m->from_node ? move : NULL;
}

/* Returns the target of another migration of the VM that was under way when this one was refused, and
 * that moved the VM later. Returns SIM_NONE if there is none. */
static uint32_t target_of_move_under_way(const struct teller *teller, uint32_t item)
{
    const struct judge_migration *m = judge_migration(teller->judge, item);
    const struct scenario_item *items = teller->scenario->timeline;
    const uint32_t vm = items[item].action.migrate.vm;
    if (!m->ended || report_last_step(m) != JUDGE_WAITING) {
        return SIM_NONE;
    }

    const struct judge_items moves = judge_moves_around(teller->judge, m->ended_at, m->ended_at);
    for (const uint32_t *i = moves.items; i < moves.items + moves.count; i++) {
        if (*i != item && items[*i].action.migrate.vm == vm) {
            const struct judge_migration *other = judge_migration(teller->judge, *i);
            if (other->arrived && other->started < m->ended_at &&
                other->last_resumed_at > m->ended_at) {
                return other->to_node;
            }
        }
    }
    for (const struct own_move *own = judge_own_moves_of(teller->judge, vm); own != NULL;
         own = own->next_of_vm) {
        if (own->completed && own->began < m->ended_at && own->ended > m->ended_at) {
            return own->to;
        }
    }
    return SIM_NONE;
}

/* Returns whether the migration was refused because its VM did not run on any node. */
static bool found_no_vm(const struct teller *teller, uint32_t item)
{
    const struct judge_migration *m = judge_migration(teller->judge, item);
    return report_last_step(m) == JUDGE_WAITING && !m->ordered &&
           judge_result(teller->judge, item).cause == CAUSE_NOT_FOUND;
}

/* What became of the VM after a migration that came to nothing. */
static void add_fate(const struct teller *teller, uint32_t item, struct report_text *text)
{
    const struct judge_migration *m = judge_migration(teller->judge, item);
    const struct judge_migration *next = next_migration(teller, item);
    const struct judge_vm *vm =
        judge_vm(teller->judge, teller->scenario->timeline[item].action.migrate.vm);
    const uint32_t target = target_of_move_under_way(teller, item);
    if (found_no_vm(teller, item) && vm->state == JUDGE_VM_RUNNING) {
        report_add(text, "; it started later, and runs on %s", teller_node(teller, vm->node));
        return;
    }
    if (target != SIM_NONE) {
        report_add(text, "; its move to %s was still under way", teller_node(teller, target));
        return;
    }
    if (next != NULL) {
        report_add(text, "; it stayed on %s", teller_node(teller, next->from_node));
        add_absence(m, " and ", text);
        return;
    }
    const struct own_move *own = next_own_move(teller, item);
    char figure[REPORT_FIGURE_BYTES];
    if (own != NULL) {
        report_add(text, "; it stayed on %s", teller_node(teller, own->from));
        add_absence(m, " and ", text);
        report_add(text, "; at %s the cluster moved it to %s",
                   report_when(teller->result, own->began, figure), teller_node(teller, own->to));
        return;
    }
    switch (vm->state) {
    case JUDGE_VM_RUNNING:
        report_add(text, "; it runs on %s", teller_node(teller, vm->node));
        add_absence(m, " and ", text);
        break;
    case JUDGE_VM_FROZEN:
        report_add(text, "; it hangs on %s", teller_node(teller, vm->node));
        add_absence(m, " and ", text);
        break;
    case JUDGE_VM_PAUSED:
        report_add(text, "; it is paused on %s", teller_node(teller, vm->node));
        break;
    case JUDGE_VM_LOST:
        report_add(text, "; it was lost with %s", teller_node(teller, vm->lost_with));
        break;
    case JUDGE_VM_FAILED:
    case JUDGE_VM_OFF:
        report_add(text, "; it is switched off");
        break;
    }
}

static void tell_success(const struct teller *teller, uint32_t item)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    const struct judge_migration *m = judge_migration(teller->judge, item);
    add_way(teller, item, "moved", &text);
    report_add(&text, " in %s",
               report_time(m->ended_at - judge_action_start(teller->judge, item), figure));
    add_absence(m, " and ", &text);
    report_end_gist(&text);
    add_parts(teller, item, &text);
    say_migration(teller, item, &text, teller->traits);
}

/* Why a migration failed, and in which step. */
static void add_failure(const struct teller *teller, uint32_t item, struct report_text *text)
{
    char figure[REPORT_FIGURE_BYTES];
    const struct judge_migration *m = judge_migration(teller->judge, item);
    report_add_reason(text, m->how);
    if (report_last_step(m) != JUDGE_WAITING) {
        /* After the hand-over, a migration can wait for minutes before its cause ends it. */
        report_add(text, " (in %s%s after %s)", judge_step_word(report_last_step(m)),
                   m->handover_given > 0 ? "; the migration ended" : ",",
                   report_time(m->ended_at - judge_action_start(teller->judge, item), figure));
    }
}

static void tell_failure(const struct teller *teller, uint32_t item)
{
    struct report_text text = {0};
    const struct judge_migration *m = judge_migration(teller->judge, item);
    const struct scenario_migrate *migrate = &teller->scenario->timeline[item].action.migrate;
    const struct judge_vm *vm = judge_vm(teller->judge, migrate->vm);
    /* By force, for one, it may run at the target after a migration that failed. */
    bool arrived = next_migration(teller, item) == NULL && next_own_move(teller, item) == NULL &&
                   !found_no_vm(teller, item) && vm->state == JUDGE_VM_RUNNING &&
                   vm->node == m->to_node;
    const struct judge_postcopy *postcopy = judge_postcopy(teller->judge, item);
    const bool had_post_copy = postcopy != NULL;
    const char *words = arrived ? "was not handed over" : "did not move";
    if (had_post_copy) {
        /* Without a `recovery-limit`, the target waits for the missing pages for ever. */
        const bool is_stuck = arrived && !postcopy->is_lost && postcopy->missing_pages > 0;
        words = is_stuck ? "is stuck in its move" : "did not survive its move";
    }
    add_way(teller, item, words, &text);
    report_end_gist(&text);
    report_add(&text, ": ");
    add_failure(teller, item, &text);
    if (had_post_copy) {
        add_absence(m, "; it ", &text);
    } else {
        add_fate(teller, item, &text);
    }
    if (found_no_vm(teller, item) && vm->state == JUDGE_VM_OFF &&
        teller->scenario->vms[migrate->vm].cluster != SIM_NONE) {
        report_add(&text, ", and `fail-over` moves such a VM");
    }
    say_migration(teller, item, &text, teller->traits);
}

static bool node_runs(const struct teller *teller, uint32_t node)
{
    struct expression_value state =
        report_value(teller->result, (struct scenario_part){SCENARIO_NODE, node}, "state");
    return state.known && strcmp(state.word, "running") == 0;
}

/* After the commit point: both nodes run and their connection is sound, so storage holds it up. */
static bool waits_for_storage(const struct teller *teller, const struct judge_migration *m,
                              uint32_t vm)
{
    return teller->scenario->vms[vm].disk_count > 0 && node_runs(teller, m->from_node) &&
           node_runs(teller, m->to_node) && m->timeouts[JUDGE_RESUME] == 0;
}

/* The run ended before the migration did. */
static void tell_open(const struct teller *teller, uint32_t item)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    const struct judge_migration *m = judge_migration(teller->judge, item);
    const struct scenario_migrate *migrate = &teller->scenario->timeline[item].action.migrate;
    const struct judge_vm *vm = judge_vm(teller->judge, migrate->vm);
    enum judge_step step = report_last_step(m);
    const char *source = teller_node(teller, m->from_node),
               *target = teller_node(teller, m->to_node);
    const struct judge_postcopy *postcopy = judge_postcopy(teller->judge, item);
    if (postcopy != NULL && postcopy->missing_pages > 0) {
        add_way(teller, item, postcopy->is_lost ? "did not survive its move" : "was still moving",
                &text);
        report_add(&text, "%s", postcopy->is_lost ? "" : " when the run ended");
    } else if (m->handover_given > 0 && m->running_known && m->resumed_node != m->from_node) {
        add_way(teller, item, "moved", &text);
        add_absence(m, " and ", &text);
        report_end_gist(&text);
        report_add(&text, "; %s has no confirmation yet", source);
    } else if (m->handover_given > 0 && vm->state != JUDGE_VM_PAUSED) {
        add_way(teller, item, "did not move", &text);
        report_end_gist(&text);
        add_fate(teller, item, &text);
    } else if (m->handover_given > 0 && waits_for_storage(teller, m, migrate->vm)) {
        report_add_subject(&text, teller->scenario->vms[migrate->vm].label.shown);
        report_add(&text, " runs nowhere");
        report_end_gist(&text);
        report_add(&text, ": %s handed it over to %s, which was still %s when the run ended",
                   source, target,
                   step == JUDGE_RESTORE ? "reading its saved memory" : "waiting for its disks");
    } else if (m->handover_given > 0) {
        report_add_nowhere(&text, teller->scenario->vms[migrate->vm].label.shown, source, target);
        report_add(
            &text,
            ". It stays down until they do; use 'force-resume' on %s if %s will not come back",
            target, source);
    } else if (step == JUDGE_WAITING) {
        add_way(teller, item, "was still waiting to move", &text);
        report_add(&text, " when the run ended");
    } else {
        add_way(teller, item, "was still moving", &text);
        report_add(&text, " when the run ended");
        report_end_gist(&text);
        report_add(&text, ": in %s, after %s and %u %s", judge_step_word(step),
                   report_time(teller->result->simulated_ns - m->started, figure), m->round_count,
                   m->round_count == 1 ? "round" : "rounds");
    }
    say_migration(teller, item, &text, teller->traits);
}

/* The VM has moved after all, so no order has failed. A refusal cost the VM nothing, but a later
 * failure may have paused it. */
static void tell_retry(const struct teller *teller, uint32_t item)
{
    const struct judge_migration *m = judge_migration(teller->judge, item);
    const struct own_move *again = judge_second_attempt(teller->judge, item);
    const sim_time pause = m->paused_known && m->running_known ? m->resumed_at - m->paused_at : 0;
    const char *vm = report_moved_vm(teller->result, item);
    struct sentence_traits traits = {.harm = HARM_NONE, .size = pause, .name = vm};
    struct report_text text = {0};
    if (pause >= SIM_S) {
        traits.harm = HARM_INTERRUPTION;
    } else if (report_last_step(m) == JUDGE_WAITING) {
        traits.harm = HARM_NO_NEWS;
    }
    /* With a table of migrations, which has the targets, these sentences can be joined. */
    const bool has_table = teller->migration_count > REPORT_TOLD_MIGRATIONS;
    traits.like = has_table ? m->how : NULL;
    report_add(&text, "the first attempt to move %s%s%s %s", vm, has_table ? "" : " to ",
               has_table ? "" : teller_node(teller, m->to_node),
               m->ended ? "failed" : "was overtaken");
    report_end_gist(&text);
    if (m->ended) {
        report_add(&text, ": ");
        add_failure(teller, item, &text);
    }
    add_absence(m, ", and it ", &text);
    report_add(&text, "; %s",
               again != NULL ? "it was tried again, and moved" : "another migration moved it");
    if (again != NULL && !has_table) {
        report_add(&text, " to %s", teller_node(teller, again->to));
    }
    teller->sentences->topic = TOPIC_OTHER;
    say_migration(teller, item, &text, traits);
    if (pause >= SIM_S) {
        teller_set_gist(teller, vm, "was paused for", "were paused for up to", pause,
                        " in a move that failed");
    }
}

static void tell_migration(const struct teller *teller, uint32_t item)
{
    const struct judge_migration *m = judge_migration(teller->judge, item);
    turn_to(teller, item);
    if (m->made_good) {
        tell_retry(teller, item);
    } else if (m->ended && m->completed) {
        tell_success(teller, item);
    } else if (m->ended) {
        tell_failure(teller, item);
    } else {
        tell_open(teller, item);
    }
}

/* More than can be told one by one: how many, how long, who was away longest. Those that did not complete are told all the same. */
static void tell_many(const struct teller *teller, uint32_t begun)
{
    struct report_text text = {0};
    uint32_t completed = 0;
    sim_time first = SIM_NEVER, last = 0, away;
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        if (!report_is_begun_migration(teller->result, i)) {
            continue;
        }
        const struct judge_migration *m = judge_migration(teller->judge, i);
        sim_time began = judge_action_start(teller->judge, i);
        first = began < first ? began : first;
        completed += m->completed;
        if (m->ended && m->ended_at > last) {
            last = m->ended_at;
        }
    }
    uint32_t longest = report_longest_away(teller->result, &away);
    report_add_moves(&text, completed, begun, last > first ? last - first : 0,
                     longest != SIM_NONE ? report_moved_vm(teller->result, longest) : NULL, away);
    teller_say(teller, &text);
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        if (report_is_begun_migration(teller->result, i) &&
            judge_migration(teller->judge, i)->completed) {
            teller_explain(teller, teller->scenario->timeline[i].name, "*");
        }
    }
    if (longest != SIM_NONE) {
        teller->sentences->item = teller->scenario->timeline[longest].name;
        teller_state_downtime(teller, teller->scenario->timeline[longest].action.migrate.vm,
                              "had the longest downtime,", away);
        teller->sentences->item = NULL;
    }
}

/* Whether one drain began all of them, and has summed them up. */
static bool are_of_one_drain(const struct teller *teller)
{
    const struct scenario *scenario = teller->scenario;
    uint32_t drains = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        bool began = judge_action_start(teller->judge, i) != SIM_NEVER;
        drains += scenario_action_moves_many(scenario->timeline[i].kind) && began;
        if (scenario_action_moves_one(scenario->timeline[i].kind) && began &&
            !scenario->timeline[i].of_drain) {
            return false;
        }
    }
    return drains == 1;
}

static void tell_migrations(const struct teller *teller, uint32_t told)
{
    uint32_t begun = teller->migration_count;
    bool many = begun > REPORT_TOLD_MIGRATIONS;
    if (many && !are_of_one_drain(teller)) {
        turn_away(teller, TOPIC_ORDER);
        tell_many(teller, begun);
    }
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        const struct scenario_item *item = &teller->scenario->timeline[i];
        if (i != told && scenario_action_moves_one(item->kind) &&
            judge_action_start(teller->judge, i) != SIM_NEVER &&
            (!many || !judge_migration(teller->judge, i)->completed)) {
            tell_migration(teller, i);
        }
    }
}

/* ---- VMs ----------------------------------------------------------------------------------------------------------------------- */

static bool is_under_way(const struct teller *teller, uint32_t item)
{
    const char *how = NULL;
    return judge_action_start(teller->judge, item) != SIM_NEVER &&
           judge_action_end(teller->judge, item, &how) == SIM_NEVER;
}

/* Returns the order under way that has stopped the VM in order to revert its disks, or NULL. */
static const struct scenario_item *reverting_order(const struct teller *teller, uint32_t vm)
{
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        const struct scenario_item *item = &teller->scenario->timeline[i];
        if (action_has(item, ACTION_REVERTS_DISKS) && item_target_vm(item) == vm &&
            is_under_way(teller, i) &&
            judge_action_start(teller->judge, i) <= judge_vm(teller->judge, vm)->gone_at) {
            return item;
        }
    }
    return NULL;
}

/* Tells of a VM that is off because an order or its guest meant it to be. */
static void tell_vm(const struct teller *teller, uint32_t vm)
{
    const struct lack_record own = harms_of_vm(teller->harms, vm);
    const struct scenario_item *order = reverting_order(teller, vm);
    const char *name = teller->scenario->vms[vm].label.shown;
    for (uint32_t i = 0; i < own.count; i++) {
        const struct lack_interval *each = &own.items[i];
        if (each->cause.reason != BY_SWITCHING_OFF || each->has_ended ||
            harm_is_of_cluster(teller->scenario, each->outage)) {
            continue;
        }

        struct report_text text = {0};
        char at[REPORT_FIGURE_BYTES];
        report_when(teller->result, each->from, at);
        report_add_subject(&text, name);
        if (order != NULL) {
            report_add(&text, " was stopped at %s for %s, which had not ended when the run did", at,
                       order->name);
        } else {
            report_add(&text, " was switched off at %s", at);
        }
        teller_say_as(
            teller, &text,
            (struct sentence_traits){.harm = order != NULL ? HARM_STILL_DOWN : HARM_NONE});
        teller_explain_by_gist(teller, name, PROPERTIES_OF_DOWNTIME);
    }
}

/* Longer than this a client may notice that the network looked for a VM where it had been; the first announcement ends it at once. */
#define DETOUR_TOLD (100 * SIM_MS)

static void tell_detour(const struct teller *teller, uint32_t vm)
{
    const struct lack_record own = harms_of_vm(teller->harms, vm);
    for (uint32_t i = 0; i < own.count; i++) {
        const struct lack_interval *stale = &own.items[i];
        if (stale->cause.reason != BY_STALE_SWITCH || stale->amount < DETOUR_TOLD) {
            continue;
        }
        struct report_text text = {0};
        char until[REPORT_FIGURE_BYTES];
        lack_caveats_describe(&text, teller->scenario, stale);
        report_end_gist(&text);
        report_add(&text, "; at %s it learnt the new port of %s",
                   report_when(teller->result, stale->until, until),
                   teller->scenario->vms[vm].label.shown);
        teller_say_as(
            teller, &text,
            (struct sentence_traits){.harm = stale->amount >= SIM_S ? HARM_WAIT : HARM_NONE,
                                     .size = stale->amount});
        harms_claim(teller, stale->subject, BY_STALE_SWITCH);
    }
}

static bool was_throttled(const struct teller *teller, uint32_t vm)
{
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        const struct scenario_item *item = &teller->scenario->timeline[i];
        if (item->kind == SCENARIO_MIGRATE && item->action.migrate.vm == vm &&
            judge_migration(teller->judge, i)->first_throttled_round > 0) {
            return true;
        }
    }
    return false;
}

/* Returns the time that a guest lost other than by the waits of post-copy, which have a sentence of their own. */
static sim_time stolen_but_for_waits(const struct teller *teller, uint32_t vm)
{
    sim_time stolen = judge_work(teller->judge, vm)->stolen;
    for (const struct judge_postcopy *each = judge_postcopies(teller->judge); each != NULL;
         each = each->next) {
        stolen -= each->vm == vm ? each->waited_ns : 0;
    }
    return stolen;
}

/* A guest that came short of processor time. */
static void tell_work(const struct teller *teller, uint32_t vm)
{
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES], of[REPORT_FIGURE_BYTES];
    const struct judge_work *work = judge_work(teller->judge, vm);
    if (stolen_but_for_waits(teller, vm) > work->work / 1000 &&
        !judge_memory_slowed(teller->judge, vm)) {
        report_add_subject(&text, teller->scenario->vms[vm].label.shown);
        report_add(&text, " was %s",
                   was_throttled(teller, vm) ? "throttled by its migration" : "short of CPU time");
        report_end_gist(&text);
        report_add(&text, ": it did %s of work in %s", report_time(work->work, figure),
                   report_time(work->work + work->stolen, of));
        teller_say(teller, &text);

        /* These totals would hide a short starvation, which therefore gets its own sentence. */
        if (was_throttled(teller, vm) || work->stolen > work->work) {
            harms_claim(teller, (struct lack_subject){SUBJECT_VM, vm},
                        was_throttled(teller, vm) ? BY_THROTTLE : BY_BUSY_HOST);
        }
    }
}

/* ---- the whole ----------------------------------------------------------------------------------------------------------------------- */

/* Of an item that fires many times the first few are told, and in place of the others how many there were. */
#define REPETITIONS_TOLD 3u

static bool went_wrong(const struct teller *teller, uint32_t item)
{
    return judge_result(teller->judge, item).outcome != OUTCOME_SUCCEEDED;
}

static void tell_repetitions(const struct teller *teller, uint32_t first)
{
    const struct scenario_item *i = &teller->scenario->timeline[first];
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];
    uint64_t hits = 0;
    uint32_t begun = 0, wrong = 0, first_wrong = first;
    sim_time last = 0;
    for (uint32_t at = first; at < first + i->repetitions; at++) {
        sim_time began = judge_action_start(teller->judge, at);
        if (began != SIM_NEVER) {
            begun++;
            last = began > last ? began : last;
            hits += i->kind == SCENARIO_FAULT ? teller_number(teller, at, "hits") : 0;
        }
        if (went_wrong(teller, at) && wrong++ == 0) {
            first_wrong = at;
        }
    }
    report_add_subject(&text, i->given);
    if (begun == 0) {
        report_add(&text, " (%s) began none of %u times", scenario_action_word(i->kind),
                   (unsigned)i->repetitions);
    } else {
        report_add(&text, " (%s) began %u times in all, the last at %s",
                   scenario_action_word(i->kind), (unsigned)begun,
                   report_when(teller->result, last, figure));
    }
    report_end_gist(&text);
    if (begun > 0 && begun < i->repetitions) {
        report_add(&text, ", and %u times not", (unsigned)(i->repetitions - begun));
    }
    if (i->kind == SCENARIO_FAULT && i->action.fault.target == SCENARIO_FAULT_LINK && hits > 0) {
        report_add(&text, "; together they hit %s", report_plural(hits, "frame", "frames", figure));
    }
    if (wrong > 0) {
        report_add(&text, "; %u did not succeed", (unsigned)wrong);
    }
    teller_say(teller, &text);
    if (first_wrong >= first + REPETITIONS_TOLD && action_of(i)->tell != NULL) {
        turn_to(teller, first_wrong);
        action_of(i)->tell(teller, first_wrong);
    }
}

static void tell_item(const struct teller *teller, uint32_t item)
{
    const struct scenario_item *i = &teller->scenario->timeline[item];
    turn_to(teller, item);
    if (i->repetitions > REPETITIONS_TOLD + 1 && i->repetition > REPETITIONS_TOLD &&
        i->kind != SCENARIO_STOP && !scenario_action_moves_one(i->kind)) {
        if (i->repetition == REPETITIONS_TOLD + 1) {
            tell_repetitions(teller, item - REPETITIONS_TOLD);
        }
        return;
    }
    bool began = judge_action_start(teller->judge, item) != SIM_NEVER;
    if (!began && (i->of_drain || i->of_checkup)) {
        return; /* a VM that it did not move, and said why */
    }
    if (i->of_plan) {
        return; /* The plan answers for its steps. */
    }
    if (!began && (i->trigger == SCENARIO_CALL || i->trigger == SCENARIO_SEGMENT)) {
        struct report_text text = {0};
        report_add_subject(&text, i->name);
        report_add(&text, " did not begin");
        report_end_gist(&text);
        report_add(&text, ": the run never reached ");
        report_add_call(&text, teller->scenario, item);
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_NONE});
        return;
    }
    if (!began && i->trigger == SCENARIO_OUTPUT) {
        struct report_text text = {0};
        report_add_subject(&text, i->name);
        report_add(&text, " did not begin");
        report_end_gist(&text);
        report_add(&text, ": there %s '%s'",
                   i->nth > 1 ? "were too few lines with" : "was no line with",
                   i->output.has != NULL ? i->output.has : "");
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_NONE});
        return;
    }
    if (!began && i->kind != SCENARIO_FAULT) {
        struct report_text text = {0};
        report_add(&text, "%s (%s) did not begin", i->name, scenario_action_word(i->kind));
        teller_say_as(teller, &text,
                      (struct sentence_traits){teller->traits.harm, 0, "did not begin", i->name});
        return;
    }
    if (action_of(i)->tell != NULL) {
        action_of(i)->tell(teller, item);
    }
}

/* Names the step at which the timeline is stuck, and returns whether there is one. Moves and
 * consoles have sentences of their own for that. */
static bool tell_stuck(const struct teller *teller)
{
    const struct scenario_item *items = teller->scenario->timeline;
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        for (uint32_t k = 0; is_under_way(teller, i) && k < teller->scenario->item_count; k++) {
            if (judge_action_start(teller->judge, k) != SIM_NEVER ||
                !expression_reads(items[k].when, (struct scenario_part){SCENARIO_ACTION, i},
                                  "end")) {
                continue;
            }
            struct report_text text = {0};
            char figure[REPORT_FIGURE_BYTES];
            report_add_subject(&text, items[i].name);
            report_add(&text, " (%s) had not ended when the run did",
                       scenario_action_word(items[i].kind));
            report_end_gist(&text);
            report_add(&text, ", at %s; %s waits for it",
                       report_when(teller->result, teller->result->simulated_ns, figure),
                       items[k].name);
            if (items[i].kind != SCENARIO_CONSOLE && !scenario_action_moves_one(items[i].kind) &&
                !scenario_action_moves_many(items[i].kind)) {
                teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_STUCK});
                teller_explain(teller, items[i].name, "*");
                teller_explain(teller, items[k].name, "*");
            }
            return true;
        }
    }
    return false;
}

/* Whether the item should have moved VMs and did not. A drain answers for its migrations, and later
 * repetitions may simply lie beyond the end of the run. */
static bool is_missed_move(const struct teller *teller, uint32_t item)
{
    const struct scenario_item *own = &teller->scenario->timeline[item];
    bool many = scenario_action_moves_many(own->kind);
    if (own->of_drain || own->of_checkup || !(many || scenario_action_moves_one(own->kind))) {
        return false;
    }
    if (judge_action_start(teller->judge, item) == SIM_NEVER) {
        return own->repetition == 1;
    }
    if (!many) {
        return !judge_migration(teller->judge, item)->completed;
    }
    struct judge_drain drain;
    const char *how = NULL;
    judge_drain(teller->judge, item, &drain);
    return drain.failed > 0 || judge_action_end(teller->judge, item, &how) == SIM_NEVER;
}

/* The first move that did not happen comes before all that went well, whatever the verdict. One that
 * failed comes before one that never began. Returns its item, or SIM_NONE. */
static uint32_t tell_missed_move(const struct teller *plain)
{
    struct teller grave = *plain;
    const struct teller *teller = &grave;
    bool is_stuck = tell_stuck(plain);
    grave.traits.harm = HARM_MISSED_MOVE;
    uint32_t first = SIM_NONE;
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        if (is_missed_move(teller, i) &&
            (first == SIM_NONE ||
             judge_action_start(teller->judge, i) < judge_action_start(teller->judge, first))) {
            first = i;
        }
    }
    if (first == SIM_NONE || (is_stuck && judge_action_start(teller->judge, first) == SIM_NEVER)) {
        return SIM_NONE;
    }
    const struct scenario_item *item = &teller->scenario->timeline[first];
    if (judge_action_start(teller->judge, first) == SIM_NEVER) {
        tell_item(teller, first);
    } else if (scenario_action_moves_one(item->kind)) {
        tell_migration(teller, first);
    } else {
        turn_to(teller, first);
        action_of(item)->headline(teller, first);
    }
    return first;
}

/* Of an item that fires many times and fails, the first few failures are told, and then each new cause. tell_repetitions counts the others. */
static void tell_headlines(const struct teller *teller, uint32_t told)
{
    uint64_t causes = 0;
    _Static_assert(CAUSES <= 64, "each cause has a bit");
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        const struct action *action = action_of(&teller->scenario->timeline[i]);
        const struct scenario_item *item = &teller->scenario->timeline[i];
        const uint64_t cause =
            went_wrong(teller, i) ? UINT64_C(1) << judge_result(teller->judge, i).cause : 0;
        const bool is_repeated = item->repetition > REPETITIONS_TOLD + 1 && (causes & cause) != 0;
        causes = (item->repetition > 1 ? causes : 0) | cause;
        if (i != told && !is_repeated && action->headline != NULL &&
            judge_action_start(teller->judge, i) != SIM_NEVER) {
            turn_to(teller, i);
            action->headline(teller, i);
        }
    }
}

static void tell_all(const struct teller *teller)
{
    if (teller->scenario->has_servers) {
        report_plug()->tell_pcs(teller);
    }
    uint32_t told = tell_missed_move(teller);
    tell_headlines(teller, told);
    tell_migrations(teller, told);
    turn_away(teller, TOPIC_OTHER);
    report_tell_idle_moves(teller);
    for (const struct report_section *const *section = report_sections; *section != NULL;
         section++) {
        if ((*section)->tell != NULL) {
            (*section)->tell(teller);
        }
    }
    for (uint32_t i = 0; i < teller->scenario->vm_count; i++) {
        tell_vm(teller, i);
        tell_detour(teller, i);
        tell_work(teller, i);
    }
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        if (action_of(&teller->scenario->timeline[i])->is_traffic) {
            tell_item(teller, i);
        }
    }
    for (uint32_t i = 0; i < teller->scenario->item_count; i++) {
        if (i != told && !action_of(&teller->scenario->timeline[i])->is_traffic) {
            tell_item(teller, i);
        }
    }
    turn_away(teller, TOPIC_OTHER);
    harms_tell(teller);
    report_tell_copies(teller);
    report_tell_machines(teller);
}

/* A broken invariant comes before all else that happened; of several, the leading one. */
static void tell_failed_oracle(const struct teller *teller)
{
    struct leading_failure first = leading_failure_of(teller->result);
    if (first.oracle == ORACLES) {
        first = leading_failure_by_time(teller->result);
    }
    if (first.oracle != ORACLES) {
        struct report_text text = {0};
        char figure[REPORT_FIGURE_BYTES];
        report_add(&text, "the oracle '%s' failed at %s", oracle_name(first.oracle),
                   report_moment(first.at, figure));
        report_end_gist(&text);
        report_add(&text, ": %s", first.what.bytes);
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_ORACLE});
    }
}

static void tell_interruption(const struct teller *teller)
{
    if (teller->result->interrupted) {
        struct report_text text = {0};
        char figure[REPORT_FIGURE_BYTES];
        report_add(&text, "the run was interrupted at %s, and this report ends there",
                   report_when(teller->result, teller->result->simulated_ns, figure));
        report_end_gist(&text);
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_RUN_INTERRUPTED});
    }
}

/* For each VM, when a node last took an order to migrate it; -1 if none did. */
static const sim_time *last_orders(const struct run_result *result, struct arena *arena)
{
    const struct scenario *scenario = result->scenario;
    sim_time *times = arena_alloc(arena, ((size_t)scenario->vm_count + 1) * sizeof *times);
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        times[vm] = -1;
    }
    const struct judge_items moves = judge_moves_around(result->judge, 0, SIM_NEVER);
    for (const uint32_t *i = moves.items; i < moves.items + moves.count; i++) {
        const struct judge_migration *m = judge_migration(result->judge, *i);
        if (m->ordered) {
            times[scenario->timeline[*i].action.migrate.vm] = m->started;
        }
    }
    return times;
}

void report_gather(const struct run_result *result, struct sentences *sentences)
{
    const struct drain_series drains = drain_series_of(result);
    const struct teller teller = {result,
                                  result->scenario,
                                  result->judge,
                                  sentences,
                                  {0},
                                  &drains,
                                  report_migration_count(result),
                                  last_orders(result, &sentences->arena),
                                  harms_open(result)};
    tell_all(&teller);
    harms_rank(&teller);
    harms_close(teller.harms);
    if (sentences->count == 0) {
        struct report_text text = {0};
        if (!report_add_vm_disks(&text, result)) {
            report_add_quiet(&text, result->scenario->node_count, result->scenario->vm_count,
                             result->simulated_ns);
        }
        teller_say(&teller, &text);
    }
    tell_failed_oracle(&teller);
    tell_interruption(&teller);
}

void report_happened(const struct run_result *result, void (*line)(void *context, const char *text),
                     void *context)
{
    struct sentences sentences = {0};
    report_gather(result, &sentences);
    const char *state = state_at_start(&sentences.arena, result->scenario, UINT32_MAX);
    if (state != NULL) {
        line(context, state);
    }
    report_script_tell(result, true, line, context);
    sentences_tell(&sentences, line, context);
    report_script_tell(result, false, line, context);
}

bool report_has_story(const struct run_result *result)
{
    return report_migration_count(result) > 0 || report_outage_count(result) > 0 ||
           report_disks_suffered(result) || judge_patched_nodes(result->judge) != NULL;
}

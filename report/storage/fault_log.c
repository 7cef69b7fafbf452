/* report/storage/fault_log.c - the links and the paths that the cause of a wait has struck. */
#include "report/storage/fault_log.h"

#include "checks/judge/facts.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/part_labels.h"
#include "language/rules/fault_rules.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/scenario_timeline.h"
#include "report/summary/item_words.h"
#include "sim/basics.h"

static struct period period_by_judge(const void *judge, uint32_t item)
{
    const char *how = NULL;
    return (struct period){judge_action_start(judge, item), judge_action_end(judge, item, &how)};
}

struct fault_log fault_log_of_judge(const struct judge *judge, uint32_t root)
{
    return (struct fault_log){judge_scenario(judge), period_by_judge, judge, root};
}

/* ---- machines that are cut off ---- */

/* Returns whether an item kept a link down for at least half of `wait`. */
static bool has_downed(const struct fault_log *log, uint32_t item, uint32_t link,
                       struct period wait)
{
    const struct scenario_part part = {SCENARIO_LINK, link};
    const struct scenario_fault *fault = &log->scenario->timeline[item].action.fault;
    if (log->scenario->timeline[item].kind != SCENARIO_FAULT ||
        !(fault_has_part(&fault->cut, part) ||
          (fault->value[FAULT_DOWN] != QUANTITY_ABSENT && fault_has_part(&fault->links, part)))) {
        return false;
    }
    const struct period down = log->period_of(log->context, item);
    /* The item of a crash without `for` ends at once, and its harm stays. */
    const sim_time until = down.until > down.from ? min_i64(down.until, wait.until) : wait.until;
    return down.from < wait.until &&
           until - max_i64(down.from, wait.from) >= (wait.until - wait.from) / 2;
}

static bool was_down(const struct fault_log *log, uint32_t link, struct period wait)
{
    for (uint32_t i = 0; i < log->scenario->item_count; i++) {
        if (has_downed(log, i, link, wait)) {
            return true;
        }
    }
    return false;
}

bool fault_log_add_cut_off(struct report_text *text, const struct fault_log *log,
                           struct scenario_part machine, uint32_t network, struct period wait)
{
    const struct scenario *scenario = log->scenario;
    const struct scenario_link *link = NULL;
    uint32_t count = 0;

    for (uint32_t i = 0; log->root != SIM_NONE && i < scenario->link_count; i++) {
        const struct scenario_link *each = &scenario->links[i];
        if (each->machine.kind == machine.kind && each->machine.index == machine.index &&
            each->network == network) {
            if (!was_down(log, i, wait)) {
                return false;
            }
            if (has_downed(log, log->root, i, wait)) {
                link = each;
            }
            count++;
        }
    }
    if (link == NULL) {
        return false;
    }

    const struct scenario_fault *fault = &scenario->timeline[log->root].action.fault;
    if (count > 1) {
        report_add(text, "all its links to %s were down", scenario->networks[network].label.shown);
    } else if (fault->written == SCENARIO_FAULT_SWITCH && link->at_switch != SIM_NONE) {
        report_add(text, "its only link, %s, is on the switch %s, which was down", link->name,
                   scenario->switches[link->at_switch].name);
    } else {
        report_add(text, "its link %s was down", link->name);
    }
    return true;
}

/* ---- paths to storage ---- */

struct path {
    uint32_t node, san, controller, network;
};

static bool is_its_array(struct path path, struct scenario_part machine)
{
    return (machine.kind == SCENARIO_SAN && machine.index == path.san) ||
           (machine.kind == SCENARIO_CONTROLLER && machine.index == path.controller);
}

static bool has_its_array(struct path path, const struct scenario_parts *machines)
{
    for (uint32_t i = 0; i < machines->count; i++) {
        if (is_its_array(path, machines->items[i])) {
            return true;
        }
    }
    return false;
}

static bool strikes(const struct scenario *scenario, const struct scenario_item *item,
                    struct path path)
{
    const struct scenario_fault *fault = &item->action.fault;
    const struct scenario_part node = {SCENARIO_NODE, path.node};
    if (item->kind != SCENARIO_FAULT && item->kind != SCENARIO_POWER) {
        return false;
    }
    if (item->kind == SCENARIO_POWER) {
        return item_role_of(item) != ITEM_HEALS && is_its_array(path, item->action.power.machine);
    }
    if (fault->target == SCENARIO_FAULT_MACHINE) {
        return has_its_array(path, &fault->machines);
    }
    if (fault->target == SCENARIO_FAULT_PAIR) {
        return (fault->over == SIM_NONE || fault->over == path.network) &&
               ((fault_has_part(&fault->between, node) && has_its_array(path, &fault->others)) ||
                (fault_has_part(&fault->others, node) && has_its_array(path, &fault->between)));
    }
    const struct scenario_part ends[] = {node, {SCENARIO_CONTROLLER, path.controller}};
    for (size_t i = 0; i < ARRAY_LENGTH(ends); i++) {
        const uint32_t link = scenario_link_find(scenario, ends[i], path.network);
        if (link != SIM_NONE && fault_concerns_link(scenario, fault, link)) {
            return true;
        }
    }
    return false;
}

/* Returns what it means if items like this one strike all paths to the array. */
static enum struck_paths kind_of(const struct scenario_item *item, uint32_t san)
{
    const struct scenario_fault *fault = &item->action.fault;
    if (item->kind == SCENARIO_POWER) {
        return item->action.power.machine.kind == SCENARIO_SAN ? STRUCK_ARRAY : STRUCK_ALL_PATHS;
    }
    if (fault->target != SCENARIO_FAULT_MACHINE ||
        !fault_has_part(&fault->machines, (struct scenario_part){SCENARIO_SAN, san})) {
        return STRUCK_ALL_PATHS;
    }
    return fault->value[FAULT_FAIL_OVER] != QUANTITY_ABSENT ? STRUCK_BY_HANDOVER : STRUCK_ARRAY;
}

static bool was_struck(const struct fault_log *log, struct path path, struct period wait)
{
    const struct scenario *scenario = log->scenario;
    const sim_time since = wait.from - scenario_path_wait(&scenario->sans[path.san]);
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const struct period struck = log->period_of(log->context, i);
        const bool flaps =
            item->kind == SCENARIO_FAULT && item->action.fault.value[FAULT_FLAP] != QUANTITY_ABSENT;
        if (struck.from < wait.until && (flaps ? struck.until : struck.from) >= since &&
            strikes(scenario, item, path)) {
            return true;
        }
    }
    return false;
}

enum struck_paths fault_log_paths(const struct fault_log *log, uint32_t node, uint32_t san,
                                  struct period wait)
{
    if (log->root == SIM_NONE) {
        return STRUCK_NO_PATH;
    }

    const struct scenario_item *root = &log->scenario->timeline[log->root];
    const struct scenario_san *array = &log->scenario->sans[san];
    bool has_struck = false, is_one_left = false;
    for (uint32_t controller = 0; controller < array->controllers; controller++) {
        for (uint32_t i = 0; i < array->portals.count; i++) {
            const struct path path = {node, san, array->first_controller + controller,
                                      array->portals.items[i]};
            const bool is_by_root = strikes(log->scenario, root, path);
            has_struck |= is_by_root;
            is_one_left |= !is_by_root && !was_struck(log, path, wait);
        }
    }
    if (!has_struck) {
        return STRUCK_NO_PATH;
    }
    return is_one_left ? STRUCK_SOME_PATHS : kind_of(root, san);
}

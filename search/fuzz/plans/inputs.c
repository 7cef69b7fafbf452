#include "search/fuzz/plans/inputs.h"

#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_flow.h"
#include "search/fuzz/plans/edits.h"
#include "search/fuzz/plans/planner.h"
#include "servers/plans/server_templates.h"
#include "sim/basics.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#define RESEED_PREFIX "fuzz-seed"
#define SEED_MAX      999999999U
/* One random plan in this many reseeds before the `first` command (I4). */
#define BEFORE_FIRST_EVERY 3U
/* With other numbers, a test template may go on for longer than in the run without faults. */
#define TEMPLATE_OVERTIME_NS (60 * SIM_S)
/* A checkpoint has room for so many inherited items, and for those of one more step. */
#define INHERITED_ITEMS_MAX 48U

sim_time inputs_first_fork(const struct servers_window *window)
{
    const sim_time first_at = window->tests.first_at;
    return first_at > SIM_US ? (first_at - 1) / SIM_US * SIM_US : window->begin;
}

sim_time inputs_last_fork(const struct servers_window *window)
{
    return window->end + (window->tests.commands.count > 0 ? TEMPLATE_OVERTIME_NS : 0);
}

sim_time inputs_choose_start(const struct draft *draft, const struct servers_window *window,
                             const struct worlds *worlds)
{
    const struct test_commands *commands = &window->tests.commands;
    if (draft->parent == NULL) {
        return 0;
    }
    if (draft->step != DRAFT_FAULTS || draft->parent->parent != NULL) {
        return draft->parent->inputs_from;
    }
    /* The times of the `first` command are known only for the first world. */
    if (window->tests.first_at > 0 && draft_key(draft) % BEFORE_FIRST_EVERY == 0 &&
        worlds->range_count == 0 && !draft_starts_settled(draft) &&
        !draft_informs_schedule(draft)) {
        return inputs_first_fork(window);
    }
    const bool runs_singleton = commands->count > 0 &&
                                test_commands_count(commands, TEST_PARALLEL_DRIVER) == 0 &&
                                test_commands_count(commands, TEST_SERIAL_DRIVER) == 0;
    return runs_singleton ? min_i64(roundup(window->begin, SIM_US), draft->from) : 0;
}

/* ---- input items ---- */

bool inputs_is_item(const struct yaml_node *item)
{
    return yaml_tree_get(item, "reseed") != NULL ||
           yaml_tree_get(yaml_tree_get(item, "burst"), "commands") != NULL;
}

bool inputs_try_item(struct planner *planner, const char *prefix, const char *keys)
{
    const char *name = NULL;
    for (uint32_t i = 1;
         name == NULL || scenario_find(planner->scenario, name).kind != SCENARIO_NO_PART; i++) {
        name = arena_print(&planner->sketch->arena, "%s%u", prefix, i);
    }
    const struct yaml_node *item = sketch_inject(
        planner->sketch, arena_print(&planner->sketch->arena, "{%s, as: %s}", keys, name));
    if (!planner_try_load(planner)) {
        sketch_remove(planner->sketch, item);
        return false;
    }
    planner->plan.input_items++;
    return true;
}

/* Adds a `reseed`. `further_keys` has its further keys, each after a comma. */
static void add_reseed(struct planner *planner, sim_time at, uint32_t seed,
                       const char *further_keys)
{
    if (at < planner->rules->servers.tests.schedule_at) {
        further_keys = arena_print(&planner->sketch->arena, "%s, spares-first: true", further_keys);
    }
    (void)inputs_try_item(planner, RESEED_PREFIX,
                          arena_print(&planner->sketch->arena, "at: %s, reseed: {seed: %u%s}",
                                      sketch_time(planner->sketch, at), seed, further_keys));
}

void inputs_add_reseed(struct planner *planner, const struct draft *draft, uint32_t first_fault)
{
    sim_time at = draft_forks_at(draft);
    if (draft->step == DRAFT_TARGETED_FAULT || draft->parent->parent != NULL) {
        for (uint32_t i = first_fault; i < planner->plan.count; i++) {
            at = max_i64(at, planner->plan.injections[i].start.at + INPUTS_CALL_NS);
        }
        if (first_fault == planner->plan.count && first_fault > 0) {
            return; /* New numbers could prevent the call that an earlier fault waits for. */
        }
    }
    add_reseed(planner, at, 1 + draw(planner, SEED_MAX), "");
}

/* ---- children ---- */

const char *inputs_items_of(struct sketch *sketch)
{
    const struct yaml_node *schedule = sketch_schedule(sketch);
    const char *list = "";
    for (const struct yaml_node *item = schedule != NULL ? schedule : sketch_injected(sketch);
         item != NULL; item = item->next) {
        list = arena_print(&sketch->arena, "%s%s, ", list, yaml_flow_text(&sketch->arena, item));
    }
    return arena_print(&sketch->arena, "[%s]", list);
}

/* Returns whether the item has a name, and an action that plans among servers use. */
static bool is_inheritable(const struct yaml_node *item)
{
    static const char *const actions[] = {"reseed", "fault",        "power",        "exec",
                                          "burst",  "live-migrate", "quick-migrate"};
    const struct yaml_node *name = yaml_tree_get(item, "as");
    for (size_t i = 0; i < ARRAY_LENGTH(actions); i++) {
        const struct yaml_node *action = yaml_tree_get(item, actions[i]);
        if (action != NULL) {
            return action->kind == YAML_NODE_MAPPING && name != NULL &&
                   name->kind == YAML_NODE_SCALAR;
        }
    }
    return false;
}

sim_time inputs_first_inherited(const char *items)
{
    struct arena arena = {0};
    struct diagnostics *diagnostics = diagnostics_new();
    const struct yaml_node *list =
        yaml_tree_read(&arena, diagnostics, "plan", items, strlen(items), NULL);
    const bool is_list = list != NULL && list->kind == YAML_NODE_SEQUENCE &&
                         list->child_count <= INHERITED_ITEMS_MAX;
    sim_time first = SIM_NEVER;
    for (const struct yaml_node *item = is_list ? list->first_child : NULL; item != NULL;
         item = item->next) {
        if (!is_inheritable(item)) {
            first = 0;
        } else if (!sketch_is_undo(item)) {
            first = min_i64(first, edits_item_start(item));
        }
    }
    diagnostics_free(diagnostics);
    arena_close(&arena);
    return first > 0 ? first : SIM_NEVER;
}

/* Copies the parent's items and faults that start up to the signal (archive.h, A3). Returns whether the
 * rules and the loader accept them. */
static bool inherit(struct planner *planner, const struct archive_branch *branch)
{
    const struct archived_plan *parent = branch->plan;
    bool is_kept = false;
    for (const struct injection *each = parent->faults; each < parent->faults + parent->fault_count;
         each++) {
        if (each->start.at > branch->signal.at) {
            continue;
        }
        if (!planner_rules_allow(planner, each)) {
            return false;
        }
        planner->plan.injections[planner->plan.count++] = *each;
    }
    for (const struct yaml_node *item = sketch_parse(planner->sketch, parent->items)->first_child;
         item != NULL; item = item->next) {
        if (!sketch_is_undo(item)) {
            is_kept = edits_item_start(item) <= branch->signal.at;
        }
        if (!is_kept) {
            continue;
        }
        sketch_inject(planner->sketch, yaml_flow_text(&planner->sketch->arena, item));
        if (strcmp(yaml_tree_get(item, "as")->text, SKETCH_SCHEDULE) == 0) {
            planner->sketch->injected = 0;
        } else {
            planner->plan.input_items += inputs_is_item(item);
        }
    }
    planner_set_end(planner);
    return planner->sketch->injected == planner->plan.count + planner->plan.input_items &&
           planner_try_load(planner);
}

void inputs_add_child(struct planner *planner, const struct draft *draft)
{
    const struct signal *signal = &draft->branch->signal;
    const uint32_t seed = 1 + draw(planner, SEED_MAX);
    /* A parent from an earlier version of the scenario may have faults before today's window. */
    const bool is_in_window = draft->inputs_from >= inputs_first_fork(&planner->rules->servers) &&
                              signal->at < inputs_last_fork(&planner->rules->servers);
    if (!is_in_window || !inherit(planner, draft->branch)) {
        sketch_remove_injected(planner->sketch);
        planner->plan.count = planner->plan.input_items = 0;
        planner->from = roundup(planner->rules->servers.begin, SIM_US);
        planner_add_random_faults(planner, draft, NULL);
        add_reseed(planner, planner->from, seed, "");
        return;
    }

    if (signal->vm < planner->scenario->vm_count) {
        add_reseed(planner, draft->from, seed,
                   arena_print(&planner->sketch->arena, ", vm: '%s', after-draws: %" PRIu64,
                               planner->scenario->vms[signal->vm].name, signal->next_draw));
    }
    add_reseed(planner, signal->at + 1, seed, "");
    planner->from = roundup(signal->at + 2, SIM_US);

    /* After a reseeded `first` command, the times of the schedule are not known. */
    if (draft->inputs_from > planner->rules->servers.tests.schedule_at && one_in(planner, 2)) {
        struct draft later = *draft;
        later.from = planner->from;
        server_templates_add_schedule(planner, &later);
    }
    if (draft->branch->adds_faults && planner->plan.count < planner->rules->faults_max) {
        planner_add_random_faults(planner, draft, NULL);
    }
}

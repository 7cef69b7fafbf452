/* checks/judge/cluster/judge_patch.c - follows the steps of patches, and finds their migrations. */
#include "checks/judge/cluster/judge_patch.h"

#include "base/report_text.h"
#include "checks/judge/cluster/downtime_queries.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge_item.h"

#include <string.h>

extern const struct facts facts_patch;

/* For how long in all a node has waited for one reason. */
struct patch_wait {
    struct patch_wait *next;
    const struct patched_node *node;
    const char *why;
    sim_time waited_ns;
};

struct state {
    struct patch_wait *waits;
    struct judge *judge;
    struct arena *arena;
    struct patched_node *nodes;
};

static void *open_facts(struct judge *judge, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    (void)scenario;
    *state = (struct state){.judge = judge, .arena = arena};
    return state;
}

static struct patched_node *find_or_add(struct state *state, uint32_t item, uint32_t node)
{
    struct patched_node **link = &state->nodes;
    while (*link != NULL && ((*link)->item != item || (*link)->node != node)) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        *link = arena_alloc(state->arena, sizeof **link);
        **link = (struct patched_node){.item = item,
                                       .node = node,
                                       .began = judge_now(state->judge),
                                       .since = judge_now(state->judge)};
    }
    return *link;
}

/* Adds time to the node's present reason to wait. */
static void count_wait(struct state *state, const struct patched_node *node, sim_time waited_ns)
{
    struct patch_wait **link = &state->waits;
    while (*link != NULL && ((*link)->node != node || strcmp((*link)->why, node->why) != 0)) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        *link = arena_alloc(state->arena, sizeof **link);
        **link = (struct patch_wait){.node = node, .why = node->why};
    }
    (*link)->waited_ns += waited_ns;
}

/* Returns the reason for which the node has waited longest, with its time if others took a tenth of
 * the wait. The node has to have waited. */
static const char *longest_reason(const struct state *state, const struct patched_node *node)
{
    struct patch_wait longest = {.waited_ns = -1};
    for (const struct patch_wait *each = state->waits; each != NULL; each = each->next) {
        if (each->node == node && each->waited_ns > longest.waited_ns) {
            longest = *each;
        }
    }
    char figure[REPORT_FIGURE_BYTES];
    if (longest.waited_ns >= node->waited - (node->waited / 10)) {
        return longest.why;
    }
    return arena_print(state->arena, "for %s of that, %s", report_time(longest.waited_ns, figure),
                       longest.why);
}

/* Handles a node's patch step. Records after the node's result are ignored, because the end of a
 * patch repeats each result without its reason. */
static void take_step(void *context, const struct record *record)
{
    struct state *state = context;
    const struct patch_step_fields *said = record_fields(record);
    uint32_t item = (uint32_t)said->request - 1;
    enum patch_step step = (enum patch_step)said->step;
    struct patched_node *node = find_or_add(state, item, (uint32_t)said->host);
    if (node->step >= PATCH_DONE) {
        return;
    }
    if (node->step == PATCH_WAITS && node->why != NULL) {
        node->waited += record->time - node->since;
        count_wait(state, node, record->time - node->since);
        node->why = longest_reason(state, node);
    }
    node->spent[node->step] += record->time - node->since;
    node->drains += step == PATCH_DRAINS;
    node->order = said->order;
    node->step = step;
    node->since = record->time;
    if (step == PATCH_WAITS || step > PATCH_DONE) {
        node->why = arena_print(state->arena, "%s", record->text);
    }
    judge_changed(state->judge, (struct scenario_part){SCENARIO_ACTION, item});
}

/* Adds a VM to the stays of the node that its patch is draining, unless it is there. */
static void take_stays(void *context, const struct record *record)
{
    struct state *state = context;
    const struct order_stays_fields *said = record_fields(record);
    struct patch_stay **link = NULL;
    for (struct patched_node *node = state->nodes; node != NULL; node = node->next) {
        if (node->order == said->order && node->step <= PATCH_DRAINS) {
            link = &node->stays;
        }
    }
    while (link != NULL && *link != NULL && (*link)->vm != said->vm) {
        link = &(*link)->next;
    }
    if (link != NULL && *link == NULL) {
        *link = arena_alloc(state->arena, sizeof **link);
        **link = (struct patch_stay){.vm = (uint32_t)said->vm,
                                     .obstacles = (uint32_t)said->obstacles,
                                     .why = arena_print(state->arena, "%s", record->text)};
    }
}

static const struct reading readings[] = {
    READS(orders_record_kinds[ORDERS_STAYS], take_stays),
    READS(orders_record_kinds[ORDERS_PATCH_STEP], take_step),
    {0},
};
static const struct property_row no_rows[] = {{0}};

const struct facts facts_patch = {
    .open = open_facts, .readings = readings, .properties = {.rows = no_rows}};

const struct patched_node *judge_patched_nodes(const struct judge *judge)
{
    return ((const struct state *)judge_facts(judge, &facts_patch))->nodes;
}

uint32_t judge_patch_of_move(const struct judge *judge, const struct own_move *move)
{
    uint32_t drained = move->reason == REASON_DRAIN ? move->from : SIM_NONE;
    uint32_t host = move->reason == REASON_ADMINISTRATOR ? move->to : drained;
    for (const struct patched_node *n = judge_patched_nodes(judge); n != NULL; n = n->next) {
        if (n->node == host && move->began >= judge_item(judge, n->item)->started_at &&
            move->began <= judge_item(judge, n->item)->ended_at) {
            return n->item;
        }
    }
    return SIM_NONE;
}

bool judge_patch_has_move(const struct judge *judge, const struct own_move *move)
{
    return judge_patch_of_move(judge, move) != SIM_NONE;
}

bool judge_patch_has_stopped(const struct patched_node *node, const struct outage *outage)
{
    const sim_time reboots_at = node->began + node->spent[PATCH_WAITS] + node->spent[PATCH_DRAINS];
    const bool is_with_host =
        outage->cause == OUTAGE_HOST_OFF ||
        (outage->cause == OUTAGE_STOPPED && outage->reason == REASON_HOST_SHUT_DOWN);
    return is_with_host && node->node == outage->from && outage->began >= reboots_at &&
           (node->step == PATCH_REBOOTS || outage->began < reboots_at + node->spent[PATCH_REBOOTS]);
}

bool judge_patch_left_away(const struct judge *judge, const struct patched_node *node, uint32_t vm)
{
    bool is_away = false;
    for (const struct own_move *move = judge_own_moves_of(judge, vm); move != NULL;
         move = move->next_of_vm) {
        if (move->completed && judge_patch_of_move(judge, move) == node->item) {
            is_away |= move->from == node->node && move->reason == REASON_DRAIN;
            is_away &= move->to != node->node;
        }
    }
    return is_away;
}

void judge_patch(const struct judge *judge, uint32_t item, struct judge_patch *out)
{
    const struct downtimes pauses =
        downtimes_of(judge, MIGRATION_PAUSES, (struct scenario_part){SCENARIO_ACTION, item});
    *out = (struct judge_patch){.longest_pause = pauses.longest, .longest_vm = pauses.vm};
    for (const struct patched_node *n = judge_patched_nodes(judge); n != NULL; n = n->next) {
        out->patched += n->item == item && n->step == PATCH_DONE;
        out->failed += n->item == item && n->step == PATCH_FAILED;
        out->skipped += n->item == item && n->step == PATCH_SKIPPED;
    }
    for (const struct own_move *move = judge_own_moves(judge); move != NULL; move = move->next) {
        if (!move->completed || judge_patch_of_move(judge, move) != item) {
            continue;
        }
        out->moved++;
        if (out->longest_vm == SIM_NONE) { /* A VM that is off moves without a pause. */
            out->longest_pause = 0;
            out->longest_vm = move->vm;
        }
        out->has_completed_longest |= move->downtime == out->longest_pause;
    }
}

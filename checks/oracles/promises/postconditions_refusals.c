/* checks/oracles/promises/postconditions_refusals.c - the part of the oracle `orders` that checks
 * that a refused order has no effect, either before or after the refusal.
 *
 * Only an order can cause the effects listed here. An effect must not occur on a node or a VM if
 * all orders that could have caused it there were refused. */
#include "checks/oracles/trackers/clusters.h"
#include "cluster/groups/groups_records.h"
#include "cluster/replica/replica_records.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "records/action_end.h"
#include "records/run_records.h"
#include "vm/vm_records.h"

enum effect { EVICTED, PAUSED, REVERTED, FAILED_OVER, EFFECTS };

static const struct {
    enum scenario_part_kind subject;
    uint32_t traits; /* The traits of the orders that can cause the effect. */
    const char *phrase;
} effects[EFFECTS] = {
    [EVICTED] = {SCENARIO_NODE, ACTION_EVICTS, "was evicted"},
    [PAUSED] = {SCENARIO_NODE, ACTION_PAUSES_NODE | ACTION_SWITCHES_POWER, "was paused"},
    [REVERTED] = {SCENARIO_VM, ACTION_REVERTS_DISKS | ACTION_OF_REPLICA,
                  "went back to an earlier state"},
    [FAILED_OVER] = {SCENARIO_VM, ACTION_OF_REPLICA, "failed over"},
};

/* The state of one effect on one node or VM. */
struct effect_history {
    uint32_t causes; /* orders that have begun and were not refused */
    const struct scenario_item *refused;
    bool has_occurred; /* The effect has occurred since the first such order began. */
};

struct state {
    struct effect_history *histories[EFFECTS];
};

static uint32_t subject_count(const struct scenario *scenario, enum effect effect)
{
    return effects[effect].subject == SCENARIO_NODE ? scenario->node_count : scenario->vm_count;
}

static struct effect_history *history_of(const struct oracle_run *oracle, enum effect effect,
                                         uint32_t subject)
{
    return &((const struct state *)oracle->state)->histories[effect][subject];
}

/* Fails if the effect has occurred although every order that could cause it was refused. */
static void judge_effect(struct oracle_run *oracle, enum effect effect, uint32_t subject,
                         sim_time now)
{
    const struct effect_history *history = history_of(oracle, effect, subject);
    const struct scenario_part part = {effects[effect].subject, subject};
    if (history->has_occurred && history->causes == 0) {
        oracle_check(oracle, now, false, "the %s '%s' was refused, but %s %s",
                     action_of(history->refused)->word, history->refused->name,
                     scenario_part_name(oracle->scenario, part), effects[effect].phrase);
    }
}

/* ---- orders ---- */

struct subject_search {
    struct scenario_part subject;
    bool names_subject, names_same_kind;
};

static void note_part(void *context, struct scenario_part part)
{
    struct subject_search *search = context;
    search->names_same_kind |= part.kind == search->subject.kind;
    search->names_subject |= scenario_same_part(part, search->subject);
}

/* Returns whether the order may affect `subject`. An order that names no part of that kind, such
 * as an order for a whole cluster, may affect any of them. */
static bool may_affect(const struct scenario_item *order, struct scenario_part subject)
{
    struct subject_search search = {.subject = subject};
    item_each_part(order, note_part, &search);
    return search.names_subject || !search.names_same_kind;
}

/* Counts an order as a possible cause of its effects, or withdraws it if it was refused. */
static void count_order(struct oracle_run *oracle, const struct record *record, bool is_refused)
{
    uint32_t index = oracle_index(oracle, record->origin, SCENARIO_ACTION);
    for (enum effect effect = 0; effect < EFFECTS && index != SIM_NONE; effect++) {
        const struct scenario_item *order = &oracle->scenario->timeline[index];
        bool is_cause = action_has(order, effects[effect].traits);
        for (uint32_t i = 0; is_cause && i < subject_count(oracle->scenario, effect); i++) {
            struct effect_history *history = history_of(oracle, effect, i);
            if (!may_affect(order, (struct scenario_part){effects[effect].subject, i})) {
                continue;
            }
            if (is_refused) {
                history->causes--;
                history->refused = order;
                judge_effect(oracle, effect, i, record->time);
            } else {
                history->causes++;
            }
        }
    }
}

static void take_start(void *context, const struct record *record)
{
    count_order(context, record, false);
}

static void take_end(void *context, const struct record *record)
{
    if (action_end_is_refusal(record)) {
        count_order(context, record, true);
    }
}

/* ---- effects ---- */

/* Notes that an effect has occurred, and checks that some order that was not refused explains
 * it. */
static void note_effect(struct oracle_run *oracle, enum effect effect, uint32_t subject,
                        sim_time now)
{
    if (subject < subject_count(oracle->scenario, effect)) {
        struct effect_history *history = history_of(oracle, effect, subject);
        history->has_occurred = history->causes > 0 || history->refused != NULL;
        judge_effect(oracle, effect, subject, now);
    }
}

static void take_member(void *context, const struct record *record)
{
    const struct cluster_member_fields *fields = record_fields(record);
    struct cluster_origin from;
    if (fields->reason == OUT_EVICTED && clusters_origin(context, record, &from)) {
        note_effect(context, EVICTED, from.cluster->nodes.items[fields->member].index,
                    record->time);
    }
}

static void take_host_paused(void *context, const struct record *record)
{
    struct oracle_run *oracle = context;
    const struct group_host_paused_fields *fields = record_fields(record);
    if (fields->paused != 0) {
        note_effect(oracle, PAUSED, scenario_find(oracle->scenario, record->text).index,
                    record->time);
    }
}

static void take_reverted(void *context, const struct record *record)
{
    note_effect(context, REVERTED, oracle_index(context, record->origin, SCENARIO_VM),
                record->time);
}

static void take_failover(void *context, const struct record *record)
{
    const struct replica_life_fields *fields = record_fields(record);
    struct oracle_run *oracle = context;
    if (!scenario_has_job(oracle->scenario, (uint32_t)fields->vm)) { /* A job needs no order. */
        note_effect(oracle, FAILED_OVER, (uint32_t)fields->vm, record->time);
    }
}

static void *open_state(struct oracle_run *oracle)
{
    struct state *state = arena_alloc(oracle->arena, sizeof *state);
    for (enum effect effect = 0; effect < EFFECTS; effect++) {
        state->histories[effect] = arena_alloc(
            oracle->arena, subject_count(oracle->scenario, effect) * sizeof(struct effect_history));
    }
    return state;
}

static const struct reading readings[] = {
    READS(run_record_kinds[RUN_ACTION_STARTS], take_start),
    READS(run_record_kinds[RUN_ACTION_ENDS], take_end),
    READS(members_record_kinds[CLUSTER_MEMBER], take_member),
    READS(groups_record_kinds[GROUPS_HOST_PAUSED], take_host_paused),
    READS(vm_record_kinds[VM_DISKS_WENT_BACK], take_reverted),
    READS(replica_record_kinds[REPLICA_LIFE], take_failover),
    {0},
};

const struct oracle_row postconditions_refusals_tracker = {
    .part_of = &orders_oracle, .readings = readings, .open = open_state};

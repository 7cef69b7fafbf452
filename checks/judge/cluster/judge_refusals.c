#include "checks/judge/cluster/judge_refusals.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "cluster/orders/orders_records.h"
#include "language/storage/scenario_replica.h"

extern const struct facts facts_refusals;

struct state {
    const struct scenario *scenario;
    struct judge_refusal (*refusals)[REFUSED_STEPS]; /* By VM. */
};

static void *open_facts(struct judge *, const struct scenario *scenario, struct arena *arena)
{
    struct state *state = arena_alloc(arena, sizeof *state);
    state->scenario = scenario;
    state->refusals = arena_alloc(arena, scenario->vm_count * sizeof *state->refusals);
    return state;
}

static void note(struct state *state, int64_t site_vm, enum refused_step step,
                 struct judge_refusal refusal)
{
    if (refusal.obstacles != 0 && site_vm < scenario_site_vm_count(state->scenario)) {
        state->refusals[scenario_vm_original(state->scenario, (uint32_t)site_vm)][step] = refusal;
    }
}

static void take_refused(void *context, const struct record *record)
{
    const struct group_refused_fields *said = record_fields(record);
    note(context, said->vm, said->migrates != 0 ? REFUSED_MOVE : REFUSED_START,
         (struct judge_refusal){record->time, (uint32_t)said->obstacles});
}

static void take_stays(void *context, const struct record *record)
{
    const struct order_stays_fields *said = record_fields(record);
    note(context, said->vm, REFUSED_MOVE,
         (struct judge_refusal){record->time, (uint32_t)said->obstacles});
}

static const struct reading readings[] = {
    READS(groups_record_kinds[GROUPS_REFUSED], take_refused),
    READS(orders_record_kinds[ORDERS_STAYS], take_stays),
    {},
};
static const struct property_row no_rows[] = {{}};

const struct facts facts_refusals = {
    .open = open_facts, .readings = readings, .properties = {.rows = no_rows}};

struct judge_refusal judge_refusal(const struct judge *judge, uint32_t vm, enum refused_step step)
{
    return ((const struct state *)judge_facts(judge, &facts_refusals))->refusals[vm][step];
}

bool judge_is_booting(const struct judge *judge, uint32_t vm)
{
    const struct outage *outage = judge_lasting_outage(judge, vm);
    return outage != NULL && outage->part_ended[OUTAGE_START] != 0 && !outage->left_off &&
           judge_vm(judge, vm)->instances > 0;
}

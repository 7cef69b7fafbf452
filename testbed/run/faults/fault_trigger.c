#include "testbed/run/faults/fault_trigger.h"

#include "language/rules/frame_filter.h"
#include "language/schema.h"
#include "nic/capture/pcap_filter.h"
#include "sim/assert.h"
#include "sim/chance.h"
#include "testbed/run/faults/sweep_point.h"
#include "testbed/world/world.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ENTITY_BYTES 512u

/* A kind of the fault on one direction of a link. */
struct side {
    struct side *next;
    struct fault_trigger *trigger;
    const struct link *link;
    enum fault_kind kind;
    struct chance chance; /* of `probability`: the same for all kinds */
    struct chance share_chance;
};

struct fault_trigger {
    const struct world *world;
    const struct scenario_fault *fault;
    struct pcap_filter *filter; /* NULL: every frame */
    struct sweep_point *point;  /* of the fault of a sweep; NULL: not of one */
    uint64_t opportunities;
    const char *name; /* of the fault's item */
    struct side *sides;
    /* The last question, for T2. */
    const struct link *asked_link;
    uint64_t asked_arrival;
    bool answer;
};

/* ---- life -------------------------------------------------------------------------------------------------------------------- */

struct fault_trigger *fault_trigger_new(struct world *world, uint32_t item)
{
    const struct scenario *scenario = world->scenario;
    const struct scenario_fault *fault = &scenario->timeline[item].action.fault;
    bool sweeps = sweep_point_picks_frames(scenario, item);
    if (fault->target != SCENARIO_FAULT_LINK || (!fault_trigger_wanted(fault) && !sweeps)) {
        return NULL;
    }
    struct fault_trigger *trigger = calloc(1, sizeof *trigger);
    SIM_ASSERT(trigger != NULL);
    trigger->world = world;
    trigger->fault = fault;
    trigger->point = sweeps ? world->sweep_point : NULL;
    trigger->filter =
        frame_filter_new(scenario, sweeps ? scenario->sweep.filter : fault->frames, fault->link);
    trigger->name = scenario->timeline[item].name;
    return trigger;
}

void fault_trigger_free(struct fault_trigger *trigger)
{
    if (trigger != NULL) {
        while (trigger->sides != NULL) {
            struct side *next = trigger->sides->next;
            free(trigger->sides);
            trigger->sides = next;
        }
        pcap_filter_free(trigger->filter);
        free(trigger);
    }
}

/* ---- asking ------------------------------------------------------------------------------------------------------------------ */

/* Whether the fault acts on an opportunity, the one just counted. */
static bool acts(const struct fault_trigger *trigger, const struct side *side,
                 const struct frame *frame, uint64_t arrival)
{
    const struct scenario_fault *fault = trigger->fault;
    if (trigger->point != NULL) {
        return sweep_point_frame(trigger->point, frame);
    }
    if (fault->nth != QUANTITY_ABSENT) {
        return trigger->opportunities == (uint64_t)fault->nth;
    }
    if (fault->every_kth != QUANTITY_ABSENT) {
        return trigger->opportunities % (uint64_t)fault->every_kth == 0;
    }
    if (fault->probability_ppb != QUANTITY_ABSENT) {
        return chance_hit(side->chance, arrival, (uint64_t)fault->probability_ppb,
                          QUANTITY_WHOLE_PPB);
    }
    return true;
}

/* Whether the frame is an opportunity that the fault takes (T2). */
static bool takes(struct fault_trigger *trigger, const struct side *side, const struct frame *frame)
{
    uint64_t arrival = link_arrivals(side->link);
    if (trigger->asked_link == side->link && trigger->asked_arrival == arrival) {
        return trigger->answer;
    }
    trigger->asked_link = side->link;
    trigger->asked_arrival = arrival;
    trigger->answer = false;
    if (trigger->filter == NULL ||
        pcap_filter_matches(trigger->filter, &trigger->world->net, frame)) {
        trigger->opportunities++;
        trigger->answer = acts(trigger, side, frame, arrival);
    }
    return trigger->answer;
}

static bool has_share(enum fault_kind kind)
{
    const struct schema_key *key = fault_table[kind].key;
    return key->type == SCHEMA_QUANTITY && key->unit == QUANTITY_SHARE;
}

bool fault_trigger_always_selects(const void *context, const struct frame *frame)
{
    const struct side *side = context;
    const struct fault_trigger *trigger = side->trigger;
    const struct scenario_fault *fault = trigger->fault;
    return trigger->point == NULL && fault->nth == QUANTITY_ABSENT &&
           (fault->every_kth == QUANTITY_ABSENT || fault->every_kth == 1) &&
           (fault->probability_ppb == QUANTITY_ABSENT ||
            fault->probability_ppb == QUANTITY_WHOLE_PPB) &&
           (!has_share(side->kind) || fault->value[side->kind] == QUANTITY_WHOLE_PPB) &&
           (trigger->filter == NULL ||
            pcap_filter_matches(trigger->filter, &trigger->world->net, frame));
}

bool fault_trigger_selects(void *context, const struct frame *frame)
{
    const struct side *side = context;
    struct fault_trigger *trigger = side->trigger;
    if (!takes(trigger, side, frame)) {
        return false;
    }
    int64_t share = trigger->fault->value[side->kind];
    bool outright = trigger->fault->nth != QUANTITY_ABSENT || trigger->point != NULL;
    return outright || !has_share(side->kind) ||
           chance_hit(side->share_chance, link_arrivals(side->link), (uint64_t)share,
                      QUANTITY_WHOLE_PPB);
}

static struct chance key_of(const struct side *side, const char *site, const char *word)
{
    const struct world *world = side->trigger->world;
    char entity[ENTITY_BYTES];
    int length = snprintf(entity, sizeof entity, "%s/%s/%s", side->trigger->name, word,
                          sim_origin_path(world->sim, link_origin(side->link)));
    SIM_ASSERT(length > 0);
    return chance_key((uint64_t)world->scenario->seed, site, entity);
}

void *fault_trigger_on(struct fault_trigger *trigger, const struct link *link, enum fault_kind kind)
{
    for (struct side *side = trigger->sides; side != NULL; side = side->next) {
        if (side->link == link && side->kind == kind) {
            return side;
        }
    }
    struct side *side = calloc(1, sizeof *side);
    SIM_ASSERT(side != NULL);
    *side = (struct side){.next = trigger->sides, .trigger = trigger, .link = link, .kind = kind};
    side->chance = key_of(side, "fault.probability", "");
    side->share_chance = key_of(side, "fault.share", fault_table[kind].key->name);
    trigger->sides = side;
    return side;
}

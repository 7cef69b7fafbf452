#include "testbed/run/faults/fault_private.h"

#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/rules/fault_rules.h"
#include "nic/ip/router.h"
#include "nic/link/team.h"
#include "sim/assert.h"
#include "sim/kernel/holds.h"

/* ---- which link object ------------------------------------------------------------------------------------------------------ */

static struct link *direction_of(const struct fault_driver *driver, uint32_t link,
                                 uint32_t direction)
{
    const struct world_link *l = &driver->world->links[link];
    return direction == 0 ? l->from : l->to;
}

static uint32_t wire_of(const struct fault_driver *driver, struct scenario_part part)
{
    return scenario_wire_of(driver->world->scenario, part);
}

static bool covers(const struct scenario_fault *fault, uint32_t direction)
{
    return fault->direction == SCENARIO_BOTH ||
           (fault->direction == SCENARIO_FROM) == (direction == 0);
}

/* Whether a fault touches this very link object: on a cable, what goes to one end comes from the other. */
static bool touches(const struct fault_driver *driver, const struct scenario_fault *fault,
                    const struct link *link)
{
    for (uint32_t i = 0; i < fault->links.count; i++) {
        for (uint32_t d = 0; d < FAULT_DIRECTIONS; d++) {
            if (covers(fault, d) &&
                direction_of(driver, wire_of(driver, fault->links.items[i]), d) == link) {
                return true;
            }
        }
    }
    return false;
}

static bool cuts(const struct fault_driver *driver, const struct scenario_fault *fault,
                 const struct link *link)
{
    for (uint32_t i = 0; i < fault->cut.count; i++) {
        const struct world_link *wire = &driver->world->links[wire_of(driver, fault->cut.items[i])];
        if (wire->from == link || wire->to == link) {
            return true;
        }
    }
    return false;
}

/* The fault whose value of a kind acts on a link now: the one that began last. NULL: none. A link that flaps is down now and then. */
static struct active *effective(const struct fault_driver *driver, const struct link *link,
                                enum fault_kind kind)
{
    struct active *acts = NULL;
    for (struct active *a = driver->first; a != NULL; a = a->next) {
        const struct scenario_fault *fault = fault_of(driver, a->item);
        bool flaps = kind == FAULT_DOWN && fault_has(fault, FAULT_FLAP) && !a->flap_up;
        bool is_target = fault->target == SCENARIO_FAULT_LINK && fault->nth == QUANTITY_ABSENT &&
                         (fault_has(fault, kind) || flaps) && touches(driver, fault, link);
        if (is_target || (kind == FAULT_DOWN && cuts(driver, fault, link))) {
            acts = a;
        }
    }
    return acts;
}

static int64_t value_of(const struct fault_driver *driver, const struct active *active,
                        enum fault_kind kind)
{
    return active == NULL ? QUANTITY_ABSENT : fault_of(driver, active->item)->value[kind];
}

/* ---- kinds that pick frames ------------------------------------------------------------------------------------------------ */

/* The setting of a link that stands for a kind; false where the link has none. */
static bool setting_of(const struct scenario_fault *fault, enum fault_kind kind,
                       struct link_fault_setting *out)
{
    uint64_t value = (uint64_t)fault->value[kind];
    out->values[0] = value;
    switch (kind) {
    case FAULT_LOSS:
        out->kind = LINK_LOSS;
        return true;
    case FAULT_BURSTS:
        out->kind = LINK_BURSTS;
        out->values[0] = (uint64_t)fault->bursts.begin_ppb;
        out->values[1] = (uint64_t)fault->bursts.end_ppb;
        out->values[2] = (uint64_t)fault->bursts.loss_ppb;
        out->values[3] = (uint64_t)fault->bursts.between_ppb;
        return true;
    case FAULT_DUPLICATE:
        out->kind = LINK_DUPLICATE;
        return true;
    case FAULT_CORRUPT:
        out->kind = LINK_CORRUPT;
        return true;
    case FAULT_CORRUPT_REPAIRED:
        out->kind = LINK_CORRUPT_REPAIRED;
        return true;
    case FAULT_REORDER:
        out->kind = LINK_REORDER;
        out->values[1] = (uint64_t)fault->hold_ns;
        return true;
    case FAULT_JITTER:
        out->kind = LINK_JITTER;
        out->values[1] =
            fault->shape == SCENARIO_JITTER_NORMAL ? LINK_JITTER_NORMAL : LINK_JITTER_UNIFORM;
        return true;
    case FAULT_BLACK_HOLE:
        out->kind = LINK_BLACK_HOLE;
        return true;
    default:
        return false;
    }
}

static void change_settings(struct fault_driver *driver, const struct active *active, bool begins,
                            struct link *link)
{
    const struct scenario_fault *fault = fault_of(driver, active->item);
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        struct link_fault_setting setting = {.cause = active->cause};
        if (!fault_has(fault, (enum fault_kind)kind) ||
            !setting_of(fault, (enum fault_kind)kind, &setting)) {
            continue;
        }
        if (active->trigger != NULL) {
            setting.selects = fault_trigger_selects;
            setting.always_selects = fault_trigger_always_selects;
            setting.context = fault_trigger_on(active->trigger, link, (enum fault_kind)kind);
        }
        if (begins) {
            link_begin_fault(link, &setting);
        } else {
            (void)link_end_fault(link, setting.kind, active->cause);
        }
    }
}

/* ---- kinds that are a state ------------------------------------------------------------------------------------------------- */

/* A fault's counts go to it as another takes its place. */
static void settle(const struct link *link, struct passive_hold *hold, struct active *now)
{
    uint64_t arrivals = link_arrivals(link);
    if (hold->active != NULL) {
        hold->active->hits += arrivals - hold->arrivals;
    }
    *hold = (struct passive_hold){now, arrivals};
}

/* What a wire is like without faults. */
struct sound_wire {
    int64_t rate_bps, delay_ns, queue_bytes;
};

static struct sound_wire sound_wire_of(const struct scenario *scenario, uint32_t wire,
                                       uint32_t direction)
{
    if (wire >= scenario->link_count) {
        const struct scenario_line *line = &scenario->lines[wire - scenario->link_count];
        return (struct sound_wire){line->rate_bps, line->delay_ns, line->queue_bytes};
    }
    const struct scenario_network *network = &scenario->networks[scenario->links[wire].network];
    return (struct sound_wire){network->rate_bps, network->delay_ns,
                               direction == 0 ? network->queue_bytes : network->port_queue_bytes};
}

static void tell_of_carrier(const struct world *world, uint32_t wire, uint64_t cause)
{
    if (wire >= world->scenario->link_count) {
        routers_line_changed(world->routers, wire - world->scenario->link_count, cause);
    } else if (world->links[wire].team != NULL) {
        team_link_changed(world->links[wire].team, cause);
    }
}

/* Marks the address of a link, or ends that mark (nic/net_holds.h). */
static void hold_address(struct world *world, const struct active *active,
                         const struct scenario_link *link, bool begins)
{
    const uint64_t key = hold_key_of_address(world_address(world, link->machine, link->network).v);
    if (begins) {
        holds_begin(holds_of(world->sim), key, active->cause, HOLD_FULLY);
    } else {
        holds_end(holds_of(world->sim), key, active->cause);
    }
}

/* A wire that is down takes an address away, unless it is a line or a team has other links. */
static void hold_wire(struct fault_driver *driver, const struct active *active, uint32_t index,
                      bool begins)
{
    struct world *world = driver->world;
    if (index < world->scenario->link_count && world->links[index].team == NULL) {
        hold_address(world, active, &world->scenario->links[index], begins);
    }
}

/* Returns whether the fault keeps all switches of its network off. */
static bool stops_network(const struct scenario_fault *fault)
{
    return fault->target == SCENARIO_FAULT_SWITCH && fault->at_switch.kind == SCENARIO_NETWORK &&
           (fault_has(fault, FAULT_CRASH) ||
            (fault_has(fault, FAULT_REBOOT) && fault->for_ns != QUANTITY_ABSENT));
}

void fault_links_hold(struct fault_driver *driver, const struct active *active, bool begins)
{
    const struct scenario_fault *fault = fault_of(driver, active->item);
    const bool stops = fault_has(fault, FAULT_DOWN) || fault_has(fault, FAULT_HANG);
    for (uint32_t i = 0; stops && i < fault->links.count; i++) {
        hold_wire(driver, active, wire_of(driver, fault->links.items[i]), begins);
    }
    for (uint32_t i = 0; i < fault->cut.count; i++) {
        hold_wire(driver, active, wire_of(driver, fault->cut.items[i]), begins);
    }

    const struct scenario *scenario = driver->world->scenario;
    for (uint32_t i = 0; stops_network(fault) && i < scenario->link_count; i++) {
        if (scenario->links[i].network == fault->network) {
            hold_address(driver->world, active, &scenario->links[i], begins);
        }
    }
}

static void apply_direction(struct fault_driver *driver, uint32_t index, uint32_t direction)
{
    struct link *link = direction_of(driver, index, direction);
    const struct sound_wire sound = sound_wire_of(driver->world->scenario, index, direction);
    struct passive_hold *passive = driver->passive[index][direction];
    struct active *down = effective(driver, link, FAULT_DOWN);
    if (link_is_down(link) != (down != NULL)) {
        link_set_down(link, down != NULL, down != NULL ? down->cause : 0);
        tell_of_carrier(driver->world, index, down != NULL ? down->cause : 0);
    }
    struct active *delay = effective(driver, link, FAULT_DELAY);
    settle(link, &passive[PASSIVE_DELAY], delay);
    link_set_delay(link,
                   sound.delay_ns + (delay != NULL ? value_of(driver, delay, FAULT_DELAY) : 0),
                   delay != NULL ? delay->cause : 0);
    struct active *rate = effective(driver, link, FAULT_RATE);
    settle(link, &passive[PASSIVE_RATE], rate);
    link_set_rate(link,
                  (uint64_t)(rate != NULL ? value_of(driver, rate, FAULT_RATE) : sound.rate_bps),
                  rate != NULL ? rate->cause : 0);
    settle(link, &passive[PASSIVE_JITTER], effective(driver, link, FAULT_JITTER));
    struct active *queue = effective(driver, link, FAULT_QUEUE);
    link_set_queue(
        link, (uint64_t)(queue != NULL ? value_of(driver, queue, FAULT_QUEUE) : sound.queue_bytes),
        queue != NULL ? queue->cause : 0);
}

/* A cable's wire has two names: it is always counted under the one that sends. */
static void find_sender(const struct fault_driver *driver, uint32_t *index, uint32_t *direction)
{
    const struct world *world = driver->world;
    const struct world_link *l = &world->links[*index];
    if (*direction == 0 || l->owns_to) {
        return;
    }
    for (uint32_t i = 0; i < world->scenario->link_count; i++) {
        if (world->links[i].from == l->to) {
            *index = i;
            *direction = 0;
            return;
        }
    }
    SIM_ASSERT(false && "a cable has two ends");
}

/* ---- NICs --------------------------------------------------------------------------------------------------------------------- */

/* A NIC has no directions: whatever the fault's, it is the whole NIC's. */
static struct active *effective_of_nic(const struct fault_driver *driver, uint32_t index,
                                       enum fault_kind kind)
{
    struct active *acts = NULL;
    for (struct active *a = driver->first; a != NULL; a = a->next) {
        const struct scenario_fault *fault = fault_of(driver, a->item);
        bool of_kind = fault->target == SCENARIO_FAULT_LINK && fault_has(fault, kind);
        for (uint32_t i = 0; of_kind && i < fault->links.count; i++) {
            const struct world_link *links = driver->world->links;
            acts = links[wire_of(driver, fault->links.items[i])].nic == links[index].nic ? a : acts;
        }
    }
    return acts;
}

static void apply_nic(struct fault_driver *driver, const struct scenario_fault *fault,
                      uint32_t index)
{
    struct nic *nic = driver->world->links[index].nic;
    if (fault_has(fault, FAULT_HANG)) {
        const struct active *hang = effective_of_nic(driver, index, FAULT_HANG);
        nic_set_hung(nic, hang != NULL, hang != NULL ? hang->cause : 0);
    }
    const struct active *ring = effective_of_nic(driver, index, FAULT_RING);
    const struct active *stall = effective_of_nic(driver, index, FAULT_STALL);
    if (fault_has(fault, FAULT_RING) || fault_has(fault, FAULT_STALL)) {
        int64_t places = ring != NULL ? value_of(driver, ring, FAULT_RING) : NIC_RING_FRAMES;
        uint64_t cause = stall != NULL ? stall->cause : ring != NULL ? ring->cause : 0;
        nic_set_stalled(nic, stall != NULL, cause);
        nic_set_ring(nic, (uint32_t)places, cause);
    }
}

/* ---- what the driver calls ---------------------------------------------------------------------------------------------------- */

void fault_links_apply(struct fault_driver *driver, const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < fault->links.count; i++) {
        for (uint32_t d = 0; d < FAULT_DIRECTIONS; d++) {
            uint32_t index = wire_of(driver, fault->links.items[i]), direction = d;
            if (covers(fault, d)) {
                find_sender(driver, &index, &direction);
                apply_direction(driver, index, direction);
            }
        }
    }
    for (uint32_t i = 0; i < fault->cut.count; i++) {
        for (uint32_t d = 0; d < FAULT_DIRECTIONS; d++) {
            apply_direction(driver, wire_of(driver, fault->cut.items[i]), d);
        }
    }
}

void fault_links_change(struct fault_driver *driver, struct active *active, bool begins)
{
    const struct scenario_fault *fault = fault_of(driver, active->item);
    for (uint32_t i = 0; i < fault->links.count; i++) {
        uint32_t index = wire_of(driver, fault->links.items[i]);
        for (uint32_t d = 0; d < FAULT_DIRECTIONS; d++) {
            if (covers(fault, d)) {
                change_settings(driver, active, begins, direction_of(driver, index, d));
            }
        }
        apply_nic(driver, fault, index);
        if (begins && fault_has(fault, FAULT_RESET)) {
            nic_reset(driver->world->links[index].nic, active->cause);
        }
    }
    if (active->trigger == NULL) {
        fault_links_apply(driver, fault);
    }
}

void fault_links_settle(struct fault_driver *driver)
{
    for (uint32_t i = 0; i < scenario_wire_count(driver->world->scenario); i++) {
        for (uint32_t d = 0; d < FAULT_DIRECTIONS; d++) {
            for (uint32_t k = 0; k < PASSIVE_KINDS; k++) {
                struct passive_hold *hold = &driver->passive[i][d][k];
                if (hold->active != NULL) {
                    settle(direction_of(driver, i, d), hold, hold->active);
                }
            }
        }
    }
}

#include "language/rules/timeline_rules.h"

#include <stdlib.h>
#include <string.h>

#include "language/accepted_caveats.h"
#include "language/expression/expression.h"
#include "language/loader.h"
#include "language/rules/cluster_networks.h"
#include "language/rules/expect_rules.h"
#include "language/rules/policy_rules.h"
#include "language/rules/segment_rules.h"
#include "language/rules/sweep_rules.h"
#include "language/rules/trigger_rules.h"
#include "language/schema.h"
#include "language/timeline/action.h"
#include "language/timeline/item.h"
#include "language/timeline/recovery_plan.h"
#include "language/timeline/timeline_expand.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"
#include "vm/guest/guest.h"

bool nics_include(const struct scenario_indices *nics, uint32_t network)
{
    for (uint32_t i = 0; i < nics->count; i++) {
        if (nics->items[i] == network) {
            return true;
        }
    }
    return false;
}

/* Whether all its names were found. Where one was not, what would be said of the list is guesswork. */
bool nics_are_known(const struct scenario_indices *nics)
{
    return !nics_include(nics, SIM_NONE);
}

/* ---- migrations ---------------------------------------------------------------------------------------------------- */

bool timeline_may_relocate(const struct scenario *scenario, uint32_t vm, sim_time by)
{
    bool may = scenario->vms[vm].cluster != SIM_NONE;
    for (uint32_t i = 0; i < scenario->item_count && !may; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        const bool is_subject = item->kind == SCENARIO_RECOVER
                                    ? recovery_has_replica(scenario, vm)
                                    : action_of(item)->relocated_vm != NULL &&
                                          action_of(item)->relocated_vm(item) == vm;
        may = is_subject && (item->trigger != SCENARIO_AT || item->at_ns <= by);
    }
    return may;
}

/* Whether the first migration of a VM leads to where it is. Later ones are not judged: what came of the first is not known here. */
static void check_first_migrations(struct scenario *scenario, struct diagnostics *diagnostics)
{
    uint32_t *first = arena_alloc(&scenario->arena, scenario->vm_count * sizeof(*first));
    bool *unclear = arena_alloc(&scenario->arena, scenario->vm_count * sizeof(*unclear));
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        first[i] = SIM_NONE;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (!scenario_action_moves_one(item->kind) || item->action.migrate.vm == SIM_NONE) {
            continue;
        }
        uint32_t vm = item->action.migrate.vm;
        if (item->trigger != SCENARIO_AT || item->at_ns == QUANTITY_ABSENT) {
            unclear[vm] = true;
        } else if (first[vm] == SIM_NONE || item->at_ns < scenario->timeline[first[vm]].at_ns) {
            first[vm] = i;
        }
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (first[i] == SIM_NONE || unclear[i]) {
            continue;
        }
        const struct scenario_migrate *migrate = &scenario->timeline[first[i]].action.migrate;
        if (migrate->to != SIM_NONE && migrate->to == scenario->vms[i].node &&
            !timeline_may_relocate(scenario, i, scenario->timeline[first[i]].at_ns)) {
            diagnostics_error(diagnostics, loader_place(migrate->source, "to"),
                              "'%s' is on '%s' already", scenario->vms[i].name,
                              scenario->nodes[migrate->to].name);
        }
    }
}

/* ---- ports --------------------------------------------------------------------------------------------------------- */

/* A port of a machine that the timeline opens: a bulk receiver and a server cannot both have it. */
struct opened_port {
    struct scenario_part machine;
    int64_t port;
    bool bulk;
    uint32_t item;
};

static int opened_port_compare(const void *a, const void *b)
{
    const struct opened_port *x = a, *y = b;
    if (x->machine.kind != y->machine.kind) {
        return x->machine.kind < y->machine.kind ? -1 : 1;
    }
    if (x->machine.index != y->machine.index) {
        return x->machine.index < y->machine.index ? -1 : 1;
    }
    if (x->port != y->port) {
        return x->port < y->port ? -1 : 1;
    }
    return x->item < y->item ? -1 : x->item > y->item;
}

/* A port that only a request or a video names is served too, without work. */
static void serve(struct scenario *scenario, const struct yaml_node *source,
                  struct scenario_part machine, int64_t port, struct diagnostics *diagnostics)
{
    if (machine.kind != SCENARIO_VM || port == QUANTITY_ABSENT ||
        scenario->vms[machine.index].guest.machine == SCENARIO_PC) {
        return;
    }
    struct scenario_guest *guest = &scenario->vms[machine.index].guest;
    bool served = guest->service_count > GUEST_SERVICES_MAX; /* reported where they stand */
    for (uint32_t j = 0; j < guest->service_count; j++) {
        served = served || guest->services[j].port == port;
    }
    if (served) {
        return;
    }
    if (guest->service_count == GUEST_SERVICES_MAX) {
        diagnostics_error(diagnostics, loader_place(source, "port"),
                          "'%s' serves %u other ports already, and cannot serve more",
                          scenario->vms[machine.index].name, GUEST_SERVICES_MAX);
        return;
    }
    struct scenario_service *services =
        arena_alloc(&scenario->arena, (guest->service_count + 1) * sizeof(*services));
    if (guest->service_count > 0) {
        memcpy(services, guest->services, guest->service_count * sizeof(*services));
    }
    services[guest->service_count++] = (struct scenario_service){.source = source, .port = port};
    guest->services = services;
}

static void serve_requests(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->kind == SCENARIO_REQUEST) {
            const struct scenario_request *request = &item->action.request;
            serve(scenario, request->source, request->to, request->port, diagnostics);
        } else if (item->kind == SCENARIO_VIDEO) {
            const struct scenario_video *video = &item->action.video;
            serve(scenario, video->source, video->from, video->port, diagnostics);
        }
    }
}

#define BULK_PORT_FIRST 5001
#define PORT_LAST       65535

/* Bulk transfers that name no port get the first ones that are free at their receiver, in the order of the timeline. Those stand first
 * among the ports of each machine, which are sorted. */
static void choose_ports(struct scenario *scenario, struct opened_port *ports, uint32_t count,
                         struct diagnostics *diagnostics)
{
    int64_t next = BULK_PORT_FIRST;
    for (uint32_t i = 0, taken = 0; i < count; i++) {
        bool same = i > 0 && ports[i].machine.kind == ports[i - 1].machine.kind &&
                    ports[i].machine.index == ports[i - 1].machine.index;
        if (!same) {
            next = BULK_PORT_FIRST;
            taken = i;
        }
        if (ports[i].port != QUANTITY_ABSENT) {
            continue;
        }
        while (taken < count && ports[taken].machine.kind == ports[i].machine.kind &&
               ports[taken].machine.index == ports[i].machine.index && ports[taken].port <= next) {
            next += ports[taken].port == next;
            taken++;
        }
        struct scenario_item *item = &scenario->timeline[ports[i].item];
        if (next > PORT_LAST) {
            diagnostics_error(diagnostics, item->source->place,
                              "no TCP port is left at '%s' for this",
                              scenario_part_name(scenario, ports[i].machine));
            return;
        }
        item->action.bulk.port = next++;
    }
}

static void check_ports(struct scenario *scenario, struct diagnostics *diagnostics)
{
    struct opened_port *ports =
        arena_alloc(&scenario->arena, scenario->item_count * sizeof(*ports));
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->kind == SCENARIO_REQUEST) {
            ports[count++] =
                (struct opened_port){item->action.request.to, item->action.request.port, false, i};
        } else if (item->kind == SCENARIO_VIDEO) {
            ports[count++] =
                (struct opened_port){item->action.video.from, item->action.video.port, false, i};
        } else if (item->kind == SCENARIO_BULK) {
            ports[count++] =
                (struct opened_port){item->action.bulk.to, item->action.bulk.port, true, i};
        }
    }
    if (count > 0) {
        qsort(ports, count, sizeof(*ports), opened_port_compare);
        choose_ports(scenario, ports, count, diagnostics);
    }
    for (uint32_t i = 1; i < count; i++) {
        const struct opened_port *a = &ports[i - 1], *b = &ports[i];
        if (a->machine.kind == b->machine.kind && a->machine.index == b->machine.index &&
            a->port == b->port && a->bulk != b->bulk && a->machine.kind != SCENARIO_NO_PART &&
            a->port != QUANTITY_ABSENT) {
            diagnostics_error(
                diagnostics, scenario->timeline[b->item].source->place,
                "port %d of '%s' serves '%s' already; give one of them another 'port'",
                (int)a->port, scenario_part_name(scenario, a->machine),
                scenario->timeline[a->item].name);
        }
    }
}

/* ---- items --------------------------------------------------------------------------------------------------------- */

static bool is_of(const struct scenario *scenario, const struct scenario_item *item,
                  struct scenario_part part)
{
    return part.kind == SCENARIO_ACTION &&
           strcmp(scenario->timeline[part.index].given, item->given) == 0;
}

static void check_waits_for_itself(const struct scenario *scenario,
                                   const struct scenario_item *item,
                                   struct diagnostics *diagnostics)
{
    bool waits = false;
    const struct expression *when = item->when;
    for (uint32_t i = 0; when != NULL && i < when->reference_count; i++) {
        waits = waits || is_of(scenario, item, when->references[i].part);
    }
    for (uint32_t i = 0; when != NULL && i < when->quantifier_count; i++) {
        for (uint32_t j = 0; j < when->quantifiers[i].part_count; j++) {
            waits = waits || is_of(scenario, item, when->quantifiers[i].parts[j]);
        }
    }
    if (waits) {
        diagnostics_error(diagnostics, when->place, "'%s' waits for itself", item->given);
    }
}

/* ---- end ------------------------------------------------------------------------------------------ */

static void check_end(const struct scenario_end *end, struct diagnostics *diagnostics)
{
    if (end->kind == SCENARIO_END_AT && end->at_most_ns != QUANTITY_ABSENT) {
        diagnostics_error(
            diagnostics, loader_place(end->source, "at-most"),
            "'at-most' cannot be combined with 'at'; it limits 'when' and 'after-last'");
    }
}

static void decide_networks_of_moves(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        struct scenario_item *item = &scenario->timeline[i];
        uint32_t node =
            item->of_drain ? scenario->timeline[item->drain].action.drain.node : SIM_NONE;
        if (node != SIM_NONE && item->action.migrate.over.count == 0) {
            item->action.migrate.over =
                migration_networks_of(scenario, item->action.migrate.vm, node);
        }
    }
}

/* Refuses to roll back a guest that may hold resources, which it would not report again. */
static void check_rollback(const struct scenario *scenario, const struct scenario_item *item,
                           struct diagnostics *diagnostics)
{
    if (item->kind != SCENARIO_APPLY_SNAPSHOT || scenario->resource_count == 0) {
        return;
    }
    uint32_t vm = item_named_vm(item);
    if (vm != SIM_NONE && scenario->vms[vm].guest.machine == SCENARIO_PC) {
        diagnostics_error(diagnostics, loader_place(item->source, "apply-snapshot"),
                          "a snapshot does not record which `resources` '%s' holds",
                          scenario->vms[vm].name);
    }
}

static void check_outcome(const struct scenario_item *item, struct diagnostics *diagnostics)
{
    const bool is_optional_fault = item->outcome == STATED_ANY && item->kind == SCENARIO_FAULT &&
                                   item->trigger == SCENARIO_CALL;
    if (item->outcome != STATED_NOTHING && !item_is_order(item) && !is_optional_fault) {
        diagnostics_error(diagnostics, loader_place(item->source, "outcome"),
                          "only an order has an 'outcome', and '%s' is not an order",
                          action_of(item)->word);
    }
}

static void check_title(const struct scenario_item *item, struct diagnostics *diagnostics)
{
    if (item->title == NULL) {
        return;
    }
    const struct source_place place = loader_place(item->source, "title");
    if (action_of(item)->subject == NULL && item->kind != SCENARIO_POWER) {
        diagnostics_error(diagnostics, place,
                          "'%s' has no 'title', because the report has its own words for it",
                          action_of(item)->word);
    } else if (item->title[0] == '\0') {
        diagnostics_error(diagnostics, place, "the 'title' is empty");
    }
}

void timeline_rules_apply(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        struct scenario_item *item = &scenario->timeline[i];
        if (item->repetition == 1) {
            if (action_of(item)->check != NULL) {
                action_of(item)->check(scenario, item, diagnostics);
            }
            if (item->trigger == SCENARIO_CALL) {
                trigger_check_call(scenario, &item->call, diagnostics);
            }
            output_pattern_check(scenario, &item->output, diagnostics);
            segment_rules_check(scenario, item, diagnostics);
            check_rollback(scenario, item, diagnostics);
            check_outcome(item, diagnostics);
            check_title(item, diagnostics);
            check_waits_for_itself(scenario, item, diagnostics);
        }
    }
    decide_networks_of_moves(scenario);
    sweep_point_check(scenario, diagnostics);
    policy_rules_apply(scenario, diagnostics);
    timeline_expand_decided(scenario);
    check_first_migrations(scenario, diagnostics);
    serve_requests(scenario, diagnostics);
    check_ports(scenario, diagnostics);
    accepted_caveats_check(scenario, diagnostics);
    check_end(&scenario->end, diagnostics);
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        expect_rules_apply(scenario, &scenario->expect[i], diagnostics);
    }
}

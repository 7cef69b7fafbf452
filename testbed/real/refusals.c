/* testbed/real/refusals.c - checks before the run for features that real processes do not
 * support, and names them. */
#include "cluster/replica/replica.h"
#include "language/hosts/scenario_networks.h"
#include "language/scale/scale.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/timeline/scenario_timeline.h"
#include "language/user_services.h"
#include "language/vms/scenario_vms.h"
#include "testbed/real/plan.h"

#include <stdarg.h>
#include <stdio.h>

struct refusal {
    const struct scenario *scenario;
    char *why;
    size_t capacity;
    bool is_said;
};

/* Writes a refusal if `applies` is true. Only the first refusal is kept. */
__attribute__((format(printf, 4, 5))) static void refuse_if(struct refusal *refusal, bool applies,
                                                            const struct yaml_node *source,
                                                            const char *format, ...)
{
    char what[256];
    va_list arguments;
    if (!applies || refusal->is_said) {
        return;
    }
    va_start(arguments, format);
    (void)vsnprintf(what, sizeof what, format, arguments);
    va_end(arguments);
    refusal->is_said = true;
    if (source != NULL && source->place.source == refusal->scenario->source->place.source) {
        (void)snprintf(refusal->why, refusal->capacity, "%s:%u: --real cannot run %s",
                       refusal->scenario->file, source->place.line, what);
    } else {
        (void)snprintf(refusal->why, refusal->capacity, "%s: --real cannot run %s",
                       refusal->scenario->file, what);
    }
}

static void check_networks(struct refusal *refusal)
{
    const struct scenario *scenario = refusal->scenario;
    refuse_if(refusal, scenario->line_count > 0, NULL, "`lines` between networks");
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_network *n = &scenario->networks[i];
        const char *what = NULL;
        if (scenario_team_size(&n->team) > 1) {
            what = "team";
        } else if (n->switches > 1) {
            what = "switches";
        } else if (n->qos.source != NULL) {
            what = "qos";
        } else if (n->framing == SCENARIO_PPP) {
            what = "framing";
        }
        refuse_if(refusal, scenario_is_fabric(n), n->source, "the fabric '%s'", n->name);
        refuse_if(refusal, what != NULL, n->source, "the `%s` of '%s'", what, n->name);
    }
}

static void check_host(struct refusal *refusal, const char *name, const struct scenario_tcp *tcp,
                       const struct scenario_clock *clock)
{
    refuse_if(refusal, tcp->source != NULL, tcp->source, "the `tcp` of '%s': it has the kernel's",
              name);
    refuse_if(refusal, clock != NULL && (clock->offset_ns != 0 || clock->drift_ppb != 0),
              clock != NULL ? clock->source : NULL, "the `clock` of '%s': it has the host's", name);
}

static void check_machines(struct refusal *refusal)
{
    const struct scenario *s = refusal->scenario;
    refuse_if(refusal, s->thresholds.source != NULL, s->thresholds.source, "`thresholds`");
    for (uint32_t i = 0; i < s->software_count; i++) {
        refuse_if(refusal, true, s->software[i].source,
                  "the software '%s'; the command `node` runs it on real hosts",
                  s->software[i].service);
    }
    refuse_if(refusal, s->node_count + s->client_count + s->controller_count > PLAN_MACHINES_MAX,
              NULL, "more than %u nodes, clients and controllers", PLAN_MACHINES_MAX);

    for (uint32_t i = 0; i < s->node_count; i++) {
        check_host(refusal, s->nodes[i].name, &s->nodes[i].tcp, &s->nodes[i].clock);
        refuse_if(refusal, s->nodes[i].copy_depth > 0, s->nodes[i].source,
                  "the `copy-depth` of '%s'", s->nodes[i].name);
    }

    for (uint32_t i = 0; i < s->client_count; i++) {
        const struct scenario_client *client = &s->clients[i];
        check_host(refusal, client->name, &client->tcp, &client->clock);
        refuse_if(refusal, client->vlan > 0, client->source, "the `vlan` of '%s'", client->name);
    }

    for (uint32_t i = 0; i < s->san_count; i++) {
        const struct scenario_san *san = &s->sans[i];
        check_host(refusal, san->name, &san->tcp, NULL);
        refuse_if(refusal, san->controllers > 1, san->source, "the two `controllers` of '%s'",
                  san->name);
        refuse_if(refusal, !san->keeps_reservations, san->source,
                  "'%s', an array that loses its reservations", san->name);
    }

    for (uint32_t i = 0; i < s->disk_count; i++) {
        refuse_if(refusal, s->disks[i]->is_pooled, s->disks[i]->source, "the pool that '%s' is in",
                  s->disks[i]->name);
        refuse_if(refusal, s->disks[i]->space_bytes != QUANTITY_ABSENT, s->disks[i]->source,
                  "the limited `space` of '%s'", s->disks[i]->name);
    }
}

static void check_vm(struct refusal *refusal, const struct scenario_vm *vm)
{
    refuse_if(refusal, vm->guest.image != NULL, vm->source, "the `image` of '%s'", vm->name);
    refuse_if(refusal, vm->qos.source != NULL, vm->source, "the `qos` of '%s'", vm->name);
    refuse_if(refusal, vm->replica.site_count > 0 && vm->replica.first_copy.by == REPLICA_BY_MEDIA,
              vm->source, "the first copy of '%s' on media", vm->name);
}

/* Returns whether a real run supports this fault kind on the fault's target. */
static bool is_real(const struct scenario_fault *fault, enum fault_kind kind)
{
    switch (fault->target) {
    case SCENARIO_FAULT_LINK:
        return kind == FAULT_DOWN || kind == FAULT_FLAP || kind == FAULT_LOSS ||
               kind == FAULT_RATE || kind == FAULT_QUEUE;
    case SCENARIO_FAULT_PAIR:
        return kind == FAULT_PARTITION || kind == FAULT_LOSS;
    case SCENARIO_FAULT_SWITCH:
        return kind == FAULT_CRASH || (kind == FAULT_REBOOT && fault->for_ns != QUANTITY_ABSENT);
    case SCENARIO_FAULT_MACHINE:
        return kind == FAULT_CRASH || kind == FAULT_REBOOT || kind == FAULT_FREEZE ||
               kind == FAULT_SERVICE_CRASH;
    default:
        return false;
    }
}

static void check_fault(struct refusal *refusal, const struct scenario_item *item)
{
    const struct scenario_fault *fault = &item->action.fault;
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        refuse_if(refusal,
                  fault->value[kind] != QUANTITY_ABSENT && !is_real(fault, (enum fault_kind)kind),
                  item->source, "the fault `%s`%s of '%s'", fault_table[kind].key->name,
                  fault->target == SCENARIO_FAULT_SWITCH ? " at the switch" : "", item->given);
    }
    refuse_if(refusal,
              fault->nth != QUANTITY_ABSENT || fault->frames != NULL ||
                  fault->every_kth != QUANTITY_ABSENT || fault->probability_ppb != QUANTITY_ABSENT,
              item->source, "'%s', a fault that picks single frames", item->given);
}

static void check_item(struct refusal *refusal, const struct scenario_item *item)
{
    refuse_if(refusal, action_of(item)->is_only_simulated, item->source, "the action `%s` of '%s'",
              action_of(item)->word, item->given);
    refuse_if(refusal, item->trigger == SCENARIO_SEGMENT, item->source, "the `segment` of '%s'",
              item->given);
    refuse_if(refusal, item->trigger == SCENARIO_CALL, item->source, "the `call` of '%s'",
              item->given);
    if (item->kind == SCENARIO_FAULT) {
        check_fault(refusal, item);
    } else if (item->kind == SCENARIO_PING) {
        refuse_if(refusal, item->action.ping.from.kind == SCENARIO_VM, item->source,
                  "'%s', a `ping` from a VM", item->given);
        refuse_if(refusal, item->action.ping.every_ns < SIM_MS, item->source,
                  "'%s', a `ping` more often than every 1ms", item->given);
    }
}

bool real_accepts(const struct scenario *scenario, char *why, size_t capacity)
{
    struct refusal refusal = {scenario, why, capacity, false};
    why[0] = 0;
    refuse_if(&refusal, scale_of(scenario) > 1, NULL, "a scaled scenario");
    refuse_if(&refusal, scenario->sweep.source != NULL, scenario->sweep.source, "a `sweep`");
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        check_item(&refusal, &scenario->timeline[i]);
    }
    for (uint32_t i = 0; i < scenario->expect_count; i++) {
        refuse_if(&refusal, scenario->expect[i].probe != NULL, scenario->expect[i].source,
                  "the expectation `reaches`");
    }
    check_networks(&refusal);
    check_machines(&refusal);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        check_vm(&refusal, &scenario->vms[i]);
    }
    return !refusal.is_said;
}

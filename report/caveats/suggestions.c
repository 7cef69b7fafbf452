#include "report/caveats/suggestions.h"

#include "checks/judge/values.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/uncovered.h"
#include "language/vms/scenario_vms.h"

static const struct kind {
    uint32_t harms;
    enum caveat_kind caveat;
    const char *words;
    /* `substitute` is used if `property` has no value for some VM. */
    const char *property, *substitute;
    const char *requirement; /* The comparison to suggest, or NULL for a time limit. */
} kinds[SUGGESTIONS_MAX] = {
    {VM_LOST_WRITES, CAVEAT_DATA_LOSS, "lost writes", "replica.lost", NULL, NULL},
    {VM_LOST_RECORDS, CAVEAT_DATA_LOSS, "missing records", "ledger.missing", NULL, "== 0"},
    {VM_DAMAGED_RECORDS, CAVEAT_DATA_LOSS, "damaged records", "ledger.damaged", NULL, "== 0"},
    {VM_AWAY, CAVEAT_OUTAGE, "downtime", "away", "longest-pause", NULL},
    {VM_QUICK_RESTART, CAVEAT_OUTAGE, "restart", "restarts", NULL, "== 0"},
    {VM_FAILED_REQUESTS, CAVEAT_DISK_ERRORS, "failed disk requests", "io.failed", NULL, "== 0"},
    {VM_STALL, CAVEAT_DISK_STALL, "disk stalls", "io.longest-stall", NULL, NULL},
};

/* Returns a numeric property of a VM, or -1 if it has no value. */
static int64_t value_of(const struct uncovered *s, uint32_t vm, const char *property)
{
    const struct expression_value value =
        value_named(s->run->judge, (struct scenario_part){SCENARIO_VM, vm}, property);
    return value.known ? value.number : -1;
}

static uint32_t open_harms(const struct uncovered *s, uint32_t vm)
{
    const struct lack_record own = lack_record_of(&s->open, (struct lack_subject){SUBJECT_VM, vm});
    uint32_t harms = 0;
    for (uint32_t i = 0; i < own.count; i++) {
        harms |= uncovered_harm_of(&own.items[i]);
    }
    return harms;
}

/* Returns a comparison with a round limit that the time `ns` violates. */
static const char *limit_below(sim_time ns)
{
    if (ns >= 10 * SIM_S) {
        return ns >= 60 * SIM_S ? "< 30s" : "< 5s";
    }
    return ns >= SIM_S ? "< 1s" : "== 0s";
}

static const char *property_of(const struct uncovered *s, const struct kind *kind)
{
    for (uint32_t vm = 0; kind->substitute != NULL && vm < s->run->scenario->vm_count; vm++) {
        if (value_of(s, vm, kind->property) < 0) {
            return kind->substitute;
        }
    }
    return kind->property;
}

/* Adds a suggested condition for one kind of harm, if any VM has that harm uncovered. */
static void offer(const struct uncovered *s, const struct kind *kind, struct suggestions *out)
{
    const struct scenario *scenario = s->run->scenario;
    const struct scenario_vm *worst = NULL;
    const char *property = property_of(s, kind);
    char figure[REPORT_FIGURE_BYTES];
    uint32_t count = 0;
    int64_t most = 0;

    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const uint32_t harms = open_harms(s, vm) & kind->harms;
        const enum caveat_kind caveat =
            (harms & VM_STILL_DOWN) != 0 ? CAVEAT_STILL_DOWN : kind->caveat;
        const bool is_open =
            harms != 0 && !caveat_is_accepted(scenario, caveat, scenario->vms[vm].name);
        const int64_t value = is_open ? value_of(s, vm, property) : 0;
        count += value > 0;
        if (value > most) {
            most = value;
            worst = &scenario->vms[vm];
        }
    }
    if (worst == NULL) {
        return;
    }

    report_add(&out->sentence, "%s the %s of %s",
               out->count == 0 ? "no expectation asks about" : " or", kind->words,
               count == 1 ? worst->label.shown : report_plural(count, "VM", "VMs", figure));
    struct report_text *condition = &out->conditions[out->count++];
    const char *requirement = kind->requirement != NULL ? kind->requirement : limit_below(most);
    /* A pattern for lost writes could never hold: VMs that do not fail over have no value. */
    if (count == 1 || kind->harms == VM_LOST_WRITES) {
        report_add(condition, "%s.%s %s", worst->name, property, requirement);
    } else {
        report_add(condition, "each(vms/*.%s %s)", property, requirement);
    }
}

void suggestions_find(const struct uncovered *uncovered, struct suggestions *out)
{
    for (const struct kind *kind = kinds; kind < kinds + SUGGESTIONS_MAX; kind++) {
        offer(uncovered, kind, out);
    }
    if (out->count > 0) {
        report_add(&out->sentence, "; to ask, add under `expect`:");
    }
}

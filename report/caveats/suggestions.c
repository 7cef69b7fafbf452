#include "report/caveats/suggestions.h"

#include "checks/judge/expectations/open_values.h"
#include "checks/judge/values.h"
#include "checks/service/vm_totals.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/caveats/differences.h"
#include "checks/verdict/caveats/limit_questions.h"
#include "language/property_table.h"
#include "language/vms/scenario_vms.h"
#include "report/caveats/report_caveats.h"
#include "sim/basics.h"

static const struct kind {
    uint32_t harms;
    enum caveat_kind caveat;
    const char *words;
    /* `substitute` is used if `property` has no value for some VM. */
    const char *property, *substitute;
    bool is_count; /* The property is a count, and not a time. */
} kinds[SUGGESTIONS_MAX] = {
    {VM_LOST_WRITES, CAVEAT_DATA_LOSS, "lost writes", "replica.lost", NULL, false},
    {VM_LOST_RECORDS, CAVEAT_DATA_LOSS, "missing records", "ledger.missing", NULL, true},
    {VM_DAMAGED_RECORDS, CAVEAT_DATA_LOSS, "damaged records", "ledger.damaged", NULL, true},
    {VM_AWAY, CAVEAT_OUTAGE, "downtime", "away", "longest-pause", false},
    {VM_QUICK_RESTART, CAVEAT_OUTAGE, "restart", "restarts", NULL, true},
    {VM_FAILED_REQUESTS, CAVEAT_DISK_ERRORS, "failed disk requests", "io.failed", NULL, true},
    {VM_STALL, CAVEAT_DISK_STALL, "disk stalls", "io.longest-stall", NULL, false},
};

/* Returns a numeric property of a VM, or -1 if it has no value. */
static int64_t value_of(const struct uncovered *uncovered, uint32_t vm, const char *property)
{
    const struct expression_value value =
        value_named(uncovered->run->judge, (struct scenario_part){SCENARIO_VM, vm}, property);
    return value.known ? value.number : -1;
}

static uint32_t open_harms(const struct uncovered *uncovered, uint32_t vm)
{
    const struct lack_record own =
        lack_record_of(&uncovered->open, (struct lack_subject){SUBJECT_VM, vm});
    uint32_t harms = 0;
    for (uint32_t i = 0; i < own.count; i++) {
        harms |= uncovered_harm_of(&own.items[i]);
    }
    return harms;
}

void suggestions_add_time_limit(struct report_text *text, sim_time least_ns)
{
    static const int steps[] = {1, 2, 3, 5, 10, 15, 20, 30, 45};
    static const struct {
        sim_time ns;
        const char *word;
    } units[] = {{SIM_S, "s"}, {SIM_MINUTE, "min"}};
    for (size_t unit = 0; unit < ARRAY_LENGTH(units); unit++) {
        for (size_t i = 0; i < ARRAY_LENGTH(steps); i++) {
            if (steps[i] * units[unit].ns >= least_ns) {
                report_add(text, "< %d%s", steps[i], units[unit].word);
                return;
            }
        }
    }
    report_add(text, "< %lldh", (long long)(least_ns / SIM_HOUR) + 1);
}

static const char *property_of(const struct uncovered *uncovered, const struct kind *kind)
{
    for (uint32_t vm = 0; kind->substitute != NULL && vm < uncovered->run->scenario->vm_count;
         vm++) {
        if (value_of(uncovered, vm, kind->property) < 0) {
            return kind->substitute;
        }
    }
    return kind->property;
}

/* Returns the worst case of a property for one VM, or for all if `only` is NULL. Adds the caveats that
 * no limit on it would avoid to `unavoidable`. */
static int64_t worst_case_of(const struct uncovered *uncovered, const struct scenario_vm *only,
                             const char *property, struct verdict_list *unavoidable)
{
    const struct run_evidence *run = uncovered->run;
    struct covers covers = {.items = checked_calloc(run->scenario->vm_count, sizeof *covers.items)};
    int64_t worst = 0;
    for (uint32_t vm = 0; vm < run->scenario->vm_count; vm++) {
        if (only == NULL || only == &run->scenario->vms[vm]) {
            const struct scenario_part part = {SCENARIO_VM, vm};
            const struct limit limit = {
                .uncovered = uncovered,
                .scenario = run->scenario,
                .judge = run->judge,
                .cover.part = part,
                .cover.property = property_find(property_class(run->scenario, part), property),
                .value = value_of(uncovered, vm, property),
                .vm = vm};
            covers.items[covers.count++] = limit.cover;
            worst = max_i64(worst, limit_worst_case(&limit).value);
        }
    }
    worst = max_i64(worst, differences_worst_value(uncovered, &covers, unavoidable));
    covers_close(&covers);
    return worst;
}

/* Adds a suggested condition for one kind of harm, if any VM has that harm uncovered. */
static void add_suggestion(const struct uncovered *uncovered, const struct kind *kind,
                           struct suggestions *out, struct verdict_list *unavoidable)
{
    const struct scenario *scenario = uncovered->run->scenario;
    const struct scenario_vm *worst = NULL;
    const char *property = property_of(uncovered, kind);
    char figure[REPORT_FIGURE_BYTES];
    uint32_t count = 0;
    int64_t most = 0;
    int64_t most_of_all = 0;
    bool are_all_final = true;

    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        const struct scenario_part part = {SCENARIO_VM, vm};
        const bool is_final = !open_value_is_growing(
            uncovered->run->judge, part, property_find(property_class(scenario, part), property));
        const bool is_open = is_final && (open_harms(uncovered, vm) & kind->harms) != 0 &&
                             !caveat_is_accepted(scenario, kind->caveat, scenario->vms[vm].name);
        const int64_t value = is_open ? value_of(uncovered, vm, property) : 0;
        most_of_all = max_i64(most_of_all, value_of(uncovered, vm, property));
        are_all_final &= is_final;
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

    /* A pattern for lost writes could never hold: VMs that do not fail over have no value. */
    const bool is_pattern = count > 1 && are_all_final && kind->harms != VM_LOST_WRITES;
    const int64_t value = is_pattern ? most_of_all : most;
    const int64_t worst_case =
        worst_case_of(uncovered, is_pattern ? NULL : worst, property, unavoidable);
    report_add(condition, "%s.%s ", is_pattern ? "each(vms/*" : worst->name, property);
    if (kind->is_count) {
        report_add(condition, "<= %lld", (long long)max_i64(value, worst_case));
    } else {
        suggestions_add_time_limit(condition, max_i64(value + (value / 4), worst_case + 1));
    }
    report_add(condition, "%s", is_pattern ? ")" : "");
}

void suggestions_find(const struct uncovered *uncovered, struct suggestions *out)
{
    struct verdict_list unavoidable = {0};
    const struct vm_total down = vm_total_of(&uncovered->open, TOTAL_STILL_DOWN);
    if (down.count > 0) {
        vm_total_add(&out->sentence, uncovered->run->scenario, &down);
        report_add(&out->sentence, ", which no limit can allow; besides, ");
    }
    for (const struct kind *kind = kinds; kind < kinds + SUGGESTIONS_MAX; kind++) {
        add_suggestion(uncovered, kind, out, &unavoidable);
    }
    if (out->count > 0) {
        report_add(&out->sentence, "; to keep that from getting worse, add ");
        caveats_weigh(&unavoidable, uncovered->run->scenario, false);
        if (caveats_next(&unavoidable, NULL) != NULL) {
            report_add(&out->sentence, "`%s`, because a real cluster may do worse, and ",
                       report_caveats_acceptance(&unavoidable).bytes);
        }
        report_add(&out->sentence, "under `expect`:");
    }
    verdict_list_close(&unavoidable);
}

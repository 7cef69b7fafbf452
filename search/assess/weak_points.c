#include "search/assess/weak_points.h"

#include "base/calendar.h"
#include "base/report_text.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/part_labels.h"
#include "language/state.h"
#include "language/storage/backup_jobs.h"
#include "language/vms/scenario_vms.h"
#include "search/assess/events.h"
#include "search/assess/findings.h"
#include "search/assess/remedies.h"
#include "search/assess/words.h"
#include "search/validate/validation.h"
#include "sim/basics.h"

#include <ctype.h>
#include <string.h>
#include <zlib.h>

#define DAY_MINUTES (24 * 60)
/* A night that a backup prolongs by less is no finding. */
#define NOTABLE_DELAY_NS (60 * SIM_S)
/* With monthly assessments, this leaves at least a month to act. */
#define DUE_DAYS_MAX 62

void weak_points_ask(struct assessment *a)
{
    const struct scenario *scenario = a->base->scenario;
    bool has_pool = false;
    bool has_mixed_processors = false;
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        const struct scenario_parts nodes = scenario->clusters[i].nodes;
        has_pool |= scenario->clusters[i].pool.source != NULL;
        for (uint32_t k = 1; k < nodes.count; k++) {
            has_mixed_processors |= scenario->nodes[nodes.items[k].index].cpu !=
                                    scenario->nodes[nodes.items[0].index].cpu;
        }
    }

    const bool has_cluster = scenario->cluster_count > 0;
    const struct {
        const char *name;
        bool applies;
    } checks[] = {
        {"network.mtu", has_cluster},
        {"network.choice", has_cluster},
        {"system.clocks", has_cluster},
        {"system.witness", has_cluster && state_is_imported(scenario)},
        {"system.processors", has_mixed_processors},
        {"storage.pool", has_pool},
        {"replica.space", scenario->standby_count > 0},
        {"replica.line", scenario->standby_count > 0},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(checks); i++) {
        if (checks[i].applies) {
            LIST_ADD(a->arena, a->base->asked_checks, checks[i].name);
        }
    }
}

static void propose_pair(struct assessment *a, struct assess_finding *finding,
                         struct assess_event event)
{
    LIST_ADD(a->arena, a->pairs, event);
    event.is_asked = true;
    LIST_ADD(a->arena, a->base->events, event);
    family_list_add_once(a->arena, &finding->families, event.family);
}

/* ---- the checks of `validate` ---- */

/* Proposes to drain a host of these VMs while the only other host with its processor is out. */
static void propose_narrow_drain(struct assessment *a, struct assess_finding *finding)
{
    const struct scenario *scenario = a->base->scenario;
    for (uint32_t i = 0; i < finding->vms.count && finding->families.count == 0; i++) {
        const struct scenario_vm *vm = &scenario->vms[finding->vms.items[i]];
        const struct scenario_node *host = &scenario->nodes[vm->node];
        index_list twins = {};
        for (uint32_t k = 0; k < scenario->node_count; k++) {
            if (k != vm->node && scenario->nodes[k].cluster == host->cluster &&
                scenario->nodes[k].cpu == host->cpu) {
                LIST_ADD(a->arena, twins, k);
            }
        }
        if (vm->running && twins.count == 1) {
            propose_pair(a, finding, event_narrow_drain(a, vm->node, twins.items[0]));
        }
    }
}

static void add_other_check(struct assessment *a, const struct check_result_of *checked,
                            struct scenario_part cluster)
{
    /* Two findings of one check differ in their remedies, whereas their figures drift. */
    const uLong sum =
        crc32(0, (const Bytef *)checked->remedy, (uInt)strcspn(checked->remedy, "0123456789"));
    struct assess_finding *finding = findings_add(
        a, (struct blame){WHY_CHECK, cluster},
        SAY(a, "%s/%s%s%04lx", checked->check, checked->cluster != NULL ? checked->cluster : "",
            checked->cluster != NULL ? "/" : "", sum & 0xFFFF));
    finding->statement = SAY(a, "%.*s", (int)strlen(checked->sentence) - 1, checked->sentence);
    finding->needs_person = checked->is_failure;
    (void)remedy_add(a, finding, checked->remedy);
}

static void add_check(struct assessment *a, const struct check_result_of *checked)
{
    static const enum assess_cause causes[] = {[FINDING_OLDER_PROCESSOR] = WHY_PROCESSOR,
                                               [FINDING_MIGRATION_NETWORK] = WHY_MIGRATION_NETWORK,
                                               [FINDING_NO_REBUILD] = WHY_NO_REBUILD};
    const struct scenario *scenario = a->base->scenario;
    const struct blame blame = {causes[checked->kind],
                                checked->cluster != NULL ? scenario_find(scenario, checked->cluster)
                                                         : (struct scenario_part){}};
    if (checked->kind == FINDING_OTHER) {
        add_other_check(a, checked, blame.part);
        return;
    }

    struct assess_finding *finding = findings_of_cause(a, blame);
    if (finding == NULL) {
        finding = findings_add(a, blame, NULL);
        finding->statement = SAY(a, "%.*s", (int)strlen(checked->sentence) - 1, checked->sentence);
        finding->checked = checked;
        finding->needs_person = true;
        finding->shown_by = checked->kind == FINDING_MIGRATION_NETWORK ? EVENTS_OF(EVENT_PATCH) : 0;
    }
    if (checked->kind == FINDING_OLDER_PROCESSOR) {
        for (uint32_t i = 0; i < checked->parts.count; i++) {
            index_list_add_once(a->arena, &finding->vms,
                                scenario_find(scenario, checked->parts.items[i]).index);
        }
        finding->statement =
            SAY(a, "%s cannot migrate from a newer processor of %s to an older one",
                words_vms(a, finding->vms), part_shown(scenario, blame.part));
        propose_narrow_drain(a, finding);
    }
}

bool weak_point_remains(const struct assess_finding *finding, const struct variant *variant)
{
    for (uint32_t i = 0; i < variant->checked.count; i++) {
        const struct check_result_of *checked = &variant->checked.items[i];
        if (checked->kind == finding->checked->kind &&
            strcmp(checked->cluster, finding->checked->cluster) == 0) {
            return true;
        }
    }
    return variant->has_failed_check;
}

/* ---- suspicions, which only a pair can bear out ---- */

static void propose_halves(struct assessment *a, struct assess_finding *finding, uint32_t cluster)
{
    const uint32_t count = a->base->scenario->clusters[cluster].nodes.count;
    if (count >= 4 && count % 2 == 0) {
        propose_pair(a, finding, event_half_of_hosts(a, cluster, 0));
        propose_pair(a, finding, event_half_of_hosts(a, cluster, count / 2));
    }
}

/* Returns the job that locks most guests, or NULL. Jobs that run daily come first. */
static const struct scenario_backup_job *busiest_job(const struct scenario_cluster *cluster)
{
    const struct scenario_backup_job *best = NULL;
    for (uint32_t i = 0; i < cluster->backup_job_count; i++) {
        const struct scenario_backup_job *job = &cluster->backup_jobs[i];
        const bool is_daily = job->schedule.weekdays.is_all;
        if (best == NULL ||
            (is_daily != best->schedule.weekdays.is_all ? is_daily
                                                        : job->vms.count > best->vms.count)) {
            best = job;
        }
    }
    return best;
}

/* Proposes a patch night that begins with the node of the job's first guest, while that is locked. */
static void propose_busy_patch(struct assessment *a, uint32_t cluster,
                               const struct scenario_backup_job *job)
{
    const struct scenario *scenario = a->base->scenario;
    uint32_t node = job->node;
    for (uint32_t i = 0; i < job->vms.count && node == SIM_NONE; i++) {
        const struct scenario_vm *vm = &scenario->vms[job->vms.items[i]];
        node = vm->running ? vm->node : SIM_NONE;
    }
    if (node == SIM_NONE) {
        node = scenario->clusters[cluster].nodes.items[0].index;
    }

    for (int64_t minute = 0; minute < DAY_MINUTES; minute++) {
        if (calendar_is_due(&job->schedule, CALENDAR_NO_DAY, minute)) {
            const struct blame blame = {WHY_BACKUP, {SCENARIO_CLUSTER, cluster}};
            propose_pair(a, findings_add(a, blame, NULL), event_busy_patch(a, node, minute));
            return;
        }
    }
}

static void add_suspicions(struct assessment *a, uint32_t index)
{
    const struct scenario_cluster *cluster = &a->base->scenario->clusters[index];
    const struct scenario_part part = {SCENARIO_CLUSTER, index};
    if (cluster->witness.kind == SCENARIO_NO_PART && cluster->witness_state != SCENARIO_FAILED) {
        propose_halves(a, findings_add(a, (struct blame){WHY_QUORUM, part}, NULL), index);
    }
    if (busiest_job(cluster) != NULL && cluster->nodes.count > 1) {
        propose_busy_patch(a, index, busiest_job(cluster));
    }
}

/* ---- today's state ---- */

#define ROUTINE (EVENTS_OF(EVENT_NOTHING) | EVENTS_OF(EVENT_PATCH) | EVENTS_OF(EVENT_HOST))
#define PATHS   (EVENTS_OF(EVENT_SWITCH) | EVENTS_OF(EVENT_CABLE) | EVENTS_OF(EVENT_CONTROLLER))

/* A clause that begins with a name keeps its spelling. */
static const char *with_capital(const struct assessment *a, const char *clause)
{
    const bool is_word = strncmp(clause, "the ", strlen("the ")) == 0 ||
                         strncmp(clause, "disk ", strlen("disk ")) == 0;
    return is_word ? SAY(a, "%c%s", toupper((unsigned char)clause[0]), clause + 1) : clause;
}

static void add_blemish(struct assessment *a, const struct blemish *blemish)
{
    static const uint32_t shown_by[BLEMISH_KINDS] = {
        [BLEMISH_DOWN_HOST] = ROUTINE | EVENTS_OF(EVENT_SITE) | EVENTS_OF(EVENT_DRIVE),
        [BLEMISH_PAUSED_HOST] = ROUTINE | EVENTS_OF(EVENT_SITE),
        [BLEMISH_WITNESS] = ROUTINE | EVENTS_OF(EVENT_SITE) | EVENTS_OF(EVENT_CUT_OFF),
        [BLEMISH_LINK] = EVENTS_OF(EVENT_NOTHING) | PATHS,
        [BLEMISH_SWITCH] = ROUTINE,
        [BLEMISH_LOCK] = ROUTINE,
        [BLEMISH_SPACE] = EVENTS_OF(EVENT_NOTHING) | EVENTS_OF(EVENT_HOST),
        [BLEMISH_REPLICA] = ROUTINE | EVENTS_OF(EVENT_SITE),
        [BLEMISH_EXCLUDED_DISK] = ROUTINE | EVENTS_OF(EVENT_SITE)};
    struct assess_finding *finding =
        findings_add(a, (struct blame){WHY_STATE, blemish->part}, blemish->key);
    finding->statement = with_capital(a, blemish->sentence);
    finding->brief = with_capital(a, blemish->brief);
    finding->is_due = blemish->days_left > 0 && blemish->days_left <= DUE_DAYS_MAX;
    if (finding->is_due) {
        char days[REPORT_FIGURE_BYTES];
        finding->brief = SAY(a, "%s, and may stop its VMs within %s", finding->brief,
                             report_plural((uint64_t)blemish->days_left, "day", "days", days));
    }
    finding->shown_by = shown_by[blemish->kind];
    finding->size = blemish->kind == BLEMISH_SPACE ? -blemish->figure : blemish->figure;
    finding->needs_person = !blemish->is_setting || state_is_imported(a->base->scenario);
    if (blemish->part.kind == SCENARIO_VM) {
        LIST_ADD(a->arena, finding->vms, blemish->part.index);
    }
    if (blemish->kind == BLEMISH_WITNESS) {
        propose_halves(a, finding, blemish->part.index);
    }

    struct remedy *remedy = remedy_add(a, finding, blemish->remedy);
    LIST_ADD(a->arena, remedy->sets, blemish->override);
    if (blemish->command != NULL) {
        LIST_ADD(a->arena, remedy->commands, blemish->command);
    }
}

void weak_points_add(struct assessment *a)
{
    const struct blemishes blemishes = state_blemishes(a->arena, a->base->scenario);
    for (uint32_t i = 0; i < blemishes.count; i++) {
        add_blemish(a, &blemishes.items[i]);
    }
    for (uint32_t i = 0; i < a->base->checked.count; i++) {
        add_check(a, &a->base->checked.items[i]);
    }
    for (uint32_t i = 0; i < a->base->scenario->cluster_count; i++) {
        add_suspicions(a, i);
    }
}

/* ---- what the pairs have shown ---- */

/* Returns whether a harm of a pair is the one that was suspected. Any other is only what two failures
 * cost, or shows in a single event too. */
static bool is_suspected(const struct assess_event *event, const struct assess_harm *harm)
{
    switch (event->family.kind) {
    case EVENT_HALF_OF_HOSTS:
        return harm->blame.cause == WHY_QUORUM;
    case EVENT_NARROW_DRAIN:
        return harm->blame.cause == WHY_PROCESSOR;
    default:
        return harm->blame.cause != WHY_NONE;
    }
}

static sim_time night_length(const struct assessment *a, struct family family)
{
    EACH_EVENT(event, a->base) {
        if (family_is(event->family, family) && event->outcome != NULL) {
            return event->outcome->head.took;
        }
    }
    return 0;
}

/* Takes the harms of the finding's pairs, and returns whether it has any. */
static bool take_pairs(struct assessment *a, struct assess_finding *finding)
{
    bool has_harm = false;
    EACH_EVENT(event, a->base) {
        if (!family_list_has(finding->families, event->family)) {
            continue;
        }
        EACH_HARM(harm, event) {
            harm->finding = is_suspected(event, harm) ? finding : NULL;
            has_harm |= harm->finding != NULL;
        }

        const sim_time delay_ns = night_length(a, event->family) -
                                  night_length(a, (struct family){EVENT_PATCH, event->family.part});
        if (event->family.kind == EVENT_BUSY_PATCH && !has_harm && delay_ns >= NOTABLE_DELAY_NS) {
            finding->statement = SAY(a, "Locked guests delay a patch by %s if %s",
                                     words_time(a, delay_ns), event->title);
            finding->size = delay_ns;
        }
    }
    return has_harm;
}

void weak_points_settle(struct assessment *a)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < a->findings.count; i++) {
        struct assess_finding *finding = a->findings.items[i];
        if (take_pairs(a, finding) || finding->statement != NULL) {
            a->findings.items[kept++] = finding;
        }
    }
    a->findings.count = kept;
}

#include "search/assess/weak_points.h"

#include "base/calendar.h"
#include "base/report_text.h"
#include "base/shell_word.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/part_labels.h"
#include "language/scenario_assumptions.h"
#include "language/state.h"
#include "language/storage/backup_jobs.h"
#include "language/vms/scenario_vms.h"
#include "search/assess/commands.h"
#include "search/assess/events.h"
#include "search/assess/findings.h"
#include "search/assess/remedies.h"
#include "search/assess/words.h"
#include "search/validate/validation.h"
#include "sim/basics.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>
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
    const bool has_one_copy = checked->kind == FINDING_ONE_COPY;
    struct assess_finding *finding =
        findings_add(a, (struct blame){WHY_CHECK, cluster},
                     has_one_copy ? SAY(a, "one-copy/%s", checked->parts.items[0])
                                  : SAY(a, "%s/%s%s%04lx", checked->check,
                                        checked->cluster != NULL ? checked->cluster : "",
                                        checked->cluster != NULL ? "/" : "", sum & 0xFFFF));
    finding->statement = SAY(a, "%.*s", (int)strlen(checked->sentence) - 1, checked->sentence);
    finding->needs_person = checked->is_failure || has_one_copy;
    finding->risks_data = has_one_copy;
    (void)remedy_add(a, finding, checked->remedy);
}

static void add_check(struct assessment *a, const struct check_result_of *checked)
{
    static const enum assess_cause causes[] = {[FINDING_OTHER] = WHY_CHECK,
                                               [FINDING_OLDER_PROCESSOR] = WHY_PROCESSOR,
                                               [FINDING_MIGRATION_NETWORK] = WHY_MIGRATION_NETWORK,
                                               [FINDING_NO_REBUILD] = WHY_NO_REBUILD,
                                               [FINDING_ONE_COPY] = WHY_CHECK};
    const struct scenario *scenario = a->base->scenario;
    const struct blame blame = {causes[checked->kind],
                                checked->cluster != NULL ? scenario_find(scenario, checked->cluster)
                                                         : (struct scenario_part){}};
    if (blame.cause == WHY_CHECK) {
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

/* ---- guests without a backup ---- */

/* A job that names a node passes over the guests of all others. */
static bool is_backed_up(const struct scenario *scenario, uint32_t cluster, uint32_t vm)
{
    for (uint32_t i = 0; i < scenario->clusters[cluster].backup_job_count; i++) {
        const struct scenario_backup_job *job = &scenario->clusters[cluster].backup_jobs[i];
        const bool runs_there = job->node == SIM_NONE || job->node == scenario->vms[vm].node;
        for (uint32_t k = 0; k < job->vms.count && runs_there; k++) {
            if (job->vms.items[k] == vm) {
                return true;
            }
        }
    }
    return false;
}

/* Adds a finding for the running guests that no job takes, either those with a replica or the others.
 * A cluster without any job is most likely backed up by other means. */
static void add_unsaved(struct assessment *a, uint32_t cluster, bool with_replica)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_part part = {SCENARIO_CLUSTER, cluster};
    index_list vms = {};
    const char *ids = "";
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (scenario->clusters[cluster].backup_job_count > 0 && vm->running &&
            scenario->nodes[vm->node].cluster == cluster &&
            (vm->replica.site_count > 0) == with_replica && !is_backed_up(scenario, cluster, i)) {
            ids = SAY(a, "%s%s%s", ids, vms.count > 0 ? "," : "", command_guest(a, i).id);
            LIST_ADD(a->arena, vms, i);
        }
    }
    if (vms.count == 0) {
        return;
    }

    struct assess_finding *finding =
        findings_add(a, (struct blame){WHY_CHECK, part},
                     SAY(a, "%s/%s", with_replica ? "only-replica" : "no-backup",
                         scenario->clusters[cluster].name));
    finding->vms = vms;
    finding->brief = SAY(
        a, "%s %s in no backup job%s", words_vms(a, vms), remedy_pronoun(finding, "is", "are"),
        assumption_holds_for(scenario, "backup-jobs", part) ? " that the import could read" : "");
    finding->statement = with_replica
                             ? "A replica also takes over each deletion and each damaged file"
                             : "A guest with neither a backup nor a replica is lost with its disks";
    /* A scenario that was written by hand may have a job only for the sake of its locks. */
    finding->needs_person = !with_replica && state_is_imported(scenario);
    finding->risks_data = !with_replica;

    struct remedy *remedy = remedy_add(
        a, finding,
        SAY(a, "Add %s to a backup job, unless other software backs %s up.",
            remedy_pronoun(finding, "it", "them"), remedy_pronoun(finding, "it", "them")));
    REMEDY_COMMAND(a, remedy,
                   "pvesh create /cluster/backup --vmid %s --storage STORAGE --schedule %s", ids,
                   command_word(a, busiest_job(&scenario->clusters[cluster])->schedule_text));
}

/* ---- VMs whose names suggest that they stand in for one another ---- */

/* A name such as "dns2.example.org" has the stem "dns" and the rest ".example.org". */
struct numbered_name {
    const char *stem, *rest; /* Both are NULL for a name without a number. */
};

static struct numbered_name numbered_name_of(const struct assessment *a, uint32_t vm)
{
    const char *name = label_real_name(&a->base->scenario->vms[vm].label);
    const size_t end = strcspn(name, ".");
    size_t length = end;
    while (length > 0 && isdigit((unsigned char)name[length - 1])) {
        length--;
    }
    return length > 0 && length < end
               ? (struct numbered_name){arena_copy(a->arena, name, length), name + end}
               : (struct numbered_name){};
}

/* Returns whether the cluster places the VM, and no rule says beside which VMs. */
static bool is_placed_freely(const struct scenario *scenario, uint32_t index)
{
    const struct scenario_vm *vm = &scenario->vms[index];
    return vm->cluster != SIM_NONE && scenario->clusters[vm->cluster].nodes.count > 1 &&
           vm->ha.state != SCENARIO_HA_IGNORED && !vm->ha.has_rival && !vm->ha.has_partner &&
           vm->failover.anti_affinity == NULL && vm->failover.affinity == NULL &&
           !assumption_holds_for(scenario, "vm-host", (struct scenario_part){SCENARIO_VM, index});
}

/* Returns the running VMs that are named like `first`, if that is the first of them, and all of them
 * share its host without a rule. Otherwise the list is empty. */
static index_list crowded_series(const struct assessment *a, const struct numbered_name *names,
                                 uint32_t first)
{
    const struct scenario *scenario = a->base->scenario;
    index_list series = {};
    for (uint32_t i = 0; i < scenario->vm_count && names[first].stem != NULL; i++) {
        if (names[i].stem == NULL || strcasecmp(names[i].stem, names[first].stem) != 0 ||
            strcasecmp(names[i].rest, names[first].rest) != 0) {
            continue;
        }
        if (i < first || scenario->vms[i].node != scenario->vms[first].node ||
            !is_placed_freely(scenario, i)) {
            return (index_list){};
        }
        LIST_ADD(a->arena, series, i);
    }
    return series.count > 1 ? series : (index_list){};
}

static void add_rule_commands(struct assessment *a, struct remedy *remedy, index_list series,
                              const char *stem)
{
    const struct scenario *scenario = a->base->scenario;
    const struct scenario_vm *first = &scenario->vms[series.items[0]];
    const enum product product = product_of_node(scenario, first->node);
    for (uint32_t i = 0; i < series.count && product == PRODUCT_HYPER_V; i++) {
        REMEDY_COMMAND(a, remedy,
                       "(Get-ClusterGroup -Cluster %s -Name %s).AntiAffinityClassNames = %s",
                       command_name(a, (struct scenario_part){SCENARIO_CLUSTER, first->cluster}),
                       command_name(a, (struct scenario_part){SCENARIO_VM, series.items[i]}),
                       shell_word_powershell(a->arena, stem));
    }
    if (product != PRODUCT_PROXMOX) {
        return;
    }

    /* Such a rule is strict, so its guests can only fail over while a node has none of them. */
    const uint32_t nodes = scenario->clusters[first->cluster].nodes.count;
    const char *sids = command_guest(a, series.items[0]).sid;
    for (uint32_t i = 1; i < min_u32(series.count, max_u32(nodes - 1, 2)); i++) {
        sids = SAY(a, "%s,%s", sids, command_guest(a, series.items[i]).sid);
    }
    if (nodes == 2) {
        REMEDY_COMMAND(a, remedy,
                       "# With two nodes, this keeps a guest down while its node is away.");
    }
    REMEDY_COMMAND(
        a, remedy,
        "ha-manager rules add resource-affinity apart-%s --affinity negative --resources %s",
        command_guest(a, series.items[0]).id, sids);
}

static void add_crowded_series(struct assessment *a)
{
    const struct scenario *scenario = a->base->scenario;
    struct numbered_name *names = arena_alloc(a->arena, scenario->vm_count * sizeof *names);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        names[i] = scenario->vms[i].running ? numbered_name_of(a, i) : (struct numbered_name){};
    }

    struct assess_finding *finding = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const index_list series = crowded_series(a, names, i);
        if (series.count == 0) {
            continue;
        }
        if (count++ == 0) {
            finding = findings_add(a, (struct blame){.cause = WHY_CHECK}, "like-names");
            finding->brief =
                SAY(a, "%s have like names, and run on the same host", words_vms(a, series));
            finding->statement = "Only their names suggest that they stand in for one another";
            (void)remedy_add(a, finding,
                             "If they do, keep them apart with a rule, and see that they move to "
                             "different hosts.");
        }
        for (uint32_t k = 0; k < series.count; k++) {
            LIST_ADD(a->arena, finding->vms, series.items[k]);
        }
        add_rule_commands(a, &finding->remedies.items[0], series, names[i].stem);
    }
    if (count > 1) {
        char groups[REPORT_FIGURE_BYTES];
        finding->brief = SAY(a, "%s, as %s %s", finding->brief, count == 2 ? "does" : "do",
                             report_plural(count - 1, "other group", "other groups", groups));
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
        add_unsaved(a, i, false);
        add_unsaved(a, i, true);
    }
    add_crowded_series(a);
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

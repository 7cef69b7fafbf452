/* report/caveats/harm_caveats.c - turns the harm that no expectation covers into caveats. */
#include "report/caveats/harm_caveats.h"

#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/cluster/judge_proxmox.h"
#include "checks/judge/expectations/judge_within.h"
#include "checks/judge/expectations/open_values.h"
#include "checks/judge/judge_item.h"
#include "checks/judge/network/judge_gaps.h"
#include "checks/judge/storage/judge_disks.h"
#include "checks/verdict/caveat.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_clusters.h"
#include "language/part_labels.h"
#include "language/part_names.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_expect.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "report/caveats/differences.h"
#include "report/caveats/exposure.h"
#include "report/caveats/hidden_harm.h"
#include "report/caveats/uncovered.h"
#include "report/caveats/untested_limits.h"
#include "report/report_private.h"
#include "report/summary/order_totals.h"
#include "report/summary/sentences.h"
#include "sim/assert.h"

#include <stdlib.h>
#include <string.h>

struct survey {
    struct run_result *result;
    const struct scenario *scenario;
    struct uncovered uncovered;
    struct sentences sentences;
    bool is_swept; /* The fault of a sweep has started (H2). */
};

/* Adds a caveat. If there is one of that name, the clause is appended to its own. */
static void add(const struct survey *s, enum caveat_kind kind, const char *subject,
                const char *clause)
{
    struct verdict_list *list = &s->result->results;
    for (struct verdict_result *each = list->items; each < list->items + list->count; each++) {
        if (each->kind == VERDICT_CAVEAT && caveat_kind_of(each->name) == kind &&
            strcmp(caveat_subject(each), subject) == 0) {
            struct report_text both = {0};
            report_add(&both, "%s, and %s", each->reason, clause);
            if (both.length < sizeof each->reason) {
                memcpy(each->reason, both.bytes, both.length + 1);
            }
        }
    }
    caveat_add(list, kind, subject, clause);
}

/* ---- harm that is summed over VMs ---- */

static void add_total_of(const struct survey *s, enum caveat_kind kind, enum vm_total_kind harm,
                         const bool *counted)
{
    const struct vm_total total = vm_total_of(s->result, harm, counted);
    if (total.count == 0) {
        return;
    }

    struct report_text clause = {0};
    vm_total_add(&clause, s->result, &total);
    if (total.count > 1 && total.count < vm_total_of(s->result, harm, NULL).count) {
        report_add(&clause, " (not counting those that the scenario covers)");
    }
    add(s, kind, total.count == 1 ? s->scenario->vms[total.worst].name : "", clause.bytes);
}

static void add_total(const struct survey *s, enum caveat_kind kind, enum vm_total_kind harm)
{
    const uint32_t count = s->scenario->vm_count;
    const bool is_kind_accepted = caveat_is_accepted(s->scenario, kind, "");
    bool *together = calloc((size_t)count + 1, 2 * sizeof *together);
    SIM_ASSERT(together != NULL);
    bool *alone = together + count;
    bool has_any = false;

    for (uint32_t vm = 0; vm < count; vm++) {
        if (!uncovered_has(&s->uncovered, vm, harm) ||
            (s->is_swept && harm == TOTAL_STALLS &&
             judge_disks_stalled(s->result->judge, vm) == 0)) {
            continue;
        }
        if (!is_kind_accepted && caveat_is_accepted(s->scenario, kind, s->scenario->vms[vm].name)) {
            alone[vm] = true;
            add_total_of(s, kind, harm, alone);
            alone[vm] = false;
        } else {
            has_any = together[vm] = true;
        }
    }

    if (has_any) {
        add_total_of(s, kind, harm, together);
    }
    free(together);
}

/* ---- harm that is told case by case ---- */

/* The cases of one kind that are not accepted (H1). The first one speaks for all. */
struct cases {
    enum caveat_kind kind;
    uint32_t count;
    const char *subject;
    struct report_text clause;
};

static void take_case(const struct survey *s, struct cases *cases, const char *subject,
                      const char *clause)
{
    if (caveat_is_accepted(s->scenario, cases->kind, subject)) {
        caveat_add(&s->result->results, cases->kind, subject, clause);
    } else if (cases->count++ == 0) {
        cases->subject = subject;
        report_add(&cases->clause, "%s", clause);
    } else if (strcmp(cases->subject, subject) != 0) {
        cases->subject = "";
    }
}

static void add_cases(const struct survey *s, struct cases *cases)
{
    char figure[REPORT_FIGURE_BYTES];
    if (cases->count > 1) {
        report_add(&cases->clause, ", with %s",
                   report_plural(cases->count - 1, "similar case", "similar cases", figure));
    }
    if (cases->count > 0) {
        add(s, cases->kind, cases->subject, cases->clause.bytes);
    }
}

static void add_orders(const struct survey *s)
{
    struct cases cases = {.kind = CAVEAT_FAILED_ORDER};
    for (uint32_t i = 0; i < s->scenario->item_count; i++) {
        if (s->uncovered.is_failed_order[i] && s->scenario->timeline[i].kind != SCENARIO_EXEC) {
            const struct judge_item *facts = judge_item(s->result->judge, i);
            const char *ending = facts->outcome == OUTCOME_REFUSED ? "was refused" : "failed";
            struct report_text clause = {0};
            order_add_name(&clause, s->scenario, i);
            report_add(&clause, " %s", facts->ended_at == SIM_NEVER ? "did not end" : ending);
            take_case(s, &cases, s->scenario->timeline[i].given, clause.bytes);
        }
    }
    add_cases(s, &cases);
}

/* Adds the items of this kind that have started and whose results have not held, unless one of
 * their `properties` is covered. */
static void add_items(const struct survey *s, enum caveat_kind kind, enum verdict_kind of,
                      const char *properties)
{
    struct cases cases = {.kind = kind};
    for (uint32_t i = 0; i < s->result->results.count; i++) {
        const struct verdict_result *each = &s->result->results.items[i];
        const struct scenario_name *item = each->kind == of && each->state != VERDICT_HELD
                                               ? part_names_find(s->scenario, each->name)
                                               : NULL;
        if (item != NULL && item->part.kind == SCENARIO_ACTION &&
            judge_action_start(s->result->judge, item->part.index) != SIM_NEVER &&
            !covers_have(&s->uncovered.covers, item->part, properties)) {
            struct report_text clause = {0};
            verdict_describe(&clause, each);
            take_case(s, &cases, s->scenario->timeline[item->part.index].given, clause.bytes);
        }
    }
    add_cases(s, &cases);
}

static void add_hidden_harms(const struct survey *s)
{
    for (const struct hidden_harm *harm = hidden_harms; harm->describe != NULL; harm++) {
        struct cases cases = {.kind = harm->kind};
        for (uint32_t vm = 0; vm < s->scenario->vm_count; vm++) {
            struct report_text clause = {0};
            harm->describe(&clause, &s->uncovered, vm);
            if (clause.length > 0) {
                take_case(s, &cases,
                          harm->kind != CAVEAT_EARLY_END ? s->scenario->vms[vm].name : "",
                          clause.bytes);
            }
        }
        add_cases(s, &cases);
    }
}

/* ---- harm that only a sentence of the report knows ---- */

static const char *shown_name(const struct scenario *scenario, struct scenario_part part)
{
    return part.kind == SCENARIO_ACTION ? scenario->timeline[part.index].name
                                        : part_shown(scenario, part);
}

/* Returns the part that a sentence is about, or one of the kind SCENARIO_NO_PART. */
static struct scenario_part subject_of(const struct survey *s, const struct sentence *sentence)
{
    const char *shown = sentence->traits.name;
    if (shown[0] == '\0' && sentence->explanations != NULL) {
        shown = sentence->explanations->name;
    }
    for (uint32_t i = 0; i < s->scenario->name_count; i++) {
        if (strcmp(shown_name(s->scenario, s->scenario->names[i].part), shown) == 0) {
            return s->scenario->names[i].part;
        }
    }
    return ANY_PART;
}

/* Returns whether the part is a VM to which a way is still cut. */
static bool is_still_unreachable(const struct survey *s, struct scenario_part part)
{
    const struct reachability *own =
        part.kind == SCENARIO_VM ? judge_reachability(s->result->judge, part.index) : NULL;
    for (uint32_t i = 0; own != NULL && i < own->way_count; i++) {
        const struct reachability_periods *cuts = &own->ways[i].cuts;
        if (cuts->count > 0 && cuts->items[cuts->count - 1].until == SIM_NEVER) {
            return true;
        }
    }
    return false;
}

/* Returns whether a cover allows a replica or a mirror to be unhealthy at the end. A limit does so
 * only for a replica that works again. */
static bool allows_lack(const struct survey *s, const struct cover *cover)
{
    return cover_is_about(cover,
                          "?(replica.)?(extended.)@(health|state|age*|missed|errors|resyncs)") &&
           (cover->expects ||
            (cover->part.kind == SCENARIO_VM &&
             uncovered_ends_as(&s->uncovered, cover->part, "replica.state", "replicating") &&
             !uncovered_ends_as(&s->uncovered, cover->part, "replica.health", "critical")));
}

static bool is_sentence_covered(const struct survey *s, const struct sentence *sentence,
                                struct scenario_part subject)
{
    if (sentence->traits.harm == HARM_WAIT && s->is_swept && !is_still_unreachable(s, subject)) {
        return true;
    }
    if (sentence->traits.harm == HARM_WAIT && subject.kind == SCENARIO_VM) {
        /* The caveat of an outage stands for the gap around it too. */
        return !uncovered_has_gaps(&s->uncovered, subject.index) ||
               uncovered_has(&s->uncovered, subject.index, TOTAL_DOWN) ||
               uncovered_has(&s->uncovered, subject.index, TOTAL_STILL_DOWN);
    }

    if (sentence->total == TOTAL_WARNED_REPLICAS && subject.kind == SCENARIO_VM &&
        report_value(s->result, subject, "replica.lost").known) {
        return true; /* The ordered failover has ended the replication. */
    }
    const bool is_lack = sentence->traits.harm == HARM_UNPROTECTED;
    if (is_lack && covers_expect(&s->uncovered.covers, subject, "current-copies")) {
        return true;
    }

    for (uint32_t i = 0; i < s->uncovered.covers.count; i++) {
        const struct cover *cover = &s->uncovered.covers.items[i];
        struct gist gist;
        if ((!is_lack || allows_lack(s, cover)) &&
            sentence_explains(sentence, shown_name(s->scenario, cover->part), cover->property->name,
                              &gist)) {
            return true;
        }
    }
    return false;
}

/* Adds the sentences of this harm. Totals, items and the causes of a workload's wrong answers,
 * whose size is negative, have their caveats from elsewhere. */
static void add_sentences(const struct survey *s, enum caveat_kind kind, enum harm harm)
{
    struct cases cases = {.kind = kind};
    for (uint32_t i = 0; i < s->sentences.count; i++) {
        const struct sentence *each = &s->sentences.items[i];
        if (each->traits.harm != harm || each->item != NULL || each->topic == TOPIC_TRAFFIC ||
            each->traits.size < 0 || (each->total != TOTAL_NONE && harm != HARM_UNPROTECTED)) {
            continue;
        }
        const struct scenario_part subject = subject_of(s, each);
        if (!is_sentence_covered(s, each, subject)) {
            take_case(s, &cases,
                      subject.kind != SCENARIO_NO_PART ? scenario_part_name(s->scenario, subject)
                                                       : "",
                      each->gist.text);
        }
    }
    add_cases(s, &cases);
}

/* Returns whether the part is a VM with an outage or a cut way, which have caveats of their own. */
static bool was_interrupted(const struct survey *s, struct scenario_part part)
{
    if (part.kind != SCENARIO_VM) {
        return false;
    }
    for (const struct outage *o = judge_outages(s->result->judge); o != NULL; o = o->next) {
        if (o->vm == part.index && (o->restarted || outage_length(s->result->judge, o) >= SIM_S)) {
            return true;
        }
    }
    return judge_reachability(s->result->judge, part.index)->way_count > 0;
}

/* Returns whether a client gets no answer at the end from a VM that runs, and to which no way is
 * cut. A VM can have another address after a failover, for example. */
static bool is_left_behind(const struct survey *s, uint32_t item)
{
    const struct scenario_part to = item_part(&s->scenario->timeline[item], "to");
    const struct scenario_part traffic = {SCENARIO_ACTION, item};
    return to.kind == SCENARIO_VM && judge_lasting_outage(s->result->judge, to.index) == NULL &&
           judge_item(s->result->judge, item)->ended_at == SIM_NEVER &&
           !is_still_unreachable(s, to) &&
           open_value_is_growing(
               s->result->judge, traffic,
               property_find(property_class(s->scenario, traffic), "longest-gap"));
}

/* Adds the pings and requests that had to wait for another reason, such as a lossy link or the
 * client's own cable. A single lost ping is no such wait. */
static void add_waiting_clients(const struct survey *s)
{
    struct cases cases = {.kind = CAVEAT_UNANSWERED_TRAFFIC};
    for (uint32_t i = 0; i < s->sentences.count; i++) {
        const struct sentence *each = &s->sentences.items[i];
        if (each->traits.harm != HARM_WAIT || each->item == NULL) {
            continue;
        }

        const struct scenario_item *item = &s->scenario->timeline[each->item_index];
        const struct judge_ping *ping = &judge_item(s->result->judge, each->item_index)->ping;
        const bool has_waited = item->kind == SCENARIO_REQUEST ||
                                (item->kind == SCENARIO_PING && ping->lost_run_longest > 1);
        if (has_waited && ping->received > 0 &&
            (!was_interrupted(s, item_part(item, "to")) || is_left_behind(s, each->item_index)) &&
            !covers_have(&s->uncovered.covers,
                         (struct scenario_part){SCENARIO_ACTION, each->item_index},
                         "@(lost*|failed|longest-gap|latency.@(max|p9*))")) {
            take_case(s, &cases, item->given, each->gist.text);
        }
    }
    add_cases(s, &cases);
}

/* ---- limits that tested nothing ---- */

/* Takes each `within` whose fault or order did not make its condition false during the period. It
 * would hold with any shorter period too. A period of up to 1 ms only asks about an instant. */
static void take_empty_periods(const struct survey *s, struct cases *cases)
{
    const struct judge *judge = s->result->judge;
    for (uint32_t i = 0; i < s->scenario->expect_count; i++) {
        const uint32_t trigger =
            judge_within_never_waited(judge, i) ? judge_within_trigger(judge, i) : SIM_NONE;
        if (trigger != SIM_NONE && s->scenario->expect[i].within_ns > SIM_MS) {
            const char *name = s->scenario->timeline[trigger].given;
            struct report_text clause = {0};
            report_add(&clause,
                       "`%s` tested no recovery: %s did not make the condition false in that time",
                       s->scenario->expect[i].text, name);
            take_case(s, cases, name, clause.bytes);
        }
    }
}

/* Takes each limit on round trips that leaves out more than a twentieth of them, for lack of an
 * answer, unless an expectation limits those. */
static void take_partial_latencies(const struct survey *s, struct cases *cases)
{
    const struct covers *covers = &s->uncovered.covers;
    for (uint32_t i = 0; i < covers->count; i++) {
        const struct cover *cover = &covers->items[i];
        if (cover->part.kind != SCENARIO_ACTION || cover->expects ||
            !cover_is_about(cover, "@(rtt|latency).*")) {
            continue;
        }

        const struct judge_ping *ping = &judge_item(s->result->judge, cover->part.index)->ping;
        if (20 * ping->lost > ping->sent &&
            !covers_have(covers, cover->part, "@(lost*|failed|longest-gap)")) {
            const char *name = scenario_part_name(s->scenario, cover->part);
            struct report_text clause = {0};
            report_add(&clause, "`%s.%s` leaves out the %llu of %llu that got no answer", name,
                       cover->property->name, (unsigned long long)ping->lost,
                       (unsigned long long)ping->sent);
            take_case(s, cases, name, clause.bytes);
        }
    }
}

/* A sweep gets these only in its run without the fault. */
static void add_untested_limits(const struct survey *s)
{
    if (s->is_swept) {
        return;
    }

    struct cases cases = {.kind = CAVEAT_UNTESTED_LIMIT};
    if (s->scenario->sweep.source == NULL) {
        take_empty_periods(s, &cases);
        take_partial_latencies(s, &cases);
    }
    for (uint32_t i = 0; i < s->uncovered.covers.count; i++) {
        const struct cover *cover = &s->uncovered.covers.items[i];
        const char *reason = untested_limit_reason(&s->uncovered, cover);
        if (reason != NULL) {
            const char *name = scenario_part_name(s->scenario, cover->part);
            struct report_text clause = {0};
            report_add(&clause, "the limit on `%s.%s` tested nothing: %s", name,
                       cover->property->name, reason);
            take_case(s, &cases, name, clause.bytes);
        }
    }
    add_cases(s, &cases);
}

static void add_miss(const struct survey *s)
{
    struct report_text clause = {0};
    const char *item = exposure_describe_miss(&clause, &s->uncovered);
    if (clause.length > 0) {
        add(s, CAVEAT_UNEXPOSED, item, clause.bytes);
    }
}

/* ---- quorum, and the end ---- */

/* A cluster whose nodes are all gone has no use for quorum, and its VMs tell of the harm. */
static bool has_running_node(const struct survey *s, const struct scenario_cluster *cluster)
{
    for (uint32_t i = 0; i < cluster->nodes.count; i++) {
        if (uncovered_ends_as(&s->uncovered, cluster->nodes.items[i], "state", "running")) {
            return true;
        }
    }
    return false;
}

/* To have quorum at the end says nothing about a loss before it. */
static bool is_quorum_covered(const struct survey *s, struct scenario_part cluster)
{
    for (uint32_t i = 0; i < s->uncovered.covers.count; i++) {
        const struct cover *cover = &s->uncovered.covers.items[i];
        if (scenario_same_part(cover->part, cluster) && cover_is_about(cover, "quorum") &&
            (cover->expects || cover->is_watched)) {
            return true;
        }
    }
    return covers_have(&s->uncovered.covers, cluster, "without-quorum");
}

static void add_quorum(const struct survey *s)
{
    for (uint32_t i = 0; i < s->scenario->cluster_count; i++) {
        const struct scenario_cluster *cluster = &s->scenario->clusters[i];
        const struct scenario_part part = {SCENARIO_CLUSTER, i};
        const struct expression_value lacked = report_value(s->result, part, "without-quorum");
        if (lacked.known && lacked.number >= SIM_S && has_running_node(s, cluster) &&
            (!s->is_swept || report_value(s->result, part, "quorum").number == 0) &&
            !is_quorum_covered(s, part)) {
            struct report_text clause = {0};
            char figure[REPORT_FIGURE_BYTES];
            report_add(&clause, "%s had no quorum for %s", cluster->label.shown,
                       report_time(lacked.number, figure));
            add(s, CAVEAT_QUORUM_LOSS, cluster->name, clause.bytes);
        }
    }
}

/* Returns whether an expectation says that what the end waits for does not come. */
static bool is_limit_expected(const struct survey *s)
{
    const struct expression *awaited = s->scenario->end.when;
    for (uint32_t i = 0; i < s->uncovered.covers.count; i++) {
        const struct cover *cover = &s->uncovered.covers.items[i];
        const bool is_unfinished =
            cover->part.kind == SCENARIO_ACTION && cover_is_about(cover, "@(end|step)") &&
            judge_item(s->result->judge, cover->part.index)->ended_at == SIM_NEVER;
        if (cover->expects &&
            (is_unfinished || expression_reads(awaited, cover->part, cover->property->name))) {
            return true;
        }
    }
    return false;
}

static void add_end(const struct survey *s)
{
    if (s->result->ending == RUN_ENDS_AT_LIMIT && !is_limit_expected(s)) {
        struct report_text clause = {0};
        char figure[REPORT_FIGURE_BYTES];
        report_add(&clause, "`at-most` stopped the run at %s, before the condition of its `end`",
                   report_moment(s->result->simulated_ns, figure));
        add(s, CAVEAT_CUT_SHORT, "", clause.bytes);
    }
}

void harm_caveats_add_overfills(struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        const struct memory_peak *peak = judge_overfill(result->judge, i);
        if (peak != NULL) {
            struct report_text clause = {0};
            report_add(&clause, "%s is overfilled: with %s it needs %d%% of its memory",
                       node->label.shown, scenario->vms[peak->vm].label.shown,
                       (int)(((peak->bytes * 100) + node->memory_bytes - 1) / node->memory_bytes));
            caveat_add(&result->results, CAVEAT_OVERFILLED, node->name, clause.bytes);
        }
    }
}

void harm_caveats_add(struct run_result *result)
{
    const struct scenario_sweep *sweep = &result->scenario->sweep;
    struct survey s = {
        .result = result, .scenario = result->scenario, .uncovered = uncovered_open(result)};
    s.is_swept =
        sweep->source != NULL && judge_action_start(result->judge, sweep->item) != SIM_NEVER;
    report_gather(result, &s.sentences);
    sentences_sort(&s.sentences);

    add_total(&s, CAVEAT_DATA_LOSS, TOTAL_LOST_WRITES);
    add_total(&s, CAVEAT_DATA_LOSS, TOTAL_LOST_RECORDS);
    add_sentences(&s, CAVEAT_DATA_LOSS, HARM_LOST_DATA);
    add_total(&s, CAVEAT_STILL_DOWN, TOTAL_STILL_DOWN);
    add_sentences(&s, CAVEAT_STILL_DOWN, HARM_STILL_DOWN);
    add_total(&s, CAVEAT_DISK_STALL, TOTAL_STALLS);
    add_sentences(&s, CAVEAT_UNREACHABLE, HARM_WAIT);
    add_quorum(&s);
    add_sentences(&s, CAVEAT_UNPROTECTED, HARM_UNPROTECTED);
    add_hidden_harms(&s);
    add_untested_limits(&s);

    if (!s.is_swept) {
        add_orders(&s);
        add_items(&s, CAVEAT_FAILED_COMMAND, VERDICT_COMMAND, "status");
        add_total(&s, CAVEAT_OUTAGE, TOTAL_DOWN);
        add_total(&s, CAVEAT_OUTAGE, TOTAL_PAUSED);
        add_total(&s, CAVEAT_DISK_ERRORS, TOTAL_FAILED_REQUESTS);
        add_items(&s, CAVEAT_UNANSWERED_TRAFFIC, VERDICT_TRAFFIC, "!(start|end|sent)");
        add_waiting_clients(&s);
        add_end(&s);
        add_miss(&s);
    }
    differences_add_caveats(result, &s.uncovered.covers);

    sentences_close(&s.sentences);
    uncovered_close(&s.uncovered);
}

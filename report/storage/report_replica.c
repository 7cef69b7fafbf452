/* report/storage/report_replica.c - the section on the health and lag of replicas, and their
 * causes. */
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/facts.h"
#include "checks/judge/storage/judge_replica.h"
#include "language/expression/expectation_reads.h"
#include "language/storage/replica_jobs.h"
#include "language/storage/scenario_replica.h"
#include "language/vms/scenario_vms.h"
#include "records/words/value_words.h"
#include "report/report_private.h"
#include "report/sections.h"
#include "report/storage/lost_writes.h"
#include "report/summary/harms.h"
#include "sim/basics.h"

#include <string.h>

#define PARAGRAPHS_MAX 3u

/* One replication leg of a VM: to its replica, or on to its extended replica. */
struct way {
    uint32_t vm, number;
    const struct judge_replica *replica;
    const struct judge_leg *leg;
    struct judge_status status;
    const char *name, *to;
};

/* Gets the leg at `index`, where each VM has two indices. Returns false if that leg does not
 * exist. */
static bool way_at(const struct run_result *result, uint32_t index, struct way *out)
{
    uint32_t vm = index / 2, number = index % 2;
    const struct judge_replica *replica = judge_replica(result->judge, vm);
    if (replica == NULL || !judge_replica_status(replica, number, result->simulated_ns).known) {
        return false;
    }
    *out = (struct way){vm,
                        number,
                        replica,
                        &replica->legs[number],
                        judge_replica_status(replica, number, result->simulated_ns),
                        result->scenario->vms[vm].label.shown,
                        "-"};
    if (out->status.to != REPLICA_NO_SITE) {
        out->to = scenario_site_name(result->scenario, vm, out->status.to);
    }
    return true;
}

static bool is_worse(const struct way *a, const struct way *b)
{
    return a->status.health != b->status.health ? a->status.health > b->status.health
                                                : a->leg->age_max > b->leg->age_max;
}

/* Advances to the next leg, from the worst to the best. Start with {0}. Returns false after the
 * last leg. */
static bool next_way(const struct run_result *result, struct way *way)
{
    struct way best = {0}, other;
    for (uint32_t i = 0; i < 2 * result->scenario->vm_count; i++) {
        if (!way_at(result, i, &other)) {
            continue;
        }
        bool follows = way->replica == NULL || is_worse(way, &other) ||
                       (!is_worse(&other, way) && i > 2 * way->vm + way->number);
        if (follows && (best.replica == NULL || is_worse(&other, &best))) {
            best = other;
        }
    }
    *way = best;
    return best.replica != NULL;
}

static uint32_t count_ways(const struct run_result *result, enum replica_health at_least)
{
    struct way way;
    uint32_t count = 0;
    for (uint32_t i = 0; i < 2 * result->scenario->vm_count; i++) {
        count += way_at(result, i, &way) && way.status.health >= at_least;
    }
    return count;
}

/* Returns for how long the VM was down while its replica reached its greatest age. A VM that is down
 * writes nothing, so the replica does not fall behind in that time. */
static sim_time downtime_in_greatest_age(const struct teller *teller, const struct way *way)
{
    const struct lack_record own = harms_of_vm(teller->harms, way->vm);
    const struct lack_interval age = {.from = way->leg->age_max_at - way->leg->age_max,
                                      .until = way->leg->age_max_at};
    sim_time sum = 0;
    for (uint32_t i = 0; i < own.count; i++) {
        sum += own.items[i].outage != NULL ? lack_overlap(&own.items[i], &age) : 0;
    }
    return sum;
}

static void add_lag(struct report_text *text, const struct teller *teller, const struct way *way)
{
    const sim_time down_ns = downtime_in_greatest_age(teller, way);
    char figure[REPORT_FIGURE_BYTES];
    report_add(text, "the %sreplica of %s ", way->number > 0 ? "extended " : "", way->name);
    if (way->leg->is_usable && down_ns >= SIM_S) {
        report_add(text, "was up to %s old", report_time(way->leg->age_max, figure));
        report_add(text, " (the VM was down for %s of that)", report_time(down_ns, figure));
    } else if (way->leg->is_usable) {
        static const char *const verbs[] = {[REPLICA_NORMAL] = "was at most",
                                            [REPLICA_WARNING] = "was up to",
                                            [REPLICA_CRITICAL] = "fell"};
        report_add(text, "%s %s behind", verbs[way->status.health],
                   report_time(way->leg->age_max, figure));
    } else {
        report_add(text, "is not usable yet");
    }
    report_end_gist(text);
}

/* Returns how much a leg's VM was, or still is, without the protection of its replica. */
static enum harm harm_of(const struct way *way)
{
    if (way->status.health != REPLICA_NORMAL) {
        return HARM_UNPROTECTED;
    }
    return !way->leg->is_usable || way->leg->missed + way->leg->resyncs > 0 ? HARM_AT_RISK
                                                                            : HARM_NONE;
}

/* Returns whether the leg's reason is that of a job's failed attempt. The cause may be gone, since a
 * job waits for minutes before it tries again. */
static bool awaits_retry(const struct teller *teller, const struct way *way)
{
    const struct judge_site *sender = &way->replica->sites[way->replica->primary];
    return scenario_has_job(teller->scenario, way->vm) && !sender->is_off && sender->error_at > 0 &&
           strcmp(way->status.why, sender->error) == 0;
}

/* Reports a leg with harm. Those that are alike in health and its reason can be joined. */
static void tell_harm(const struct teller *teller, const struct way *way)
{
    const char *health = way->status.health == REPLICA_CRITICAL ? "critical" : "with a warning";
    struct report_text text = {0};
    struct report_text like = {0};
    add_lag(&text, teller, way);
    if (way->status.health != REPLICA_NORMAL && awaits_retry(teller, way)) {
        report_add(&like, "; it ends %s: its last attempt failed (%s)", health, way->status.why);
    } else if (way->status.health != REPLICA_NORMAL) {
        report_add(&like, "; it ends %s: %s", health, way->status.why);
    } else if (way->leg->is_usable) {
        report_add(&like, ", because %s; its health is normal again",
                   way->leg->resyncs > 0 ? "it had to be resynchronised" : "it missed cycles");
    }
    report_add(&text, "%s", like.bytes);
    report_add(&like, " (leg %u)", way->number);
    teller_say_as(teller, &text,
                  (struct sentence_traits){harm_of(way), way->leg->age_max, like.bytes, way->name});
    if (way->status.health != REPLICA_NORMAL) {
        struct report_text one = {0};
        const bool is_critical = way->status.health == REPLICA_CRITICAL;
        report_add(&one, "the %sreplica of %s %s", way->number > 0 ? "extended " : "", way->name,
                   is_critical ? "is in critical health" : "needs attention");
        if (!is_critical) {
            sentences_last(teller->sentences)->gist_reason =
                arena_print(&teller->sentences->arena, ": %s", way->status.why);
        }
        sentences_set_gist(teller->sentences, one.bytes, NULL);
        sentences_last(teller->sentences)->gist.takes_capital = true;
        harms_claim(teller, (struct lack_subject){SUBJECT_VM, way->vm},
                    is_critical ? BY_CRITICAL_REPLICA : BY_WARNED_REPLICA);
    }
}

/* Reports what a failover of a job's VM has lost. No item of the timeline tells of it.
 * A failover without loss stands after those with one, so it says if it was the earlier. */
static void tell_job_failover(const struct teller *teller, uint32_t vm,
                              const struct judge_failover *failover, bool has_later_loss)
{
    const char *name = teller->scenario->vms[vm].label.shown;
    const bool has_lost = judge_failover_lost_writes(failover);
    struct report_text text = {0};
    char figure[REPORT_FIGURE_BYTES];

    report_add(&text, "%s %sfailed over to its replica on %s", name,
               has_later_loss && !has_lost ? "had earlier " : "",
               scenario_site_name(teller->scenario, vm, failover->to));
    report_add(&text, " at %s and ", report_when(teller->result, failover->began, figure));
    report_add_lost_writes(&text, failover);
    if (!has_lost) {
        report_add(&text, ", because its guest wrote nothing after the last sync at %s",
                   report_when(teller->result, failover->cut, figure));
        teller_say_as(teller, &text,
                      (struct sentence_traits){HARM_AT_RISK, 0, "lost nothing", name});
        return;
    }

    report_add_lag_cause(&text, teller->result, vm, failover);
    const sim_time every_ns = teller->scenario->vms[vm].replica.second.every_ns;
    if (failover->lost < every_ns / 2) {
        report_add(&text, "; a failure just before a sync would lose %s",
                   report_time(every_ns, figure));
    }
    teller_say_as(teller, &text,
                  (struct sentence_traits){HARM_LOST_DATA, failover->lost, "failed over", name});
    harms_claim(teller, (struct lack_subject){SUBJECT_VM, vm}, BY_LOST_WRITES);
    teller_set_gist(teller, name, "lost", "lost up to", failover->lost, " of writes");
}

static void tell_job_failovers(const struct teller *teller)
{
    for (uint32_t vm = 0; vm < teller->scenario->vm_count; vm++) {
        const struct judge_failover *failover = scenario_has_job(teller->scenario, vm)
                                                    ? judge_replica(teller->judge, vm)->failover
                                                    : NULL;
        bool has_later_loss = false;
        for (; failover != NULL; failover = failover->earlier) {
            tell_job_failover(teller, vm, failover, has_later_loss);
            has_later_loss |= judge_failover_lost_writes(failover);
        }
    }
}

/* Reports each leg with harm. If there is none, reports the longest lag. */
static void tell(const struct teller *teller)
{
    const uint32_t count = count_ways(teller->result, REPLICA_NORMAL);
    struct report_text text = {0};
    struct way worst = {0};
    bool has_harm = false;
    tell_job_failovers(teller);
    for (uint32_t i = 0; i < 2 * teller->scenario->vm_count; i++) {
        struct way way;
        if (way_at(teller->result, i, &way) && harm_of(&way) != HARM_NONE) {
            tell_harm(teller, &way);
            has_harm = true;
        }
    }
    if (has_harm || !next_way(teller->result, &worst)) {
        return;
    }
    if (count > 1) {
        report_add(&text, "%u of %u replicas end in normal health", count, count);
        report_end_gist(&text);
        report_add(&text, "; ");
    }
    add_lag(&text, teller, &worst);
    const bool is_news = teller->scenario->cluster_count == 0 ||
                         any_expectation_mentions(teller->scenario, "replica");
    teller_say_as(teller, &text,
                  (struct sentence_traits){.harm = is_news ? HARM_NONE : HARM_NO_NEWS});
}

static void add_row(struct report_table *table, const struct way *way)
{
    const struct judge_leg *leg = way->leg;
    char figure[REPORT_FIGURE_BYTES];
    report_cell(table, "%s", way->name);
    report_cell(table, "%s", way->to);
    report_cell(table, "%s", replica_state_words[way->status.state]);
    report_cell(table, "%s", replica_health_words[way->status.health]);
    report_cell(table, "%s", report_count(leg->cycles, figure));
    report_cell(table, "%s", report_count(leg->missed, figure));
    report_cell(table, "%s", leg->age_max > 0 ? report_time(leg->age_max, figure) : "-");
    report_cell(table, "%s", report_size(leg->sent, figure));
    report_row(table, NULL);
}

/* Appends the average size and duration of a replica's cycles, and how large the log grew if cycles
 * were missed. There must have been at least one cycle. */
static void add_cycles(struct report_text *text, const struct way *way, sim_time every)
{
    const struct judge_leg *leg = way->leg;
    char a[REPORT_FIGURE_BYTES], b[REPORT_FIGURE_BYTES];
    report_add(text, " On average a cycle logged %s and sent %s",
               report_size(leg->logged / leg->cycles, a),
               report_size(leg->cycle_bytes / leg->cycles, b));
    report_add(text, " in %s; the longest took %s.",
               report_time(leg->latency / (sim_time)leg->cycles, a),
               report_time(leg->latency_max, b));
    if (leg->missed == 0) {
        return;
    }
    report_add(text, " The log grew to %s", report_size(leg->pending_max, a));
    if (way->replica->errors == 0 && leg->latency_max > every) {
        report_add(text, ", because changes were made faster than the %s at which they were sent",
                   report_rate(report_bps(leg->cycle_bytes, leg->latency), a));
    }
    report_add(text, ".");
}

/* Appends a paragraph on a replica's first copy, cycles, resynchronisations and errors. */
static void add_story(struct report_text *text, const struct run_result *result,
                      const struct way *way)
{
    const struct judge_leg *leg = way->leg;
    char a[REPORT_FIGURE_BYTES], b[REPORT_FIGURE_BYTES];

    report_add(text, "%s of %s:", way->number > 0 ? "Extended replica" : "Replica", way->name);
    if (leg->first_copy > 0) {
        report_add(text, " the first copy took %s and sent %s over the line.",
                   report_time(leg->first_copy, a), report_size(leg->first_copy_bytes, b));
    } else {
        report_add(text,
                   leg->is_usable ? " it began in step." : " the first copy is not complete.");
    }
    if (leg->cycles > 0) {
        add_cycles(
            text, way,
            scenario_site(&result->scenario->vms[way->vm].replica, way->number + 1)->every_ns);
    }

    if (leg->resyncs > 1) {
        report_add(text, " The log was given up %s times, last", report_count(leg->resyncs, a));
    }
    if (leg->resyncs > 0) {
        report_add(text, "%s at %s: %s.", leg->resyncs == 1 ? " The log was given up" : "",
                   report_when(result, leg->log_lost_at, a), leg->log_lost);
    }
    if (leg->resync > 0) {
        report_add(text, " Comparing the disks took %s%s and sent %s.",
                   leg->resyncs > 1 ? "up to " : "", report_time(leg->resync, a),
                   report_size(leg->resync_bytes, b));
    }

    if (way->replica->errors > 0 && way->number == 0) {
        report_add(text, " %s,%s at %s: %s.",
                   report_plural(way->replica->errors, "error", "errors", a),
                   way->replica->errors > 1 ? " the last" : "",
                   report_when(result, way->replica->error_at, b), way->replica->error);
    }
}

static void show(struct report_page *page)
{
    static const char *const headings[] = {"replica", "to",     "state",  "health",
                                           "cycles",  "missed", "oldest", "sent"};
    uint32_t count = count_ways(page->result, REPLICA_NORMAL), shown = 0;
    if (count == 0) {
        return;
    }

    struct report_table *table = report_table_new("llllrrrr");
    for (size_t i = 0; i < ARRAY_LENGTH(headings); i++) {
        report_cell(table, "%s", headings[i]);
    }
    report_row(table, NULL);

    for (struct way way = {0}; shown < page->rows_max && next_way(page->result, &way); shown++) {
        add_row(table, &way);
    }
    if (count > shown) {
        report_cell(table, "... %u more", count - shown);
        report_row(table, NULL);
    }
    page->table(page, table);

    /* Describe the worst legs, and then legs that had to be resynchronised, up to twice as many
     * in all. */
    shown = 0;
    for (struct way way = {0}; shown < 2 * PARAGRAPHS_MAX && next_way(page->result, &way);) {
        const bool has_story = way.leg->first_copy > 0 || !way.leg->is_usable ||
                               way.leg->cycles > 0 || way.replica->errors > 0;
        if ((shown < PARAGRAPHS_MAX && has_story) || way.leg->resyncs > 0) {
            struct report_text text = {0};
            add_story(&text, page->result, &way);
            page->paragraph(page, &text);
            shown++;
        }
    }
}

/* Returns whether the scenario asks about replicas, or a replica is unhealthy in a run without
 * outages. After a failover, the failover's sentence explains the health. */
static bool concerns(const struct run_result *result)
{
    return any_expectation_mentions(result->scenario, "replica") ||
           (count_ways(result, REPLICA_WARNING) > 0 && report_outage_count(result) == 0);
}

const struct report_section report_section_replica = {
    .title = "Replicas", .tell = tell, .show = show, .concerns = concerns};

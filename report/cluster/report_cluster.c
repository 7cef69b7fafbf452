/* report/cluster/report_cluster.c - reports on a cluster's quorum, members, networks and
 * witness. */
#include "checks/judge/cluster/judge_cluster.h"
#include "checks/judge/judge_settings.h"
#include "checks/verdict/caveat.h"
#include "cluster/members/raft/raft.h"
#include "language/expression/expectation_reads.h"
#include "language/hosts/scenario_clusters.h"
#include "language/part_labels.h"
#include "language/rules/ha_rules.h"
#include "report/cluster/lost_votes.h"
#include "report/report_private.h"
#include "report/sections.h"
#include "sim/basics.h"

#include <string.h>

/* The most nodes that a set names, the most events of one kind that get a sentence, and the most
 * lost objects that are named. The table of events has the rest. */
#define SET_NAMES_TOLD   4U
#define TOLD_MAX         3u
#define LOST_OBJECTS_MAX 6u

struct subject {
    const struct run_result *result;
    const struct scenario *scenario;
    const struct scenario_cluster *cluster;
    const struct judge_cluster *facts;
    bool is_real; /* The run is real, so an array may refuse to fence. */
    /* Omit node names and round times down to seconds, so that sentences can be compared. */
    bool is_vague;
};

/* Returns the cluster with the settings that it had at `at`. */
static const struct scenario_cluster *cluster_at(const struct subject *subject, sim_time at)
{
    const ptrdiff_t index = subject->cluster - subject->scenario->clusters;
    return &judge_scenario_at(subject->result->judge, at)->clusters[index];
}

static struct subject subject_of(const struct run_result *result, uint32_t index)
{
    return (struct subject){result,
                            result->scenario,
                            &result->scenario->clusters[index],
                            judge_cluster(result->judge, index),
                            result->real != NULL,
                            false};
}

static const char *name_of(const struct subject *subject, int64_t member)
{
    if (subject->is_vague) {
        return "a node";
    }
    return member == RAFT_WITNESS
               ? "the witness"
               : part_shown(subject->scenario, subject->cluster->nodes.items[member]);
}

/* Appends a set of voters, such as "node1, node2 and the witness" or "9 nodes and the witness". */
static void add_set(struct report_text *text, const struct subject *subject, raft_set set)
{
    uint32_t nodes = set_size(set & ~set_of(RAFT_WITNESS));
    if (nodes > SET_NAMES_TOLD) {
        report_add(text, "%u nodes%s", nodes, set_has(set, RAFT_WITNESS) ? " and the witness" : "");
        return;
    }
    for (; set != 0; set &= set - 1) {
        uint32_t left = set_size(set) - 1;
        const char *separator = "";
        if (left > 1) {
            separator = ", ";
        } else if (left == 1) {
            separator = " and ";
        }
        report_add(text, "%s%s", name_of(subject, set_first(set)), separator);
    }
}

static void add_instant(struct report_text *text, const struct subject *subject, const char *before,
                        sim_time at)
{
    char figure[REPORT_FIGURE_BYTES];
    report_add(text, "%s %s", before,
               report_when(subject->result, subject->is_vague ? at - at % SIM_S : at, figure));
}

/* Returns the member that an event is about. For an event of the quorum or the witness, returns
 * whether the quorum or witness is available. */
static int64_t key_of(const struct cluster_event *event)
{
    switch (event->kind) {
    case CLUSTER_QUORUM:
        return event->said.quorum.has;
    case CLUSTER_WITNESS:
        return event->said.witness.online;
    case CLUSTER_UNFENCED:
        return event->said.unfenced.member;
    default:
        return event->said.member.member;
    }
}

/* Returns the first event from `event` on that has this kind and key, or NULL. */
static const struct cluster_event *next_event(const struct cluster_event *event,
                                              enum members_record kind, int64_t key)
{
    while (event != NULL && (event->kind != kind || key_of(event) != key)) {
        event = event->next;
    }
    return event;
}

static const struct cluster_event *next_phase(const struct cluster_event *event,
                                              enum member_phase phase)
{
    int64_t member = event->said.member.member;
    do {
        event = next_event(event->next, CLUSTER_MEMBER, member);
    } while (event != NULL && event->said.member.state != phase);
    return event;
}

static void add_span(struct report_text *text, const struct subject *subject,
                     const struct cluster_event *from, const struct cluster_event *until)
{
    add_instant(text, subject, " from", from->at);
    if (until != NULL) {
        add_instant(text, subject, " to", until->at);
    } else {
        report_add(text, " to the end");
    }
    report_end_gist(text);
}

/* ---- sentences: each function appends nothing for an event that needs no sentence ---- */

/* Describes a loss of quorum: its duration and the votes that were needed. Adds nothing if the
 * event is a gain of quorum. */
static void tell_quorum(struct report_text *text, const struct subject *subject,
                        const struct cluster_event *event)
{
    raft_set voters = event->voters;
    if (event->said.quorum.has != 0) {
        return;
    }
    report_add_subject(text, subject->cluster->label.shown);
    report_add(text, " had no quorum");
    add_span(text, subject, event, next_event(event, CLUSTER_QUORUM, true));
    lost_votes_add_causes(text, subject->result, subject->facts->index, event);
    if (ha_rules_extra_votes(subject->cluster) > 0) {
        report_add(text,
                   "; it needed all nodes, or the %u votes of its QDevice and a node with the "
                   "latest database",
                   1 + ha_rules_extra_votes(subject->cluster));
        return;
    }
    if (set_size(voters) == 1) {
        report_add(text, "; it needed the only vote, that of ");
    } else if (set_size(voters & ~set_of(RAFT_WITNESS)) > SET_NAMES_TOLD) {
        report_add(text, "; it needed %u of its %u votes", set_size(voters) / 2 + 1,
                   set_size(voters));
        return;
    } else {
        report_add(text, "; it needed %u of the %u votes of ", set_size(voters) / 2 + 1,
                   set_size(voters));
    }
    add_set(text, subject, voters);
}

static void tell_isolation(struct report_text *text, const struct subject *subject,
                           const struct cluster_event *event)
{
    if (event->said.member.state == PHASE_ISOLATED) {
        report_add_subject(text, name_of(subject, event->said.member.member));
        report_add(text, " was isolated in %s", subject->cluster->label.shown);
        add_span(text, subject, event,
                 next_event(event->next, CLUSTER_MEMBER, event->said.member.member));
        report_add(text, ", so any VMs on it were left alone for that time");
    }
}

static void tell_quarantine(struct report_text *text, const struct subject *subject,
                            const struct cluster_event *event)
{
    if (event->said.member.state == PHASE_QUARANTINED) {
        report_add_subject(text, name_of(subject, event->said.member.member));
        report_add(text, " was quarantined by %s", subject->cluster->label.shown);
        add_span(text, subject, event,
                 next_event(event->next, CLUSTER_MEMBER, event->said.member.member));
        report_add(text, ", because it had failed too often within an hour");
    }
}

/* Describes the removal of a node that stopped answering or rebooted, and when it joined again.
 * Adds nothing for other events. */
static void tell_removal(struct report_text *text, const struct subject *subject,
                         const struct cluster_event *event)
{
    int64_t reason = event->said.member.reason;
    if (!event->is_removal || (reason != OUT_SILENT && reason != OUT_REBOOTED)) {
        return;
    }
    const struct cluster_event *back = next_phase(event, PHASE_UP);
    report_add_subject(text, subject->cluster->label.shown);
    report_add(text, " removed %s", name_of(subject, event->said.member.member));
    add_instant(text, subject, " at", event->at);
    report_end_gist(text);
    report_add(text, " because it had %s", reason == OUT_SILENT ? "stopped answering" : "rebooted");
    if (back != NULL) {
        add_instant(text, subject, "; it joined again at", back->at);
    }
}

/* Describes how long heartbeats were missed on a network, and what the cluster used instead. Adds
 * nothing if the event names no alternative. */
static void tell_link(struct report_text *text, const struct subject *subject,
                      const struct cluster_event *event)
{
    const struct cluster_event *end = event->next;
    if (event->detail == NULL) {
        return;
    }
    while (end != NULL &&
           (end->kind != CLUSTER_LINK || end->said.link.network != event->said.link.network)) {
        end = end->next;
    }
    report_add_subject(text, subject->cluster->label.shown);
    report_add(text, " missed heartbeats on the network %s", event->text);
    add_span(text, subject, event, end);
    report_add(text, ", and used %s", event->detail);
}

/* Only a leader watches the witness, so the witness may have been lost much earlier. */
static void tell_witness(struct report_text *text, const struct subject *subject,
                         const struct cluster_event *event)
{
    if (event->said.witness.online == 0) {
        report_add_subject(text, subject->cluster->label.shown);
        const struct cluster_event *back = next_event(event, CLUSTER_WITNESS, true);
        add_instant(text, subject, " noticed at", event->at);
        report_add(text, " that it could not reach its witness %s", event->text);
        report_end_gist(text);
        if (back != NULL) {
            add_instant(text, subject, "; it reached it again at", back->at);
        } else {
            report_add(text, "; it did not reach it again");
        }
    }
}

/* Returns whether an earlier event of the same kind has the same text, which names a member or a
 * reason. */
static bool is_repeat(const struct subject *subject, const struct cluster_event *event)
{
    const struct cluster_event *first = subject->facts->events;
    while (first->kind != event->kind || strcmp(first->text, event->text) != 0) {
        first = first->next;
    }
    return first != event;
}

/* Describes the LUNs on which a node remains unfenced after all LUNs that respond have been
 * fenced. */
static void tell_unfenced(struct report_text *text, const struct subject *subject,
                          const struct cluster_event *event)
{
    const struct cluster_event *next =
        next_event(event->next, CLUSTER_UNFENCED, event->said.unfenced.member);
    int64_t others = event->said.unfenced.luns - 1;
    if (others < 0 || (next != NULL && next->at - event->at <
                                           cluster_at(subject, event->at)->heartbeat.interval_ns)) {
        return;
    }
    report_add_subject(text, subject->cluster->label.shown);
    report_add(text, " could not fence %s on %s", name_of(subject, event->said.unfenced.member),
               event->text);
    if (others > 0) {
        report_add(text, " and %lld other LUN%s", (long long)others, others > 1 ? "s" : "");
    }
    if (next != NULL) {
        add_instant(text, subject, " until", next->at);
    }
    report_end_gist(text);
    report_add(text, ", which no node reached%s; a VM fails over only when its LUNs are fenced",
               subject->is_real ? " or whose array refused" : "");
}

/* Describes the drift between two nodes' clocks, and the drift that leases tolerate. Adds nothing
 * if an earlier event named the same clock. */
static void tell_clock(struct report_text *text, const struct subject *subject,
                       const struct cluster_event *event)
{
    char measured[REPORT_FIGURE_BYTES];
    char allowed[REPORT_FIGURE_BYTES];
    if (!is_repeat(subject, event)) {
        report_add(text, "the clock of %s ran at least %s ppm %s than that of %s", event->text,
                   report_count((uint64_t)event->said.clock.ppm, measured),
                   event->said.clock.faster != 0 ? "faster" : "slower",
                   name_of(subject, event->member));
        report_end_gist(text);
        report_add(
            text,
            "; the leases of %s are safe only while each clock is within %s ppm (`clock-error`)",
            subject->cluster->label.shown,
            report_count((uint64_t)subject->cluster->clock_error_ppb / 1000, allowed));
    }
}

/* Says that a node refused a cluster message or the header of the disk witness, once for each
 * reason. */
static void tell_refused(struct report_text *text, const struct subject *subject,
                         const struct cluster_event *event)
{
    if (!is_repeat(subject, event)) {
        report_add_subject(text, name_of(subject, event->member));
        report_add(text, " refused %s",
                   event->said.refused.address == 0 ? "the header of the disk witness"
                                                    : "a cluster message");
        report_end_gist(text);
        add_instant(text, subject, " at", event->at);
        report_add(text, ": %s", event->text);
    }
}

static void tell_stalled(struct report_text *text, const struct subject *subject,
                         const struct cluster_event *event)
{
    report_add(text, "the cluster service of %s could not store its state",
               name_of(subject, event->member));
    report_end_gist(text);
    add_instant(text, subject, " at", event->at);
    report_add(text, ": %s", event->text);
}

static void tell_dead_service(struct report_text *text, const struct subject *subject,
                              const struct cluster_event *event)
{
    char figure[REPORT_FIGURE_BYTES];
    if (event->said.service.runs != 0 || event->changes_joining) {
        return;
    }
    report_add(text, "the cluster service of %s died", name_of(subject, event->member));
    add_instant(text, subject, " at", event->at);
    report_end_gist(text);
    const sim_time isolation_ns = cluster_at(subject, event->at)->node_isolation_ns;
    if (isolation_ns > 0) {
        report_add(text, "; its VMs could run on without it for %s (`isolation`)",
                   report_time(isolation_ns, figure));
    } else {
        report_add(text, "; without `isolation`, that stops the VMs of a node at once");
    }
}

/* Says how long a node waited to join a cluster without forming one, if the event begins such a
 * wait. */
static void tell_prevented(struct report_text *text, const struct subject *subject,
                           const struct cluster_event *event)
{
    const struct cluster_event *end = event->next;
    if (event->said.service.only_joins == 0 || !event->changes_joining) {
        return;
    }
    while (end != NULL && (end->kind != CLUSTER_SERVICE || end->member != event->member ||
                           end->said.service.only_joins != 0)) {
        end = end->next;
    }
    report_add_subject(text, name_of(subject, event->member));
    report_add(text, " waited for a cluster to join, and formed none,");
    add_span(text, subject, event, end);
}

/* Describes which changes of the cluster database a forced quorum discarded, and whether other
 * nodes still had quorum. */
static void tell_forced(struct report_text *text, const struct subject *subject,
                        const struct cluster_event *event)
{
    const char *objects[LOST_OBJECTS_MAX];
    uint32_t named = 0;
    uint64_t lost = 0;
    char figure[REPORT_FIGURE_BYTES];

    for (const struct cluster_change *change = subject->facts->changes;
         change != NULL && change->index > (uint64_t)event->said.forced.last_index;
         change = change->earlier) {
        if (change->index >= (uint64_t)event->said.forced.new_index) {
            continue;
        }
        uint32_t i = 0;
        while (i < named && strcmp(objects[i], change->object) != 0) {
            i++;
        }
        if (i == named && named < LOST_OBJECTS_MAX) {
            objects[named++] = change->object;
        }
        lost++;
    }

    report_add(text, "the forced quorum on %s discarded %s of the cluster database",
               name_of(subject, event->member),
               lost == 0 ? "no change" : report_plural(lost, "change", "changes", figure));
    report_end_gist(text);
    for (uint32_t i = 0; i < named; i++) {
        report_add(text, "%s%s", i == 0 ? " that only other nodes had, such as to " : ", ",
                   objects[i]);
    }
    if (event->others_had_quorum) {
        report_add(
            text,
            "; other nodes still had quorum, so their VMs lost their disks and could run twice");
    }
}

static const struct {
    enum members_record kind;
    void (*add)(struct report_text *, const struct subject *, const struct cluster_event *);
    const char *more; /* The predicate of the summary "office ... 5 times in all". */
} sentences[] = {
    {CLUSTER_QUORUM, tell_quorum, "lost its quorum"},
    {CLUSTER_FORCED, tell_forced, "had its quorum forced"},
    {CLUSTER_SERVICE, tell_dead_service, "lost the cluster service of a node"},
    {CLUSTER_SERVICE, tell_prevented, "had quorum prevented on a node"},
    {CLUSTER_MEMBER, tell_isolation, "isolated a node"},
    {CLUSTER_MEMBER, tell_removal, "removed a node"},
    {CLUSTER_MEMBER, tell_quarantine, "quarantined a node"},
    {CLUSTER_UNFENCED, tell_unfenced, "could not fence a node"},
    {CLUSTER_LINK, tell_link, "lost a network"},
    {CLUSTER_WITNESS, tell_witness, "lost its witness"},
    {CLUSTER_CLOCK, tell_clock, "found a clock that drifts"},
    {CLUSTER_STALLED, tell_stalled, "could not store its state"},
    {CLUSTER_REFUSED, tell_refused, "found a new reason to refuse messages"},
};

/* Returns an event's sentence without node names and in whole seconds. Similar events of
 * different nodes then give equal texts. */
static struct report_text likeness(const struct subject *subject, size_t sentence,
                                   const struct cluster_event *event)
{
    struct subject alike = *subject;
    struct report_text like = {0};
    alike.is_vague = true;
    sentences[sentence].add(&like, &alike, event);
    return like;
}

/* Reports a cluster's quorum and its notable events. After TOLD_MAX different sentences of one
 * kind, it gives only the total. */
static void tell_cluster(const struct teller *teller, const struct subject *subject)
{
    const struct cluster_event *formed = next_event(subject->facts->events, CLUSTER_QUORUM, true);
    struct report_text text = {0};
    enum harm harm = HARM_NONE;

    report_add_subject(&text, subject->cluster->label.shown);
    if (formed == NULL) {
        report_add(&text, " never had quorum");
    } else if (formed->at > cluster_at(subject, formed->at)->heartbeat.interval_ns) {
        report_add(&text, " had no quorum");
        add_instant(&text, subject, " until", formed->at);
    } else if (next_event(formed, CLUSTER_QUORUM, false) == NULL &&
               !caveats_concern(&teller->result->results, subject->cluster->name)) {
        report_add(&text, " kept its quorum");
        harm = HARM_NO_NEWS;
    }
    if (text.length > text.subject_length) {
        teller_say_as(teller, &text, (struct sentence_traits){.harm = harm});
        sentences_last(teller->sentences)->is_news = harm == HARM_NONE;
        teller_explain_by_gist(teller, subject->cluster->label.shown, "*quorum*");
    }

    for (size_t i = 0; i < ARRAY_LENGTH(sentences); i++) {
        struct report_text last = {0};
        uint32_t count = 0, unlike = 0;
        for (const struct cluster_event *event = subject->facts->events; event != NULL;
             event = event->next) {
            text = (struct report_text){0};
            if (event->kind == sentences[i].kind) {
                sentences[i].add(&text, subject, event);
            }
            if (text.length == 0) {
                continue;
            }

            bool of_node = event->kind == CLUSTER_MEMBER || event->kind == CLUSTER_UNFENCED;
            const char *name = of_node ? name_of(subject, key_of(event)) : "";
            const struct report_text like = likeness(subject, i, event);
            unlike += !of_node || strcmp(like.bytes, last.bytes) != 0;
            last = like;
            count++;
            if (unlike <= TOLD_MAX) {
                struct sentence_traits traits = teller->traits;
                traits.like = of_node ? like.bytes : NULL;
                traits.name = name;
                teller_say_as(teller, &text, traits);
                sentences_last(teller->sentences)->is_news = event->kind == CLUSTER_QUORUM ||
                                                             event->kind == CLUSTER_FORCED ||
                                                             sentences[i].add == tell_quarantine;
                if (event->kind == CLUSTER_QUORUM) {
                    teller_explain_by_gist(teller, subject->cluster->label.shown, "*quorum*");
                }
            }
        }

        if (unlike > TOLD_MAX) {
            text = (struct report_text){0};
            report_add_subject(&text, subject->cluster->label.shown);
            report_add(&text, " %s %u times in all", sentences[i].more, count);
            teller_say(teller, &text);
        }
    }
}

static void tell(const struct teller *teller)
{
    for (uint32_t i = 0; i < teller->scenario->cluster_count; i++) {
        struct subject subject = subject_of(teller->result, i);
        tell_cluster(teller, &subject);
    }
}

/* ---- the table of events ---- */

/* Appends a short description of a cluster event, or nothing if the event is not one that the table
 * lists. */
static void add_entry(struct report_text *text, const struct subject *subject,
                      const struct cluster_event *event)
{
    static const char *const phases[MEMBER_PHASES] = {
        [PHASE_ABSENT] = "is absent",           [PHASE_UP] = "is up",
        [PHASE_ISOLATED] = "is isolated",       [PHASE_OUT] = "is removed",
        [PHASE_EXPIRED] = "has left",           [PHASE_FENCED] = "is fenced",
        [PHASE_QUARANTINED] = "is quarantined", [PHASE_EVICTED] = "is evicted",
    };
    switch (event->kind) {
    case CLUSTER_QUORUM:
        report_add(text, "quorum is %s", event->said.quorum.has != 0 ? "regained" : "lost");
        break;
    case CLUSTER_ELECTED:
        report_add(text, "%s is elected by ", name_of(subject, event->member));
        add_set(text, subject,
                judge_recorded_voters(event->said.elected.votes, subject->cluster->nodes.count, 0));
        break;
    case CLUSTER_VOTES:
        report_add(text, "votes: ");
        add_set(text, subject,
                judge_recorded_voters(event->said.votes.voters, subject->cluster->nodes.count,
                                      event->said.votes.count));
        break;
    case CLUSTER_MEMBER:
        if (event->said.member.state != PHASE_EXPIRED || event->is_removal) {
            report_add(text, "%s %s", name_of(subject, event->said.member.member),
                       phases[event->said.member.state]);
        }
        break;
    case CLUSTER_UNFENCED:
        if (event->said.unfenced.luns > 0) {
            report_add(text, "%s keeps its keys on %s%s",
                       name_of(subject, event->said.unfenced.member), event->text,
                       event->said.unfenced.luns > 1 ? " and other LUNs" : "");
        } else {
            report_add(text, "%s is fenced on all LUNs",
                       name_of(subject, event->said.unfenced.member));
        }
        break;
    case CLUSTER_LINK:
        report_add(text, "%s %s %s on the network %s", name_of(subject, event->member),
                   event->said.link.up != 0 ? "hears" : "misses",
                   name_of(subject, event->said.link.member), event->text);
        break;
    case CLUSTER_WITNESS:
        report_add(text, "the witness is %s",
                   event->said.witness.online != 0 ? "online" : "offline");
        break;
    case CLUSTER_ADOPTED:
        report_add(text, "%s takes the newer database from the witness",
                   name_of(subject, event->member));
        break;
    case CLUSTER_FORCED:
        report_add(text, "quorum is forced on %s", name_of(subject, event->member));
        break;
    default:
        break;
    }
}

/* Returns a table of the events after the cluster had formed, or NULL if there were none. */
static struct report_table *event_table(const struct subject *subject, uint32_t rows_max)
{
    const struct cluster_event *formed = next_event(subject->facts->events, CLUSTER_QUORUM, true);
    struct report_table *table = report_table_new("rl");
    char figure[REPORT_FIGURE_BYTES];
    uint32_t rows = 0;
    report_cell(table, "time");
    report_cell(table, "cluster %s", subject->cluster->label.shown);
    report_row(table, NULL);
    for (const struct cluster_event *event = formed != NULL ? formed->next : NULL; event != NULL;
         event = event->next) {
        struct report_text text = {0};
        add_entry(&text, subject, event);
        if (text.length > 0 && ++rows <= rows_max) {
            report_cell(table, "%s", report_moment(event->at, figure));
            report_cell(table, "%s", text.bytes);
            report_row(table, NULL);
        }
    }
    if (rows == 0) {
        report_table_free(table);
        return NULL;
    }
    if (rows > rows_max) {
        report_cell(table, "%s", "");
        report_cell(table, "and %s",
                    report_plural(rows - rows_max, "more event", "more events", figure));
        report_row(table, NULL);
    }
    return table;
}

/* Shows a table of events for each cluster. */
static void show(struct report_page *page)
{
    for (uint32_t i = 0; i < page->result->scenario->cluster_count; i++) {
        struct subject subject = subject_of(page->result, i);
        page->table(page, event_table(&subject, page->rows_max));
    }
}

/* Returns whether an expectation mentions quorum, membership or another topic of this section. */
static bool concerns(const struct run_result *result)
{
    static const char *const topics[] = {"quorum",  "votes",           ".membership",
                                         ".leader", ".elections",      ".fenced",
                                         ".remov",  ".cluster-service"};
    for (size_t i = 0; i < ARRAY_LENGTH(topics); i++) {
        if (any_expectation_mentions(result->scenario, topics[i])) {
            return true;
        }
    }
    return false;
}

const struct report_section report_section_cluster = {
    .title = "Cluster membership", .tell = tell, .show = show, .concerns = concerns};

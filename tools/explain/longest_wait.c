/* tools/explain/longest_wait.c - reads the waits of clusters, VMs and disks from a recording. */
#include "tools/explain/longest_wait.h"

#include "cluster/members/members.h"
#include "cluster/members/members_records.h"
#include "cluster/replica/replica_records.h"
#include "language/part_labels.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/item.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "records/power_state.h"
#include "report/storage/fault_log.h"
#include "sim/basics.h"
#include "viz/history/failovers.h"
#include "viz/history/history_book.h"
#include "viz/history/history_clusters.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define FELT_NS     SIM_S
#define WORDS_BYTES 256U

enum incident_kind { INCIDENT_NONE, INCIDENT_DOWN, INCIDENT_DISK, INCIDENT_TO_FAILURE };

struct incident {
    enum incident_kind kind;
    uint32_t vm; /* The VM's index in the history, or SIM_NONE. */
    sim_time from, until;
    bool ends_in_error; /* The wait for a disk ended with an I/O error. */
};

struct wait {
    sim_time from, until;
    /* The words that follow "The longest wait was"; empty if no wait is in progress. */
    char what[WORDS_BYTES];
};

static int64_t value_of(const struct record_kind *kind, const struct record *record,
                        const char *name)
{
    uint8_t field = history_field(kind, name);
    return field < RECORD_VALUES_MAX ? record->values[field] : 0;
}

static bool is_kind(const struct record_kind *kind, const char *name)
{
    return strcmp(kind->name, name) == 0;
}

/* ---- the faults of the run ---- */

static struct period period_by_history(const void *context, uint32_t item)
{
    const struct explained *run = context;
    const struct history *history = run->history;
    for (uint32_t i = 0; i < history->action_count; i++) {
        if (strcmp(history->actions[i].name, run->scenario->timeline[item].name) == 0) {
            return (struct period){history->actions[i].from, history->actions[i].until};
        }
    }
    return (struct period){SIM_NEVER, SIM_NEVER};
}

/* The run must have its scenario. `root` is an action of the history, or SIM_NONE. */
static struct fault_log fault_log_of(const struct explained *run, uint32_t root)
{
    struct fault_log log = {run->scenario, period_by_history, run, SIM_NONE};
    for (uint32_t i = 0; root != SIM_NONE && i < run->scenario->item_count; i++) {
        if (strcmp(run->history->actions[root].name, run->scenario->timeline[i].name) == 0) {
            log.root = i;
        }
    }
    return log;
}

/* Returns whether a record of the part with this path leads to the fault. */
static bool has_reached(const struct explained *run, const struct history_fault *fault,
                        const char *path)
{
    for (uint32_t i = 0; i < fault->reached_count; i++) {
        if (strcmp(recording_origin(run->recording, fault->reached[i]), path) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns whether a fault is the only one, or the run went wrong while it lasted or soon after. A
 * client takes a while to notice that its requests are lost, and to send them again. */
static bool led_to_failure(const struct explained *run, struct period fault)
{
    const sim_time wrong_at = run->story->wrong_at;
    const sim_time length = fault.until - fault.from;
    return length > 0 && fault.from <= wrong_at &&
           (run->history->fault_count == 1 || wrong_at <= fault.until + length + FELT_NS);
}

/* Appends a sentence if a fault left the sender of the traffic `item` without a link. Returns
 * whether one did. */
static bool add_cut_off(struct report_text *text, const struct explained *run,
                        const struct scenario_item *item)
{
    const struct scenario_part client =
        item_part(item, item->kind == SCENARIO_VIDEO ? "to" : "from");
    char length[REPORT_FIGURE_BYTES];
    char moment[REPORT_FIGURE_BYTES];
    for (uint32_t i = 0; i < run->history->fault_count; i++) {
        const struct history_fault *fault = &run->history->faults[i];
        const struct period period = {fault->from, MIN(fault->until, run->history->end)};
        const struct fault_log log = fault_log_of(run, fault->action);
        struct report_text why = {0};
        if (client.kind == SCENARIO_CLIENT &&
            (has_reached(run, fault, item->name) ||
             has_reached(run, fault, scenario_part_name(run->scenario, client))) &&
            led_to_failure(run, period) &&
            fault_log_add_cut_off(&why, &log, client, item_index(item, "over"), period)) {
            report_add(text, "%s itself was cut off for %s from %s: %s.",
                       part_shown(run->scenario, client),
                       report_time(period.until - period.from, length),
                       report_moment(period.from, moment), why.bytes);
            return true;
        }
    }
    return false;
}

static bool is_of_name(char c)
{
    return isalnum((unsigned char)c) || c == '-' || c == '_' || c == '/';
}

/* Returns whether `name` stands as a whole word in the text of an expectation. */
static bool text_has_name(const char *text, const char *name)
{
    const size_t length = strlen(name);
    for (const char *at = text; length > 0 && (at = strstr(at, name)) != NULL; at++) {
        if ((at == text || !is_of_name(at[-1])) && !is_of_name(at[length])) {
            return true;
        }
    }
    return false;
}

/* Appends that a client was cut off, if the failure is about its traffic. */
static bool add_cut_off_client(struct report_text *text, const struct explained *run)
{
    const struct history_mark *failure = run->story->failure;
    for (uint32_t i = 0; run->scenario != NULL && i < run->scenario->item_count; i++) {
        const struct scenario_item *item = &run->scenario->timeline[i];
        const bool is_traffic = item->kind == SCENARIO_PING || item->kind == SCENARIO_REQUEST ||
                                item->kind == SCENARIO_VIDEO || item->kind == SCENARIO_BULK;
        if (is_traffic && failure != NULL && !failure->is_oracle &&
            text_has_name(failure->text, item->name) && add_cut_off(text, run, item)) {
            return true;
        }
    }
    return false;
}

/* ---- the period to explain ---- */

/* Replaces `best` by `other` if `other` is longer and began no later than the failure. */
static void offer_incident(struct incident *best, struct incident other, const struct story *story)
{
    if (other.from <= story->wrong_at && other.until - other.from > best->until - best->from) {
        *best = other;
    }
}

/* Replaces `best` by the longest outage of the VM `subject` that began no later than the failure,
 * if that outage is longer. SIM_NONE stands for all VMs. */
static void find_outages(struct incident *best, const struct explained *run, uint32_t subject)
{
    for (uint32_t vm = 0; vm < run->history->vm_count; vm++) {
        struct history_outage outage = {0};
        while ((subject == SIM_NONE || vm == subject) && outage_next(run->history, vm, &outage)) {
            offer_incident(best,
                           (struct incident){INCIDENT_DOWN, vm, outage.from, outage.until, false},
                           run->story);
        }
    }
}

/* Offers each long disk wait as the period to explain. Both stalls and request latencies count:
 * a stall delays all requests of a disk, while a dead path delays only some. */
static void find_disk_waits(struct incident *best, const struct explained *run, uint32_t subject)
{
    struct record record;
    recording_seek(run->recording, 0);
    while (recording_next(run->recording, &record)) {
        const struct record_kind *kind = recording_kind(run->recording, record.kind);
        if (strncmp(kind->name, "io.", 3) != 0) {
            continue;
        }
        sim_time lasted =
            MAX(value_of(kind, &record, "latency"), value_of(kind, &record, "lasted"));
        sim_time until =
            record.time - MIN(MAX(value_of(kind, &record, "ended_ago"), 0), record.time);
        bool failed = is_kind(kind, "io.failed") || value_of(kind, &record, "failed") > 0;
        for (uint32_t vm = 0; lasted >= FELT_NS && lasted <= until && vm < run->history->vm_count;
             vm++) {
            if (run->history->vms[vm].origin == record.origin &&
                (subject == SIM_NONE || vm == subject)) {
                offer_incident(best,
                               (struct incident){INCIDENT_DISK, vm, until - lasted, until, failed},
                               run->story);
            }
        }
    }
}

/* Chooses the period to explain, as longest_wait.h describes. */
static struct incident incident_of(const struct explained *run)
{
    const struct story *story = run->story;
    const char *asked = story->failure != NULL ? story->failure->text : "";
    uint32_t subject = story_vm(story);
    struct incident down = {0};
    struct incident disk = {0};
    find_outages(&down, run, subject);
    find_disk_waits(&disk, run, subject);
    bool asks_disk = strstr(asked, ".io.") != NULL;
    if (disk.kind != INCIDENT_NONE &&
        (asks_disk || disk.until - disk.from > 2 * (down.until - down.from))) {
        return disk;
    }
    bool asks_pause = strstr(asked, "downtime") != NULL || strstr(asked, ".away") != NULL;
    if (down.until - down.from >= FELT_NS || (asks_pause && down.kind != INCIDENT_NONE)) {
        return down;
    }
    struct incident incident = {.vm = subject, .until = story->wrong_at};
    for (uint32_t i = 0; i < story->steps.count && story->failure != NULL; i++) {
        const struct step *step = &story->steps.items[i];
        if (step_is_input(step) && step->at < story->wrong_at &&
            story->wrong_at < run->history->end) {
            incident.kind = INCIDENT_TO_FAILURE;
            incident.from = step->at;
        }
    }
    return incident;
}

/* ---- waits that records show ---- */

struct search {
    const struct explained *run;
    struct incident incident;
    struct wait longest;
    /* The waits in progress. */
    struct wait of_vm, *of_members, *of_quorum; /* The last two are arrays indexed by machine. */
    /* The failover that the period covers; `until` is 0 if there is none. */
    struct failover failover;
    uint32_t owner; /* the machine that last took the VM */
    sim_time last_fault;
    /* A volume of the VM that got a coordinator in the second half of the period, or "". */
    char mounted[WORDS_BYTES];
    bool saw_tcp_timeout; /* A TCP timeout occurred within the period. */
};

/* Ends a wait, clips it to the period, and keeps it if it is the longest so far. */
static void end_wait(struct search *search, struct wait *wait, sim_time at)
{
    wait->from = MAX(wait->from, search->incident.from);
    wait->until = MIN(at, search->incident.until);
    if (wait->what[0] != '\0' &&
        wait->until - wait->from > search->longest.until - search->longest.from) {
        search->longest = *wait;
    }
    wait->what[0] = '\0';
}

/* Ends the current wait in `wait` and begins one described by the three strings. If the
 * description is unchanged, the current wait continues. */
static void begin_wait(struct search *search, struct wait *wait, sim_time at, const char *before,
                       const char *name, const char *after)
{
    struct wait next = {.from = at};
    (void)snprintf(next.what, sizeof next.what, "%s%.150s%s", before, name, after);
    if (strcmp(next.what, wait->what) != 0) {
        end_wait(search, wait, at);
        *wait = next;
    }
}

/* Begins or ends the wait for a member when its membership phase changes. A failover waits only
 * for the nodes that had the VM. */
static void read_member(struct search *search, const struct history_cluster *cluster,
                        const struct record_kind *kind, const struct record *record)
{
    uint64_t member = (uint64_t)value_of(kind, record, "member");
    int64_t phase = value_of(kind, record, "state");
    if (member >= MEMBERS_MAX || cluster->members[member].cluster == NULL) {
        return;
    }

    uint32_t machine = cluster->members[member].machine;
    const struct history *history = search->run->history;
    const char *node = recording_origin(history->recording, history->machines[machine].origin);
    struct wait *wait = &search->of_members[machine];
    if (search->failover.until > 0 && machine != search->failover.source &&
        machine != search->owner) {
        end_wait(search, wait, record->time);
        return;
    }

    if (wait->what[0] == '\0' && value_of(kind, record, "reason") != OUT_LEFT &&
        (phase == PHASE_ISOLATED || phase == PHASE_OUT) && search->last_fault != SIM_NEVER) {
        begin_wait(search, wait, search->last_fault, "for the heartbeats of ", node,
                   " to time out (`heartbeat`)");
    }

    if (phase == PHASE_ISOLATED) {
        begin_wait(search, wait, record->time, "the isolation time of ", node, " (`isolation`)");
    } else if (phase == PHASE_OUT) {
        begin_wait(search, wait, record->time, "for the lease of ", node, " to expire");
    } else if (phase == PHASE_EXPIRED) {
        begin_wait(search, wait, record->time, "for ", node, " to be fenced");
    } else {
        end_wait(search, wait, record->time);
    }
}

/* Returns the cluster member that wrote the record, or NULL unless it belongs to the VM's
 * cluster. The cluster of the VM's replica delays nothing. */
static const struct history_member *writer_of(const struct search *search,
                                              const struct record *record)
{
    struct history *history = search->run->history;
    const struct history_place *place =
        history_place((struct history_book *)(void *)history, record->origin);
    if (place == NULL || place->sort != HISTORY_IS_MACHINE) {
        return NULL;
    }
    const struct history_member *member = history->machines[place->index].member;
    uint32_t vm = search->incident.vm;
    bool matters = member != NULL &&
                   (vm == SIM_NONE || member->cluster == cluster_of_vm(history, vm, record->time));
    return matters ? member : NULL;
}

/* Begins or ends the waits that a cluster member's record implies, such as those for quorum or for
 * the start of the incident's VM. */
static void read_cluster(struct search *search, const struct history_member *writer,
                         const struct record_kind *kind, const struct record *record)
{
    const struct recording *recording = search->run->recording;
    bool is_own = strncmp(kind->name, "group.", 6) == 0 &&
                  value_of(kind, record, "vm") == search->incident.vm;
    if (is_kind(kind, "cluster.member")) {
        read_member(search, writer->cluster, kind, record);
    } else if (is_own && is_kind(kind, "group.waits")) {
        begin_wait(search, &search->of_vm, record->time, "for its start: ", record->text, "");
    } else if (is_own && is_kind(kind, "group.boots")) {
        end_wait(search, &search->of_vm, record->time);
    } else if (is_own && is_kind(kind, "group.offline")) {
        begin_wait(search, &search->of_vm, record->time,
                   "for an administrator: the cluster left it off", "", "");
    } else if (is_kind(kind, "cluster.quorum") && value_of(kind, record, "has") == 0) {
        begin_wait(search, &search->of_quorum[writer->machine], record->time, "for ",
                   recording_origin(recording, record->origin), " to regain quorum");
    } else if (is_kind(kind, "cluster.quorum") || is_kind(kind, "machine.state")) {
        end_wait(search, &search->of_quorum[writer->machine], record->time);
    }
    /* The new owner has quorum, so the other nodes' waits for quorum do not delay the restart. */
    if (is_own && is_kind(kind, "group.owned")) {
        search->owner = writer->machine;
        for (uint32_t i = 0; i < search->run->history->machine_count; i++) {
            search->of_quorum[i].what[0] = '\0';
        }
    }
}

static void end_waits_of_nodes(struct search *search, sim_time at)
{
    for (uint32_t i = 0; i < search->run->history->machine_count; i++) {
        end_wait(search, &search->of_members[i], at);
        end_wait(search, &search->of_quorum[i], at);
    }
}

/* Returns whether a volume with a disk of the VM was mounted in the second half of the period. */
static bool is_late_mount(const struct search *search, const struct record *record)
{
    const struct incident *incident = &search->incident;
    const struct scenario *scenario = search->run->scenario;
    if (scenario == NULL || incident->vm >= scenario->vm_count ||
        record->time - incident->from < (incident->until - incident->from) / 2) {
        return false;
    }
    const struct scenario_vm *vm = &scenario->vms[incident->vm];
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        const char *place = scenario_place_of(scenario, &vm->disks[i]).name;
        const char *volume = place != NULL ? strchr(place, '/') : NULL;
        if (volume != NULL &&
            (strcmp(place, record->text) == 0 || strcmp(volume + 1, record->text) == 0)) {
            return true;
        }
    }
    return false;
}

/* Updates the search from one record: the time of the last fault, whether TCP timed out, and the
 * waits that begin or end. */
static void read_record(struct search *search, const struct record *record)
{
    const struct record_kind *kind = recording_kind(search->run->recording, record->kind);
    const struct history_member *writer = writer_of(search, record);
    if (is_kind(kind, "fault.starts") || (writer != NULL && is_kind(kind, "machine.state") &&
                                          !power_state_runs(power_state_of(record)))) {
        search->last_fault = record->time;
    } else if (is_kind(kind, "net.tcp_timeout")) {
        search->saw_tcp_timeout |= record->time >= search->incident.from;
    } else if (is_kind(kind, "volume.mounted") && is_late_mount(search, record)) {
        (void)snprintf(search->mounted, sizeof search->mounted, "%s", record->text);
    } else if (is_kind(kind, "replica.life") &&
               value_of(kind, record, "vm") == search->incident.vm &&
               value_of(kind, record, "how") != REPLICA_HOW_TEST) {
        end_wait(search, &search->of_vm, record->time);
        end_waits_of_nodes(search, record->time);
    }
    if (writer != NULL) {
        read_cluster(search, writer, kind, record);
    }
}

/* Finds the failover that the period covers, and derives waits from its steps, because nodes
 * that are down record nothing. */
static void read_failover(struct search *search)
{
    const struct history *history = search->run->history;
    const struct failover *failover = &search->failover;
    for (struct failover one = {0}; failover_next_of(history, search->incident.vm, &one);) {
        if (one.from == search->incident.from) {
            search->failover = one;
        }
    }
    for (struct failover_part part = {0}; failover_next_part(history, failover, &part);) {
        const struct history_machine *node = &history->machines[failover->source];
        struct wait wait = {0};
        if (part.step == FAILOVER_BOOTS) {
            begin_wait(search, &wait, part.from, "its own boot (`boot-time`)", "", "");
        } else if (!failover_has_left_site(history, failover, part.from) &&
                   failover_has_left_site(history, failover, part.until)) {
            begin_wait(search, &wait, part.from, "for the failover to its replica", "", "");
        } else if (part.step == FAILOVER_NO_POWER) {
            begin_wait(search, &wait, part.from, "for the nodes of ", node->member->cluster->name,
                       " to get power");
        } else if (part.step == FAILOVER_NODE_DOWN) {
            begin_wait(search, &wait, part.from, "for ", node->name, " to run again");
        }
        end_wait(search, &wait, part.until);
    }
}

/* Returns whether the period is long enough for the `disk-timeout` of some node to have expired. */
static bool may_have_timed_out(const struct scenario *scenario, const struct incident *incident)
{
    bool may = scenario == NULL;
    for (uint32_t i = 0; !may && i < scenario->node_count; i++) {
        may = incident->until - incident->from + FELT_NS >= scenario->nodes[i].disk_timeout_ns;
    }
    return may;
}

/* Returns the action to which the record that ends the VM's wait for a disk leads, or SIM_NONE. */
static uint32_t root_of_disk_wait(const struct search *search)
{
    const struct history *history = search->run->history;
    for (uint32_t i = 0; i < history->event_count; i++) {
        const struct history_event *event = &history->events[i];
        if (event->at >= search->incident.until && event->action != SIM_NONE &&
            event->origin == history->vms[search->incident.vm].origin &&
            strncmp(recording_kind(history->recording, event->kind)->name, "io.", 3) == 0) {
            return event->action;
        }
    }
    return SIM_NONE;
}

/* Returns whether the root struck one of several paths of a node to the array during the period. */
static bool lost_a_path(const struct search *search, uint32_t root, uint32_t san)
{
    const struct fault_log log = fault_log_of(search->run, root);
    const struct period period = {search->incident.from, search->incident.until};
    for (uint32_t node = 0; node < log.scenario->node_count; node++) {
        if (fault_log_paths(&log, node, san, period) == STRUCK_SOME_PATHS) {
            return true;
        }
    }
    return false;
}

/* Infers what a disk waited for, unless a recorded wait covers half of the period. Nodes do not
 * record their storage paths. A request is taken to have switched paths if its cause struck one, TCP
 * retransmitted, and it succeeded within a path timeout although no fault ended. */
static void name_disk_wait(struct search *search)
{
    const struct incident *incident = &search->incident;
    const struct history *history = search->run->history;
    const struct scenario *scenario = search->run->scenario;
    const uint32_t root = root_of_disk_wait(search);
    struct wait wait = {0};

    for (uint32_t i = 0; scenario != NULL && search->saw_tcp_timeout && i < scenario->array_count;
         i++) {
        if (incident->until - incident->from <= scenario_path_wait(&scenario->sans[i]) + FELT_NS &&
            lost_a_path(search, root, i)) {
            begin_wait(search, &wait, incident->from, "for a dead path to ", scenario->sans[i].name,
                       scenario->sans[i].link_down_ns != QUANTITY_ABSENT
                           ? " to time out (`link-down-timeout`)"
                           : " to time out (`path-timeout`)");
            break;
        }
    }

    if (search->mounted[0] != '\0' && wait.what[0] == '\0') {
        begin_wait(search, &wait, incident->from, "for a new coordinator of ", search->mounted, "");
    }

    for (const struct history_fault *fault = history->faults;
         fault != history->faults + history->fault_count; fault++) {
        if (root != SIM_NONE && fault->action == root && fault->until > incident->from &&
            fault->until <= incident->until) {
            wait.what[0] = '\0';
            begin_wait(search, &wait, incident->from, "for the end of the fault on ", fault->where,
                       "");
        }
    }

    if (incident->ends_in_error) {
        wait.what[0] = '\0';
        begin_wait(search, &wait, incident->from,
                   may_have_timed_out(scenario, incident)
                       ? "for its requests to time out and fail (`disk-timeout`)"
                       : "for its storage to stop failing its requests",
                   "", "");
    }

    if (search->longest.until - search->longest.from < (incident->until - incident->from) / 2) {
        end_wait(search, &wait, incident->until);
    }
}

/* Returns the longest wait within the period that the records show. */
static struct wait longest_recorded(const struct explained *run, const struct incident *incident)
{
    size_t machines = run->history->machine_count;
    struct search search = {
        .run = run, .incident = *incident, .owner = SIM_NONE, .last_fault = SIM_NEVER};
    struct record record;
    search.of_members = checked_calloc((2 * machines) + 1, sizeof *search.of_members);
    search.of_quorum = search.of_members + machines;
    if (incident->kind == INCIDENT_DOWN) {
        read_failover(&search);
    }
    recording_seek(run->recording, 0);
    while (recording_next(run->recording, &record) && record.time <= incident->until) {
        read_record(&search, &record);
    }
    if (incident->kind == INCIDENT_DOWN) {
        end_wait(&search, &search.of_vm, SIM_NEVER);
    }
    /* If the disk answered again, it did not depend on the waits that are still in progress. */
    if (incident->kind != INCIDENT_DISK || incident->until == run->history->end) {
        end_waits_of_nodes(&search, SIM_NEVER);
    }
    if (incident->kind == INCIDENT_DISK) {
        name_disk_wait(&search);
    }
    free(search.of_members);
    return search.longest;
}

/* ---- pauses of the story ---- */

/* Returns the longest gap before a relevant step of the incident, described as a wait for that
 * step. The result is all zero if there is none. */
static struct wait longest_pause(const struct explained *run, const struct incident *incident)
{
    const struct steps *steps = &run->story->steps;
    uint32_t vm = incident->vm != SIM_NONE ? run->history->vms[incident->vm].origin : SIM_NONE;
    struct wait longest = {0};
    char moment[REPORT_FIGURE_BYTES];
    sim_time from = incident->from;
    for (uint32_t i = 0; i < steps->count && steps->items[i].at <= incident->until; i++) {
        const struct step *step = &steps->items[i];
        bool concerns =
            step->vm == vm || vm == SIM_NONE || (step->role != STEP_EFFECT && step->vm == SIM_NONE);
        if (step->at < from || !concerns || step->rule->weight == STEP_SYMPTOM) {
            continue;
        }
        if (step->at - from > longest.until - longest.from) {
            longest = (struct wait){.from = from, .until = step->at};
            (void)snprintf(longest.what, sizeof longest.what,
                           "over at %s, with the step \"%.200s\"", report_moment(step->at, moment),
                           step->sentence);
        }
        from = step->at;
    }
    return longest;
}

/* Returns the words that qualify an incident's length. A downtime ends when the processors run, which
 * for a guest with an image may be long before it has booted. */
static const char *qualifier_of(const struct explained *run, const struct incident *incident)
{
    if (incident->until == run->history->end) {
        return ", until the run ended";
    }
    if (incident->kind != INCIDENT_DOWN || run->scenario == NULL ||
        incident->vm >= run->scenario->vm_count) {
        return "";
    }
    const struct scenario_vm *vm = &run->scenario->vms[incident->vm];
    return vm->guest.image != NULL && vm->failover.boot_ns == 0 ? ", not counting any boot" : "";
}

void longest_wait_add(struct report_text *text, const struct explained *run)
{
    char length[REPORT_FIGURE_BYTES];
    char moment[REPORT_FIGURE_BYTES];
    const struct incident incident = incident_of(run);
    const struct history_mark *failure = run->story->failure;
    if (add_cut_off_client(text, run) || incident.kind == INCIDENT_NONE) {
        return;
    }
    struct wait wait = longest_recorded(run, &incident);
    struct wait pause = longest_pause(run, &incident);
    if (wait.until - wait.from < (pause.until - pause.from) / 2 &&
        (failure == NULL || !failure->is_oracle)) {
        wait = pause;
    }
    if (wait.until - wait.from <= (incident.until - incident.from) / 10) {
        return;
    }
    if (incident.kind != INCIDENT_TO_FAILURE) {
        report_add(text, "%s %s %s%s%s. ", run->history->vms[incident.vm].name,
                   incident.kind == INCIDENT_DOWN ? "was down for" : "waited",
                   report_time(incident.until - incident.from, length),
                   incident.kind == INCIDENT_DOWN ? "" : " for a disk",
                   qualifier_of(run, &incident));
    }
    report_add(text, "The longest wait, %s from %s, was %s.",
               report_time(wait.until - wait.from, length), report_moment(wait.from, moment),
               wait.what);
}

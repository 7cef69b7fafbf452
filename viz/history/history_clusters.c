/* viz/history/history_clusters.c - reads the records of cluster members and groups. */
#include "viz/history/history_clusters.h"

#include "base/report_text.h"
#include "cluster/groups/groups_records.h"
#include "cluster/members/members_records.h"
#include "viz/history/history_book.h"

#include <stdlib.h>
#include <string.h>

/* ---- who a record is about ---- */

/* Returns the member that wrote the record, or NULL. */
static struct history_member *writer_of(struct history_book *book, const struct record *record)
{
    const struct history_place *place = history_place(book, record->origin);
    return place != NULL && place->sort == HISTORY_IS_MACHINE
               ? book->history.machines[place->index].member
               : NULL;
}

/* Returns the member with this number in the cluster of the record's writer, or NULL. */
static struct history_member *peer_of(struct history_book *book, const struct record *record,
                                      int64_t number)
{
    const struct history_member *writer = writer_of(book, record);
    bool known = writer != NULL && history_count(number) < MEMBERS_MAX && number >= 0 &&
                 writer->cluster->members[number].cluster != NULL;
    return known ? &writer->cluster->members[number] : NULL;
}

/* Appends a copy of the member's last state, and returns it for the caller to change. Returns
 * NULL if `member` is NULL. */
static struct history_member_state *change(struct history_book *book, struct history_member *member,
                                           sim_time at)
{
    struct history_member_state state = {0};
    if (member == NULL) {
        return NULL;
    }
    if (member->state_count > 0) {
        state = member->states[member->state_count - 1];
    }
    state.at = at;
    HISTORY_ADD(book, member->states, member->state_count) = state;
    return &member->states[member->state_count - 1];
}

/* Appends a copy of the cluster's latest votes with the time `at`, and returns it for the caller to
 * change. */
static struct history_votes *change_votes(struct history_book *book,
                                          struct history_cluster *cluster, sim_time at)
{
    struct history_votes votes = {.witness_online = true};
    if (cluster->vote_count > 0) {
        votes = cluster->votes[cluster->vote_count - 1];
    }
    votes.at = at;
    HISTORY_ADD(book, cluster->votes, cluster->vote_count) = votes;
    return &cluster->votes[cluster->vote_count - 1];
}

/* Returns the cluster with this name, adding it if it is new. Returns NULL if that would exceed
 * HISTORY_CLUSTERS_MAX. */
static struct history_cluster *cluster_named(struct history_book *book, const char *name)
{
    struct history *history = &book->history;
    for (uint32_t i = 0; i < history->cluster_count; i++) {
        if (strcmp(history->clusters[i].name, name) == 0) {
            return &history->clusters[i];
        }
    }
    if (history->cluster_count == HISTORY_CLUSTERS_MAX) {
        return NULL;
    }
    /* Allocate the whole array at once, because machines point into it. */
    if (history->clusters == NULL) {
        history->clusters =
            history_room(book, NULL, 0, HISTORY_CLUSTERS_MAX * sizeof *history->clusters);
    }
    uint32_t index = history->cluster_count++;
    history->clusters[index] = (struct history_cluster){
        .name = history_text(book, name), .index = index, .formed = SIM_NEVER};
    return &history->clusters[index];
}

/* ---- members ---- */

/* Registers the record's machine as member `number` of the cluster that the record's text names,
 * unless that number is taken or out of range. */
static void enrol(struct history_book *book, const struct record *record, uint32_t number)
{
    uint32_t machine = history_machine(book, record->origin, true);
    if (machine == SIM_NONE || number >= MEMBERS_MAX) {
        return;
    }
    struct history_cluster *cluster = cluster_named(book, record->text);
    if (cluster != NULL && cluster->members[number].cluster == NULL) {
        cluster->members[number] =
            (struct history_member){.cluster = cluster, .machine = machine, .number = number};
        cluster->present |= member_set_of(number);
        book->history.machines[machine].member = &cluster->members[number];
    }
}

/* Handles `cluster.started`: registers the member if it is new, and resets it to have no quorum,
 * lease or leadership and to see only itself. */
static void take_started(struct history_book *book, const struct record *record)
{
    const struct cluster_started_fields *said = record_fields(record);
    if (writer_of(book, record) == NULL) {
        enrol(book, record, history_u32(said->member));
    }
    struct history_member *member = writer_of(book, record);
    struct history_member_state *state = change(book, member, record->time);
    if (state != NULL) {
        member->cluster->lease_ns = history_lasted(said->lease, HISTORY_TIME_MAX);
        member->cluster->node_count = history_u32(said->nodes);
        state->quorum = false;
        state->leads_term = 0;
        state->lease_until = 0;
        state->view = member_set_of(member->number);
    }
}

static void take_view(struct history_book *book, const struct record *record)
{
    const struct cluster_view_fields *said = record_fields(record);
    struct history_member_state *state = change(book, writer_of(book, record), record->time);
    if (state != NULL) {
        state->view = (member_set)said->members;
    }
}

static void take_leader(struct history_book *book, const struct record *record)
{
    const struct cluster_leader_fields *said = record_fields(record);
    struct history_member *member = writer_of(book, record);
    if (member != NULL) {
        change(book, member, record->time)->leads_term =
            said->member == member->number ? said->term : 0;
    }
}

/* Handles `cluster.quorum`: updates the member's quorum and lease, and notes when the cluster first
 * formed. */
static void take_quorum(struct history_book *book, const struct record *record)
{
    const struct cluster_quorum_fields *said = record_fields(record);
    struct history_member *member = writer_of(book, record);
    struct history_member_state *state = change(book, member, record->time);
    if (state == NULL) {
        return;
    }
    state->quorum = said->has != 0;
    if (state->quorum) {
        state->lease_until = SIM_NEVER;
    } else if (state->lease_until == SIM_NEVER) {
        state->lease_until = record->time;
    }
    if (state->quorum && member->cluster->formed == SIM_NEVER) {
        member->cluster->formed = record->time;
    }
}

/* Handles `cluster.lease`: stores when the member's lease expires, or SIM_NEVER if it was
 * renewed. */
static void take_lease(struct history_book *book, const struct record *record)
{
    const struct cluster_lease_fields *said = record_fields(record);
    struct history_member_state *state = change(book, writer_of(book, record), record->time);
    if (state != NULL) {
        state->lease_until = said->renewed != 0
                                 ? SIM_NEVER
                                 : record->time + history_lasted(said->left, HISTORY_TIME_MAX);
        history_outages_lease(book, writer_of(book, record)->machine,
                              said->renewed != 0 ? 0 : state->lease_until);
    }
}

/* Handles `cluster.member`: updates the named member's phase unless a newer version is known, and
 * sets the event's text if the phase differs. */
static void take_member(struct history_book *book, const struct record *record)
{
    const struct cluster_member_fields *said = record_fields(record);
    static const char *const verbs[HISTORY_PHASES] = {
        "waits for",  "admits",      "isolates", "removes", "has waited out the lease of",
        "has fenced", "quarantines", "evicts"};
    struct history_member *member = peer_of(book, record, said->member);
    uint32_t phase = history_u32(said->state);
    struct report_text words = {0};
    if (member == NULL || phase >= HISTORY_PHASES) {
        return;
    }

    struct history_member_state *state = change(book, member, record->time);
    bool is_news = state->phase != phase;
    if (phase >= HISTORY_OUT) {
        history_outages_lease_lost(book, member->machine);
    }
    if (said->version >= state->version) {
        state->phase = (enum history_phase)phase;
        state->version = said->version;
        state->left = said->reason == OUT_LEFT;
    }

    if (is_news) {
        const struct history_machine *machine = &book->history.machines[member->machine];
        /* A leader that has restarted clears its old membership like that of any other node. */
        bool is_own_past =
            machine->origin == record->origin && phase >= HISTORY_OUT && phase <= HISTORY_FENCED;
        const char *verb = "goes on without";
        if (!state->left) {
            verb = verbs[phase];
        } else if (phase == HISTORY_EXPIRED) {
            verb = "takes leave of";
        }
        report_add(&words, "%s %s", verb,
                   is_own_past ? "its own earlier membership" : machine->name);
        history_event_says(book, record, words.bytes);
    }
}

/* Handles `cluster.link` by setting the event's text, which says whether a peer is heard on a
 * network. No member's state changes. */
static void take_link(struct history_book *book, const struct record *record)
{
    const struct cluster_link_fields *said = record_fields(record);
    const struct history_member *member = peer_of(book, record, said->member);
    struct report_text words = {0};
    if (member != NULL) {
        report_add(&words, "%s %s on %s", said->up != 0 ? "hears" : "no longer hears",
                   book->history.machines[member->machine].name, record->text);
        history_event_says(book, record, words.bytes);
    }
}

static void take_paused(struct history_book *book, const struct record *record)
{
    const struct group_host_paused_fields *said = record_fields(record);
    struct history_member_state *state =
        change(book, peer_of(book, record, said->member), record->time);
    if (state != NULL) {
        state->paused = said->paused != 0;
    }
}

static void take_votes(struct history_book *book, const struct record *record)
{
    const struct cluster_votes_fields *said = record_fields(record);
    const struct history_member *member = writer_of(book, record);
    if (member != NULL) {
        struct history_votes *votes = change_votes(book, member->cluster, record->time);
        const uint32_t nodes = member->cluster->node_count;
        votes->voters = recorded_voting_nodes(said->voters, nodes);
        votes->witness_votes = 0;
        if (recorded_voting_witness(said->voters, nodes, said->count)) {
            const int64_t of_nodes = member_set_size(votes->voters);
            votes->witness_votes = said->count > of_nodes ? history_u32(said->count - of_nodes) : 1;
        }
        votes->forced = said->forced != 0;
    }
}

static void take_witness(struct history_book *book, const struct record *record)
{
    const struct cluster_witness_fields *said = record_fields(record);
    const struct history_member *member = writer_of(book, record);
    if (member != NULL) {
        member->cluster->witness = history_text(book, record->text);
        change_votes(book, member->cluster, record->time)->witness_online = said->online != 0;
    }
}

/* ---- groups ---- */

/* Returns the VM with this number, or NULL. Records and the history both number VMs as the
 * scenario does. */
static struct history_vm *vm_numbered(struct history_book *book, int64_t number)
{
    return number >= 0 && number < book->history.vm_count ? &book->history.vms[number] : NULL;
}

/* Handles `group.defined`: adds a group with the VM's possible and preferred owners, unless the VM
 * already has one in that node's cluster. */
static void take_defined(struct history_book *book, const struct record *record)
{
    const struct group_defined_fields *said = record_fields(record);
    struct history_vm *vm = vm_numbered(book, said->vm);
    uint32_t machine = history_machine(book, record->origin, true);
    if (vm == NULL || machine == SIM_NONE ||
        cluster_group_on(&book->history, (uint32_t)said->vm, machine) != NULL) {
        return;
    }
    struct history_group **end = &vm->group;
    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = history_room(book, NULL, 0, sizeof **end);
    **end = (struct history_group){.defined_by = machine,
                                   .possible = (member_set)said->possible,
                                   .preferred = (member_set)said->preferred};
}

static void add_group_state(struct history_book *book, const struct record *record, int64_t number,
                            struct history_group_state state)
{
    const struct history_member *writer = writer_of(book, record);
    struct history_group *group =
        writer != NULL ? cluster_group_on(&book->history, history_u32(number), writer->machine)
                       : NULL;
    if (group != NULL) {
        HISTORY_ADD(book, group->states, group->state_count) = state;
    }
}

/* Handles `group.boots`: notes that the VM boots on the node that wrote the record. */
static void take_boots(struct history_book *book, const struct record *record)
{
    const struct group_boots_fields *said = record_fields(record);
    const struct history_member *member = writer_of(book, record);
    if (member != NULL) {
        add_group_state(
            book, record, said->vm,
            (struct history_group_state){.at = record->time, .boots_on = member->machine});
    }
}

/* Handles `group.waits`: stores why the VM cannot start, and says so in the event's text. */
static void take_waits(struct history_book *book, const struct record *record)
{
    const struct group_waits_fields *said = record_fields(record);
    const struct history_vm *vm = vm_numbered(book, said->vm);
    const char *why = history_text(book, record->text);
    struct report_text words = {0};
    add_group_state(
        book, record, said->vm,
        (struct history_group_state){.at = record->time, .boots_on = SIM_NONE, .waits = why});
    if (vm != NULL) {
        report_add(&words, "%s cannot start: %s", vm->name, why);
        history_event_says(book, record, words.bytes);
    }
}

static void take_settled(struct history_book *book, const struct record *record)
{
    const struct group_offline_fields *said = record_fields(record);
    add_group_state(book, record, said->vm,
                    (struct history_group_state){.at = record->time, .boots_on = SIM_NONE});
}

/* Handles `group.owned`: notes that the VM neither waits nor boots. A VM that has not been on any
 * node yet gets the owner as its home. */
static void take_owned(struct history_book *book, const struct record *record)
{
    const struct group_owned_fields *said = record_fields(record);
    struct history_vm *vm = vm_numbered(book, said->vm);
    const struct history_member *owner = writer_of(book, record);
    if (vm != NULL && vm->stay_count == 0 && owner != NULL &&
        cluster_of_vm(&book->history, (uint32_t)said->vm, record->time) == owner->cluster) {
        vm->home = owner->machine;
    }
    take_settled(book, record);
}

static void take_stops(struct history_book *book, const struct record *record)
{
    const struct group_stops_fields *said = record_fields(record);
    bool in_order = said->reason == REASON_ADMINISTRATOR || said->reason == REASON_HOST_SHUT_DOWN;
    if (said->reason == REASON_QUORUM_LOST) {
        history_outages_quorum_lost(book, record);
    }
    add_group_state(book, record, said->vm,
                    (struct history_group_state){
                        .at = record->time, .boots_on = SIM_NONE, .stops_in_order = in_order});
}

const struct history_reading history_cluster_readings[] = {
    {"cluster.started", take_started},
    {"cluster.view", take_view},
    {"cluster.leader", take_leader},
    {"cluster.quorum", take_quorum},
    {"cluster.lease", take_lease},
    {"cluster.member", take_member},
    {"cluster.link", take_link},
    {"cluster.votes", take_votes},
    {"cluster.witness", take_witness},
    {"group.host-paused", take_paused},
    {"group.defined", take_defined},
    {"group.boots", take_boots},
    {"group.waits", take_waits},
    {"group.stops", take_stops},
    {"group.owned", take_owned},
    {"group.offline", take_settled},
    {0},
};

void history_clusters_free(struct history *history)
{
    for (uint32_t i = 0; i < history->cluster_count; i++) {
        for (uint32_t j = 0; j < MEMBERS_MAX; j++) {
            free(history->clusters[i].members[j].states);
        }
        free(history->clusters[i].votes);
    }
    for (uint32_t i = 0; i < history->vm_count; i++) {
        while (history->vms[i].group != NULL) {
            struct history_group *group = history->vms[i].group;
            history->vms[i].group = group->next;
            free(group->states);
            free(group);
        }
    }
    free(history->clusters);
}

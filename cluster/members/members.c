/* cluster/members/members.c - starts the cluster service, and runs the task that drives Raft. */
#include "cluster/members/members_private.h"

#include "cluster/base/format.h"
#include "cluster/base/tasks.h"
#include "cluster/members/votes.h"
#include "rt/basics.h"
#include "rt/thresholds.h"

#include <string.h>

void members_wake(struct members *m)
{
    m->wake_at = RAFT_LONG_AGO;
    rt_signal(m->rt, &m->work);
}

void members_wake_by(struct members *m, rt_time at)
{
    m->wake_at = min_i64(m->wake_at, at);
}

bool members_is_due(struct members *m, rt_time at)
{
    if (at > m->raft.now) {
        members_wake_by(m, at);
    }
    return at <= m->raft.now;
}

void members_notify(struct members *m, enum members_event event)
{
    for (const struct members_watch *watch = m->watches; watch != NULL; watch = watch->next) {
        watch->happened(watch->context, event);
    }
}

/* ---- applying the log ---- */

/* Reloads the roster or the fencing state if the written database key belongs to it. A revocation
 * only sets `has_changed`. */
static void on_written(void *context, const char *key)
{
    struct members *m = context;
    if (m->first_written[0] == 0) {
        format_text(m->first_written, sizeof m->first_written, "%s", key);
    }
    if (strncmp(key, ROSTER_PREFIX, sizeof ROSTER_PREFIX - 1) == 0) {
        roster_load(m);
    } else if (strncmp(key, UNFENCED_PREFIX, sizeof UNFENCED_PREFIX - 1) == 0) {
        fencing_load(m);
    } else if (strncmp(key, REVOKE_PREFIX, sizeof REVOKE_PREFIX - 1) == 0) {
        m->has_changed = true;
    }
}

/* Applies the snapshot or the next entry. False if there is no memory. */
static bool apply_next(struct members *m)
{
    const struct raft_log *log = &m->raft.log;
    bool snapshot = m->db.applied < log->base.index;
    uint64_t index = snapshot ? log->base.index : m->db.applied + 1;
    RT_ASSERT(m->rt, index <= m->raft.commit || m->force_wanted);
    struct raft_entry entry = raft_log_get(log, index);
    m->first_written[0] = 0;
    bool applied = snapshot
                       ? db_restore(&m->db, index,
                                    (struct decoder){.bytes = log->snapshot.bytes,
                                                     .length = log->snapshot.length})
                       : db_apply(&m->db, index,
                                  (struct decoder){.bytes = entry.bytes, .length = entry.length});
    if (snapshot) {
        roster_load(m);
    }
    if (applied && index <= m->raft.commit) {
        members_record(m, CLUSTER_APPLIED,
                       RECORD_VALUES(cluster_applied, .index = (int64_t)index,
                                     .entry_term = (int64_t)entry.term,
                                     .term = (int64_t)m->raft.term, .digest = m->db.digest,
                                     .snapshot = snapshot),
                       snapshot ? "" : m->first_written);
        fencing_record(m);
        roster_record(m);
    }
    return applied;
}

static bool apply_up_to(struct members *m, uint64_t index)
{
    while (m->db.applied < index) {
        if (!apply_next(m)) {
            return false;
        }
    }
    return true;
}

/* Replaces the applied entries with a snapshot once there are enough. A leader waits a while for
 * followers that are a little behind, or they would need the snapshot. */
static void compact(struct members *m)
{
    struct raft *raft = &m->raft;
    uint64_t entries = rt_threshold(m->rt, RT_THRESHOLD_LOG_ENTRIES);
    if (m->db.applied < raft->log.base.index + entries) {
        return;
    }
    bool waits = raft->role == RAFT_LEADER && m->db.applied < raft->log.base.index + (4 * entries);
    for (uint32_t i = 0; waits && i < m->settings->node_count; i++) {
        if (set_has(m->view, i) && raft->progress[i].match < m->db.applied) {
            return;
        }
    }
    struct raft_buffer state;
    if (db_snapshot(&m->db, &state)) {
        raft_compact(raft, m->db.applied, &state);
    }
}

/* Forces quorum from this node's whole log, since any of its entries may have been committed.
 * Returns false if out of memory. */
static bool force_quorum(struct members *m)
{
    struct raft_buffer state;
    uint64_t last = raft_log_last(&m->raft.log).index;
    if (!apply_up_to(m, last) || !db_snapshot(&m->db, &state)) {
        return false;
    }
    members_record(m, CLUSTER_FORCED,
                   RECORD_VALUES(cluster_forced, .last_index = (int64_t)last,
                                 .new_index = (int64_t)raft_forced_index(&m->raft)),
                   "");
    raft_force(&m->raft, &state);
    m->force_wanted = false;
    return true;
}

/* ---- one turn ---- */

/* Processes and frees all queued proposals and Raft messages. */
static void take_inbox(struct members *m)
{
    while (m->inbox != NULL) {
        struct inbox_item *item = m->inbox;
        const struct members_datagram *datagram = &item->datagram;
        m->inbox = item->next;
        m->inbox_count--;
        if (datagram->kind == DATAGRAM_PROPOSAL) {
            (void)proposals_take(m, datagram->proposal);
        } else {
            raft_step(&m->raft, &datagram->raft);
            leases_take_sample(m, datagram);
        }
        rt_free(m->rt, item);
    }
    RT_ASSERT(m->rt, m->inbox_count == 0);
}

static void send_messages(struct members *m)
{
    RT_ASSERT(m->rt, m->store.term == m->raft.term);
    RT_ASSERT(m->rt, m->store.vote == m->raft.vote);
    struct members_datagram datagram = {.kind = DATAGRAM_RAFT};
    while (raft_next_message(&m->raft, &datagram.raft)) {
        datagram.to = datagram.raft.to;
        if (m->service.stopped) {
            continue;
        }
        if (datagram.to == RAFT_WITNESS && m->disk != NULL) {
            witness_disk_send(m->disk, &datagram.raft);
        } else {
            transport_send(m, &datagram, datagram.raft.urgent);
        }
    }
}

/* Records a new leader or term. If anything has changed, sends MEMBERS_CHANGED to this node's
 * watchers and wakes the waiting tasks. */
static void announce_changes(struct members *m)
{
    const struct raft *raft = &m->raft;
    bool known = raft->leader != RAFT_NOBODY;
    if (raft->leader != m->announced.leader || (known && raft->term != m->announced.term)) {
        m->announced.leader = raft->leader;
        m->announced.term = raft->term;
        m->has_changed = true;
        members_record(m, CLUSTER_LEADER,
                       RECORD_VALUES(cluster_leader, .term = (int64_t)raft->term,
                                     .member = known ? (int64_t)raft->leader : -1),
                       known ? m->settings->nodes[raft->leader].name : "");
    }
    if (m->has_changed || m->announced.leads != supervisor_leads(m)) {
        m->has_changed = false;
        m->announced.leads = supervisor_leads(m);
        members_notify(m, MEMBERS_CHANGED);
        rt_signal_all(m->rt, &m->changed);
    }
}

/* Runs one iteration of the service's main loop: advances Raft, saves its state, sends its messages
 * and applies committed entries. Then handles heartbeats, the leader's decisions and proposals, and
 * sets `wake_at`. */
RT_BLOCKS static enum rt_error take_turn(struct members *m)
{
    struct raft *raft = &m->raft;
    m->wake_at = RT_FOREVER;
    service_turn(m);
    raft_tick(raft, rt_uptime(m->rt));
    if (m->force_wanted && !force_quorum(m)) {
        return RT_NO_MEMORY;
    }

    take_inbox(m);
    if (m->disk != NULL) {
        witness_disk_turn(m->disk);
    }

    /* The vote and the log are stored before any message that relies on them is sent. */
    enum rt_error err = log_store_save(m->rt, &m->store, raft);
    if (err != RT_OK) {
        return err;
    }

    if (raft->role == RAFT_LEADER && raft->term != m->leadership.term) {
        supervisor_begin_term(m);
    }
    if (m->settings->observe_vote != NULL) {
        m->settings->observe_vote(m->settings->observer, raft->term, raft->vote);
    }

    send_messages(m);
    if (!apply_up_to(m, raft->commit)) {
        return RT_NO_MEMORY;
    }
    compact(m);

    heartbeats_turn(m);
    supervisor_turn(m);
    proposals_turn(m);

    bool unstored = raft->log.stored < raft_log_last(&raft->log).index;
    members_wake_by(m, unstored ? RAFT_LONG_AGO : raft_next_tick(raft));
    return RT_OK;
}

/* ---- the task ---- */

static void *allocate(void *rt, size_t bytes)
{
    return rt_alloc(rt, bytes);
}

static void release(void *rt, void *memory)
{
    rt_free(rt, memory);
}

static void init_raft(struct members *m)
{
    const struct raft_options options = {
        .self = m->self,
        .voters = votes_initial(m->settings),
        .message_bytes = (uint32_t)rt_threshold(m->rt, RT_THRESHOLD_LOG_MESSAGE),
        .heartbeat_ns = m->interval_ns,
        .election_ns = members_election_ns(m->settings),
        .quorum_ns = m->lease_ns,
        .seed = rt_draw(m->rt, "cluster.election", m->boot),
        .memory = {allocate, release, m->rt},
        .extra_votes = m->settings->extra_votes,
        .node_count = m->settings->node_count,
    };
    raft_init(&m->raft, &options, rt_uptime(m->rt));
    roster_load(m);
}

/* Binds the socket, increments the stored boot count, and loads Raft's durable state. It may be
 * called again after an error. */
RT_BLOCKS static enum rt_error load(struct members *m)
{
    const char *folder = m->settings->is_monitors ? "monitors" : "cluster";
    enum rt_error err = m->socket == NULL ? rt_bind(m->rt, members_port(m), &m->socket) : RT_OK;
    if (err == RT_OK) {
        err = log_store_count_boot(m->rt, folder, &m->boot);
    }
    if (err == RT_OK) {
        raft_close(&m->raft);
        init_raft(m);
        err = log_store_load(m->rt, folder, &m->store, &m->raft);
        m->inherited = raft_log_last(&m->raft.log).index;
    }
    return err;
}

/* Repeats `step` until it succeeds. False if the task is cancelled. */
RT_BLOCKS static bool persevere(struct members *m, enum rt_error (*step)(struct members *))
{
    for (bool first = true;; first = false) {
        enum rt_error err = step(m);
        leases_turn(m);
        announce_changes(m);
        if (err == RT_OK) {
            return true;
        }
        if (first) {
            members_record(m, CLUSTER_STALLED, NULL, format_error(err));
        }
        if (rt_sleep_until(m->rt, rt_now(m->rt) + m->interval_ns / 4) != RT_OK) {
            return false;
        }
    }
}

/* Runs the main task of the cluster service: loads its state, starts the other tasks, and repeats
 * take_turn until it is cancelled. */
RT_BLOCKS static void run(struct rt *rt, void *context)
{
    struct members *m = context;
    const struct members_settings *settings = m->settings;
    if (!persevere(m, load)) {
        return;
    }
    m->proposals.number = (uint64_t)m->boot << 32;
    members_record(m, CLUSTER_STARTED,
                   RECORD_VALUES(cluster_started, .member = m->self, .boot = m->boot,
                                 .nodes = settings->node_count,
                                 .lease = m->lease_ns + settings->isolation_ns),
                   settings->cluster);
    heartbeats_start(m);
    if (!spawn_eventually(rt, "cluster-receive", transport_receive, m) ||
        !spawn_eventually(rt, "cluster-fence", fencing_run, m) ||
        (settings->witness.kind == WITNESS_DISK && !witness_disk_start(m))) {
        members_record(m, CLUSTER_STALLED, NULL, format_error(RT_NO_MEMORY));
        return;
    }
    while (persevere(m, take_turn)) {
        rt_time idle_ns = m->wake_at - rt_uptime(rt);
        if (idle_ns > 0 && m->store.has_garbage) {
            log_store_sweep(rt, &m->store);
        } else if (idle_ns > 0 && rt_wait(rt, &m->work, rt_now(rt) + idle_ns) == RT_CANCELLED) {
            return;
        }
    }
}

static void derive_times(struct members *m)
{
    const struct members_settings *settings = m->settings;
    m->interval_ns = settings->heartbeat_interval_ns;
    m->lease_ns = m->interval_ns * settings->heartbeat_threshold;
    /* A heartbeat counts as missed when the next one is due. */
    m->silence_ns = m->lease_ns + m->interval_ns;
    for (uint32_t i = 0; i < settings->node_count; i++) {
        uint32_t threshold = settings->nodes[i].threshold;
        RT_ASSERT(m->rt, threshold <= settings->heartbeat_threshold);
        m->peers[i].silence_ns = threshold > 0 ? m->interval_ns * (threshold + 1) : m->silence_ns;
    }
}

void members_settings_changed(struct members *members, rt_time old_leases_ns)
{
    derive_times(members);
    members->raft.options.heartbeat_ns = members->interval_ns;
    members->raft.options.election_ns = members_election_ns(members->settings);
    members->raft.options.quorum_ns = members->lease_ns;
    members->heartbeat_at = min_i64(members->heartbeat_at, rt_uptime(members->rt));
    if (leases_have_quorum(members)) { /* A lease that has ended must not begin again. */
        members->lease.isolation_ns = members->settings->isolation_ns;
    }
    leases_outlast(members, old_leases_ns);
    members_wake(members);
}

struct members *members_start(struct rt *rt, const struct members_settings *settings,
                              struct storage_service *storage)
{
    RT_ASSERT(rt, settings->self < settings->node_count);
    RT_ASSERT(rt, settings->node_count <= MEMBERS_MAX);
    RT_ASSERT(rt, settings->heartbeat_threshold >= 3);
    RT_ASSERT(rt, settings->quarantine_threshold <= MEMBERS_QUARANTINE_THRESHOLD_MAX);

    struct members *m = rt_alloc(rt, sizeof *m);
    if (m == NULL || !spawn_detached(rt, "cluster", run, m)) {
        rt_free(rt, m);
        return NULL;
    }

    m->rt = rt;
    m->settings = settings;
    m->storage = storage;
    m->self = settings->self;
    m->cluster_id = members_cluster_id(rt, settings->cluster);
    derive_times(m);
    m->announced.leader = RAFT_NOBODY;

    m->db = (struct database){.rt = rt, .members = m};
    m->db_watch = (struct db_watch){.prefix = "", .changed = on_written, .context = m};
    db_watch(&m->db, &m->db_watch);

    for (uint32_t i = 0; i < settings->node_count; i++) {
        format_text(m->peers[i].key, sizeof m->peers[i].key, ROSTER_PREFIX "%s",
                    settings->nodes[i].name);
    }
    for (uint32_t i = 0; i < settings->network_count; i++) {
        m->networks_used |= settings->networks[i].role != NETWORK_ROLE_NONE ? network_bit(i) : 0;
    }

    init_raft(m);
    fencing_init(m);
    return m;
}

struct database *members_database(struct members *members)
{
    return &members->db;
}

void members_status(const struct members *members, struct members_status *out)
{
    const struct lease *lease = &members->lease;
    *out = (struct members_status){
        .self = members->self,
        .count = members->settings->node_count,
        .leader = members->raft.leader,
        .term = members->raft.term,
        .quorum = leases_have_quorum(members),
        .leads = supervisor_leads(members),
        .stopped = members->service.stopped,
        .gives_up_lease = orders_cut_lease_short(members),
        .lease_until = lease->incarnation != 0 ? lease->quorum_until + lease->isolation_ns : 0,
        .incarnation = lease->incarnation,
        .first_incarnation = members->first_incarnation,
    };
}

void members_watch(struct members *members, struct members_watch *watch)
{
    struct members_watch **link = &members->watches;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    watch->next = NULL;
    *link = watch;
}

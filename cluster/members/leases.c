/* cluster/members/leases.c - grants and holds the leases under which VMs run, and compares clocks.
 *
 *     leader   b ── heartbeat ──►       ┌─► a: a majority has answered ── grant ──►
 *     member                    s: reply┘                              lease until s + (b + L - a)
 *
 * The member read its clock (s) before the leader got the reply (a). So its lease ends no later than
 * L after b, however long the grant takes, and b lies before any later election (raft.h A3).
 *
 * Such a lease pays the round trip twice: it is shorter by a - b, and its renewal takes as long. Where
 * that matters, the member counts as having answered a heartbeat sent at a. This is safe for its own
 * lease only, which ends at most L after s, and at s the member had not voted in a later term.
 *
 * When such a delay sets in, the next reply comes too late. So a heartbeat of the member that arrives
 * delayed also renews its lease, from the previous s and a, and a b that lies after a.
 *
 * The bound of L after the next election holds for both quicker renewals. A distant member's lease
 * ends at most L after the member sent its own answer, and at most L after the heartbeat that the
 * rest of the majority answered. So whichever member of the majority votes in the next election
 * answered before it voted. A lease that a delayed heartbeat renews is also counted from a
 * heartbeat of the leader that a majority answered. The delayed heartbeat names the member's last
 * answer, and the time since that answer is shortened by the error of the clocks. */
#include "cluster/members/members_private.h"

#include "rt/basics.h"

#define MILLION 1000000
/* Clocks are compared over so many heartbeats at most, so that a recent drift is not averaged away. */
#define CLOCK_WINDOW 30
/* The largest lag: that of a scenario's slowest possible clock against its fastest. */
#define LAG_PPM_MAX INT64_C(2000000)

/* The most that a fast clock shows while a slow one shows `ns`: ns (1 + r) / (1 - r), rounded up. */
static rt_time stretched(const struct members *m, rt_time ns)
{
    rt_time error = m->settings->clock_error_ppm;
    RT_ASSERT(m->rt, error < MILLION);
    return ns + (ns / (MILLION - error) + 1) * 2 * error;
}

/* Every node measures, because it may become the leader when the member has already fallen silent. */
void leases_measure_lag(struct members *m, const struct members_datagram *heartbeat, rt_time now)
{
    struct clock_lag *lag = &m->peers[heartbeat->from].lag;
    rt_time theirs = heartbeat->stamp - lag->stamp;
    if (heartbeat->boot != m->peers[heartbeat->from].boot) {
        *lag = (struct clock_lag){.stamp = heartbeat->stamp, .heard_at = now};
    } else if (theirs >= m->interval_ns / 2) {
        rt_time ppm = (now - lag->heard_at - theirs) / max_i64(1, theirs / MILLION);
        *lag = (struct clock_lag){heartbeat->stamp, now, {ppm, lag->ppm[0], lag->ppm[1]}};
    }
}

/* Returns by how much a member's clock lags, or 0 if that is within the allowed error. It takes
 * the median of three samples, so that one late heartbeat does not count. */
static rt_time lag_ppm(const struct members *m, uint32_t member)
{
    const rt_time *ppm = m->peers[member].lag.ppm;
    rt_time median = max_i64(min_i64(ppm[0], ppm[1]), min_i64(max_i64(ppm[0], ppm[1]), ppm[2]));
    return median > 2 * (rt_time)m->settings->clock_error_ppm ? min_i64(median, LAG_PPM_MAX) : 0;
}

/* Returns how much of the lease is left when a leader with late renewals comes into doubt
 * (raft.h A6). That is the least that remains when a leader dies, and no more than an election
 * needs. */
static rt_time reserve_ns(const struct members *m)
{
    return min_i64(m->lease_ns - m->interval_ns - m->raft.options.election_ns,
                   m->interval_ns * 3 / 2);
}

/* Returns whether a lease that pays this round trip twice is renewed only within its reserve. */
static bool is_long_round_trip(const struct members *m, rt_time ns)
{
    return m->interval_ns + 2 * ns > m->lease_ns - reserve_ns(m);
}

/* ---- the leader ---- */

/* Records if a member's clock rate differs from the leader's by more than is allowed. Delays
 * only widen the bounds, so a slow network is never taken for a bad clock. */
static void compare_clocks(struct members *m, uint32_t member)
{
    struct supervision *s = &m->peers[member].supervision;
    rt_time theirs = s->latest.stamp - s->reference.stamp;
    rt_time at_least = s->latest.after - s->reference.before;
    rt_time at_most = s->latest.before - s->reference.after;
    if (s->reference.boot != s->latest.boot || at_least > CLOCK_WINDOW * m->interval_ns) {
        s->reference = s->latest;
        return;
    }
    if (s->clock_reported || at_least < m->interval_ns / 2 || theirs < 0) {
        return;
    }
    bool faster = theirs > stretched(m, at_most);
    if (faster || stretched(m, theirs) < at_least) {
        rt_time difference = faster ? theirs - at_most : at_least - theirs;
        s->clock_reported = true;
        members_record(m, CLUSTER_CLOCK,
                       RECORD_VALUES(cluster_clock, .member = member,
                                     .ppm = difference / (at_most / MILLION + 1), .faster = faster),
                       m->settings->nodes[member].name);
    }
}

void leases_take_sample(struct members *m, const struct members_datagram *reply)
{
    const struct raft_message *message = &reply->raft;
    if (message->type != RAFT_APPEND_REPLY || reply->from == RAFT_WITNESS ||
        message->term != m->leadership.term || message->serial == 0) {
        return;
    }
    struct supervision *s = &m->peers[reply->from].supervision;
    if (message->sent_at > s->latest.after && message->sent_at <= m->raft.now) {
        s->latest = (struct clock_sample){reply->boot, reply->stamp, message->sent_at, m->raft.now};
        compare_clocks(m, reply->from);
    }
}

/* A member that stays deaf gains at most one lease by this. One whose clock lags gains nothing,
 * since leases_safe_after allows for that lag only over L. */
void leases_note_delay(struct members *m, const struct members_datagram *heartbeat, rt_time now)
{
    struct supervision *s = &m->peers[heartbeat->from].supervision;
    const rt_time waited_ns = now - s->latest.before;
    const rt_time delay_ns = waited_ns - (heartbeat->stamp - s->latest.stamp);
    if (m->raft.role == RAFT_LEADER && heartbeat->boot == s->latest.boot &&
        waited_ns < m->lease_ns && delay_ns > m->interval_ns / 2 &&
        is_long_round_trip(m, 2 * delay_ns) && lag_ppm(m, heartbeat->from) == 0) {
        s->heard_delayed_at = now;
        members_wake(m);
    }
}

/* Returns the instant from which the member's next lease is counted: b in the diagram above. */
static rt_time lease_start(const struct members *m, uint32_t member)
{
    const struct supervision *s = &m->peers[member].supervision;
    const struct clock_sample *sample = &s->latest;
    const rt_time heard_at = min_i64(m->raft.confirmed_at, s->heard_delayed_at);
    if (heard_at > sample->before) {
        RT_REACHED("a delayed heartbeat renews a lease");
        return heard_at;
    }
    if (!is_long_round_trip(m, sample->before - sample->after)) {
        return min_i64(m->raft.confirmed_at, sample->after);
    }
    RT_REACHED("a lease is counted from the reply of a distant member");
    return min_i64(raft_confirmed_with(&m->raft, member, sample->before), sample->before);
}

void leases_grant(struct members *m, uint32_t member)
{
    const struct raft *raft = &m->raft;
    const struct roster_entry *entry = &m->peers[member].entry;
    struct supervision *s = &m->peers[member].supervision;
    RT_ASSERT(m->rt, phase_is_in(entry->phase));

    rt_time from = RT_PLANTED(lease_without_majority) ? s->latest.after : lease_start(m, member);
    rt_time duration_ns = from + m->lease_ns - s->latest.before;
    if (duration_ns > m->lease_ns) {
        /* The leader's wait allows for the error of the clocks only over L. */
        const rt_time excess_ns = duration_ns - m->lease_ns;
        duration_ns -= stretched(m, excess_ns) - excess_ns;
    }

    /* One renewal for each round of heartbeats is enough. */
    bool renews =
        from > s->granted_from && (from - s->granted_from >= m->interval_ns ||
                                   (s->granted_from < raft->round_at && from >= raft->round_at));
    if (s->latest.boot != entry->boot || duration_ns <= 0 ||
        (!renews && s->grant.incarnation == entry->incarnation)) {
        return;
    }

    RT_ASSERT(m->rt, raft_leads(raft));
    RT_ASSERT(m->rt, duration_ns < 2 * m->lease_ns);
    RT_ASSERT(m->rt, from <= raft->confirmed_at ||
                         from <= raft_confirmed_with(raft, member, from) ||
                         RT_PLANTED(lease_without_majority)); /* A3 */

    s->granted_from = max_i64(s->granted_from, from);
    s->grant = (struct lease_grant){entry->boot, entry->incarnation, s->latest.stamp, duration_ns,
                                    raft->commit};
    if (member == m->self) {
        leases_take_offer(m, &s->grant);
    } else {
        heartbeats_send(m, member, raft->progress[member].urgent);
    }
}

rt_time leases_isolation(const struct members *m, uint32_t member)
{
    bool is_cold = m->peers[member].supervision.fell_with_all && m->settings->cold_isolation_ns > 0;
    return is_cold ? m->settings->cold_isolation_ns : m->settings->isolation_ns;
}

rt_time leases_safe_after(const struct members *m, uint32_t member)
{
    RT_ASSERT(m->rt, m->raft.role == RAFT_LEADER);
    /* Whoever forces quorum vouches that no isolated node runs on. */
    bool forced = m->peers[member].entry.reason == OUT_FORCED;
    rt_time lease_ns = m->lease_ns + (forced ? 0 : leases_isolation(m, member));
    lease_ns += lease_ns / MILLION * lag_ppm(m, member);
    rt_time wait_ns = RT_PLANTED(lease_not_awaited) ? 0 : stretched(m, lease_ns);
    return max_i64(m->peers[member].supervision.granted_from + wait_ns, m->old_leases_end);
}

void leases_outlast(struct members *m, rt_time ns)
{
    if (ns > 0) {
        m->old_leases_end = rt_uptime(m->rt) + stretched(m, ns);
    }
}

/* ---- each member ---- */

bool leases_have_quorum(const struct members *m)
{
    return m->lease.incarnation != 0 && rt_uptime(m->rt) < m->lease.quorum_until;
}

/* Returns whether `boot` is this node's current boot. A stamp from before a reboot would be far
 * in the future of the new clock. */
static bool is_this_boot(const struct members *m, uint32_t boot)
{
    RT_SOMETIMES(boot != 0 && boot != m->boot, "a stamp from before a reboot comes back");
    return boot == m->boot || RT_PLANTED(stamp_outlives_reboot);
}

void leases_take_offer(struct members *m, const struct lease_grant *grant)
{
    struct lease *lease = &m->lease;
    struct lease_grant offer = *grant;
    if (RT_PLANTED(lease_counted_from_arrival)) {
        offer.stamp = rt_uptime(m->rt);
        offer.duration_ns = m->lease_ns;
    }
    if (!m->service.stopped && is_this_boot(m, offer.boot) &&
        offer.stamp + offer.duration_ns > lease->quorum_until) {
        if (offer.stamp != lease->offered.stamp) {
            lease->round_trip_ns =
                max_i64(rt_uptime(m->rt) - offer.stamp, m->lease_ns - offer.duration_ns);
        }
        lease->offered = offer;
        members_wake(m);
    }
}

static bool is_in_as(const struct members *m, uint64_t incarnation)
{
    const struct roster_entry *entry = &m->peers[m->self].entry;
    return phase_is_in(entry->phase) && is_this_boot(m, entry->boot) &&
           entry->incarnation == incarnation && !m->lease.given_up;
}

static void set_quorum(struct members *m, bool quorum, rt_time now)
{
    struct lease *lease = &m->lease;
    if (lease->quorum != quorum) {
        if (!quorum) {
            missing_explain_lease(m);
        } else if (!m->settings->is_monitors) {
            rt_regains(m->rt, rt_lease_of(rt_id(m->rt)));
        }
        lease->quorum = quorum;
        m->has_changed = true;
        members_record(m, CLUSTER_QUORUM,
                       RECORD_VALUES(cluster_quorum, .has = quorum,
                                     .incarnation = (int64_t)lease->incarnation,
                                     .late = max_i64(0, now - lease->quorum_until)),
                       "");
    }
}

/* Consumes the offered lease. Unless it has expired or this node is not in the cluster in that
 * incarnation, the node has quorum until the lease ends. */
static void accept_offer(struct members *m, rt_time now)
{
    struct lease *lease = &m->lease;
    rt_time until = lease->offered.stamp + lease->offered.duration_ns;
    RT_ASSERT(m->rt, lease->offered.commit <= m->db.applied); /* M2 */
    lease->offered.boot = 0;
    if (until > now && is_in_as(m, lease->offered.incarnation)) {
        RT_ASSERT(m->rt, lease->incarnation == 0 ||
                             lease->incarnation == lease->offered.incarnation); /* M4 */
        lease->incarnation = lease->offered.incarnation;
        lease->quorum_until = until;
        lease->isolation_ns = m->settings->isolation_ns;
        raft_doubt(&m->raft, until - reserve_ns(m));
        members_wake_by(m, raft_next_tick(&m->raft));
        fencing_admit(m, lease->incarnation);
        service_only_joins(m, false);
        set_quorum(m, true, now);
        members_notify(m, MEMBERS_LEASE);
    }
    /* Even if its leases suffice, such a leader delays every commit. */
    if (m->raft.leader_is_slow && is_long_round_trip(m, lease->round_trip_ns)) {
        raft_doubt(&m->raft, now);
        members_wake_by(m, raft_next_tick(&m->raft));
    }
}

void leases_give_up(struct members *m)
{
    rt_time now = rt_uptime(m->rt);
    m->lease.given_up = true;
    m->lease.quorum_until = min_i64(m->lease.quorum_until, now);
    set_quorum(m, false, now);
    members_wake(m);
}

void leases_turn(struct members *m)
{
    struct lease *lease = &m->lease;
    rt_time now = rt_uptime(m->rt);

    if (lease->incarnation != 0 && !is_in_as(m, lease->incarnation)) {
        RT_REACHED("a node finds that its membership has ended");
        set_quorum(m, false, now);
        lease->incarnation = 0;
        lease->quorum_until = 0;
        raft_doubt(&m->raft, RT_FOREVER);
        /* The watchers must learn of the end now, before a new incarnation begins. */
        members_notify(m, MEMBERS_CHANGED);
        orders_acknowledge_eviction(m);
    }

    if (now >= lease->quorum_until) {
        set_quorum(m, false, now);
    }
    if (lease->offered.boot != 0 && lease->offered.commit <= m->db.applied) { /* M2 */
        accept_offer(m, now);
    }
    if (!lease->quorum) {
        /* The fault that took the quorum may end before the isolation does, while another lasts. */
        const rt_time left_ns = lease->quorum_until + m->settings->isolation_ns - now;
        if (lease->incarnation != 0 && left_ns > 0 && left_ns <= 2 * m->interval_ns) {
            missing_explain_lease(m);
        }
        return;
    }

    rt_time overdue_at = lease->quorum_until - m->lease_ns + m->interval_ns * 3 / 2;
    if (now >= overdue_at) {
        missing_explain_lease(m);
    } else if (lease->overdue && !m->settings->is_monitors) {
        rt_regains(m->rt, rt_lease_of(rt_id(m->rt)));
    }
    if (lease->overdue != (now >= overdue_at)) {
        lease->overdue = !lease->overdue;
        members_record(m, CLUSTER_LEASE,
                       RECORD_VALUES(cluster_lease, .renewed = !lease->overdue,
                                     .left = lease->quorum_until + m->settings->isolation_ns - now),
                       "");
    }
    members_wake_by(m, lease->overdue ? lease->quorum_until : overdue_at);
}

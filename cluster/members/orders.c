/* cluster/members/orders.c - what an administrator orders: leave, evict, join and forced quorum. */
#include "cluster/members/members_private.h"

#include "cluster/base/tasks.h"
#include "cluster/members/belonging.h"
#include "cluster/members/votes.h"
#include "cluster/storage/lun_keys.h"
#include "rt/basics.h"

#define ERAS (1u << (FENCE_INCARNATION_BITS - FENCE_ERA_SHIFT))

/* Applies `change` to the member's entry, again if somebody else changes the entry meanwhile. */
RT_BLOCKS static enum rt_error update(struct members *m, uint32_t member,
                                      void (*change)(struct roster_entry *), rt_time deadline)
{
    enum rt_error err = RT_WRONG_STATE;
    RT_ASSERT(m->rt, member < m->settings->node_count);
    while (err == RT_WRONG_STATE) {
        struct roster_entry entry = m->peers[member].entry;
        change(&entry);
        err = roster_commit(m, member, &entry, deadline);
    }
    return err;
}

/* Marks a member as having left. The node has given up its lease, so nobody has to wait for the
 * lease to expire. */
static void mark_left(struct roster_entry *entry)
{
    entry->phase = phase_is_in(entry->phase) ? PHASE_EXPIRED : entry->phase;
    entry->reason = OUT_LEFT;
}

enum rt_error members_leave(struct members *members, rt_time deadline)
{
    bool had_quorum = leases_have_quorum(members);
    leases_give_up(members);
    if (!had_quorum) {
        return RT_OK;
    }
    /* If others leave at the same time, no majority may be left to answer. */
    deadline = min_i64(deadline, rt_now(members->rt) + 2 * members->silence_ns);
    enum rt_error err = update(members, members->self, mark_left, deadline);
    while (err == RT_OK && !members->peers[members->self].entry.released) {
        err = rt_wait(members->rt, &members->changed, deadline);
    }
    return err;
}

/* Removes the member from the cluster in `entry`. Its phase becomes EVICTED at once only if it is
 * absent or already fenced; a member that is in becomes OUT. */
static void mark_evicted(struct roster_entry *entry)
{
    entry->belongs = false;
    entry->reason = OUT_EVICTED;
    if (phase_is_in(entry->phase)) {
        entry->phase = PHASE_OUT;
    } else if (entry->phase == PHASE_ABSENT || entry->phase >= PHASE_FENCED) {
        entry->phase = PHASE_EVICTED;
    }
}

static void mark_welcome(struct roster_entry *entry)
{
    entry->belongs = true;
    end_quarantine(entry);
    if (entry->phase == PHASE_EVICTED) {
        entry->phase = PHASE_FENCED;
    }
}

/* Returns the first voter other than `member`, or MEMBER_NONE. */
static uint32_t other_voter(const struct members *m, uint32_t member)
{
    raft_set others = roster_members(m) & ~set_of(member);
    if (m->settings->quorum != QUORUM_DISK_ONLY) {
        others = votes_configured(m->settings, others);
    }
    for (uint32_t i = 0; i < m->settings->node_count; i++) {
        if (set_has(others, i)) {
            return i;
        }
    }
    return MEMBER_NONE;
}

bool members_has_last_vote(const struct members *members, uint32_t member)
{
    return other_voter(members, member) == MEMBER_NONE;
}

/* An eviction names a voter that stays. Otherwise members that evict each other at the same time
 * would all succeed, and leave a cluster of nobody. */
enum rt_error members_set_belonging(struct members *members, uint32_t member, bool belongs,
                                    const struct db_change with[2], rt_time deadline)
{
    uint32_t stays = belongs ? member : other_voter(members, member);
    uint8_t bytes[ROSTER_ENTRY_BYTES];
    struct roster_entry entry = members->peers[member].entry;
    if (stays == MEMBER_NONE) {
        return RT_DENIED;
    }
    (belongs ? mark_welcome : mark_evicted)(&entry);
    const struct db_change changes[] = {roster_put(members, member, &entry, bytes), with[0],
                                        with[1], members_unchanged(members, stays)};
    return db_commit(&members->db, changes, belongs ? 3 : 4, deadline);
}

bool members_has_settled(const struct members *members, uint32_t member)
{
    const struct roster_entry *entry = &members->peers[member].entry;
    return entry->phase == (entry->belongs ? PHASE_UP : PHASE_EVICTED);
}

bool orders_cut_lease_short(const struct members *m)
{
    const struct roster_entry *entry = &m->peers[m->self].entry;
    return m->settings->isolation_ns > 0 && m->lease.incarnation == 0 &&
           entry->phase == PHASE_OUT && entry->reason == OUT_EVICTED && entry->boot == m->boot;
}

/* Commits that this evicted node's lease has ended. If the commit fails, the leader waits for
 * the lease to expire. The node may never learn of a success, because it no longer gets the log. */
RT_BLOCKS static void acknowledge_eviction(struct rt *rt, void *context)
{
    struct members *m = context;
    struct roster_entry entry = m->peers[m->self].entry;
    if (orders_cut_lease_short(m)) {
        entry.phase = PHASE_EXPIRED;
        entry.released = true;
        (void)!roster_commit(m, m->self, &entry, rt_now(rt) + m->silence_ns);
    }
}

void orders_acknowledge_eviction(struct members *m)
{
    if (orders_cut_lease_short(m)) {
        RT_REACHED("an evicted node gives up its lease");
        (void)spawn_detached(m->rt, "cluster-evicted", acknowledge_eviction, m);
    }
}

enum rt_error members_force_quorum(struct members *members, rt_time deadline)
{
    if (leases_have_quorum(members)) {
        return RT_WRONG_STATE;
    }
    if (!members->peers[members->self].entry.belongs ||
        raft_generation(raft_forced_index(&members->raft)) >= ERAS) {
        return RT_DENIED;
    }
    if (members->service.stopped) {
        return RT_UNREACHABLE;
    }
    service_only_joins(members, false);
    members->force_wanted = true;
    members_wake(members);
    enum rt_error err = RT_OK;
    while (err == RT_OK && !leases_have_quorum(members)) {
        err = rt_wait(members->rt, &members->changed, deadline);
    }
    return err;
}

/* cluster/members/fencing.c - preempts the keys of members whose leases have expired, LUN by LUN.
 *
 * The leader fences at once; the other members try too if a member is still not fenced after a
 * while. A LUN that is out of reach holds nobody up. The transaction that declares the member
 * FENCED then also writes
 *
 *     unfenced/MEMBER    its incarnation, 8 bytes; then a bit for each LUN that is left, by number
 *
 * Each node tries those LUNs until it or another has succeeded, and clears their bits. */
#include "cluster/members/members_private.h"

#include "cluster/base/format.h"
#include "cluster/base/tasks.h"
#include "cluster/storage/lun_fence.h"
#include "rt/basics.h"
#include "rt/wire_bytes.h"

#define BITS_AT 8u

/* ---- LUNs that are left ---- */

static const char *unfenced_key(uint32_t member, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, UNFENCED_PREFIX "%u", member);
}

static const struct db_object *unfenced_object(const struct members *m, uint32_t member)
{
    char key[DB_KEY_BYTES];
    return db_get(&m->db, unfenced_key(member, key));
}

static uint32_t unfenced_bytes(const struct members *m)
{
    return BITS_AT + (m->settings->lun_count + 7) / 8;
}

static bool is_left(const struct db_object *object, uint32_t lun)
{
    return object != NULL && BITS_AT + lun / 8 < object->length &&
           (object->bytes[BITS_AT + lun / 8] >> lun % 8 & 1) != 0;
}

/* Sets the bit that marks a LUN as not yet fenced. */
static void leave(uint8_t *bytes, uint32_t lun)
{
    bytes[BITS_AT + lun / 8] |= (uint8_t)(1u << lun % 8);
}

/* Returns the member's incarnation that has yet to be fenced on the LUN, or 0. */
static uint64_t unfenced(void *context, uint32_t lun, uint32_t member)
{
    const struct db_object *object = unfenced_object(context, member);
    return is_left(object, lun) && !RT_PLANTED(lun_used_before_fence) ? get_be64(object->bytes) : 0;
}

static void caught_up(void *context)
{
    struct members *m = context;
    rt_signal_all(m->rt, &m->changed);
}

void fencing_load(struct members *m)
{
    m->unfenced = 0;
    for (uint32_t i = 0; i < m->settings->node_count; i++) {
        m->unfenced |= unfenced_object(m, i) != NULL ? member_set_of(i) : 0;
    }
    if (m->storage != NULL) {
        fence_set_unfenced(m->storage, m->unfenced);
    }
    m->has_changed = true;
}

/* As in roster_record, only the leader writes the records. */
void fencing_record(struct members *m)
{
    bool leads = supervisor_leads(m);
    for (uint32_t i = 0; i < m->settings->node_count; i++) {
        const struct db_object *object =
            member_set_has(m->unfenced, i) ? unfenced_object(m, i) : NULL;
        uint64_t version = object != NULL ? object->version : 0;
        if (leads && version != m->peers[i].recorded_unfenced) {
            const char *first = "";
            uint32_t count = 0;
            for (uint32_t lun = 0; lun < m->settings->lun_count; lun++) {
                first = is_left(object, lun) && count++ == 0 ? m->settings->luns[lun] : first;
            }
            members_record(m, CLUSTER_UNFENCED,
                           RECORD_VALUES(cluster_unfenced, .member = i, .luns = count,
                                         .index = (int64_t)m->db.applied),
                           first);
        }
        if (leads || m->raft.role != RAFT_LEADER) {
            m->peers[i].recorded_unfenced = version;
        }
    }
}

/* Clears, in the database, the bits of the LUNs on which this node has now fenced the member. */
RT_BLOCKS static enum rt_error publish_progress(struct members *m, uint32_t member)
{
    RT_ASSERT(m->rt, m->storage != NULL);
    char key[DB_KEY_BYTES];
    const struct db_object *object = unfenced_object(m, member);
    uint8_t *bytes = object != NULL ? rt_alloc(m->rt, unfenced_bytes(m)) : NULL;
    if (bytes == NULL) {
        return RT_OK;
    }

    uint32_t done = 0, left = 0;
    for (uint32_t lun = 0; lun < m->settings->lun_count; lun++) {
        if (!is_left(object, lun)) {
            continue;
        }
        if (fence_has_caught_up(m->storage, m->settings->luns[lun], member)) {
            done++;
        } else {
            leave(bytes, lun);
            left++;
        }
    }

    enum rt_error err = RT_OK;
    if (done > 0) {
        memcpy(bytes, object->bytes, BITS_AT);
        const struct db_change change = {left > 0 ? DB_PUT : DB_REMOVE, unfenced_key(member, key),
                                         object->version, bytes, left > 0 ? unfenced_bytes(m) : 0};
        err = db_commit(&m->db, &change, 1, rt_now(m->rt) + m->silence_ns);
    }

    rt_free(m->rt, bytes);
    return err;
}

/* ---- admitting and fencing ---- */

/* The incarnation that the cluster has not decided to fence: the present one, or else the next. */
static uint64_t open_incarnation(const struct members *m)
{
    const struct roster_entry *entry = &m->peers[m->self].entry;
    return phase_is_in(entry->phase) ? entry->incarnation : entry->incarnation + 1;
}

/* Confirms by a transaction that the cluster has not decided to fence this node's `incarnation`.
 * Returns RT_DENIED if it has. */
RT_BLOCKS static enum rt_error confirm(void *context, uint64_t incarnation, rt_time deadline)
{
    struct members *m = context;
    enum rt_error err = RT_WRONG_STATE;
    while (err == RT_WRONG_STATE) {
        struct db_change unchanged = members_unchanged(m, m->self);
        err = incarnation == open_incarnation(m) ? db_commit(&m->db, &unchanged, 1, deadline)
                                                 : RT_DENIED;
    }
    return err;
}

void fencing_init(struct members *m)
{
    if (m->storage != NULL) {
        fence_set_authority(m->storage, &(struct fence_authority){confirm, unfenced, caught_up,
                                                                  revocations_ask, m});
    }
}

void fencing_admit(struct members *m, uint64_t incarnation)
{
    m->first_incarnation = m->first_incarnation != 0 ? m->first_incarnation : incarnation;
    if (m->storage != NULL && incarnation > m->admitted) {
        m->admitted = incarnation;
        fence_admit(m->storage, (struct fence_identity){m->self, incarnation});
    }
}

/* Returns whether this node may fence others now. After a power cut nobody is IN, so a node that
 * waits to come in fences with its next keys. */
static bool may_fence(const struct members *m)
{
    const struct raft *raft = &m->raft;
    const struct roster_entry *own = &m->peers[m->self].entry;
    if (phase_is_in(own->phase)) {
        return leases_have_quorum(m);
    }
    return own->phase != PHASE_OUT && own->belongs && !m->lease.given_up &&
           raft->leader != RAFT_NOBODY && m->db.applied == raft->commit &&
           raft_log_get(&raft->log, raft->commit).term == raft->term;
}

static member_set expired_members(const struct members *m)
{
    member_set set = 0;
    for (uint32_t i = 0; i < m->settings->node_count; i++) {
        set |= m->peers[i].entry.phase == PHASE_EXPIRED ? member_set_of(i) : 0;
    }
    return set;
}

/* One transaction that declares members FENCED. */
struct verdict {
    struct db_change changes[2 * MEMBERS_MAX];
    uint32_t count;
    uint8_t entries[MEMBERS_MAX][ROSTER_ENTRY_BYTES];
    char keys[MEMBERS_MAX][DB_KEY_BYTES];
    uint8_t *left[MEMBERS_MAX];
    /* LUNs are tried in turn. The first that fails and all after it are left to tasks that run side
     * by side, so that the transaction waits for one time-out at most. */
    uint32_t reach;
};

/* Fences `member` on the LUNs before the first unreachable one. Adds to `verdict` the changes that
 * declare it FENCED and list the remaining LUNs. */
RT_BLOCKS static enum rt_error fence_one(struct members *m, uint32_t member,
                                         struct verdict *verdict)
{
    struct roster_entry entry = m->peers[member].entry;
    RT_ASSERT(m->rt, entry.phase == PHASE_EXPIRED); /* M3 */
    RT_ASSERT(m->rt, verdict->count + 2 <= 2 * MEMBERS_MAX && verdict->left[member] == NULL);

    rt_time deadline = rt_now(m->rt) + m->silence_ns;
    for (uint32_t lun = 0; lun < verdict->reach; lun++) {
        enum rt_error err =
            fence_member(m->storage, m->settings->luns[lun],
                         (struct fence_identity){member, entry.incarnation}, deadline);
        if (err == RT_UNREACHABLE) {
            verdict->reach = lun;
        } else if (err != RT_OK) {
            return err;
        }
    }

    entry.phase = PHASE_FENCED;
    verdict->changes[verdict->count++] = roster_put(m, member, &entry, verdict->entries[member]);
    if (verdict->reach == m->settings->lun_count || entry.incarnation == 0) {
        return RT_OK;
    }

    uint8_t *bytes = verdict->left[member] = rt_alloc(m->rt, unfenced_bytes(m));
    if (bytes == NULL) {
        return RT_NO_MEMORY;
    }
    put_be64(bytes, entry.incarnation); /* this fence covers earlier incarnations too */
    for (uint32_t lun = verdict->reach; lun < m->settings->lun_count; lun++) {
        leave(bytes, lun);
    }
    verdict->changes[verdict->count++] =
        (struct db_change){DB_PUT, unfenced_key(member, verdict->keys[member]), DB_ANY_VERSION,
                           bytes, unfenced_bytes(m)};
    return RT_OK;
}

/* Fences all members whose leases have expired, and commits that in one transaction, so that
 * after a power cut the nodes come in together. `failed` is the set of members whose failed
 * fencing is already recorded. */
RT_BLOCKS static enum rt_error fence_expired(struct members *m, member_set *failed)
{
    struct verdict verdict = {.reach = m->storage != NULL ? m->settings->lun_count : 0};
    enum rt_error err = RT_OK;
    fencing_admit(m, open_incarnation(m));
    for (uint32_t i = 0; i < m->settings->node_count && err == RT_OK; i++) {
        if (m->peers[i].entry.phase != PHASE_EXPIRED) {
            continue;
        }
        err = fence_one(m, i, &verdict);
        if ((err != RT_OK || verdict.left[i] != NULL) && !member_set_has(*failed, i) &&
            m->peers[i].entry.phase == PHASE_EXPIRED) {
            *failed |= member_set_of(i);
            members_record(m, CLUSTER_FENCE_FAILED,
                           RECORD_VALUES(cluster_fence_failed, .member = i),
                           m->settings->nodes[i].name);
        }
    }
    if (err == RT_OK) {
        err = db_commit(&m->db, verdict.changes, verdict.count, rt_now(m->rt) + m->silence_ns);
    }
    for (uint32_t i = 0; i < m->settings->node_count; i++) {
        rt_free(m->rt, verdict.left[i]);
    }
    return err;
}

static bool has_keys_left(const struct members *m)
{
    return m->unfenced != 0 || db_next(&m->db, REVOKE_PREFIX, "") != NULL;
}

/* Fences the LUNs that were left out earlier, publishes the progress and serves revocations. The
 * task ends when no keys are left to preempt. */
RT_BLOCKS static void run_catching_up(struct rt *rt, void *context)
{
    struct members *m = context;
    RT_ASSERT(rt, m->catches_up);
    for (enum rt_error err = RT_OK; err != RT_CANCELLED && has_keys_left(m);) {
        uint64_t applied = m->db.applied;
        if (may_fence(m)) {
            fencing_admit(m, open_incarnation(m));
            fence_catch_up(m->storage);
            for (uint32_t i = 0; i < m->settings->node_count && err != RT_CANCELLED; i++) {
                err = publish_progress(m, i);
            }
            revocations_serve(m);
        }
        if (err != RT_CANCELLED && applied == m->db.applied) {
            err = rt_wait(rt, &m->changed, rt_now(rt) + m->interval_ns);
        }
    }
    m->catches_up = false;
}

void fencing_run(struct rt *rt, void *context)
{
    struct members *m = context;
    member_set failed = 0;
    rt_time help_at = RT_FOREVER;
    for (enum rt_error err = RT_OK; err != RT_CANCELLED;) {
        rt_time now = rt_now(rt);
        member_set expired = RT_PLANTED(no_fencing) ? 0 : expired_members(m);
        failed &= expired;
        if (has_keys_left(m) && m->storage != NULL && !m->catches_up) {
            m->catches_up = spawn_detached(rt, "cluster-catch-up", run_catching_up, m);
        }
        help_at = expired == 0
                      ? RT_FOREVER
                      : min_i64(help_at, now + m->interval_ns + m->interval_ns / 8 * m->self);
        if (expired == 0 || !may_fence(m) || (!supervisor_leads(m) && now < help_at)) {
            bool is_idle = now < help_at && (!has_keys_left(m) || m->catches_up);
            err = rt_wait(rt, &m->changed, is_idle ? help_at : now + m->interval_ns);
            continue;
        }
        err = fence_expired(m, &failed);
        if (err != RT_OK && err != RT_WRONG_STATE) {
            err = rt_sleep_until(rt, rt_now(rt) + m->interval_ns / 4);
        }
    }
}

/* cluster/members/roster.c - the state of each member, as an object of the cluster database. */
#include "cluster/members/members_private.h"

#include "cluster/base/format.h"
#include "cluster/members/missing.h"
#include "cluster/storage/lun_keys.h"
#include "rt/basics.h"

static void decode_entry(const struct db_object *object, struct roster_entry *out)
{
    struct decoder in = {.bytes = object->bytes, .length = object->length};
    uint8_t phase = decode_u8(&in);
    uint8_t reason = decode_u8(&in);
    out->version = object->version;
    out->phase = phase < MEMBER_PHASES ? (enum member_phase)phase : PHASE_OUT;
    out->reason = reason < OUT_REASONS ? (enum out_reason)reason : OUT_NO_REASON;
    out->belongs = decode_u8(&in) != 0;
    out->released = decode_u8(&in) != 0;
    out->boot = decode_u32(&in);
    out->incarnation = decode_u64(&in);
    for (uint32_t i = 0; i < MEMBERS_QUARANTINE_THRESHOLD_MAX; i++) {
        out->failed_at[i] = (rt_time)decode_u64(&in);
    }
}

struct db_change roster_put(const struct members *m, uint32_t member,
                            const struct roster_entry *entry, uint8_t bytes[ROSTER_ENTRY_BYTES])
{
    RT_ASSERT(m->rt, member < m->settings->node_count);
    RT_ASSERT(m->rt, entry->phase < MEMBER_PHASES);
    RT_ASSERT(m->rt, entry->version != DB_ANY_VERSION); /* D2 */
    struct encoder out = {.bytes = bytes, .capacity = ROSTER_ENTRY_BYTES};
    encode_u8(&out, (uint8_t)entry->phase);
    encode_u8(&out, (uint8_t)entry->reason);
    encode_u8(&out, entry->belongs);
    encode_u8(&out, entry->released);
    encode_u32(&out, entry->boot);
    encode_u64(&out, entry->incarnation);
    for (uint32_t i = 0; i < MEMBERS_QUARANTINE_THRESHOLD_MAX; i++) {
        encode_u64(&out, (uint64_t)entry->failed_at[i]);
    }
    RT_ASSERT(m->rt, !out.failed);
    return (struct db_change){DB_PUT, m->peers[member].key, entry->version, bytes, out.length};
}

enum rt_error roster_commit(struct members *m, uint32_t member, const struct roster_entry *entry,
                            rt_time deadline)
{
    uint8_t bytes[ROSTER_ENTRY_BYTES];
    struct db_change change = roster_put(m, member, entry, bytes);
    return db_commit(&m->db, &change, 1, deadline);
}

/* An entry from before a forced quorum reads as OUT, with an incarnation above all that the nodes
 * that were left behind can give out. So the fence covers whatever keys they have by now. */
static struct roster_entry after_forced_quorum(const struct roster_entry *old, uint64_t generation)
{
    return (struct roster_entry){
        .version = old->version,
        .phase = PHASE_OUT,
        .reason = OUT_FORCED,
        .belongs = old->belongs,
        .boot = UINT32_MAX,
        .incarnation = generation << FENCE_ERA_SHIFT,
    };
}

void roster_load(struct members *m)
{
    uint64_t generation = raft_generation(m->db.applied);
    raft_set departing = 0;
    for (uint32_t i = 0; i < m->settings->node_count; i++) {
        struct roster_entry *entry = &m->peers[i].entry;
        const struct db_object *object = db_get(&m->db, m->peers[i].key);
        *entry = (struct roster_entry){.belongs = !m->settings->nodes[i].joins_later};
        if (object != NULL) {
            decode_entry(object, entry);
            m->time_offset_ns = max_i64(m->time_offset_ns, entry->failed_at[0] - rt_uptime(m->rt));
        }
        if (entry->version <= m->inherited) {
            m->peers[i].inherited_boot = entry->boot > 0 ? entry->boot : 1;
        }
        if (raft_generation(entry->version) < generation) {
            *entry = after_forced_quorum(entry, generation);
            entry->belongs |= i == raft_forced_by(&m->raft, generation);
        }
        departing |= entry->phase == PHASE_OUT ? set_of(i) : 0;
    }
    /* A node that is being evicted gets the log for long enough to learn of it. */
    m->raft.members = roster_members(m) | departing;
    m->has_changed = true;
}

raft_set roster_members(const struct members *m)
{
    raft_set set = m->settings->witness.kind != WITNESS_NONE ? set_of(RAFT_WITNESS) : 0;
    for (uint32_t i = 0; i < m->settings->node_count; i++) {
        set |= m->peers[i].entry.belongs ? set_of(i) : 0;
    }
    return set;
}

/* Only the leader records the states of members. What a follower applies, its leader has
 * recorded. */
void roster_record(struct members *m)
{
    bool leads = supervisor_leads(m);
    for (uint32_t i = 0; i < m->settings->node_count; i++) {
        struct peer *peer = &m->peers[i];
        const struct roster_entry *entry = &peer->entry;
        uint64_t generation_start = raft_generation(m->db.applied) << 32;
        uint64_t version = entry->version > generation_start ? entry->version : generation_start;
        if (leads && version != peer->recorded_version) {
            char text[DB_KEY_BYTES];
            format_text(text, sizeof text, "%s %s", m->settings->nodes[i].name,
                        member_phase_name(entry->phase));
            if (entry->reason == OUT_SILENT || entry->phase == PHASE_ISOLATED) {
                members_miss(m, i);
            }
            members_record(m, CLUSTER_MEMBER,
                           RECORD_VALUES(cluster_member, .member = i, .state = entry->phase,
                                         .reason = entry->reason,
                                         .incarnation = (int64_t)entry->incarnation,
                                         .version = (int64_t)version),
                           text);
        }
        if (leads || m->raft.role != RAFT_LEADER) {
            peer->recorded_version = version;
        }
    }
}

void members_info(const struct members *members, uint32_t member, struct member_info *out)
{
    static const enum member_state states[MEMBER_PHASES] = {
        [PHASE_ABSENT] = MEMBER_ABSENT,      [PHASE_UP] = MEMBER_IN,
        [PHASE_ISOLATED] = MEMBER_IN,        [PHASE_OUT] = MEMBER_OUT,
        [PHASE_EXPIRED] = MEMBER_OUT,        [PHASE_FENCED] = MEMBER_FENCED,
        [PHASE_QUARANTINED] = MEMBER_FENCED, [PHASE_EVICTED] = MEMBER_FENCED,
    };
    RT_ASSERT(members->rt, member < members->settings->node_count);
    const struct peer *peer = &members->peers[member];
    *out = (struct member_info){
        .name = members->settings->nodes[member].name,
        .state = states[peer->entry.phase],
        .incarnation = peer->entry.incarnation,
        .in_view = member == members->self || peer->up != 0,
        .quarantined = is_quarantined(&peer->entry),
        .is_evicted = peer->entry.phase == PHASE_EVICTED ||
                      (!peer->entry.belongs && peer->entry.reason == OUT_EVICTED),
        .has_resigned = peer->entry.reason == OUT_EVICTED && peer->entry.released,
        .has_run_on = member != members->self && peer->boot == peer->inherited_boot,
        .cores = peer->load.cores,
        .busy_permille = peer->load.busy_permille,
        .pages = peer->load.pages,
        .pages_free = peer->load.pages_free,
    };
}

struct db_change members_unchanged(const struct members *members, uint32_t member)
{
    const struct peer *peer = &members->peers[member];
    return (struct db_change){
        .operation = DB_CHECK, .key = peer->key, .expected = peer->entry.version};
}

/* cluster/groups/groups_ha_moves.c - owners migrate their VMs until the rules of Proxmox VE hold.
 *
 * In each round every member plans for all VMs, in the same order, and moves its own. Rounds are
 * left out while the cluster carries out an order, whose plan they would upset.
 *
 * The key "moved/NAME" is written with each change of owner that keeps a VM under control. Its
 * version tells which of several partners was moved last. It holds a format byte, and the member
 * whose shutdown the VM has evaded last, or NO_HOME once it has been there again. */
#include "cluster/groups/groups_parts.h"

#include "cluster/base/format.h"
#include "rt/basics.h"

#define MOVED_PREFIX  "moved/"
#define FORMAT        1U
#define NO_HOME       0xffU
#define ROUNDS_RESTED 6 /* the rounds after a failed migration in which the VM stays */

static const char *key_of(const struct group *group, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, MOVED_PREFIX "%s", group->settings->name);
}

/* ---- what placement needs to know ---- */

void group_ha_note_move(struct transaction *transaction, const struct group *group, uint32_t to,
                        struct ha_move_note *note)
{
    const uint32_t from = group->entry.owner;
    const bool evades = from != MEMBER_NONE && groups_is_stopping(group->groups, from);
    struct placement_group before = {.member = MEMBER_NONE};
    group_ha_picture(group, &before);
    const bool stays_away = (before.home & ~member_set_of(to)) != 0 &&
                            (from == MEMBER_NONE || before.home != member_set_of(from));
    const uint32_t home = stays_away ? member_set_first(before.home) : NO_HOME;
    note->bytes[0] = FORMAT;
    note->bytes[1] = (uint8_t)(evades ? from : home);
    transaction_add(transaction,
                    (struct db_change){DB_PUT, key_of(group, note->key), DB_ANY_VERSION,
                                       note->bytes, sizeof note->bytes});
}

void group_ha_picture(const struct group *group, struct placement_group *out)
{
    char key[DB_KEY_BYTES];
    const struct db_object *moved = db_get(group->groups->db, key_of(group, key));
    if (moved != NULL && moved->length == 2 && moved->bytes[0] == FORMAT) {
        out->moved_at = moved->version;
        out->home = moved->bytes[1] < MEMBERS_MAX ? member_set_of(moved->bytes[1]) : 0;
    }
    if (out->member != MEMBER_NONE) {
        out->also_on = group->entry.moving ? member_set_of(group->entry.peer) : 0;
        out->bound_for = group_is_mine(group) ? group->bound_for : 0;
    }
}

void groups_note_overfill(struct groups *groups, const struct placement *placement,
                          const struct placement_request *request)
{
    struct group *group = &groups->all[request->group];
    const uint32_t member = placement_ha_overfilled(placement, request);
    if (member != MEMBER_NONE && (group->told_overfills >> member & 1) == 0) {
        group->told_overfills |= member_set_of(member);
        group_record(group, GROUPS_OVERFILLS, RECORD_VALUES(group_overfills, .to = member));
    }
}

/* ---- rounds ---- */

rt_time groups_round_ns(const struct groups *groups)
{
    return groups->settings->ha.round_ns;
}

static bool is_in_flux(const struct group *group)
{
    return group->entry.moving || group->bound_for != 0 ||
           (group_is_mine(group) && group->leave.wanted);
}

/* Returns whether the group, a partner or a rival is changing its owner. */
static bool awaits_others(const struct group *group)
{
    const struct groups *groups = group->groups;
    const struct ha_resource *own = &group->settings->ha;
    bool awaits = is_in_flux(group);
    for (uint32_t i = 0; i < own->rival_count; i++) {
        awaits = awaits || is_in_flux(&groups->all[own->rivals[i]]);
    }
    for (uint32_t i = 0; own->together != 0 && i < groups->settings->count; i++) {
        awaits = awaits || (groups->settings->groups[i].ha.together == own->together &&
                            is_in_flux(&groups->all[i]));
    }
    return awaits;
}

/* Returns the member on which the group should be, or MEMBER_NONE if none is better than its
 * present one. A VM that is off only follows a partner. */
static uint32_t better_member(struct group *group, const struct placement *placement)
{
    const struct placement_group *own = &placement->groups[group_index(group)];
    const struct placement_request request = {.group = group_index(group),
                                              .from = MEMBER_NONE,
                                              .favourite = MEMBER_NONE,
                                              .migrates = true,
                                              .may_stay = true};
    const enum obstacle state = placement->members[own->member].unavailable;
    if (state != OBSTACLE_NONE && (state != OBSTACLE_PAUSED || !own->online)) {
        return MEMBER_NONE;
    }
    uint32_t member = MEMBER_NONE;
    if (own->online) {
        member = placement_choose(placement, &request);
    } else if (group->settings->ha.together != 0 && !group_is_in_error(group)) {
        member = placement_ha_leading_member(placement, request.group);
    }
    if (own->online && group_is_mine(group)) {
        groups_note_overfill(group->groups, placement, &request);
    }
    return member != MEMBER_NONE && member != own->member &&
                   placement_obstacle(placement, &request, member) == OBSTACLE_NONE
               ? member
               : MEMBER_NONE;
}

RT_BLOCKS static void move(struct rt *rt, void *context)
{
    struct group *group = context;
    struct groups *groups = group->groups;
    if (group->bound_for != 0 && group_is_mine(group) && !bundle_is_busy(group) &&
        !bundle_migrate(group, member_set_first(group->bound_for), group->ha_reason)) {
        group->move_not_before = rt_now(rt) + (ROUNDS_RESTED * groups->settings->ha.round_ns);
    }
    group->bound_for = 0;
    groups->ha.moves--;
}

/* Begins the move of a group of this node, unless the group or the node is busy. */
static void begin_move(struct group *group, const struct placement_group *plan)
{
    struct groups *groups = group->groups;
    const uint32_t most = groups->settings->moves_at_once[groups->status.self];
    const bool is_ready = plan->online
                              ? group_vm_is_current(group) && vms_state(group->record) != VMS_PAUSED
                              : group->vm == NULL;
    if (!is_ready || bundle_is_busy(group) || rt_now(groups->rt) < group->move_not_before ||
        (groups->ha.moves > 0 && groups->ha.moves >= most) ||
        !spawn_detached(groups->rt, "group-ha-move", move, group)) {
        return;
    }
    groups->ha.moves++;
    group->bound_for = plan->bound_for;
    group->ha_reason = plan->bound_for == plan->home                   ? REASON_NODE_RETURNED
                       : groups_is_paused(groups, groups->status.self) ? REASON_DRAIN
                                                                       : REASON_HA_RULE;
}

static void run_round(struct groups *groups)
{
    struct placement *placement = groups_placement(groups);
    /* The moves of this round must not make the later ones wait. */
    uint32_t *planned = rt_alloc(groups->rt, groups->settings->count * sizeof *planned);
    uint32_t count = 0;
    for (uint32_t i = 0; placement != NULL && planned != NULL && i < groups->settings->count; i++) {
        const uint32_t index = groups->settings->ha.order[i];
        struct placement_group *plan = &placement->groups[index];
        const uint32_t to = plan->member != MEMBER_NONE && !awaits_others(&groups->all[index])
                                ? better_member(&groups->all[index], placement)
                                : MEMBER_NONE;
        if (to != MEMBER_NONE) {
            plan->bound_for = member_set_of(to);
            placement->members[to].free_pages -= placement_brings(placement, index);
            planned[count++] = index;
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        if (group_is_mine(&groups->all[planned[i]])) {
            begin_move(&groups->all[planned[i]], &placement->groups[planned[i]]);
        }
    }
    rt_free(groups->rt, planned);
    rt_free(groups->rt, placement);
}

/* Removes the key of each VM of this node that is at its home again without having migrated. */
RT_BLOCKS static void forget_homes(struct groups *groups)
{
    const uint32_t self = groups->status.self;
    char key[DB_KEY_BYTES];
    for (uint32_t i = 0; i < groups->settings->count; i++) {
        struct placement_group seen = {.member = MEMBER_NONE};
        group_ha_picture(&groups->all[i], &seen);
        if (seen.home == member_set_of(self) && group_is_mine(&groups->all[i])) {
            const struct db_change change = {DB_REMOVE, key_of(&groups->all[i], key), seen.moved_at,
                                             NULL, 0};
            (void)!db_commit(groups->db, &change, 1, rt_now(groups->rt) + RT_S);
        }
    }
}

void groups_ha_enforce(struct rt *rt, void *context)
{
    struct groups *groups = context;
    (void)rt;
    for (;;) {
        groups_sleep(groups, groups->settings->ha.round_ns);
        if (groups_have_lease(groups)) {
            groups_ha_note_round(groups);
        }
        if (groups_have_lease(groups) && db_next(groups->db, GROUPS_ORDER_PREFIX, "") == NULL) {
            run_round(groups);
            forget_homes(groups);
        }
    }
}

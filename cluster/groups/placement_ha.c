/* cluster/groups/placement_ha.c - the rules H1 to H6 of placement.h. */
#include "cluster/groups/placement.h"

#include <string.h>

/* A partner that is on its way, or was moved last, outweighs any number of others (H3). */
#define WEIGHT_OF_LEADER (INT64_C(1) << 32)

static const struct ha_resource *resource_of(const struct placement *placement, uint32_t group)
{
    return &placement->settings->groups[group].ha;
}

/* Returns the set of members on which the group counts as an active resource. */
static member_set active_on(const struct placement_group *group)
{
    return group->online || group->was_assigned
               ? member_set_of(group->member) | group->also_on | group->bound_for
               : 0;
}

member_set placement_ha_rivals(const struct placement *placement, uint32_t group)
{
    const struct ha_resource *own = resource_of(placement, group);
    member_set members = 0;
    for (uint32_t i = 0; i < own->rival_count; i++) {
        members |= active_on(&placement->groups[own->rivals[i]]);
    }
    return members;
}

static bool are_partners(const struct placement *placement, uint32_t a, uint32_t b)
{
    const uint32_t together = resource_of(placement, a)->together;
    return together != 0 && together == resource_of(placement, b)->together;
}

/* Returns the one among the group and its partners that was moved last, or UINT32_MAX. */
static uint32_t leader_of(const struct placement *placement, uint32_t group)
{
    uint32_t leader = UINT32_MAX;
    uint64_t latest = 0;
    for (uint32_t i = 0; i < placement->settings->count; i++) {
        if (are_partners(placement, group, i) && placement->groups[i].moved_at > latest) {
            leader = i;
            latest = placement->groups[i].moved_at;
        }
    }
    return leader;
}

uint32_t placement_ha_leading_member(const struct placement *placement, uint32_t group)
{
    const uint32_t leader = leader_of(placement, group);
    return leader != UINT32_MAX ? placement->groups[leader].member : MEMBER_NONE;
}

static bool comes_first(const struct placement *placement, uint32_t a, uint32_t b)
{
    return b == MEMBER_NONE || strcmp(placement->members[a].name, placement->members[b].name) < 0;
}

/* Returns the member of `candidates` to which the group's partners draw it, or MEMBER_NONE. */
static uint32_t member_of_partners(const struct placement *placement, uint32_t group,
                                   member_set candidates)
{
    const uint32_t leader = leader_of(placement, group);
    uint32_t best = MEMBER_NONE;
    int64_t most = 0;
    for (uint32_t member = 0; member < placement->member_count; member++) {
        int64_t weight = 0;
        for (uint32_t i = 0; i < placement->settings->count && (candidates >> member & 1) != 0;
             i++) {
            const struct placement_group *other = &placement->groups[i];
            const member_set on = other->bound_for != 0 ? other->bound_for : active_on(other);
            if (i != group && are_partners(placement, group, i) && (on >> member & 1) != 0) {
                weight += other->bound_for != 0 || i == leader ? WEIGHT_OF_LEADER : 1;
            }
        }
        if (weight > most || (weight == most && most > 0 && comes_first(placement, member, best))) {
            best = member;
            most = weight;
        }
    }
    return best;
}

static uint32_t least_used(const struct placement *placement, member_set candidates)
{
    uint32_t best = MEMBER_NONE;
    uint32_t fewest = UINT32_MAX;
    for (uint32_t member = 0; member < placement->member_count; member++) {
        if ((candidates >> member & 1) == 0) {
            continue;
        }
        uint32_t count = 0;
        for (uint32_t i = 0; i < placement->settings->count; i++) {
            count += member_set_has(active_on(&placement->groups[i]), member);
        }
        if (count < fewest || (count == fewest && comes_first(placement, member, best))) {
            best = member;
            fewest = count;
        }
    }
    return best;
}

/* Returns the set of members that could take the group if it had no rivals. */
static member_set usable_members(const struct placement *placement,
                                 const struct placement_request *request)
{
    member_set usable = 0;
    for (uint32_t member = 0; member < placement->member_count; member++) {
        const enum obstacle obstacle = placement_obstacle(placement, request, member);
        if (obstacle == OBSTACLE_NONE || obstacle == OBSTACLE_RIVAL ||
            (obstacle == OBSTACLE_MEMORY && request->overcommits)) {
            usable |= member_set_of(member);
        }
    }
    return usable & ~request->excluded;
}

static member_set of_top_priority(const struct ha_resource *own, member_set members)
{
    member_set top = 0;
    int32_t highest = INT32_MIN;
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        if ((members >> member & 1) != 0 && own->priorities[member] >= highest) {
            top = (own->priorities[member] == highest ? top : 0) | member_set_of(member);
            highest = own->priorities[member];
        }
    }
    return top;
}

/* Chooses among `usable` by H2 to H6. */
static uint32_t choose_among(const struct placement *placement,
                             const struct placement_request *request, member_set usable)
{
    const uint32_t group = request->group;
    const struct ha_resource *own = resource_of(placement, group);
    const uint32_t present = request->may_stay ? placement->groups[group].member : MEMBER_NONE;
    const uint32_t leading =
        request->may_stay ? placement_ha_leading_member(placement, group) : MEMBER_NONE;
    const member_set allowed =
        usable & ~placement_ha_rivals(placement, group) & ~request->failed_on;
    const member_set candidates = RT_PLANTED(ha_recovery_ignores_priority) && !request->may_stay
                                      ? allowed
                                      : of_top_priority(own, usable) & allowed;
    const bool fails_back =
        (own->fails_back && !RT_PLANTED(ha_never_fails_back)) || RT_PLANTED(ha_always_fails_back);
    if (request->may_stay && !fails_back && (allowed & member_set_of(present)) != 0) {
        return (allowed & member_set_of(leading)) != 0 ? leading : present;
    }
    uint32_t member = (candidates & member_set_of(leading)) != 0 ? leading : MEMBER_NONE;
    if (member == MEMBER_NONE && own->together != 0) {
        member = member_of_partners(placement, group, candidates);
    }
    if (member != MEMBER_NONE) {
        return member;
    }
    if ((candidates & placement->groups[group].home) != 0) {
        return member_set_first(placement->groups[group].home);
    }
    return (candidates & member_set_of(present)) != 0 ? present : least_used(placement, candidates);
}

uint32_t placement_ha_choose(const struct placement *placement,
                             const struct placement_request *request)
{
    const member_set usable = usable_members(placement, request);
    const member_set from = member_set_of(request->from);
    if ((usable & member_set_of(request->favourite)) != 0) {
        return request->favourite; /* H1 */
    }
    const uint32_t other = choose_among(placement, request, usable & ~from);
    return other != MEMBER_NONE ? other : choose_among(placement, request, usable & from);
}

uint32_t placement_ha_overfilled(const struct placement *placement,
                                 const struct placement_request *request)
{
    struct placement_request heedless = *request;
    heedless.overcommits = true;
    const uint32_t member =
        placement->settings->ha.is_on ? placement_ha_choose(placement, &heedless) : MEMBER_NONE;
    return member != MEMBER_NONE &&
                   placement_obstacle(placement, request, member) == OBSTACLE_MEMORY
               ? member
               : MEMBER_NONE;
}

/* cluster/orders/orders_plan.c - where the VMs of a cluster's order go, by cluster/groups/placement.h.
 *
 * The plan is made once. What it has given to a member counts as taken. */
#include "cluster/orders/orders_parts.h"

#include "cluster/base/format.h"
#include "cluster/groups/groups_orders.h"
#include "rt/reason.h"

struct placement *job_picture(const struct job *job)
{
    struct placement *picture = groups_placement(job->orders->with.groups);
    if (picture == NULL) {
        return NULL;
    }
    struct placement_member *host =
        &picture->members[orders_member_of(job->orders, job->order.host)];
    if (job_drains(job) && host->unavailable == OBSTACLE_NONE) {
        host->unavailable = OBSTACLE_PAUSED;
    } else if (!job_drains(job) && host->unavailable == OBSTACLE_PAUSED) {
        host->unavailable = OBSTACLE_NONE;
    }
    for (uint32_t member = 0; member < picture->member_count; member++) {
        picture->members[member].free_pages -= job->terms.promised_pages[member];
    }
    return picture;
}

static uint32_t group_of(const struct job *job, const struct order_move *move)
{
    return groups_index(job->orders->with.groups, job->orders->settings->vms[move->vm].name);
}

/* Whether a VM on the same LUN comes earlier in the plan, and has taken this one along. */
static bool follows_another(const struct job *job, const struct order_move *move)
{
    const struct orders_vm *vms = job->orders->settings->vms;
    const struct order_move *other = job->order.moves;
    while (other < move &&
           (other->state == MOVE_SKIPPED || vms[other->vm].company != vms[move->vm].company)) {
        other++;
    }
    return other < move;
}

struct refusal {
    uint32_t obstacles;
    char why[PLACEMENT_WHY_BYTES];
};

/* Chooses a member for the move's VM and assigns the VM to it in `picture`. Returns the member,
 * or MEMBER_NONE and a refusal. */
static uint32_t place(const struct job *job, struct placement *picture,
                      const struct order_move *move, struct refusal *refusal)
{
    uint32_t group = group_of(job, move);
    const struct placement_request request = {
        .group = group,
        .from = MEMBER_NONE,
        .favourite = follows_another(job, move) ? picture->groups[group].member : MEMBER_NONE,
        .excluded = RT_PLANTED(drain_targets_ignored) ? 0 : job->order.excluded,
        .migrates = true,
    };
    uint32_t member = placement_choose(picture, &request);
    groups_note_overfill(job->orders->with.groups, picture, &request);
    if (member == MEMBER_NONE) {
        placement_explain(picture, &request, refusal->why);
        refusal->obstacles = placement_obstacles(picture, &request);
    } else {
        placement_assign(picture, group, member);
    }
    return member;
}

/* Returns the host that the VM has to leave, or HOST_NONE if the VM does not run or is where it
 * should be. */
static uint16_t source_of(const struct job *job, const struct placement *picture,
                          const struct order_move *move)
{
    const struct placement_group *group = &picture->groups[group_of(job, move)];
    if (group->member == MEMBER_NONE || !group->online) {
        return HOST_NONE;
    }
    uint16_t host = job->orders->settings->members[group->member];
    return (host == job->order.host) == job_drains(job) ? host : HOST_NONE;
}

/* Returns whether the HA manager would leave the VM away from a host that returns from
 * maintenance. Its failback, priorities and partners come before that host (placement.h H4). */
static bool stays_away(const struct job *job, struct placement *picture,
                       const struct order_move *move)
{
    if (!picture->settings->ha.is_on || job_drains(job)) {
        return false;
    }

    const uint32_t host = orders_member_of(job->orders, job->order.host);
    const struct placement_request request = {.group = group_of(job, move),
                                              .from = MEMBER_NONE,
                                              .favourite = MEMBER_NONE,
                                              .migrates = true,
                                              .may_stay = true};
    picture->groups[request.group].home = member_set_of(host);
    return placement_obstacle(picture, &request, host) == OBSTACLE_NONE &&
           placement_ha_choose(picture, &request) != host;
}

void job_plan(struct job *job, struct placement *picture)
{
    struct order_move *moves = job->order.moves;
    struct refusal refusal;
    for (struct order_move *move = moves; move < moves + job->order.move_count; move++) {
        if (job_is_bulk_move(job, move)) {
            continue;
        }
        bool is_left_out = job->order.kind == ORDER_PATCH && move->state == MOVE_SKIPPED;
        move->source = is_left_out ? HOST_NONE : source_of(job, picture, move);
        if (move->source != HOST_NONE && stays_away(job, picture, move)) {
            move->source = HOST_NONE;
        }
        move->target = HOST_NONE;
        move->state = move->source != HOST_NONE ? MOVE_STAYS : MOVE_SKIPPED;
    }
    for (struct order_move *move = moves; move < moves + job->order.move_count; move++) {
        uint32_t member =
            move->state == MOVE_STAYS ? place(job, picture, move, &refusal) : MEMBER_NONE;
        if (member != MEMBER_NONE) {
            move->target = job->orders->settings->members[member];
            move->state = MOVE_WAITING;
        }
    }
}

void job_explain_plan(const struct job *job, struct placement *picture)
{
    const struct order_move *moves = job->order.moves;
    struct refusal refusal;
    for (const struct order_move *move = moves; move < moves + job->order.move_count; move++) {
        if (move->state != MOVE_SKIPPED && place(job, picture, move, &refusal) == MEMBER_NONE) {
            orders_record_stay(job->orders, job->order.id, move->vm, refusal.obstacles,
                               refusal.why);
        }
    }
}

struct drain_rest job_explain_rest(const struct job *job, char *out, size_t capacity)
{
    const struct order_move *moves = job->order.moves;
    struct placement *picture = job_picture(job);
    struct refusal refusal;
    struct drain_rest rest = {0};
    if (picture == NULL) {
        return rest;
    }
    for (uint32_t i = 0; i < job->order.move_count; i++) {
        if (job_is_bulk_move(job, &moves[i]) || source_of(job, picture, &moves[i]) == HOST_NONE) {
            continue;
        }
        if (place(job, picture, &moves[i], &refusal) != MEMBER_NONE) {
            rest.movable++;
            continue;
        }
        orders_record_stay(job->orders, job->order.id, moves[i].vm, refusal.obstacles, refusal.why);
        if (rest.unmovable++ == 0) {
            format_text(out, capacity, REASON(NO_TARGET, "%s could not move away, because %s"),
                        job->orders->settings->vms[moves[i].vm].name, refusal.why);
        }
    }
    rt_free(job->orders->rt, picture);
    return rest;
}

/* cluster/orders/orders_bulk.c - a patch migrates the guests without HA of a Proxmox VE cluster.
 *
 * The cluster database does not know where these guests run. So the drained host plans their moves
 * itself, once the HA resources have left, and the refill reverses that plan. They migrate as
 * between standalone hosts. */
#include "cluster/orders/orders_parts.h"

#include "cluster/base/format.h"
#include "cluster/groups/groups_orders.h"
#include "cluster/groups/groups_records.h"
#include "cluster/migration/migration_run.h"
#include "cluster/vms/vms.h"

/* The requests of these migrations lie above those of the cluster's groups. */
#define FIRST_REQUEST (UINT64_C(1) << 50)

static struct vms_vm *vm_of(const struct job *job, const struct order_move *move)
{
    return vms_find(job->orders->with.vms, job->orders->settings->vms[move->vm].name);
}

bool job_is_bulk_move(const struct job *job, const struct order_move *move)
{
    return job->order.kind == ORDER_PATCH && !vms_settings_of(vm_of(job, move))->awaits_authority;
}

static bool is_bulk_guest_here(const struct job *job, const struct order_move *move)
{
    return job_is_bulk_move(job, move) && vms_instance(vm_of(job, move)) != NULL;
}

void job_reset_bulk_move(const struct job *job, struct order_move *move, bool refills)
{
    const bool returns = refills && move->state == MOVE_OVER;
    move->source = returns ? move->target : HOST_NONE;
    move->target = returns ? job->order.host : HOST_NONE;
    move->state = returns ? MOVE_WAITING : MOVE_SKIPPED;
}

/* Returns the obstacle that a refusal of `describe_bulk` stands for. */
static enum obstacle obstacle_of(const char *refusal)
{
    switch (reason_cause(refusal)) {
    case CAUSE_UNREACHABLE:
        return OBSTACLE_NETWORK;
    case CAUSE_INCOMPATIBLE:
        return OBSTACLE_PROCESSOR;
    default:
        return OBSTACLE_STORAGE;
    }
}

/* Gives the move the suitable member with the most free memory, or records why the guest stays. */
static void choose_target(const struct job *job, struct placement *picture, struct order_move *move)
{
    const struct orders *orders = job->orders;
    const int64_t pages =
        placement_charge(picture->settings, vms_settings_of(vm_of(job, move))->pages);
    const char *obstacle = vms_migration_obstacle(vm_of(job, move), false);
    const char *why =
        obstacle != NULL ? obstacle : "no other node is in service and has the memory";
    uint32_t obstacles = obstacle != NULL ? 1U << OBSTACLE_NO_MIGRATION : 0;
    struct placement_member *best = NULL;

    for (uint32_t i = 0; obstacle == NULL && i < picture->member_count; i++) {
        struct placement_member *member = &picture->members[i];
        const uint16_t host = orders->settings->members[i];
        struct migration_order order;
        if (member->unavailable != OBSTACLE_NONE || member->free_pages < pages) {
            if (host != job->order.host) {
                obstacles |= 1U << (member->unavailable != OBSTACLE_NONE ? member->unavailable
                                                                         : OBSTACLE_MEMORY);
            }
            continue;
        }
        const char *refusal =
            orders->with.describe_bulk(orders->with.context, move->vm, host, &order);
        if (refusal != NULL) {
            why = refusal;
            obstacles |= 1U << obstacle_of(refusal);
        } else if (best == NULL || member->free_pages > best->free_pages) {
            best = member;
            move->target = host;
        }
    }

    move->source = job->order.host;
    move->state = best != NULL ? MOVE_WAITING : MOVE_STAYS;
    if (best != NULL) {
        best->free_pages -= pages;
    } else {
        orders_record_stay(job->orders, job->order.id, move->vm, obstacles, reason_sentence(why));
    }
}

bool job_plan_bulk(struct job *job)
{
    struct placement *picture = NULL;
    for (uint32_t i = 0; i < job->order.move_count; i++) {
        struct order_move *move = &job->order.moves[i];
        if (move->state != MOVE_SKIPPED || !is_bulk_guest_here(job, move)) {
            continue;
        }
        picture = picture != NULL ? picture : job_picture(job);
        if (picture != NULL) {
            choose_target(job, picture, move);
        }
    }

    if (picture == NULL) {
        return false;
    }
    rt_free(job->orders->rt, picture);
    return true;
}

const char *job_migrate_in_bulk(const struct job *job, const struct order_move *move)
{
    const struct orders *orders = job->orders;
    struct migration_order order;
    const char *why =
        orders->with.describe_bulk(orders->with.context, move->vm, move->target, &order);
    if (why != NULL) {
        return why;
    }

    order.leaves_doubt = true; /* The patch must end, even if the target never returns. */
    /* The patch, its phase and the guest make the number unique. */
    order.request =
        FIRST_REQUEST + ((uint64_t)job->order.first_request << 24) + (job->phase << 16) + move->vm;
    const struct group_moves_fields fields = {
        .vm = move->vm,
        .to = orders_member_of(orders, move->target),
        .reason = move->source == job->order.host ? REASON_DRAIN : REASON_ADMINISTRATOR,
        .request = (int64_t)order.request,
    };
    rt_record(orders->rt, &groups_record_kinds[GROUPS_MOVES], record_values(&fields), order.vm);

    bool was_cancelled = false;
    return migration_service_run(orders->with.migration, &order, NULL, &was_cancelled) != RT_OK
               ? MIGRATION_NOT_ORDERED
               : NULL;
}

const char *job_bulk_obstacle(struct job *job)
{
    for (uint32_t i = 0; i < job->order.move_count; i++) {
        const struct order_move *move = &job->order.moves[i];
        const bool stays = move->state == MOVE_STAYS;
        if (is_bulk_guest_here(job, move) && !(stays && job->order.patch.stops_unmovable)) {
            return format_text(job->why, sizeof job->why,
                               stays ? REASON(NO_TARGET, "%s could not move away")
                                     : REASON(STALLED, "the migration of %s failed"),
                               job->orders->settings->vms[move->vm].name);
        }
    }
    return NULL;
}

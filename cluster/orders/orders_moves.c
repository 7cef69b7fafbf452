/* cluster/orders/orders_moves.c - begins each move from this node when the limits allow it (O3).
 *
 * Each pass compares the stored order with what is happening on this node. So no step has to
 * foresee what other members change meanwhile, or whether its own commit has taken effect. */
#include "cluster/orders/orders_parts.h"

#include "cluster/base/tasks.h"
#include "cluster/groups/groups_orders.h"
#include "cluster/migration/migration_run.h"
#include "cluster/vms/vms.h"
#include "rt/reason.h"

#define ANNOUNCE_NS 1000
/* The last step may take this multiple of the order's limit. Then the leader ends the order
 * (O9). */
#define LAST_STEP_LIMITS 12
#define BUSY_LISTED_MAX  64U

static void record_move(const struct job *job, enum orders_record kind,
                        const struct order_move *move, enum order_outcome outcome, const char *text)
{
    const struct order_move_fails_fields fields = {
        .order = (int64_t)job->order.id,
        .vm = move->vm,
        .source = move->source,
        .target = move->target,
        .outcome = outcome,
        .cause = reason_cause(text),
    };
    rt_record(job->orders->rt, &orders_record_kinds[kind], record_values(&fields), text);
}

/* ---- one move ---- */

/* A move outside a cluster that may go to other hosts (O6). */
struct detour {
    const struct job *job;
    struct order_move move;
    uint16_t planned, next; /* the first target, and the next host to consider */
};

/* Returns whether the move may choose another target by itself. VMs on one LUN have to agree. */
static bool may_detour(const struct job *job, const struct order_move *move)
{
    const struct orders_vm *vms = job->orders->settings->vms;
    uint32_t on_its_lun = 0;
    for (uint32_t i = 0; i < job->order.move_count; i++) {
        on_its_lun += vms[job->order.moves[i].vm].company == vms[move->vm].company;
    }
    return job->order.kind == ORDER_DRAIN && !job->order.in_cluster && on_its_lun == 1;
}

/* Implements migration_fallback.next, and records the failure and the new target. */
RT_BLOCKS static bool next_target(void *context, const char *why, struct migration_order *out)
{
    struct detour *detour = context;
    const struct job *job = detour->job;
    const struct orders *orders = job->orders;
    const uint64_t request = job->order.first_request + detour->move.vm;
    while (may_detour(job, &detour->move) && detour->next < orders->settings->host_count) {
        const uint16_t host = detour->next++;
        if (host == detour->planned || !orders->with.allows(orders->with.context, request, host) ||
            orders->with.describe(orders->with.context, request, host, out) != NULL ||
            out->target.address_count == 0) {
            continue;
        }
        out->queue_when_busy = true; /* the plan's limits did not foresee this target */
        record_move(job, ORDERS_MOVE_FAILS, &detour->move, OUTCOME_FAILED, why);
        detour->move.target = host;
        record_move(job, ORDERS_MOVES, &detour->move, OUTCOME_SUCCEEDED, out->vm);
        (void)!rt_sleep_until(orders->rt, rt_now(orders->rt) + ANNOUNCE_NS);
        return true;
    }
    return false;
}

/* Runs a move's migration to its end. Returns NULL, or why the migration could not begin. */
RT_BLOCKS static const char *migrate(const struct job *job, const struct order_move *move,
                                     bool *was_cancelled)
{
    const struct orders_services *with = &job->orders->with;
    struct migration_order order;
    if (job_is_bulk_move(job, move)) {
        return job_migrate_in_bulk(job, move);
    }
    if (job->order.kind == ORDER_PATCH) { /* with the cluster's own policy */
        groups_migrate_to(with->groups, job->orders->settings->vms[move->vm].name,
                          orders_member_of(job->orders, move->target),
                          move->source == job->order.host);
        return NULL;
    }
    const char *why = with->migration == NULL
                          ? REASON(NOT_FOUND, "refused: the VM was not running")
                          : with->describe(with->context, job->order.first_request + move->vm,
                                           move->target, &order);
    order.lock_retry_ns = job->order.in_cluster ? groups_round_ns(with->groups) : 0;
    struct detour detour = {.job = job, .move = *move, .planned = move->target};
    const struct migration_fallback fallback = {next_target, &detour};
    if (why == NULL &&
        migration_service_run(with->migration, &order, &fallback, was_cancelled) != RT_OK) {
        return MIGRATION_NOT_ORDERED;
    }
    return why;
}

RT_BLOCKS static void run_move(struct rt *rt, void *context)
{
    struct move_job *own = context;
    struct job *job = own->job;
    const struct order_move move = job->order.moves[own - job->moves];
    bool was_cancelled = false;
    record_move(job, ORDERS_MOVES, &move, OUTCOME_SUCCEEDED,
                job->orders->settings->vms[move.vm].name);
    /* Whoever follows the order learns of the move before any record of its migration. */
    (void)!rt_sleep_until(rt, rt_now(rt) + ANNOUNCE_NS);
    const char *why = migrate(job, &move, &was_cancelled);
    if (why != NULL) {
        record_move(job, ORDERS_MOVE_FAILS, &move, OUTCOME_REFUSED, why);
    }
    RT_ASSERT(rt, own->state == MOVE_UNDER_WAY && job->tasks > 0);
    own->state = was_cancelled ? MOVE_CANCELLED : MOVE_OVER;
    job->tasks--;
    orders_notify(job->orders);
}

/* ---- the limits ---- */

static bool is_below(uint32_t count, uint32_t limit)
{
    return limit == 0 || count < limit;
}

static bool touches(const struct order_move *move, uint16_t host)
{
    return move->source == host || move->target == host;
}

/* The moves that are under way. A pass over thousands of waiting moves compares each with these few. */
struct busy_moves {
    uint32_t count;
    uint32_t first, end;              /* They lie in this range of the order's moves. */
    uint32_t listed[BUSY_LISTED_MAX]; /* Their indexes, unless there are more than fit. */
};

static void add_busy(struct busy_moves *busy, uint32_t index)
{
    if (busy->count < BUSY_LISTED_MAX) {
        busy->listed[busy->count] = index;
    }
    busy->first = busy->count == 0 || index < busy->first ? index : busy->first;
    busy->end = index >= busy->end ? index + 1 : busy->end;
    busy->count++;
}

/* Returns whether the limits of the order and of both hosts let the move begin. Hosts limit only
 * their live migrations. */
static bool may_begin(const struct job *job, const struct busy_moves *busy,
                      const struct order_move *move)
{
    const struct orders_settings *settings = job->orders->settings;
    const struct orders_host *source = &settings->hosts[move->source];
    const struct orders_host *target = &settings->hosts[move->target];
    struct {
        uint32_t all, from_source, at_source, at_target, between, on_its_lun;
    } count = {0};

    const bool are_listed = busy->count <= BUSY_LISTED_MAX;
    const uint32_t candidates = are_listed ? busy->count : busy->end - busy->first;
    for (uint32_t i = 0; i < candidates; i++) {
        const struct order_move *other =
            &job->order.moves[are_listed ? busy->listed[i] : busy->first + i];
        if (other->state == MOVE_UNDER_WAY) {
            bool is_live = !other->is_quick;
            count.all++;
            count.from_source += is_live && other->source == move->source;
            count.at_source += is_live && touches(other, move->source);
            count.at_target += is_live && touches(other, move->target);
            count.between +=
                is_live && other->source == move->source && other->target == move->target;
            count.on_its_lun += settings->vms[other->vm].company == settings->vms[move->vm].company;
        }
    }

    bool has_room = is_below(count.all, job->order.parallel);
    if (move->is_quick) {
        return has_room || count.on_its_lun > 0;
    }
    return has_room && is_below(count.between, source->max_per_pair) &&
           is_below(count.between, target->max_per_pair) &&
           is_below(count.from_source, source->max_outgoing) &&
           is_below(count.at_source, source->max_at_once) &&
           is_below(count.at_target, target->max_at_once);
}

/* ---- one pass ---- */

static bool is_open(const struct order_move *move)
{
    return move->state == MOVE_WAITING || move->state == MOVE_UNDER_WAY;
}

static bool source_lives(const struct job *job, const struct order_move *move)
{
    return !job->order.in_cluster ||
           job_member_lives(job, orders_member_of(job->orders, move->source));
}

static bool is_from_here(const struct job *job, const struct order_move *move)
{
    return is_open(move) && move->source == job->orders->settings->self && source_lives(job, move);
}

/* Returns whether the VM of the move with this index is still on at this node, the member `self`.
 * Somebody else may have taken it away or switched it off. Each pass asks this for every waiting
 * move, so the VM's name is looked up only once. */
static bool has_vm(struct job *job, uint32_t index, uint32_t self)
{
    const struct orders *orders = job->orders;
    const struct order_move *move = &job->order.moves[index];
    struct move_job *own = &job->moves[index];
    const char *name = orders->settings->vms[move->vm].name;
    if (own->vm_place == 0) {
        struct group_info info;
        own->vm_place = (uint16_t)(vms_index(vms_find(orders->with.vms, name)) + 1);
        if (job->order.in_cluster && groups_info(orders->with.groups, name, &info)) {
            own->group_place = (uint16_t)(groups_index(orders->with.groups, name) + 1);
        }
    }

    if (vms_is_off(vms_at(orders->with.vms, own->vm_place - 1U))) {
        return false;
    }
    return !job->order.in_cluster ||
           (own->group_place != 0 &&
            groups_owner_at(orders->with.groups, own->group_place - 1U) == self) ||
           job_is_bulk_move(job, move);
}

/* Starts a task for each move from this node that is stored as in progress and has not begun. */
static void spawn_moves(struct job *job)
{
    for (uint32_t i = 0; i < job->order.move_count; i++) {
        const struct order_move *move = &job->order.moves[i];
        struct move_job *own = &job->moves[i];
        if (move->state == MOVE_UNDER_WAY && own->state == MOVE_WAITING &&
            is_from_here(job, move) &&
            spawn_detached(job->orders->rt, "order-move", run_move, own)) {
            own->state = MOVE_UNDER_WAY;
            job->tasks++;
        }
    }
}

/* Copies the results of this node's finished moves into the order. Like the next three
 * functions, returns whether it changed the order. */
static bool note_ends(struct job *job)
{
    bool has_changed = false;
    for (uint32_t i = 0; i < job->order.move_count; i++) {
        struct order_move *move = &job->order.moves[i];
        if (move->state == MOVE_UNDER_WAY && job->moves[i].state > MOVE_UNDER_WAY) {
            move->state = (uint8_t)job->moves[i].state;
            has_changed = true;
        }
    }
    return has_changed;
}

/* On the leader, fails the open moves whose source was removed from the cluster (O4). */
static bool note_losses(struct job *job)
{
    bool has_changed = false;
    bool leads = job->order.in_cluster && orders_status(job->orders).leads;
    uint16_t living = HOST_NONE; /* The last source that was found to live. */
    for (uint32_t i = 0; i < job->order.move_count && leads; i++) {
        struct order_move *move = &job->order.moves[i];
        if (!is_open(move) || move->source == living) {
            continue;
        }
        if (source_lives(job, move)) {
            living = move->source;
        } else {
            RT_REACHED("the leader fails a move whose source was removed");
            record_move(job, ORDERS_MOVE_FAILS, move, OUTCOME_FAILED,
                        REASON(NODE_DOWN, "its cluster removed the source"));
            move->state = MOVE_LOST;
            has_changed = true;
        }
    }
    return has_changed;
}

/* Fails the moves that have not begun by the order's deadline (O9). A migration that has begun
 * ends by its own time-outs. */
static bool note_standstill(struct job *job)
{
    struct stored_order *order = &job->order;
    if (!job_is_late(job)) {
        return false;
    }
    bool has_changed = false;
    bool fails_waiting = order->in_cluster && orders_status(job->orders).leads;
    for (uint32_t i = 0; i < order->move_count; i++) {
        fails_waiting = fails_waiting && order->moves[i].state != MOVE_UNDER_WAY;
    }
    for (uint32_t i = 0; i < order->move_count; i++) {
        struct order_move *move = &order->moves[i];
        if (move->state == MOVE_WAITING
                ? fails_waiting
                : is_from_here(job, move) && job->moves[i].state == MOVE_WAITING) {
            record_move(job, ORDERS_MOVE_FAILS, move, OUTCOME_FAILED,
                        REASON(STALLED, "its source did not begin it in time"));
            move->state = MOVE_LOST;
            has_changed = true;
        }
    }
    return has_changed;
}

/* Marks each waiting move from this node as under way if it may begin, or as skipped if its VM is
 * off or elsewhere. Returns whether any has changed; it starts no migration. */
static bool choose_next(struct job *job)
{
    const struct orders_settings *settings = job->orders->settings;
    struct order_move *moves = job->order.moves;
    struct busy_moves busy = {0};
    const struct order_move *waiting = NULL;
    for (uint32_t i = 0; i < job->order.move_count; i++) {
        if (moves[i].state == MOVE_UNDER_WAY) {
            add_busy(&busy, i);
        } else if (moves[i].state == MOVE_WAITING && moves[i].source == settings->self) {
            waiting = &moves[i];
        }
    }
    if (waiting == NULL || !source_lives(job, waiting)) {
        return false;
    }

    const uint32_t self = job->order.in_cluster ? orders_status(job->orders).self : MEMBER_NONE;
    /* Targets that have refused a live migration. They refuse the later ones of this pass too. */
    uint16_t full[MEMBERS_MAX];
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        full[i] = HOST_NONE;
    }
    bool has_changed = false;
    for (uint32_t i = 0; i < job->order.move_count; i++) {
        struct order_move *move = &moves[i];
        if (move->state != MOVE_WAITING || move->source != settings->self) {
            continue;
        }
        uint16_t *refuser = &full[move->target % MEMBERS_MAX];
        if (!has_vm(job, i, self)) {
            move->state = MOVE_SKIPPED;
        } else if ((move->is_quick || *refuser != move->target) && may_begin(job, &busy, move)) {
            move->state = MOVE_UNDER_WAY;
            add_busy(&busy, i);
        } else if (!move->is_quick) {
            *refuser = move->target;
        }
        has_changed = has_changed || move->state != MOVE_WAITING;
    }
    return has_changed;
}

/* Returns whether all moves are over and it falls to this node to end the order. */
static bool has_to_end(const struct job *job)
{
    const struct stored_order *order = &job->order;
    for (uint32_t i = 0; i < order->move_count; i++) {
        if (is_open(&order->moves[i])) {
            return false;
        }
    }
    if (!order->in_cluster) {
        return true;
    }
    const struct members_status status = orders_status(job->orders);
    bool is_overdue =
        (rt_now(job->orders->rt) - job->changed_at) / LAST_STEP_LIMITS >= order->limit_ns;
    return job_member_lives(job, order->finisher)
               ? order->finisher == status.self || (status.leads && is_overdue)
               : status.leads;
}

bool job_look_at_moves(struct job *job)
{
    struct orders *orders = job->orders;
    bool in_cluster = job->order.in_cluster;
    if (rt_now(orders->rt) < job->moves_from) {
        orders_wait(orders, job->moves_from);
        return false;
    }
    if (job_awaits_backup(job)) {
        job->changed_at = rt_now(orders->rt); /* A backup may take hours, and is no standstill. */
    }
    spawn_moves(job);
    bool has_changed = note_ends(job);
    has_changed = note_losses(job) || has_changed;
    if (!job_awaits_mount(job)) {
        has_changed = choose_next(job) || has_changed || note_standstill(job);
    }
    if (has_changed && in_cluster) {
        (void)job_write(job);
    } else if (has_changed) {
        job->changed_at = rt_now(orders->rt);
    } else if (has_to_end(job)) {
        return true;
    } else {
        job_idle(job); /* a task may have lacked memory */
    }
    return false;
}

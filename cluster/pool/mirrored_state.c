/* cluster/pool/mirrored_state.c - starts and ends a mirror on its coordinator, and decides which
 * drives are current.
 *
 *     enter the epoch ──► wait for drives ──► enough are fenced ─► online ──► over
 *                          ▲ │ no copy of a slab, or no quorum       │ the same
 *                          └─┘                                       └─► the next epoch waits
 *
 * One task, the keeper, makes all changes of the entry in the database. */
#include "cluster/pool/pool_parts.h"

#include "cluster/volumes/csv_medium.h"
#include "rt/basics.h"
#include "rt/narrow.h"

#define GATHER_NS (3 * RT_S) /* a new epoch waits so long for drives that may yet come */
/* the wait for nodes that stopped with the cluster (P14) */
#define START_NS    (45 * RT_S)
#define PATIENCE_NS (30 * RT_S) /* the timeout for the database */
#define SWEEP_NS    (10 * RT_S)

/* ---- tasks ---- */

void mirrored_changed(struct mirrored *mirror)
{
    mirror->changes++;
    rt_signal_all(mirror->rt, &mirror->changed);
}

/* Only mirrored_stop cancels these tasks. */
bool mirrored_wait(struct mirrored *mirror, struct rt_condition *condition, rt_time deadline)
{
    return !mirror->is_over && rt_wait(mirror->rt, condition, deadline) != RT_CANCELLED &&
           !mirror->is_over;
}

bool mirrored_sleep(struct mirrored *mirror, rt_time until)
{
    bool goes_on = !mirror->is_over;
    while (goes_on && rt_now(mirror->rt) < until) {
        goes_on = mirrored_wait(mirror, &mirror->stopped, until);
    }
    return goes_on;
}

bool mirrored_spawn(struct mirrored *mirror, const char *name, void (*body)(struct rt *, void *),
                    void *context, struct rt_task **out)
{
    struct rt_task *task = NULL;
    if (rt_spawn(mirror->rt, name, body, context, &task) != RT_OK) {
        return false;
    }
    rt_detach(mirror->rt, task);
    mirror->tasks++;
    if (out != NULL) {
        *out = task;
    }
    return true;
}

void mirrored_task_ends(struct mirrored *mirror)
{
    RT_ASSERT(mirror->rt, mirror->tasks > 0);
    mirror->tasks--;
    mirrored_changed(mirror);
}

void mirrored_stop(struct mirrored *mirror)
{
    mirror->is_over = true;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        session_break(&mirror->sessions[i]);
    }
    if (mirror->keeper != NULL) {
        rt_cancel(mirror->rt, mirror->keeper);
    }
    rt_signal_all(mirror->rt, &mirror->released);
    rt_signal_all(mirror->rt, &mirror->stopped);
    mirrored_changed(mirror);
}

/* ---- the keeper ---- */

/* Commits this coordinator's epoch to the mirror's entry (P4). If the last coordinator did not
 * leave in order, the mirror counts as degraded until the drives have been seen. */
RT_BLOCKS static enum rt_error enter(struct mirrored *mirror)
{
    struct mirror_entry next = mirrored_volume(mirror)->entry;
    mirror->was_clean = next.is_clean || RT_PLANTED(pool_trusts_unclean);
    mirror->current = next.current;
    mirror->enough = next.current;
    mirror->blank = next.blank;
    mirror->retired = next.retired;
    mirror->ended_plan = next.is_settled ? next.plan : next.plan - 1;
    if (next.plan == mirror->service->plan.number) {
        pool_apply_moves(mirrored_volume(mirror), next.moved);
    }
    next.health = !next.is_clean && next.health == POOL_HEALTHY ? POOL_DEGRADED : next.health;
    next.epoch = mirror->epoch;
    next.is_clean = false;
    enum rt_error err = pool_commit(mirrored_volume(mirror), &next);
    mirror->is_entered = err == RT_OK;
    mirrored_changed(mirror);
    return err;
}

/* Makes repaired drives current in memory. A drive is written to as a current drive before the
 * database can say that it is one (P1). */
static void promote_repaired(struct mirrored *mirror)
{
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        if (!mirrored_is_current(mirror, i) && repair_is_done(&mirror->links[i])) {
            RT_REACHED("a drive of a pool is current again");
            drive_set_put(&mirror->current, i, true);
            mirrored_show(mirror, (struct pool_sight){.what = POOL_CHOOSES});
        }
    }
}

/* Commits `next` as the mirror's entry and adopts its sets of drives. A drive is dropped only by
 * a commit that succeeds, which also voids every proposal that is still in flight. */
RT_BLOCKS static enum rt_error commit(struct mirrored *mirror, const struct mirror_entry *next)
{
    if (RT_PLANTED(pool_drops_uncommitted)) {
        mirror->current = next->current;
        mirrored_changed(mirror);
    }

    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        if (mirrored_is_current(mirror, i) && !drive_set_has(&next->current, i)) {
            mirror->has_open_drop = true;
            mirrored_show(mirror, (struct pool_sight){
                                      .what = POOL_DROPS, .drive = i, .version = next->version});
        }
    }

    enum rt_error err = pool_commit(mirrored_volume(mirror), next);
    links_void_proofs(mirror);
    for (uint32_t i = 0; i < mirror->layout->drive_count && err == RT_OK; i++) {
        struct drive_link *link = &mirror->links[i];
        if (mirrored_is_current(mirror, i) && !drive_set_has(&next->current, i) &&
            link->has_label && !(link->rests && link->state == LINK_ADMITTED && link->users == 0)) {
            /* the drive may have returned meanwhile, and been taken for current */
            link_break(link);
        }
    }

    if (err == RT_OK) {
        RT_SOMETIMES(!drive_sets_equal(&mirror->current, &next->current),
                     "a drive of a pool is dropped");
        mirror->current = next->current;
        mirror->blank = next->blank;
        mirror->has_open_drop = false;
        mirrored_show(mirror, (struct pool_sight){.what = POOL_CHOOSES});
        mirrored_changed(mirror);
    }
    return err;
}

/* Checks that the missed drives may be dropped (P3). The drives that stay may have died since
 * they last answered, and a drop would then lose the last copy. Returns WRONG_STATE if too few
 * have answered yet, or NO_MEMORY. */
static enum rt_error check_drop(struct mirrored *mirror, const struct census *census)
{
    struct drive_set proven = {0};
    bool drops = false, has_asked_all = true;
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        drops |= mirrored_is_current(mirror, i) && mirror->links[i].is_missed;
    }
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        struct drive_link *link = &mirror->links[i];
        if (drops && drive_set_has(&census->usable, i)) {
            has_asked_all &= link_ask_proof(link);
            drive_set_put(&proven, i, link->proof == PROOF_GIVEN);
        } else if (link->proof == PROOF_GIVEN) {
            link->proof = PROOF_NONE;
        }
    }
    if (!drops || RT_PLANTED(pool_drops_last_copy) ||
        pool_covers(mirror->layout, mirror->shape, &proven)) {
        return RT_OK;
    }
    return has_asked_all ? RT_WRONG_STATE : RT_NO_MEMORY;
}

static void go_online(struct mirrored *mirror)
{
    mirror->is_online = true;
    mirrored_show(mirror, (struct pool_sight){.what = POOL_BEGINS});
    mirrored_changed(mirror);
}

static void begin_serving(struct mirrored *mirror)
{
    mirror->is_serving = true;
    if (pool_is_ceph(mirror->service)) {
        ceph_changed(mirror->service);
    } else {
        csv_medium_changed(mirror->service->csv, mirror->shape->volume);
    }
}

/* Returns the database entry that the mirror should have for the drive states in `census`. If the
 * mirror cannot serve requests, its sets of current and blank drives stay unchanged. */
static struct mirror_entry wanted_entry(const struct mirrored *mirror, const struct census *census)
{
    const struct pool_service *service = mirror->service;
    const bool can_serve = census->health < POOL_NO_COPY;
    return (struct mirror_entry){
        .version = mirrored_volume(mirror)->entry.version,
        .epoch = mirror->epoch,
        .health = census->health,
        .current = can_serve ? census->kept : mirror->current,
        .blank = can_serve ? census->blank : mirror->blank,
        .holders = mirror->shape->drives,
        .retired = mirror->retired,
        .cannot_move = !can_serve || rt_now(mirror->rt) < mirror->moves_again_at,
        .attached =
            drive_set_without(can_serve ? census->usable : census->answering, &service->resting),
        .plan = service->plan.number,
        .moved = mirrored_volume(mirror)->moved,
        .is_settled = mirror->ended_plan == service->plan.number && !mirror->has_mover};
}

/* Returns whether `next` needs no commit: the stored entry and the mirror's sets of drives agree
 * with it, and no drop of a drive is pending. */
static bool is_committed(const struct mirrored *mirror, const struct mirror_entry *next)
{
    const struct mirror_entry *entry = &mirrored_volume(mirror)->entry;
    return next->health == entry->health && next->plan == entry->plan &&
           next->is_settled == entry->is_settled && next->cannot_move == entry->cannot_move &&
           drive_sets_equal(&next->current, &entry->current) &&
           drive_sets_equal(&next->blank, &entry->blank) &&
           drive_sets_equal(&next->holders, &entry->holders) &&
           drive_sets_equal(&next->retired, &entry->retired) &&
           drive_sets_equal(&next->attached, &entry->attached) &&
           drive_sets_equal(&next->current, &mirror->current) &&
           drive_sets_equal(&next->blank, &mirror->blank) && !mirror->has_open_drop;
}

/* Whether it is too early to say what the mirror lacks. */
static bool awaits_drives(struct mirrored *mirror, const struct census *census, rt_time *next_look)
{
    const rt_time now = rt_now(mirror->rt);
    if (mirror->is_online) {
        /* P13: the drive is ready at once */
        return census->health == POOL_NO_COPY && census->is_preparing;
    }
    if (pool_is_ceph(mirror->service) && !mirror->service->ceph.has_monitors) {
        return true; /* The node has just booted, and soon hears them or ends the epoch. */
    }
    if (census->awaits_start && now < mirror->began + START_NS) {
        mirror->gathers_until = now + GATHER_NS;
        *next_look = now + POOL_RETRY_NS;
        return true;
    }
    if (now < mirror->gathers_until && (census->awaits || census->health >= POOL_NO_COPY)) {
        *next_look = mirror->gathers_until;
        return true;
    }
    return false;
}

/* Advances repairs, moves and plans. The mirror's entry must be up to date. */
RT_BLOCKS static enum rt_error tend_work(struct mirrored *mirror, rt_time *next_look)
{
    const rt_time due = mirror->is_online ? repair_tend(mirror) : RT_FOREVER;
    *next_look = due < *next_look ? due : *next_look;
    if (rt_now(mirror->rt) < mirror->moves_again_at && mirror->moves_again_at < *next_look) {
        *next_look = mirror->moves_again_at;
    }
    if (mirror->batch.step == BATCH_IS_FULL) {
        return moves_commit(mirror);
    }
    return mirror->number == 0 ? pool_tend_plans(mirror->service) : RT_OK;
}

/* Takes one step to bring the mirror's entry into line with the state of the drives. `next_look`
 * gets the latest time for the next call. */
RT_BLOCKS static enum rt_error keep_up(struct mirrored *mirror, rt_time *next_look)
{
    if (mirror->batch.step == BATCH_IS_PROPOSED) {
        return moves_commit(mirror);
    }

    *next_look = census_tend_drives(mirror);
    if (!moves_tend(mirror)) {
        return RT_NO_MEMORY;
    }
    promote_repaired(mirror);

    const struct census census = census_take(mirror);
    const bool can_serve = census.health < POOL_NO_COPY;
    mirror->enough = can_serve ? census.usable : mirror->enough;
    if (awaits_drives(mirror, &census, next_look)) {
        return RT_OK;
    }

    if (census.health != POOL_HEALTHY) {
        census_record(mirror, &census); /* a loss of health is recorded before the commit */
    }
    if ((mirror->is_online && !can_serve) || (mirror->is_serving && !ceph_has_min_size(mirror))) {
        RT_REACHED("a mirror goes offline");
        mirrored_fail(mirror);
        return RT_OK;
    }

    const enum rt_error err = can_serve ? check_drop(mirror, &census) : RT_OK;
    if (err != RT_OK) {
        return err == RT_WRONG_STATE ? RT_OK : err; /* each answer wakes the keeper */
    }
    const struct mirror_entry next = wanted_entry(mirror, &census);
    if (!is_committed(mirror, &next)) {
        return commit(mirror, &next);
    }

    census_record(mirror, &census);
    if (can_serve && !mirror->is_online) {
        go_online(mirror);
    }
    if (mirror->is_online && !mirror->is_serving && ceph_has_min_size(mirror)) {
        begin_serving(mirror);
    }
    return tend_work(mirror, next_look);
}

/* Waits for a change. Until the mirror serves, the drives that are not ready hold its volume up. */
RT_BLOCKS static void await_change(struct mirrored *mirror, rt_time deadline)
{
    struct rt *rt = mirror->rt;
    if (!mirror->is_serving) {
        rt_serves(rt, rt_named(NULL, mirror->shape->name, RT_ASPECT_COPIES));
        mirrored_name_missed(mirror);
        for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
            /* A new epoch also waits for the drives that hold none of its copies. */
            const struct drive_link *link = &mirror->links[i];
            const bool is_gathered = rt_now(rt) < mirror->gathers_until &&
                                     mirrored_is_current(mirror, i) && !link->has_failed;
            if ((mirror->shape->held[i] > 0 || is_gathered) && link->state != LINK_READY) {
                rt_misses(rt, link_drive_thing(link), 0);
            }
        }
    }
    (void)mirrored_wait(mirror, &mirror->changed, deadline);
    rt_serves(rt, rt_nothing());
}

/* Keeps the mirror's database entry in line with the state of its drives. Ends the epoch if there
 * is a later one, or after PATIENCE_NS without success. */
RT_BLOCKS static void keeper_task(struct rt *rt, void *context)
{
    struct mirrored *mirror = context;
    for (rt_time heard_at = rt_now(rt); !mirror->is_over;) {
        uint64_t seen = mirror->changes;
        rt_time next_look = RT_FOREVER;
        if (mirrored_volume(mirror)->entry.epoch > mirror->epoch ||
            rt_now(rt) - heard_at > PATIENCE_NS) {
            mirrored_fail(mirror);
        } else if (!pool_follow_plans(mirror->service) ||
                   (mirror->is_entered ? keep_up(mirror, &next_look) : enter(mirror)) != RT_OK) {
            (void)wait_for_memory(rt);
        } else {
            if (seen == mirror->changes) {
                await_change(mirror, next_look);
            }
            heard_at = mirror->has_open_drop ? heard_at : rt_now(rt);
        }
    }
    mirror->keeper = NULL;
    mirrored_task_ends(mirror);
}

/* Clears the marks of idle regions that need no repair, every SWEEP_NS while the mirror is
 * online. */
RT_BLOCKS static void sweeper_task(struct rt *rt, void *context)
{
    struct mirrored *mirror = context;
    while (mirrored_sleep(mirror, rt_now(rt) + SWEEP_NS)) {
        if (mirror->is_online) {
            marks_sweep(mirror, false);
        }
    }
    mirrored_task_ends(mirror);
}

/* ---- beginning and end ---- */

static void add_links(struct mirrored *mirror)
{
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        mirror->sessions[i] = (struct node_session){.mirror = mirror, .member = i};
    }
    for (uint32_t i = mirror->layout->drive_count; i-- > 0;) {
        struct node_session *session = &mirror->sessions[mirror->layout->drives[i].member];
        mirror->links[i] = (struct drive_link){
            .mirror = mirror, .session = session, .drive = i, .recorded = POOL_DRIVE_STATES};
        session->links = &mirror->links[i];
        session->link_count++;
    }
}

struct mirrored *mirrored_begin(struct pool_volume *volume, uint64_t epoch)
{
    struct pool_service *service = volume->service;
    const struct pool_layout *layout = service->layout;
    const struct pool_mirror *shape = &layout->mirrors[volume->number];
    uint64_t chunks = pool_mark_sectors(layout, shape);
    size_t links_bytes = layout->drive_count * sizeof(struct drive_link);
    struct mirrored *mirror =
        rt_alloc(service->rt,
                 to_size(sizeof *mirror + links_bytes + (chunks * sizeof(struct mark_chunk *))));
    if (mirror == NULL) {
        return NULL;
    }

    /* A compound literal of this size would not fit on a task's stack. */
    mirror->rt = service->rt;
    mirror->service = service;
    mirror->layout = layout;
    mirror->shape = shape;
    mirror->number = volume->number;
    mirror->epoch = epoch;
    mirror->began = rt_now(service->rt);
    mirror->gathers_until =
        mirror->began + GATHER_NS + (pool_is_ceph(service) ? CEPH_SILENCE_NS : 0);
    mirror->recorded = POOL_HEALTHS;
    mirror->chunks = (struct mark_chunk **)(mirror->links + layout->drive_count);
    mirror->chunk_count = chunks;
    add_links(mirror);

    bool has_started =
        mirrored_spawn(mirror, "pool keeper", keeper_task, mirror, &mirror->keeper) &&
        mirrored_spawn(mirror, "pool sweeper", sweeper_task, mirror, NULL);
    for (uint32_t i = 0; i < MEMBERS_MAX && has_started; i++) {
        struct node_session *session = &mirror->sessions[i];
        has_started = session->link_count == 0 ||
                      mirrored_spawn(mirror, "pool link", session_task, session, NULL);
    }

    volume->mirror = mirror;
    if (!has_started) {
        mirrored_fail(mirror);
    }
    return mirror;
}

static bool are_current_copies_equal(const struct mirrored *mirror)
{
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        if (mirrored_is_current(mirror, i) && mirror->links[i].owed_regions > 0) {
            return false;
        }
    }
    return true;
}

void mirrored_end(struct mirrored *mirror)
{
    struct rt *rt = mirror->rt;
    struct pool_volume *volume = mirrored_volume(mirror);
    if (mirror->is_online) {
        marks_sweep(mirror, true);
    }
    bool is_in_order = mirror->is_online && !mirror->is_over;
    totals_flush(mirror);
    mirrored_stop(mirror);
    while (mirror->tasks > 0) {
        /* mirrored_stop has woken all tasks, so this wait ends. */
        enum rt_error err = rt_wait(rt, &mirror->changed, RT_FOREVER);
        RT_ASSERT(rt, err == RT_OK);
    }
    RT_ASSERT(rt, mirror->claims == NULL);
    if (is_in_order && are_current_copies_equal(mirror) && volume->entry.epoch == mirror->epoch) {
        struct mirror_entry next = volume->entry;
        next.is_clean = true;
        /* a failure only makes the next coordinator compare more */
        (void)!pool_commit(volume, &next);
    } else if (!mirror->is_entered) {
        (void)wait_for_memory(rt);
    }
    for (uint64_t i = 0; i < mirror->chunk_count; i++) {
        rt_free(rt, mirror->chunks[i]);
    }
    volume->mirror = NULL;
    rt_free(rt, mirror);
}

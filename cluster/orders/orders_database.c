/* cluster/orders/orders_database.c - the orders of a cluster.
 *
 * "order/ID" is there from when an order is taken until it has ended, and every member has a job for
 * it. "last-order/MEMBER" stays: a byte for the format, and the id of the last order for that host.
 * The other subjects of orders have such keys too. */
#include "cluster/orders/orders_parts.h"

#include "cluster/base/format.h"
#include "cluster/groups/groups_orders.h"
#include "cluster/pool/ceph.h"
#include "rt/reason.h"

#include <string.h>

#define LAST_PREFIX "last-order/"
#define LAST_FORMAT 1U
#define LAST_BYTES  9U

static struct database *database_of(const struct orders *orders)
{
    return members_database(orders->with.members);
}

/* ---- members ---- */

struct members_status orders_status(const struct orders *orders)
{
    struct members_status status;
    members_status(orders->with.members, &status);
    return status;
}

bool orders_have_lease(const struct orders *orders)
{
    return groups_have_lease(orders->with.groups);
}

struct member_info orders_member(const struct orders *orders, uint32_t member)
{
    struct member_info info = {0};
    if (member < orders_status(orders).count) {
        members_info(orders->with.members, member, &info);
    }
    return info;
}

uint32_t orders_member_of(const struct orders *orders, uint16_t host)
{
    for (uint32_t member = 0; member < orders_status(orders).count; member++) {
        if (orders->settings->members[member] == host) {
            return member;
        }
    }
    return MEMBER_NONE;
}

/* Returns the member's incarnation, or 0 if the member is not IN. */
static uint64_t incarnation_of(const struct orders *orders, uint32_t member)
{
    const struct member_info info = orders_member(orders, member);
    return info.state == MEMBER_IN ? info.incarnation : 0;
}

bool job_member_lives(const struct job *job, uint32_t member)
{
    uint64_t incarnation = incarnation_of(job->orders, member);
    return incarnation != 0 && incarnation == job->order.incarnations[member];
}

/* ---- reading ---- */

static const struct db_object *entry_of(const struct job *job)
{
    char key[ORDER_KEY_BYTES];
    return db_get(database_of(job->orders), order_key(job->order.id, key));
}

struct last_order {
    char key[ORDER_KEY_BYTES];
    uint64_t id, version;
};

/* Looks up the last order that the cluster has taken for the same subject as `order`. */
static struct last_order last_order_like(const struct orders *orders,
                                         const struct stored_order *order)
{
    struct last_order last = {0};
    uint32_t member = orders_member_of(orders, order->host);
    switch (order_kinds[order->kind].subject) {
    case OF_HOST:
        format_text(last.key, sizeof last.key, LAST_PREFIX "%u", member);
        break;
    case OF_PATCHES:
        format_text(last.key, sizeof last.key, LAST_PREFIX "patch");
        break;
    case OF_BELONGING:
        format_text(last.key, sizeof last.key, LAST_PREFIX "member/%u", member);
        break;
    case OF_VM:
        format_text(last.key, sizeof last.key, LAST_PREFIX "vm/%u", order->vm);
        break;
    case OF_SETTINGS:
        format_text(last.key, sizeof last.key, LAST_PREFIX "%s/%u",
                    order->settings.sets_preferred ? "owners" : "memory", order->vm);
        break;
    case OF_MODE:
        format_text(last.key, sizeof last.key, LAST_PREFIX "%s/%u/%u",
                    order->mode.for_ns > 0 ? "timed" : "mode", order->mode.volume,
                    order->mode.mode);
        break;
    case OF_DRIVES: /* additions have no order among themselves */
        format_text(last.key, sizeof last.key, LAST_PREFIX "drives/%u",
                    order->pool.verb == POOL_ADD_DRIVES ? drive_set_first(&order->pool.drives)
                                                        : POOL_DRIVES_MAX);
        break;
    case OF_VOLUME:
        format_text(last.key, sizeof last.key, LAST_PREFIX "volume/%u", order->file.volume);
        break;
    }

    const struct db_object *object = db_get(database_of(orders), last.key);
    if (object != NULL) {
        struct decoder in = {.bytes = object->bytes, .length = object->length};
        last.id = decode_u8(&in) == LAST_FORMAT ? decode_u64(&in) : 0;
        last.version = object->version;
    }
    return last;
}

static struct last_order last_order_of(const struct job *job)
{
    return last_order_like(job->orders, &job->order);
}

uint64_t orders_last_id(const struct orders *orders, const struct stored_order *order)
{
    return last_order_like(orders, order).id;
}

/* Records that the order was taken. Several members may do so, since the member that committed
 * the order may have been lost before recording it. */
static void record_taken(struct job *job)
{
    const struct stored_order *order = &job->order;
    job->owes_answer = false;
    if (order_kinds[order->kind].subject == OF_HOST && last_order_of(job).id == order->id) {
        groups_record_pause(job->orders->with.groups, orders_member_of(job->orders, order->host),
                            order_kinds[order->kind].pauses);
    }
    rt_record(job->orders->rt, &orders_record_kinds[ORDERS_TAKEN],
              RECORD_VALUES(order_taken, .order = (int64_t)order->id), "");
}

bool job_read(struct job *job)
{
    const struct orders_settings *settings = job->orders->settings;
    const struct db_object *object = entry_of(job);
    if (object == NULL) {
        return false;
    }
    struct decoder in = {.bytes = object->bytes, .length = object->length};
    struct stored_order order;
    if (!stored_order_decode(&in, &order) || order.id != job->order.id || !order.in_cluster ||
        order.move_count != job->order.move_count) {
        return false;
    }
    order.moves = job->order.moves;
    job->order = order;
    job->changed_at = job->version != object->version ? rt_now(job->orders->rt) : job->changed_at;
    job->version = object->version;
    if (!stored_order_decode_moves(&in, settings->host_count, settings->vm_count, &job->order)) {
        return false;
    }
    /* Without a lease, as after a boot, this node's copy of the database may lack later orders. */
    if (job->owes_answer && orders_have_lease(job->orders)) {
        record_taken(job);
    }
    return true;
}

/* Adds a job for each order in the cluster database that has none on this node. Sets `lacks_job` if
 * out of memory. */
static void add_jobs(struct orders *orders)
{
    const struct database *db = database_of(orders);
    bool has_said_so = orders->lacks_job;
    orders->lacks_job = false;
    for (const struct db_object *object = db_next(db, ORDER_PREFIX, ""); object != NULL;
         object = db_next(db, ORDER_PREFIX, object->key)) {
        struct decoder in = {.bytes = object->bytes, .length = object->length};
        struct stored_order order;
        if (stored_order_decode(&in, &order) && order.in_cluster &&
            (order.kind != ORDER_VM_CHANGE || order.vm < orders->settings->vm_count) &&
            orders_find_job(orders, order.id) == NULL) {
            struct job *job = orders_add_job(orders, &order);
            orders->lacks_job = orders->lacks_job || job == NULL;
            if (job != NULL) {
                job->is_taken = true;
                job->owes_answer = has_said_so && order.kind != ORDER_VM_CHANGE;
            } else if (!has_said_so && order.kind != ORDER_VM_CHANGE) {
                orders_record_drop(orders, order.id, false, ORDERS_NO_MEMORY);
            }
        }
    }
}

static void on_entry(void *orders, const char *key)
{
    (void)key;
    add_jobs(orders);
    orders_notify(orders);
}

static void on_members(void *context, enum members_event event)
{
    struct orders *orders = context;
    (void)event;
    if (orders->lacks_job) {
        add_jobs(orders);
    }
    orders_notify(orders);
}

void orders_follow_database(struct orders *orders)
{
    orders->db_watch =
        (struct db_watch){.prefix = ORDER_PREFIX, .changed = on_entry, .context = orders};
    orders->members_watch = (struct members_watch){.happened = on_members, .context = orders};
    db_watch(database_of(orders), &orders->db_watch);
    members_watch(orders->with.members, &orders->members_watch);
    add_jobs(orders);
}

/* ---- taking (O1) ---- */

RT_BLOCKS static void back_off(const struct orders *orders, rt_time ns)
{
    (void)!rt_sleep_until(orders->rt, rt_now(orders->rt) + ns);
}

bool orders_note_commit(const struct orders *orders, enum rt_error err)
{
    if (err != RT_OK && err != RT_WRONG_STATE) {
        back_off(orders, ORDERS_RETRY_NS);
    }
    return err == RT_OK;
}

RT_BLOCKS static bool commit(const struct orders *orders, const struct db_change *changes,
                             uint32_t count)
{
    return orders_note_commit(orders, db_commit(database_of(orders), changes, count,
                                                rt_now(orders->rt) + ORDERS_COMMIT_NS));
}

bool job_commit_pause(struct job *job, const struct db_change with[2])
{
    return groups_pause(job->orders->with.groups, orders_member_of(job->orders, job->order.host),
                        order_kinds[job->order.kind].pauses, with);
}

/* Only the drained host itself can move what is left. */
void job_note_members(struct job *job)
{
    struct stored_order *order = &job->order;
    uint32_t host = orders_member_of(job->orders, order->host);
    for (uint32_t member = 0; member < MEMBERS_MAX; member++) {
        order->incarnations[member] = incarnation_of(job->orders, member);
    }
    order->finisher = (order->kind == ORDER_DRAIN || order->patch.phase == PATCH_DRAINING) &&
                              job_member_lives(job, host)
                          ? host
                          : orders_status(job->orders).self;
}

static struct db_change make_last(const struct job *job, const struct last_order *last,
                                  uint8_t bytes[LAST_BYTES])
{
    struct encoder id = {.bytes = bytes, .capacity = LAST_BYTES};
    RT_ASSERT(job->orders->rt, last->id < job->order.id); /* O1 */
    encode_u8(&id, LAST_FORMAT);
    encode_u64(&id, job->order.id);
    return (struct db_change){DB_PUT, last->key, last->version, bytes, LAST_BYTES};
}

/* Commits a refused order as the last for its subject (O1). Another member may hold the order
 * too, and would otherwise take it once the reason has passed. */
RT_BLOCKS static bool commit_refusal(const struct job *job, const struct last_order *last)
{
    uint8_t bytes[LAST_BYTES];
    const struct db_change change = make_last(job, last, bytes);
    return commit(job->orders, &change, 1);
}

/* Commits the new order together with its id as the last order's. Returns whether the commit is
 * known to have succeeded. */
RT_BLOCKS static bool commit_order(struct job *job, const struct last_order *last)
{
    const struct stored_order *order = &job->order;
    struct orders *orders = job->orders;
    char key[ORDER_KEY_BYTES];
    uint8_t bytes[LAST_BYTES];
    struct encoder entry = orders_encode(orders, order);
    if (entry.bytes == NULL) {
        back_off(orders, ORDERS_RETRY_NS);
        return false;
    }
    const struct db_change changes[] = {
        {DB_PUT, order_key(order->id, key), 0, entry.bytes, entry.length},
        make_last(job, last, bytes),
    };
    const struct order_kind *kind = &order_kinds[order->kind];
    bool is_done = kind->commit != NULL ? kind->commit(job, changes) : commit(orders, changes, 2);
    rt_free(orders->rt, entry.bytes);
    return is_done;
}

/* Plans the order's moves and tries to commit the order. On success, sets `has_planned` and records
 * the reason for each VM that has no target. */
RT_BLOCKS static void propose_moves(struct job *job, const struct last_order *last)
{
    struct rt *rt = job->orders->rt;
    struct placement *picture = job_picture(job);
    struct placement *copy = job_picture(job);
    if (picture == NULL || copy == NULL) {
        back_off(job->orders, ORDERS_RETRY_NS);
    } else {
        job_note_members(job);
        job_plan(job, picture);
        job->has_planned = commit_order(job, last);
    }
    if (job->has_planned) {
        job_explain_plan(job, copy);
    }
    rt_free(rt, copy);
    rt_free(rt, picture);
}

/* Plans the order and tries once to commit it to the cluster database. Sets `has_planned` on
 * success. */
RT_BLOCKS static void propose(struct job *job, const struct last_order *last)
{
    const struct order_kind *kind = &order_kinds[job->order.kind];
    RT_ASSERT(job->orders->rt, entry_of(job) == NULL); /* O1 */
    if (job->order.move_count > 0) {
        propose_moves(job, last);
        return;
    }
    (kind->plan != NULL ? kind->plan : job_note_members)(job);
    job->has_planned = commit_order(job, last);
}

/* Returns whether no earlier order holds this order up. Orders with the same subject that this
 * node was given are taken in sequence. Orders for a volume's files also wait until the earlier
 * orders have ended (O12). */
static bool has_turn(const struct job *job, const struct last_order *last)
{
    const struct job *other = job->orders->jobs;
    while (other != NULL && !(other->order.in_cluster && other->order.id < job->order.id &&
                              (!other->is_taken || other->order.kind == ORDER_FILE) &&
                              strcmp(last_order_of(other).key, last->key) == 0)) {
        other = other->next;
    }
    return other == NULL;
}

/* Returns the entry of an earlier patch that keeps this order from being taken (O8), or NULL. */
static const struct db_object *rival_patch(const struct job *job, const struct last_order *last)
{
    char key[ORDER_KEY_BYTES];
    return job->order.kind == ORDER_PATCH
               ? db_get(database_of(job->orders), order_key(last->id, key))
               : NULL;
}

/* Returns whether the earlier patch may have ended although this node still has its entry. Its end
 * is recorded before the entry is removed (O5), and this node's copy of the database may lag. So
 * the entry counts only after a commit of this node, and only if the patch has a host left. */
static bool may_rival_have_ended(const struct job *job, const struct last_order *last,
                                 bool has_caught_up)
{
    const struct db_object *object = rival_patch(job, last);
    if (object == NULL || rt_uptime(job->orders->rt) >= job->deadline) {
        return false;
    }
    struct decoder in = {.bytes = object->bytes, .length = object->length};
    struct stored_order rival;
    return !has_caught_up ||
           (stored_order_decode(&in, &rival) && patch_is_over(job->orders, &rival.patch));
}

/* Commits a transaction without changes. After true, this node has applied all earlier commits. */
RT_BLOCKS static bool catch_up(const struct orders *orders, const struct last_order *last)
{
    return commit(orders, &(struct db_change){DB_CHECK, last->key, DB_ANY_VERSION, NULL, 0}, 1);
}

/* Returns why the cluster does not take the order now, or NULL. */
static const char *refusal(const struct job *job, const struct last_order *last)
{
    if (rival_patch(job, last) != NULL) {
        return REASON(BUSY, "another patch is under way"); /* O8 */
    }
    if (rt_uptime(job->orders->rt) >= job->deadline) { /* O2 */
        return REASON(NO_QUORUM, "the cluster did not confirm the order in time");
    }
    bool is_mending = false;
    return job->order.kind == ORDER_DRAIN && !pool_is_ceph(job->orders->with.pool)
               ? orders_keep_host(job->orders, &is_mending)
               : NULL;
}

bool job_take_in_cluster(struct job *job)
{
    struct orders *orders = job->orders;
    uint64_t id = job->order.id;
    const struct order_kind *kind = &order_kinds[job->order.kind];
    bool has_proposed = false;
    bool has_caught_up = false;
    bool is_prepared = kind->prepare == NULL;
    RT_ASSERT(orders->rt, job->order.in_cluster && !job->is_taken);

    while (entry_of(job) == NULL) {
        const struct last_order last = last_order_of(job);
        const char *objection = kind->refuse != NULL ? kind->refuse(job) : NULL;
        if (!orders_have_lease(orders) || !has_turn(job, &last)) {
            orders_wait(orders, RT_FOREVER); /* until a lease; the order's sender has a deadline */
        } else if (last.id == job->order.id) {
            RT_REACHED("a member gets an order that has ended");
            record_taken(job);
            orders_record_end(
                orders, id, kind->subject == OF_HOST ? OUTCOME_SUCCEEDED : OUTCOME_IN_DOUBT,
                kind->subject == OF_HOST
                    ? ""
                    : REASON(NO_QUORUM,
                             "it has ended, and its result is no longer stored")); /* O5 */
            return false;
        } else if (last.id > job->order.id) {
            RT_REACHED("an order is overtaken by a later one");
            orders_record_end(orders, id, OUTCOME_FAILED,
                              REASON(OVERTAKEN, "a later order came first"));
            return false;
        } else if (may_rival_have_ended(job, &last, has_caught_up)) {
            if (has_caught_up) {
                job_idle(job);
            }
            has_caught_up = has_caught_up || catch_up(orders, &last);
        } else if (refusal(job, &last) != NULL) {
            orders_record_drop(orders, id, has_proposed, refusal(job, &last));
            return false;
        } else if (objection != NULL) {
            if (RT_PLANTED(refusal_not_final) || commit_refusal(job, &last)) {
                orders_record_end(orders, id, OUTCOME_REFUSED, objection);
                return false;
            }
        } else if (!is_prepared) {
            is_prepared = true;
            kind->prepare(job);
        } else {
            has_proposed = true;
            propose(job, &last);
        }
    }

    job->is_taken = true;
    orders_notify(orders);
    return true;
}

/* ---- changing ---- */

bool job_read_with_lease(struct job *job)
{
    while (job_read(job)) {
        if (orders_have_lease(job->orders)) {
            return true;
        }
        orders_wait(job->orders, RT_FOREVER); /* until a lease; the others go on without it (O4) */
        job->changed_at = rt_now(job->orders->rt);
    }
    return false;
}

/* Commits the order's entry, and pauses or resumes its host as `*pauses` says. If `pauses` is
 * NULL, the host stays as it is. */
RT_BLOCKS static bool write_entry(struct job *job, const bool *pauses)
{
    struct orders *orders = job->orders;
    char key[ORDER_KEY_BYTES];
    struct encoder out = orders_encode(orders, &job->order);
    if (out.bytes == NULL) {
        back_off(orders, ORDERS_RETRY_NS);
        return false;
    }
    uint32_t member = pauses != NULL ? orders_member_of(orders, job->order.host) : MEMBER_NONE;
    const struct db_change changes[] = {
        {DB_PUT, order_key(job->order.id, key), job->version, out.bytes, out.length},
        {DB_CHECK, LAST_PREFIX "patch", DB_ANY_VERSION, NULL, 0}, /* groups_pause takes two */
    };
    bool is_done = pauses != NULL ? groups_pause(orders->with.groups, member, *pauses, changes)
                                  : commit(orders, changes, 1);
    rt_free(orders->rt, out.bytes);
    if (is_done && pauses != NULL) {
        groups_record_pause(orders->with.groups, member, *pauses);
    }
    return is_done;
}

bool job_write(struct job *job)
{
    return write_entry(job, NULL);
}

bool job_write_with_pause(struct job *job, bool pauses)
{
    return write_entry(job, &pauses);
}

void job_remove_entry(struct job *job)
{
    char key[ORDER_KEY_BYTES];
    while (job_read_with_lease(job)) {
        (void)commit(
            job->orders,
            &(struct db_change){DB_REMOVE, order_key(job->order.id, key), job->version, NULL, 0},
            1);
    }
}

void job_end_in_cluster(struct job *job, enum order_outcome result, const char *why)
{
    const struct stored_order *order = &job->order;
    RT_ASSERT(job->orders->rt, order->in_cluster && job->is_taken); /* O5 */
    if (!job->has_planned) {
        record_taken(job);
    }
    for (uint32_t i = 0; i < order->move_count && !job->has_planned; i++) {
        if (order->moves[i].state == MOVE_STAYS) {
            orders_record_stay(job->orders, order->id, order->moves[i].vm, 0,
                               REASON(NO_TARGET, "no node could take it"));
        }
    }
    orders_record_end(job->orders, order->id, result, why);
    job_remove_entry(job);
}

/* cluster/pool/ceph_primaries.c - chooses the primary of each stripe, and runs the stripe there (ceph.h R6).
 *
 *     pool/primary/N    struct ceph_role of mirror N. Without it the mirror's home is the owner.
 *
 *     named as owner ► the holder has released it, or is silent ► commit the next epoch ► serve
 *     no longer named ► end the running requests ► clear the marks ► commit the release
 *
 * The release only spares the successor a repair. The epoch does the fencing (pool.h P4). */
#include "cluster/base/format.h"
#include "cluster/pool/pool_parts.h"
#include "rt/basics.h"

#define ROLE_VERSION 1U
#define ROLE_BYTES   17U
#define DRAIN_NS     (RT_S / 2) /* The time for the running requests of a primary that ends. */
#define RELEASE_NS   (2 * RT_S) /* The longest wait for the release. */

/* ---- events ---- */

void ceph_changed(struct pool_service *service)
{
    for (uint32_t i = 0; i < service->layout->mirror_count; i++) {
        ceph_review_sessions(&service->volumes[i]);
        ceph_review_link(&service->volumes[i]);
    }
    rt_signal_all(service->rt, &service->ceph.changed);
}

bool ceph_wait(struct pool_service *service, rt_time deadline)
{
    return rt_now(service->rt) < deadline &&
           rt_wait(service->rt, &service->ceph.changed, deadline) == RT_OK;
}

static void on_monitors(void *service, enum members_event event)
{
    if (event == MEMBERS_CHANGED) {
        ceph_changed(service);
    }
}

/* ---- roles ---- */

static const char *key_of(const struct pool_volume *stripe, char key[DB_KEY_BYTES])
{
    return format_text(key, DB_KEY_BYTES, POOL_DB_PREFIX "primary/%u", stripe->number);
}

static void load_role(struct pool_volume *stripe)
{
    char key[DB_KEY_BYTES];
    const struct db_object *object = db_get(pool_database(stripe->service), key_of(stripe, key));
    struct ceph_role *role = &stripe->ceph->role;
    if (object == NULL) {
        *role = (struct ceph_role){.owner = pool_shape_of(stripe)->home, .holder = MEMBER_NONE};
        return;
    }

    struct decoder in = {.bytes = object->bytes, .length = object->length};
    const uint8_t version = decode_u8(&in);
    role->version = object->version;
    role->epoch = decode_u64(&in);
    role->owner = decode_u32(&in);
    role->holder = decode_u32(&in);
    RT_ASSERT(stripe->service->rt, version == ROLE_VERSION && decode_finished(&in));
}

void ceph_load(struct pool_service *service)
{
    for (uint32_t i = 0; i < service->layout->mirror_count; i++) {
        load_role(&service->volumes[i]);
        if (service->layout->mirrors[i].stripe == 0) {
            ceph_load_blocklist(&service->volumes[i]);
        }
    }
    ceph_load_down(service);
    ceph_changed(service);
}

/* Replaces the role, if it still has the version of `next`. Returns the errors of db_commit. */
RT_BLOCKS static enum rt_error commit_role(const struct pool_volume *stripe, struct ceph_role next)
{
    char key[DB_KEY_BYTES];
    uint8_t bytes[ROLE_BYTES];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    encode_u8(&out, ROLE_VERSION);
    encode_u64(&out, next.epoch);
    encode_u32(&out, next.owner);
    encode_u32(&out, next.holder);
    RT_ASSERT(stripe->service->rt, !out.failed);
    const struct db_change change = {DB_PUT, key_of(stripe, key), next.version, bytes, out.length};
    return db_commit(pool_database(stripe->service), &change, 1,
                     rt_now(stripe->service->rt) + POOL_STEP_NS);
}

/* ---- the leader of the monitors ---- */

/* Returns a bit for each member that has one of the drives, and is not gone. */
static member_set hosts_of(const struct pool_service *service, const struct drive_set *drives)
{
    member_set hosts = 0;
    for (uint32_t i = 0; i < service->layout->drive_count; i++) {
        const uint32_t member = service->layout->drives[i].member;
        hosts |= (member_set)(drive_set_has(drives, i) && !ceph_is_gone(service, member)) << member;
    }
    return hosts;
}

/* Returns the first of the `hosts` that is heard, from the stripe's home on, or MEMBER_NONE. */
static uint32_t first_heard(const struct pool_volume *stripe, member_set hosts)
{
    const uint32_t count = stripe->service->settings->ceph->member_count;
    for (uint32_t turn = 0; turn < count; turn++) {
        const uint32_t member = (pool_shape_of(stripe)->home + turn) % count;
        if ((hosts >> member & 1) != 0 && pool_hears(stripe->service, member)) {
            return member;
        }
    }
    return MEMBER_NONE;
}

/* Returns the member that should be the stripe's primary. A silent owner stays until it is down. */
static uint32_t wanted_owner(const struct pool_volume *stripe)
{
    const struct pool_service *service = stripe->service;
    const uint32_t owner = stripe->ceph->role.owner;
    const struct drive_set unused =
                               drive_set_without(stripe->entry.holders, &stripe->entry.attached),
                           in_use = drive_set_without(stripe->entry.holders, &unused);
    const member_set fit = hosts_of(service, &in_use);

    uint32_t next = first_heard(stripe, fit);
    if (next != pool_shape_of(stripe)->home && (fit >> owner & 1) != 0) {
        return owner;
    }
    if (next == MEMBER_NONE && ceph_is_gone(service, owner)) {
        next = first_heard(stripe, hosts_of(service, &stripe->entry.holders));
    }
    return next != MEMBER_NONE ? next : owner;
}

/* On the leader, commits one change of the primaries or of the hosts that are down. Returns NOT_FOUND
 * if none is due, and otherwise the result of db_commit. */
RT_BLOCKS static enum rt_error lead(struct pool_service *service)
{
    struct members_status status;
    members_status(service->monitors, &status);
    if (!status.leads) {
        return RT_NOT_FOUND;
    }

    for (uint32_t i = 0; i < service->layout->mirror_count; i++) {
        const struct pool_volume *stripe = &service->volumes[i];
        struct ceph_role next = stripe->ceph->role;
        next.owner = wanted_owner(stripe);
        if (next.owner != stripe->ceph->role.owner) {
            RT_REACHED("the monitors give a stripe to another primary");
            return commit_role(stripe, next);
        }
    }
    return ceph_down_hosts(service) != service->ceph.marked_down ? ceph_commit_down(service)
                                                                 : RT_NOT_FOUND;
}

RT_BLOCKS static void leader_task(struct rt *rt, void *service)
{
    for (bool goes_on = true; goes_on;) {
        const enum rt_error err = lead(service);
        /* The task waits for as long as the node runs. */
        goes_on = err == RT_NOT_FOUND
                      ? ceph_wait(service, RT_FOREVER)
                      : err == RT_OK || err == RT_WRONG_STATE || wait_for_memory(rt);
    }
}

/* ---- a primary ---- */

bool ceph_is_primary(const struct pool_service *service)
{
    for (uint32_t i = 0; i < service->layout->mirror_count; i++) {
        if (service->volumes[i].ceph->role.holder == service->self) {
            return true;
        }
    }
    return false;
}

static bool is_named(const struct pool_volume *stripe)
{
    return stripe->ceph->role.owner == stripe->service->self && stripe->service->ceph.has_monitors;
}

/* Waits a while for the release by another holder, unless that is silent. */
RT_BLOCKS static void await_release(const struct pool_volume *stripe)
{
    struct pool_service *service = stripe->service;
    const uint32_t holder = stripe->ceph->role.holder;
    if (holder != MEMBER_NONE && holder != service->self && service->ceph.hosts[holder].was_heard) {
        const rt_time deadline = service->ceph.hosts[holder].heard_at + RELEASE_NS;
        while (stripe->ceph->role.holder == holder && ceph_wait(service, deadline)) {
        }
    }
}

/* Runs the mirror until this node is no longer named, or the epoch is over. */
RT_BLOCKS static void serve_epoch(struct pool_volume *stripe, uint64_t epoch)
{
    struct pool_service *service = stripe->service;
    struct ceph_stripe *own = stripe->ceph;
    RT_ASSERT(service->rt, stripe->mirror == NULL && own->running == 0);
    own->is_closing = false;
    struct mirrored *mirror = mirrored_begin(stripe, epoch);
    if (mirror == NULL) {
        (void)wait_for_memory(service->rt);
        return;
    }
    /* The wait lasts as long as the epoch. */
    while (is_named(stripe) && own->role.epoch == epoch && !mirror->is_over &&
           ceph_wait(service, RT_FOREVER)) {
    }

    own->is_closing = true;
    ceph_changed(service);
    const rt_time deadline = rt_now(service->rt) + DRAIN_NS;
    while (own->running > 0) {
        /* The end of the epoch ends all requests. */
        if (!ceph_wait(service, mirror->is_over ? RT_FOREVER : deadline)) {
            mirrored_fail(mirror);
        }
    }
    mirrored_end(mirror);
}

/* Begins the next epoch of the stripe, serves it, and releases the role if it goes to another. */
RT_BLOCKS static void take_turn(struct pool_volume *stripe)
{
    const struct ceph_role *role = &stripe->ceph->role;
    await_release(stripe);
    struct ceph_role next = *role;
    next.holder = stripe->service->self;
    next.epoch++;
    if (!is_named(stripe) || commit_role(stripe, next) != RT_OK) {
        (void)wait_for_memory(stripe->service->rt);
        return;
    }

    serve_epoch(stripe, next.epoch);
    if (role->epoch == next.epoch && role->owner != next.holder) {
        next = *role;
        next.holder = MEMBER_NONE;
        (void)!commit_role(stripe, next); /* A failure only makes the successor wait. */
    }
}

RT_BLOCKS static void primary_task(struct rt *rt, void *context)
{
    struct pool_volume *stripe = context;
    (void)rt;
    do {
        while (is_named(stripe)) {
            take_turn(stripe);
        }
        /* The task waits for as long as the node runs. */
    } while (ceph_wait(stripe->service, RT_FOREVER));
}

/* ---- start ---- */

bool ceph_start_stripes(struct pool_service *service)
{
    struct rt *rt = service->rt;
    service->ceph.members_watch =
        (struct members_watch){.happened = on_monitors, .context = service};
    members_watch(service->monitors, &service->ceph.members_watch);
    ceph_load(service);

    bool has_started = spawn_detached(rt, "ceph leader", leader_task, service);
    for (uint32_t i = 0; i < service->layout->mirror_count; i++) {
        struct pool_volume *stripe = &service->volumes[i];
        if (pool_shape_of(stripe)->stripe == 0) {
            ceph_set_medium(stripe);
        }
        has_started = has_started && spawn_detached(rt, "ceph primary", primary_task, stripe) &&
                      spawn_detached(rt, "ceph client", ceph_link_task, stripe);
    }
    return has_started;
}

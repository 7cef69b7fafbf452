/* cluster/pool/ceph_hosts.c - Ceph's heartbeats, and the states of hosts and monitors that follow
 * from them. The rules are those of ceph.h. A heartbeat is a datagram with an enum beat and
 * the sender's `booted_at`.
 *
 *     pool/down    a bit for each host that the leader of the monitors has marked down */
#include "cluster/base/slices.h"
#include "cluster/pool/pool_parts.h"
#include "rt/basics.h"

#define LEAVING_NS   (30 * RT_S) /* A node that still runs after this time is up again. */
#define SENDING_NS   (RT_S / 20) /* The time for the last heartbeat to leave the node. */
#define HAND_OVER_NS RT_S        /* The longest wait for each role of a node that shuts down. */
#define TOGETHER_NS  (2 * CEPH_BEAT_NS) /* Heartbeats show simultaneous events so far apart. */

#define BEAT_BYTES 9U
#define DOWN_KEY   POOL_DB_PREFIX "down"

enum beat {
    BEAT_UP = 1,
    BEAT_UNANSWERED, /* The sender gets nothing from the receiver, and so is of no use to it. */
    BEAT_LEAVING
};

/* ---- questions ---- */

bool pool_is_ceph(const struct pool_service *service)
{
    return service != NULL && service->settings->ceph != NULL;
}

bool ceph_is_silent(const struct pool_service *service, uint32_t member)
{
    return pool_is_ceph(service) && service->ceph.hosts[member].state == CEPH_SILENT;
}

bool ceph_is_gone(const struct pool_service *service, uint32_t member)
{
    return member == service->self ? rt_now(service->rt) < service->ceph.leaves_until
                                   : service->ceph.hosts[member].state == CEPH_DOWN;
}

void ceph_paths(const struct pool_service *service, uint32_t member, struct paths *paths)
{
    paths->count = 1;
    paths->each[0].ip4 = pool_hears(service, member) ? service->settings->ceph->ip4[member] : 0;
}

/* ---- states ---- */

static bool hears_monitors(const struct pool_service *service)
{
    member_set heard = 0;
    for (uint32_t i = 0; i < service->settings->ceph->member_count; i++) {
        heard |= (member_set)pool_hears(service, i) << i;
    }
    return ceph_is_quorum(service->settings->ceph->monitors, heard) ||
           RT_PLANTED(ceph_ignores_monitors);
}

/* Counts the monitors again, and tells the observer and the mirrors that something has changed. */
static void publish(struct pool_service *service)
{
    struct ceph_view *view = &service->ceph;
    const bool had_monitors = view->has_monitors;
    view->has_monitors = hears_monitors(service);
    ceph_miss_hosts(service);
    if (view->has_monitors != had_monitors) {
        view->monitors_since = rt_now(service->rt);
        view->is_cut_off = had_monitors;
        pool_show(service, (struct pool_sight){.what = POOL_BELONGS,
                                               .member = service->self,
                                               .has_quorum = view->has_monitors});
    }
    pool_review_paths(service);
}

/* Makes the hosts SILENT that were last heard before `limit`. Returns whether there are any. */
static bool silence_hosts(struct pool_service *service, rt_time limit)
{
    bool has_changed = false;
    for (uint32_t i = 0; i < service->settings->ceph->member_count; i++) {
        struct ceph_host *host = &service->ceph.hosts[i];
        if (i != service->self && host->state == CEPH_UP && host->heard_at < limit) {
            host->state = CEPH_SILENT;
            has_changed = true;
        }
    }
    return has_changed;
}

/* Returns how many hosts have OSDs and are up, and so report the silent hosts (R9). */
static uint32_t count_reporters(const struct pool_service *service)
{
    member_set hosts = 0;
    for (uint32_t i = 0; i < service->layout->drive_count; i++) {
        const uint32_t member = service->layout->drives[i].member;
        hosts |= (member_set)(pool_has_drive(service, i) && pool_hears(service, member)) << member;
    }
    return member_set_size(hosts);
}

/* Advances the states of the hosts that are not heard. */
static void check_hosts(struct pool_service *service)
{
    const struct ceph_settings *settings = service->settings->ceph;
    struct ceph_view *view = &service->ceph;
    const rt_time now = rt_now(service->rt);

    /* A node that is cut off loses all others in one step, and so blames none of them. */
    if (silence_hosts(service, now - CEPH_SILENCE_NS)) {
        (void)silence_hosts(service, now - CEPH_SILENCE_NS + TOGETHER_NS);
        publish(service);
    }
    if (!view->has_monitors && !view->is_cut_off && now - view->monitors_since > CEPH_SILENCE_NS) {
        view->is_cut_off = true;
        publish(service);
    }

    /* The grace begins with the first heartbeat that is missing. */
    const bool may_mark = view->has_monitors && now - view->monitors_since >= TOGETHER_NS;
    for (uint32_t i = 0; i < settings->member_count && may_mark; i++) {
        struct ceph_host *host = &view->hosts[i];
        if (host->state == CEPH_SILENT &&
            now - host->heard_at >= CEPH_BEAT_NS + ceph_time_until_down(settings->grace_ns,
                                                                        settings->reporters,
                                                                        count_reporters(service))) {
            host->state = CEPH_DOWN;
            host->down_at = now;
            publish(service);
        }
    }
}

/* ---- the monitors' database ---- */

void ceph_load_down(struct pool_service *service)
{
    const struct db_object *object = db_get(pool_database(service), DOWN_KEY);
    struct ceph_view *view = &service->ceph;
    if (object == NULL || object->version == view->down_version) {
        return;
    }
    view->down_version = object->version;
    struct decoder in = {.bytes = object->bytes, .length = object->length};
    view->marked_down = in.length == sizeof(member_set) ? decode_u64(&in) : decode_u32(&in);

    bool has_changed = false;
    for (uint32_t i = 0; i < service->settings->ceph->member_count; i++) {
        struct ceph_host *host = &view->hosts[i];
        if (host->state == CEPH_SILENT && !host->was_heard && (view->marked_down >> i & 1) != 0) {
            host->state = CEPH_DOWN;
            host->down_at = rt_now(service->rt);
            has_changed = true;
        }
    }
    if (has_changed) {
        publish(service);
    }
}

member_set ceph_down_hosts(const struct pool_service *service)
{
    member_set down = 0;
    for (uint32_t i = 0; i < service->settings->ceph->member_count; i++) {
        const bool stays = ceph_is_silent(service, i) && (service->ceph.marked_down >> i & 1) != 0;
        down |= (member_set)(stays || ceph_is_gone(service, i)) << i;
    }
    return down;
}

enum rt_error ceph_commit_down(struct pool_service *service)
{
    const member_set down = ceph_down_hosts(service);
    uint8_t bytes[sizeof down];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    if (down > UINT32_MAX) { /* Its length tells the wide format. */
        encode_u64(&out, down);
    } else {
        encode_u32(&out, (uint32_t)down);
    }
    const struct db_change change = {DB_PUT, DOWN_KEY, service->ceph.down_version, bytes,
                                     out.length};
    return db_commit(pool_database(service), &change, 1, rt_now(service->rt) + POOL_STEP_NS);
}

/* ---- heartbeats ---- */

static void send_beat(const struct pool_service *service, uint32_t member)
{
    const rt_time now = rt_now(service->rt);
    const enum beat running =
        now < service->ceph.hosts[member].answers_until ? BEAT_UP : BEAT_UNANSWERED;
    uint8_t bytes[BEAT_BYTES];
    struct encoder out = {.bytes = bytes, .capacity = sizeof bytes};
    encode_u8(&out, (uint8_t)(now < service->ceph.leaves_until ? BEAT_LEAVING : running));
    encode_u64(&out, service->ceph.hosts[service->self].booted_at);

    const struct rt_slice slice = {.bytes = bytes, .length = sizeof bytes};
    const struct rt_address to = {service->settings->ceph->ip4[member], POOL_PORT};
    /* A failure to send is like any other loss of a datagram. */
    (void)!rt_send(service->rt, service->ceph.socket, to, &slice, 1);
}

static void send_beats(const struct pool_service *service)
{
    for (uint32_t i = 0; i < service->settings->ceph->member_count; i++) {
        if (i != service->self) {
            send_beat(service, i);
        }
    }
}

/* Handles a member's heartbeat. One that has just come up gets an answer at once. */
static void take_beat(struct pool_service *service, uint32_t member, struct decoder in)
{
    struct ceph_host *host = &service->ceph.hosts[member];
    const enum beat beat = (enum beat)decode_u8(&in);
    const uint64_t booted_at = decode_u64(&in);
    if (booted_at != host->booted_at && host->state == CEPH_UP) {
        RT_REACHED("a host of Ceph reboots before it is missed");
        host->state = CEPH_SILENT; /* That ends the sessions with it, which may be idle. */
        publish(service);
    }
    host->booted_at = booted_at;

    host->answers_until = rt_now(service->rt) + CEPH_BEAT_NS + TOGETHER_NS;
    if (beat == BEAT_UNANSWERED) {
        send_beat(service, member);
        return;
    }

    host->heard_at = rt_now(service->rt);
    host->was_heard = true;
    if (beat == BEAT_UP && host->state != CEPH_UP) {
        host->state = CEPH_UP;
        send_beat(service, member);
        publish(service);
    } else if (beat == BEAT_LEAVING && host->state != CEPH_DOWN) {
        host->state = CEPH_DOWN;
        host->down_at = host->heard_at;
        publish(service);
    }
}

RT_BLOCKS static void receive_task(struct rt *rt, void *context)
{
    struct pool_service *service = context;
    const struct ceph_settings *settings = service->settings->ceph;
    struct rt_slices slices = {0};
    struct rt_address from = {0};
    enum rt_error err = RT_OK;
    /* The task listens for as long as the node runs. */
    while ((err = rt_receive(rt, service->ceph.socket, RT_FOREVER, &from, &slices)) !=
           RT_CANCELLED) {
        uint8_t beat[BEAT_BYTES];
        const bool is_beat =
            slices_take(rt, &slices, beat, sizeof beat) == sizeof beat && err == RT_OK;
        for (uint32_t i = 0; i < settings->member_count && is_beat; i++) {
            if (settings->ip4[i] == from.ip4 && i != service->self) {
                take_beat(service, i, (struct decoder){.bytes = beat, .length = sizeof beat});
            }
        }
    }
    rt_release_all(rt, &slices);
}

RT_BLOCKS static void beat_task(struct rt *rt, void *service)
{
    publish(service);
    do {
        send_beats(service);
        check_hosts(service);
    } while (rt_sleep_until(rt, rt_now(rt) + CEPH_BEAT_NS) == RT_OK);
}

bool ceph_start(struct pool_service *service)
{
    struct rt *rt = service->rt;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        service->ceph.hosts[i] = (struct ceph_host){
            .state = i == service->self ? CEPH_UP : CEPH_SILENT, .heard_at = rt_now(rt)};
    }
    service->ceph.hosts[service->self].booted_at = (uint64_t)rt_wall_clock(rt);
    service->ceph.monitors_since = rt_now(rt);
    return rt_bind(rt, POOL_PORT, &service->ceph.socket) == RT_OK &&
           spawn_detached(rt, "ceph receiver", receive_task, service) &&
           spawn_detached(rt, "ceph heartbeats", beat_task, service);
}

/* ---- maintenance ---- */

void ceph_note_patch(struct pool_service *service, bool is_under_way)
{
    if (pool_is_ceph(service) && service->settings->ceph->patch_sets_noout) {
        service->ceph.has_noout = is_under_way;
        pool_review_paths(service);
    }
}

void ceph_shut_down(struct pool_service *service)
{
    if (!pool_is_ceph(service)) {
        return;
    }
    struct rt *rt = service->rt;
    service->ceph.leaves_until = rt_now(rt) + LEAVING_NS;
    send_beats(service);
    ceph_changed(service);

    /* The node may be the leader of the monitors, so it stays one until its stripes have moved. */
    const rt_time deadline = rt_now(rt) + HAND_OVER_NS;
    while (ceph_is_primary(service) && ceph_wait(service, deadline)) {
    }
    (void)!members_leave(service->monitors, rt_now(rt) + HAND_OVER_NS);
    (void)!rt_sleep_until(rt, rt_now(rt) + SENDING_NS);
}

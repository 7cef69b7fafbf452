/* cluster/volumes/csv_missing.c - names what the requests to a volume have missed (rt/rt.h, "causes"). */
#include "cluster/members/missing.h"
#include "cluster/volumes/csv_parts.h"
#include "rt/basics.h"

/* A link breaks at the latest so long after a heartbeat or a request has been lost. */
#define NOTICED_NS (2 * RT_S)

struct rt_thing csv_own_thing(const struct csv_volume *volume, enum rt_aspect aspect)
{
    return rt_named(rt_id(volume->rt), volume->settings->name, aspect);
}

struct rt_thing csv_service_thing(const struct csv_volume *volume)
{
    return rt_named(NULL, volume->settings->name, RT_ASPECT_SERVICE);
}

struct rt_thing csv_failure_thing(const struct csv_volume *volume)
{
    return rt_named(NULL, volume->settings->name, RT_ASPECT_ACCESS);
}

struct rt_thing csv_mount_thing(const struct csv_volume *volume, uint32_t member)
{
    struct member_info about;
    members_info(volume->service->members, member, &about);
    return rt_named(about.name, volume->settings->name, RT_ASPECT_SERVICE);
}

void csv_miss_coordinator(const struct csv_volume *volume)
{
    struct rt *rt = volume->rt;
    const struct csv_link *link = &volume->link;
    struct member_info about;
    members_info(volume->service->members, link->member, &about);

    members_miss(volume->service->members, link->member);
    /* What a silent coordinator lacks itself cannot have reached this node. */
    if (!members_is_silent(volume->service->members, link->member)) {
        rt_misses(rt, rt_named(about.name, volume->settings->name, RT_ASPECT_PATH), 0);
        rt_misses(rt, rt_named(NULL, volume->settings->name, RT_ASPECT_COPIES), 0);
        rt_misses(rt, csv_service_thing(volume), NOTICED_NS);
    }
    for (uint32_t i = 0; i < PATHS_MAX; i++) {
        rt_misses(rt, rt_reply_on(link->lanes.each[i].channel.stream), NOTICED_NS);
    }
    rt_misses_by_order(rt, "move-volume");
    members_miss_by_orders(rt);
}

/* The fault that took the path to the LUN may have ended, while another one keeps the portals away. */
static void miss_path(const struct csv_volume *volume)
{
    rt_misses(volume->rt, csv_own_thing(volume, RT_ASPECT_PATH), 0);
    if (volume->path == CSV_PATH_LOST && volume->lun != NULL) {
        lun_miss_portals(volume->rt, volume->lun);
    }
}

void csv_miss_volume(const struct csv_volume *volume)
{
    struct rt *rt = volume->rt;
    const struct csv_role *role = &volume->role;
    rt_misses(rt, rt_named(NULL, volume->settings->name, RT_ASPECT_COPIES), 0);
    rt_misses(rt, csv_own_thing(volume, RT_ASPECT_SESSION), 0);
    rt_misses(rt, csv_own_thing(volume, RT_ASPECT_ACCESS), 0);
    if (volume->service->is_isolated || volume->service->incarnation == 0) {
        rt_misses(rt, rt_lease_of(rt_id(rt)), 0);
    }
    if (volume->access.way == CSV_PAUSED) {
        miss_path(volume);
    }
    /* Requests to Ceph need no coordinator. */
    if (!volume->link.up && volume->kind->direct == NULL) {
        rt_misses(rt, csv_own_thing(volume, RT_ASPECT_LINK), 0);
        members_miss(volume->service->members, volume->link.member);
        if (role->owner != MEMBER_NONE &&
            !members_is_silent(volume->service->members, role->owner)) {
            rt_misses(rt, csv_mount_thing(volume, role->owner), NOTICED_NS);
        }
    }
    if (csv_has_failed(role)) {
        rt_misses(rt, csv_failure_thing(volume), 0);
    }
    if ((role->modes & CSV_MODE_MAINTENANCE) != 0) {
        rt_misses_by_order(rt, "maintenance");
    }
    if (role->backup != CSV_NO_BACKUP) {
        rt_misses_by_order(rt, "backup");
    }
}

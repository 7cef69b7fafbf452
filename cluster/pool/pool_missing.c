/* cluster/pool/pool_missing.c - names the hosts and drives that a pool has missed (rt/rt.h, "causes"). */
#include "cluster/members/missing.h"
#include "cluster/pool/pool_parts.h"
#include "rt/basics.h"

static void miss_host(const struct pool_service *service, uint32_t member)
{
    if (!pool_is_ceph(service)) {
        members_miss(service->members, member);
    } else if (member != service->self) {
        rt_misses(service->rt, rt_peer(service->settings->ceph->ip4[member]),
                  rt_now(service->rt) - service->ceph.hosts[member].heard_at + CEPH_BEAT_NS);
    }
}

void ceph_miss_hosts(const struct pool_service *service)
{
    for (uint32_t i = 0; i < service->settings->ceph->member_count; i++) {
        const struct ceph_host *host = &service->ceph.hosts[i];
        /* Requests no longer wait for a host that has been marked down, unless its vote is needed. */
        const bool was_just_marked =
            host->state == CEPH_DOWN && rt_now(service->rt) - host->down_at < POOL_STEP_NS;
        if (host->state == CEPH_SILENT || was_just_marked ||
            (host->state == CEPH_DOWN && !service->ceph.has_monitors)) {
            miss_host(service, i);
            members_miss_by_orders(service->rt);
        }
    }
}

struct rt_thing link_drive_thing(const struct drive_link *link)
{
    return rt_named(NULL, link->mirror->layout->drives[link->drive].name, RT_ASPECT_ITSELF);
}

void link_name_missed(const struct drive_link *link)
{
    const struct mirrored *mirror = link->mirror;
    const uint32_t member = link->session->member;
    if (link->has_failed) {
        rt_misses(mirror->rt, link_drive_thing(link), POOL_DRIVE_NS);
    }
    if (!link->rests && (!link->session->is_up || !pool_hears(mirror->service, member))) {
        miss_host(mirror->service, member);
    }
    members_miss_by_orders(mirror->rt);
}

void mirrored_name_missed(const struct mirrored *mirror)
{
    rt_misses(mirror->rt, rt_nothing(), 0);
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        const struct drive_link *link = &mirror->links[i];
        if (mirror->shape->held[i] > 0 && (link->state != LINK_READY || link->rests)) {
            link_name_missed(link);
        }
    }
}

struct rt_thing ceph_session_thing(const struct pool_volume *stripe)
{
    return rt_named(rt_id(stripe->service->rt), pool_shape_of(stripe)->name, RT_ASPECT_SESSION);
}

/* cluster/pool/ceph_mirrors.c - when the requests to a mirror on Ceph wait, and when an OSD is marked
 * out. The rules are those of ceph.h. */
#include "cluster/pool/pool_parts.h"

#define MIN_IN_PERCENT 75U /* mon_osd_min_in_ratio */

/* Returns whether a host with copies is SILENT. One that has been so since this node booted may
 * have been marked down before, and counts only if its copies are current. */
static bool has_silent_host(const struct mirrored *mirror)
{
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        const struct ceph_host *host =
            &mirror->service->ceph.hosts[mirror->layout->drives[i].member];
        if (host->state == CEPH_SILENT && mirror->shape->held[i] > 0 &&
            (host->was_heard || mirrored_is_current(mirror, i))) {
            return true;
        }
    }
    return false;
}

bool ceph_await_hosts(struct mirrored *mirror)
{
    bool goes_on = true;
    while (goes_on && pool_is_ceph(mirror->service) && has_silent_host(mirror)) {
        ceph_miss_hosts(mirror->service);
        /* The wait ends with the grace, or with the epoch if there are no monitors. */
        goes_on = mirrored_wait(mirror, &mirror->changed, RT_FOREVER);
    }
    return goes_on;
}

bool ceph_is_enough(const struct mirrored *mirror, uint32_t copies)
{
    return copies >= mirror->shape->min_size || RT_PLANTED(ceph_ignores_min_size);
}

/* An OSD that has returned counts while it is being repaired, and an empty one when it is full. */
bool ceph_has_min_size(const struct mirrored *mirror)
{
    struct drive_set acting = {{0}};
    if (!pool_is_ceph(mirror->service)) {
        return true;
    }
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        drive_set_put(&acting, i,
                      mirror->links[i].state == LINK_READY &&
                          (mirrored_is_current(mirror, i) || !drive_set_has(&mirror->blank, i)));
    }
    return ceph_is_enough(mirror, pool_fewest_copies(mirror->layout, mirror->shape, &acting));
}

struct drive_set ceph_out_elsewhere(const struct mirrored *mirror)
{
    const struct pool_service *service = mirror->service;
    struct drive_set out = {{0}};
    for (uint32_t i = 0; i < mirror->layout->mirror_count && pool_is_ceph(service); i++) {
        out = i != mirror->number ? drive_set_with(out, &service->volumes[i].entry.retired) : out;
    }
    return out;
}

/* An OSD is out for all stripes, so each follows what another has decided. */
bool ceph_may_mark_out(const struct mirrored *mirror, uint32_t drive)
{
    const struct pool_service *service = mirror->service;
    const struct drive_set out = drive_set_with(ceph_out_elsewhere(mirror), &mirror->retired);
    uint32_t all = 0, in = 0;
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        all += pool_has_drive(service, i);
        in += pool_has_drive(service, i) && !drive_set_has(&out, i);
    }
    return service->ceph.has_monitors && !service->ceph.has_noout &&
           (drive_set_has(&out, drive) || 100 * in >= MIN_IN_PERCENT * all);
}

/* cluster/pool/mirrored_census.c - the state of each drive for a mirror, and the health that
 * follows. */
#include "cluster/pool/pool_parts.h"

#define STUCK_PASSES 3U /* after this many failures in a row, a repair counts as stuck */

/* Returns whether the drive belongs to the mirror. A drive that is added later does once it has
 * answered. */
static bool is_added(const struct drive_link *link)
{
    const struct mirrored *mirror = link->mirror;
    return mirror->layout->drives[link->drive].joins == POOL_FROM_START ||
           link->state != LINK_DOWN || link->has_failed ||
           mirrored_is_current(mirror, link->drive) || mirror->shape->held[link->drive] > 0;
}

static enum pool_drive_state state_of(const struct drive_link *link)
{
    if (drive_set_has(&link->mirror->retired, link->drive)) {
        return POOL_DRIVE_RETIRED;
    }
    if (!is_added(link)) {
        return POOL_DRIVE_NOT_ADDED;
    }
    if (link->rests && !(link->state == LINK_DOWN && link->has_failed)) {
        return POOL_DRIVE_IN_MAINTENANCE;
    }
    if (link->state == LINK_DOWN) {
        return link->has_failed ? POOL_DRIVE_FAILED : POOL_DRIVE_MISSING;
    }
    return mirrored_is_current(link->mirror, link->drive) && link->has_label ? POOL_DRIVE_CURRENT
                                                                             : POOL_DRIVE_STALE;
}

static bool may_yet_come(const struct drive_link *link)
{
    struct member_info about;
    members_info(link->mirror->service->members, link->mirror->layout->drives[link->drive].member,
                 &about);
    bool is_expected =
        about.state == MEMBER_ABSENT || (about.state == MEMBER_IN && about.in_view) ||
        link->mirror->layout->drives[link->drive].member == link->mirror->service->self;
    if (pool_is_ceph(link->mirror->service)) {
        is_expected = pool_hears(link->mirror->service, link->session->member);
    }
    if (link->rests) {
        return false;
    }
    return link->state == LINK_DOWN ? is_expected && !link->has_failed
                                    : link->state == LINK_ADMITTED && link->has_label;
}

/* Returns the mirror's health as far as it depends on this drive, which holds copies. */
static enum pool_health health_by(const struct drive_link *link, bool is_usable)
{
    const struct mirrored *mirror = link->mirror;
    if (is_usable && link->owed_regions == 0) {
        return POOL_HEALTHY;
    }
    if (link->state != LINK_DOWN && !link->rests) {
        return mirror->repair.failed_passes < STUCK_PASSES ? POOL_REPAIRING : POOL_DEGRADED;
    }
    return drive_set_has(&mirror->service->plan.sources, link->drive) && moves_left(mirror) > 0 &&
                   mirror->spoiled_batches < STUCK_PASSES
               ? POOL_REPAIRING
               : POOL_DEGRADED;
}

struct census census_take(const struct mirrored *mirror)
{
    struct census census = {.blank = mirror->blank, .health = POOL_HEALTHY};
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        const struct drive_link *link = &mirror->links[i];
        bool is_current = mirrored_is_current(mirror, i),
             is_usable = is_current && link->state == LINK_READY;
        const bool is_blank = link->state == LINK_ADMITTED && !link->has_label;

        drive_set_put(&census.usable, i, is_usable);
        drive_set_put(&census.kept, i, is_current && !is_blank && !link->is_missed);
        if (is_usable || is_blank) {
            drive_set_put(&census.blank, i, !is_usable);
        }

        census.present += link->state != LINK_DOWN;
        drive_set_put(&census.answering, i, link->state != LINK_DOWN);
        census.is_preparing |=
            is_current && link->state == LINK_ADMITTED && link->has_label && !link->rests;
        census.awaits_start |= !mirror->is_online && link->state == LINK_DOWN &&
                               !link->has_failed &&
                               drive_set_has(&mirrored_volume(mirror)->entry.attached, i) &&
                               pool_has_stopped(mirror->service, link->session->member);
        census.awaits |= is_current && may_yet_come(link);

        const bool holds = mirror->shape->held[i] > 0;
        census.expected += holds || (is_added(link) && !drive_set_has(&mirror->retired, i));
        if (holds && health_by(link, is_usable) > census.health) {
            census.health = health_by(link, is_usable);
        }
    }

    if (2 * census.present < census.expected && !pool_is_ceph(mirror->service) &&
        !RT_PLANTED(pool_ignores_quorum)) {
        census.health = POOL_NO_QUORUM;
    } else if (!drive_set_includes(&census.usable, &mirror->enough) &&
               !RT_PLANTED(pool_drops_last_copy) &&
               !pool_covers(mirror->layout, mirror->shape, &census.usable)) {
        census.health = POOL_NO_COPY;
    }
    return census;
}

/* A repaired drive counts only when the database names it, because the next coordinator knows no
 * more. A proposal to drop a drive may still be committed. */
enum pool_answer pool_can_spare(const struct pool_service *service, uint32_t number, uint32_t drive,
                                const struct drive_set *suspect)
{
    RT_ASSERT(service->rt,
              number < service->layout->mirror_count && drive < service->layout->drive_count);
    const struct mirrored *mirror = service->volumes[number].mirror;
    const struct mirror_entry *entry = &service->volumes[number].entry;
    if (mirror == NULL || mirror->is_over || mirror->epoch != entry->epoch ||
        mirror->recorded == POOL_HEALTHS || mirror->batch.step >= BATCH_IS_FULL) {
        return POOL_CANNOT_TELL;
    }
    if (!mirrored_is_current(mirror, drive) && !drive_set_has(&entry->current, drive)) {
        return POOL_SPARES_DRIVE;
    }
    struct drive_set others = census_take(mirror).usable;
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        if (i == drive || mirror->links[i].is_missed || !drive_set_has(&entry->current, i) ||
            drive_set_has(suspect, i)) {
            drive_set_put(&others, i, false);
        }
    }
    if (!pool_covers(mirror->layout, mirror->shape, &others) &&
        !RT_PLANTED(pool_spares_last_copy)) {
        return POOL_NEEDS_DRIVE;
    }
    return mirror->has_open_drop ? POOL_CANNOT_TELL : POOL_SPARES_DRIVE;
}

void census_record(struct mirrored *mirror, const struct census *census)
{
    bool differs = census->health != mirror->recorded;
    enum pool_drive_state states[POOL_DRIVES_MAX];
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        struct drive_link *link = &mirror->links[i];
        states[i] = state_of(link);
        if (states[i] != link->recorded) {
            mirrored_name_missed(mirror);
            const struct mirror_drive_fields fields = {
                .number = mirror->shape->volume,
                .epoch = (int64_t)mirror->epoch,
                .drive = i,
                .state = state_of(link),
            };
            rt_record(mirror->rt, &pool_record_kinds[POOL_RECORD_DRIVE], record_values(&fields),
                      mirror->layout->drives[i].name);
            link->recorded = state_of(link);
            link_show(link);
            differs = true;
        }
    }
    if (differs) {
        mirrored_name_missed(mirror);
        const struct mirror_health_fields fields = {
            .number = mirror->shape->volume,
            .epoch = (int64_t)mirror->epoch,
            .health = census->health,
            .drives = census->present,
            .of = census->expected,
        };
        if (!pool_is_ceph(mirror->service)) { /* There the observer sums the stripes up. */
            rt_record(mirror->rt, &pool_record_kinds[POOL_RECORD_HEALTH], record_values(&fields),
                      mirror->shape->name);
        }
        mirror->recorded = census->health;
        mirrored_show(mirror, (struct pool_sight){.what = POOL_FINDS,
                                                  .member = mirror->service->self,
                                                  .health = census->health,
                                                  .states = states,
                                                  .present = census->present,
                                                  .expected = census->expected});
    }
}

/* ---- maintenance and retirement ---- */

/* Decides which drives in maintenance get no requests (P13). Such a drive stays attached, so it
 * counts for the quorum while its node is up. */
static void choose_resting(struct mirrored *mirror)
{
    const struct drive_set *resting = &mirror->service->resting;
    bool are_needed = false;
    if (!drive_sets_equal(resting, &(struct drive_set){{0}}) && !RT_PLANTED(pool_rests_last_copy)) {
        const struct drive_set others = drive_set_without(census_take(mirror).usable, resting);
        are_needed = !pool_covers(mirror->layout, mirror->shape, &others);
    }
    for (uint32_t i = 0; i < mirror->layout->drive_count; i++) {
        struct drive_link *link = &mirror->links[i];
        const bool rests =
            drive_set_has(resting, i) && !(are_needed && mirrored_is_current(mirror, i));
        if (rests != link->rests || (rests && link->state == LINK_READY)) {
            RT_SOMETIMES(rests, "a drive of a pool is in maintenance");
            link->rests = rests;
            if (rests && link->state == LINK_READY) {
                link->state = LINK_ADMITTED;
                link->has_marks = false;
                mirror->batch.is_spoiled |= drive_set_has(&mirror->batch.targets, i);
            }
            mirrored_changed(mirror);
        }
    }
}

/* Returns whether the drive has failed or its node was evicted. The drives of a node that is
 * merely down are expected back, except in Ceph. */
static bool is_dead(const struct drive_link *link)
{
    const struct pool_service *service = link->mirror->service;
    struct member_info about;
    if (link->state != LINK_DOWN || !is_added(link)) {
        return false;
    }
    if (pool_is_ceph(service)) {
        return link->has_failed || service->ceph.hosts[link->session->member].state == CEPH_DOWN;
    }
    members_info(service->members, link->session->member, &about);
    return about.is_evicted ||
           (link->has_failed && !link->rests && pool_hears(service, link->session->member));
}

rt_time census_tend_drives(struct mirrored *mirror)
{
    const rt_time now = rt_now(mirror->rt), after_ns = mirror->service->settings->retire_after_ns;
    const struct drive_set out = ceph_out_elsewhere(mirror);
    rt_time next_look = RT_FOREVER;
    choose_resting(mirror);
    for (uint32_t i = 0; i < mirror->layout->drive_count && after_ns != RT_FOREVER; i++) {
        struct drive_link *link = &mirror->links[i];
        if (!is_dead(link)) {
            link->retires_at = 0;
            drive_set_put(&mirror->retired, i,
                          link->state == LINK_DOWN && drive_set_has(&mirror->retired, i));
            continue;
        }

        if (link->retires_at == 0) {
            const struct ceph_host *host = &mirror->service->ceph.hosts[link->session->member];
            link->retires_at = (host->state == CEPH_DOWN ? host->down_at : now) + after_ns;
        }
        if (now < link->retires_at && !drive_set_has(&out, i)) {
            next_look = link->retires_at < next_look ? link->retires_at : next_look;
        } else if (!pool_is_ceph(mirror->service) || ceph_may_mark_out(mirror, i)) {
            drive_set_put(&mirror->retired, i, true);
        }
    }
    return next_look;
}

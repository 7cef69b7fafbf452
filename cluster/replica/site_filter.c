/* cluster/replica/site_filter.c - the I/O filter on each volume of a replicated VM.
 *
 * Merges come through here as the guest's writes do. That is how a replica has a log for a third
 * site. */
#include "cluster/replica/site.h"

#include "cluster/storage/storage_service.h"

#include <string.h>

struct filter {
    struct place place;
    struct place *below;
    struct relation *relation;
    uint64_t first_page, pages;
};

/* Returns whether the request comes from the replica service rather than the guest. */
static bool is_own(const struct relation *relation, const struct rt_disk_request *request)
{
    const struct flight *flight = relation->own;
    while (flight != NULL && flight->request != request) {
        flight = flight->next;
    }
    return flight != NULL;
}

static bool is_within(const struct filter *filter, const struct rt_disk_request *request)
{
    uint64_t sectors = filter->pages * BATCH_PAGE_SECTORS;
    return request->sector <= sectors && request->sectors <= sectors - request->sector;
}

static enum rt_error run_below(struct rt *rt, struct place *place, struct rt_disk_request *request,
                               rt_time deadline)
{
    struct place *below = ((struct filter *)place)->below;
    return below->kind->run(rt, below, request, deadline);
}

/* ---- writes ---- */

static bool overlaps_older(const struct flight *write)
{
    for (const struct flight *older = write->next; older != NULL; older = older->next) {
        if (older->first < write->end && write->first < older->end) {
            return true;
        }
    }
    return false;
}

/* Holds a guest's write until the journal records that the disks are about to change. Returns
 * DENIED if the VM may not run here. */
RT_BLOCKS static enum rt_error admit_guest(struct relation *relation, const struct flight *write,
                                           rt_time deadline)
{
    bool is_ready = false;
    for (uint32_t tries = 0; !is_ready && !relation->unlogged; tries++) {
        enum rt_error err = tries < 3 ? relation_open(relation, deadline) : RT_MEDIUM;
        if (err != RT_OK) {
            return err;
        }
        struct site *site = relation->site;
        if (!site_is_active(site)) {
            RT_REACHED("a guest uses its disk at a site that is not active");
            rt_signal_all(site->rt, &site->changed); /* the role task stops the VM */
            return RT_DENIED;
        }
        site_ref(site);
        /* T4: the commit that rules out cancelling holds this lock. */
        if (!site->is_primary_durably) {
            site_lock(site->rt, &site->disks_lock);
            site_preserve(site, write->first, write->end);
            site_unlock(site->rt, &site->disks_lock);
        }
        while (RT_PLANTED(replica_holds_guest) && site->state.out.cut.id != 0) {
            site_wait(site->rt, &site->changed, RT_FOREVER); /* until the cycle ends */
        }
        is_ready = site_log_prepare(site) && site_is_active(site);
        site_unref(site);
    }
    return RT_OK;
}

/* Prepares the log for a write by the replication service itself rather than the guest. Returns
 * CANCELLED if the site is closed. */
RT_BLOCKS static enum rt_error admit_own(struct relation *relation)
{
    if (relation->site == NULL) {
        return RT_CANCELLED;
    }
    struct site *site = site_ref(relation->site);
    bool is_ready = site_log_prepare(site);
    site_unref(site);
    return is_ready ? RT_OK : RT_CANCELLED;
}

static bool is_logging(const struct relation *relation)
{
    return relation->site != NULL && relation->site->state.out.phase != SITE_UNTRACKED;
}

/* Logs a change by reading its pages back from the disk. The log holds whole pages, so any
 * change but a successful write of whole pages needs this. */
RT_BLOCKS static void log_from_disk(struct rt *rt, struct filter *filter,
                                    const struct flight *write, rt_time deadline)
{
    const struct relation *relation = filter->relation;
    for (uint64_t page = write->first; page < write->end && is_logging(relation);
         page += BATCH_PAGES) {
        uint64_t count = write->end - page < BATCH_PAGES ? write->end - page : BATCH_PAGES;
        struct rt_disk_request read = {.op = RT_DISK_READ,
                                       .sector = (page - filter->first_page) * BATCH_PAGE_SECTORS,
                                       .sectors = count * BATCH_PAGE_SECTORS};
        enum rt_error err = run_below(rt, &filter->place, &read, deadline);
        if (is_logging(relation) && err == RT_OK) {
            site_log_add(relation->site, page, &read.slices);
        } else if (is_logging(relation)) {
            site_log_drop(relation->site, "a write could not be read back for the log");
        }
        rt_release_all(rt, &read.slices);
    }
}

/* Adds a finished write to the log, reading the disk back unless it was a successful write of whole
 * pages. If its outcome is unknown, drops the log, which forces a resynchronisation. */
RT_BLOCKS static void log_write(struct rt *rt, struct filter *filter, const struct flight *write,
                                enum rt_error outcome, rt_time deadline)
{
    const struct rt_disk_request *request = write->request;
    RT_ASSERT(rt, !overlaps_older(write)); /* R1 */
    if (!is_logging(filter->relation) || outcome == RT_MISCOMPARE || outcome == RT_NOT_FOUND ||
        (RT_PLANTED(replica_skips_write) && write->first % 16 == 7)) {
        return;
    }
    if (outcome == RT_OK && request->op == RT_DISK_WRITE &&
        request->sectors == (write->end - write->first) * BATCH_PAGE_SECTORS) {
        site_log_add(filter->relation->site, write->first, &request->slices);
    } else if (outcome == RT_OK || outcome == RT_MEDIUM || outcome == RT_NO_SPACE) {
        RT_REACHED("a write is logged by reading the disk back");
        log_from_disk(rt, filter, write, deadline);
    } else {
        site_log_drop(filter->relation->site, "the outcome of a write is unknown");
    }
}

/* Returns whether a failover is being cancelled. The disks are then a mixture of two states,
 * which a VM that was started meanwhile must not see. */
static bool is_undoing(const struct relation *relation)
{
    return relation->site != NULL && relation->site->state.in.work == SITE_CANCELLING;
}

/* Runs a request on a replicated disk. A write waits for older writes that overlap it, and is
 * logged before it completes (replica.h R1). */
static enum rt_error run_disk(struct rt *rt, struct place *place, struct rt_disk_request *request,
                              rt_time deadline)
{
    struct filter *filter = (struct filter *)place;
    struct relation *relation = filter->relation;

    if (request->op == RT_DISK_READ && is_undoing(relation) && !is_own(relation, request)) {
        return RT_DENIED;
    }
    if (request->op == RT_DISK_FLUSH && request->fua) { /* the hypervisor opens the disk */
        /* After a failure the guest's first write tries again. */
        (void)!admit_guest(relation, &(struct flight){0}, deadline);
    }
    if (request->op == RT_DISK_READ || request->op == RT_DISK_FLUSH ||
        request->op == RT_DISK_BLOCK_STATUS) {
        return run_below(rt, place, request, deadline);
    }

    if (!is_within(filter, request)) {
        return RT_INVALID;
    }
    uint64_t end_sector = request->sector + request->sectors;
    struct flight write = {
        .request = request,
        .first = filter->first_page + request->sector / BATCH_PAGE_SECTORS,
        .end = filter->first_page + (end_sector + BATCH_PAGE_SECTORS - 1) / BATCH_PAGE_SECTORS,
    };
    if (RT_PLANTED(replica_misses_last_sectors)) {
        write.end = filter->first_page + end_sector / BATCH_PAGE_SECTORS;
    }

    enum rt_error err =
        is_own(relation, request) ? admit_own(relation) : admit_guest(relation, &write, deadline);
    if (err != RT_OK) {
        return err;
    }

    RT_ASSERT(rt, relation->unlogged || (relation->site != NULL && relation->site->log.open));
    write.next = relation->writes;
    relation->writes = &write;
    while (overlaps_older(&write) && err == RT_OK) {
        err = rt_wait(rt, &relation->landed, deadline);
    }

    if (err == RT_OK) {
        err = run_below(rt, place, request, deadline);
        log_write(rt, filter, &write, err, deadline);
    }
    flight_end(relation, &relation->writes, &write);
    return err;
}

/* Runs a disk request of the VM of a test failover, ignoring the deadline. Returns INVALID if there
 * is no open site or the request is out of range. */
static enum rt_error run_test(struct rt *rt, struct place *place, struct rt_disk_request *request,
                              rt_time deadline)
{
    const struct filter *filter = (struct filter *)place;
    (void)rt, (void)deadline;
    if (filter->relation->site == NULL || !is_within(filter, request)) {
        return RT_INVALID;
    }
    struct site *site = site_ref(filter->relation->site);
    enum rt_error err = site_test_run(site, filter->first_page, request);
    site_unref(site);
    return err;
}

/* ---- the VM leaves ---- */

static enum rt_error settle(struct rt *rt, struct place *place, rt_time deadline)
{
    const struct filter *filter = (struct filter *)place;
    enum rt_error err = relation_leave(filter->relation, deadline);
    return err == RT_OK ? filter->below->kind->settle(rt, filter->below, deadline) : err;
}

/* Closes and frees the filter and closes the place below it. Also closes the VM's whole site on
 * this node. */
static void close_filter(struct rt *rt, struct place *place)
{
    struct filter *filter = (struct filter *)place;
    if (filter->relation->site != NULL) {
        site_close(filter->relation->site);
    }
    filter->relation->unlogged = false;
    filter->below->kind->close(rt, filter->below);
    rt_free(rt, filter);
}

/* ---- wrapping ---- */

/* Sets the filter's kind and page range for a volume. The kind stays NULL if the volume does not
 * concern replication. */
static void identify(struct filter *filter, const char *volume)
{
    static const struct place_kind disk_kind = {run_disk, settle, close_filter};
    static const struct place_kind test_kind = {run_test, settle, close_filter};
    static const struct place_kind journal_kind = {run_below, settle, close_filter};
    const struct replica_vm *vm = filter->relation->vm;
    for (uint32_t i = 0; i < vm->disk_count + vm->excluded_count; i++) {
        bool is_test = strcmp(volume, vm->disks[i].test_volume) == 0;
        filter->pages = vm->disks[i].pages;
        if (is_test || (i < vm->disk_count && strcmp(volume, vm->disks[i].volume) == 0)) {
            filter->place.kind = is_test ? &test_kind : &disk_kind;
            return;
        }
        filter->first_page += filter->pages;
    }
    filter->place.kind = strcmp(volume, vm->journal) == 0 ? &journal_kind : NULL;
}

enum rt_error site_filter_wrap(struct rt *rt, void *context, const struct storage_volume *volume,
                               rt_time deadline, struct place **place)
{
    struct filter found = {.below = *place, .relation = relation_find(context, volume->vm)};
    (void)deadline;
    if (found.relation != NULL) {
        identify(&found, volume->name);
    }
    if (found.place.kind == NULL) {
        return RT_OK;
    }
    struct filter *filter = rt_alloc(rt, sizeof *filter);
    if (filter == NULL) {
        return RT_NO_MEMORY;
    }
    *filter = found;
    *place = &filter->place;
    return RT_OK;
}

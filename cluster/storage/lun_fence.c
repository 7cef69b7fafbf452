/* cluster/storage/lun_fence.c - admits and fences members on all LUNs of a cluster. */
#include "cluster/storage/lun_fence.h"

#include "cluster/base/tasks.h"
#include "cluster/storage/lun_parts.h"
#include "cluster/storage/storage_parts.h"

#include <string.h>

#define RETRY_NS    INT64_C(100000000)
#define CATCH_UP_NS INT64_C(10000000000)

struct lun *storage_lun_named(struct storage_service *service, const char *name)
{
    for (uint32_t i = 0; i < service->settings.lun_count; i++) {
        if (strcmp(service->settings.luns[i].name, name) == 0) {
            return storage_lun(service->rt, &service->sources[i]);
        }
    }
    return NULL;
}

bool storage_is_path_down(const struct storage_service *service, const char *name, uint32_t path)
{
    for (uint32_t i = 0; i < service->settings.lun_count; i++) {
        const struct lun *lun = service->sources[i].lun;
        if (lun != NULL && lun->disk != NULL && strcmp(lun->settings->name, name) == 0) {
            struct iscsi_path_info info;
            iscsi_disk_path(service->rt, lun->disk, path, &info);
            return !info.works && info.access <= SCSI_ACTIVE_NON_OPTIMIZED;
        }
    }
    return false;
}

void fence_set_authority(struct storage_service *service, const struct fence_authority *authority)
{
    service->host.authority = *authority;
}

void fence_spare_vm(struct storage_service *service, const char *vm)
{
    storage_find_vm(service, vm)->is_spared = true;
}

void fence_admit(struct storage_service *service, struct fence_identity self)
{
    struct rt *rt = service->rt;
    RT_ASSERT(rt, service->host.authority.confirm != NULL);
    RT_ASSERT(rt, self.incarnation != 0 && self.incarnation >> FENCE_INCARNATION_BITS == 0);
    RT_ASSERT(rt, self.member < MEMBERS_MAX); /* F1 */

    service->host.fenced = 0;
    if (self.incarnation == service->host.self.incarnation) {
        return;
    }

    bool is_first = service->host.self.incarnation == 0;
    service->host.self = self;
    for (uint32_t i = 0; i < service->settings.volume_count && !is_first; i++) {
        const struct volume *volume = &service->volumes[i];
        if (volume->source->is_clustered && !volume->vm->is_spared &&
            (volume->users > 0 || volume->place != NULL)) {
            vm_abandon(volume->vm);
        }
    }
    for (uint32_t i = 0; i < service->settings.holder_count && !is_first; i++) {
        struct source *source = &service->sources[service->settings.lun_count + i];
        source->generation += source->is_clustered;
    }

    for (uint32_t i = 0; i < service->settings.lun_count; i++) {
        /* The node logs in now, so that a later fence does not wait for that. */
        struct lun *lun =
            service->settings.luns[i].clustered ? storage_lun(rt, &service->sources[i]) : NULL;
        if (lun != NULL && !is_first) {
            service->sources[i].generation++;
        }
        if (lun != NULL) {
            lun_readmit(rt, lun);
        }
    }
}

enum rt_error fence_member(struct storage_service *service, const char *name,
                           struct fence_identity victim, rt_time deadline)
{
    struct rt *rt = service->rt;
    struct lun *lun = storage_lun_named(service, name);
    /* Wait for a first login, but not for paths that have failed since. */
    if (lun == NULL ||
        (lun->disk != NULL && lun_await_reachable(rt, lun, true, rt_now(rt)) != RT_OK)) {
        return RT_UNREACHABLE;
    }
    for (;;) {
        enum rt_error err = lun_preempt(rt, lun, fence_key(victim, FENCE_COUNT_MAX), deadline);
        if (err == RT_OK || err == RT_DENIED || err == RT_CANCELLED) {
            return err;
        }
        if (deadline - rt_now(rt) <= RETRY_NS) {
            return RT_UNREACHABLE;
        }
        err = rt_sleep_until(rt, rt_now(rt) + RETRY_NS);
        if (err != RT_OK) {
            return err;
        }
    }
}

/* ---- LUNs that were out of reach ---- */

void fence_set_unfenced(struct storage_service *service, member_set members)
{
    service->host.unfenced = members;
}

static bool is_behind_any(const struct lun *lun)
{
    uint32_t member = 0;
    while (member < MEMBERS_MAX && !lun_is_behind(lun, member)) {
        member++;
    }
    return member < MEMBERS_MAX;
}

RT_BLOCKS static void catch_up(struct rt *rt, void *context)
{
    struct lun *lun = context;
    (void)!lun_catch_up(rt, lun, rt_now(rt) + CATCH_UP_NS);
    lun->catching_up = false;
}

void fence_catch_up(struct storage_service *service)
{
    for (uint32_t i = 0; i < service->settings.lun_count; i++) {
        struct lun *lun = service->settings.luns[i].clustered
                              ? storage_lun(service->rt, &service->sources[i])
                              : NULL;
        if (lun != NULL && !lun->catching_up && is_behind_any(lun)) {
            lun->catching_up = spawn_detached(service->rt, "lun-fence", catch_up, lun);
        }
    }
}

bool fence_has_caught_up(struct storage_service *service, const char *name, uint32_t member)
{
    const struct lun *lun = storage_lun_named(service, name);
    return lun != NULL && !lun_is_behind(lun, member);
}

const char *fence_missing_under(struct storage_service *service, const char *vm, uint32_t member)
{
    if ((service->host.unfenced >> member & 1) == 0) {
        return NULL;
    }
    for (uint32_t i = 0; i < service->settings.volume_count; i++) {
        const struct volume *volume = &service->volumes[i];
        const struct lun *lun = volume->source->lun;
        if (lun != NULL && lun->settings->clustered && lun_is_behind(lun, member) &&
            strcmp(volume->settings->vm, vm) == 0) {
            return lun->settings->name;
        }
    }
    return NULL;
}

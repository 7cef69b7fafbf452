/* cluster/storage/storage_defence.c - defends each LUN for as long as a VM of this node needs it. */
#include "cluster/storage/storage_parts.h"

#include "cluster/base/tasks.h"

struct defence {
    struct storage_service *service;
    const struct source *source;
};

/* Also for a VM that is off. Its area for a saved state may stay behind when the last disk is
 * detached, and does not count. */
static bool needs_its_lun(const struct volume *volume)
{
    bool is_at_home = volume->is_at_home && volume->lodging != LODGING_GONE;
    return (is_at_home || volume_is_here(volume)) &&
           volume != storage_saved_volume(volume->service, volume->settings->vm);
}

bool storage_is_needed(const struct storage_service *service, const struct source *source)
{
    for (uint32_t i = 0; i < service->settings.volume_count; i++) {
        if (service->volumes[i].source == source && needs_its_lun(&service->volumes[i])) {
            return true;
        }
    }
    return false;
}

static bool is_claimed(const struct storage_service *service, const struct source *source)
{
    for (uint32_t i = 0; i < service->settings.volume_count; i++) {
        if (service->volumes[i].claimed == source) {
            return true;
        }
    }
    return false;
}

RT_BLOCKS static void defend(struct rt *rt, void *context)
{
    const struct defence *defence = context;
    const struct source *source = defence->source;
    while (rt_sleep_until(rt, rt_now(rt) + LUN_DEFENCE_NS) == RT_OK) {
        bool is_in_use = storage_is_needed(defence->service, source);
        if (source->lun != NULL && (is_in_use || is_claimed(defence->service, source))) {
            lun_defend(rt, source->lun, is_in_use, RT_FOREVER);
        }
    }
}

bool storage_start_defence(struct storage_service *service)
{
    for (uint32_t i = 0; i < service->settings.lun_count; i++) {
        const struct source *source = &service->sources[i];
        if (!source->settings->has_permits || source->settings->shared) {
            continue;
        }
        struct defence *defence = rt_alloc(service->rt, sizeof *defence);
        if (defence == NULL) {
            return false;
        }
        *defence = (struct defence){service, source};
        if (!spawn_detached(service->rt, "lun-defence", defend, defence)) {
            return false;
        }
    }
    return true;
}

/* cluster/storage/storage_starts.c - asks each kind of storage whether it answers this node. */
#include "cluster/storage/storage_starts.h"

#include "cluster/storage/lun_member.h"
#include "cluster/storage/storage_parts.h"

#include <string.h>

/* How long one attempt waits for a session or a volume. It is short, so that the caller soon
 * notices an order to stop. */
#define ATTEMPT_NS RT_S

RT_BLOCKS static enum storage_answer check_files(const struct storage_service *service,
                                                 const struct storage_volume *volume,
                                                 rt_time deadline)
{
    const struct place_opener *files = service->openers[volume->kind];
    if (files == NULL) {
        return STORAGE_MISSING;
    }
    if (files->ask_server != NULL) {
        const enum rt_error err = files->ask_server(files->context, volume, deadline);
        return err == RT_OK ? STORAGE_ANSWERS : STORAGE_NO_SERVER;
    }

    deadline = min_i64(deadline, rt_now(service->rt) + ATTEMPT_NS);
    return files->reach(files->context, volume, deadline) == RT_OK ? STORAGE_ANSWERS
                                                                   : STORAGE_BLOCKS;
}

RT_BLOCKS static enum storage_answer check_lun(struct rt *rt, struct source *source)
{
    struct lun *lun = storage_lun(rt, source);
    const bool has_session =
        lun != NULL && lun_await_reachable(rt, lun, true, rt_now(rt) + ATTEMPT_NS) == RT_OK;
    return has_session ? STORAGE_ANSWERS : STORAGE_NO_SERVER;
}

/* Reads a sector of a local disk. If that fails, a flush tells a bad sector from a dead disk. */
RT_BLOCKS static enum storage_answer check_local_disk(struct rt *rt, struct source *source,
                                                      rt_time deadline)
{
    if (storage_open_disk(rt, source) != RT_OK) {
        return STORAGE_BLOCKS;
    }

    struct rt_disk_request read = {.op = RT_DISK_READ, .sectors = 1};
    enum rt_error err = source->medium.run(rt, source->medium.context, &read, deadline);
    rt_release_all(rt, &read.slices);
    if (err == RT_MEDIUM) {
        struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
        err = source->medium.run(rt, source->medium.context, &flush, deadline);
    }

    if (err == RT_OK) {
        return STORAGE_ANSWERS;
    }
    return err == RT_MEDIUM ? STORAGE_MISSING : STORAGE_BLOCKS;
}

enum storage_answer storage_check_disk(struct storage_service *service, const char *disk,
                                       bool checks_local_disks)
{
    const struct volume *volume = service != NULL ? storage_find_volume(service, disk) : NULL;
    if (volume == NULL) {
        return STORAGE_MISSING;
    }

    const struct storage_traits traits = traits_of(volume);
    const rt_time deadline = rt_now(service->rt) + STORAGE_ANSWER_NS;
    if (traits.holds_files) {
        return check_files(service, volume->settings, deadline);
    }
    if (traits.is_remote) {
        return check_lun(service->rt, volume->source);
    }
    if (traits.has_blocks && checks_local_disks) {
        return check_local_disk(service->rt, volume->source, deadline);
    }
    return STORAGE_ANSWERS;
}

enum storage_answer storage_check_medium(struct storage_service *service, enum storage_kind kind,
                                         const char *medium, rt_time deadline)
{
    if (service == NULL) {
        return STORAGE_MISSING;
    }
    const struct storage_settings *settings = &service->settings;
    for (uint32_t source = 0; source < settings->lun_count + settings->holder_count; source++) {
        if (strcmp(storage_source_name(settings, source), medium) == 0) {
            const struct storage_volume place = {.kind = kind, .source = source};
            return check_files(service, &place, deadline);
        }
    }
    return STORAGE_MISSING;
}

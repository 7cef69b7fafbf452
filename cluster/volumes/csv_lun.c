/* cluster/volumes/csv_lun.c - a LUN as the medium of a volume. Its context is the volume. */
#include "cluster/volumes/csv_parts.h"

static uint64_t key_of(void *context)
{
    const struct csv_volume *volume = context;
    return volume->lun != NULL ? lun_key(volume->lun) : 0;
}

RT_BLOCKS static enum rt_error get_key(void *context, rt_time deadline)
{
    struct csv_volume *volume = context;
    return lun_register(volume->rt, volume->lun, deadline);
}

RT_BLOCKS static enum rt_error run(void *volume, uint64_t key, struct rt_disk_request *request)
{
    return csv_send_direct(volume, key, request);
}

static void info(void *context, struct rt_disk_info *out)
{
    const struct csv_volume *volume = context;
    lun_info(volume->rt, volume->lun, out);
}

RT_BLOCKS static enum rt_error preempt(void *context, uint64_t key, rt_time deadline)
{
    struct csv_volume *volume = context;
    return lun_preempt(volume->rt, volume->lun, key, deadline);
}

RT_BLOCKS static void check_key(void *context, rt_time deadline)
{
    struct csv_volume *volume = context;
    lun_check_key(volume->rt, volume->lun, deadline);
}

const struct csv_medium_kind csv_lun_medium = {.key = key_of,
                                               .get_key = get_key,
                                               .run = run,
                                               .info = info,
                                               .preempt = preempt,
                                               .check_key = check_key};

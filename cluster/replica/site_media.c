/* cluster/replica/site_media.c - a first copy on a disk that is carried to the replica.
 *
 * The disk is a spool with one file, and its state is a label. An import leaves the replica where
 * the same transfer over the line would have, so the log follows as usual. If the log was lost
 * meanwhile, or the disk is damaged, the sender compares the disks and sends what is lacking. */
#include "cluster/replica/site.h"

#include <string.h>

struct media {
    struct site *site;
    struct spool spool;
    struct spool_file file;
    struct batch batch;
    uint8_t label[SPOOL_STATE_BYTES];
};

static enum rt_error run_on_media(void *context, struct rt_disk_request *request)
{
    struct site *site = context;
    return site_run(site, site->vm->first.media, request);
}

/* Opens the spool on the carried disk, and calls `use` with the result of spool_open. */
RT_BLOCKS static enum rt_error with_media(struct site *site,
                                          enum rt_error (*use)(struct media *, enum rt_error))
{
    struct media *media = rt_alloc(site->rt, sizeof *media);
    if (media == NULL) {
        return RT_NO_MEMORY;
    }
    media->site = site;
    media->spool.rt = site->rt;
    media->spool.run = run_on_media;
    media->spool.context = site;
    media->spool.pages = site->vm->first.media_pages;
    enum rt_error err = use(media, spool_open(&media->spool, media->label));
    batch_clear(site->rt, &media->batch);
    rt_free(site->rt, media);
    return err;
}

/* ---- export ---- */

RT_BLOCKS static enum rt_error write_label(struct media *media)
{
    const struct site *site = media->site;
    struct encoder out = {.bytes = media->label, .capacity = sizeof media->label};
    encode_string(&out, site->vm->name);
    encode_u32(&out, site->relation->digest);
    encode_u64(&out, site->state.out.transfer);
    encode_u32(&out, media->file.serial);
    encode_u64(&out, media->file.pages);
    return spool_commit(&media->spool, media->label);
}

/* Copies the VM's disks to the transport disk, labels it, and commits that the export is done.
 * `opened` is the result of opening its spool. */
RT_BLOCKS static enum rt_error export_to(struct media *media, enum rt_error opened)
{
    struct site *site = media->site;
    struct site_scan scan = {.end = site->relation->pages};
    enum rt_error err = opened == RT_NOT_FOUND || opened == RT_INVALID ? RT_OK : opened;
    site_step(site, "export");
    /* An existing label means that an export finished before a restart. That export is reused. */
    while (opened != RT_OK && scan.at < scan.end && err == RT_OK) {
        err = site_scan(site, &scan, &media->batch);
        if (err == RT_OK && media->batch.count > 0) {
            rt_copy_begin(site->rt);
            err = spool_append(&media->spool, &media->file, &media->batch);
            rt_copy_end(site->rt);
        }
    }
    err = opened != RT_OK && err == RT_OK ? write_label(media) : err;
    if (err == RT_OK) {
        site_say(
            site, REPLICA_EXPORTED, "",
            RECORD_VALUES(replica_exported, .bytes = (int64_t)(media->file.pages * RT_PAGE_BYTES)));
        site->state.out.exported = true;
        site_commit(site);
    }
    return err;
}

enum rt_error site_export(struct site *site)
{
    return with_media(site, export_to);
}

/* ---- import ---- */

bool site_awaits_media(const struct site *site)
{
    return site->vm->site == 1 && site->vm->first.seed == REPLICA_BY_MEDIA &&
           !site->state.in.imported;
}

/* Decodes `media->label` into `transfer` and `media->file`. Returns whether it is valid and matches
 * this VM and its disks. */
static bool read_label(struct media *media, uint64_t *transfer)
{
    struct decoder in = {.bytes = media->label, .length = sizeof media->label};
    char vm[REPLICA_NAME_BYTES];
    decode_string(&in, vm, sizeof vm);
    uint32_t digest = decode_u32(&in);
    *transfer = decode_u64(&in);
    media->file.serial = decode_u32(&in);
    media->file.pages = decode_u64(&in);
    return !in.failed && strcmp(vm, media->site->vm->name) == 0 &&
           digest == media->site->relation->digest;
}

/* Copies the transport disk to the replica's disks; `err` is the result of opening it, and
 * NOT_FOUND is returned at once. Any other failure still ends the import with RT_OK, and leaves the
 * rest to the network. */
RT_BLOCKS static enum rt_error import_from(struct media *media, enum rt_error err)
{
    struct site *site = media->site;
    struct site_receiving *in = &site->state.in;
    uint64_t transfer = 0;
    if (err == RT_NOT_FOUND) {
        return err;
    }
    site_step(site, REPLICA_STEP_IMPORT);
    err = err == RT_OK && !read_label(media, &transfer) ? RT_INVALID : err;
    for (uint64_t at = 0; at < media->file.pages && err == RT_OK;) {
        rt_copy_begin(site->rt);
        err = spool_read_next(&media->spool, media->file, &at, &media->batch);
        err = err == RT_OK ? site_write(site, &media->batch) : err;
        rt_copy_end(site->rt);
    }
    err = err == RT_OK ? site_flush(site) : err;
    if (err == RT_OK) {
        site_step(site, "imported");
        in->open = in->is_copy = true;
        in->transfer = transfer;
        in->position = site->position = site->relation->pages;
    } else {
        site_complain(site, "the import failed, so the rest comes over the line", err);
    }
    in->imported = true;
    site_commit(site);
    return RT_OK;
}

enum rt_error site_import(struct site *site)
{
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    return with_media(site, import_from);
}

/* cluster/volumes/csv_changes.c - a sparse table of stamps, and its report to the coordinator. */
#include "cluster/volumes/csv_changes.h"

#include "cluster/base/requests.h"
#include "cluster/volumes/csv_parts.h"

#define LEAF_CHUNKS  2048U
#define REPORT_WORDS 16384U /* The longest list in one message. */

/* Returns the stamp for a backup's serial; 0 is left for chunks that were never written. The last
 * stamp stands for all later serials, which only makes backups larger. */
static uint16_t stamp_of(uint64_t serial)
{
    return (uint16_t)(csv_min(serial, UINT16_MAX - 1) + 1);
}

/* Returns a leaf, which is created if necessary, or NULL if memory runs out. */
static uint16_t *get_leaf(struct rt *rt, struct csv_changes *changes, uint64_t index)
{
    if (index >= changes->leaf_count) {
        const uint64_t count = 2 * (index + 1);
        uint16_t **leaves = (uint16_t **)rt_alloc(rt, count * sizeof *leaves);
        if (leaves == NULL) {
            return NULL;
        }
        for (uint64_t i = 0; i < changes->leaf_count; i++) {
            leaves[i] = changes->leaves[i];
        }
        rt_free(rt, (void *)changes->leaves);
        changes->leaves = leaves;
        changes->leaf_count = count;
    }
    if (changes->leaves[index] == NULL) {
        changes->leaves[index] = rt_alloc(rt, LEAF_CHUNKS * sizeof(uint16_t));
    }
    return changes->leaves[index];
}

void csv_changes_note(struct csv_volume *volume, const struct rt_disk_request *request)
{
    struct csv_changes *changes = &volume->written;
    if (!volume->settings->tracks_changes || !request_changes_blocks(request)) {
        return;
    }
    struct rt_disk_info medium;
    volume->kind->info(volume->medium, &medium);
    const uint64_t end = request->sector + request->sectors;
    const uint16_t stamp = stamp_of(volume->role.backup_serial);
    changes->latest = stamp > changes->latest ? stamp : changes->latest;
    if (end > medium.sectors) { /* A wrong request must not make the table huge. */
        changes->lost = changes->latest;
        return;
    }
    for (uint64_t chunk = request->sector / CSV_CHUNK_SECTORS; chunk * CSV_CHUNK_SECTORS < end;
         chunk++) {
        uint16_t *leaf = get_leaf(volume->rt, changes, chunk / LEAF_CHUNKS);
        if (leaf == NULL) {
            changes->lost = changes->latest;
            return;
        }
        leaf[chunk % LEAF_CHUNKS] = changes->latest;
    }
}

bool csv_changes_next(const struct csv_volume *volume, uint64_t serial, struct csv_chunks *run)
{
    const struct csv_changes *changes = &volume->written;
    *run = (struct csv_chunks){run->first + run->count, 0};
    for (uint64_t at = run->first; at / LEAF_CHUNKS < changes->leaf_count;
         at = run->first + run->count) {
        const uint16_t *leaf = changes->leaves[at / LEAF_CHUNKS];
        if (leaf != NULL && leaf[at % LEAF_CHUNKS] >= stamp_of(serial)) {
            run->count++;
        } else if (run->count > 0) {
            break;
        } else {
            run->first += leaf != NULL ? 1 : LEAF_CHUNKS - (at % LEAF_CHUNKS);
        }
    }
    return run->count > 0;
}

uint64_t csv_changes_known_from(const struct csv_volume *volume, uint64_t serial)
{
    return volume->written.lost < stamp_of(serial) ? volume->service->first_incarnation
                                                   : UINT64_MAX;
}

/* Sends one CSV_CHANGES, and gets the serial of the backup's base. Returns whether that worked. */
RT_BLOCKS static bool send_changes(struct csv_hold *hold, struct csv_message *request,
                                   uint64_t *base)
{
    struct csv_message reply;
    const enum rt_error err = csv_call(hold, request, &reply);
    *base = reply.bytes;
    csv_message_release(hold->volume->rt, &reply);
    return err == RT_OK;
}

void csv_changes_report(struct csv_hold *hold, uint64_t serial)
{
    const struct csv_volume *volume = hold->volume;
    struct csv_message request = {.op = CSV_CHANGES, .serial = serial};
    struct csv_chunks run = {0};
    uint64_t base = 0;
    /* The coordinator writes until the snapshot, and reads its own stamps then. */
    if (!volume->settings->tracks_changes || volume->mounted != NULL ||
        !send_changes(hold, &request, &base)) {
        return;
    }
    request.list = rt_alloc(volume->rt, REPORT_WORDS * sizeof *request.list);
    for (bool goes_on = request.list != NULL; goes_on;) {
        request.list_count = 0;
        while (request.list_count < REPORT_WORDS && csv_changes_next(volume, base, &run)) {
            request.list[request.list_count++] = run.first;
            request.list[request.list_count++] = run.count;
        }
        request.incarnation = run.count == 0 ? csv_changes_known_from(volume, base) : 0;
        goes_on = send_changes(hold, &request, &base) && run.count > 0;
    }
    rt_free(volume->rt, request.list);
}

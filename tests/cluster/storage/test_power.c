/* tests/cluster/storage/test_power.c - tests documents, VHDs in areas and the list of unflushed
 * writes, with a power failure after each write. */
#include "cluster/storage/folder.h"
#include "cluster/storage/storage_vhd.h"
#include "cluster/storage/unflushed.h"
#include "san/scsi/scsi_device.h"
#include "san/vhd/vhd_format.h"
#include "tests/lib/ext4/volume.h"

#include <string.h>

TestSuite(power, .init = set_up, .fini = tear_down);

/* The number of random subsets of the cached writes tried at each power failure. */
#define SUBSETS 8U

static uint32_t volatile_writes(const struct volume *volume)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < volume->cached_count; i++) {
        count += !volume->cached[i].durable;
    }
    return count;
}

static void ignore(void *context)
{
    (void)context;
}

/* ---- documents (folder.h F3) ---- */

#define DOCUMENT_BYTES 2000U

struct documents {
    struct volume volume;
    /* The range of versions that a read may find. A document is filled with its version. */
    uint8_t oldest, newest;
};

/* Reads the document and checks that it is not torn. Returns its version, or 0 if there is no
 * document. */
static uint8_t read_document(struct volume *volume)
{
    static struct folder_document document;
    struct folder *folder = folder_on_medium(&test_node.rt, &volume->medium, false, "db");
    OK(folder_read_document(&test_node.rt, folder, "manifest", &document, RT_FOREVER));
    folder->kind->close(folder);
    CHECK(document.length == 0 ||
          memcmp(document.bytes, document.bytes + 1, DOCUMENT_BYTES - 1) == 0);
    return document.length > 0 ? document.bytes[0] : 0;
}

/* Checks that a power failure at this moment leaves a version from `oldest` to `newest`. */
static void find_old_or_new(void *context)
{
    const struct documents *all = context;
    for (uint32_t i = 0; i < SUBSETS; i++) {
        struct volume crashed;
        volume_lose_power(&all->volume, 512, &crashed);
        uint8_t found = read_document(&crashed);
        REQUIRE(found >= all->oldest && found <= all->newest, "document %u", found);
        volume_close(&crashed);
    }
}

static void write_document(struct documents *all, struct folder *folder)
{
    static struct folder_document document;
    OK(folder_read_document(&test_node.rt, folder, "manifest", &document, RT_FOREVER));
    document.length = DOCUMENT_BYTES;
    memset(document.bytes, ++all->newest, DOCUMENT_BYTES);
    OK(folder_write_document(&test_node.rt, folder, "manifest", &document, RT_FOREVER));
}

Test(power, a_document_is_old_or_new_and_stays_once_it_was_read)
{
    static struct documents all;
    volume_init(&all.volume, 16 * MIB);
    struct folder *folder = folder_on_medium(&test_node.rt, &all.volume.medium, false, "db");
    write_document(&all, folder);
    all.oldest = all.newest;
    volume_watch(&all.volume, find_old_or_new, &all);
    write_document(&all, folder);
    all.oldest = all.newest;
    find_old_or_new(&all);

    /* The writer crashes, and the next node finds its writes in the cache. */
    write_document(&all, folder);
    all.volume.cached[all.volume.cached_count - 1].durable = false;
    all.volume.cached[all.volume.cached_count - 2].durable = false;
    static struct folder_document seen;
    OK(folder_read_document(&test_node.rt, folder, "manifest", &seen, RT_FOREVER));
    all.oldest = seen.bytes[0];
    find_old_or_new(&all);
    folder->kind->close(folder);
    volume_close(&all.volume);
}

/* Checks that all data writes before the latest write are durable. An array can lose its cache
 * without the next flush reporting the loss. */
static void find_nothing_volatile(void *context)
{
    const struct volume *volume = context;
    for (uint32_t i = 0; i + 1 < volume->cached_count; i++) {
        CHECK(volume->cached[i].durable || volume->cached[i].bytes == NULL);
    }
}

Test(power, the_metadata_of_a_remote_folder_passes_the_cache)
{
    static struct documents all;
    volume_init(&all.volume, 16 * MIB);
    volume_watch(&all.volume, find_nothing_volatile, &all.volume);
    struct folder *folder = folder_on_medium(&test_node.rt, &all.volume.medium, true, "db");
    write_document(&all, folder);
    folder->kind->close(folder);
    volume_close(&all.volume);
}

/* ---- a VHD in an area (storage_vhd.h D2, D4) ---- */

#define BLOCKS        3U
#define BLOCK_SECTORS ((uint64_t)VHD_BLOCK_BYTES / 512)
#define MARKED_SECTOR 64U

static struct storage_vhd *open_vhd(struct volume *volume)
{
    const struct storage_vhd_shape shape = {.kind = VHD_DYNAMIC,
                                            .bytes = BLOCKS * BLOCK_SECTORS * 512};
    struct storage_vhd *vhd = NULL;
    OK(storage_vhd_open(&test_node.rt, &volume->medium, false, shape, RT_FOREVER, &vhd));
    return vhd;
}

static void write_sector(struct storage_vhd *vhd, uint64_t sector)
{
    static const uint8_t data[512] = {1};
    struct rt_slice slice = {.bytes = data, .length = sizeof data};
    struct rt_disk_request write = {
        .op = RT_DISK_WRITE, .sector = sector, .sectors = 1, .slices = {&slice, 1, 1}};
    OK(storage_vhd_run(&test_node.rt, vhd, &write, RT_FOREVER));
}

/* Simulates power failures, and checks after each that every block can be allocated and that
 * none exposes the data of a block lost in a crash. */
static void find_no_old_data(void *context)
{
    for (uint32_t i = 0; i < SUBSETS; i++) {
        struct volume crashed;
        volume_lose_power(context, 512, &crashed);
        struct storage_vhd *vhd = open_vhd(&crashed);
        for (uint64_t block = 0; block < BLOCKS; block++) {
            uint8_t first = 0;
            struct rt_disk_request read = {
                .op = RT_DISK_READ, .sector = block * BLOCK_SECTORS + MARKED_SECTOR, .sectors = 1};
            write_sector(vhd, block * BLOCK_SECTORS);
            OK(storage_vhd_run(&test_node.rt, vhd, &read, RT_FOREVER));
            scsi_slices_bytes(&test_node.rt, &read.slices, 0, 1, &first);
            rt_release_all(&test_node.rt, &read.slices);
            CHECK(first == 0);
        }
        storage_vhd_close(&test_node.rt, vhd);
        volume_close(&crashed);
    }
}

Test(power, the_room_of_lost_blocks_comes_back_empty)
{
    struct volume volume;
    volume_init(&volume, 16 * MIB);
    struct storage_vhd *vhd = open_vhd(&volume);
    for (uint64_t block = 0; block < BLOCKS; block++) {
        write_sector(vhd, block * BLOCK_SECTORS + MARKED_SECTOR);
    }
    storage_vhd_close(&test_node.rt, vhd); /* The stored block table lists none of these blocks. */
    volume_watch(&volume, find_no_old_data, &volume);
    vhd = open_vhd(&volume);
    write_sector(vhd, 0);
    OK(storage_vhd_settle(&test_node.rt, vhd, RT_FOREVER));
    storage_vhd_close(&test_node.rt, vhd);
    volume_close(&volume);
}

Test(power, a_new_vhd_is_durable)
{
    struct volume volume;
    volume_init(&volume, 16 * MIB);
    volume_watch(&volume, ignore, NULL);
    storage_vhd_close(&test_node.rt, open_vhd(&volume));
    CHECK(volume.writes > 0 && volatile_writes(&volume) == 0);
    volume_close(&volume);
}

/* ---- the list of unflushed writes ---- */

static uint64_t never_changes(void *context)
{
    (void)context;
    return 0;
}

/* A request that failed for lack of space is sent again as it is, so its FUA flag must be
 * preserved. */
Test(power, kept_writes_are_settled_and_a_request_keeps_its_fua)
{
    struct rt *rt = &test_node.rt;
    struct volume volume;
    struct unflushed list = {0};
    volume_init(&volume, MIB);
    volume_watch(&volume, ignore, NULL);
    const struct unflushed_medium medium = {volume.medium.run, never_changes, &volume};
    struct rt_slice zeroes = {.length = RT_PAGE_BYTES};
    struct rt_disk_request write = {.op = RT_DISK_WRITE,
                                    .fua = true,
                                    .sectors = RT_PAGE_BYTES / 512,
                                    .slices = {&zeroes, 1, 1}};
    OK(unflushed_run(rt, &list, &medium, &write, RT_FOREVER));
    CHECK(write.fua && volatile_writes(&volume) == 0);
    write.fua = false;
    OK(unflushed_run(rt, &list, &medium, &write, RT_FOREVER));
    CHECK(volatile_writes(&volume) == 1);
    OK(unflushed_settle(rt, &list, &medium, RT_FOREVER));
    CHECK(volatile_writes(&volume) == 0);
    unflushed_close(rt, &list);
    volume_close(&volume);
}

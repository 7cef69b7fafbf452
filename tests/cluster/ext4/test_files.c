/* tests/cluster/ext4/test_files.c - tests formatting, files and growth against the model, at
 * their limits, and for their I/O cost. */
#include "tests/cluster/ext4/model.h"

#include "cluster/ext4/ext4_hints.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

TestSuite(files, .init = set_up, .fini = tear_down);

static struct ext4_info info_of(const struct volume *volume)
{
    struct ext4_info info;
    ext4_info(volume->fs, &info);
    return info;
}

static void take_random_steps(struct volume *volume, uint32_t count)
{
    static struct model model;
    model = (struct model){0};
    for (uint32_t i = 1; i <= count; i++) {
        struct step step = step_draw(&model);
        REQUIRE(step_in_model(&model, &step) == step_on_volume(volume, &step), "step %u", i);
        step_write(&model, volume, &step);
        const char *difference = i % 20 == 0 ? model_difference(&model, volume) : NULL;
        REQUIRE(difference == NULL, "step %u: %s", i, difference);
    }
}

Test(files, random_steps_agree_with_the_model_on_a_disk_that_was_used)
{
    static const struct {
        uint32_t block_bytes, sector_bytes;
        bool thin;
    } rows[] = {{1024, 512, false}, {4096, 512, true}, {4096, 4096, false}};
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct volume volume;
        name_case("row %zu", i);
        volume_init(&volume, 12 * MIB);
        extent_map_set(&volume.disk.pages, (struct extent){.count = 12 * MIB / PAGE_BYTES,
                                                           .shape = EXTENT_RUN,
                                                           .page = page_pattern(PAGE_RANDOM, 1)});
        volume.medium.block_bytes = rows[i].sector_bytes;
        volume.medium.thin = rows[i].thin;
        volume_format(&volume, rows[i].block_bytes);
        take_random_steps(&volume, is_long_run() ? 40000 : 2000);
        volume_judge(&volume);
        volume_close(&volume);
    }
}

/* Grows the file system to `bytes`, fills most of it, and checks it with e2fsck. Also checks
 * that the first backup superblock describes the same block groups. */
static void grow_and_fill(struct volume *volume, uint64_t bytes)
{
    char path[32];
    uint32_t block_bytes = info_of(volume).block_bytes;
    OK(step_on_volume(volume, &(struct step){.kind = GROW, .bytes = bytes}));
    CHECK(info_of(volume).bytes + 4 * MIB > bytes);
    snprintf(path, sizeof path, "/up-to-%" PRIu64, bytes);
    file_create(volume, path, info_of(volume).free_bytes / 10 * 9);
    volume_judge(volume);
    if (info_of(volume).bytes > (8 * (uint64_t)block_bytes + 1) * block_bytes) {
        shell("dumpe2fs -g img >a; dumpe2fs -g -o superblock=%u -o blocksize=%u img >b; cmp a b",
              8 * block_bytes + (block_bytes == 1024), block_bytes);
    }
    volume_mount(volume);
}

Test(files, our_file_systems_grow_from_any_size_to_any)
{
    static const struct {
        uint32_t block_bytes;
        uint64_t bytes[4];
    } rows[] = {
        {1024, {2 * MIB, 8 * MIB + 2 * KIB, 128 * MIB + KIB, 137 * MIB}},
        {1024, {128 * MIB + 9 * KIB, 129 * MIB, 255 * MIB, 3 * GIB + 512}},
        {4096, {8 * MIB, 9 * MIB, 8 * GIB, 17 * GIB}},
        {4096, {128 * MIB + 4 * KIB, 129 * MIB, GIB, 9 * GIB}},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct volume volume;
        volume_init(&volume, rows[i].bytes[3]);
        volume.medium.info.sectors = rows[i].bytes[0] / 512;
        volume_format(&volume, rows[i].block_bytes);
        for (size_t k = 0; k < 4; k++) {
            name_case("row %zu, size %zu", i, k);
            grow_and_fill(&volume, rows[i].bytes[k]);
        }
        CHECK(ext4_grow(volume.fs, 100, RT_FOREVER) == RT_INVALID);
        CHECK(ext4_grow(volume.fs, UINT64_MAX, RT_FOREVER) == RT_INVALID);
        volume_close(&volume);
    }
}

Test(files, images_from_mke2fs_change_and_grow)
{
    static const char *const options[] = {"",
                                          "-b 4096",
                                          "-b 2048",
                                          "-O metadata_csum_seed,orphan_file",
                                          "-O ^64bit",
                                          "-O ^flex_bg",
                                          "-I 128",
                                          "-I 1024",
                                          "-O meta_bg,^resize_inode",
                                          "-O ^dir_index,^ext_attr,^dir_nlink,^extra_isize"};
    for (size_t i = 0; i < COUNT(options); i++) {
        struct volume volume;
        name_case("mke2fs %s", options[i]);
        mke2fs(options[i], "33M");
        shell("truncate -s 700M img");
        volume_load(&volume);
        volume_mount(&volume);
        take_random_steps(&volume, 200);
        grow_and_fill(&volume, 39 * MIB);
        grow_and_fill(&volume, 700 * MIB);
        volume_close(&volume);
    }
}

Test(files, extent_trees_become_deep_and_flat_again)
{
    struct volume volume;
    static uint8_t bytes[1600 * KIB], seen[sizeof bytes];
    volume_init(&volume, 8 * MIB);
    volume_format(&volume, 1024);
    uint32_t a = file_create(&volume, "/a", 0), b = file_create(&volume, "/b", 0);
    uint64_t free_bytes = info_of(&volume).free_bytes;
    for (uint64_t size = 4 * KIB; size <= sizeof bytes; size += 4 * KIB) {
        OK(ext4_allocate(volume.fs, a, size, RT_FOREVER));
        OK(ext4_allocate(volume.fs, b, size, RT_FOREVER));
        memcpy(bytes + size - sizeof size, &size, sizeof size);
    }
    file_write(&volume, a, bytes, sizeof bytes);
    volume_judge(&volume);
    CHECK(strstr(debugfs("ex a"), " 2/ 2 ") != NULL);
    volume_mount(&volume);
    for (uint64_t size = sizeof bytes; size > 0; size /= 2) {
        OK(ext4_truncate(volume.fs, a, size, RT_FOREVER));
        file_read(&volume, a, seen, size);
        CHECK(memcmp(seen, bytes, size) == 0);
    }
    OK(ext4_truncate(volume.fs, a, 0, RT_FOREVER));
    OK(ext4_delete(volume.fs, "/b", RT_FOREVER));
    CHECK(info_of(&volume).free_bytes == free_bytes);
    volume_judge(&volume);
    volume_close(&volume);
}

Test(files, a_full_volume_refuses_and_loses_nothing)
{
    struct volume volume;
    struct ext4_file file;
    volume_init(&volume, 10 * GIB);
    volume_format(&volume, 1024);
    uint32_t inode = file_create(&volume, "/a", 0);
    uint64_t free_bytes = info_of(&volume).free_bytes;
    /* With the last size the data fits but its extent tree does not, which shows only after a
     * commit. */
    const uint64_t sizes[] = {UINT64_MAX, free_bytes + 1, free_bytes};
    for (size_t i = 0; i < COUNT(sizes); i++) {
        CHECK(ext4_allocate(volume.fs, inode, sizes[i], RT_FOREVER) == RT_NO_SPACE);
        CHECK(info_of(&volume).free_bytes == free_bytes && file_at(&volume, "/a").bytes == 0);
    }
    OK(ext4_allocate(volume.fs, inode, free_bytes - 20 * KIB, RT_FOREVER));
    file_create(&volume, "/b", info_of(&volume).free_bytes);
    CHECK(ext4_create(volume.fs, "/d", EXT4_DIRECTORY, &file, RT_FOREVER) == RT_NO_SPACE);
    OK(ext4_truncate(volume.fs, inode, GIB, RT_FOREVER));
    OK(ext4_create(volume.fs, "/d", EXT4_DIRECTORY, &file, RT_FOREVER));
    volume_judge(&volume);
    volume_close(&volume);
}

Test(files, inodes_run_out_and_come_back)
{
    struct volume volume;
    struct ext4_file file;
    char path[16];
    enum rt_error err = RT_OK;
    volume_init(&volume, 8 * MIB);
    volume_format(&volume, 4096);
    for (uint32_t i = 0; err == RT_OK; i++) {
        snprintf(path, sizeof path, "/%u", i);
        err = ext4_create(volume.fs, path, EXT4_FILE, &file, RT_FOREVER);
    }
    CHECK(err == RT_NO_SPACE);
    uint32_t inode = file_at(&volume, "/7").inode;
    OK(ext4_delete(volume.fs, "/7", RT_FOREVER));
    CHECK(ext4_allocate(volume.fs, inode, 1, RT_FOREVER) == RT_NOT_FOUND);
    CHECK(file_create(&volume, path, 1) == inode);
    volume_judge(&volume);
    volume_close(&volume);
}

Test(files, wrong_arguments_write_nothing)
{
    static char too_long[257];
    static const struct {
        struct step step;
        enum rt_error err;
    } rows[] = {
        {{CREATE, "/", 0, NULL}, RT_IN_USE},
        {{CREATE, "a//", 0, NULL}, RT_IN_USE},
        {{CREATE, "/a/b", 0, NULL}, RT_NOT_FOUND},
        {{CREATE, "/x/y", 0, NULL}, RT_NOT_FOUND},
        {{CREATE, "/lost+found/../b", 0, NULL}, RT_INVALID},
        {{MKDIR, too_long, 0, NULL}, RT_INVALID},
        {{DELETE, "", 0, NULL}, RT_INVALID},
        {{DELETE, "/x", 0, NULL}, RT_NOT_FOUND},
        {{RENAME, "/", 0, "/b"}, RT_INVALID},
        {{RENAME, "/a", 0, "/x/y"}, RT_NOT_FOUND},
        {{TRUNCATE, "/a", 16 * TIB, NULL}, RT_NO_SPACE},
        {{ALLOCATE, "/a", 0, NULL}, RT_OK},
    };

    struct volume volume;
    memset(too_long, 'x', sizeof too_long - 1);
    volume_init(&volume, 8 * MIB);
    volume_format(&volume, 4096);
    file_create(&volume, "/a", 100);
    volume.writes = 0;

    for (size_t i = 0; i < COUNT(rows); i++) {
        REQUIRE(step_on_volume(&volume, &rows[i].step) == rows[i].err, "row %zu", i);
    }

    CHECK(ext4_truncate(volume.fs, 8, 0, RT_FOREVER) == RT_NOT_FOUND); /* Inode 8 is the journal. */
    volume.medium.info.sectors--;
    CHECK(ext4_format(&test_node.rt, &volume.medium, &(struct ext4_format_options){0}, volume.why,
                      RT_FOREVER) == RT_NO_SPACE);
    CHECK(strstr(volume.why, "at least 8 MiB") != NULL && volume.writes == 0);
    volume_close(&volume);
}

Test(files, large_volumes_and_files_take_few_requests)
{
    static const struct {
        uint64_t bytes;
        uint32_t block_bytes, format_requests, files, file_requests;
    } rows[] = {{500 * GIB, 4096, 30, 12, 12},
                {64 * TIB, 4096, 560, 420, 12},
                {520 * GIB, 1024, 500, 1, 80}};

    for (size_t i = 0; i < COUNT(rows); i++) {
        struct volume volume;
        name_case("row %zu", i);
        volume_init(&volume, rows[i].bytes);
        volume_format(&volume, rows[i].block_bytes);
        REQUIRE(volume.requests <= rows[i].format_requests, "%" PRIu64, volume.requests);

        volume.requests = 0;
        for (uint32_t k = 0; k < rows[i].files; k++) {
            char path[16];
            struct ext4_extent extents[8];
            uint32_t count;
            snprintf(path, sizeof path, "/%u.vhd", k);
            OK(ext4_map(volume.fs, file_create(&volume, path, 40 * GIB + 512), 0, extents, 8,
                        &count, RT_FOREVER));
            CHECK(count < 8);
            while (count-- > 0) {
                CHECK(extents[count].medium_sector % 8 == extents[count].file_sector % 8);
            }
        }
        REQUIRE(volume.requests / rows[i].files <= rows[i].file_requests, "%" PRIu64,
                volume.requests);

        volume_mount(&volume);
        OK(ext4_check(volume.fs, RT_FOREVER));
        if (is_long_run() && rows[i].bytes < TIB) {
            volume_judge(&volume);
        }
        volume_close(&volume);
    }
}

/* Creates names of many lengths in the root, some of them twice, and saves the volume. */
static void fill_root(bool with_hints)
{
    enum { NAMES = 700 };
    struct volume volume;
    volume_init(&volume, 64 * GIB);
    volume_format(&volume, 4096);
    if (with_hints) {
        ext4_keep_hints(volume.fs, 4); /* Few slots make names collide. */
    }

    for (int i = 0; i < 2 * NAMES; i++) {
        char name[128];
        struct ext4_file file;
        snprintf(name, sizeof name, "%0*d", i % NAMES * 37 % 100, i % NAMES);
        CHECK(ext4_create(volume.fs, name, EXT4_FILE, &file, RT_FOREVER) ==
              (i < NAMES ? RT_OK : RT_IN_USE));
    }
    volume_judge(&volume);
    volume_close(&volume);
}

Test(files, hints_leave_each_name_in_its_place)
{
    fill_root(false);
    shell("debugfs -R 'dump / plain' img && test -s plain");
    fill_root(true);
    shell("debugfs -R 'dump / hinted' img && cmp plain hinted");
}

/* tests/cluster/ext4/test_images.c - tests with images written by e2fsprogs: files, journals,
 * orphans, features and damage. */
#include "tests/lib/ext4/volume.h"

#include "cluster/ext4/ext4_journal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

TestSuite(images, .init = set_up, .fini = tear_down);

static void load_and_mount(struct volume *volume)
{
    volume_load(volume);
    volume_mount(volume);
}

static void write_host_file(const char *path, const uint8_t *bytes, size_t length)
{
    FILE *file = fopen(path, "wb");
    CHECK(file != NULL && fwrite(bytes, 1, length, file) == length && fclose(file) == 0);
}

Test(images, holes_and_unwritten_extents_are_filled_with_zeroes)
{
    static uint8_t bytes[3 * MIB], seen[sizeof bytes];
    struct volume volume;
    for (uint64_t at = 20 * KIB; at < sizeof bytes; at += 3 * KIB) {
        memcpy(bytes + at, &at, sizeof at);
    }
    write_host_file("sparse", bytes, sizeof bytes);
    shell("yes | head -c 5M >junk");
    mke2fs("-b 1024", "16M");
    CHECK(strstr(debugfs("write junk junk\nrm junk\nwrite sparse a\nfallocate a 3 9\nfallocate a "
                         "3072 3200\nex a"),
                 "Uninit") != NULL);
    load_and_mount(&volume);
    uint32_t inode = file_at(&volume, "a").inode;
    file_read(&volume, inode, seen, sizeof seen);
    CHECK(memcmp(seen, bytes, sizeof bytes) == 0);
    OK(ext4_allocate(volume.fs, inode, sizeof bytes + 5 * KIB, RT_FOREVER));
    file_read(&volume, inode, seen, sizeof seen);
    CHECK(memcmp(seen, bytes, sizeof bytes) == 0);
    memset(bytes, 'x', 100 * KIB);
    file_write(&volume, inode, bytes, sizeof bytes);
    volume_judge(&volume);
    write_host_file("wanted", bytes, sizeof bytes);
    debugfs("dump a got");
    shell("truncate -s +5K wanted; cmp wanted got");
    volume_close(&volume);
}

Test(images, an_indexed_directory_is_read_and_becomes_linear)
{
    struct volume volume;
    char path[300];
    shell("mkdir -p tree/big tree/moved tree/to; cd tree; seq -f big/%%0250g 500 | xargs touch; "
          "seq -f moved/%%0250g 20 | xargs touch");
    mke2fs("-b 1024 -d tree", "16M");
    shell("e2fsck -fyD img || [ $? = 1 ]");
    CHECK(strstr(debugfs("htree big"), "Indirect levels: 1") != NULL);
    load_and_mount(&volume);
    OK(ext4_check(volume.fs, RT_FOREVER));
    for (int i = 1; i <= 500; i += 7) {
        snprintf(path, sizeof path, "/big/%0250d", i);
        OK(ext4_delete(volume.fs, path, RT_FOREVER));
    }
    file_create(&volume, "/big/new", 1);
    OK(ext4_rename(volume.fs, "/moved", "/to/moved", RT_FOREVER));
    volume_judge(&volume);
    volume_close(&volume);
}

Test(images, links_devices_and_attributes_are_deleted)
{
    static const char *const names[] = {"first", "short", "long", "fifo", "second"};
    struct volume volume;
    shell("mkdir tree; cd tree; seq 999 >first; ln first second; ln -s first short; ln -s $(seq "
          "-s/ 99) long; mkfifo fifo; seq 200 >../value");
    mke2fs("-d tree", "8M");
    CHECK(
        strstr(debugfs("ea_set -f value first user.a\nea_set -f value short trusted.a\nstat first"),
               "File ACL: 0") == NULL);
    load_and_mount(&volume);
    CHECK(file_at(&volume, "long").type == EXT4_OTHER);
    OK(ext4_allocate(volume.fs, file_at(&volume, "first").inode, MIB, RT_FOREVER));
    for (size_t i = 0; i < COUNT(names); i++) {
        name_case("%s", names[i]);
        OK(ext4_rename(volume.fs, names[i], "/lost+found/x", RT_FOREVER));
        OK(ext4_delete(volume.fs, "/lost+found/x", RT_FOREVER));
        volume_judge(&volume);
        volume_mount(&volume);
    }
    volume_close(&volume);
}

Test(images, orphans_are_deleted_or_truncated)
{
    struct volume volume;
    shell("seq 20000 >data");
    mke2fs("-O ^orphan_file", "8M");
    debugfs("write data a\nwrite data b\nunlink a\nsif <12> links_count 0\nsif <12> dtime @13\nsif "
            "b size 3000\nssv last_orphan 12");
    load_and_mount(&volume);
    CHECK(file_at(&volume, "b").bytes == 3000);
    volume_judge(&volume);
    volume_close(&volume);
}

/* Returns the first byte of a 1 KiB block. */
static uint8_t byte_of_block(const struct volume *volume, uint64_t block)
{
    uint8_t byte;
    memory_disk_read(&volume->disk, block * KIB, &byte, 1);
    return byte;
}

Test(images, journals_of_every_format_are_replayed)
{
    static const char *const formats[] = {"", "-c -v 2", "-c -v 3"};
    shell("yes a | head -c 200K >a; yes b | head -c 2K >b");
    for (size_t i = 0; i < 2 * COUNT(formats); i++) {
        struct volume volume;
        char commands[256];
        name_case("row %zu", i);
        mke2fs(i % 2 == 0 ? "-b 1024" : "-b 1024 -O ^64bit", "8M");
        snprintf(
            commands, sizeof commands,
            "jo %s\njw -b 7000-7109 a\njw -r 7001,7002\njw -b 7002,7003 b\njw -c -b 7004 b\njc",
            formats[i / 2]);
        debugfs(commands);
        volume_load(&volume);
        volume.medium.info.read_only = true;
        volume_mount(&volume);
        CHECK(ext4_delete(volume.fs, "lost+found", RT_FOREVER) == RT_DENIED);
        volume.medium.info.read_only = false;
        volume_mount(&volume);
        CHECK(byte_of_block(&volume, 7000) == 'a' && byte_of_block(&volume, 7109) == 'a');
        CHECK(byte_of_block(&volume, 7001) == 0);   /* The block was revoked. */
        CHECK(byte_of_block(&volume, 7002) == 'b'); /* The block was revoked and logged again. */
        CHECK(byte_of_block(&volume, 7003) == 'b');
        CHECK(byte_of_block(&volume, 7004) == 'a'); /* The second write was not committed. */
        volume_judge(&volume);
        volume_close(&volume);
    }
}

/* Returns the byte offset in the image of a block of the journal. */
static uint64_t offset_in_journal(uint32_t block)
{
    return KIB * strtoull(shell("debugfs -R 'bmap <8> %u' img 2>/dev/null", block), NULL, 10);
}

/* debugfs logs a descriptor, two blocks and a commit. The test moves them so that they wrap
 * around the end of the journal. */
Test(images, a_log_that_wraps_and_has_an_escaped_block_is_replayed)
{
    static const uint32_t places[] = {1022, 1023, 1, 2};
    struct volume volume;
    uint8_t block[KIB];
    mke2fs("-b 1024 -J size=1", "8M");
    shell("yes a | head -c 2K >a");
    debugfs("jo\njw -b 7000,7001 a\njc");
    volume_load(&volume);
    for (uint32_t i = 0; i < COUNT(places); i++) {
        memory_disk_read(&volume.disk, offset_in_journal(1 + i), block, KIB);
        block[HEADER_BYTES + TAG_FLAGS + 1] |= i == 0 ? TAG_ESCAPED : 0;
        memory_disk_write(&volume.disk, offset_in_journal(places[i]), block, KIB);
    }
    put_be32(block, places[0]);
    memory_disk_write(&volume.disk, offset_in_journal(0) + JOURNAL_START, block, 4);
    volume_mount(&volume);
    CHECK(byte_of_block(&volume, 7000) == JOURNAL_MAGIC >> 24 &&
          byte_of_block(&volume, 7001) == 'a');
    volume_close(&volume);
}

Test(images, other_features_are_refused_by_name)
{
    static const char *const rows[][2] = {
        {"-O inline_data,bigalloc", "not supported: inline_data, bigalloc"},
        {"-O encrypt,casefold,verity", "encrypt, casefold, verity"},
        {"-O quota,project", "quota, project"},
        {"-O fast_commit,stable_inodes,ea_inode,large_dir",
         "fast_commit, stable_inodes, ea_inode, large_dir"},
        {"-O ^metadata_csum,uninit_bg", "lacks the feature metadata_csum"},
        {"-O ^metadata_csum,uninit_bg,quota", "supported: quota; and it lacks metadata_csum"},
        {"-O ^has_journal,^extent,^64bit", "gives it: has_journal, extent"},
        {"-b 8192", "blocks of 8192 bytes"},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct volume volume;
        mke2fs(rows[i][0], "32M");
        volume_load(&volume);
        REQUIRE(volume_try_mount(&volume) == RT_INVALID && strstr(volume.why, rows[i][1]) != NULL &&
                    volume.writes == 0,
                "%s: %s", rows[i][0], volume.why);
        volume_close(&volume);
    }
}

Test(images, damage_is_named_with_its_place_and_stops_changes)
{
    static const char *const rows[][2] = {
        {"zap_block -o 56 -l 1 1", "not an ext4 file system"},
        {"zap_block -o 130 -l 1 -p 1 1", "superblock (byte 1024) has a wrong checksum"},
        {"zap_block -o 32 -l 4 1", "gives 0 as the blocks per group (byte 1056)"},
        {"zap_block -o 7 -l 1 -p 1 1", "the disk ends after 8388608"},
        {"ssv state 3", "has errors"},
        {"zap_block -o 12 -l 1 -p 1 2", "descriptor of group 0 (block 2)"},
        {"sif a checksum 1", "inode 12 (block"},
        {"sif <2> mode 0100644", "not a directory"},
        {"sif a block[0] 0", "extent tree of inode 12 has a header"},
        {"sif a block[5] 99999", "extent that is out of range"},
        {"sif a block[5] 2",
         "block 2 belongs to both the metadata of the block groups and inode 12"},
        {"copy_inode a b", "belongs to both inode 1"},
        {"sif a block[5] 7000", "block 7000 belongs to inode 12, but is marked as free"},
        {"setb 7000", "block bitmap of group 0"},
        {"kill_file a", "names inode 12, which is deleted"},
        {"zap_block -f / -o 99 -l 1 -p 1 0", "directory with inode 2 (block"},
        {"ssv last_orphan 99", "inode 99 is listed as an orphan"},
        {"zap_block -f <8> 0", "the journal's superblock"},
        {"jo -c\njw -b 7000 data\njc\nzap_block -f <8> 2", "block 2 of the journal"},
        {"jo -c\njw -b 7000 data\njw -b 7001 data\njc\nzap_block -f <8> -o 99 -l 1 -p 1 3",
         "block 3 of the journal"},
    };

    mke2fs("-b 1024 -O ^orphan_file", "8M");
    shell("yes | head -c 1K >data");
    debugfs("write data a\nwrite data b");
    shell("cp img good");

    for (size_t i = 0; i < COUNT(rows); i++) {
        struct volume volume;
        name_case("%s", rows[i][0]);
        shell("cp good img");
        debugfs(rows[i][0]);
        volume_load(&volume);

        const char *why = volume.why;
        if (volume_try_mount(&volume) != RT_INVALID) {
            why = ext4_check(volume.fs, RT_FOREVER) == RT_INVALID ? ext4_why(volume.fs) : why;
            CHECK(ext4_delete(volume.fs, "b", RT_FOREVER) == RT_DENIED);
        }
        REQUIRE(strstr(why, rows[i][1]) != NULL, "%s", why);
        volume_close(&volume);
    }
}

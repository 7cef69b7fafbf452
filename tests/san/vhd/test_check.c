/* Each kind of damage is found and named, by a check and by whoever opens the disk; what can be known is mended, the rest is left alone. */
#include "tests/san/vhd/file.h"

#include <criterion/criterion.h>

#include "rt/wire_bytes.h"
#include "san/vhd/vhd_format.h"

#include <stdlib.h>
#include <string.h>

#define BLOCK      (512u << 10)
#define FILE_BYTES (8u << 20)

enum mends { NOTHING, ALL };

struct damage {
    const char *name;
    enum vhd_kind kind;
    void (*harm)(struct file *file);
    const char *said;    /* by the check; NULL: it is none */
    const char *refused; /* by vhd_open; NULL: it opens */
    enum mends mends;
};

/* A disk of five blocks: 3, 0 and 4 are there, in this order; what each holds begins with its number and 1. */
static void make_disk(struct rt *rt, struct file *file, enum vhd_kind kind)
{
    uint8_t sector[512] = {0};
    static const uint8_t order[] = {3, 0, 4};
    file_init(file, FILE_BYTES);
    struct vhd *vhd = disk_create(
        rt, file,
        &(struct vhd_create_options){.kind = kind, .bytes = 5 * BLOCK, .block_bytes = BLOCK});
    for (uint32_t i = 0; i < sizeof order; i++) {
        sector[0] = order[i] + 1;
        disk_write(rt, vhd, order[i] * BLOCK, sector, sizeof sector);
    }
    vhd_close(rt, vhd);
}

/* ---- harm ---------------------------------------------------------------------------------------------------------------------------------------- */

static uint8_t *last(struct file *file)
{
    return file->bytes + file->length - 512;
}

static void reseal(uint8_t *footer)
{
    put_be32(footer + 64, vhd_checksum(footer, 512, 64));
}

static void nothing(struct file *file)
{
    (void)file;
}
static void footer_bit(struct file *file)
{
    last(file)[45] ^= 1;
}
static void copy_bit(struct file *file)
{
    file->bytes[45] ^= 1;
}
static void copy_gone(struct file *file)
{
    memset(file->bytes, 0, 512);
}
static void both_gone(struct file *file)
{
    memset(file->bytes, 0, 512);
    memset(last(file), 0, 512);
}
static void both_kind(struct file *file)
{
    put_be32(file->bytes + 60, 7);
    reseal(file->bytes);
    memcpy(last(file), file->bytes, 512);
}
static void footer_version(struct file *file)
{
    put_be32(last(file) + 12, 0x20000);
    reseal(last(file));
}
static void footers_differ(struct file *file)
{
    last(file)[70] ^= 1; /* the identifier */
    reseal(last(file));
}
static void fixed_offset(struct file *file)
{
    put_be64(last(file) + 16, 512);
    reseal(last(file));
}
static void odd_size(struct file *file)
{
    put_be64(last(file) + 48, 5 * BLOCK + 1);
    reseal(last(file));
}
static void other_size(struct file *file)
{
    put_be64(last(file) + 48, 6 * BLOCK);
    reseal(last(file));
}
static void one_byte_more(struct file *file)
{
    file->length++;
}
static void sectors_more(struct file *file)
{
    memset(file->bytes + file->length, 7, 1024);
    file->length += 1024;
}
static void zeroes_more(struct file *file)
{
    file->length += 512;
}
static void footer_cut(struct file *file)
{
    memset(last(file), 0, 512);
    file->length -= 512;
}
static void data_cut(struct file *file)
{
    file->length -= 4096;
}
static void too_short(struct file *file)
{
    file->length = 100;
}
static void header_cookie(struct file *file)
{
    file->bytes[512] = 'x';
}
static void header_bit(struct file *file)
{
    file->bytes[512 + 300] ^= 4;
}
static void header_field(struct file *file, uint32_t field, uint32_t value)
{
    put_be32(file->bytes + 512 + field, value);
    vhd_header_seal(file->bytes + 512);
}
static void header_next(struct file *file)
{
    header_field(file, 12, 0);
}
static void one_entry_more(struct file *file)
{
    header_field(file, 28, 6);
}
static void one_entry_less(struct file *file)
{
    header_field(file, 28, 4);
}
static void block_size(struct file *file)
{
    header_field(file, 32, 3 * BLOCK);
}
static void table_place(struct file *file)
{
    header_field(file, 20, 0x7ffffe00);
}
static void header_version(struct file *file)
{
    header_field(file, 24, 0x10001);
}
static void locator_place(struct file *file)
{
    header_field(file, 576, VHD_W2KU);
    header_field(file, 584, 100);
    header_field(file, 596, 0x7ffffe00);
}
static void entry_beyond(struct file *file)
{
    put_be32(file->bytes + 1536 + 4, 0x100000);
}
static void entry_in_header(struct file *file)
{
    put_be32(file->bytes + 1536 + 4, 1);
}
static void entry_twice(struct file *file)
{
    put_be32(file->bytes + 1536 + 4, get_be32(file->bytes + 1536));
}
static void padding(struct file *file)
{
    put_be32(file->bytes + 1536 + 20, 0);
}
static uint8_t *bitmap_of(struct file *file, uint32_t block)
{
    return file->bytes + (uint64_t)get_be32(file->bytes + 1536 + block * 4) * 512;
}
static void bitmap_of_zeroes(struct file *file)
{
    bitmap_of(file, 4)[1] = 0x7f; /* sector 8 */
}
static void bitmap_of_data(struct file *file)
{
    bitmap_of(file, 4)[0] = 0x7f; /* sector 0 */
}
static void lost_block(struct file *file)
{
    put_be32(file->bytes + 1536 + 12, VHD_NO_BLOCK); /* 3, the first in the file */
}

/* ---- the table -------------------------------------------------------------------------------------------------------------------------------- */

static const struct damage damages[] = {
    {"nothing", VHD_DYNAMIC, nothing, NULL, NULL, ALL},
    {"nothing, fixed", VHD_FIXED, nothing, NULL, NULL, ALL},
    {"a bit of the footer", VHD_DYNAMIC, footer_bit, "footer: checksum is", "footer: checksum",
     ALL},
    {"a bit of its copy", VHD_DYNAMIC, copy_bit, "copy of the footer: checksum is",
     "offset 64: copy of the footer: checksum", ALL},
    {"the copy", VHD_DYNAMIC, copy_gone, "copy of the footer: does not begin with 'conectix'",
     "offset 0: copy of the footer", ALL},
    {"both footers", VHD_DYNAMIC, both_gone, "footer: does not begin with 'conectix'",
     "does not begin with 'conectix'", NOTHING},
    {"the type in both", VHD_DYNAMIC, both_kind, "disk type is 7", "disk type is 7", NOTHING},
    {"the version", VHD_DYNAMIC, footer_version, "footer: format version is 0x20000",
     "format version is 0x20000", ALL},
    {"two good footers", VHD_DYNAMIC, footers_differ, "is good, and not the same as its good copy",
     "is not the same as its copy", NOTHING},
    {"a bit of the footer, fixed", VHD_FIXED, footer_bit, "footer: checksum is", "footer: checksum",
     NOTHING},
    {"the data offset, fixed", VHD_FIXED, fixed_offset, "data offset is 0x200", "data offset",
     NOTHING},
    {"half a sector, fixed", VHD_FIXED, odd_size, "which is no number of sectors",
     "no number of sectors", NOTHING},
    {"the size, fixed", VHD_FIXED, other_size,
     "current size is 3145728 bytes, and 2621440 bytes are before", "current size", NOTHING},
    {"a byte more", VHD_DYNAMIC, one_byte_more, "1 bytes are behind it", "no whole sectors", ALL},
    {"a byte more, fixed", VHD_FIXED, one_byte_more, "1 bytes are behind it", "no whole sectors",
     ALL},
    {"sectors more", VHD_DYNAMIC, sectors_more, "1024 bytes are behind it",
     "does not begin with 'conectix'", ALL},
    {"sectors more, fixed", VHD_FIXED, sectors_more, "1024 bytes are behind it",
     "does not begin with 'conectix'", ALL},
    {"an empty sector more", VHD_DYNAMIC, zeroes_more, "512 bytes are behind it",
     "does not begin with 'conectix'", ALL},
    {"no footer", VHD_DYNAMIC, footer_cut, "footer: does not begin", "footer: does not begin", ALL},
    {"no footer, fixed", VHD_FIXED, footer_cut, "footer: does not begin", "footer: does not begin",
     NOTHING},
    {"no end", VHD_DYNAMIC, data_cut, "block 4 is at", "footer", NOTHING},
    {"nearly nothing left", VHD_DYNAMIC, too_short, "100 bytes are too few", "no whole sectors",
     NOTHING},
    {"the header's cookie", VHD_DYNAMIC, header_cookie, "does not begin with 'cxsparse'",
     "offset 512: dynamic disk header: does not begin", NOTHING},
    {"a bit of the header", VHD_DYNAMIC, header_bit, "header: checksum is",
     "offset 548: dynamic disk header: checksum", NOTHING},
    {"the header's next offset", VHD_DYNAMIC, header_next, "not 64 bits of ones",
     "not 64 bits of ones", ALL},
    {"the header's version", VHD_DYNAMIC, header_version, "header version is 0x10001",
     "header version is 0x10001", NOTHING},
    {"an entry more", VHD_DYNAMIC, one_entry_more, NULL, NULL, ALL},
    {"an entry less", VHD_DYNAMIC, one_entry_less, "has 4 entries; a disk of 2621440 bytes",
     "has 4 entries", NOTHING},
    {"the block size", VHD_DYNAMIC, block_size, "not a power of two", "not a power of two",
     NOTHING},
    {"the table's place", VHD_DYNAMIC, table_place, "not within the file's",
     "not within the file's", NOTHING},
    {"a locator's place", VHD_DYNAMIC, locator_place, "parent locator 1 is at",
     "parent locator 1 is at", NOTHING},
    {"a block beyond the end", VHD_DYNAMIC, entry_beyond, "block 1 is at 0x20000000, and ends",
     "offset 1540: block allocation table: block 1", NOTHING},
    {"a block in the header", VHD_DYNAMIC, entry_in_header, "where the file's own structures are",
     "where the file's own", NOTHING},
    {"two blocks in one place", VHD_DYNAMIC, entry_twice, "begins within block 0", NULL, NOTHING},
    {"the table's padding", VHD_DYNAMIC, padding, NULL, NULL, ALL},
    {"a bitmap over zeroes", VHD_DYNAMIC, bitmap_of_zeroes, NULL, NULL, ALL},
    {"a bitmap over data", VHD_DYNAMIC, bitmap_of_data, "a sector of block 4 holds data", NULL,
     NOTHING},
    {"a block that no table names", VHD_DYNAMIC, lost_block, "are in no block's use", NULL, ALL},
};

static void check_refusal(struct rt *rt, struct file *file, const struct damage *damage)
{
    char why[VHD_WHY_BYTES];
    struct vhd *vhd = NULL;
    struct vhd_file medium = file_medium(file);
    enum rt_error err = vhd_open(rt, &medium, NULL, &vhd, why, RT_FOREVER);
    cr_expect((err == RT_OK) == (damage->refused == NULL), "%s: error %d, %s", damage->name,
              (int)err, why);
    cr_expect(damage->refused == NULL || strstr(why, damage->refused) != NULL, "%s: %s",
              damage->name, why);
    if (err == RT_OK) {
        vhd_close(rt, vhd);
    }
}

/* What was mended is sound, and holds what it held. */
static void check_repair(struct rt *rt, struct file *file, const struct damage *damage)
{
    struct report report;
    uint8_t sector[512];
    file_check(rt, file, true, &report);
    cr_expect(report.repaired == report.count, "%s: %s", damage->name, report.text);
    file_check(rt, file, false, &report);
    cr_expect(report.count == 0, "%s, after the repair: %s", damage->name, report.text);
    struct vhd *vhd = disk_open(rt, file, NULL);
    for (uint32_t block = 0; block < 5; block += 4) {
        disk_read(rt, vhd, block * BLOCK, sector, sizeof sector);
        cr_expect(sector[0] == block + 1, "%s: block %u begins with %u", damage->name, block,
                  sector[0]);
    }
    vhd_close(rt, vhd);
}

Test(check, each_damage_is_named)
{
    struct fake_rt fake;
    struct rt *rt = &fake.rt;
    fake_rt_init(&fake, "node1");
    for (uint32_t i = 0; i < sizeof damages / sizeof damages[0]; i++) {
        const struct damage *damage = &damages[i];
        struct file file, before;
        struct report report;
        make_disk(rt, &file, damage->kind);
        damage->harm(&file);
        file_copy(&before, &file);
        check_refusal(rt, &file, damage);
        file_check(rt, &file, false, &report);
        cr_expect((report.count == 0) == (damage->said == NULL), "%s: %s", damage->name,
                  report.text);
        cr_expect(damage->said == NULL || strstr(report.text, damage->said) != NULL, "%s: %s",
                  damage->name, report.text);
        cr_expect(file.length == before.length &&
                      memcmp(file.bytes, before.bytes, before.length) == 0,
                  "%s: a check changed the file", damage->name);
        if (damage->mends == ALL) {
            check_repair(rt, &file, damage);
        } else {
            cr_expect(report.repairable < report.count, "%s: %s", damage->name, report.text);
        }
        file_free(&file);
        file_free(&before);
    }
    cr_assert(fake.live_memory == 0 && fake.live_pages == 0);
}

/* Wherever a file is cut, the check ends and names a damage. It reads nothing beyond the file, which the medium would refuse. */
Test(check, a_file_cut_at_any_length_is_damaged)
{
    static const enum vhd_format formats[] = {VHD_FORMAT_VHD, VHD_FORMAT_VHDX};
    struct fake_rt fake;
    struct rt *rt = &fake.rt;
    uint8_t sector[512] = {1};
    fake_rt_init(&fake, "node1");
    for (uint32_t i = 0; i < sizeof formats / sizeof formats[0]; i++) {
        struct file file;
        struct report report;
        file_init(&file, FILE_BYTES);
        struct vhd *vhd = disk_create(rt, &file,
                                      &(struct vhd_create_options){.format = formats[i],
                                                                   .kind = VHD_DYNAMIC,
                                                                   .bytes = 3u << 20,
                                                                   .block_bytes = 1u << 20});
        disk_write(rt, vhd, 0, sector, sizeof sector);
        vhd_close(rt, vhd);
        /* Every length among the structures of a VHD, and beyond them a step that is no multiple of a sector. */
        while (file.length > 0) {
            file.length -= file.length <= 8192 ? 1 : 4093;
            file_check(rt, &file, false, &report);
            cr_assert(report.count > 0, "format %u, %llu bytes", i,
                      (unsigned long long)file.length);
        }
        file_free(&file);
    }
    cr_assert(fake.live_memory == 0 && fake.live_pages == 0);
}

/* The medium fails at any request: an error comes back, nothing is lost of the program, and the disk is as good as after a crash. */
Test(check, medium_that_fails)
{
    struct fake_rt fake;
    struct rt *rt = &fake.rt;
    uint8_t sector[512] = {9};
    fake_rt_init(&fake, "node1");
    for (uint32_t nth = 1, failed = 1; failed; nth++) {
        struct file file;
        uint64_t freed;
        char why[VHD_WHY_BYTES];
        struct report report;
        make_disk(rt, &file, VHD_DYNAMIC);
        struct vhd *vhd = disk_open(rt, &file, NULL);
        struct rt_slice slice = {.bytes = sector, .length = sizeof sector};
        struct rt_disk_request write = {.op = RT_DISK_WRITE,
                                        .fua = true,
                                        .sector = BLOCK / 512 + 7,
                                        .sectors = 1,
                                        .slices = {&slice, 1, 1}};
        file.requests = 0;
        file.fails_at = nth;
        enum rt_error errors[] = {vhd_run(rt, vhd, &write, RT_FOREVER),
                                  vhd_resize(rt, vhd, 300 * BLOCK, why, RT_FOREVER),
                                  vhd_compact(rt, vhd, &freed, RT_FOREVER)};
        failed = errors[0] != RT_OK || errors[1] != RT_OK || errors[2] != RT_OK;
        file.fails_at = 0;
        vhd_close(rt, vhd);
        check_refusal(rt, &file, &(struct damage){.name = "after a failure"});
        file_check(rt, &file, true, &report);
        cr_assert(report.repaired == report.count, "request %u: %s", nth, report.text);
        vhd = disk_open(rt, &file, NULL);
        disk_read(rt, vhd, 3 * BLOCK, sector, sizeof sector);
        cr_assert(sector[0] == 4);
        disk_read(rt, vhd, BLOCK + 7 * 512, sector, sizeof sector);
        cr_assert(sector[0] == 9 || errors[0] != RT_OK);
        sector[0] = 9;
        vhd_close(rt, vhd);
        file_free(&file);
        cr_assert(nth < 500);
    }
    cr_assert(fake.live_memory == 0 && fake.live_pages == 0);
}

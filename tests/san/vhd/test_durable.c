/* tests/san/vhd/test_durable.c - what a call reports as durable is not left in the file's cache. */
#include "tests/san/vhd/file.h"

#include <criterion/criterion.h>
#include <string.h>

#define BLOCK      (UINT64_C(1) << 20)
#define FILE_BYTES (256 * BLOCK)

struct chain {
    struct fake_rt fake;
    struct file files[2]; /* the disk, and its parent */
    struct vhd *disks[2];
    struct vhd_create_options options;
};

static void open_chain(struct chain *chain, enum vhd_format format, enum vhd_kind kind,
                       bool is_remote)
{
    static const uint8_t data[4096] = {1};
    struct rt *rt = &chain->fake.rt;
    *chain = (struct chain){
        .options = {
            .format = format, .kind = VHD_DYNAMIC, .bytes = 4 * BLOCK, .block_bytes = BLOCK}};
    fake_rt_init(&chain->fake, "node1");
    file_init(&chain->files[0], FILE_BYTES);
    file_init(&chain->files[1], FILE_BYTES);
    if (kind == VHD_DIFFERENCING) {
        chain->disks[1] = disk_create(rt, &chain->files[1], &chain->options);
        disk_write(rt, chain->disks[1], BLOCK, data, sizeof data);
        disk_do(rt, chain->disks[1], RT_DISK_FLUSH, 0, 0);
        chain->options.parent = chain->disks[1];
        chain->options.parent_relative_path = "below";
    }
    chain->options.kind = kind;
    chain->options.block_bytes = kind == VHD_FIXED ? 0 : BLOCK;
    chain->files[0].is_remote = is_remote;
    chain->files[0].keeps_log = true;
    chain->disks[0] = disk_create(rt, &chain->files[0], &chain->options);
    cr_expect(chain->files[0].unflushed == 0, "creating format %d, kind %d", format, kind);
}

static void close_chain(struct chain *chain)
{
    for (uint32_t i = 0; i < 2; i++) {
        if (chain->disks[i] != NULL) {
            vhd_close(&chain->fake.rt, chain->disks[i]);
        }
        file_free(&chain->files[i]);
    }
}

static void expect_durable(const struct chain *chain, enum rt_error err, const char *what)
{
    cr_expect(err == RT_OK && chain->files[0].unflushed + chain->files[1].unflushed == 0,
              "%s, format %d, kind %d: error %d", what, chain->options.format, chain->options.kind,
              err);
}

/* Runs a one-sector request at `offset`. A compare-and-write expects the sector to hold zeroes. */
static enum rt_error change(struct chain *chain, enum rt_disk_op op, uint64_t offset, bool fua)
{
    static const uint8_t data[2][512] = {{0}, {1}};
    struct rt_slice slices[] = {{.bytes = data[0], .length = 512},
                                {.bytes = data[1], .length = 512}};
    struct rt_disk_request request = {.op = op, .fua = fua, .sector = offset / 512, .sectors = 1};
    if (op == RT_DISK_WRITE || op == RT_DISK_COMPARE_AND_WRITE) {
        request.slices = op == RT_DISK_WRITE ? (struct rt_slices){slices + 1, 1, 1}
                                             : (struct rt_slices){slices, 2, 2};
    }
    return vhd_run(&chain->fake.rt, chain->disks[0], &request, RT_FOREVER);
}

/* Runs the test on a new disk of each format and kind. */
static void for_all_shapes(void (*test)(struct chain *), bool is_remote)
{
    for (enum vhd_format format = VHD_FORMAT_VHD; format <= VHD_FORMAT_VHDX; format++) {
        for (enum vhd_kind kind = VHD_FIXED; kind <= VHD_DIFFERENCING; kind++) {
            struct chain chain;
            open_chain(&chain, format, kind, is_remote);
            test(&chain);
            close_chain(&chain);
        }
    }
}

/* Checks that requests with FUA are durable. The first round allocates new blocks, and the
 * second reuses them. */
static void change_with_fua(struct chain *chain)
{
    for (uint64_t at = 8192; at <= 16384; at += 8192) {
        expect_durable(chain, change(chain, RT_DISK_WRITE, at, true), "a write");
        expect_durable(chain, change(chain, RT_DISK_WRITE_ZEROES, at, true), "zeroes");
        expect_durable(chain, change(chain, RT_DISK_COMPARE_AND_WRITE, (2 * BLOCK) + at, true),
                       "a comparison");
    }
}

Test(durable, requests_with_fua)
{
    for_all_shapes(change_with_fua, false);
}

/* Checks that each operation on the whole disk leaves nothing unflushed. */
static void edit(struct chain *chain)
{
    struct rt *rt = &chain->fake.rt;
    struct vhd *disk = chain->disks[0];
    char why[VHD_WHY_BYTES];
    struct vhd_claim claim;
    struct vhd_moved moved;
    uint64_t freed = 0;
    if (chain->options.kind != VHD_FIXED) {
        expect_durable(chain, vhd_claim_from(rt, disk, 3 * BLOCK, &claim, RT_FOREVER), "a claim");
        cr_assert(change(chain, RT_DISK_WRITE, 0, false) == RT_OK);
        expect_durable(chain, vhd_compact(rt, disk, &freed, RT_FOREVER), "compacting");
    }
    if (chain->options.kind != VHD_DIFFERENCING) {
        expect_durable(chain, vhd_resize(rt, disk, 9 * BLOCK, why, RT_FOREVER), "growing");
        expect_durable(chain, vhd_resize(rt, disk, 5 * BLOCK, why, RT_FOREVER), "shrinking");
        return;
    }
    const struct vhd_file file = file_medium(&chain->files[0]);
    expect_durable(chain, vhd_rewrite_header(rt, &file, &chain->options, RT_FOREVER),
                   "a new header");
    chain->options.parent_path = "C:\\elsewhere\\below";
    expect_durable(chain, vhd_reconnect(rt, disk, &chain->options, why, RT_FOREVER),
                   "reconnecting");
    expect_durable(chain, vhd_merge_block(rt, disk, &moved, RT_FOREVER), "a step of a merge");
}

Test(durable, changes_of_the_whole_disk)
{
    for_all_shapes(edit, false);
}

/* Checks which writes to a remote file bypass its cache. A remote medium may lose its cache at
 * any time, so only guest data may be cached, and not data that hides the parent's. */
static void write_to_remote(struct chain *chain)
{
    const struct file *file = &chain->files[0];
    uint32_t cached = 0;
    cr_assert(change(chain, RT_DISK_WRITE, BLOCK, false) == RT_OK);
    disk_do(&chain->fake.rt, chain->disks[0], RT_DISK_FLUSH, 0, 0);
    for (uint32_t i = 0; i < file->log_count; i++) {
        cached += file->log[i].kind == CHANGE_WRITE && !file->log[i].fua;
    }
    cr_expect_eq(cached, chain->options.kind == VHD_DIFFERENCING ? 0U : 1U,
                 "format %d, kind %d: %u", chain->options.format, chain->options.kind, cached);
}

Test(durable, structures_pass_the_cache_of_a_remote_file)
{
    for_all_shapes(write_to_remote, true);
}

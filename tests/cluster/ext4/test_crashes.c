/* tests/cluster/ext4/test_crashes.c - the power fails at every single write; every request and every
 * allocation fails once (E1 to E3, E5). */
#include "tests/cluster/ext4/model.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

TestSuite(crashes, .init = set_up, .fini = tear_down);

/* The number of random subsets of the cached writes that are tried at each power failure,
 * besides the subset that e2fsck checks. */
#define SUBSETS 4u

struct sweep {
    struct volume volume;
    struct model before, after; /* The expected files before and after the step in progress. */
    uint32_t steps;
    uint32_t e2fsck_every;
};

/* In these steps a directory block and an extent node are logged and freed, and their blocks are
 * reused for file data. */
static const struct step script[] = {
    {MKDIR, "/d", 0, NULL},        {CREATE, "/d/a", 0, NULL},     {RENAME, "/d/a", 0, "/a"},
    {DELETE, "/d", 0, NULL},       {ALLOCATE, "/a", 4096, NULL},  {CREATE, "/b", 0, NULL},
    {ALLOCATE, "/b", 4096, NULL},  {ALLOCATE, "/a", 8192, NULL},  {ALLOCATE, "/b", 8192, NULL},
    {ALLOCATE, "/a", 12288, NULL}, {ALLOCATE, "/b", 12288, NULL}, {ALLOCATE, "/a", 16384, NULL},
    {ALLOCATE, "/b", 16384, NULL}, {ALLOCATE, "/a", 20000, NULL}, {TRUNCATE, "/a", 700, NULL},
    {ALLOCATE, "/b", 60000, NULL}, {RECOVER, "", 0, NULL},        {DELETE, "/b", 0, NULL},
    {ALLOCATE, "/a", 30000, NULL}, {GROW, "", 300 * MIB, NULL},   {REMOUNT, "", 0, NULL},
};

/* Fails the test unless the volume matches the model and passes ext4_check. */
static void require_files(const struct model *model, struct volume *volume)
{
    const char *difference = model_difference(model, volume);
    REQUIRE(difference == NULL, "%s", difference);
    REQUIRE(ext4_check(volume->fs, RT_FOREVER) == RT_OK, "%s", ext4_why(volume->fs));
}

/* Mounts the volume, which must match the model from before or after the current step. Returns
 * the matching model. */
static const struct model *recover(const struct sweep *sweep, struct volume *volume)
{
    volume_mount(volume);
    const struct model *model =
        model_difference(&sweep->after, volume) == NULL ? &sweep->after : &sweep->before;
    require_files(model, volume);
    return model;
}

/* Simulates a power failure and checks that e2fsck and our driver recover the same files. Writes
 * are torn only at KiB boundaries, because e2fsck cannot replay the journal over a torn
 * superblock. */
static void judge_with_e2fsck(const struct sweep *sweep)
{
    struct volume ours, theirs;
    volume_lose_power(&sweep->volume, 1024, &ours);
    volume_save(&ours);
    const char *output = shell("e2fsck -fp img || [ $? = 1 ]");
    REQUIRE(strstr(output, "FIXED") == NULL && strstr(output, "CLEARED") == NULL &&
                strstr(output, "corrupt") == NULL,
            "%s", output);
    volume_load(&theirs);
    volume_mount(&theirs);
    require_files(recover(sweep, &ours), &theirs);
    volume_judge(&ours);
    volume_close(&theirs);
    volume_close(&ours);
}

/* Simulates power failures at the current write on copies of the volume, and checks that each
 * copy recovers. */
static void lose_power(void *context)
{
    const struct sweep *sweep = context;
    name_case("step %u, write %" PRIu64, sweep->steps, sweep->volume.writes);
    for (uint32_t i = 0; i < SUBSETS; i++) {
        struct volume crashed;
        volume_lose_power(&sweep->volume, 512, &crashed);
        recover(sweep, &crashed);
        volume_close(&crashed);
    }
    if (sweep->volume.writes % sweep->e2fsck_every == 0) {
        judge_with_e2fsck(sweep);
    }
}

/* Applies the step to the model and to the volume, and checks that the results agree. */
static void take(struct sweep *sweep, const struct step *step)
{
    name_case("step %u", ++sweep->steps);
    enum rt_error wanted = step_in_model(&sweep->after, step);
    CHECK(step_on_volume(&sweep->volume, step) == wanted);
    step_write(&sweep->after, &sweep->volume, step);
    sweep->before = sweep->after;
}

/* Runs the given steps, and then random steps until the disk has received `writes` writes. A
 * power failure is simulated at every write. */
static void run_sweep(struct sweep *sweep, const struct step *steps, size_t count, uint32_t writes)
{
    sweep->volume.writes = 0;
    volume_watch(&sweep->volume, lose_power, sweep);
    for (size_t i = 0; i < count || sweep->volume.writes < writes; i++) {
        struct step step = i < count ? steps[i] : step_draw(&sweep->after);
        take(sweep, &step);
    }
    volume_judge(&sweep->volume);
    volume_close(&sweep->volume);
    CHECK(test_node.allocations == 0 && page_pool_live(test_node.pool) == 0);
}

static void format_with_room_to_grow(struct volume *volume, uint32_t block_bytes)
{
    volume_init(volume, 300 * MIB);
    volume->medium.info.sectors = 16 * MIB / 512;
    volume->medium.thin = false; /* Freed blocks keep their content. */
    volume_format(volume, block_bytes);
}

Test(crashes, at_every_write_of_our_own_file_system)
{
    static struct sweep sweep = {.e2fsck_every = 1};
    format_with_room_to_grow(&sweep.volume, 4096);
    run_sweep(&sweep, script, COUNT(script), is_long_run() ? 1000 : 100);
}

Test(crashes, at_every_write_of_an_image_from_mke2fs)
{
    static struct sweep sweep;
    sweep.e2fsck_every = is_long_run() ? 1 : 10;
    mke2fs("-b 1024", "16M");
    shell("truncate -s 300M img");
    volume_load(&sweep.volume);
    volume_mount(&sweep.volume);
    run_sweep(&sweep, script, COUNT(script), is_long_run() ? 1000 : 100);
}

/* Small block groups make a file of 80 MiB too large for one transaction, and soon fill the
 * journal. */
Test(crashes, in_operations_of_several_transactions)
{
    static const struct step steps[] = {
        {CREATE, "/a", 0, NULL},          {ALLOCATE, "/a", 80 * MIB, NULL},
        {TRUNCATE, "/a", 5000, NULL},     {ALLOCATE, "/a", 80 * MIB, NULL},
        {DELETE, "/a", 0, NULL},          {CREATE, "/b", 0, NULL},
        {ALLOCATE, "/b", 80 * MIB, NULL},
    };
    static struct sweep sweep;
    sweep.e2fsck_every = is_long_run() ? 1 : 10;
    mke2fs(
        "-b 1024 -g 256 -G 512 -N 16 -J size=1 -O ^resize_inode,sparse_super2 -E num_backup_sb=0",
        "96M");
    volume_load(&sweep.volume);
    volume_mount(&sweep.volume);
    run_sweep(&sweep, steps, COUNT(steps), 0);
}

/* The node crashes while its commit block is being written, and the next mount reads that block
 * from the disk's volatile cache. */
Test(crashes, after_the_replay_of_a_log_that_was_not_durable)
{
    static struct sweep sweep = {.e2fsck_every = UINT32_MAX};
    struct volume *volume = &sweep.volume;
    format_with_room_to_grow(volume, 4096);
    volume_watch(volume, lose_power, &sweep);
    for (size_t i = 0; i < 4; i++) {
        OK(step_in_model(&sweep.after, &script[i]));
        OK(step_on_volume(volume, &script[i]));
        CHECK(volume->cached[volume->cached_count - 1].durable);
        volume->cached[volume->cached_count - 1].durable = false;
        volume_mount(volume);
        sweep.before = sweep.after;
    }
    volume_close(volume);
}

/* Checks that a power failure at the current write leaves either no file system or a valid,
 * empty file system. */
static void find_blank_or_whole(void *context)
{
    static const struct model empty;
    const struct volume *volume = context;
    /* The first write is skipped: it erases the previous file system, which a torn write leaves
     * damaged. */
    for (uint32_t i = 0; volume->writes > 1 && i < 10 * SUBSETS; i++) {
        struct volume crashed;
        volume_lose_power(context, 512, &crashed);
        if (volume_try_mount(&crashed) != RT_NOT_FOUND) {
            REQUIRE(crashed.fs != NULL, "%s", crashed.why);
            require_files(&empty, &crashed);
        }
        volume_close(&crashed);
    }
}

Test(crashes, while_formatting_leave_a_blank_disk_or_a_file_system)
{
    for (uint32_t block_bytes = 1024; block_bytes <= 4096; block_bytes *= 4) {
        struct volume volume;
        volume_init(&volume, 200 * MIB);
        volume_watch(&volume, find_blank_or_whole, &volume);
        volume_format(&volume, block_bytes);
        volume.writes = 0;
        volume_format(&volume, 4096 * 1024 / block_bytes); /* Reformat with the other block size. */
        volume_close(&volume);
    }
}

/* ---- failures that the node survives ---- */

/* A countdown to the allocation that fails, or 0 if none fails. */
static uint32_t allocations_left;

static void *allocate_or_fail(struct rt *rt, size_t bytes)
{
    bool fails = allocations_left > 0 && --allocations_left == 0;
    return fails ? NULL : offline_node_of(NULL).rt.node->alloc(rt, bytes);
}

/* Runs the script up to step `index`, in which the `nth` request (RT_MEDIUM) or allocation
 * (RT_NO_MEMORY) fails. Returns whether the step reached that request or allocation. */
static bool fail_in_step(size_t index, enum rt_error failure, uint32_t nth)
{
    static struct sweep sweep;
    struct volume *volume = &sweep.volume;
    sweep = (struct sweep){0};
    format_with_room_to_grow(volume, 1024);
    for (size_t i = 0; i < index; i++) {
        take(&sweep, &script[i]);
    }
    name_case("step %zu, error %d at opportunity %u", index + 1, failure, nth);
    OK(step_in_model(&sweep.after, &script[index]));
    volume->fails_at = failure == RT_MEDIUM ? volume->requests + nth : 0;
    allocations_left = failure == RT_NO_MEMORY ? nth : 0;
    enum rt_error err = step_on_volume(volume, &script[index]);
    bool fired = volume->requests >= volume->fails_at && allocations_left == 0;
    volume->fails_at = allocations_left = 0;
    CHECK(err == (fired ? failure : RT_OK));
    if (fired && script[index].kind < REMOUNT) {
        struct ext4_info info;
        ext4_info(volume->fs, &info);
        require_files(&sweep.before, volume);
        CHECK(step_on_volume(volume, &script[index]) == (info.failed ? RT_MEDIUM : RT_OK));
    }
    recover(&sweep, volume);
    volume_close(volume);
    CHECK(test_node.allocations == 0);
    return fired;
}

Test(crashes, a_failed_call_changes_nothing_or_stops_all_changes)
{
    static struct rt_node_table table;
    table = *test_node.rt.node;
    table.alloc = allocate_or_fail;
    test_node.rt.node = &table;
    for (size_t i = 0; i < COUNT(script); i++) {
        for (uint32_t nth = 1; fail_in_step(i, RT_MEDIUM, nth); nth++) {
        }
        for (uint32_t nth = 1; fail_in_step(i, RT_NO_MEMORY, nth); nth++) {
        }
    }
}

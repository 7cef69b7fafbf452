/* tests/lib/ext4/volume.c - the disk under the tests of ext4, and the tools that judge it. */
#include "tests/lib/ext4/volume.h"

#include "san/scsi/scsi_device.h"
#include "sim/chance.h"

#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

struct offline_node test_node;
static char folder[] = "/tmp/orrery-ext4-XXXXXX", case_name[512];

void set_up(void)
{
    test_node = offline_node_of(page_pool_new());
    CHECK(mkdtemp(folder) != NULL && chdir(folder) == 0);
}

void tear_down(void)
{
    shell("rm -r %s", folder);
    page_pool_close(test_node.pool);
}

void fail_test(const char *file, int line, const char *format, ...)
{
    char text[2048];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    cr_assert_fail("%s:%d: %s: %s", file, line, case_name, text);
    abort();
}

void name_case(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(case_name, sizeof case_name, format, arguments);
    va_end(arguments);
}

bool is_long_run(void)
{
    const char *value = getenv("ORRERY_TEST_LONG");
    return value != NULL && strcmp(value, "1") == 0;
}

uint64_t draw_below(uint64_t bound)
{
    static uint64_t ordinal;
    return chance_below(chance_key(1, "ext4", "test"), ordinal++, bound);
}

/* ---- tools ---- */

const char *shell(const char *format, ...)
{
    static char output[1 << 16];
    char command[4096] = "export PATH=$PATH:/usr/sbin:/sbin LC_ALL=C; ";
    size_t start = strlen(command);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(command + start, sizeof command - start, format, arguments);
    va_end(arguments);
    int fd = open("output", O_RDWR | O_CREAT | O_TRUNC, 0600), status = 0;
    CHECK(fd >= 0);
    pid_t child = fork();
    if (child == 0) {
        dup2(fd, STDOUT_FILENO);
        dup2(fd, STDERR_FILENO);
        execl("/bin/sh", "sh", "-ec", command, (char *)NULL);
        _exit(127);
    }
    CHECK(waitpid(child, &status, 0) == child);
    ssize_t length = pread(fd, output, sizeof output - 1, 0);
    CHECK(length >= 0 && close(fd) == 0);
    output[length] = '\0';
    REQUIRE(status == 0, "%s\n%s", command + start, output);
    return output;
}

void mke2fs(const char *options, const char *size)
{
    shell("rm -f img; truncate -s %s img; mke2fs -q -F -t ext4 %s img", size, options);
}

const char *debugfs(const char *commands)
{
    return shell("echo '%s' | debugfs -w -f - img", commands);
}

/* ---- the cache ---- */

static void remember(struct volume *volume, struct cached_write write)
{
    struct cached_write *cached =
        realloc(volume->cached, (volume->cached_count + 1) * sizeof write);
    CHECK(cached != NULL);
    volume->cached = cached;
    cached[volume->cached_count++] = write;
}

static uint8_t *copy_of(const struct volume *volume, uint64_t offset, uint64_t length)
{
    uint8_t *bytes = malloc(length);
    memory_disk_read(&volume->disk, offset, bytes, length);
    return bytes;
}

static void flush(struct volume *volume)
{
    for (uint32_t i = 0; i < volume->cached_count; i++) {
        const struct cached_write *write = &volume->cached[i];
        memory_disk_write(&volume->flushed, write->offset, write->bytes, write->length);
        free(write->bytes);
    }
    volume->cached_count = 0;
}

static void note_write(struct volume *volume, const struct rt_disk_request *request)
{
    uint64_t offset = request->sector * 512, length = request->sectors * 512;
    bool has_data = request->op == RT_DISK_WRITE;
    CHECK(!volume->medium.info.read_only);
    CHECK(request->op != RT_DISK_UNMAP || volume->medium.thin);
    volume->writes++;
    volume->written_bytes += has_data ? length : 0;
    if (volume->after_write != NULL) {
        remember(volume,
                 (struct cached_write){offset, length,
                                       has_data ? copy_of(volume, offset, length) : NULL, false});
        /* During the callback, even a write with FUA is not durable yet. */
        volume->after_write(volume->context);
        volume->cached[volume->cached_count - 1].durable = request->fua;
    }
}

static enum rt_error run(struct rt *rt, void *context, struct rt_disk_request *request,
                         rt_time deadline)
{
    struct volume *volume = context;
    bool fails = ++volume->requests == volume->fails_at;
    CHECK((request->sector | request->sectors) * 512 % volume->medium.block_bytes == 0);
    if (fails && draw_below(2) == 0) {
        return RT_MEDIUM;
    }
    enum rt_error err = memory_disk_medium(&volume->disk).run(rt, &volume->disk, request, deadline);
    if (request->op == RT_DISK_FLUSH) {
        flush(volume);
    } else if (request->op != RT_DISK_READ) {
        note_write(volume, request);
    }
    return fails ? RT_MEDIUM : err;
}

static void attach(struct volume *volume)
{
    *volume = (struct volume){.disk = volume->disk, .medium = memory_disk_medium(&volume->disk)};
    volume->medium.run = run;
    volume->medium.context = volume;
}

void volume_watch(struct volume *volume, void (*after_write)(void *context), void *context)
{
    memory_disk_copy(&volume->flushed, &volume->disk);
    volume->after_write = after_write;
    volume->context = context;
}

void volume_lose_power(const struct volume *volume, uint32_t unit_bytes, struct volume *out)
{
    enum { KEPT, LOST, TORN, FATES };
    memory_disk_copy(&out->disk, &volume->flushed);
    attach(out);
    for (uint32_t i = 0; i < volume->cached_count; i++) {
        const struct cached_write *write = &volume->cached[i];
        uint64_t fate = write->durable ? KEPT : draw_below(write->length <= MIB ? FATES : TORN);
        uint64_t unit =
            fate == TORN && write->length % unit_bytes == 0 ? unit_bytes : write->length;
        for (uint64_t at = 0; fate != LOST && at < write->length; at += unit) {
            if (fate == KEPT || draw_below(2) == 0) {
                memory_disk_write(&out->disk, write->offset + at,
                                  write->bytes != NULL ? write->bytes + at : NULL, unit);
            }
        }
    }
}

/* ---- the volume ---- */

void volume_init(struct volume *volume, uint64_t bytes)
{
    memory_disk_init(&volume->disk, test_node.pool, bytes);
    attach(volume);
}

void volume_load(struct volume *volume)
{
    size_t length;
    uint8_t *bytes = sparse_file_read("img", GIB, &length, volume->why, sizeof volume->why);
    REQUIRE(bytes != NULL, "%s", volume->why);
    const struct sparse_file file = {bytes, length};
    volume_init(volume, sparse_file_size(file));
    memory_disk_fill(&volume->disk, file);
    free(bytes);
}

void volume_save(const struct volume *volume)
{
    unlink("img");
    int fd = open("img", O_WRONLY | O_CREAT | O_EXCL, 0600);
    CHECK(fd >= 0 && memory_disk_save(&volume->disk, fd) && close(fd) == 0);
}

void volume_close(struct volume *volume)
{
    ext4_free(volume->fs);
    if (volume->after_write != NULL) {
        flush(volume);
        free(volume->cached);
        memory_disk_close(&volume->flushed);
    }
    memory_disk_close(&volume->disk);
}

void volume_format(struct volume *volume, uint32_t block_bytes)
{
    const struct ext4_format_options options = {
        .label = "Volume1", .uuid = {1, 2, 3}, .block_bytes = block_bytes};
    REQUIRE(ext4_format(&test_node.rt, &volume->medium, &options, volume->why, RT_FOREVER) == RT_OK,
            "%s", volume->why);
    volume_mount(volume);
}

enum rt_error volume_try_mount(struct volume *volume)
{
    ext4_free(volume->fs);
    volume->fs = NULL;
    return ext4_mount(&test_node.rt, &volume->medium, &volume->fs, volume->why, RT_FOREVER);
}

void volume_mount(struct volume *volume)
{
    REQUIRE(volume_try_mount(volume) == RT_OK, "%s", volume->why);
}

void volume_judge(struct volume *volume)
{
    REQUIRE(ext4_check(volume->fs, RT_FOREVER) == RT_OK, "%s", ext4_why(volume->fs));
    OK(ext4_unmount(volume->fs, RT_FOREVER));
    volume_save(volume);
    const char *output = shell("exec e2fsck -fn img");
    REQUIRE(strchr(output, '?') == NULL && strstr(output, "Warning") == NULL &&
                strstr(output, "backup") == NULL,
            "%s", output);
}

/* ---- files ---- */

struct ext4_file file_at(struct volume *volume, const char *path)
{
    struct ext4_file file;
    REQUIRE(ext4_lookup(volume->fs, path, &file, RT_FOREVER) == RT_OK, "%s %s", path,
            ext4_why(volume->fs));
    return file;
}

uint32_t file_create(struct volume *volume, const char *path, uint64_t bytes)
{
    struct ext4_file file;
    OK(ext4_create(volume->fs, path, EXT4_FILE, &file, RT_FOREVER));
    OK(ext4_allocate(volume->fs, file.inode, bytes, RT_FOREVER));
    return file.inode;
}

/* One extent of a file, in bytes. Initialize it with {0} before the first next_piece. */
struct piece {
    uint64_t in_file, on_disk, length;
};

/* Advances `piece` to the file's next extent, clipped at byte `end`. Returns false if there is
 * none. */
static bool next_piece(struct volume *volume, uint32_t inode, uint64_t end, struct piece *piece)
{
    struct ext4_extent extent;
    uint32_t count;
    OK(ext4_map(volume->fs, inode, (piece->in_file + piece->length + 511) / 512, &extent, 1, &count,
                RT_FOREVER));
    if (count == 0 || extent.file_sector * 512 >= end) {
        return false;
    }
    *piece =
        (struct piece){extent.file_sector * 512, extent.medium_sector * 512, extent.sectors * 512};
    piece->length = piece->length < end - piece->in_file ? piece->length : end - piece->in_file;
    return true;
}

void file_read(struct volume *volume, uint32_t inode, uint8_t *bytes, uint64_t length)
{
    memset(bytes, 0, length);
    for (struct piece piece = {0}; next_piece(volume, inode, length, &piece);) {
        memory_disk_read(&volume->disk, piece.on_disk, bytes + piece.in_file, piece.length);
    }
}

void file_write(struct volume *volume, uint32_t inode, const uint8_t *bytes, uint64_t length)
{
    uint64_t written = 0;
    for (struct piece piece = {0}; next_piece(volume, inode, length, &piece);) {
        memory_disk_write(&volume->disk, piece.on_disk, bytes + piece.in_file, piece.length);
        if (volume->after_write != NULL) {
            remember(volume,
                     (struct cached_write){piece.on_disk, piece.length,
                                           copy_of(volume, piece.on_disk, piece.length), true});
        }
        written += piece.length;
    }
    REQUIRE(written == length, "inode %u has a hole", inode);
}

/* The POSIX side passes the cases, with two nodes on the loopback network, and what calls return there is what they return in the simulator. Time
 * jumps while nothing happens (rt/posix_node.h), so nothing depends on how busy the host is. */
#include <criterion/criterion.h>

#include "rt/posix_node.h"
#include "tests/rt/cases.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define QUIET_MS   30u
#define NOBODY     0x7fffffffu /* the loopback network's broadcast address: no connection leads there */
#define NOT_ROOT   65534u      /* whom permissions bind */
#define PATH_BYTES 64u

struct act {
    struct rt_part part;
    void (*body)(struct rt_part *part);
};

static void perform(struct rt *rt, void *context)
{
    struct act *act = context;
    (void)rt;
    act->body(&act->part);
    act->part.done = true;
}

/* ---- a folder for what the nodes keep --------------------------------------------------------------------------------------------- */

struct folder {
    char path[PATH_BYTES], disk[PATH_BYTES], full[PATH_BYTES], denied[PATH_BYTES];
};

static void make_file(char path[PATH_BYTES], const char *folder, const char *name, uint64_t bytes,
                      mode_t mode)
{
    snprintf(path, PATH_BYTES, "%s/%s", folder, name);
    int fd = open(path, O_CREAT | O_WRONLY | O_TRUNC, mode);
    cr_assert(fd >= 0 && ftruncate(fd, (off_t)bytes) == 0);
    close(fd);
}

/* Files cannot grow beyond RT_CASE_DISK_BYTES from here on: that is the space there is on a disk that is twice as large. */
static void open_folder(struct folder *folder)
{
    const struct rlimit limit = {RT_CASE_DISK_BYTES, RLIM_INFINITY};
    snprintf(folder->path, PATH_BYTES, "/tmp/orrery-rt-XXXXXX");
    cr_assert(mkdtemp(folder->path) != NULL);
    make_file(folder->denied, folder->path, "denied", RT_CASE_DISK_BYTES, 0);
    if (geteuid() == 0) {
        cr_assert(chown(folder->path, NOT_ROOT, NOT_ROOT) == 0);
        cr_assert(seteuid(NOT_ROOT) == 0);
    }
    make_file(folder->full, folder->path, "full", 2 * RT_CASE_DISK_BYTES, 0600);
    signal(SIGXFSZ, SIG_IGN);
    cr_assert(setrlimit(RLIMIT_FSIZE, &limit) == 0);
}

static void close_folder(const struct folder *folder)
{
    char command[PATH_BYTES + 16];
    snprintf(command, sizeof command, "rm -rf '%s'", folder->path);
    cr_assert(system(command) == 0);
    cr_assert(seteuid(getuid()) == 0); /* what looks for leaks at the end may do that again */
}

/* ---- a place on the loopback network ------------------------------------------------------------------------------------------------ */

/* The first of two addresses that no other process of this test has. */
static uint32_t own_address(void)
{
    return 0x7f800001u + (((uint32_t)getpid() & 0x1fffffu) << 2);
}

static bool is_free(int type, uint16_t port)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
    int fd = socket(AF_INET, type | SOCK_CLOEXEC, 0);
    bool is_bound = bind(fd, (const struct sockaddr *)&address, sizeof address) == 0;
    close(fd);
    return is_bound;
}

/* A port that nobody on this host has at all addresses, nor the next one. Others that run this test have them at theirs. */
static uint16_t find_port(void)
{
    for (uint16_t port = 7000 + (uint16_t)(getpid() % 10000 * 2); port < 32000; port += 2) {
        uint16_t next = (uint16_t)(port + 1);
        if (is_free(SOCK_STREAM, port) && is_free(SOCK_STREAM, next) && is_free(SOCK_DGRAM, port) &&
            is_free(SOCK_DGRAM, next)) {
            return port;
        }
    }
    cr_assert(false, "no port is free");
    return 0;
}

/* ---- cases ------------------------------------------------------------------------------------------------------------------------- */

static void complain(void *context, const char *line)
{
    (void)context;
    fprintf(stderr, "node: %s\n", line);
}

static void describe(struct rt_part *part, struct folder *folder, struct posix_loop *loop,
                     uint32_t i, uint16_t port)
{
    uint32_t first = own_address();
    char store[PATH_BYTES + 8];
    snprintf(store, sizeof store, "%s/node%u", folder->path, i + 1);
    const struct posix_node_options options = {
        .name = i == 0 ? "node1" : "node2", .ip4 = first + i, .store = store, .log = complain};
    part->rt = posix_node_new(loop, &options);
    cr_assert(part->rt != NULL);
    part->here = (struct rt_address){first + i, port};
    part->there = (struct rt_address){first + 1 - i, port};
    part->nobody = (struct rt_address){NOBODY, port};
    part->disk = folder->disk;
    part->full = folder->full;
    part->denied = folder->denied;
}

static void check_part(const struct rt_case *c, const struct act *act, const char *which)
{
    const struct rt_part *part = &act->part;
    cr_expect(act->body == NULL || part->done, "%s: the %s part did not end", c->name, which);
    cr_expect(part->failed == NULL, "%s: the %s part, line %d: %s", c->name, which,
              part->failed_line, part->failed);
    cr_expect(posix_node_pages(part->rt) == 0, "%s: the %s part left %llu pages", c->name, which,
              (unsigned long long)posix_node_pages(part->rt));
    cr_expect(posix_node_streams(part->rt) == 0, "%s: the %s part left streams", c->name, which);
}

static void run_case(const struct rt_case *c, struct folder *folder, struct act acts[2])
{
    struct posix_loop *loop = posix_loop_new(&(struct posix_loop_options){.quiet_ms = QUIET_MS});
    uint16_t port = find_port();
    cr_assert(loop != NULL);
    make_file(folder->disk, folder->path, "disk", RT_CASE_DISK_BYTES, 0600);
    for (uint32_t i = 0; i < 2; i++) {
        acts[i] = (struct act){.body = i == 0 ? c->first : c->second};
        describe(&acts[i].part, folder, loop, i, port);
    }
    for (uint32_t i = 0; i < 2; i++) {
        struct rt_task *task = NULL;
        if (acts[i].body != NULL) {
            cr_assert(rt_spawn(acts[i].part.rt, "part", perform, &acts[i], &task) == RT_OK);
            rt_detach(acts[i].part.rt, task);
        }
    }
    posix_loop_run(loop);
    for (uint32_t i = 0; i < 2; i++) {
        check_part(c, &acts[i], i == 0 ? "first" : "second");
        posix_node_free(acts[i].part.rt);
    }
    posix_loop_free(loop);
}

/* What calls returned here and there, one after the other. */
static void compare_with_simulator(const struct rt_case *c, const struct act acts[2])
{
    struct rt_part parts[2];
    simulator_run_case(c, "0%", parts);
    for (uint32_t i = 0; i < 2; i++) {
        const struct rt_part *here = &acts[i].part, *there = &parts[i];
        cr_expect(here->said_count == there->said_count,
                  "%s: part %u heard %u answers here, %u in the simulator", c->name, i + 1,
                  here->said_count, there->said_count);
        for (uint32_t j = 0; j < here->said_count && j < there->said_count; j++) {
            cr_expect(here->said[j] == there->said[j],
                      "%s: answer %u to part %u is %d here, %d in the simulator", c->name, j + 1,
                      i + 1, here->said[j], there->said[j]);
        }
    }
}

static void run_cases(const struct rt_case *cases)
{
    struct folder folder;
    struct act acts[2];
    open_folder(&folder);
    for (const struct rt_case *c = cases; c->name != NULL; c++) {
        run_case(c, &folder, acts);
        compare_with_simulator(c, acts);
    }
    close_folder(&folder);
}

Test(posix, streams)
{
    run_cases(rt_cases_streams);
}

Test(posix, tasks_memory_and_pages)
{
    run_cases(rt_cases_tasks);
}

Test(posix, the_store)
{
    run_cases(rt_cases_store);
}

Test(posix, disks)
{
    run_cases(rt_cases_disks);
}

/* ---- what only a real host can get wrong ---- */

static void run_alone(const struct posix_node_options *options, void (*body)(struct rt *, void *))
{
    struct posix_loop *loop = posix_loop_new(&(struct posix_loop_options){0});
    struct rt *rt = posix_node_new(loop, options);
    struct rt_task *task = NULL;
    cr_assert(rt != NULL && rt_spawn(rt, "alone", body, (void *)options->store, &task) == RT_OK);
    rt_detach(rt, task);
    posix_loop_run(loop);
    posix_node_free(rt);
    posix_loop_free(loop);
}

/* A table is nothing but pointers to functions. */
static void expect_whole(const char *name, const void *table, size_t bytes)
{
    for (size_t at = 0; at < bytes; at += sizeof(void (*)(void))) {
        void (*call)(void) = NULL;
        memcpy((void *)&call, (const char *)table + at, sizeof call);
        cr_expect(call != NULL, "call %zu of the table for %s", at / sizeof call, name);
    }
}

static void look_at_tables(struct rt *rt, void *context)
{
    struct rt_vm_disk_request *request = NULL;
    struct rt_stream_table streams = *rt->streams;
    struct rt_page_table pages = *rt->pages;
    struct rt_disk_table disks = *rt->disks;
    (void)context;
    memset((void *)&streams.read_pages, 1, sizeof streams.read_pages); /* rt.h does without these */
    memset((void *)&streams.writable, 1, sizeof streams.writable);
    memset((void *)&streams.carry_requests, 1, sizeof streams.carry_requests);
    memset((void *)&disks.seize, 1, sizeof disks.seize);
    memset((void *)&pages.crc32c_many, 1, sizeof pages.crc32c_many);
    memset((void *)&pages.unref_many, 1, sizeof pages.unref_many);
    expect_whole("the node", rt->node, sizeof *rt->node);
    expect_whole("streams", &streams, sizeof streams);
    expect_whole("disks", &disks, sizeof disks);
    expect_whole("the store", rt->store, sizeof *rt->store);
    expect_whole("pages", &pages, sizeof pages);
    expect_whole("VMs", rt->vms, sizeof *rt->vms);
    cr_expect_eq(rt_vm_disk_next(rt, rt_now(rt) + 1000, &request), RT_TIMED_OUT);
}

Test(posix, no_call_is_null)
{
    run_alone(&(struct posix_node_options){.name = "node"}, look_at_tables);
}

static void read_without_descriptors(struct rt *rt, void *context)
{
    struct rlimit usual;
    char key[64];
    uint32_t length = 0;
    (void)context;
    cr_assert_eq(rt_store_put(rt, "key", "x", 1, RT_FOREVER), RT_OK);
    cr_assert(getrlimit(RLIMIT_NOFILE, &usual) == 0);
    cr_assert(setrlimit(RLIMIT_NOFILE, &(struct rlimit){0, usual.rlim_max}) == 0);
    enum rt_error got = rt_store_get(rt, "key", key, sizeof key, &length);
    enum rt_error listed = rt_store_next(rt, "", "", key, sizeof key);
    cr_assert(setrlimit(RLIMIT_NOFILE, &usual) == 0);
    cr_expect_eq(got, RT_MEDIUM);
    cr_expect_eq(listed, RT_MEDIUM);
    cr_expect_eq(rt_store_get(rt, "key", key, sizeof key, &length), RT_OK);
    cr_expect_eq(rt_store_get(rt, "other", key, sizeof key, &length), RT_NOT_FOUND);
}

Test(posix, a_key_that_cannot_be_read_is_not_absent)
{
    struct folder folder;
    open_folder(&folder);
    run_alone(&(struct posix_node_options){.name = "node", .store = folder.path},
              read_without_descriptors);
    close_folder(&folder);
}

static uint64_t monotonic_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return ((uint64_t)now.tv_sec * 1000000000) + (uint64_t)now.tv_nsec;
}

/* With a socket open, libuv polls. Some of these sleeps end just as it begins its turn. */
static void sleep_beside_a_socket(struct rt *rt, void *context)
{
    struct rt_listener *listener = NULL;
    struct rt_stream *stream = NULL;
    struct rt_address peer;
    (void)context;
    cr_assert_eq(rt_listen(rt, (struct rt_address){own_address(), find_port()}, 1, &listener),
                 RT_OK);
    for (rt_time i = 0; i < 1500; i++) {
        cr_assert_eq(rt_accept(rt, listener, rt_now(rt) + 500000, &stream, &peer), RT_TIMED_OUT);
        /* libuv counts whole milliseconds, so the next wait begins shortly before one ends. */
        uint64_t phase = 930000 + (uint64_t)i % 40 * 1000;
        while ((monotonic_ns() + 1000000 - phase) % 1000000 > 100000) {
            (void)!usleep(20);
        }
    }
    rt_close_listener(rt, listener);
}

Test(posix, no_timer_is_lost, .timeout = 600)
{
    run_alone(&(struct posix_node_options){.name = "node"}, sleep_beside_a_socket);
}

/* A VM on a disk (cluster/vms/saved_vm.h): what comes back is what was saved, and damage of any part is found. */
#include <criterion/criterion.h>

#include "cluster/vms/saved_vm.h"
#include "language/scenario_load.h"
#include "rt/wire_bytes.h"
#include "sim/assert.h"
#include "testbed/world/services/service_vms.h"
#include "tests/lib/migration/rig.h"

#include <stdio.h>
#include <string.h>

static const char text[] =
    "name: saved\n"
    "networks:\n"
    "  lan:  {rate: 1Gbit/s, delay: 5us}\n"
    "nodes:\n"
    "  node1..node2: {cores: 2, memory: 64MiB, nics: [lan]}\n"
    "vms:\n"
    "  web:\n"
    "    node: node1\n"
    "    memory: 6MiB\n"
    "    nics: [lan]\n"
    "    guest: {content: {zero: 40%, compressible: 20%}, writers: [{pages: 1MiB, touch: 900/s}]}\n"
    "end: {at: 9s}\n";

/* A disk of pages that both nodes reach. It keeps the very pages; a write of less than a page makes one of bytes. */
#define DISK_PAGES    6400u
#define HEADER_CRC_AT 60u

struct shelf {
    struct rt *rt; /* whose ledger holds the pages: the first node's */
    struct rt_page pages[DISK_PAGES];
    uint32_t writes, reads, flushes, zero_pages;
    uint32_t unflushed;  /* writes without FUA since the last flush */
    uint32_t fail_write; /* the write of this number, from 1, and all later ones fail */
    uint32_t version;    /* if not 0, the header is stored as a valid one of this version */
    uint64_t damage;     /* this page and one bit of it are read wrong; 0: none */
};

static void put(struct shelf *shelf, const struct rt_disk_request *request)
{
    uint64_t page = request->sector / 8;
    uint8_t *bytes = rt_alloc(shelf->rt, request->sectors * 512 + RT_PAGE_BYTES);
    uint64_t at = 0;
    for (uint32_t i = 0; i < request->slices.count; i++) {
        const struct rt_slice *slice = &request->slices.items[i];
        if (slice->bytes == NULL && slice->length == RT_PAGE_BYTES) {
            rt_page_unref(shelf->rt, shelf->pages[page + i]);
            shelf->pages[page + i] = rt_page_ref(shelf->rt, slice->page);
            shelf->zero_pages += rt_page_is_zero(shelf->rt, slice->page);
            continue;
        }
        memcpy(bytes + at, slice->bytes, slice->length);
        at += slice->length;
    }
    if (page == 0 && shelf->version != 0) {
        put_be32(bytes + 4, shelf->version);
        put_be32(bytes + HEADER_CRC_AT, rt_crc32c(shelf->rt, 0, bytes, HEADER_CRC_AT));
    }
    for (uint64_t i = 0; i < (at + RT_PAGE_BYTES - 1) / RT_PAGE_BYTES; i++) {
        const struct rt_slice whole = {.bytes = bytes + i * RT_PAGE_BYTES, .length = RT_PAGE_BYTES};
        rt_page_unref(shelf->rt, shelf->pages[page + i]);
        SIM_ASSERT(rt_page_make(shelf->rt, &whole, 1, &shelf->pages[page + i]) == RT_OK);
    }
    rt_free(shelf->rt, bytes);
}

/* As slices that end in the middle of pages, as a stream may bring them. */
static void get(struct rt *rt, const struct shelf *shelf, struct rt_disk_request *request)
{
    uint64_t pages = (request->sectors + 7) / 8, left = request->sectors * 512;
    struct rt_slices *slices = &request->slices;
    slices->items = rt_alloc(rt, 2 * pages * sizeof *slices->items);
    slices->capacity = (uint32_t)(2 * pages);
    for (uint64_t i = 0; i < pages; i++) {
        struct rt_page page = shelf->pages[request->sector / 8 + i];
        uint32_t first = i % 3 == 0 ? 1000 : RT_PAGE_BYTES;
        uint8_t bytes[RT_PAGE_BYTES];
        rt_page_bytes(rt, page, 0, sizeof bytes, bytes);
        const struct rt_slice damaged = {.bytes = bytes, .length = sizeof bytes};
        bytes[100] ^= 1;
        if (shelf->damage == 0 || request->sector / 8 + i != shelf->damage) {
            page = rt_page_ref(rt, page);
        } else {
            SIM_ASSERT(rt_page_make(rt, &damaged, 1, &page) == RT_OK);
        }
        first = first < left ? first : (uint32_t)left;
        slices->items[slices->count++] = (struct rt_slice){.page = page, .length = first};
        left -= first;
        uint32_t rest = RT_PAGE_BYTES - first < left ? RT_PAGE_BYTES - first : (uint32_t)left;
        if (rest > 0) {
            slices->items[slices->count++] =
                (struct rt_slice){.page = rt_page_ref(rt, page), .offset = first, .length = rest};
            left -= rest;
        }
    }
}

static enum rt_error run_shelf(struct rt *rt, void *context, struct rt_disk_request *request,
                               rt_time deadline)
{
    struct shelf *shelf = context;
    (void)deadline;
    SIM_ASSERT(rt_sleep_until(rt, rt_now(rt) + 1000000) == RT_OK);
    switch (request->op) {
    case RT_DISK_WRITE:
        shelf->writes++;
        if (shelf->fail_write != 0 && shelf->writes >= shelf->fail_write) {
            return RT_MEDIUM;
        }
        /* V1: the header comes when all that it speaks of is durable, and is durable itself. */
        SIM_ASSERT(request->sector != 0 || (request->fua && shelf->unflushed == 0));
        shelf->unflushed += !request->fua;
        put(shelf, request);
        return RT_OK;
    case RT_DISK_READ:
        shelf->reads++;
        get(rt, shelf, request);
        return RT_OK;
    default:
        SIM_ASSERT(request->op == RT_DISK_FLUSH);
        shelf->flushes++;
        shelf->unflushed = 0;
        return RT_OK;
    }
}

/* ---- a VM goes by way of it ---------------------------------------------------------------------------------------------------- */

struct journey {
    struct world *world;
    struct shelf *shelf;
    bool skips_zeroes;
    enum rt_error wrote, found, read;
    struct saved_vm saved;
    uint32_t events[2];
};

static struct scsi_medium medium_of(struct shelf *shelf)
{
    return (struct scsi_medium){.run = run_shelf,
                                .context = shelf,
                                .info = {.sectors = DISK_PAGES * 8, .physical_sector_bytes = 4096},
                                .block_bytes = 512};
}

static void leave(struct rt *rt, void *context)
{
    struct journey *journey = context;
    const struct scsi_medium medium = medium_of(journey->shelf);
    const struct saved_vm_options options = {.id = 77, .skips_zeroes = journey->skips_zeroes};
    struct rt_vm *vm = NULL;
    SIM_ASSERT(rt_vm_find(rt, "web", &vm) == RT_OK && rt_vm_pause(rt, vm) == RT_OK);
    journey->shelf->rt = rt;
    journey->wrote = saved_vm_write(rt, &medium, vm, &options, &journey->saved);
}

static void arrive(struct rt *rt, void *context)
{
    struct journey *journey = context;
    const struct scsi_medium medium = medium_of(journey->shelf);
    struct rt *source = &journey->world->nodes[0].side->rt;
    struct rt_vm *from = NULL, *to = NULL;
    const char *why = NULL;
    SIM_ASSERT(rt_vm_find(source, "web", &from) == RT_OK);
    journey->found = saved_vm_find(rt, &medium, &journey->saved);
    journey->read = journey->found;
    if (journey->read == RT_OK) {
        journey->read = saved_vm_build(rt, &medium, &journey->saved,
                                       world_vm_record(journey->world, 1, 0), &to, &why);
    }
    if (journey->read == RT_OK) {
        journey->read = saved_vm_read(rt, &medium, &journey->saved, to);
    }
    if (journey->read == RT_OK) {
        SIM_ASSERT(rt_vm_resume(rt, to) == RT_OK); /* it is compared with the one it came from */
        rt_vm_destroy(source, from);
    } else {
        if (to != NULL) {
            rt_vm_destroy(rt, to);
        }
        SIM_ASSERT(rt_vm_resume(source, from) == RT_OK);
    }
    for (uint32_t i = 0; i < DISK_PAGES; i++) {
        rt_page_unref(journey->shelf->rt, journey->shelf->pages[i]);
    }
}

static void start(struct journey *journey, uint32_t node, void (*body)(struct rt *, void *))
{
    struct rt *rt = &journey->world->nodes[node].side->rt;
    struct rt_task *task = NULL;
    SIM_ASSERT(rt_spawn(rt, "journey", body, journey, &task) == RT_OK);
    rt_detach(rt, task);
}
static void start_leaving(void *context)
{
    start(context, 0, leave);
}
static void start_arriving(void *context)
{
    start(context, 1, arrive);
}

/* Oracles compare what runs on node2 with what stood still on node1. */
static void travel(struct journey *journey)
{
    char why[512];
    struct scenario *scenario = rig_load(text, NULL);
    struct run *run =
        run_new(&(struct run_options){.scenario = scenario, .until = SIM_NEVER, .version = "test"},
                why, sizeof why);
    cr_assert(run != NULL, "%s", why);
    struct world *world = journey->world = run_world(run);
    journey->events[0] = sim_event_new(world->sim, world->control_origin, start_leaving, journey);
    journey->events[1] = sim_event_new(world->sim, world->control_origin, start_arriving, journey);
    sim_event_arm(world->sim, journey->events[0], 2 * SIM_S);
    sim_event_arm(world->sim, journey->events[1], 4 * SIM_S);
    cr_assert(run_go(run, SIM_NEVER) == RUN_OVER);
    sim_event_free(world->sim, journey->events[0]);
    sim_event_free(world->sim, journey->events[1]);
    cr_assert(run_finish(run, why, sizeof why), "%s", why);
    const struct run_result *result = run_result_of(run);
    for (uint32_t i = 0; i < ORACLES; i++) {
        struct oracle_verdict verdict;
        oracles_verdict(result->oracles, (enum oracle)i, &verdict);
        cr_expect(verdict.held != TRUTH_FALSE, "%s: %s", verdict.name, verdict.what);
        cr_expect(journey->read != RT_OK || i != ORACLE_MEMORY || verdict.held == TRUTH_TRUE,
                  "memory was not compared");
    }
    run_free(run);
    scenario_free(scenario);
}

Test(saved_vm, comes_back_as_it_was)
{
    for (uint32_t skips = 0; skips < 2; skips++) {
        static struct shelf shelf;
        shelf = (struct shelf){0};
        struct journey journey = {.shelf = &shelf, .skips_zeroes = skips == 1};
        travel(&journey);
        cr_expect(journey.wrote == RT_OK && journey.read == RT_OK);
        cr_expect(journey.saved.id == 77 && journey.saved.stage == SAVED_VM_WHOLE);
        cr_expect(skips == 1 ? shelf.zero_pages == 0 && journey.saved.stored_pages < 1300
                             : journey.saved.stored_pages == 1536,
                  "%u zero pages, %u in all", shelf.zero_pages,
                  (uint32_t)journey.saved.stored_pages);
    }
}

Test(saved_vm, says_that_it_is_damaged)
{
    static const struct {
        const char *what;
        uint64_t page;
        enum rt_error err;
    } rows[] = {{"header", 0, RT_OK},
                {"map", 1, RT_INVALID},
                {"state", 2, RT_INVALID},
                {"the first page of memory", 2 + 4096, RT_INVALID},
                {"the last page of memory", 2 + 4096 + 1535, RT_INVALID},
                {"what is not used", 2 + 4096 + 1536, RT_OK}};
    for (uint32_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        static struct shelf shelf;
        shelf = (struct shelf){.damage = rows[i].page};
        struct journey journey = {.shelf = &shelf};
        travel(&journey);
        cr_expect(journey.wrote == RT_OK && journey.read == rows[i].err, "%s: %d", rows[i].what,
                  journey.read);
    }
}

Test(saved_vm, of_a_later_version_is_not_read)
{
    for (uint32_t version = 1; version <= 2; version++) {
        static struct shelf shelf;
        shelf = (struct shelf){.version = version};
        struct journey journey = {.shelf = &shelf};
        travel(&journey);
        cr_expect_eq(journey.found, version == 1 ? RT_OK : RT_NOT_FOUND, "version %u", version);
    }
}

/* V1: each write is the last one in its turn. */
Test(saved_vm, is_there_whole_or_not_at_all)
{
    uint32_t fail = 1;
    for (bool failed = true; failed; fail++) {
        static struct shelf shelf;
        shelf = (struct shelf){.fail_write = fail};
        struct journey journey = {.shelf = &shelf};
        travel(&journey);
        failed = journey.wrote != RT_OK;
        cr_expect(failed ? journey.wrote == RT_MEDIUM && journey.found == RT_NOT_FOUND
                         : journey.read == RT_OK,
                  "write %u failed: %d, then %d", fail, journey.wrote, journey.found);
    }
    cr_expect(fail > 9, "only %u writes", fail);
}

/* The witness believes a disk that keeps its word, and no other, whatever overlaps and however often power is lost. */
#include <criterion/criterion.h>

#include "san/disk/block_witness.h"
#include "tests/lib/random.h"
#include "tests/lib/twin_pages.h"
#include "tests/san/disks/rig.h"

#include <stdio.h>

#define PAGES          40u
#define DEPTH          12u
#define REQUESTS       4000u
#define SEEDS_OF_PAGES 12u /* later ones write sectors */

struct user {
    struct rig rig;
    struct block_witness *witness;
    uint64_t random, pattern;
    struct flight {
        struct user *user;
        struct disk_request request;
        uint64_t ticket;
        bool busy;
    } flights[DEPTH];
    enum block_size size;
    uint32_t begun;
    uint32_t found[BLOCK_FOREIGN + 1];
    sim_time lose_at[4];
    uint32_t losses;
};

static void go_on(struct user *user);

static void on_heard(void *context)
{
    struct flight *flight = context;
    struct user *user = flight->user;
    struct disk_request *request = &flight->request;
    uint64_t page;
    user->found[block_witness_end(user->witness, flight->ticket, request, &page)]++;
    rope_close(&request->data, user->rig.pages);
    flight->busy = false;
    if (machine_is_on(user->rig.machine)) {
        go_on(user);
    }
}

/* The answer takes its time: what others do meanwhile does not make it wrong. */
static void on_done(void *context, struct disk_request *request)
{
    struct flight *flight = context;
    struct sim *sim = flight->user->rig.sim;
    sim_time way = (sim_time)random_below(&flight->user->random, 400) * SIM_US;
    (void)request;
    (void)sim_call_at(sim, 0, sim_now(sim) + way, on_heard, flight);
}

static void on_gone(void *context, struct disk_request *request)
{
    struct flight *flight = context;
    block_witness_abandon(flight->user->witness, flight->ticket, request);
    rope_close(&request->data, flight->user->rig.pages);
    flight->busy = false;
}

static void begin(struct user *user, struct flight *flight)
{
    uint64_t draw = random_below(&user->random, 20);
    struct disk_request *request = &flight->request;
    *request = (struct disk_request){.op = draw < 10   ? DISK_READ
                                           : draw < 19 ? DISK_WRITE
                                                       : DISK_FLUSH,
                                     .fua = random_below(&user->random, 6) == 0,
                                     .done = on_done,
                                     .gone = on_gone,
                                     .context = flight};
    rope_init(&request->data);
    if (request->op != DISK_FLUSH) {
        request->sectors = DISK_PAGE_SECTORS * (1 + random_below(&user->random, 4));
        request->sector = DISK_PAGE_SECTORS * random_below(&user->random, PAGES - 4);
    }
    if (request->op != DISK_FLUSH && user->size == BLOCK_IS_SECTOR) {
        request->sector += random_below(&user->random, DISK_PAGE_SECTORS);
        request->sectors -= random_below(&user->random, DISK_PAGE_SECTORS);
    }
    for (uint64_t i = 0; request->op == DISK_WRITE && i < request->sectors; i += 8) {
        uint64_t sectors = request->sectors - i < 8 ? request->sectors - i : 8;
        rope_push(&request->data, user->rig.pages,
                  (struct slice){page_pattern(PAGE_RANDOM, ++user->pattern), 0,
                                 (uint32_t)sectors * DISK_SECTOR_BYTES});
    }
    flight->busy = true;
    flight->ticket = block_witness_begin(user->witness, request);
    user->begun++;
    disk_submit(user->rig.disk, request);
}

static void go_on(struct user *user)
{
    for (uint32_t i = 0; i < DEPTH && user->begun < REQUESTS; i++) {
        if (!user->flights[i].busy) {
            begin(user, &user->flights[i]);
        }
    }
}

static void on_loss(void *context)
{
    struct user *user = context;
    machine_crash(user->rig.machine);
    block_witness_lose_power(user->witness);
    machine_power_on(user->rig.machine);
    go_on(user);
}

/* Everything that was written is looked at once more, in the end. */
static void run_user(struct user *user, const struct disk_model *model, uint64_t seed,
                     enum disk_fault fault, sim_time losses_every)
{
    *user = (struct user){.random = seed,
                          .size = seed > SEEDS_OF_PAGES ? BLOCK_IS_SECTOR : BLOCK_IS_PAGE};
    rig_open(&user->rig, seed,
             &(struct disk_options){.model = model, .sectors = PAGES * DISK_PAGE_SECTORS});
    user->witness = block_witness_new(user->rig.pages, user->size);
    for (uint32_t i = 0; i < DEPTH; i++) {
        user->flights[i].user = user;
    }
    if (fault != DISK_FAULTS) {
        const struct disk_fault_setting setting = {
            .fault = fault, .share_ppb = fault == DISK_LYING_FLUSH ? 0 : 100000000};
        disk_begin_fault(user->rig.disk, &setting);
    }
    for (uint32_t i = 1; i <= 6 && losses_every > 0; i++) {
        (void)sim_call_at(user->rig.sim, 0, i * losses_every, on_loss, user);
    }
    go_on(user);
    cr_assert(sim_run(user->rig.sim, 3600 * SIM_S) == SIM_STOP_IDLE);
    cr_assert(user->begun == REQUESTS);
    for (uint32_t i = 0; i < block_witness_count(user->witness); i++) {
        uint64_t page = block_witness_page(user->witness, i);
        user->found[block_witness_judge(user->witness, page,
                                        disk_page_seen(user->rig.disk, page))]++;
    }
    cr_assert(block_witness_judged(user->witness) > REQUESTS / 2);
    block_witness_free(user->witness);
    rig_close(&user->rig);
}

Test(block_witness, believes_a_disk_that_keeps_its_word)
{
    static const enum disk_loss losses[] = {DISK_KEEPS_NONE, DISK_KEEPS_PREFIX, DISK_KEEPS_SUBSET,
                                            DISK_KEEPS_ALL};
    static struct user user;
    for (uint32_t i = 0; i < 4; i++) {
        for (uint64_t seed = 1; seed <= SEEDS_OF_PAGES + 4; seed++) {
            struct disk_model model = rig_model(seed % 4 == 0 ? "sas-15k" : "flash", losses[i]);
            run_user(&user, &model, seed, DISK_FAULTS, seed % 3 == 0 ? 0 : 15 * SIM_MS);
            for (uint32_t wrong = BLOCK_STALE; wrong <= BLOCK_FOREIGN; wrong++) {
                cr_expect(user.found[wrong] == 0, "%s, keeps %u, seed %llu: %s, %u times",
                          model.name, losses[i], (unsigned long long)seed,
                          block_verdict_text((enum block_verdict)wrong), user.found[wrong]);
            }
        }
    }
}

Test(block_witness, believes_no_other)
{
    static const struct {
        enum disk_fault fault;
        bool loses_power;
        enum block_verdict verdict; /* among others */
    } rows[] = {
        {DISK_PHANTOM_WRITE, false, BLOCK_STALE},
        {DISK_TORN_WRITE, false, BLOCK_STALE},
        {DISK_MISDIRECTED_WRITE, false, BLOCK_FOREIGN},
        {DISK_STALE_READ, false, BLOCK_STALE},
        {DISK_ROT, false, BLOCK_FOREIGN},
        {DISK_LYING_FLUSH, true, BLOCK_LOST},
    };
    static struct user user;
    struct disk_model model = rig_model("sas-15k", DISK_KEEPS_NONE);
    for (uint32_t n = 0; n < 2 * sizeof rows / sizeof *rows; n++) {
        uint32_t i = n / 2;
        run_user(&user, &model, 5 + n % 2 * SEEDS_OF_PAGES, rows[i].fault,
                 rows[i].loses_power ? 300 * SIM_MS : 0);
        cr_expect(user.found[rows[i].verdict] > 0, "fault %u: %u stale, %u lost, %u foreign",
                  rows[i].fault, user.found[BLOCK_STALE], user.found[BLOCK_LOST],
                  user.found[BLOCK_FOREIGN]);
    }
}

/* Writes or reads a page of one pattern, at once. */
static enum block_verdict touch(struct block_witness *witness, struct page_pool *pages,
                                enum disk_op op, uint64_t at, uint64_t pattern)
{
    struct disk_request request = {
        .op = op, .fua = true, .sector = at * DISK_PAGE_SECTORS, .sectors = DISK_PAGE_SECTORS};
    uint64_t page = 0;
    rope_init(&request.data);
    rope_push(&request.data, pages,
              (struct slice){page_pattern(PAGE_RANDOM, pattern), 0, PAGE_BYTES});
    enum block_verdict verdict =
        block_witness_end(witness, block_witness_begin(witness, &request), &request, &page);
    rope_close(&request.data, pages);
    return verdict;
}

Test(block_witness, watches_a_sample_of_what_is_written_late)
{
    struct rig rig;
    rig_open(&rig, 1, &(struct disk_options){.model = &disk_models[0], .sectors = 8});
    struct block_witness *witness = block_witness_new(rig.pages, BLOCK_IS_PAGE);
    const uint64_t end = 2 * (uint64_t)BLOCK_WITNESS_PAGES;
    uint32_t found = 0;
    for (uint64_t at = 0; at < end; at++) {
        (void)touch(witness, rig.pages, DISK_WRITE, at, 1);
    }
    for (uint64_t at = end - 4096; at < end; at++) {
        cr_assert_leq(touch(witness, rig.pages, DISK_READ, at, 1), BLOCK_UNKNOWN);
        found += touch(witness, rig.pages, DISK_READ, at, 2) == BLOCK_FOREIGN;
    }
    cr_expect_gt(found, 100);
    block_witness_free(witness);
    rig_close(&rig);
}

enum step { END, WRITE, FLUSH, LOSE_CACHE, NEW_USER, RESUME };

static enum block_verdict do_at_once(struct block_witness *witness, struct page_pool *pages,
                                     enum disk_op op, struct page content)
{
    struct disk_request request = {.op = op, .sectors = op == DISK_FLUSH ? 0 : DISK_PAGE_SECTORS};
    uint64_t page = 0;
    rope_init(&request.data);
    rope_push(&request.data, pages, (struct slice){content, 0, PAGE_BYTES});
    enum block_verdict verdict =
        block_witness_end(witness, block_witness_begin(witness, &request), &request, &page);
    rope_close(&request.data, pages);
    return verdict;
}

/* W7: one write, and then the page is as if that had never been. */
Test(block_witness, excuses_only_the_users_own_loss)
{
    static const struct {
        const char *name;
        enum step steps[5];
        enum block_verdict on_medium, read;
    } rows[] = {
        {"nothing is lost", {WRITE}, BLOCK_STALE, BLOCK_STALE},
        {"it may be written again yet", {WRITE, LOSE_CACHE}, BLOCK_RIGHT, BLOCK_STALE},
        {"a later flush covers it", {WRITE, LOSE_CACHE, FLUSH}, BLOCK_LOST, BLOCK_LOST},
        {"the user goes first", {WRITE, LOSE_CACHE, NEW_USER, FLUSH}, BLOCK_RIGHT, BLOCK_RIGHT},
        {"the user was gone", {WRITE, NEW_USER, LOSE_CACHE, FLUSH}, BLOCK_RIGHT, BLOCK_RIGHT},
        {"the next user flushed", {WRITE, NEW_USER, FLUSH, LOSE_CACHE}, BLOCK_LOST, BLOCK_LOST},
        {"the user was saved", {WRITE, LOSE_CACHE, RESUME}, BLOCK_STALE, BLOCK_STALE},
    };
    struct page_pool *pages = page_pool_new();
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct block_witness *witness = block_witness_new(pages, BLOCK_IS_PAGE);
        for (const enum step *step = rows[i].steps; *step != END; step++) {
            if (*step == WRITE || *step == FLUSH) {
                (void)do_at_once(witness, pages, *step == WRITE ? DISK_WRITE : DISK_FLUSH,
                                 page_pattern(PAGE_RANDOM, 1));
            } else if (*step == LOSE_CACHE) {
                block_witness_lose_cache(witness, false);
            } else {
                (*step == NEW_USER ? block_witness_new_user : block_witness_resume)(witness);
            }
        }
        cr_expect_eq(block_witness_judge(witness, 0, page_zero()), rows[i].on_medium, "%s",
                     rows[i].name);
        cr_expect_eq(do_at_once(witness, pages, DISK_READ, page_zero()), rows[i].read, "%s",
                     rows[i].name);
        block_witness_free(witness);
    }
    page_pool_close(pages);
}

Test(block_witness, sees_a_block_that_became_its_twin)
{
    struct page_pool *pages = page_pool_new();
    for (uint32_t row = 0; row < 2 * TWIN_KINDS; row++) {
        const struct twins twins = twins_of((enum twin_kind)(row / 2));
        const struct page written = page_literal(pages, twins.bytes[0], PAGE_BYTES);
        const struct page other = page_literal(pages, twins.bytes[1], PAGE_BYTES);
        struct block_witness *witness =
            block_witness_new(pages, row % 2 == 0 ? BLOCK_IS_PAGE : BLOCK_IS_SECTOR);
        (void)do_at_once(witness, pages, DISK_WRITE, page_ref(pages, written));

        cr_expect_eq(block_witness_judge(witness, 0, written), BLOCK_RIGHT, "row %u", row);
        cr_expect_eq(block_witness_judge(witness, 0, other), BLOCK_FOREIGN, "row %u", row);
        cr_expect_eq(do_at_once(witness, pages, DISK_READ, other), BLOCK_FOREIGN, "row %u", row);
        block_witness_free(witness);
    }
    page_pool_close(pages);
}

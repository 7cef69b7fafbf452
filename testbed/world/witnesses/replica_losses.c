/* testbed/world/witnesses/replica_losses.c - the tree of a VM's histories, and the losses that follow from it. */
#include "testbed/world/witnesses/replica_losses.h"

#include "language/storage/scenario_replica.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "testbed/world/world_private.h"

#include <string.h>
#include <strings.h>

/* The value of one counter. An array of counts has one entry for each disk, followed by one for
 * each ledger. */
struct count {
    uint64_t value;
    sim_time at; /* The time at which the counter had this value. */
};

struct branch {
    const struct branch *parent;
    uint32_t site;
    sim_time began;
    struct count *start;
    uint64_t *read_at_start; /* The values of read_counter when the branch began. */
    /* The final counts, or NULL while this is the site's current branch. */
    const struct count *end;
};

struct replica_mark {
    const struct branch *branch;
    const struct count *counts;
};

struct failover {
    struct failover *later;
    int64_t site, request, how;
    const struct branch *former, *own;
    struct count *kept; /* The counts of the former branch that survived the failover. */
    /* If the failover has yielded, the branch that it had led to (L4); otherwise NULL. */
    const struct branch *yielded;
    int64_t said_bytes, said_records, said_left;
};

struct replica_losses {
    const struct world_replica *replica;
    struct world *world;
    const struct scenario_vm *vm;
    uint32_t counters;
    bool has_mark;
    sim_time *empty_at; /* For each counter, the time of the last mark at which it was 0. */
    /* The latest branch of each site, or NULL if it has had none. */
    struct branch *branches[REPLICA_SITES_MAX];
    struct failover *failovers; /* The failovers that were not cancelled, oldest first. */
};

/* ---- counting ---- */

static uint32_t disk_of(const struct scenario_vm *vm, uint32_t counter)
{
    return counter < vm->disk_count
               ? counter
               : (uint32_t)vm->guest.ledgers[counter - vm->disk_count].disk - 1;
}

static bool is_replicated(const struct scenario_vm *vm, uint32_t counter)
{
    return vm->disks[disk_of(vm, counter)].replicate;
}

/* Returns whether the disk is unreplicated only because it is not attached at the start. */
static bool is_added(const struct scenario_vm_disk *disk)
{
    const struct yaml_node *given = yaml_tree_get(disk->source, "replicate");
    return !disk->attached && (given == NULL || strcasecmp(given->text, "true") == 0);
}

/* Returns a site's raw counter: the bytes written to a disk, or the durable records of a ledger. */
static uint64_t read_counter(const struct replica_losses *losses, uint32_t site, uint32_t counter)
{
    const struct scenario_vm *vm = losses->vm;
    struct world *world = losses->world;
    size_t spec = vm->replica.site_vms[site];
    return counter < vm->disk_count
               ? block_witness_written(
                     vm_world_witness(&world->vms, &world->vm_specs[spec], counter))
               : world->vms.receipts[spec * GUEST_DISK_LOADS_MAX + counter - vm->disk_count]
                     .durable;
}

/* Returns the count at the end of a branch, or the current count if the branch is still open. */
static struct count tip(const struct replica_losses *losses, const struct branch *branch,
                        uint32_t counter)
{
    if (branch->end != NULL) {
        return branch->end[counter];
    }
    uint64_t now = read_counter(losses, branch->site, counter);
    uint64_t then = branch->read_at_start[counter];
    return (struct count){branch->start[counter].value + (now > then ? now - then : 0),
                          sim_now(losses->world->sim)};
}

static struct count least(struct count a, struct count b)
{
    return (struct count){a.value < b.value ? a.value : b.value, a.at < b.at ? a.at : b.at};
}

/* Returns the count up to which a branch and a mark have the same history. */
static struct count shared(const struct replica_losses *losses, const struct branch *branch,
                           const struct replica_mark *mark, uint32_t counter)
{
    for (struct count ours = tip(losses, branch, counter);; branch = branch->parent) {
        SIM_ASSERT(branch != NULL); /* All branches descend from the first one. */
        struct count theirs = mark->counts[counter];
        for (const struct branch *other = mark->branch; other != NULL; other = other->parent) {
            if (other == branch) {
                return least(ours, theirs);
            }
            theirs = least(theirs, other->start[counter]);
        }
        ours = least(ours, branch->start[counter]);
    }
}

/* ---- the tree ---- */

static struct count *new_counts(const struct replica_losses *losses)
{
    return arena_alloc(&losses->world->arena, losses->counters * sizeof(struct count));
}

/* Creates a branch that begins now. The caller fills in its `start`. */
static struct branch *new_branch(const struct replica_losses *losses, uint32_t site,
                                 const struct branch *parent)
{
    struct arena *arena = &losses->world->arena;
    struct branch *branch = arena_alloc(arena, sizeof *branch);
    *branch =
        (struct branch){parent, site, sim_now(losses->world->sim), new_counts(losses),
                        .read_at_start = arena_alloc(arena, losses->counters * sizeof(uint64_t))};
    return branch;
}

struct replica_losses *replica_losses_new(const struct world_replica *replica)
{
    struct replica_losses *losses = arena_alloc(&replica->world->arena, sizeof *losses);
    const struct scenario_vm *vm = &replica->world->scenario->vms[replica->vm];
    *losses = (struct replica_losses){replica, replica->world, vm,
                                      .counters = vm->disk_count + vm->guest.ledger_count};
    losses->empty_at = arena_alloc(&losses->world->arena, losses->counters * sizeof(sim_time));
    losses->branches[0] = new_branch(losses, 0, NULL);
    return losses;
}

/* Dates the first mark back by the age of a replica that begins behind, and lets the first site have
 * written the pending changes since then. They count for the first replicated disk. */
static void date_back(struct replica_losses *losses, struct count *counts)
{
    const struct scenario_replica *replica = &losses->vm->replica;
    const sim_time age_ns = scenario_replica_age_ns(replica);
    uint64_t pending_bytes = max_u64((uint64_t)replica->pending_bytes, PAGE_BYTES);
    for (uint32_t i = 0; age_ns > 0 && i < losses->vm->disk_count; i++) {
        if (is_replicated(losses->vm, i)) {
            counts[i].at -= age_ns;
            losses->branches[0]->start[i].value = pending_bytes;
            pending_bytes = 0;
        }
    }
}

const struct replica_mark *replica_losses_mark(struct replica_losses *losses, uint32_t site)
{
    const struct branch *branch = losses->branches[site];
    if (branch == NULL) {
        return NULL;
    }
    struct replica_mark *mark = arena_alloc(&losses->world->arena, sizeof *mark);
    struct count *counts = new_counts(losses);
    for (uint32_t i = 0; i < losses->counters; i++) {
        counts[i] = tip(losses, branch, i);
        if (site == 0 && counts[i].value == 0) {
            losses->empty_at[i] = counts[i].at;
        }
    }
    if (!losses->has_mark) {
        losses->has_mark = true;
        date_back(losses, counts);
    }
    *mark = (struct replica_mark){branch, counts};
    return mark;
}

void replica_losses_boot(struct replica_losses *losses, uint32_t site)
{
    for (uint32_t i = 0; i < losses->counters; i++) {
        losses->branches[site]->read_at_start[i] = read_counter(losses, site, i);
    }
}

/* The new branch starts without the discarded records, so that no failover counts as losing what
 * an administrator discarded. */
void replica_losses_go_back(struct replica_losses *losses, uint32_t site,
                            const struct replica_mark *before)
{
    struct branch *old = losses->branches[site];
    struct branch *branch = losses->branches[site] = new_branch(losses, site, old);
    old->end = before->counts;
    replica_losses_boot(losses, site);
    for (uint32_t i = 0; i < losses->counters; i++) {
        struct count *start = &branch->start[i];
        uint64_t read_before = old->read_at_start[i] + old->end[i].value - old->start[i].value;
        uint64_t discarded =
            read_before > branch->read_at_start[i] ? read_before - branch->read_at_start[i] : 0;
        *start = old->end[i];
        start->value -= discarded < start->value ? discarded : start->value;
    }
}

/* Returns whether `branch` is `ancestor` itself or one of its descendants. */
static bool descends(const struct branch *branch, const struct branch *ancestor)
{
    while (branch != NULL && branch != ancestor) {
        branch = branch->parent;
    }
    return branch != NULL;
}

/* ---- failovers ---- */

/* Returns the branch whose writes the failover loses (L1, L4). */
static const struct branch *loser_of(const struct failover *failover)
{
    return failover->yielded != NULL ? failover->yielded : failover->former;
}

/* Returns whether the counter's missing writes count as lost rather than as left behind (L5). */
static bool counts_as_lost(const struct scenario_vm *vm, const struct failover *failover,
                           uint32_t counter)
{
    return is_replicated(vm, counter) ||
           (failover->how != REPLICA_HOW_PLANNED && is_added(&vm->disks[disk_of(vm, counter)]));
}

/* Returns how much of an unreplicated disk the earlier failovers from `site` have already lost
 * (L5). */
static struct count lost_before(const struct replica_losses *losses, uint32_t site,
                                uint32_t counter)
{
    struct count lost = {0, losses->empty_at[counter]};
    for (const struct failover *each = losses->failovers; each != NULL; each = each->later) {
        if (loser_of(each)->site == site && counts_as_lost(losses->vm, each, counter)) {
            lost = tip(losses, loser_of(each), counter);
        }
    }
    return lost;
}

/* Returns how much of one counter the failover has lost, and the time from which writes are
 * lost. */
static struct count loss_of(const struct replica_losses *losses, const struct failover *failover,
                            uint32_t counter)
{
    struct count kept = failover->kept[counter];
    const struct branch *loser = loser_of(failover);
    if (failover->yielded != NULL) { /* The failover loses its own branch (L4). */
        kept = (struct count){failover->own->start[counter].value, failover->own->began};
    }
    for (const struct failover *next = failover->later; next != NULL; next = next->later) {
        const struct replica_mark start = {next->own, next->own->start};
        /* A later failover may recover data (L6). */
        if (next->yielded == NULL && is_replicated(losses->vm, counter)) {
            const struct count back = shared(losses, loser, &start, counter);
            if (back.value > kept.value) {
                kept = back;
            }
        }
    }
    uint64_t reached = tip(losses, loser, counter).value;
    return (struct count){reached > kept.value ? reached - kept.value : 0, kept.at};
}

/* Records the bytes and ledger records that a failover left behind on disks that are not
 * replicated, if their sum has changed since the last record. */
static void say_left_behind(const struct replica_losses *losses, struct failover *failover)
{
    int64_t first = 0, disks = 0, bytes = 0, records = 0;
    for (uint32_t i = 0; i < losses->counters; i++) {
        int64_t left = counts_as_lost(losses->vm, failover, i)
                           ? 0
                           : (int64_t)loss_of(losses, failover, i).value;
        *(i < losses->vm->disk_count ? &bytes : &records) += left;
        if (left > 0 && i < losses->vm->disk_count && disks++ == 0) {
            first = (int64_t)i + 1;
        }
    }
    if (bytes + records != failover->said_left) {
        const struct replica_left_behind_fields fields = {
            .vm = losses->replica->vm,
            .site = failover->site,
            .request = failover->request,
            .disk = first,
            .disks = disks,
            .bytes = bytes,
            .records = records,
            .from = loser_of(failover)->site,
        };
        world_say_truth(losses->replica, REPLICA_STAYS, record_values(&fields), "");
        failover->said_left = bytes + records;
    }
}

/* Records the bytes and ledger records that a failover has lost, and those that it left behind, if
 * the figures have changed. */
static void say_loss(const struct replica_losses *losses, struct failover *failover)
{
    int64_t bytes = 0, records = 0;
    sim_time since = sim_now(losses->world->sim);
    for (uint32_t i = 0; i < losses->counters; i++) {
        struct count lost = counts_as_lost(losses->vm, failover, i) ? loss_of(losses, failover, i)
                                                                    : (struct count){0};
        *(i < losses->vm->disk_count ? &bytes : &records) += (int64_t)lost.value;
        if (lost.value > 0 && lost.at < since) {
            since = lost.at;
        }
    }
    if (bytes != failover->said_bytes || records != failover->said_records) {
        const struct branch *loser = loser_of(failover);
        const struct replica_loss_fields fields = {
            .vm = losses->replica->vm,
            .site = failover->site,
            .request = failover->request,
            .how = failover->how,
            .bytes = bytes,
            .records = records,
            .from = loser->site,
            .since = since,
        };
        world_say_truth(losses->replica, REPLICA_LOSS, record_values(&fields), "");
        failover->said_bytes = bytes;
        failover->said_records = records;
    }
    say_left_behind(losses, failover);
}

void replica_losses_record(struct replica_losses *losses)
{
    for (struct failover *failover = losses->failovers; failover != NULL;
         failover = failover->later) {
        say_loss(losses, failover);
    }
}

/* Records the missing bytes of each replicated disk that `lacking` flags, and of each other disk
 * whose writes count as lost. `lacking` may be NULL. */
static void say_lacking(const struct replica_losses *losses, const struct failover *failover,
                        const bool *lacking)
{
    for (uint32_t i = 0; i < losses->vm->disk_count; i++) {
        const struct replica_lacks_disk_fields fields = {
            .vm = losses->replica->vm,
            .site = failover->site,
            .request = failover->request,
            .disk = (int64_t)i + 1,
            .bytes = (int64_t)loss_of(losses, failover, i).value,
        };
        bool lacks = is_replicated(losses->vm, i) ? lacking != NULL && lacking[i]
                                                  : counts_as_lost(losses->vm, failover, i);
        if (lacks && fields.bytes > 0) {
            world_say_truth(losses->replica, REPLICA_LACKS, record_values(&fields), "");
        }
    }
}

/* Makes `next` a failover from the branch `former`, and recomputes what it kept. The counts of
 * unreplicated disks stay unchanged. */
static void rebase(const struct replica_losses *losses, struct failover *next,
                   const struct branch *former)
{
    const struct replica_mark start = {next->own, next->own->start};
    next->former = former;
    for (uint32_t i = 0; i < losses->counters; i++) {
        if (is_replicated(losses->vm, i)) {
            next->kept[i] = shared(losses, former, &start, i);
        }
    }
}

/* Returns where a failover from `cut` belongs in the list: at the end, or before the failover
 * that has overtaken it (L7). */
static struct failover **place_of(struct replica_losses *losses, int64_t how,
                                  const struct replica_mark *cut)
{
    struct failover **link = &losses->failovers;
    while (*link != NULL && (*link)->later != NULL) {
        link = &(*link)->later;
    }
    const struct failover *last = *link;
    bool is_overtaken = how == REPLICA_HOW_PLANNED && last != NULL &&
                        last->how == REPLICA_HOW_UNPLANNED && last->yielded == NULL &&
                        !descends(cut->branch, last->own);
    return last == NULL || is_overtaken ? link : &(*link)->later;
}

void replica_losses_fail_over(struct replica_losses *losses, const int64_t *life,
                              const struct replica_mark *cut, const bool *lacking)
{
    uint32_t site = (uint32_t)life[1];
    const struct replica_mark *last_there = replica_losses_mark(losses, site);
    struct branch *own = new_branch(losses, site, cut->branch);
    struct failover **place = place_of(losses, life[4], cut);
    struct failover *failover = arena_alloc(&losses->world->arena, sizeof *failover);
    *failover = (struct failover){
        .later = *place,
        .site = site,
        .request = life[2],
        .how = life[4],
        .former = *place != NULL ? (*place)->former : losses->branches[losses->replica->primary],
        .own = own,
        .kept = new_counts(losses),
        .said_bytes = -1};

    for (uint32_t i = 0; i < losses->counters; i++) {
        if (!is_replicated(losses->vm, i)) { /* Each site keeps its own version (L5). */
            failover->kept[i] = lost_before(losses, failover->former->site, i);
            own->start[i] = last_there != NULL ? last_there->counts[i] : (struct count){0};
            continue;
        }
        bool lacks = lacking != NULL && lacking[disk_of(losses->vm, i)] && last_there != NULL;
        /* For a lacking disk, see L2. */
        failover->kept[i] = shared(losses, failover->former, lacks ? last_there : cut, i);
        own->start[i] = lacks ? failover->kept[i] : cut->counts[i];
    }

    replica_losses_record(losses);
    say_loss(losses, failover);
    say_lacking(losses, failover, lacking);
    if (failover->how == REPLICA_HOW_TEST) {
        return;
    }

    *place = failover;
    if (last_there != NULL) {
        losses->branches[site]->end = last_there->counts;
    }
    losses->branches[site] = own;
    replica_losses_boot(losses, site);
    if (failover->later != NULL) {
        rebase(losses, failover->later, own);
    }
    replica_losses_record(losses); /* Earlier losses may have shrunk (L6). */
}

/* Returns the list link of the last failover to the site, or NULL. */
static struct failover **last_to(struct replica_losses *losses, uint32_t site)
{
    struct failover **last = NULL;
    for (struct failover **link = &losses->failovers; *link != NULL; link = &(*link)->later) {
        if ((*link)->site == site) {
            last = link;
        }
    }
    return last;
}

/* Returns the failover with this request number, or NULL. */
static const struct failover *find(const struct replica_losses *losses, int64_t request)
{
    const struct failover *failover = losses->failovers;
    while (failover != NULL && failover->request != request) {
        failover = failover->later;
    }
    return failover;
}

bool replica_losses_knows(const struct replica_losses *losses, int64_t request)
{
    return find(losses, request) != NULL;
}

bool replica_losses_is_overtaken(const struct replica_losses *losses, int64_t request)
{
    const struct failover *failover = find(losses, request);
    return failover != NULL && failover->how == REPLICA_HOW_PLANNED && failover->later != NULL &&
           failover->later->how == REPLICA_HOW_UNPLANNED;
}

/* If another failover has followed, the loss stays. A failover that had yielded to the cancelled
 * one takes effect again. */
void replica_losses_cancel(struct replica_losses *losses, uint32_t site)
{
    struct failover **link = last_to(losses, site);
    if (link == NULL || site != losses->replica->primary) {
        return;
    }
    const struct failover *cancelled = *link;
    *link = cancelled->later;
    for (struct failover *next = cancelled->later; next != NULL; next = next->later) {
        if (next->former != cancelled->own) {
            continue;
        }
        next->yielded = NULL;
        memcpy(next->kept, cancelled->kept, losses->counters * sizeof *next->kept);
        rebase(losses, next, cancelled->former);
    }
    replica_losses_record(losses);
}

/* Marks the last unplanned failover from which the site's branch descends (L4). Planned
 * failovers may have moved the VM on since then. */
void replica_losses_yield(struct replica_losses *losses, uint32_t site)
{
    struct failover *last = NULL;
    for (struct failover *each = losses->failovers; each != NULL; each = each->later) {
        if (each->how == REPLICA_HOW_UNPLANNED && descends(losses->branches[site], each->own)) {
            last = each;
        }
    }
    if (last != NULL) {
        last->yielded = losses->branches[site];
    }
}

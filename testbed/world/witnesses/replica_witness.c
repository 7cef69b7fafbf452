/* testbed/world/witnesses/replica_witness.c - checks the claims of node software about cuts against the
 * media.
 *
 * At each cut it marks what the guest had written to all its disks. When a site claims to hold that
 * cut, its medium is compared with the mark. When a VM boots from it, the mark becomes the start of
 * that VM's block witnesses and ledger receipts, so every later read is judged too. That also covers
 * test copies. */
#include "testbed/world/storage/world_replicas.h"

#include "cluster/replica/replica_records.h"
#include "language/storage/scenario_replica.h"
#include "san/disk/block_history.h"
#include "sim/assert.h"
#include "testbed/world/storage/world_layouts.h"
#include "testbed/world/witnesses/disk_witness.h"
#include "testbed/world/witnesses/replica_losses.h"
#include "testbed/world/witnesses/stored_vm.h"
#include "testbed/world/world_private.h"
#include "vm/hypervisor/memory_witness.h"

#include <string.h>

/* The write history of one site's disks during one period as the primary. */
struct era {
    struct block_history *disks[VM_DISKS_MAX]; /* NULL for a disk that is not replicated. */
    struct era *older;
};

struct cut {
    int64_t id;
    struct era *era;
    uint32_t mark;
    const bool *left_out; /* The site's `left_out` when the cut was made. */
    const struct replica_mark *place;
    struct cut *older;
    struct guest_receipt receipts[];
};

struct replica_witness {
    const struct world_replica *replica;
    struct world *world;
    const struct scenario_vm *vm;
    struct era *eras;
    struct cut *cuts;
    struct site {
        struct era *era; /* NULL if the site has made no cut since its witnesses were reset. */
        /* Flags each disk that the site's last copy left out (replica.h R10); NULL if none. */
        const bool *left_out;
        const struct cut *checked; /* The cut with which the site's disks were last compared. */
        uint32_t merges;           /* The number of consecutive merges up to `checked`. */
        bool intact;               /* The site's disks should still match `checked`. */
        int64_t test;              /* The request number of the site's test copy. */
    } sites[REPLICA_SITES_MAX];
};

static struct block_witness *disk_witness(const struct replica_witness *witness, uint32_t spec,
                                          uint32_t disk)
{
    return vm_world_witness(&witness->world->vms, &witness->world->vm_specs[spec], disk);
}

static struct guest_receipt *receipts_of(const struct replica_witness *witness, uint32_t spec)
{
    return &witness->world->vms.receipts[(size_t)spec * GUEST_DISK_LOADS_MAX];
}

static bool is_ledger_replicated(const struct scenario_vm *vm, uint32_t ledger)
{
    return vm->disks[vm->guest.ledgers[ledger].disk - 1].replicate;
}

/* ---- cuts ---- */

/* Remembers the present state of the site's replicated disks and ledger receipts as what cut `id`
 * must hold. */
static void take_cut(struct replica_witness *witness, uint32_t site, int64_t id)
{
    const struct scenario_vm *vm = witness->vm;
    struct arena *arena = &witness->world->arena;
    struct era *era = witness->sites[site].era;
    if (era == NULL) {
        era = arena_alloc(arena, sizeof *era);
        era->older = witness->eras;
        witness->eras = witness->sites[site].era = era;
    }
    size_t receipt_bytes = vm->guest.ledger_count * sizeof(struct guest_receipt);
    struct cut *cut = arena_alloc(arena, sizeof *cut + receipt_bytes);
    *cut = (struct cut){.id = id,
                        .era = era,
                        .left_out = witness->sites[site].left_out,
                        .place = replica_losses_mark(witness->replica->losses, site),
                        .older = witness->cuts};
    witness->cuts = cut;
    memcpy(cut->receipts, receipts_of(witness, vm->replica.site_vms[site]), receipt_bytes);
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        if (vm->disks[i].replicate && era->disks[i] == NULL) {
            era->disks[i] = block_history_new(disk_witness(witness, vm->replica.site_vms[site], i));
        }
        if (era->disks[i] != NULL) {
            cut->mark = block_history_mark(era->disks[i]);
        }
    }
}

static void repeat_cut(struct replica_witness *witness, const struct cut *same, int64_t id)
{
    size_t bytes = sizeof *same + witness->vm->guest.ledger_count * sizeof *same->receipts;
    struct cut *cut = memcpy(arena_alloc(&witness->world->arena, bytes), same, bytes);
    cut->id = id;
    cut->older = witness->cuts;
    witness->cuts = cut;
}

/* Returns a flag for each disk that was removed and is out of the site's reach, or NULL if there
 * is no such disk. */
static bool *lacking_at(const struct replica_witness *witness, uint32_t site)
{
    struct world *world = witness->world;
    struct layout_view view;
    bool is_known =
        world_see_layout(world, witness->replica->sites[site].node, witness->replica->vm, &view);
    bool *lacking = NULL;
    for (uint32_t i = 0; is_known && i < witness->vm->disk_count; i++) {
        if (view.parts[i].is_lacking) {
            if (lacking == NULL) {
                lacking = arena_alloc(&world->arena, witness->vm->disk_count);
            }
            lacking[i] = true;
        }
    }
    return lacking;
}

/* Returns whether the sender or the receiver of the cut lacked the disk, in which case the
 * replica has some earlier content of it. */
static bool is_left_out(const struct cut *cut, const bool *lacking, uint32_t disk)
{
    return (cut->left_out != NULL && cut->left_out[disk]) || (lacking != NULL && lacking[disk]);
}

static const struct cut *find_cut(const struct replica_witness *witness, int64_t id)
{
    const struct cut *cut = witness->cuts;
    while (cut != NULL && cut->id != id) {
        cut = cut->older;
    }
    SIM_ASSERT(cut != NULL);
    return cut;
}

void replica_witness_end_era(struct replica_witness *witness, uint32_t site)
{
    const struct era *era = witness->sites[site].era;
    for (uint32_t i = 0; era != NULL && i < witness->vm->disk_count; i++) {
        if (era->disks[i] != NULL) {
            block_history_detach(era->disks[i]);
        }
    }
    witness->sites[site].era = NULL;
}

/* Resets the witnesses of the site's replicated disks to unknown content, because replication
 * rather than the guest writes them from now on. */
static void forget_content(struct replica_witness *witness, uint32_t site)
{
    struct world *world = witness->world;
    replica_witness_end_era(witness, site);
    memory_witness_overwrite(&world->vms, &world->vm_specs[witness->vm->replica.site_vms[site]]);
    for (uint32_t i = 0; i < witness->vm->disk_count; i++) {
        if (witness->vm->disks[i].replicate) {
            block_witness_reset(disk_witness(witness, witness->vm->replica.site_vms[site], i),
                                (struct block_fill){.unknown = true});
        }
    }
}

/* Informs the block witnesses of a VM that is off that the VHD tables which its last host had
 * not written are lost. A boot does this too, but a VM can be resynchronised without booting. */
static void lose_host_cache(const struct replica_witness *witness, uint32_t site_vm)
{
    for (uint32_t i = 0; i < witness->vm->disk_count; i++) {
        if (witness->world->vm_specs[site_vm].disks[i].has_host_cache &&
            !world_is_on_at_site(witness->world, site_vm)) {
            block_witness_lose_power(disk_witness(witness, site_vm, i));
        }
    }
}

/* ---- comparing ---- */

struct comparing {
    struct block_history *history;
    uint32_t mark;
    struct disk_reader reader;
    struct block_comparison found;
};

/* Compares a page with what the cut must hold, unless the history watches that page. */
static void compare_unwatched(void *context, uint64_t page)
{
    struct comparing *c = context;
    if (!block_history_watches(c->history, page)) {
        uint64_t pages = c->found.pages, wrong = c->found.wrong;
        block_history_compare_page(c->history, c->mark, page, &c->found);
        /* Count only wrong pages, so that the total does not depend on page handles. */
        c->found.pages = pages + (c->found.wrong - wrong);
    }
}

/* Compares a disk with its history in the pages written after mark `since`, or in all pages if
 * `since` is 0. If `test` is not NULL, the pages that it watches are compared too. */
static void compare_disk(struct comparing *c, uint32_t since, const struct block_witness *test)
{
    c->found = (struct block_comparison){.read = disk_reader_page, .context = &c->reader};
    block_history_compare(c->history, c->mark, since, &c->found);
    for (uint32_t i = 0; test != NULL && i < block_witness_count(test); i++) {
        block_history_compare_page(c->history, c->mark, block_witness_page(test, i), &c->found);
    }
    if (since == 0 && c->found.wrong == 0) {
        c->found.pages += block_history_fill(c->history).count > 0;
        disk_reader_changes(&c->reader, block_history_fill(c->history), compare_unwatched, c);
    }
    disk_reader_close(&c->reader);
}

/* Returns the active layer of a site's snapshots, or NULL if it cannot be opened. The oracle
 * `merges` reports broken chains. */
static const struct open_layer *open_active(struct tree *tree)
{
    struct open_layer *active = NULL;
    if (tree != NULL && tree->loaded) {
        (void)!tree_open(tree, tree->manifest.active, RT_FOREVER, &active);
    }
    return active;
}

/* Returns the mark up to which the site has already been checked, or 0 for a full comparison. In
 * a series of merges, the interval between full comparisons doubles each time. */
static uint32_t checked_up_to(struct site *site, const struct cut *cut,
                              enum replica_occasion occasion)
{
    const struct cut *before = site->checked;
    bool follows = occasion == REPLICA_AFTER_MERGE && before != NULL && before->era == cut->era &&
                   before->mark < cut->mark;
    site->merges = follows ? site->merges + 1 : 0;
    return (site->merges & (site->merges + 1)) != 0 ? before->mark : 0;
}

/* Compares the site's stored disks with a cut, and records the result. */
static void check(struct replica_witness *witness, uint32_t site, const struct cut *cut,
                  enum replica_occasion occasion)
{
    struct world *world = witness->world;
    uint32_t site_vm = witness->vm->replica.site_vms[site];
    const struct scenario_vm *there = scenario_site_vm(world->scenario, site_vm);
    uint32_t since = checked_up_to(&witness->sites[site], cut, occasion);
    struct replica_checked_fields checked = {
        .vm = witness->replica->vm,
        .site = site,
        .cut = cut->id,
        .occasion = occasion,
    };
    struct tree *tree =
        there->folder.name != NULL ? stored_vm_open(world, site_vm, STORED_SEEN) : NULL;
    const struct open_layer *active = open_active(tree);
    struct stored_disks plain = {.world = world, .how = STORED_SEEN};
    const bool *lacking = lacking_at(witness, site);

    for (uint32_t i = there->disk_count; i-- > 0;) {
        struct comparing c = {cut->era->disks[i], cut->mark, .reader = {.pool = world->pages}};
        if (c.history == NULL || is_left_out(cut, lacking, i)) {
            continue;
        }
        if (active != NULL) {
            c.reader.medium = vhd_medium(active->disks[i].vhd);
            c.reader.rt = tree->rt;
        } else if (there->folder.name == NULL) {
            c.reader.rt = stored_disks_open(&plain, site_vm, i, &c.reader.medium);
        }
        if (c.reader.rt == NULL) {
            continue;
        }

        uint32_t test = witness->replica->first_test + site;
        compare_disk(&c, since,
                     occasion == REPLICA_AFTER_TEST ? disk_witness(witness, test, i) : NULL);
        checked.pages += (int64_t)c.found.pages;
        checked.wrong += (int64_t)c.found.wrong;
        if (c.found.wrong > 0) {
            checked.disk = i;
            checked.page = (int64_t)c.found.first_wrong;
        }
    }

    stored_disks_close(&plain);
    if (tree != NULL) {
        stored_vm_close(tree);
    }

    witness->sites[site].checked = cut;
    witness->sites[site].intact = occasion != REPLICA_BEFORE_BOOT;
    if (checked.pages > 0) {
        world_say_truth(witness->replica, REPLICA_CHECKED, record_values(&checked), "");
    }
}

/* ---- failovers ---- */

/* Initializes the block witnesses and ledger receipts of a VM that boots from `cut`. An
 * unreplicated disk stays as the site left it, or begins empty for a test copy. */
static void seed(const struct replica_witness *witness, uint32_t site, const struct cut *cut,
                 bool is_test)
{
    uint32_t spec =
        is_test ? witness->replica->first_test + site : witness->vm->replica.site_vms[site];
    const bool *lacking = lacking_at(witness, site);
    for (uint32_t i = 0; i < witness->vm->disk_count; i++) {
        if (cut->era->disks[i] != NULL && is_left_out(cut, lacking, i)) {
            block_witness_reset(disk_witness(witness, spec, i),
                                (struct block_fill){.unknown = true});
        } else if (cut->era->disks[i] != NULL) {
            block_history_seed(cut->era->disks[i], cut->mark, disk_witness(witness, spec, i));
        } else if (is_test) {
            block_witness_reset(disk_witness(witness, spec, i), (struct block_fill){0});
        }
    }
    for (uint32_t i = 0; i < witness->vm->guest.ledger_count; i++) {
        bool is_replicated = is_ledger_replicated(witness->vm, i);
        if (is_replicated &&
            !is_left_out(cut, lacking, (uint32_t)witness->vm->guest.ledgers[i].disk - 1)) {
            receipts_of(witness, spec)[i] = cut->receipts[i];
        } else if (is_replicated || is_test) {
            receipts_of(witness, spec)[i] = (struct guest_receipt){0};
        }
    }
}

/* Returns a flag for each disk that is attached at the primary but lacking at the site, or NULL
 * if the site lacks no disk. */
static const bool *missed_at(const struct replica_witness *witness, uint32_t site)
{
    const struct world_replica *replica = witness->replica;
    bool *lacking = lacking_at(witness, site);
    struct layout_view view;
    bool is_known =
        lacking != NULL &&
        world_see_layout(witness->world, replica->sites[replica->primary].node, replica->vm, &view);
    for (uint32_t i = 0; is_known && i < witness->vm->disk_count; i++) {
        lacking[i] = lacking[i] && view.parts[i].is_attached;
    }
    return lacking;
}

/* Handles a REPLICA_LIFE record: a failover, a test failover or a cancellation. */
static void take_life(struct replica_witness *witness, uint32_t site, const int64_t *values)
{
    struct replica_losses *losses = witness->replica->losses;
    const struct replica_life_fields *life = (const void *)values;
    const struct cut *cut = find_cut(witness, life->cut);
    if (life->how == REPLICA_HOW_CANCELLED) {
        forget_content(witness, site);
        witness->sites[site].checked = NULL;
        replica_losses_cancel(losses, site);
    } else if (life->how == REPLICA_HOW_TEST) {
        replica_losses_fail_over(losses, values, cut->place, missed_at(witness, site));
        seed(witness, site, cut, true);
        witness->sites[site].test = life->request;
    } else if (!replica_losses_knows(losses, life->request)) {
        /* A node repeats the record after a restart. */
        check(witness, site, cut, REPLICA_BEFORE_BOOT);
        replica_losses_fail_over(losses, values, cut->place, missed_at(witness, site));
        forget_content(witness, site);
        seed(witness, site, cut, false);
        replica_losses_boot(losses, site);
    }
}

void replica_witness_hear(struct replica_witness *witness, enum replica_record kind,
                          const int64_t *values, const char *text)
{
    /* The kind says which of these views is valid. Every kind begins with `vm` and `site`. */
    const struct replica_step_fields *common = (const void *)values;
    const struct replica_cut_fields *taken = (const void *)values;
    const struct replica_merged_fields *merged = (const void *)values;
    const struct replica_opened_fields *opened = (const void *)values;
    const struct replica_ended_fields *ended = (const void *)values;

    uint32_t number = (uint32_t)common->site;
    struct site *site = &witness->sites[number];
    if (kind == REPLICA_CUT && taken->same_as != 0) {
        repeat_cut(witness, find_cut(witness, taken->same_as), taken->cut);
    } else if (kind == REPLICA_CUT && witness->replica->sites[number].cut != 0) {
        /* The node of a job has prepared for a VM that did not come. */
        repeat_cut(witness, find_cut(witness, witness->replica->sites[number].cut), taken->cut);
    } else if (kind == REPLICA_CUT) {
        take_cut(witness, number, taken->cut);
    } else if (kind == REPLICA_RECEIVED) {
        forget_content(witness, number);
        site->intact = false;
    } else if (kind == REPLICA_STEP && strcmp(text, "undo") == 0) {
        forget_content(witness, number); /* the writes since the failover are being taken back */
    } else if (kind == REPLICA_STEP && strcmp(text, REPLICA_STEP_ROLL_BACK) == 0) {
        site->intact = false;
    } else if (kind == REPLICA_MERGED) {
        check(witness, number, find_cut(witness, merged->cut), REPLICA_AFTER_MERGE);
    } else if (kind == REPLICA_OPENED && opened->intact != 0) {
        check(witness, number, find_cut(witness, opened->cut), REPLICA_AFTER_RESTART);
    } else if (kind == REPLICA_STEP && (strcmp(text, REPLICA_STEP_COPY) == 0 ||
                                        strcmp(text, REPLICA_STEP_KEEP_DISKS) == 0)) {
        lose_host_cache(witness, witness->vm->replica.site_vms[number]);
        site->left_out = lacking_at(witness, number);
    } else if (kind == REPLICA_ENDED && ended->request == site->test && site->intact) {
        check(witness, number, site->checked, REPLICA_AFTER_TEST);
    } else if (kind == REPLICA_LIFE) {
        take_life(witness, number, values);
    }
}

struct replica_witness *replica_witness_new(const struct world_replica *replica)
{
    struct replica_witness *witness = arena_alloc(&replica->world->arena, sizeof *witness);
    witness->replica = replica;
    witness->world = replica->world;
    witness->vm = &replica->world->scenario->vms[replica->vm];
    return witness;
}

void replica_witness_free(struct replica_witness *witness)
{
    for (struct era *era = witness != NULL ? witness->eras : NULL; era != NULL; era = era->older) {
        for (uint32_t i = 0; i < VM_DISKS_MAX; i++) {
            block_history_free(era->disks[i]);
        }
    }
}

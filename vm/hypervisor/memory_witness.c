/* vm/hypervisor/memory_witness.c - the states of disks, and the images of memory. */
#include "vm/hypervisor/memory_witness.h"

#include "sim/basics.h"
#include "sim/pages/content_hash.h"
#include "vm/hypervisor/vm_instance_private.h"

#include <stdlib.h>

#define WORD_PAGES 64u

struct memory_image {
    struct memory_image *older;
    uint32_t instance;
    uint32_t instance_max; /* The highest `instance` of this image and all older ones. */
    sim_time paused_at;    /* On the instance's own clock. */
    uint64_t disks;
    bool has_run; /* An instance that loaded the image has run. */
    bool has_digest;
    struct content_hash digest;
};

struct watched_disks {
    uint64_t state;
    /* The host that caused the state, or NULL if the content was replaced. */
    const struct vm_host *user;
    uint32_t booted;             /* The last instance that booted from the disks. */
    uint64_t served_at_boot;     /* The value of served() at that boot. */
    struct memory_image *images; /* The VM's images of all sites. Only its first spec has them. */
};

struct memory_witness {
    uint64_t last_state;
    struct watched_disks specs[];
};

void memory_witness_open(struct vm_world *world)
{
    struct memory_witness *witness =
        checked_calloc(1, sizeof *witness + world->spec_count * sizeof *witness->specs);
    SIM_ASSERT(world->instances == NULL);
    world->memory_witness = witness;
}

void memory_witness_close(struct vm_world *world)
{
    struct memory_witness *witness = world->memory_witness;
    for (uint32_t i = 0; witness != NULL && i < world->spec_count; i++) {
        for (struct memory_image *image; (image = witness->specs[i].images) != NULL;) {
            witness->specs[i].images = image->older;
            free(image);
        }
    }
    free(witness);
    world->memory_witness = NULL;
}

/* ---- disks ---- */

static struct watched_disks *disks_of(const struct vm_world *world, const struct vm_spec *spec)
{
    return &world->memory_witness->specs[spec - world->specs];
}

/* Gives a VM's disks a new state number, and returns it. */
static uint64_t change(struct vm_world *world, const struct vm_spec *spec,
                       const struct vm_host *user)
{
    if (world->memory_witness == NULL) {
        return DISKS_STATE_UNKNOWN;
    }
    disks_of(world, spec)->user = user;
    return disks_of(world, spec)->state = ++world->memory_witness->last_state;
}

uint64_t memory_witness_disks(const struct vm_world *world, const struct vm_spec *spec)
{
    return world->memory_witness != NULL ? disks_of(world, spec)->state : DISKS_STATE_UNKNOWN;
}

/* Returns a count that grows with each completed read and write of the VM. */
static uint64_t served(struct vm_world *world, const struct vm_spec *spec)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < spec->disk_count; i++) {
        const struct block_witness *witness = vm_world_witness(world, spec, i);
        sum += block_witness_judged(witness) + block_witness_written(witness);
    }
    return sum;
}

void memory_witness_go_back(struct vm_world *world, const struct vm_spec *spec, uint64_t state,
                            const char *name)
{
    if (world->memory_witness != NULL) {
        struct watched_disks *disks = disks_of(world, spec);
        struct vm_instance *booted = vm_world_instance(world, disks->booted);
        /* A guest that has completed no disk I/O since its boot fits any state of its disks. */
        if (booted != NULL && served(world, spec) == disks->served_at_boot) {
            booted->disks_state = state;
        }
        disks->user = NULL;
        disks->state = state;
    }
    recorder_record(world->net->recorder, world->record_base + VM_DISKS_WENT_BACK, spec->origin, 0,
                    NULL, name);
}

void memory_witness_copy(struct vm_world *world, const struct vm_spec *from,
                         const struct vm_spec *to)
{
    if (world->memory_witness != NULL) {
        disks_of(world, to)->state = disks_of(world, from)->state;
        disks_of(world, to)->user = disks_of(world, from)->user;
    }
}

void memory_witness_overwrite(struct vm_world *world, const struct vm_spec *spec)
{
    (void)change(world, spec, NULL);
}

/* ---- images ---- */

static struct memory_image **images_of(const struct vm_instance *instance)
{
    const struct vm_world *world = instance->host->world;
    return &world->memory_witness->specs[vm_world_number_of(world, instance->spec)].images;
}

/* Returns the image that instance `number` made at the time on the clock of `instance`, or NULL.
 * Images of the same instant are identical, so the one that matches the disks is preferred. */
static struct memory_image *find_image(const struct vm_instance *instance, uint32_t number)
{
    const struct vm_world *world = instance->host->world;
    struct memory_image *found = NULL;
    for (struct memory_image *image = world->memory_witness != NULL ? *images_of(instance) : NULL;
         image != NULL && image->instance_max >= number; image = image->older) {
        if (image->instance == number && image->paused_at == machine_now(instance->machine) &&
            (found == NULL || image->disks == memory_witness_disks(world, instance->spec))) {
            found = image;
        }
    }
    return found;
}

/* Returns a hash of the instance's whole memory. */
static struct content_hash digest_of(const struct vm_instance *instance)
{
    const struct page_pool *pool = instance->host->world->net->pages;
    struct page pages[WORD_PAGES];
    struct content_hash hashes[WORD_PAGES];
    struct content_hasher *hasher = content_hasher_new();
    uint32_t count = 0;
    for (uint64_t at = 0; at < instance->spec->guest.page_count; at += count) {
        if (vm_memory_word_is_plain(instance->memory, at / WORD_PAGES)) {
            count = vm_memory_peek_word(instance->memory, at / WORD_PAGES, UINT64_MAX, pages);
        } else {
            count = 1;
            pages[0] = vm_memory_peek(instance->memory, at);
        }
        for (uint32_t i = 0; i < count; i++) {
            hashes[i] = content_hash_of_page(pool, pages[i]);
        }
        content_hasher_add(hasher, hashes, count * sizeof *hashes);
    }

    const struct content_hash digest = content_hasher_value(hasher);
    content_hasher_free(hasher);
    return digest;
}

void memory_witness_saves(const struct vm_instance *instance)
{
    if (instance->host->world->memory_witness == NULL || instance->state != VM_PAUSED_STATE ||
        instance->image != NULL) {
        return;
    }
    struct memory_image *image = checked_malloc(sizeof *image);
    *image = (struct memory_image){.older = *images_of(instance),
                                   .instance = instance->number,
                                   .paused_at = machine_now(instance->machine),
                                   .disks = instance->disks_state};
    uint32_t older_max = image->older != NULL ? image->older->instance_max : 0;
    image->instance_max = older_max > image->instance ? older_max : image->instance;
    *images_of(instance) = image;
    vm_world_instance(instance->host->world, instance->number)->image = image;
}

void memory_witness_loads(struct vm_instance *instance, uint32_t from)
{
    instance->image = find_image(instance, from);
}

/* Keeps a digest of the image if no copy of it has run yet (M2). */
void memory_witness_goes(const struct vm_instance *instance)
{
    struct memory_image *image = instance->image;
    if (instance->state == VM_PAUSED_STATE && image != NULL && !image->has_run) {
        image->digest = digest_of(instance);
        image->has_digest = true;
    }
}

/* ---- running ---- */

static void say_resumed(const struct vm_instance *instance, uint64_t state, bool differs)
{
    const struct watched_disks *disks = disks_of(instance->host->world, instance->spec);
    bool is_overtaken = state != disks->state && disks->user != NULL;
    const struct vm_memory_resumed_fields fields = {
        .instance = instance->number,
        .differs = differs,
        .disks_differ = state != disks->state,
        .overtaken = is_overtaken,
        .host = (is_overtaken ? disks->user : instance->host)->origin,
    };
    vm_instance_say(instance, VM_MEMORY_RESUMED, record_values(&fields));
}

/* Records that the instance resumes from a memory image, and whether its memory or disks differ
 * from those of the image. If the VM was saved and its disks are unchanged, it also has their
 * contents checked. */
static void resume_image(const struct vm_instance *instance, struct memory_image *image)
{
    const struct vm_world *world = instance->host->world;
    const struct watched_disks *disks = disks_of(world, instance->spec);
    image->has_run = true;
    say_resumed(instance, image->disks,
                image->has_digest && instance->paging == NULL &&
                    !content_hash_equal(image->digest, digest_of(instance)));
    bool was_saved = image->disks == disks->state && disks->user != NULL &&
                     vm_world_instance(world, image->instance) == NULL;
    for (uint32_t i = 0; was_saved && world->look != NULL && i < instance->spec->disk_count; i++) {
        block_witness_resume(vm_world_witness(world, instance->spec, i));
        world->look(world->look_context, instance->spec, i, VM_LOOK_AT_RESUME);
    }
}

void memory_witness_runs(struct vm_instance *instance)
{
    struct vm_world *world = instance->host->world;
    bool is_known = memory_witness_disks(world, instance->spec) != DISKS_STATE_UNKNOWN;
    if (is_known && instance->state == VM_LOADED && instance->image != NULL) {
        resume_image(instance, instance->image);
    } else if (is_known && instance->state == VM_PAUSED_STATE) {
        say_resumed(instance, instance->disks_state, false);
    }
    if (world->memory_witness != NULL && instance->state != VM_LOADED &&
        instance->state != VM_PAUSED_STATE) {
        disks_of(world, instance->spec)->booted = instance->number;
        disks_of(world, instance->spec)->served_at_boot = served(world, instance->spec);
    }
    memory_witness_goes(instance);
    instance->image = NULL;
    (void)change(world, instance->spec, instance->host);
    instance->disks_state = memory_witness_disks(world, instance->spec);
}

/* If others have changed the disks while this instance seemed to run, their state stays as it
 * is. */
void memory_witness_pauses(struct vm_instance *instance)
{
    struct vm_world *world = instance->host->world;
    if (instance->disks_state == memory_witness_disks(world, instance->spec)) {
        instance->disks_state = change(world, instance->spec, instance->host);
    }
}

/* cluster/storage/layout.c - encodes, stores and applies layouts.
 *
 * The format, with field widths in bytes, is: version (1), controllers (1), parts (2), and then
 * the slot (2) and location (2) of each part. Version 2, for a VM with disks that can grow, ends
 * with the size (8) of each such disk. */
#include "cluster/storage/layout.h"

#include "cluster/base/codec.h"
#include "cluster/base/format.h"
#include "cluster/storage/storage_parts.h"
#include "cluster/storage/storage_records.h"

#include <string.h>

#define FORMAT_PLAIN      1u
#define FORMAT_WITH_SIZES 2u
#define KEY_BYTES         32u

struct vm_layout *layout_find(const struct storage_service *service, const char *vm)
{
    for (uint32_t i = 0; service != NULL && i < service->settings.layout_count; i++) {
        if (strcmp(service->settings.layouts[i].vm, vm) == 0) {
            return &service->layouts[i];
        }
    }
    return NULL;
}

bool layout_plug(const struct vm_layout *vm, const struct layout *layout)
{
    const struct rt_vm_scsi scsi = {layout->controllers, vm->settings->disk_count, layout->slots};
    struct rt_vm *instance = NULL;
    if (rt_vm_find(vm->rt, vm->settings->vm, &instance) != RT_OK) {
        return true;
    }
    enum rt_error err = rt_vm_scsi_set(vm->rt, instance, &scsi);
    layout_show_sizes(vm, instance);
    return err != RT_WRONG_STATE;
}

void layout_show_sizes(const struct vm_layout *vm, struct rt_vm *instance)
{
    for (uint32_t disk = 0; vm != NULL && disk < vm->settings->disk_count; disk++) {
        if (layout_size(vm->current, disk) > 0) {
            /* An instance that has not run yet gets the size when it runs. */
            (void)!rt_vm_disk_grow(vm->rt, instance, disk, vm->current->sizes[disk] / 512);
        }
    }
}

void layout_record(const struct vm_layout *vm)
{
    if (vm == NULL || vm->settings->location_count == vm->current->part_count) {
        return;
    }
    for (uint32_t disk = 0; disk < vm->settings->disk_count; disk++) {
        const struct storage_placed_fields fields = {
            .vm = vm->settings->number,
            .disk = disk,
            .location = vm->current->locations[disk],
        };
        rt_record(vm->rt, &storage_record_kinds[STORAGE_DISK_PLACED], record_values(&fields),
                  vm->settings->locations[fields.location].place);
    }
}

void layout_apply(const struct storage_service *service, const char *vm)
{
    const struct vm_layout *found = layout_find(service, vm);
    layout_record(found);
    if (found != NULL && !RT_PLANTED(boots_with_first_disks)) {
        layout_plug(found, found->shown != NULL ? found->shown : found->current);
    }
}

const struct layout_location *layout_out_of_reach(const struct vm_layout *vm,
                                                  const struct layout *layout)
{
    for (uint32_t part = 0; part < layout->part_count; part++) {
        if (part != vm->settings->scratch_part && layout->slots[part] != RT_SCSI_DETACHED &&
            vm->settings->locations[layout->locations[part]].volume == NULL) {
            return &vm->settings->locations[layout->locations[part]];
        }
    }
    return NULL;
}

/* ---- copying and encoding ---- */

static void assign(struct layout *to, const struct layout *from)
{
    to->controllers = from->controllers;
    memcpy(to->slots, from->slots, from->part_count * sizeof *to->slots);
    memcpy(to->locations, from->locations, from->part_count * sizeof *to->locations);
    if (to->sizes != NULL && from->sizes != NULL) { /* both or neither */
        memcpy(to->sizes, from->sizes, from->part_count * sizeof *to->sizes);
    }
}

struct layout *layout_copy(struct rt *rt, const struct layout *layout)
{
    size_t sizes = layout->sizes != NULL ? layout->part_count : 0;
    struct layout *copy = rt_alloc(rt, sizeof *copy + sizes * sizeof(uint64_t) +
                                           2 * sizeof(uint16_t) * layout->part_count);
    if (copy != NULL) {
        copy->part_count = layout->part_count;
        copy->sizes = sizes > 0 ? (uint64_t *)(copy + 1) : NULL;
        copy->slots = (uint16_t *)((uint64_t *)(copy + 1) + sizes);
        copy->locations = copy->slots + layout->part_count;
        assign(copy, layout);
    }
    return copy;
}

void layout_relocate(struct layout *layout, const uint16_t *locations)
{
    for (uint32_t part = 0; part < layout->part_count; part++) {
        if (locations[part] != LAYOUT_STAYS && layout->slots[part] != RT_SCSI_DETACHED) {
            layout->locations[part] = locations[part];
        }
    }
}

uint32_t layout_encode(const struct layout *layout, uint8_t out[LAYOUT_BYTES_MAX])
{
    struct encoder encoder = {.capacity = LAYOUT_BYTES_MAX};
    encoder.bytes = out;
    encode_u8(&encoder, layout->sizes != NULL ? FORMAT_WITH_SIZES : FORMAT_PLAIN);
    encode_u8(&encoder, (uint8_t)layout->controllers);
    encode_u16(&encoder, (uint16_t)layout->part_count);
    for (uint32_t part = 0; part < layout->part_count; part++) {
        encode_u16(&encoder, layout->slots[part]);
        encode_u16(&encoder, layout->locations[part]);
    }
    for (uint32_t part = 0; part < layout->part_count; part++) {
        if (layout_size(layout, part) > 0) {
            encode_u64(&encoder, layout->sizes[part]);
        }
    }
    return encoder.length;
}

static bool is_valid_part(const struct layout_settings *settings, const struct layout *layout,
                          uint32_t part)
{
    uint32_t slot = layout->slots[part], location = layout->locations[part];
    bool slot_fits = settings->first.slots[part] == LAYOUT_NO_SLOT
                         ? slot == LAYOUT_NO_SLOT
                         : slot == RT_SCSI_DETACHED || slot < layout->controllers * RT_SCSI_SLOTS;
    return slot_fits && (location < settings->location_count
                             ? settings->locations[location].part == part
                             : location == LAYOUT_NOWHERE && part == settings->scratch_part);
}

/* Decodes and checks the disk sizes. Version 1 stores none, so each disk then has its initial
 * size. */
static bool decode_sizes(const struct layout_settings *settings, struct decoder *in, bool are_there,
                         uint64_t *sizes)
{
    bool valid = true;
    for (uint32_t part = 0; valid && part < settings->first.part_count; part++) {
        uint64_t first = settings->first.sizes[part];
        sizes[part] = are_there && first > 0 ? decode_u64(in) : first;
        valid = sizes[part] >= first && sizes[part] <= settings->sizes_max[part] &&
                sizes[part] % RT_PAGE_BYTES == 0;
    }
    return valid;
}

static bool decode(const struct vm_layout *vm, const uint8_t *bytes, uint32_t length,
                   struct layout *layout)
{
    struct decoder in = {.bytes = bytes, .length = length};
    uint8_t version = decode_u8(&in);
    bool valid = version == FORMAT_PLAIN || (version == FORMAT_WITH_SIZES && layout->sizes != NULL);
    layout->controllers = decode_u8(&in);
    valid = valid && layout->controllers <= RT_SCSI_CONTROLLERS &&
            decode_u16(&in) == layout->part_count;
    for (uint32_t part = 0; valid && part < layout->part_count; part++) {
        layout->slots[part] = decode_u16(&in);
        layout->locations[part] = decode_u16(&in);
        valid = is_valid_part(vm->settings, layout, part);
    }
    if (valid && layout->sizes != NULL) {
        valid = decode_sizes(vm->settings, &in, version == FORMAT_WITH_SIZES, layout->sizes);
    }
    return valid && decode_finished(&in);
}

struct layout *layout_decode(const struct vm_layout *vm, const uint8_t *bytes, uint32_t length)
{
    struct layout *layout = layout_copy(vm->rt, &vm->settings->first);
    if (layout != NULL && !decode(vm, bytes, length, layout)) {
        rt_free(vm->rt, layout);
        return NULL;
    }
    return layout;
}

/* ---- changing a layout ---- */

/* A volume stands for its current location in all that concerns LUNs and their owners. */
void layout_adopt(struct vm_layout *vm, const struct layout *layout)
{
    RT_ASSERT(vm->rt, layout->part_count == vm->current->part_count); /* Y1 */
    assign(vm->current, layout);
    for (uint32_t i = 0; i < layout->part_count; i++) {
        struct layout_part *part = &vm->parts[i];
        uint32_t location = layout->locations[i];
        bool is_used = layout->slots[i] != RT_SCSI_DETACHED && location != LAYOUT_NOWHERE &&
                       vm->locations[location].settings != NULL; /* Y3 */
        part->volume->settings = is_used ? vm->locations[location].settings : part->idle_settings;
        part->volume->source = is_used ? vm->locations[location].source : part->idle_source;
        RT_ASSERT(vm->rt,
                  strcmp(part->volume->settings->name, part->idle_settings->name) == 0); /* Y2 */
        /* Never shrink the location: an order that enlarges it may be in progress. */
        if (location != LAYOUT_NOWHERE && vm->locations[location].settings != NULL &&
            layout_size(layout, i) > vm->locations[location].settings->grown_bytes) {
            location_set_size(vm, location, layout->sizes[i]);
        }
    }
}

bool layout_adopt_stored(struct vm_layout *vm, const uint8_t *bytes, uint32_t length)
{
    uint16_t slots[LAYOUT_BYTES_MAX / 4], locations[LAYOUT_BYTES_MAX / 4];
    uint64_t sizes[LAYOUT_BYTES_MAX / 4];
    struct layout layout = {0, vm->current->part_count, slots, locations,
                            vm->current->sizes != NULL ? sizes : NULL};
    if (!decode(vm, bytes, length, &layout)) {
        return false;
    }
    layout_adopt(vm, &layout);
    return true;
}

uint64_t layout_incarnation(const struct vm_layout *vm)
{
    return vm->database != NULL ? vm->database->incarnation(vm->database_context) : 1;
}

static uint32_t stored_bytes(const struct layout *layout)
{
    uint32_t bytes = 4;
    for (uint32_t part = 0; part < layout->part_count; part++) {
        bytes += layout_size(layout, part) > 0 ? 12 : 4;
    }
    return bytes;
}

static const char *key_of(const struct vm_layout *vm, char key[KEY_BYTES])
{
    return format_text(key, KEY_BYTES, "layout/%u", vm->settings->number);
}

enum rt_error layout_commit(struct vm_layout *vm, uint64_t incarnation, const struct layout *layout)
{
    uint8_t bytes[LAYOUT_BYTES_MAX];
    char key[KEY_BYTES];
    uint32_t length = layout_encode(layout, bytes);
    RT_ASSERT(vm->rt, length == stored_bytes(vm->current)); /* Y1: one write has all of it */
    if (vm->database != NULL) {
        return vm->database->commit(vm->database_context, incarnation, bytes, length);
    }
    /* A deadline would leave the outcome open, so only the store's answer ends this wait. */
    enum rt_error err = rt_store_put(vm->rt, key_of(vm, key), bytes, length, RT_FOREVER);
    if (err == RT_OK) {
        layout_adopt(vm, layout);
    }
    return err;
}

/* ---- at the start of the node ---- */

/* Sets up a volume in `vm->locations` for each location whose settings have one. Returns false if
 * memory runs out. */
static bool add_locations(struct vm_layout *vm)
{
    const struct layout_settings *settings = vm->settings;
    for (uint32_t i = 0; i < settings->location_count; i++) {
        const struct storage_volume *volume = settings->locations[i].volume;
        if (volume == NULL) {
            continue;
        }
        struct source *source = storage_traits(volume->kind).is_remote
                                    ? &vm->service->sources[volume->source]
                                    : rt_alloc(vm->rt, sizeof *source);
        if (source == NULL) {
            return false;
        }
        source->disk = volume->disk;
        if (vm->growing != NULL) {
            vm->growing[i] = *volume;
            volume = &vm->growing[i];
        }
        vm->locations[i] = (struct volume){.settings = volume,
                                           .source = source,
                                           .vm = vm->parts[0].volume->vm,
                                           .service = vm->service,
                                           .is_location = true};
    }
    return true;
}

/* Adopts the layout in the node's store, or the initial one if none is stored. Returns false if the
 * stored layout cannot be adopted. */
static bool restore(struct vm_layout *vm)
{
    uint8_t bytes[LAYOUT_BYTES_MAX];
    char key[KEY_BYTES];
    uint32_t length = 0;
    if (rt_store_get(vm->rt, key_of(vm, key), bytes, sizeof bytes, &length) == RT_NOT_FOUND ||
        RT_PLANTED(layout_not_restored)) {
        layout_adopt(vm, &vm->settings->first);
        return true;
    }
    RT_REACHED("a node restores the layout of a VM's disks");
    return layout_adopt_stored(vm, bytes, length);
}

/* Allocates a VM's layout, links each part to its volume, and restores the stored layout. Returns
 * false if memory runs out or restoring fails. */
static bool start(struct vm_layout *vm)
{
    const struct layout_settings *settings = vm->settings;
    RT_ASSERT(vm->rt, stored_bytes(&settings->first) <= LAYOUT_BYTES_MAX);
    vm->current = layout_copy(vm->rt, &settings->first);
    vm->parts = rt_alloc(vm->rt, settings->first.part_count * sizeof *vm->parts);
    vm->locations = rt_alloc(vm->rt, settings->location_count * sizeof *vm->locations);
    if (settings->first.sizes != NULL) {
        vm->growing = rt_alloc(vm->rt, settings->location_count * sizeof *vm->growing);
    }
    if (vm->current == NULL || vm->parts == NULL || vm->locations == NULL ||
        (settings->first.sizes != NULL && vm->growing == NULL)) {
        return false;
    }
    for (uint32_t i = 0; i < settings->first.part_count; i++) {
        struct volume *volume = storage_find_volume(vm->service, settings->volumes[i]);
        RT_ASSERT(vm->rt, volume->part == NULL);             /* Y2: a name stands for one part */
        RT_ASSERT(vm->rt, volume->source->settings == NULL); /* Y3: while idle it is on no LUN */
        vm->parts[i] = (struct layout_part){.place = {&layout_part_kind},
                                            .vm = vm,
                                            .volume = volume,
                                            .idle_settings = volume->settings,
                                            .idle_source = volume->source};
        volume->part = &vm->parts[i];
    }
    return add_locations(vm) && restore(vm);
}

bool storage_start_layouts(struct storage_service *service)
{
    const struct storage_settings *settings = &service->settings;
    if (settings->layout_count == 0) {
        return true;
    }
    service->layouts = rt_alloc(service->rt, settings->layout_count * sizeof *service->layouts);
    bool started = service->layouts != NULL;
    for (uint32_t i = 0; started && i < settings->layout_count; i++) {
        service->layouts[i] = (struct vm_layout){
            .rt = service->rt, .service = service, .settings = &settings->layouts[i]};
        started = start(&service->layouts[i]);
    }
    return started;
}

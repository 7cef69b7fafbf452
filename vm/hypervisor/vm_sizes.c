/* vm/hypervisor/vm_sizes.c - enlarges disks, and notifies the guest. */
#include "vm/hypervisor/vm_sizes.h"

#include "vm/guest/io_records.h"

#define STATE_TAG     UINT32_C(0x53495a45) /* "SIZE" */
#define STATE_VERSION 1u

static void record_size(struct vm_instance *instance, uint32_t disk)
{
    const struct vm_world *world = vm_instance_host(instance)->world;
    const struct vm_spec *spec = vm_instance_spec(instance);
    uint64_t bytes = virtual_disks_sectors(vm_instance_disks(instance), disk) * DISK_SECTOR_BYTES;
    const struct storage_size_fields fields = {
        .disk = disk,
        .bytes = (int64_t)bytes,
        .site = spec->site,
    };
    recorder_record(world->net->recorder, world->io_record_base + IO_DISK_SIZE, spec->origin, 0,
                    record_values(&fields), spec->disks[disk].source);
}

enum vm_error vm_sizes_grow(struct vm_instance *instance, uint32_t disk, uint64_t sectors)
{
    struct virtual_disks *disks = vm_instance_disks(instance);
    enum vm_instance_state state = vm_instance_state(instance);
    if (sectors <= virtual_disks_sectors(disks, disk)) {
        return VM_OK;
    }
    if (sectors > virtual_disks_spec(disks, disk)->sectors_max) {
        return VM_BAD_STATE;
    }
    if (state == VM_LOADED) {
        return VM_WRONG_STATE;
    }
    virtual_disks_set_sectors(disks, disk, sectors);
    if (state != VM_EMPTY) {
        record_size(instance, disk);
    }
    guest_disk_grew(vm_instance_guest(instance), disk, sectors);
    return VM_OK;
}

void vm_sizes_record(struct vm_instance *instance)
{
    const struct vm_spec *spec = vm_instance_spec(instance);
    for (uint32_t disk = 0; disk < spec->disk_count; disk++) {
        if (spec->disks[disk].sectors_max > 0) {
            record_size(instance, disk);
        }
    }
}

void vm_sizes_save(const struct virtual_disks *disks, struct state_writer *writer)
{
    bool has_grown = false;
    for (uint32_t disk = 0; disk < virtual_disks_count(disks); disk++) {
        has_grown |= virtual_disks_sectors(disks, disk) > virtual_disks_spec(disks, disk)->sectors;
    }
    if (!has_grown) {
        return;
    }
    size_t section = state_begin_section(writer, STATE_TAG, STATE_VERSION);
    for (uint32_t disk = 0; disk < virtual_disks_count(disks); disk++) {
        state_put_u64(writer, virtual_disks_sectors(disks, disk));
    }
    state_end_section(writer, section);
}

bool vm_sizes_load(struct vm_instance *instance, struct state_reader *reader)
{
    struct state_reader ahead = *reader;
    struct state_reader section = state_get_section(&ahead, STATE_TAG, STATE_VERSION);
    if (!state_reader_ok(&section)) {
        return true; /* The section is optional. The next reader validates these bytes. */
    }
    *reader = ahead;
    for (uint32_t disk = 0; disk < vm_instance_spec(instance)->disk_count; disk++) {
        if (vm_sizes_grow(instance, disk, state_get_u64(&section)) != VM_OK) {
            return false;
        }
    }
    return state_reader_done(&section);
}

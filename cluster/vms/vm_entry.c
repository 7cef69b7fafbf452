/* cluster/vms/vm_entry.c - encodes and decodes an entry. The first byte is the format version. */
#include "cluster/vms/vm_entry.h"

#include "rt/require.h"

#define FORMAT_MARK 1U
#define FORMAT      2U

void vm_entry_encode(const struct vm_entry *entry, uint8_t out[VM_ENTRY_BYTES])
{
    struct encoder to = {.capacity = VM_ENTRY_BYTES};
    to.bytes = out;
    encode_u8(&to, FORMAT);
    encode_u8(&to, (uint8_t)entry->home);
    encode_u64(&to, entry->arrived_by);
    encode_u64(&to, entry->left_by);
    encode_u8(&to, (uint8_t)entry->power);
    encode_u32(&to, entry->started_for);
    encode_u8(&to, entry->is_saved);
    encode_u32(&to, entry->area_disk);
    encode_u64(&to, entry->area_sector);
    memory_limits_encode(&entry->limits, &to);
    RT_REQUIRE(!to.failed && to.length == VM_ENTRY_BYTES);
}

bool vm_entry_decode(const uint8_t *bytes, uint32_t length, struct vm_entry *entry)
{
    struct decoder in = {.bytes = bytes, .length = length};
    uint8_t format = decode_u8(&in);
    if (format == FORMAT_MARK && decode_finished(&in)) {
        entry->home = ENTRY_HERE;
        entry->is_saved = true;
        entry->power = ENTRY_ON;
        return true;
    }
    struct vm_entry read = {.home = (enum entry_home)decode_below(&in, ENTRY_HOMES)};
    read.arrived_by = decode_u64(&in);
    read.left_by = decode_u64(&in);
    read.power = (enum entry_power)decode_below(&in, ENTRY_POWERS);
    read.started_for = decode_u32(&in);
    read.is_saved = decode_below(&in, 2) != 0;
    read.area_disk = decode_u32(&in);
    read.area_sector = decode_u64(&in);
    read.limits = memory_limits_decode(&in);
    if (format != FORMAT || !decode_finished(&in)) {
        return false;
    }
    *entry = read;
    return true;
}

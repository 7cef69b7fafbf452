/* cpu/chipset/test_device.c - what kvm-unit-tests expects of QEMU's pc-testdev.
 *
 *     port E0h       keeps what is written      ports 2000h + n   set and clear interrupt line n
 *     FF000000h      64 KiB of memory, each access to which is an exit */
#include "cpu/chipset/io_apic.h"

#include <string.h>

#define MEMORY_BYTES 0x10000u

enum { RANGE_PORT, RANGE_LINES, RANGE_MEMORY };

struct test_device {
    uint8_t port[4];
    uint32_t used; /* The length of the written part of `memory`. The rest is zero. */
    uint8_t memory[MEMORY_BYTES];
};

static uint8_t *bytes_at(struct test_device *chip, const struct chip_access *access)
{
    return (access->range == RANGE_PORT ? chip->port : chip->memory) + access->offset;
}

static uint32_t read_chip(void *state, const struct chip_access *access)
{
    uint32_t value = 0;
    for (uint32_t i = 0; i < access->bytes && access->range != RANGE_LINES; i++) {
        value |= (uint32_t)bytes_at(state, access)[i] << 8 * i;
    }
    return value;
}

static void write_chip(void *state, const struct chip_access *access, uint32_t value)
{
    struct test_device *chip = state;
    if (access->range == RANGE_LINES) {
        access->wires->set_line(access->wires->board, access->offset, value != 0);
        return;
    }
    for (uint32_t i = 0; i < access->bytes; i++) {
        bytes_at(chip, access)[i] = (uint8_t)(value >> 8 * i);
    }
    if (access->range == RANGE_MEMORY && access->offset + access->bytes > chip->used) {
        chip->used = access->offset + access->bytes;
    }
}

static void save(const void *state, struct state_writer *writer)
{
    const struct test_device *chip = state;
    for (uint32_t i = 0; i < sizeof chip->port; i++) {
        state_put_u8(writer, chip->port[i]);
    }
    state_put_bytes(writer, chip->memory, chip->used);
}

static void load(void *state, struct state_reader *reader)
{
    struct test_device *chip = state;
    uint32_t used = 0;
    for (uint32_t i = 0; i < sizeof chip->port; i++) {
        chip->port[i] = state_get_u8(reader);
    }
    const uint8_t *bytes = state_get_bytes(reader, &used);
    reader->failed |= used > MEMORY_BYTES;
    memset(chip->memory, 0, chip->used);
    chip->used = state_reader_ok(reader) ? used : 0;
    if (chip->used > 0) {
        memcpy(chip->memory, bytes, chip->used);
    }
}

const struct chip_kind test_device_kind = {
    .bytes = sizeof(struct test_device),
    .ranges = {[RANGE_PORT] = {.first = 0xe0, .count = 4},
               [RANGE_LINES] = {.first = 0x2000, .count = IO_APIC_PINS},
               [RANGE_MEMORY] = {.is_memory = true, .first = 0xff000000, .count = MEMORY_BYTES}},
    .read = read_chip,
    .write = write_chip,
    .save = save,
    .load = load,
};

/* The Multiboot Specification 0.6.96: sections 3.1, "OS image format", 3.2, "Machine state", 3.3, "Boot information format". */
#include "cpu/boot/boot_plan.h"

#include "cpu/little_endian.h"
#include "sim/assert.h"

#include <stdio.h>
#include <string.h>

#define HEADER_MAGIC  0x1badb002u
#define LOADER_MAGIC  0x2badb002u
#define HEADER_WITHIN 8192u
#define WANTS_KNOWN                                                                                \
    7u /* bits 0 to 2: aligned modules, memory, a video mode (which there is none of) */
#define WANTS_ANY     0xffffu    /* what a loader has to refuse if it does not know it */
#define HAS_ADDRESSES (1u << 16) /* load as the header says, whatever the file is */

/* Boot information, and behind it what it points to. It and the stack move if the image lies there. */
#define INFORMATION_AT 0x9000u
#define STACK_AT       0x6000u /* the specification promises none, but other loaders leave one */
#define STACK_BYTES    0x1000u
#define LOADER_NAME    "orrery"
enum {
    INFORMATION_BYTES = 120,
    MAP_ENTRY_BYTES = 24,
    MODULE_BYTES = 16,
    /* The map ends here. A fifth range takes the place of the fields for a frame buffer. */
    MAP_END_OFFSET = INFORMATION_BYTES + 4 * MAP_ENTRY_BYTES,
    EMPTY_TEXT_OFFSET = MAP_END_OFFSET,
    TEXT_OFFSET = EMPTY_TEXT_OFFSET + 16,
    TEXT_BYTES = 4096 - TEXT_OFFSET,
    NAME_OFFSET = 4096,
    MODULES_OFFSET = NAME_OFFSET + 16,
};
#define HAS_MEMORY       (1u << 0)
#define HAS_COMMAND_LINE (1u << 2)
#define HAS_MODULES      (1u << 3)
#define HAS_MAP          (1u << 6)
#define HAS_LOADER_NAME  (1u << 9)

#define HANDLER_SEGMENT     0xf000u
#define HANDLER_OFFSET      0xfea5u
#define LATE_ENTRIES_OFFSET 0xff00u /* in the firmware: guests/bios/bios.ld */

struct information {
    uint32_t at;
    uint8_t bytes[MODULES_OFFSET + BOOT_INITRDS_MAX * MODULE_BYTES];
};

/* NULL: there is none. */
static const uint8_t *find_header(const struct boot_file *file)
{
    for (uint64_t at = 0; at + 12 <= file->length && at + 12 <= HEADER_WITHIN; at += 4) {
        const uint8_t *header = file->bytes + at;
        if (get_le32(header) == HEADER_MAGIC &&
            get_le32(header) + get_le32(header + 4) + get_le32(header + 8) == 0) {
            return header;
        }
    }
    return NULL;
}

bool boot_is_multiboot(const struct boot_file *file)
{
    return find_header(file) != NULL;
}

/* Section 3.1.3, "The address fields of Multiboot header". */
static bool add_by_addresses(struct boot_plan *plan, const struct boot_file *file,
                             const uint8_t *header, uint32_t *entry)
{
    uint64_t header_offset = (uint64_t)(header - file->bytes);
    if (header_offset + 32 > file->length) {
        return boot_refuse(plan->why, "the image is cut short");
    }
    uint64_t header_at = get_le32(header + 12), load_at = get_le32(header + 16);
    uint64_t load_end = get_le32(header + 20), zero_end = get_le32(header + 24);
    if (load_at > header_at || header_at - load_at > header_offset) {
        return boot_refuse(plan->why, "the image's Multiboot header names impossible addresses");
    }
    uint64_t offset = header_offset - (header_at - load_at);
    uint64_t length = load_end != 0 ? load_end - load_at : file->length - offset;
    if (load_end != 0 && (load_end < load_at || offset + length > file->length)) {
        return boot_refuse(plan->why, "the image is cut short");
    }
    uint64_t memory_length = zero_end > load_at + length ? zero_end - load_at : length;
    *entry = get_le32(header + 28);
    return boot_plan_add(plan, "the image", load_at, file->bytes + offset, length, memory_length);
}

static bool add_image(struct boot_plan *plan, const struct boot_file *file, uint32_t *entry)
{
    const uint8_t *header = find_header(file);
    if (header == NULL) {
        if (memmem(file->bytes, file->length < 32768 ? file->length : 32768, "\xd6\x50\x52\xe8",
                   4) != NULL) {
            return boot_refuse(plan->why,
                               "the image is for Multiboot 2; boot it from a disk with GRUB");
        }
        if (file->length >= 2 && memcmp(file->bytes, "\x1f\x8b", 2) == 0) {
            return boot_refuse(plan->why, "the image is compressed; unpack it with gunzip");
        }
        return boot_refuse(plan->why, "the image has no Multiboot header");
    }
    uint32_t flags = get_le32(header + 4);
    if (flags & WANTS_ANY & ~WANTS_KNOWN) {
        return boot_refuse(plan->why, "the image asks for what Multiboot does not define: %#x",
                           flags & WANTS_ANY & ~WANTS_KNOWN);
    }
    if (flags & HAS_ADDRESSES) {
        return add_by_addresses(plan, file, header, entry);
    }
    return boot_is_elf(file) ? boot_elf_add(plan, file, entry)
                             : boot_refuse(plan->why, "the image is no ELF file, and names no "
                                                      "addresses to load it at");
}

static void fill_map(const struct boot_plan *plan, struct information *information)
{
    struct boot_range ranges[BOOT_RANGES];
    uint32_t count = boot_plan_map(plan, ranges), offset = MAP_END_OFFSET - count * MAP_ENTRY_BYTES;
    put_le32(information->bytes + 4, BOOT_LOW_BYTES >> 10);
    put_le32(information->bytes + 8, (uint32_t)(ranges[BOOT_RANGE_EXTENDED].bytes >> 10));
    put_le32(information->bytes + 44, count * MAP_ENTRY_BYTES);
    put_le32(information->bytes + 48, information->at + offset);
    for (uint32_t i = 0; i < count; i++) {
        uint8_t *entry = information->bytes + offset + i * MAP_ENTRY_BYTES;
        put_le32(entry, MAP_ENTRY_BYTES - 4);
        put_le64(entry + 4, ranges[i].base);
        put_le64(entry + 12, ranges[i].bytes);
        put_le32(entry + 20, ranges[i].usable ? 1 : 2);
    }
}

/* A single module has the command line as its string. Several have empty strings, because Xen would pass the first one on to dom0. */
static bool add_modules(struct boot_plan *plan, const struct boot_options *options,
                        struct information *information)
{
    struct boot_file modules[BOOT_INITRDS_MAX];
    uint32_t count = boot_initrds(options, modules);
    if (count == 0) {
        return true;
    }
    put_le32(information->bytes, get_le32(information->bytes) | HAS_MODULES);
    put_le32(information->bytes + 20, count);
    put_le32(information->bytes + 24, information->at + MODULES_OFFSET);
    for (uint32_t i = 0; i < count; i++) {
        uint64_t at = boot_plan_end(plan), length = modules[i].length;
        uint8_t *entry = information->bytes + MODULES_OFFSET + i * MODULE_BYTES;
        put_le32(entry, (uint32_t)at);
        put_le32(entry + 4, (uint32_t)(at + length));
        put_le32(entry + 8, information->at + (count == 1 ? TEXT_OFFSET : EMPTY_TEXT_OFFSET));
        if (!boot_plan_add(plan, "the module", at, modules[i].bytes, length, length)) {
            return false;
        }
    }
    return true;
}

/* Kernels expect the name of their image before its arguments, as other loaders write it. */
static bool add_command_line(struct boot_plan *plan, const char *text,
                             struct information *information)
{
    char *out = (char *)information->bytes + TEXT_OFFSET;
    if ((size_t)snprintf(out, TEXT_BYTES, "kernel%s%s", *text != 0 ? " " : "", text) >=
        TEXT_BYTES) {
        return boot_refuse(plan->why, "the command line has more than %u characters",
                           TEXT_BYTES - 8);
    }
    put_le32(information->bytes + 16, information->at + TEXT_OFFSET);
    return true;
}

/* Timer and 8259s run as a BIOS leaves them. A kernel that returns to real mode counts on handlers
 * for their vectors. */
static void leave_handlers(struct board *board)
{
    /* push ax; mov al, 20h; out 0a0h, al; out 20h, al; pop ax; iret */
    static const uint8_t code[] = {0x50, 0xb0, 0x20, 0xe6, 0xa0, 0xe6, 0x20, 0x58, 0xcf};
    struct guest_mmu *memory = board_memory(board);
    uint8_t pointers[8 * 4];
    for (size_t at = 0; at < sizeof pointers; at += 4) {
        put_le32(pointers + at, HANDLER_SEGMENT << 16 | HANDLER_OFFSET);
    }
    bool written = guest_mmu_dma_write(memory, (struct gpa){HANDLER_SEGMENT * 16 + HANDLER_OFFSET},
                                       code, sizeof code) &&
                   guest_mmu_dma_write(memory, (struct gpa){0x08 * 4}, pointers, sizeof pointers) &&
                   guest_mmu_dma_write(memory, (struct gpa){0x70 * 4}, pointers, sizeof pointers);
    SIM_ASSERT(written);
}

/* Section 3.2 leaves the BIOS usable. The firmware has not run, so its vectors lead to entries that set it up at the first call (guests/bios/entry.s).
 * Orrery's own programs never call it, and a migration would only have more pages to send. */
static void leave_firmware(struct board *board, const struct boot_plan *plan,
                           const struct boot_file *image)
{
    const struct boot_file firmware = boot_firmware();
    if (boot_is_program(image) || plan->ram_bytes < BOOT_HIGH ||
        !boot_plan_is_free(plan, BOOT_FIRMWARE_AT, firmware.length)) {
        return;
    }
    boot_write(board, BOOT_FIRMWARE_AT, firmware.bytes, firmware.length);
    for (const uint8_t *entry = firmware.bytes + LATE_ENTRIES_OFFSET; get_le16(entry) != 0;
         entry += 4) {
        uint8_t pointer[4];
        put_le32(pointer, BOOT_FIRMWARE_AT << 12 | get_le16(entry + 2));
        boot_write(board, get_le16(entry) * sizeof pointer, pointer, sizeof pointer);
    }
}

bool boot_multiboot(struct board *board, const struct boot_options *options, char *why)
{
    struct boot_plan plan;
    struct information information = {.at = INFORMATION_AT};
    uint32_t entry, stack_at = STACK_AT;
    boot_plan_init(&plan, board, why);
    put_le32(information.bytes, HAS_MEMORY | HAS_COMMAND_LINE | HAS_MAP | HAS_LOADER_NAME);
    if (!add_image(&plan, &options->image, &entry) ||
        !boot_plan_reserve(&plan, sizeof information.bytes, &information.at) ||
        !boot_plan_reserve(&plan, STACK_BYTES, &stack_at) || !boot_plan_reserve_gdt(&plan) ||
        !add_modules(&plan, options, &information) ||
        !add_command_line(&plan, options->command_line != NULL ? options->command_line : "",
                          &information) ||
        !boot_plan_add(&plan, "the image", information.at, information.bytes,
                       sizeof information.bytes, sizeof information.bytes)) {
        return false;
    }
    put_le32(information.bytes + 64, information.at + NAME_OFFSET);
    memcpy(information.bytes + NAME_OFFSET, LOADER_NAME, sizeof LOADER_NAME);
    fill_map(&plan, &information);
    if (board_has_acpi(board)) {
        leave_handlers(board);
    }
    leave_firmware(board, &plan, &options->image);
    boot_enter(&plan, board, entry,
               (const uint32_t[8]){[X86_EAX] = LOADER_MAGIC,
                                   [X86_EBX] = information.at,
                                   [X86_ESP] = stack_at + STACK_BYTES});
    board_set_up_as_bios(board);
    return true;
}

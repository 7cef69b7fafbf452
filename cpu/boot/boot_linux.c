/* Documentation/arch/x86/boot.rst: "32-bit Boot Protocol", "64-bit Boot Protocol"; Documentation/arch/x86/zero-page.rst. */
#include "cpu/boot/boot_plan.h"

#include "cpu/boot/elf.h"
#include "sim/assert.h"

#include <string.h>

/* The boot parameters, and in them the setup header, which stands at the same place as in a bzImage. The command line follows them. */
#define PARAMETERS_AT    0x10000u
#define PARAMETERS_BYTES 4096u
enum {
    HIGH_MEMORY_KIB = 0x1e0,
    MAP_COUNT = 0x1e8,
    HEADER = 0x1f1, /* the header's first field: the number of setup sectors */
    BOOT_FLAG = 0x1fe,
    HEADER_END = 0x201, /* a byte: how far behind 0x202 the header ends */
    MAGIC = 0x202,      /* "HdrS" */
    VERSION = 0x206,
    LOADER_TYPE = 0x210,
    LOAD_FLAGS = 0x211,
    ENTRY = 0x214,
    RAMDISK = 0x218,
    RAMDISK_BYTES = 0x21c,
    HEAP_END = 0x224,
    COMMAND_LINE = 0x228,
    RAMDISK_LAST = 0x22c, /* the highest address that the initial RAM disk may take */
    XLOAD_FLAGS = 0x236,
    COMMAND_LINE_BYTES = 0x238,
    SETUP_DATA = 0x250, /* a list of further data */
    PREFERRED_AT = 0x258,
    INIT_BYTES = 0x260, /* what the kernel needs from its place on, until it knows memory */
    MAP = 0x2d0,        /* entries of 20 bytes */
};
#define HDRS               UINT32_C(0x53726448)
#define VERSION_OLDEST     0x20au /* the first with INIT_BYTES */
#define LOADED_HIGH        1u
#define XLOAD_64           1u
#define UNDEFINED_LOADER   0xffu
#define RAMDISK_LAST_USUAL 0x37ffffffu
#define COMMAND_LINE_USUAL 2047u

/* One item of SETUP_DATA: a link, a type, a length, and the bytes. */
#define SETUP_RNG_SEED   9u
#define SETUP_HEAD_BYTES 16u
#define SEED_BYTES       32u

struct linux_image {
    uint8_t parameters[PARAMETERS_BYTES];
    uint8_t seed[SETUP_HEAD_BYTES + SEED_BYTES];
    uint32_t entry;
    uint64_t end; /* of what it takes before it knows memory */
};

static bool has_header(const struct boot_file *file)
{
    return file->length >= 0x400 && get_le32(file->bytes + MAGIC) == HDRS &&
           get_le16(file->bytes + BOOT_FLAG) == 0xaa55;
}

bool boot_linux_needs_firmware(const struct boot_file *file)
{
    return has_header(file) && (get_le16(file->bytes + VERSION) < VERSION_OLDEST ||
                                !(file->bytes[LOAD_FLAGS] & LOADED_HIGH));
}

bool boot_linux_is_64(const struct boot_file *file)
{
    return has_header(file) && !boot_linux_needs_firmware(file) &&
           (get_le16(file->bytes + XLOAD_FLAGS) & XLOAD_64) != 0;
}

static uint32_t setup_bytes_of(const struct boot_file *file)
{
    return (file->bytes[HEADER] != 0 ? file->bytes[HEADER] + 1u : 5u) * 512u;
}

/* A bzImage: real-mode sectors with the header, then the part that runs in protected mode. */
static bool add_bzimage(struct boot_plan *plan, const struct boot_file *file,
                        struct linux_image *image)
{
    const uint8_t *bytes = file->bytes;
    uint8_t *parameters = image->parameters;
    if (!has_header(file)) {
        return boot_refuse(plan->why, "the kernel is neither a bzImage nor an ELF file");
    }
    uint64_t setup_bytes = setup_bytes_of(file);
    if (setup_bytes >= file->length) {
        return boot_refuse(plan->why, "the kernel is cut short");
    }
    uint32_t header_end = MAGIC + bytes[HEADER_END];
    memcpy(parameters + HEADER, bytes + HEADER, header_end - HEADER);
    uint64_t length = file->length - setup_bytes;
    uint64_t preferred_at = get_le64(bytes + PREFERRED_AT);
    uint64_t init_end = preferred_at + get_le32(bytes + INIT_BYTES);
    image->entry = BOOT_HIGH;
    image->end = init_end > BOOT_HIGH + length ? init_end : BOOT_HIGH + length;
    if (image->end > plan->ram_bytes) { /* say what it needs when it runs */
        return boot_plan_add(plan, "the kernel", BOOT_HIGH, bytes, 0, image->end - BOOT_HIGH);
    }
    return boot_plan_add(plan, "the kernel", BOOT_HIGH, bytes + setup_bytes, length, length);
}

/* A vmlinux has no header: it finds what a loader of this protocol would have filled in. */
static bool add_vmlinux(struct boot_plan *plan, const struct boot_file *file,
                        struct linux_image *image)
{
    uint8_t *parameters = image->parameters;
    if (!boot_elf_add(plan, file, &image->entry)) {
        return false;
    }
    put_le16(parameters + BOOT_FLAG, 0xaa55);
    put_le32(parameters + MAGIC, HDRS);
    put_le16(parameters + VERSION, 0x20f);
    parameters[LOAD_FLAGS] = LOADED_HIGH;
    put_le32(parameters + RAMDISK_LAST, RAMDISK_LAST_USUAL);
    put_le32(parameters + COMMAND_LINE_BYTES, COMMAND_LINE_USUAL);
    image->end = boot_plan_end(plan);
    return !elf_is_64(file) || boot_plan_reserve_tables(plan);
}

/* As high as the kernel allows, so that it is out of the way of what is unpacked. Several files follow each other, each at a multiple of four bytes, where
 * Linux looks for the next archive. */
static bool add_ramdisk(struct boot_plan *plan, const struct boot_options *options,
                        struct linux_image *image)
{
    struct boot_file files[BOOT_INITRDS_MAX];
    uint64_t rooms[BOOT_INITRDS_MAX], length = 0;
    uint32_t count = boot_initrds(options, files);
    for (uint32_t i = 0; i < count; i++) {
        rooms[i] = i + 1 < count ? (files[i].length + 3) / 4 * 4 : files[i].length;
        length += rooms[i];
    }
    if (length == 0) {
        return true;
    }
    uint64_t last = get_le32(image->parameters + RAMDISK_LAST);
    uint64_t top = last + 1 < plan->ram_bytes ? last + 1 : plan->ram_bytes;
    uint64_t at = length < top ? (top - length) & ~(uint64_t)(MMU_PAGE_BYTES - 1) : 0;
    if (at < image->end) {
        at = (image->end + MMU_PAGE_BYTES - 1) & ~(uint64_t)(MMU_PAGE_BYTES - 1);
        if (at + length <= plan->ram_bytes) {
            return boot_refuse(plan->why, "the kernel cannot reach an initrd of this size");
        }
    }
    put_le32(image->parameters + RAMDISK, (uint32_t)at);
    put_le32(image->parameters + RAMDISK_BYTES, (uint32_t)length);
    for (uint32_t i = 0; i < count; at += rooms[i++]) {
        if (!boot_plan_add(plan, "the initrd", at, files[i].bytes, files[i].length, rooms[i])) {
            return false;
        }
    }
    return true;
}

static bool add_command_line(struct boot_plan *plan, const char *text, uint32_t at,
                             struct linux_image *image)
{
    uint64_t length = strlen(text), most = get_le32(image->parameters + COMMAND_LINE_BYTES);
    if (length > most) {
        return boot_refuse(plan->why, "the command line has %llu characters, the kernel takes %llu",
                           (unsigned long long)length, (unsigned long long)most);
    }
    put_le32(image->parameters + COMMAND_LINE, at);
    return boot_plan_add(plan, "the command line", at, (const uint8_t *)text, length + 1,
                         length + 1);
}

/* Without it, Linux spins for a second to gather entropy, and does the same with every seed. */
static bool add_seed(struct boot_plan *plan, const struct board *board, struct linux_image *image)
{
    uint32_t at = PARAMETERS_AT - MMU_PAGE_BYTES;
    put_le32(image->seed + 8, SETUP_RNG_SEED);
    put_le32(image->seed + 12, SEED_BYTES);
    for (uint32_t i = 0; i < SEED_BYTES / 8; i++) {
        put_le64(image->seed + SETUP_HEAD_BYTES + 8 * i, board_random(board, i));
    }
    if (!boot_plan_reserve(plan, sizeof image->seed, &at)) {
        return false;
    }
    put_le64(image->parameters + SETUP_DATA, at);
    return boot_plan_add(plan, "the kernel", at, image->seed, sizeof image->seed,
                         sizeof image->seed);
}

static void fill_map(const struct boot_plan *plan, uint8_t *parameters)
{
    struct boot_range ranges[BOOT_RANGES];
    uint32_t count = boot_plan_map(plan, ranges);
    parameters[MAP_COUNT] = (uint8_t)count;
    for (uint32_t i = 0; i < count; i++) {
        uint8_t *entry = parameters + MAP + 20 * i;
        put_le64(entry, ranges[i].base);
        put_le64(entry + 8, ranges[i].bytes);
        put_le32(entry + 16, ranges[i].usable ? 1 : 2);
    }
    put_le32(parameters + HIGH_MEMORY_KIB, (uint32_t)(ranges[BOOT_RANGE_EXTENDED].bytes >> 10));
}

/* The 16-bit protocol. Setup code, heap, stack and command line share a segment; the firmware
 * learns which at HANDOVER_AT (guests/bios/bios.c). */
#define SETUP_BYTES_MAX 0x8000u
#define STACK_TOP       0x9800u
#define LOW_KERNEL_AT   0x10000u
#define OLD_SETUP_AT    0x90000u
#define CAN_USE_HEAP    0x80u
#define HANDOVER_AT     0x4f0u

static bool load_for_firmware(struct board *board, struct boot_plan *plan,
                              const struct boot_options *options, const char *command_line)
{
    const struct boot_file *file = &options->image;
    uint32_t version = get_le16(file->bytes + VERSION), setup_bytes = setup_bytes_of(file);
    bool is_high = (file->bytes[LOAD_FLAGS] & LOADED_HIGH) != 0;
    uint32_t at = is_high && version >= 0x202 ? PARAMETERS_AT : OLD_SETUP_AT;
    if (setup_bytes > file->length) {
        return boot_refuse(plan->why, "the kernel is cut short");
    }
    uint64_t length = file->length - setup_bytes;
    if (setup_bytes > SETUP_BYTES_MAX || (!is_high && length > OLD_SETUP_AT - LOW_KERNEL_AT)) {
        return boot_refuse(plan->why, "the kernel is too large for its boot protocol");
    }
    /* Fields that its version lacks are code in the image, so the limits are kept apart from it. */
    struct linux_image image = {.end = BOOT_HIGH + length};
    uint8_t setup[SETUP_BYTES_MAX], handover[8] = "HdrS";
    memcpy(setup, file->bytes, setup_bytes);
    put_le32(image.parameters + RAMDISK_LAST,
             version >= 0x203 ? get_le32(setup + RAMDISK_LAST) : RAMDISK_LAST_USUAL);
    put_le32(image.parameters + COMMAND_LINE_BYTES, COMMAND_LINE_USUAL);
    if (!boot_plan_add(plan, "the kernel", is_high ? BOOT_HIGH : LOW_KERNEL_AT,
                       file->bytes + setup_bytes, length, length) ||
        !add_ramdisk(plan, options, &image) ||
        !add_command_line(plan, command_line, at + STACK_TOP, &image) ||
        !boot_plan_add(plan, "the kernel", at, setup, setup_bytes, setup_bytes) ||
        !boot_plan_add(plan, "the kernel", HANDOVER_AT, handover, sizeof handover,
                       sizeof handover)) {
        return false;
    }
    setup[LOADER_TYPE] = UNDEFINED_LOADER;
    memcpy(setup + RAMDISK, image.parameters + RAMDISK, 8); /* and RAMDISK_BYTES */
    if (version >= 0x201) {
        setup[LOAD_FLAGS] |= CAN_USE_HEAP;
        put_le16(setup + HEAP_END, STACK_TOP - 0x200);
    }
    if (version >= 0x202) {
        put_le32(setup + COMMAND_LINE, at + STACK_TOP);
    } else {
        put_le32(setup + 0x20, STACK_TOP << 16 | 0xa33f); /* cmd_line_magic, cmd_line_offset */
    }
    put_le32(handover + 4, STACK_TOP << 16 | at >> 4);
    boot_plan_write(plan, board);
    return true;
}

bool boot_linux(struct board *board, const struct boot_options *options, char *why)
{
    struct boot_plan plan;
    struct linux_image image = {0};
    const char *command_line = options->command_line != NULL ? options->command_line : "";
    uint32_t at = PARAMETERS_AT;
    boot_plan_init(&plan, board, why);
    if (boot_linux_needs_firmware(&options->image)) {
        return load_for_firmware(board, &plan, options, command_line);
    }
    if (!has_header(&options->image) && boot_is_multiboot(&options->image)) {
        return boot_multiboot(board, options, why); /* as qemu -kernel does */
    }
    if (!(boot_is_elf(&options->image) ? add_vmlinux(&plan, &options->image, &image)
                                       : add_bzimage(&plan, &options->image, &image)) ||
        !add_ramdisk(&plan, options, &image) ||
        !boot_plan_reserve(&plan, PARAMETERS_BYTES + strlen(command_line) + 1, &at) ||
        !boot_plan_reserve_gdt(&plan) || !add_seed(&plan, board, &image) ||
        !add_command_line(&plan, command_line, at + PARAMETERS_BYTES, &image) ||
        !boot_plan_add(&plan, "the kernel", at, image.parameters, PARAMETERS_BYTES,
                       PARAMETERS_BYTES)) {
        return false;
    }
    image.parameters[LOADER_TYPE] = UNDEFINED_LOADER;
    fill_map(&plan, image.parameters);
    boot_enter(&plan, board, image.entry, (const uint32_t[8]){[X86_ESI] = at});
    return true;
}

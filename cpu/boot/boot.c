#include "cpu/boot/boot_plan.h"

#include "cpu/boot/elf.h"
#include "cpu/boot/guest_programs.h"
#include "cpu/chipset/acpi_tables.h"
#include "cpu/chipset/smbios.h"
#include "sim/assert.h"

#include <string.h>

/* Where a ROM may lie, at the end of the first megabyte. */
#define ROM_FIRST 0xc0000u
#define ROM_END   0x100000u

#define BIOS_AREA_AT           0xe0000u
#define POINTER_AT             0xf0000u
#define POINTER_IN_FIRMWARE_AT 0xfffc0u /* guests/bios/bios.ld leaves it free */
#define POINTER_IN_DATA_AT     (BOOT_LOW_BYTES + 0x200u)

static uint32_t rom_at(const struct boot_options *options)
{
    return options->rom_at != 0 ? options->rom_at : ROM_END - (uint32_t)options->image.length;
}

static bool kernel_needs_firmware(const struct boot_options *options)
{
    return options->kind == BOOT_LINUX && boot_linux_needs_firmware(&options->image);
}

static bool starts_in_firmware(const struct boot_options *options)
{
    return kernel_needs_firmware(options) || options->image.bytes == boot_firmware().bytes;
}

bool boot_is_in_firmware(struct board *board, const struct boot_options *options)
{
    struct x86_registers registers;
    x86_get_registers(board_processor(board), &registers);
    return starts_in_firmware(options) && registers.segments[X86_CS].base == BOOT_FIRMWARE_AT;
}

void boot_protect(struct board *board, const struct boot_options *options)
{
    const struct boot_options firmware = {.kind = BOOT_ROM, .image = boot_firmware()};
    options = kernel_needs_firmware(options) ? &firmware : options;
    if (options->kind == BOOT_ROM) {
        guest_mmu_set_rom(board_memory(board), rom_at(options) >> MMU_PAGE_SHIFT,
                          (ROM_END >> MMU_PAGE_SHIFT) - 1);
    }
}

static bool boot_rom(struct board *board, const struct boot_options *options, char *why)
{
    const struct boot_file *image = &options->image;
    struct boot_plan plan;
    boot_plan_init(&plan, board, why);
    if (image->length > ROM_END - ROM_FIRST) {
        return boot_refuse(why, "the ROM is larger than %u KiB", (ROM_END - ROM_FIRST) >> 10);
    }
    uint32_t at = rom_at(options);
    if (at < ROM_FIRST || at + image->length != ROM_END) {
        return boot_refuse(why,
                           "a ROM ends at 1 MiB, where the processor starts; this one would "
                           "end at %#llx",
                           (unsigned long long)(at + image->length));
    }
    if (!boot_plan_add(&plan, "the ROM", at, image->bytes, image->length, image->length)) {
        return false;
    }
    boot_plan_write(&plan, board);
    boot_protect(board, options);
    x86_reset(board_processor(board));
    return true;
}

uint32_t boot_initrds(const struct boot_options *options, struct boot_file out[BOOT_INITRDS_MAX])
{
    const uint32_t count = 1 + options->further_initrd_count;
    SIM_ASSERT(count <= BOOT_INITRDS_MAX);
    out[0] = options->initrd;
    for (uint32_t i = 1; i < count; i++) {
        out[i] = options->further_initrds[i - 1];
    }
    return count == 1 && out[0].length == 0 ? 0 : count;
}

bool boot_needs_64_bits(const struct boot_options *options)
{
    return options->kind != BOOT_ROM &&
           (boot_is_elf(&options->image)
                ? elf_is_64(&options->image)
                : options->kind == BOOT_LINUX && boot_linux_is_64(&options->image));
}

static bool load_image(struct board *board, const struct boot_options *options, char *why)
{
    if (options->image.length == 0) {
        return boot_refuse(why, "the image is empty");
    }
    if (boot_needs_64_bits(options) && !board_has_long_mode(board)) {
        return boot_refuse(
            why,
            "the %s is 64-bit, and the processor is not; choose a model such as intel/nehalem-64",
            options->kind == BOOT_LINUX ? "kernel" : "image");
    }
    if (options->kind == BOOT_ROM) {
        return boot_rom(board, options, why);
    }
    if (options->kind == BOOT_MULTIBOOT) {
        return boot_multiboot(board, options, why);
    }
    const struct boot_options firmware = {.kind = BOOT_ROM, .image = boot_firmware()};
    return boot_linux(board, options, why) &&
           (!kernel_needs_firmware(options) || boot_rom(board, &firmware, why));
}

/* Software looks for their pointer in the BIOS's extended data and from E0000h to FFFFFh (ACPI, "Finding the RSDP on IA-PC Systems"). A paravirtual dom0
 * of Xen reaches only the second place. A ROM that covers the place of the tables has to bring its own. */
static void leave_acpi_tables(struct board *board, const struct boot_options *options)
{
    struct acpi_tables tables;
    if (!board_acpi_tables(board, &tables) ||
        (options->kind == BOOT_ROM && rom_at(options) < ACPI_TABLES_AT + ACPI_TABLES_BYTES)) {
        return;
    }
    boot_write(board, ACPI_TABLES_AT, tables.bytes, sizeof tables.bytes);
    if (options->kind != BOOT_ROM && !starts_in_firmware(options)) {
        boot_write(board, POINTER_AT, tables.pointer, sizeof tables.pointer);
        return;
    }

    boot_write(board, POINTER_IN_DATA_AT, tables.pointer, sizeof tables.pointer);
    if (starts_in_firmware(options)) {
        boot_write(board, POINTER_IN_FIRMWARE_AT, tables.pointer, sizeof tables.pointer);
    } else if (rom_at(options) >= BIOS_AREA_AT + sizeof tables.pointer) {
        boot_write(board, BIOS_AREA_AT, tables.pointer, sizeof tables.pointer);
    }
}

void boot_write_smbios(struct board *board, const struct boot_options *options)
{
    const struct smbios table = smbios_make(options->identity);
    bool written =
        options->identity == 0 || guest_mmu_dma_write(board_memory(board), (struct gpa){SMBIOS_AT},
                                                      table.bytes, sizeof table.bytes);
    SIM_ASSERT(written);
}

bool boot_load(struct board *board, const struct boot_options *options, char why[BOOT_WHY_BYTES])
{
    if (!load_image(board, options, why)) {
        return false;
    }
    leave_acpi_tables(board, options);
    boot_write_smbios(board, options);
    return true;
}

struct boot_file boot_program(const char *name)
{
    const struct guest_program *program = guest_programs;
    while (strcmp(program->name, name) != 0) {
        program++;
        SIM_ASSERT(program->name != NULL);
    }
    return (struct boot_file){program->bytes, program->length};
}

bool boot_is_program(const struct boot_file *file)
{
    const struct guest_program *program = guest_programs;
    while (program->name != NULL && program->bytes != file->bytes) {
        program++;
    }
    return program->name != NULL;
}

struct boot_file boot_firmware(void)
{
    return boot_program("bios");
}

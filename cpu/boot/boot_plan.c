#include "cpu/boot/boot_plan.h"

#include "cpu/boot/elf.h"
#include "cpu/x86/x86_private.h"
#include "sim/assert.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define GDT_AT    0x800u
#define GDT_BYTES 32u
/* What the BIOS would have left for software that looks: the size of low memory in KiB, and where its own data begin. */
#define BIOS_SERIAL_PORTS_AT 0x400u
#define BIOS_DATA_SEGMENT_AT 0x40eu
#define BIOS_LOW_KIB_AT      0x413u
#define MIB                  (UINT64_C(1) << 20)

bool boot_refuse(char *why, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(why, BOOT_WHY_BYTES, format, arguments);
    va_end(arguments);
    return false;
}

void boot_plan_init(struct boot_plan *plan, struct board *board, char *why)
{
    uint64_t ram_bytes = guest_mmu_ram_bytes(board_memory(board));
    plan->ram_bytes = ram_bytes < BOARD_DEVICES_AT ? ram_bytes : BOARD_DEVICES_AT;
    plan->high_bytes = ram_bytes > BOARD_DEVICES_END ? ram_bytes - BOARD_DEVICES_END : 0;
    plan->tables_at = 0;
    plan->piece_count = 0;
    plan->reserved_count = 0;
    plan->why = why;
}

bool boot_plan_add(struct boot_plan *plan, const char *what, uint64_t at, const uint8_t *bytes,
                   uint64_t length, uint64_t memory_length)
{
    SIM_ASSERT(length <= memory_length);
    if (plan->piece_count == BOOT_PIECES) {
        return boot_refuse(plan->why, "%s has more than %u parts", what, BOOT_PIECES);
    }
    if (at > UINT32_MAX || memory_length > UINT32_MAX || at + memory_length > plan->ram_bytes) {
        return boot_refuse(plan->why, "%s needs %llu MiB of memory and there are %llu", what,
                           (unsigned long long)((at + memory_length + MIB - 1) / MIB),
                           (unsigned long long)(plan->ram_bytes / MIB));
    }
    plan->pieces[plan->piece_count++] = (struct boot_piece){at, length, memory_length, bytes};
    return true;
}

uint64_t boot_plan_end(const struct boot_plan *plan)
{
    uint64_t end = BOOT_HIGH;
    for (uint32_t i = 0; i < plan->piece_count; i++) {
        uint64_t piece_end = plan->pieces[i].at + plan->pieces[i].memory_length;
        end = piece_end > end ? piece_end : end;
    }
    for (const struct boot_room *room = plan->reserved;
         room < plan->reserved + plan->reserved_count; room++) {
        end = room->at + room->length > end ? room->at + room->length : end;
    }
    return (end + MMU_PAGE_BYTES - 1) & ~(uint64_t)(MMU_PAGE_BYTES - 1);
}

bool boot_plan_is_free(const struct boot_plan *plan, uint64_t at, uint64_t length)
{
    bool taken = false;
    for (const struct boot_piece *piece = plan->pieces; piece < plan->pieces + plan->piece_count;
         piece++) {
        taken |= at < piece->at + piece->memory_length && piece->at < at + length;
    }
    for (const struct boot_room *room = plan->reserved;
         room < plan->reserved + plan->reserved_count; room++) {
        taken |= at < room->at + room->length && room->at < at + length;
    }
    return !taken;
}

bool boot_plan_reserve(struct boot_plan *plan, uint64_t length, uint32_t *at)
{
    SIM_ASSERT(plan->reserved_count < BOOT_RESERVED);
    uint64_t place = *at;
    for (uint64_t page = MMU_PAGE_BYTES; !boot_plan_is_free(plan, place, length);
         page += MMU_PAGE_BYTES) {
        place = page + length <= BOOT_LOW_BYTES ? page : boot_plan_end(plan);
    }
    if (place + length > plan->ram_bytes) {
        return boot_refuse(plan->why, "the image leaves no memory for the boot information");
    }
    plan->reserved[plan->reserved_count++] = (struct boot_room){place, length};
    *at = (uint32_t)place;
    return true;
}

void boot_write(struct board *board, uint64_t at, const void *bytes, uint64_t length)
{
    bool written = guest_mmu_dma_write(board_memory(board), (struct gpa){at}, bytes, length);
    SIM_ASSERT(written);
}

void boot_plan_write(const struct boot_plan *plan, struct board *board)
{
    static const uint8_t zeros[MMU_PAGE_BYTES];
    for (uint32_t i = 0; i < plan->piece_count; i++) {
        const struct boot_piece *piece = &plan->pieces[i];
        boot_write(board, piece->at, piece->bytes, piece->length);
        for (uint64_t at = piece->length; at < piece->memory_length; at += sizeof zeros) {
            uint64_t rest = piece->memory_length - at;
            boot_write(board, piece->at + at, zeros, rest < sizeof zeros ? rest : sizeof zeros);
        }
    }
}

uint32_t boot_plan_map(const struct boot_plan *plan, struct boot_range ranges[BOOT_RANGES])
{
    uint64_t high = plan->ram_bytes > BOOT_HIGH ? plan->ram_bytes - BOOT_HIGH : 0;
    ranges[0] = (struct boot_range){0, BOOT_LOW_BYTES, true};
    ranges[1] = (struct boot_range){BOOT_LOW_BYTES, 0xa0000 - BOOT_LOW_BYTES, false};
    ranges[2] = (struct boot_range){0xf0000, 0x10000, false};
    ranges[3] = (struct boot_range){BOOT_HIGH, high, true};
    ranges[4] = (struct boot_range){BOARD_DEVICES_END, plan->high_bytes, true};
    return BOOT_RANGES - (plan->high_bytes == 0);
}

/* ---- ELF --------------------------------------------------------------------------------------------------------------------- */

#define ELF_HEADER_BYTES 52u /* at least */
#define ELF_LOAD         1u

bool boot_is_elf(const struct boot_file *file)
{
    return file->length >= ELF_HEADER_BYTES && memcmp(file->bytes, "\177ELF", 4) == 0;
}

/* Entries of kernels are physical already, or virtual like their segment: then they are translated once one that holds them comes by. */
static void find_entry(const struct elf_layout *elf, uint64_t named, const uint8_t *segment,
                       uint64_t *entry)
{
    uint64_t virtual_at = elf_word(elf, segment + elf->segment.virtual_at),
             physical_at = elf_word(elf, segment + elf->segment.physical_at);
    uint64_t memory_length = elf_word(elf, segment + elf->segment.memory_length);
    if (named - physical_at < memory_length) {
        *entry = named;
    } else if (*entry == named && named - virtual_at < memory_length) {
        *entry = named - virtual_at + physical_at;
    }
}

static bool add_segment(struct boot_plan *plan, const struct boot_file *file,
                        const uint8_t *segment)
{
    const struct elf_layout *elf = elf_layout(file);
    uint64_t offset = elf_word(elf, segment + elf->segment.offset),
             length = elf_word(elf, segment + elf->segment.length);
    uint64_t memory_length = elf_word(elf, segment + elf->segment.memory_length);
    if (!elf_holds(file, offset, length)) {
        return boot_refuse(plan->why, "the image is cut short");
    }
    if (length > memory_length) {
        return boot_refuse(plan->why, "the image has a segment that is longer than its memory");
    }
    return boot_plan_add(plan, "the image", elf_word(elf, segment + elf->segment.physical_at),
                         file->bytes + offset, length, memory_length);
}

bool boot_elf_add(struct boot_plan *plan, const struct boot_file *file, uint32_t *entry)
{
    SIM_ASSERT(boot_is_elf(file));
    const struct elf_layout *elf = elf_layout(file);
    const uint8_t *header = file->bytes;
    /* ET_EXEC; or ET_DYN, which compilers make by default, at the addresses it was linked for. */
    bool is_program = get_le16(header + 16) == 2 || get_le16(header + 16) == 3;
    if (header[4] != elf->word_bytes / 4 || header[5] != 1 ||
        get_le16(header + 18) != elf->machine || !is_program) {
        return boot_refuse(plan->why, "the image is no program for %s",
                           elf_is_64(file) ? "x86-64" : "i386");
    }
    uint64_t table = elf_word(elf, header + elf->header.segments);
    uint64_t count =
        file->length >= elf->header.bytes ? get_le16(header + elf->header.segment_count) : 0;
    if (file->length < elf->header.bytes ||
        get_le16(header + elf->header.segment_bytes) != elf->segment.bytes ||
        !elf_holds(file, table, count * elf->segment.bytes)) {
        return boot_refuse(plan->why, "the image is cut short");
    }
    bool loaded = false;
    uint64_t named = elf_word(elf, header + elf->header.entry), found = named;
    for (uint64_t i = 0; i < count; i++) {
        const uint8_t *segment = file->bytes + table + i * elf->segment.bytes;
        if (get_le32(segment) != ELF_LOAD ||
            elf_word(elf, segment + elf->segment.memory_length) == 0) {
            continue;
        }
        if (!add_segment(plan, file, segment)) {
            return false;
        }
        find_entry(elf, named, segment, &found);
        loaded = true;
    }
    *entry = (uint32_t)found;
    return loaded || boot_refuse(plan->why, "the image has nothing to load");
}

/* ---- the processor ----------------------------------------------------------------------------------------------------------- */

static struct x86_segment flat_segment(uint16_t selector, uint16_t attributes)
{
    return (struct x86_segment){0, UINT32_MAX, selector, attributes};
}

bool boot_plan_reserve_gdt(struct boot_plan *plan)
{
    plan->gdt_at = GDT_AT;
    return boot_plan_reserve(plan, GDT_BYTES, &plan->gdt_at);
}

/* A PML4, a PDPT, and a directory of large pages for each GiB. */
#define TABLES_AT   0x2000u
#define DIRECTORIES 4u
#define TABLE_ENTRY 3u /* present and writable */
#define LARGE_ENTRY 0x83u

bool boot_plan_reserve_tables(struct boot_plan *plan)
{
    plan->tables_at = TABLES_AT;
    return boot_plan_reserve(plan, (2 + DIRECTORIES) * MMU_PAGE_BYTES, &plan->tables_at);
}

static void leave_tables(struct board *board, uint32_t at)
{
    uint8_t tables[(2 + DIRECTORIES) * MMU_PAGE_BYTES] = {0};
    put_le64(tables, (at + MMU_PAGE_BYTES) | TABLE_ENTRY);
    for (uint32_t i = 0; i < DIRECTORIES; i++) {
        put_le64(tables + MMU_PAGE_BYTES + 8 * i, (at + (2 + i) * MMU_PAGE_BYTES) | TABLE_ENTRY);
    }
    for (uint32_t i = 0; i < DIRECTORIES * MMU_LARGE_PAGES; i++) {
        put_le64(tables + 2 * MMU_PAGE_BYTES + 8 * i, i * MMU_LARGE_BYTES | LARGE_ENTRY);
    }
    boot_write(board, at, tables, sizeof tables);
}

static void leave_bios_data(struct board *board)
{
    static const uint8_t segment[2] = {BOOT_LOW_BYTES >> 4 & 0xff, BOOT_LOW_BYTES >> 12};
    static const uint8_t low_kib[2] = {BOOT_LOW_BYTES >> 10 & 0xff, BOOT_LOW_BYTES >> 18};
    static const uint8_t serial_ports[4] = {0xf8, 3, 0xf8, 2};
    boot_write(board, BIOS_SERIAL_PORTS_AT, serial_ports, sizeof serial_ports);
    boot_write(board, BIOS_DATA_SEGMENT_AT, segment, sizeof segment);
    boot_write(board, BIOS_LOW_KIB_AT, low_kib, sizeof low_kib);
}

void boot_enter(const struct boot_plan *plan, struct board *board, uint32_t eip,
                const uint32_t general[8])
{
    bool is_64 = plan->tables_at != 0;
    const uint64_t gdt[] = {0, 0,
                            is_64 ? UINT64_C(0x00af9b000000ffff) : UINT64_C(0x00cf9b000000ffff),
                            UINT64_C(0x00cf93000000ffff)};
    struct x86_registers registers;
    uint8_t bytes[GDT_BYTES];
    for (uint32_t i = 0; i < 4; i++) {
        put_le64(bytes + 8 * i, gdt[i]);
    }
    leave_bios_data(board);
    boot_plan_write(plan, board);
    boot_write(board, plan->gdt_at, bytes, sizeof bytes);
    x86_reset(board_processor(board));
    x86_get_registers(board_processor(board), &registers);
    for (uint32_t i = 0; i < 8; i++) {
        registers.general[i] = general[i];
    }
    registers.eip = eip;
    registers.cr0 = X86_CR0_PE | X86_CR0_ET;
    registers.gdt = (struct x86_table_register){plan->gdt_at, sizeof gdt - 1};
    for (uint32_t i = X86_ES; i <= X86_GS; i++) {
        registers.segments[i] = flat_segment(0x18, 0xc093);
    }
    registers.segments[X86_CS] = flat_segment(0x10, is_64 ? 0xa09b : 0xc09b);
    if (is_64) {
        leave_tables(board, plan->tables_at);
        registers.cr0 |= X86_CR0_PG;
        registers.cr3 = plan->tables_at;
        registers.cr4 = X86_CR4_PAE;
        registers.efer = X86_EFER_LME;
    }
    x86_set_registers(board_processor(board), &registers);
}

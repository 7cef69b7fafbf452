/* cpu/boot/elf.h - where the fields of an ELF file lie, for both of its classes.
 *
 * Spec: System V ABI, "Object Files". */
#ifndef ORRERY_CPU_BOOT_ELF_H
#define ORRERY_CPU_BOOT_ELF_H

#include "cpu/boot/boot.h"
#include "cpu/little_endian.h"

struct elf_layout {
    uint8_t word_bytes, machine;
    struct {
        uint8_t bytes, entry, segments, sections, segment_bytes, segment_count, section_bytes,
            section_count;
    } header;
    struct {
        uint8_t bytes, offset, virtual_at, physical_at, length, memory_length;
    } segment;
    struct {
        uint8_t bytes, at, offset, length, link;
    } section;
    struct {
        uint8_t bytes, value, info, section;
    } symbol;
};

/* Returns whether the file is ELF64. The file must have at least five bytes. */
static inline bool elf_is_64(const struct boot_file *file)
{
    return file->bytes[4] == 2;
}

static inline const struct elf_layout *elf_layout(const struct boot_file *file)
{
    static const struct elf_layout layouts[] = {
        {4,
         3,
         {52, 24, 28, 32, 42, 44, 46, 48},
         {32, 4, 8, 12, 16, 20},
         {40, 12, 16, 20, 24},
         {16, 4, 12, 14}},
        {8,
         62,
         {64, 24, 32, 40, 54, 56, 58, 60},
         {56, 8, 16, 24, 32, 40},
         {64, 16, 24, 32, 40},
         {24, 8, 4, 6}},
    };
    return &layouts[elf_is_64(file)];
}

/* Reads an address, offset or length in the width of the file's class. */
static inline uint64_t elf_word(const struct elf_layout *layout, const uint8_t *at)
{
    return layout->word_bytes == 8 ? get_le64(at) : get_le32(at);
}

/* Returns whether a byte range is inside the file. */
static inline bool elf_holds(const struct boot_file *file, uint64_t offset, uint64_t length)
{
    return offset <= file->length && length <= file->length - offset;
}

#endif

#include "cpu/boot/symbols.h"

#include "cpu/boot/elf.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The nearest symbol at or below an address, so far. */
struct nearest {
    uint64_t address;
    uint64_t at;
    const char *name; /* no string: it ends with `length` */
    size_t length;
    bool is_code;
};

static void offer(struct nearest *nearest, uint64_t at, const char *name, size_t length,
                  bool is_code)
{
    if (length > 0 && at <= nearest->address && (nearest->name == NULL || at > nearest->at)) {
        nearest->at = at;
        nearest->name = name;
        nearest->length = length;
        nearest->is_code = is_code;
    }
}

/* ---- ELF --------------------------------------------------------------------------------------------------------------------- */

#define SECTION_TABLE  2u /* SHT_SYMTAB */
#define SECTION_CODE   4u /* SHF_EXECINSTR */
#define SYMBOL_SECTION 3u /* STT_SECTION; files come behind it */

/* Section `index`, or NULL: there is none, or its bytes are not all there. */
static const uint8_t *section_of(const struct boot_file *file, uint32_t index)
{
    const struct elf_layout *elf = elf_layout(file);
    uint64_t table = elf_word(elf, file->bytes + elf->header.sections),
             offset = (uint64_t)index * elf->section.bytes;
    if (index >= get_le16(file->bytes + elf->header.section_count) ||
        !elf_holds(file, table, offset + elf->section.bytes)) {
        return NULL;
    }
    return file->bytes + table + offset;
}

/* The section's bytes in the file; none where it is cut short. */
static struct boot_file content_of(const struct boot_file *file, const uint8_t *section)
{
    const struct elf_layout *elf = elf_layout(file);
    uint64_t offset = elf_word(elf, section + elf->section.offset),
             length = elf_word(elf, section + elf->section.length);
    return elf_holds(file, offset, length) ? (struct boot_file){file->bytes + offset, length}
                                           : (struct boot_file){0};
}

/* Code has names only within its own section. */
static bool holds_code(const struct elf_layout *elf, const uint8_t *section, uint64_t address)
{
    return section != NULL && (get_le32(section + 8) & SECTION_CODE) != 0 &&
           address - elf_word(elf, section + elf->section.at) <
               elf_word(elf, section + elf->section.length);
}

static void look_in_table(const struct boot_file *file, const uint8_t *table,
                          struct nearest *nearest)
{
    const struct elf_layout *elf = elf_layout(file);
    const uint8_t *strings = section_of(file, get_le32(table + elf->section.link));
    if (strings == NULL) {
        return;
    }
    struct boot_file symbols = content_of(file, table), names = content_of(file, strings);
    for (uint64_t at = 0; at + elf->symbol.bytes <= symbols.length; at += elf->symbol.bytes) {
        const uint8_t *symbol = symbols.bytes + at;
        uint32_t name = get_le32(symbol);
        if ((symbol[elf->symbol.info] & 15) < SYMBOL_SECTION && name < names.length &&
            holds_code(elf, section_of(file, get_le16(symbol + elf->symbol.section)),
                       nearest->address)) {
            const char *text = (const char *)names.bytes + name;
            offer(nearest, elf_word(elf, symbol + elf->symbol.value), text,
                  strnlen(text, names.length - name), true);
        }
    }
}

static void look_in_elf(const struct boot_file *file, struct nearest *nearest)
{
    const struct elf_layout *elf = file->length > 5 ? elf_layout(file) : NULL;
    if (elf == NULL || file->length < elf->header.bytes || file->bytes[5] != 1 ||
        get_le16(file->bytes + elf->header.section_bytes) != elf->section.bytes) {
        return;
    }
    for (uint32_t i = 0; i < get_le16(file->bytes + elf->header.section_count); i++) {
        const uint8_t *section = section_of(file, i);
        if (section != NULL && get_le32(section + 4) == SECTION_TABLE) {
            look_in_table(file, section, nearest);
        }
    }
}

/* ---- System.map ---------------------------------------------------------------------------------------------------------------- */

/* Steps to the next field of a line, and returns its length. */
static size_t next_field(const char **at, const char *end)
{
    size_t length = 0;
    while (*at < end && isblank((unsigned char)**at)) {
        ++*at;
    }
    while (*at + length < end && !isblank((unsigned char)(*at)[length])) {
        length++;
    }
    return length;
}

/* "c1000000 T _text". Lines without an address of 32 or 64 bits are passed over. */
static void look_in_line(const char *at, const char *end, struct nearest *nearest)
{
    char digits[17] = "";
    size_t count = next_field(&at, end);
    if (count != 8 && count != 16) {
        return;
    }
    memcpy(digits, at, count);
    at += count;
    if (strspn(digits, "0123456789abcdefABCDEF") != count || next_field(&at, end) != 1) {
        return;
    }
    bool is_code = strchr("tTwW", *at++) != NULL;
    size_t length = next_field(&at, end);
    if (length > 0) {
        offer(nearest, strtoull(digits, NULL, 16), at, length, is_code);
    }
}

static void look_in_map(const struct boot_file *file, struct nearest *nearest)
{
    const char *text = (const char *)file->bytes, *end = text + file->length;
    while (text < end) {
        const char *line_end = memchr(text, '\n', (size_t)(end - text));
        size_t length = (size_t)((line_end != NULL ? line_end : end) - text);
        look_in_line(text, text + length, nearest);
        text += length + 1;
    }
}

/* ---- both ------------------------------------------------------------------------------------------------------------------------ */

bool symbols_are_elf(const struct boot_file *file)
{
    return file->length >= 4 && memcmp(file->bytes, "\177ELF", 4) == 0;
}

bool symbols_find(const struct boot_file *file, uint64_t address, char out[SYMBOLS_NAME_BYTES])
{
    struct nearest nearest = {.address = address};
    if (symbols_are_elf(file)) {
        look_in_elf(file, &nearest);
    } else if (file->length > 0) {
        look_in_map(file, &nearest);
    }
    if (nearest.name == NULL || !nearest.is_code || address - nearest.at > UINT32_MAX) {
        return false;
    }
    size_t most = SYMBOLS_NAME_BYTES - sizeof "+0xffffffff";
    int length = (int)(nearest.length < most ? nearest.length : most);
    for (int i = 0; i < length; i++) { /* it goes to terminals and into records */
        if (nearest.name[i] <= ' ' || nearest.name[i] > '~') {
            return false;
        }
    }
    snprintf(out, SYMBOLS_NAME_BYTES, "%.*s+0x%x", length, nearest.name,
             (uint32_t)(address - nearest.at));
    return true;
}

bool symbols_beside(const char *kernel, char *out, size_t capacity)
{
    const char *slash = strrchr(kernel, '/');
    const char *name = slash != NULL ? slash + 1 : kernel;
    if (strncmp(name, "vmlinuz", 7) != 0 && strncmp(name, "vmlinux", 7) != 0) {
        return false;
    }
    int length =
        snprintf(out, capacity, "%.*sSystem.map%s", (int)(name - kernel), kernel, name + 7);
    return length > 0 && (size_t)length < capacity;
}

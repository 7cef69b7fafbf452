#include "cpu/chipset/smbios.h"

#include "cpu/little_endian.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { ENTRY_BYTES = 31, DMI_AT = 16, TABLE_AT = 32, STRUCTURES = 3 };
enum { TYPE_BIOS = 0, TYPE_SYSTEM = 1, TYPE_END = 127 };
enum { BIOS_BYTES = 24, SYSTEM_BYTES = 27, END_BYTES = 4 };
enum { NO_CHARACTERISTICS = 0x08, WAKES_BY_POWER_SWITCH = 6 };

/* Writes the header of a structure, and behind its fields the `strings`, which end with NULL.
 * Returns the place of the next structure. Fields name a string by its number, from 1. */
static uint8_t *finish(uint8_t *structure, uint8_t type, uint8_t length, const char *const *strings)
{
    uint8_t *end = structure + length + (*strings == NULL);
    structure[0] = type;
    structure[1] = length;
    put_le16(structure + 2, type); /* Its handle. */
    for (; *strings != NULL; strings++) {
        memcpy(end, *strings, strlen(*strings) + 1);
        end += strlen(*strings) + 1;
    }
    return end + 1;
}

static uint8_t *put_bios(uint8_t *out)
{
    out[4] = 1; /* The vendor. */
    out[5] = 2; /* The version. */
    put_le16(out + 6, 0xf000);
    out[8] = 3; /* The date. */
    out[10] = NO_CHARACTERISTICS;
    put_le32(out + 20, UINT32_MAX); /* It has no release numbers. */
    return finish(out, TYPE_BIOS, BIOS_BYTES, (const char *[]){"Orrery", "1", "01/01/2010", NULL});
}

/* Writes a UUID of the custom version 8, with the identity in its first and last four bytes. SMBIOS
 * stores its first three fields in little-endian order. */
static void put_uuid(uint64_t identity, uint8_t *out, char text[SMBIOS_UUID_LENGTH + 1])
{
    static const uint8_t middle[] = {0x72, 0x6f, 0x72, 0x80, 0x80, 0x65, 0x72, 0x79};
    const uint32_t first = (uint32_t)(identity >> 32);
    const uint32_t last = (uint32_t)identity;
    put_le32(out, first);
    memcpy(out + 4, middle, sizeof middle);
    put_le32(out + 12, __builtin_bswap32(last));
    snprintf(text, SMBIOS_UUID_LENGTH + 1, "%08" PRIx32 "-6f72-8072-8065-7279%08" PRIx32, first,
             last);
}

static uint8_t *put_system(uint8_t *out, uint64_t identity, char uuid[SMBIOS_UUID_LENGTH + 1])
{
    out[4] = 1; /* The manufacturer. */
    out[5] = 2; /* The product. */
    out[7] = 3; /* The serial number. */
    put_uuid(identity, out + 8, uuid);
    out[24] = WAKES_BY_POWER_SWITCH;
    return finish(out, TYPE_SYSTEM, SYSTEM_BYTES, (const char *[]){"Orrery", "PC", uuid, NULL});
}

/* Returns the byte that makes the sum of these bytes zero. */
static uint8_t checksum(const uint8_t *bytes, size_t length)
{
    uint8_t sum = 0;
    for (size_t i = 0; i < length; i++) {
        sum = (uint8_t)(sum - bytes[i]);
    }
    return sum;
}

struct smbios smbios_make(uint64_t identity)
{
    struct smbios out = {
        .bytes = {'_', 'S', 'M', '_', 0, ENTRY_BYTES, 2, 8, [DMI_AT] = '_', 'D', 'M', 'I', '_'}};
    uint8_t *dmi = out.bytes + DMI_AT;
    uint8_t *system = put_bios(out.bytes + TABLE_AT);
    uint8_t *last = put_system(system, identity, out.uuid);
    const uint8_t *end = finish(last, TYPE_END, END_BYTES, (const char *[]){NULL});
    put_le16(out.bytes + 8, (uint16_t)(last - system)); /* The largest structure. */
    put_le16(dmi + 6, (uint16_t)(end - out.bytes - TABLE_AT));
    put_le32(dmi + 8, SMBIOS_AT + TABLE_AT);
    put_le16(dmi + 12, STRUCTURES);
    dmi[14] = 0x28; /* The version in BCD. */
    dmi[5] = checksum(dmi, ENTRY_BYTES - DMI_AT);
    out.bytes[4] = checksum(out.bytes, ENTRY_BYTES);
    return out;
}

/* san/vhdx/vhdx_wire.h - the structures of a VHDX, as bytes.
 *
 * Integers are little-endian, and text is UTF-16. The enums give the offsets of fields.
 *
 * Spec: [MS-VHDX], "Virtual Hard Disk v2 (VHDX) File Format"; the numbers are its sections. */
#ifndef ORRERY_SAN_VHDX_WIRE_H
#define ORRERY_SAN_VHDX_WIRE_H

#include "rt/wire_bytes.h"

#define VHDX_MIB        (UINT64_C(1) << 20) /* The alignment of regions, the log and blocks. */
#define VHDX_PAGE_BYTES 4096u /* The size of a log sector, and of the page that it replaces. */
#define VHDX_GUID_BYTES 16u
#define VHDX_CHECKSUM   4u /* The offset of the CRC-32C in each structure that has one. */

/* A GUID as it is stored: its first three groups are little-endian. */
#define VHDX_BYTE(value, index) ((uint8_t)((uint64_t)(value) >> 8 * (index)&0xff))
#define VHDX_GUID(a, b, c, d)                                                                      \
    {                                                                                              \
        VHDX_BYTE(a, 0), VHDX_BYTE(a, 1), VHDX_BYTE(a, 2), VHDX_BYTE(a, 3), VHDX_BYTE(b, 0),       \
            VHDX_BYTE(b, 1), VHDX_BYTE(c, 0), VHDX_BYTE(c, 1), VHDX_BYTE(d, 7), VHDX_BYTE(d, 6),   \
            VHDX_BYTE(d, 5), VHDX_BYTE(d, 4), VHDX_BYTE(d, 3), VHDX_BYTE(d, 2), VHDX_BYTE(d, 1),   \
            VHDX_BYTE(d, 0)                                                                        \
    }

/* ---- 2.2.1 File Type Identifier: "vhdxfile", at the start of the file ---- */
#define VHDX_CREATOR       8u
#define VHDX_CREATOR_UNITS 256u

/* ---- 2.2.2 Headers: "head"; two copies ---- */
#define VHDX_HEADER_AT(copy) ((UINT64_C(64) << 10) * (1u + (uint32_t)(copy)))
#define VHDX_HEADER_BYTES    4096u
enum vhdx_header_field {
    VHDX_HEADER_SEQUENCE = 8,
    VHDX_HEADER_FILE_GUID = 16,
    VHDX_HEADER_DATA_GUID = 32,
    VHDX_HEADER_LOG_GUID = 48,
    VHDX_HEADER_LOG_VERSION = 64,
    VHDX_HEADER_VERSION = 66,
    VHDX_HEADER_LOG_BYTES = 68,
    VHDX_HEADER_LOG_AT = 72,
};

/* ---- 2.2.3 Region Table: "regi"; two copies ---- */
#define VHDX_REGIONS_AT(copy) ((UINT64_C(64) << 10) * (3u + (uint32_t)(copy)))
#define VHDX_DIRECTORY_BYTES  (64u << 10) /* a region table, or the metadata table */
#define VHDX_DIRECTORY_MAX    2047u       /* entries in either */
enum vhdx_regions_field { VHDX_REGIONS_COUNT = 8, VHDX_REGIONS_FIRST = 16 };
enum vhdx_region_field {
    VHDX_REGION_AT = 16, /* The entry begins with its GUID. */
    VHDX_REGION_LENGTH = 24,
    VHDX_REGION_REQUIRED = 28,
    VHDX_REGION_BYTES = 32,
};
#define VHDX_GUID_TABLE    VHDX_GUID(0x2dc27766, 0xf623, 0x4200, 0x9d64115e9bfd4a08)
#define VHDX_GUID_METADATA VHDX_GUID(0x8b7ca206, 0x4790, 0x4b9a, 0xb8fe575f050f886e)

/* ---- 2.3.1 Log Entry: a header "loge", descriptors "desc" or "zero", then sectors "data" ---- */
enum vhdx_entry_field {
    VHDX_ENTRY_LENGTH = 8,
    VHDX_ENTRY_TAIL = 12,
    VHDX_ENTRY_SEQUENCE = 16,
    VHDX_ENTRY_DESCRIPTORS = 24,
    VHDX_ENTRY_GUID = 32,
    VHDX_ENTRY_FLUSHED_BYTES = 48, /* The file has at least this length. */
    VHDX_ENTRY_NEEDED_BYTES = 56,  /* All of the file's structures fit in this length. */
    VHDX_ENTRY_FIRST = 64,
};
enum vhdx_descriptor_field {
    VHDX_DESCRIPTOR_TRAILING = 4,    /* the last 4 bytes of the page */
    VHDX_DESCRIPTOR_LEADING = 8,     /* the first 8 bytes of the page */
    VHDX_DESCRIPTOR_ZERO_LENGTH = 8, /* replaces LEADING in a "zero" descriptor */
    VHDX_DESCRIPTOR_AT = 16,
    VHDX_DESCRIPTOR_SEQUENCE = 24,
    VHDX_DESCRIPTOR_BYTES = 32,
};
enum vhdx_data_field { VHDX_DATA_SEQUENCE_HIGH = 4, VHDX_DATA_SEQUENCE_LOW = 4092 };

/* ---- 2.4 Blocks, 2.5 BAT: entries of 64 bits, a state below an offset in MiB ---- */
#define VHDX_BLOCK_BYTES_MAX (256u << 20)
#define VHDX_CHUNK_SECTORS   (UINT64_C(1) << 23) /* The sectors that one bitmap covers. */
#define VHDX_PAGE_ENTRIES    (VHDX_PAGE_BYTES / 8)
enum vhdx_state {
    VHDX_NOT_PRESENT = 0,
    VHDX_UNDEFINED = 1,
    VHDX_ZERO = 2,
    VHDX_UNMAPPED = 3,
    VHDX_RESERVED = 4,
    VHDX_OLD_UNMAPPED = 5, /* reserved too; read as the others that have no data */
    VHDX_PRESENT = 6,      /* a whole block, or a sector bitmap */
    VHDX_PARTLY_PRESENT = 7,
};
static inline enum vhdx_state vhdx_state_of(uint64_t entry)
{
    return (enum vhdx_state)(entry & 7);
}
static inline uint64_t vhdx_offset_of(uint64_t entry)
{
    return entry - entry % VHDX_MIB;
}
static inline bool vhdx_has_data(uint64_t entry)
{
    return vhdx_state_of(entry) >= VHDX_PRESENT;
}

/* ---- 2.6.1 Metadata Table: "metadata", at the start of its region ---- */
enum vhdx_items_field { VHDX_ITEMS_COUNT = 10, VHDX_ITEMS_FIRST = 32 };
enum vhdx_item_field {
    VHDX_ITEM_AT = 16, /* Follows the GUID. The value is relative to the region. */
    VHDX_ITEM_LENGTH = 20,
    VHDX_ITEM_FLAGS = 24,
    VHDX_ITEM_BYTES = 32,
};
enum vhdx_item_flag { VHDX_IS_USERS = 1, VHDX_IS_OF_DISK = 2, VHDX_IS_REQUIRED = 4 };

/* ---- 2.6.2 Known Metadata Items ---- */
#define VHDX_GUID_PARAMETERS VHDX_GUID(0xcaa16737, 0xfa36, 0x4d43, 0xb3b633f0aa44e76b)
#define VHDX_GUID_SIZE       VHDX_GUID(0x2fa54224, 0xcd1b, 0x4876, 0xb2115dbed83bf4b8)
#define VHDX_GUID_LOGICAL    VHDX_GUID(0x8141bf1d, 0xa96f, 0x4709, 0xba47f233a8faab5f)
#define VHDX_GUID_PHYSICAL   VHDX_GUID(0xcda348c7, 0x445d, 0x4471, 0x9cc9e9885251c556)
#define VHDX_GUID_DISK       VHDX_GUID(0xbeca12ab, 0xb2e6, 0x4523, 0x93efc309e000c746)
#define VHDX_GUID_LOCATOR    VHDX_GUID(0xa8d35f2d, 0xb30b, 0x454d, 0xabf7d3d84834ab0c)
enum vhdx_parameter_flag { VHDX_STAYS_ALLOCATED = 1, VHDX_HAS_PARENT = 2 };

/* ---- 2.6.2.6 Parent Locator: its type, then pairs of key and value ---- */
#define VHDX_GUID_LOCATOR_TYPE VHDX_GUID(0xb04aefb7, 0xd19e, 0x4a81, 0xb78925b8e9445913)
enum vhdx_locator_field { VHDX_LOCATOR_COUNT = 18, VHDX_LOCATOR_FIRST = 20 };
enum vhdx_pair_field {
    VHDX_PAIR_KEY_AT = 0, /* from the start of the locator */
    VHDX_PAIR_VALUE_AT = 4,
    VHDX_PAIR_KEY_LENGTH = 8,
    VHDX_PAIR_VALUE_LENGTH = 10,
    VHDX_PAIR_BYTES = 12,
};

/* ---- signatures and integers ---- */
static inline void vhdx_sign(uint8_t *out, const char *signature)
{
    while (*signature != 0) {
        *out++ = (uint8_t)*signature++;
    }
}
static inline uint16_t vhdx_get16(const uint8_t *bytes)
{
    return __builtin_bswap16(get_be16(bytes));
}
static inline uint32_t vhdx_get32(const uint8_t *bytes)
{
    return __builtin_bswap32(get_be32(bytes));
}
static inline uint64_t vhdx_get64(const uint8_t *bytes)
{
    return __builtin_bswap64(get_be64(bytes));
}
static inline void vhdx_put16(uint8_t *out, uint16_t value)
{
    put_be16(out, __builtin_bswap16(value));
}
static inline void vhdx_put32(uint8_t *out, uint32_t value)
{
    put_be32(out, __builtin_bswap32(value));
}
static inline void vhdx_put64(uint8_t *out, uint64_t value)
{
    put_be64(out, __builtin_bswap64(value));
}

#endif

/* cpu/chipset/smbios.h - the SMBIOS table, from which a guest takes the identity of its machine.
 *
 * It has the entry point of version 2.8, and the structures for the BIOS (type 0) and the system
 * (type 1). The system's serial number is its UUID as text, so all tables have the same layout. */
#ifndef ORRERY_CPU_SMBIOS_H
#define ORRERY_CPU_SMBIOS_H

#include "sim/types.h"

#define SMBIOS_AT          0xf0100U /* Guests scan the last 64 KiB of the first megabyte. */
#define SMBIOS_BYTES       256U
#define SMBIOS_UUID_LENGTH 36U

struct smbios {
    uint8_t bytes[SMBIOS_BYTES];       /* The entry point and the table, for SMBIOS_AT. */
    char uuid[SMBIOS_UUID_LENGTH + 1]; /* As Linux prints it. */
};

/* Returns the table of a machine. Different identities give different UUIDs. */
struct smbios smbios_make(uint64_t identity);

#endif

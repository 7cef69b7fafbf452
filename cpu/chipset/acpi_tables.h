/* cpu/chipset/acpi_tables.h - the ACPI tables that describe a board to the operating system.
 *
 *     RSDP ──► RSDT ──► FADT ──► FACS    the waking vector
 *                │        └────► DSDT    _S5, the PCI root with its interrupts, ISA devices, VMBus
 *                └────► MADT             processors, I/O APIC
 *
 * Spec: ACPI Specification, "ACPI System Description Tables" and "AML Grammar Definition". */
#ifndef ORRERY_CPU_ACPI_TABLES_H
#define ORRERY_CPU_ACPI_TABLES_H

#include "sim/types.h"

#define ACPI_TABLES_AT        0xd0000u /* The address of the tables. The FACS comes first. */
#define ACPI_TABLES_BYTES     0x1000u
#define ACPI_WAKING_VECTOR_AT (ACPI_TABLES_AT + 12)
#define ACPI_POINTER_BYTES    20u

struct acpi_board {
    uint32_t processors;
    uint32_t devices_at; /* where the memory of PCI devices may begin */
    bool has_vmbus;
    uint32_t (*pci_line)(uint32_t slot);
};
struct acpi_tables {
    uint8_t bytes[ACPI_TABLES_BYTES];
    uint8_t pointer[ACPI_POINTER_BYTES]; /* The RSDP, to be placed where the guest scans for it. */
};
void acpi_tables_make(const struct acpi_board *board, struct acpi_tables *out);

#endif

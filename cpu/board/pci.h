/* cpu/board/pci.h - a PCI bus of one level: configuration by mechanism 1, and who has claimed which ports and addresses.
 *
 *  Base addresses and interrupt lines are set as firmware leaves them, so that a kernel that finds no firmware can go on with them. Interrupt pin A of slot n
 *  leads to line 11, 10, 9 or 5 in turn.
 *
 * Spec: PCI Local Bus Specification 2.2, chapter 6 and 3.2.2.3.2. */
#ifndef ORRERY_CPU_PCI_H
#define ORRERY_CPU_PCI_H

#include "sim/pages/state.h"

#define PCI_SLOTS 32u
#define PCI_BARS  6u

/* What a device is; the first members never change. */
struct pci_device {
    uint16_t vendor, id, subsystem_vendor, subsystem;
    uint32_t class_code; /* 24 bits */
    uint8_t revision;
    struct pci_bar {
        uint32_t bytes; /* a power of two, 4 at least; 0: there is none */
        bool memory;    /* else ports */
    } bars[PCI_BARS];
    uint32_t (*read)(void *context, uint32_t bar, uint32_t offset, uint32_t bytes);
    void (*write)(void *context, uint32_t bar, uint32_t offset, uint32_t bytes, uint32_t value);
    /* The device's own configuration registers, four bytes at a time. Both may be NULL. */
    uint32_t (*read_configuration)(void *context, uint32_t offset);
    void (*write_configuration)(void *context, uint32_t offset, uint32_t value);
    void *context;
    /* State. */
    uint16_t command;
    uint32_t addresses[PCI_BARS];
    uint8_t line, latency, cache_line;
    bool raised;
};
struct pci_bus {
    uint32_t address; /* port CF8h */
    uint32_t count;
    struct pci_device devices[PCI_SLOTS];
};

/* A bus with nothing but the bridge to the processor. */
void pci_init(struct pci_bus *bus);
/* Puts a device into the next slot, and returns its number. */
uint32_t pci_add(struct pci_bus *bus, const struct pci_device *device);
/* What firmware does after power-on. */
void pci_assign(struct pci_bus *bus);
/* The interrupt line of a slot, and whether any device on that line raises it. */
uint32_t pci_line(uint32_t slot);
bool pci_line_raised(const struct pci_bus *bus, uint32_t line);

/* Ports CF8h to CFFh. */
uint32_t pci_config_read(const struct pci_bus *bus, uint16_t port, uint32_t bytes);
void pci_config_write(struct pci_bus *bus, uint16_t port, uint32_t bytes, uint32_t value);
/* False: no device has claimed that port, or address. */
SIM_CHECKED bool pci_read(const struct pci_bus *bus, bool memory, uint32_t address, uint32_t bytes,
                          uint32_t *out);
SIM_CHECKED bool pci_write(const struct pci_bus *bus, bool memory, uint32_t address, uint32_t bytes,
                           uint32_t value);

void pci_save(const struct pci_bus *bus, struct state_writer *writer);
void pci_load(struct pci_bus *bus, struct state_reader *reader);

#endif

#include "cpu/board/pci.h"

#include "sim/assert.h"

#define COMMAND_PORTS    0x0001u
#define COMMAND_MEMORY   0x0002u
#define COMMAND_NO_INTX  0x0400u
#define STATUS_INTERRUPT 0x00080000u /* shown whether INTx is disabled or not */
#define COMMAND_BITS                                                                               \
    0x0547u /* what can be set of them: also bus master, parity, SERR, interrupt disable */

#define PORTS_AT  0xc000u
#define MEMORY_AT 0xfeb00000u
#define STEP      0x1000u /* between the memory ranges of two devices */

void pci_init(struct pci_bus *bus)
{
    *bus = (struct pci_bus){0};
    /* Kernels believe in mechanism 1 when they find a host bridge: that of the 440FX. */
    (void)pci_add(bus, &(struct pci_device){
                           .vendor = 0x8086, .id = 0x1237, .class_code = 0x060000, .revision = 2});
}

uint32_t pci_add(struct pci_bus *bus, const struct pci_device *device)
{
    SIM_ASSERT(bus->count < PCI_SLOTS);
    bus->devices[bus->count] = *device;
    return bus->count++;
}

uint32_t pci_line(uint32_t slot)
{
    static const uint8_t lines[] = {11, 10, 9, 5};
    return lines[slot % 4];
}

void pci_assign(struct pci_bus *bus)
{
    for (uint32_t slot = 0; slot < bus->count; slot++) {
        struct pci_device *device = &bus->devices[slot];
        uint32_t port = PORTS_AT + slot * 0x100, memory = MEMORY_AT + slot * STEP;
        device->command = 0;
        device->raised = false;
        for (uint32_t i = 0; i < PCI_BARS; i++) {
            const struct pci_bar *bar = &device->bars[i];
            uint32_t *next = bar->memory ? &memory : &port;
            device->addresses[i] = 0;
            if (bar->bytes > 0) {
                SIM_ASSERT((bar->bytes & (bar->bytes - 1)) == 0);
                device->addresses[i] = (*next + bar->bytes - 1) & ~(bar->bytes - 1);
                *next = device->addresses[i] + bar->bytes;
                device->command |= (uint16_t)(bar->memory ? COMMAND_MEMORY : COMMAND_PORTS);
            }
        }
        device->line = (uint8_t)(device->read != NULL ? pci_line(slot) : 0);
    }
}

bool pci_line_raised(const struct pci_bus *bus, uint32_t line)
{
    for (uint32_t slot = 0; slot < bus->count; slot++) {
        const struct pci_device *device = &bus->devices[slot];
        if (device->raised && (device->command & COMMAND_NO_INTX) == 0 && pci_line(slot) == line) {
            return true;
        }
    }
    return false;
}

/* ---- configuration ------------------------------------------------------------------------------------------------------------ */

/* The device that the address register selects, and one of its registers of four bytes; NULL: nobody answers. */
static const struct pci_device *selected(const struct pci_bus *bus, uint32_t *number)
{
    uint32_t address = bus->address, slot = address >> 11 & 31;
    bool there = (address >> 31) != 0 && (address >> 16 & 0xff) == 0 && (address >> 8 & 7) == 0;
    *number = address >> 2 & 63;
    return there && slot < bus->count ? &bus->devices[slot] : NULL;
}

static uint32_t config_register(const struct pci_device *device, uint32_t number)
{
    if (number >= 4 && number < 4 + PCI_BARS) {
        const struct pci_bar *bar = &device->bars[number - 4];
        return bar->bytes == 0 ? 0 : device->addresses[number - 4] | (bar->memory ? 0 : 1);
    }
    switch (number) {
    case 0:
        return (uint32_t)device->id << 16 | device->vendor;
    case 1:
        /* DEVSEL: medium. */
        return UINT32_C(0x02000000) | (device->raised ? STATUS_INTERRUPT : 0) | device->command;
    case 2:
        return device->class_code << 8 | device->revision;
    case 3:
        return (uint32_t)device->latency << 8 | device->cache_line;
    case 11:
        return (uint32_t)device->subsystem << 16 | device->subsystem_vendor;
    case 15:
        return (device->read != NULL ? UINT32_C(0x100) : 0) | device->line;
    default:
        return device->read_configuration != NULL
                   ? device->read_configuration(device->context, 4 * number)
                   : 0;
    }
}

static void set_config_register(struct pci_device *device, uint32_t number, uint32_t value)
{
    if (number >= 4 && number < 4 + PCI_BARS) {
        /* Bits below the size are hard-wired: that is how software learns it. */
        uint32_t bytes = device->bars[number - 4].bytes;
        device->addresses[number - 4] = bytes == 0 ? 0 : value & ~(bytes - 1);
    } else if (number == 1) {
        device->command = (uint16_t)(value & COMMAND_BITS);
    } else if (number == 3) {
        device->cache_line = (uint8_t)value;
        device->latency = (uint8_t)(value >> 8);
    } else if (number == 15) {
        device->line = (uint8_t)value;
    } else if (device->write_configuration != NULL) {
        device->write_configuration(device->context, 4 * number, value);
    }
}

static uint32_t mask_of(uint32_t bytes)
{
    return bytes == 4 ? UINT32_MAX : (UINT32_C(1) << 8 * bytes) - 1;
}

uint32_t pci_config_read(const struct pci_bus *bus, uint16_t port, uint32_t bytes)
{
    uint32_t shift = 8 * (port & 3u), number;
    if (port < 0xcfc) {
        return bytes == 4 ? bus->address : mask_of(bytes);
    }
    const struct pci_device *device = selected(bus, &number);
    uint32_t value = device == NULL ? UINT32_MAX : config_register(device, number);
    return value >> shift & mask_of(bytes);
}

void pci_config_write(struct pci_bus *bus, uint16_t port, uint32_t bytes, uint32_t value)
{
    uint32_t shift = 8 * (port & 3u), number;
    if (port < 0xcfc) {
        bus->address = bytes == 4 ? value & 0x80fffffc : bus->address;
        return;
    }
    const struct pci_device *device = selected(bus, &number);
    if (device != NULL) {
        uint32_t mask = mask_of(bytes) << shift;
        uint32_t before = config_register(device, number);
        set_config_register(&bus->devices[device - bus->devices], number,
                            (before & ~mask) | (value << shift & mask));
    }
}

/* ---- what devices have claimed ----------------------------------------------------------------------------------------------------- */

static const struct pci_device *find(const struct pci_bus *bus, bool memory, uint32_t address,
                                     uint32_t *bar)
{
    uint32_t enabled = memory ? COMMAND_MEMORY : COMMAND_PORTS;
    for (uint32_t slot = 0; slot < bus->count; slot++) {
        const struct pci_device *device = &bus->devices[slot];
        if ((device->command & enabled) == 0) {
            continue;
        }
        for (uint32_t i = 0; i < PCI_BARS; i++) {
            if (device->bars[i].memory == memory &&
                address - device->addresses[i] < device->bars[i].bytes) {
                *bar = i;
                return device;
            }
        }
    }
    return NULL;
}

bool pci_read(const struct pci_bus *bus, bool memory, uint32_t address, uint32_t bytes,
              uint32_t *out)
{
    uint32_t bar;
    const struct pci_device *device = find(bus, memory, address, &bar);
    if (device == NULL) {
        return false;
    }
    *out = device->read(device->context, bar, address - device->addresses[bar], bytes);
    return true;
}

bool pci_write(const struct pci_bus *bus, bool memory, uint32_t address, uint32_t bytes,
               uint32_t value)
{
    uint32_t bar;
    const struct pci_device *device = find(bus, memory, address, &bar);
    if (device == NULL) {
        return false;
    }
    device->write(device->context, bar, address - device->addresses[bar], bytes, value);
    return true;
}

/* ---- state --------------------------------------------------------------------------------------------------------------------------- */

void pci_save(const struct pci_bus *bus, struct state_writer *writer)
{
    state_put_u32(writer, bus->address);
    for (uint32_t slot = 0; slot < bus->count; slot++) {
        const struct pci_device *device = &bus->devices[slot];
        state_put_u16(writer, device->command);
        for (uint32_t i = 0; i < PCI_BARS; i++) {
            state_put_u32(writer, device->addresses[i]);
        }
        state_put_u8(writer, device->line);
        state_put_u8(writer, device->latency);
        state_put_u8(writer, device->cache_line);
        state_put_u8(writer, device->raised);
    }
}

void pci_load(struct pci_bus *bus, struct state_reader *reader)
{
    bus->address = state_get_u32(reader);
    for (uint32_t slot = 0; slot < bus->count; slot++) {
        struct pci_device *device = &bus->devices[slot];
        device->command = state_get_u16(reader) & COMMAND_BITS;
        for (uint32_t i = 0; i < PCI_BARS; i++) {
            device->addresses[i] = state_get_u32(reader);
        }
        device->line = state_get_u8(reader);
        device->latency = state_get_u8(reader);
        device->cache_line = state_get_u8(reader);
        device->raised = state_get_u8(reader) != 0;
    }
}

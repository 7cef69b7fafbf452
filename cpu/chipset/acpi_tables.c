#include "cpu/chipset/acpi_tables.h"

#include "cpu/chipset/io_apic.h"
#include "cpu/chipset/power.h"
#include "cpu/little_endian.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <string.h>

#define MAKER      "ORRERY"
#define PCI_SLOTS  32u
#define FACS_BYTES 64u

struct pen {
    uint8_t *bytes;
    uint32_t at;
};

/* Reserves the next `bytes` bytes of the output and returns their address. */
static uint8_t *room(struct pen *pen, uint32_t bytes)
{
    SIM_ASSERT(pen->at + bytes <= ACPI_TABLES_BYTES);
    pen->at += bytes;
    return pen->bytes + pen->at - bytes;
}

/* Appends a little-endian value of `bytes` bytes. */
static void put(struct pen *pen, uint32_t bytes, uint32_t value)
{
    for (uint32_t i = 0; i < bytes; i++) {
        *room(pen, 1) = (uint8_t)(value >> 8 * i);
    }
}

static void put_text(struct pen *pen, const char *text)
{
    for (; *text != 0; text++) {
        put(pen, 1, (uint8_t)*text);
    }
}

/* Returns the byte that makes the sum of these bytes 0. */
static uint8_t checksum(const uint8_t *bytes, uint32_t count)
{
    uint8_t sum = 0;
    for (uint32_t i = 0; i < count; i++) {
        sum = (uint8_t)(sum - bytes[i]);
    }
    return sum;
}

/* Appends a table header, aligned to 16 bytes. Returns the table's offset. */
static uint32_t begin_table(struct pen *pen, const char *signature, uint8_t revision)
{
    (void)room(pen, (16 - pen->at % 16) % 16);
    uint32_t table = pen->at;
    put_text(pen, signature);
    put(pen, 4, 0); /* length */
    put(pen, 2, revision);
    put_text(pen, MAKER "PC      ");
    put(pen, 4, 1);
    put_text(pen, "ORRY");
    put(pen, 4, 1);
    return table;
}

/* Fills in a table's length and checksum. Returns its guest-physical address. */
static uint32_t end_table(struct pen *pen, uint32_t table)
{
    put_le32(pen->bytes + table + 4, pen->at - table);
    pen->bytes[table + 9] = checksum(pen->bytes + table, pen->at - table);
    return ACPI_TABLES_AT + table;
}

/* ---- AML ---- */

enum {
    AML_NAME = 0x08,
    AML_BYTE = 0x0a,
    AML_WORD = 0x0b,
    AML_DWORD = 0x0c,
    AML_STRING = 0x0d,
    AML_SCOPE = 0x10,
    AML_BUFFER = 0x11,
    AML_PACKAGE = 0x12,
    AML_EXTENDED = 0x5b,
    AML_DEVICE = 0x82,
};

/* Appends an opcode and a two-byte placeholder for its length. Returns the placeholder's offset,
 * for end_object. */
static uint32_t begin_object(struct pen *pen, uint8_t opcode)
{
    put(pen, 1, opcode);
    put(pen, 2, 0);
    return pen->at - 2;
}

static void end_object(struct pen *pen, uint32_t object)
{
    uint32_t length = pen->at - object;
    pen->bytes[object] = (uint8_t)(0x40 | (length & 0xf));
    pen->bytes[object + 1] = (uint8_t)(length >> 4);
}

static void put_integer(struct pen *pen, uint32_t value)
{
    put(pen, 1, value > UINT8_MAX ? AML_DWORD : AML_BYTE);
    put(pen, value > UINT8_MAX ? 4 : 1, value);
}

static void put_name(struct pen *pen, const char *name)
{
    put(pen, 1, AML_NAME);
    put_text(pen, name);
}

/* Appends a package of four integers. */
static void put_four(struct pen *pen, const uint32_t values[4])
{
    uint32_t package = begin_object(pen, AML_PACKAGE);
    put(pen, 1, 4);
    for (uint32_t i = 0; i < 4; i++) {
        put_integer(pen, values[i]);
    }
    end_object(pen, package);
}

struct device {
    const char *name, *id;
    uint32_t instance;
    uint32_t port, port_count, line; /* The resources of an ISA device. */
};

/* Opens an AML Device object with its name, _HID and _UID. Returns the position to pass to
 * end_object. */
static uint32_t begin_device(struct pen *pen, const struct device *device)
{
    put(pen, 1, AML_EXTENDED);
    uint32_t object = begin_object(pen, AML_DEVICE);
    put_text(pen, device->name);
    put_name(pen, "_HID");
    put(pen, 1, AML_STRING);
    put_text(pen, device->id);
    put(pen, 1, 0);
    put_name(pen, "_UID");
    put_integer(pen, device->instance);
    return object;
}

/* ---- resources: "Resource Data Types for ACPI" ---- */

enum { RESOURCE_LINE = 0x22, RESOURCE_PORTS = 0x47, RESOURCE_END = 0x79, RESOURCE_WINDOW = 0x87 };
enum window_kind { WINDOW_MEMORY, WINDOW_PORTS, WINDOW_BUSES };

static uint32_t begin_resources(struct pen *pen)
{
    put_name(pen, "_CRS");
    uint32_t buffer = begin_object(pen, AML_BUFFER);
    put(pen, 3, AML_WORD); /* end_resources fills in the size. */
    return buffer;
}

static void end_resources(struct pen *pen, uint32_t buffer)
{
    put(pen, 2, RESOURCE_END);
    put_le16(pen->bytes + buffer + 3, (uint16_t)(pen->at - buffer - 5));
    end_object(pen, buffer);
}

/* Appends the descriptor of a fixed address range that a bridge forwards. */
static void put_window(struct pen *pen, enum window_kind kind, uint32_t first, uint32_t last)
{
    static const uint8_t flags[] = {[WINDOW_MEMORY] = 1, [WINDOW_PORTS] = 3, [WINDOW_BUSES] = 0};
    put(pen, 1, RESOURCE_WINDOW);
    put(pen, 2, 23);
    put(pen, 1, kind);
    put(pen, 1, 0x0c);
    put(pen, 1, flags[kind]);
    put(pen, 4, 0); /* granularity */
    put(pen, 4, first);
    put(pen, 4, last);
    put(pen, 4, 0); /* translation */
    put(pen, 4, last - first + 1);
}

static void put_device(struct pen *pen, const struct device *device)
{
    uint32_t object = begin_device(pen, device), resources = begin_resources(pen);
    if (device->port_count > 0) {
        put(pen, 2, 1 << 8 | RESOURCE_PORTS); /* all 16 bits are decoded */
        put(pen, 2, device->port);
        put(pen, 2, device->port);
        put(pen, 1, 1);
        put(pen, 1, device->port_count);
        put(pen, 1, RESOURCE_LINE);
        put(pen, 2, 1u << device->line);
    }
    end_resources(pen, resources);
    end_object(pen, object);
}

/* ---- the tables ---- */

static void put_pci_root(struct pen *pen, const struct acpi_board *board)
{
    uint32_t root = begin_device(pen, &(struct device){.name = "PCI0", .id = "PNP0A03"});
    uint32_t resources = begin_resources(pen);
    put_window(pen, WINDOW_BUSES, 0, 0xff);
    put_window(pen, WINDOW_PORTS, 0, 0xcf7);
    put_window(pen, WINDOW_PORTS, 0xd00, 0xffff);
    put_window(pen, WINDOW_MEMORY, board->devices_at, IO_APIC_AT - 1);
    end_resources(pen, resources);
    /* Pin A of each slot has a fixed line, which the guest treats as level-triggered. */
    put_name(pen, "_PRT");
    uint32_t routes = begin_object(pen, AML_PACKAGE);
    put(pen, 1, PCI_SLOTS);
    for (uint32_t slot = 0; slot < PCI_SLOTS; slot++) {
        put_four(pen, (const uint32_t[]){slot << 16 | 0xffff, 0, 0, board->pci_line(slot)});
    }
    end_object(pen, routes);
    end_object(pen, root);
}

/* Writes the DSDT, and returns its guest-physical address. */
static uint32_t put_dsdt(struct pen *pen, const struct acpi_board *board)
{
    static const struct device isa[] = {
        {"RTC_", "PNP0B00", 0, 0x70, 2, 8},
        {"COM1", "PNP0501", 1, 0x3f8, 8, 4},
        {"COM2", "PNP0501", 2, 0x2f8, 8, 3},
    };
    uint32_t table = begin_table(pen, "DSDT", 1);
    put_name(pen, "_S5_");
    put_four(pen, (const uint32_t[]){POWER_TYPE_OFF, POWER_TYPE_OFF, 0, 0});
    uint32_t scope = begin_object(pen, AML_SCOPE);
    put_text(pen, "\\_SB_");
    put_pci_root(pen, board);
    for (size_t i = 0; i < ARRAY_LENGTH(isa); i++) {
        put_device(pen, &isa[i]);
    }
    if (board->has_vmbus) {
        put_device(pen, &(struct device){.name = "VMBS", .id = "VMBUS"});
    }
    end_object(pen, scope);
    return end_table(pen, table);
}

/* Writes the FADT, which points to the DSDT at address `dsdt`, and returns its guest-physical
 * address. */
static uint32_t put_fadt(struct pen *pen, uint32_t dsdt)
{
    enum {
        BYTES = 244,
        WBINVD = 1,
        C1 = 4,
        NO_SLEEP_BUTTON = 0x20,
        TIMER_32 = 0x100,
        RESET = 0x400
    };
    enum { ISA_DEVICES = 1, NO_VGA = 4, NO_MSI = 8 };

    uint32_t table = begin_table(pen, "FACP", 3);
    uint8_t *fadt = pen->bytes + table;
    (void)room(pen, table + BYTES - pen->at);

    put_le32(fadt + 36, ACPI_TABLES_AT); /* FIRMWARE_CTRL */
    put_le32(fadt + 40, dsdt);
    put_le16(fadt + 46, POWER_SCI_LINE);
    put_le32(fadt + 56, POWER_EVENT_PORT);
    put_le32(fadt + 64, POWER_CONTROL_PORT);
    put_le32(fadt + 76, POWER_TIMER_PORT);
    fadt[88] = 4;                /* PM1_EVT_LEN */
    fadt[89] = 2;                /* PM1_CNT_LEN */
    fadt[91] = 4;                /* PM_TMR_LEN */
    put_le16(fadt + 96, 0xffff); /* P_LVL2_LAT: there is no C2 */
    put_le16(fadt + 98, 0xffff); /* P_LVL3_LAT: there is no C3 */

    put_le16(fadt + 109, ISA_DEVICES | NO_VGA | NO_MSI);
    put_le32(fadt + 112, WBINVD | C1 | NO_SLEEP_BUTTON | TIMER_32 | RESET);
    fadt[116] = 1; /* RESET_REG is an I/O port */
    fadt[117] = 8; /* RESET_REG is 8 bits wide */
    put_le64(fadt + 120, 0xcf9);
    fadt[128] = 6; /* RESET_VALUE */
    return end_table(pen, table);
}

enum { MADT_PROCESSOR, MADT_IO_APIC, MADT_OVERRIDE, MADT_LOCAL_NMI = 4 };

static void put_override(struct pen *pen, uint32_t line, uint32_t pin, uint32_t flags)
{
    put(pen, 2, 10 << 8 | MADT_OVERRIDE);
    put(pen, 2, line << 8); /* bus 0 (ISA) and its line */
    put(pen, 4, pin);
    put(pen, 2, flags);
}

/* Writes the MADT, and returns its guest-physical address. */
static uint32_t put_madt(struct pen *pen, const struct acpi_board *board)
{
    enum { HAS_8259 = 1, ENABLED = 1, LEVEL_LOW = 0xf, PCI_LINES = 4 };
    uint32_t table = begin_table(pen, "APIC", 1);
    put(pen, 4, APIC_AT);
    put(pen, 4, HAS_8259);
    for (uint32_t i = 0; i < board->processors; i++) {
        put(pen, 2, 8 << 8 | MADT_PROCESSOR);
        put(pen, 1, i);
        put(pen, 1, i); /* the ID of its APIC */
        put(pen, 4, ENABLED);
    }
    put(pen, 2, 12 << 8 | MADT_IO_APIC);
    put(pen, 2, 0); /* its ID, which need not differ from those of xAPICs */
    put(pen, 4, IO_APIC_AT);
    put(pen, 4, 0); /* its first interrupt */
    put_override(pen, 0, IO_APIC_TIMER_PIN, 0);
    for (uint32_t slot = 0; slot < PCI_LINES; slot++) {
        put_override(pen, board->pci_line(slot), board->pci_line(slot), LEVEL_LOW);
    }
    put(pen, 2, 6 << 8 | MADT_LOCAL_NMI);
    put(pen, 3, 0xff); /* applies to all processors */
    put(pen, 1, 1);    /* LINT1 */
    return end_table(pen, table);
}

void acpi_tables_make(const struct acpi_board *board, struct acpi_tables *out)
{
    memset(out, 0, sizeof *out);
    struct pen pen = {.bytes = out->bytes};
    put_text(&pen, "FACS");
    put(&pen, 4, FACS_BYTES);
    (void)room(&pen, FACS_BYTES - pen.at);
    uint32_t fadt = put_fadt(&pen, put_dsdt(&pen, board));
    uint32_t madt = put_madt(&pen, board);
    uint32_t table = begin_table(&pen, "RSDT", 1);
    put(&pen, 4, fadt);
    put(&pen, 4, madt);
    uint32_t rsdt = end_table(&pen, table);

    pen = (struct pen){.bytes = out->pointer};
    put_text(&pen, "RSD PTR ");
    put(&pen, 1, 0);
    put_text(&pen, MAKER);
    put(&pen, 1, 0); /* revision */
    put(&pen, 4, rsdt);
    out->pointer[8] = checksum(out->pointer, ACPI_POINTER_BYTES);
}

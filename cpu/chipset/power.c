#include "cpu/chipset/power.h"

#define TIMER_HZ 3579545u

enum { RANGE_EVENT, RANGE_CONTROL, RANGE_TIMER };
#define STATUS_AWAKE       0x8000u
#define CONTROL_ACPI_MODE  0x0001u
#define CONTROL_TYPE_SHIFT 10u
#define CONTROL_TYPE       (7u << CONTROL_TYPE_SHIFT)
#define CONTROL_SLEEP      0x2000u

struct power {
    uint16_t status, enabled, control;
    bool is_suspended;
};

static void update_sci(const struct power *chip, const struct chip_wires *wires)
{
    wires->set_sci(wires->board,
                   (chip->status & chip->enabled & (POWER_BUTTON | POWER_ALARM)) != 0);
}

bool power_note(struct power *chip, const struct chip_wires *wires, enum power_event event)
{
    bool wakes = chip->is_suspended && (event == POWER_BUTTON || (chip->enabled & event) != 0);
    chip->status |= (uint16_t)(event | (wakes ? STATUS_AWAKE : 0));
    chip->is_suspended &= !wakes;
    update_sci(chip, wires);
    return wakes;
}

bool power_is_suspended(const struct power *chip)
{
    return chip->is_suspended;
}

static uint32_t read_chip(void *state, const struct chip_access *access)
{
    const struct power *chip = state;
    uint32_t value = chip->control | CONTROL_ACPI_MODE;
    if (access->range == RANGE_EVENT) {
        value = (uint32_t)chip->enabled << 16 | chip->status;
    } else if (access->range == RANGE_TIMER) {
        value = (uint32_t)access->wires->tick(access->wires->board, TIMER_HZ);
    }
    return value >> 8 * access->offset;
}

static void write_control(struct power *chip, const struct chip_wires *wires, uint32_t value)
{
    uint32_t type = (value & CONTROL_TYPE) >> CONTROL_TYPE_SHIFT;
    chip->control = value & CONTROL_TYPE;
    if ((value & CONTROL_SLEEP) != 0 && type <= POWER_TYPE_SUSPEND) {
        chip->is_suspended = type == POWER_TYPE_SUSPEND;
        wires->sleep(wires->board, chip->is_suspended ? CHIP_SUSPENDED : CHIP_OFF);
    }
}

static void write_chip(void *state, const struct chip_access *access, uint32_t value)
{
    struct power *chip = state;
    uint32_t written = UINT32_MAX >> (32 - 8 * access->bytes) << 8 * access->offset;
    value = value << 8 * access->offset & written;
    if (access->range == RANGE_EVENT) {
        chip->status &= (uint16_t)~value; /* write 1 to clear */
        chip->enabled = (uint16_t)((chip->enabled & ~(written >> 16)) | value >> 16);
        update_sci(chip, access->wires);
    } else if (access->range == RANGE_CONTROL) {
        write_control(chip, access->wires, (chip->control & ~written) | value);
    }
}

static void save(const void *state, struct state_writer *writer)
{
    const struct power *chip = state;
    state_put_u16(writer, chip->status);
    state_put_u16(writer, chip->enabled);
    state_put_u16(writer, chip->control);
    state_put_u8(writer, chip->is_suspended);
}

static void load(void *state, struct state_reader *reader)
{
    struct power *chip = state;
    chip->status = state_get_u16(reader);
    chip->enabled = state_get_u16(reader);
    chip->control = state_get_u16(reader) & CONTROL_TYPE;
    chip->is_suspended = state_get_u8(reader) != 0;
}

const struct chip_kind power_kind = {
    .bytes = sizeof(struct power),
    .ranges = {[RANGE_EVENT] = {.first = POWER_EVENT_PORT, .count = 4},
               [RANGE_CONTROL] = {.first = POWER_CONTROL_PORT, .count = 2},
               [RANGE_TIMER] = {.first = POWER_TIMER_PORT, .count = 4}},
    .read = read_chip,
    .write = write_chip,
    .save = save,
    .load = load,
};

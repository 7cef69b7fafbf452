/* cpu/chipset/power.h - ACPI's fixed hardware: the power button, sleep states and the PM timer.
 *
 *     600h  status    602h  enable    604h  control    608h  timer
 *
 *  The board is in ACPI mode from the start. Sleep type 0 switches it off (S5). Type 1 suspends it
 *  to RAM (S3), until the button is pressed or the RTC interrupts.
 *
 * Spec: ACPI Specification, "Fixed Hardware Registers". */
#ifndef ORRERY_CPU_POWER_H
#define ORRERY_CPU_POWER_H

#include "cpu/chipset/chip.h"

#define POWER_EVENT_PORT   0x600u
#define POWER_CONTROL_PORT 0x604u
#define POWER_TIMER_PORT   0x608u
#define POWER_SCI_LINE     9u
#define POWER_TYPE_OFF     0u
#define POWER_TYPE_SUSPEND 1u

enum power_event { POWER_BUTTON = 0x100, POWER_ALARM = 0x400 };

struct power;
extern const struct chip_kind power_kind;

/* Records an event and updates the SCI. Returns true if the event wakes a suspended board. */
SIM_CHECKED bool power_note(struct power *chip, const struct chip_wires *wires,
                            enum power_event event);
bool power_is_suspended(const struct power *chip);

#endif

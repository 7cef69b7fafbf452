/* cpu/chipset/io_apic.h - the I/O APIC, which turns interrupt lines into messages to processors.
 *
 * A line is true while its device requests service, whatever polarity software has chosen. A
 * level-triggered interrupt is sent once, and again after the EOI if the line is still raised.
 *
 * Spec: Intel 82093AA data sheet (order 290566). */
#ifndef ORRERY_CPU_IO_APIC_H
#define ORRERY_CPU_IO_APIC_H

#include "cpu/chipset/chip.h"

#define IO_APIC_AT        0xfec00000u
#define IO_APIC_PINS      24u
#define IO_APIC_TIMER_PIN 2u /* The pin of ISA line 0. Every other line n uses pin n. */

struct io_apic;
extern const struct chip_kind io_apic_kind;

void io_apic_set(struct io_apic *chip, const struct chip_wires *wires, uint32_t pin, bool level);
/* Handles a processor's EOI for a level-triggered interrupt. */
void io_apic_end(struct io_apic *chip, const struct chip_wires *wires, uint8_t vector);

#endif

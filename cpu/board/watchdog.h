/* cpu/board/watchdog.h - the watchdog timer of Intel's 6300ESB, as a PCI device.
 *
 * The device counts down two stages, and a reload starts the first again. It only keeps the time
 * at which the second stage ends. The board's owner resets the machine at that time, because it
 * has to do so even if the board does not run.
 *
 * The first stage raises no interrupt, and the flag that tells of an earlier timeout reads as 0.
 * The registers are those that Linux's drivers/watchdog/i6300esb.c uses. */
#ifndef ORRERY_CPU_WATCHDOG_H
#define ORRERY_CPU_WATCHDOG_H

#include "sim/pages/state.h"

struct board;

struct watchdog {
    uint16_t configuration;
    uint8_t control;
    uint8_t unlock_step; /* How many writes of the unlock sequence have been seen. */
    uint32_t preloads[2];
    sim_time ends_at; /* The end of the second stage, in the board's time. */
};

/* Puts the device into the board's next PCI slot. */
void watchdog_add(struct board *board);
/* Stops the timer, and gives all registers their initial values. */
void watchdog_reset(struct board *board);
/* Returns the board's time at which the machine is to be reset, or SIM_NEVER. */
sim_time watchdog_deadline(const struct board *board);

/* These do nothing on a board without the device. Loading returns false for an invalid state. */
void watchdog_save(const struct board *board, struct state_writer *writer);
SIM_CHECKED bool watchdog_load(struct board *board, struct state_reader *reader);

#endif

/* testbed/debug/replay.h - moves through the run of a PC in both directions.
 *
 *     run ──●─────────●──────●───●─●─◆──►      ● a copy that is parked      ◆ the present copy
 *
 * Copies (replay_copy.h) only go forward. To go back, a new copy of the last parked one scans up to the present, and
 * tells of the last breakpoint or store on its way. If there is none, the one before is tried. Another copy then seeks that point.
 *
 *  R1. Copies are parked after each COPY_PAUSE_WORK, and ever closer to a point that is sought.
 *  R2. There are at most REPLAY_PARKED_MAX, and together they keep to `memory_bytes`, but for the first and the last.
 *      They are thinned out so that gaps grow with the distance from the present.
 *  R3. No copy outlives this process by more than a pause. */
#ifndef ORRERY_TESTBED_REPLAY_H
#define ORRERY_TESTBED_REPLAY_H

#include "testbed/debug/instant.h"
#include "testbed/debug/replay_copy.h"

#define REPLAY_PARKED_MAX 32U

struct replay;

struct replay_options {
    struct run *run; /* has not begun */
    uint32_t vm;
    uint64_t memory_bytes;
    struct gdb_server *server; /* which may interrupt a move */
};

/* Brings the run of this process to the instant, where it stays. NULL if the run ends before. */
struct replay *replay_new(const struct replay_options *options, struct instant instant);
void replay_free(struct replay *replay);

/* From now on only this process counts, if it has an ID (replay_copy.h Y4). Then moves to a point with
 * registers: the present, else the next, else the last one. False if the run has none. */
bool replay_focus(struct replay *replay, const struct linux_process *process);
/* It never goes beyond the end of that process. */
struct gdb_stop replay_go(struct replay *replay, const struct gdb_motion *motion,
                          const struct gdb_points *points);

const struct copy_state *replay_state(const struct replay *replay);
void replay_registers(struct replay *replay, uint32_t thread, struct gdb_registers *out);
size_t replay_read(struct replay *replay, uint32_t thread, uint64_t address, uint8_t *out,
                   size_t length);
/* Of the process. They are good until the next move. */
const struct linux_threads *replay_threads(struct replay *replay);
/* The hash that the present copy has when it runs to the end. False if that was interrupted. */
bool replay_hash(struct replay *replay, char out[17]);
/* How many copies are parked; `bytes` is their memory. */
uint32_t replay_parked(const struct replay *replay, uint64_t *bytes);

#endif

/* viz/captions/caption_private.h - the parts of a caption: who does what (caption.c), how far a migration is (caption_move.c), what is in its way
 * (caption_fault.c). Sentences end without their full stop, so that more can follow. */
#ifndef ORRERY_VIZ_CAPTION_PRIVATE_H
#define ORRERY_VIZ_CAPTION_PRIVATE_H

#include "base/report_text.h"
#include "viz/captions/caption.h"

/* "?" where the recording does not say. */
const char *caption_machine(const struct history *history, uint32_t machine);
/* The same of where it goes: "another node" until that is known. */
const char *caption_target(const struct history *history, const struct history_move *move);
const char *caption_vm(const struct history *history, uint32_t vm);

/* Appends a clause for each site without power, dead drive and drained host, and for the worst mirror. */
void caption_add_hosts(struct report_text *text, const struct history *history, sim_time at);
/* "; office has no quorum": about the VM's cluster, or for SIM_NONE about all. */
void caption_add_clusters(struct report_text *text, const struct history *history, uint32_t vm,
                          sim_time at);

/* A migration that was ordered and has not ended: its phase. */
void caption_add_phase(struct report_text *text, const struct history *history,
                       const struct history_move *move, sim_time at);
/* One that has ended. */
void caption_add_outcome(struct report_text *text, const struct history *history,
                         const struct history_move *move, sim_time at);

/* A fault that acts at that instant and lets nothing through between the ends of a migration; SIM_NONE for none. */
uint32_t caption_hindrance(const struct history *history, const struct history_move *move,
                           sim_time at);
/* One that names either machine, or that records of them or of the VM lead to. A machine may be SIM_NONE. */
uint32_t caption_trouble_of(const struct history *history, uint32_t one, uint32_t other,
                            uint32_t vm, sim_time at);
/* "node2/migration is down" */
void caption_add_fault(struct report_text *text, const struct history *history, uint32_t fault);

#endif

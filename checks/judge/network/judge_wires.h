/* checks/judge/network/judge_wires.h - whether the run has records of frames and TCP. A run of real
 * processes has none, so properties that count such records are then unknown rather than 0. */
#ifndef ORRERY_CHECKS_JUDGE_WIRES_H
#define ORRERY_CHECKS_JUDGE_WIRES_H

#include <stdbool.h>

struct judge;

/* Declares that the run has no records of frames and TCP. */
void judge_blind_to_wires(struct judge *judge);
bool judge_sees_wires(const struct judge *judge);

#endif

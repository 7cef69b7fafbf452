/* testbed/real/tap.h - joins the virtual switches of a node to its TAP devices (network.h). */
#ifndef ORRERY_TESTBED_REAL_TAP_H
#define ORRERY_TESTBED_REAL_TAP_H

#include "testbed/real/process.h"

/* Connects the node's virtual switches to its TAP devices. Without plan.has_taps, the node's
 * guests can reach only each other. */
void tap_connect(struct process *process);

#endif

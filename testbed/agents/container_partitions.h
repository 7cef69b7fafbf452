/* testbed/agents/container_partitions.h - parts an isolated container from some of its peers.
 *
 * A guest routes all packets of its containers, also those between two of them. So a partition is
 * two routing rules of the type `blackhole` for each address of a peer, one for each direction.
 *
 *  P1. A pair of addresses is parted while any fault parts it.
 *  P2. A guest that boots gets the rules again, before its services start. */
#ifndef ORRERY_TESTBED_CONTAINER_PARTITIONS_H
#define ORRERY_TESTBED_CONTAINER_PARTITIONS_H

#include "language/timeline/scenario_faults.h"

#include <stdio.h>

struct agent;
struct agents;

/* Begins or ends a fault's partition in each of its VMs. A fault without `peers` has none. */
void container_partitions_change(struct agents *agents, const struct scenario_fault *fault,
                                 bool begins);

/* Returns whether the guest's rules have to change. */
bool container_partitions_are_due(const struct agent *agent);
/* Prints the texts of the AGENT_CONFIGURE order for the next change, which must be due. */
void container_partitions_print(const struct agent *agent, FILE *out);
/* Notes that the guest has received that order. */
void container_partitions_note_taken(struct agent *agent);
/* Notes that the guest boots, and so has no rules. */
void container_partitions_boot(struct agent *agent);

#endif

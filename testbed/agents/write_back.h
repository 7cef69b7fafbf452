/* testbed/agents/write_back.h - makes a guest write a chosen part of its unsynced changes to its first
 * disk, so that a power cut keeps that part.
 *
 * The run reads the dirty pages from the kernel's memory, and chooses among them. A script in the
 * guest then asks the kernel to write them, so the disk has only states that the file system makes. */
#ifndef ORRERY_TESTBED_WRITE_BACK_H
#define ORRERY_TESTBED_WRITE_BACK_H

#include "sim/types.h"

struct agents;
struct disk;
struct scenario_fault;

/* Starts the fault's `write-back`, unless it finds nothing to write. What it writes is recorded as
 * output of `origin`. `disk` holds the VM's first disk, or is NULL if that is no disk of a node. */
void write_back_start(struct agents *agents, uint32_t vm, uint32_t origin,
                      const struct scenario_fault *fault, struct disk *disk);

#endif

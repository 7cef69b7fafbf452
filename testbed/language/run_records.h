/* testbed/language/run_records.h - what the testbed itself says: power, faults, the timeline, and sums at the end of the run.
 *
 * Origins: the machine for RUN_MACHINE, the action for RUN_ACTION_*, RUN_DRAIN_* and RUN_FAULT_*, the part for RUN_*_TOTALS.
 *
 * Behind RUN_ENDS stand records of detail, for those who look at a recording. Their origin is the part. */
#ifndef ORRERY_TESTBED_RUN_RECORDS_H
#define ORRERY_TESTBED_RUN_RECORDS_H

#include "sim/recording/recorder.h"

enum run_record {
    RUN_MACHINE, /* a machine's power or motion changed {incarnation}; text: on, off, frozen, thawed */
    RUN_ACTION_STARTS, /* an item of the timeline fired {number}; text: the action's word */
    RUN_ACTION_ENDS,   /* it is over {number}; text: how */
    RUN_FAULT_STARTS,  /* {kind, value}; text: its target and what it does */
    RUN_FAULT_STOPS,   /* {kind}; text: its target */
    RUN_FAULT_HITS, /* a fault that writes no record for each frame, as it stops or the run ends {frames} */
    RUN_CLOCK, /* a fault changed a machine's clock {by, drift} */
    RUN_PROCESSOR, /* a fault leaves a machine so much of its processor {permille}; text: cores, vCPUs */
    RUN_LUN,       /* a fault had a LUN's target answer a command otherwise {command}; text: how */
    RUN_LUN_WRONG,       /* a LUN's witness saw what must not be {fenced}; text: what */
    RUN_LUN_UNRESERVED,  /* text: the initiator port that ended the reservation */
    RUN_LUN_KEY_ENDED,   /* on a shared LUN of a cluster {key} */
    RUN_BACKUP_COMPARED, /* {copied, equal}; text: volume */
    RUN_LUN_WITNESSED,   /* at the end {commands, aborted, fenced writes} */
    RUN_CONNECTION,  /* a fault struck TCP connections at an end {count}; text: how, and where */
    RUN_LINK_TOTALS, /* at the end, one direction {frames, bytes, lost, queue_peak, busy, sound,
                       busiest second} */
    RUN_VM_TOTALS,   /* at the end, or as an instance goes {stores, lost, faults, splits, served} */
    RUN_NODE_TOTALS, /* at the end {busy, ledger, streams, pages_held, migrations} */
    RUN_DISK_TOTALS, /* at the end {reads, writes, flushes, read, written, busy, deepest, failed} */
    RUN_VM_WORK, /* at the end, where a guest's processor time counts or it reads {instance, work, served, stolen, loads} */
    RUN_NODE_GUESTS, /* at the end, where it was any {served} */
    RUN_LEAKS,       /* at the end: what should be 0 {frames, literals, fibers, timers} */
    RUN_DRAIN_MOVES, /* a drain chose where one of its migrations goes {drain, node, from}; text: VM */
    RUN_DRAIN_STAYS,     /* what fits nowhere {drain, memory}; text: VM, and why */
    RUN_WATCHDOG,        /* of a node */
    RUN_ENDS,            /* the last record {events}; text: why */
    RUN_PART_RUN,        /* {at_most}; text: the scenario's name */
    RUN_PART_NETWORK,    /* {rate, delay, mtu}; text: switch, cable */
    RUN_PART_NODE,       /* {memory, cores}; text: its processor */
    RUN_PART_CLIENT,     /* {} */
    RUN_PART_ARRAY,      /* {controllers} */
    RUN_PART_CONTROLLER, /* {array} */
    RUN_PART_LINK,       /* one direction {network, machine, vm, rate, delay, sends} */
    RUN_PART_VM,         /* {memory, vcpus, node, zero, compressible, zero_at}: its first content */
    RUN_PART_DISK,       /* {machine, size}; text: its model */
    RUN_PART_WRITER,     /* of a VM: {number, compressible, computes}; text: what to call it */
    RUN_PART_TRAFFIC,    /* of an action: {from, to} */
    /* What went on, at intervals (testbed/run/run_samples.h). */
    RUN_SAMPLE_LINK, /* {interval, migration, storage, cluster, clients, queue_peak, lost} */
    RUN_SAMPLE_VM,   /* {instance, interval, done, stores} */
    RUN_SAMPLE_NODE, /* {interval, busy, memory_used} */
    RUN_SAMPLE_DISK, /* {interval, reads, writes, read, written, busy} */
    /* What was made of it (testbed/run/run_parts.h). */
    RUN_JUDGED_EXPECTATION, /* {verdict, at}; text: as the scenario has it */
    RUN_JUDGED_ACTUAL,      /* {}; of the expectation before it; text: what was there instead */
    RUN_JUDGED_RUN,         /* text: the verdict and the first sentence of the report */
    RUN_JUDGED_ORACLE,      /* {verdict, at}; text: its name, and why it failed */
    RUN_VOLUME_CHECKED,     /* at the end {sound}; text: what is wrong */
    RUN_SAMPLE_MOVE,        /* of a node {request, interval, migration, storage, other, guests} */
    RUN_VOTE_BROKEN,        /* of a node {term, new_term} */
    RUN_PART_LABEL,         /* of any part that has one; text: its label */
    RUN_PART_SITE,          /* {} */
    RUN_PART_AT_SITE,       /* of a machine or a network {site} */
    RUN_PART_LINE,          /* one direction {line, from, to, rate, delay} */
    RUN_PART_SWITCH,        /* one of several {network, number} */
    RUN_PART_AT_SWITCH,     /* of a direction of a link {switch} */
    RUN_LINK_CARRIED, /* at the end, of a direction {migration, storage, cluster, http, other} */
    RUN_PART_REAL,    /* the run is one of real processes {} */
    RUN_RECORDS
};
extern const struct record_kind run_record_kinds[RUN_RECORDS];

#endif

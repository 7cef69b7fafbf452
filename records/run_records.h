/* records/run_records.h - what the testbed itself says: power, faults, the timeline, and sums at the end of the run.
 *
 * Origins: the machine for RUN_MACHINE, the action for RUN_ACTION_*, RUN_DRAIN_* and RUN_FAULT_*, the part for RUN_*_TOTALS.
 *
 * Behind RUN_ENDS stand records of detail, for those who look at a recording. Their origin is the part. */
#ifndef ORRERY_TESTBED_RUN_RECORDS_H
#define ORRERY_TESTBED_RUN_RECORDS_H

#include "rt/record_list.h"
#include "sim/recording/recorder.h"

/* clang-format off */
#define RUN_RECORD_LIST(KIND, FIELD)                                                               \
    KIND(RUN_MACHINE, machine_state, "machine.state", FIELD(incarnation, COUNT),                   \
         "A machine's power state changed.", .text = "state")                                      \
    KIND(RUN_ACTION_STARTS, action_starts, "action.starts", FIELD(number, NUMBER),                 \
         "An item of the timeline fired.", .text = "action")                                       \
    KIND(RUN_ACTION_ENDS, action_ends, "action.ends",                                              \
         FIELD(number, NUMBER) FIELD(outcome, NUMBER) FIELD(cause, NUMBER),                        \
         "An action is over.", .text = "how")                                                      \
    KIND(RUN_FAULT_STARTS, fault_starts, "fault.starts",                                           \
         FIELD(kind, NUMBER) FIELD(value, NUMBER),                                                 \
         "A fault begins to act.", .text = "what")                                                 \
    KIND(RUN_FAULT_STOPS, fault_stops, "fault.stops", FIELD(kind, NUMBER),                         \
         "A fault acts no more.", .text = "what")                                                  \
    KIND(RUN_FAULT_HITS, fault_hits, "fault.hits", FIELD(frames, COUNT),                           \
         "The number of frames affected by a rate, delay or jitter fault.")                        \
    KIND(RUN_CLOCK, clock_changed, "clock.changed", FIELD(by, NS) FIELD(drift_ppb, NUMBER),        \
         "A fault stepped a machine's wall clock, or set its oscillator.")                         \
    KIND(RUN_PROCESSOR, processor_changed, "processor.changed", FIELD(permille, NUMBER),           \
         "A fault changed a machine's CPU speed.", .text = "what")                                 \
    KIND(RUN_LUN, lun_troubled, "lun.troubled", FIELD(command, COUNT),                             \
         "A fault changed an array's answer to this command to a LUN.", .text = "how")             \
    KIND(RUN_LUN_WRONG, lun_wrong, "lun.wrong", FIELD(fenced, FLAG),                               \
         "An array let a node write to a LUN that is reserved for others, let a write land "       \
         "late, or ended a command twice, or never.", .text = "what")                              \
    KIND(RUN_LUN_UNRESERVED, lun_unreserved, "lun.unreserved", /* no fields */,                    \
         "A command has ended a reservation that should have stayed, or a controller has "         \
         "forgotten it.", .text = "initiator")                                                     \
    KIND(RUN_LUN_KEY_ENDED, lun_key_ended, "lun.key-ended", FIELD(key, NUMBER),                    \
         "This key has left a shared LUN of a cluster, or its node has replaced it. 0: a "         \
         "controller lost power, so any key may be gone.")                                         \
    KIND(RUN_BACKUP_COMPARED, backup_compared, "backup.compared",                                  \
         FIELD(copied, BYTES) FIELD(equal, FLAG),                                                  \
         "The copy of a backup was compared with what the array held at its snapshot.",            \
         .text = "volume")                                                                         \
    KIND(RUN_LUN_WITNESSED, lun_witnessed, "lun.witnessed",                                        \
         FIELD(commands, COUNT) FIELD(aborted, COUNT) FIELD(writes, COUNT),                        \
         "Commands to a LUN that ended with a status, and without; and writes that were "          \
         "compared with its reservations.")                                                        \
    KIND(RUN_CONNECTION, connection_struck, "connection.struck", FIELD(count, COUNT),              \
         "A fault struck TCP connections at one end.", .text = "how")                              \
    KIND(RUN_LINK_TOTALS, link_totals, "link.totals",                                              \
         FIELD(frames, COUNT) FIELD(bytes, BYTES) FIELD(lost, COUNT) FIELD(queue_peak, BYTES)      \
         FIELD(busy, NS) FIELD(sound, FLAG) FIELD(busiest_second, BYTES),                          \
         "What one direction of a link carried in the whole run.")                                 \
    KIND(RUN_VM_TOTALS, vm_totals, "vm.totals",                                                    \
         FIELD(instance, NUMBER) FIELD(stores, COUNT) FIELD(lost, NS) FIELD(write_faults, COUNT)   \
         FIELD(splits, COUNT) FIELD(served, COUNT),                                                \
         "The totals of a VM instance so far.")                                                    \
    KIND(RUN_NODE_TOTALS, node_totals, "node.totals",                                              \
         FIELD(busy, NS) FIELD(ledger, COUNT) FIELD(streams, COUNT) FIELD(pages_held, COUNT)       \
         FIELD(migrations, COUNT),                                                                 \
         "What a node's software used, and holds at the end.")                                     \
    KIND(RUN_DISK_TOTALS, disk_totals, "disk.totals",                                              \
         FIELD(reads, COUNT) FIELD(writes, COUNT) FIELD(flushes, COUNT) FIELD(read, BYTES)         \
         FIELD(written, BYTES) FIELD(busy, NS) FIELD(deepest, COUNT) FIELD(failed, COUNT),         \
         "A disk's totals, busy time and peak queue depth.")                                       \
    KIND(RUN_VM_WORK, vm_work, "vm.work",                                                          \
         FIELD(instance, NUMBER) FIELD(work, NS) FIELD(served, NS) FIELD(stolen, NS)               \
         FIELD(loads, COUNT),                                                                      \
         "A guest's CPU time, steal time and memory reads so far.")                                \
    KIND(RUN_NODE_GUESTS, node_guests, "node.guests", FIELD(served, NS),                           \
         "Processor time that a node's cores gave to vCPUs.")                                      \
    KIND(RUN_LEAKS, run_leaks, "run.leaks",                                                        \
         FIELD(frames, COUNT) FIELD(literals, COUNT) FIELD(fibers, COUNT) FIELD(events, COUNT),    \
         "Resources left after shutdown; each count should be 0.")                                 \
    KIND(RUN_DRAIN_MOVES, drain_moves, "drain.moves",                                              \
         FIELD(drain, NUMBER) FIELD(node, NUMBER) FIELD(from, NUMBER),                             \
         "A drain chose the node that a VM moves to.", .text = "VM")                               \
    KIND(RUN_DRAIN_STAYS, drain_stays, "drain.stays", FIELD(drain, NUMBER) FIELD(memory, BYTES),   \
         "A VM that a drain or a shutdown cannot move anywhere.", .text = "why")                   \
    KIND(RUN_WATCHDOG, machine_watchdog, "machine.watchdog", /* no fields */,                      \
         "The lease of a node has ended, and its watchdog resets it.")                             \
    KIND(RUN_ENDS, run_ends, "run.ends", FIELD(events, COUNT),                                     \
         "The last record of a run.", .text = "why")                                               \
    KIND(RUN_PART_RUN, part_run, "part.run", FIELD(at_most, INSTANT) FIELD(scale, NUMBER),         \
         "The scenario and its time limit.", .text = "name", .detail = true)                       \
    KIND(RUN_PART_NETWORK, part_network, "part.network",                                           \
         FIELD(rate, BPS) FIELD(delay, NS) FIELD(mtu, BYTES),                                      \
         "Declares a network and the initial settings of its links.",                              \
         .text = "kind", .detail = true)                                                           \
    KIND(RUN_PART_NODE, part_node, "part.node",                                                    \
         FIELD(memory, BYTES) FIELD(cores, COUNT) FIELD(reserve, BYTES),                           \
         "There is this node. It keeps `reserve` of its memory for itself.",                       \
         .text = "cpu", .detail = true)                                                            \
    KIND(RUN_PART_CLIENT, part_client, "part.client", /* no fields */,                             \
         "There is this client.", .detail = true)                                                  \
    KIND(RUN_PART_ARRAY, part_array, "part.array", FIELD(controllers, COUNT),                      \
         "Declares a storage array.", .detail = true)                                              \
    KIND(RUN_PART_CONTROLLER, part_controller, "part.controller", FIELD(array, ORIGIN),            \
         "Declares a controller of an array.", .detail = true)                                     \
    KIND(RUN_PART_LINK, part_link, "part.link",                                                    \
         FIELD(network, ORIGIN) FIELD(machine, ORIGIN) FIELD(vm, ORIGIN) FIELD(rate, BPS)          \
         FIELD(delay, NS) FIELD(sends, FLAG),                                                      \
         "Declares one direction of a link.", .detail = true)                                      \
    KIND(RUN_PART_VM, part_vm, "part.vm",                                                          \
         FIELD(memory, BYTES) FIELD(vcpus, COUNT) FIELD(node, ORIGIN) FIELD(zero, PAGES)           \
         FIELD(compressible, PAGES) FIELD(zero_at, NUMBER),                                        \
         "Declares a VM and its first node. Its zero pages lie at the start (0), at the end "      \
         "(1), or scattered (2).", .text = "networks", .detail = true)                             \
    KIND(RUN_PART_DISK, part_disk, "part.disk", FIELD(machine, ORIGIN) FIELD(size, BYTES),         \
         "Declares a disk.", .text = "model", .detail = true)                                      \
    KIND(RUN_PART_WRITER, part_writer, "part.writer",                                              \
         FIELD(number, NUMBER) FIELD(compressible, FLAG) FIELD(computes, FLAG),                    \
         "Declares a writer of a VM's memory.", .text = "writer", .detail = true)                  \
    KIND(RUN_PART_TRAFFIC, part_traffic, "part.traffic", FIELD(from, ORIGIN) FIELD(to, ORIGIN),    \
         "Declares the two ends of a traffic action.", .detail = true)                             \
    /* What went on, at intervals (testbed/run/observers/run_samples.h). */                                  \
    KIND(RUN_SAMPLE_LINK, sample_link, "sample.link",                                              \
         FIELD(interval, NS) FIELD(migration, BYTES) FIELD(storage, BYTES) FIELD(cluster, BYTES)   \
         FIELD(clients, BYTES) FIELD(queue_peak, BYTES) FIELD(lost, COUNT) FIELD(http, BYTES),     \
         "Traffic by class, and the peak queue, in one direction of a link since the last "        \
         "sample.", .detail = true)                                                                \
    KIND(RUN_SAMPLE_VM, sample_vm, "sample.vm",                                                    \
         FIELD(instance, NUMBER) FIELD(interval, NS) FIELD(done, NS) FIELD(stores, COUNT),         \
         "A guest's progress and page writes since the last sample.", .detail = true)              \
    KIND(RUN_SAMPLE_NODE, sample_node, "sample.node",                                              \
         FIELD(interval, NS) FIELD(busy, NS) FIELD(memory_used, BYTES),                            \
         "How long a node's cores were busy since the last sample, all together, and how much "    \
         "of its memory is taken now.", .detail = true)                                            \
    KIND(RUN_SAMPLE_DISK, sample_disk, "sample.disk",                                              \
         FIELD(interval, NS) FIELD(reads, COUNT) FIELD(writes, COUNT) FIELD(read, BYTES)           \
         FIELD(written, BYTES) FIELD(busy, NS) FIELD(load, NS),                                    \
         "A disk's requests and busy time since the last sample. `load` is the time that they "    \
         "take at its full capacity.", .detail = true)                                             \
    /* What was made of it (testbed/run/observers/run_parts.h). */                                           \
    KIND(RUN_JUDGED_EXPECTATION, judged_expectation, "judged.expectation",                         \
         FIELD(verdict, NUMBER) FIELD(at, INSTANT) FIELD(since, INSTANT),                          \
         "An expectation held (0), failed (1) or could not be judged (2), decided at that "        \
         "instant. Unless since is 0, it has been false since then.",                              \
         .text = "expectation", .detail = true)                                                    \
    KIND(RUN_JUDGED_ACTUAL, judged_actual, "judged.actual", /* no fields */,                       \
         "The actual value for the preceding expectation.", .text = "actual", .detail = true)      \
    KIND(RUN_JUDGED_RUN, judged_run, "judged.run", /* no fields */,                                \
         "The verdict and the first sentence of the report.", .text = "headline", .detail = true)  \
    KIND(RUN_JUDGED_ORACLE, judged_oracle, "judged.oracle",                                        \
         FIELD(verdict, NUMBER) FIELD(at, INSTANT),                                                \
         "An oracle held (0), failed (1) or had nothing to check (2).",                            \
         .text = "oracle", .detail = true)                                                         \
    KIND(RUN_VOLUME_CHECKED, volume_checked, "volume.checked", FIELD(sound, FLAG),                 \
         "At the end of the run, a copy of a shared volume was replayed and its metadata and "     \
         "plain files checked.", .text = "what is wrong")                                          \
    KIND(RUN_SAMPLE_MOVE, sample_migration, "sample.migration",                                    \
         FIELD(request, NUMBER) FIELD(interval, NS) FIELD(migration, BYTES)                        \
         FIELD(storage, BYTES) FIELD(other, BYTES) FIELD(guests, NS),                              \
         "Traffic on a migration's link at one end, and the CPU time of the guests there, "        \
         "since the last sample.", .detail = true)                                                 \
    KIND(RUN_VOTE_BROKEN, cluster_vote_broken, "cluster.vote-broken",                              \
         FIELD(term, NUMBER) FIELD(new_term, NUMBER),                                              \
         "A node no longer has the term or the vote with which it has sent messages.")             \
    KIND(RUN_PART_LABEL, part_label, "part.label", /* no fields */,                                \
         "Gives the label that is shown for a part's name.", .text = "label", .detail = true)      \
    KIND(RUN_PART_SITE, part_site, "part.site", /* no fields */,                                   \
         "Declares a site.", .detail = true)                                                       \
    KIND(RUN_PART_AT_SITE, part_at_site, "part.at-site", FIELD(site, ORIGIN),                      \
         "A node, client, array or network is at a site.", .detail = true)                         \
    KIND(RUN_PART_LINE, part_line, "part.line",                                                    \
         FIELD(line, ORIGIN) FIELD(from, ORIGIN) FIELD(to, ORIGIN) FIELD(rate, BPS)                \
         FIELD(delay, NS),                                                                         \
         "Declares one direction of a line between two networks.", .detail = true)                 \
    KIND(RUN_PART_SWITCH, part_switch, "part.switch",                                              \
         FIELD(network, ORIGIN) FIELD(number, NUMBER),                                             \
         "Declares one of the switches of a network that has several.", .detail = true)            \
    KIND(RUN_PART_AT_SWITCH, part_at_switch, "part.at-switch",                                     \
         FIELD##_NAMED(its_switch, "switch", ORIGIN),                                              \
         "A direction of a link begins or ends at one of several switches.", .detail = true)       \
    KIND(RUN_PART_OFF, part_off, "part.off", /* no fields */,                                      \
         "The scenario has a VM switched off at the start.", .detail = true)                       \
    KIND(RUN_PART_PLACE, part_place, "part.place", /* no fields */,                                \
         "A VM has a disk at this place at the start.", .text = "place", .detail = true)           \
    KIND(RUN_LINK_CARRIED, link_carried, "link.carried",                                           \
         FIELD(migration, BYTES) FIELD(storage, BYTES) FIELD(cluster, BYTES) FIELD(http, BYTES)    \
         FIELD(other, BYTES),                                                                      \
         "At the end of the run: what one direction of a link or line has delivered, by its "      \
         "purpose.", .detail = true)                                                               \
    KIND(RUN_PART_REAL, part_real, "part.real", /* no fields */,                                   \
         "The machines were real processes, so the run does not repeat.", .detail = true)          \
    KIND(RUN_MIRROR_CHECKED, mirror_checked, "mirror.checked", FIELD(wrong, FLAG),                 \
         "The drives of a mirror were found to break one of its rules; or, at the end of the "     \
         "run, to have kept all.", .text = "what is wrong")                                        \
    KIND(RUN_CHECKUP, checkup_result, "checkup.result",                                            \
         FIELD(held, COUNT) FIELD(failed, FLAG) FIELD(excuses, NUMBER),                            \
         "A checkup has ended, and so many of its demands held. `excuses` has a bit for each "     \
         "reason for which it left one out.", .text = "what is wrong")                             \
    KIND(RUN_MIRROR_STATE, mirror_state, "mirror.state",                                           \
         FIELD(health, NUMBER) FIELD(copies, COUNT) FIELD(of, COUNT),                              \
         "The `health` of a mirror. Each slab has at least so many current `copies` in use.",      \
         .text = "volume")                                                                         \
    KIND(RUN_POOL_DRIVE, pool_drive, "pool.drive",                                                 \
         FIELD(state, NUMBER) FIELD(bytes, BYTES) FIELD(allocated, BYTES),                         \
         "The `pool-state` of a drive, its room for slabs, and what they take.", .text = "drive")  \
    KIND(RUN_BACKUP_STORED, backup_stored, "backup.stored",                                        \
         FIELD(copied, BYTES) FIELD(incremental, FLAG) FIELD(durable, FLAG) FIELD(written, BYTES), \
         "A backup has joined its chain. If it is incremental, so much was copied only because "   \
         "the run had `written` it. It is `durable` if its repository, if any, would keep "        \
         "all of it through a loss of power.", .text = "disk of the repository")                   \
    KIND(RUN_LUN_GUEST_RESERVES, lun_guest_reserves, "lun.guest-reserves",                         \
         FIELD(action, NUMBER) FIELD(key, NUMBER) FIELD(action_key, NUMBER),                       \
         "A guest's PERSISTENT RESERVE OUT took effect.", .text = "VM")                            \
    KIND(RUN_LUN_GUEST_REFUSED, lun_guest_refused, "lun.guest-refused", /* no fields */,           \
         "A guest had its first reservation conflict since it last wrote.", .text = "VM")          \
    KIND(RUN_LUN_GUEST_TOTALS, lun_guest_totals, "lun.guest-totals",                               \
         FIELD(paths, COUNT) FIELD(reads, COUNT) FIELD(writes, COUNT) FIELD(conflicts, COUNT)      \
         FIELD(longest_gap, NS) FIELD(write_gap, NS),                                              \
         "The totals of a guest that a LUN is presented to.", .text = "VM")                        \
    KIND(RUN_FAULT_WORDS, fault_in_words, "fault.words", FIELD(lasts, FLAG),                       \
         "A piece of the words for the fault that begins next. If it `lasts`, it acts until it "   \
         "is ended.", .text = "piece", .detail = true)                                             \
    KIND(RUN_FAULT_MET, fault_met, "fault.met", FIELD(count, COUNT),                               \
         "A fault has met so many machines, services, calls or requests that no other record "     \
         "counts.", .detail = true)                                                                \
    KIND(RUN_PART_USED, part_used, "part.used", FIELD(memory, BYTES),                              \
         "This VM takes only so much memory, because its node overcommits.", .detail = true)       \
    KIND(RUN_JUDGED_CAVEAT, judged_caveat, "judged.caveat", /* no fields */,                       \
         "A caveat that the scenario does not accept. The gravest comes first.",                   \
         .text = "clause", .detail = true)                                                         \
    KIND(RUN_RECOVERY_VM, recovery_vm, "recovery.vm",                                              \
         FIELD(vm, NUMBER) FIELD(outcome, NUMBER) FIELD(step, NUMBER) FIELD(node, NUMBER)          \
         FIELD(down, NS) FIELD(up, NS),                                                            \
         "A VM of a recovery plan has this outcome so far. It stopped `down` ago, or -1, and has " \
         "run for `up`.",                                                                          \
         .text = "why it failed")
/* clang-format on */

enum run_record { RECORD_CONSTANTS(RUN_RECORD_LIST) RUN_RECORDS };
RECORD_STRUCTS(RUN_RECORD_LIST)
extern const struct record_kind run_record_kinds[RUN_RECORDS];

/* Texts of RUN_PART_NETWORK. */
#define NETWORK_IS_CABLE  "cable"
#define NETWORK_IS_SWITCH "switch"
/* The text of RUN_ACTION_STARTS while machines lose power in order. */
#define ACTION_SHUT_DOWN "shut-down"

#endif

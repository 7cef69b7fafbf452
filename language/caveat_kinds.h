/* language/caveat_kinds.h - the kinds of caveats, with the words by which a scenario accepts them.
 *
 * Within each class, the gravest kind comes first. Files store only the words, so a new row may go
 * anywhere. Include this header from source files only, because each new row compiles its readers
 * again. */
#ifndef ORRERY_LANGUAGE_CAVEAT_KINDS_H
#define ORRERY_LANGUAGE_CAVEAT_KINDS_H

#include <stdio.h>

/* What an open caveat does to the verdict. The gravest class comes first. */
enum caveat_class {
    CAVEAT_HARM,   /* Something is lost or wrong that waiting does not mend: FAIL. */
    CAVEAT_GAP,    /* A step did not happen, or the answer depends on an unknown: UNKNOWN. */
    CAVEAT_REMARK, /* The verdict is true, and the reader should know more. */
    CAVEAT_CLASSES
};

/* Each row has the constant, the class, the word, what the subject is, and the sentence of the manual. */
/* clang-format off */
#define CAVEAT_KINDS_LIST(ROW) \
    /* A saved finding that no longer repeats. */ \
    ROW(CAVEAT_CHANGED_SOFTWARE, REMARK, "changed-software", "none", "The scenario is a finding, and its images, Orrery or the file have changed. One run does not show that the bug is fixed.") \
    /* Harm that no expectation covers. */ \
    ROW(CAVEAT_DATA_LOSS, HARM, "data-loss", "a VM", "The VM lost data, and no expectation limits that.") \
    ROW(CAVEAT_SPLIT_BRAIN, HARM, "split-brain", "a VM", "It ran at two sites at once after a failover to its replica, and no expectation limits `replica.split-for`.") \
    ROW(CAVEAT_STILL_DOWN, HARM, "still-down", "a VM, a volume or a resource", "It should be in service and is not, waiting would not mend that, and no expectation says so.") \
    ROW(CAVEAT_LOST_STORAGE, HARM, "lost-storage", "a VM", "Its storage was out of service at the end, or a failover left one of its disks behind.") \
    ROW(CAVEAT_REPLICA_LOSS, REMARK, "replica-loss", "a VM", "An unplanned failover lost its writes of no more than one interval of its replica, and no expectation limits that.") \
    ROW(CAVEAT_FAILED_ORDER, GAP, "failed-order", "an order", "It failed, was refused or did not end, no fault explains that, and no expectation says so.") \
    ROW(CAVEAT_FAILED_COMMAND, GAP, "failed-command", "an `exec`", "It failed or did not end, no fault of its VM explains that, and no expectation says so.") \
    ROW(CAVEAT_DISTURBED_ORDER, REMARK, "disturbed-order", "an order or an `exec`", "A fault or a `cancel` of the scenario kept it from succeeding, and no expectation says so. In a search, it succeeded in no plan.") \
    ROW(CAVEAT_OUTAGE, REMARK, "outage", "a VM", "It restarted, stood still or lacked a service for a second or more, or it is off and nothing has to start it. No expectation limits that.") \
    ROW(CAVEAT_DISK_ERRORS, REMARK, "disk-errors", "a VM", "Requests to its disks failed, and no expectation limits that.") \
    ROW(CAVEAT_DISK_STALL, REMARK, "disk-stall", "a VM", "It waited for a disk for a second or more, and no expectation limits that.") \
    ROW(CAVEAT_OFFLINE_STORAGE, REMARK, "offline-storage", "a VM", "Its storage was out of service for a second or more while it ran, no request stalled or failed, and no expectation says so.") \
    ROW(CAVEAT_STARVED, REMARK, "starved", "a VM", "It lost most of its time for a while, and a second or more, to paging, post-copy, a throttle or a busy host, and no expectation limits that.") \
    ROW(CAVEAT_UNREACHABLE, REMARK, "unreachable", "a VM", "It ran without its network for a second or more, and no expectation limits what clients noticed.") \
    ROW(CAVEAT_UNANSWERED_TRAFFIC, REMARK, "unanswered-traffic", "an item of traffic", "It got no answer at all, or none for a second or more from a running machine, and no expectation says so.") \
    ROW(CAVEAT_QUORUM_LOSS, REMARK, "quorum-loss", "a cluster", "It had no quorum for a second or more, and no expectation limits that.") \
    ROW(CAVEAT_UNPROTECTED, REMARK, "unprotected", "a VM, a volume, a drive or a resource", "A replica or a mirror was not healthy at the end and no expectation says so, or a replica or backup lacks a disk. The replica that a guest reports was overdue at the end, or is no longer checked.") \
    /* Expectations that hold in a weaker sense than they seem to. */ \
    ROW(CAVEAT_TIME_OF_FAILURE, GAP, "time-of-failure", "an order", "A limit on the order's time held, but it measured how soon the order failed.") \
    ROW(CAVEAT_REVERTED_DISKS, REMARK, "reverted-disks", "a VM", "A limit on `ledger.missing` held, but does not count what a restore, an import or a snapshot discarded.") \
    ROW(CAVEAT_UNSTARTED_VM, GAP, "unstarted-vm", "a VM", "A limit names the VM, but it never ran.") \
    ROW(CAVEAT_UNTESTED_LIMIT, REMARK, "untested-limit", "a part, an item, or the number of an expectation", "A limit on it held, but what the limit measures had no chance to happen. Or a fault has waived the expectation.") \
    ROW(CAVEAT_MISSING_INPUT, GAP, "missing-input", "a part and a key, as in `db/boot-time`", "An expectation held, but may break with a `boot-time`, `used`, `version`, `ready`, working set or time of day that the scenario leaves out.") \
    ROW(CAVEAT_OPTIMISTIC_LIMIT, REMARK, "optimistic-limit", "a VM or an item", "A limit on it held, but would break at another moment in the cycle of a replica.") \
    ROW(CAVEAT_PENDING_MERGE, REMARK, "pending-merge", "a VM", "The files of a deleted snapshot were not merged at the end, and no expectation says so.") \
    ROW(CAVEAT_UNDONE_MOVE, REMARK, "undone-move", "a VM", "Its cluster moved it back after an ordered migration, and no expectation is about its node.") \
    /* What an import guessed or left out. */ \
    ROW(CAVEAT_LEFT_OUT, REMARK, "left-out", "an entry of `assumptions`", "The scenario leaves out something of the real system that bears on the run.") \
    /* Harm that the model does not play out. */ \
    ROW(CAVEAT_OVERFILLED, GAP, "overfilled", "a node", "Its guests used more memory than it has, so a real one would swap or kill a guest.") \
    /* A run that ended early. */ \
    ROW(CAVEAT_CUT_SHORT, GAP, "cut-short", "none", "The `at-most` of `end` stopped the run, and no expectation says that it would.") \
    ROW(CAVEAT_EARLY_END, GAP, "early-end", "a VM or a volume, or none", "The run ended while it was on its way back, before a reaction that breaks an expectation or stops a VM, before a busier phase of a guest, or while the node of a VM was isolated.") \
    ROW(CAVEAT_UNSTARTED_ORDER, GAP, "unstarted-order", "an order or an `exec`", "It never started, and is no reaction to a harm.") \
    /* Faults that tested nothing. */ \
    ROW(CAVEAT_UNSTARTED_FAULT, GAP, "unstarted-fault", "a fault", "The fault never started, or fewer `times` than the file says.") \
    ROW(CAVEAT_IDLE_FAULT, REMARK, "idle-fault", "a fault", "The fault affected no frame, request, call, process or running machine.") \
    ROW(CAVEAT_UNEXPOSED, REMARK, "unexposed", "a fault or an order", "A fault, or without faults each order, missed what the expectations are about.") \
    /* Workloads, and what Orrery did for a guest. */ \
    ROW(CAVEAT_WRONG_ANSWERS, HARM, "wrong-answers", "a workload and a property, as in `w/lost`", "The servers gave wrong answers of a kind that no expectation is about.") \
    ROW(CAVEAT_EXCUSED_CRASH, REMARK, "excused-crash", "a service and its error, as in `postgres/could not fsync*`", "The service aborted after a fault of its disk, or it panicked. It may have meant to, so the oracle `services` has allowed that.") \
    ROW(CAVEAT_EXCUSED_LOSS, REMARK, "excused-loss", "a workload", "Values are gone that an operation without an answer may have taken.") \
    ROW(CAVEAT_EMPTY_ANSWER, REMARK, "empty-answer", "a workload", "After a fault, a read got an empty answer, which was taken for a closed connection.") \
    ROW(CAVEAT_UNREAD_MEMBER, REMARK, "unread-member", "a VM", "The server answered no read, or none of the checkup, so its data was not checked.") \
    ROW(CAVEAT_UNREAD_DAMAGE, REMARK, "unread-damage", "a VM", "A fault failed its writes or damaged its files, and the server was not restarted before the last read. After a failed sync or a fault of the disk, the VM has to reboot.") \
    ROW(CAVEAT_UNCHECKED_GUEST, REMARK, "unchecked-guest", "a resource", "It has a `domain` and `survives`, but neither a workload nor a `healthy` has shown that the guest inside QEMU still works.") \
    ROW(CAVEAT_UNCOMPARED_PAGES, REMARK, "uncompared-pages", "a resource", "A reported migration of it between hosts with `kvm` succeeded, but the oracle `memory` compared less than half of its pages.") \
    ROW(CAVEAT_UNREACHED_CHECK, REMARK, "unreached-check", "a workload", "A container was still running, and had not reached an `always` that it declares.") \
    ROW(CAVEAT_DISABLED_UNIT, REMARK, "disabled-unit", "a unit", "Orrery started the unit after a reboot, although it is not enabled.") \
    ROW(CAVEAT_REVIVED_UNIT, REMARK, "revived-unit", "a unit", "The unit started again before systemd had scheduled that, or beyond the default start limit.") \
    ROW(CAVEAT_EMPTY_UNIT, GAP, "empty-unit", "a unit", "A fault was to kill or pause the unit, which has no process.") \
    ROW(CAVEAT_EARLY_NETWORK, REMARK, "early-network", "a unit", "The unit needs the network, and does not wait for `network-online.target`. A real host may start it without an address.") \
    ROW(CAVEAT_DROPPED_FRAMES, REMARK, "dropped-frames", "a protocol", "A guest sent frames that the switches or routers do not carry.") \
    ROW(CAVEAT_MISSING_MODULE, REMARK, "missing-module", "a kernel module", "A guest asked for the module in the run or in its preparation, and could not load it.") \
    ROW(CAVEAT_UNREAD_KERNEL, REMARK, "unread-kernel", "an option, a function or a version of Linux", "Orrery cannot read all of a guest's kernel, which is your own or runs under Xen. Faults and triggers that need its calls, threads or unsynced files may do nothing.") \
    ROW(CAVEAT_OVERLAY_ROOT, REMARK, "overlay-root", "a use", "A guest tried to put container `layers`, a `swap` file or an NFS `export` on its overlay, where Linux refuses them.") \
    ROW(CAVEAT_CRASHED_DOMAIN, HARM, "crashed-domain", "a resource", "The guest of a QEMU panicked or reset itself, or the QEMU crashed while it ran, and its resource has no `survives`.") \
    ROW(CAVEAT_SKIPPED_CHECKUP, REMARK, "skipped-checkup", "a workload, or a VM with `healthy`", "Nothing has checked that the servers work again.") \
    ROW(CAVEAT_PARTIAL_CHECKUP, REMARK, "partial-checkup", "a workload, or none", "The checkup has left something out, or no plan of a search had a full checkup.") \
    /* What a search did not try. */ \
    ROW(CAVEAT_EDITED_SCENARIO, REMARK, "edited-scenario", "none", "Merged results count plans of another version of the scenario.") \
    ROW(CAVEAT_WITHOUT_EXPECTATIONS, REMARK, "without-expectations", "none", "The scenario has expectations, but plans ran with `--oracles-only`, or all had stress settings.") \
    ROW(CAVEAT_NEEDS_RESTART, REMARK, "needs-restart", "a workload or a VM", "After a fault of a disk had ended, changes, the checkup or `healthy` failed until the plan restarted the server.") \
    ROW(CAVEAT_UNJUDGED_PLANS, REMARK, "unjudged-plans", "none", "Some plans of the search have no verdict.") \
    ROW(CAVEAT_SKIPPED_CHECK, REMARK, "skipped-check", "a check", "`orrery validate` left out all or part of a check that applies.") \
    ROW(CAVEAT_OTHER_CELLS, REMARK, "other-cells", "none", "`orrery validate` tested one of several cells, or a run one value of `ranges` or one point of its sweep.") \
    ROW(CAVEAT_UNTRIED_FAULTS, REMARK, "untried-faults", "a family of faults", "The search tried no fault of this family, although the world allows it.") \
    /* The model. */ \
    ROW(CAVEAT_DOUBTFUL_ESTIMATE, GAP, "doubtful-estimate", "none", "In a run with a number for `scale`, an expectation held by a figure that is not trusted, or that is too close to its limit.") \
    ROW(CAVEAT_GUESS, REMARK, "guess", "an entry of `assumptions`", "The scenario guesses something that bears on the run, and nobody has corrected or confirmed it.") \
    ROW(CAVEAT_DIFFERENCE, REMARK, "difference", "a known difference", "The run met a known difference from the real product, which could break one of its expectations.") \
    /* The list ends here. */
/* clang-format on */

#define CAVEAT_CONSTANT(constant, class, word, subject, meaning) constant,
enum caveat_kind { CAVEAT_KINDS_LIST(CAVEAT_CONSTANT) CAVEAT_KINDS };
#undef CAVEAT_CONSTANT

struct caveat_row {
    enum caveat_class class;
    const char *word, *subject, *meaning;
};

extern const struct caveat_row caveat_rows[CAVEAT_KINDS];
/* "harm", "gap" and "remark". */
extern const char *const caveat_class_words[CAVEAT_CLASSES];

/* Returns the kind of a name such as "unstarted-fault" or "unstarted-fault/cut", or CAVEAT_KINDS if
 * it has none. */
enum caveat_kind caveat_kind_of(const char *name);
/* Prints the table, as the content of docs/reference/caveats.md. */
void caveat_kinds_print(FILE *out);

#endif

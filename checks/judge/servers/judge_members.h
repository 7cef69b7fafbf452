/* checks/judge/servers/judge_members.h - how many servers of a workload have to answer after the faults.
 *
 * A primary and a standby may change places, so the demand is a number of servers, and not their
 * names. It is the size of the largest of these sets:
 *
 *  M1. The servers that answered before the first fault or order.
 *  M2. The servers that answered, and never failed to, before the first order or fault that does more
 *      than to disturb the client or to delay threads.
 *  M3. The servers that answered at the same time. A server answers from one success to its next,
 *      unless a failure or a fault that may interrupt it lies between them. Of a server that is now
 *      silent, only the answers before its last fault count, and none if commands may have added and
 *      removed it.
 *  M4. The workload's `members`.
 *
 * Only those kinds of operations count with which the checkup can ask the server again. */
#ifndef ORRERY_CHECKS_JUDGE_MEMBERS_H
#define ORRERY_CHECKS_JUDGE_MEMBERS_H

#include "checks/judge/judge.h"
#include "language/vms/scenario_images.h"

enum member_evidence { MEMBER_READS = 1, MEMBER_CHANGES = 2 };

/* Returns the command with which the checkup reads, or NULL if only the user's client does. */
const char *judge_members_read_command(const struct scenario_workload *as);
/* Returns whether a command of the workload goes to the server that it is meant for. */
bool judge_members_names_server(const struct scenario_workload *as, const char *command);
/* Returns the kinds of operations that count for this VM, as a set of enum member_evidence. */
uint32_t judge_members_evidence(const struct scenario_workload *as, uint32_t vm);

/* Returns whether the VM has answered since the faults. */
typedef bool judge_members_answers(const void *context, uint32_t vm);
/* Returns a silent server of a set that is larger than the number of servers that answer, or
 * SIM_NONE. `item` is a workload. */
uint32_t judge_members_missing(const struct judge *judge, uint32_t item,
                               judge_members_answers *answers, const void *context);
/* Returns whether the VM's last read or its last change since the faults has succeeded. A search
 * takes its `members` from this. */
bool judge_members_answered_last(const struct judge *judge, uint32_t item, uint32_t vm);

#endif

/* tools/export/old_results.c - what the sentences of earlier releases meant. */
#include "tools/export/old_results.h"

#include "records/results.h"
#include "records/run_records.h"
#include "sim/basics.h"

#include <string.h>

/* Maps phrases to causes. The first row with a phrase that occurs in the sentence applies. Each
 * phrase has several words, so that no name can match it. */
static const struct {
    uint32_t cause;
    const char *phrases[9];
} causes[] = {
    {CAUSE_STORAGE_OFFLINE,
     {"of it cannot be read", "not hold the VM's storage", "has no coordinator",
      "volume is offline", "a disk is out of reach"}},
    {CAUSE_NODE_LOST,
     {"lost power", "the cluster lost a node", "and gave the VM to", "source rebooted"}},
    {CAUSE_DEPENDENCY,
     {"same LUN could not", "same LUN has started", "starts only after", "a VM that stays"}},
    {CAUSE_INCOMPATIBLE,
     {"than the VM was booted on", "does not fit disk", "IDE disk grows", "none of the networks"}},
    {CAUSE_NO_MEMORY, {"not enough memory", "no memory", "keep the VM's memory"}},
    {CAUSE_NO_SPACE, {"is full", "enough free space"}},
    {CAUSE_NO_QUORUM,
     {"no quorum", "lost quorum", "lost its quorum", "has quorum", "did not confirm",
      "yet to join"}},
    {CAUSE_NO_REDUNDANCY, {"is degraded", "other current copy", "the last vote"}},
    {CAUSE_NO_TARGET, {"no node can take it", "end its drain"}},
    {CAUSE_TIME_LIMIT, {"time limit passed"}},
    {CAUSE_TIMEOUT, {"deadline passed", "the target did not answer in time"}},
    {CAUSE_STORAGE_TIMEOUT, {"did not answer in time"}},
    {CAUSE_CONNECTION_LOST, {"connection was reset", "refused the connection"}},
    {CAUSE_IO_ERROR, {"medium failed", "no access to the journal"}},
    {CAUSE_DAMAGED, {"is damaged", "are damaged", "missing or damaged"}},
    {CAUSE_INCOMPLETE, {"lacks the writes", "disks incomplete", "not all its files"}},
    {CAUSE_INTERRUPTED, {"was interrupted", "is not settled", "task was cancelled"}},
    {CAUSE_CANCELLED, {"it was cancelled"}},
    {CAUSE_SWITCHED_OFF, {"was switched off", "was turned off"}},
    {CAUSE_GUEST, {"the guest did not", "the guest could not", "guest has no agent"}},
    {CAUSE_IN_USE, {"one owner at a time", "has the file open", "had another owner"}},
    {CAUSE_OVERTAKEN,
     {"order for its power", "replaced it", "cluster gave it to", "given to another node",
      "moved to another node", "is starting or stopping"}},
    {CAUSE_VM_LOST,
     {"no longer owns", "give up the VM's", "lost the VM", "was stopped during",
      "failed over meanwhile"}},
    {CAUSE_BUSY,
     {"is being ", "is under way", "is migrating", "is shutting down", "is handing the VM"}},
    {CAUSE_STALLED,
     {"nothing moved on", "did not boot", "did not get to", "begin it in time",
      "could not take over", "discarded it"}},
    {CAUSE_NOT_FOUND, {"no such ", "has no snapshot", "no node has the VM"}},
    {CAUSE_UNREACHABLE, {"does not answer"}},
    {CAUSE_WRONG_STATE,
     {"the VM is ", "is already ", "primary already", "is not attached", "has not been failed over",
      "resynchronised first", "holds a replica", "has been given"}},
    {CAUSE_NODE_DOWN, {"is off", "hung, and", "no node can take the order", "did not rejoin"}},
};

/* Maps the words before a sentence's colon to an outcome. Any other words mean a failure. */
static const struct {
    enum order_outcome outcome;
    const char *leads[9];
} outcomes[] = {
    {OUTCOME_SUCCEEDED,
     {"succeeded", "done", "completed", "empty", "all are back", "asked", "over", "stopped"}},
    {OUTCOME_REFUSED, {"refused", "refused by the target", "too late"}},
    {OUTCOME_IN_DOUBT, {"failed in doubt"}},
    {OUTCOME_CANCELLED, {"cancelled"}},
};

/* Returns the outcome that the text before the first colon stands for. An unknown sentence gives
 * OUTCOME_FAILED, or OUTCOME_IN_DOUBT if it contains "may still be open". */
static enum order_outcome outcome_of(const char *sentence)
{
    size_t length = strcspn(sentence, ":");
    for (size_t i = 0; i < ARRAY_LENGTH(outcomes); i++) {
        for (const char *const *lead = outcomes[i].leads; *lead != NULL; lead++) {
            if (strlen(*lead) == length && strncmp(*lead, sentence, length) == 0) {
                return outcomes[i].outcome;
            }
        }
    }
    return strstr(sentence, "may still be open") != NULL ? OUTCOME_IN_DOUBT : OUTCOME_FAILED;
}

static uint32_t cause_of(const char *sentence)
{
    for (size_t i = 0; i < ARRAY_LENGTH(causes); i++) {
        for (const char *const *phrase = causes[i].phrases; *phrase != NULL; phrase++) {
            if (strstr(sentence, *phrase) != NULL) {
                return causes[i].cause;
            }
        }
    }
    return CAUSE_UNSPECIFIED;
}

const struct record_kind *old_results_kind(const struct recording *recording, uint32_t kind)
{
    const struct record_kind *stored = recording_kind(recording, kind);
    const struct record_kind *present = &run_record_kinds[RUN_ACTION_ENDS];
    return stored->fields[1].unit == RECORD_END && strcmp(stored->name, present->name) == 0
               ? present
               : stored;
}

void old_results_complete(const struct recording *recording, struct record *record)
{
    if (old_results_kind(recording, record->kind) == recording_kind(recording, record->kind)) {
        return;
    }
    const struct action_ends_fields *said = record_fields(record);
    enum order_outcome outcome = outcome_of(record->text);
    const struct result result = result_with(
        outcome, outcome == OUTCOME_CANCELLED ? CAUSE_CANCELLED : cause_of(record->text),
        record->text);
    const struct action_ends_fields all = {
        .number = said->number, .outcome = result.outcome, .cause = result.cause};
    memcpy(record->values, &all, sizeof all);
}

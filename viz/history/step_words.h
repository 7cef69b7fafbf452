/* viz/history/step_words.h - how much each kind of record matters to a story, and its sentence.
 *
 * The rules are in records/words. A kind without a row there is an ordinary step, whose sentence
 * is built from the meaning stored in the recording. */
#ifndef ORRERY_VIZ_HISTORY_STEP_WORDS_H
#define ORRERY_VIZ_HISTORY_STEP_WORDS_H

#include "records/words/record_words.h"
#include "viz/history/event_words.h"
#include "viz/history/history.h"

/* Returns the first rule for a kind of record. The result is never NULL. */
const struct step_rule *step_rule_of_kind(const struct record_kind *kind);
/* Returns the first rule, starting at `first`, whose condition fits the record. The result is
 * never NULL. */
const struct step_rule *step_rule_of_record(const struct step_rule *first,
                                            const struct record_kind *kind,
                                            const struct record *record);

/* Returns `origin` if it is a VM, or the origin of the VM that the action `origin` moves or
 * probes. Returns SIM_NONE otherwise. */
uint32_t step_vm_of(const struct history *history, uint32_t origin);
/* Returns the origin of the VM that a record concerns, or SIM_NONE. A record names its VM by its
 * origin, by a field `vm`, or by the number of a migration. */
uint32_t step_vm_of_record(const struct history *history, const struct record *record);

/* Writes a record's sentence, without its full stop, to `out`. `listed` is the record's text in
 * the list of events. `vm` names the VM that the record concerns, or is NULL. */
void step_sentence(const struct recording *recording, const struct record *record,
                   const struct step_rule *rule, const char *listed, const char *vm,
                   char out[EVENT_WORDS_BYTES]);

#endif

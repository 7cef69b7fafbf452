/* checks/verdict/caveat.h - what a run has shown beside its expectations, called *caveats*.
 *
 * For example, all expectations hold, but a VM never returned, or a fault never started. The code that
 * notices this, the caveat's *source*, calls caveat_add. The code that completes the list of results
 * calls caveats_weigh. Outputs read the caveats from the list, and need not know the sources.
 *
 *  C1. A caveat is a result of the kind VERDICT_CAVEAT, and is never evidence. Its name is
 *      "WORD/SUBJECT", or "WORD" if it concerns the whole. A list has each name once.
 *  C2. Its reason is a clause that names the subject, and can stand alone or after "although".
 *  C3. It is open unless the scenario accepts it (known). An entry of `accept` is a word, which accepts
 *      the whole kind, or a glob for names.
 *  C4. Its class decides what it does to the verdict. Harm is required and has failed, and a gap is
 *      required and not judged. A remark is required only under `strict`. run_caveats.h says in which
 *      runs a harm or a gap counts as a mere remark.
 *  C5. A source adds only what the run has met, and what bears on its verdict.
 *  C6. A harm or a gap has one subject, so that `accept` and a baseline allow no other with it.
 *  C7. A list that was stored or copied keeps the states of its caveats, and so its verdict.
 *
 * JSON lists all caveats, also the accepted ones, and the report the three gravest. `orrery
 * test` writes them as comments in TAP, and into `system-out` in JUnit. CSV omits them. A search
 * reports those of its run without faults, the limits that its plans found optimistic or short of an
 * input, each expectation that all plans waived, and what it did not try. */
#ifndef ORRERY_CHECKS_CAVEAT_H
#define ORRERY_CHECKS_CAVEAT_H

#include "checks/verdict/verdict.h"
#include "language/caveat_kinds.h"

struct scenario;

/* Appends an open caveat, or counts it in `seen` if the list has its name. `subject` may be "". */
void caveat_add(struct verdict_list *list, enum caveat_kind kind, const char *subject,
                const char *clause);
/* Returns whether the scenario would accept such a caveat. */
bool caveat_is_accepted(const struct scenario *scenario, enum caveat_kind kind,
                        const char *subject);
/* Applies the scenario's `accept` and `strict` to the caveats of the list (C3, C4). `is_strict`
 * stands for the option --strict. `scenario` may be NULL. */
void caveats_weigh(struct verdict_list *list, const struct scenario *scenario, bool is_strict);

/* Gives a caveat the state that a class calls for (C4). It stays accepted if it is. */
void caveat_enforce(struct verdict_result *caveat, enum caveat_class class);
/* Returns the class with which a caveat counts in its list. */
enum caveat_class caveat_class_of(const struct verdict_result *caveat);
/* Returns the word for a failure of this kind of result, which is "harm" for a caveat. */
const char *caveat_failure_word(enum verdict_kind kind);

/* Returns whether the result is a caveat that is not accepted. */
bool caveat_is_open(const struct verdict_result *result);
/* Returns the subject of a caveat, borrowed from its name. */
const char *caveat_subject(const struct verdict_result *caveat);
/* Returns whether a report must avoid saying that this part was unharmed. That is so if a caveat,
 * accepted or not, is about the part, or says that the run lacked a part of the world or of the
 * timeline. */
bool caveats_concern(const struct verdict_list *list, const char *part);
/* Returns whether a caveat decides the verdict. */
bool caveats_decide(const struct verdict_list *list);
/* Returns whether a harm or a gap decides the verdict, which then needs no `strict`. */
bool caveats_object(const struct verdict_list *list);
/* Returns the open caveat after `previous`, or NULL. With NULL it returns the gravest. */
const struct verdict_result *caveats_next(const struct verdict_list *list,
                                          const struct verdict_result *previous);
/* Appends the clauses of the `most` gravest open caveats, and the number of the others. The harms and
 * gaps of one kind count as one. Returns how many are open. */
uint32_t caveats_describe(struct report_text *text, const struct verdict_list *list, uint32_t most);

#endif

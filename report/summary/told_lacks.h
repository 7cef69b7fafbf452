/* report/summary/told_lacks.h - compares the sentences of a report with the record of service.
 *
 * The record decides who was hurt, and the sections only supply the words. For example, if db was
 * paused for 50 s and waited for its disk meanwhile, the record has one harm. The sentence about
 * the pause tells that harm, and the sentence about the wait is an echo.
 *
 *  L1. Each harm of the record has a sentence. If no section has written one, the record's own
 *      words are used. The longest interval of a subject and reason stands for the shorter ones.
 *  L2. That sentence is marked as news, and as a caveat if no expectation covers the harm.
 *  L3. A sentence about a wait or a pause is an echo if the record needs it for no harm, and the VM
 *      was down for at least as long. Only --verbose and JSON have echoes. */
#ifndef ORRERY_REPORT_TOLD_LACKS_H
#define ORRERY_REPORT_TOLD_LACKS_H

#include "report/summary/teller.h"

/* Adds and marks sentences. All sections and items must have added theirs. */
void told_lacks_complete(const struct teller *teller);

#endif

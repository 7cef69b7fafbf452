/* checks/verdict/caveats/lack_caveats.h - words the lacks of the record of service, as in "db could
 * not be reached for 8 s".
 *
 * A VM is `starved` if it is denied more than half of the processor time that it wants, and a
 * second in all. A model guest is judged for each period of overload. Of real software only the
 * average from one boot to the next is known, so a short overload can go unnoticed. */
#ifndef ORRERY_CHECKS_LACK_CAVEATS_H
#define ORRERY_CHECKS_LACK_CAVEATS_H

#include "checks/verdict/caveats/uncovered.h"

/* Adds the caveats for the lacks of the record of service that nothing covers. */
void lack_caveats_add(struct verdict_list *list, const struct uncovered *uncovered);
/* Adds only those of the class of harm. */
void lack_caveats_add_harms(struct verdict_list *list, const struct uncovered *uncovered);
/* Appends the clause that such a caveat would have for this one lack. */
void lack_caveats_describe(struct report_text *clause, const struct scenario *scenario,
                           const struct lack_interval *lack);

#endif

/* report/text_tables.h - prints the sections of the text report.
 *
 * Without --verbose a table has at most SECTION_ROWS rows. A section that does not concern the run
 * is left out if VMs moved, were down or had no disk. */
#ifndef ORRERY_REPORT_TEXT_TABLES_H
#define ORRERY_REPORT_TEXT_TABLES_H

#include "report/sections.h"

/* Prints the sections that stand before the migrations, or those after them. */
void text_tables_print(FILE *out, const struct run_result *result, bool leading);
/* Appends the titles of the sections that were left out to a list, such as ", disks, replicas".
 * Ends the list with "..." before it would exceed `bytes_max`. */
void text_tables_add_omitted(struct report_text *list, const struct run_result *result,
                             size_t bytes_max);

#endif

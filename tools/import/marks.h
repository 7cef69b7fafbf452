/* tools/import/marks.h - what an imported scenario marks as a guess or as left out, as a summary
 * for the terminal.
 *
 * The summary is made from the scenario's comments, so that the two cannot differ. */
#ifndef ORRERY_TOOLS_MARKS_H
#define ORRERY_TOOLS_MARKS_H

/* Prints a warning for each different mark, with the parts that have it. */
void marks_warn(const char *scenario);

#endif

/* search/fuzz/fuzz_profile.h - shows which programs and files in the guests made a search slow, such as
 * a health check that starts Python every second.
 *
 * Nearly all CPU time of a search among servers goes into the guests' instructions. So a program's
 * share of the simulated work stands for its share of the CPU time, and is the same on every machine. */
#ifndef ORRERY_SEARCH_FUZZ_PROFILE_H
#define ORRERY_SEARCH_FUZZ_PROFILE_H

#include "search/fuzz/fuzz.h"

/* Adds the profile of a plan to that of the subject, if the plan has one. */
void fuzz_profile_note_plan(struct fuzz_subject *subject, const struct trial *trial);
/* Prints the busiest programs and files, and the connections of the clients. */
void fuzz_profile_print(const struct fuzz_subject *subject, FILE *out);

#endif

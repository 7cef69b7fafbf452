/* search/fuzz/fuzz_profile.h - says in which programs and files the guests of a search have worked.
 *
 * Nearly all CPU time of a search among servers goes into its guests' instructions. So the shares of
 * their simulated work stand for shares of that time, and are the same on each machine. */
#ifndef ORRERY_SEARCH_FUZZ_PROFILE_H
#define ORRERY_SEARCH_FUZZ_PROFILE_H

#include "search/fuzz/fuzz.h"

/* Adds the profile of a plan to that of the subject, if the plan has one. */
void fuzz_profile_note_plan(struct fuzz_subject *subject, const struct trial *trial);
/* Prints the busiest programs and files, and the connections of the clients. */
void fuzz_profile_print(const struct fuzz_subject *subject, FILE *out);

#endif

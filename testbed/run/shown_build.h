/* testbed/run/shown_build.h - which build of the images a recording or a finding shows. */
#ifndef ORRERY_TESTBED_SHOWN_BUILD_H
#define ORRERY_TESTBED_SHOWN_BUILD_H

#include "base/report_text.h"
#include "language/scenario.h"
#include "sim/recording/recording.h"

/* Returns the digest with which each image has booted in the recording, or NULL where it has not.
 * `recording` may be NULL; it is read from its start. */
const char **shown_build_digests(struct arena *arena, struct recording *recording,
                                 const struct scenario *scenario);
/* Before a new run: gives it the recorded images if their files have changed and the cache still has
 * them. Appends a sentence for each image that has changed since the recording or the finding. */
void shown_build_choose(struct report_text *text, struct recording *recording,
                        struct scenario *scenario);
/* After a run: appends a sentence for each image that its scenario names by a digest, or that has
 * changed since. */
void shown_build_describe(struct report_text *text, struct recording *recording,
                          struct scenario *scenario);

#endif

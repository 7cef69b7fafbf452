/* base/finding_files.h - the runs in the folder of a finding or of a failed test. */
#ifndef ORRERY_BASE_FINDING_FILES_H
#define ORRERY_BASE_FINDING_FILES_H

#include <limits.h>
#include <stdbool.h>

/* The first line of a finding's scenario is this text, the message of its failure, and a full stop. */
#define FINDING_FAILURE_LEAD  "# Failure: "
#define FINDING_FAILURE_BYTES 1024
/* The first line of passing.yaml begins with this text. */
#define FINDING_PASSING_LEAD "# This passes. It is minimal.yaml"

/* The paths of the failing and the passing run. A path is "" if the folder lacks that run. */
struct finding_files {
    char failing[PATH_MAX], passing[PATH_MAX];
    /* That message, or "" if the folder has none. The failing run may have other failures too. */
    char failure[FINDING_FAILURE_BYTES];
};

/* Finds the recordings in the folder `path`. With `or_scenarios`, a scenario file is used in
 * place of a missing recording. Returns false if `path` is not a folder. */
bool finding_files_find(const char *path, bool or_scenarios, struct finding_files *out);

#endif

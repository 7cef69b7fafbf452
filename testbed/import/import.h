/* testbed/import/import.h - makes a scenario of the files that describe a real cluster.
 *
 * Each file is the JSON of powershell/Export-OrreryInventory.ps1, or a workbook or a CSV table of
 * Get-VM or of RVTools. Its content says which, not its name.
 *
 *  M1. A scenario that is returned has been loaded without an error.
 *  M2. The same files give the same text. */
#ifndef ORRERY_TESTBED_IMPORT_H
#define ORRERY_TESTBED_IMPORT_H

#include "sim/types.h"

#define IMPORT_FILE_BYTES_MAX ((size_t)32 << 20)
#define IMPORT_QUESTIONS_MAX  3u
/* In each question, so that it can be told from a file that somebody else has written. */
#define IMPORT_QUESTION_MARK "# Written by `orrery new --from`; its --force replaces this file.\n"

struct import_file {
    const char *name; /* for messages and comments */
    const char *bytes;
    size_t length;
};

/* A scenario whose line "extends: " has yet to get the name of the imported one. */
struct import_question {
    const char *suffix, *text; /* "-drain" */
};

/* Its texts last until import_close. */
struct import_result {
    const char *scenario, *error; /* one of them */
    uint32_t host_count, vm_count;
    const char *const *warnings; /* each is a comment of the scenario too */
    uint32_t warning_count;
    struct import_question questions[IMPORT_QUESTIONS_MAX];
    uint32_t question_count;
    struct inventory *inventory;
};

/* With `cluster`, the hosts and VMs of all other clusters are left out. */
struct import_result import_scenario(const struct import_file *files, uint32_t count,
                                     const char *cluster);
void import_close(struct import_result *result);

#endif

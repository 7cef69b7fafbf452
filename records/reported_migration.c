#include "records/reported_migration.h"

#include "cluster/migration/migration_records.h"

#include <string.h>

const char *const reported_step_words[] = {"connect", "pre-copy", "stop-copy", "post-copy",
                                           "recover", "done",     NULL};

enum reported_step reported_step_of(const char *word)
{
    enum reported_step step = REPORTED_CONNECT;
    while (step < REPORTED_DONE && strcmp(reported_step_words[step], word) != 0) {
        step++;
    }
    return step;
}

void *reported_migration_skip(void *context, const struct record *record)
{
    /* All records of migrations begin with their request. */
    const struct migration_step_fields *said = record_fields(record);
    return said->request < 0 ? NULL : context;
}

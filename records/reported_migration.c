#include "records/reported_migration.h"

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

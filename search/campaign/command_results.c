/* search/campaign/command_results.c - derives a command's exit status from its results. */
#include "search/campaign/command_results.h"

enum verdict_state command_results_state(int status)
{
    if (status == COMMAND_HELD) {
        return VERDICT_HELD;
    }
    return status == COMMAND_UNKNOWN || status == COMMAND_WRONG_INPUT ? VERDICT_NOT_JUDGED
                                                                      : VERDICT_FAILED;
}

void command_results_require(struct command_results *results, struct verdict_result result,
                             int status, const char *name, const char *reason)
{
    result.state = command_results_state(status);
    result.is_required = true;
    verdict_add(&results->list, result, name, reason);
    results->worst = command_worse(results->worst, status);
}

int command_results_status(const struct command_results *results)
{
    return command_worse(verdict_exit_status(&results->list), results->worst);
}

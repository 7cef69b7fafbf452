/* search/campaign/command_status.c - ranks exit statuses by severity. */
#include "search/campaign/command_status.h"

#include "sim/basics.h"

#include <stddef.h>

int command_worse(int a, int b)
{
    static const int by_severity[] = {COMMAND_DEFECT, COMMAND_ORACLE, COMMAND_FAILED,
                                      COMMAND_WRONG_INPUT, COMMAND_UNKNOWN};
    if (a > COMMAND_SIGNAL_BASE || b > COMMAND_SIGNAL_BASE) {
        return a > b ? a : b;
    }
    for (size_t i = 0; i < ARRAY_LENGTH(by_severity); i++) {
        if (a == by_severity[i] || b == by_severity[i]) {
            return by_severity[i];
        }
    }
    return a > b ? a : b;
}

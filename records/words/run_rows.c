/* records/words/run_rows.c - words for the records of the timeline and machines. */
#include "records/words/rows.h"

const struct record_words run_rows[] = {
    {"action.ends", "ends: {text}",
     STEPS({"over", STEP_ROUTINE, "Action '{part}' ends"},
           {"", STEP_ROUTINE, "Action '{part}' ends"},
           {"done", STEP_ROUTINE, "Action '{part}' ends"},
           {"empty", STEP_ORDINARY, "Action '{part}' ends: its host is empty"},
           {NULL, STEP_ORDINARY, "Action '{part}' ends: {reason}"})},
    {"action.starts", "begins: {text}",
     STEPS({"fault", STEP_ROUTINE, NULL}, {NULL, STEP_ORDINARY, "Action '{part}' starts: {text}"})},
    {"clock.changed", NULL, ROUTINE},
    {"connection.struck", NULL, ROUTINE},
    {"drain.moves", "will migrate {text}",
     STEP(STEP_ROUTINE, "The migration of {text} is planned")},
    {"checkup.result", "{failed?|its demands held}{text}", ROUTINE},
    {"drain.stays", "{text}", STEP(STEP_MAJOR, "{text}")},
    {"fault.hits", NULL, ROUTINE},
    /* viz/history/history_actions.c adds details to this record's words. */
    {"fault.starts", "{text}", STEP(STEP_MAJOR, NULL)},
    {"fault.stops", "{text}", STEP(STEP_MINOR, "The fault on {text} ends")},
    {"machine.state", "is {text}",
     STEPS({"on", STEP_ORDINARY, "{part} starts"}, {"thawed", STEP_ORDINARY, "{part} runs again"},
           {NULL, STEP_ORDINARY, NULL})},
    {"machine.watchdog", "is reset by its watchdog", STEP(STEP_MAJOR, NULL)},
    {"node.guests", NULL, ROUTINE},
    {"node.totals", NULL, ROUTINE},
    {"processor.changed", NULL, ROUTINE},
    {"recovery.vm", NULL, ROUTINE},
    {"run.ends", "{text}", STEP(STEP_ROUTINE, "The run ends: {text}")},
    {"run.leaks", NULL, ROUTINE},
    {0},
};

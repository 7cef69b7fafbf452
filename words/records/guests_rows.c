/* words/records/guests_rows.c - words for the records of the software in guests. */
#include "words/records/rows.h"

const struct record_words guests_rows[] = {
    {"guest.assertion", NULL,
     STEPS({"hit=0", STEP_ROUTINE, NULL},
           {NULL, STEP_ORDINARY, "In {part}, \"{text}\" is {condition?true|false}"})},
    {"guest.booted", NULL, STEP(STEP_ORDINARY, "{part} has booted")},
    {"guest.boots", NULL, ROUTINE},
    {"guest.event", NULL, STEP(STEP_MINOR, "{part} reports {text}")},
    {"guest.exit", NULL, STEP(STEP_ORDINARY, "The command of {part} ends with status {status}")},
    {"guest.listed", NULL, ROUTINE},
    {"guest.operation", NULL,
     STEPS({"type=3", STEP_SYMPTOM, "An operation of {part} on {text} gets no answer"},
           {NULL, STEP_ROUTINE, NULL})},
    {"guest.output", NULL, ROUTINE},
    {"guest.probe", NULL, ROUTINE},
    {"guest.refused", NULL, STEP(STEP_MINOR, "{part} wrote {text}")},
    {"guest.service", NULL,
     STEPS({"state=1", STEP_MAJOR, "The setup of {text} in {part} ends with status {status}"},
           {"state=4", STEP_ORDINARY, "The service {text} of {part} is ready"},
           {"state=5", STEP_MAJOR, "The service {text} of {part} ends with status {status}"},
           {"state=6", STEP_ORDINARY, "The service {text} of {part} is killed"},
           {NULL, STEP_MINOR, "The service {text} of {part} starts"})},
    {0},
};

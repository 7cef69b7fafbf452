/* records/words/traffic_rows.c - words for the records of clients' traffic. */
#include "records/words/rows.h"

const struct record_words traffic_rows[] = {
    {"bulk.begins", NULL, ROUTINE},
    {"bulk.done", "transfer complete", STEP(STEP_ROUTINE, "The transfer '{part}' is complete")},
    {"bulk.progress", NULL, ROUTINE},
    {"ping.lost", "no answer", STEP(STEP_SYMPTOM, "A ping to {guest} times out")},
    {"ping.reply", NULL, ROUTINE},
    {"ping.sent", NULL, ROUTINE},
    {"request.done", NULL, ROUTINE},
    {"request.lost", "no answer", STEP(STEP_SYMPTOM, "A request to {guest} fails: {text}")},
    {"request.sent", NULL, ROUTINE},
    {"traffic.ended", "ends: {text}", STEP(STEP_ROUTINE, "The traffic '{part}' ends: {text}")},
    {"video.lost", NULL, ORDINARY},
    {"video.low", "{left} of video left",
     STEP(STEP_ROUTINE, "The player '{part}' has {left} of video left")},
    {"video.plays", "plays after {waited}", ORDINARY},
    {"video.resumed", "resumes after {stalled}", ORDINARY},
    {"video.shown", NULL, ROUTINE},
    {"video.stalled", "stalls at frame {frame}", STEP(STEP_SYMPTOM, NULL)},
    {0},
};

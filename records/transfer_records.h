/* records/transfer_records.h - samples of the progress of live migrations, for the window.
 *
 * Only a run that is recorded has these kinds, and they do not enter its hash. */
#ifndef ORRERY_RECORDS_TRANSFER_RECORDS_H
#define ORRERY_RECORDS_TRANSFER_RECORDS_H

#include "rt/record_list.h"

/* clang-format off */
#define TRANSFER_RECORD_LIST(KIND, FIELD)                                                          \
    KIND(TRANSFER_ROUND, sample_round, "sample.round",                                             \
         FIELD(request, NUMBER) FIELD(round, COUNT) FIELD(sent, PAGES) FIELD(threshold, NS)        \
         FIELD(carried, PAGES),                                                                    \
         "What a migration's present round has sent so far, the downtime threshold in force "      \
         "(0: none), and what the round before had left unsent.", .detail = true)                  \
    KIND(TRANSFER_STREAM, sample_stream, "sample.stream",                                          \
         FIELD(request, NUMBER) FIELD(number, COUNT) FIELD(interval, NS) FIELD(flow, NUMBER)       \
         FIELD(address, IP4) FIELD(acknowledged, BYTES),                                           \
         "What the target has acknowledged so far on the present connection of a migration's "     \
         "stream.", .detail = true)
/* clang-format on */

enum transfer_record { RECORD_CONSTANTS(TRANSFER_RECORD_LIST) TRANSFER_RECORDS };
RECORD_STRUCTS(TRANSFER_RECORD_LIST)

#endif

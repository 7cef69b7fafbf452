/* sim/recording/recording_run.h - records of detail that differ in nothing but their page, packed behind the first of them.
 *
 * Page states come by the million, most of them in batches: the same instant, VM, instance and round, pages rising. The second record of
 * such a run is a byte behind the values of the first, in its body; whole stretches of pages are one byte for up to 31 of them.
 *
 *     body  | kind | time | id | cause | origin | value ... value | step | step | ... |       each step a varint:
 *
 *     bits 2..    0: so many pages further, one record;  1: so many records, each a page further than the one before
 *     bit 1       from here on the kind's flag is the other one
 *     bit 0       which of the two
 *
 *  Only kinds of detail without a text, with a field of unit RECORD_PAGE, have runs; their flag is their last RECORD_FLAG, if any.
 *
 * Inner part of recording writer and reader; docs/reference/formats.md has the format. */
#ifndef ORRERY_SIM_RECORDING_RUN_H
#define ORRERY_SIM_RECORDING_RUN_H

#include "sim/recording/recording_format.h"

#define RECORDING_RUN_BODY_MAX 127u /* bytes of a body that has a run: its length stays one byte */

/* Which fields change within a run; RECORD_VALUES_MAX for none. */
struct recording_run_fields {
    uint8_t page, flag;
};
struct recording_run_fields recording_run_fields(const struct record_kind *kind);

/* ---- writing ---------------------------------------------------------------------------------------------------------- */

/* The last record written, where others may follow in its body. */
struct recording_run_writer {
    uint8_t *length;  /* the byte in front of the body; NULL: nothing can follow */
    uint8_t *stretch; /* the last step, where it is a stretch */
    uint32_t kind, origin;
    uint64_t cause;
};

/* Appends a record at `at`, if it goes on with the run: then `last`, the values of the record before, become its own, and the new end
 * is returned. NULL, and nothing done, if it does not. The caller knows that the time is the same, and has room for
 * RECORDING_RUN_BODY_MAX bytes from `length` on. */
uint8_t *recording_run_append(struct recording_run_writer *run, struct recording_run_fields fields,
                              uint8_t field_count, const struct record *record, int64_t *last,
                              uint8_t *at);

/* ---- reading ---------------------------------------------------------------------------------------------------------- */

struct recording_run_reader {
    struct recording_cursor steps;
    uint64_t stretch; /* records that are left of it */
    struct recording_run_fields fields;
    struct record record; /* the last one given */
};

static inline bool recording_run_goes_on(const struct recording_run_reader *run)
{
    return run->stretch > 0 || run->steps.at < run->steps.end;
}
/* The next record of a run that goes on, in run->record. False where the steps make no sense. */
SIM_CHECKED bool recording_run_next(struct recording_run_reader *run);

#endif

/* base/report_text.h - words, figures and columns of the report.
 *
 * Figures for people come in integers only, so that no locale and no rounding mode changes a report: sizes and times to three significant
 * digits, counts with a comma every three digits, instants of a run in seconds.
 *
 *  X1. A line is at most REPORT_COLUMNS wide where its words allow it.
 *  X2. Columns of a table are as wide as their widest cell: figures of any magnitude stay aligned.
 *  X3. Text and cells are printed without control characters (terminal.h). */
#ifndef ORRERY_TESTBED_REPORT_TEXT_H
#define ORRERY_TESTBED_REPORT_TEXT_H

#include "base/quantity.h"
#include "sim/types.h"

#include <stdarg.h>
#include <stdio.h>

#define REPORT_COLUMNS      80u
#define REPORT_FIGURE_BYTES 48u

/* ---- figures ------------------------------------------------------------------------------------------------------------- */

/* "79.4 ms", "6.52 s" */
const char *report_time(sim_time ns, char out[REPORT_FIGURE_BYTES]);
/* "512 MiB"; from an uint64_t of bytes that may exceed int64_t: the largest stands for it */
const char *report_size(uint64_t bytes, char out[REPORT_FIGURE_BYTES]);
/* "941 Mbit/s" */
const char *report_rate(uint64_t bps, char out[REPORT_FIGURE_BYTES]);
/* "131,072" */
const char *report_count(uint64_t count, char out[REPORT_FIGURE_BYTES]);
/* "12.345 s": an instant of the run, to the millisecond, rounded down */
const char *report_instant(sim_time at, char out[REPORT_FIGURE_BYTES]);
/* The same for sentences and tables, from two minutes on as a timeline has it: "7 min", "1 h 2 min 3.456 s" */
const char *report_moment(sim_time at, char out[REPORT_FIGURE_BYTES]);
/* "1 page", "2,107 pages" */
const char *report_plural(uint64_t count, const char *one, const char *many,
                          char out[REPORT_FIGURE_BYTES]);
/* Bytes over a time as bit/s, 0 for no time. */
uint64_t report_bps(uint64_t bytes, sim_time ns);
/* part / whole in percent, rounded down; 0 for an empty whole. */
uint64_t report_percent(uint64_t part, uint64_t whole);

/* ---- running text ---------------------------------------------------------------------------------------------------------- */

/* Text that grows; at most REPORT_TEXT_BYTES, beyond which nothing is added. */
#define REPORT_TEXT_BYTES 2048u
struct report_text {
    char bytes[REPORT_TEXT_BYTES];
    size_t length;
    /* The first bytes of a sentence that are the name of its subject, and those that are its gist;
     * 0 if they were not marked. */
    size_t subject_length, gist_length;
};
__attribute__((format(printf, 2, 3))) void report_add(struct report_text *text, const char *format,
                                                      ...);
/* Appends a name. If the text begins with it, it is marked as the subject. */
void report_add_subject(struct report_text *text, const char *name);
/* Marks the text so far as its gist: a clause that can stand alone as a headline. Only the first call counts. */
void report_end_gist(struct report_text *text);
/* Prints `text` from column `at` on, where the cursor stands, wrapped; further lines begin at column `indent`. A figure and the word behind
 * it stay together. Ends the line. */
void report_wrap(FILE *out, uint32_t at, uint32_t indent, const char *text);

/* ---- sentences that the report and the window share ------------------------------------------------------------------------- */

/* Why a migration or its pre-copy ended, from the text of its record. */
void report_add_reason(struct report_text *text, const char *recorded);
/* "web moved node1 -> node2", or "web did not move node1 -> node2"; without a source (NULL) "to node2": it never came to one. */
void report_add_way(struct report_text *text, const char *vm, const char *verb, const char *source,
                    const char *target);
/* `before` and "had 65.9 ms of downtime". */
void report_add_absence(struct report_text *text, const char *before, sim_time away);
/* "4 of 5 migrations completed in 2.53 s; web3 had the longest downtime, 20.5 ms". No time is said where it is 0, nobody where `longest` is
 * NULL. */
void report_add_moves(struct report_text *text, uint32_t completed, uint32_t begun, sim_time took,
                      const char *longest, sim_time away);
/* "web runs nowhere: node1 gave it to node2, and the two have not met since" */
void report_add_nowhere(struct report_text *text, const char *vm, const char *source,
                        const char *target);
/* Disks that answered nothing for so long are worth a word. */
#define REPORT_STALL_NS (100 * SIM_MS)
/* "db made 9,992 requests to its disks, 6 failed, and once it waited for 500 ms"; of several VMs `name` is the one that waited longest. No wait
 * is said where it is 0. */
void report_add_disk_use(struct report_text *text, uint32_t vms, const char *name,
                         uint64_t requests, uint64_t failed, sim_time waited);
/* "2 nodes and 1 VM ran for 15.3 s, and nothing was asked of them" */
void report_add_quiet(struct report_text *text, uint32_t nodes, uint32_t vms, sim_time time);

/* ---- tables --------------------------------------------------------------------------------------------------------------- */

#define REPORT_TABLE_COLUMNS 32u

struct report_table;

/* `alignment` has one letter for each column: l or r. */
struct report_table *report_table_new(const char *alignment);
void report_table_free(struct report_table *table);
/* Cells go into the present row from left to right. */
__attribute__((format(printf, 2, 3))) void report_cell(struct report_table *table,
                                                       const char *format, ...);
/* Ends the row; what is missing of it stays empty. `note` follows its last cell, NULL for none. */
void report_row(struct report_table *table, const char *note);
void report_table_print(FILE *out, const struct report_table *table);
/* Calls `row` with each row as it was filled, for who shows them otherwise. `note` may be NULL. */
void report_table_each(const struct report_table *table,
                       void (*row)(void *context, uint32_t number, const char *const *cells,
                                   uint32_t count, const char *note),
                       void *context);
/* As it was given to report_table_new. */
const char *report_table_alignment(const struct report_table *table);

#endif

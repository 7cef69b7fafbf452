/* records/log_lines.h - what the general form of a line in a program's output says: how grave it
 * is, what its message is, and which parts of it vary from run to run.
 *
 * The functions know levels, common words and the stack traces of the usual runtimes, and no
 * particular server. No verdict depends on them. */
#ifndef ORRERY_RECORDS_LOG_LINES_H
#define ORRERY_RECORDS_LOG_LINES_H

#include "sim/types.h"

#define LOG_LINE_BYTES 1024U

enum log_gravity {
    LOG_TRACE_FRAME, /* A part of a stack trace, or another line that continues a message. */
    LOG_PLAIN,
    LOG_COMPLAINT, /* A warning, a banner, a farewell, or a line without a level that tells of a failure. */
    LOG_ERROR,
    LOG_FATAL,
    LOG_PANIC
};
enum log_gravity log_line_gravity(const char *line);
/* Returns whether the line speaks of damaged or missing data, or of a failing disk. */
bool log_line_tells_of_damage(const char *line);
/* Returns whether the line speaks of elections, or of the roles of a cluster's members. */
bool log_line_tells_of_roles(const char *line);
/* Returns whether the line has this path, or this name of a file, and not just a longer one. */
bool log_line_names(const char *line, const char *name);

/* Writes the line without its leading time, level, thread and logger. Of a line with named fields,
 * in JSON or logfmt, it writes the message and the error. */
void log_line_message(const char *line, char out[LOG_LINE_BYTES]);
/* Writes a message or a path with `*` for each number, address, hash and date. */
void log_line_pattern(const char *text, char out[LOG_LINE_BYTES]);

#endif

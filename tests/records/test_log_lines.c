/* Lines in the forms of common loggers and runtimes: their gravity, message and pattern. */
#include "records/log_lines.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static const struct {
    const char *line;
    enum log_gravity gravity;
    const char *pattern; /* of its message; NULL for a frame */
} rows[] = {
    {"2024-01-01T00:00:06.686Z ERROR store::meta: cannot open segment 17", LOG_ERROR,
     "store::meta: cannot open segment *"},
    {"2024-01-01 00:00:06.686 UTC [87] PANIC:  no valid record at 0/15A3B28", LOG_PANIC,
     "PANIC:  no valid record at *"},
    {"2024-01-01 00:00:06.686 UTC [87] LOG:  invalid length, which is expected", LOG_PLAIN,
     "LOG:  invalid length, which is expected"},
    {"91:M 01 Jan 2024 00:00:06.686 # Bad format of the file log.3.aof", LOG_COMPLAINT,
     "Bad format of the file log.*.aof"},
    {"F0101 00:00:06.686123    91 volume.go:112] cannot load /data/12.idx", LOG_FATAL,
     "cannot load /data/*.idx"},
    {"I0101 00:00:06.686123 volume.go:112 retrying after an error", LOG_PLAIN,
     "retrying after an error"},
    {"[worker-3] ERROR org.example.Store - Unable to load the state", LOG_ERROR,
     "Unable to load the state"},
    {"[main] ERROR org.example.Main - Exiting with code 1", LOG_COMPLAINT, "Exiting with code *"},
    {"[main] WARN org.example.Peer - fatal handshake with 10.0.0.2:2888", LOG_COMPLAINT,
     "fatal handshake with *"},
    {"[17] 2024/01/01 00:00:06.686 [FTL] Can't start the stream", LOG_FATAL,
     "Can't start the stream"},
    {"Caused by: java.io.IOException: no state", LOG_ERROR, "java.io.IOException: no state"},
    {"java.io.EOFException", LOG_ERROR, "java.io.EOFException"},
    {"ValueError: too short", LOG_ERROR, "ValueError: too short"},
    {"panic: page 9 is beyond the end (member 8e9e05c52164694d)", LOG_PANIC,
     "panic: page * is beyond the end (member *)"},
    {"{\"level\":\"fatal\",\"ts\":\"2024\",\"msg\":\"no "
     "\\\"wal\\\"\",\"error\":\"crc\",\"stack\":\"x\"}",
     LOG_FATAL, "no \\\"wal\\\": crc"},
    {"{\"level\":\"info\",\"msg\":\"fatal errors are off\"}", LOG_PLAIN, "fatal errors are off"},
    {"{\"s\":\"F\",  \"c\":\"STORAGE\", \"msg\":\"no journal\"}", LOG_FATAL, "no journal"},
    {"ts=2024 level=error msg=\"cannot replay\" err=EOF", LOG_ERROR, "cannot replay: EOF"},
    {"store: log.c:12: replay: Assertion `at < end' failed.", LOG_FATAL,
     "store: log.c:*: replay: Assertion `at < end' failed."},
    {"write: No space left on device", LOG_COMPLAINT, "write: No space left on device"},
    {"writing to /var/log/error.log", LOG_PLAIN, "writing to /var/log/error.log"},
    {"======== PANIC ========", LOG_COMPLAINT, "======== PANIC ========"},
    {"Aborted", LOG_PLAIN, "Aborted"},
    {"2024-01-01 00:00:06.6+00:00 [error] <0.394.0> ** {{badmatch,#{}},", LOG_ERROR,
     "<*> * {{badmatch,#{}},"},
    {"2024-01-01 00:00:06.6+00:00 [error] <0.394.0>     heap_size: 6772", LOG_TRACE_FRAME, NULL},
    {"2024-01-01 00:00:06.6+00:00 [error] <0.394.0> ", LOG_TRACE_FRAME, NULL},
    {"2024-01-01 00:00:06.6+00:00 [error] <0.394.0>", LOG_TRACE_FRAME, NULL},
    {"  16: <unknown>", LOG_TRACE_FRAME, NULL},
    {" at org.example.Error.raise(Error.java:3)", LOG_TRACE_FRAME, NULL},
    {"    2026-01-01T00:00:06.157Z [ERROR] store: no identity", LOG_ERROR, "store: no identity"},
    {"goroutine 1 [running]:", LOG_TRACE_FRAME, NULL},
    {"panic({0x1, 0x2})", LOG_TRACE_FRAME, NULL},
    {"example.org/log.(*Logger).Fatal(0xc0, {0x1, 0x2})", LOG_TRACE_FRAME, NULL},
    {"#3 0x0000 in fatal ()", LOG_TRACE_FRAME, NULL},
};

Test(log_lines, forms)
{
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char message[LOG_LINE_BYTES], pattern[LOG_LINE_BYTES];
        cr_expect_eq(log_line_gravity(rows[i].line), rows[i].gravity, "%s: %d", rows[i].line,
                     log_line_gravity(rows[i].line));
        log_line_message(rows[i].line, message);
        log_line_pattern(message, pattern);
        cr_expect(rows[i].pattern == NULL || strcmp(pattern, rows[i].pattern) == 0, "%s: %s",
                  rows[i].line, pattern);
    }
}

/* Each copy has exactly its own length, so that a sanitizer sees a read beyond it. */
Test(log_lines, any_piece_of_a_line_is_read_within_its_bounds)
{
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        for (size_t length = 0; length <= strlen(rows[i].line); length++) {
            char *pieces[] = {strndup(rows[i].line, length), strdup(rows[i].line + length)};
            for (size_t k = 0; k < 2; k++) {
                char out[LOG_LINE_BYTES];
                cr_expect_leq(log_line_gravity(pieces[k]), LOG_PANIC);
                log_line_message(pieces[k], out);
                log_line_pattern(pieces[k], out);
                cr_expect_leq(strlen(out), strlen(pieces[k]));
                free(pieces[k]);
            }
        }
    }
}

Test(log_lines, paths_of_one_kind_have_one_pattern)
{
    static const char *const pairs[][2] = {
        {"/data/1.idx", "/data/27.idx"},
        {"/data/wal/0000000000000000-00000000000000af.wal", "/data/wal/1-2.wal"},
        {"/data/blocks/ab/cd/abcdefabcdefabcdef", "/data/blocks/01/2f/012f0000000000000000"},
        {"/data/123e4567-e89b-12d3-a456-426614174000", "/data/deadbeef-1111-2222-3333-4444"},
    };
    char patterns[2][LOG_LINE_BYTES];
    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
        log_line_pattern(pairs[i][0], patterns[0]);
        log_line_pattern(pairs[i][1], patterns[1]);
        cr_expect_str_eq(patterns[0], patterns[1]);
    }
    log_line_pattern("/data/db/1.dat", patterns[0]);
    cr_expect_str_eq(patterns[0], "/data/db/*.dat");
}

Test(log_lines, a_name_is_not_found_in_a_longer_one)
{
    cr_expect(log_line_names("Corrupt node_key file", "node_key"));
    cr_expect(log_line_names("cannot read meta/node_key.", "node_key"));
    cr_expect_not(log_line_names("cannot read node_key.pub", "node_key"));
    cr_expect_not(log_line_names("cannot read old_node_key", "node_key"));
    cr_expect_not(log_line_names("cannot read /data/meta/x", "/data/meta"));
}

/* testbed/debug/gdb_server.h - serves GDB's remote protocol for an x86 target that can only be read.
 *
 *  G1. A packet that is malformed, too long, or would change the target gets an error, and the session goes on.
 *  G2. GDB gives up on a silent server. So from gdb_server_open on, a blank is sent twice a second while it waits
 *      for an answer. If GDB is gone then, the process ends.
 *
 * Spec: "Debugging with GDB", appendices "GDB Remote Serial Protocol" and "Target Descriptions". */
#ifndef ORRERY_TESTBED_GDB_SERVER_H
#define ORRERY_TESTBED_GDB_SERVER_H

#include "testbed/debug/gdb_registers.h"
#include "words/report_text.h"

#define GDB_BREAKS_MAX  256U
#define GDB_WATCHES_MAX 8U
#define GDB_WATCH_BYTES 4096U /* of each, at most */
#define GDB_READ_BYTES  4096U /* at once, at most */
#define GDB_SIGNALS     64U

struct gdb_points {
    uint64_t signals; /* that stop; bit 0 is Linux's signal 1 */
    uint32_t break_count, watch_count;
    uint64_t breaks[GDB_BREAKS_MAX];
    struct gdb_watch {
        uint64_t address, length;
        uint64_t sees_all; /* 1: any access stops, and not only a change */
    } watches[GDB_WATCHES_MAX];
};

struct gdb_motion {
    bool is_backward;
    bool steps;    /* one instruction of `thread` */
    bool is_alone; /* the breakpoints of other threads do not count meanwhile */
    uint32_t thread;
};

struct gdb_stop {
    enum gdb_reason {
        GDB_STEPPED,
        GDB_BREAK,
        GDB_WATCH,
        GDB_ACCESS,
        GDB_INTERRUPTED,
        GDB_SIGNAL,
        GDB_AT_BEGIN,
        GDB_AT_END,
        /* Ends of a process. GDB is told that the history ends there, since it could not go back from an exit. */
        GDB_EXITED,
        GDB_REPLACED, /* by another program */
        GDB_LOST,     /* with its guest */
    } reason;
    uint32_t thread;
    uint64_t address; /* of the watchpoint, or of the siginfo */
    uint32_t number;  /* Linux's signal, or the status as wait() gives it */
};

struct gdb_server;

/* Threads are named by their IDs, none of which is 0. All calls get `context`. */
struct gdb_target {
    uint64_t features; /* X86_HAS_64 and X86_HAS_AVX decide about registers */
    uint32_t first_thread;
    /* The threads that there are now; 0 behind the last. */
    uint32_t (*thread_at)(void *context, uint32_t index);
    void (*describe)(void *context, uint32_t index, struct report_text *out);
    void (*registers)(void *context, uint32_t thread, struct gdb_registers *out);
    /* Returns how many of the bytes, from the first on, are there. */
    size_t (*read)(void *context, uint32_t thread, uint64_t address, uint8_t *out, size_t length);
    /* NULL: it stands for good. */
    struct gdb_stop (*go)(void *context, const struct gdb_motion *motion,
                          const struct gdb_points *points);
    /* A command of `monitor`. */
    void (*monitor)(void *context, const char *command, FILE *out);
    /* Of a Linux process; else NULL. `open` returns a descriptor that the server closes, or -1.
     * Without it, GDB takes the files of its own host. */
    const char *program;
    const void *auxv;
    size_t auxv_bytes;
    int (*open)(void *context, const char *path);
    /* It has no shared libraries. If GDB looks for them itself, it takes all of the program for the dynamic
     * linker, and `next` stops nowhere. */
    bool is_static;
    void *context;
};

/* A process has one server at most. */
struct gdb_server *gdb_server_open(int input, int output);
/* Until GDB leaves. */
void gdb_server_serve(struct gdb_server *server, const struct gdb_target *target);
/* For `go`: GDB has sent Ctrl-C, or is gone. */
bool gdb_server_is_interrupted(struct gdb_server *server);
/* For `go`, just before it returns: GDB prints this. */
void gdb_server_say(struct gdb_server *server, const struct report_text *text);
/* In a child process, which must not keep GDB's connection open. */
void gdb_server_disown(const struct gdb_server *server);
void gdb_server_close(struct gdb_server *server);

#endif

/* testbed/debug/gdb_link.h - the packets of GDB's remote protocol: checksums, escapes, acknowledgements, and gdb_server.h G2. */
#ifndef ORRERY_TESTBED_GDB_LINK_H
#define ORRERY_TESTBED_GDB_LINK_H

#include "sim/types.h"

#define GDB_PACKET_BYTES 16384U
#define GDB_MALFORMED    "E16" /* EINVAL */

struct gdb_link {
    int input, output;
    uint8_t buffer[4096];
    size_t buffered, taken;
    bool is_gone, has_no_acks;
    char *last; /* packet that was sent */
    size_t last_length;
};

void gdb_link_open(struct gdb_link *link, int input, int output);
/* False if none has come that is to be answered. */
bool gdb_link_receive(struct gdb_link *link, char packet[GDB_PACKET_BYTES + 1]);
void gdb_link_send(struct gdb_link *link, const char *bytes, size_t length);
/* GDB has sent Ctrl-C, or is gone. */
bool gdb_link_is_interrupted(struct gdb_link *link);
void gdb_link_close(struct gdb_link *link);

/* The value of a hexadecimal digit, or -1. */
int gdb_digit(int byte);

#endif

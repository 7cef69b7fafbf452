/* tests/lib/shares/meddler.h - fuzzes the parsers of the SMB and NFS clients and servers.
 *
 * The first byte of the input chooses the protocol, and one of three modes:
 *   - a relay corrupts the requests of our client, or
 *   - a relay corrupts the answers of our server, or
 *   - a client with an open file sends well-formed requests of all kinds, with some bytes
 *     changed.
 *
 * For every input, no assertion may fail, nothing may leak, each call must return, and the
 * server must serve the next client. */
#ifndef ORRERY_TESTS_SHARES_MEDDLER_H
#define ORRERY_TESTS_SHARES_MEDDLER_H

#include <stddef.h>
#include <stdint.h>

/* Runs one input. Returns the number of messages that were changed or generated. */
uint32_t meddle(const uint8_t *input, size_t length);

#endif

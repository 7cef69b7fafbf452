/* tests/lib/shares/meddler.h - gives the four parsers of SMB and NFS what an input says.
 *
 * The first byte chooses the protocol, and one of three ways:
 *   - a relay spoils the requests of our client, or
 *   - the answers of our server, or
 *   - a client with an open file sends well-formed requests of all kinds, with some bytes changed.
 * Whatever comes: no assertion, no leak, each call returns, and the server serves the next client. */
#ifndef ORRERY_TESTS_SHARES_MEDDLER_H
#define ORRERY_TESTS_SHARES_MEDDLER_H

#include <stddef.h>
#include <stdint.h>

/* Returns how many messages it has changed or made up. */
uint32_t meddle(const uint8_t *input, size_t length);

#endif

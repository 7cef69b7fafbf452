/* testbed/agents/foreign_frame.h - names the protocol of a frame that frame_parse has refused. */
#ifndef ORRERY_TESTBED_FOREIGN_FRAME_H
#define ORRERY_TESTBED_FOREIGN_FRAME_H

#include "sim/types.h"

#define FOREIGN_FRAME_NAME_BYTES 24U

/* Returns a name such as "VLAN", "VRRP" or "IP-protocol-99", which may lie in `buffer`. Returns NULL
 * for the announcements that a host sends by itself and for whose answer no program waits. */
const char *foreign_frame_name(const uint8_t *bytes, uint32_t length,
                               char buffer[FOREIGN_FRAME_NAME_BYTES]);

#endif

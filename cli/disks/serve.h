/* cli/disks/serve.h - what `orrery serve san` and `orrery serve share` have in common. */
#ifndef ORRERY_CLI_DISKS_SERVE_H
#define ORRERY_CLI_DISKS_SERVE_H

#include <argp.h>

#include "rt/rt.h"

#define SERVE_ADDRESS_BYTES 24u

/* The value of an option, ADDR[:PORT]. Ends the program with the reason if it is none. */
struct rt_address serve_take_address(struct argp_state *state, const char *option, const char *text,
                                     uint16_t usual_port);
/* "10.0.0.1:3260" */
const char *serve_print_address(struct rt_address address, char out[SERVE_ADDRESS_BYTES]);
/* Says so if one of them cannot be listened at; a server tells only that it could not. */
bool serve_check_portals(struct rt *rt, const struct rt_address *portals, uint32_t count);

/* With the arguments that follow "share". */
int serve_share(int argc, char **argv);

#endif

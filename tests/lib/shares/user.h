/* tests/lib/shares/user.h - uses a share through either client, in the simulator or over POSIX. */
#ifndef ORRERY_TESTS_SHARES_USER_H
#define ORRERY_TESTS_SHARES_USER_H

#include "san/share/share_client.h"

/* A wait of so many milliseconds from now. */
#define USER_WAIT(client, ms)                                                                      \
    (&(struct share_wait){.deadline = rt_now((client)->rt) + (ms)*INT64_C(1000000)})

/* Connects, if need be. */
RT_BLOCKS enum rt_error user_connect(struct share_client *client);
RT_BLOCKS enum rt_error user_open(struct share_client *client, struct share_handle *handle);
/* Sector n of the request is filled with `fill` + n. A read that finds anything else is MEDIUM. A
 * `fill` of 0 stands for zeroes throughout. */
RT_BLOCKS enum rt_error user_run(struct share_client *client, struct share_handle *handle,
                                 struct rt_disk_request request, uint8_t fill,
                                 struct share_wait *wait);
/* The life of a file, with every request that a client has. Returns the step that failed, or NULL. */
RT_BLOCKS const char *user_exercise(struct share_client *client);

#endif

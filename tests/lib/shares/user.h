/* tests/lib/shares/user.h - uses a share through either client, in the simulator or over POSIX. */
#ifndef ORRERY_TESTS_SHARES_USER_H
#define ORRERY_TESTS_SHARES_USER_H

#include "san/share/share_client.h"

/* A pointer to a share_wait whose deadline is `ms` milliseconds from now. */
#define USER_WAIT(client, ms)                                                                      \
    (&(struct share_wait){.deadline = rt_now((client)->rt) + (ms)*INT64_C(1000000)})

/* Connects the client unless it is connected, retrying after a reset. */
RT_BLOCKS enum rt_error user_connect(struct share_client *client);
RT_BLOCKS enum rt_error user_open(struct share_client *client, struct share_handle *handle);
/* Runs a disk request on the file. Sector n of a write is filled with the byte `fill` + n, and a
 * read that finds other data returns RT_MEDIUM. A `fill` of 0 means zeroes in all sectors. */
RT_BLOCKS enum rt_error user_run(struct share_client *client, struct share_handle *handle,
                                 struct rt_disk_request request, uint8_t fill,
                                 struct share_wait *wait);
/* Creates, uses and removes a file, with every kind of request that a client has. Returns the
 * name of the step that failed, or NULL. */
RT_BLOCKS const char *user_exercise(struct share_client *client);

#endif

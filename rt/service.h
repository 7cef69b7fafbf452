/* rt/service.h - node software that is written outside of Orrery (docs/guides/testing/own-software.md).
 *
 * A program lists its services and calls orrery_main. It then has all commands of `orrery`: a
 * scenario runs the services under the key `software`, and the command `node` runs one on this host.
 *
 * Like all node software, a service sees the world through rt/rt.h alone and has no writable static
 * data, because all simulated machines share one process. */
#ifndef ORRERY_RT_SERVICE_H
#define ORRERY_RT_SERVICE_H

#include "rt/rt.h"

/* The settings of a service on one machine. They stay valid for as long as the machine runs. */
struct rt_service_settings {
    /* The IPv4 addresses of all machines that run the service, in the same order on each. */
    const uint32_t *peers;
    uint32_t peer_count;
    uint32_t self;         /* This machine's index in `peers`. */
    const char *arguments; /* any text; "" if none was given */
};

struct rt_service {
    const char *name;
    /* All record kinds that the service passes to rt_record. Their names begin with the
     * service's name and a dot. */
    const struct rt_record_kind *records;
    uint32_t record_count;
    /* The service's main function. It runs on its own task each time the machine starts. */
    void (*run)(struct rt *rt, const struct rt_service_settings *settings);
};

/* The maximum number of record kinds, summed over all services of a program. */
#define RT_SERVICE_RECORDS_MAX 64u

/* Runs the command in `argv`, and returns its exit status. It is called once. */
int orrery_main(int argc, char **argv, const struct rt_service *services, uint32_t count);

#endif

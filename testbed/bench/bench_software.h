/* testbed/bench/bench_software.h - etcd, Redis and PostgreSQL on Debian's kernel for amd64, under `orrery boot`.
 *
 * The guest is what scripts/guest-software.sh makes. It says on its console where its work begins and ends, and the CPU time in between is
 * read from outside, as bench/peers.py reads QEMU's. */
#ifndef ORRERY_TESTBED_BENCH_SOFTWARE_H
#define ORRERY_TESTBED_BENCH_SOFTWARE_H

#include "sim/types.h"

struct bench_software_result {
    double cpu_s;      /* of the work; from the start of the process if it has no beginning */
    uint64_t checksum; /* of the console, whose last line has the guest's time */
    const char *wrong; /* NULL: the guest did its work */
};

/* `folder` is that of the scenarios. */
bool bench_software_there(const char *folder);
struct bench_software_result bench_software_run(const char *program, const char *folder,
                                                const char *work);

#endif

/* tools/bench/bench_kernel.h - measures a kernel developer's loop, from a rebuilt kernel to the
 * verdict of one small migration under it. scenarios/bench/kernel.sh does the work. */
#ifndef ORRERY_TOOLS_BENCH_KERNEL_H
#define ORRERY_TOOLS_BENCH_KERNEL_H

#include "tools/bench/bench_software.h"

/* `folder` is that of the scenarios. The image of the template qemu has to be built. The result's
 * `checksum` is the hash of the run. */
struct bench_software_result bench_kernel_run(const char *program, const char *folder);

#endif

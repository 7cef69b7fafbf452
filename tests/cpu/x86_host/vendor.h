/* tests/cpu/x86_host/vendor.h - where the host's processor may differ from ours if it is not Intel's. */
#ifndef ORRERY_TESTS_X86_HOST_VENDOR_H
#define ORRERY_TESTS_X86_HOST_VENDOR_H

#include "tests/cpu/x86_host/own_machine.h"

/* Returns whether a known difference between vendors explains why the host's outcome, in `c`,
 * differs from `own`. Always returns false on an Intel host. Runs parts of the case on `machine`
 * again. */
bool case_differs_by_vendor(struct own_machine *machine, const struct host_case *c,
                            const struct host_outcome *own, uint32_t undefined);

#endif

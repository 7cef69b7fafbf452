/* testbed/checkup/demands.h - one look at the demands K1 and K6. Private to this folder. */
#ifndef ORRERY_TESTBED_DEMANDS_H
#define ORRERY_TESTBED_DEMANDS_H

#include "testbed/checkup/checkup.h"
#include "testbed/checkup/situation.h"

struct demands {
    const struct situation *situation;
    sim_time waited, limit; /* K4 */
    sim_time grace;         /* for a demand that has an excuse */
    uint32_t open;          /* those that do not hold, and still have time */
    struct checkup_result *result;
};

sim_time demands_limit(const struct scenario *scenario);
sim_time demands_grace(const struct scenario *scenario, bool awaits_failover);
/* A demand does not hold. It may take `longer` than the limit; with SIM_NEVER no time can help. */
__attribute__((format(printf, 4, 5))) void demands_miss(struct demands *d, enum excuse excuse,
                                                        sim_time longer, const char *format, ...);
void demands_of_orders(struct demands *d);
/* The rest of K1. */
void demands_of_state(struct demands *d);
/* K6, for a VM that was running and could stay where it was. */
void demands_of_bystander(struct demands *d, uint32_t vm);
/* When a request to the disk last succeeded; SIM_NEVER if the disk is not judged. */
sim_time demands_last_answer(const struct situation *s, uint32_t vm, uint32_t disk);
/* K3: whether the VM is off, and nobody but an administrator has to start it. */
bool demands_need_start(const struct situation *s, uint32_t vm);

#endif

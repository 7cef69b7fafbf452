/* vm/guest/disk_probe.h - finds the outages that the few samples of a scaled run would miss.
 *
 * After anything that may begin an outage, each load and ledger makes requests of one page for some
 * seconds. They are single (sim/kernel/weights.h), count in no figure but stalls and failures, and are
 * not saved with the guest.
 *
 *  B1. Probes come no more often than the load's own requests at full size.
 *  B2. A probe writes only where the load's samples have written or will write next. So dynamic disks, the logs of
 *      replicas and the marks of mirrors are ahead by no more writes than have hung, and one.
 *  B3. A probe that fails is followed by another, until one succeeds.
 *  B4. Of a quiet load, each single request decides when a stall begins. So its probes are the very
 *      requests of the exact run: reads and writes at the same instants, and as many at once.
 *      After a fault or an order it makes them at least up to a write, and after a fault for half a minute. */
#ifndef ORRERY_VM_DISK_PROBE_H
#define ORRERY_VM_DISK_PROBE_H

#include "san/disk/disk_request.h"
#include "sim/machine/machine.h"

/* Reaches all probes of a run. */
struct disk_alarm;
struct disk_alarm *disk_alarm_new(struct sim *sim, uint32_t origin);
void disk_alarm_free(struct disk_alarm *alarm); /* takes NULL */
enum disk_omen {
    OMEN_CHANGE, /* the cluster has changed: a few probes */
    OMEN_ORDER,  /* the first probes follow each other closely */
    OMEN_FAULT,
    OMEN_PARTIAL_FAULT, /* it may concern a small part of a disk, so reads search for that */
};
/* Only arms an event. */
void disk_alarm_raise(struct disk_alarm *alarm, enum disk_omen omen);

struct disk_probe_options {
    struct disk_alarm *alarm;
    struct machine *guest;
    struct page_pool *pages;
    const struct disk_port *port;
    uint64_t content; /* the high bits of the pages that it writes */
    sim_time gap_ns;  /* B1 */
    uint32_t depth;   /* 1, but for B4 */
    bool is_on_call;  /* it probes only after disk_probe_call, and not at its start or an alarm */
    /* Sets the place of a read or write, and may change its `op` and give its data. `ordinal` differs each time. False:
     * the load makes no requests now. */
    bool (*aim)(void *context, struct disk_request *request, uint64_t ordinal);
    /* B4; NULL for other loads. When it makes its next request, or write, after now; or SIM_NEVER. */
    sim_time (*next)(void *context, bool writes);
    void (*answered)(void *context, sim_time took_ns); /* may be NULL */
    void *context;
};
struct disk_probe;
/* For a guest that has just started or arrived: it probes at once. */
struct disk_probe *disk_probe_new(const struct disk_probe_options *options);
void disk_probe_free(struct disk_probe *probe); /* takes NULL */
/* It probes once, soon, unless it is about to or under way. */
void disk_probe_call(struct disk_probe *probe);
/* It probes soon, because the next request of its load is overdue. */
void disk_probe_retry(struct disk_probe *probe);
/* Whether it looks for a small part of the disk that has failed. */
bool disk_probe_searches(const struct disk_probe *probe);
/* On the guest's clock; SIM_NEVER while none is under way. */
sim_time disk_probe_waits_since(const struct disk_probe *probe);
uint32_t disk_probe_under_way(const struct disk_probe *probe);

#endif

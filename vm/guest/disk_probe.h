/* vm/guest/disk_probe.h - sends extra disk requests in a scaled run, so that short outages are seen.
 *
 * A run that is scaled by N issues only one in N requests of a guest's disk load; these are the
 * load's *samples*. For example, a load of 100 requests a second that is scaled by 1,000 has a sample
 * every 10 s, and would usually miss an outage of 2 s. So whatever may begin an outage, such as a
 * fault or an order, raises an *alarm*. Each load and ledger then issues *test requests* of one page
 * for some seconds.
 *
 * A test request stands only for itself, and not for N requests (sim/kernel/weights.h). It counts
 * towards stalls and failures, but not towards throughput. It is not saved with the guest.
 *
 *  B1. Test requests come no more often than the load's own requests would in an unscaled run.
 *  B2. A test request writes only where the load's samples have written or will write next. So test
 *      requests hardly make dynamic disks, the logs of replicas or the marks of mirrors grow sooner:
 *      by one write, and by one more for each write that hangs.
 *  B3. A failed test request is followed by another, until a request succeeds.
 *  B4. A *quiet* load has at most four requests a second, so the instant of one request decides when
 *      a stall begins. The test requests of a quiet load are therefore exactly the requests of the
 *      unscaled run: the same reads and writes at the same instants, and as many at once. After a fault
 *      or an order they continue at least up to the next write, and after a fault for half a minute.
 *  B5. A load writes once before its VM migrates. In an unscaled run the load would have written
 *      recently, so the migration's pause has to store the tables of a growing disk and the log of a
 *      replica.
 *
 * While one test request hangs, a load with a `depth` over 1 goes on making test requests. Once two
 * hang, the load stands still, as it would with all its `depth` taken. A ledger's test requests
 * write its next record ahead of time, flush and read. What test requests have written counts N
 * times among the bytes that a replica sends or loses. On a node whose guests make requests, an
 * iSCSI connection counts its silence from the fault (rt_struck_at). */
#ifndef ORRERY_VM_DISK_PROBE_H
#define ORRERY_VM_DISK_PROBE_H

#include "san/disk/disk_request.h"
#include "sim/machine/machine.h"

/* Triggers the test requests of all loads and ledgers of a run. */
struct disk_alarm;
struct disk_alarm *disk_alarm_new(struct sim *sim, uint32_t origin);
void disk_alarm_free(struct disk_alarm *alarm); /* accepts NULL */

/* The reason for an alarm. */
enum disk_omen {
    OMEN_CHANGE, /* The cluster has changed. A few test requests suffice. */
    OMEN_ORDER,  /* The first test requests follow each other closely. */
    OMEN_FAULT,
    OMEN_PARTIAL_FAULT, /* The fault may affect only a small part of a disk. Reads search for it. */
};
/* Raises the alarm. The call only schedules an event, and issues no request itself. */
void disk_alarm_raise(struct disk_alarm *alarm, enum disk_omen omen);
/* Announces that the guest with this origin may soon be handed over (B5). Like disk_alarm_raise, it
 * only schedules an event. */
void disk_alarm_departure(struct disk_alarm *alarm, uint32_t origin);

struct disk_probe_options {
    struct disk_alarm *alarm;
    struct machine *guest;
    struct page_pool *pages;
    const struct disk_port *port;
    uint64_t content; /* The high bits of the pattern pages that it writes. */
    sim_time gap_ns;  /* The least time between two test requests (B1). */
    uint32_t depth;   /* The most requests at once: 1, except for a quiet load (B4). */
    bool
        is_on_call; /* Test requests come only from disk_probe_call, and not at the start or from alarms. */
    /* Sets the location of a test request, and may change its `op` and supply its data.
     * `ordinal` differs in each call. Returns false if the load issues no requests now. */
    bool (*aim)(void *context, struct disk_request *request, uint64_t ordinal);
    /* Returns when a quiet load issues its next request, or with `writes` its next write, or
     * SIM_NEVER (B4). NULL for other loads. */
    sim_time (*next)(void *context, bool writes);
    void (*answered)(void *context, sim_time took_ns); /* may be NULL */
    void *context;
};
struct disk_probe;
/* Creates the source of test requests for a guest that has just started or arrived. It starts at
 * once, unless `is_on_call`. */
struct disk_probe *disk_probe_new(const struct disk_probe_options *options);
void disk_probe_free(struct disk_probe *probe); /* accepts NULL */
/* Schedules one test request, unless one is already scheduled or in progress. */
void disk_probe_call(struct disk_probe *probe);
/* Schedules a test request soon, because the load's next request is overdue. */
void disk_probe_retry(struct disk_probe *probe);
/* Returns whether the test requests are searching for a small failed part of the disk. */
bool disk_probe_searches(const struct disk_probe *probe);
/* Returns when the oldest outstanding test request began, on the guest's clock, or SIM_NEVER. */
sim_time disk_probe_waits_since(const struct disk_probe *probe);
/* Returns the number of test requests in progress. */
uint32_t disk_probe_under_way(const struct disk_probe *probe);

#endif

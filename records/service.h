/* records/service.h - the intervals in which a VM or a resource fell short of its service.
 *
 * checks/service keeps this record for a run. It knows neither the scenario nor the world, so that a
 * reader of recordings can keep it too.
 *
 *  S1. An interval is a state of the world. It does not depend on what an expectation asks.
 *  S2. The intervals of LACK_RUNNING are the downtimes of records/downtime.h, and those of a cut way
 *      are the gaps of records/reachability.h.
 *  S3. Intervals may overlap: a VM that is down can also lack its disks.
 *  S4. A loss that happens in an instant has an interval without length, and an amount.
 *  S5. An interval's cause is what made it begin. What came later and prolonged it is a second cause.
 *      Both are recorded, and an interval without a chain of records has no item (docs/internals/causes.md). */
#ifndef ORRERY_RECORDS_SERVICE_H
#define ORRERY_RECORDS_SERVICE_H

#include "records/lack.h"
#include "sim/types.h"

/* A pause, a wait or a gap is an interruption from this length on. */
#define LACK_NOTABLE_NS SIM_S

/* Each row has the constant, the lack that it explains, and its name. */
/* clang-format off */
#define LACK_REASON_LIST(ROW) \
    ROW(BY_NOTHING,            LACK_NONE,         "nothing") \
    ROW(BY_PAUSE,              LACK_RUNNING,      "a pause") \
    ROW(BY_MISSING_PAGE,       LACK_RUNNING,      "a missing page") \
    ROW(BY_HOST_OFF,           LACK_RUNNING,      "a host without power") \
    ROW(BY_HOST_FROZEN,        LACK_RUNNING,      "a frozen host") \
    ROW(BY_CUT_OFF_HOST,       LACK_RUNNING,      "a host that was cut off") \
    ROW(BY_PROLONGED_PAUSE,    LACK_RUNNING,      "a pause in which it failed") \
    ROW(BY_LOST_LEASE,         LACK_RUNNING,      "an expired lease") \
    ROW(BY_WATCHDOG,           LACK_RUNNING,      "the watchdog of its host") \
    ROW(BY_STOPPED_GUEST,      LACK_RUNNING,      "a stopped guest") \
    ROW(BY_HUNG_GUEST,         LACK_RUNNING,      "a hung guest") \
    ROW(BY_FENCING,            LACK_RUNNING,      "a reset or a fence agent") \
    ROW(BY_CLUSTER,            LACK_RUNNING,      "a stop by its cluster or host") \
    ROW(BY_MAINTENANCE,        LACK_RUNNING,      "the maintenance of its volume") \
    ROW(BY_OTHER_ORDER,        LACK_RUNNING,      "an order for another part") \
    ROW(BY_FAILED_FAILOVER,    LACK_RUNNING,      "a planned failover that did not finish") \
    ROW(BY_FAILED_ORDER,       LACK_RUNNING,      "an order that did not go as planned") \
    ROW(BY_SWITCHING_OFF,      LACK_RUNNING,      "a stop by an order or by its guest") \
    ROW(BY_FAILED_START,       LACK_RUNNING,      "a start that never came") \
    ROW(BY_NO_HOLDER,          LACK_RUNNING,      "no holder") \
    ROW(BY_OFFLINE_VOLUME,     LACK_DISKS,        "an offline volume") \
    ROW(BY_BROKEN_STORAGE,     LACK_DISKS,        "a disk or an array that is out of service") \
    ROW(BY_NO_STORAGE_PATH,    LACK_DISKS,        "no path to its storage") \
    ROW(BY_STALL,              LACK_DISKS,        "requests without an answer") \
    ROW(BY_FAILED_REQUESTS,    LACK_DISKS,        "failed requests") \
    ROW(BY_DISK_LEFT_BEHIND,   LACK_DISKS,        "a disk that a failover left behind") \
    ROW(BY_CUT_WAY,            LACK_REACHABILITY, "a cut way") \
    ROW(BY_LOSSY_LINK,         LACK_REACHABILITY, "a link that loses most pings") \
    ROW(BY_STALE_SWITCH,       LACK_REACHABILITY, "a switch that has not learnt its new port") \
    ROW(BY_NO_ROUTE,           LACK_REACHABILITY, "no route from any client") \
    ROW(BY_PAGING,             LACK_WORK,         "paging") \
    ROW(BY_POST_COPY,          LACK_WORK,         "waits for pages in post-copy") \
    ROW(BY_THROTTLE,           LACK_WORK,         "the throttle of its migration") \
    ROW(BY_BUSY_HOST,          LACK_WORK,         "a shortage of CPU time") \
    ROW(BY_UNFINISHED_BOOT,    LACK_SERVICES,     "a boot that did not finish") \
    ROW(BY_UNREADY_SERVICE,    LACK_SERVICES,     "a service that is not ready") \
    ROW(BY_PAUSED_SERVICE,     LACK_SERVICES,     "a paused service") \
    ROW(BY_LOST_WRITES,        LACK_DATA,         "a failover to an older copy") \
    ROW(BY_MISSING_RECORDS,    LACK_DATA,         "missing records") \
    ROW(BY_DAMAGED_RECORDS,    LACK_DATA,         "damaged records") \
    ROW(BY_SECOND_INSTANCE,    LACK_DATA,         "a second instance in its cluster") \
    ROW(BY_SECOND_SITE,        LACK_DATA,         "a second instance at another site") \
    ROW(BY_PAGES_AT_SOURCE,    LACK_DATA,         "pages that only its former host has") \
    ROW(BY_CRITICAL_REPLICA,   LACK_DATA,         "a replica in critical health") \
    ROW(BY_WARNED_REPLICA,     LACK_DATA,         "a replica with a warning") \
    ROW(BY_REPLICA_HOST_DOWN,  LACK_DATA,         "a replica on a node that is down") \
    ROW(BY_MISSING_COPY,       LACK_DATA,         "a missing copy") \
    ROW(BY_RETIRED_DRIVE,      LACK_DATA,         "a retired drive that is not rebuilt") \
    /* The list ends here. */
/* clang-format on */

#define LACK_REASON_CONSTANT(constant, lack, name) constant,
enum lack_reason { LACK_REASON_LIST(LACK_REASON_CONSTANT) LACK_REASONS };
#undef LACK_REASON_CONSTANT

struct lack_reason_row {
    enum lack lack;
    const char *name;
};

extern const struct lack_reason_row lack_reasons[LACK_REASONS];

struct lack_subject {
    enum lack_subject_kind { SUBJECT_VM, SUBJECT_RESOURCE, SUBJECT_VOLUME, SUBJECT_DRIVE } kind;
    uint32_t index; /* In the caller's numbering, as are nodes and items. */
};

struct lack_cause {
    enum lack_reason reason;
    uint32_t item; /* The fault or order of the timeline, or SIM_NONE if none is known. */
    /* The lack is that fault and no more, and nothing in the world could have shortened it. */
    bool is_just_the_fault;
};

/* What a stall has waited for, as far as the state of a volume shows that. */
struct lack_awaited {
    enum { AWAITED_UNKNOWN, AWAITED_COORDINATOR, AWAITED_SILENT_OSDS } kind;
    uint32_t volume;
    uint32_t last_coordinator; /* Only for AWAITED_COORDINATOR. */
};

struct outage; /* checks/judge/cluster/judge_groups.h */

struct lack_interval {
    struct lack_subject subject;
    enum lack lack;
    sim_time from, until; /* While the lack lasts, `until` is the present. */
    bool has_ended;
    struct lack_cause cause;
    struct lack_cause prolonged; /* Its reason is BY_NOTHING if there is no second cause. */
    struct lack_awaited awaited;

    /* How much was lost: records, requests or pages if the reason counts those, and else a time. For
     * a gap, that is the time in which the VM ran; for LACK_WORK, the time that it was denied; for
     * a stall, its longest single wait; and for an unhealthy replica, the age of its copy. */
    int64_t amount;
    uint32_t node;       /* Where a VM ran when the lack began, or SIM_NONE. */
    const char *part;    /* The name of the place, client, node or service concerned, or NULL. */
    const char *network; /* The name of the network of a gap, or NULL. */
    bool is_partial;     /* A gap left some way to the VM open. */
    bool has_restarted;  /* A VM came back by a boot. */
    /* The phases and the outcome of a VM's downtime. It is NULL for other lacks, and if the VM never ran. */
    const struct outage *outage;
};

/* Intervals, sorted by subject and then by their start. */
struct lack_record {
    struct lack_interval *items;
    uint32_t count, capacity;
};

/* Appends a copy of the interval, with the lack that its reason explains. */
void lack_record_add(struct lack_record *record, struct lack_interval interval);
/* Restores the order after additions. Intervals with equal starts keep their order. */
void lack_record_sort(struct lack_record *record);
/* Frees the intervals, and leaves an empty record. */
void lack_record_close(struct lack_record *record);
/* Returns the intervals of one subject, which are borrowed from the sorted record. */
struct lack_record lack_record_of(const struct lack_record *record, struct lack_subject subject);

/* Returns for how long two intervals overlap, or 0. */
sim_time lack_overlap(const struct lack_interval *first, const struct lack_interval *second);
/* Returns whether the interval is a pause, after which the VM goes on with its memory. */
bool lack_is_pause(const struct lack_interval *interval);
/* Returns whether the VM was denied a second or more of work, and most of the interval's time. */
bool lack_is_starvation(const struct lack_interval *interval);
/* Returns whether the interval says that a VM's storage was out of service. */
bool lack_is_lost_storage(const struct lack_interval *interval);
/* Returns for how long within the interval its VM was not down. Pauses of less than a second do not
 * count as downtime here. `own` has the intervals of that VM. */
sim_time lack_time_while_up(const struct lack_record *own, const struct lack_interval *interval);
/* Returns whether a request of the VM waited in vain for a second or more during the interval. */
bool lack_was_met_by_request(const struct lack_record *own, const struct lack_interval *interval);

#endif

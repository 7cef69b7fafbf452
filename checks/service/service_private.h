/* checks/service/service_private.h - the functions from which run_service.c builds the record of
 * service.
 *
 * The record lists the intervals in which a subject lacked something, such as a VM that did not run
 * from 10 s to 40 s. Each kind of lack has a file, with one or both of these functions:
 *
 *  - `NAME_add` appends the intervals that the judge's facts already have.
 *  - `NAME_state` says what a subject lacks at present. run_service.c turns the changes of that state
 *    into intervals. */
#ifndef ORRERY_CHECKS_SERVICE_PRIVATE_H
#define ORRERY_CHECKS_SERVICE_PRIVATE_H

#include "checks/judge/facts.h"
#include "checks/service/run_service.h"
#include "checks/spare/spare.h"

struct lack_state {
    enum lack_reason reason; /* BY_NOTHING if nothing is lacking. */
    const char *part, *network;
    uint32_t item; /* The fault or order that holds the subject in this state, or SIM_NONE. */
};

/* Returns an interval whose amount is its length. `until` is SIM_NEVER if the lack lasts. */
struct lack_interval lack_interval_of(const struct judge *judge, struct lack_subject subject,
                                      enum lack_reason reason, sim_time from, sim_time until);

static inline struct lack_subject lack_subject_vm(uint32_t vm)
{
    return (struct lack_subject){SUBJECT_VM, vm};
}

/* Returns whether a target of a fault was a machine that was off when the fault began. */
bool service_target_was_off(const struct judge *judge, uint32_t item, uint32_t target);

void running_add(struct lack_record *record, const struct judge *judge);
struct lack_state running_state_of_resource(const struct judge *judge, uint32_t resource);

/* The disks, links, switches, arrays and controllers that are out of service. */
struct storage_losses {
    struct spare_loss *items; /* In the order in which they began. */
    uint32_t *causes;         /* For each, its item or SIM_NONE. */
    uint32_t count, capacity;
};

/* A time in which a shared volume had no coordinator. */
struct vacancy {
    uint32_t last_coordinator; /* SIM_NONE if there was no such time. */
    sim_time until;            /* SIM_NEVER if the volume still has none. */
};

void disks_add(struct lack_record *record, const struct judge *judge);
/* Replaces the losses by the present ones. */
void disks_find_losses(const struct judge *judge, struct storage_losses *losses);
struct lack_state disks_state_of_vm(const struct judge *judge, const struct storage_losses *losses,
                                    uint32_t vm);
/* The same for a VM that is not on, and so lacks nothing but could not start. */
struct lack_state disks_state_of_idle_vm(const struct judge *judge,
                                         const struct storage_losses *losses, uint32_t vm);
struct lack_state disks_state_of_volume(const struct judge *judge, uint32_t volume);
/* Returns the vacancy of a volume that fills at least half of a wait. */
struct vacancy disks_find_vacancy(const struct judge *judge, uint32_t volume, sim_time from,
                                  sim_time until);

void reachability_add(struct lack_record *record, const struct judge *judge);
/* Notes for each link 1 + the fault in force that loses most of its pings, but not all, or else 0.
 * Returns whether there is such a link. */
bool reachability_find_lossy_links(const struct judge *judge, uint32_t *lossy_by);
struct lack_state reachability_state(const struct judge *judge, const uint32_t *lossy_by,
                                     uint32_t vm);

/* An unbroken series of long waits of one guest for CPU time (vm/guest/cpu_waits.h). */
struct cpu_shortage {
    sim_time from, until, waited_ns;
    sim_time next_wait_by; /* The shortage is over if no further wait has ended by then. */
};

struct cpu_shortages {
    struct lack_record earlier;  /* The earlier shortages that starved their VM. */
    struct cpu_shortage *latest; /* One for each VM. */
    struct lack_record stolen;   /* What guests were denied between each start and the next stop. */
};

void work_take_wait(struct cpu_shortages *shortages, struct judge *judge,
                    const struct record *record);
void work_take_stolen(struct cpu_shortages *shortages, struct judge *judge,
                      const struct record *record);
/* Needs a sorted record, gives its intervals of paging their amounts, and sorts it again. */
void work_add(struct lack_record *record, const struct judge *judge,
              const struct cpu_shortages *shortages);
struct lack_state work_state(const struct judge *judge, uint32_t vm);

void data_add(struct lack_record *record, const struct judge *judge);

/* Completes the causes of a sorted record. `idle_losses` has the intervals of disks_state_of_idle_vm. */
void causes_find(struct lack_record *record, const struct judge *judge,
                 const struct lack_record *idle_losses);
/* Marks the intervals of one subject that are just their fault. */
void excuses_find(const struct judge *judge, const struct lack_record *own);

#endif

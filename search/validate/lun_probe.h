/* search/validate/lun_probe.h - SCSI commands to one LUN, from the nodes of a trial, over iSCSI. */
#ifndef ORRERY_SEARCH_VALIDATE_LUN_PROBE_H
#define ORRERY_SEARCH_VALIDATE_LUN_PROBE_H

#include "san/iscsi/iscsi_paths.h"
#include "search/validate/trial.h"

/* The commands that a member can send. READ and WRITE access one page in the middle of the LUN. */
enum lun_command {
    PROBE_OPEN,
    PROBE_CLOSE,
    PROBE_WRITE, /* Writes the member's own pattern. */
    PROBE_READ,  /* Fails with MISCOMPARE unless it reads the pattern of member `other`. */
    PROBE_REGISTER,
    PROBE_RESERVE,
    PROBE_PREEMPT,       /* Preempts the key of member `other`. */
    PROBE_VERIFY_HOLDER, /* Fails with MISCOMPARE unless member `other` holds the reservation. */
};

struct lun_probe {
    struct trial *trial;
    uint32_t lun;
    const char *name;
    member_set members; /* The set of members that have the LUN open. */
    struct probe_port {
        /* NULL if the LUN is not presented to the member. */
        const struct iscsi_disk_options *options;
        struct iscsi_disk *disk;
        enum rt_error error; /* The result of the member's last command. */
        sim_time latency_ns;
    } ports[MEMBERS_MAX];
};

/* Logs in from a set of members, and waits for their paths. */
void lun_probe_open(struct lun_probe *probe, struct trial *trial, uint32_t lun, member_set members);
void lun_probe_close(struct lun_probe *probe);
/* Sends the command from all of `members` at the same instant. Returns the set of members for
 * which it succeeded. */
member_set lun_probe_all(struct lun_probe *probe, member_set members, enum lun_command command,
                         uint32_t other);
/* Sends the command from one member, and returns the result. */
enum rt_error lun_probe_one(struct lun_probe *probe, uint32_t member, enum lun_command command,
                            uint32_t other);
/* Returns the number of working paths from the member to the active controller. */
uint32_t lun_probe_paths(const struct lun_probe *probe, uint32_t member);
/* Returns a clause that describes the result of a command. */
const char *lun_probe_words(enum rt_error err);

/* Calls `test` with each LUN that at least `members_min` members can open, all in one trial. */
void lun_probe_each(struct validator *v, uint32_t members_min,
                    void (*test)(struct lun_probe *probe, void *context), void *context);
/* Returns the array's LUN that the most members can open, which represents the array in tests.
 * Returns SIM_NONE if no member can open any of its LUNs. */
uint32_t representative_lun(const struct validator *v, uint32_t san);
/* Returns a sentence that says what to change so that the node can see the LUN. */
const char *lun_access_remedy(struct validator *v, uint32_t lun, uint32_t node);

#endif

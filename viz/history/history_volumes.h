/* viz/history/history_volumes.h - how each node reached each shared volume, and the words for it. */
#ifndef ORRERY_VIZ_HISTORY_VOLUMES_H
#define ORRERY_VIZ_HISTORY_VOLUMES_H

#include "viz/history/history.h"
#include "words/report_text.h"

/* The states of the record volume.access. */
enum history_way {
    HISTORY_NO_ACCESS,
    HISTORY_DIRECT,
    HISTORY_REDIRECTED,
    HISTORY_HELD_UP,
    HISTORY_OFFLINE,
    HISTORY_MAINTENANCE,
    HISTORY_WAYS
};

struct history_access {
    sim_time at;
    enum history_way way;
    const char *reason; /* "" for none */
    uint32_t through;   /* the machine that carries redirected I/O, or SIM_NONE */
    bool coordinates;
    bool is_mirror; /* its best way leads through the coordinator, and counts as HISTORY_DIRECT */
};

/* One volume or share on one node. */
struct history_mount {
    const char *volume; /* "Volume1" */
    uint32_t machine;
    struct history_access *changes;
    uint32_t change_count;
    bool is_share;
    bool was_disturbed; /* it was redirected, or something changed while it was direct */
};

/* Whether it lost its power at some time from `from` to `until`. */
bool history_went_off(const struct history_machine *machine, sim_time from, sim_time until);
/* NULL while the node has no access, as after a loss of power. */
const struct history_access *history_access_at(const struct history *history,
                                               const struct history_mount *mount, sim_time at);
/* The mount of a node that is worst off; among equals, one that it coordinates. NULL for none.
 * Shares do not count, because a node also connects to those that it does not use. */
const struct history_mount *history_worst_mount(const struct history *history, uint32_t machine,
                                                sim_time at);
/* "redirected through node1 (no path to the LUN)", or in brief "via node1". */
void history_add_access(struct report_text *text, const struct history *history,
                        const struct history_access *access, bool brief);

#endif

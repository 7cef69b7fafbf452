/* viz/history/history_patches.h - what patches did to hosts, and what the cluster had to spare. */
#ifndef ORRERY_VIZ_HISTORY_PATCHES_H
#define ORRERY_VIZ_HISTORY_PATCHES_H

#include "viz/history/history_clusters.h"

/* A step lasts until the next of its machine. */
struct history_patch_step {
    sim_time at;
    uint32_t step;   /* enum patch_step */
    const char *why; /* it waits, has failed or is skipped; else "" */
};

/* From the first step of a patch to its last. Without a patch, the time in which at least two hosts
 * were paused one after the other, as for a patch by hand. `until` is 0 if there is neither. */
struct patch_night {
    sim_time from, until;
    bool is_ordered; /* by `patch` */
};
struct patch_night patch_night_of(const struct history *history);
/* Whether one of its hosts is ever patched or paused. */
bool patch_touches(const struct history *history, const struct history_cluster *cluster);

/* What one more crash would have cost; the worst comes last. */
enum spare_lack {
    SPARE_ENOUGH,
    SPARE_NO_COPY,   /* a mirror is not healthy */
    SPARE_NO_MEMORY, /* the VMs need more than the hosts in service have, without the largest */
    SPARE_NO_VOTE,
    SPARE_LACKS
};
/* Words that follow "One more crash could have". */
extern const char *const spare_costs[SPARE_LACKS];

struct spare_span {
    sim_time from, until;
    enum spare_lack lack; /* the worst */
};
/* The next time in which the cluster lacks something; start with zeros. False behind the last. */
bool spare_next_lack(const struct history *history, const struct history_cluster *cluster,
                     struct spare_span *span);
/* The same for one lack, also while something worse is lacking. */
bool spare_next_of(const struct history *history, const struct history_cluster *cluster,
                   enum spare_lack lack, struct spare_span *span);
/* The sum of those. */
sim_time spare_time_lacking(const struct history *history, const struct history_cluster *cluster,
                            enum spare_lack lack);

#endif

/* viz/history/history_mirrors.h - how healthy each mirrored volume was, and the drives of pools. */
#ifndef ORRERY_VIZ_HISTORY_MIRRORS_H
#define ORRERY_VIZ_HISTORY_MIRRORS_H

#include "base/report_text.h"
#include "cluster/pool/pool_records.h"
#include "viz/history/history.h"

struct history_health {
    sim_time at;
    enum pool_health health;
    /* The current and the full number of copies. Both are 0 in old recordings. */
    uint32_t copies, of;
    uint64_t left_bytes;    /* The bytes that remain to be repaired. */
    uint64_t waiting_bytes; /* Further bytes, whose repair cannot run now. */
};

struct history_mirror {
    const char *volume; /* The volume's name, as in struct history_mount. */
    int64_t epoch;
    uint32_t coordinator; /* The machine of the latest coordinator, or SIM_NONE. */
    struct history_health *changes;
    uint32_t change_count;
};

struct history_drive_change {
    sim_time at;
    enum pool_drive_state state;
    uint32_t permille; /* The allocated share of the drive. */
};

struct history_drive {
    uint32_t machine;
    struct history_drive_change *changes;
    uint32_t change_count;
};

const struct history_drive_change *history_drive_at(const struct history_drive *drive, sim_time at);
/* Returns whether the mirror is a volume of the cluster. */
bool history_mirror_is_of(const struct history_mirror *mirror,
                          const struct history_cluster *cluster);
const struct history_health *history_health_at(const struct history_mirror *mirror, sim_time at);
/* Appends a mirror's health, as in "being repaired, 1.2 GiB left" or, with `brief`, "repairing". */
void history_add_health(struct report_text *text, const struct history_health *health, bool brief);

#endif

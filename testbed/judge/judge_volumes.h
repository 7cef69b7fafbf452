/* testbed/judge/judge_volumes.h - what the judge knows of shared volumes, and of each node's access. */
#ifndef ORRERY_TESTBED_JUDGE_VOLUMES_H
#define ORRERY_TESTBED_JUDGE_VOLUMES_H

#include "cluster/members/members.h"
#include "cluster/volumes/csv_records.h"
#include "testbed/judge/judge.h"

/* One node's access to one volume. */
struct judge_access {
    enum csv_state state;
    enum csv_reason reason;
    sim_time since;
    /* Of all its redirected I/O; complete when the run has ended. */
    sim_time redirected_ns[CSV_REASONS];
    uint64_t requests, bytes;
    sim_time busy_ns;
    uint32_t through, network; /* the node and the network that last carried it; SIM_NONE */
    struct volume_event *last_event;
};

struct judge_volume {
    uint32_t coordinator; /* a node; SIM_NONE while the volume is not mounted */
    int64_t epoch;
    uint32_t mounts;
    bool was_given_up; /* by its last coordinator, in order */
    sim_time vacant_since, longest_vacancy_ns;
    uint64_t bytes, free_bytes;
    uint32_t growth_waits, foreign_files, problems;
    const char *foreign_file, *problem;  /* the first of each */
    const struct judge_cluster *cluster; /* NULL before the first record about the volume */
    struct judge_access access[MEMBERS_MAX];
};

/* A record that the report lists. */
struct volume_event {
    struct volume_event *next;
    sim_time at;
    enum csv_record kind;
    uint32_t volume, node;
    union {
        struct volume_access_fields access;
        struct volume_snapshot_fields snapshot;
    } said;
    sim_time vacant_ns; /* of a mount */
    /* The short pause of a node, or its end, while the coordinator changes in order. Windows logs none. */
    bool is_of_hand_over;
};

/* How a VM was paused for want of its volume. */
struct judge_held_vm {
    uint32_t pauses, volume;
    enum csv_reason reason; /* of the last pause */
    bool had_other_reason;
    sim_time since, paused_ns;    /* `since` is SIM_NEVER while it is not paused */
    bool was_left_paused;         /* for an administrator, when there was room again */
    sim_time left_since, left_ns; /* that wait: since when, or 0; those that have ended */
};

const struct judge_volume *judge_volume(const struct judge *judge, uint32_t volume);
const struct volume_event *judge_volume_events(const struct judge *judge);
const struct judge_held_vm *judge_held_vm(const struct judge *judge, uint32_t vm);
/* The value of the property `state`. */
const char *judge_volume_state(const struct judge_volume *volume);

#endif

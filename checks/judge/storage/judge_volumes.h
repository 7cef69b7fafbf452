/* checks/judge/storage/judge_volumes.h - what the judge knows of shared volumes, and of each node's access. */
#ifndef ORRERY_CHECKS_JUDGE_VOLUMES_H
#define ORRERY_CHECKS_JUDGE_VOLUMES_H

#include "checks/judge/judge.h"
#include "cluster/members/members.h"
#include "cluster/volumes/csv_records.h"

/* One node's access to one volume. */
struct judge_access {
    enum csv_state state;
    enum csv_reason reason;
    sim_time since;
    /* The totals of the node's redirected I/O; complete only after the run. */
    sim_time redirected_ns[CSV_REASONS];
    uint64_t requests, bytes;
    sim_time busy_ns;
    /* The node and the network that last carried redirected I/O, or SIM_NONE. */
    uint32_t through, network;
    struct volume_event *last_event;
    bool has_delayed_drain; /* A drain of the node has waited for a backup of the volume. */
};

struct judge_volume {
    uint32_t coordinator; /* a node; SIM_NONE while the volume is not mounted */
    uint32_t former;      /* The coordinator that it lost last, if it has lost one. */
    int64_t epoch;
    uint32_t mounts;
    bool was_given_up; /* The last coordinator unmounted the volume cleanly. */
    sim_time vacant_since, longest_vacancy_ns;
    /* While the volume has failed although a node has a path: by when the cluster tries it. Else 0. */
    sim_time retry_due_at;
    bool has_awaited_retry; /* It has been in that state. */
    uint64_t bytes, free_bytes;
    uint32_t growth_waits, foreign_files, problems;
    /* The first foreign file and the first problem that were reported. */
    const char *foreign_file, *problem;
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
    sim_time vacant_ns; /* For a mount: how long the volume had no coordinator. */
    uint32_t former;    /* For a mount: the coordinator before that. */
    /* The event begins or ends a node's short pause during a clean change of coordinator.
     * Windows logs no such events. */
    bool is_of_hand_over;
};

/* The pauses of a VM whose volume was unavailable or full. */
struct judge_held_vm {
    uint32_t pauses, volume;
    enum csv_reason reason;    /* The reason for the last pause. */
    sim_time since, paused_ns; /* `since` is SIM_NEVER while the VM is not paused. */
    /* When space was free again, the VM stayed paused for an administrator to resume. */
    bool was_left_paused;
    /* The start of the current wait for an administrator (or 0), and the total of the finished
     * waits. */
    sim_time left_since, left_ns;
};

const struct judge_volume *judge_volume(const struct judge *judge, uint32_t volume);
const struct volume_event *judge_volume_events(const struct judge *judge);
const struct judge_held_vm *judge_held_vm(const struct judge *judge, uint32_t vm);
/* Returns the latest `retry_due_at` of all volumes. */
sim_time judge_volumes_retry_due(const struct judge *judge);
/* Returns the value of the volume's property `state`. */
const char *judge_volume_state(const struct judge_volume *volume);

#endif

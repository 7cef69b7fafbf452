/* servers/plans/walk_map.h - what the walk (server_walk.c) knows of the run without faults.
 *
 * The map says whom a fault can strike, at which instants, and what that is likely to cost. For a
 * migration between two hosts, it has both hosts and about ten stops. servers/trials/walk_survey.h
 * fills it in. It has no pointers, so it can be sent through a pipe.
 *
 * *Work* is the simulated time for which the guests' processors were busy. It stands for CPU time, and is
 * the same on every machine. */
#ifndef ORRERY_SEARCH_WALK_MAP_H
#define ORRERY_SEARCH_WALK_MAP_H

#include "language/yaml/name_range.h"
#include "search/fuzz/plans/draft.h"

#define WALK_SERVERS_MAX     32U
#define WALK_STOPS_MAX       16U
#define WALK_CONNECTIONS_MAX 3U

struct walk_server {
    uint32_t vm;
    char name[NAME_BYTES_MAX + 1];
    uint32_t first_peer;      /* The first VM that has the same image and services. */
    uint32_t container_count; /* The isolated containers that a fault can strike alone. */
    uint32_t fault_kinds;     /* A bit for each of server_fault_kinds that the VM can suffer. */
    uint32_t ending_period;   /* One of so many plans gets an ending (ending.h, N6); 0 for none. */
};

/* An instant within a step of an event, such as the first round of a migration. */
struct walk_stop {
    sim_time at;
    sim_time rest_work_ns; /* The work from here to the end of the window. */
    /* Connections between servers that are open at this instant, each to another port. */
    struct server_connection connections[WALK_CONNECTIONS_MAX];
    uint32_t connection_count;
};

struct walk_map {
    struct walk_server servers[WALK_SERVERS_MAX];
    struct walk_stop stops[WALK_STOPS_MAX]; /* The stops nearest to a hand-over come first. */
    uint32_t server_count, stop_count;
    uint32_t node_count;     /* The nodes that have servers. */
    sim_time window_work_ns; /* The work of all guests in the window. */
    sim_time start_work_ns;  /* The work before the window, for each server. */
};

#endif

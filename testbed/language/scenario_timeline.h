/* testbed/language/scenario_timeline.h - the actions of a scenario.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_TESTBED_SCENARIO_TIMELINE_H
#define ORRERY_TESTBED_SCENARIO_TIMELINE_H

#include "testbed/language/scenario_faults.h"
#include "testbed/language/scenario_machines.h"
#include "testbed/language/scenario_policy.h"

struct expression;

/* `over`, where the action has one, is a network that both ends have a NIC on: as written, or else the first of the
 * sender's NICs for which that holds. */
struct scenario_ping {
    const struct yaml_node *source;
    struct scenario_part from, to; /* node, client or VM */
    uint32_t over;
    int64_t every_ns;
    int64_t size_bytes;
    int64_t timeout_ns;
    int64_t count; /* QUANTITY_ABSENT: until it is stopped or the run ends */
};

enum scenario_pace { SCENARIO_PACE_UNSET, SCENARIO_EVERY, SCENARIO_THINK };

struct scenario_request {
    const struct yaml_node *source;
    struct scenario_part from, to;
    uint32_t over;
    int64_t port;
    int64_t size_bytes, response_bytes;
    enum scenario_pace pace; /* which of the two is given, the other is QUANTITY_ABSENT */
    int64_t every_ns;        /* start of request to start of the next; late ones follow at once */
    int64_t think_ns;        /* end of response to start of the next */
    int64_t timeout_ns;      /* then the connection is given up and made again */
};

/* The player's machine is `to`; what serves it is a service of the guest of `from`. */
struct scenario_video {
    const struct yaml_node *source;
    struct scenario_part from, to;
    uint32_t over;
    int64_t rate_bps;
    int64_t frames_per_hour;
    int64_t buffer_ns;
    int64_t for_ns; /* QUANTITY_ABSENT: until it is stopped or the run ends */
    int64_t port;
};

enum scenario_bulk_content { SCENARIO_BULK_PATTERN, SCENARIO_BULK_ZERO, SCENARIO_BULK_LITERAL };
enum scenario_bulk_congestion { SCENARIO_BULK_AS_MACHINE, SCENARIO_BULK_CUBIC, SCENARIO_BULK_RENO };

struct scenario_bulk_disk {
    const struct yaml_node *source; /* NULL: none */
    int model;                      /* number in disk_models */
    int64_t rate_bps;               /* QUANTITY_ABSENT: the model's */
};

struct scenario_bulk_compress {
    const struct yaml_node *source; /* NULL: none */
    int64_t to_ppb, rate_bps;
};

struct scenario_bulk {
    const struct yaml_node *source;
    struct scenario_part from, to;
    uint32_t over;
    int64_t bytes;
    enum scenario_bulk_content content;
    struct scenario_bulk_disk from_disk, to_disk;
    struct scenario_bulk_compress compress;
    int64_t port;
    enum scenario_congestion congestion; /* of the sender, decided */
    enum scenario_bulk_congestion congestion_as_written;
    bool close; /* closes the connection when all is acknowledged */
};

struct scenario_compress {
    const struct yaml_node *source; /* NULL: as the source node has it */
    int64_t workers;
};

enum scenario_zero_pages { SCENARIO_ZEROES_WRITTEN, SCENARIO_ZEROES_SKIPPED };

struct scenario_migrate {
    const struct yaml_node *source;
    uint32_t vm;
    uint32_t
        to; /* node; SIM_NONE: a drain chooses it when it comes to that (its record drain.moves says which) */
    struct scenario_indices
        over; /* networks, tried in this order; those that the source node lacks are passed over */
    int64_t rounds;        /* the policy's, where it has a limit: another way to write it */
    int64_t threshold_ns;  /* the same */
    int64_t time_limit_ns; /* QUANTITY_ABSENT: none */
    enum scenario_when_busy when_busy; /* SCENARIO_AS_NODE: the source node's rule */
    int64_t priority;
    enum scenario_zero_pages zero_pages; /* of a quick one: it has neither policy nor compression */
    struct scenario_policy policy;
    struct scenario_compress compress;
    const char *storage; /* where its disks go; NULL: they stay */
};

enum scenario_method { SCENARIO_LIVE, SCENARIO_QUICK, SCENARIO_BY_PRIORITY };

/* The migrations of its VMs are items of their own, right behind its repetitions: one for each VM of the scenario, in their order, fired
 * when the drain comes to that VM. */
/* A return is a drain the other way: `node` is the one that is filled, and `to` names it alone. */
struct scenario_drain {
    const struct yaml_node *source;
    uint32_t node;
    struct scenario_indices to;   /* never empty */
    struct scenario_indices over; /* as written; empty: for each target its own */
    int64_t parallel;             /* QUANTITY_ABSENT: as the pairs allow */
    int64_t time_limit_ns;
    struct scenario_policy policy;
    struct scenario_compress compress;
    enum scenario_method method;
    int takes_storage;   /* not 0: VMs take their local disks along */
    uint32_t first_move; /* index into timeline */
    uint32_t undoes;     /* of a return: index into timeline of the drain; else SIM_NONE */
};

struct scenario_cancel {
    const struct yaml_node *source;
    uint32_t migration; /* index into timeline, of a migration */
};

enum scenario_power_verb {
    SCENARIO_POWER_ON,
    SCENARIO_POWER_OFF,
    SCENARIO_CRASH,
    SCENARIO_REBOOT,
    SCENARIO_FREEZE,
    SCENARIO_THAW,
    SCENARIO_PAUSE, /* VMs only, as is resume */
    SCENARIO_RESUME,
};

struct scenario_power {
    const struct yaml_node *source;
    struct scenario_part machine;
    enum scenario_power_verb verb;
};

struct scenario_force_resume {
    const struct yaml_node *source;
    uint32_t vm, node;
};

struct scenario_stop {
    const struct yaml_node *source;
    uint32_t what; /* index into timeline: a ping, request, bulk, video or fault */
};

/* The keyboard of a VM that is a machine. */
struct scenario_console {
    const struct yaml_node *source;
    uint32_t vm;
    const char *wait_for, *send; /* or NULL */
};

/* A row of action_table (action.h). Only those that other modules single out have a name here. */
enum scenario_action_kind {
    SCENARIO_ACTION_UNSET,
    SCENARIO_PING,
    SCENARIO_REQUEST,
    SCENARIO_BULK,
    SCENARIO_MIGRATE,
    SCENARIO_QUICK_MIGRATE, /* its action is a scenario_migrate, too */
    SCENARIO_CANCEL,
    SCENARIO_FAULT,
    SCENARIO_POWER,
    SCENARIO_FORCE_RESUME,
    SCENARIO_STOP,
    SCENARIO_VIDEO,
    SCENARIO_DRAIN,
    SCENARIO_RETURN, /* its action is a scenario_drain, too */
    SCENARIO_CONSOLE,
    SCENARIO_ACTIONS_MAX = 256 /* sizes a few arrays */
};

enum scenario_trigger { SCENARIO_TRIGGER_UNSET, SCENARIO_AT, SCENARIO_WHEN, SCENARIO_CALL };

/* The calls of rt/rt.h that a machine's software makes, or those of a guest. A text that is NULL matches any. */
struct scenario_call {
    const struct yaml_node *source;
    struct scenario_part machine;
    int name; /* enum call_name, or GUEST_CALL_NAME */
    const char *function, *task, *object, *after;
    const char *service;
    int64_t from_ns;
};

/* An item: at `at_ns`, or `delay_ns` after `when` became true for the nth time (each change from not true to true counts, and
 * being true at the start of the run) or after the nth `call`, the action is done. One that fires several times is as many items (timeline_expand.h). */
struct scenario_item {
    const struct yaml_node *source;
    const char *
        name; /* `as`, or the action's word and its number among its kind from 1: "ping1"; of repetitions with "-1" and so on */
    const char *given;       /* that name without the repetition */
    bool named;              /* the file has `as` */
    uint32_t repetition;     /* from 1 */
    uint32_t repetitions;    /* 1: fires once */
    int64_t every_ns, times; /* as written; QUANTITY_ABSENT: not given */
    enum scenario_trigger trigger;
    int64_t at_ns;
    struct expression *when;
    struct scenario_call call;
    int64_t delay_ns;
    int64_t nth;
    enum scenario_action_kind kind;
    bool of_checkup; /* an order that a checkup may give; these come behind all other items */
    bool of_drain;   /* fired by a drain, which it is a part of: ... */
    uint32_t drain;  /* ... index into timeline */
    union {
        struct scenario_ping ping;
        struct scenario_request request;
        struct scenario_bulk bulk;
        struct scenario_migrate migrate;
        struct scenario_cancel cancel;
        struct scenario_fault fault;
        struct scenario_power power;
        struct scenario_force_resume force_resume;
        struct scenario_stop stop;
        struct scenario_video video;
        struct scenario_drain drain;
        struct scenario_console console;
    } action;
};

const char *scenario_action_word(enum scenario_action_kind kind); /* "ping", ... "live-migrate" */
/* A drain or a return: one with migrations of its own. */
bool scenario_action_moves_many(enum scenario_action_kind kind);
/* A migration of one VM, live or quick. */
bool scenario_action_moves_one(enum scenario_action_kind kind);

#endif

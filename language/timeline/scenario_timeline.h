/* language/timeline/scenario_timeline.h - the actions of a scenario.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_LANGUAGE_SCENARIO_TIMELINE_H
#define ORRERY_LANGUAGE_SCENARIO_TIMELINE_H

#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_policy.h"
#include "language/timeline/action_list.h"
#include "language/timeline/scenario_faults.h"
#include "language/timeline/scenario_segments.h"

struct expression;

/* The arguments of `ping`. In every action that has it, `over` is a network on which both ends
 * have a NIC. It defaults to the first such network among the sender's NICs. */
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
    /* Which of `every_ns` and `think_ns` is given; the other is QUANTITY_ABSENT. */
    enum scenario_pace pace;
    int64_t every_ns; /* The time between the starts of requests. A late request follows at once. */
    int64_t think_ns; /* The time from the end of a response to the next request. */
    int64_t timeout_ns; /* After this time the connection is dropped and opened again. */
};

/* The arguments of `video`. The player runs on `to`, and the server is a service of the guest of
 * `from`. */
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
    int model;                      /* An index into disk_models. */
    int64_t rate_bps;               /* QUANTITY_ABSENT means the model's rate. */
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
    enum scenario_congestion congestion; /* Derived: the sender's congestion control. */
    enum scenario_bulk_congestion congestion_as_written;
    bool close; /* closes the connection when all is acknowledged */
};

struct scenario_compress {
    const struct yaml_node *source; /* NULL means the source node's setting. */
    int64_t workers;
};

enum scenario_zero_pages { SCENARIO_ZEROES_WRITTEN, SCENARIO_ZEROES_SKIPPED };

struct scenario_migrate {
    const struct yaml_node *source;
    uint32_t vm;
    /* The target node, or SIM_NONE if a drain chooses the target later (see its record
     * drain.moves). */
    uint32_t to;
    /* The networks to try, in order. Networks that the source node lacks are skipped. */
    struct scenario_indices over;
    int64_t rounds;        /* A shorthand for the policy's limit on rounds, if it has one. */
    int64_t threshold_ns;  /* A shorthand for the policy's threshold. */
    int64_t time_limit_ns; /* QUANTITY_ABSENT: none */
    enum scenario_when_busy when_busy; /* SCENARIO_AS_NODE: the source node's rule */
    int64_t priority;
    /* For a quick migration, which has neither policy nor compression. */
    enum scenario_zero_pages zero_pages;
    struct scenario_policy policy;
    struct scenario_compress compress;
    const char *storage; /* The place to which the VM's disks move, or NULL if they stay. */
};

enum scenario_method { SCENARIO_LIVE, SCENARIO_QUICK, SCENARIO_BY_PRIORITY };

/* The arguments of a drain. Its migrations are separate items that directly follow the drain's
 * repetitions: one for each VM of the scenario, in order. Each fires when the drain reaches its
 * VM. */
/* A return is a drain in reverse: `node` is the node that is filled, and `to` contains only that
 * node. */
struct scenario_drain {
    const struct yaml_node *source;
    uint32_t node;
    struct scenario_indices to; /* The target nodes; never empty. */
    /* The networks as written. If empty, each target has its own default. */
    struct scenario_indices over;
    int64_t parallel; /* QUANTITY_ABSENT means as many as the limits per pair of nodes allow. */
    int64_t time_limit_ns;
    struct scenario_policy policy;
    struct scenario_compress compress;
    enum scenario_method method;
    int procedure;       /* enum procedure; read it with procedure.h */
    int takes_storage;   /* not 0: VMs take their local disks along */
    uint32_t first_move; /* The timeline index of the drain's first migration. */
    uint32_t undoes;     /* For a return, the timeline index of the drain; otherwise SIM_NONE. */
};

struct scenario_cancel {
    const struct yaml_node *source;
    uint32_t migration; /* The timeline index of the migration. */
};

enum scenario_power_verb {
    SCENARIO_POWER_ON,
    SCENARIO_POWER_OFF,
    SCENARIO_CRASH,
    SCENARIO_REBOOT,
    SCENARIO_FREEZE,
    SCENARIO_THAW,
    SCENARIO_PAUSE, /* Pause and resume apply only to VMs. */
    SCENARIO_RESUME,
};

struct scenario_power {
    const struct yaml_node *source;
    struct scenario_part machine;
    enum scenario_power_verb verb;
    /* Only a recovery plan sets it: the time that a guest has to flush its disks before it is off. */
    int64_t flush_ns;
};

struct scenario_force_resume {
    const struct yaml_node *source;
    uint32_t vm, node;
};

struct scenario_stop {
    const struct yaml_node *source;
    uint32_t what; /* index into timeline: a ping, request, bulk, video or fault */
};

/* The arguments of `console`, which types on the keyboard of a VM that is an emulated machine. */
struct scenario_console {
    const struct yaml_node *source;
    uint32_t vm;
    const char *wait_for, *send; /* Either may be NULL. */
};

enum scenario_trigger {
    SCENARIO_TRIGGER_UNSET,
    SCENARIO_AT,
    SCENARIO_WHEN,
    SCENARIO_CALL,
    SCENARIO_OUTPUT,
    SCENARIO_SEGMENT
};

/* A pattern for the calls of rt/rt.h that a machine's software makes, or for the calls of a
 * guest. A NULL text matches anything. */
struct scenario_call {
    const struct yaml_node *source;
    struct scenario_part machine;
    int name; /* enum call_name, or GUEST_CALL_NAME */
    const char *function, *task, *object, *after;
    const char *service;
    int64_t from_ns;
    struct expression *once; /* If it is not NULL, `from_ns` counts from when it first holds. */
};

/* The values of `outcome`. From STATED_SUCCEEDED on they are in the order of enum order_outcome. */
enum stated_outcome {
    STATED_NOTHING,
    STATED_ANY,
    STATED_SUCCEEDED,
    STATED_FAILED,
    STATED_REFUSED,
    STATED_IN_DOUBT,
    STATED_CANCELLED
};

/* An item of the timeline. Its action starts at `at_ns`, or `delay_ns` after the nth `call` or
 * the nth time that `when` became true. Each change to true counts, and so does being true at
 * the start of the run. An item that fires several times is expanded into that many items
 * (timeline_expand.h). */
struct scenario_item {
    const struct yaml_node *source;
    /* The value of `as`, or the action's word and its number among items of its kind, such as
     * "ping1". Repetitions get "-1" and so on appended. */
    const char *name;
    const char *given;       /* The name without the suffix of the repetition. */
    const char *title;       /* What reports call the order, or NULL. */
    bool named;              /* the file has `as` */
    uint32_t repetition;     /* The number of this repetition, from 1. */
    uint32_t repetitions;    /* 1 if the item fires once. */
    int64_t every_ns, times; /* as written; QUANTITY_ABSENT: not given */
    enum scenario_trigger trigger;
    int64_t at_ns;
    struct expression *when;
    struct scenario_call call;
    struct output_pattern output;
    struct scenario_segment segment;
    int64_t delay_ns;
    int64_t nth;
    enum scenario_action_kind kind;
    enum stated_outcome outcome;
    /* The item is an order that a checkup may give. Such items follow all others. */
    bool of_checkup;
    bool of_plan; /* The item is a step of a `recover`, which may fire it (recovery_plan.h). */
    /* The item is a fault that stands for a key, such as a link of `down-links`
     * (language/load/state_items.h). */
    bool of_state;
    bool of_drain;  /* The item is part of a drain, which fires it. */
    uint32_t drain; /* The timeline index of the drain, if `of_drain` is set. */
    union {
        struct scenario_ping ping;
        struct scenario_request request;
        struct scenario_bulk bulk;
        struct scenario_migrate migrate; /* SCENARIO_QUICK_MIGRATE uses it too. */
        struct scenario_cancel cancel;
        struct scenario_fault fault;
        struct scenario_power power;
        struct scenario_force_resume force_resume;
        struct scenario_stop stop;
        struct scenario_video video;
        struct scenario_drain drain; /* SCENARIO_RETURN uses it too. */
        struct scenario_console console;
    } action;
};

const char *scenario_action_word(enum scenario_action_kind kind); /* "ping", ... "live-migrate" */
/* Returns whether the action is a drain or a return, which have migrations of their own. */
bool scenario_action_moves_many(enum scenario_action_kind kind);
/* Returns whether the action is a live or quick migration of one VM. */
bool scenario_action_moves_one(enum scenario_action_kind kind);

#endif

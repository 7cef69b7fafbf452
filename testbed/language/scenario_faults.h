/* testbed/language/scenario_faults.h - the faults of a scenario, and its sweep.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_TESTBED_SCENARIO_FAULTS_H
#define ORRERY_TESTBED_SCENARIO_FAULTS_H

#include "testbed/language/fault_table.h"
#include "testbed/language/scenario_parts.h"

enum scenario_direction { SCENARIO_BOTH, SCENARIO_TO, SCENARIO_FROM };
enum scenario_jitter_shape { SCENARIO_JITTER_UNIFORM, SCENARIO_JITTER_NORMAL };
enum scenario_fault_target {
    SCENARIO_FAULT_UNSET,
    SCENARIO_FAULT_LINK,
    SCENARIO_FAULT_MACHINE,
    SCENARIO_FAULT_SWITCH,
    SCENARIO_FAULT_PAIR, /* what goes between two groups of machines */
    SCENARIO_FAULT_CONNECTION,
    SCENARIO_FAULT_DISK,
    SCENARIO_FAULT_LUN,
    SCENARIO_FAULT_LINE, /* only as `written`; it acts on links */
    SCENARIO_FAULT_SITE, /* the same; it acts on machines, or between them and all others */
};

/* A link that goes down and up again and again, down first. */
struct scenario_flap {
    const struct yaml_node *source; /* NULL: not this kind */
    int64_t down_ns, up_ns;
};

/* Loss in two states. */
struct scenario_bursts {
    const struct yaml_node *source; /* NULL: not this kind */
    int64_t begin_ppb, end_ppb;     /* of a burst, at each frame */
    int64_t loss_ppb, between_ppb;  /* within one, and outside */
};

/* At which end a fault of connections strikes. */
enum scenario_end_of_connection {
    SCENARIO_END_AUTO,
    SCENARIO_END_FROM,
    SCENARIO_END_TO,
    SCENARIO_END_BOTH
};

/* TCP connections from one machine to a port of another, over all networks that both are on. */
struct scenario_connection {
    const struct yaml_node *source;
    struct scenario_part from, to;
    int64_t port;
    enum scenario_end_of_connection end; /* SCENARIO_END_AUTO: resets strike both, `to` forgets */
    int64_t nth;                         /* QUANTITY_ABSENT: all */
};

/* Which kinds there are, and what each value means: testbed/language/fault_table.h. */
struct scenario_fault {
    const struct yaml_node *source;
    enum scenario_fault_target written, target; /* what the file names, and what that comes to */
    struct scenario_parts links;                /* links or lines */
    struct scenario_parts lines;                /* as written; they are its `links` */
    uint32_t site;                              /* SIM_NONE where that is not written */
    struct scenario_part at_switch;             /* a network, or one of its switches */
    struct scenario_parts cut;      /* decided: links and lines that are down with its target */
    struct scenario_parts machines; /* nodes, clients or VMs */
    struct scenario_parts disks, luns;
    int64_t start_bytes, span_bytes;       /* of them; span QUANTITY_ABSENT: to the end */
    struct scenario_part link;             /* the first of links, or SCENARIO_NO_PART */
    struct scenario_part machine;          /* the first of machines, or SCENARIO_NO_PART */
    uint32_t network;                      /* whose switch; SIM_NONE where that is not the target */
    struct scenario_parts between, others; /* nodes and clients; all on a network that both have */
    uint32_t over;                         /* that network alone; SIM_NONE: all that they share */
    bool one_way;                          /* from `between` to `and` alone */
    int64_t value[FAULT_KINDS];       /* QUANTITY_ABSENT: not this kind; at least one is there */
    struct scenario_flap flap;        /* of FAULT_FLAP */
    struct scenario_bursts bursts;    /* of FAULT_BURSTS */
    int64_t hold_ns;                  /* of FAULT_REORDER */
    enum scenario_jitter_shape shape; /* of FAULT_JITTER */
    struct scenario_part claims;      /* of FAULT_CLAIMS: whose address */
    const char *service;              /* of FAULT_KILL and FAULT_PAUSE; NULL: all of the VM's */
    int64_t for_ns;                   /* QUANTITY_ABSENT: to the end of the run */
    enum scenario_direction direction;
    int64_t
        nth; /* acts on the nth opportunity (frame that arrives) only, from 1; QUANTITY_ABSENT: on all */
    const char *frames; /* opportunities are the frames that this BPF filter matches; NULL: all */
    struct scenario_connection connection; /* where that is the target */
    int64_t strobe_every_ns;               /* of FAULT_CLOCK_STROBE: from one jump to the next */
    const char *damage;                    /* of FAULT_DAMAGE: the pattern */
    int64_t every_kth;                     /* acts on each k-th of them; QUANTITY_ABSENT: on all */
    int64_t probability_ppb; /* on each with this probability; QUANTITY_ABSENT: on all */
};

enum scenario_sweep_at {
    SCENARIO_SWEEP_FRAMES,  /* each frame that matches `filter` on `link` */
    SCENARIO_SWEEP_STEPS,   /* each step of the migration `action` */
    SCENARIO_SWEEP_RECORDS, /* each record of the kind `record` */
};

/* `sweep`: one fault, at each of many points, each in a run of its own (testbed/campaign/sweep.h). */
struct scenario_sweep {
    const struct yaml_node *source; /* NULL: the scenario sweeps nothing */
    struct scenario_fault fault;
    const char *at;            /* as written: "each frame of tcp port 6600" */
    struct scenario_part link; /* where frames are counted: as written, or the fault's */
    int64_t point;             /* the one that is run, from 1; QUANTITY_ABSENT: none is chosen */
    enum scenario_sweep_at kind;
    const char *filter; /* NULL: every frame */
    const char *record;
    uint32_t action;
    uint32_t item; /* of the timeline: the sweep's fault, named "sweep" */
};

#endif

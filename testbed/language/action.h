/* testbed/language/action.h - what an action of the timeline consists of.
 *
 * An action is a file of testbed/actions/ and a row of action_table.c there. The loader, the
 * timeline, the judge and the report reach it only through this struct, so none of them includes
 * that folder. The window shows every action by its records action.starts and action.ends.
 * Most new actions are orders to node software: see testbed/actions/order.h.
 *
 *  A1. The keys of `map` fill a struct of the action's own, which action_arguments returns.
 *  A2. `check` also runs after errors, when a name may be SIM_NONE and a value QUANTITY_ABSENT.
 *  A3. Everything but word, meaning, map and start is optional. */
#ifndef ORRERY_TESTBED_ACTION_H
#define ORRERY_TESTBED_ACTION_H

#include "testbed/language/property_table.h"
#include "testbed/language/schema.h"

/* How long a reboot waits for its nodes to rejoin their cluster. */
#define ACTION_REJOIN_NS (300 * SIM_S)

struct reading;       /* testbed/judge/readings.h */
struct timeline_item; /* testbed/run/timeline_item.h */
struct teller;        /* testbed/report/teller.h */
struct report_text;   /* words/report_text.h */

/* What the timeline, oracles and the fuzzer need to know of an action. */
enum action_trait {
    ACTION_KEEPS_VMS_RUNNING = 1 << 0, /* it stops no VM and fails no request */
    ACTION_HARM_LASTS = 1 << 1,        /* beyond its end, unless it says for how long */
    ACTION_ACTS_AS_FAULT = 1 << 2,     /* where it is about no VM */
    ACTION_TAKES_SPACE = 1 << 3,       /* on a disk */
    ACTION_CHANGES_FILES = 1 << 4,     /* of a shared volume */
    ACTION_CHANGES_SNAPSHOTS = 1 << 5, /* their tree, or the place in it */
    ACTION_REVERTS_DISKS = 1 << 6,     /* a success has taken them to an earlier state */
    ACTION_REPLACES_FILES = 1 << 7,    /* all those of its VM */
    ACTION_COPIES_VM = 1 << 8,         /* with its snapshots */
    ACTION_OF_REPLICA = 1 << 9,        /* it may go to the replica service */
    ACTION_SHUTS_DOWN = 1 << 10,       /* a success has switched a node off */
    ACTION_SWITCHES_POWER = 1 << 11,   /* it may do so to a node */
    ACTION_AWAITS_REJOIN = 1 << 12,    /* of a node */
    ACTION_PAUSES_NODE = 1 << 13,      /* in its cluster */
    ACTION_RESUMES_NODE = 1 << 14,     /* likewise */
    ACTION_EVICTS = 1 << 15,
    ACTION_CHANGES_SETTINGS = 1 << 16, /* of a VM */
    ACTION_USES_SETTINGS = 1 << 17,    /* it places or starts VMs by them */
};

struct action {
    /* ---- the language ---- */
    const char *word;    /* its key in an item: "live-migrate" */
    const char *meaning; /* one sentence, for the reference */
    const struct schema_map *map;
    uint32_t traits; /* of enum action_trait */
    /* Reports what the schema cannot see, and decides what was left out. */
    void (*check)(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics);
    /* Before all rules, for the first repetition: adds to the scenario what the item creates. */
    void (*create)(struct scenario *scenario, struct scenario_item *item,
                   struct diagnostics *diagnostics);
    /* Before any `check`: says which disks it changes (testbed/language/rules/layout_rules.h). */
    void (*declare)(struct scenario *scenario, const struct scenario_item *item,
                    struct diagnostics *diagnostics);
    /* After all rules, if they found no error: appends the items that it may fire itself. */
    void (*add_steps)(struct scenario *scenario, uint32_t item, struct diagnostics *diagnostics);
    /* Returns the VM that the item may put on another node without a migration, or SIM_NONE. */
    uint32_t (*relocated_vm)(const struct scenario_item *item);
    /* Its properties besides `start` and `end`, and those that it shares with its family. */
    const struct property_set *properties, *common_properties;
    /* It changes a lasting setting, so at 0s `orrery validate` takes it for configuration. */
    bool configures;

    /* ---- the run ---- */
    /* The item goes on until it is stopped, so the end of the run does not wait for it. */
    bool (*is_endless)(const struct scenario_item *item);
    /* The action `cancel` may name it, and then sets item->cancelled. */
    bool can_be_cancelled;
    void (*start)(struct timeline_item *item);
    /* The records that an item hears between its start and its end; the context is the item. */
    const struct reading *readings;
    /* The event that the action armed (item->event) has come. */
    void (*wake)(struct timeline_item *item);
    /* Called between its start and its end after any action started or ended, or a machine
 * changed its state. */
    void (*go_on)(struct timeline_item *item);
    /* The action `stop` names it. It has started, and may have ended. */
    void (*stop)(struct timeline_item *item);
    /* It is under way, and a search has seen enough of it. Returns whether it will end sooner. */
    bool (*cut_short)(struct timeline_item *item);
    /* The run is over and is judged next: the last chance for a record. item->state is not NULL. */
    void (*finish)(struct timeline_item *item);
    /* Frees item->state, which is not NULL, at the end of the run. */
    void (*close)(struct timeline_item *item);

    /* ---- the report ---- */
    /* Sentences about an item that started: those that open the report, and the others. */
    void (*headline)(const struct teller *teller, uint32_t item);
    void (*tell)(const struct teller *teller, uint32_t item);
    /* Of an order: the subject of its sentence, such as "the restart of web". */
    void (*subject)(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item);
    /* Traffic shows what users noticed, and is told before other actions. */
    bool is_traffic;
    /* `--real` refuses it: it needs simulated hardware, or all nodes in one process. */
    bool is_only_simulated;
};

/* By enum scenario_action_kind; row 0 stands for an item whose action is missing. */
extern const struct action *const action_table[];
extern const uint32_t action_count;

static inline const struct action *action_of(const struct scenario_item *item)
{
    return action_table[item->kind];
}

static inline const void *action_arguments(const struct scenario_item *item)
{
    return &item->action;
}

/* Whether it has any of these traits. */
static inline bool action_has(const struct scenario_item *item, uint32_t traits)
{
    return (action_of(item)->traits & traits) != 0;
}

/* For a rule about one action: action_is(item, fail_over). */
#define action_is(item, name)                                                                      \
    __extension__({                                                                                \
        extern const struct action action_##name;                                                  \
        action_of(item) == &action_##name;                                                         \
    })

static inline enum scenario_action_kind action_kind_of(const struct action *action)
{
    uint32_t kind = 0;
    while (action_table[kind] != action) {
        kind++;
    }
    return (enum scenario_action_kind)kind;
}

/* Returns the kind of an action that has no enum constant: action_kind(fail_over). */
#define action_kind(name)                                                                          \
    __extension__({                                                                                \
        extern const struct action action_##name;                                                  \
        action_kind_of(&action_##name);                                                            \
    })

#endif

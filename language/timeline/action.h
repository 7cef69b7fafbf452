/* language/timeline/action.h - what an action of the timeline consists of.
 *
 * An action is a file of testbed/actions/ and a row of action_list.h. The loader, the
 * timeline, the judge and the report reach it only through this struct, so none of them includes
 * that folder. The window shows every action by its records action.starts and action.ends.
 * Most new actions are orders to node software: see testbed/actions/order.h.
 *
 *  A1. The keys of `map` fill a struct of the action's own, which action_arguments returns.
 *  A2. `check` also runs after errors, when a name may be SIM_NONE and a value QUANTITY_ABSENT.
 *  A3. Everything but word, meaning, map and start is optional. An order also needs `effects`. */
#ifndef ORRERY_LANGUAGE_ACTION_H
#define ORRERY_LANGUAGE_ACTION_H

#include "language/property_table.h"
#include "language/schema.h"

/* How long a reboot waits for its nodes to rejoin their cluster. */
#define ACTION_REJOIN_NS (300 * SIM_S)

struct order_effects; /* checks/checkup/effects.h */
struct reading;       /* checks/judge/readings.h */
struct timeline_item; /* testbed/run/timeline/timeline_item.h */
struct teller;        /* report/summary/teller.h */
struct report_text;   /* base/report_text.h */

/* What the timeline, oracles and the fuzzer need to know of an action. */
enum action_trait {
    ACTION_KEEPS_VMS_RUNNING = 1 << 0, /* The action stops no VM and fails no request. */
    /* The harm outlasts the action, unless the item gives a duration. */
    ACTION_HARM_LASTS = 1 << 1,
    ACTION_ACTS_AS_FAULT = 1 << 2, /* The action counts as a fault if it concerns no VM. */
    ACTION_TAKES_SPACE = 1 << 3,   /* The action takes space on a disk. */
    ACTION_CHANGES_FILES = 1 << 4, /* The action changes files on a shared volume. */
    /* The action changes the snapshot tree, or the VM's place in the tree. */
    ACTION_CHANGES_SNAPSHOTS = 1 << 5,
    ACTION_REVERTS_DISKS = 1 << 6,   /* On success, the disks are in an earlier state. */
    ACTION_REPLACES_FILES = 1 << 7,  /* The action replaces all files of its VM. */
    ACTION_COPIES_VM = 1 << 8,       /* The action copies a VM with its snapshots. */
    ACTION_OF_REPLICA = 1 << 9,      /* The action may be sent to the replica service. */
    ACTION_SHUTS_DOWN = 1 << 10,     /* On success, a node is switched off. */
    ACTION_SWITCHES_POWER = 1 << 11, /* The action may switch the power of a node. */
    ACTION_AWAITS_REJOIN = 1 << 12,  /* The action waits for a node to rejoin. */
    ACTION_PAUSES_NODE = 1 << 13,    /* The action pauses a node in its cluster. */
    ACTION_RESUMES_NODE = 1 << 14,   /* The action resumes a node in its cluster. */
    ACTION_EVICTS = 1 << 15,
    ACTION_CHANGES_SETTINGS = 1 << 16, /* The action changes the settings of a VM. */
    /* The action places or starts VMs according to their settings. */
    ACTION_USES_SETTINGS = 1 << 17,
};

struct action {
    /* ---- the language ---- */
    const char *word;    /* The action's key in an item, such as "live-migrate". */
    const char *meaning; /* one sentence, for the reference */
    const struct schema_map *map;
    uint32_t traits; /* A set of enum action_trait bits. */
    /* Reports errors that the schema cannot detect, and fills in omitted values. */
    void (*check)(struct scenario *scenario, struct scenario_item *item,
                  struct diagnostics *diagnostics);
    /* Adds to the scenario what the item creates. It is called before all rules, for the first
     * repetition only. */
    void (*create)(struct scenario *scenario, struct scenario_item *item,
                   struct diagnostics *diagnostics);
    /* Declares which disks the item changes (language/rules/layout_rules.h). It is
     * called before any `check`. */
    void (*declare)(struct scenario *scenario, const struct scenario_item *item,
                    struct diagnostics *diagnostics);
    /* Appends the items that this item may start itself. It is called after all rules, if they
     * found no error. */
    void (*add_steps)(struct scenario *scenario, uint32_t item, struct diagnostics *diagnostics);
    /* Returns the VM that the item may put on another node without a migration, or SIM_NONE. */
    uint32_t (*relocated_vm)(const struct scenario_item *item);
    /* The action's own properties besides `start` and `end`, and the properties that it shares
     * with related actions. */
    const struct property_set *properties, *common_properties;
    /* The action changes a lasting setting, so `orrery validate` treats an item at 0s as
     * configuration. */
    bool configures;

    /* ---- the run ---- */
    /* Returns whether the item runs until it is stopped. The end of the run does not wait for
     * such an item. */
    bool (*is_endless)(const struct scenario_item *item);
    /* The action `cancel` may name an item of this action, and then sets item->cancelled. */
    bool can_be_cancelled;
    void (*start)(struct timeline_item *item);
    /* The records that an item receives between its start and its end. The context is the item. */
    const struct reading *readings;
    /* Called when the event that the action armed (item->event) fires. */
    void (*wake)(struct timeline_item *item);
    /* Called while the item is in progress, after any action has started or ended, or a machine
     * has changed its state. */
    void (*go_on)(struct timeline_item *item);
    /* Called when the action `stop` names the item. The item has started, and may have ended. */
    void (*stop)(struct timeline_item *item);
    /* Called when a search has seen enough of an item in progress. Returns whether the item will
     * end sooner. */
    bool (*cut_short)(struct timeline_item *item);
    /* Called after the run and before it is judged, which is the last chance to write a record.
     * item->state is not NULL. */
    void (*finish)(struct timeline_item *item);
    /* Frees item->state, which is not NULL, at the end of the run. */
    void (*close)(struct timeline_item *item);

    /* ---- the checkup ---- */
    /* What is true after the order has succeeded or failed, or why there is nothing to compare. */
    const struct order_effects *effects;

    /* ---- the report ---- */
    /* These write the sentences about an item that started: `headline` those that open the
     * report, and `tell` the others. */
    void (*headline)(const struct teller *teller, uint32_t item);
    void (*tell)(const struct teller *teller, uint32_t item);
    /* For an order, writes the subject of its sentence, such as "the restart of web". */
    void (*subject)(struct report_text *text, const struct scenario *scenario,
                    const struct scenario_item *item);
    /* The action is traffic, which shows what users noticed and is reported before other
     * actions. */
    bool is_traffic;
    /* `--real` refuses the action, because it needs simulated hardware, or all nodes in one
     * process. */
    bool is_only_simulated;
};

/* All actions, indexed by enum scenario_action_kind. Row 0 stands for an item whose action is
 * missing. */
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

/* Returns whether the item's action has any of these traits. */
static inline bool action_has(const struct scenario_item *item, uint32_t traits)
{
    return (action_of(item)->traits & traits) != 0;
}

#endif

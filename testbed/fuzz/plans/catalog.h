/* testbed/fuzz/plans/catalog.h - everything that a plan can inject, as patterns of timeline items. */
#ifndef ORRERY_TESTBED_CATALOG_H
#define ORRERY_TESTBED_CATALOG_H

#include "testbed/language/scenario.h"

#define CATALOG_ROWS_MAX 256U
#define CATALOG_MACHINE  SCENARIO_NO_PART

enum catalog_family {
    FAMILY_NETWORK,
    FAMILY_MESSAGE,
    FAMILY_MACHINE,
    FAMILY_CLOCK,
    FAMILY_DISK,
    FAMILY_ARRAY,
    FAMILY_ADMIN,
    FAMILY_FORCE,
    FAMILY_CORRUPTION,
    FAMILY_MEMORY,
    FAMILY_SETTINGS, /* has no rows here: hard_settings.h */
    FAMILY_CALLS,
    FAMILIES
};

/* Sets of families have a bit for each. No system is bound to survive silent corruption, or an
 * administrator who overrides its safeguards. */
#define FAMILIES_ALL     ((1U << FAMILIES) - 1)
#define FAMILIES_DEFAULT (FAMILIES_ALL & ~(1U << FAMILY_CORRUPTION) & ~(1U << FAMILY_FORCE))

/* Plans know a row by these and by its variables, never by the words of its pattern. */
enum catalog_trait {
    CATALOG_DISTURBS = 0,
    CATALOG_TAKES_DOWN = 1 << 0,     /* its target counts against the budget; for a VM, $H does */
    CATALOG_TAKES_TWO_DOWN = 1 << 1, /* its target and $N do */
    CATALOG_MOVES_VM = 1 << 2,
    CATALOG_STOPS_NODE = 1 << 3,    /* or a link of it, wholly and for all of $D */
    CATALOG_STOPS_SERVERS = 1 << 4, /* the nodes of $Q lose power */
    CATALOG_FAILS_GUEST = 1 << 5,   /* a cluster counts it against the VM's restarts */
    CATALOG_CLOSES_VOLUME = 1 << 6,
    CATALOG_NEEDS_IMAGE = 1 << 7,   /* a guest that boots one */
    CATALOG_NEEDS_STREAMS = 1 << 8, /* migrations over several connections */
    CATALOG_NEEDS_FOLDER = 1 << 9,  /* for the snapshots of its target */
    CATALOG_NEEDS_POOL = 1 << 10,   /* one with mirrors */
    CATALOG_IN_ANY_FAMILY =
        1 << 11, /* a healthy machine does so too, so --faults does not exclude it */
};

struct catalog_row {
    const char *name;
    enum catalog_family family;
    enum scenario_part_kind target; /* CATALOG_MACHINE: any with software, or an array */
    uint32_t traits;
    uint32_t
        weight; /* from 1 to 8; high for what interrupts a protocol at once. 0: only at a call */
    /* `<a|b>` is one of its alternatives. What follows `;` undoes the action, $D after its end;
     * after `;?` it follows only if the action has succeeded, and after `;&` just behind its start. A further step follows at once.
     * After `;!` it follows without a delay.
     *
     *     $T  the target         $N  another node       $O  all nodes that it does not take down
     *     $D  the duration       $V  some VM            $M  the nodes of the target, a cluster
     *     $L  some latency       $C  some controller    $P  a clock drift that the clusters allow
     *     $I  the item's name    $R  a node other than $N
     *     $S  some place for disks                      $K  some client
     *     $W  all VMs with an image                     $E  as $O, without the nodes of clients
     *     $H  the node of the target, a VM              $B  what restarts its software: kill or reboot
     *     $Q  all servers or most of them, or their nodes   $X  all servers
     *     $A  the action of the target, an item of the timeline
     *     $G  a disk of the target, and a larger size; the same all through the pattern */
    const char *pattern;
};

extern const struct catalog_row catalog[];
extern const uint32_t catalog_count;
extern const char *const catalog_family_names[FAMILIES];

/* Whether it has any of them. */
static inline bool catalog_has(const struct catalog_row *row, uint32_t traits)
{
    return (row->traits & traits) != 0;
}

/* `variable` is the letter after the `$`. */
bool catalog_uses(const struct catalog_row *row, char variable);
/* Whether further items follow its first. */
bool catalog_has_steps(const struct catalog_row *row);

uint32_t catalog_named(const char *name);
/* The row that refuses a node's connections to this port, or SIM_NONE. */
uint32_t catalog_refusal(uint64_t port);
/* The rows that interrupt whatever a machine is doing, and those that keep its requests in flight
 * for long. Both go round as `turn` grows. */
uint32_t catalog_interruption(uint64_t turn);
uint32_t catalog_stall(uint64_t turn);

#endif

/* language/scenario_parts.h - how one part of a scenario refers to another.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_LANGUAGE_SCENARIO_PARTS_H
#define ORRERY_LANGUAGE_SCENARIO_PARTS_H

#include "base/quantity.h"
#include "language/yaml/yaml_tree.h"

enum scenario_part_kind {
    SCENARIO_NO_PART,
    SCENARIO_NETWORK,
    SCENARIO_NODE,
    SCENARIO_CLIENT,
    SCENARIO_VM,
    SCENARIO_LINK, /* `node2/migration`: a NIC of a node or client and its wire, by index into scenario.links */
    SCENARIO_ACTION, /* an item of the timeline, by index */
    SCENARIO_DISK,   /* `node2/disk1`: a disk of a node or an array, by index into scenario.disks */
    SCENARIO_SAN, /* an array or a file server: the enclosure, in which its controllers and disks are */
    SCENARIO_CONTROLLER, /* `array/controller1`, by index into scenario.controllers */
    SCENARIO_LUN,        /* `array/vms`, by index into scenario.luns */
    SCENARIO_CLUSTER,
    SCENARIO_VOLUME, /* `office/Volume1`, by index into scenario.volumes */
    SCENARIO_SITE,
    SCENARIO_LINE,
    SCENARIO_ONE_SWITCH, /* `lan/2`, by index into scenario.switches */
    SCENARIO_SHARE,      /* `filer/vms`, by index into scenario.shares */
    SCENARIO_RESOURCE,
    SCENARIO_PART_KINDS
};

struct scenario_part {
    enum scenario_part_kind kind;
    uint32_t index;
};

/* The display name of a part. */
struct scenario_label {
    const char *text; /* NULL if the part has no label. */
    /* Derived: the text on one line without control characters, or else the part's name. */
    const char *shown;
    const char *known_as; /* May be NULL. Read it with label_real_name. */
};

struct scenario_indices {
    uint32_t *items;
    uint32_t count;
};

/* A list of parts of any kinds, without duplicates. Names with `*` have been expanded. */
struct scenario_parts {
    struct scenario_part *items;
    uint32_t count;
};

typedef void scenario_part_visitor(void *context, struct scenario_part part);

#endif

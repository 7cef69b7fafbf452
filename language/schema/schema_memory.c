/* language/schema/schema_memory.c - the keys of dynamic memory, demand and the balloon. */
#include "cluster/memory/shares.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_memory.h"
#include "language/vms/scenario_phases.h"
#include "vm/hypervisor/balloon.h"

#define MEMORY_SIZE .type = SCHEMA_QUANTITY, .unit = QUANTITY_SIZE, .min = 64 * KIB, .max = 16 * TIB
#define MINIMUM     .name = "minimum", AT(scenario_dynamic_memory, minimum_bytes), MEMORY_SIZE
#define MAXIMUM     .name = "maximum", AT(scenario_dynamic_memory, maximum_bytes), MEMORY_SIZE
#define BUFFER                                                                                     \
    .name = "buffer", AT(scenario_dynamic_memory, buffer_ppb), .type = SCHEMA_QUANTITY,            \
    .unit = QUANTITY_SHARE, .min = QUANTITY_WHOLE_PPB / 20, .max = 20 * QUANTITY_WHOLE_PPB
#define PRIORITY                                                                                   \
    .name = "priority", AT(scenario_dynamic_memory, priority), .type = SCHEMA_QUANTITY,            \
    .unit = QUANTITY_COUNT, .max = SHARES_PRIORITY_MAX

static const struct schema_key dynamic_keys[] = {
    {MINIMUM, .derived = "its `memory`", .safe = SCHEMA_WRITTEN,
     .meaning = "The VM always keeps this much."},
    {MAXIMUM, .derived = "its `memory`", .safe = SCHEMA_WRITTEN,
     .meaning = "The VM never gets more. A PC cannot grow beyond its `memory`."},
    {BUFFER, .default_text = "20%", .safe = "5%|200%",
     .meaning = "What it gets on top of its demand, while the host has enough."},
    {PRIORITY, .default_text = "50", .safe = "0|100",
     .meaning = "Its weight when the host has too little: a higher priority loses less."},
};

const struct schema_map schema_dynamic_memory = {
    .name = "vms.NAME.dynamic-memory",
    .bytes = sizeof(struct scenario_dynamic_memory),
    KEYS(dynamic_keys),
    .source_marks = true,
    .meaning = "The VM starts with its `memory`. After that its host assigns memory by the guest's "
               "demand.",
    .example = "nodes:\n"
               "  node1: {memory: 8GiB}\n"
               "vms:\n"
               "  web:\n"
               "    node: node1\n"
               "    memory: 1GiB\n"
               "    dynamic-memory: {minimum: 512MiB, maximum: 4GiB, buffer: 25%, priority: 80}\n"
               "    guest:\n"
               "      demand: {size: 600MiB, phases: [{daily: 8h, for: 10h, size: 3GiB}]}\n"
               "      balloon: {after: 30s}\n",
};

static const struct schema_key set_keys[] = {
    {.name = "vm",
     AT(scenario_dynamic_memory, vm),
     .type = SCHEMA_INDEX,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "A VM with dynamic memory."},
    {MINIMUM, .group = 1, .derived = "unchanged", .safe = "64KiB",
     .meaning = "The new minimum. It can be raised only while the VM is off."},
    {MAXIMUM, .group = 1, .derived = "unchanged", .safe = "1GiB",
     .meaning = "The new maximum. It can be lowered only while the VM is off."},
    {BUFFER, .group = 1, .derived = "unchanged", .safe = "5%|2000%", .meaning = "The new buffer."},
    {PRIORITY, .group = 1, .derived = "unchanged", .safe = "0|100", .meaning = "The new priority."},
};
static const struct schema_group set_groups[] = {{.what = "a setting", .required = true}};

const struct schema_map schema_set_memory = {
    .name = "timeline.set-memory",
    .bytes = sizeof(struct scenario_dynamic_memory),
    KEYS(set_keys),
    GROUPS(set_groups),
    .meaning = "Changes the dynamic memory settings of a VM for the rest of the run.",
};

static const struct schema_key phase_keys[] = {
    SCHEMA_PHASE_TIMES,
    {.name = "size",
     AT(scenario_phase, value),
     MEMORY_SIZE,
     .required = true,
     .meaning = "Demand during the phase."},
};

static const struct schema_map phase_map = {
    .name = "guest.demand.phases",
    .bytes = sizeof(struct scenario_phase),
    KEYS(phase_keys),
    .meaning = "A time with another demand. Where phases overlap, the last in the list applies.",
};

static const struct schema_key demand_keys[] = {
    {.name = "size",
     AT(scenario_demand, size_bytes),
     MEMORY_SIZE,
     .required = true,
     .meaning = "The memory that the guest has committed."},
    {.name = "phases",
     LIST_AT(scenario_demand, phases.items, phases.count),
     .type = SCHEMA_MAP_LIST,
     .map = &phase_map,
     .undrawn = "The order `demand` draws changes of the demand.",
     .meaning = "Times with another demand."},
    {.name = "paging-cost",
     AT(scenario_demand, paging_cost),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = 1000,
     .default_text = "20",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "How many times longer its work takes on the part of its demand that it lacks."},
};

const struct schema_map schema_demand = {
    .name = "guest.demand",
    .bytes = sizeof(struct scenario_demand),
    KEYS(demand_keys),
    .shorthand = "size",
    .source_marks = true,
    .meaning = "The memory that a model guest needs. With less it pages, and runs more slowly.",
};

static const struct schema_choice drivers[] = {
    {"works", BALLOON_WORKS, "reports the demand, and takes and gives memory"},
    {"refuses", BALLOON_REFUSES, "takes memory and never gives any back"},
    {"missing", BALLOON_NONE, "the guest has no driver, and keeps its startup memory"},
    {0}};

static const struct schema_key balloon_keys[] = {
    {.name = "driver",
     AT(scenario_balloon, driver),
     .type = SCHEMA_CHOICE,
     .choices = drivers,
     .default_text = "works",
     .safe = SCHEMA_ANY,
     .meaning = "How the driver behaves."},
    {.name = "after",
     AT(scenario_balloon, after_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = HOURS,
     .default_text = "10s",
     .safe = "0s|2s",
     .meaning = "When it starts. Until then the guest boots, and needs its startup memory."},
    {.name = "rate",
     AT(scenario_balloon, rate_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .min = 8 * MIB,
     .max = 8 * TIB,
     .default_text = "512MiB/s",
     .safe = "4MiB/s",
     .meaning = "How fast the guest gives memory up."},
    {.name = "scattered",
     AT(scenario_balloon, is_scattered),
     .type = SCHEMA_FLAG,
     .derived = "false",
     .undrawn = "Only `hard-guests` draws it.",
     .meaning = "The balloon takes short runs of pages from all over the memory, and so leaves "
                "holes. Otherwise it takes the end."},
};

const struct schema_map schema_balloon = {
    .name = "guest.balloon",
    .bytes = sizeof(struct scenario_balloon),
    KEYS(balloon_keys),
    .shorthand = "driver",
    .source_marks = true,
    .meaning = "The balloon driver of a model guest with dynamic memory.",
};

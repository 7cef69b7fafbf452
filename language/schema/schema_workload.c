/* language/schema/schema_workload.c - rows of the schema: phases and measured dirty rates. */
#include "language/schema_maps.h"
#include "language/vms/scenario_phases.h"
#include "language/vms/scenario_vms.h"

#define DIRTY_BPS_MAX (8 * TIB)

static const struct schema_key writer_phase_keys[] = {
    SCHEMA_PHASE_TIMES,
    {.name = "touch",
     AT(scenario_phase, value),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_FREQUENCY,
     .max = HOURS,
     .required = true,
     .meaning = "Write rate during the phase."},
};

const struct schema_map schema_writer_phase = {
    .name = "guest.writers.phases",
    .bytes = sizeof(struct scenario_phase),
    KEYS(writer_phase_keys),
    .meaning =
        "A time with another write rate. Where phases overlap, the last in the list applies.",
};

static const struct schema_key dirty_phase_keys[] = {
    SCHEMA_PHASE_TIMES,
    {.name = "rate",
     AT(scenario_phase, value),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .max = DIRTY_BPS_MAX,
     .required = true,
     .meaning = "Dirty rate during the phase."},
};

static const struct schema_map dirty_phase_map = {
    .name = "guest.dirty.phases",
    .bytes = sizeof(struct scenario_phase),
    KEYS(dirty_phase_keys),
    .meaning =
        "A time with another dirty rate. Where phases overlap, the last in the list applies.",
};

static const struct schema_key dirty_keys[] = {
    {.name = "rate",
     AT(scenario_dirty, rate_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .max = DIRTY_BPS_MAX,
     .required = true,
     .meaning = "The distinct pages of 4 KiB that are dirtied in `interval`, divided by it."},
    {.name = "interval",
     AT(scenario_dirty, interval_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = HOURS,
     .default_text = "1s",
     .meaning = "How long the measurement took."},
    {.name = "working-set",
     AT(scenario_dirty, working_set_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 4 * KIB,
     .max = 64 * TIB,
     .group = 1,
     .derived = "from `long-rate`; else 4 x rate x interval, and the report gives a range",
     .meaning = "The memory that the guest keeps rewriting, such as a buffer pool or a heap."},
    {.name = "long-rate",
     AT(scenario_dirty, long_rate_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .max = DIRTY_BPS_MAX,
     .group = 1,
     .derived = "none",
     .meaning = "A second measurement, over `long-interval`. The two determine the working set."},
    {.name = "long-interval",
     AT(scenario_dirty, long_interval_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = SIM_MS,
     .max = HOURS,
     .default_text = "10s",
     .after = "long-rate",
     .meaning = "How long the second measurement took."},
    {.name = "spread",
     AT(scenario_dirty, spread_bytes),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_SIZE,
     .min = 4 * KIB,
     .max = 64 * TIB,
     .derived = "the pages are adjacent",
     .meaning = "The working set is scattered over this much memory, as for a writer."},
    {.name = "class",
     AT(scenario_dirty, page_class),
     .type = SCHEMA_CHOICE,
     .choices = schema_page_classes,
     .default_text = "random",
     .meaning = "Content of a written page."},
    {.name = "phases",
     LIST_AT(scenario_dirty, phases.items, phases.count),
     .type = SCHEMA_MAP_LIST,
     .map = &dirty_phase_map,
     .meaning = "Times with another rate."},
};

static const struct schema_group dirty_groups[] = {{.what = "the working set", .exclusive = true}};

const struct schema_map schema_dirty = {
    .name = "guest.dirty",
    .bytes = sizeof(struct scenario_dirty),
    KEYS(dirty_keys),
    GROUPS(dirty_groups),
    .shorthand = "rate",
    .source_marks = true,
    .meaning = "A dirty rate as a hypervisor reports it. Orrery adds a writer that shows this "
               "rate. Short form: `dirty: 80MB/s`.\n\n"
               "Some hypervisors track writes in units of huge pages, so that a single write "
               "makes a migration resend a whole huge page. If yours does, set the VM's "
               "`dirty-page-size` to the size of a huge page. You do not need that for KVM "
               "on x86.",
    .example = "nodes:\n"
               "  node1: {memory: 8GiB}\n"
               "vms:\n"
               "  db:\n"
               "    node: node1\n"
               "    memory: 4GiB\n"
               "    guest:\n"
               "      time-of-day: '7:55'\n"
               "      dirty:\n"
               "        rate: 5MB/s\n"
               "        working-set: 1GiB\n"
               "        phases:\n"
               "          - {daily: 8h, for: 10h, rate: 60MB/s}\n"
               "          - {every: 5min, for: 20s, rate: 200MB/s}\n",
};

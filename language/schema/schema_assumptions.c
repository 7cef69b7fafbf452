/* language/schema/schema_assumptions.c - the keys of `assumptions`. */
#include "language/scenario_assumptions.h"
#include "language/schema_maps.h"

static const struct schema_key case_keys[] = {
    {.name = "of",
     AT(assumption_case, names),
     .type = SCHEMA_TEXT,
     .derived = "the whole scenario",
     .meaning = "The names of the parts that it concerns, with blanks between them. It ends for a "
                "part that the scenario does not have."},
    {.name = "key",
     AT(assumption_case, key),
     .type = SCHEMA_TEXT,
     .after = "of",
     .derived = "none",
     .meaning = "The key of those parts that corrects it, such as `guest.dirty` or "
                "`disks.0.size`."},
    {.name = "value",
     AT(assumption_case, value),
     .type = SCHEMA_TEXT,
     .after = "key",
     .derived = "the key is not set",
     .meaning = "The assumed value, as it is written there. Another value ends the case for that "
                "part. So does any value from `--set`, or from a file that extends this one."},
    {.name = "note",
     AT(assumption_case, note),
     .type = SCHEMA_TEXT,
     .derived = "none",
     .meaning = "What exactly is guessed or left out. A caveat quotes it up to a semicolon."},
};

static const struct schema_map case_map = {
    .name = "assumptions.NAME.cases",
    .bytes = sizeof(struct assumption_case),
    KEYS(case_keys),
    .meaning = "The parts for which the same is assumed.",
};

static const struct schema_choice effect_choices[] = {
    {"restarts", AFFECTS_RESTARTS,
     "the real guest is a container, which restarts when it moves: runs that move it"},
    {"everything", AFFECTS_EVERYTHING, "all runs"},
    {"placement", AFFECTS_PLACEMENT, "where VMs find room: runs with a move, a restart or a fault"},
    {"redundancy", AFFECTS_REDUNDANCY,
     "what survives the loss of a host: runs with a fault or a reboot"},
    {"moves", AFFECTS_MOVES, "whether a VM can migrate: runs that try to move it"},
    {"failover", AFFECTS_FAILOVER,
     "what the cluster does after a failure: runs with a fault or a reboot"},
    {"paths", AFFECTS_PATHS,
     "how parts are connected: runs with traffic, or with a fault of anything but a node or a VM"},
    {"storage", AFFECTS_STORAGE,
     "runs with such a fault, with orders that work on disks, with replicas, or with expectations "
     "about disks"},
    {"patches", AFFECTS_PATCHES,
     "how long a patch takes: runs with a patch that has the `reboot` of its cluster"},
    {"speed", AFFECTS_SPEED, "how long transfers take: runs with moves, traffic or work on disks"},
    {"boots", AFFECTS_BOOTS, "runs in which the VM is stopped or restarts"},
    {"load", AFFECTS_LOAD, "runs with traffic, or with expectations about processors"},
    {"nothing", AFFECTS_NOTHING, "no run"},
    {0}};

static const struct schema_group assumption_groups[] = {{.what = "a kind", .exclusive = true}};
static const struct schema_key assumption_keys[] = {
    {.name = "guess",
     AT(scenario_assumption, guess),
     .type = SCHEMA_TEXT,
     .group = 1,
     .meaning = "What is guessed, as words that can follow \"the scenario guesses\". It gives the "
                "caveat `guess/NAME`."},
    {.name = "left-out",
     AT(scenario_assumption, left_out),
     .type = SCHEMA_TEXT,
     .group = 1,
     .meaning = "What the scenario leaves out. It gives the caveat `left-out/NAME`."},
    {.name = "affects",
     AT(scenario_assumption, effect),
     .type = SCHEMA_CHOICE,
     .choices = effect_choices,
     .default_text = "everything",
     .meaning = "What it bears on, and so which runs get its caveat."},
    {.name = "cases",
     LIST_AT(scenario_assumption, cases, case_count),
     .type = SCHEMA_MAP_LIST,
     .map = &case_map,
     .meaning = "Its parts and values. The assumption ends with the last of them."},
};

const struct schema_map schema_assumption = {
    .name = "assumptions.NAME",
    .bytes = sizeof(struct scenario_assumption),
    .name_offset = offsetof(struct scenario_assumption, name),
    KEYS(assumption_keys),
    GROUPS(assumption_groups),
    .meaning = "Something that the scenario guesses about a real system, or leaves out. An import "
               "writes these (docs/guides/cluster/import.md). `NAME: null` removes one.\n\n"
               "`orrery new --from` writes a cluster and its guesses into the one file that "
               "you edit. To correct a guess there, change the value, or delete its entry. "
               "In a file from `orrery check --resolved`, only deleting works.",
};

/* language/schema/schema_calls.c - rows of the schema: the calls and thresholds of node software. */
#include "language/schema_maps.h"
#include "language/timeline/guest_call_table.h"
#include "rt/thresholds.h"

#define HANGS                                  "; can hang"
#define AT_ONCE                                ""
#define OK                                     "cannot fail"
#define MEDIUM                                 "fails with `RT_MEDIUM`"
#define NO_MEMORY                              "fails for lack of memory"
#define REFUSED                                "fails with `RT_REFUSED`"
#define RESET                                  "fails by a reset of its connection"
#define UNREACHABLE                            "fails with `RT_UNREACHABLE`"
#define CHOICE(upper, lower, error, hangs)     {"rt_" #lower, CALL_##upper, error hangs},
#define OF_GUEST(number, word, object, effect) {word, GUEST_CALL_NAME(number), "of a VM"},

static const struct schema_choice name_choices[] = {CALL_TABLE(CHOICE)
                                                        GUEST_CALL_TABLE(OF_GUEST){0}};

static const struct schema_key call_keys[] = {
    {.name = "machine",
     AT(scenario_call, machine),
     .type = SCHEMA_PART,
     .parts = PART(SCENARIO_NODE) | PART(SCENARIO_CLIENT) | PART(SCENARIO_CONTROLLER) |
              PART(SCENARIO_VM),
     .required = true,
     .meaning = "The node, client, controller or VM with an image whose software makes the call."},
    {.name = "name",
     AT(scenario_call, name),
     .type = SCHEMA_CHOICE,
     .choices = name_choices,
     .required = true,
     .meaning = "The call."},
    {.name = "in",
     AT(scenario_call, function),
     .type = SCHEMA_TEXT,
     .derived = "any",
     .meaning = "The C function that makes it."},
    {.name = "task",
     AT(scenario_call, task),
     .type = SCHEMA_TEXT,
     .derived = "any",
     .meaning = "The name of the task that makes it."},
    {.name = "object",
     AT(scenario_call, object),
     .type = SCHEMA_TEXT,
     .derived = "any",
     .meaning =
         "What it concerns: `port 6600`; `read`, `write` or `flush` of a disk; a key of the "
         "store, with `*` from its first number or name of a VM or node on. In a VM: `socket`, "
         "`pipe`, or the whole path of its first file, in which `*` is a wildcard."},
    {.name = "after",
     AT(scenario_call, after),
     .type = SCHEMA_TEXT,
     .derived = "any",
     .meaning = "The kind of the task's latest record, with its step if it has one: "
                "`migration.step pre-copy`."},
    {.name = "service",
     AT(scenario_call, service),
     .type = SCHEMA_TEXT,
     .derived = "any program",
     .meaning = "In a VM: the service that makes it."},
    {.name = "from",
     AT(scenario_call, from_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .derived = "the start of the run",
     .meaning = "In a VM: earlier calls do not count."},
    {.name = "once",
     AT(scenario_call, once),
     .type = SCHEMA_CONDITION,
     .derived = "the start of the run",
     .meaning =
         "In a VM: calls count only once this condition has held, and `from` counts from then."},
};

const struct schema_map schema_call = {
    .name = "timeline.call",
    .bytes = sizeof(struct scenario_call),
    KEYS(call_keys),
    .source_marks = true,
    .meaning = "Calls of `rt/rt.h` that node software makes, or system calls and disk requests of "
               "a VM. They are counted from the start of "
               "the run. If the n-th never comes, the verdict is at best UNKNOWN.",
};

_Static_assert(RT_THRESHOLDS <= SCENARIO_THRESHOLDS_MAX, "a scenario has room for all");

#define UNIT_COUNT QUANTITY_COUNT
#define UNIT_BYTES QUANTITY_SIZE
#define UNIT_NS    QUANTITY_TIME
#define THRESHOLD(upper, key, of, least, usual, text)                                              \
    {.name = (key),                                                                                \
     .offset = offsetof(struct scenario_thresholds, value[RT_THRESHOLD_##upper]),                  \
     .type = SCHEMA_QUANTITY,                                                                      \
     .unit = UNIT_##of,                                                                            \
     .min = (least),                                                                               \
     .max = (usual),                                                                               \
     .derived = "the largest",                                                                     \
     .safe = SCHEMA_NEAR_MIN,                                                                      \
     .drawn_often = true,                                                                          \
     .meaning = (text)},

static const struct schema_key threshold_keys[] = {RT_THRESHOLD_TABLE(THRESHOLD)};

const struct schema_map schema_thresholds = {
    .name = "thresholds",
    .bytes = sizeof(struct scenario_thresholds),
    KEYS(threshold_keys),
    .source_marks = true,
    .meaning = "Lowers the sizes and intervals at which node software changes its course, so that "
               "a short run does what only an old or busy cluster would. These are for tests: no "
               "real cluster has such settings.",
};

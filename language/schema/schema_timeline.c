/* language/schema/schema_timeline.c - rows of the schema: items of the timeline. */
#include "language/schema_maps.h"
#include "language/timeline/action.h"
#include "language/timeline/timeline_expand.h"
#include "sim/assert.h"

static const struct schema_group item_groups[] = {
    {.what = "a time",
     .required = true,
     .exclusive = true,
     .stored = true,
     .offset = offsetof(struct scenario_item, trigger)},
    {.what = "an action",
     .required = true,
     .exclusive = true,
     .stored = true,
     .offset = offsetof(struct scenario_item, kind)}};

static const struct schema_key item_keys[] = {
    {.name = "at",
     AT(scenario_item, at_ns),
     .clock = SCHEMA_INSTANT,
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .group = 1,
     .group_value = SCENARIO_AT,
     .safe = SCHEMA_WRITTEN,
     .meaning = "Starts this long after the start of the run. A time of day means the first such "
                "time of the run, and needs `window-start` or `time-of-day`."},
    {.name = "when",
     AT(scenario_item, when),
     .type = SCHEMA_CONDITION,
     .group = 1,
     .group_value = SCENARIO_WHEN,
     .safe = SCHEMA_WRITTEN,
     .meaning = "Starts when this condition becomes true."},
    {.name = "call",
     AT(scenario_item, call),
     .type = SCHEMA_MAP,
     .map = &schema_call,
     .group = 1,
     .group_value = SCENARIO_CALL,
     .stands_for = "when",
     .undrawn = "The search takes it from a tracing run.",
     .meaning = "Starts when node software or a guest makes this call."},
    {.name = "output",
     AT(scenario_item, output),
     .type = SCHEMA_MAP,
     .map = &schema_output_pattern,
     .group = 1,
     .group_value = SCENARIO_OUTPUT,
     .stands_for = "when",
     .undrawn = UNDRAWN_GUEST,
     .meaning = "Starts when a guest writes such a line."},
    {.name = "segment",
     AT(scenario_item, segment),
     .type = SCHEMA_MAP,
     .map = &schema_segment,
     .group = 1,
     .group_value = SCENARIO_SEGMENT,
     .stands_for = "when",
     .undrawn = UNDRAWN_SERVERS,
     .meaning = "Starts at such a TCP segment of a guest."},
    {.name = "delay",
     AT(scenario_item, delay_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .max = YEAR,
     .default_text = "0s",
     .after = "when",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Delay after the condition becomes true, or after the call, line or segment."},
    {.name = "nth",
     AT(scenario_item, nth),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = INT64_C(1000000000),
     .default_text = "1",
     .after = "when",
     .undrawn = "It belongs to triggers, and not to what an item does.",
     .meaning = "Starts the n-th time that the condition becomes true, or at the n-th call, line "
                "or segment."},
    {.name = "every",
     AT(scenario_item, every_ns),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_TIME,
     .min = 1,
     .max = YEAR,
     .derived = "with `when`: each time it becomes true",
     .after = "times",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Interval between repetitions."},
    {.name = "times",
     AT(scenario_item, times),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .min = 1,
     .max = TIMELINE_REPETITIONS_MAX,
     .derived = "once",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Number of repetitions, named NAME-1, NAME-2, and so on. In functions such as "
                "each(), and in `stop` and `cancel`, NAME means all of them."},
};

static const struct schema_choice outcomes[] = {
    {"succeeded", STATED_SUCCEEDED, "the order is carried out"},
    {"failed", STATED_FAILED, "it begins, and fails"},
    {"refused", STATED_REFUSED, "it changes nothing"},
    {"in-doubt", STATED_IN_DOUBT, "it fails, but may still take effect"},
    {"cancelled", STATED_CANCELLED, "another order cancels it"},
    {"any", STATED_ANY, "the outcome depends on the seed or on `ranges`"},
    {0}};

/* The actions stand between the keys above and these. */
static const struct schema_key last_keys[] = {
    {.name = "as",
     AT(scenario_item, name),
     .type = SCHEMA_NAME,
     .derived = "the action and a number: `ping1`",
     .meaning =
         "A name for use in conditions. A range makes one item for each name: `move1..move8`."},
    {.name = "title",
     AT(scenario_item, title),
     .type = SCHEMA_TEXT,
     .derived = "words that describe the action",
     .undrawn = "It belongs to the report.",
     .meaning =
         "What the report calls an order, such as `the first copy of db`. Migrations and drains "
         "take no title, and a failover between sites keeps its own sentence."},
    {.name = "outcome",
     AT(scenario_item, outcome),
     .type = SCHEMA_CHOICE,
     .choices = outcomes,
     .derived = "none is required",
     .undrawn = "It belongs to the verdict.",
     .meaning =
         "How an order ends if nothing hinders it, which the oracle `orders` then requires. "
         "Only the items after the last one with this key can hinder it, such as the "
         "faults of `orrery fuzz`. A fault at a `call` may have `any`: the run can then pass "
         "although the call never comes."},
    {.name = "sweep", .type = SCHEMA_TEXT, .next = true},
};

static uint32_t more_count(void)
{
    return action_count - 1 + (uint32_t)(sizeof last_keys / sizeof *last_keys);
}

static const struct schema_key *more_key(uint32_t index)
{
    static struct schema_key keys[SCENARIO_ACTIONS_MAX];
    uint32_t kind = index + 1;
    if (kind >= action_count) {
        return &last_keys[kind - action_count];
    }
    if (keys[kind].name == NULL) {
        const struct action *action = action_table[kind];
        SIM_ASSERT(action->map->bytes <= sizeof(((struct scenario_item *)NULL)->action));
        keys[kind] = (struct schema_key){.name = action->word,
                                         AT(scenario_item, action),
                                         .type = SCHEMA_MAP,
                                         .map = action->map,
                                         .group = 2,
                                         .group_value = (int)kind,
                                         .meaning = action->meaning};
    }
    return &keys[kind];
}

const struct schema_map schema_item = {
    .name = "timeline",
    .bytes = sizeof(struct scenario_item),
    KEYS(item_keys),
    .more_key = more_key,
    .more_count = more_count,
    GROUPS(item_groups),
    .meaning = "A list of actions and faults. Each item has a trigger (`at`, `when`, `call`, "
               "`output` or `segment`) and exactly one action.",
    .example =
        "networks:\n"
        "  lan:       {rate: 1Gbit/s}\n"
        "  migration: {rate: 1Gbit/s}\n"
        "nodes:\n"
        "  node1..node2: {memory: 8GiB, nics: [lan, migration]}\n"
        "clients:\n"
        "  alice: {nics: [lan]}\n"
        "vms:\n"
        "  web: {node: node1, memory: 1GiB, nics: [lan]}\n"
        "timeline:\n"
        "  - {at: 0s, ping: {from: alice, to: web, every: 10ms}, as: ping}\n"
        "  - {at: 0s, request: {from: alice, to: web, every: 50ms, response-size: 4KiB}, as: "
        "shop}\n"
        "  - {at: 0s, video: {from: web, to: alice, rate: 4Mbit/s, frame-rate: 25/s, buffer: "
        "500ms}, as: film}\n"
        "  - {at: 1s, tcp-bulk: {from: node1, to: node2, bytes: 100MiB, over: lan}, as: backup}\n"
        "  - {at: 5s, live-migrate: {vm: web, to: node2, over: [migration], rounds: 8}, as: move}\n"
        "  - {when: move.step == stop-copy, fault: {link: node2/migration, down: true, for: 50ms}, "
        "as: outage}\n"
        "  - {when: move.end, delay: 10s, live-migrate: {vm: web, to: node1}, as: back}\n"
        "  - {when: back.start, delay: 1s, cancel: back}\n"
        "  - {at: 20s, fault: {machine: node2, freeze: true, for: 2s}, as: hang}\n"
        "  - {at: 30s, power: {machine: alice, do: reboot}}\n"
        "  - {at: 40s, stop: shop}\n"
        "  - {at: 60s, drain: node1, as: empty}\n"
        "  - {when: empty.end, fault: {machine: node1, reboot: true, for: 5min}, as: patch}\n"
        "  - {when: patch.end, return: empty, as: home}\n"
        "  - {at: 50s, every: 5s, times: 3, fault: {link: alice/lan, down: true, for: 1s}, as: "
        "flap}\n"
        "  - {when: any(flap.start), delay: 100ms, times: 2, power: {machine: alice, do: "
        "reboot}}\n",
};

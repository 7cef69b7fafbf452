/* language/schema/schema_policy.c - rows of the schema: how a migration decides, compresses, and empties a node. Sources: docs/internals/models.md, "Migration
 * policies". */
#include "language/schema_maps.h"

#define AS_POLICY                                                                                  \
    {                                                                                              \
        "as-policy", SCENARIO_POLICY_DERIVED, "from the policy"                                    \
    }

static const struct schema_choice like_choices[] = {
    {"as-default", SCENARIO_POLICY_LIKE_DERIVED,
     "the scenario's top-level `policy`, or else `hyper-v`"},
    {"hyper-v", SCENARIO_POLICY_HYPER_V,
     "Hyper-V 2008 R2: at most 10 rounds, or until the predicted downtime is below 50 ms"},
    {"qemu", SCENARIO_POLICY_QEMU,
     "QEMU with auto-converge: at most 128 MiB/s, until the predicted downtime is below 300 ms; "
     "throttles the guest by 20%, then in steps of 10% up to 99%"},
    {"xen", SCENARIO_POLICY_XEN,
     "Xen 3.0 to 4.6: stops after 29 rounds, a round of fewer than 50 pages, or 3 x RAM sent; no "
     "rate limit; skips pages that are already dirty again"},
    {"xen-2005", SCENARIO_POLICY_XEN_2005,
     "Xen as Clark et al. describe it (NSDI 2005): the same, but at 100 to 500 Mbit/s, the last "
     "round's dirty rate + 50 Mbit/s; it stops when fewer than 256 KiB are left or the guest "
     "outran a round at the maximum"},
    {"xen-later", SCENARIO_POLICY_XEN_LATER,
     "Xen 4.7 and later: 5 rounds, or fewer than 50 pages left"},
    {"kubevirt", SCENARIO_POLICY_KUBEVIRT,
     "KubeVirt: QEMU's rule without auto-converge; aborted after 150 s for each GB of RAM and "
     "moved disks (older versions: 800 s)"},
    {"proxmox", SCENARIO_POLICY_PROXMOX,
     "Proxmox VE: QEMU with auto-converge and no rate limit; the threshold is 100 ms, and doubles "
     "while the migration makes no progress"},
    {0}};
static const struct schema_choice remedy_choices[] = {
    {"as-policy", SCENARIO_REMEDY_DERIVED, "from the policy"},
    {"switch", SCENARIO_REMEDY_SWITCH, "pause the VM and send the remaining pages"},
    {"abort", SCENARIO_REMEDY_ABORT, "abort the migration; the VM stays on the source"},
    {"throttle", SCENARIO_REMEDY_THROTTLE, "throttle the guest in steps; at the maximum, switch"},
    {"post-copy", SCENARIO_REMEDY_POST_COPY,
     "run the VM on the target at once, and send the remaining pages afterwards"},
    {0}};
static const struct schema_choice counts_choices[] = {
    {"as-policy", SCENARIO_POLICY_DERIVED,
     "`decimal` for `kubevirt` unless `limit-per-gib` is given, else `memory`"},
    {"memory", SCENARIO_POLICY_FIRST, "the VM's RAM, and the time of pre-copy"},
    {"disks-too", SCENARIO_POLICY_SECOND,
     "also the size of the disks that move with the VM, and the time of their copy"},
    {"decimal", SCENARIO_POLICY_THIRD,
     "like `disks-too`, but in GB (10^9 bytes) instead of GiB, as KubeVirt counts"},
    {0}};
static const struct schema_choice few_choices[] = {
    AS_POLICY,
    {"round", SCENARIO_POLICY_FIRST, "pages that the round sent and skipped"},
    {"left", SCENARIO_POLICY_SECOND, "pages that the next round would send"},
    {0}};
static const struct schema_choice stop_choices[] = {
    AS_POLICY,
    {"stop", SCENARIO_POLICY_FIRST, "treat the migration as not converging"},
    {"go-on", SCENARIO_POLICY_SECOND, "continue"},
    {0}};
static const struct schema_choice redirtied_choices[] = {
    AS_POLICY,
    {"skip", SCENARIO_POLICY_FIRST, "leave it for the next round"},
    {"send", SCENARIO_POLICY_SECOND, "send it now, and again in the next round"},
    {0}};
static const struct schema_choice bandwidth_choices[] = {
    AS_POLICY,
    {"last", SCENARIO_POLICY_FIRST, "the last round that took 100 ms or longer"},
    {"best", SCENARIO_POLICY_SECOND, "the best round so far"},
    {"continuous", SCENARIO_POLICY_THIRD,
     "the last 100 ms, as in QEMU; a round ends as soon as its remaining pages fit the threshold"},
    {0}};

#define CHOICE(word, member, list, words, ...)                                                     \
    {                                                                                              \
        .name = word, AT(scenario_policy, member), .type = SCHEMA_CHOICE, .choices = (list),       \
        .default_text = "as-policy", .meaning = words, __VA_ARGS__                                 \
    }
#define CONSTANT(word, member, kind, least, most, words, ...)                                      \
    {                                                                                              \
        .name = word, AT(scenario_policy, member), .type = SCHEMA_QUANTITY, .unit = (kind),        \
        .min = (least), .max = (most), .derived = "from the policy", .meaning = words, __VA_ARGS__ \
    }
#define MBIT INT64_C(1000000)

static const struct schema_key policy_keys[] = {
    {.name = "like",
     AT(scenario_policy, like),
     .type = SCHEMA_CHOICE,
     .choices = like_choices,
     .default_text = "as-default",
     .safe = SCHEMA_ANY,
     .drawn_often = true,
     .meaning = "The base policy. The other keys override its constants."},
    CONSTANT("rounds", rounds, QUANTITY_COUNT, 0, 100000,
             "Maximum number of rounds; then `when-not-converging` applies. 0: no limit.",
             .safe = "2|3|30"),
    CONSTANT(
        "threshold", threshold_ns, QUANTITY_TIME, 0, HOURS,
        "Pause the VM when the predicted downtime is below this (QEMU's downtime limit). 0s: off.",
        .safe = "1us, rounds: 3|0s, rounds: 2|50ms"),
    CONSTANT("threshold-max", threshold_max_ns, QUANTITY_TIME, 0, HOURS,
             "The threshold rises to this while the migration does not converge. 0s: it stays.",
             .safe = "2s"),
    CONSTANT("threshold-steps", threshold_steps, QUANTITY_COUNT, 1, 1000,
             "Number of equal steps up to `threshold-max` (7 in KubeVirt).", .safe = "2",
             .safe_beside = "threshold-max"),
    CONSTANT("threshold-after", threshold_after, QUANTITY_COUNT, 0, 100000,
             "Rounds that end before the first step (2 in KubeVirt, whose `startAfterIteration` is "
             "one more).",
             .safe = "1", .safe_beside = "threshold-max"),
    CONSTANT("threshold-every", threshold_every_ns, QUANTITY_TIME, 0, YEAR,
             "Minimum time on each step (10s in KubeVirt). A round has at most one step.",
             .safe = "100ms", .safe_beside = "threshold-max"),
    CONSTANT("doubles-after", doubles_after, QUANTITY_COUNT, 0, 1000,
             "The threshold doubles each time that so many polls have found more memory left than "
             "the poll before (6 in Proxmox VE). It replaces the equal steps, and stops at "
             "`threshold-max` or else at 2000s. 0: off.",
             .safe = "1"),
    CONSTANT("few-pages", few_pages, QUANTITY_COUNT, 0, 1000000000,
             "Pause the VM when fewer pages than this are left. 0: off.", .safe = "4|500"),
    CHOICE("few-of", few_of, few_choices, "Which pages `few-pages` counts.", .safe = SCHEMA_ANY),
    CONSTANT("sent-limit", sent_limit_ppb, QUANTITY_FACTOR, 0, 1000 * QUANTITY_WHOLE_PPB,
             "Maximum data sent, as a multiple of the VM's RAM; then `when-not-converging` "
             "applies. 0: no limit.",
             .safe = "2"),
    CHOICE("no-gain", no_gain, stop_choices,
           "What to do when a round at the highest rate sent more pages than the one before.",
           .safe = SCHEMA_ANY),
    CHOICE("beyond-rate", beyond_rate, stop_choices,
           "What to do when the next round would need a rate above `rate-max`.",
           .safe = SCHEMA_ANY),
    CHOICE("redirtied", redirtied, redirtied_choices,
           "What to do with a page that is dirtied again before its round has sent it.",
           .safe = SCHEMA_ANY),
    CONSTANT(
        "look-every", look_pages, QUANTITY_COUNT, 1, 1000000000,
        "With `redirtied: skip`: the dirty log is checked after this many pages (1024 in Xen).",
        .safe = "4, redirtied: skip"),
    CHOICE("predict-by", predict_by, bandwidth_choices,
           "The bandwidth that is used to predict the downtime.", .safe = SCHEMA_ANY),
    CONSTANT("rate-start", rate_start_bps, QUANTITY_RATE, 0, 1000000 * MBIT,
             "Rate of the first round, and the minimum rate.", .safe = "100Mbit/s"),
    CONSTANT("rate-step", rate_step_bps, QUANTITY_RATE, 0, 1000000 * MBIT,
             "Each round runs at the previous round's dirty rate plus this. 0bit/s: constant rate.",
             .safe = "50Mbit/s"),
    CONSTANT("rate-max", rate_max_bps, QUANTITY_RATE, 0, 1000000 * MBIT,
             "Maximum rate of a round. 0bit/s: unlimited.", .safe = "500Mbit/s"),
    CONSTANT("rate-final", rate_final_bps, QUANTITY_RATE, 0, 1000000 * MBIT,
             "Rate during stop-and-copy. 0bit/s: unlimited.", .safe = "100Mbit/s"),
    {.name = "bandwidth",
     AT(scenario_policy, bandwidth_bps),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_RATE,
     .min = MBIT,
     .max = 1000000 * MBIT,
     .derived = "no cap",
     .safe = "200Mbit/s",
     .meaning =
         "Bandwidth cap for the whole migration, except for pages for which a guest waits in "
         "post-copy. Under `qemu`, `kubevirt` and `proxmox` it is QEMU's `max-bandwidth`, "
         "which ends when pre-copy converges or post-copy begins."},
    {.name = "when-not-converging",
     AT(scenario_policy, remedy),
     .type = SCHEMA_CHOICE,
     .choices = remedy_choices,
     .default_text = "as-policy",
     .safe = "switch|abort|throttle",
     .undrawn =
         "With `post-copy` the loss of either host loses the VM, so a world has to ask for it.",
     .meaning = "What to do when the migration does not converge."},
    CONSTANT("post-copy-after", post_copy_after_ns, QUANTITY_TIME, 0, YEAR,
             "Switch to post-copy when pre-copy has lasted this long, whatever "
             "`when-not-converging` says. 0s: never.",
             .safe = SCHEMA_WRITTEN),
    CONSTANT(
        "recovery-limit", recovery_limit_ns, QUANTITY_TIME, 0, YEAR,
        "A post-copy that is interrupted for this long loses the VM. It is 5min, but "
        "1ns under `kubevirt`, which never connects again. 0s: it waits for ever, as QEMU does.",
        .safe = SCHEMA_WRITTEN),
    CONSTANT("trigger", trigger_ppb, QUANTITY_SHARE, 0, 100 * QUANTITY_WHOLE_PPB,
             "Auto-converge trigger: applies the second time that more than this share of the data "
             "sent in a second is dirtied again. 0%: off. 50% with `throttle`.",
             .safe = "10%"),
    CONSTANT("throttle-first", throttle_first_ppb, QUANTITY_SHARE, 0, QUANTITY_WHOLE_PPB * 99 / 100,
             "Initial CPU throttle, in whole percent.", .safe = "50%"),
    CONSTANT("throttle-step", throttle_step_ppb, QUANTITY_SHARE, 0, QUANTITY_WHOLE_PPB * 99 / 100,
             "Throttle increment.", .safe = "30%"),
    CONSTANT("throttle-max", throttle_max_ppb, QUANTITY_SHARE, 0, QUANTITY_WHOLE_PPB * 99 / 100,
             "Maximum throttle.", .safe = "90%"),
    CONSTANT("limit-per-gib", limit_ns_per_gib, QUANTITY_TIME, 0, YEAR,
             "Completion time-out per GiB of RAM (rounded up); then `when-not-converging` applies. "
             "0s: no limit.",
             .safe = "30s"),
    CHOICE("limit-counts", limit_counts, counts_choices, "What `limit-per-gib` counts.",
           .undrawn = "It only moves the time-out that `limit-per-gib` draws."),
    CONSTANT("progress-limit", progress_limit_ns, QUANTITY_TIME, 0, YEAR,
             "Progress time-out: how long the number of remaining pages may go without a new "
             "minimum. 0s: no limit.",
             .safe = "10s"),
    CONSTANT("sync-every", sync_every_ns, QUANTITY_TIME, 0, HOURS,
             "With `predict-by: continuous` and `throttle`: the longest round after the first. 0s: "
             "no limit, as in QEMU before 9.2.",
             .safe = "100ms"),
    CONSTANT("page-cost", page_cost_ns, QUANTITY_TIME, 0, SIM_MS,
             "Additional CPU time of the sending thread for each page with data. A node's "
             "`page-cost` replaces its default.",
             .safe = "10us"),
    CONSTANT("zero-page-cost", zero_page_cost_ns, QUANTITY_TIME, 0, SIM_MS,
             "The same for each zero page.", .safe = "5us"),
    CONSTANT("silence-timeout", silence_timeout_ns, QUANTITY_TIME, 100 * SIM_MS, 24 * HOURS,
             "The migration fails if its connection makes no progress for this long (30s for "
             "`qemu`, `kubevirt` and `proxmox`, else 5s).",
             .safe = "3s"),
    CONSTANT("disk-wait", disk_wait_ns, QUANTITY_TIME, 100 * SIM_MS, 24 * HOURS,
             "The migration fails if the paused VM's disk requests take this long (120s for "
             "`qemu`, `kubevirt` and `proxmox`, else 5s).",
             .safe = "1s"),
};
const struct schema_map schema_policy = {
    .name = "policy",
    .bytes = sizeof(struct scenario_policy),
    KEYS(policy_keys),
    .shorthand = "like",
    .source_marks = true,
    .meaning =
        "A policy decides when pre-copy ends, how fast it sends, and what happens if it does not "
        "converge. Short form: `policy: xen`. At the top level it applies to all migrations. In a "
        "migration or drain it overrides single keys of that, or with `like` replaces it.\n\n"
        "Proxmox VE's `migrate_downtime` is `threshold`, and its `bwlimit` is `bandwidth`. "
        "Orrery does not simulate the SSH tunnel through which Proxmox VE sends a migration. "
        "If the tunnel limits the speed of your migrations, set the hosts' "
        "`migration.bandwidth` to that speed.",
    .example = "networks:\n"
               "  lan: {rate: 1Gbit/s}\n"
               "nodes:\n"
               "  node1..node2: {memory: 8GiB, nics: [lan]}\n"
               "vms:\n"
               "  web: {node: node1, memory: 1GiB, nics: [lan]}\n"
               "policy: {like: xen-2005, rate-max: 800Mbit/s}\n"
               "timeline:\n"
               "  - {at: 1s, live-migrate: {vm: web, to: node2}, as: there}\n"
               "  - {when: there.end, live-migrate: {vm: web, to: node1, policy: {like: qemu, "
               "when-not-converging: abort}}, as: back}\n",
};

static const struct schema_key compress_keys[] = {
    {.name = "workers",
     AT(scenario_compress, workers),
     .type = SCHEMA_QUANTITY,
     .unit = QUANTITY_COUNT,
     .max = 16,
     .default_text = "2",
     .safe = SCHEMA_WRITTEN,
     .meaning = "Compression threads on the source, in addition to the sender. They use its cores. "
                "0 turns compression off."},
};
const struct schema_map schema_compress = {
    .name = "compress",
    .bytes = sizeof(struct scenario_compress),
    KEYS(compress_keys),
    .shorthand = "workers",
    .source_marks = true,
    .meaning =
        "Compresses pages on the source and decompresses them on the target. Both cost CPU time.",
};

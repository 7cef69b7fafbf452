/* What the report says of faults: what they did, to whom, and how many frames met them. */
#include "report/report_private.h"

#include <string.h>

#include "language/fault_parts.h"
#include "language/guest_call_table.h"
#include "language/part_labels.h"
#include "language/rules/fault_rules.h"
#include "language/scenario_networks.h"
#include "language/scenario_storage.h"
#include "language/schema.h"
#include "records/fault_words.h"

/* ---- kinds ----------------------------------------------------------------------------------------------------------------------- */

static bool names_several(const struct scenario_fault *fault)
{
    return fault->written != SCENARIO_FAULT_SITE && fault_targets(fault).count > 1;
}

/* What belongs to one target, or to several. */
static const char *whose(const struct scenario_fault *fault)
{
    return names_several(fault) ? "their" : "its";
}

static void add_bursts(struct report_text *text, const struct scenario_fault *fault)
{
    char figure[REPORT_FIGURE_BYTES];
    const struct scenario_bursts *bursts = &fault->bursts;
    if (bursts->loss_ppb == QUANTITY_WHOLE_PPB) {
        report_add(text, "lost frames in bursts");
    } else {
        report_add(text, "lost %s of %s frames in bursts",
                   quantity_print(QUANTITY_SHARE, bursts->loss_ppb, figure), whose(fault));
    }
    if (bursts->end_ppb > 0) {
        uint64_t frames = (uint64_t)(QUANTITY_WHOLE_PPB / bursts->end_ppb);
        report_add(text, " of %s on average", report_plural(frames, "frame", "frames", figure));
    }
}

static void add_kind(struct report_text *text, const struct scenario *scenario,
                     const struct scenario_fault *fault, enum fault_kind kind)
{
    char figure[REPORT_FIGURE_BYTES], other[REPORT_FIGURE_BYTES];
    if (kind == FAULT_FLAP) {
        report_add(text, "flapped: %s down, %s up",
                   quantity_print(QUANTITY_TIME, fault->flap.down_ns, figure),
                   quantity_print(QUANTITY_TIME, fault->flap.up_ns, other));
    } else if (kind == FAULT_BURSTS) {
        add_bursts(text, fault);
    } else if (kind == FAULT_CLAIMS) {
        report_add(text, "claimed the address of %s", part_shown(scenario, fault->claims));
    } else {
        char words[FAULT_WORDS_BYTES];
        fault_words(kind, fault->value[kind], FAULT_DID, whose(fault), words);
        bool were = names_several(fault) && strncmp(words, "was ", strlen("was ")) == 0;
        report_add(text, "%s%s", were ? "were " : "", words + (were ? strlen("was ") : 0));
    }
}

/* ---- whom it struck --------------------------------------------------------------------------------------------------------------- */

/* "node1, node2 and alice"; of a long list the first few. */
static void add_names(struct report_text *text, const struct scenario *scenario,
                      const struct scenario_parts *parts)
{
    const uint32_t told = parts->count > 5 ? 4 : parts->count;
    for (uint32_t i = 0; i < told; i++) {
        bool last = i + 1 == told && told == parts->count;
        report_add(text, "%s", i == 0 ? "" : last ? " and " : ", ");
        report_add_subject(text, part_shown(scenario, parts->items[i]));
    }
    if (told < parts->count) {
        report_add(text, " and %u more", parts->count - told);
    }
}

static void add_target(struct report_text *text, const struct scenario *scenario,
                       const struct scenario_fault *fault)
{
    const struct scenario_parts targets = fault_targets(fault);
    switch (fault->written) {
    case SCENARIO_FAULT_SITE:
        report_add(text, "%sthe site %s%s",
                   fault->target == SCENARIO_FAULT_PAIR &&
                           fault->value[FAULT_PARTITION] == QUANTITY_ABSENT
                       ? "the path between "
                       : "",
                   part_shown(scenario, (struct scenario_part){SCENARIO_SITE, fault->site}),
                   fault->target == SCENARIO_FAULT_PAIR ? " and all others" : "");
        break;
    case SCENARIO_FAULT_LINE:
        report_add(text, fault->lines.count > 1 ? "the lines " : "the line ");
        add_names(text, scenario, &targets);
        break;
    case SCENARIO_FAULT_SWITCH:
        report_add(text, "the switch%s %s",
                   fault->at_switch.kind == SCENARIO_ONE_SWITCH      ? ""
                   : scenario->networks[fault->network].switches > 1 ? "es of"
                                                                     : " of",
                   part_shown(scenario, fault->at_switch));
        break;
    case SCENARIO_FAULT_PAIR:
        report_add(text,
                   fault->value[FAULT_PARTITION] == QUANTITY_ABSENT ? "the path between " : "");
        add_names(text, scenario, &fault->between);
        report_add(text, " and ");
        add_names(text, scenario, &fault->others);
        break;
    case SCENARIO_FAULT_CONNECTION:
        report_add(text, "%sconnections from %s to port %lld of %s",
                   fault_is(fault, FAULT_REFUSES) ? "new " : "",
                   part_shown(scenario, fault->connection.from), (long long)fault->connection.port,
                   part_shown(scenario, fault->connection.to));
        break;
    default:
        add_names(text, scenario, &targets);
        break;
    }
}

/* " (one frame in 10 of 'tcp port 6600')": which frames a fault picked. */
static void add_trigger(struct report_text *text, const struct scenario_fault *fault)
{
    char figure[REPORT_FIGURE_BYTES];
    if (fault->every_kth != QUANTITY_ABSENT) {
        report_add(text, " (one frame in %lld", (long long)fault->every_kth);
    } else if (fault->probability_ppb != QUANTITY_ABSENT) {
        report_add(text, " (%s of the frames",
                   quantity_print(QUANTITY_SHARE, fault->probability_ppb, figure));
    } else if (fault->frames != NULL && fault->nth == QUANTITY_ABSENT) {
        report_add(text, " (each frame");
    } else {
        return;
    }
    if (fault->frames != NULL) {
        report_add(text, " of '%s'", fault->frames);
    }
    report_add(text, ")");
}

/* ---- sentences ------------------------------------------------------------------------------------------------------------------------ */

/* Adds "a connection from a to port 80 of b was reset". */
static void add_fault_of_one_connection(struct report_text *text, const struct scenario *scenario,
                                        const struct scenario_fault *fault)
{
    static const char plural[] = "were ";
    char words[FAULT_WORDS_BYTES];
    enum fault_kind kind = FAULT_TCP_RESET;
    while (fault->value[kind] == QUANTITY_ABSENT) {
        kind++;
    }
    fault_words(kind, fault->value[kind], FAULT_DID, "its", words);
    bool is_plural = strncmp(words, plural, strlen(plural)) == 0;
    report_add(text, "a connection from %s to port %lld of %s %s%s",
               part_shown(scenario, fault->connection.from), (long long)fault->connection.port,
               part_shown(scenario, fault->connection.to), is_plural ? "was " : "",
               words + (is_plural ? strlen(plural) : 0));
}

/* Returns whether "a and b could not reach each other" would not tell who is parted from whom. */
static bool needs_sides(const struct scenario_fault *fault)
{
    return fault->written == SCENARIO_FAULT_PAIR && fault->nth == QUANTITY_ABSENT &&
           fault->value[FAULT_PARTITION] != QUANTITY_ABSENT &&
           (fault->one_way || fault->between.count + fault->others.count > 2);
}

/* Adds "a was cut off from b and c", or for one direction "a could not send to b". */
static void add_partition(struct report_text *text, const struct scenario *scenario,
                          const struct scenario_fault *fault)
{
    add_names(text, scenario, &fault->between);
    report_add(text, fault->one_way             ? " could not send to "
                     : fault->between.count > 1 ? " were cut off from "
                                                : " was cut off from ");
    add_names(text, scenario, &fault->others);
}

void report_add_fault(struct report_text *text, const struct scenario *scenario, uint32_t item)
{
    const struct scenario_fault *fault = &scenario->timeline[item].action.fault;
    const bool has_sides = needs_sides(fault);
    bool first = !has_sides;
    if (scenario_targets_own_connection(&scenario->timeline[item])) {
        add_fault_of_one_connection(text, scenario, fault);
        return;
    }
    (has_sides ? add_partition : add_target)(text, scenario, fault);
    if (fault->nth != QUANTITY_ABSENT) {
        bool lost = fault->value[FAULT_LOSS] != QUANTITY_ABSENT;
        report_add(text, " was to %s frame %lld", lost ? "lose" : "disturb", (long long)fault->nth);
        if (fault->frames != NULL) {
            report_add(text, " of '%s'", fault->frames);
        }
    }
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        if (fault->value[kind] == QUANTITY_ABSENT || fault->nth != QUANTITY_ABSENT ||
            (has_sides && kind == FAULT_PARTITION)) {
            continue;
        }
        report_add(text, first ? " " : ", ");
        first = false;
        add_kind(text, scenario, fault, (enum fault_kind)kind);
    }
    add_trigger(text, fault);
    if (fault->target == SCENARIO_FAULT_LINK && fault->direction != SCENARIO_BOTH) {
        report_add(text, fault->direction == SCENARIO_TO ? " (inbound only)" : " (outbound only)");
    }
    if (fault->target == SCENARIO_FAULT_PAIR && fault->one_way) {
        report_add(text, " (one direction only)");
    }
}

/* Adds "data segment 3 from a to b on connection 1 of port 80 since 1 s". */
static void add_segment(struct report_text *text, const struct scenario *scenario,
                        const struct scenario_item *item)
{
    const struct scenario_segment *segment = &item->segment;
    char figure[REPORT_FIGURE_BYTES];
    report_add(text, "%s segment %lld from %s to %s on ",
               scenario_phase_choice(segment->phases)->word, (long long)item->nth,
               part_shown(scenario, segment->from), part_shown(scenario, segment->to));
    if (segment->connection != QUANTITY_ABSENT) {
        report_add(text, "connection %lld of ", (long long)segment->connection);
    }
    report_add(text, "port %lld", (long long)segment->port);
    if (segment->since_ns > 0) {
        report_add(text, " since %s", report_moment(segment->since_ns, figure));
    }
}

void report_add_call(struct report_text *text, const struct scenario *scenario, uint32_t item)
{
    if (scenario->timeline[item].trigger == SCENARIO_SEGMENT) {
        add_segment(text, scenario, &scenario->timeline[item]);
        return;
    }
    const struct scenario_call *call = &scenario->timeline[item].call;
    const char *const details[][2] = {{" in ", call->function},
                                      {" for ", call->object},
                                      {" by the task ", call->task},
                                      {" by the service ", call->service},
                                      {" after ", call->after}};
    report_add(text, "call %lld of %s", (long long)scenario->timeline[item].nth,
               call_word(call->name));
    for (size_t i = 0; i < sizeof details / sizeof details[0]; i++) {
        if (details[i][1] != NULL && details[i][1][0] != '\0') {
            report_add(text, "%s'%s'", details[i][0], details[i][1]);
        }
    }
    report_add(text, " on %s", scenario_part_name(scenario, call->machine));
    if (call->from_ns > 0) {
        char figure[REPORT_FIGURE_BYTES];
        report_add(text, " since %s", report_moment(call->from_ns, figure));
    }
}

bool report_fault_lasts(const struct scenario *scenario, const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < fault->disks.count; i++) {
        if (scenario->disks[fault->disks.items[i].index]->is_pooled) {
            return false; /* the drive may have been replaced */
        }
    }
    return fault_is(fault, FAULT_LASTS) && fault->target != SCENARIO_FAULT_MACHINE &&
           fault->nth == QUANTITY_ABSENT;
}

static void add_connection_hits(struct report_text *text, const struct scenario_fault *fault,
                                uint64_t hits)
{
    char figure[REPORT_FIGURE_BYTES];
    if (fault->value[FAULT_TCP_STALL] != QUANTITY_ABSENT) {
        report_add(text, ": %s lost",
                   hits > 0 ? report_plural(hits, "segment was", "segments were", figure)
                            : "no segment was");
    } else if (hits == 0) {
        report_add(text, ", but the fault hit no connection");
    } else if (fault_is(fault, FAULT_REFUSES)) {
        report_add(text, ": %s", report_plural(hits, "attempt", "attempts", figure));
    } else if (fault->value[FAULT_TCP_DROP] == QUANTITY_ABSENT) {
        report_add(text, ": %s", report_plural(hits, "end", "ends", figure));
    }
}

void report_add_hits(struct report_text *text, const struct run_result *result, uint32_t item,
                     uint64_t hits)
{
    char figure[REPORT_FIGURE_BYTES];
    const struct scenario_fault *fault = &result->scenario->timeline[item].action.fault;
    if (fault->value[FAULT_CLAIMS] != QUANTITY_ABSENT) {
        uint32_t address = judge_claimed_address(result->judge, item);
        if (address != 0) {
            report_add(text, ": two machines answered for %u.%u.%u.%u", address >> 24,
                       address >> 16 & 255, address >> 8 & 255, address & 255);
        }
        return;
    }
    if (fault->target == SCENARIO_FAULT_CONNECTION) {
        add_connection_hits(text, fault, hits);
        return;
    }
    if (fault->target == SCENARIO_FAULT_DISK || fault->target == SCENARIO_FAULT_LUN ||
        (fault_is(fault, FAULT_OF_IMAGE) && !fault_is(fault, FAULT_STRIKES))) {
        if (hits > 0) {
            report_add(text, ", which affected %s",
                       report_plural(hits, "request", "requests", figure));
        }
        return;
    }
    if (fault_is(fault, FAULT_STRIKES)) {
        return; /* hits are how often it struck, and that is said */
    }
    if (fault->value[FAULT_PREEMPT] != QUANTITY_ABSENT) {
        report_add(text, ": %s", report_plural(hits, "time", "times", figure));
        return;
    }
    if (result->real != NULL) {
        return; /* nobody counted the frames */
    }
    const char *verb = !fault_is(fault, FAULT_ALTERS) ? "dropped" : "affected";
    if (hits > 0) {
        report_add(text, " and %s %s", verb, report_plural(hits, "frame", "frames", figure));
    } else {
        report_add(text, " and %s no frame", verb);
    }
}

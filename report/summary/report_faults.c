/* What the report says of faults: what they did, to whom, and how many frames met them. */
#include "report/summary/report_faults.h"

#include <stdlib.h>
#include <string.h>

#include "checks/service/run_service.h"
#include "checks/verdict/fault_caveats.h"
#include "language/hosts/scenario_networks.h"
#include "language/part_labels.h"
#include "language/rules/fault_rules.h"
#include "language/schema.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/fallible_calls.h"
#include "language/timeline/fault_parts.h"
#include "language/timeline/guest_call_table.h"
#include "language/vms/real_hosts.h"
#include "language/vms/scenario_images.h"
#include "language/yaml/yaml_tree.h"
#include "report/report_private.h"
#include "sim/basics.h"

/* ---- whom it struck ---- */

/* "node1, node2 and alice"; of a long list the first few. */
static void add_names(struct report_text *text, const struct scenario *scenario,
                      const struct scenario_parts *parts)
{
    const uint32_t told = parts->count > 5 ? 4 : parts->count;
    for (uint32_t i = 0; i < told; i++) {
        bool last = i + 1 == told && told == parts->count;
        report_add(text, "%s", i == 0 ? "" : last ? " and " : ", ");
        const struct report_text name = real_host_part_shown(scenario, parts->items[i]);
        report_add_subject(text, name.bytes);
    }
    if (told < parts->count) {
        report_add(text, " and %u more", parts->count - told);
    }
}

static void add_connections(struct report_text *text, const struct scenario *scenario,
                            const struct scenario_item *item, struct fault_facts *facts)
{
    const struct scenario_fault *fault = &item->action.fault;
    const struct scenario_connection *connection = &fault->connection;
    if (scenario_targets_own_connection(item)) {
        report_add(text, "a connection");
    } else if (connection->nth != QUANTITY_ABSENT) {
        report_add(text, "connection %lld", (long long)connection->nth);
    } else {
        report_add(text, "%sconnections", fault_is(fault, FAULT_REFUSES) ? "new " : "");
        facts->is_plural = true;
    }
    report_add(text, " from %s to port %lld of %s", part_shown(scenario, connection->from),
               (long long)connection->port, part_shown(scenario, connection->to));
    facts->end = connection->end == SCENARIO_END_FROM   ? "the client's end"
                 : connection->end == SCENARIO_END_TO   ? "the server's end"
                 : connection->end == SCENARIO_END_BOTH ? "both ends"
                                                        : NULL;
}

/* Fills in whom the fault strikes. The facts borrow the two texts. */
static void find_target(const struct scenario *scenario, const struct scenario_item *item,
                        struct scenario_parts targets, struct report_text names[2],
                        struct fault_facts *facts)
{
    const struct scenario_fault *fault = &item->action.fault;
    facts->target = names[0].bytes;
    switch (fault->written) {
    case SCENARIO_FAULT_SITE:
        report_add(names, "the site %s",
                   part_shown(scenario, (struct scenario_part){SCENARIO_SITE, fault->site}));
        facts->others = fault->target == SCENARIO_FAULT_PAIR ? "all others" : NULL;
        break;
    case SCENARIO_FAULT_SWITCH:
        facts->is_plural = fault->at_switch.kind != SCENARIO_ONE_SWITCH &&
                           scenario->networks[fault->network].switches > 1;
        report_add(names, "the switch%s %s",
                   fault->at_switch.kind == SCENARIO_ONE_SWITCH ? ""
                   : facts->is_plural                           ? "es of"
                                                                : " of",
                   part_shown(scenario, fault->at_switch));
        break;
    case SCENARIO_FAULT_PAIR:
        add_names(&names[0], scenario, &fault->between);
        add_names(&names[1], scenario, &fault->others);
        facts->others = names[1].bytes;
        facts->is_plural = fault->between.count > 1;
        facts->others_are_plural = fault->others.count > 1;
        break;
    case SCENARIO_FAULT_CONNECTION:
        add_connections(names, scenario, item, facts);
        break;
    default:
        facts->is_plural = targets.count > 1;
        if (fault->written == SCENARIO_FAULT_LINE) {
            report_add(names, facts->is_plural ? "the lines " : "the line ");
        }
        add_names(names, scenario, &targets);
        break;
    }
}

/* ---- what it did ---- */

static int64_t or_zero(int64_t value)
{
    return value != QUANTITY_ABSENT ? value : 0;
}

static bool is_written(const struct scenario_fault *fault, const char *key)
{
    return fault->source != NULL && yaml_tree_get(fault->source, key) != NULL;
}

static void find_effects(const struct scenario *scenario, const struct scenario_fault *fault,
                         struct fault_facts *facts)
{
    const bool is_of_link = fault->target == SCENARIO_FAULT_LINK,
               is_of_pair = fault->target == SCENARIO_FAULT_PAIR;
    memcpy(facts->value, fault->value, sizeof facts->value);
    facts->is_one_way = is_of_pair && fault->one_way;
    facts->over =
        is_of_pair && fault->over != SIM_NONE ? scenario->networks[fault->over].label.shown : NULL;
    facts->is_inbound_only = is_of_link && fault->direction == SCENARIO_TO;
    facts->is_outbound_only = is_of_link && fault->direction == SCENARIO_FROM;
    facts->frames = fault->frames;
    facts->nth = or_zero(fault->nth);
    facts->every_kth = or_zero(fault->every_kth);
    facts->probability_ppb = or_zero(fault->probability_ppb);
    facts->start_bytes = or_zero(fault->start_bytes) * scenario->divisor;
    facts->span_bytes = or_zero(fault->span_bytes) * scenario->divisor;
    facts->flap_down_ns = fault->flap.down_ns;
    facts->flap_up_ns = fault->flap.up_ns;
    facts->hold_ns = is_written(fault, "hold") ? fault->hold_ns : 0;
    facts->strobe_every_ns = is_written(fault, "strobe-every") ? fault->strobe_every_ns : 0;
    facts->burst_begin_ppb = fault->bursts.begin_ppb;
    facts->burst_end_ppb = fault->bursts.end_ppb;
    facts->burst_loss_ppb = fault->bursts.loss_ppb;
    facts->between_bursts_ppb = fault->bursts.between_ppb;
    facts->is_jitter_normal = fault->shape == SCENARIO_JITTER_NORMAL;
    facts->claimed =
        fault->value[FAULT_CLAIMS] != QUANTITY_ABSENT ? part_shown(scenario, fault->claims) : NULL;
    facts->service = fault->service;
    facts->damaged = fault->damage;
    facts->truncated = fault->truncate;
    facts->error = (int)fault_call_error(fault);
    facts->calls = fault->calls;
    facts->files = fault->files;
}

/* Lists the peers of a `cut-off` in `text`. Returns the list, or NULL if it is empty. */
static const char *list_peers(const struct scenario_fault *fault, struct report_text *text)
{
    for (uint32_t i = 0; i < fault->peer_count; i++) {
        const char *separator = i + 1 < fault->peer_count ? ", " : " and ";
        report_add(text, "%s%s", i > 0 ? separator : "", fault->peers[i].text);
    }
    return fault->peer_count > 0 ? text->bytes : NULL;
}

/* ---- sentences ---- */

static void add_fault_of(struct report_text *text, const struct scenario *scenario, uint32_t item,
                         struct scenario_parts targets, enum fault_tense tense)
{
    if (scenario->timeline[item].of_state && tense == FAULT_PAST) {
        add_names(text, scenario, &targets);
        report_add(text, " was already down");
        return;
    }

    struct report_text names[2] = {0}, peers = {0};
    struct fault_facts facts = fault_facts_empty();
    find_target(scenario, &scenario->timeline[item], targets, names, &facts);
    find_effects(scenario, &scenario->timeline[item].action.fault, &facts);
    facts.peers = list_peers(&scenario->timeline[item].action.fault, &peers);
    const bool is_of_path = facts.others != NULL && facts.value[FAULT_PARTITION] == QUANTITY_ABSENT;
    if (text->length == 0 && !is_of_path) { /* The words begin with the target. */
        text->subject_length = names[0].subject_length;
    }
    fault_words_add(text, &facts, tense);
}

void report_add_fault_in(struct report_text *text, const struct scenario *scenario, uint32_t item,
                         enum fault_tense tense)
{
    add_fault_of(text, scenario, item, fault_targets(&scenario->timeline[item].action.fault),
                 tense);
}

/* Returns the targets that a fault has missed, or else those that it has hit. The caller frees them. */
static struct scenario_parts targets_in_run(const struct run_result *result, uint32_t item,
                                            bool are_missed)
{
    const struct scenario_parts all = fault_targets(&result->scenario->timeline[item].action.fault);
    struct scenario_parts found = {.items =
                                       checked_calloc((size_t)all.count + 1, sizeof *all.items)};
    for (uint32_t i = 0; i < all.count; i++) {
        if (run_service_fault_missed(result->judge, item, i) == are_missed) {
            found.items[found.count++] = all.items[i];
        }
    }
    return found;
}

void report_add_missed_targets(struct report_text *text, const struct run_result *result,
                               uint32_t item)
{
    const struct scenario_parts missed = targets_in_run(result, item, true);
    if (missed.count > 0) {
        const bool is_machine =
            result->scenario->timeline[item].action.fault.target == SCENARIO_FAULT_MACHINE;
        report_add(text, "; ");
        add_names(text, result->scenario, &missed);
        report_add(text, " %s %s already", missed.count > 1 ? "were" : "was",
                   is_machine ? "off" : "out of service");
    }
    free(missed.items);
}

void report_add_fault(struct report_text *text, const struct scenario *scenario, uint32_t item)
{
    report_add_fault_in(text, scenario, item, FAULT_PAST);
}

bool report_add_fault_outcome(struct report_text *text, const struct run_result *result,
                              uint32_t item)
{
    const struct scenario *scenario = result->scenario;
    const char *missing = fault_missing_object(result->judge, item);
    if (missing == NULL) {
        const struct scenario_parts hit = targets_in_run(result, item, false);
        const bool has_acted =
            hit.count > 0 || fault_targets(&scenario->timeline[item].action.fault).count == 0;
        if (has_acted) {
            add_fault_of(text, scenario, item, hit, FAULT_PAST);
        } else {
            report_add(text, "%s had no effect", scenario->timeline[item].given);
        }
        free(hit.items);
        return has_acted;
    }

    const struct scenario_fault *fault = &scenario->timeline[item].action.fault;
    report_add(text, "%s hit no ", scenario->timeline[item].given);
    if (fault->target == SCENARIO_FAULT_CONNECTION) {
        struct fault_facts unused = fault_facts_empty();
        add_connections(text, scenario, &scenario->timeline[item], &unused);
        return false;
    }

    const char *pattern = fault->damage != NULL ? fault->damage : fault->truncate;
    report_add(text, "%s", missing);
    if (pattern != NULL) {
        report_add(text, " matching '%s'", pattern);
    } else if (fault->service != NULL) {
        report_add(text, " of the service %s", fault->service);
    }
    report_add(text, " on ");
    add_names(text, scenario, &fault->machines);
    if (pattern == NULL && !fault_is_instant(fault)) {
        report_add(text, " and only blocked new ones");
    }
    return false;
}

/* Adds from when on calls or segments count. `once` may be NULL. */
static void add_since(struct report_text *text, sim_time since, const struct expression *once)
{
    char figure[REPORT_FIGURE_BYTES];
    if (once != NULL && since > 0) {
        report_add(text, " since %s after '%s'", report_time(since, figure), once->text);
    } else if (once != NULL) {
        report_add(text, " since '%s'", once->text);
    } else if (since > 0) {
        report_add(text, " since %s", report_moment(since, figure));
    }
}

/* Adds "data segment 3 from a to b on connection 1 of port 80 since 1 s". */
static void add_segment(struct report_text *text, const struct scenario *scenario,
                        const struct scenario_item *item)
{
    const struct scenario_segment *segment = &item->segment;
    report_add(text, "%s segment %lld from %s to %s on ",
               scenario_phase_choice(segment->phases)->word, (long long)item->nth,
               part_shown(scenario, segment->from), part_shown(scenario, segment->to));
    if (segment->connection != QUANTITY_ABSENT) {
        report_add(text, "connection %lld of ", (long long)segment->connection);
    }
    report_add(text, "port %lld", (long long)segment->port);
    add_since(text, segment->since_ns, segment->once);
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
    add_since(text, call->from_ns, call->once);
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
    if (fault_call_error(fault) != CALL_ERROR_UNSET) {
        /* A full disk also fails calls by itself, which are no hits. */
        if (fault->value[FAULT_DISK_FULL] == QUANTITY_ABSENT) {
            report_add(text, ", which affected %s",
                       hits > 0 ? report_plural(hits, "call", "calls", figure) : "no call");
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

/* Tests that the report, the story and the window word every fault alike, and whole. */
#include "language/schema.h"
#include "language/timeline/fault_table.h"
#include "report/summary/report_faults.h"
#include "tests/lib/scenario_run.h"
#include "tests/viz/views/seen.h"
#include "viz/story/story.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static const char world[] =
    "sites: {town: [a, b, array], farm: [c]}\n"
    "networks: {lan: 1Gbit/s, san: {rate: 1Gbit/s, switches: 2}, far: 1Gbit/s}\n"
    "lines: {road: {between: [lan, far], rate: 1Gbit/s}}\n"
    "nodes: {a: {memory: 1GiB, nics: [lan, san], disks: [1GiB]}, c: {memory: 1GiB, nics: [far]},\n"
    "        b: {memory: 1GiB, nics: [lan, san], label: B of St. Louis}}\n"
    "sans: {array: {portals: [san], controllers: 2, disks: [1GiB], luns: {one: 64MiB}}}\n"
    "clusters: {pair: {nodes: [a, b]}}\n"
    "vms: {web: {node: a, memory: 4MiB}}\n"
    "end: {at: 40ms}\n";

/* Returns the report of a run with its lines joined, which the caller frees. */
static char *flat_report(const struct scenario_run *run)
{
    char *report = NULL;
    size_t length = 0, kept = 0;
    FILE *out = open_memstream(&report, &length);
    cr_assert(report_print(out, run_result_of(run->run), false));
    cr_assert_eq(fclose(out), 0);
    for (size_t i = 0; i < length; i++) {
        if (report[i] != ' ' && report[i] != '\n') {
            report[kept++] = report[i];
        } else if (kept > 0 && report[kept - 1] != ' ') {
            report[kept++] = ' ';
        }
    }
    report[kept] = '\0';
    return report;
}

static void expect_in_window(const char *scenario, const char *words)
{
    struct seen seen;
    uint32_t told = 0;
    seen_open(&seen, scenario);
    struct story *story = story_new(seen.history);
    for (const struct step *step = story->steps.items;
         step < story->steps.items + story->steps.count; step++) {
        told += step->role == STEP_FAULT;
        cr_expect(step->role != STEP_FAULT || strncmp(step->sentence, words, strlen(words)) == 0,
                  "'%s' is not '%s'", step->sentence, words);
    }
    cr_expect_eq(told, 1, "%s", words);
    view_timeline(&seen.display, &seen.view, view_begin(&seen.display, 4000, 200));
    cr_expect(seen_says(&seen.display, words), "%s", words);
    story_free(story);
    seen_close(&seen);
}

/* Runs a fault, and returns its words in the present tense. Both tenses must have `detail`. */
static struct report_text expect_alike(const char *fault, const char *detail)
{
    struct report_text text = {0}, past = {0}, present = {0};
    struct scenario_run run;
    report_add(&text, "%stimeline: [{at: 10ms, fault: {%s}}]\n", world, fault);
    scenario_run_open(&run, fault, text.bytes, "");
    report_add_fault_in(&past, run.scenario, 0, FAULT_PAST);
    report_add_fault_in(&present, run.scenario, 0, FAULT_PRESENT);
    char *report = flat_report(&run);
    /* This world has no connections, so the report says that a fault on them hit none. */
    const char *told = strstr(fault, "connection:") != NULL ? "fault1 hit no " : past.bytes;
    cr_expect_not_null(strstr(report, told), "%s in %s", told, report);
    cr_expect(strstr(past.bytes, detail) != NULL && strstr(present.bytes, detail) != NULL,
              "%s in %s", detail, present.bytes);
    free(report);
    scenario_run_close(&run);
    expect_in_window(text.bytes, present.bytes);
    return present;
}

/* Returns a target that the kind can strike here, or NULL if it needs a guest or a call. */
static const char *target_of(uint32_t kind)
{
    static const char *const targets[] = {"link: a/lan",
                                          "machine: a",
                                          "switch: lan",
                                          "between: a, and: b",
                                          "connection: {from: a, to: b, port: 80}",
                                          "disk: a/disk1",
                                          "lun: array/one"};
    const struct fault_row *row = &fault_table[kind];
    if ((row->targets & FAULT_ON_DISK) != 0) {
        return "disk: a/disk1";
    }
    if (fault_kind_is(kind, FAULT_OF_GUEST | FAULT_OF_IMAGE | FAULT_OF_CALL) ||
        kind == FAULT_TCP_DROP || kind == FAULT_TCP_STALL) {
        return NULL;
    }
    return fault_kind_is(kind, FAULT_OF_ARRAY) ? "machine: array"
           : kind == FAULT_STEAL               ? "machine: web"
                                               : targets[__builtin_ctz(row->targets)];
}

Test(faults, every_kind_is_worded_alike)
{
    static const char *const values[QUANTITY_KINDS] = {
        [QUANTITY_TIME] = "7ms",  [QUANTITY_SIZE] = "700B", [QUANTITY_RATE] = "7Mbit/s",
        [QUANTITY_SHARE] = "37%", [QUANTITY_COUNT] = "7",   [QUANTITY_DRIFT] = "7ppm"};
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        const struct schema_key *key = fault_table[kind].key;
        const char *figure = key->type == SCHEMA_QUANTITY ? values[key->unit] : "";
        struct report_text fault = {0};
        if (target_of(kind) == NULL) {
            continue;
        }
        report_add(&fault, "%s, %s: %s", target_of(kind), key->name,
                   kind == FAULT_FLAP     ? "{down: 1ms, up: 2ms}"
                   : kind == FAULT_BURSTS ? "{begin: 1%, end: 10%}"
                   : kind == FAULT_CLAIMS ? "b"
                   : figure[0] != '\0'    ? figure
                                          : "true");
        (void)expect_alike(fault.bytes, figure);
    }
}

Test(faults, no_key_is_left_out)
{
    static const char *const rows[][2] = {
        {"between: a, and: b, partition: true", "a and B of St. Louis"},
        {"between: a, and: b, partition: true, one-way: true", "send to B of"},
        {"between: b, and: a, partition: true, one-way: true", "send to a"},
        {"between: a, and: b, partition: true, over: san", "over san"},
        {"between: a, and: [b, c], partition: true", "cut off from B of St. Louis and c"},
        {"between: a, and: b, loss: 5%", "between a and"},
        {"between: a, and: b, loss: 5%, one-way: true", "from a to"},
        {"between: a, and: b, loss: 5%, delay: 3ms", "3ms"},
        {"site: farm, partition: true", "the site farm and all others"},
        {"site: farm, crash: true", "the site farm"},
        {"line: road, down: true", "the line road"},
        {"switch: san, crash: true", "the switches of san"},
        {"link: a/lan, loss: 5%", "5%"},
        {"link: a/lan, loss: 5%, direction: to", "inbound"},
        {"link: a/lan, loss: 5%, direction: from", "outbound"},
        {"link: a/lan, loss: 5%, frames: udp", "'udp'"},
        {"link: a/lan, loss: 100%, every-kth: 9", "one frame in 9"},
        {"link: a/lan, loss: 100%, probability: 9%", "9% of the frames"},
        {"link: a/lan, loss: 100%, nth: 9, frames: tcp", "lose frame 9 of 'tcp'"},
        {"link: a/lan, duplicate: 100%, nth: 9", "double frame 9"},
        {"link: a/lan, reorder: 5%, hold: 9ms", "9ms"},
        {"link: a/lan, jitter: 5ms, shape: normal", "normal"},
        {"link: a/lan, bursts: {begin: 3%, end: 10%, loss: 50%, loss-between: 9%}", "9% between"},
        {"machine: a, clock-strobe: 1s, strobe-every: 9ms", "9ms"},
        {"disk: a/disk1, rot: 5%, start: 1MiB, span: 9MiB", "9MiB from 1MiB"},
        {"connection: {from: a, to: b, port: 80, end: to}, tcp-reset: true", "server's end"},
        {"connection: {from: a, to: b, port: 80, nth: 9}, tcp-reset: true", "connection 9 "},
    };

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        (void)expect_alike(rows[i][0], rows[i][1]);
    }
}

Test(faults, words_longer_than_a_record_stay_whole)
{
    struct report_text fault = {0};
    report_add(&fault, "link: a/lan, loss: 5%%, direction: to, frames: udp");
    for (uint32_t port = 1000; port < 1020; port++) {
        report_add(&fault, " or port %u", port);
    }
    cr_expect_gt(expect_alike(fault.bytes, "port 1019') (inbound only)").length, RECORD_TEXT_MAX);
}

Test(faults, an_old_recording_gets_the_direction_from_its_scenario)
{
    char why[256];
    struct recording *recording =
        recording_open("tests/data/released/one-way-partition.orr", why, sizeof why);
    cr_assert_not_null(recording, "%s", why);
    struct history *history = history_open(recording);
    cr_assert_eq(history->fault_count, 2);
    cr_expect_str_eq(history->faults[0].words, "b cannot send to a (one direction only)");
    cr_expect_str_eq(history->faults[1].words,
                     "a/lan loses 5% of its frames (each frame of 'udp') (inbound only)");
    history_close(history);
    recording_close(recording);
}

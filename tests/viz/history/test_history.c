/* Histories of real runs, as text that one can review; WRITE=1 rewrites it. And questions about instants. */
#include "records/run_records.h"
#include "sim/recording/recording_writer.h"
#include "tests/lib/output_run.h"
#include "tests/viz/history/told.h"
#include "viz/history/event_words.h"
#include "vm/vm_records.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static struct recording *open_run(struct output_run *run, const char *scenario)
{
    char why[256];
    output_run(run, &(struct output_run_options){.scenario = scenario, .record = true});
    struct recording *recording = recording_open(run->recording, why, sizeof why);
    cr_assert_not_null(recording, "%s", why);
    return recording;
}

static void compare(const char *scenario, const char *text)
{
    char path[128];
    snprintf(path, sizeof path, "tests/viz/history/cases/%s.txt", scenario);
    if (getenv("WRITE") != NULL) {
        FILE *file = fopen(path, "w");
        cr_assert_not_null(file);
        fputs(text, file);
        fclose(file);
    }
    size_t length;
    char *wanted = output_run_read(path, &length);
    wanted[length] = 0;
    cr_expect_str_eq(text, wanted, "%s", path);
    free(wanted);
}

Test(history, tells_runs)
{
    static const char *const scenarios[] = {"small-migration", "source-crash", "partition",
                                            "drained-twice",   "like",         "rough-weather",
                                            "lying-disk"};
    for (size_t i = 0; i < sizeof scenarios / sizeof *scenarios; i++) {
        struct output_run run;
        struct recording *recording = open_run(&run, scenarios[i]);
        struct history *history = history_open(recording);
        history_check(history);
        char *text = told_text(history, false);
        compare(scenarios[i], text);
        free(text);
        history_close(history);
        recording_close(recording);
        output_run_close(&run);
    }
}

Test(history, answers_for_instants)
{
    struct output_run run;
    struct recording *recording = open_run(&run, "small-migration");
    struct history *history = history_open(recording);
    const struct history_move *move = &history->moves[0];
    const struct history_vm *vm = &history->vms[move->vm];
    cr_expect_eq(vm->stays[history_stay_at(vm, move->paused - 1)].kind, HISTORY_RUNS);
    cr_expect_eq(vm->stays[history_stay_at(vm, move->paused)].kind, HISTORY_PAUSED);
    cr_expect_eq(vm->stays[history_stay_at(vm, move->resumed - 1)].machine, move->source);
    cr_expect_eq(vm->stays[history_stay_at(vm, move->resumed)].machine, move->target);
    cr_expect_eq(history_stay_at(vm, -1), SIM_NONE);
    cr_expect_eq(history_round_at(move, move->from), SIM_NONE);
    cr_expect_eq(history_round_at(move, move->rounds[0].from), 0);
    cr_expect_eq(history_round_at(move, move->rounds[0].until), 1);
    cr_expect_eq(history_round_at(move, move->until), SIM_NONE);
    cr_expect_eq(history_move_of(history, move->vm, 0), 0, "the next one");
    cr_expect_eq(history_move_of(history, move->vm, history->end), 0, "the last one");
    cr_expect_eq(history_event_at(history, -1), SIM_NONE);
    cr_expect_eq(history_event_at(history, history->end), history->event_count - 1);
    history_close(history);
    recording_close(recording);
    output_run_close(&run);
}

/* Each event's record is found again, and growing goes on where it was. */
Test(history, reads_records_again)
{
    struct output_run run;
    struct recording *recording = open_run(&run, "small-migration");
    struct history *history = history_open(recording);
    for (uint32_t i = 0; i < history->event_count; i += 37) {
        struct record record;
        cr_assert(history_record(history, i, &record));
        cr_assert_eq(record.id, history->events[i].id);
        cr_assert_eq(record.kind, history->events[i].kind);
        const char *phrase = event_phrase(recording_kind(recording, record.kind));
        char words[EVENT_WORDS_BYTES];
        cr_assert(phrase != NULL || strcmp(record.text, history->events[i].words) == 0);
        if (phrase != NULL &&
            strcmp(recording_kind(recording, record.kind)->name, "net.frame_lost") != 0) {
            cr_assert_str_eq(event_words(recording, &record, phrase, words),
                             history->events[i].words);
        }
        cr_assert_eq(history_event_find(history, record.id), i);
    }
    cr_expect_not(history_grow(history), "nothing was added");
    history_close(history);
    recording_close(recording);
    output_run_close(&run);
}

/* What no run could have written: the lists have no duration that a sum with an instant could not hold. */
Test(history, believes_no_impossible_durations)
{
    static const struct recording_meta meta = {.orrery_version = "test",
                                               .scenario_path = "none.yaml",
                                               .resolved_scenario = "name: none\n",
                                               .until = ""};
    static const int64_t wrong[][3] = {{INT64_MIN, INT64_MAX, 0}, {INT64_MAX, INT64_MIN, 0}};
    char path[] = "/tmp/orrery-history-XXXXXX", why[256];
    int file = mkstemp(path);
    cr_assert_geq(file, 0);
    close(file);
    struct sim *sim = sim_new(&(struct sim_options){.seed = 1});
    struct recorder *recorder = recorder_new(sim);
    uint32_t run = recorder_add_kinds(recorder, run_record_kinds, RUN_RECORDS);
    uint32_t vm = recorder_add_kinds(recorder, vm_record_kinds, VM_RECORD_KINDS);
    uint32_t node = sim_origin_add(sim, "node1"), ping = sim_origin_add(sim, "ping");
    sim_origins_seal(sim);
    recorder_want(recorder, run + RUN_SAMPLE_NODE);
    struct recording_writer *writer = recording_writer_new(path, &meta, recorder, why, sizeof why);
    cr_assert_not_null(writer, "%s", why);
    recorder_write_to(recorder, writer);
    for (int64_t i = 0; i < 2; i++) {
        recorder_record(recorder, run + RUN_SAMPLE_NODE, node, 0, wrong[i], NULL);
        recorder_record(recorder, vm + TRAFFIC_PING_SENT, ping, 0, (const int64_t[]){i + 1}, NULL);
        recorder_record(recorder, vm + TRAFFIC_PING_REPLY, ping, 0,
                        (const int64_t[]){i + 1, wrong[i][0]}, NULL);
    }
    recorder_write_to(recorder, NULL);
    cr_assert(recording_writer_close(writer, "pass", 0, why, sizeof why));
    struct recording *recording = recording_open(path, why, sizeof why);
    cr_assert_not_null(recording, "%s", why);
    struct history *history = history_open(recording);
    cr_assert_eq(history->machines[0].load_count, 2);
    cr_assert_eq(history->probes[0].try_count, 2);
    for (uint32_t i = 0; i < 2; i++) {
        const struct history_load *load = &history->machines[0].load[i];
        cr_expect(load->interval_ns == 0 && load->busy_ns == 0);
        cr_expect_eq(history->probes[0].tries[i].took_ns, 0);
    }
    history_close(history);
    recording_close(recording);
    recorder_close(recorder);
    sim_close(sim);
    unlink(path);
}

Test(history, a_phrase_leaves_out_the_words_around_an_empty_text)
{
    struct output_run run;
    struct recording *recording = open_run(&run, "small-migration");
    const char *phrase = "it fails{text? on |}{text}";
    char words[EVENT_WORDS_BYTES];
    cr_expect_str_eq(event_words(recording, &(struct record){.text = "db"}, phrase, words),
                     "it fails on db");
    cr_expect_str_eq(event_words(recording, &(struct record){.text = ""}, phrase, words),
                     "it fails");
    recording_close(recording);
    output_run_close(&run);
}

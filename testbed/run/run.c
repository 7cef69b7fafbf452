#include "testbed/run/run.h"

#include "checks/judge/expectations/judge_onset.h"
#include "checks/judge/facts.h"
#include "checks/judge/judge.h"
#include "checks/oracles/oracles.h"
#include "checks/verdict/caveat.h"
#include "checks/verdict/certain_failure.h"
#include "checks/verdict/estimate_caveat.h"
#include "cpu/boot/boot.h"
#include "language/files/replay_files.h"
#include "language/hosts/scenario_networks.h"
#include "language/language_plug.h"
#include "language/load/resolved.h"
#include "language/load/scenario_divided.h"
#include "language/load/scenario_growth.h"
#include "language/load/setting_changes.h"
#include "language/rules/frame_filter.h"
#include "language/scale/scale.h"
#include "language/scenario_load.h"
#include "language/timeline/scenario_end.h"
#include "language/timeline/scenario_timeline.h"
#include "nic/trains.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/chance.h"
#include "sim/planted.h"
#include "sim/recording/recording_writer.h"
#include "testbed/run/control_run.h"
#include "testbed/run/observers/console_files.h"
#include "testbed/run/observers/move_samples.h"
#include "testbed/run/observers/run_judgements.h"
#include "testbed/run/observers/run_parts.h"
#include "testbed/run/observers/run_samples.h"
#include "testbed/run/run_plug.h"
#include "testbed/run/run_scale.h"
#include "testbed/run/timeline/default_end.h"
#include "testbed/run/timeline/timeline.h"
#include "testbed/run/timeline/timeline_branch.h"
#include "testbed/run/timeline/timeline_calls.h"
#include "testbed/world/services/service_snapshots.h"
#include "testbed/world/storage/world_backups.h"
#include "testbed/world/storage/world_volumes.h"
#include "testbed/world/world.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A run with `end.after-failure` looks for a failure at the multiples of an interval. The interval
 * doubles whenever the run has lasted for so many of them, so that long runs stay cheap. */
#define FAILURE_LOOK_NS   (100 * SIM_MS)
#define FAILURE_LOOKS_MAX 4096

struct run {
    uint64_t train_arrivals;
    struct run_options options;
    struct scenario *divided; /* what the world is built from in a scaled run; else NULL */
    struct scenario *present; /* The scenario with changed settings, if the timeline changes any. */
    struct replay_files *files;
    const struct page_trace **traces; /* by VM */
    struct boot_options *boots;       /* by VM */
    struct world *world;
    void *driven; /* the context of options.driver */
    struct judge *judge;
    struct oracles *oracles;
    struct timeline *timeline;
    struct start_limit *start_limit;
    struct recording_writer *writer;
    struct run_samples *samples; /* NULL without a recording */
    struct move_samples *moves;
    struct capture **captures;
    uint32_t capture_count;
    struct console_files *consoles; /* NULL: none are wanted */
    const char *ended;
    const char *real; /* run_result.real */
    enum run_ending ending;
    bool finished;
    bool interrupted;
    bool has_met_default_end;
    sim_time looked_at;           /* When it last looked for a certain failure. */
    sim_time failure_end_at;      /* The end that `end.after-failure` has set, or SIM_NEVER. */
    struct report_text after_end; /* What its end hides (default_end.h). */
    bool halted;                  /* the kernel was stopped by run_halt */
    uint64_t draws_before;        /* chance_draws when the run was made */
    struct run_result result;
    char failed_by[16];
};

/* ---- inputs ----------------------------------------------------------------------------------------------------------------- */

static bool divide(struct run *run, char *why, size_t capacity)
{
    if (scale_of(run->options.scenario) == 1) {
        return true;
    }
    run->divided = scenario_divided(run->options.scenario, why, capacity);
    if (run->divided != NULL) {
        scenario_make_room(run->divided, run->options.scenario->item_room);
    }
    return run->divided != NULL;
}

/* Returns the scenario at full size, with the settings as they are now. */
static const struct scenario *judged(const struct run *run)
{
    return run->present != NULL ? run->present : run->options.scenario;
}

static const struct scenario *simulated(const struct run *run)
{
    return run->divided != NULL ? run->divided : judged(run);
}

/* Traces, and what machines boot. */
static bool read_files(struct run *run, char *why, size_t capacity)
{
    const struct scenario *scenario = simulated(run);
    run->files = replay_files_new(run->options.recording);
    run->traces = calloc(scenario->vm_count + 1, sizeof *run->traces);
    run->boots = calloc(scenario->vm_count + 1, sizeof *run->boots);
    SIM_ASSERT(run->traces != NULL && run->boots != NULL);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (!replay_files_trace(run->files, scenario, i, &run->traces[i], why, capacity) ||
            (scenario->has_servers &&
             !language_plug()->get_boot(run->files, scenario, i, &run->boots[i], why, capacity))) {
            return false;
        }
    }
    return true;
}

static bool build_world(struct run *run, char *why, size_t capacity)
{
    const struct scenario *scenario = simulated(run);
    struct volume_files volumes;
    bool good = volume_files_make(&volumes, run->files, scenario, why, capacity);
    if (good) {
        run->world = world_new(scenario, &(struct world_inputs){.traces = run->traces,
                                                                .boots = run->boots,
                                                                .parents = volumes.parents});
        world_fill_volumes(run->world, &volumes);
        good = world_fill_folders(run->world, run->files, why, capacity);
        world_open_backups(run->world);
    }
    if (good && run->options.driver != NULL) {
        run->driven = run->options.driver->open(run->options.driver, run->world, why, capacity);
        good = run->driven != NULL;
    }
    if (!good && run->world != NULL) {
        world_take_down(run->world);
        world_close(run->world);
        run->world = NULL;
    }
    volume_files_close(&volumes);
    return good;
}

/* ---- outputs ------------------------------------------------------------------------------------------------------------------ */

static bool open_recording(struct run *run, char *why, size_t capacity)
{
    struct recording_memory *memory = run->options.record_memory;
    if (run->options.record == NULL && memory == NULL) {
        return true;
    }
    SIM_ASSERT(run->options.record == NULL || memory == NULL);
    uint32_t count = 0, asked = 0;
    for (struct recording_file file; replay_files_get(run->files, asked, &file);) {
        asked++;
    }
    struct recording_file *files = calloc(asked + 1, sizeof *files);
    SIM_ASSERT(files != NULL);
    for (uint32_t i = 0; replay_files_get(run->files, i, &files[count]); i++) {
        count +=
            files[count].bytes != NULL; /* the parent of a VHD is looked for in several places */
    }
    char *text = resolved_text(run->options.scenario, NULL);
    const struct recording_meta meta = {
        .orrery_version = run->options.version,
        .scenario_path = run->options.scenario->file,
        .resolved_scenario = text,
        .seed = (uint64_t)run->options.scenario->seed,
        .until = run->options.until_text != NULL ? run->options.until_text : "",
        .files = files,
        .file_count = count,
    };
    const struct recorder *recorder = run->world->recorder;
    run->writer = memory != NULL
                      ? recording_writer_new_memory(memory, &meta, recorder, why, capacity)
                      : recording_writer_new(run->options.record, &meta, recorder, why, capacity);
    free(text);
    free(files);
    if (run->writer == NULL) {
        return false;
    }
    recorder_write_to(run->world->recorder, run->writer);
    run_parts_record(run->world, run->options.scenario, run_end_at_most(run));
    run->samples = run->driven == NULL ? run_samples_new(run->world) : NULL;
    if (run->options.record_frames) {
        recorder_want_frames(run->world->recorder);
    }
    for (uint32_t kind = VM_WALK_BEGINS; kind <= VM_WALK_ENDS && run->options.record_walks;
         kind++) {
        recorder_want(run->world->recorder, run->world->vms.record_base + kind);
    }
    if (run->options.record_last > 0) {
        recorder_write_ids(run->world->recorder, run->options.record_first,
                           run->options.record_last);
    }
    return true;
}

/* The states of a VM's pages, or of all VMs'. */
static void want_pages(struct run *run)
{
    const char *wanted = run->options.record_pages;
    if (wanted == NULL) {
        return;
    }
    bool all = strcmp(wanted, "all") == 0;
    const struct vm_spec *spec = all ? NULL : vm_world_spec(&run->world->vms, wanted);
    if (all || spec != NULL) {
        vm_world_record_pages(&run->world->vms, spec);
    }
    if (spec == NULL && run->world->agents != NULL) {
        run_plug()->record_pages(run->world, wanted);
    }
}

/* The other end of a cable: its number, or SIM_NONE where the link goes to a switch. */
static uint32_t other_end(const struct run *run, uint32_t link)
{
    for (uint32_t i = 0; i < run->options.scenario->link_count; i++) {
        if (i != link && run->world->links[i].from == run->world->links[link].to) {
            return i;
        }
    }
    return SIM_NONE;
}

/* "/" is "-" in names of files, so names of two links can come to the same file: "a-b/c" and "a/b-c". A later one is numbered. */
static void capture_name(const struct scenario *scenario, uint32_t link, char *out, size_t capacity)
{
    const char *name = scenario_part_name(scenario, scenario_wire(scenario, link));
    uint32_t same = 0;
    for (uint32_t i = 0; i < link; i++) {
        const char *a = scenario_part_name(scenario, scenario_wire(scenario, i)), *b = name;
        while (*a != 0 && (*a == *b || (strchr("/-", *a) != NULL && strchr("/-", *b) != NULL))) {
            a++;
            b++;
        }
        same += *a == *b;
    }
    if (same == 0) {
        snprintf(out, capacity, "%s", name);
    } else {
        snprintf(out, capacity, "%s+%u", name, same + 1);
    }
}

static bool open_capture(struct run *run, uint32_t index, char *why, size_t capacity)
{
    const struct scenario *scenario = run->options.scenario;
    const struct world_link *link = &run->world->links[index];
    enum link_framing framing = frame_filter_framing(scenario, scenario_wire(scenario, index));
    char name[256];
    capture_name(scenario, index, name, sizeof name);
    struct capture *capture =
        capture_new(&run->world->net, &run->options.pcap, name, framing, why, capacity);
    if (capture == NULL) {
        return false;
    }
    run->captures[run->capture_count++] = capture;
    capture_tap(capture, link->from, link->to);
    return true;
}

/* One capture for each link; that of the first end of a cable is also asked for by the name of the second. */
static bool open_captures(struct run *run, char *why, size_t capacity)
{
    const struct scenario *scenario = run->options.scenario;
    const struct pcap_options *pcap = &run->options.pcap;
    if (pcap->directory == NULL) {
        return true;
    }
    run->captures = calloc(scenario_wire_count(scenario) + 1, sizeof(struct capture *));
    SIM_ASSERT(run->captures != NULL);
    for (uint32_t i = 0; i < scenario_wire_count(scenario); i++) {
        uint32_t other = other_end(run, i);
        bool wanted =
            capture_wanted(pcap, scenario_part_name(scenario, scenario_wire(scenario, i))) ||
            (other != SIM_NONE && i < other && capture_wanted(pcap, scenario->links[other].name));
        if (wanted && !open_capture(run, i, why, capacity)) {
            return false;
        }
    }
    if (run->capture_count == 0 && pcap->link_glob != NULL) {
        snprintf(why, capacity, "no link is named like '%s'%s%s", pcap->link_glob,
                 scenario->link_count > 0 ? "; the first is " : "",
                 scenario->link_count > 0 ? scenario->links[0].name : "");
        return false;
    }
    return true;
}

static bool open_consoles(struct run *run, char *why, size_t capacity)
{
    if (run->options.consoles) {
        run->consoles = console_files_new(run->world, why, capacity);
    }
    return !run->options.consoles || run->consoles != NULL;
}

/* Restores the outputs of an earlier run, because this one cannot begin. */
static void abandon_outputs(const struct run *run)
{
    for (uint32_t i = 0; i < run->capture_count; i++) {
        capture_abandon(run->captures[i]);
    }
    if (run->consoles != NULL) {
        console_files_abandon(run->consoles);
    }
}

/* Closes what is open; keeps the first message. */
static bool close_outputs(struct run *run, char *why, size_t capacity)
{
    static const char *const verdicts[] = {
        [RUN_PASS] = "pass", [RUN_FAIL] = "fail", [RUN_UNKNOWN] = "unknown"};
    bool good = true;
    char ignored[256];
    for (uint32_t i = 0; i < run->capture_count; i++) {
        bool closed =
            capture_close(run->captures[i], good ? why : ignored, good ? capacity : sizeof ignored);
        good = good && closed;
    }
    run->capture_count = 0;
    if (run->consoles != NULL) {
        bool closed = console_files_close(run->consoles, good ? why : ignored,
                                          good ? capacity : sizeof ignored);
        good = good && closed;
    }
    if (run->options.results != NULL && run->world->agents != NULL && good) {
        good = run_plug()->write_results(run->world, run->options.results, why, capacity);
    }
    if (run->writer != NULL) {
        recorder_write_to(run->world->recorder, NULL);
        bool closed =
            recording_writer_close(run->writer, verdicts[run->result.verdict], run->result.run_hash,
                                   good ? why : ignored, good ? capacity : sizeof ignored);
        good = good && closed;
        run->writer = NULL;
    }
    return good;
}

/* ---- life ----------------------------------------------------------------------------------------------------------------------- */

struct run *run_new(const struct run_options *options, char *why, size_t why_capacity)
{
    struct run *run = calloc(1, sizeof *run);
    SIM_ASSERT(run != NULL);
    run->options = *options;
    run->failure_end_at = SIM_NEVER;
    run->draws_before = chance_draws();
    if (scenario_changes_settings(options->scenario)) {
        run->present = scenario_present_new(options->scenario);
    }
    if (!divide(run, why, why_capacity) || !read_files(run, why, why_capacity) ||
        !build_world(run, why, why_capacity)) {
        run_free(run);
        return NULL;
    }
    if (run->divided != NULL) {
        run_scale_records(run->world->recorder, run->divided->divisor);
    }
    if (options->trail != NULL) {
        recorder_trail(run->world->recorder, options->trail_first, options->trail,
                       options->trail_capacity);
    }
    if (!options->frame_by_frame && !options->record_frames) {
        trains_open(&run->world->net);
    }
    for (uint32_t i = 0; i < options->scenario->node_count; i++) {
        run->world->nodes[i].vm_host.cores.allow_coasting = !options->frame_by_frame;
    }
    run->judge =
        judge_new(judged(run), run->world->recorder, run->world->sim, run->world->control_origin);
    run->oracles = oracles_new(simulated(run), run->world->recorder);
    run->timeline = timeline_new(run->world, run->judge, &run->options.sweep);
    if (run->world->agents != NULL) {
        run->start_limit = run_plug()->watch_start_limit(run->timeline);
    }
    if (run->driven != NULL) {
        options->driver->attach(run->driven, run->timeline, run->oracles);
    } else {
        run->moves = move_samples_new(run->world, run->judge);
    }
    judge_expect(run->judge);
    if (options->record != NULL || options->record_memory != NULL) {
        judge_watch_onsets(run->judge);
    }
    want_pages(run);
    /* The recording last: until it is there, nothing says that there was a run. */
    if (!open_consoles(run, why, why_capacity) || !open_captures(run, why, why_capacity) ||
        !open_recording(run, why, why_capacity)) {
        char ignored[256];
        abandon_outputs(run);
        (void)!run_finish(run, ignored, sizeof ignored);
        run_free(run);
        return NULL;
    }
    return run;
}

sim_time run_now(const struct run *run)
{
    return sim_now(run->world->sim);
}

uint64_t run_events(const struct run *run)
{
    return sim_events_run(run->world->sim);
}

uint64_t run_train_arrivals(const struct run *run)
{
    return run->train_arrivals;
}

uint64_t run_records(const struct run *run)
{
    return recorder_records(run->world->recorder);
}

sim_time run_end_at_most(const struct run *run)
{
    sim_time at_most = timeline_at_most(run->timeline);
    return run->options.until < at_most ? run->options.until : at_most;
}

void run_interrupt(struct run *run)
{
    sim_interrupt(run->world->sim);
}

void run_halt(struct run *run)
{
    run->halted = true;
    sim_interrupt(run->world->sim);
}

static bool is_under_way(const void *judge, uint32_t item)
{
    const char *how = NULL;
    const struct scenario_item *own = &judge_scenario(judge)->timeline[item];
    return judge_action_end(judge, item, &how) == SIM_NEVER &&
           (!own->of_drain || judge_action_start(judge, item) != SIM_NEVER);
}

/* The judge goes on watching the conditions of items that have ended. */
static bool is_always_needed(const void *judge, uint32_t item)
{
    (void)judge;
    (void)item;
    return true;
}

static bool can_grow(const struct run *run, const struct scenario *load, uint32_t first_new,
                     enum scenario_growth growth)
{
    return scenario_can_grow(run->options.scenario, load, first_new, growth) &&
           (run->present != NULL || !scenario_changes_settings(load)) &&
           scale_builds_same_world(run->options.scenario, load) &&
           load->item_count - first_new <= sim_origin_room(run->world->sim);
}

static bool grow(struct run *run, struct scenario *scenario, struct scenario *load,
                 uint32_t first_new, bool (*is_needed)(const void *judge, uint32_t item))
{
    SIM_ASSERT(scenario == run->options.scenario);
    uint32_t first = scenario->item_count;
    if (run->divided != NULL) {
        char ignored[256]; /* a new run says it again */
        struct scenario *divided = scenario_divided(load, ignored, sizeof ignored);
        if (divided == NULL) {
            return false;
        }
        scenario_grow(run->divided, divided, first_new, is_needed, run->judge);
    }
    scenario_grow(scenario, load, first_new, is_needed, run->judge);
    if (run->present != NULL) {
        scenario_present_follow(run->present, scenario);
    }
    world_add_items(run->world, first);
    judge_add_items(run->judge, first);
    judge_renew_margins(run->judge);
    oracles_add_items(run->oracles, first);
    timeline_add_items(run->timeline, first);
    return true;
}

bool run_grow(struct run *run, struct scenario *scenario, struct scenario *load, uint32_t first_new,
              char *why, size_t why_capacity)
{
    SIM_ASSERT(run->driven == NULL || first_new == scenario->item_count);
    return can_grow(run, load, first_new, run->driven != NULL ? GROWTH_REAL : GROWTH_SIMULATED) &&
           (run->driven == NULL ||
            run->options.driver->admit(run->driven, load, why, why_capacity)) &&
           grow(run, scenario, load, first_new, is_under_way);
}

bool run_branch(struct run *run, struct scenario *scenario, struct scenario *longer)
{
    SIM_ASSERT(run->driven == NULL);
    bool can = longer->item_count >= scenario->item_count &&
               timeline_can_end_as(run->timeline, &longer->end) &&
               can_grow(run, longer, scenario->item_count, GROWTH_LAST);
    for (uint32_t i = scenario->item_count; i < longer->item_count && can; i++) {
        can = timeline_can_add(run->timeline, &longer->timeline[i]);
    }
    if (!can || !grow(run, scenario, longer, scenario->item_count, is_always_needed)) {
        return false;
    }
    timeline_calls_wind_down(run->timeline);
    scenario->end = longer->end;
    if (run->present != NULL) {
        run->present->end = longer->end;
    }
    if (longer->end.kind == SCENARIO_END_AT) {
        run_move_end(run, longer->end.at_ns);
    }
    return true;
}

void run_await_items(struct run *run)
{
    timeline_await_items(run->timeline);
}

bool run_can_branch(const struct run *run)
{
    return timeline_can_end_as(run->timeline, &run->world->scenario->end);
}

struct call_census *run_calls(struct run *run)
{
    return timeline_calls_census(run->timeline);
}

struct timeline *run_timeline(struct run *run)
{
    return run->timeline;
}

struct oracles *run_oracles(const struct run *run)
{
    return run->oracles;
}

sim_time run_present(const struct run *run)
{
    return run->options.driver->present(run->driven);
}

bool run_knows_end(const struct run *run)
{
    return timeline_knows_end(run->timeline);
}

void run_move_end(struct run *run, sim_time at)
{
    timeline_move_end(run->timeline, at);
}

/* sim_run, with a stop wherever samples are due. */
static enum sim_stop run_sampled(struct run *run, sim_time until)
{
    struct sim *sim = run->world->sim;
    if (run->driven != NULL) {
        return run->options.driver->run(run->driven, until);
    }
    for (;;) {
        sim_time recorded = run->samples != NULL ? run_samples_next(run->samples) : SIM_NEVER;
        sim_time moves = move_samples_next(run->moves);
        sim_time next = recorded < moves ? recorded : moves;
        if (next > until || next == SIM_NEVER) {
            return sim_run(sim, until);
        }
        enum sim_stop stop = sim_run(sim, next);
        if (stop != SIM_STOP_UNTIL) {
            return stop;
        }
        if (next == recorded) {
            run_samples_take(run->samples);
        }
        if (next == moves) {
            move_samples_take(run->moves);
        }
    }
}

static sim_time next_failure_look(sim_time after)
{
    sim_time interval = FAILURE_LOOK_NS;
    while (after / interval >= FAILURE_LOOKS_MAX) {
        interval *= 2;
    }
    return (after / interval + 1) * interval;
}

/* run_sampled, which sets the run's `ending` and stops once `end.after-failure` is up. The looks for a
 * failure add no event, so a run that does not fail has the same hash with and without that key. */
static enum sim_stop run_until_failure(struct run *run, sim_time until)
{
    const sim_time wait_ns = run->options.scenario->end.after_failure_ns;
    if (wait_ns == QUANTITY_ABSENT) {
        return run_sampled(run, until);
    }
    while (run->failure_end_at == SIM_NEVER && next_failure_look(run->looked_at) <= until) {
        const sim_time look_at = next_failure_look(run->looked_at);
        const enum sim_stop stop = run_sampled(run, max_i64(look_at, run_now(run)));
        if (stop != SIM_STOP_UNTIL) {
            return stop;
        }
        run->looked_at = look_at;
        if (run_is_certain_to_fail(run, NULL)) {
            run->failure_end_at = run_now(run) + wait_ns;
        }
    }

    const enum sim_stop stop = run_sampled(run, min_i64(until, run->failure_end_at));
    if (stop == SIM_STOP_UNTIL && until >= run->failure_end_at) {
        run->ending = RUN_ENDS_AFTER_FAILURE;
    }
    return stop;
}

bool run_is_certain_to_fail(struct run *run, struct report_text *what)
{
    /* The values that grow with time are read at the present instant. The judge then gets its own time
     * back, because when a caller asks must not matter. */
    const sim_time judged_at = judge_now(run->judge);
    judge_look_at(run->judge, max_i64(judged_at, run_now(run)));
    const bool is_certain = certain_failure_find(run->judge, run->oracles, what);
    judge_look_at(run->judge, judged_at);
    return is_certain;
}

static const char at_limit_text[] = "the longest time that the scenario allows was reached";

static sim_time present_limit(const struct run *run)
{
    return min_i64(run->options.until, timeline_limit(run->timeline));
}

/* Runs until `until` or the run's limit, which progress or the guests' `healthy` may move. */
static enum sim_stop run_within_limit(struct run *run, sim_time until)
{
    for (;;) {
        const sim_time limit = present_limit(run);
        const enum sim_stop stop = run_until_failure(run, until < limit ? until : limit);
        if (timeline_move_limit(run->timeline) && stop == SIM_STOP_UNTIL &&
            run->ending != RUN_ENDS_AFTER_FAILURE) {
            continue;
        }

        const bool knows_end = run_knows_end(run);
        if (stop != SIM_STOP_UNTIL || until < limit || limit == run->options.until ||
            run->ending == RUN_ENDS_AFTER_FAILURE || !timeline_begin_overtime(run->timeline)) {
            return stop;
        }
        run->ending = knows_end ? run->ending : RUN_ENDS_AT_LIMIT;
    }
}

/* Lets a run that has just reached its default end go on, if a pending reaction asks for that. */
static bool passes_default_end(struct run *run)
{
    if (run->has_met_default_end || run->driven != NULL || !timeline_can_resume(run->timeline) ||
        !scenario_end_is_default(&run->options.scenario->end)) {
        return false;
    }
    run->has_met_default_end = true;

    const sim_time later = default_end_later(run, &run->after_end);
    if (later != SIM_NEVER) {
        timeline_resume(run->timeline, later);
    }
    return later != SIM_NEVER;
}

void run_examine_end(struct run *run)
{
    if (run->driven == NULL && !run->has_met_default_end && timeline_can_resume(run->timeline)) {
        written_end_examine(run, &run->after_end);
    }
    if (!run->interrupted) {
        control_run_mark_orders(run);
    }
}

enum run_state run_go(struct run *run, sim_time until)
{
    enum sim_stop stop = run_within_limit(run, until);
    sim_time limit = present_limit(run);
    while (run->halted && stop == SIM_STOP_ASKED && timeline_ended(run->timeline) == NULL) {
        run->halted = false;
        until = run_now(run);
        stop = run_sampled(run, until);
    }
    for (uint32_t i = 0; i < run->options.scenario->node_count; i++) {
        vm_host_catch_up(&run->world->nodes[i].vm_host);
    }
    if (run->ending == RUN_ENDS_AFTER_FAILURE) {
        run->ended = "its failure was certain, and `end.after-failure` had passed";
        return RUN_OVER;
    }
    if (passes_default_end(run)) {
        return run_go(run, until);
    }
    if (timeline_ended(run->timeline) != NULL) {
        run->ended =
            run->ending == RUN_ENDS_AT_LIMIT ? at_limit_text : timeline_ended(run->timeline);
        return RUN_OVER;
    }
    if (stop == SIM_STOP_ASKED) {
        run->ended = RUN_INTERRUPTED_TEXT;
        run->interrupted = true;
        return RUN_INTERRUPTED;
    }
    if (stop == SIM_STOP_IDLE) {
        const struct scenario_end *end = &run->options.scenario->end;
        if (scenario_end_follows_progress(end) &&
            (end->kind == SCENARIO_END_WHEN || !run_is_at_rest(run))) {
            run->ending = RUN_ENDS_AT_LIMIT; /* No progress can follow. */
        }
        run->ended = "nothing was left to happen";
        return RUN_OVER;
    }
    if (until < limit) {
        return RUN_GOES_ON;
    }
    if (run->world->net.train_wanted) {
        /* The final records would get the cause of the last event, which a train may not have run. */
        (void)sim_because(run->world->sim, 0);
    }
    run->ending =
        run->options.until < timeline_limit(run->timeline) ? RUN_ENDS_AT_UNTIL : RUN_ENDS_AT_LIMIT;
    run->ended = run->ending == RUN_ENDS_AT_UNTIL ? "the time limit of the command was reached"
                                                  : at_limit_text;
    return RUN_OVER;
}

bool run_is_at_rest(const struct run *run)
{
    return timeline_is_at_rest(run->timeline);
}

bool run_cut_short(struct run *run)
{
    return timeline_cut_short(run->timeline);
}

bool run_reached_end(const struct run *run)
{
    return timeline_ended(run->timeline) != NULL;
}

/* What an assertion says of a run that is being taken down; while it goes on, the kernel says more. */
static void describe_end(void *context, char *out, size_t capacity)
{
    const struct run *run = context;
    uint64_t now = (uint64_t)run_now(run);
    snprintf(out, capacity,
             "at %" PRIu64 ".%09" PRIu64 " s, while the run was taken down, seed %lld",
             now / (uint64_t)SIM_S, now % (uint64_t)SIM_S, (long long)run->options.scenario->seed);
}

void run_leave_outputs(struct run *run)
{
    if (run->writer != NULL) {
        recorder_write_to(run->world->recorder, NULL);
    }
    run->writer = NULL;
    run->samples = NULL;
    run->options.until = SIM_NEVER;
    if (run->world->agents != NULL) {
        run_plug()->keep_nothing(run);
    }
}

void run_judge_end(struct run *run)
{
    struct world *world = run->world;
    SIM_ASSERT(!run->finished);
    run->finished = true;
    sim_assert_describer(describe_end, run);
    if (world->agents != NULL) {
        if (run->interrupted) { /* Its states would replace those of a whole run. */
            run_plug()->keep_nothing(run);
        }
        run_plug()->mark_cache(run);
    }
    run->train_arrivals = trains_close(&world->net);
    sim_time now = sim_now(world->sim);
    if (run->samples != NULL) {
        run_samples_take(run->samples);
    }
    if (world->agents != NULL && run_plug()->conclude(run->timeline, run->start_limit)) {
        run->ended = "a service reached its start-limit";
    }
    timeline_finish(run->timeline);
    SIM_CHECK(world_check(world));
    if (run->driven != NULL) {
        run->real = run->options.driver->finish(run->driven);
    } else {
        world_record_totals(world);
    }
    if (run->interrupted) {
        judge_cut_short(run->judge);
    } else if (run->ending == RUN_ENDS_AFTER_FAILURE) {
        judge_end_after_failure(run->judge);
    }
    judge_finish(run->judge, now);
}

static void add_doubtful_estimate(struct run *run)
{
    if (run->result.verdict == RUN_PASS || caveats_decide(&run->result.results)) {
        estimate_caveat_add(&run->result.results, run->judge);
        run_result_conclude(&run->result);
    }
}

static void add_early_end(struct run *run)
{
    if (run->after_end.length > 0 &&
        (run->result.verdict == RUN_PASS || caveats_decide(&run->result.results))) {
        struct report_text clause = {0};
        report_add(&clause, "the run ended before a pending reaction, after which %s",
                   run->after_end.bytes);
        caveat_add(&run->result.results, CAVEAT_EARLY_END, "", clause.bytes);
        run_result_conclude(&run->result);
    }
}

bool run_images_are_intact(const struct scenario *scenario, char *why, size_t why_capacity)
{
    return !scenario->has_servers || run_plug()->are_images_intact(why, why_capacity);
}

void run_use_cache_for(struct run *run, const char *path)
{
    if (run->world->agents != NULL) {
        run_plug()->use_cache(run, run_plug()->cache_role_of(path));
    }
}

bool run_finish(struct run *run, char *why, size_t why_capacity)
{
    struct world *world = run->world;
    const sim_time now = sim_now(world->sim);
    run_judge_end(run);
    timeline_free(run->timeline);
    run->timeline = NULL;
    judge_rest(run->judge);
    world_take_down(world);
    if (world->agents != NULL) {
        run_plug()->report_cache(run);
    }
    /* A test looks at what is said of a run that does not repeat. */
    int64_t other_each_time = SIM_PLANTED(unrepeatable) ? (int64_t)getpid() : 0;
    const int64_t values[] = {(int64_t)sim_events_run(world->sim) + other_each_time};
    world_say(world, RUN_ENDS, world->control_origin, 0, values,
              run->ended != NULL ? run->ended : "not started");
    oracles_finish(run->oracles, now);
    struct run_hash hash = recorder_hash(world->recorder);
    run->result = (struct run_result){
        .scenario = judged(run),
        .judge = run->judge,
        .oracles = run->oracles,
        .ended = run->ended != NULL ? run->ended : "not started",
        .ending = run->interrupted ? RUN_ENDS_BY_SIGNAL : run->ending,
        .interrupted = run->interrupted,
        .formula = run->options.formula,
        .verbose = run->options.verbose,
        .repeat = run->options.repeat != NULL ? run->options.repeat : "",
        .run_hash = run_hash_value(&hash),
        .simulated_ns = now,
        .events = sim_events_run(world->sim),
        .draws = chance_draws() - run->draws_before,
        .version = run->options.version,
        .real = run->real,
    };
    run_hash_text(&hash, run->result.hash_text);
    run_result_decide(&run->result);
    add_early_end(run);
    add_doubtful_estimate(run);
    if (run->writer != NULL) {
        run_judgements_record(world, &run->result);
    }
    sim_assert_describer(NULL, NULL);
    return close_outputs(run, why, why_capacity) &&
           run_images_are_intact(run->result.scenario, why, why_capacity);
}

const struct run_result *run_result_of(const struct run *run)
{
    SIM_ASSERT(run->finished);
    return &run->result;
}

struct world *run_world(struct run *run)
{
    return run->world;
}

const struct run_options *run_options_of(const struct run *run)
{
    return &run->options;
}

struct judge *run_judge(const struct run *run)
{
    return run->judge;
}

const uint64_t *run_checkpoints(struct run *run, uint32_t *count)
{
    return recorder_checkpoints(run->world->recorder, count);
}

uint32_t run_trail_count(struct run *run)
{
    return recorder_trail_count(run->world->recorder);
}

const struct replay_files *run_files(const struct run *run)
{
    return run->files;
}

void run_free(struct run *run)
{
    SIM_ASSERT(run->world == NULL || run->finished);
    if (run->world != NULL) {
        judge_free(run->judge);
        oracles_free(run->oracles);
        world_close(run->world);
    }
    verdict_list_close(&run->result.results);
    console_files_free(run->consoles);
    if (run->samples != NULL) {
        run_samples_free(run->samples);
    }
    move_samples_free(run->moves);
    replay_files_free(run->files);
    scenario_free(run->divided);
    scenario_free(run->present);
    free(run->captures);
    free(run->traces);
    free(run->boots);
    free(run);
}

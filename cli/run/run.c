/* cli/run/run.c - `orrery run FILE|RECORDING`: runs a scenario and reports what happened, to whom and why. */
#include <argp.h>
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/diagnostics.h"
#include "base/finding_files.h"
#include "base/quantity.h"
#include "base/shell_word.h"
#include "base/stop_signal.h"
#include "base/terminal.h"
#include "checks/verdict/orders.h"
#include "cli/base/command.h"
#include "cli/base/command_line.h"
#include "cli/base/output_check.h"
#include "cli/base/scenario_arguments.h"
#include "cli/base/shipped_scenario.h"
#include "cli/run/run_captures.h"
#include "cli/run/run_cells.h"
#include "cli/run/run_exports.h"
#include "cli/run/run_real.h"
#include "cli/run/run_status.h"
#include "cli/run/run_volumes.h"
#include "language/load/template_choice.h"
#include "language/load/yaml_set.h"
#include "language/scale/scale.h"
#include "language/scenario_load.h"
#include "language/vms/scenario_vms.h"
#include "report/earlier_report.h"
#include "search/campaign/html_output.h"
#include "search/campaign/output_write.h"
#include "search/campaign/repeat_command.h"
#include "search/campaign/sweep_command.h"
#include "search/campaign/varying.h"
#include "sim/assert.h"
#include "testbed/run/observers/event_tally.h"
#include "testbed/run/rerun.h"
#include "testbed/run/run_auto.h"
#include "testbed/run/run_input.h"
#include "testbed/run/timeline/default_end.h"
#include "testbed/world/world.h"
#include "viz/history/history.h"

struct run_arguments {
    const char *file;
    struct scenario_arguments scenario;
    const char **cell; /* choices of --cell */
    uint32_t cell_count;
    const char *json, *csv;
    struct earlier_report since;
    struct html_output html;
    struct finding_files finding;
    struct volume_output *volumes, *exports;
    uint32_t volume_count, export_count;
    uint32_t jobs;          /* of cells and sweeps; 0: as many as processors are there */
    const char *until_text; /* of the command line, or NULL */
    struct run_options run;
    struct run_auto exact;
    struct run_real real;
    bool quiet, events, has_vary_option;
    struct arena arena;
    char point[40]; /* "sweep.point=N", as a value to set, or "" */
    char *command;  /* that repeats the run */
};

enum {
    OPTION_JOBS = 'j',
    OPTION_CELL = 256,
    OPTION_VARY,
    OPTION_CSV,
    OPTION_JSON,
    OPTION_HTML,
    OPTION_PLAYER,
    OPTION_RECORD,
    OPTION_RECORD_PAGES,
    OPTION_RECORD_FRAMES,
    OPTION_RECORD_WALKS,
    OPTION_UNTIL,
    OPTION_QUIET,
    OPTION_VERBOSE,
    OPTION_POINT,
    OPTION_FORMULA,
    OPTION_FRAME_BY_FRAME,
    OPTION_VOLUME,
    OPTION_EXPORT,
    OPTION_RESULTS,
    OPTION_EVENTS,
    OPTION_SINCE,
    OPTION_STRICT,
};

static const struct argp_option options[] = {
    {NULL, 0, NULL, 0, "Input:", 1},
    {"until", OPTION_UNTIL, "T", 0,
     "end the run at this simulated time at the latest, as in 4.9s (units: ns us ms s min h)", 0},
    {"point", OPTION_POINT, "N", 0, "with `sweep`: run only this point, counted from 1", 0},
    {"cell", OPTION_CELL, "NAME=VALUE,...", 0,
     "with `vary`: run only these cells, as in rate=1Gbit/s,memory=4GiB; may be repeated. "
     "template=NAME chooses a test template",
     0},
    {"vary", OPTION_VARY, "PATH=A,B,...", 0,
     "run once with each of these values, and compare the runs in a table; may be repeated", 0},
    {"jobs", OPTION_JOBS, "N", 0,
     "run N cells, or N runs of a sweep, at once; default: as many as there are processors", 0},
    {"strict", OPTION_STRICT, NULL, 0,
     "make a PASS UNKNOWN if it has a remark that the scenario does not accept", 0},
    {NULL, 0, NULL, 0, "Output:", 2},
    {"json", OPTION_JSON, "OUT", 0,
     "write the report and all metrics as JSON; - for standard output", 0},
    {"html", OPTION_HTML, "OUT", 0,
     "write the report as one HTML page with charts; - for standard output", 0},
    {"player", OPTION_PLAYER, "OUT", 0,
     "write one HTML page that plays the run in a browser, and holds the whole scenario; FILE may "
     "then be the folder of a finding",
     0},
    {"since", OPTION_SINCE, "JSON", 0,
     "say what differs from an earlier run, whose report --json has written", 0},
    {"csv", OPTION_CSV, "OUT", 0, "write the table of cells as CSV; - for standard output", 0},
    {"results", OPTION_RESULTS, "DIR", 0, "write the files of the `results` of commands below DIR",
     0},
    {"export", OPTION_EXPORT, "VM=FOLDER", 0,
     "save what the timeline's `export` of a VM has made in a new folder; may be repeated", 0},
    {"volume", OPTION_VOLUME, "NAME=OUT", 0,
     "write a shared volume, as it is at the end, as a sparse ext4 image; may be repeated", 0},
    {"verbose", OPTION_VERBOSE, NULL, 0,
     "print every sentence and table, also those that the question does not concern", 0},
    {"quiet", OPTION_QUIET, NULL, 0, "print no report", 0},
    {"frame-by-frame", OPTION_FRAME_BY_FRAME, NULL, 0,
     "simulate each frame of bulk TCP, and each step of a quiet guest, in an event of its own: "
     "slower, with the same results",
     0},
    {"events", OPTION_EVENTS, NULL, 0,
     "count the events by their cause, on standard error, to show what makes the run slow", 0},
    {"formula", OPTION_FORMULA, NULL, 0,
     "compare the rounds of each migration with the formula V(D/R)^i", 0},
    {NULL, 0, NULL, 0, "Recordings, for orrery diff and for running again:", 3},
    {"record", OPTION_RECORD, "OUT", 0, "write a recording (.orr) of the run", 0},
    {"record-pages", OPTION_RECORD_PAGES, "VM|all", 0,
     "include the page states (dirtied, sent, arrived) of this VM, or of all", 0},
    {"record-frames", OPTION_RECORD_FRAMES, NULL, 0,
     "include every frame (as large as all traffic)", 0},
    {"record-walks", OPTION_RECORD_WALKS, NULL, 0,
     "include a sample of the page-table walks of PC guests", 0},
    {NULL, 0, NULL, 0, "Help:", -1},
    {0},
};

/* With --player, the folder of a finding stands for its failing run. */
static void take_finding(struct run_arguments *a)
{
    struct finding_files *files = &a->finding;
    if (a->html.player.path != NULL && a->file != NULL &&
        finding_files_find(a->file, true, files) && files->failing[0] != '\0') {
        a->file = files->failing;
        a->html.player.failure = files->failure;
        a->html.player.neighbour = run_input_is_recording(files->passing) ? files->passing : NULL;
    }
}

/* What no option shows alone. */
static void check_together(struct argp_state *state, const struct run_arguments *a)
{
    const struct pcap_options *pcap = &a->run.pcap;
    if (a->file == NULL) {
        argp_error(state, "which scenario, or recording?");
    }
    struct stat status;
    if (a->file != NULL && stat(a->file, &status) == 0 && S_ISDIR(status.st_mode)) {
        char *test = repeat_command_new(
            &(struct repeat_options){.command = "test", .file = a->file, .no_seed = true});
        terminal_complain("%s is a folder; '%s' runs all scenarios in it", a->file, test);
        free(test);
        exit(COMMAND_WRONG_INPUT);
    }
    if (a->has_vary_option && run_input_is_recording(a->file)) {
        argp_error(state, "--vary needs a scenario file, and this is a recording");
    }
    const char *simulated = pcap->directory != NULL                 ? "--pcap"
                            : a->volume_count + a->export_count > 0 ? "--volume or --export"
                            : a->run.record_pages != NULL           ? "--record-pages"
                            : a->run.record_frames || a->run.record_walks
                                ? "frames or walks in --record"
                                : NULL;
    if (a->real.arguments.driver != NULL && simulated != NULL) {
        argp_error(state, "--real cannot write %s; --keep FOLDER keeps its disks", simulated);
    }
    if (a->run.record == NULL &&
        (a->run.record_pages != NULL || a->run.record_frames || a->run.record_walks)) {
        argp_error(state,
                   "--record-pages, --record-frames and --record-walks go with --record OUT");
    }
}

static error_t parse_option(int key, char *arg, struct argp_state *state)
{
    struct run_arguments *a = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = &a->real;
        state->child_inputs[1] = &a->scenario;
        state->child_inputs[2] = &a->run.pcap;
        return 0;
    case OPTION_POINT: {
        uint64_t point = command_line_count(state, "point", arg);
        if (point == 0) {
            argp_error(state, "--point 0: points count from 1");
        }
        snprintf(a->point, sizeof a->point, "sweep.point=%" PRIu64, point);
        return 0;
    }
    case OPTION_STRICT:
        scenario_arguments_add(&a->scenario, "strict=true");
        return 0;
    case OPTION_CELL:
        a->cell[a->cell_count++] = arg;
        return 0;
    case OPTION_VARY:
        scenario_arguments_add(&a->scenario, arena_print(&a->arena, YAML_SET_VARIED "%s", arg));
        a->has_vary_option = true;
        return 0;
    case OPTION_JOBS:
        a->jobs = (uint32_t)command_line_count(state, "jobs", arg);
        if (a->jobs == 0 || a->jobs > 1024) {
            argp_error(state, "--jobs %s: a whole number from 1 to 1024 is expected", arg);
        }
        return 0;
    case OPTION_JSON:
        a->json = arg;
        return 0;
    case OPTION_SINCE:
        a->since.path = arg;
        return 0;
    case OPTION_CSV:
        a->csv = arg;
        return 0;
    case OPTION_HTML:
        a->html.path = arg;
        return 0;
    case OPTION_PLAYER:
        a->html.player.path = arg;
        return 0;
    case OPTION_RESULTS:
        a->run.results = arg;
        return 0;
    case OPTION_RECORD:
        a->run.record = arg;
        return 0;
    case OPTION_RECORD_PAGES:
        a->run.record_pages = arg;
        return 0;
    case OPTION_RECORD_WALKS:
        a->run.record_walks = true;
        return 0;
    case OPTION_RECORD_FRAMES:
        a->run.record_frames = true;
        return 0;
    case OPTION_UNTIL:
        a->run.until = command_line_time(state, "until", arg);
        a->run.until_text = arg;
        a->until_text = arg;
        return 0;
    case OPTION_VOLUME:
        if (!volume_output_parse(arg, &a->volumes[a->volume_count++])) {
            argp_error(state, "--volume %s: expected a volume and a file, as in Volume1=out.img",
                       arg);
        }
        return 0;
    case OPTION_EXPORT:
        if (!volume_output_parse(arg, &a->exports[a->export_count++])) {
            argp_error(state, "--export %s: expected a VM and a folder, as in web=web-export", arg);
        }
        return 0;
    case OPTION_FRAME_BY_FRAME:
        a->run.frame_by_frame = true;
        return 0;
    case OPTION_EVENTS:
        a->events = true;
        return 0;
    case OPTION_FORMULA:
        a->run.formula = true;
        return 0;
    case OPTION_VERBOSE:
        a->run.verbose = true;
        return 0;
    case OPTION_QUIET:
        a->quiet = true;
        return 0;
    case ARGP_KEY_ARG:
        arg = shipped_scenario(arg);
        if (a->file != NULL) {
            char quoted[DIAGNOSTICS_QUOTE_BYTES];
            argp_error(state, "one scenario at a time; %s is a second",
                       diagnostics_quote(arg, quoted));
        }
        a->file = arg;
        return 0;
    case ARGP_KEY_END:
        take_finding(a);
        check_together(state, a);
        if (!a->quiet) {
            run_captures_announce(&a->run.pcap);
        }
        if (a->point[0] != '\0') { /* the last: point_is_good looks without it */
            scenario_arguments_add(&a->scenario, a->point);
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static const struct argp parser = {
    .options = options,
    .parser = parse_option,
    .children = (const struct argp_child[]){{&run_real_parser, 0, NULL, 0},
                                            {&scenario_arguments_parser, 0, NULL, 0},
                                            {&run_captures_parser, 0, NULL, 0},
                                            {0}},
    .args_doc = "FILE|RECORDING",
    .doc =
        "Run a scenario and report what happened and why.\vThe same file and seed always give "
        "exactly the same run. The hash in the report identifies it, whichever outputs are "
        "written. The last line of the report is a command that repeats the run. A recording "
        "(.orr) carries its scenario, and is run again from that. A scenario with `vary` is run "
        "in all its cells, which make one table; --html, --player, --record and --pcap then have "
        "the cell in their names, and --html also writes a page that compares the cells.\n\n"
        "Examples:\n"
        "  orrery new two-node -o first.yaml\n"
        "  orrery run first.yaml\n"
        "  orrery run first.yaml --set networks.lan.rate=10Gbit/s\n"
        "  orrery run first.yaml --html first.html\n"
        "  orrery run first.yaml --vary vms.web.memory=1GiB,2GiB --html sizes.html\n"
        "  orrery run first.yaml --real --compare\n"
        "  orrery run scenarios/teach/five-rates.yaml --csv table.csv\n"
        "  orrery run scenarios/teach/five-rates.yaml --cell written=6/s\n"
        "  orrery run first.yaml --pcap pcaps --pcap-link 'node2/*' --pcap-frames 5000\n"
        "  orrery run first.yaml --record first.orr; orrery run first.orr\n\n"
        "Exit status: 0 passed, 1 an expectation failed, 2 wrong input or an output that could "
        "not be written, 3 a defect of Orrery, 4 unknown, 5 an oracle failed, 130 or 143 "
        "stopped by SIGINT or SIGTERM with all outputs closed.",
};

/* ---- before the run -------------------------------------------------------------------------------------------------------------- */

static bool is_known_vm(const struct scenario *scenario, const char *wanted)
{
    struct nearest_word nearest;
    char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES];
    nearest_word_init(&nearest, wanted);
    nearest_word_offer(&nearest, "all");
    bool known =
        strcmp(wanted, "all") == 0 || scenario_find(scenario, wanted).kind == SCENARIO_RESOURCE;
    for (uint32_t i = 0; i < scenario->vm_count && !known; i++) {
        nearest_word_offer(&nearest, scenario->vms[i].name);
        known = strcmp(wanted, scenario->vms[i].name) == 0;
    }
    if (known) {
        return true;
    }
    terminal_complain("--record-pages: there is no VM %s%s", diagnostics_quote(wanted, quoted),
                      nearest_word_hint(&nearest, hint));
    return false;
}

/* "-" is standard output, and no file. */
static const char *file_of(const char *output)
{
    return output != NULL && strcmp(output, "-") != 0 ? output : NULL;
}

/* Standard output takes one document. */
static bool standard_output_is_free(const struct run_arguments *a)
{
    const char *const outputs[] = {a->json, a->csv, a->html.path, a->html.player.path};
    uint32_t count = 0;
    for (size_t i = 0; i < sizeof outputs / sizeof outputs[0]; i++) {
        count += outputs[i] != NULL && file_of(outputs[i]) == NULL;
    }
    if (count > 1) {
        fputs("orrery: standard output: named for two outputs\n", stderr);
    }
    return count <= 1;
}

/* Returns the option of a page that is wanted, or NULL. */
static const char *page_option(const struct run_arguments *a)
{
    if (a->html.path != NULL) {
        return "--html";
    }
    return a->html.player.path != NULL ? "--player" : NULL;
}

/* Returns the option of a page that goes to standard output, or NULL. */
static const char *piped_page_option(const struct run_arguments *a)
{
    if (a->html.path != NULL && file_of(a->html.path) == NULL) {
        return "--html";
    }
    return a->html.player.path != NULL && file_of(a->html.player.path) == NULL ? "--player" : NULL;
}

/* The page is drawn from the recording, which a pipe or a device does not give back. */
static bool recording_can_be_read(const struct run_arguments *a)
{
    struct stat status;
    bool good = page_option(a) == NULL || a->run.record == NULL ||
                stat(a->run.record, &status) != 0 || S_ISREG(status.st_mode) ||
                S_ISDIR(status.st_mode);
    if (!good) {
        terminal_complain("%s: %s reads the recording again, and this is not a regular file",
                          a->run.record, page_option(a));
    }
    return good;
}

/* Returns an output that would have the frames or files of the small world, with no place to say
 * so, or NULL if there is none. */
static const char *unscalable_output(const struct run_arguments *a)
{
    return a->run.pcap.directory != NULL ? "--pcap"
           : a->volume_count > 0         ? "--volume"
           : a->export_count > 0         ? "--export"
                                         : NULL;
}

static bool outputs_fit_scale(const struct run_arguments *a)
{
    const char *wrong = unscalable_output(a);
    if (wrong != NULL && scale_of(a->run.scenario) > 1) {
        fprintf(stderr, "orrery: %s cannot be scaled; it needs a run at full size\n", wrong);
        return false;
    }
    return true;
}

/* Everything wrong with outputs that can be said without beginning them. */
static bool outputs_are_good(const struct run_arguments *a)
{
    const struct scenario *scenario = a->run.scenario;
    const char *const fixed[] = {file_of(a->json), file_of(a->csv), file_of(a->html.path),
                                 file_of(a->html.player.path), a->run.record};
    size_t count = sizeof fixed / sizeof *fixed;
    const char **files = calloc(count + a->volume_count, sizeof *files);
    SIM_ASSERT(files != NULL);
    memcpy(files, fixed, sizeof fixed);
    for (uint32_t i = 0; i < a->volume_count; i++) {
        files[count++] = a->volumes[i].path;
    }
    bool good = standard_output_is_free(a) && recording_can_be_read(a) && outputs_fit_scale(a);
    good = output_check_all(files, count, a->file, scenario) && good;
    good = (!a->run.consoles || output_check_consoles(scenario, a->file, files, count)) && good;
    for (size_t i = 0; i < count; i++) {
        if (output_check_same(files[i], a->since.path)) {
            terminal_complain("%s: this output would replace the report that --since reads",
                              files[i]);
            good = false;
        }
        if (a->html.player.neighbour != NULL) {
            good = output_check_apart(files[i], a->html.player.neighbour, NULL) && good;
        }
    }
    free(files);
    return (a->run.record_pages == NULL || is_known_vm(scenario, a->run.record_pages)) && good;
}

/* The same of the volumes and the exported VMs of a single run. */
static bool images_are_good(const struct run_arguments *a)
{
    bool good = true;
    for (uint32_t i = 0; i < a->volume_count; i++) {
        good = volume_output_check(&a->volumes[i], a->run.scenario) && good;
    }
    for (uint32_t i = 0; i < a->export_count && !sweep_command_wanted(a->run.scenario); i++) {
        good = export_output_check(&a->exports[i], a->run.scenario) && good;
    }
    return good;
}

/* ---- running -------------------------------------------------------------------------------------------------------------------- */

static struct run *volatile interrupted_run;
static volatile sig_atomic_t signal_seen;

static void on_signal(int number)
{
    signal_seen = number;
    if (interrupted_run != NULL) {
        run_interrupt(interrupted_run);
    }
}

/* ---- after the run --------------------------------------------------------------------------------------------------------------- */

static bool print_json(const void *result, FILE *out)
{
    return report_json(out, result);
}

static bool print_report(const void *result, FILE *out)
{
    return report_print(out, result, command_line_wants_color());
}

/* The file first: whoever reads the report may stop reading. */
static bool say(struct run_arguments *a, const struct run_result *result)
{
    bool good = a->json == NULL || output_write(a->json, print_json, result);
    good = html_output_write(&a->html, result) && good;
    bool standard = (a->json != NULL && file_of(a->json) == NULL) || piped_page_option(a) != NULL;
    good = (a->quiet || standard || output_write("-", print_report, result)) && good;
    return (standard || run_real_compare(&a->real, result)) && good;
}

/* Works like say, with the earlier report, and with the risks that the page's recording shows. */
static bool say_in_context(struct run_arguments *a, struct run_result result)
{
    char why[1024];
    const bool needs_history = a->html.path != NULL && (a->json != NULL || a->since.path != NULL) &&
                               orders_have_window(result.judge);
    struct recording *recording =
        needs_history ? html_output_recording(&a->html, why, sizeof why) : NULL;
    struct history *history = recording != NULL ? history_open(recording) : NULL;
    result.earlier = a->since.path != NULL ? &a->since : NULL;
    result.history = history;
    const bool good = say(a, &result);
    if (recording != NULL) {
        history_close(history);
        recording_close(recording);
    }
    return good;
}

/* The earlier of command_status's order; an output that could not be written counts as wrong input. */
static int status_of(int status, bool written)
{
    bool weaker = status == COMMAND_HELD || status == COMMAND_UNKNOWN;
    return !written && weaker ? COMMAND_WRONG_INPUT : status;
}

/* ---- the command ------------------------------------------------------------------------------------------------------------------ */

/* A recording that is run unchanged must come to what it holds. */
static void check_rerun(const struct run_arguments *a, struct recording *recording, struct run *run)
{
    char note[RERUN_NOTE_BYTES];
    bool unchanged = a->scenario.set_count == 0 && a->until_text == NULL &&
                     !rerun_is_real(recording) &&
                     strcmp(recording_version(recording), ORRERY_VERSION) == 0;
    if (unchanged && !rerun_is_same(recording, a->file, run, note)) {
        terminal_complain("%s", note);
    }
}

/* A finished run. */
struct played {
    struct run *run; /* NULL if it could not begin, or its image has changed. */
    struct event_tally *tally;
    enum run_state state;
    bool is_written; /* All outputs that belong to the run itself were written. */
};

static struct played play(struct run_arguments *a)
{
    char why[1024];
    sim_assert_repeat_command(a->run.repeat);
    struct played played = {.run = run_new(&a->run, why, sizeof why), .is_written = true};
    if (played.run == NULL) {
        terminal_complain("%s", why);
        return played;
    }
    if (a->run.driver == NULL) {
        run_use_cache_for(played.run, a->file);
    }
    played.tally = a->events ? event_tally_new(run_world(played.run)->sim) : NULL;
    interrupted_run = played.run;
    if (signal_seen != 0) {
        run_interrupt(played.run);
    }
    played.state = run_status_go(played.run, a->run.scenario, a->quiet);
    run_examine_end(played.run);
    interrupted_run = NULL;
    for (uint32_t i = 0; i < a->volume_count; i++) {
        played.is_written &= volume_output_write(&a->volumes[i], played.run);
    }
    for (uint32_t i = 0; i < a->export_count; i++) {
        played.is_written &= export_output_write(&a->exports[i], played.run);
    }
    if (!run_finish(played.run, why, sizeof why)) {
        played.is_written = false;
        terminal_complain("%s", why);
    }
    if (!played.is_written && !run_images_are_intact(a->run.scenario, why, sizeof why)) {
        /* Its verdict would mean nothing, so there is no report. */
        run_free(played.run);
        event_tally_free(played.tally);
        html_output_discard(&a->html);
        return (struct played){0};
    }
    return played;
}

/* Makes the run that gives the verdict. With `scale: auto`, estimates may come before it. */
static struct played play_until_decided(struct run_arguments *a, struct recording *recording)
{
    /* A recording is written only once, because a pipe or a window may be reading it. So an
     * estimate that decides is made a second time for it. */
    const struct run_options wanted = a->run;
    const bool defers_recording = wanted.record != NULL && run_auto_is_estimate(&wanted);
    if (defers_recording) {
        a->run.record = a->run.record_pages = NULL;
    }
    struct played played = play(a);
    a->run = wanted;
    if (played.run == NULL) {
        return played;
    }
    if (recording != NULL && played.state != RUN_INTERRUPTED && a->real.arguments.driver == NULL) {
        check_rerun(a, recording, played.run);
    }
    const bool goes_on = run_auto_follow(&a->exact, &a->run, run_result_of(played.run));
    if (!goes_on && !defers_recording) {
        return played;
    }
    if (goes_on && !a->quiet) {
        run_status_tell_estimate(run_result_of(played.run), &a->exact);
    }
    run_free(played.run);
    event_tally_free(played.tally);
    html_output_discard(&a->html);
    return goes_on ? play_until_decided(a, NULL) : play(a);
}

static int run_scenario(struct run_arguments *a, struct recording *recording)
{
    if (a->real.arguments.driver != NULL && !run_real_prepare(&a->real, &a->run)) {
        return COMMAND_WRONG_INPUT;
    }
    stop_signal_catch(on_signal);
    html_output_prepare(&a->html, &a->run);
    const struct played played = play_until_decided(a, recording);
    if (played.run == NULL) {
        run_real_close(&a->real);
        return COMMAND_WRONG_INPUT;
    }
    const struct run_result *result = run_result_of(played.run);
    const bool good = say_in_context(a, *result) && played.is_written;
    if (played.tally != NULL) {
        event_tally_print(played.tally, result->events, stderr);
    }
    int status = status_of(run_real_status(&a->real, result), good);
    run_free(played.run);
    event_tally_free(played.tally);
    run_real_close(&a->real);
    return played.state == RUN_INTERRUPTED ? 128 + signal_seen : status;
}

/* A whole sweep has many runs, and an output of one run is of none of them. */
static bool outputs_fit_sweep(const struct run_arguments *a)
{
    const char *wrong = page_option(a) != NULL          ? page_option(a)
                        : a->run.record != NULL         ? "--record"
                        : a->run.pcap.directory != NULL ? "--pcap"
                        : a->volume_count > 0           ? "--volume"
                        : a->export_count > 0           ? "--export"
                        : a->run.results != NULL        ? "--results"
                        : a->events                     ? "--events"
                        : a->since.path != NULL         ? "--since"
                                                        : NULL;
    if (wrong != NULL) {
        terminal_complain(
            "%s: this scenario has a sweep, and %s needs a single run; choose one with "
            "--point N",
            a->file, wrong);
    }
    return wrong == NULL;
}

static int run_sweep(const struct run_arguments *a)
{
    if (!outputs_fit_sweep(a)) {
        return COMMAND_WRONG_INPUT;
    }
    return sweep_command_run(&(struct sweep_command){
        .run = &a->run,
        .repeat = a->command,
        .json = a->json,
        .quiet = a->quiet,
        .jobs = a->jobs,
    });
}

static bool names_a_console(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].guest.console != NULL) {
            return true;
        }
    }
    return false;
}

/* `cell` is "" where the file does not vary. */
static int run_input(struct run_arguments *a, struct run_input *input, const char *cell)
{
    a->run.scenario = input->scenario;
    a->run.recording = input->recording;
    if (a->until_text == NULL) {
        a->run.until = input->until;
        a->run.until_text = input->until_text;
    }
    const bool sweeps = sweep_command_wanted(input->scenario);
    a->run.consoles = !sweeps && input->recording == NULL;
    a->command = repeat_command_new(&(struct repeat_options){
        .file = a->file,
        .cell = cell,
        .seed = input->scenario->seed,
        .set = a->scenario.set,
        .set_count = a->scenario.set_count,
        .until = a->until_text,
        .real = a->real.arguments.driver != NULL,
        .tgt = a->real.arguments.options.tgt,
    });
    sim_assert_repeat_command(a->command);
    a->run.repeat = a->command;
    if (run_auto_is_estimate(&a->run) && !sweeps &&
        (unscalable_output(a) != NULL || a->real.arguments.driver != NULL)) {
        run_auto_go_exact(&a->exact, &a->run);
    }
    int status = COMMAND_WRONG_INPUT;
    if (outputs_are_good(a) && images_are_good(a)) {
        char note[RERUN_NOTE_BYTES];
        if (input->recording != NULL &&
            rerun_note(input->recording, a->file, ORRERY_VERSION, note)[0] != 0) {
            terminal_complain("%s", note);
        }
        if (input->recording != NULL && !a->quiet && names_a_console(input->scenario)) {
            terminal_complain("%s: a recording writes no `console` file; run its scenario for that",
                              a->file);
        }
        status = sweeps && a->real.arguments.driver == NULL ? run_sweep(a)
                                                            : run_scenario(a, input->recording);
    }
    sim_assert_repeat_command(NULL);
    run_auto_close(&a->exact);
    free(a->command);
    return status;
}

/* A point of a scenario that sweeps nothing would be an error about a sweep that nobody wrote. */
static bool point_is_good(struct run_arguments *a, const struct scenario_options *with)
{
    struct run_input input;
    struct scenario_options without = *with;
    if (a->point[0] == '\0') {
        return true;
    }
    without.set_count--;
    if (!run_input_open(&input, a->file, &without, stderr)) {
        return false;
    }
    bool sweeps = input.scenario->sweep.source != NULL;
    run_input_close(&input);
    if (!sweeps) {
        terminal_complain("--point: %s has no 'sweep'", a->file);
    }
    return sweeps;
}

/* ---- files that vary ------------------------------------------------------------------------------------------------------------------ */

/* The cells that --cell picks, all without it; NULL and a message where a choice is none. */
static uint32_t *choose_cells(const struct run_arguments *a, struct scenario_cells *cells,
                              uint32_t *count)
{
    uint32_t all = scenario_cells_count(cells);
    uint32_t *chosen = calloc((size_t)all + 1, sizeof *chosen);
    bool good = true;
    SIM_ASSERT(chosen != NULL);
    *count = 0;
    for (uint32_t i = 0; i < a->cell_count; i++) {
        const char *why = scenario_cells_refuse(cells, a->cell[i]);
        if (why != NULL) {
            terminal_complain("--cell %s: %s", a->cell[i], why);
            good = false;
        }
    }
    for (uint32_t cell = 0; cell < all && good; cell++) {
        bool wanted = a->cell_count == 0;
        for (uint32_t i = 0; i < a->cell_count && !wanted; i++) {
            wanted = scenario_cell_matches(cells, cell, a->cell[i]);
        }
        if (wanted) {
            chosen[(*count)++] = cell;
        }
    }
    if (good && *count == 0) {
        fprintf(stderr, "orrery: --cell: no cell has all of these values\n");
        good = false;
    }
    if (!good) {
        free(chosen);
        return NULL;
    }
    return chosen;
}

static int run_one_cell(struct run_arguments *a, const struct scenario_cells *cells, uint32_t cell)
{
    struct run_input input = {.path = a->file, .until = SIM_NEVER, .until_text = ""};
    struct diagnostics *diagnostics = diagnostics_new();
    int status = COMMAND_WRONG_INPUT;
    input.scenario = scenario_cell_load(cells, cell, diagnostics);
    diagnostics_print(diagnostics, stderr);
    diagnostics_free(diagnostics);
    if (input.scenario != NULL && a->csv != NULL) {
        fputs("orrery: --csv is for tables of several cells; this is one, and --json has its "
              "metrics\n",
              stderr);
    } else if (input.scenario != NULL) {
        status = run_input(a, &input, scenario_cell_text(cells, cell));
    }
    run_input_close(&input);
    return status;
}

/* What cannot be told without a scenario is told of the first cell's. */
static bool outputs_fit_cells(struct run_arguments *a, const struct scenario_cells *cells,
                              uint32_t first, bool *sweeps)
{
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario = scenario_cell_load(cells, first, diagnostics);
    diagnostics_print(diagnostics, stderr);
    diagnostics_free(diagnostics);
    a->run.scenario = scenario;
    bool good = scenario != NULL && outputs_are_good(a);
    *sweeps = good && sweep_command_wanted(scenario);
    good = good && (!*sweeps || outputs_fit_sweep(a));
    if (good && piped_page_option(a) != NULL) {
        terminal_complain("%s -: each cell has a page of its own; name a file, or choose one cell "
                          "with --cell",
                          piped_page_option(a));
        good = false;
    }
    const char *of_one_run = a->run.results != NULL ? "--results" : NULL;
    if (a->volume_count + a->export_count > 0) {
        of_one_run = a->volume_count > 0 ? "--volume" : "--export";
    }
    if (good && of_one_run != NULL) {
        terminal_complain(
            "%s is for one run; choose a cell, as in --cell %s", of_one_run,
            shell_word(scenario_cell_text(cells, first), (char[SHELL_WORD_BYTES]){0}));
        good = false;
    }
    if (good && (a->run.formula || a->events || a->real.arguments.driver != NULL)) {
        terminal_complain(
            "%s needs a single run; choose a cell, as in --cell %s",
            a->real.arguments.driver != NULL ? "--real"
            : a->events                      ? "--events"
                                             : "--formula",
            shell_word(scenario_cell_text(cells, first), (char[SHELL_WORD_BYTES]){0}));
        good = false;
    }
    a->run.scenario = NULL;
    scenario_free(scenario);
    return good;
}

static int run_varying(struct run_arguments *a, struct scenario_cells *cells)
{
    uint32_t count = 0;
    bool sweeps = false;
    int status = COMMAND_WRONG_INPUT;
    uint32_t *chosen = choose_cells(a, cells, &count);
    if (chosen == NULL) {
        return status;
    }
    if (count == 1) {
        status = run_one_cell(a, cells, chosen[0]);
    } else if (a->since.path != NULL) {
        terminal_complain("--since needs a single run; choose one with --cell");
    } else if (outputs_fit_cells(a, cells, chosen[0], &sweeps)) {
        status = run_cells(&(struct run_cells_options){
            .file = a->file,
            .cells = cells,
            .chosen = chosen,
            .count = count,
            .run = a->run,
            .set = a->scenario.set,
            .set_count = a->scenario.set_count,
            .until = a->until_text,
            .json = a->json,
            .csv = a->csv,
            .html = a->html.path,
            .player = a->html.player.path,
            .quiet = a->quiet,
            .parallel = a->jobs,
            .sweeps = sweeps,
            .shows_expected = a->has_vary_option,
        });
    }
    free(chosen);
    return status;
}

static int run_file(struct run_arguments *a)
{
    const struct scenario_options scenario_options = {.set = a->scenario.set,
                                                      .set_count = a->scenario.set_count};
    struct run_input input;
    int status = COMMAND_WRONG_INPUT;
    if (varying_is_possible(a->file, a->scenario.set, a->scenario.set_count)) {
        struct diagnostics *diagnostics = diagnostics_new();
        struct scenario_cells *cells =
            scenario_cells_load_file(a->file, &scenario_options, diagnostics);
        diagnostics_print(diagnostics, stderr);
        diagnostics_free(diagnostics);
        if (cells != NULL) {
            status = run_varying(a, cells);
            scenario_cells_free(cells);
        }
        return status;
    }
    if (a->cell_count > 0) {
        terminal_complain("--cell %s: %s does not vary", a->cell[0], a->file);
    } else if (a->csv != NULL) {
        terminal_complain("--csv is for tables of several cells, and %s does not vary", a->file);
    } else if (point_is_good(a, &scenario_options) &&
               run_input_open(&input, a->file, &scenario_options, stderr)) {
        status = run_input(a, &input, "");
        run_input_close(&input);
    }
    return status;
}

/* Runs the file with the test template that its only --cell chooses, if it does. */
static int run_chosen_template(struct run_arguments *a)
{
    struct arena arena = {0};
    const struct scenario_arguments given = a->scenario;
    const struct template_choice choice = template_choice_split(
        &arena, a->file, &(struct scenario_options){.set = given.set, .set_count = given.set_count},
        a->cell_count == 1 ? a->cell[0] : NULL);
    if (choice.name != NULL) {
        a->scenario.set = (const char **)choice.options.set;
        a->scenario.set_count = choice.options.set_count;
        a->cell[0] = choice.cell;
        a->cell_count = choice.cell != NULL;
    }
    const int status = run_file(a);
    a->scenario = given;
    arena_close(&arena);
    return status;
}

int cmd_run(int argc, char **argv)
{
    struct run_arguments a = {
        .cell = calloc((size_t)argc + 1, sizeof(char *)),
        .volumes = calloc((size_t)argc, sizeof(struct volume_output)),
        .exports = calloc((size_t)argc, sizeof(struct volume_output)),
        .run = {.until = SIM_NEVER, .version = ORRERY_VERSION, .pcap = {.until = SIM_NEVER}},
    };
    int status = COMMAND_WRONG_INPUT;
    SIM_ASSERT(a.cell != NULL && a.volumes != NULL && a.exports != NULL);
    if (command_parse(&parser, argc, argv, &a) == 0 &&
        (a.html.player.path == NULL || player_output_is_built()) && earlier_report_read(&a.since)) {
        status = run_chosen_template(&a);
    }
    scenario_arguments_close(&a.scenario);
    earlier_report_close(&a.since);
    arena_close(&a.arena);
    free(a.cell);
    free(a.volumes);
    free(a.exports);
    return status;
}

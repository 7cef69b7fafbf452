#include "tools/session/session.h"

#include "base/child_process.h"
#include "checks/judge/cluster/judge_groups.h"
#include "checks/judge/judge_item.h"
#include "checks/verdict/orders.h"
#include "language/load/scenario_growth.h"
#include "language/scale/scale.h"
#include "language/scenario_load.h"
#include "language/vms/scenario_vms.h"
#include "report/caveats/exact_run.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "testbed/run/control_run.h"
#include "testbed/run/run_auto.h"
#include "testbed/world/world.h"
#include "tools/session/draft.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The spare room for items. When it is used up, the next order is replayed, which makes as much
 * room again. */
#define ITEM_ROOM 65536U
#define SLICE_NS  (100 * SIM_MS)
#define IDLE_NS   (10 * SIM_MS) /* The longest that a request to a real run has to wait. */
#define SLICES    16384         /* A slice is extended by the run's age divided by this number. */
/* Excerpts stay in memory until the next whole load, which happens when they reach this multiple
 * of a whole load's size. So whole loads cost a fixed share of all loads, however many orders
 * there are. */
#define EXCERPTS_PER_WHOLE 4U

/* A scenario and its run. */
struct take {
    struct scenario *scenario;
    struct run *run;
};

struct session {
    struct session_options options;
    struct draft *draft;
    struct take take;
    uint32_t first_order;
    sim_time own_end;
    sim_time exact_cpu_ns; /* See session_exact_cpu_ns. */
    sim_time now;
    uint64_t records_left;
    uint64_t items_loaded;
    /* The memory of the last whole load, and of all excerpts since. */
    size_t whole_bytes, excerpt_bytes;
    bool is_met;
    bool is_finished;
};

/* ---- takes ------------------------------------------------------------------------------------ */

/* Creates a run of the scenario. Takes ownership of the scenario, even on failure. */
static bool take_open(struct take *take, const struct session *session, struct scenario *scenario,
                      const char *record, struct report_text *why)
{
    char message[1024];
    const struct run_options options = {.driver = session->options.driver,
                                        .scenario = scenario,
                                        .recording = session->options.recording,
                                        .record = record,
                                        .verbose = session->options.is_verbose,
                                        .until = SIM_NEVER,
                                        .version = session->options.version};
    *take = (struct take){scenario, run_new(&options, message, sizeof message)};
    if (take->run == NULL) {
        report_add(why, "%s", message);
        scenario_free(scenario);
    }
    return take->run != NULL;
}

/* Finishes a run and ignores errors in its outputs, which must be absent or unwanted. */
static void take_finish(struct take *take)
{
    char ignored[256];
    (void)!run_finish(take->run, ignored, sizeof ignored);
}

static void take_close(struct take *take)
{
    run_free(take->run);
    scenario_free(take->scenario);
}

static sim_time slice_end(sim_time now, sim_time at_most)
{
    sim_time end = now + SLICE_NS + (now / SLICES);
    return end < at_most ? end : at_most;
}

static bool may_go_on(const struct session *session)
{
    return session->options.may_go_on == NULL ||
           session->options.may_go_on(session->options.context);
}

/* Advances a new run to `until`. Returns false if `may_go_on` stopped it earlier. */
static bool take_replay(struct take *take, const struct session *session, sim_time until)
{
    do {
        (void)run_go(take->run, slice_end(run_now(take->run), until));
    } while (run_now(take->run) < until && may_go_on(session));
    return run_now(take->run) == until;
}

static uint64_t take_hash(const struct take *take)
{
    struct run_hash hash = recorder_hash(run_world(take->run)->recorder);
    return run_hash_value(&hash);
}

/* ---- creating and freeing -------------------------------------------------------------------- */

/* Passes a record to the session's callback, and halts the run once the requested number of records
 * is reached. Ignores records whose ID is 0. */
static void on_record(void *context, const struct record *record)
{
    struct session *session = context;
    if (record->id == 0) {
        return;
    }
    if (session->options.on_record != NULL) {
        session->options.on_record(session->options.context, run_world(session->take.run)->recorder,
                                   record);
    }
    if (session->records_left > 0 && --session->records_left == 0) {
        session->is_met = true;
        run_halt(session->take.run);
    }
}

/* Makes `take` the session's current run. */
static void adopt(struct session *session, struct take take)
{
    session->take = take;
    recorder_listen(run_world(take.run)->recorder, SIM_NONE, on_record, session);
    judge_advance(run_judge(take.run), session->now);
}

/* Lets a scenario with `scale: auto` run exactly if that fits its `exact-limit` (S7). */
static void choose_scale(struct session *session, struct scenario *scenario)
{
    const struct session_options *options = &session->options;
    if (scenario->scale != SCALE_AUTO || scale_of(scenario) == 1) {
        return;
    }
    const struct run_options own = {.scenario = options->scenario,
                                    .recording = options->recording,
                                    .until = SIM_NEVER,
                                    .version = options->version};
    const sim_time cpu_ns = options->driver == NULL ? run_auto_exact_cpu_ns(&own) : 0;
    if (cpu_ns <= exact_run_limit_ns(scenario)) {
        scenario->chosen_scale = 1;
    } else {
        session->exact_cpu_ns = cpu_ns;
    }
}

struct session *session_new(const struct session_options *options, struct report_text *why)
{
    struct session *session = checked_calloc(1, sizeof *session);
    session->options = *options;
    session->draft = draft_new(options->scenario, options->recording != NULL, why);
    struct scenario *scenario =
        session->draft != NULL ? draft_scenario(session->draft, SESSION_LAST_NS + 1, why) : NULL;
    if (scenario != NULL) {
        scenario_make_room(scenario, ITEM_ROOM);
        choose_scale(session, scenario);
    }
    struct take take;
    if (scenario == NULL || !take_open(&take, session, scenario, NULL, why)) {
        draft_free(session->draft);
        free(session);
        return NULL;
    }
    /* Fix the scale, because `auto` may choose another one for more orders or an earlier end. */
    if (scenario->scale == SCALE_AUTO) {
        draft_set_scale(session->draft, scale_of(scenario));
    }
    const struct scenario_end *end = &options->scenario->end;
    session->own_end = end->kind == SCENARIO_END_AT ? end->at_ns : 0;
    session->first_order = scenario->item_count;
    (void)run_go(take.run, 0);
    adopt(session, take);
    return session;
}

void session_free(struct session *session)
{
    if (!session->is_finished) {
        session->options.on_record = NULL;
        take_finish(&session->take);
    }
    take_close(&session->take);
    draft_free(session->draft);
    free(session);
}

sim_time session_now(const struct session *session)
{
    return session->now;
}

const struct scenario *session_scenario(const struct session *session)
{
    return session->take.scenario;
}

struct world *session_world(const struct session *session)
{
    return run_world(session->take.run);
}

const struct judge *session_judge(const struct session *session)
{
    return run_judge(session->take.run);
}

uint32_t session_first_order(const struct session *session)
{
    return session->first_order;
}

sim_time session_own_end(const struct session *session)
{
    return session->own_end;
}

sim_time session_exact_cpu_ns(const struct session *session)
{
    return session->exact_cpu_ns;
}

uint64_t session_items_loaded(const struct session *session)
{
    return session->items_loaded;
}

/* ---- time ------------------------------------------------------------------------------------- */

static void go_to(struct session *session, sim_time until)
{
    enum run_state state = run_go(session->take.run, until);
    /* The run's end is scheduled after the session's last instant. */
    SIM_ASSERT(state == RUN_GOES_ON);
    session->now = run_now(session->take.run);
    judge_advance(run_judge(session->take.run), session->now);
}

bool session_idle(struct session *session, bool waits)
{
    if (session->options.driver == NULL) {
        return false;
    }
    sim_time until = run_present(session->take.run) + (waits ? IDLE_NS : 0);
    go_to(session, until < SESSION_LAST_NS ? until : SESSION_LAST_NS);
    return session->now < SESSION_LAST_NS;
}

/* Records whether the condition is met. Every update ends the slice, because the condition may
 * now be due earlier. */
static void on_probe(void *context, enum truth truth)
{
    struct session *session = context;
    session->is_met = session->is_met || truth == TRUTH_TRUE;
    run_halt(session->take.run);
}

enum session_stop session_run(struct session *session, const struct session_goal *goal)
{
    struct judge *judge = run_judge(session->take.run);
    sim_time at_most = goal->at_most < SESSION_LAST_NS ? goal->at_most : SESSION_LAST_NS;
    session->is_met = false;
    session->records_left = goal->records;
    if (goal->condition != NULL) {
        judge_probe_begin(judge, goal->condition, on_probe, session);
    }
    bool goes_on = true;
    while (!session->is_met && session->now < at_most && goes_on) {
        sim_time due = judge_probe_due(judge);
        go_to(session, slice_end(session->now, due < at_most ? due : at_most));
        judge_probe_look(judge);
        goes_on = session->is_met || session->now == at_most || may_go_on(session);
    }
    if (goal->condition != NULL) {
        judge_probe_end(judge);
    }
    session->records_left = 0;
    if (session->is_met || !goes_on) {
        return goes_on ? SESSION_MET : SESSION_PAUSED;
    }
    return session->now < goal->at_most ? SESSION_AT_END : SESSION_REACHED;
}

/* ---- orders ----------------------------------------------------------------------------------- */

/* Opens a run of `scenario` at the session's scale. Takes ownership of the scenario. */
static bool take_open_again(struct take *take, const struct session *session,
                            struct scenario *scenario, struct report_text *why)
{
    /* Keep `auto`, which leaves close verdicts unknown. The draft has only its number. */
    scenario->scale = session->take.scenario->scale;
    scenario->chosen_scale = session->take.scenario->chosen_scale;
    scenario_make_room(scenario, ITEM_ROOM);
    return take_open(take, session, scenario, NULL, why);
}

/* Makes a replayed run the session's if `is_taken`, and frees the run that is left over. */
static void choose_take(struct session *session, struct take take, bool is_taken)
{
    struct take dropped = is_taken ? session->take : take;
    const struct session_options options = session->options;
    /* The records of tearing down a run are not reported to clients. */
    session->options.on_record = NULL;
    take_finish(&dropped);
    take_close(&dropped);
    session->options = options;

    if (is_taken) {
        session->excerpt_bytes = 0;
        adopt(session, take);
    }
}

/* Runs the scenario `longer` from the start up to now, and makes that run the session's. Returns
 * false if the replay was stopped, or changed the past without permission. Takes ownership of
 * `longer`. */
static bool replay(struct session *session, struct scenario *longer, bool rewrites,
                   enum session_way *way, struct report_text *why)
{
    struct take take;
    if (!take_open_again(&take, session, longer, why)) {
        return false;
    }

    bool is_there = take_replay(&take, session, session->now);
    bool is_same = is_there && take_hash(&take) == take_hash(&session->take);
    bool is_taken = is_same || (is_there && (rewrites || session->now == 0));
    if (!is_taken) {
        report_add(why, "%s",
                   is_there ? "this order would change what has happened: it shapes the world from "
                              "time 0, or its condition has been true. Have the file's timeline "
                              "list the same action, at any late time, or ask to rewrite the past"
                            : "the order needs a replay, and that was stopped");
    }

    choose_take(session, take, is_taken);
    if (is_taken) {
        draft_keep_last(session->draft);
    }
    *way = is_same ? SESSION_REPLAYED : SESSION_REWRITTEN;
    return is_taken;
}

/* Adds the items of `load`, from `first_new` on, to the current run in place. Takes ownership of
 * `load` on success. */
static bool grow(struct session *session, struct scenario *load, uint32_t first_new, char *why,
                 size_t capacity)
{
    struct take *take = &session->take;
    bool is_whole = first_new == take->scenario->item_count;
    session->items_loaded += load->item_count;
    if (!run_grow(take->run, take->scenario, load, first_new, why, capacity)) {
        return false;
    }
    if (is_whole) {
        session->whole_bytes = load->arena.total_bytes;
    }
    session->excerpt_bytes = is_whole ? 0 : session->excerpt_bytes + load->arena.total_bytes;
    return true;
}

/* Tries to apply the last order by loading only an excerpt. If this returns false, the caller
 * falls back to a whole load. */
static bool grow_by_excerpt(struct session *session)
{
    char ignored[256];
    uint32_t first_new = 0;
    if (session->options.replays || session->options.driver != NULL ||
        session->excerpt_bytes >= EXCERPTS_PER_WHOLE * session->whole_bytes) {
        return false;
    }
    struct scenario *excerpt = draft_excerpt(session->draft, SESSION_LAST_NS + 1, &first_new);
    if (excerpt == NULL || !grow(session, excerpt, first_new, ignored, sizeof ignored)) {
        scenario_free(excerpt);
        return false;
    }
    return true;
}

/* Loads the whole scenario into the run if excerpts were applied since the last whole load (G4
 * of scenario_growth.h). */
static void catch_up(struct session *session)
{
    struct report_text why = {0};
    if (session->excerpt_bytes > 0) {
        struct scenario *whole = draft_scenario(session->draft, SESSION_LAST_NS + 1, &why);
        bool is_taken =
            whole != NULL && grow(session, whole, whole->item_count, why.bytes, sizeof why.bytes);
        SIM_ASSERT(is_taken);
    }
}

/* Returns whether the new order could join the run in place at full size, but makes the scale
 * divide the world in another way. */
static bool changes_only_estimate(const struct scenario *present, const struct scenario *longer)
{
    return !scale_builds_same_world(present, longer) &&
           scenario_can_grow(present, longer, present->item_count, GROWTH_SIMULATED);
}

/* Applies the draft's last order in the cheapest way that works: by an excerpt, by a whole load,
 * or by a replay. */
static bool take_order(struct session *session, bool rewrites, enum session_way *way,
                       struct report_text *why)
{
    char message[1024] = "";
    if (grow_by_excerpt(session)) {
        return true;
    }
    struct scenario *longer = draft_scenario(session->draft, SESSION_LAST_NS + 1, why);
    if (longer == NULL) {
        return false;
    }
    if (!session->options.replays &&
        grow(session, longer, session->take.scenario->item_count, message, sizeof message)) {
        return true;
    }
    if (session->options.driver == NULL) {
        return replay(session, longer,
                      rewrites || changes_only_estimate(session->take.scenario, longer), way, why);
    }
    report_add(why, "%s",
               message[0] != '\0'
                   ? message
                   : "this order needs a replay, which --real cannot do: it has a `when`, shapes "
                     "the world from time 0, or changes what an expectation watches. For a VM's "
                     "first snapshot or move of disks, have the file's timeline list the same "
                     "action, at any late time");
    scenario_free(longer);
    return false;
}

bool session_do(struct session *session, const json_t *item, bool rewrites,
                struct session_order *out, struct report_text *why)
{
    struct take *take = &session->take;
    if (session->now == SESSION_LAST_NS) {
        report_add(why, "the session has lasted a year, and no run is longer");
        return false;
    }
    if (!draft_add(session->draft, item, session->now, take->scenario, why)) {
        return false;
    }
    *out = (struct session_order){take->scenario->item_count, SESSION_IN_PLACE};
    if (!take_order(session, rewrites, &out->way, why)) {
        draft_drop_last(session->draft);
        return false;
    }
    for (sim_time due = session->now + 1; session->now < due;) {
        go_to(session, due);
    }
    return true;
}

/* ---- amendments ------------------------------------------------------------------------------- */

static bool is_near(sim_time a, sim_time b)
{
    return (a == SIM_NEVER) == (b == SIM_NEVER) && llabs(a - b) <= SESSION_ALIKE_NS;
}

/* Returns a VM whose outages differ between two runs, or SIM_NONE. */
static uint32_t vm_of_other_outage(const struct take *old, const struct take *amended)
{
    for (uint32_t vm = 0; vm < old->scenario->vm_count; vm++) {
        const struct outage *a = judge_last_outage(run_judge(old->run), vm);
        const struct outage *b = judge_last_outage(run_judge(amended->run), vm);
        while (a != NULL && b != NULL && is_near(a->began, b->began) &&
               is_near(a->ended, b->ended)) {
            a = a->earlier;
            b = b->earlier;
        }
        if (a != NULL || b != NULL) {
            return vm;
        }
    }
    return SIM_NONE;
}

/* Returns whether two runs have had a like past (S8). If not, `why` names the first difference. */
static bool are_alike(const struct take *old, const struct take *amended, struct report_text *why)
{
    const struct scenario *scenario = old->scenario;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].node != amended->scenario->vms[i].node ||
            world_node_of_vm(run_world(old->run), i) !=
                world_node_of_vm(run_world(amended->run), i)) {
            report_add(why, "with that setting from time 0, %s would be elsewhere",
                       scenario->vms[i].name);
            return false;
        }
    }

    const uint32_t vm = vm_of_other_outage(old, amended);
    if (vm != SIM_NONE) {
        report_add(why, "with that setting from time 0, %s would have had other outages",
                   scenario->vms[vm].name);
        return false;
    }

    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct scenario_part same =
            scenario_find(amended->scenario, scenario->timeline[i].name);
        const struct judge_item *a = judge_item(run_judge(old->run), i);
        const struct judge_item *b =
            same.kind == SCENARIO_ACTION ? judge_item(run_judge(amended->run), same.index) : NULL;
        const bool is_alike = b == NULL ? a->started_at == SIM_NEVER
                                        : is_near(a->started_at, b->started_at) &&
                                              is_near(a->ended_at, b->ended_at) &&
                                              a->outcome == b->outcome;
        if (!is_alike) {
            report_add(why, "with that setting from time 0, ");
            order_add_name(why, scenario, i);
            report_add(why, " would have gone otherwise");
            return false;
        }
    }
    return true;
}

bool session_amend(struct session *session, struct scenario_part part, json_t *values,
                   struct report_text *why)
{
    struct take take;
    if (session->options.driver != NULL) {
        report_add(why, "this setting needs a replay, which --real cannot do");
        return false;
    }

    draft_amend(session->draft, session->take.scenario, part, values);
    struct scenario *amended = draft_scenario(session->draft, SESSION_LAST_NS + 1, why);
    bool is_taken = amended != NULL && take_open_again(&take, session, amended, why);
    if (is_taken) {
        const bool is_there = take_replay(&take, session, session->now);
        if (!is_there) {
            report_add(why, "the setting needs a replay, and that was stopped");
        }
        is_taken = is_there && are_alike(&session->take, &take, why);
        choose_take(session, take, is_taken);
    }
    if (!is_taken) {
        draft_drop_amendment(session->draft);
    }
    return is_taken;
}

/* ---- the end ---------------------------------------------------------------------------------- */

const struct run_result *session_finish(struct session *session)
{
    struct run *run = session->take.run;
    SIM_ASSERT(!session->is_finished);
    session->is_finished = true;
    catch_up(session);
    run_move_end(run, session->now + 1);
    while (run_go(run, SIM_NEVER) == RUN_GOES_ON) {
    }
    control_run_mark_orders(run);
    take_finish(&session->take);
    return run_result_of(run);
}

bool session_save(struct session *session, const char *path, bool replaces, struct report_text *why)
{
    return draft_save(session->draft, session->now + 1, path, replaces, why);
}

/* The hash is known only after the world has been torn down, so a forked process finishes the
 * run. */
bool session_hash(struct session *session, char out[17])
{
    int ends[2];
    if (session->options.driver != NULL || pipe(ends) != 0) {
        return false;
    }
    pid_t child = child_process_start(SIGKILL);
    if (child == 0) {
        session->options.on_record = NULL;
        _exit(write(ends[1], session_finish(session)->hash_text, 17) != 17);
    }
    close(ends[1]);
    (void)child_process_wait(child);
    bool is_known = read(ends[0], out, 17) == 17;
    close(ends[0]);
    return is_known;
}

bool session_record(struct session *session, const char *path, struct report_text *why)
{
    char message[1024];
    struct take take;
    struct scenario *scenario = draft_scenario(session->draft, session->now + 1, why);
    if (scenario != NULL && !scale_builds_same_world(session->take.scenario, scenario)) {
        report_add(why,
                   "a recording would not repeat this session: in a scaled run, the room for "
                   "disks that may fill their storage depends on the run's length. Use --scale 1");
        scenario_free(scenario);
        return false;
    }
    if (scenario == NULL || !take_open(&take, session, scenario, path, why)) {
        return false;
    }
    bool is_whole = take_replay(&take, session, session->now + 1);
    control_run_mark_orders(take.run);
    bool is_written = run_finish(take.run, message, sizeof message);
    if (!is_whole || !is_written) {
        report_add(why, "%s", is_written ? "the recording was stopped before its end" : message);
    }
    SIM_ASSERT(!is_whole ||
               run_result_of(take.run)->run_hash == run_result_of(session->take.run)->run_hash);
    take_close(&take);
    return is_whole && is_written;
}

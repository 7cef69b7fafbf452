/* testbed/real/supervisor.c - the driver of a real run.
 *
 * The supervisor's world mirrors the real machines. It runs no node software, but the timeline,
 * the faults, the judge and the oracles work on it as usual. Its kernel follows the real clock,
 * and the records from the processes are added as they arrive. Every change to its machines and
 * links is also applied to the real ones. */
#include "base/report_text.h"
#include "checks/judge/network/judge_wires.h"
#include "language/hosts/scenario_networks.h"
#include "language/storage/scenario_storage.h"
#include "sim/basics.h"
#include "testbed/real/calls.h"
#include "testbed/real/departures.h"
#include "testbed/real/files.h"
#include "testbed/real/growth.h"
#include "testbed/real/network.h"
#include "testbed/real/pinger.h"
#include "testbed/real/roll.h"
#include "testbed/real/tgt.h"
#include "testbed/real/witnesses.h"
#include "testbed/real/writes.h"
#include "testbed/run/timeline/timeline_item.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/* The polling interval, and so the most by which a timeline item is late. */
#define TICK_NS          (2 * SIM_MS)
#define TOTALS_NS        (60 * SIM_S) /* The time that the processes have to send their totals. */
#define NOTABLE_DELAY_NS (100 * SIM_US)

struct supervisor {
    struct plan plan;
    struct world_stand_in stand_in;
    struct calls calls;
    struct keeper keeper;
    struct network *network;
    struct news_reader *reader;
    struct witnesses witnesses;
    struct roll roll;
    struct timeline *timeline;
    struct oracles *oracles;
    uint32_t follow_event; /* The event that applies changed faults to the Linux networks. */
    /* A dummy event that never runs; a kernel without events would not advance its clock. */
    uint32_t last_event;
    bool has_begun, is_over;
    enum { RUNS, GIVES_TOTALS, IS_DONE } phases[PLAN_MACHINES_MAX];
    bool blind[ORACLES];
};

/* Marks an oracle as unable to judge this run. */
static void blind(struct supervisor *supervisor, enum oracle oracle)
{
    supervisor->blind[oracle] = true;
    oracles_blind(supervisor->oracles, oracle);
}

/* Disables the oracles that depend on the witness inside our own iSCSI target. That witness
 * knows nothing from before its process started. */
static void blind_to_arrays(struct supervisor *supervisor)
{
    static const enum oracle all[] = {ORACLE_FENCES, ORACLE_ANSWERS, ORACLE_RESERVED,
                                      ORACLE_ONE_COORDINATOR};
    for (size_t i = 0; i < ARRAY_LENGTH(all); i++) {
        blind(supervisor, all[i]);
    }
}

/* ---- messages from the machines ---- */

/* Passes a record from a machine's process to the run's recorder, unless pinger_take or roll_take
 * rejects it. After the run is over, only totals are accepted. */
static void take_record(struct supervisor *supervisor, const struct news *news)
{
    struct news_record record;
    memcpy(&record, news->bytes, news->length);
    bool counts = supervisor->is_over ? supervisor->phases[news->machine] == GIVES_TOTALS
                                      : pinger_take(supervisor->plan.world, &record) &&
                                            roll_take(&supervisor->roll, &record);
    if (counts) {
        recorder_record(supervisor->plan.world->recorder, record.kind, record.origin, 0,
                        record.values, record.text);
    }
}

static void cut_power(void *context)
{
    const struct plan_machine *own = context;
    world_set_power(own->machine->world, own->part, false, 0);
}

/* Handles the unexpected end of a machine's process. A kill from outside counts as an injected
 * crash; any other end is a bug. */
static void take_death(struct supervisor *supervisor, const struct news *news)
{
    struct plan_machine *own = &supervisor->plan.machines[news->machine];
    struct world *world = supervisor->plan.world;
    int status = *(const int *)news->bytes, signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    bool is_killed = signal == SIGKILL || signal == SIGTERM;
    (void)fprintf(stderr, "orrery: the process of %s ended %s %d%s\n", own->machine->name,
                  signal != 0 ? "by signal" : "with status",
                  signal != 0 ? signal : WEXITSTATUS(status),
                  is_killed ? "; that counts as a crash" : "");
    SIM_ASSERT(is_killed && "the process of a machine does not end by itself");
    supervisor->phases[news->machine] = supervisor->is_over ? IS_DONE : RUNS;
    if (!supervisor->is_over) {
        (void)sim_call_at(world->sim, world->control_origin, sim_now(world->sim), cut_power, own);
    }
}

/* Updates the world's disks from the files. The arrays are stopped meanwhile, so that the copy
 * of a shared volume is consistent. At the end of the run the files are read in full, instead of
 * only the noted writes. */
static void read_disks(struct supervisor *supervisor, bool is_end)
{
    const struct plan *plan = &supervisor->plan;
    bool is_held[PLAN_MACHINES_MAX] = {false};
    for (uint32_t i = 0; i < plan->machine_count; i++) {
        is_held[i] = plan->machines[i].part.kind == SCENARIO_CONTROLLER && plan->board->runs[i];
        if (is_held[i]) {
            keeper_signal(&supervisor->keeper, i, SIGSTOP);
        }
    }
    for (uint32_t i = 0; is_end && i < plan->machine_count; i++) {
        files_read(plan->machines[i].machine, supervisor->keeper.folder);
    }
    if (!is_end) {
        writes_catch_up(plan, supervisor->keeper.folder);
    }
    for (uint32_t i = 0; i < plan->machine_count; i++) {
        if (is_held[i]) {
            keeper_signal(&supervisor->keeper, i, SIGCONT);
        }
    }
}

/* Removes a message about a machine's process from the reader, and handles it according to its
 * kind. */
static void take(struct supervisor *supervisor, const struct news *news)
{
    struct sim *sim = supervisor->plan.world->sim;
    uint64_t before = sim_because(sim, 0); /* causes do not cross processes */
    news_drop(supervisor->reader);
    if (news->kind == NEWS_RECORD) {
        take_record(supervisor, news);
    } else if (news->kind == NEWS_DISK) {
        witnesses_hear_disk(&supervisor->witnesses, news);
    } else if (news->kind == NEWS_DIED) {
        take_death(supervisor, news);
    } else if (news->kind == NEWS_TOTALS || news->kind == NEWS_DONE) {
        supervisor->phases[news->machine] = news->kind == NEWS_DONE ? IS_DONE : GIVES_TOTALS;
    } else if (news->kind == NEWS_SHOW) {
        if (calls_need_disks(news)) {
            read_disks(supervisor, false);
        }
        calls_witness(&supervisor->calls, news);
    } else if (!supervisor->is_over) {
        roll_take_lease(&supervisor->roll, news->bytes);
    }
    (void)sim_because(sim, before);
}

/* Handles all messages that have been sent so far, without advancing the world's clock. */
static void take_all(struct supervisor *supervisor)
{
    sim_time now = plan_now(&supervisor->plan);
    for (const struct news *news;
         (news = news_peek(supervisor->reader)) != NULL && news->time <= now + SIM_MS;) {
        take(supervisor, news);
    }
}

/* Runs the world in real time until `until`, and handles each message at the time at which it
 * was sent. */
static enum sim_stop run(void *context, sim_time until)
{
    struct supervisor *supervisor = context;
    struct sim *sim = supervisor->plan.world->sim;
    if (!supervisor->has_begun) {
        supervisor->has_begun = true;
        plan_begin(&supervisor->plan);
    }
    for (;;) {
        sim_time now = plan_now(&supervisor->plan);
        const struct news *news = news_peek(supervisor->reader);
        sim_time next = news != NULL ? news->time : now;
        next = next < sim_now(sim) ? sim_now(sim) : min_i64(next, until);
        if (sim_run(sim, next) == SIM_STOP_ASKED) {
            return SIM_STOP_ASKED;
        }
        /* An event may have consumed the message peeked above. */
        news = news_peek(supervisor->reader);
        if (news != NULL && news->time <= sim_now(sim)) {
            take(supervisor, news);
        } else if (sim_now(sim) >= until) {
            return SIM_STOP_UNTIL;
        } else if (news == NULL && !writes_follow(&supervisor->plan, supervisor->keeper.folder)) {
            calls_go_on(&supervisor->calls);
            news_wait(supervisor->reader, TICK_NS);
        }
    }
}

/* ---- machines and links ---- */

/* Kills a machine's process and handles its last messages. Its ports go down first, because
 * Linux would otherwise close its connections and so notify its peers. */
static void kill_machine(struct supervisor *supervisor, uint32_t machine)
{
    keeper_signal(&supervisor->keeper, machine, SIGSTOP);
    network_set_power(supervisor->network, machine, false);
    keeper_signal(&supervisor->keeper, machine, SIGKILL);
    writes_lose(&supervisor->plan, machine);
    take_all(supervisor);
    news_forget(supervisor->reader, machine);
    witnesses_lose(&supervisor->witnesses, machine);
    calls_forget(&supervisor->calls, machine);
}

/* Applies a power-on, crash, freeze or thaw to the machine's process. */
static void change(struct supervisor *supervisor, uint32_t machine, enum machine_news news)
{
    const struct plan_machine *own = &supervisor->plan.machines[machine];
    bool is_first = machine_incarnation(own->machine->machine) == 0;
    if (news == MACHINE_POWERED_ON) {
        if (!is_first && own->part.kind == SCENARIO_CONTROLLER) {
            blind_to_arrays(supervisor);
        }
        network_set_power(supervisor->network, machine, true);
        keeper_start(&supervisor->keeper, machine,
                     (is_first ? BOOT_IS_FIRST : 0) |
                         (own->machine->prevents_quorum ? BOOT_PREVENTS_QUORUM : 0) |
                         (own->machine->holds > 0 ? BOOT_HOLDS_VMS : 0));
    } else if (news == MACHINE_CRASHED) {
        kill_machine(supervisor, machine);
    } else if (news == MACHINE_STOPPED) {
        keeper_signal(&supervisor->keeper, machine, SIGSTOP);
        take_all(supervisor);
    } else {
        keeper_signal(&supervisor->keeper, machine, SIGCONT);
    }
}

/* Applies a change of a world's machine to the affected processes. The world powers the
 * controllers of an array one by one, but freezes the array as a whole. */
static void on_change(void *context, struct world_machine *changed, enum machine_news news)
{
    struct supervisor *supervisor = context;
    bool of_freeze = news == MACHINE_STOPPED || news == MACHINE_STARTED;
    for (uint32_t i = 0; i < supervisor->plan.machine_count; i++) {
        const struct world_machine *machine = supervisor->plan.machines[i].machine;
        if (machine == changed || (of_freeze && !machine->frozen &&
                                   machine_parent(machine->machine) == changed->machine)) {
            change(supervisor, i, news);
        }
    }
}

static void on_node(void *context, enum machine_news news)
{
    const struct world_machine *node = context;
    struct supervisor *supervisor = node->world->stand_in->context;
    if (news == MACHINE_CRASHED) {
        roll_lose(&supervisor->roll, node);
    }
}

static bool ask(void *context, uint32_t node, world_node_call *look, void *data, size_t bytes)
{
    struct supervisor *supervisor = context;
    return calls_ask(&supervisor->calls, node, look, data, bytes);
}

/* Sends a call to the machine's process without waiting for it. The call is dropped if the machine
 * is off. */
static void tell(void *context, uint32_t machine, world_node_call *call, const void *data,
                 size_t bytes)
{
    struct supervisor *supervisor = context;
    if (machine_is_on(supervisor->plan.machines[machine].machine->machine)) {
        calls_tell(&supervisor->calls, machine, call, data, bytes);
    }
}

/* Returns the index of the node that has the current instance of the VM with this origin, or
 * SIM_NONE. */
static uint32_t find_instance(void *context, uint32_t origin, bool *is_filled)
{
    const struct supervisor *supervisor = context;
    const struct world *world = supervisor->plan.world;
    uint32_t host = roll_host_of(&supervisor->roll, origin, is_filled);
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        if (world->nodes[i].origin == host) {
            return i;
        }
    }
    return SIM_NONE;
}

static void on_follow(void *context)
{
    struct supervisor *supervisor = context;
    if (supervisor->timeline != NULL) {
        network_follow(supervisor->network, supervisor->timeline);
    }
}

static void on_fault(void *context, const struct record *record)
{
    const struct supervisor *supervisor = context;
    if (!supervisor->is_over) {
        sim_event_arm(supervisor->plan.world->sim, supervisor->follow_event, record->time);
    }
}

/* ---- the beginning ---- */

/* Returns whether this host has the ping program and, for a ping of a VM, access to TAP devices. If
 * not, `why` says what is missing. */
static bool can_ping(const struct plan *plan, const struct scenario_ping *ping, char *why,
                     size_t capacity)
{
    if (ping->to.kind == SCENARIO_VM && !plan->has_taps) {
        (void)snprintf(why, capacity,
                       "--real: a ping of a VM needs access to /dev/net/tun. As root, load the "
                       "module 'tun', and give the device its usual mode 0666");
        return false;
    }
    return tool_is_there(TOOL_PING, why, capacity);
}

/* Returns whether this host has the tools and devices that the items from `first` on need. */
static bool is_equipped(struct supervisor *supervisor, const struct scenario *scenario,
                        uint32_t first, char *why, size_t capacity)
{
    bool filters = false;
    for (uint32_t i = first; i < scenario->item_count; i++) {
        const struct scenario_item *item = &scenario->timeline[i];
        if (item->kind == SCENARIO_PING &&
            !can_ping(&supervisor->plan, &item->action.ping, why, capacity)) {
            return false;
        }
        filters = filters || (item->kind == SCENARIO_FAULT && network_filters(&item->action.fault));
    }
    return !filters || network_can_filter(supervisor->network, why, capacity);
}

/* Checks that the required tools are installed, and sets up the shared memory and the --keep
 * folder. Returns false with the reason in `why`. */
static bool prepare(struct plan *plan, char *why, size_t capacity)
{
    if (!tool_is_there(TOOL_IP, why, capacity) || !tool_is_there(TOOL_TC, why, capacity) ||
        (plan->options->tgt && !tool_is_there(TOOL_TGTD, why, capacity))) {
        return false;
    }
    plan->has_taps = access("/dev/net/tun", R_OK | W_OK) == 0;
    departures_share(plan);
    growth_share(plan);
    writes_share(plan);
    if (plan->options->tgt) {
        tgt_number_luns(plan->world);
    }
    return plan->options->keep == NULL || files_make_folder(plan->options->keep, why, capacity);
}

/* Sets up the keeper, the networks and the disk files. The files come last, so that a refused
 * run leaves the folder of --keep empty. */
static bool build(struct supervisor *supervisor, char *why, size_t capacity)
{
    struct plan *plan = &supervisor->plan;
    if (!prepare(plan, why, capacity) || !keeper_open(&supervisor->keeper, plan, why, capacity)) {
        return false;
    }
    supervisor->network = network_new(&supervisor->keeper, why, capacity);
    bool good = supervisor->network != NULL &&
                is_equipped(supervisor, plan->world->scenario, 0, why, capacity) &&
                files_write(plan, supervisor->keeper.folder, why, capacity);
    if (!good) {
        keeper_close(&supervisor->keeper);
    }
    return good;
}

/* Sets up a real run, and makes the supervisor stand in for the world's machines. Returns the
 * supervisor, or NULL with the reason in `why`. */
static void *open_run(const struct run_driver *driver, struct world *world, char *why,
                      size_t capacity)
{
    struct supervisor *supervisor = arena_alloc(&world->arena, sizeof *supervisor);
    struct plan *plan = &supervisor->plan;
    if (!real_accepts(world->scenario, why, capacity)) {
        return NULL;
    }

    bool is_planned = plan_open(plan, world, (const struct real_options *)driver);
    if (!is_planned) {
        (void)snprintf(why, capacity, "--real: cannot make a pipe: %s", strerror(errno));
    }
    if (!is_planned || !build(supervisor, why, capacity)) {
        plan_close(plan);
        return NULL;
    }

    supervisor->reader = news_reader_new(plan);
    supervisor->witnesses = (struct witnesses){.plan = plan};
    supervisor->calls = (struct calls){.plan = plan, .reader = supervisor->reader};
    supervisor->roll = (struct roll){.world = world};
    for (uint32_t i = 0; i < plan->machine_count; i++) {
        plan->machines[i].machine->rt = NULL;
    }

    supervisor->stand_in = (struct world_stand_in){.context = supervisor,
                                                   .action_of = pinger_action_in_supervisor,
                                                   .machine_changes = on_change,
                                                   .ask = ask,
                                                   .tell = tell,
                                                   .find_instance = find_instance};
    world->stand_in = &supervisor->stand_in;
    return supervisor;
}

/* Connects the supervisor to the timeline and to changes of faults, links and nodes. It also
 * disables the oracles that cannot judge a real run. */
static void attach(void *context, struct timeline *timeline, struct oracles *oracles)
{
    static const char *const changes[] = {"fault.starts", "fault.stops", "net.link_state"};
    struct supervisor *supervisor = context;
    struct world *world = supervisor->plan.world;
    supervisor->timeline = timeline;
    supervisor->oracles = oracles;
    supervisor->follow_event = sim_event_new(world->sim, world->control_origin, on_follow, context);
    supervisor->last_event = sim_event_new(world->sim, world->control_origin, on_follow, context);
    sim_event_arm(world->sim, supervisor->last_event, SIM_NEVER - 1);
    for (size_t i = 0; i < ARRAY_LENGTH(changes); i++) {
        uint32_t kind = recorder_kind_find(world->recorder, changes[i]);
        SIM_ASSERT(kind != SIM_NONE);
        recorder_listen(world->recorder, kind, on_fault, supervisor);
    }
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        machine_watch(world->nodes[i].machine, on_node, &world->nodes[i]);
    }
    judge_blind_to_wires(timeline->judge);
    blind(supervisor, ORACLE_STREAMS);
    blind(supervisor, ORACLE_FRAMES);
    blind(supervisor, ORACLE_LEAKS);
    blind(supervisor, ORACLE_BYSTANDER);
    blind(supervisor, ORACLE_ORDERS);
    if (supervisor->plan.options->tgt) {
        blind_to_arrays(supervisor);
    }
}

/* ---- sessions ---- */

static sim_time present(void *context)
{
    const struct supervisor *supervisor = context;
    return supervisor->has_begun ? plan_now(&supervisor->plan) : 0;
}

/* Checks that a scenario with added timeline items can run on real processes, and publishes it to
 * them. Returns false with the reason in `why`. */
static bool admit(void *context, struct scenario *longer, char *why, size_t capacity)
{
    struct supervisor *supervisor = context;
    uint32_t first = supervisor->plan.world->scenario->item_count;
    if (!real_accepts(longer, why, capacity) ||
        !is_equipped(supervisor, longer, first, why, capacity)) {
        return false;
    }
    (void)snprintf(why, capacity, "--real: the scenario has become too long for further orders");
    return growth_publish(&supervisor->plan, longer);
}

/* ---- the end ---- */

/* Asks each running process for its totals and waits for them. The processes do no further work
 * afterwards. */
static void collect_totals(struct supervisor *supervisor)
{
    const struct plan *plan = &supervisor->plan;
    for (uint32_t i = 0; i < plan->machine_count; i++) {
        if (machine_runs(plan->machines[i].machine->machine)) {
            calls_tell(&supervisor->calls, i, process_finish, "", 0);
        } else {
            supervisor->phases[i] = IS_DONE;
        }
    }
    sim_time deadline = plan_now(plan) + TOTALS_NS;
    for (uint32_t i = 0; i < plan->machine_count; i++) {
        while (supervisor->phases[i] != IS_DONE) {
            SIM_ASSERT(plan_now(plan) < deadline && "no process of a machine hangs by itself");
            calls_go_on(&supervisor->calls);
            news_wait(supervisor->reader, TICK_NS);
            take_all(supervisor);
        }
    }
}

/* Returns the report's note on how the real run differs from a simulated one. */
static const char *describe(const struct supervisor *supervisor)
{
    struct world *world = supervisor->plan.world;
    const struct scenario *scenario = world->scenario;
    struct report_text text = {0};
    const char *between = "These oracles could not judge: ";
    char figure[REPORT_FIGURE_BYTES];
    bool has_delay = false;
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        has_delay = has_delay || scenario->networks[i].delay_ns >= NOTABLE_DELAY_NS;
    }

    report_add(&text, "%s on this host%s; the next run will differ. ",
               report_plural(supervisor->plan.machine_count, "process", "processes", figure),
               supervisor->plan.options->tgt ? ", with tgt" : "");
    report_add(&text, "Frames and TCP time-outs were not counted. ");
    if (scenario->disk_count > 0) {
        report_add(&text, "Disks had the speed of files, and SIGKILL is no power loss: the host "
                          "keeps what was not flushed. ");
    }
    if (supervisor->plan.options->tgt) {
        report_add(&text, "tgt refuses PREEMPT AND ABORT, so no node can be fenced on its LUNs. ");
    }
    if (has_delay) {
        report_add(&text, "Links had their rates, but not their delays. ");
    }

    for (uint32_t i = 0; i < ORACLES; i++) {
        if (supervisor->blind[i]) {
            report_add(&text, "%s%s", between, oracle_name((enum oracle)i));
            between = ", ";
        }
    }
    return arena_print(&world->arena, "%s", text.bytes);
}

/* Ends the real run: collects the totals, reads the disks back, and releases the supervisor's
 * resources. Returns the report's note on how the run differs from a simulated one. */
static const char *finish(void *context)
{
    struct supervisor *supervisor = context;
    struct plan *plan = &supervisor->plan;
    struct world *world = plan->world;
    supervisor->is_over = true;
    collect_totals(supervisor);
    for (uint32_t i = 0; i < plan->machine_count; i++) {
        witnesses_lose(&supervisor->witnesses, i);
        calls_forget(&supervisor->calls, i);
    }
    read_disks(supervisor, true);
    world_record_media(world);
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        machine_unwatch(world->nodes[i].machine, on_node, &world->nodes[i]);
    }
    roll_close(&supervisor->roll);
    sim_event_free(world->sim, supervisor->follow_event);
    sim_event_free(world->sim, supervisor->last_event);
    news_reader_free(supervisor->reader);
    keeper_close(&supervisor->keeper);
    plan_close(plan);
    return describe(supervisor);
}

const struct run_driver real_driver = {.open = open_run,
                                       .attach = attach,
                                       .run = run,
                                       .present = present,
                                       .admit = admit,
                                       .finish = finish};

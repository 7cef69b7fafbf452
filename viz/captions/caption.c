#include "viz/captions/caption_private.h"

#include "cluster/migration/migration_records.h"
#include "records/fault_kinds.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "viz/history/failovers.h"
#include "viz/history/history_replicas.h"
#include "viz/history/history_volumes.h"
#include "viz/history/host_conditions.h"
#include "viz/history/real_hosts.h"

#include <stdio.h>
#include <string.h>

const char *caption_machine(const struct history *history, uint32_t machine)
{
    return machine < history->machine_count ? history->machines[machine].name : "?";
}

const char *caption_target(const struct history *history, const struct history_move *move)
{
    return move->target != SIM_NONE ? caption_machine(history, move->target) : "another node";
}

const char *caption_vm(const struct history *history, uint32_t vm)
{
    return vm < history->vm_count ? history->vms[vm].name : "?";
}

/* With a full stop; what is too long is cut between characters. Names keep their first letter, our words get a capital. */
static void finish(struct report_text *text, char out[CAPTION_BYTES])
{
    static const char *const ours[] = {"the path ",    "the site ",        "the switch",
                                       "the line",     "no VM ",           "connection ",
                                       "connections ", "new connections ", "a connection "};
    for (size_t i = 0; i < sizeof ours / sizeof *ours; i++) {
        if (strncmp(text->bytes, ours[i], strlen(ours[i])) == 0) {
            text->bytes[0] = (char)(text->bytes[0] - 'a' + 'A');
        }
    }
    size_t length = text->length;
    if (length > CAPTION_BYTES - 2) {
        length = CAPTION_BYTES - 2;
        while (length > 0 && (text->bytes[length] & 0xc0) == 0x80) {
            length--;
        }
    }
    snprintf(out, CAPTION_BYTES, "%.*s%s", (int)length, text->bytes, length > 0 ? "." : "");
}

/* ---- one migration, one VM ------------------------------------------------------------------------------------------------------------ */

static bool goes_on(const struct history_move *move, sim_time at)
{
    return move->ordered <= at && at < move->until;
}

/* Its streams took several networks, and it did not need them all. */
static bool has_other_ways(const struct history_move *move)
{
    bool differ = false;
    for (uint32_t i = 1; i < move->stream_count; i++) {
        differ |= move->streams[i].address != move->streams[0].address;
    }
    return differ && move->completed;
}

static void add_move(struct report_text *text, const struct history *history,
                     const struct history_move *move, sim_time at)
{
    uint32_t hindrance = caption_hindrance(history, move, at);
    uint32_t trouble = hindrance == SIM_NONE
                           ? caption_trouble_of(history, move->source, move->target, move->vm, at)
                           : SIM_NONE;
    if (hindrance != SIM_NONE && at < move->paused && has_other_ways(move)) {
        trouble = hindrance;
        hindrance = SIM_NONE;
    }
    bool given = false, owned = false;
    for (uint32_t i = 0; i < move->stage_count && move->stages[i].at <= at; i++) {
        given |= strcmp(move->stages[i].name, HANDOVER_GIVEN) == 0;
        owned |= strcmp(move->stages[i].name, HANDOVER_OWNED) == 0;
    }
    if (hindrance == SIM_NONE) {
        caption_add_phase(text, history, move, at);
        if (trouble != SIM_NONE) {
            report_add(text, "; meanwhile ");
            caption_add_fault(text, history, trouble);
        }
        return;
    }
    caption_add_fault(text, history, hindrance);
    report_add(text, "; ");
    if (given && !owned) {
        report_add_nowhere(text, caption_vm(history, move->vm),
                           caption_machine(history, move->source), caption_target(history, move));
    } else {
        const char *vm = caption_vm(history, move->vm);
        report_add(text, "the migration of %s waits", vm);
        if (move->paused <= at && at < move->resumed) {
            report_add(text, ", and %s is paused", vm);
        }
    }
}

/* Returns whether a fault has frozen the VM or the machine on which it stays. */
static bool is_frozen(const struct history *history, uint32_t vm, uint32_t machine, sim_time at)
{
    const uint32_t fault = caption_trouble_of(history, SIM_NONE, SIM_NONE, vm, at);
    return (fault != SIM_NONE && history->faults[fault].kind == FAULT_FREEZE) ||
           (machine != SIM_NONE &&
            history_power_at(&history->machines[machine], at) == HISTORY_FROZEN);
}

/* Where a VM is that does not move. */
static void add_vm(struct report_text *text, const struct history *history, uint32_t index,
                   sim_time at)
{
    char figure[REPORT_FIGURE_BYTES];
    const struct history_vm *vm = &history->vms[index];
    uint32_t stay = history_stay_at(vm, at);
    if (stay != SIM_NONE) {
        const struct history_stay *here = &vm->stays[stay];
        bool hangs = is_frozen(history, index, here->machine, at);
        report_add(text, "%s %s", vm->name,
                   here->kind != HISTORY_RUNS ? "is paused"
                   : hangs                    ? "hangs"
                                              : "runs");
        if (!vm->is_system) {
            report_add(text, " on %s", caption_machine(history, here->machine));
        }
        if (here->kind == HISTORY_RUNS && !hangs && outage_runs_unreachable(history, index, at)) {
            report_add(text, ", but is unreachable");
        }
        return;
    }
    uint32_t last = SIM_NONE;
    for (uint32_t i = 0; i < vm->stay_count && vm->stays[i].from <= at; i++) {
        last = vm->stays[i].kind == HISTORY_RUNS || vm->stays[i].kind == HISTORY_PAUSED ? i : last;
    }
    if (last == SIM_NONE) {
        report_add(text, "%s does not run yet", vm->name);
        return;
    }
    const struct history_stay *before = &vm->stays[last];
    bool lost =
        before->machine != SIM_NONE &&
        history_power_at(&history->machines[before->machine], before->until) == HISTORY_OFF &&
        !history_is_shut_down(&history->machines[before->machine], before->until);
    report_moment(before->until, figure);
    if (lost && vm->is_system) {
        report_add(text, "%s lost power at %s", vm->name, figure);
    } else if (lost) {
        report_add(text, "%s is down: it was lost with %s at %s", vm->name,
                   caption_machine(history, before->machine), figure);
    } else {
        report_add(text, "%s was switched off at %s", vm->name, figure);
    }
}

/* Its disks do not answer; something strikes it, or its node. */
static void add_trouble(struct report_text *text, const struct history *history, uint32_t index,
                        sim_time at)
{
    const struct history_vm *vm = &history->vms[index];
    char figure[REPORT_FIGURE_BYTES];
    uint32_t stay = history_stay_at(vm, at);
    sim_time since = history_stalled_since(vm, at);
    if (since < at && at - since >= 10 * SIM_MS) { /* before that nobody would call it waiting */
        report_add(text, ", and its disks have not answered for %s so far",
                   report_time(at - since, figure));
    }
    uint32_t machine = stay != SIM_NONE ? vm->stays[stay].machine : SIM_NONE;
    const struct history_mount *mount = history_worst_mount(history, machine, index, at);
    if (mount != NULL && history_access_at(history, mount, at)->way != HISTORY_DIRECT) {
        report_add(text, "; on that node %s is ", mount->volume);
        history_add_access(text, history, history_access_at(history, mount, at), false);
    }
    uint32_t fault = caption_trouble_of(history, SIM_NONE, SIM_NONE, index, at);
    if (fault != SIM_NONE) {
        report_add(text, "; ");
        caption_add_fault(text, history, fault);
    }
}

/* ---- the whole run ------------------------------------------------------------------------------------------------------------------ */

/* Of the migrations under way: one whose VM stands still, else the one that began last. `others`: how many more there are. */
static uint32_t first_move(const struct history *history, sim_time at, uint32_t *others)
{
    uint32_t found = SIM_NONE, count = 0;
    bool paused = false;
    for (uint32_t i = 0; i < history->move_count && history->moves[i].ordered <= at; i++) {
        const struct history_move *move = &history->moves[i];
        if (!goes_on(move, at)) {
            continue;
        }
        bool still = move->paused <= at && at < move->resumed;
        bool begun = move->from <= at || found == SIM_NONE;
        count++;
        if (still || (!paused && begun)) {
            found = i;
            paused = still;
        }
    }
    *others = count > 0 ? count - 1 : 0;
    return found;
}

/* "; node1 is being emptied, and 2 VMs have left it"; "; VMs return to node1, and 2 VMs have" */
static void add_drain(struct report_text *text, const struct history *history,
                      const struct history_move *move, sim_time at)
{
    char figure[REPORT_FIGURE_BYTES];
    uint32_t drain = move->action != SIM_NONE ? history->actions[move->action].drain : SIM_NONE,
             moved = 0;
    if (drain == SIM_NONE) {
        return;
    }
    for (uint32_t i = 0; i < history->move_count; i++) {
        const struct history_move *other = &history->moves[i];
        moved += other->action != SIM_NONE && history->actions[other->action].drain == drain &&
                 other->completed && other->until <= at;
    }
    bool returns = strcmp(history->actions[drain].what, "return") == 0;
    if (returns) {
        report_add(text, "; VMs return to %s", caption_machine(history, move->target));
    } else {
        report_add(text, "; %s is being drained", caption_machine(history, move->source));
    }
    if (moved > 0) {
        report_add(text, ", and %s%s", report_plural(moved, "VM has", "VMs have", figure),
                   returns ? "" : " left it");
    }
}

static void add_faults(struct report_text *text, const struct history *history, sim_time at)
{
    char figure[REPORT_FIGURE_BYTES];
    uint32_t count = 0, last = SIM_NONE;
    for (uint32_t i = 0; i < history->fault_count; i++) {
        if (history->faults[i].from <= at && at < history->faults[i].until) {
            last = i;
            count += !history->faults[i].is_further;
        }
    }
    if (last != SIM_NONE) {
        caption_add_fault(text, history, last);
    }
    if (count > 1) {
        report_add(text, ", and %s %s",
                   report_plural(count - 1, "more fault", "more faults", figure),
                   count == 2 ? "acts" : "act");
    }
}

static void add_machines_off(struct report_text *text, const struct history *history, sim_time at)
{
    for (uint32_t i = 0; i < history->machine_count; i++) {
        const struct history_machine *machine = &history->machines[i];
        enum history_power power = history_power_at(machine, at);
        if (power != HISTORY_ON && machine->power_count > 0) {
            report_add(text, "%s%s %s", text->length > 0 ? "; " : "", machine->name,
                       history_is_shut_down(machine, at) ? "is shut down"
                       : power == HISTORY_OFF            ? "has no power"
                                                         : "hangs");
        }
    }
}

static void add_quiet(struct report_text *text, const struct history *history, sim_time at)
{
    char vms[REPORT_FIGURE_BYTES], nodes[REPORT_FIGURE_BYTES];
    uint32_t running = 0, off = 0, node_count = 0;
    const bool has_guests = real_hosts_guest_count(history) > 0;
    uint32_t count = has_guests ? real_hosts_guest_count(history) : history->vm_count;
    const bool on_real_hosts = count < history->vm_count;
    for (uint32_t i = 0; i < history->vm_count; i++) {
        uint32_t stay = history_stay_at(&history->vms[i], at);
        if (history->vms[i].is_system && has_guests) {
            continue;
        }
        if (stay == SIM_NONE && history_is_test_copy(history, i)) {
            count--; /* The copy exists only during its test. */
            continue;
        }
        running += stay != SIM_NONE && history->vms[i].stays[stay].kind == HISTORY_RUNS;
        off += history->vms[i].starts_off &&
               (history->vms[i].stay_count == 0 || history->vms[i].stays[0].from > at);
    }
    const uint32_t meant = count - off; /* to run */
    for (uint32_t i = 0; i < history->machine_count; i++) {
        node_count += host_has_vm(history, i, at);
    }
    if (history->running && history->machine_count == 0) {
        report_add(text, "The run is starting");
    } else if (history->vm_count == 0) {
        report_add(text, "no VM exists, and no fault is active");
    } else if (count == 1) {
        add_vm(text, history, real_hosts_first_guest(history), at);
    } else if (!has_guests) {
        report_add(text, "%u of %s run", running, report_plural(meant, "host", "hosts", nodes));
    } else if (meant == 0) {
        report_add(text, "all %u VMs are meant to be off", off);
    } else if (running == meant) {
        report_add(text, "%s on %s", report_plural(running, "VM runs", "VMs run", vms),
                   on_real_hosts ? report_plural(node_count, "host", "hosts", nodes)
                                 : report_plural(node_count, "node", "nodes", nodes));
    } else {
        report_add(text, "%u of %s run", running, report_plural(meant, "VM", "VMs", vms));
    }
    if (running == meant && running > 0) {
        report_add(text, ", and no fault affects %s", running == 1 ? "it" : "them");
    }
    if (off > 0 && meant > 0) {
        report_add(text, "; %u more %s meant to be off", off, off == 1 ? "is" : "are");
    }
}

/* Of several VMs, how many a failover keeps from running. */
static void add_vms_down(struct report_text *text, const struct history *history, sim_time at)
{
    char figure[REPORT_FIGURE_BYTES];
    uint32_t down = 0;
    for (struct failover one = {0}; history->vm_count > 1 && failover_next(history, &one);) {
        down += one.vm != SIM_NONE && !history->vms[one.vm].is_system && one.from <= at &&
                (at < one.until || one.target == SIM_NONE);
    }
    if (down > 0) {
        report_add(text, "; %s not run", report_plural(down, "VM does", "VMs do", figure));
    }
}

static bool has_outage(const struct history *history, sim_time at)
{
    bool found = false;
    for (struct failover one = {0};
         !found && history->vm_count > 1 && failover_next(history, &one);) {
        found = one.vm != SIM_NONE && !one.planned && one.from <= at && at < one.until;
    }
    return found;
}

static void add_all(struct report_text *text, const struct history *history, sim_time at)
{
    char figure[REPORT_FIGURE_BYTES];
    uint32_t others, move = first_move(history, at, &others);
    if (move != SIM_NONE && !has_outage(history, at)) {
        add_move(text, history, &history->moves[move], at);
        if (others > 0) {
            report_add(text, "; %s under way",
                       report_plural(others, "more migration is", "more migrations are", figure));
        }
        add_drain(text, history, &history->moves[move], at);
        return;
    }
    add_faults(text, history, at);
    if (text->length == 0) {
        add_machines_off(text, history, at);
    }
    if (text->length == 0) {
        add_quiet(text, history, at);
    } else {
        add_vms_down(text, history, at);
    }
}

/* Returns the stay in which the VM runs without any trouble, or NULL. */
static const struct history_stay *sound_stay(const struct history *history, uint32_t index,
                                             sim_time at)
{
    const struct history_vm *vm = &history->vms[index];
    const uint32_t number = history_stay_at(vm, at);
    const struct history_stay *stay = number != SIM_NONE ? &vm->stays[number] : NULL;
    const bool is_sound = stay != NULL && stay->kind == HISTORY_RUNS && stay->machine != SIM_NONE &&
                          history_power_at(&history->machines[stay->machine], at) == HISTORY_ON &&
                          !is_frozen(history, index, stay->machine, at) &&
                          !outage_runs_unreachable(history, index, at) &&
                          history_stalled_since(vm, at) == SIM_NEVER;
    return is_sound ? stay : NULL;
}

/* Returns whether something has happened to the VM since this migration ended. */
static bool is_outdated(const struct history *history, const struct history_move *move, sim_time at)
{
    if (move->vm == SIM_NONE) {
        return false;
    }
    const struct history_vm *vm = &history->vms[move->vm];
    const struct history_stay *then = sound_stay(history, move->vm, move->until);
    const struct history_stay *now = sound_stay(history, move->vm, at);
    return (vm->group != NULL && history_stay_at(vm, at) != history_stay_at(vm, move->until)) ||
           (then != NULL && (now == NULL || now->instance != then->instance));
}

/* Tells of a VM that runs twice, which matters more than all else. Returns whether one does. */
static bool add_vm_twice(struct report_text *text, const struct history *history, sim_time at)
{
    uint32_t vm = 0, on[2];
    while (vm < history->vm_count && !host_runs_twice(history, vm, at, on)) {
        vm++;
    }
    if (vm == history->vm_count) {
        return false;
    }
    report_add(text, "%s runs twice, on %s", caption_vm(history, vm),
               caption_machine(history, on[0]));
    if (on[1] != on[0]) {
        report_add(text, " and on %s", caption_machine(history, on[1]));
    }
    const uint32_t fault = caption_trouble_of(history, on[0], on[1], vm, at);
    if (fault != SIM_NONE) {
        report_add(text, "; ");
        caption_add_fault(text, history, fault);
    }
    return true;
}

/* Appends how a migration ended. A failure comes after the fault that hindered the migration at its
 * end, for as long as that fault lasts. The outcome itself tells of a source without power. */
static void add_ended_move(struct report_text *text, const struct history *history,
                           const struct history_move *move, sim_time at)
{
    const uint32_t fault =
        move->completed ? SIM_NONE : caption_hindrance(history, move, move->until);
    const bool is_source_off =
        move->source != SIM_NONE &&
        history_power_at(&history->machines[move->source], move->until) == HISTORY_OFF;
    if (fault != SIM_NONE && at < history->faults[fault].until && !is_source_off) {
        caption_add_fault(text, history, fault);
        report_add(text, "; ");
    }
    caption_add_outcome(text, history, move, at);
}

void caption_at(const struct history *history, uint32_t vm, uint32_t move, sim_time at,
                char out[CAPTION_BYTES])
{
    struct report_text text = {0};
    const struct history_move *m = move != SIM_NONE ? &history->moves[move] : NULL;
    SIM_ASSERT(vm == SIM_NONE || vm < history->vm_count);
    SIM_ASSERT(move == SIM_NONE || move < history->move_count);
    if (add_vm_twice(&text, history, at)) {
        /* What the migration or the VM would say of itself is not true then. */
    } else if (m != NULL && goes_on(m, at)) {
        add_move(&text, history, m, at);
    } else if (m != NULL && m->until <= at && !is_outdated(history, m, at)) {
        add_ended_move(&text, history, m, at);
    } else if (vm != SIM_NONE || m != NULL) {
        uint32_t which = vm != SIM_NONE ? vm : m->vm;
        if (which != SIM_NONE) {
            add_vm(&text, history, which, at);
            add_trouble(&text, history, which, at);
        }
    } else {
        add_all(&text, history, at);
    }
    caption_add_hosts(&text, history, at);
    caption_add_clusters(&text, history, vm, at);
    finish(&text, out);
}

/* ---- in one sentence ---------------------------------------------------------------------------------------------------------------- */

static void add_verdict(struct report_text *text, const struct history *history)
{
    uint32_t held = 0, all = 0, failed = SIM_NONE;
    for (uint32_t i = history->mark_count; i > 0; i--) {
        const struct history_mark *mark = &history->marks[i - 1];
        if (mark->verdict == HISTORY_FAILED) {
            failed = i - 1;
        }
        all += !mark->is_oracle;
        held += !mark->is_oracle && mark->verdict == HISTORY_HELD;
    }
    if (failed != SIM_NONE) {
        const struct history_mark *mark = &history->marks[failed];
        report_add(text, "; %s %s", mark->is_oracle ? "oracle" : "expected", mark->text);
        if (mark->actual[0] != '\0') {
            report_add(text, mark->is_oracle ? " (%s)" : ", but it was %s", mark->actual);
        }
    } else if (strcmp(history->verdict, "fail") == 0) {
        report_add(text, "; the run did harm that no expectation allows");
    } else if (all > 0 && held == all) {
        report_add(text, "; all expectations held");
    } else if (all > 0) {
        report_add(text, "; %u of %u expectations held", held, all);
    }
}

static void add_moves(struct report_text *text, const struct history *history)
{
    uint32_t completed = 0, longest = SIM_NONE;
    sim_time last = 0, away = -1;
    for (uint32_t i = 0; i < history->move_count; i++) {
        const struct history_move *move = &history->moves[i];
        completed += move->completed;
        last = move->until != SIM_NEVER && move->until > last ? move->until : last;
        if (move->resumed != SIM_NEVER && move->resumed - move->paused > away) {
            away = move->resumed - move->paused;
            longest = move->vm;
        }
    }
    report_add_moves(text, completed, history->move_count, last - history->moves[0].ordered,
                     longest != SIM_NONE ? caption_vm(history, longest) : NULL, away);
}

/* Nothing but what clients did is worth a sentence. */
static void add_tries(struct report_text *text, const struct history *history)
{
    char lost_text[REPORT_FIGURE_BYTES], all_text[REPORT_FIGURE_BYTES];
    uint64_t lost = 0, all = 0;
    for (uint32_t i = 0; i < history->probe_count; i++) {
        const struct history_probe *probe = &history->probes[i];
        all += probe->try_count;
        lost += probe->try_count > 0 ? probe->tries[probe->try_count - 1].lost : 0;
    }
    report_plural(all, "ping or request", "pings and requests", all_text);
    if (lost > 0) {
        report_add(text, "%s of %s got no answer", report_count(lost, lost_text), all_text);
    } else {
        report_add(text, "%s were sent, and none was lost", all_text);
    }
}

/* What VMs asked of their disks; false where none did. */
static bool add_disks(struct report_text *text, const struct history *history)
{
    uint64_t requests = 0, failed = 0;
    uint32_t vms = 0, last = 0;
    for (uint32_t i = 0; i < history->vm_count; i++) {
        const struct history_vm *vm = &history->vms[i];
        requests += vm->io_done + vm->io_failed;
        failed += vm->io_failed;
        vms += vm->io_done + vm->io_failed > 0;
        last = vm->io_done + vm->io_failed > 0 ? i : last;
    }
    const struct history_stall *stall = history_longest_stall(history, &last);
    if (vms > 0) {
        report_add_disk_use(text, vms, caption_vm(history, last), requests, failed,
                            stall != NULL ? stall->until - stall->from : 0);
    }
    return vms > 0;
}

/* Appends the headline. A caveat that only repeats its words is left out, and these words are marked
 * instead. Returns where the caveat or its mark begins in the text, or 0 if there is none. */
static size_t add_headline(struct report_text *text, const struct history *history)
{
    const char *headline = history->headline;
    if (!history->is_caveat_told || history->caveat_at == 0) {
        const size_t caveat_at = history->caveat_at > 0 ? text->length + history->caveat_at : 0;
        report_add(text, "%s", headline);
        return caveat_at;
    }

    const int told = (int)history->caveat_at;
    const int verdict = min_i32((int32_t)strcspn(headline, " :"), told);
    report_add(text, "%.*s" CAPTION_WITH_CAVEAT "%.*s", verdict, headline, told - verdict,
               headline + verdict);
    const size_t caveat_at = text->length;
    report_add(text, " (this is the caveat)");
    return caveat_at;
}

size_t caption_run(const struct history *history, char out[CAPTION_BYTES])
{
    struct report_text text = {0};
    char clients[REPORT_FIGURE_BYTES], figure[REPORT_FIGURE_BYTES];
    uint32_t nodes = 0;
    size_t caveat_at = 0;
    for (uint32_t i = 0; i < history->machine_count; i++) {
        nodes += !history->machines[i].is_client;
    }
    report_add(&text, "%s", history->is_real ? "Real processes. " : "");
    if (history->running) {
        report_add(&text, "Still running: %s simulated so far", report_time(history->end, figure));
    } else if (history->headline != NULL) {
        caveat_at = add_headline(&text, history);
    } else if (history->move_count > 1) {
        add_moves(&text, history);
    } else if (history->move_count == 1 && history->moves[0].until != SIM_NEVER) {
        caption_add_outcome(&text, history, &history->moves[0], history->end);
    } else if (history->move_count == 1) {
        add_move(&text, history, &history->moves[0], history->end);
    } else if (history->probe_count > 0) {
        add_tries(&text, history);
    } else if (add_disks(&text, history)) {
        /* That is all there was. */
    } else if (nodes > 0) {
        report_add_quiet(&text, nodes, history->vm_count, history->end);
    } else {
        report_add(&text, "%s ran for %s",
                   report_plural(history->machine_count, "client", "clients", clients),
                   report_time(history->end, figure));
    }
    if (history->headline == NULL && history->stranded_count > 0) {
        report_add(&text, "; %s could not be moved",
                   report_plural(history->stranded_count, "VM", "VMs", figure));
    }
    add_verdict(&text, history);
    finish(&text, out);
    return caveat_at < strlen(out) ? caveat_at : 0;
}

void caption_notice(const struct history *history, char out[CAPTION_BYTES])
{
    struct report_text text = {0};
    char end[REPORT_FIGURE_BYTES];
    report_time(history->end, end);
    if (history->cut) {
        report_add(&text, "The recording is too large for memory and is shown up to %s", end);
    } else if (recording_has_bad_chunks(history->recording)) {
        report_add(&text, "This recording is damaged (%s). What can be read is shown, up to %s",
                   recording_damage(history->recording), end);
    } else if (!history->complete && !history->running) {
        report_add(&text,
                   "This recording ends early, at %s: the run was killed or the file was truncated",
                   end);
        if (recording_previous(history->recording) != NULL) {
            report_add(&text, " (" RECORDING_PREVIOUS_WORDS "%s)",
                       recording_previous(history->recording));
        }
    }
    finish(&text, out);
}

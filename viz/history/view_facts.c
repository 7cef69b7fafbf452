#include "viz/history/view_facts.h"

#include "base/report_text.h"
#include "sim/assert.h"
#include "viz/history/move_rounds.h"

#include <string.h>

__extension__ typedef unsigned __int128 facts_wide;

uint64_t facts_scale(uint64_t value, uint64_t by, uint64_t of)
{
    if (of == 0)
        return 0;
    facts_wide result = (facts_wide)value * by / of;
    return result > UINT64_MAX ? UINT64_MAX : (uint64_t)result;
}

static sim_time instant_of(const void *items, size_t item_bytes, uint32_t index)
{
    sim_time at;
    memcpy(&at, (const char *)items + (size_t)index * item_bytes, sizeof at);
    return at;
}

uint32_t facts_first(const void *items, uint32_t count, size_t item_bytes, sim_time at)
{
    uint32_t low = 0, high = count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (instant_of(items, item_bytes, middle) < at)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

uint32_t facts_last(const void *items, uint32_t count, size_t item_bytes, sim_time at)
{
    uint32_t after = at == SIM_NEVER ? count : facts_first(items, count, item_bytes, at + 1);
    return after == 0 ? SIM_NONE : after - 1;
}

/* ---- samples ----------------------------------------------------------------------------------------------------- */

const struct history_load *facts_load(const struct history_machine *machine, sim_time at)
{
    uint32_t i = facts_first(machine->load, machine->load_count, sizeof machine->load[0], at);
    if (i == machine->load_count || at < machine->load[i].at - machine->load[i].interval_ns)
        return NULL;
    return &machine->load[i];
}

const struct history_use *facts_use(const struct history_link *link, sim_time at)
{
    uint32_t i = facts_first(link->use, link->use_count, sizeof link->use[0], at);
    if (i == link->use_count || at < link->use[i].at - link->use[i].interval_ns)
        return NULL;
    return &link->use[i];
}

uint64_t facts_written_bytes(const struct history_vm *vm, sim_time at)
{
    uint32_t last = facts_last(vm->io, vm->io_count, sizeof vm->io[0], at);
    return last == SIM_NONE ? 0 : vm->io[last].written_bytes_before + vm->io[last].written_bytes;
}

/* Over the samples that reach into that time. */
static uint64_t busy_permille(const struct history_disk *disk, sim_time from, sim_time at)
{
    sim_time busy = 0, until = at;
    for (uint32_t i = facts_first(disk->use, disk->use_count, sizeof disk->use[0], from);
         i < disk->use_count && disk->use[i].at - disk->use[i].interval_ns <= at; i++) {
        const struct history_disk_use *use = &disk->use[i];
        busy += use->busy_ns;
        from = use->at - use->interval_ns < from ? use->at - use->interval_ns : from;
        if (use->at >= at) {
            until = use->at;
            break;
        }
    }
    return until > from ? facts_scale((uint64_t)busy, 1000, (uint64_t)(until - from)) : 0;
}

uint32_t facts_disk_permille(const struct history *history, uint32_t owner, sim_time at)
{
    /* The requests of a scaled run are so few that a single sample has none, or far too many. */
    const sim_time span = history->scale > 1 ? (sim_time)history->scale * 20 * SIM_MS : 0;
    uint32_t most = SIM_NONE;
    for (uint32_t i = 0; i < history->disk_count; i++) {
        const struct history_disk *disk = &history->disks[i];
        if (disk->owner != owner)
            continue;
        uint64_t busy = busy_permille(disk, at > span ? at - span : 0, at);
        uint32_t permille = busy < 1000 ? (uint32_t)busy : 1000;
        most = most == SIM_NONE || permille > most ? permille : most;
    }
    return most;
}

uint64_t facts_use_bytes(const struct history_use *use)
{
    uint64_t bytes = 0;
    for (uint32_t class = 0; class < HISTORY_CLASSES; class ++)
        bytes += use->bytes[class];
    return bytes;
}

uint32_t facts_use_permille(const struct history_link *link, const struct history_use *use)
{
    if (use == NULL || use->interval_ns <= 0 || link->rate_bps == 0)
        return 0;
    uint64_t bps = report_bps(facts_use_bytes(use), use->interval_ns);
    return bps >= link->rate_bps ? 1000 : (uint32_t)facts_scale(bps, 1000, link->rate_bps);
}

enum history_class facts_use_class(const struct history_use *use)
{
    enum history_class most = HISTORY_MIGRATION;
    for (enum history_class class = 0; class < HISTORY_CLASSES; class ++)
        most = use->bytes[class] > use->bytes[most] ? class : most;
    return most;
}

/* ---- migrations -------------------------------------------------------------------------------------------------- */

enum facts_phase facts_phase(const struct history_move *move, sim_time at)
{
    if (move->from == SIM_NEVER || at < move->from)
        return at >= move->until ? FACTS_GIVEN_UP : FACTS_WAITS;
    if (move->completed && at >= move->resumed)
        return FACTS_HANDED;
    if (at >= move->until)
        return move->completed ? FACTS_HANDED : FACTS_GIVEN_UP;
    if (at >= move->paused && at < move->resumed)
        return FACTS_AWAY;
    return FACTS_COPIES;
}

/* part * 1000 / whole for what may not be a part at all */
static uint32_t share_of(uint64_t part, uint64_t whole)
{
    if (whole == 0 || part >= whole)
        return 1000;
    return (uint32_t)facts_scale(part, 1000, whole);
}

/* Samples count what lies in the send buffer, usually 4 MiB, as sent. So they serve only for rounds of 16 times that. */
#define SAMPLED_PAGES_LEAST 16384u

uint32_t facts_share(const struct history_move *move, sim_time at)
{
    enum facts_phase phase = facts_phase(move, at);
    if (phase == FACTS_WAITS || phase == FACTS_GIVEN_UP)
        return 0;
    if (phase == FACTS_HANDED)
        return 1000;
    uint32_t i = 0;
    while (i < move->round_count && move->rounds[i].until <= at)
        i++;
    uint64_t missing =
        i == 0 ? move->pages_all
               : move->rounds[i - 1].dirtied_pages + move_round_carried(move, &move->rounds[i - 1]);
    if (i > 0 && move->rounds[i - 1].last)
        return 1000;
    if (i < move->round_count && at > move->rounds[i].from) {
        const struct history_round *round = &move->rounds[i];
        uint64_t passed =
            share_of((uint64_t)(at - round->from), (uint64_t)(round->until - round->from));
        uint32_t sample =
            facts_last(move->progress, move->progress_count, sizeof *move->progress, at);
        uint64_t sent = sample != SIM_NONE && move->progress[sample].round == round->number &&
                                round->pages >= SAMPLED_PAGES_LEAST
                            ? share_of(move->progress[sample].sent_pages, round->pages)
                            : passed;
        missing = round->pages - round->pages * sent / 1000 + round->dirtied_pages * passed / 1000 +
                  move_round_carried(move, round);
    }
    return 1000 - share_of(missing, move->pages_all);
}

bool facts_share_is_known(const struct history_move *move, sim_time at)
{
    if (facts_phase(move, at) != FACTS_COPIES)
        return true;
    if (move->round_count == 0)
        return false;
    /* No record tells how many pages are dirtied during a round that never ends. */
    const struct history_round *latest = &move->rounds[move->round_count - 1];
    return latest->last || at <= latest->until;
}

sim_time facts_away(const struct history_move *move, sim_time at)
{
    if (move->paused == SIM_NEVER || at <= move->paused)
        return 0;
    sim_time end = move->resumed < at ? move->resumed : at;
    return end > move->paused ? end - move->paused : 0;
}

/* ---- probes ------------------------------------------------------------------------------------------------------ */

/* The first try from `low` on that brings the count of lost ones to `lost` or more. */
static uint32_t first_with(const struct history_probe *probe, uint32_t low, uint32_t lost)
{
    uint32_t high = probe->try_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (probe->tries[middle].lost < lost)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* The last of the tries without an answer that begin at `first`: there the count of lost ones still rises by one with each. */
static uint32_t run_end(const struct history_probe *probe, uint32_t first)
{
    uint32_t low = first, high = probe->try_count;
    uint32_t lost = probe->tries[first].lost;
    while (low + 1 < high) {
        uint32_t middle = low + (high - low) / 2;
        if (probe->tries[middle].lost - lost == middle - first)
            low = middle;
        else
            high = middle;
    }
    return low;
}

/* The first of the tries without an answer that `inside` is one of. */
static uint32_t run_begin(const struct history_probe *probe, uint32_t inside)
{
    uint32_t low = 0, high = inside;
    uint32_t lost = probe->tries[inside].lost;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (lost - probe->tries[middle].lost == inside - middle)
            high = middle;
        else
            low = middle + 1;
    }
    /* Between the answered try before them and the first one the count rises as well. */
    return probe->tries[low].given_up ? low : low + 1;
}

bool facts_gap(const struct history_probe *probe, uint32_t try, struct facts_gap *gap)
{
    if (try >= probe->try_count)
        return false;
    uint32_t before = try == 0 ? 0 : probe->tries[try - 1].lost;
    uint32_t first = first_with(probe, try, before + 1);
    if (first == probe->try_count)
        return false;
    uint32_t last = run_end(probe, first);
    first = run_begin(probe, first);
    SIM_ASSERT(probe->tries[first].given_up && first <= last);
    const struct history_try *tries = probe->tries;
    *gap = (struct facts_gap){.first = first, .last = last, .until = SIM_NEVER};
    gap->from = first == 0 || tries[first - 1].took_ns == SIM_NEVER
                    ? tries[first].at
                    : tries[first - 1].at + tries[first - 1].took_ns;
    if (last + 1 < probe->try_count && tries[last + 1].took_ns != SIM_NEVER)
        gap->until = tries[last + 1].at + tries[last + 1].took_ns;
    return true;
}

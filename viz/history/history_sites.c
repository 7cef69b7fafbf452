/* viz/history/history_sites.c - reads the records that declare sites, lines and switches. */
#include "viz/history/history_sites.h"

#include "base/report_text.h"
#include "records/power_state.h"
#include "records/run_records.h"
#include "viz/history/history_book.h"
#include "viz/history/view_facts.h"

#include <stdlib.h>
#include <string.h>

/* Returns the part's index in the list of that sort, or SIM_NONE if the part is of another sort. */
static uint32_t index_of(struct history_book *book, int64_t origin, enum history_sort sort)
{
    const struct history_place *place = history_place(book, origin);
    return place != NULL && place->sort == sort ? place->index : SIM_NONE;
}

/* Registers an origin as the part of this sort and index. Returns false if the origin is unknown
 * or already registered. */
static bool declare(struct history_book *book, int64_t origin, enum history_sort sort,
                    uint32_t index)
{
    struct history_place *place = history_place(book, origin);
    if (place == NULL || place->sort != HISTORY_NOTHING) {
        return false;
    }
    place->sort = sort;
    place->index = index;
    return true;
}

/* ---- sites ---- */

static void take_site(struct history_book *book, const struct record *record)
{
    struct history *history = &book->history;
    if (declare(book, record->origin, HISTORY_IS_SITE, history->site_count)) {
        HISTORY_ADD(book, history->sites, history->site_count) =
            (struct history_site){history_label(history, record->origin)};
    }
}

static void take_at_site(struct history_book *book, const struct record *record)
{
    const struct part_at_site_fields *said = record_fields(record);
    struct history_place *place = history_place(book, record->origin);
    if (place != NULL) {
        place->site = index_of(book, said->site, HISTORY_IS_SITE);
    }
}

uint32_t history_site_of(const struct history *history, uint32_t origin)
{
    const struct history_book *book = (const struct history_book *)(const void *)history;
    const struct history_place *place = &book->places[origin];
    uint32_t array =
        place->sort == HISTORY_IS_MACHINE ? history->machines[place->index].array : SIM_NONE;
    return array < book->place_count ? book->places[array].site : place->site;
}

/* ---- switches ---- */

static void take_switch(struct history_book *book, const struct record *record)
{
    const struct part_switch_fields *said = record_fields(record);
    struct history *history = &book->history;
    uint32_t network = index_of(book, said->network, HISTORY_IS_NETWORK);
    if (network != SIM_NONE &&
        declare(book, record->origin, HISTORY_IS_SWITCH, history->switch_count)) {
        HISTORY_ADD(book, history->switches, history->switch_count) = (struct history_switch){
            .name = history_label(history, record->origin), .network = network};
    }
}

static void take_at_switch(struct history_book *book, const struct record *record)
{
    const struct part_at_switch_fields *said = record_fields(record);
    uint32_t link = index_of(book, record->origin, HISTORY_IS_LINK);
    if (link != SIM_NONE) {
        book->history.links[link].at_switch = index_of(book, said->its_switch, HISTORY_IS_SWITCH);
    }
}

bool history_note_switch_power(struct history_book *book, const struct record *record)
{
    uint32_t network = index_of(book, record->origin, HISTORY_IS_NETWORK);
    uint32_t number = index_of(book, record->origin, HISTORY_IS_SWITCH);
    const struct history_state state = {record->time, power_state_of(record) == POWER_STATE_OFF,
                                        ""};
    if (network != SIM_NONE) {
        struct history_network *all = &book->history.networks[network];
        HISTORY_ADD(book, all->states, all->state_count) = state;
    } else if (number != SIM_NONE) {
        struct history_switch *one = &book->history.switches[number];
        HISTORY_ADD(book, one->states, one->state_count) = state;
    }
    return network != SIM_NONE || number != SIM_NONE;
}

static bool is_down(const struct history_state *states, uint32_t count, sim_time at)
{
    uint32_t last = facts_last(states, count, sizeof *states, at);
    return last != SIM_NONE && states[last].down;
}

bool history_switch_is_off(const struct history *history, uint32_t network, uint32_t number,
                           sim_time at)
{
    const struct history_network *all = &history->networks[network];
    const struct history_switch *one = number != SIM_NONE ? &history->switches[number] : NULL;
    return is_down(all->states, all->state_count, at) ||
           (one != NULL && is_down(one->states, one->state_count, at));
}

/* ---- lines ---- */

/* Handles `part.line`: adds the link for one direction of a line, and the line itself if it is
 * new. */
static void take_line(struct history_book *book, const struct record *record)
{
    const struct part_line_fields *said = record_fields(record);
    struct history *history = &book->history;
    uint32_t from = index_of(book, said->from, HISTORY_IS_NETWORK);
    uint32_t to = index_of(book, said->to, HISTORY_IS_NETWORK);
    if (from == SIM_NONE || to == SIM_NONE) {
        return;
    }

    if (declare(book, said->line, HISTORY_IS_LINE, history->line_count)) {
        HISTORY_ADD(book, history->lines, history->line_count) = (struct history_line){
            history_label(history, (uint32_t)said->line), {from, to}, {SIM_NONE, SIM_NONE}};
    }
    uint32_t number = index_of(book, said->line, HISTORY_IS_LINE);
    if (number == SIM_NONE ||
        !declare(book, record->origin, HISTORY_IS_LINK, history->link_count)) {
        return;
    }

    struct history_line *line = &history->lines[number];
    struct report_text name = {0};
    report_add(&name, "%s → %s", line->name, history->networks[to].name);
    line->links[from != line->networks[0]] = history->link_count;
    HISTORY_ADD(book, book->next_links, book->next_link_count) = SIM_NONE;
    HISTORY_ADD(book, history->links, history->link_count) =
        (struct history_link){.name = history_text(book, name.bytes),
                              .origin = record->origin,
                              .machine = SIM_NONE,
                              .vm = SIM_NONE,
                              .network = SIM_NONE,
                              .at_switch = SIM_NONE,
                              .sends = true,
                              .rate_bps = history_count(said->rate)};
}

const struct history_reading history_site_readings[] = {
    {"part.site", take_site},     {"part.at-site", take_at_site},
    {"part.switch", take_switch}, {"part.at-switch", take_at_switch},
    {"part.line", take_line},     {0}};

void history_free_sites(struct history *history)
{
    for (uint32_t i = 0; i < history->network_count; i++) {
        free(history->networks[i].states);
    }
    for (uint32_t i = 0; i < history->switch_count; i++) {
        free(history->switches[i].states);
    }
    free(history->sites);
    free(history->switches);
    free(history->lines);
}

#include "viz/views/control.h"

#include "sim/assert.h"
#include "viz/history/move_rounds.h"
#include "viz/history/view_facts.h"
#include "viz/panels/view_parts.h"
#include "viz/views/view_orders.h"

#include <ctype.h>
#include <string.h>

#define SPAN_LEAST SIM_US /* that an axis can be zoomed to */

/* ---- steps through time --------------------------------------------------------------------------------------------------------- */

static void select_event(struct selection *selection, const struct history *history, uint32_t event)
{
    if (event != SIM_NONE && event < history->event_count) {
        selection->event = history->events[event].id;
        control_go(selection, history, history->events[event].at);
    }
}

/* Of the events that the list shows. From the selected one, as long as the instant is still its own. */
static void step_event(struct selection *selection, const struct history *history, bool forward)
{
    uint32_t from =
        selection->event != 0 ? history_event_find(history, selection->event) : SIM_NONE;
    if (from == SIM_NONE || history->events[from].at != selection->at) {
        from = history_event_at(history, selection->at);
        if (!forward && from != SIM_NONE && history->events[from].at < selection->at) {
            from++; /* the one before this instant is the first to go back to */
        }
    }
    if (forward || from != SIM_NONE) {
        select_event(selection, history,
                     view_event_step(history, selection->filter, from, forward));
    }
    selection->playing = false;
}

/* Keeps the instant that is nearest to `at` on the side that is wanted. */
struct nearest {
    sim_time at, best;
    bool forward;
};

static void offer(struct nearest *nearest, sim_time instant)
{
    bool is_after = instant > nearest->at;
    if (instant != SIM_NEVER && instant != nearest->at && is_after == nearest->forward &&
        (nearest->best == SIM_NEVER || (instant < nearest->best) == nearest->forward)) {
        nearest->best = instant;
    }
}

static void go_to_nearest(struct selection *selection, const struct history *history,
                          const struct nearest *nearest)
{
    if (nearest->best != SIM_NEVER) {
        control_go(selection, history, nearest->best);
    }
    selection->playing = false;
}

/* The start of a round, the pause, or the end of the migration that is looked at. */
static void step_round(struct selection *selection, const struct history *history, bool forward)
{
    uint32_t number = selection->move;
    if (number == SIM_NONE && selection->vm != SIM_NONE) {
        number = history_move_of(history, selection->vm, selection->at);
    }
    if (number == SIM_NONE) {
        return;
    }
    const struct history_move *move = &history->moves[number];
    struct nearest nearest = {selection->at, SIM_NEVER, forward};
    for (uint32_t i = 0; i < move_round_count(move); i++) {
        offer(&nearest, move_round(move, i).from);
    }
    offer(&nearest, move->from);
    offer(&nearest, move->paused);
    offer(&nearest, move->resumed);
    offer(&nearest, move->until);
    go_to_nearest(selection, history, &nearest);
}

static void step_fault(struct selection *selection, const struct history *history, bool forward)
{
    struct nearest nearest = {selection->at, SIM_NEVER, forward};
    for (uint32_t i = 0; i < history->fault_count; i++) {
        offer(&nearest, history->faults[i].from);
    }
    go_to_nearest(selection, history, &nearest);
}

/* ---- keys ---------------------------------------------------------------------------------------------------------------------- */

static void play_or_stop(struct selection *selection, const struct history *history)
{
    selection->playing = !selection->playing;
    if (!selection->playing || history->running) {
        return;
    }
    if (selection->speed == VIEW_SPEED_MOST) { /* it kept up with a run that is over now */
        selection->follows |= FOLLOW_SPEED;
    }
    if (selection->at >= history->end) {
        control_go(selection, history, control_first_action(history));
    }
}

static void next_vm(struct selection *selection, const struct history *history, bool forward)
{
    if (history->vm_count > 0) {
        uint32_t vm = selection->vm < history->vm_count ? selection->vm : history->vm_count - 1;
        selection->vm = (vm + (forward ? 1 : history->vm_count - 1)) % history->vm_count;
        selection->move = SIM_NONE;
        selection->first_page = 0;
        selection->follows &= ~(uint32_t)FOLLOW_VM;
    }
}

/* To the node of the selected VM, and back. */
static void toggle_zoom(struct selection *selection, const struct history *history)
{
    const struct history_vm *vm = selection->vm != SIM_NONE ? &history->vms[selection->vm] : NULL;
    uint32_t stay = vm != NULL ? history_stay_at(vm, selection->at) : SIM_NONE;
    if (vm != NULL && stay == SIM_NONE) {
        stay = facts_last(vm->stays, vm->stay_count, sizeof *vm->stays, selection->at);
    }
    selection->zoomed = !selection->zoomed && stay != SIM_NONE;
    selection->node = selection->zoomed ? vm->stays[stay].machine : selection->node;
}

/* False for a key that is no view's. */
static bool take_view_key(struct selection *selection, enum control_key key)
{
    bool found = key == KEY_A;
    selection->follows |= found ? FOLLOW_ALL : 0;
    for (enum view_kind kind = 0; kind < VIEW_KINDS; kind++) {
        if (view_rows[kind]->key == key) {
            selection->view = kind;
            selection->follows = (selection->follows | FOLLOW_AXES) & ~(uint32_t)FOLLOW_VIEW;
            found = true;
        }
    }
    selection->zoomed = selection->zoomed && !found;
    selection->walk = selection->walk && !found;
    return found;
}

/* The last layer stays: an empty window would tell nobody how to get it back. */
static void toggle_layer(struct selection *selection, uint32_t layer)
{
    uint32_t layers = selection->layers ^ 1u << layer;
    selection->layers = layers != 0 ? layers : selection->layers;
}

/* A translation of one of these pages, or of whatever was translated last. */
static void open_walk(struct selection *selection, uint64_t page, uint64_t pages)
{
    selection->walk = true;
    selection->walk_page = page;
    selection->walk_pages = pages;
}

/* Esc closes what was opened last: help, a translation, the zoom, the filter, an event, the mark. */
static void leave(struct selection *selection)
{
    if (selection->help) {
        selection->help = false;
    } else if (selection->walk) {
        selection->walk = false;
    } else if (selection->zoomed) {
        selection->zoomed = false;
    } else if (selection->filter_typed || selection->filter[0] != '\0') {
        selection->filter_typed = false;
        selection->filter[0] = '\0';
    } else if (selection->event_open) {
        selection->event_open = false;
    } else if (selection->event != 0) {
        selection->event = 0;
    } else {
        selection->mark = SIM_NEVER;
    }
}

static void erase_character(char *text)
{
    size_t length = strlen(text);
    while (length > 0 && ((uint8_t)text[length - 1] & 0xC0) == 0x80) {
        length--;
    }
    text[length > 0 ? length - 1 : 0] = '\0';
}

/* Keys that mean a wish of the program, which no selection shows. */
static enum control_wish wish_of(const struct control_input *input)
{
    switch (input->key) {
    case KEY_Q:
        return WISH_QUIT;
    case KEY_P:
        return WISH_PICTURE;
    case KEY_F11:
        return WISH_FULL_SCREEN;
    case KEY_B:
        return WISH_BOTH_RUNS;
    case KEY_C:
        return input->shift ? WISH_PREVIOUS_CELL : WISH_NEXT_CELL;
    case KEY_PLUS:
        return input->control ? WISH_LARGER_TEXT : WISH_NOTHING;
    case KEY_MINUS:
        return input->control ? WISH_SMALLER_TEXT : WISH_NOTHING;
    case KEY_S:
        return input->control ? WISH_SAVE : WISH_NOTHING;
    case KEY_Z:
        return input->control ? WISH_UNDO : WISH_NOTHING;
    default:
        return WISH_NOTHING;
    }
}

static void take_time_key(struct selection *selection, const struct history *history,
                          const struct control_input *input)
{
    bool forward = input->key == KEY_RIGHT || input->key == KEY_DOWN || input->key == KEY_PAGE_DOWN;
    switch (input->key) {
    case KEY_LEFT:
    case KEY_RIGHT:
    case KEY_UP:
    case KEY_DOWN:
        (input->shift ? step_round : step_event)(selection, history, forward);
        break;
    case KEY_PAGE_UP:
    case KEY_PAGE_DOWN:
        step_fault(selection, history, forward);
        break;
    case KEY_HOME:
    case KEY_END:
        control_go(selection, history, input->key == KEY_HOME ? 0 : history->end);
        selection->playing = false;
        break;
    case KEY_PLUS:
        selection->follows &= ~(uint32_t)FOLLOW_SPEED;
        selection->speed += selection->speed < VIEW_SPEED_MOST;
        break;
    case KEY_MINUS:
        selection->follows &= ~(uint32_t)FOLLOW_SPEED;
        selection->speed -= selection->speed > 0;
        break;
    case KEY_SPACE:
        play_or_stop(selection, history);
        break;
    default:
        break;
    }
}

static enum control_wish take_key(struct selection *selection, const struct history *history,
                                  const struct control_input *input)
{
    enum control_wish wish = wish_of(input);
    if (wish != WISH_NOTHING) {
        return wish;
    }
    if (!input->control && take_view_key(selection, input->key)) {
        return WISH_NOTHING;
    }
    switch (input->key) {
    case KEY_TAB:
        next_vm(selection, history, !input->shift);
        break;
    case KEY_1:
    case KEY_2:
    case KEY_3:
    case KEY_4:
    case KEY_5:
        toggle_layer(selection, (uint32_t)(input->key - KEY_1));
        break;
    case KEY_6:
        selection->shows_details = !selection->shows_details;
        break;
    case KEY_F:
        selection->filter_typed = true;
        break;
    case KEY_Z:
        toggle_zoom(selection, history);
        break;
    case KEY_M:
        selection->mark = selection->mark == selection->at ? SIM_NEVER : selection->at;
        break;
    case KEY_T:
        if (selection->walk) {
            selection->walk = false;
        } else {
            open_walk(selection, VIEW_ANY_PAGE, 1);
        }
        break;
    case KEY_V:
        selection->hides_verdict = !selection->hides_verdict;
        break;
    case KEY_F1:
        selection->help = !selection->help;
        break;
    case KEY_ESCAPE:
        leave(selection);
        break;
    case KEY_ENTER:
        if (selection->filter_typed) {
            selection->filter_typed = false;
        } else if (selection->event != 0) {
            selection->event_open = !selection->event_open;
        }
        break;
    case KEY_BACKSPACE:
        if (selection->filter_typed) {
            erase_character(selection->filter);
        }
        break;
    default:
        take_time_key(selection, history, input);
    }
    return WISH_NOTHING;
}

/* Goes into the filter while one is typed; else the character is the key that bears it, on whatever layout. */
static enum control_wish take_text(struct selection *selection, const struct history *history,
                                   const char *text)
{
    if (selection->filter_typed) {
        size_t length = strlen(selection->filter), more = strlen(text);
        if (length + more < sizeof selection->filter) {
            memcpy(selection->filter + length, text, more + 1);
        }
        return WISH_NOTHING;
    }
    static const struct {
        char character;
        enum control_key key;
    } keys[] = {
        {' ', KEY_SPACE}, {'+', KEY_PLUS}, {'-', KEY_MINUS}, {'1', KEY_1}, {'2', KEY_2},
        {'3', KEY_3},     {'4', KEY_4},    {'5', KEY_5},     {'m', KEY_M}, {'p', KEY_P},
        {'q', KEY_Q},     {'?', KEY_F1},   {'t', KEY_T},     {'a', KEY_A}, {'f', KEY_F},
        {'l', KEY_L},     {'o', KEY_O},    {'r', KEY_R},     {'s', KEY_S}, {'z', KEY_Z},
        {'v', KEY_V},     {'h', KEY_H},    {'c', KEY_C},     {'b', KEY_B}, {'6', KEY_6},
        {'n', KEY_TAB},
    };
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (tolower((unsigned char)text[0]) == keys[i].character && text[1] == '\0') {
            return take_key(selection, history,
                            &(struct control_input){.key = keys[i].key,
                                                    .shift = isupper((unsigned char)text[0]) != 0});
        }
    }
    return WISH_NOTHING;
}

/* ---- the mouse ------------------------------------------------------------------------------------------------------------------ */

void control_select_vm(struct selection *selection, uint32_t vm)
{
    selection->vm = vm;
    selection->move = SIM_NONE;
    selection->follows &= ~(uint32_t)FOLLOW_VM;
}

static sim_time time_at(const struct display_zone *zone, int32_t x)
{
    const struct parts_axis axis = {zone->box.x, zone->box.width, zone->from, zone->until};
    sim_time at = parts_axis_at(&axis, x);
    return at < zone->until ? at : zone->until;
}

static void press_move(struct selection *selection, const struct history *history,
                       const struct display_zone *zone, int32_t x)
{
    SIM_ASSERT(zone->value >= 0 && zone->value < history->move_count);
    selection->move = (uint32_t)zone->value;
    selection->vm = history->moves[selection->move].vm;
    selection->follows &= ~(uint32_t)FOLLOW_VM;
    if (zone->kind == ZONE_ROUND) {
        control_go(selection, history, zone->from);
    } else if (zone->until > zone->from) { /* a bar on an axis */
        control_go(selection, history, time_at(zone, x));
    }
}

static void press_event(struct selection *selection, const struct history *history,
                        const struct display_zone *zone)
{
    uint64_t id = (uint64_t)zone->value;
    selection->event_open = selection->event == id ? !selection->event_open : selection->event_open;
    selection->event = id;
    selection->playing = false;
    control_go(selection, history, zone->from);
}

static enum control_wish press(struct selection *selection, const struct history *history,
                               const struct display *display, const struct control_input *input)
{
    const struct display_zone *zone = display_zone_at(display, input->at, ~(1u << ZONE_HINT));
    selection->filter_typed = zone != NULL && zone->kind == ZONE_FILTER;
    if (zone == NULL) {
        return WISH_NOTHING;
    }
    switch (zone->kind) {
    case ZONE_TIME:
        control_go(selection, history, time_at(zone, input->at.x));
        break;
    case ZONE_INSTANT:
        control_go(selection, history, zone->from);
        break;
    case ZONE_VM:
        SIM_ASSERT(zone->value >= 0 && zone->value < history->vm_count);
        control_select_vm(selection, (uint32_t)zone->value);
        break;
    case ZONE_NODE:
        selection->zoomed = !selection->zoomed;
        selection->node = (uint32_t)zone->value;
        break;
    case ZONE_MOVE:
    case ZONE_ROUND:
        press_move(selection, history, zone, input->at.x);
        break;
    case ZONE_EVENT:
    case ZONE_CAUSE:
        press_event(selection, history, zone);
        break;
    case ZONE_LAYER:
        toggle_layer(selection, (uint32_t)zone->value);
        break;
    case ZONE_KEY:
        return take_key(selection, history,
                        &(struct control_input){.key = (enum control_key)zone->value,
                                                .shift = zone->from != 0});
    case ZONE_PAGES:
        open_walk(selection, view_page_at(zone, input->at), UINT64_C(1) << (zone->value & 0xFF));
        break;
    case ZONE_FILTER:
    case ZONE_HINT:
    case ZONE_ORDER:
        break;
    }
    return WISH_NOTHING;
}

/* An axis of time grows or shrinks by a quarter, around the instant below the mouse. */
static void zoom_time(struct selection *selection, const struct history *history,
                      const struct display_zone *zone, const struct control_input *input)
{
    sim_time at = time_at(zone, input->at.x), span = selection->until - selection->from;
    at =
        at > selection->from ? at : selection->from; /* the zone may show more than the selection */
    sim_time wanted = input->wheel > 0 ? span - span / 5 : span + span / 4 + 1;
    wanted = wanted > SPAN_LEAST ? wanted : SPAN_LEAST;
    selection->follows &= ~(uint32_t)FOLLOW_AXES;
    if (wanted >= history->end) {
        selection->from = 0;
        selection->until = history->end;
        return;
    }
    sim_time before =
        (sim_time)facts_scale((uint64_t)(at - selection->from), (uint64_t)wanted, (uint64_t)span);
    sim_time from = at - before > 0 ? at - before : 0;
    from = from + wanted <= history->end ? from : history->end - wanted;
    selection->from = from;
    selection->until = from + wanted;
}

/* Squares show half or twice as many pages; the one below the mouse stays where it is, as far as rows let it. */
static void zoom_pages(struct selection *selection, const struct history *history,
                       const struct display_zone *zone, const struct control_input *input)
{
    uint32_t zoom = (uint32_t)(zone->value & 0xFF), all = (uint32_t)(zone->value >> 8 & 0xFF);
    uint64_t page = view_page_at(zone, input->at);
    uint64_t cell = (page - (uint64_t)zone->from) >> zoom;
    uint64_t pages = selection->vm < history->vm_count ? pages_of(history, selection->vm) : 0;
    if (input->wheel > 0) {
        zoom -= zoom > 0;
    } else if (zone->from == 0 && (uint64_t)zone->until >= pages) {
        return; /* all of them show */
    } else {
        zoom++;
    }
    uint64_t before = cell << zoom;
    bool fits = zoom >= all && input->wheel < 0;
    selection->page_zoom = fits ? VIEW_ZOOM_FIT : zoom;
    selection->first_page = fits || page < before ? 0 : page - before;
}

static void turn_wheel(struct selection *selection, const struct history *history,
                       const struct display *display, const struct control_input *input)
{
    const struct display_zone *zone =
        display_zone_at(display, input->at,
                        1u << ZONE_TIME | 1u << ZONE_PAGES | 1u << ZONE_EVENT | 1u << ZONE_NODE);
    struct control_input notch = *input;
    notch.wheel = input->wheel > 0 ? 1 : -1;
    for (int32_t left = input->wheel; zone != NULL && left != 0; left -= notch.wheel) {
        if (zone->kind == ZONE_TIME) {
            zoom_time(selection, history, zone, &notch);
        } else if (zone->kind == ZONE_NODE) {
            selection->zoomed = input->wheel > 0;
            selection->node = (uint32_t)zone->value;
        } else if (zone->kind == ZONE_EVENT) {
            step_event(selection, history, input->wheel < 0);
        } else {
            zoom_pages(selection, history, zone, &notch);
            break; /* the next notch needs the map as it is then */
        }
    }
}

static enum control_wish take_input(struct selection *selection, const struct history *history,
                                    const struct display *display,
                                    const struct control_input *input)
{
    const struct display_zone *axis;
    switch (input->kind) {
    case CONTROL_KEY:
        return take_key(selection, history, input);
    case CONTROL_TEXT:
        return take_text(selection, history, input->text);
    case CONTROL_PRESS:
        selection->mouse = input->at;
        return press(selection, history, display, input);
    case CONTROL_DRAG:
        /* The axis that the button went down on, wherever the mouse is now. */
        selection->mouse = input->at;
        axis = display_zone_at(display, input->pressed, 1u << ZONE_TIME);
        if (axis != NULL) {
            /* The axis must not change under the mouse. */
            selection->follows &= ~(uint32_t)(FOLLOW_AXES | FOLLOW_VIEW);
            control_go(selection, history, time_at(axis, input->at.x));
        }
        break;
    case CONTROL_WHEEL:
        selection->mouse = input->at;
        turn_wheel(selection, history, display, input);
        break;
    case CONTROL_POINT:
    case CONTROL_RELEASE:
    case CONTROL_MENU:
        selection->mouse = input->at;
        break;
    }
    return WISH_NOTHING;
}

enum control_wish control_take(struct selection *selection, const struct history *history,
                               const struct display *display, const struct control_input *input)
{
    enum control_wish wish = WISH_NOTHING;
    if (!view_orders_take(selection, history, display, input, &wish)) {
        wish = take_input(selection, history, display, input);
    }
    if (input->kind != CONTROL_POINT) {
        control_follow(selection, history);
    }
    return wish;
}

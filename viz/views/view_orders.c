#include "viz/views/view_orders.h"

#include "base/report_text.h"
#include "records/fault_target_text.h"
#include "sim/basics.h"
#include "viz/history/history_clusters.h"
#include "viz/panels/view_parts.h"

#include <stdlib.h>
#include <string.h>

#define ROWS_MAX    16U
#define PATH_BYTES  256U
#define DRAG_PIXELS 6 /* A shorter movement counts as a click. */

enum sort {
    HOST = 1,
    MEMBER = 2, /* A host in a cluster is both HOST and MEMBER. */
    CLIENT = 4,
    VM = 8,
    LINK = 16,
    LINE = 32,
    ARRAY = 64,
    DESTINATION = 128, /* A host to which the selected VM can be migrated. */
};

/* The menu's entries for each sort of part. In an item, @ stands for the part, & for a
 * controller's array, and # for the selected VM. */
static const struct {
    uint32_t sorts;
    const char *words, *item;
} offers[] = {
    {HOST | CLIENT, "Lose power", "'fault':{'machine':'@','crash':true}"},
    {HOST | CLIENT, "Lose power for 30 s", "'fault':{'machine':'@','crash':true,'for':'30s'}"},
    {VM, "Crash", "'fault':{'machine':'@','crash':true}"},
    {HOST | CLIENT | VM, "Hang", "'fault':{'machine':'@','freeze':true}"},
    {HOST | CLIENT | VM, "Hang for 5 s", "'fault':{'machine':'@','freeze':true,'for':'5s'}"},
    {HOST, "Lose all links", "'fault':{'link':'@/*','down':true}"},
    {HOST, "Run at half speed", "'fault':{'machine':'@','slow':'50%'}"},
    {HOST, "Drain", "'drain':'@'"},
    {MEMBER, "Reboot in order", "'shut-down':{'machine':'@','for':'1min'}"},
    {HOST | CLIENT | VM, "Switch off", "'power':{'machine':'@','do':'power-off'}"},
    {HOST | CLIENT | VM, "Switch on", "'power':{'machine':'@','do':'power-on'}"},
    {LINK, "Pull the cable", "'fault':{'link':'@','down':true}"},
    {LINK, "Pull it for 5 s", "'fault':{'link':'@','down':true,'for':'5s'}"},
    {LINK, "Flap every 2 s", "'fault':{'link':'@','flap':{'down':'1s','up':'1s'}}"},
    {LINK, "Lose 1% of frames", "'fault':{'link':'@','loss':'1%'}"},
    {LINK, "Delay frames by 50 ms", "'fault':{'link':'@','delay':'50ms'}"},
    {LINK, "Fall back to 100 Mbit/s", "'fault':{'link':'@','rate':'100Mbit/s'}"},
    {LINK, "Hang the NIC", "'fault':{'link':'@','hang':true}"},
    {LINE, "Cut the line", "'fault':{'line':'@','down':true}"},
    {LINE, "Cut it for 30 s", "'fault':{'line':'@','down':true,'for':'30s'}"},
    {LINE, "Lose 1% of frames", "'fault':{'line':'@','loss':'1%'}"},
    {LINE, "Delay frames by 50 ms", "'fault':{'line':'@','delay':'50ms'}"},
    {ARRAY, "Array: lose power", "'fault':{'machine':'&','crash':true}"},
    {ARRAY, "Array: lose power for 30 s", "'fault':{'machine':'&','crash':true,'for':'30s'}"},
    {ARRAY, "Array: hang for 30 s", "'fault':{'machine':'&','freeze':true,'for':'30s'}"},
    {ARRAY, "Array: fail over", "'fault':{'machine':'&','fail-over':true}"},
    {ARRAY, "Array: reset the target", "'fault':{'machine':'&','target-reset':true}"},
    {ARRAY, "Disks: 50 ms slower", "'fault':{'disk':'&/*','latency':'50ms'}"},
    {ARRAY, "Disks: stuck", "'fault':{'disk':'&/*','stuck':true}"},
    {ARRAY, "Controller: lose power", "'fault':{'machine':'@','crash':true}"},
    {DESTINATION, "Migrate the selected VM here", "'live-migrate':{'vm':'#','to':'@'}"},
};
#define OFFERS ARRAY_LENGTH(offers)

/* ---- the menu of a part ----------------------------------------------------------------------- */

struct subject {
    uint32_t sorts;
    const char *shown;
    char path[PATH_BYTES];
    char owner[PATH_BYTES]; /* For a controller, its array; otherwise the same as `path`. */
    char vm[PATH_BYTES];    /* The selected VM, if the subject is a DESTINATION. */
};

static void put_path(char out[PATH_BYTES], const struct history *history, uint32_t origin)
{
    const char *path = recording_origin(history->recording, origin);
    snprintf(out, PATH_BYTES, "%.*s", (int)strcspn(path, "<>"), path);
}

static bool is_migrating(const struct history *history, uint32_t vm, sim_time at)
{
    const uint32_t move = history_move_of(history, vm, at);
    return move != SIM_NONE && history->moves[move].ordered <= at &&
           at < history->moves[move].until;
}

static bool is_destination(const struct history *history, const struct selection *selection,
                           uint32_t node)
{
    const struct history_vm *vm = selection->vm != SIM_NONE ? &history->vms[selection->vm] : NULL;
    const uint32_t stay = vm != NULL ? history_stay_at(vm, selection->at) : SIM_NONE;
    if (stay == SIM_NONE || vm->is_system || vm->is_nested || vm->stays[stay].machine == node) {
        return false;
    }
    return !is_migrating(history, selection->vm, selection->at) &&
           (vm->group == NULL || cluster_are_peers(history, vm->stays[stay].machine, node));
}

/* Returns a displayed VM, link or machine as the target of an order: its kinds, its label, and the
 * scenario names of itself and its owner. */
static struct subject subject_of(const struct history *history, const struct selection *selection,
                                 struct display_part part)
{
    struct subject subject = {.sorts = VM};
    uint32_t origin = SIM_NONE;
    uint32_t array = SIM_NONE;
    if (part.kind == PART_VM) {
        origin = history->vms[part.number].origin;
    } else if (part.kind == PART_LINK) {
        origin = history->links[part.number].origin;
        subject.sorts = history->links[part.number].machine != SIM_NONE ? LINK : LINE;
    } else {
        const struct history_machine *machine = &history->machines[part.number];
        origin = machine->origin;
        array = machine->array;
        subject.sorts = array != SIM_NONE ? ARRAY : CLIENT;
        if (!machine->is_client) {
            subject.sorts = machine->member != NULL ? HOST | MEMBER : HOST;
        }
        if (!machine->is_client && is_destination(history, selection, part.number)) {
            subject.sorts |= DESTINATION;
            put_path(subject.vm, history, history->vms[selection->vm].origin);
        }
    }
    subject.shown = history_label(history, origin);
    put_path(subject.path, history, origin);
    put_path(subject.owner, history, array != SIM_NONE ? array : origin);
    return subject;
}

/* Lists the menu's rows and returns their number. A row is an index into `offers`, or OFFERS
 * plus the index of an active fault that can be ended. */
static uint32_t list_rows(const struct history *history, const struct subject *subject, sim_time at,
                          uint32_t rows[ROWS_MAX])
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < OFFERS && count < ROWS_MAX; i++) {
        if ((offers[i].sorts & subject->sorts) != 0) {
            rows[count++] = i;
        }
    }
    uint32_t last_action = SIM_NONE;
    for (uint32_t i = 0; i < history->fault_count && count < ROWS_MAX; i++) {
        const struct history_fault *fault = &history->faults[i];
        if (fault->from <= at && at < fault->until && fault->action != SIM_NONE &&
            fault->action != last_action &&
            fault_target_text_names(fault->where, subject->owner, strlen(subject->owner))) {
            rows[count++] = (uint32_t)OFFERS + i;
            last_action = fault->action;
        }
    }
    return count;
}

static void add_row_words(struct report_text *text, const struct history *history, uint32_t row)
{
    if (row < OFFERS) {
        report_add(text, "%s", offers[row].words);
    } else {
        const struct history_fault *fault = &history->faults[row - OFFERS];
        report_add(text, "End: %s", fault->words);
    }
}

/* Fills in an item's template and stores it as the pending order. Returns WISH_ORDER. */
static enum control_wish order(struct selection *selection, const char *item,
                               const struct subject *subject)
{
    struct report_text json = {0};
    for (const char *at = item; *at != '\0'; at++) {
        if (*at == '@' || *at == '&') {
            report_add(&json, "%s", *at == '@' ? subject->path : subject->owner);
        } else if (*at == '#') {
            report_add(&json, "%s", subject->vm);
        } else {
            report_add(&json, "%c", *at == '\'' ? '"' : *at);
        }
    }
    snprintf(selection->orders.item, sizeof selection->orders.item, "{%.*s}",
             (int)sizeof selection->orders.item - 3, json.bytes);
    return WISH_ORDER;
}

/* Prepares the order for a row of the open menu, and returns the request for the window. Rows from
 * OFFERS on stop a fault. */
static enum control_wish choose(struct selection *selection, const struct history *history,
                                uint32_t row)
{
    struct subject subject = subject_of(history, selection, selection->orders.menu);
    if (row < OFFERS) {
        return order(selection, offers[row].item, &subject);
    }
    put_path(subject.path, history, history->actions[history->faults[row - OFFERS].action].origin);
    return order(selection, "'stop':'@'", &subject);
}

/* ---- inputs ----------------------------------------------------------------------------------- */

/* Returns the zone of the node under a dragged VM, or NULL if there is none or the VM is already
 * on that node. */
static const struct display_zone *target_of(const struct selection *selection,
                                            const struct history *history,
                                            const struct display *display)
{
    const struct history_vm *vm = &history->vms[selection->orders.held.number];
    const struct display_zone *zone = display_zone_at(display, selection->mouse, 1U << ZONE_NODE);
    uint32_t stay = history_stay_at(vm, selection->at);
    bool is_home = zone != NULL && stay != SIM_NONE && vm->stays[stay].machine == zone->value;
    return is_home ? NULL : zone;
}

/* Prepares an order to live-migrate the dragged VM to the node that it is dropped on. Returns
 * WISH_NOTHING if there is no valid target, or if the VM is migrating already. */
static enum control_wish drop(struct selection *selection, const struct history *history,
                              const struct display *display)
{
    const struct display_zone *target = target_of(selection, history, display);
    if (target == NULL) {
        return WISH_NOTHING;
    }
    struct subject subject = subject_of(history, selection, selection->orders.held);
    if (is_migrating(history, selection->orders.held.number, selection->at)) {
        snprintf(selection->orders.said, sizeof selection->orders.said, "%s is already migrating",
                 subject.shown);
        return WISH_NOTHING;
    }
    put_path(subject.owner, history, history->machines[target->value].origin);
    return order(selection, "'live-migrate':{'vm':'@','to':'&'}", &subject);
}

/* Handles a button press, and returns whether it was consumed. A press closes an open menu, and
 * gives an order if it hits a row. Without a menu, a press on a VM picks the VM up. */
static bool press(struct selection *selection, const struct history *history,
                  const struct display *display, enum control_wish *wish)
{
    struct selection_orders *orders = &selection->orders;
    if (orders->menu.kind == PART_NONE) {
        struct display_part part = display_part_at(display, selection->mouse);
        orders->held = part.kind == PART_VM ? part : (struct display_part){0};
        return orders->held.kind == PART_VM;
    }
    const struct display_zone *row = display_zone_at(display, selection->mouse, 1U << ZONE_ORDER);
    if (row != NULL) {
        *wish = choose(selection, history, (uint32_t)row->value);
    }
    orders->menu.kind = PART_NONE;
    return true;
}

/* Drops or selects the held VM. A VM is selected only on release, because selecting may
 * rearrange the window. */
static void release(struct selection *selection, const struct history *history,
                    const struct display *display, enum control_wish *wish)
{
    struct selection_orders *orders = &selection->orders;
    if (orders->drags) {
        *wish = drop(selection, history, display);
    }
    if (!orders->drags || *wish == WISH_ORDER) {
        control_select_vm(selection, orders->held.number);
    }
    orders->held.kind = PART_NONE;
    orders->drags = false;
}

static bool is_same_part(struct display_part a, struct display_part b)
{
    return a.kind == b.kind && a.number == b.number;
}

/* Returns whether `a` comes before `b`: machines, then links, then VMs. */
static bool is_before(struct display_part a, struct display_part b)
{
    return a.kind != b.kind ? a.kind < b.kind : a.number < b.number;
}

/* Opens the menu of the next part that is drawn, or of the one before. The last one stays open. */
static void step_part(struct selection *selection, const struct display *display, bool forward)
{
    const struct display_zone *next = NULL;
    for (const struct display_zone *zone = display->zones;
         zone < display->zones + display->zone_count; zone++) {
        if (zone->part.kind != PART_NONE && !is_same_part(zone->part, selection->orders.menu) &&
            is_before(selection->orders.menu, zone->part) == forward &&
            (next == NULL || is_before(zone->part, next->part) == forward)) {
            next = zone;
        }
    }
    if (next != NULL) {
        selection->orders = (struct selection_orders){
            .menu = next->part, .menu_at = {next->seen.x, next->seen.y + next->seen.height}};
        selection->mouse = (struct point){-1, -1};
        selection->playing = false;
    }
}

/* Points at the next row of the open menu, or at the one before. */
static void step_row(struct selection *selection, const struct display *display, bool forward)
{
    const struct display_zone *now = display_zone_at(display, selection->mouse, 1U << ZONE_ORDER);
    const struct display_zone *next = NULL;
    for (const struct display_zone *zone = display->zones;
         zone < display->zones + display->zone_count; zone++) {
        if (zone->kind == ZONE_ORDER && (now == NULL || (forward ? zone > now : zone < now)) &&
            (next == NULL || !forward)) {
            next = zone;
        }
    }
    if (next != NULL) {
        selection->mouse = (struct point){next->seen.x, next->seen.y};
    }
}

/* Takes a key while a menu is open, and returns whether it means something there. */
static bool take_menu_key(struct selection *selection, const struct history *history,
                          const struct display *display, enum control_key key,
                          enum control_wish *wish)
{
    if (key == KEY_LEFT || key == KEY_RIGHT) {
        step_part(selection, display, key == KEY_RIGHT);
    } else if (key == KEY_UP || key == KEY_DOWN) {
        step_row(selection, display, key == KEY_DOWN);
    } else {
        return key == KEY_ENTER && press(selection, history, display, wish);
    }
    return true;
}

bool view_orders_take(struct selection *selection, const struct history *history,
                      const struct display *display, const struct control_input *input,
                      enum control_wish *wish)
{
    struct selection_orders *orders = &selection->orders;
    bool is_held = orders->held.kind == PART_VM;
    bool is_open = orders->menu.kind != PART_NONE;

    switch (input->kind) {
    case CONTROL_MENU:
        selection->mouse = input->at;
        *orders = (struct selection_orders){.menu = display_part_at(display, input->at),
                                            .menu_at = input->at};
        selection->playing = selection->playing && orders->menu.kind == PART_NONE;
        return true;
    case CONTROL_PRESS:
        selection->mouse = input->at;
        orders->said[0] = '\0';
        return press(selection, history, display, wish);
    case CONTROL_DRAG:
        selection->mouse = input->at;
        orders->drags |=
            is_held &&
            abs(input->at.x - input->pressed.x) + abs(input->at.y - input->pressed.y) > DRAG_PIXELS;
        selection->playing = selection->playing && !orders->drags;
        return is_held;
    case CONTROL_RELEASE:
        selection->mouse = input->at;
        if (is_held) {
            release(selection, history, display, wish);
        }
        return is_held;
    case CONTROL_TEXT:
        if (selection->filter_typed || strcasecmp(input->text, "e") != 0) {
            return false;
        }
        step_part(selection, display, true);
        return true;
    case CONTROL_KEY:
        if (is_open && take_menu_key(selection, history, display, input->key, wish)) {
            return true;
        }
        *orders = (struct selection_orders){0};
        return input->key == KEY_ESCAPE && (is_open || is_held);
    default:
        return false;
    }
}

/* ---- drawing ---------------------------------------------------------------------------------- */

static struct box moved_into(struct box box, struct box whole)
{
    box.width = min_i32(box.width, whole.width);
    if (box.x + box.width >= whole.width) {
        box.x = whole.width - box.width;
    }
    if (box.y + box.height >= whole.height) {
        box.y = whole.height - box.height;
    }
    box.y = max_i32(box.y, 0);
    return box;
}

static void draw_sheet(struct display *display, const struct view *view, struct box box)
{
    display_fill(display, box, parts_em(view, 3), INK_RAISED);
    display_outline(display, box, parts_em(view, 3), parts_em(view, 1), INK_ACCENT);
}

/* Draws one clickable entry of the menu of orders, highlighted if the mouse is over it. */
static void draw_row(struct display *display, const struct view *view, struct box box, uint32_t row)
{
    struct report_text words = {0};
    bool is_pointed = parts_holds(box, view->selection->mouse);
    struct text_style style =
        parts_style(view, PARTS_PLAIN, is_pointed ? INK_TEXT_ON_ACCENT : INK_TEXT);
    if (is_pointed) {
        display_fill(display, box, parts_em(view, 2), INK_ACCENT);
    }
    add_row_words(&words, view->history, row);
    parts_write(display, parts_inset(box, parts_em(view, 6), 0), &style, words.bytes);
    display_zone(display, &(struct display_zone){.kind = ZONE_ORDER, .box = box, .value = row},
                 NULL);
}

static void draw_menu(struct display *display, const struct view *view)
{
    const struct selection *selection = view->selection;
    const struct subject subject = subject_of(view->history, selection, selection->orders.menu);
    uint32_t rows[ROWS_MAX];
    uint32_t count = list_rows(view->history, &subject, selection->at, rows);

    char moment[REPORT_FIGURE_BYTES];
    struct report_text title = {0};
    report_add(&title, "%.*s at %s", (int)strcspn(subject.shown, "<>"), subject.shown,
               report_moment(selection->at, moment));

    int32_t widest = parts_width(view, PARTS_BOLD, title.bytes);
    for (uint32_t i = 0; i < count; i++) {
        struct report_text words = {0};
        add_row_words(&words, view->history, rows[i]);
        int32_t width = parts_width(view, PARTS_PLAIN, words.bytes);
        widest = max_i32(widest, width);
    }

    int32_t line = parts_em(view, 18);
    int32_t edge = parts_em(view, 3);
    int32_t pad = parts_em(view, 6);
    struct box sheet = {selection->orders.menu_at.x, selection->orders.menu_at.y,
                        widest + (2 * (edge + pad)), (line * (int32_t)(count + 1)) + (2 * edge)};
    sheet = moved_into(sheet, display->whole);
    draw_sheet(display, view, sheet);

    struct box rest = parts_inset(sheet, edge, edge);
    struct text_style bold = parts_style(view, PARTS_BOLD, INK_ACCENT);
    parts_write(display, parts_inset(parts_cut_top(&rest, line), pad, 0), &bold, title.bytes);
    for (uint32_t i = 0; i < count; i++) {
        draw_row(display, view, parts_cut_top(&rest, line), rows[i]);
    }
}

/* Draws one line of text in a small box whose top edge is centered on `at`. */
static void draw_tag(struct display *display, const struct view *view, struct point at,
                     const char *words)
{
    struct text_style style = parts_aligned(view, PARTS_BOLD, INK_TEXT, DISPLAY_MIDDLE);
    int32_t width = parts_width(view, PARTS_BOLD, words) + parts_em(view, 16);
    int32_t left = at.x > width / 2 ? at.x - (width / 2) : 0;
    struct box box =
        moved_into((struct box){left, at.y, width, parts_em(view, 20)}, display->whole);
    draw_sheet(display, view, box);
    parts_write(display, box, &style, words);
}

/* Draws the dragged VM's name at the mouse, and outlines the node that it would migrate to. */
static void draw_dragged(struct display *display, const struct view *view)
{
    const struct selection *selection = view->selection;
    const struct display_zone *target = target_of(selection, view->history, display);
    struct report_text words = {0};
    report_add(&words, "%s", view->history->vms[selection->orders.held.number].name);
    if (target != NULL) {
        report_add(&words, " to %s", view->history->machines[target->value].name);
        display_outline(display, target->box, parts_em(view, 4), parts_em(view, 2), INK_ACCENT);
    }
    draw_tag(display, view, selection->mouse, words.bytes);
}

bool view_orders_draw(struct display *display, const struct view *view)
{
    const struct selection_orders *orders = &view->selection->orders;
    if (orders->said[0] != '\0') {
        struct point at = {display->whole.width / 2, parts_em(view, 43)}; /* in the row of tabs */
        draw_tag(display, view, at, orders->said);
    }
    if (orders->drags) {
        draw_dragged(display, view);
    } else if (orders->menu.kind != PART_NONE) {
        draw_menu(display, view);
    }
    return orders->drags || orders->menu.kind != PART_NONE;
}

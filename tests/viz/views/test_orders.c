/* Tests orders given with the mouse, without a real display. The loader must accept every order
 * that the menus offer. */
#include "language/scenario_load.h"
#include "tests/viz/views/seen.h"
#include "tools/session/branches.h"
#include "viz/views/control.h"

#include <criterion/criterion.h>
#include <string.h>

static const char world[] =
    "networks: {lan: 1Gbit/s, storage: 1Gbit/s, far: 1Gbit/s}\n"
    "lines: {wan: {between: [lan, far], rate: 10Mbit/s}}\n"
    "sans: {array: {portals: [storage], controllers: 2, disks: [9GiB], luns: {witness: 64MiB}}}\n"
    "nodes:\n"
    "  node1: {memory: 256MiB, nics: [lan, storage], label: 'Host \"one\"'}\n"
    "  node2..node3: {memory: 256MiB, nics: [lan, storage]}\n"
    "clients: {desk: {nics: [far]}}\n"
    "clusters: {office: {nodes: [node1, node2], witness: array/witness}}\n"
    "vms: {web: {cluster: office, node: node1, memory: 2MiB, nics: [lan], label: Shop}}\n"
    "timeline: [{at: 4s, fault: {link: node2/storage, down: true}, as: cable}]\n"
    "end: {at: 6s}\n";

static void open_at_5s(struct seen *seen)
{
    seen_open(seen, world);
    control_go(&seen->selection, seen->history, 5 * SIM_S);
    seen_draw(seen, 1400, 900, 12);
}

/* Passes an input event to the controls and redraws. Returns the action that the controls
 * request. */
static enum control_wish take(struct seen *seen, struct control_input input)
{
    enum control_wish wish = control_take(&seen->selection, seen->history, &seen->display, &input);
    seen_draw(seen, 1400, 900, 12);
    return wish;
}

static struct point middle_of(struct box box)
{
    return (struct point){box.x + (box.width / 2), box.y + (box.height / 2)};
}

/* Returns a point at which the part is topmost, or (-1, -1) if the part is not drawn. */
static struct point point_on(const struct display *display, struct display_part part)
{
    for (uint32_t i = 0; i < display->zone_count; i++) {
        struct point at = {display->zones[i].seen.x + 3, display->zones[i].seen.y + 3};
        struct display_part found = display_part_at(display, at);
        if (found.kind == part.kind && found.number == part.number) {
            return at;
        }
    }
    return (struct point){-1, -1};
}

/* Opens the context menu at `at` and clicks row number `row`. Returns whether that gave an
 * order, which is false past the last row. */
static bool click_row(struct seen *seen, struct point at, uint32_t row)
{
    cr_assert(take(seen, (struct control_input){.kind = CONTROL_MENU, .at = at}) == WISH_NOTHING);
    struct point click = {-1, -1};
    for (uint32_t i = 0, rows = 0; i < seen->display.zone_count; i++) {
        if (seen->display.zones[i].kind == ZONE_ORDER && rows++ == row) {
            click = middle_of(seen->display.zones[i].box);
        }
    }
    enum control_wish wish = take(seen, (struct control_input){.kind = CONTROL_PRESS, .at = click});
    cr_assert(seen->selection.orders.menu.kind == PART_NONE);
    return wish == WISH_ORDER;
}

Test(orders, every_row_of_every_menu_is_an_item_that_loads)
{
    struct seen seen;
    open_at_5s(&seen);
    struct report_text said = {0};
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario =
        scenario_load_text("world", world, strlen(world), NULL, diagnostics);
    struct branches *branches = branches_new(scenario, &said);

    json_t *all = json_object();
    for (uint32_t i = 0; i < 3 * seen.history->link_count; i++) {
        struct point at = point_on(&seen.display, (struct display_part){1 + (i % 3), i / 3});
        for (uint32_t row = 0; at.x >= 0 && click_row(&seen, at, row); row++) {
            const char *text = seen.selection.orders.item;
            json_t *item = json_loads(text, 0, NULL);
            said = (struct report_text){0};
            cr_expect(branches_order(branches, seen.selection.at, item, false, &said) &&
                          branches_undo(branches, &said),
                      "%s: %s", text, said.bytes);
            json_object_set_new(all, text, item);
        }
    }

    static const char *const wanted[] = {
        "{\"fault\":{\"machine\":\"node1\",\"crash\":true}}",
        "{\"fault\":{\"machine\":\"desk\",\"freeze\":true}}",
        "{\"fault\":{\"machine\":\"web\",\"crash\":true}}",
        "{\"fault\":{\"link\":\"node3/lan\",\"down\":true}}",
        "{\"fault\":{\"line\":\"wan\",\"down\":true}}",
        "{\"fault\":{\"machine\":\"array\",\"fail-over\":true}}",
        "{\"fault\":{\"machine\":\"array/controller2\",\"crash\":true}}",
        "{\"stop\":\"cable\"}",
    };
    for (size_t i = 0; i < sizeof wanted / sizeof *wanted; i++) {
        cr_expect(json_object_get(all, wanted[i]) != NULL, "no menu offers %s", wanted[i]);
    }

    json_decref(all);
    branches_free(branches);
    scenario_free(scenario);
    diagnostics_free(diagnostics);
    seen_close(&seen);
}

static enum control_wish drag(struct seen *seen, struct point from, struct point to)
{
    (void)take(seen, (struct control_input){.kind = CONTROL_PRESS, .at = from, .pressed = from});
    (void)take(seen, (struct control_input){.kind = CONTROL_DRAG, .at = to, .pressed = from});
    return take(seen, (struct control_input){.kind = CONTROL_RELEASE, .at = to, .pressed = from});
}

Test(orders, a_vm_migrates_only_when_it_is_dropped_on_another_node)
{
    struct seen seen;
    open_at_5s(&seen);
    struct point vm = point_on(&seen.display, (struct display_part){PART_VM, 0});
    struct point other = point_on(&seen.display, (struct display_part){PART_MACHINE, 1});
    seen.selection.playing = true;
    cr_expect(drag(&seen, vm, (struct point){vm.x + 1, vm.y}) == WISH_NOTHING);
    cr_expect(seen.selection.playing && (seen.selection.follows & FOLLOW_VM) == 0,
              "a click selects");
    cr_expect(drag(&seen, vm, (struct point){vm.x + 9, vm.y}) == WISH_NOTHING);
    cr_expect(drag(&seen, vm, (struct point){1, 1}) == WISH_NOTHING);
    cr_expect(drag(&seen, vm, other) == WISH_ORDER && !seen.selection.playing);
    cr_expect_str_eq(seen.selection.orders.item,
                     "{\"live-migrate\":{\"vm\":\"web\",\"to\":\"node2\"}}");
    seen_close(&seen);
}

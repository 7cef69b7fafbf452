/* tests/viz/views/test_projector.c - each view of large and small worlds can be read on a projector. */
#include "base/report_text.h"
#include "tests/viz/views/seen.h"
#include "viz/history/history_sites.h"
#include "viz/panels/view_scene.h"
#include "viz/views/control.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static const char company[] =
    "networks:\n"
    "  lan: {rate: 25Gbit/s, team: {nics: 2, balance: ports}}\n"
    "  iscsi-a: 10Gbit/s\n"
    "  iscsi-b: 10Gbit/s\n"
    "  wan: 10Mbit/s\n"
    "  branch-lan: 1Gbit/s\n"
    "sans: {array: {portals: [iscsi-a, iscsi-b], controllers: 2, disks: [1TiB],\n"
    "               luns: {csv1: 100GiB, csv2: 100GiB}}}\n"
    "nodes:\n"
    "  hv1..hv5: {memory: 2GiB, nics: [lan, iscsi-a, iscsi-b, wan]}\n"
    "  dr1: {memory: 1GiB, nics: [branch-lan, wan], disks: [100GiB]}\n"
    "clients: {desk: {nics: [lan]}}\n"
    "clusters: {prod: {nodes: hv*, networks: {wan: none},\n"
    "                  volumes: {Volume1: array/csv1, Volume2: array/csv2}}}\n"
    "vms:\n"
    "  sql1..sql4:\n"
    "    {cluster: prod, memory: 16MiB, nics: [lan], disks: [{size: 1GiB, place: prod/Volume1}],\n"
    "     guest: {io: [{size: 64KiB, rate: 2/s, writes: 100%, span: 4MiB}]},\n"
    "     replica: {to: dr1, over: wan, every: 30s, nics: {lan: branch-lan}}}\n"
    "  files: {label: Büro <Files> 01, cluster: prod, memory: 1MiB}\n"
    "  test1..test3: {cluster: prod, memory: 1MiB, running: false}\n"
    "  app1..app25: {cluster: prod, memory: 1MiB, failover: {boot-time: 5s}}\n"
    "  web1..web30: {cluster: prod, memory: 1MiB, failover: {boot-time: 2s}}\n"
    "timeline:\n"
    "  - {at: 0s, ping: {from: desk, to: sql1, every: 1s}}\n"
    "  - {at: 5s, drain: hv1}\n"
    "  - {at: 10s, fault: {switch: iscsi-a, crash: true, for: 5s}}\n"
    "  - {at: 20s, fault: {machine: hv2, crash: true}}\n"
    "end: {at: 40s}\n";

static const char thousand[] = "networks: {lan: 1Gbit/s, cluster: 1Gbit/s}\n"
                               "nodes: {node1..node16: {memory: 1GiB, nics: [lan, cluster]}}\n"
                               "clients: {desk: {nics: [lan]}}\n"
                               "clusters: {office: {nodes: node*}}\n"
                               "vms: {vm1..vm1000: {cluster: office, memory: 1MiB}}\n"
                               "timeline: [{at: 2s, fault: {machine: node2, crash: true}}]\n"
                               "end: {at: 10s}\n";

static const char two_sites[] =
    "sites: {head: [hv1, hv2, desk], branch: [hv3, dr1]}\n"
    "networks: {lan: {rate: 1Gbit/s, switches: 2, team: 2}, branch-lan: 1Gbit/s}\n"
    "lines: {wan: {between: [lan, branch-lan], rate: 100Mbit/s, delay: 2ms}}\n"
    "nodes:\n"
    "  hv1..hv2: {memory: 1GiB, nics: [lan]}\n"
    "  hv3: {memory: 1GiB, nics: [branch-lan]}\n"
    "  dr1: {memory: 1GiB, nics: [branch-lan]}\n"
    "clients: {desk: {nics: [lan]}}\n"
    "clusters: {prod: {nodes: hv*}}\n"
    "vms: {web1..web6: {cluster: prod, memory: 1MiB}}\n"
    "timeline:\n"
    "  - {at: 2s, fault: {switch: lan/2, crash: true, for: 2s}}\n"
    "  - {at: 5s, fault: {line: wan, down: true}}\n"
    "end: {at: 30s}\n";

/* A stretched cluster in which two networks of one site have WAN lines, and all networks of the
 * second site extend from the first. */
static const char stretched[] =
    "sites: {east: [e1, e2], west: [w1, w2], gatehouse: [share]}\n"
    "networks: {lan: 1Gbit/s, east-san: 1Gbit/s, far-san: 1Gbit/s, gate: 1Gbit/s}\n"
    "lines: {copper: {between: [lan, gate], rate: 10Mbit/s}, fibre: {between: [east-san, far-san], "
    "rate: 1Gbit/s}}\n"
    "nodes: {e1..e2: {memory: 1GiB, nics: [lan, east-san]}, w1..w2: {memory: 1GiB, nics: [lan, "
    "east-san]}}\n"
    "clients: {share: {nics: [gate, far-san]}}\n"
    "clusters: {prod: {nodes: [e*, w*], witness: share}}\n"
    "vms: {web1..web6: {cluster: prod, memory: 1MiB}}\n"
    "end: {at: 3s}\n";

/* A world with three sites, one of which has two arrays and clients in addition to its nodes. */
static const char town[] =
    "sites: {fire: [dr1, dr2], hall: [new*, old*, fast, archive, desk, backup], azure: [cloud]}\n"
    "networks: {lan: {rate: 10Gbit/s, switches: 2, team: 2}, iscsi-a: 10Gbit/s, iscsi-b: "
    "10Gbit/s,\n"
    "           fire-lan: 10Gbit/s, internet: 1Gbit/s}\n"
    "lines: {fibre: {between: [fire-lan, lan], rate: 1Gbit/s},\n"
    "        isp: {between: [lan, internet], rate: 500Mbit/s}}\n"
    "sans:\n"
    "  fast: {portals: [iscsi-a, iscsi-b], controllers: 2, disks: [1GiB], luns: {a: 64MiB}}\n"
    "  archive: {portals: [iscsi-a, iscsi-b], controllers: 2, disks: [1GiB], luns: {b: 64MiB}}\n"
    "nodes:\n"
    "  dr1..dr2: {memory: 1GiB, nics: [fire-lan]}\n"
    "  new1..new4: {memory: 1GiB, nics: [lan, iscsi-a, iscsi-b]}\n"
    "  old1..old4: {memory: 1GiB, nics: [lan, iscsi-a, iscsi-b]}\n"
    "clients: {desk: {nics: [lan]}, backup: {nics: [lan]},\n"
    "          cloud: {label: Cloud witness, nics: [internet]}}\n"
    "clusters: {prod: {nodes: [new*, old*], witness: cloud}}\n"
    "vms: {app1..app150: {cluster: prod, memory: 1MiB}}\n"
    "timeline: [{at: 2s, fault: {machine: old3, crash: true}}]\n"
    "end: {at: 4s}\n";

static const char long_names[] =
    "networks: {lan: 1Gbit/s}\n"
    "nodes: {hv-prod-node1..hv-prod-node16: {memory: 1GiB, nics: [lan]}}\n"
    "clients: {monitoring: {nics: [lan]}}\n"
    "clusters: {production: {nodes: hv*}}\n"
    "vms: {vm1..vm40: {cluster: production, memory: 1MiB}}\n"
    "end: {at: 1s}\n";

/* A world with long names that differ only in their last characters. */
static const char hospital[] =
    "networks: {lan: 1Gbit/s, san: 1Gbit/s, far: 1Gbit/s}\n"
    "lines: {fibre: {between: [lan, far], rate: 1Gbit/s}}\n"
    "sans: {primary-array: {portals: [san], disks: [1GiB], luns: {data: 512MiB}}}\n"
    "nodes:\n"
    "  clinical-hyperv-01..clinical-hyperv-12: {memory: 1GiB, nics: [lan, san]}\n"
    "  recovery-hyperv-01: {memory: 1GiB, nics: [far], disks: [1GiB]}\n"
    "clusters: {clinical: {nodes: clinical-*, volumes: {Patient-Records-1: primary-array/data}}}\n"
    "vms:\n"
    "  patient-records-app1..patient-records-app3:\n"
    "    {cluster: clinical, node: clinical-hyperv-01, memory: 2MiB,\n"
    "     disks: [{size: 4MiB, place: clinical/Patient-Records-1}],\n"
    "     replica: {to: recovery-hyperv-01, first-copy: done}}\n"
    "end: {at: 2s}\n";

static const struct {
    int32_t width, height, text;
} screens[] = {{1280, 720, 12}, {1920, 1080, 15}};

static bool is_text(const struct display *display, const struct display_item *item,
                    const char *words)
{
    return item->kind == DISPLAY_TEXT && item->count == strlen(words) &&
           memcmp(display->text + item->first, words, item->count) == 0;
}

static bool has_text_in(const struct display *display, struct box box, const char *words)
{
    for (const struct display_item *item = display->items;
         item < display->items + display->item_count; item++) {
        if (is_text(display, item, words) &&
            parts_holds(box, (struct point){item->box.x, item->box.y})) {
            return true;
        }
    }
    return false;
}

/* Returns how many VMs a label inside a node stands for. Examples of labels are "web17", "web
 * ×12 down", "63 running" and "1 of 9 down". */
static uint32_t vms_in(const struct history *history, const char *label)
{
    const char *times = strstr(label, "×");
    char *end;
    uint32_t count = (uint32_t)strtoul(times != NULL ? times + strlen("×") : label, &end, 10);
    cr_expect(times != NULL || count == 0 || *end != '\0', "bare digits: %s", label);
    cr_expect_null(strstr(label, "…"), "cut: %s", label);
    for (uint32_t i = 0; i < history->vm_count; i++) {
        if (strcmp(history->vms[i].name, label) == 0) {
            return 1;
        }
    }
    if (count > 0 && (*end == '/' || strncmp(end, " of ", 4) == 0)) {
        return (uint32_t)strtoul(end + strcspn(end, "123456789"), NULL, 10);
    }
    return times != NULL || (*end == ' ' && end[1] >= 'a' && end[1] <= 'z') ? count : 0;
}

/* Checks that each node is drawn with its name, and that each VM is named or counted. */
static void check_nodes(const struct seen *seen, const char *where)
{
    const struct display *display = &seen->display;
    uint32_t nodes = 0, vms = 0, wanted = 0;
    for (const struct display_zone *zone = display->zones;
         zone < display->zones + display->zone_count; zone++) {
        if (zone->kind != ZONE_NODE) {
            continue;
        }
        nodes++;
        cr_expect(has_text_in(display, zone->box, seen->history->machines[zone->value].name), "%s",
                  where);
        for (const struct display_item *item = display->items;
             item < display->items + display->item_count; item++) {
            char label[256];
            if (item->kind == DISPLAY_TEXT && item->face == DISPLAY_BOLD &&
                parts_holds(zone->box, (struct point){item->box.x, item->box.y})) {
                (void)snprintf(label, sizeof label, "%.*s", (int)item->count,
                               display->text + item->first);
                vms += vms_in(seen->history, label);
            }
        }
    }
    for (uint32_t i = 0; i < seen->history->machine_count; i++) {
        wanted += !seen->history->machines[i].is_client;
    }
    cr_expect_eq(nodes, wanted, "%s", where);
    cr_expect_geq(vms, seen->history->vm_count, "%s: %u VMs", where, vms);
}

/* Checks that each client and controller is drawn with its full or short name. */
static void check_others(const struct seen *seen, const char *where)
{
    const struct display *display = &seen->display;
    for (const struct display_zone *zone = display->zones;
         zone < display->zones + display->zone_count; zone++) {
        if (zone->part.kind != PART_MACHINE || zone->kind == ZONE_NODE) {
            continue;
        }
        const struct history_machine *machine = &seen->history->machines[zone->part.number];
        struct report_text brief = {0};
        scene_add_short_name(&brief, machine);
        cr_expect(has_text_in(display, zone->box, machine->name) ||
                      has_text_in(display, zone->box, brief.bytes),
                  "%s: %s", where, machine->name);
    }
}

/* Checks that the name of every cluster member is shown. */
static void check_rows(const struct seen *seen, const char *where)
{
    for (uint32_t i = 0; i < seen->history->machine_count; i++) {
        const struct history_machine *host = &seen->history->machines[i];
        cr_expect(host->member == NULL ||
                      has_text_in(&seen->display, seen->display.whole, host->name),
                  "%s: %s", where, host->name);
    }
}

/* Draws every view at time `at` on each screen size, and checks that the view is legible and
 * names all machines. */
static void check_views(struct seen *seen, sim_time at)
{
    char where[128], why[512];
    for (enum view_kind kind = 0; kind < VIEW_KINDS; kind++) {
        for (size_t i = 0; i < sizeof screens / sizeof *screens; i++) {
            seen->selection = control_begin(seen->history);
            cr_assert(control_choose(&seen->selection, seen->history,
                                     &(struct control_names){.view = view_rows[kind]->name}, why,
                                     sizeof why));
            control_go(&seen->selection, seen->history, at);
            seen_draw(seen, screens[i].width, screens[i].height, screens[i].text);
            (void)snprintf(where, sizeof where, "%s at %lld ms, %d wide", view_rows[kind]->name,
                           (long long)(at / SIM_MS), screens[i].width);
            cr_expect_not(seen_illegible(&seen->display, why, sizeof why), "%s: %s", where, why);
            if (kind == VIEW_PATCH) { /* This view shows rows of hosts instead of the world. */
                check_rows(seen, where);
            } else {
                check_nodes(seen, where);
                check_others(seen, where);
            }
        }
    }
}

Test(projector, a_company_and_small_worlds)
{
    static const char *const scenarios[] = {company, two_sites, "small-migration", "drain", "san"};
    for (size_t i = 0; i < sizeof scenarios / sizeof *scenarios; i++) {
        struct seen seen;
        seen_open(&seen, scenarios[i]);
        for (sim_time part = 1; part < 8; part++) {
            check_views(&seen, seen.history->end * part / 8 + 20 * SIM_MS);
        }
        seen_close(&seen);
    }
}

Test(projector, sixteen_nodes_and_a_thousand_vms)
{
    struct seen seen;
    char why[256];
    seen_open(&seen, thousand);
    check_views(&seen, 4 * SIM_S);
    check_views(&seen, 10 * SIM_S);
    cr_assert(control_choose(&seen.selection, seen.history,
                             &(struct control_names){.node = "node7"}, why, sizeof why));
    seen_draw(&seen, 1280, 720, 12);
    for (uint32_t i = 0; i < seen.history->vm_count; i++) {
        const struct history_vm *vm = &seen.history->vms[i];
        bool is_there = vm->stays[history_stay_at(vm, 10 * SIM_S)].machine == seen.selection.node;
        cr_expect_eq(has_text_in(&seen.display, seen.display.whole, vm->name), is_there, "%s",
                     vm->name);
    }
    seen_close(&seen);
}

Test(projector, no_name_is_cut_in_the_window_or_on_the_page)
{
    static const char *const scenarios[] = {town, long_names, thousand};
    for (size_t i = 0; i < sizeof scenarios / sizeof *scenarios; i++) {
        struct seen seen;
        seen_open(&seen, scenarios[i]);
        check_views(&seen, seen.history->end);
        seen.view.text = 13;
        view_world(&seen.display, &seen.view,
                   view_begin(&seen.display, 880, view_world_height(&seen.view, 880, false)));
        check_nodes(&seen, "the page");
        check_others(&seen, "the page");
        cr_expect_not(seen_says(&seen.display, "…"), "world %zu", i);
        seen_close(&seen);
    }
}

/* Returns whether the text is a common prefix of both names followed by an ellipsis. */
static bool hides_difference(const char *text, size_t length, const char *one, const char *other)
{
    const size_t dots = strlen("…");
    return length > dots && memcmp(text + length - dots, "…", dots) == 0 &&
           strncmp(text, one, length - dots) == 0 && strncmp(text, other, length - dots) == 0;
}

Test(projector, names_that_are_cut_still_differ)
{
    struct seen seen;
    char why[256];
    seen_open(&seen, hospital);
    for (enum view_kind kind = 0; kind < VIEW_KINDS; kind++) {
        seen.selection = control_begin(seen.history);
        cr_assert(control_choose(&seen.selection, seen.history,
                                 &(struct control_names){.view = view_rows[kind]->name}, why,
                                 sizeof why));
        control_go(&seen.selection, seen.history, seen.history->end);
        seen_draw(&seen, 1280, 720, 12);
        for (uint32_t i = 0; i < seen.display.item_count; i++) {
            const struct display_item *item = &seen.display.items[i];
            const char *text = item->kind == DISPLAY_TEXT ? seen.display.text + item->first : "";
            size_t length = item->kind == DISPLAY_TEXT ? item->count : 0;
            cr_expect_not(
                hides_difference(text, length, "clinical-hyperv-01", "clinical-hyperv-12") ||
                    hides_difference(text, length, "patient-records-app1", "patient-records-app2"),
                "%s: %.*s", view_rows[kind]->name, (int)length, text);
        }
    }
    seen_close(&seen);
}

Test(projector, long_names_of_vms_are_whole_beside_axes_and_in_events)
{
    struct seen seen;
    seen_open(&seen, "networks: {lan: 1Gbit/s}\n"
                     "nodes: {hv1..hv2: {memory: 1GiB, nics: [lan]}}\n"
                     "clients: {ward-pc: {nics: [lan]}}\n"
                     "vms: {patient-records-db1: {node: hv1, memory: 16MiB, nics: [lan]}}\n"
                     "timeline:\n"
                     "  - {at: 0s, ping: {from: ward-pc, to: patient-records-db1, every: 10ms}}\n"
                     "  - {at: 1s, live-migrate: {vm: patient-records-db1, to: hv2}}\n"
                     "end: {at: 2s}\n");
    seen.selection = control_begin(seen.history);
    control_go(&seen.selection, seen.history, 1050 * SIM_MS);
    seen_draw(&seen, 1280, 720, 12);
    for (const struct display_item *item = seen.display.items;
         item < seen.display.items + seen.display.item_count; item++) {
        char text[512] = "";
        if (item->kind == DISPLAY_TEXT) {
            (void)snprintf(text, sizeof text, "%.*s", (int)item->count,
                           seen.display.text + item->first);
        }
        const char *name = strstr(text, "pati");
        cr_expect(name == NULL || strstr(name, "patient-records-db1") != NULL, "%s", text);
    }
    seen_close(&seen);
}

/* The hosts have room for only one label, but boot some VMs while they run others. A file server
 * is down as well. */
Test(projector, crowded_hosts_events_faults_and_shares_lose_nothing)
{
    struct seen seen;
    seen_open(&seen,
              "networks: {lan: 1Gbit/s}\n"
              "file-servers: {nas: {portals: [lan], disks: [1GiB], shares: {images: 256MiB}}}\n"
              "nodes: {clinical-hv-01..clinical-hv-16: {memory: 1GiB, nics: [lan]}}\n"
              "clusters: {prod: {nodes: clinical-*}}\n"
              "vms:\n"
              "  vm1..vm200: {cluster: prod, memory: 1MiB, failover: {boot-time: 60s}}\n"
              "  pacs: {cluster: prod, node: clinical-hv-01, memory: 1MiB,\n"
              "         disks: [{size: 4MiB, place: nas/images}], guest: {io: [{rate: 2/s}]}}\n"
              "timeline:\n"
              "  - {at: 2s, fault: {machine: clinical-hv-02, crash: true}}\n"
              "  - {at: 2100ms, fault: {machine: nas, crash: true}}\n"
              "end: {at: 30s}\n");
    check_views(&seen, 29 * SIM_S);
    seen.selection.view = VIEW_STORAGE;
    seen_draw(&seen, 1280, 720, 12);
    cr_expect(has_text_in(&seen.display, seen.display.whole, "nas/images"));
    cr_expect(has_text_in(&seen.display, seen.display.whole, "offline"));
    cr_expect(seen_says(&seen.display, "clinical-hv-02 has no power (+1)"));
    (void)snprintf(seen.selection.filter, sizeof seen.selection.filter, "longer hears");
    view_events(&seen.display, &seen.view, view_begin(&seen.display, 330, 300));
    cr_expect(seen_says(&seen.display, "no longer hears"));
    cr_expect(seen_says(&seen.display, "on lan."));
    cr_expect_not(seen_says(&seen.display, "…"));
    seen_close(&seen);
}

Test(projector, a_key_hides_the_verdict)
{
    struct seen seen;
    seen_open(&seen, "small-migration");
    seen.selection = control_begin(seen.history);
    for (int presses = 0; presses < 3; presses++) {
        seen_draw(&seen, 1280, 720, 12);
        cr_expect_eq(seen_says(&seen.display, "PASS"), presses != 1, "%d presses", presses);
        (void)control_take(&seen.selection, seen.history, &seen.display,
                           &(struct control_input){.kind = CONTROL_TEXT, .text = "v"});
    }
    seen_close(&seen);
}

/* Checks that the scene has `wanted` wires for its NICs, and that no two wires overlap. */
static void check_wires(const struct scene *scene, uint32_t wanted)
{
    const struct history *history = scene->history;
    uint32_t wires = 0;
    for (const struct history_link *a = history->links; a < history->links + history->link_count;
         a++) {
        for (const struct history_link *b = history->links; scene_has_wire(scene, a) && b < a;
             b++) {
            cr_expect(!scene_has_wire(scene, b) || scene_plug(scene, a).x != scene_plug(scene, b).x,
                      "%s and %s", a->name, b->name);
        }
        wires += scene_has_wire(scene, a);
    }
    cr_expect_eq(wires, wanted);
}

Test(projector, the_company_is_drawn_as_it_is)
{
    static const struct {
        sim_time at;
        enum view_kind view;
        const char *words;
    } moments[] = {
        {4 * SIM_S, VIEW_OVERVIEW, "Büro <Files> 01"},
        {5 * SIM_S + 50 * SIM_MS, VIEW_MIGRATION, "The pause, enlarged"},
        {12 * SIM_S, VIEW_STORAGE, "iscsi-a · no power"},
        {23 * SIM_S, VIEW_FAILOVER, "heartbeats missed"},
    };

    struct seen seen;
    seen_open(&seen, company);
    seen.selection = control_begin(seen.history);

    for (size_t i = 0; i < sizeof moments / sizeof *moments; i++) {
        control_go(&seen.selection, seen.history, moments[i].at);
        seen_draw(&seen, 1280, 720, 12);
        cr_expect_eq(seen.selection.view, moments[i].view, "moment %zu: %d", i,
                     seen.selection.view);
        cr_expect(seen_says(&seen.display, moments[i].words), "%s", moments[i].words);
        cr_expect_not(seen_says(&seen.display, "ARP") || seen_says(&seen.display, "connected to"));
    }

    seen.selection.view = VIEW_REPLICA;
    seen_draw(&seen, 1280, 720, 12);
    cr_expect(seen_says(&seen.display, "prod · hv2 is down"));
    cr_expect(seen_says(&seen.display, "written since this copy"));
    cr_expect_eq(parts_class_ink(seen.history, HISTORY_HTTP), INK_REPLICA);

    const struct scene scene = scene_place(&seen.view, (struct box){0, 0, 1250, 500});
    check_wires(&scene, 5 * 5 + 2 + 1 + 2 * 2);
    seen_close(&seen);
}

Test(projector, a_migration_over_the_second_nic_of_a_team_is_drawn_there)
{
    struct seen seen;
    const struct history_link *ends[2];
    seen_open(&seen, "networks: {lan: {rate: 1Gbit/s, team: 2}, wan: 200Mbit/s}\n"
                     "nodes: {hv1..hv3: {memory: 1GiB, nics: [lan, wan]}}\n"
                     "vms: {db: {node: hv1, memory: 32MiB}}\n"
                     "timeline:\n"
                     "  - {at: 0s, fault: {link: hv1/lan, down: true}}\n"
                     "  - {at: 5s, live-migrate: {vm: db, to: hv3, over: [lan]}}\n");
    const struct scene scene = scene_place(&seen.view, (struct box){0, 0, 1250, 300});
    cr_assert(scene_road(&scene, &seen.history->moves[0], ends));
    cr_expect_str_eq(ends[0]->name, "hv1/lan/2>");
    seen.selection = control_begin(seen.history);
    seen_draw(&seen, 1280, 720, 12);
    cr_expect(seen_says(&seen.display, "NIC 2, of 1.00 Gbit/s"));
    cr_expect_not(seen_says(&seen.display, "hv1 → wan"), "an empty strip");
    seen_close(&seen);
}

Test(projector, sites_have_their_machines_switches_and_lines)
{
    static const char *const words[] = {"head", "branch", "lan/1 · 1.00 Gbit/s", "lan/2 · no power",
                                        "wan · 100 Mbit/s"};
    struct seen seen;
    seen_open(&seen, two_sites);
    seen.selection.at = 3 * SIM_S;
    seen_draw(&seen, 1280, 720, 12);
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        cr_expect(has_text_in(&seen.display, seen.display.whole, words[i]), "%s", words[i]);
    }
    const struct scene scene = scene_place(&seen.view, (struct box){0, 0, 1250, 500});
    cr_assert_eq(scene.site_count, 2);
    for (uint32_t i = 0; i < 2 * scene.machines; i++) {
        const struct scene_site *site = &scene.sites[i % 2];
        cr_expect_eq(parts_meet(site->box, scene.boxes[i / 2]),
                     history_site_of(seen.history, seen.history->machines[i / 2].origin) ==
                         site->number);
    }
    check_wires(&scene, 2 * 2 + 2 + 1);
    seen_close(&seen);
}

Test(projector, a_stretched_cluster_names_its_sites_and_keeps_routers_apart)
{
    struct seen seen;
    const struct scene_lane *copper[2], *fibre[2];
    seen_open(&seen, stretched);
    check_views(&seen, 2 * SIM_S);
    seen.selection = control_begin(seen.history);
    seen_draw(&seen, 1280, 720, 12);
    cr_expect(has_text_in(&seen.display, seen.display.whole, "west"));
    const struct scene scene = scene_place(&seen.view, (struct box){0, 0, 1250, 500});
    cr_assert(scene_line_ends(&scene, 0, copper) && scene_line_ends(&scene, 1, fibre));
    cr_expect_neq(scene_router_x(&scene, copper[0], true), scene_router_x(&scene, fibre[0], true));
    cr_expect_neq(scene_router_x(&scene, copper[1], false),
                  scene_router_x(&scene, fibre[1], false));
    seen_close(&seen);
}

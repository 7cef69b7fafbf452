/* tests/viz/views/test_volumes.c - the window says how each node reaches a shared volume. */
#include "tests/viz/views/seen.h"
#include "viz/captions/caption.h"
#include "viz/history/history_mirrors.h"
#include "viz/history/history_volumes.h"

#include <criterion/criterion.h>
#include <string.h>

static const char scenario[] =
    "networks: {lan: 1Gbit/s, storage: 1Gbit/s}\n"
    "sans: {array: {portals: [storage], path-timeout: 2s, disks: [1TiB], luns: {vms: 9GiB}}}\n"
    "nodes: {node1..node3: {memory: 1GiB, nics: [lan, storage]}}\n"
    "clusters: {office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}}\n"
    "vms:\n"
    "  db: {cluster: office, node: node2, memory: 8MiB, guest: {io: [{rate: 10/s}]},\n"
    "       disks: [{size: 1GiB, place: office/Volume1}]}\n"
    "timeline:\n"
    "  - {at: 2s, fault: {link: node2/storage, down: true}}\n"
    "  - {at: 10s, fault: {machine: node1, crash: true}}\n"
    "end: {at: 30s}\n";

Test(volumes, each_node_shows_its_way)
{
    static const struct {
        sim_time at;
        uint32_t node;
        const char *words;
    } rows[] = {
        {1 * SIM_S, 0, "direct, as coordinator"},
        {1 * SIM_S, 1, "direct"},
        {9 * SIM_S, 1, "redirected through node1 (no path to the LUN)"},
        {11 * SIM_S, 0, ""},
        {29 * SIM_S, 1, "redirected through node3 (no path to the LUN)"},
        {29 * SIM_S, 2, "direct, as coordinator"},
    };

    struct seen seen;
    char why[512], caption[CAPTION_BYTES];
    seen_open(&seen, scenario);
    seen.selection.view = VIEW_STORAGE;

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct report_text text = {0};
        const struct history_mount *mount =
            history_worst_mount(seen.history, rows[i].node, SIM_NONE, rows[i].at);
        if (mount != NULL) {
            history_add_access(&text, seen.history,
                               history_access_at(seen.history, mount, rows[i].at), false);
        }
        cr_expect(strcmp(text.bytes, rows[i].words) == 0, "row %zu: %s", i, text.bytes);

        seen.selection.at = rows[i].at;
        for (int32_t width = 800; width < 3000; width += 450) {
            seen_draw(&seen, width, width * 5 / 8, 12);
            cr_expect_not(seen_illegible(&seen.display, why, sizeof why), "row %zu: %s", i, why);
        }
    }

    caption_at(seen.history, 0, SIM_NONE, 9 * SIM_S, caption);
    cr_expect(strstr(caption, "Volume1 is redirected through node1") != NULL, "%s", caption);
    seen_close(&seen);
}

static const char pool[] =
    "networks: {lan: 1Gbit/s}\n"
    "nodes: {node1..node3: {memory: 1GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}]}}\n"
    "clusters: {office: {nodes: node*, pool: {disks: node*/disk*, slab: 1MiB, repair-rate: "
    "1MB/s},\n"
    "                    volumes: {V: {size: 96MiB, mirror: 2, coordinator: node1}}}}\n"
    "vms:\n"
    "  db: {cluster: office, node: node2, memory: 1MiB, guest: {io: [{rate: 4/s, writes: 100%}]},\n"
    "       disks: [{size: 32MiB, place: office/V}]}\n"
    "timeline:\n"
    "  - {at: 2s, fault: {machine: node3, crash: true, for: 28s}}\n"
    "  - {at: 70s, fault: {machine: node1, crash: true}}\n"
    "end: {at: 71s}\n";

Test(volumes, a_mirror_shows_its_health)
{
    static const struct {
        sim_time at;
        const char *words;
    } rows[] = {{1 * SIM_S, "healthy"},
                {20 * SIM_S, "degraded"},
                {34 * SIM_S, "repairing"},
                {69 * SIM_S, "healthy"},
                {71 * SIM_S, "degraded"}};

    struct seen seen;
    struct report_text way = {0};
    char why[512];
    seen_open(&seen, pool);
    seen.selection.view = VIEW_STORAGE;
    cr_assert_eq(seen.history->mirror_count, 1);

    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct report_text text = {0};
        history_add_health(&text, history_health_at(seen.history->mirrors, rows[i].at), true);
        seen.selection.view = i % 2 == 0 ? VIEW_STORAGE : VIEW_OVERVIEW;
        cr_expect(strcmp(text.bytes, rows[i].words) == 0, "row %zu: %s", i, text.bytes);
        seen.selection.at = rows[i].at;
        for (int32_t width = 800; width < 3000; width += 900) {
            seen_draw(&seen, width, width * 5 / 8, 12);
            cr_expect_not(seen_illegible(&seen.display, why, sizeof why), "row %zu: %s", i, why);
        }
    }

    /* Requests to a mirror normally go through the coordinator, so they count as direct access. */
    const struct history_access *access = history_access_at(
        seen.history, history_worst_mount(seen.history, 1, SIM_NONE, SIM_S), SIM_S);
    history_add_access(&way, seen.history, access, true);
    cr_expect(access->way == HISTORY_DIRECT && strcmp(way.bytes, "via node1") == 0, "%s",
              way.bytes);
    seen_close(&seen);
}

Test(volumes, a_host_and_a_caption_name_the_volume_that_the_vm_uses)
{
    struct seen seen;
    char caption[CAPTION_BYTES];
    seen_open(&seen, "networks: {lan: 10Gbit/s, st: 10Gbit/s}\n"
                     "sans: {array: {portals: [st], disks: [9GiB], luns: {a: 1GiB, b: 1GiB}}}\n"
                     "nodes: {hv1..hv3: {memory: 1GiB, nics: [lan, st]}}\n"
                     "clusters: {prod: {nodes: hv*, networks: {st: none}, volumes: {\n"
                     "  Archive: {lun: array/a, coordinator: hv1},\n"
                     "  Sales: {lun: array/b, coordinator: hv3}}}}\n"
                     "vms: {db: {cluster: prod, node: hv2, memory: 2MiB,\n"
                     "           disks: [{size: 64MiB, place: prod/Sales}],\n"
                     "           guest: {ledgers: [{every: 1s}]}}}\n"
                     "timeline: [{at: 5s, fault: {link: hv2/st, down: true}}]\n"
                     "end: {at: 30s}\n");
    for (sim_time at = 6 * SIM_S; at < 30 * SIM_S; at += SIM_S) {
        caption_at(seen.history, 0, SIM_NONE, at, caption);
        cr_expect(strstr(caption, "on that node Sales is") != NULL, "%s", caption);
        cr_expect_str_eq(history_worst_mount(seen.history, 1, SIM_NONE, at)->volume, "Sales");
    }
    seen_close(&seen);
}

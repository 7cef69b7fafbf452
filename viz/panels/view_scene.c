/* viz/panels/view_scene.c - places sites, machines, lanes and wires. */
#include "viz/panels/view_scene.h"

#include "base/report_text.h"
#include "sim/assert.h"
#include "viz/history/history_clusters.h"
#include "viz/history/history_sites.h"
#include "viz/history/host_conditions.h"
#include "viz/history/real_hosts.h"
#include "viz/history/view_facts.h"

#include <stdlib.h>

/* In tenths of an em. */
enum {
    GAP = 8,
    NODE_WIDTH_LEAST = 100, /* or the nodes take two rows */
    NODE_WIDTH_MOST = 400,
    NODE_HEIGHT_LEAST = 56,
    OTHER_WIDTH = 84, /* of a client or a controller, in a column */
    OTHER_WIDTH_MOST = 170,
    OTHER_HEIGHT = 28,
    LANE_LEAST = 15,
    LANE_MOST = 22,
    LABEL_MOST = 150,
    NAME_MOST = 200,       /* a longer name of a machine is cut */
    NAME_MARGINS = 10,     /* within its box */
    NODE_WORDS_LEAST = 52, /* for a node's state and meters, however short its name is */
    HEADING_WIDTH = 480    /* a narrower frame needs three lines */
};

static int32_t within(int32_t value, int32_t least, int32_t most)
{
    return value < least ? least : value > most ? most : value;
}

/* ---- what there is ---- */

bool scene_has_wire(const struct scene *scene, const struct history_link *link)
{
    return link->sends && link->machine < scene->machines && scene_lane_of(scene, link) != NULL;
}

const struct scene_lane *scene_lane_of(const struct scene *scene, const struct history_link *link)
{
    for (const struct scene_lane *lane = scene->lanes; lane < scene->lanes + scene->lane_count;
         lane++) {
        if (lane->network == link->network &&
            (link->at_switch == SIM_NONE || lane->at_switch == link->at_switch)) {
            return lane;
        }
    }
    return NULL;
}

const char *scene_lane_name(const struct scene *scene, const struct scene_lane *lane)
{
    return lane->at_switch != SIM_NONE ? scene->history->switches[lane->at_switch].name
                                       : scene->history->networks[lane->network].name;
}

void scene_add_rate(struct report_text *text, const char *name, uint64_t rate_bps)
{
    char rate[REPORT_FIGURE_BYTES];
    report_add(text, "%s", name);
    if (rate_bps > 0) {
        report_add(text, " · %s", report_rate(rate_bps, rate));
    }
}

/* Sites stand in the order of their first machines. Those that find no room share the last place. */
static void find_sites(struct scene *scene)
{
    for (uint32_t i = 0; i < scene->machines; i++) {
        uint32_t number = history_site_of(scene->history, scene->history->machines[i].origin),
                 place = 0;
        while (place < scene->site_count && scene->sites[place].number != number) {
            place++;
        }
        if (place == SCENE_SITES_MAX) {
            scene->sites[--place].number = SIM_NONE;
        } else if (place == scene->site_count) {
            scene->sites[scene->site_count++].number = number;
        }
        scene->site_of[i] = (uint8_t)place;
        scene->sites[place].nodes += i < scene->nodes;
        scene->sites[place].others += i >= scene->nodes;
    }
}

/* Returns how many sites the networks pass without a machine there. */
static uint32_t count_crossings(const struct scene *scene)
{
    uint32_t networks[SCENE_SITES_MAX] = {0};
    uint32_t count = 0;
    for (uint32_t i = 0; i < scene->machines; i++) {
        networks[scene->site_of[i]] |= scene->attached[i];
    }
    for (uint32_t site = 0; site < scene->site_count; site++) {
        uint32_t before = 0;
        uint32_t after = 0;
        for (uint32_t other = 0; other < scene->site_count; other++) {
            before |= other < site ? networks[other] : 0;
            after |= other > site ? networks[other] : 0;
        }
        count += (uint32_t)__builtin_popcount(before & after & ~networks[site]);
    }
    return count;
}

/* Exchanges the site at `place` with its left neighbour. */
static void swap_sites(struct scene *scene, uint32_t place)
{
    const struct scene_site site = scene->sites[place];
    scene->sites[place] = scene->sites[place - 1];
    scene->sites[place - 1] = site;
    for (uint32_t i = 0; i < scene->machines; i++) {
        if (scene->site_of[i] == place) {
            scene->site_of[i]--;
        } else if (scene->site_of[i] == place - 1) {
            scene->site_of[i]++;
        }
    }
}

/* Moves the machines that are at no site to the left, if fewer networks then cross other sites. */
static void place_siteless(struct scene *scene)
{
    uint32_t place = 0;
    while (place < scene->site_count && scene->sites[place].number != SIM_NONE) {
        place++;
    }
    if (place == scene->site_count) {
        return;
    }

    uint32_t best = place;
    uint32_t fewest = count_crossings(scene);
    for (; place > 0; place--) {
        swap_sites(scene, place);
        if (count_crossings(scene) < fewest) {
            fewest = count_crossings(scene);
            best = place - 1;
        }
    }
    for (place = 1; place <= best; place++) {
        swap_sites(scene, place);
    }
}

/* Returns the place of the site that a lane's network belongs to, or SIM_NONE. */
static uint32_t home_of(const struct scene *scene, const struct scene_lane *lane)
{
    const struct history *history = scene->history;
    const uint32_t site = history_site_of(history, history->networks[lane->network].origin);
    for (uint32_t i = lane->first_site; site != SIM_NONE && i <= lane->last_site; i++) {
        if (scene->sites[i].number == site) {
            return i;
        }
    }
    return SIM_NONE;
}

static void add_lanes(struct scene *scene, struct scene_lane lane)
{
    const struct history *history = scene->history;
    uint32_t before = scene->lane_count;
    for (uint32_t i = 0; i < history->switch_count && scene->lane_count < SCENE_LANES_MAX; i++) {
        if (history->switches[i].network == lane.network) {
            lane.at_switch = i;
            scene->lanes[scene->lane_count++] = lane;
        }
    }
    if (scene->lane_count == before && before < SCENE_LANES_MAX) {
        scene->lanes[scene->lane_count++] = lane;
    }
}

/* A lane spans the sites that have NICs on it. Those with clients come last, nearest to them. */
static void find_lanes(struct scene *scene)
{
    for (int with_clients = 0; with_clients < 2; with_clients++) {
        for (uint32_t i = 0; i < scene->history->network_count && i < SCENE_NETWORKS_MAX; i++) {
            struct scene_lane lane = {.network = i, .at_switch = SIM_NONE, .first_site = SIM_NONE};
            bool has_clients = false;
            for (uint32_t machine = 0; machine < scene->machines; machine++) {
                uint32_t site = scene->site_of[machine];
                if ((scene->attached[machine] >> i & 1) != 0) {
                    lane.first_site = site < lane.first_site ? site : lane.first_site;
                    lane.last_site = site > lane.last_site ? site : lane.last_site;
                    has_clients = has_clients || machine >= scene->nodes;
                }
            }
            lane.first_site = lane.first_site != SIM_NONE ? lane.first_site : 0;
            lane.home_site = home_of(scene, &lane);
            if (has_clients == (with_clients == 1)) {
                add_lanes(scene, lane);
            }
        }
    }
}

/* Lanes of different sites share a level. Each line has one of its own, below them. */
static void stack_lanes(struct scene *scene, bool with_rates)
{
    uint32_t used[SCENE_SITES_MAX] = {0};
    for (struct scene_lane *lane = scene->lanes; lane < scene->lanes + scene->lane_count; lane++) {
        struct scene_site *site = &scene->sites[lane->first_site];
        struct report_text text = {0};
        for (uint32_t i = lane->first_site; i <= lane->last_site; i++) {
            lane->level = used[i] > lane->level ? used[i] : lane->level;
        }
        for (uint32_t i = lane->first_site; i <= lane->last_site; i++) {
            used[i] = lane->level + 1;
        }
        scene->levels = lane->level + 1 > scene->levels ? lane->level + 1 : scene->levels;
        scene_add_rate(&text, scene_lane_name(scene, lane),
                       with_rates ? scene->history->networks[lane->network].rate_bps : 0);
        site->labels = within(parts_width(scene->view, PARTS_SMALL, text.bytes), site->labels,
                              parts_em(scene->view, LABEL_MOST));
    }
    for (struct scene_site *site = scene->sites; site < scene->sites + scene->site_count; site++) {
        if (site->number != SIM_NONE) {
            const char *name = scene->history->sites[site->number].name;
            site->labels = within(parts_width(scene->view, PARTS_BOLD, name), site->labels,
                                  parts_em(scene->view, LABEL_MOST));
        }
    }
    scene->lines =
        scene->history->line_count < SCENE_LINES_MAX ? scene->history->line_count : SCENE_LINES_MAX;
    scene->levels += scene->lines;
}

static int32_t heading_height(const struct scene *scene, int32_t width)
{
    const struct history *history = scene->history;
    int32_t lines = 1;
    for (uint32_t i = 0; i < history->cluster_count; i++) {
        int32_t members = (int32_t)member_set_size(history->clusters[i].present);
        if (scene->idle != 0 ||
            width * members < parts_em(scene->view, HEADING_WIDTH) * (int32_t)scene->nodes) {
            lines = 3;
        }
    }
    return history->cluster_count == 0
               ? 0
               : parts_em(scene->view, lines * SCENE_HEADING_LINE + 2 * SCENE_FRAME_PADDING);
}

/* What a site needs beside its machines. */
static int32_t margins_of(const struct scene *scene, const struct scene_site *site)
{
    return site->labels + parts_em(scene->view, scene->history->site_count > 0 ? 3 * GAP : GAP);
}

/* The nodes of a cluster at a site are a block; those of no cluster come last. */
static bool is_in_block(const struct scene *scene, uint32_t node, uint32_t site, uint32_t block)
{
    const struct history_member *member = scene->history->machines[node].member;
    return scene->site_of[node] == site &&
           block == (member != NULL ? member->cluster->index : scene->history->cluster_count);
}

static uint32_t columns_of(const struct scene *scene, uint32_t site, uint32_t block)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scene->nodes; i++) {
        count += is_in_block(scene, i, site, block);
    }
    return (count + scene->rows - 1) / scene->rows;
}

static bool is_idle(const struct scene *scene, uint32_t block)
{
    return block < scene->history->cluster_count && (scene->idle >> block % 64 & 1) != 0;
}

static uint32_t idle_columns(const struct scene *scene, uint32_t site)
{
    uint32_t columns = 0;
    for (uint32_t block = 0; scene->idle != 0 && block < scene->history->cluster_count; block++) {
        columns += is_idle(scene, block) ? columns_of(scene, site, block) : 0;
    }
    return columns;
}

static void measure_names(struct scene *scene)
{
    const struct view *view = scene->view;
    for (uint32_t i = 0; i < scene->machines; i++) {
        const struct history_machine *machine = &scene->history->machines[i];
        struct scene_site *site = &scene->sites[scene->site_of[i]];
        int32_t *need = i < scene->nodes ? &site->node_need : &site->other_need;
        struct report_text name = {0};
        scene_add_short_name(&name, machine);
        int32_t wide = i < scene->nodes
                           ? within(parts_width(view, PARTS_BOLD, machine->name),
                                    parts_em(view, NODE_WORDS_LEAST), parts_em(view, NAME_MOST))
                           : within(parts_width(view, PARTS_SMALL_BOLD, name.bytes), 0,
                                    parts_em(view, NAME_MOST));
        wide += parts_em(view, NAME_MARGINS) + parts_em(view, GAP) + 2;
        *need = wide > *need ? wide : *need;
    }
}

static int32_t nodes_need(const struct scene *scene, const struct scene_site *site)
{
    int32_t need = 0;
    for (uint32_t block = 0; block <= scene->history->cluster_count; block++) {
        int32_t columns = (int32_t)columns_of(scene, (uint32_t)(site - scene->sites), block);
        need +=
            columns * site->node_need + (columns > 0 && need > 0 ? parts_em(scene->view, GAP) : 0);
    }
    return need;
}

static int32_t others_need(const struct scene *scene, const struct scene_site *site)
{
    return (int32_t)((site->others + scene->rows - 1) / scene->rows) * site->other_need;
}

static int32_t site_need(const struct scene *scene, const struct scene_site *site)
{
    int32_t nodes = nodes_need(scene, site), others = others_need(scene, site);
    return margins_of(scene, site) + parts_em(scene->view, GAP) +
           (scene->rows == 2 ? nodes + others
            : nodes > others ? nodes
                             : others);
}

static int32_t width_needed(const struct scene *scene)
{
    int32_t need = 0;
    for (uint32_t i = 0; i < scene->site_count; i++) {
        need += site_need(scene, &scene->sites[i]);
    }
    return need;
}

/* All that does not depend on the height. */
static struct scene survey_with(const struct view *view, int32_t width, bool with_rates)
{
    const struct history *history = view->history;
    struct scene scene = {.view = view, .history = history, .idle = host_idle_clusters(history)};
    uint32_t other_wires = 0;
    bool is_plain = history->cluster_count + history->site_count + history->line_count +
                        history->switch_count ==
                    0;
    scene.machines =
        history->machine_count < SCENE_MACHINES_MAX ? history->machine_count : SCENE_MACHINES_MAX;
    while (scene.nodes < scene.machines && !history->machines[scene.nodes].is_client) {
        scene.nodes++;
    }
    for (uint32_t i = 0; i < history->link_count; i++) {
        const struct history_link *link = &history->links[i];
        if (link->sends && link->machine < scene.machines && link->network < SCENE_NETWORKS_MAX) {
            scene.attached[link->machine] |= 1u << link->network;
            other_wires += link->machine >= scene.nodes;
            is_plain = is_plain && link->member == 0;
        }
    }
    find_sites(&scene);
    place_siteless(&scene);
    find_lanes(&scene);
    stack_lanes(&scene, with_rates);
    measure_names(&scene);
    scene.beside = is_plain && scene.nodes >= 1 && scene.nodes <= 2 &&
                   scene.machines <= scene.nodes + 1 && other_wires <= 1;
    int32_t free = width;
    for (uint32_t i = 0; i < scene.site_count; i++) {
        free -= margins_of(&scene, &scene.sites[i]);
    }
    scene.rows = 1;
    if ((int32_t)scene.nodes * parts_em(view, NODE_WIDTH_LEAST) > free ||
        (!scene.beside && width_needed(&scene) > width)) {
        scene.rows = 2;
    }
    for (uint32_t i = 0; i < scene.site_count && scene.rows == 2; i++) {
        free -= others_need(&scene, &scene.sites[i]);
    }
    scene.heading = heading_height(&scene, free);
    return scene;
}

static struct scene survey(const struct view *view, int32_t width)
{
    const struct scene scene = survey_with(view, width, true);
    return scene.beside || width_needed(&scene) <= width ? scene : survey_with(view, width, false);
}

int32_t scene_width(const struct view *view)
{
    const struct scene scene = survey(view, 0);
    return scene.beside ? 0 : width_needed(&scene);
}

struct view scene_fit(const struct view *view, int32_t width)
{
    struct view fitted = *view;
    while (fitted.text > view->text * 2 / 3 && scene_width(&fitted) > width) {
        fitted.text--;
    }
    return fitted;
}

/* The height of all but nodes and lanes. */
static int32_t fixed_height(const struct scene *scene)
{
    bool others_below = scene->rows == 1 && scene->machines > scene->nodes;
    return scene->heading + parts_em(scene->view, GAP + (others_below ? OTHER_HEIGHT : 0) +
                                                      (scene->history->site_count > 0 ? GAP : 0));
}

int32_t scene_height(const struct view *view, int32_t width, bool least)
{
    const struct scene scene = survey(view, width);
    int32_t levels = (int32_t)scene.levels;
    if (scene.beside) {
        const bool is_tight = least || view->history->vm_count <= 2;
        const int32_t lanes =
                          (is_tight ? 36 : 45) * levels + (scene.machines > scene.nodes ? 44 : 9),
                      node = is_tight ? 100 : 130;
        return parts_em(view, lanes > node ? lanes : node);
    }
    int32_t vms =
        scene.nodes > 0 ? (int32_t)(real_hosts_guest_count(view->history) / scene.nodes) : 0;
    int32_t node = least ? NODE_HEIGHT_LEAST + (scene.rows == 1 ? 18 : 0)
                         : 110 +
                               (scene.heading == 0 ? 0
                                : vms < 2          ? 12
                                                   : 30) +
                               within(6 * vms, 0, 90);
    node = scene.nodes > 0 ? node * (int32_t)scene.rows : 0;
    return fixed_height(&scene) + parts_em(view, node) +
           levels * parts_em(view, least ? LANE_LEAST : LANE_MOST);
}

/* ---- places ---- */

/* Box `index` of `count` in a row, with gaps between them, at most `most` wide. */
static struct box share_of(struct box row, uint32_t index, uint32_t count, int32_t gap,
                           int32_t most)
{
    SIM_ASSERT(index < count);
    int32_t pitch = (row.width + gap) / (int32_t)count;
    int32_t wide = within(pitch - gap, 1, most);
    return (struct box){row.x + pitch * (int32_t)index + (pitch - gap - wide) / 2, row.y, wide,
                        row.height};
}

static void place_beside(struct scene *scene, struct box box)
{
    const struct view *view = scene->view;
    int32_t wide = within(box.width * 28 / 100, parts_em(view, 160), parts_em(view, 360));
    struct box between = parts_inset(box, wide, 0);
    scene->boxes[0] = (struct box){box.x, box.y, wide, box.height};
    scene->boxes[1] = (struct box){between.x + between.width, box.y, wide, box.height};
    if (scene->machines > scene->nodes) {
        struct box row =
            parts_inset(parts_cut_bottom(&between, parts_em(view, 30)), parts_em(view, GAP), 0);
        scene->boxes[scene->nodes] = share_of(row, 0, 1, 0, parts_em(view, OTHER_WIDTH_MOST));
        parts_cut_bottom(&between, parts_em(view, 5));
    }
    for (struct scene_lane *lane = scene->lanes; lane < scene->lanes + scene->lane_count; lane++) {
        lane->y = between.y + parts_em(view, 4) +
                  between.height * (int32_t)(2 * lane->level + 1) / (int32_t)(2 * scene->levels);
        lane->left = between.x;
        lane->right = between.x + between.width;
        lane->label = (struct box){between.x + between.width / 2 + parts_em(view, 10),
                                   lane->y + parts_em(view, 5),
                                   between.width / 2 - parts_em(view, 12), parts_em(view, 13)};
    }
}

/* Blocks stand further apart than nodes, so that frames do not touch. */
static void place_nodes(struct scene *scene, uint32_t site, const struct box rows[2])
{
    uint32_t blocks = scene->history->cluster_count + 1, all = 0, first = 0;
    int32_t gap = parts_em(scene->view, GAP), apart = -gap, shift = 0;
    for (uint32_t block = 0; block < blocks; block++) {
        all += columns_of(scene, site, block);
        apart += columns_of(scene, site, block) > 0 ? gap : 0;
    }
    const uint32_t idle = idle_columns(scene, site);
    const int32_t narrow = scene->sites[site].node_need;
    all -= idle;
    for (uint32_t block = 0; block < blocks; block++) {
        const uint32_t columns = columns_of(scene, site, block);
        const bool is_narrow = is_idle(scene, block) && all > 0;
        for (uint32_t i = 0, place = 0; i < scene->nodes && columns > 0; i++) {
            if (!is_in_block(scene, i, site, block)) {
                continue;
            }
            struct box row = rows[place >= columns];
            const uint32_t column = place++ % columns;
            row.x += shift;
            row.width -= apart + (all > 0 ? (int32_t)idle * narrow : 0);
            if (is_narrow) {
                row.x += (row.width + gap) / (int32_t)all * (int32_t)first;
                row.width = (int32_t)columns * narrow - gap;
            }
            scene->boxes[i] = share_of(row, is_narrow ? column : first + column,
                                       is_narrow ? columns
                                       : all > 0 ? all
                                                 : idle,
                                       gap, parts_em(scene->view, NODE_WIDTH_MOST));
        }
        first += is_narrow ? 0 : columns;
        shift += (columns > 0 ? gap : 0) + (is_narrow ? (int32_t)columns * narrow : 0);
    }
}

/* Clients and controllers take the lower row if the nodes leave it, else columns of both rows. */
static void place_others(struct scene *scene, uint32_t site, struct box rows[2])
{
    const struct view *view = scene->view;
    uint32_t columns = (scene->sites[site].others + scene->rows - 1) / scene->rows, place = 0;
    int32_t gap = parts_em(view, GAP), high = parts_em(view, OTHER_HEIGHT);
    const struct scene_site *whole = &scene->sites[site];
    int32_t most = whole->nodes > 0 ? rows[0].width / 3 : rows[0].width;
    int32_t least = others_need(scene, whole);
    most = within(rows[0].width - nodes_need(scene, whole), 0, most);
    struct box own[2] = {rows[1], rows[0]};
    for (int i = 0; i < 2 && scene->rows == 2; i++) {
        int32_t wide = (int32_t)columns * (parts_em(view, OTHER_WIDTH) + gap);
        struct box taken =
            parts_cut_left(&rows[1 - i], within(wide, least, most > least ? most : least));
        parts_cut_right(&taken, gap);
        own[i] = i == 0 ? parts_cut_top(&taken, high) : parts_cut_bottom(&taken, high);
    }
    for (uint32_t i = scene->nodes; i < scene->machines && columns > 0; i++) {
        if (scene->site_of[i] == site) {
            scene->boxes[i] = share_of(own[place >= columns], place % columns, columns, gap,
                                       parts_em(view, OTHER_WIDTH_MOST));
            place++;
        }
    }
}

/* A site's share of the width that is to spare. */
static int32_t weight_of(const struct scene *scene, const struct scene_site *site)
{
    const int32_t idle = (int32_t)idle_columns(scene, (uint32_t)(site - scene->sites));
    const int32_t columns = (int32_t)((site->nodes + scene->rows - 1) / scene->rows);
    int32_t nodes = 3 * within(columns - idle, 0, columns);
    int32_t others = 2 * (int32_t)((site->others + scene->rows - 1) / scene->rows);
    others = idle > 0 ? 0 : others;
    return within(scene->rows == 2 ? nodes + others
                  : nodes > others ? nodes
                                   : others,
                  idle > 0, INT32_MAX);
}

static void place_sites(struct scene *scene, struct box box)
{
    int32_t weights = 0, spare = box.width;
    for (uint32_t i = 0; i < scene->site_count; i++) {
        weights += weight_of(scene, &scene->sites[i]);
        spare -= site_need(scene, &scene->sites[i]);
    }
    for (struct scene_site *site = scene->sites;
         site < scene->sites + scene->site_count && weights > 0; site++) {
        site->box =
            parts_cut_left(&box, site_need(scene, site) + spare * weight_of(scene, site) / weights);
        site->box = parts_inset(site->box,
                                scene->history->site_count > 0 ? parts_em(scene->view, 3) : 0, 0);
    }
}

/* Returns the place of the site in which the routers at one end of a lane stand. */
static uint32_t router_site(const struct scene_lane *lane, bool at_right)
{
    if (lane->home_site != SIM_NONE) {
        return lane->home_site;
    }
    return at_right ? lane->last_site : lane->first_site;
}

static void place_around(struct scene *scene, struct box box)
{
    const struct view *view = scene->view;
    int32_t levels = (int32_t)scene->levels, gap = parts_em(view, GAP);
    int32_t free = box.height - fixed_height(scene),
            edge = scene->history->site_count > 0 ? gap / 2 : 0;
    int32_t high = 0;
    scene->pitch = within(free / 4 / (levels > 0 ? levels : 1), parts_em(view, LANE_LEAST),
                          parts_em(view, LANE_MOST));
    if (scene->nodes > 0) {
        high = within((free - levels * scene->pitch) / (int32_t)scene->rows, 0, box.height);
    }
    scene->top = box.y + edge + scene->heading + high + gap * 3 / 4 + scene->pitch / 2;
    place_sites(scene, box);
    for (uint32_t i = 0; i < scene->site_count; i++) {
        struct box rest = parts_inset(scene->sites[i].box, edge, edge), rows[2];
        struct box labels = parts_cut_left(&rest, scene->sites[i].labels + gap);
        parts_cut_top(&rest, scene->heading);
        rest = parts_inset(rest, parts_em(view, SCENE_FRAME_PADDING), 0);
        rows[0] = parts_cut_top(&rest, high);
        parts_cut_top(&rest, levels * scene->pitch + gap);
        rows[1] = parts_cut_top(&rest, scene->rows == 2 ? high : parts_em(view, OTHER_HEIGHT));
        for (struct scene_lane *lane = scene->lanes; lane < scene->lanes + scene->lane_count;
             lane++) {
            lane->y = scene->top + scene->pitch * (int32_t)lane->level;
            if (lane->first_site == i) {
                lane->left = rest.x;
                lane->label =
                    (struct box){labels.x, lane->y - scene->pitch / 2,
                                 within(labels.width - gap, 0, labels.width), scene->pitch};
            }
            const int32_t right = rest.x + rest.width - (scene->lines > 0 ? gap : 0);
            if (lane->last_site == i) {
                lane->right = right;
            }
            if (router_site(lane, false) == i) {
                lane->home_left = rest.x;
            }
            if (router_site(lane, true) == i) {
                lane->home_right = right;
            }
        }
        place_others(scene, i, rows);
        place_nodes(scene, i, rows);
    }
}

struct scene scene_place(const struct view *view, struct box box)
{
    struct scene scene = survey(view, box.width);
    (scene.beside ? place_beside : place_around)(&scene, box);
    return scene;
}

/* ---- wires ---- */

static int32_t wire_step(const struct scene *scene)
{
    return 2 * parts_em(scene->view, 4);
}

static bool is_above(const struct scene *scene, const struct history_link *link)
{
    return scene->boxes[link->machine].y < scene->top;
}

/* A machine's networks share its width, and the members of a team run next to each other. */
static int32_t wire_x(const struct scene *scene, const struct history_link *link)
{
    struct box box = scene->boxes[link->machine];
    uint32_t attached = scene->attached[link->machine], before = 0;
    for (const struct scene_lane *lane = scene->lanes; lane->network != link->network; lane++) {
        before |= attached & 1u << lane->network;
    }
    int32_t step = wire_step(scene), quarter = scene->rows == 1 ? 2 : is_above(scene, link) ? 1 : 3;
    int32_t x = box.x + box.width * (4 * __builtin_popcount(before) + quarter) /
                            (4 * __builtin_popcount(attached));
    x = (x / step + (int32_t)(link->member % 8)) * step;
    return is_above(scene, link) ? x + step / 2 : x; /* W2 */
}

static bool is_near_wire_from_above(const struct scene *scene, int32_t x)
{
    const struct history *history = scene->history;
    for (const struct history_link *link = history->links;
         link < history->links + history->link_count; link++) {
        if (scene_has_wire(scene, link) && is_above(scene, link) &&
            abs(wire_x(scene, link) - x) < wire_step(scene)) {
            return true;
        }
    }
    return false;
}

struct point scene_plug(const struct scene *scene, const struct history_link *link)
{
    SIM_ASSERT(scene_has_wire(scene, link));
    const struct scene_lane *lane = scene_lane_of(scene, link);
    struct box box = scene->boxes[link->machine];
    if (scene->beside) {
        return link->machine >= scene->nodes
                   ? (struct point){(lane->left + lane->right) / 2, box.y}
                   : (struct point){link->machine == 0 ? lane->left : lane->right, lane->y};
    }
    int32_t x = wire_x(scene, link);
    if (is_above(scene, link)) {
        return (struct point){x, box.y + box.height};
    }
    /* The wires of clients pass those of the nodes, and keep their distance. */
    for (int tries = 0; tries < 2 && scene->rows == 1 && is_near_wire_from_above(scene, x);
         tries++) {
        x -= wire_step(scene);
    }
    return (struct point){x, box.y};
}

struct point scene_socket(const struct scene *scene, const struct history_link *link)
{
    const struct scene_lane *lane = scene_lane_of(scene, link);
    return (struct point){
        scene->beside ? (lane->left + lane->right) / 2 : scene_plug(scene, link).x, lane->y};
}

bool scene_line_ends(const struct scene *scene, uint32_t line, const struct scene_lane *ends[2])
{
    const struct scene_lane *lanes[2] = {NULL, NULL};
    for (const struct scene_lane *lane = scene->lanes; lane < scene->lanes + scene->lane_count;
         lane++) {
        for (int i = 0; i < 2; i++) {
            lanes[i] = lane->network == scene->history->lines[line].networks[i] ? lane : lanes[i];
        }
    }
    if (lanes[0] == NULL || lanes[1] == NULL) {
        return false;
    }
    int first = router_site(lanes[1], false) < router_site(lanes[0], false);
    ends[0] = lanes[first];
    ends[1] = lanes[!first];
    return true;
}

static bool has_line(const struct scene *scene, const struct scene_lane *lane, bool at_right)
{
    const struct scene_lane *ends[2];
    for (uint32_t i = 0; i < scene->lines; i++) {
        if (scene_line_ends(scene, i, ends) && ends[!at_right] == lane) {
            return true;
        }
    }
    return false;
}

static bool is_near_wire(const struct scene *scene, int32_t x)
{
    const struct history *history = scene->history;
    for (const struct history_link *link = history->links;
         link < history->links + history->link_count; link++) {
        if (scene_has_wire(scene, link) && abs(scene_plug(scene, link).x - x) < wire_step(scene)) {
            return true;
        }
    }
    return false;
}

/* Of the lanes that end together, the highest has its routers beyond its end, and the others further in. */
int32_t scene_router_x(const struct scene *scene, const struct scene_lane *lane, bool at_right)
{
    int32_t inward = at_right ? -1 : 1;
    int32_t x = (at_right ? lane->home_right : lane->home_left) - inward * parts_em(scene->view, 6);
    for (const struct scene_lane *other = scene->lanes; other < lane; other++) {
        bool ends_here = router_site(other, at_right) == router_site(lane, at_right);
        if (!ends_here || !has_line(scene, other, at_right)) {
            continue;
        }
        x += inward * parts_em(scene->view, 10);
        for (int tries = 0; tries < 16 && is_near_wire(scene, x); tries++) {
            x += inward * wire_step(scene) / 2;
        }
    }
    return x;
}

/* The migration traffic in one direction of a link while `move` lasted. */
static uint64_t migration_bytes(const struct history_link *link, const struct history_move *move)
{
    const struct history_use *use = link->use;
    uint64_t bytes = 0;
    for (uint32_t i = facts_first(use, link->use_count, sizeof *use, move->from);
         i < link->use_count && use[i].at - use[i].interval_ns < move->until; i++) {
        bytes += use[i].bytes[HISTORY_MIGRATION];
    }
    return bytes;
}

/* The member of a machine's team that has sent most of it. `bytes`: of all members, both ways. */
static const struct history_link *busiest(const struct scene *scene,
                                          const struct history_move *move, uint32_t machine,
                                          uint32_t network, uint64_t *bytes)
{
    const struct history_link *found = NULL;
    uint64_t most = 0;
    *bytes = 0;
    for (uint32_t i = 0; i < scene->history->link_count; i++) {
        const struct history_link *link = &scene->history->links[i];
        if (link->machine == machine && link->network == network) {
            uint64_t carried = migration_bytes(link, move);
            *bytes += carried;
            if (scene_has_wire(scene, link) && (found == NULL || carried > most)) {
                found = link;
                most = carried;
            }
        }
    }
    return found;
}

bool scene_road(const struct scene *scene, const struct history_move *move,
                const struct history_link *ends[2])
{
    if (move->source >= scene->machines || move->target >= scene->machines) {
        return false;
    }
    uint32_t shared = scene->attached[move->source] & scene->attached[move->target];
    uint64_t most = 0;
    for (uint32_t i = 0; i < SCENE_NETWORKS_MAX; i++) {
        uint64_t sent, received;
        if ((shared >> i & 1) == 0) {
            continue;
        }
        const struct history_link *out = busiest(scene, move, move->source, i, &sent);
        const struct history_link *in = busiest(scene, move, move->target, i, &received);
        if (sent > most && received > 0 && out != NULL && in != NULL) {
            ends[0] = out;
            ends[1] = in;
            most = sent;
        }
    }
    return most > 0;
}

#include "testbed/run/observers/run_parts.h"

#include "base/report_text.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/part_labels.h"
#include "language/storage/scenario_places.h"
#include "language/storage/scenario_replica.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_resources.h"
#include "language/vms/scenario_vms.h"
#include "records/guest_records.h"
#include "san/disk/disk.h"
#include "sim/assert.h"
#include "testbed/run/observers/picture_facts.h"

#include <stdio.h>

static void want(struct world *world, enum run_record first, enum run_record last)
{
    for (uint32_t kind = first; kind <= last; kind++) {
        recorder_want(world->recorder, world->record_base + kind);
    }
}

static void say(struct world *world, enum run_record kind, uint32_t origin, const int64_t *values,
                const char *text)
{
    uint64_t id = world_say(world, kind, origin, 0, values, text);
    SIM_ASSERT(id == 0);
}

static void say_networks(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->network_count; i++) {
        const struct scenario_network *network = &world->scenario->networks[i];
        const int64_t values[] = {network->rate_bps, network->delay_ns, network->mtu_bytes};
        say(world, RUN_PART_NETWORK, world->networks[i].origin, values,
            network->kind == SCENARIO_CABLE ? NETWORK_IS_CABLE : NETWORK_IS_SWITCH);
    }
}

static void say_machines(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->node_count; i++) {
        const struct scenario_node *node = &world->scenario->nodes[i];
        const int64_t values[] = {node->memory_bytes, node->cores, scenario_node_reserve(node)};
        say(world, RUN_PART_NODE, world->nodes[i].origin, values, scenario_cpu_word(node->cpu));
    }
    for (uint32_t i = 0; i < world->scenario->client_count; i++) {
        say(world, RUN_PART_CLIENT, world->clients[i].origin, NULL, "");
    }
    for (uint32_t i = 0; i < world->scenario->san_count; i++) {
        const int64_t values[] = {world->scenario->sans[i].controllers};
        say(world, RUN_PART_ARRAY, world->sans[i].origin, values, "");
    }
    for (uint32_t i = 0; i < world->scenario->controller_count; i++) {
        const int64_t values[] = {world->sans[world->scenario->controllers[i].san].origin};
        say(world, RUN_PART_CONTROLLER, world->controllers[i].origin, values, "");
    }
}

/* By the numbers of guest_writer. */
static void say_writers(struct world *world, const struct vm_spec *spec)
{
    const struct guest_spec *guest = &spec->guest;
    char text[RECORD_TEXT_MAX + 1], size[REPORT_FIGURE_BYTES], start[REPORT_FIGURE_BYTES];
    if (spec->pc != NULL) {
        say(world, RUN_PART_WRITER, spec->origin, (const int64_t[]){1, 0, 1}, "its processor");
        return;
    }
    for (uint32_t i = 0; i < guest->writer_count; i++) {
        const struct guest_load *load = &guest->writers[i];
        uint64_t page_bytes = PAGE_BYTES * (uint64_t)world->scenario->divisor;
        bool at_start = load->first_page == 0;
        snprintf(text, sizeof text, "writer %u (%s%s%s)", i + 1,
                 report_size(load->page_count * page_bytes, size), at_start ? "" : " from ",
                 at_start ? "" : report_size(load->first_page * page_bytes, start));
        say(world, RUN_PART_WRITER, spec->origin, (const int64_t[]){i + 1, load->page_class, 0},
            text);
    }
    if (guest->replay.trace != NULL) {
        snprintf(text, sizeof text, "the trace of %s", guest->replay.trace->name);
        say(world, RUN_PART_WRITER, spec->origin,
            (const int64_t[]){guest->writer_count + 1, guest->replay.page_class, 0}, text);
    }
}

/* Those that it has at the sites of its replicas too. */
static void add_networks(struct report_text *text, const struct scenario *scenario,
                         const struct scenario_vm *vm)
{
    for (uint32_t site = 0; site == 0 || site < vm->replica.site_count; site++) {
        const struct scenario_vm *there =
            site == 0 ? vm : scenario_site_vm(scenario, vm->replica.site_vms[site]);
        for (uint32_t i = 0; i < there->nics.count; i++) {
            report_add(text, "%s%s", text->length > 0 ? " " : "",
                       scenario->networks[there->nics.items[i]].name);
        }
    }
}

static void say_vms(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->vm_count; i++) {
        const struct scenario_vm *vm = &world->scenario->vms[i];
        const struct vm_spec *spec = &world->vm_specs[i];
        struct content_layout content = guest_content(&spec->guest);
        const int64_t values[] = {vm->memory_bytes,
                                  vm->vcpus,
                                  world->nodes[vm->node].origin,
                                  (int64_t)content.zero_pages,
                                  (int64_t)content.compressible_pages,
                                  content.zero_at};
        struct report_text networks = {0};
        add_networks(&networks, world->scenario, vm);
        say(world, RUN_PART_VM, spec->origin, values, networks.bytes);
        if (world->scenario->nodes[vm->node].overcommits) {
            say(world, RUN_PART_USED, spec->origin, (const int64_t[]){scenario_used_memory(vm)},
                "");
        }
        if (!vm->running) {
            say(world, RUN_PART_OFF, spec->origin, NULL, "");
        }
        for (uint32_t k = 0; k < vm->disk_count; k++) {
            say(world, RUN_PART_PLACE, spec->origin, NULL,
                scenario_place_of(world->scenario, &vm->disks[k]).name);
        }
        say_writers(world, spec);
    }
}

/* Names the resources that the window shows as nested guests. */
static void say_resources(struct world *world)
{
    const uint32_t kind =
        recorder_kind_find(world->recorder, guest_record_kinds[GUEST_PART_RESOURCE].name);
    for (uint32_t i = 0; kind != SIM_NONE && i < world->scenario->resource_count; i++) {
        const struct scenario_resource *resource = &world->scenario->resources[i];
        const bool has_replica = resource->replica.source != NULL;
        if (resource->domain != NULL || has_replica) {
            recorder_want(world->recorder, kind);
            recorder_record(
                world->recorder, kind, world_origin_of(world, resource->name), 0,
                RECORD_VALUES(part_resource, .every = has_replica ? resource->replica.every_ns : 0),
                "");
        }
    }
}

static void say_disks(struct world *world, const struct scenario *full)
{
    for (uint32_t i = 0; i < world->scenario->disk_count; i++) {
        const struct scenario_disk *disk = world->scenario->disks[i];
        const int64_t values[] = {world_machine(world, disk->machine)->origin,
                                  full->disks[i]->size_bytes / world->scenario->divisor};
        say(world, RUN_PART_DISK, disk_origin(world->disks[i].disk), values,
            scenario_disk_has_sheet(disk) ? "data sheet" : disk_models[disk->model].name);
    }
}

/* On a cable each end owns what it sends, and receives what the other owns: each direction is said once. */
static void say_links(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->link_count; i++) {
        const struct scenario_link *part = &world->scenario->links[i];
        const struct scenario_network *network = &world->scenario->networks[part->network];
        const struct world_link *link = &world->links[i];
        int64_t values[] = {world->networks[part->network].origin,
                            world_machine(world, part->machine)->origin,
                            SIM_NONE,
                            network->rate_bps,
                            network->delay_ns,
                            1};
        say(world, RUN_PART_LINK, link_origin(link->from), values, "");
        if (link->owns_to) {
            values[5] = 0;
            say(world, RUN_PART_LINK, link_origin(link->to), values, "");
        }
    }
}

static void say_switches(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    for (uint32_t i = 0; i < scenario->switch_count; i++) {
        const struct scenario_switch *one = &scenario->switches[i];
        const int64_t origin = world_origin_of(world, one->name);
        say(world, RUN_PART_SWITCH, (uint32_t)origin,
            (const int64_t[]){world->networks[one->network].origin, one->number + 1}, "");
        for (uint32_t link = 0; link < scenario->link_count; link++) {
            if (scenario->links[link].at_switch == i) {
                say(world, RUN_PART_AT_SWITCH, link_origin(world->links[link].from), &origin, "");
                say(world, RUN_PART_AT_SWITCH, link_origin(world->links[link].to), &origin, "");
            }
        }
    }
}

static void say_lines(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->line_count; i++) {
        const struct scenario_line *line = &world->scenario->lines[i];
        const struct world_link *links = &world->links[world->scenario->link_count + i];
        for (uint32_t end = 0; end < 2; end++) {
            const int64_t values[] = {world_origin_of(world, line->name),
                                      world->networks[line->between.items[end]].origin,
                                      world->networks[line->between.items[1 - end]].origin,
                                      line->rate_bps, line->delay_ns};
            say(world, RUN_PART_LINE, link_origin(end == 0 ? links->from : links->to), values, "");
        }
    }
}

static void say_sites(struct world *world)
{
    const struct scenario *scenario = world->scenario;
    for (uint32_t i = 0; i < scenario->site_count; i++) {
        const struct scenario_site *site = &scenario->sites[i];
        const int64_t origin = world_origin_of(world, site->name);
        say(world, RUN_PART_SITE, (uint32_t)origin, NULL, "");
        for (uint32_t m = 0; m < site->machines.count; m++) {
            say(world, RUN_PART_AT_SITE, world_machine(world, site->machines.items[m])->origin,
                &origin, "");
        }
        for (uint32_t network = 0; network < scenario->network_count; network++) {
            if (scenario->networks[network].site == i) {
                say(world, RUN_PART_AT_SITE, world->networks[network].origin, &origin, "");
            }
        }
    }
}

static uint32_t origin_of(const struct world *world, struct scenario_part part)
{
    switch (part.kind) {
    case SCENARIO_NODE:
        return world->nodes[part.index].origin;
    case SCENARIO_CLIENT:
        return world->clients[part.index].origin;
    case SCENARIO_VM:
        return world->vm_specs[part.index].origin;
    default:
        return SIM_NONE;
    }
}

bool run_parts_ends_of(const struct scenario_item *item, struct scenario_part *from,
                       struct scenario_part *to)
{
    switch (item->kind) {
    case SCENARIO_PING:
        *from = item->action.ping.from;
        *to = item->action.ping.to;
        return true;
    case SCENARIO_REQUEST:
        *from = item->action.request.from;
        *to = item->action.request.to;
        return true;
    case SCENARIO_BULK:
        *from = item->action.bulk.from;
        *to = item->action.bulk.to;
        return true;
    case SCENARIO_VIDEO: /* the player asks, which is where the video goes to */
        *from = item->action.video.to;
        *to = item->action.video.from;
        return true;
    default:
        return false;
    }
}

static void say_traffic(struct world *world)
{
    for (uint32_t i = 0; i < world->scenario->item_count; i++) {
        struct scenario_part from, to;
        if (!run_parts_ends_of(&world->scenario->timeline[i], &from, &to))
            continue;
        const int64_t values[] = {origin_of(world, from), origin_of(world, to)};
        say(world, RUN_PART_TRAFFIC, world->action_origins[i], values, "");
    }
}

static void say_labels(struct world *world)
{
    want(world, RUN_PART_LABEL, RUN_PART_LABEL);
    for (uint32_t i = 0; i < world->scenario->name_count; i++) {
        const struct scenario_name *name = &world->scenario->names[i];
        const struct scenario_label *label = part_label(world->scenario, name->part);
        if (label != NULL) {
            say(world, RUN_PART_LABEL, sim_origin_find(world->sim, name->name), NULL, label->shown);
        }
    }
}

void run_parts_record(struct world *world, const struct scenario *full, sim_time at_most)
{
    SIM_ASSERT(sim_now(world->sim) == 0);
    want(world, RUN_PART_RUN, RUN_PART_TRAFFIC);
    want(world, RUN_PART_SITE, RUN_PART_PLACE);
    want(world, RUN_PART_USED, RUN_PART_USED);
    const struct scenario *scenario = world->scenario;
    struct report_text name = {0};
    if (scenario->divisor > 1) {
        report_add(&name, "scaled by %lld: ", (long long)scenario->divisor);
    }
    if (world->stand_in != NULL) {
        report_add(&name, "real processes: ");
    }
    report_add(&name, "%s", scenario->name != NULL ? scenario->name : "");
    say(world, RUN_PART_RUN, world->control_origin,
        (const int64_t[]){at_most, scenario->divisor > 1 ? scenario->divisor : 1}, name.bytes);
    if (world->stand_in != NULL) {
        want(world, RUN_PART_REAL, RUN_PART_REAL);
        say(world, RUN_PART_REAL, world->control_origin, NULL, "");
    }
    say_networks(world);
    say_machines(world);
    say_vms(world);
    say_resources(world);
    say_disks(world, full);
    say_links(world);
    say_switches(world);
    say_lines(world);
    say_sites(world);
    say_traffic(world);
    say_labels(world);
    picture_facts_begin(world);
}

#include "language/rules/scenario_rules.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "base/follow_on_errors.h"
#include "base/text_file.h"
#include "language/expression/expression.h"
#include "language/hosts/cpu_table.h"
#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_networks.h"
#include "language/hosts/scenario_sites.h"
#include "language/language_plug.h"
#include "language/loader.h"
#include "language/part_labels.h"
#include "language/rules/address_rules.h"
#include "language/rules/cpu_rules.h"
#include "language/rules/fabric_rules.h"
#include "language/rules/job_rules.h"
#include "language/rules/layout_rules.h"
#include "language/rules/pool_rules.h"
#include "language/rules/qos_rules.h"
#include "language/rules/replica_rules.h"
#include "language/rules/share_rules.h"
#include "language/rules/snapshot_rules.h"
#include "language/rules/state_rules.h"
#include "language/rules/storage_rules.h"
#include "language/rules/timeline_rules.h"
#include "language/rules/volume_rules.h"
#include "language/rules/workload_rules.h"
#include "language/storage/scenario_storage.h"
#include "language/timeline/action.h"
#include "language/user_services.h"
#include "language/vms/scenario_replay.h"
#include "language/vms/shipped_traces.h"
#include "sim/assert.h"
#include "vm/guest/guest.h"

#define PAGE_SIZE_BYTES 4096
/* A congested port takes most of its switch's buffer, which is larger in faster switches.
 * docs/internals/models.md has the sources. */
#define QUEUE_BYTES             (INT64_C(1) << 20)
#define PORT_QUEUE_BPS_PER_BYTE 1000
#define PORT_QUEUE_BYTES_MAX    20000000

/* ---- networks ------------------------------------------------------------------------------------------------------ */

static bool overlap(struct scenario_subnet a, struct scenario_subnet b)
{
    uint32_t prefix = a.prefix < b.prefix ? a.prefix : b.prefix;
    uint32_t mask = ~(UINT32_MAX >> prefix);
    return (a.address & mask) == (b.address & mask);
}

static void decide_subnets(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        struct scenario_network *network = &scenario->networks[i];
        if (network->subnet.prefix != 0) {
            continue;
        }
        if (i >= 255) {
            diagnostics_error(diagnostics, loader_place(network->source, "subnet"),
                              "network '%s' is beyond the 255th, so it needs a subnet of its own",
                              network->name);
            continue;
        }
        network->subnet = (struct scenario_subnet){UINT32_C(10) << 24 | (i + 1) << 16, 16};
    }
    for (uint32_t i = 0; i < scenario->network_count && scenario->network_count <= 1024; i++) {
        for (uint32_t j = 0; j < i; j++) {
            struct scenario_network *a = &scenario->networks[j], *b = &scenario->networks[i];
            if (a->subnet.prefix != 0 && b->subnet.prefix != 0 && overlap(a->subnet, b->subnet)) {
                diagnostics_error(diagnostics, loader_place(b->source, "subnet"),
                                  "the subnets of '%s' and '%s' overlap", a->name, b->name);
            }
        }
    }
}

static void decide_queues(struct scenario_network *network, struct diagnostics *diagnostics)
{
    bool is_given = network->queue_bytes != QUANTITY_ABSENT;
    int64_t share = network->rate_bps / PORT_QUEUE_BPS_PER_BYTE;
    network->queue_bytes = is_given ? network->queue_bytes : QUEUE_BYTES;
    if (network->port_queue_bytes == QUANTITY_ABSENT) {
        bool is_deep = !is_given && network->kind != SCENARIO_CABLE && share > QUEUE_BYTES;
        network->port_queue_bytes = !is_deep                       ? network->queue_bytes
                                    : share < PORT_QUEUE_BYTES_MAX ? share
                                                                   : PORT_QUEUE_BYTES_MAX;
    } else if (network->kind == SCENARIO_CABLE &&
               network->port_queue_bytes != network->queue_bytes) {
        diagnostics_error(diagnostics, loader_place(network->source, "port-queue"),
                          "port-queue: '%s' is a cable, which has no switch; use `queue`",
                          network->name);
    }
}

static void count_nics(const struct scenario_indices *nics, uint32_t *counts)
{
    for (uint32_t i = 0; i < nics->count; i++) {
        if (nics->items[i] != SIM_NONE) {
            counts[nics->items[i]]++;
        }
    }
}

static void check_networks(struct scenario *scenario, struct diagnostics *diagnostics)
{
    uint32_t *wired = arena_alloc(&scenario->arena, scenario->network_count * sizeof(*wired));
    uint32_t *all = arena_alloc(&scenario->arena, scenario->network_count * sizeof(*all));
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        count_nics(&scenario->nodes[i].nics, wired);
        count_nics(&scenario->nodes[i].nics, all);
    }
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        count_nics(&scenario->clients[i].nics, wired);
        count_nics(&scenario->clients[i].nics, all);
    }
    for (uint32_t i = 0; i < scenario->controller_count; i++) {
        count_nics(&scenario->controllers[i].nics, wired);
        count_nics(&scenario->controllers[i].nics, all);
    }
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        count_nics(&scenario->vms[i].networks, all);
    }
    for (uint32_t i = 0; i < scenario->network_count; i++) {
        const struct scenario_network *network = &scenario->networks[i];
        decide_queues(&scenario->networks[i], diagnostics);
        if (network->kind == SCENARIO_CABLE && wired[i] != 2) {
            diagnostics_error(diagnostics, loader_place(network->source, "kind"),
                              "the cable '%s' has %u NICs of machines on it; a cable has two ends",
                              network->name, (unsigned)wired[i]);
        }
        all[i] += (network->router != SIM_NONE) + network->reserved_count;
        /* Network and broadcast address are nobody's. */
        uint32_t hosts =
            network->subnet.prefix == 0 ? UINT32_MAX : (UINT32_MAX >> network->subnet.prefix) - 1;
        if (all[i] > hosts) {
            diagnostics_error(diagnostics, loader_place(network->source, "subnet"),
                              "'%s' has %u NICs and its subnet %u addresses", network->name,
                              (unsigned)all[i], (unsigned)hosts);
        }
    }
}

/* ---- machines ------------------------------------------------------------------------------------------------------ */

/* "; ... did you mean 8GiB?" for a size that is written in a decimal unit; otherwise "". */
static const char *binary_hint(const struct yaml_node *source, const char *key, int64_t bytes,
                               char *out, size_t capacity)
{
    char size[QUANTITY_TEXT_BYTES];
    const struct yaml_node *value =
        source != NULL && source->kind == YAML_NODE_SCALAR ? source : yaml_tree_get(source, key);
    const char *unit = value != NULL ? strpbrk(value->text, "kMGTmgt") : NULL;
    bool is_decimal =
        unit != NULL && (strncasecmp(unit + 1, "b", 1) == 0 || strcasestr(unit, "abyte") != NULL);
    out[0] = '\0';
    if (is_decimal) {
        int prefix = toupper((unsigned char)*unit);
        snprintf(out, capacity,
                 "; memory comes in powers of 1024, and this is %s: did you mean %.*s%ciB?",
                 quantity_print_rounded(QUANTITY_SIZE, bytes, size), (int)(unit - value->text),
                 value->text, prefix);
    }
    return out;
}

static void check_whole_pages(const struct yaml_node *source, const char *key, int64_t bytes,
                              struct diagnostics *diagnostics)
{
    char size[QUANTITY_TEXT_BYTES], hint[QUANTITY_ERROR_BYTES];
    if (bytes == QUANTITY_ABSENT) {
        return;
    }
    binary_hint(source, key, bytes, hint, sizeof hint);
    if (bytes % PAGE_SIZE_BYTES != 0) {
        diagnostics_error(diagnostics, loader_place(source, key),
                          "%s: %s is not a whole number of pages of 4KiB%s", key,
                          quantity_print(QUANTITY_SIZE, bytes, size), hint);
    } else if (hint[0] != '\0' && strcmp(key, "memory") == 0) {
        diagnostics_warning(diagnostics, loader_place(source, key), "%s: %s is in powers of 1000%s",
                            key, quantity_print(QUANTITY_SIZE, bytes, size), hint);
    }
}

static void check_tcp(const struct scenario_tcp *tcp, struct diagnostics *diagnostics)
{
    if (tcp->rto_min_ns != QUANTITY_ABSENT && tcp->rto_max_ns != QUANTITY_ABSENT &&
        tcp->rto_min_ns > tcp->rto_max_ns) {
        diagnostics_error(diagnostics, loader_place(tcp->source, "rto-min"),
                          "rto-min is above rto-max");
    }
}

static void decide_node(struct scenario_node *node, struct diagnostics *diagnostics)
{
    const char *refused = cpu_table_refuses_paging(node->cpu, node->paging);
    if (refused != NULL) {
        diagnostics_error(diagnostics, loader_place(node->source, "paging"),
                          "'%s' cannot have paging: %s; %s", node->name,
                          scenario_paging_word(node->paging), refused);
        return;
    }
    if (node->paging == SCENARIO_PAGING_AUTO) {
        node->paging = cpu_table_paging(node->cpu);
    }
    refused = cpu_table_refuses_dirty_log(node->cpu, node->paging, node->dirty_log);
    if (refused != NULL) {
        diagnostics_error(diagnostics, loader_place(node->source, "dirty-log"),
                          "'%s' cannot have dirty-log: %s; %s", node->name,
                          scenario_dirty_log_word(node->dirty_log), refused);
        return;
    }
    if (node->dirty_log == SCENARIO_DIRTY_LOG_AUTO) {
        node->dirty_log = cpu_table_dirty_log(node->cpu, node->paging);
    }
}

static void check_machines(struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        struct scenario_node *node = &scenario->nodes[i];
        decide_node(node, diagnostics);
        check_whole_pages(node->source, "memory", node->memory_bytes, diagnostics);
        check_tcp(&node->tcp, diagnostics);
    }
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        check_tcp(&scenario->clients[i].tcp, diagnostics);
    }
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        check_tcp(&scenario->sans[i].tcp, diagnostics);
    }
}

/* ---- VMs ----------------------------------------------------------------------------------------------------------- */

static bool has_nic(const struct scenario_indices *nics, uint32_t network)
{
    for (uint32_t i = 0; i < nics->count; i++) {
        if (nics->items[i] == network) {
            return true;
        }
    }
    return false;
}

static void warn_of_reserve(const struct scenario_node *node, int64_t used_bytes,
                            struct diagnostics *diagnostics)
{
    char used[QUANTITY_TEXT_BYTES], kept[QUANTITY_TEXT_BYTES], left[QUANTITY_TEXT_BYTES];
    diagnostics_warning(
        diagnostics, loader_place(node->source, "memory"),
        "'%s' keeps %s for itself and has %s left, but the VMs that start on it have %s; they run, "
        "but not all of them could start there again. If `memory` is what the host leaves to VMs, "
        "write `reserve: 0B`",
        node->name, quantity_print_rounded(QUANTITY_SIZE, scenario_node_reserve(node), kept),
        quantity_print_rounded(QUANTITY_SIZE, scenario_node_room(node), left),
        quantity_print_rounded(QUANTITY_SIZE, used_bytes, used));
}

static void check_vm_fits(struct scenario *scenario, struct diagnostics *diagnostics)
{
    char need[QUANTITY_TEXT_BYTES], have[QUANTITY_TEXT_BYTES];
    int64_t *used = arena_alloc(&scenario->arena, scenario->node_count * sizeof(*used));
    bool *reported = arena_alloc(&scenario->arena, scenario->node_count * sizeof(*reported));
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        if (vm->node == SIM_NONE || vm->memory_bytes == QUANTITY_ABSENT ||
            scenario->nodes[vm->node].memory_bytes == QUANTITY_ABSENT) {
            continue;
        }
        const struct scenario_node *node = &scenario->nodes[vm->node];
        used[vm->node] += vm->running ? scenario_least_memory(vm) : 0;
        quantity_print(QUANTITY_SIZE, node->memory_bytes, have);
        if (vm->startup_bytes > scenario_node_capacity(node)) {
            diagnostics_error(diagnostics, loader_place(vm->source, "memory"),
                              "'%s' has %s of memory and its node '%s' %s", vm->name,
                              quantity_print(QUANTITY_SIZE, vm->startup_bytes, need), node->name,
                              have);
            reported[vm->node] = true;
        }
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_node *node = &scenario->nodes[i];
        if (node->memory_bytes != QUANTITY_ABSENT && used[i] > scenario_node_capacity(node) &&
            !reported[i]) {
            diagnostics_error(diagnostics, loader_place(node->source, "memory"),
                              "the VMs that start on '%s' have %s of memory and it has %s",
                              node->name, quantity_print(QUANTITY_SIZE, used[i], need),
                              quantity_print(QUANTITY_SIZE, node->memory_bytes, have));
        } else if (used[i] > scenario_node_room(node) && scenario_node_reserve(node) > 0 &&
                   !reported[i]) {
            warn_of_reserve(node, used[i], diagnostics);
        }
    }
}

static void check_loads(const struct scenario_vm *vm, const struct scenario_load *loads,
                        uint32_t count, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct scenario_load *load = &loads[i];
        check_whole_pages(load->source, "pages", load->pages_bytes, diagnostics);
        check_whole_pages(load->source, "start", load->start_bytes, diagnostics);
        if (load->pages_bytes != QUANTITY_ABSENT && load->start_bytes != QUANTITY_ABSENT &&
            vm->memory_bytes != QUANTITY_ABSENT &&
            load->start_bytes + load->pages_bytes > vm->memory_bytes) {
            char size[QUANTITY_TEXT_BYTES];
            diagnostics_error(diagnostics, loader_place(load->source, "pages"),
                              "this range ends beyond the memory of '%s' (%s)", vm->name,
                              quantity_print(QUANTITY_SIZE, vm->memory_bytes, size));
        }
    }
}

static void check_trace(const struct scenario *scenario, const struct scenario_vm *vm,
                        bool ignore_files, struct diagnostics *diagnostics)
{
    const struct scenario_trace *trace = &vm->guest.trace;
    char path[PATH_MAX], quoted[DIAGNOSTICS_QUOTE_BYTES];
    if (trace->source == NULL || trace->file == NULL) {
        return;
    }
    check_whole_pages(trace->source, "offset", trace->offset_bytes, diagnostics);
    if (trace->offset_bytes != QUANTITY_ABSENT && vm->memory_bytes != QUANTITY_ABSENT &&
        trace->offset_bytes >= vm->memory_bytes) {
        diagnostics_error(diagnostics, loader_place(trace->source, "offset"),
                          "this is beyond the memory of '%s'", vm->name);
    }
    if (!scenario_path(scenario, trace->file, path, sizeof(path))) {
        diagnostics_error(diagnostics, loader_place(trace->source, "file"), "the path is too long");
    } else if (!ignore_files && access(path, R_OK) != 0) {
        diagnostics_error(diagnostics, loader_place(trace->source, "file"),
                          "the file %s cannot be read (paths are relative to the scenario's)%s",
                          diagnostics_quote(path, quoted), text_file_path_hint(path));
    }
}

static void check_like(const struct scenario *scenario, const struct scenario_vm *vm,
                       bool ignore_files, struct diagnostics *diagnostics)
{
    const struct scenario_guest *guest = &vm->guest;
    const struct shipped_trace *shipped = shipped_trace(guest->like);
    char path[PATH_MAX], need[QUANTITY_TEXT_BYTES], have[QUANTITY_TEXT_BYTES];
    struct scenario_replay replay;
    if (shipped == NULL) {
        return;
    }
    if (guest->trace.source != NULL) {
        diagnostics_error(diagnostics, loader_place(guest->source, "trace"),
                          "'like' and 'trace' cannot be combined");
        return;
    }
    if (guest->scale != QUANTITY_ABSENT && vm->memory_bytes != QUANTITY_ABSENT &&
        guest->scale * shipped->memory_bytes > vm->memory_bytes) {
        diagnostics_error(
            diagnostics, loader_place(vm->source, "memory"),
            "'%s' has %s of memory; like %s at scale %lld it needs %s", vm->name,
            quantity_print(QUANTITY_SIZE, vm->memory_bytes, have), shipped->word,
            (long long)guest->scale,
            quantity_print(QUANTITY_SIZE, guest->scale * shipped->memory_bytes, need));
    }
    if (!ignore_files && scenario_guest_replay(guest, &replay) &&
        !scenario_replay_path(scenario, &replay, path, sizeof(path))) {
        diagnostics_error(diagnostics, loader_place(guest->source, "like"),
                          "the trace of '%s' is not installed: %s is missing", shipped->word, path);
    }
}

static void check_guest(const struct scenario *scenario, const struct scenario_vm *vm,
                        bool ignore_files, struct diagnostics *diagnostics)
{
    const struct scenario_guest *guest = &vm->guest;
    const struct scenario_content *content = &guest->content;
    if (content->zero_ppb != QUANTITY_ABSENT && content->compressible_ppb != QUANTITY_ABSENT &&
        content->zero_ppb + content->compressible_ppb > QUANTITY_WHOLE_PPB) {
        diagnostics_error(diagnostics, loader_place(guest->source, "content"),
                          "zero and compressible are more than 100%% together");
    }
    check_loads(vm, guest->writers, guest->writer_count, diagnostics);
    check_loads(vm, guest->reads, guest->read_count, diagnostics);
    check_trace(scenario, vm, ignore_files, diagnostics);
    check_like(scenario, vm, ignore_files, diagnostics);
    check_tcp(&guest->tcp, diagnostics);
    if (guest->service_count > GUEST_SERVICES_MAX) {
        diagnostics_error(diagnostics, loader_place(guest->source, "services"),
                          "%u services; a guest has at most %u", (unsigned)guest->service_count,
                          GUEST_SERVICES_MAX);
        return;
    }
    for (uint32_t i = 0; i < guest->service_count; i++) {
        for (uint32_t j = 0; j < i; j++) {
            if (guest->services[i].port == guest->services[j].port &&
                guest->services[i].port != QUANTITY_ABSENT) {
                diagnostics_error(diagnostics, loader_place(guest->services[i].source, "port"),
                                  "port %d has a service already", (int)guest->services[i].port);
            }
        }
    }
}

static void check_vms(struct scenario *scenario, bool ignore_files, struct diagnostics *diagnostics)
{
    check_vm_fits(scenario, diagnostics);
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const struct scenario_vm *vm = &scenario->vms[i];
        check_whole_pages(vm->source, "memory", vm->startup_bytes, diagnostics);
        check_guest(scenario, vm, ignore_files, diagnostics);
        workload_rules_apply(scenario, &scenario->vms[i], diagnostics);
        if (vm->announce.spacing_ns != QUANTITY_ABSENT &&
            vm->announce.spacing_max_ns != QUANTITY_ABSENT &&
            vm->announce.spacing_ns > vm->announce.spacing_max_ns) {
            diagnostics_error(diagnostics, loader_place(vm->announce.source, "spacing"),
                              "spacing is above spacing-max");
        }
        for (uint32_t j = 0; j < vm->nics.count && vm->node != SIM_NONE; j++) {
            uint32_t network = vm->nics.items[j];
            const struct scenario_node *node = &scenario->nodes[vm->node];
            if (network != SIM_NONE && !has_nic(&node->nics, network)) {
                diagnostics_unconnected(diagnostics, loader_place(vm->source, "nics"),
                                        "'%s' has a NIC on '%s', and its node '%s' has none there",
                                        vm->name, scenario->networks[network].name, node->name);
            }
        }
    }
}

static void check_shown(const struct expression *shown, struct diagnostics *diagnostics)
{
    if (shown != NULL && strlen(shown->text) > SCENARIO_COLUMN_BYTES_MAX) {
        diagnostics_error(diagnostics, shown->place,
                          "longer than what a column may show (%u characters)",
                          SCENARIO_COLUMN_BYTES_MAX);
    }
}

/* A table has room for so many columns, and only numbers have a smallest and a largest. */
static void check_report(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    const struct expression *best = scenario->best.of;
    if (scenario->report_count > SCENARIO_COLUMNS_MAX) {
        diagnostics_error(diagnostics, loader_place(scenario->source, "report"),
                          "report: more columns than a table may have (%u)", SCENARIO_COLUMNS_MAX);
    }
    for (uint32_t i = 0; i < scenario->report_count; i++) {
        check_shown(scenario->report[i].show, diagnostics);
    }
    check_shown(best, diagnostics);
    bool checked =
        best != NULL && best->reference_count > 0 && best->references[0].property != NULL;
    if (checked && (best->root->type == EXPRESSION_TRUTH || best->root->type == EXPRESSION_WORD)) {
        diagnostics_error(
            diagnostics, best->place,
            "best: %s is not a quantity, and has neither a smallest nor a largest value",
            best->text);
    }
}

/* Unsolicited data is safe only where no write is ever sent again by another way (M1 of
 * san/iscsi/iscsi_paths.h). */
static void check_bursts(const struct scenario *scenario, struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < scenario->san_count; i++) {
        const struct scenario_san *san = &scenario->sans[i];
        if (san->first_burst_bytes <= 0) {
            continue;
        }
        bool other_ways = scenario_is_multipath(san);
        for (uint32_t lun = 0; lun < san->lun_count; lun++) {
            other_ways = other_ways || san->luns[lun].shared || san->luns[lun].cluster != SIM_NONE;
        }
        if (other_ways) {
            diagnostics_error(
                diagnostics, loader_place(san->source, "first-burst"),
                "first-burst: needs one controller, one portal and no shared or clustered LUN; "
                "otherwise a delayed write could overwrite a newer one");
        } else if (san->first_burst_bytes < 512 ||
                   (san->max_burst_bytes > 0 && san->first_burst_bytes > san->max_burst_bytes)) {
            diagnostics_error(diagnostics, loader_place(san->source, "first-burst"),
                              "first-burst: must be 0B, or from 512B up to `max-burst`");
        }
    }
}

void scenario_rules_apply(struct scenario *scenario, const struct scenario *full, bool ignore_files,
                          struct diagnostics *diagnostics)
{
    uint64_t reports = diagnostics_reports(diagnostics);
    part_labels_apply(scenario, diagnostics);
    if (scenario->has_servers) {
        language_plug()->complete_images(scenario, diagnostics);
    }
    state_rules_decide(scenario, diagnostics);
    layout_rules_create(scenario, diagnostics);
    snapshot_rules_want_imported(scenario);
    memory_rules_apply(scenario, diagnostics);
    replica_rules_add_standbys(scenario, diagnostics);
    decide_subnets(scenario, diagnostics);
    site_rules_apply(scenario, diagnostics);
    address_rules_apply(scenario, diagnostics);
    fabric_rules_decide(scenario, diagnostics);
    check_networks(scenario, diagnostics);
    check_machines(scenario, diagnostics);
    cluster_rules_apply(scenario, diagnostics);
    check_vms(scenario, ignore_files, diagnostics);
    pool_rules_apply(scenario, diagnostics);
    storage_rules_apply(scenario, diagnostics);
    replica_rules_apply(scenario, diagnostics);
    volume_rules_apply(scenario, diagnostics);
    layout_rules_apply(scenario, diagnostics);
    cluster_rules_check_storage(scenario, diagnostics);
    share_rules_check(scenario, diagnostics);
    software_rules_apply(scenario, diagnostics);
    cpu_rules_apply(scenario, diagnostics);
    if (scenario->has_servers) {
        language_plug()->check_guests(scenario, diagnostics);
    }
    group_rules_apply(scenario, diagnostics);
    qos_rules_apply(scenario, diagnostics);
    state_rules_check(scenario, diagnostics);
    check_bursts(scenario, diagnostics);
    timeline_rules_apply(scenario, diagnostics);
    job_rules_check_orders(scenario, diagnostics);
    if (diagnostics_reports(diagnostics) == reports) {
        snapshot_rules_apply(scenario, full, diagnostics);
    }
    fabric_rules_check_users(scenario, diagnostics);
    check_report(scenario, diagnostics);
    for (uint32_t i = 0; i < scenario->item_count && diagnostics_reports(diagnostics) == reports;
         i++) {
        if (action_of(&scenario->timeline[i])->add_steps != NULL) {
            action_of(&scenario->timeline[i])->add_steps(scenario, i, diagnostics);
        }
    }
}

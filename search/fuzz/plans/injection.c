/* search/fuzz/plans/injection.c - fills in a pattern of the catalog. */
#include "search/fuzz/plans/injection.h"

#include "language/hosts/scenario_clusters.h"
#include "language/hosts/scenario_machines.h"
#include "language/storage/scenario_layout.h"
#include "language/storage/scenario_places.h"
#include "language/timeline/action.h"
#include "language/timeline/fault_table.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"
#include "language/yaml/yaml_flow.h"
#include "search/fuzz/plans/safe_values.h"
#include "servers/plans/server_containers.h"
#include "servers/plans/servers.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/chance.h"

#include <inttypes.h>
#include <string.h>

/* The largest clock drift in a world with clusters, which may allow less, and in one without. */
#define CLUSTER_DRIFT_PPB_MAX (QUANTITY_WHOLE_PPB / 5)
#define STANDALONE_DRIFT_PPB  (QUANTITY_WHOLE_PPB / 100)

/* The state of expanding one injection's pattern. */
struct writer {
    const struct injection *injection;
    const struct scenario *scenario;
    struct sketch *sketch;
    const char *name; /* The value of $I. */
    struct chance chance;
    uint64_t draws;
};

static uint32_t draw_below(struct writer *w, uint32_t bound)
{
    return (uint32_t)chance_below(w->chance, w->draws++, bound);
}

const char *const injection_choice_names[CHOICES] = {
    "other-node", "controller", "client",    "vm",      "place",   "disk",
    "growth",     "nic-use",    "container", "command", "station", "peers"};

void injection_choose(struct injection *injection, enum injection_choice choice, uint32_t value)
{
    injection->chosen |= 1U << choice;
    injection->choices[choice] = value;
}

uint32_t injection_choice(const struct injection *injection, enum injection_choice choice)
{
    if ((injection->chosen >> choice & 1U) != 0) {
        return injection->choices[choice];
    }
    /* The seed is random itself, so one choice needs no draw. */
    if (choice == CHOICE_OTHER_NODE) {
        return injection->seed;
    }
    const char *name = injection_choice_names[choice];
    return (uint32_t)chance_below(chance_key(injection->seed, "fuzz.choice", name), 0, INT32_MAX);
}

/* Returns the key of the draws that fill in the pattern, one after the other. */
static struct chance pattern_chance(const struct injection *injection)
{
    return chance_key(injection->seed, "fuzz.details", "");
}

/* The order in which the targets of CATALOG_MACHINE are numbered. */
static const enum scenario_part_kind machine_kinds[] = {SCENARIO_NODE, SCENARIO_CONTROLLER,
                                                        SCENARIO_CLIENT, SCENARIO_SAN};

uint32_t injection_target_count(const struct scenario *scenario, enum scenario_part_kind kind)
{
    if (kind != CATALOG_MACHINE) {
        return scenario_part_count(scenario, kind);
    }
    uint32_t count = 0;
    for (size_t i = 0; i < ARRAY_LENGTH(machine_kinds); i++) {
        count += scenario_part_count(scenario, machine_kinds[i]);
    }
    return count;
}

struct scenario_part injection_part(const struct scenario *scenario, enum scenario_part_kind kind,
                                    uint32_t index)
{
    index %= injection_target_count(scenario, kind);
    if (kind != CATALOG_MACHINE) {
        return (struct scenario_part){kind, index};
    }
    const enum scenario_part_kind *each = machine_kinds;
    for (; index >= scenario_part_count(scenario, *each); each++) {
        index -= scenario_part_count(scenario, *each);
    }
    return (struct scenario_part){*each, index};
}

uint32_t injection_machine_number(const struct scenario *scenario, struct scenario_part machine)
{
    uint32_t number = machine.index;
    for (const enum scenario_part_kind *each = machine_kinds; *each != machine.kind; each++) {
        number += scenario_part_count(scenario, *each);
    }
    return number;
}

struct scenario_part injection_target(const struct injection *injection,
                                      const struct scenario *scenario)
{
    return injection_part(scenario, catalog[injection->row].target, injection->target);
}

struct scenario_part injection_named_part(const struct injection *injection,
                                          const struct scenario *scenario, char variable)
{
    if (variable == 'C') {
        return injection_part(scenario, SCENARIO_CONTROLLER,
                              injection_choice(injection, CHOICE_CONTROLLER));
    }
    if (variable == 'K') {
        return injection_part(scenario, SCENARIO_CLIENT,
                              injection_choice(injection, CHOICE_CLIENT));
    }
    if (variable == 'V') {
        return injection_part(scenario, SCENARIO_VM, injection_choice(injection, CHOICE_VM));
    }

    uint32_t node = injection_choice(injection, CHOICE_OTHER_NODE) % scenario->node_count;
    if (variable == 'R') {
        node += 1 + (uint32_t)chance_below(pattern_chance(injection), 0, scenario->node_count - 1);
    } else if (scenario_same_part(injection_target(injection, scenario),
                                  (struct scenario_part){SCENARIO_NODE, node})) {
        node++;
    }
    return injection_part(scenario, SCENARIO_NODE, node);
}

/* Returns whether the row would leave VMs off permanently in a scenario that has expectations.
 * No undo step restarts the VMs that volume maintenance stops, which matters only to an
 * expectation. */
static bool stops_vms_permanently(const struct scenario *scenario, const struct catalog_row *row)
{
    if (scenario->expect_count == 0 || !catalog_has(row, CATALOG_CLOSES_VOLUME)) {
        return false;
    }
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        if (scenario->volumes[i]->maintenance == SCENARIO_MAINTENANCE_STOPS) {
            return true;
        }
    }
    return false;
}

/* Returns whether any node migrates over several connections. */
static bool has_streams(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct scenario_migration_rules *rules = &scenario->nodes[i].migration;
        if (rules->streams > 1 || rules->transport == SCENARIO_TRANSPORT_SMB) {
            return true;
        }
    }
    return false;
}

static bool has_pool(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->cluster_count; i++) {
        if (scenario->clusters[i].pool.layout != NULL) {
            return true;
        }
    }
    return false;
}

/* Returns whether some VM has one of the things that `count` counts. */
static bool any_vm_has(const struct scenario *scenario,
                       uint32_t (*count)(const struct scenario *, uint32_t))
{
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        if (count(scenario, vm) > 0) {
            return true;
        }
    }
    return false;
}

/* Returns whether the scenario has what the row's traits require. */
static bool supports_traits(const struct scenario *scenario, const struct catalog_row *row)
{
    return (!catalog_has(row, CATALOG_NEEDS_POOL) || has_pool(scenario)) &&
           (!catalog_has(row, CATALOG_NEEDS_STREAMS) || has_streams(scenario)) &&
           (!catalog_has(row, CATALOG_NEEDS_IMAGE) || scenario_boots_images(scenario)) &&
           (!catalog_has(row, CATALOG_NEEDS_ISOLATED) ||
            any_vm_has(scenario, servers_container_count)) &&
           (!catalog_has(row, CATALOG_TAKES_TWO_DOWN) || scenario->node_count > 1);
}

/* Returns whether the scenario has enough parts for the variables in the row's pattern. */
static bool supports_variables(const struct scenario *scenario, const struct catalog_row *row)
{
    return (scenario->node_count > 0 || !catalog_uses(row, 'N')) &&
           (scenario->node_count > 1 || !catalog_uses(row, 'R')) &&
           (scenario->vm_count > 0 || !catalog_uses(row, 'V')) &&
           (scenario->client_count > 0 || !catalog_uses(row, 'K')) &&
           (scenario->controller_count > 0 || !catalog_uses(row, 'C')) &&
           (!catalog_uses(row, 'Y') || any_vm_has(scenario, servers_offer_count)) &&
           (!catalog_uses(row, 'Q') || servers_count_with_data(scenario) > 1);
}

bool injection_fits(const struct scenario *scenario, const struct catalog_row *row)
{
    return injection_target_count(scenario, row->target) > 0 &&
           !stops_vms_permanently(scenario, row) && supports_traits(scenario, row) &&
           supports_variables(scenario, row);
}

sim_time injection_duration(const struct injection *injection)
{
    const struct catalog_row *row = &catalog[injection->row];
    bool has_duration = catalog_uses(row, 'D') || catalog_has_steps(row);
    return has_duration && injection->duration != INJECTION_PERMANENT ? injection->duration : 0;
}

void injection_add_down(const struct injection *injection, const struct scenario *scenario,
                        struct scenario_parts *down)
{
    const struct catalog_row *row = &catalog[injection->row];
    if (catalog_has(row, CATALOG_TAKES_DOWN | CATALOG_TAKES_TWO_DOWN)) {
        struct scenario_part target = injection_target(injection, scenario);
        down->items[down->count++] =
            target.kind == SCENARIO_VM
                ? (struct scenario_part){SCENARIO_NODE, scenario->vms[target.index].node}
                : target;
    }
    if (catalog_has(row, CATALOG_TAKES_TWO_DOWN)) {
        down->items[down->count++] = injection_named_part(injection, scenario, 'N');
    }
}

/* Returns the part's name, quoted if it would be ambiguous in YAML. */
static const char *yaml_name(struct writer *w, struct scenario_part part)
{
    const char *name = scenario_part_name(w->scenario, part);
    return yaml_plain_ambiguity(name) != NULL ? arena_print(&w->sketch->arena, "'%s'", name) : name;
}

/* Returns a YAML list of the nodes that are in `parts` or, if `is_member` is false, of all other
 * nodes. */
static const char *node_list(struct writer *w, const struct scenario_parts *parts, bool is_member)
{
    const char *list = "";
    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        if (scenario_lists_node(parts, i) == is_member) {
            list = arena_print(&w->sketch->arena, "%s%s, ", list,
                               yaml_name(w, (struct scenario_part){SCENARIO_NODE, i}));
        }
    }
    return arena_print(&w->sketch->arena, "[%s]", list);
}

/* Returns $W (all VMs with an image) or $X (`only_servers`) if `kind` is SCENARIO_VM. Otherwise returns
 * $E (all nodes except the target, $N if the pattern has it, and the nodes of clients). */
static const char *guest_list(struct writer *w, enum scenario_part_kind kind, uint32_t target,
                              bool only_servers)
{
    bool has_other = catalog_uses(&catalog[w->injection->row], 'N');
    uint32_t other =
        has_other ? injection_named_part(w->injection, w->scenario, 'N').index : SIM_NONE;
    const char *list = "";
    for (uint32_t i = 0; i < scenario_part_count(w->scenario, kind); i++) {
        const struct scenario_part part = {kind, i};
        bool is_listed = kind == SCENARIO_VM
                             ? w->scenario->vms[i].guest.image != NULL
                             : i != target && i != other && !servers_is_exempt(w->scenario, part);
        if (is_listed && (!only_servers || servers_is_server(w->scenario, i))) {
            list = arena_print(&w->sketch->arena, "%s%s, ", list, yaml_name(w, part));
        }
    }
    return arena_print(&w->sketch->arena, "[%s]", list);
}

/* Returns $F, the key that names one of the VM's isolated containers, or "" if it has none. */
static const char *container_key(struct writer *w, uint32_t vm)
{
    const char *name =
        servers_container(w->scenario, vm, injection_choice(w->injection, CHOICE_CONTAINER));
    return name != NULL ? arena_print(&w->sketch->arena, ", service: '%s'", name) : "";
}

/* Returns $Q: all servers that keep data, or a random majority of them. For SCENARIO_NODE, the
 * list names their nodes. */
static const char *draw_server_list(struct writer *w, enum scenario_part_kind kind)
{
    const struct scenario *scenario = w->scenario;
    uint32_t remaining = servers_count_with_data(scenario);
    uint32_t wanted =
        draw_below(w, 3) == 0 && !w->injection->takes_all ? (remaining / 2) + 1 : remaining;
    struct scenario_parts nodes = {arena_alloc(&w->sketch->arena, remaining * sizeof *nodes.items),
                                   0};
    const char *vms = "";
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (servers_keeps_data(scenario, i) && draw_below(w, remaining--) < wanted - nodes.count) {
            nodes.items[nodes.count++] =
                (struct scenario_part){SCENARIO_NODE, scenario->vms[i].node};
            vms = arena_print(&w->sketch->arena, "%s%s, ", vms,
                              yaml_name(w, (struct scenario_part){SCENARIO_VM, i}));
        }
    }
    return kind == SCENARIO_NODE ? node_list(w, &nodes, true)
                                 : arena_print(&w->sketch->arena, "[%s]", vms);
}

/* Returns $P, a clock drift that every cluster tolerates. Leases are safe only while the clocks
 * stay within the error that their cluster assumes. */
static const char *allowed_drift(struct writer *w)
{
    int64_t drift_ppb =
        w->scenario->cluster_count > 0 ? CLUSTER_DRIFT_PPB_MAX : STANDALONE_DRIFT_PPB;
    for (uint32_t i = 0; i < w->scenario->cluster_count; i++) {
        drift_ppb = min_i64(drift_ppb, w->scenario->clusters[i].clock_error_ppb);
    }
    return quantity_print(QUANTITY_DRIFT, drift_ppb,
                          arena_alloc(&w->sketch->arena, QUANTITY_TEXT_BYTES));
}

/* Returns $S: a shared volume or a share if there is any, or else a LUN or a disk. Failing that
 * it returns a node, which makes the loader reject the item. */
static struct scenario_part draw_place(struct writer *w)
{
    const struct scenario *scenario = w->scenario;
    const uint32_t place = injection_choice(w->injection, CHOICE_PLACE);
    if (scenario_file_system_count(scenario) > 0) {
        return scenario_file_system_at(scenario, place % scenario_file_system_count(scenario));
    }
    if (scenario->lun_count > 0 && draw_below(w, 3) > 0) {
        return injection_part(scenario, SCENARIO_LUN, place);
    }
    return injection_part(scenario, scenario->disk_count > 0 ? SCENARIO_DISK : SCENARIO_NODE,
                          place);
}

/* Returns $G, the keys that name a disk of the VM and its new size. A SCSI disk is preferred,
 * because other disks cannot grow while the VM is on. */
static const char *larger_disk(struct writer *w, const struct scenario_vm *vm)
{
    uint32_t first = injection_choice(w->injection, CHOICE_DISK), chosen = 0;
    for (uint32_t i = 0; i < vm->disk_count; i++) {
        uint32_t disk = (first % vm->disk_count + i) % vm->disk_count;
        if (i == 0 || vm->disks[disk].bus == SCENARIO_SCSI) {
            chosen = disk;
        }
    }
    int64_t bytes = vm->disk_count > 0 ? vm->disks[chosen].size_bytes : 0;
    /* Keep the size unless the row resizes the replica too: a replica that stays smaller would
     * be a permanent fault. */
    bool omits_replica =
        vm->replica.site_count > 0 && !catalog_has_steps(&catalog[w->injection->row]);
    if (!omits_replica) {
        uint32_t quarters = 1 + (injection_choice(w->injection, CHOICE_GROWTH) % 4);
        bytes += bytes / 4 * quarters;
    }
    bytes *= w->scenario->divisor;
    return arena_print(&w->sketch->arena, "disk: %u, size: %" PRId64 "KiB", chosen + 1,
                       bytes / 1024);
}

/* Returns $A, the item's action as YAML. Returns NULL unless the item is an order that takes
 * nothing down and needs no other order to undo it. */
static const char *repeated_action(const struct scenario_item *item, struct arena *arena)
{
    static const bool can_be_repeated[SCENARIO_ACTIONS_MAX] = {
        [SCENARIO_MIGRATE] = true,        [SCENARIO_QUICK_MIGRATE] = true,
        [SCENARIO_MOVE_VM] = true,        [SCENARIO_RESTART] = true,
        [SCENARIO_MOVE_STORAGE] = true,   [SCENARIO_ADD_DISK] = true,
        [SCENARIO_REMOVE_DISK] = true,    [SCENARIO_SNAPSHOT] = true,
        [SCENARIO_APPLY_SNAPSHOT] = true, [SCENARIO_DELETE_SNAPSHOT] = true,
        [SCENARIO_EXPORT] = true,         [SCENARIO_IMPORT] = true,
        [SCENARIO_BACKUP] = true,         [SCENARIO_RESTORE] = true,
        [SCENARIO_MOVE_VOLUME] = true,    [SCENARIO_PUT_FILE] = true,
    };
    const char *word = action_of(item)->word;
    const struct yaml_node *action =
        item->of_drain || item->of_plan ? NULL : yaml_tree_get(item->source, word);
    return action != NULL && can_be_repeated[item->kind]
               ? arena_print(arena, "%s: %s", word, yaml_flow_text(arena, action))
               : NULL;
}

/* Returns the text in double quotes, escaped for YAML and for the variables of `vary`. */
static const char *quoted(struct arena *arena, const char *text)
{
    char *out = arena_alloc(arena, (strlen(text) * strlen("\\x00")) + sizeof "\"\""), *end = out;
    *end++ = '"';
    for (; *text != '\0'; text++) {
        if (*text == '\n') {
            end = stpcpy(end, "\\n");
        } else if ((unsigned char)*text < ' ') {
            end += sprintf(end, "\\x%02x", (unsigned)*text);
        } else {
            const char *escape = "";
            if (*text == '$') {
                escape = "$";
            } else if (*text == '"' || *text == '\\') {
                escape = "\\";
            }
            end = stpcpy(end, escape);
            *end++ = *text;
        }
    }
    *end = '"';
    return out;
}

/* Returns $Y, or $Z if `undoes` is set. Returns NULL if the target offers no such command. */
static const char *offer_keys(struct writer *w, bool undoes)
{
    struct arena *arena = &w->sketch->arena;
    const struct scenario_offer *offer =
        servers_offer(w->scenario, injection_target(w->injection, w->scenario).index,
                      injection_choice(w->injection, CHOICE_COMMAND));
    if (offer == NULL || (offer->undo != NULL) != catalog_uses(&catalog[w->injection->row], 'Z')) {
        return NULL;
    }
    return arena_print(
        arena, "run: %s%s%s, timeout: %s", quoted(arena, undoes ? offer->undo : offer->run),
        offer->user != NULL ? ", user: " : "",
        offer->user != NULL ? quoted(arena, offer->user) : "",
        sketch_time(w->sketch, undoes ? servers_undo_timeout(offer) : offer->timeout_ns));
}

/* Returns the text for the pattern variable with this letter (see catalog.h). */
static const char *expand_variable(struct writer *w, char letter)
{
    const struct scenario *scenario = w->scenario;
    const struct schema_key *delay = fault_table[FAULT_DELAY].key;
    const struct schema_key *use = schema_key_find(action_table[SCENARIO_BIND]->map, "use");
    struct scenario_part target = injection_target(w->injection, scenario);
    struct scenario_part parts[INJECTION_DOWN_MAX];
    struct scenario_parts down = {parts, 0};

    switch (letter) {
    case 'A':
        return repeated_action(&scenario->timeline[target.index], &w->sketch->arena);
    case 'T':
        return yaml_name(w, target);
    case 'D':
        return sketch_time(w->sketch, w->injection->duration);
    case 'L':
        return safe_value(&w->sketch->arena, delay, scenario,
                          draw_below(w, safe_value_count(delay, scenario)));
    case 'U':
        return safe_value(&w->sketch->arena, use, scenario,
                          injection_choice(w->injection, CHOICE_NIC_USE) %
                              safe_value_count(use, scenario));
    case 'I':
        return w->name;
    case 'J':
        return w->injection->start.connection;
    case 'R':
        w->draws++; /* That node is the pattern's first draw. */
        return yaml_name(w, injection_named_part(w->injection, scenario, letter));
    case 'N':
    case 'V':
    case 'C':
    case 'K':
        return yaml_name(w, injection_named_part(w->injection, scenario, letter));
    case 'S':
        return yaml_name(w, draw_place(w));
    case 'W':
    case 'E':
        return guest_list(w, target.kind, target.index, false);
    case 'Y':
    case 'Z':
        return offer_keys(w, letter == 'Z');
    case 'F':
        return container_key(w, target.index);
    case 'c':
        return server_containers_keys(&w->sketch->arena, scenario, w->injection);
    case 'X':
        return guest_list(w, SCENARIO_VM, SIM_NONE, true);
    case 'Q':
        return draw_server_list(w, target.kind);
    case 'H':
        return yaml_name(w,
                         injection_part(scenario, SCENARIO_NODE, scenario->vms[target.index].node));
    case 'B':
        return scenario->vms[target.index].guest.program_count > 0 ? "kill" : "reboot";
    case 'G':
        return larger_disk(w, &scenario->vms[target.index]);
    case 'M':
        return node_list(w, &scenario->clusters[target.index].nodes, true);
    case 'O':
        injection_add_down(w->injection, scenario, &down);
        return node_list(w, &down, false);
    default:
        SIM_ASSERT(letter == 'P');
        return allowed_drift(w);
    }
}

/* Returns one alternative of the "<a|b|c>" that starts at `at`: the injection's variant, or else a
 * random one, chosen by reservoir sampling. */
static const char *draw_alternative(struct writer *w, const char *at)
{
    const char *variant = w->injection->variant, *chosen = NULL;
    bool has_variant = false;
    for (uint32_t seen = 1; *at != '>'; seen++) {
        const char *each = arena_copy(&w->sketch->arena, at + 1, strcspn(at + 1, "|>"));
        has_variant |= variant[0] != '\0' && strcmp(each, variant) == 0;
        if (seen == 1 || draw_below(w, seen) == 0) {
            chosen = each;
        }
        at += 1 + strlen(each);
    }
    return has_variant ? variant : chosen;
}

const char *injection_unused_name(const struct scenario *scenario, struct sketch *sketch)
{
    for (uint32_t number = sketch->injected + 1;; number++) {
        const char *name = arena_print(&sketch->arena, "fuzz%u", number);
        if (scenario_find(scenario, name).kind == SCENARIO_NO_PART) {
            return name;
        }
    }
}

/* Returns the YAML keys that start the item at a call, at a time, or at a step of a migration. */
static const char *trigger_keys(struct writer *w, const struct injection_start *start)
{
    static const char *const live_steps[INJECTION_STEPS] = {"pre-copy", "stop-copy", "disks",
                                                            "resume"};
    static const char *const quick_steps[INJECTION_STEPS] = {"reserve", "save", "disks", "restore"};
    if (start->call != NULL) {
        return start->delay == 0 ? start->call
                                 : arena_print(&w->sketch->arena, "%s, delay: %s", start->call,
                                               sketch_time(w->sketch, start->delay));
    }
    if (start->move == 0) {
        return arena_print(&w->sketch->arena, "at: %s", sketch_time(w->sketch, start->at));
    }
    const struct scenario_item *move = &w->scenario->timeline[start->move - 1];
    const char *const *steps = move->kind == SCENARIO_QUICK_MIGRATE ? quick_steps : live_steps;
    return arena_print(&w->sketch->arena, "when: %s.step == %s, delay: %s", move->name,
                       steps[start->step], sketch_time(w->sketch, start->delay));
}

/* Returns the schema's row for the key whose value begins at `value`, in `text`, which holds
 * timeline items in flow style. */
static const struct schema_key *key_before(struct arena *arena, const char *text, const char *value)
{
    const char *colon = value;
    while (*colon != ':') {
        colon--;
    }
    const char *name = colon;
    while (name[-1] != ' ' && name[-1] != '{') {
        name--;
    }
    const char *brace = name - 1;
    for (uint32_t depth = 0; *brace != '{' || depth > 0; brace--) {
        depth += *brace == '}';
        depth -= *brace == '{';
    }
    bool is_item = brace == text || brace[-2] != ':';
    const struct schema_map *map = is_item ? schema_key_find(&schema_scenario, "timeline")->map
                                           : key_before(arena, text, brace)->map;
    const struct schema_key *key =
        schema_key_find(map, arena_copy(arena, name, (size_t)(colon - name)));
    SIM_ASSERT(key != NULL);
    return key;
}

/* Returns $? for the key with which `text` ends, chosen by reservoir sampling. */
static const char *draw_safe_value(struct writer *w, const char *text)
{
    const struct schema_key *key = key_before(&w->sketch->arena, text, text + strlen(text));
    uint32_t chosen = 0;
    for (uint32_t i = 1, count = safe_value_count(key, w->scenario); i < count; i++) {
        if (draw_below(w, i + 1) == 0) {
            chosen = i;
        }
    }
    return safe_value(&w->sketch->arena, key, w->scenario, chosen);
}

/* Returns `text`, followed by the pattern with all its variables and alternatives replaced. */
static const char *expand_pattern(struct writer *w, const char *text, const char *rest)
{
    struct arena *arena = &w->sketch->arena;
    for (const char *at = strpbrk(rest, "$<"); at != NULL; at = strpbrk(rest, "$<")) {
        text = arena_print(arena, "%s%.*s", text, (int)(at - rest), rest);
        const char *value;
        if (*at == '<') {
            value = expand_pattern(w, "", draw_alternative(w, at));
        } else {
            value = at[1] == '?' ? draw_safe_value(w, text) : expand_variable(w, at[1]);
        }
        text = arena_print(arena, "%s%s", text, value);
        rest = *at == '$' ? at + 2 : strchr(at, '>') + 1;
    }
    return arena_print(arena, "%s%s", text, rest);
}

/* Returns whether the row needs a snapshot folder for a VM that has neither disks nor a folder.
 * Such a folder would get a large disk of its own, which is expensive to mount. */
static bool needs_missing_disk(const struct injection *injection, const struct scenario *scenario)
{
    struct scenario_part target = injection_target(injection, scenario);
    return target.kind == SCENARIO_VM && scenario->vms[target.index].disk_count == 0 &&
           scenario->vms[target.index].folder.name == NULL &&
           catalog_has(&catalog[injection->row], CATALOG_NEEDS_FOLDER);
}

/* Turns the steps of a pattern into timeline items, each of which waits for the previous one. The
 * first item lacks its opening brace and its trigger. Variables are not yet expanded. */
static const char *steps_to_items(struct arena *arena, const char *pattern, sim_time step_delay)
{
    int length = (int)strcspn(pattern, ";");
    const char *items = arena_print(arena, "%.*s, as: $I}", length, pattern);
    const char *previous = "$I";
    const char *delay = " delay: $D,";

    for (const char *step = pattern + length; *step == ';'; step += length) {
        const char *when = "end";
        step++;
        if (*step == '?') {
            when = "outcome == succeeded";
            step++;
        } else if (*step == '&') {
            when = "start";
            delay = " delay: <100us|1ms|5ms|50ms>,";
            step++;
        } else if (*step == '~') {
            char time[QUANTITY_TEXT_BYTES];
            delay = arena_print(arena, " delay: %s,",
                                step_delay > 0 ? quantity_print(QUANTITY_TIME, step_delay, time)
                                               : "<0s|0s|300ms|1s|2s|5s>");
            step++;
        } else if (*step == '!') {
            delay = "";
            step++;
        }

        length = (int)strcspn(step, ";");
        const char *name = arena_print(arena, "%s" SKETCH_UNDO, previous);
        items = arena_print(arena, "%s, {when: %s.%s,%s%.*s, as: %s}", items, previous, when, delay,
                            length, step, name);
        previous = name;
        delay = "";
    }
    return items;
}

/* Returns the text of one item without the key `for` of its action. */
static const char *without_duration(struct sketch *sketch, const char *text)
{
    struct sketch item = {.root = sketch_parse(sketch, text)};
    for (const struct yaml_node *part = item.root->first_child; part != NULL; part = part->next) {
        sketch_remove(&item, yaml_tree_get(part, "for"));
    }
    return yaml_flow_text(&sketch->arena, item.root);
}

const char *injection_text(const struct injection *injection, const struct scenario *scenario,
                           struct sketch *sketch)
{
    if (injection->start.move > scenario->item_count) {
        return NULL;
    }
    struct writer w = {.injection = injection,
                       .scenario = scenario,
                       .sketch = sketch,
                       .chance = pattern_chance(injection)};
    const struct catalog_row *row = &catalog[injection->row];
    if ((catalog_uses(row, 'A') && expand_variable(&w, 'A') == NULL) ||
        (catalog_uses(row, 'J') && expand_variable(&w, 'J') == NULL) ||
        (catalog_uses(row, 'Y') && expand_variable(&w, 'Y') == NULL) ||
        (catalog_uses(row, 'c') && expand_variable(&w, 'c') == NULL) ||
        (catalog_has(row, CATALOG_NEEDS_ISOLATED) && catalog_uses(row, 'F') &&
         *expand_variable(&w, 'F') == '\0') ||
        needs_missing_disk(injection, scenario)) {
        return NULL;
    }
    w.name = injection_unused_name(scenario, sketch);
    const char *items = steps_to_items(&sketch->arena, row->pattern, injection->step_delay);
    const char *text = arena_print(&sketch->arena, "{%s, %s", trigger_keys(&w, &injection->start),
                                   expand_pattern(&w, "{", items) + 1);
    const bool is_permanent = injection->duration == INJECTION_PERMANENT &&
                              catalog_uses(row, 'D') && !catalog_has_steps(row);
    return is_permanent ? without_duration(sketch, text) : text;
}

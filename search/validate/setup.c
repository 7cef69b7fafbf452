/* search/validate/setup.c - loads a file step by step, and finds the first step that fails. */
#include "search/validate/checks.h"

#include "language/load/resolved.h"
#include "language/load/yaml_set.h"
#include "language/storage/replica_jobs.h"
#include "language/timeline/action.h"
#include "language/vms/scenario_vms.h"
#include "sim/assert.h"
#include "sim/basics.h"
#include "sim/pages/page.h"

#include <stdlib.h>
#include <string.h>

static const struct {
    const char *key, *description;
} steps[SETUP_STEPS] = {
    [STEP_HOSTS] = {"nodes", "connecting the hosts"},
    [STEP_STORAGE] = {"sans", "presenting the disks"},
    [STEP_CLUSTER] = {"clusters", "creating the cluster"},
    [STEP_VMS] = {"vms", "creating the VMs"},
    [STEP_TIMELINE] = {"timeline", "planning the timeline"},
};

/* ---- parsed texts ---- */

static const char *format_diagnostics(struct validator *v, const struct diagnostics *diagnostics)
{
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    SIM_ASSERT(out != NULL);
    diagnostics_print(diagnostics, out);
    (void)fclose(out);
    const char *copy = arena_copy(&v->validation->arena, text, length);
    free(text);
    return copy;
}

struct scenario *load_edited(struct validator *v, const struct parsed_text *parsed_text,
                             const struct scenario_edit *edit, const char **errors)
{
    struct diagnostics *diagnostics = diagnostics_new();
    diagnostics_mute_warnings(diagnostics);
    uint32_t offset = diagnostics_adopt(diagnostics, parsed_text->sources);
    struct scenario *scenario =
        scenario_tree_load_edited(&parsed_text->tree, parsed_text->cell, offset, edit, diagnostics);
    if (scenario == NULL) {
        *errors =
            format_diagnostics(v, parsed_text->tree.good ? diagnostics : parsed_text->sources);
    }
    diagnostics_free(diagnostics);
    return scenario;
}

static void parsed_text_close(struct parsed_text *parsed_text)
{
    if (parsed_text->sources != NULL) {
        scenario_tree_close(&parsed_text->tree);
        diagnostics_free(parsed_text->sources);
        parsed_text->sources = NULL;
    }
}

/* Rebuilds `resolved` from the current scenario. Trials start from the resolved text,
 * so that removing VMs does not change the role of any network. */
static void resolve(struct validator *v)
{
    const struct scenario_options options = {.directory = v->scenario->directory};
    size_t length = 0;
    char *text = resolved_text(v->scenario, &length);
    parsed_text_close(&v->resolved);
    v->resolved.sources = diagnostics_new();
    scenario_tree_read(&v->resolved.tree, "(resolved scenario)", text, length, &options,
                       v->resolved.sources);
    free(text);
}

/* ---- edits ---- */

void setup_remove_key(struct yaml_node *root, const char *parts, const char *key)
{
    const struct yaml_node *section = yaml_tree_get(root, parts);
    for (struct yaml_node *part = section != NULL ? section->first_child : NULL; part != NULL;
         part = part->next) {
        yaml_tree_remove(part, key);
    }
}

void setup_remove_replicas(const struct scenario *scenario, struct yaml_node *root)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->vms[i].replica.second.to != NULL && !scenario_has_job(scenario, i)) {
            yaml_tree_remove(yaml_tree_get(yaml_tree_get(root, "vms"), scenario->vms[i].name),
                             "replica");
        }
    }
}

void setup_keep_steps(struct yaml_node *root, enum setup_step last)
{
    static const char *const judge_keys[] = {"end", "expect", "sweep", "report", "best", "strict"};
    for (size_t i = 0; i < ARRAY_LENGTH(judge_keys); i++) {
        yaml_tree_remove(root, judge_keys[i]);
    }
    setup_remove_key(root, "resources", "replica");   /* It names an item of the timeline. */
    setup_remove_key(root, "clusters", "witness-on"); /* It may name a VM, and no trial needs it. */
    for (uint32_t step = last + 1; step < STEP_TIMELINE; step++) {
        yaml_tree_remove(root, steps[step].key);
    }
    if (last < STEP_STORAGE) { /* Sites may name arrays. */
        yaml_tree_remove(root, "sites");
        yaml_tree_remove(root, "file-servers");
    }
    if (last < STEP_VMS) { /* These keys of a cluster may name VMs. */
        setup_remove_key(root, "clusters", "failover");
        setup_remove_key(root, "clusters", "ha");
        setup_remove_key(root, "clusters", "backup-jobs");
    }
}

static bool is_lasting_hardware_fault(const struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < fault->machines.count; i++) {
        if (fault->machines.items[i].kind == SCENARIO_VM) {
            return false;
        }
    }
    return fault->for_ns == QUANTITY_ABSENT && fault->claims.kind != SCENARIO_VM &&
           fault->connection.from.kind != SCENARIO_VM && fault->connection.to.kind != SCENARIO_VM;
}

/* Returns whether the timeline item at `node` counts as configuration: a lasting hardware fault
 * or a configuring action at 0s (V1 of validation.h). */
static bool is_configuration(const struct scenario *written, const struct yaml_node *node)
{
    for (uint32_t i = 0; i < written->item_count; i = scenario_next_listed(written, i)) {
        const struct scenario_item *item = &written->timeline[i];
        if (item->trigger == SCENARIO_AT && item->at_ns == 0 && item->repetitions == 1 &&
            memcmp(&item->source->place, &node->place, sizeof node->place) == 0) {
            return item->kind == SCENARIO_FAULT ? is_lasting_hardware_fault(&item->action.fault)
                                                : action_of(item)->configures;
        }
    }
    return false;
}

/* Removes all items from the timeline except the lasting hardware faults and configuring actions at
 * 0s. */
static void keep_configuration(const struct scenario *written, struct yaml_node *timeline)
{
    struct yaml_node *next = timeline->first_child;
    timeline->first_child = timeline->last_child = NULL;
    timeline->child_count = 0;
    while (next != NULL) {
        struct yaml_node *item = next;
        next = item->next;
        item->next = NULL;
        if (is_configuration(written, item)) {
            yaml_tree_append(timeline, item);
        }
    }
}

/* Removes every list item below `parent` that has this source position. */
static void remove_item_at(struct yaml_node *parent, struct source_place place)
{
    parent->last_child = NULL;
    for (struct yaml_node **link = &parent->first_child; *link != NULL;) {
        if (parent->kind == YAML_NODE_SEQUENCE &&
            memcmp(&(*link)->place, &place, sizeof place) == 0) {
            *link = (*link)->next;
            parent->child_count--;
        } else {
            remove_item_at(*link, place);
            parent->last_child = *link;
            link = &(*link)->next;
        }
    }
}

/* Returns whether a range that ends at `end_bytes` needs the timeline to enlarge the disk. Disks
 * are numbered from 1. */
static bool needs_enlarged_disk(const struct scenario_vm *vm, int64_t disk, int64_t end_bytes)
{
    return vm->disks[disk - 1].grown_bytes > 0 && end_bytes > vm->disks[disk - 1].size_bytes;
}

/* Removes the I/O loads and ledgers that use the added part of an enlarged disk, because no disk
 * is enlarged without the timeline. */
static void remove_loads_needing_enlargement(const struct scenario *whole, struct yaml_node *root)
{
    for (uint32_t i = 0; whole != NULL && i < whole->vm_count; i++) {
        const struct scenario_vm *vm = &whole->vms[i];
        for (uint32_t k = 0; k < vm->guest.io_count; k++) {
            const struct scenario_io *io = &vm->guest.io[k];
            int64_t span = io->span_bytes != QUANTITY_ABSENT ? io->span_bytes : io->size_bytes;
            if (io->source != NULL && needs_enlarged_disk(vm, io->disk, io->start_bytes + span)) {
                remove_item_at(root, io->source->place);
            }
        }
        for (uint32_t k = 0; k < vm->guest.ledger_count; k++) {
            const struct scenario_ledger *ledger = &vm->guest.ledgers[k];
            if (ledger->source != NULL &&
                needs_enlarged_disk(vm, ledger->disk,
                                    ledger->start_bytes + (ledger->records * PAGE_BYTES))) {
                remove_item_at(root, ledger->source->place);
            }
        }
    }
}

static void propose_cluster(const void *context, struct arena *arena, struct yaml_node *root,
                            struct diagnostics *diagnostics)
{
    const struct validator *v = context;
    if (v->proposed_nodes != NULL) {
        yaml_set(arena, diagnostics, root,
                 arena_print(arena, "clusters." PROPOSED_CLUSTER ".nodes=%s", v->proposed_nodes));
    }
}

struct stage {
    const struct validator *v;
    enum setup_step last;
    bool with_configuration;
};

/* Reduces the tree to the set-up steps of the struct stage in `context`. */
static void reduce_to_stage(const void *context, struct arena *arena, struct yaml_node *root,
                            struct diagnostics *diagnostics)
{
    const struct stage *stage = context;
    if (stage->last == STEP_TIMELINE) {
        return;
    }
    propose_cluster(stage->v, arena, root, diagnostics);
    setup_keep_steps(root, stage->last);
    remove_loads_needing_enlargement(stage->v->whole, root);
    /* The proposed nodes may include both sites of a replica. */
    if (stage->v->proposed_nodes != NULL) {
        setup_remove_key(root, "vms", "replica");
    }
    if (stage->with_configuration && yaml_tree_get(root, "timeline") != NULL) {
        keep_configuration(stage->v->written, yaml_tree_get(root, "timeline"));
    } else {
        yaml_tree_remove(root, "timeline");
    }
}

/* Makes the VMs on the proposed cluster's nodes VMs of that cluster. */
static void assign_vms_to_cluster(const void *context, struct arena *arena, struct yaml_node *root,
                                  struct diagnostics *diagnostics)
{
    const struct scenario *scenario = context;
    uint32_t cluster = scenario_find(scenario, PROPOSED_CLUSTER).index;
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        if (scenario->nodes[scenario->vms[i].node].cluster == cluster) {
            yaml_set(arena, diagnostics, root,
                     arena_print(arena, "vms.%s.cluster=" PROPOSED_CLUSTER, scenario->vms[i].name));
        }
    }
}

/* ---- the steps ---- */

static struct scenario *load_stage(struct validator *v, enum setup_step last,
                                   bool with_configuration, const char **errors)
{
    const struct stage stage = {v, last, with_configuration};
    return load_edited(
        v, &v->file, &(struct scenario_edit){.change = reduce_to_stage, .context = &stage}, errors);
}

/* Records `step` as the set-up step that failed, and adds a finding with `errors` as its detail. */
static void fail_step(struct validator *v, enum setup_step step, const char *errors)
{
    const char *remedy = "Correct the lines shown. The steps before this one work.";
    if (step == STEP_HOSTS) {
        remedy = "Correct the lines shown.";
    } else if (step == STEP_CLUSTER && v->proposed_nodes != NULL) {
        remedy = "Correct this, or choose the nodes of the future cluster with --nodes.";
    }
    v->failed_step = step;
    add_finding(v, CHECK_FAIL, NULL,
                WORDS(v, "Step %u, %s, failed", step + 1, steps[step].description), remedy)
        ->detail = errors;
}

/* Replaces `v->scenario` and returns true, unless `scenario` is NULL. */
static bool replace_scenario(struct validator *v, struct scenario *scenario)
{
    if (scenario != NULL) {
        scenario_free(v->scenario);
        v->scenario = scenario;
    }
    return scenario != NULL;
}

void check_steps(struct validator *v)
{
    const char *errors = NULL;
    enum setup_step last = STEP_HOSTS;
    v->failed_step = SETUP_STEPS;
    v->validation->has_proposal = v->proposed_nodes != NULL;

    for (enum setup_step step = STEP_HOSTS; step < v->failed_step; step++) {
        struct scenario *scenario = load_stage(v, step, false, &errors);
        if (scenario == NULL) {
            fail_step(v, step, errors);
        } else if (step < STEP_TIMELINE && replace_scenario(v, scenario)) {
            last = step;
        } else {
            scenario_free(scenario);
        }
    }
    if (v->scenario == NULL) {
        return;
    }

    if (v->scenario->node_count == 0) {
        add_finding(v, CHECK_UNKNOWN, NULL, "There are no nodes to validate", "Add `nodes`.");
    }
    if (!replace_scenario(v, load_stage(v, last, true, &errors))) {
        add_finding(v, CHECK_UNKNOWN, NULL, "The checks ran without the faults and bindings at 0s",
                    "Correct the set-up, and validate again.");
    }

    resolve(v);
    if (v->proposed_nodes != NULL && last == STEP_VMS) {
        const struct scenario_edit edit = {.change = assign_vms_to_cluster, .context = v->scenario};
        if (replace_scenario(v, load_edited(v, &v->resolved, &edit, &errors))) {
            resolve(v);
        } else {
            fail_step(v, STEP_VMS, errors);
        }
    }
}

/* ---- one cluster ---- */

/* Removes from the YAML tree all clusters but the one under test, the VMs on their nodes, and the
 * replicas at other sites. */
static void drop_other_clusters(const void *context, struct arena *arena, struct yaml_node *root,
                                struct diagnostics *diagnostics)
{
    const struct validator *v = context;
    const struct scenario *original = v->scenario;
    (void)arena, (void)diagnostics;
    for (uint32_t i = 0; i < original->cluster_count; i++) {
        if (i != v->cluster) {
            yaml_tree_remove(yaml_tree_get(root, "clusters"), original->clusters[i].name);
        }
    }
    for (uint32_t i = 0; i < original->vm_count; i++) {
        const uint32_t cluster = original->nodes[original->vms[i].node].cluster;
        if (cluster != SIM_NONE && cluster != v->cluster) {
            yaml_tree_remove(yaml_tree_get(root, "vms"), original->vms[i].name);
        }
    }
    setup_remove_replicas(original, root);
}

bool setup_isolate_cluster(struct validator *v, struct validator *isolated)
{
    const struct scenario_edit edit = {.change = drop_other_clusters, .context = v};
    const char *errors = NULL;
    struct scenario *reduced =
        v->scenario->cluster_count > 1 ? load_edited(v, &v->resolved, &edit, &errors) : NULL;
    if (reduced == NULL) {
        return false;
    }
    *isolated = *v;
    isolated->written = isolated->scenario = reduced;
    isolated->cluster = 0;
    isolated->parent = v;
    isolated->resolved.sources = NULL;
    resolve(isolated);
    isolated->vm_members =
        arena_alloc(&v->validation->arena, reduced->vm_count * sizeof *v->vm_members);
    for (uint32_t i = 0; i < reduced->vm_count; i++) {
        const uint32_t index = scenario_find(v->scenario, reduced->vms[i].name).index;
        isolated->vm_members[i] = v->vm_members[index];
        /* The original source shows which keys the file omitted. */
        reduced->vms[i].source = v->scenario->vms[index].source;
    }
    return true;
}

void setup_close_isolated(struct validator *v, struct validator *isolated)
{
    v->critical_members = isolated->critical_members;
    for (uint32_t i = 0; i < isolated->scenario->vm_count; i++) {
        v->vm_members[scenario_find(v->scenario, isolated->scenario->vms[i].name).index] =
            isolated->vm_members[i];
    }
    scenario_free(isolated->scenario);
    parsed_text_close(&isolated->resolved);
}

/* ---- the file ---- */

bool setup_open(struct validator *v, const struct validation_options *options, FILE *errors)
{
    const char *messages = "";
    struct scenario_edit edit = {propose_cluster, v, .unchecked = true};
    v->file.sources = diagnostics_new();
    v->file.cell = options->cell;
    v->proposed_nodes = options->nodes;
    scenario_tree_read(&v->file.tree, options->file, options->text, options->length,
                       &options->scenario, v->file.sources);
    v->written = load_edited(v, &v->file, &edit, &messages);
    if (v->written != NULL && v->written->cluster_count == 0 && v->written->node_count > 0) {
        scenario_free(v->written);
        v->proposed_nodes = "'*'";
        v->has_only_standalone_hosts = true;
        v->written = load_edited(v, &v->file, &edit, &messages);
    }
    (void)fputs(messages, errors);
    v->whole = v->written != NULL ? load_stage(v, STEP_TIMELINE, false, &messages) : NULL;
    return v->written != NULL;
}

static void remove_timeline(const void *context, struct arena *arena, struct yaml_node *root,
                            struct diagnostics *diagnostics)
{
    (void)arena, (void)diagnostics;
    remove_loads_needing_enlargement(context, root);
    setup_keep_steps(root, STEP_VMS);
    yaml_tree_remove(root, "timeline");
}

void setup_load_replicas(struct validator *v)
{
    const char *errors = NULL; /* The check setup.steps reports these errors. */
    v->replicated = load_edited(
        v, &v->file, &(struct scenario_edit){.change = remove_timeline, .context = v->whole},
        &errors);
}

void setup_check_standalone(struct validator *v, void (*check)(struct validator *v))
{
    const char *errors = NULL; /* The check setup.steps reports these errors. */
    struct validator standalone = *v;
    standalone.proposed_nodes = NULL;
    standalone.resolved = (struct parsed_text){0};
    standalone.scenario = load_stage(&standalone, STEP_VMS, true, &errors);
    if (standalone.scenario == NULL) {
        check_skip(v, "the set-up did not get this far");
        return;
    }
    resolve(&standalone);
    check(&standalone);
    scenario_free(standalone.scenario);
    parsed_text_close(&standalone.resolved);
}

void setup_close(struct validator *v)
{
    scenario_free(v->whole);
    scenario_free(v->replicated);
    scenario_free(v->written);
    scenario_free(v->scenario);
    parsed_text_close(&v->file);
    parsed_text_close(&v->resolved);
}

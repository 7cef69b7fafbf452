/* report/cluster/report_refusals.c - the fields of the JSON report that say why a cluster did not start
 * or move a VM, which VMs are still booting, and how far a patch got with each node. */
#include "checks/judge/cluster/judge_patch.h"
#include "checks/judge/cluster/judge_refusals.h"
#include "language/hosts/scenario_machines.h"
#include "language/timeline/scenario_timeline.h"
#include "language/vms/scenario_vms.h"
#include "report/sections.h"

#include <jansson.h>

#define OBSTACLES_MEANING                                                                          \
    "What kept the nodes from taking it: `possible-owners`, `strict-rule`, `network`, `storage`, " \
    "`devices`, `processor`, `no-migration`, `anti-affinity`, `negative-affinity`, `memory`, "     \
    "`paused`, `quarantined`, `shutting-down`, `down` or `no-member`. Each node counts with its "  \
    "first obstacle."

static const struct report_field refusal_fields[] = {
    {"vm", FIELD_TEXT, .meaning = "The VM."},
    {"of", FIELD_TEXT, .meaning = "What was refused: `start` or `move`."},
    {"at_ns", FIELD_INTEGER, .meaning = "When it was last refused."},
    {"obstacles", FIELD_TEXTS, .meaning = OBSTACLES_MEANING},
    {},
};

static const struct report_field stay_fields[] = {
    {"vm", FIELD_TEXT, .meaning = "The VM."},
    {"obstacles", FIELD_TEXTS, .meaning = OBSTACLES_MEANING},
    {},
};

static const struct report_field patched_fields[] = {
    {"item", FIELD_TEXT, .meaning = "The patch."},
    {"node", FIELD_TEXT, .meaning = "The node."},
    {"step", FIELD_TEXT,
     .meaning = "Its last step: `waits`, `drains`, `reboots`, `refills`, `done`, `failed` or "
                "`skipped`."},
    {"began_ns", FIELD_INTEGER, .meaning = "When its turn began."},
    {"step_began_ns", FIELD_INTEGER, .meaning = "When its last step began."},
    {"stays", FIELD_OBJECTS, "The running VMs for which no other node was found.", stay_fields,
     false},
    {},
};

static const struct report_field fields[] = {
    {"refusals", FIELD_OBJECTS, "Each VM for which a cluster found no node at some time.",
     refusal_fields, true},
    {"booting", FIELD_TEXTS, "The VMs that were still booting at the end.", NULL, true},
    {"patched_nodes", FIELD_OBJECTS, "Each node that a patch has dealt with, in that order.",
     patched_fields, true},
    {},
};

static json_t *obstacles_json(uint32_t obstacles)
{
    json_t *names = json_array();
    for (uint32_t i = 0; obstacle_names[i] != NULL; i++) {
        if ((obstacles >> i & 1U) != 0) {
            json_array_append_new(names, json_string(obstacle_names[i]));
        }
    }
    return names;
}

static json_t *patched_json(const struct scenario *scenario, const struct patched_node *node)
{
    static const char *const steps[] = {[PATCH_WAITS] = "waits",     [PATCH_DRAINS] = "drains",
                                        [PATCH_REBOOTS] = "reboots", [PATCH_REFILLS] = "refills",
                                        [PATCH_DONE] = "done",       [PATCH_FAILED] = "failed",
                                        [PATCH_SKIPPED] = "skipped"};
    json_t *stays = json_array();
    for (const struct patch_stay *stay = node->stays; stay != NULL; stay = stay->next) {
        json_array_append_new(stays, json_pack("{s:s, s:o}", "vm", scenario->vms[stay->vm].name,
                                               "obstacles", obstacles_json(stay->obstacles)));
    }
    return json_pack("{s:s, s:s, s:s, s:I, s:I, s:o}", "item", scenario->timeline[node->item].name,
                     "node", scenario->nodes[node->node].name, "step", steps[node->step],
                     "began_ns", (json_int_t)node->began, "step_began_ns", (json_int_t)node->since,
                     "stays", stays);
}

/* Adds a list to the document unless it is empty, and takes the reference in either case. */
static void add_list(json_t *document, const char *name, json_t *list)
{
    if (json_array_size(list) > 0) {
        json_object_set(document, name, list);
    }
    json_decref(list);
}

static void json(json_t *document, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    json_t *refusals = json_array();
    json_t *booting = json_array();
    json_t *patched = json_array();
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        for (enum refused_step step = 0; step < REFUSED_STEPS; step++) {
            const struct judge_refusal refusal = judge_refusal(result->judge, vm, step);
            if (refusal.obstacles != 0) {
                json_array_append_new(
                    refusals, json_pack("{s:s, s:s, s:I, s:o}", "vm", scenario->vms[vm].name, "of",
                                        step == REFUSED_START ? "start" : "move", "at_ns",
                                        (json_int_t)refusal.at, "obstacles",
                                        obstacles_json(refusal.obstacles)));
            }
        }
        if (judge_is_booting(result->judge, vm)) {
            json_array_append_new(booting, json_string(scenario->vms[vm].name));
        }
    }
    for (const struct patched_node *n = judge_patched_nodes(result->judge); n != NULL;
         n = n->next) {
        json_array_append_new(patched, patched_json(scenario, n));
    }

    add_list(document, "refusals", refusals);
    add_list(document, "booting", booting);
    add_list(document, "patched_nodes", patched);
}

const struct report_section report_section_refusals = {
    .title = "Refusals", .json = json, .fields = fields};

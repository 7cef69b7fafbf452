#include "search/assess/since.h"

#include "language/vms/scenario_vms.h"
#include "search/assess/cures.h"
#include "search/assess/findings.h"
#include "search/assess/words.h"

#include <string.h>

#define NS_PER_MS 1'000'000

static const char *text_of(const json_t *object, const char *key)
{
    return json_string_value(json_object_get(object, key));
}

const char *assess_check_earlier(const json_t *document)
{
    const char *format = text_of(document, "format");
    const json_t *findings = json_object_get(document, "findings");
    if (format == NULL || strcmp(format, "orrery-assessment") != 0 || !json_is_array(findings)) {
        return "it is not what `assess --json` writes";
    }
    if (json_integer_value(json_object_get(document, "version")) != ASSESS_FORMAT) {
        return "its format has a version that this release does not know";
    }
    if (json_is_true(json_object_get(document, "interrupted"))) {
        return "that assessment was interrupted, so it may lack findings";
    }
    for (size_t i = 0; i < json_array_size(findings); i++) {
        const json_t *each = json_array_get(findings, i);
        if (text_of(each, "key") == NULL || text_of(each, "title") == NULL ||
            !json_is_object(json_object_get(each, "measure"))) {
            return "one of its findings lacks `key`, `title` or `measure`";
        }
    }
    return NULL;
}

json_t *since_measure(const struct assessment *a, const struct assess_finding *finding)
{
    json_t *vms = json_array();
    for (uint32_t i = 0; i < finding->vms.count; i++) {
        json_array_append_new(vms, json_string(a->base->scenario->vms[finding->vms.items[i]].name));
    }
    return json_pack("{s:o, s:s?, s:I, s:I}", "vms", vms, "effect",
                     finding->has_harm ? effect_names[finding->effect] : NULL, "amount_ms",
                     (json_int_t)(finding->amount / NS_PER_MS), "size", (json_int_t)finding->size);
}

static int effect_of(const json_t *measure)
{
    const char *name = text_of(measure, "effect");
    for (int effect = 0; effect < EFFECTS && name != NULL; effect++) {
        if (strcmp(effect_names[effect], name) == 0) {
            return effect;
        }
    }
    return -1;
}

static bool has_vm(const json_t *measure, const json_t *name)
{
    const json_t *vms = json_object_get(measure, "vms");
    for (size_t i = 0; i < json_array_size(vms); i++) {
        if (json_equal(json_array_get(vms, i), name) != 0) {
            return true;
        }
    }
    return false;
}

static bool has_other_vm(const json_t *measure, const json_t *than)
{
    const json_t *vms = json_object_get(measure, "vms");
    for (size_t i = 0; i < json_array_size(vms); i++) {
        if (!has_vm(than, json_array_get(vms, i))) {
            return true;
        }
    }
    return false;
}

static bool has_larger(const json_t *measure, const json_t *than, const char *key)
{
    const json_int_t own = json_integer_value(json_object_get(measure, key));
    const json_int_t other = json_integer_value(json_object_get(than, key));
    /* A size that shrinks as things get worse, such as free space, is stored below zero. */
    return own > 0 ? cures_is_shorter(other, own)
                   : other > INT64_MIN && cures_is_shorter(-own, -other);
}

static bool is_worse(const json_t *measure, const json_t *than)
{
    if (effect_of(measure) != effect_of(than)) {
        return effect_of(measure) > effect_of(than);
    }
    return has_other_vm(measure, than) || has_larger(measure, than, "amount_ms") ||
           has_larger(measure, than, "size");
}

static const json_t *earlier_finding(const json_t *findings, const char *key)
{
    for (size_t i = 0; i < json_array_size(findings); i++) {
        if (strcmp(text_of(json_array_get(findings, i), "key"), key) == 0) {
            return json_array_get(findings, i);
        }
    }
    return NULL;
}

/* Returns whether the VM had a lasting harm in an earlier finding, and has left that finding. */
static bool is_relieved(const struct assessment *a, const json_t *findings, const json_t *name,
                        uint32_t vm)
{
    for (size_t i = 0; i < json_array_size(findings); i++) {
        const json_t *each = json_array_get(findings, i);
        const json_t *measure = json_object_get(each, "measure");
        if (effect_of(measure) >= FIRST_LASTING_EFFECT && has_vm(measure, name)) {
            const struct assess_finding *now = findings_find(a, text_of(each, "key"));
            if (now == NULL || !index_list_has(now->vms, vm)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns a new copy of an earlier measure, without the differences that S2 does not count. */
static json_t *comparable(const struct assessment *a, const struct assess_finding *finding,
                          const json_t *findings, const json_t *before)
{
    json_t *vms = json_array();
    for (uint32_t vm = 0; vm < a->base->scenario->vm_count; vm++) {
        const struct scenario_vm *own = &a->base->scenario->vms[vm];
        const bool is_listed = index_list_has(finding->vms, vm);
        json_t *name = json_string(own->name);
        if (has_vm(before, name)
                ? is_listed || own->running || !finding->has_harm
                : is_listed && !finding->needs_person && is_relieved(a, findings, name, vm)) {
            json_array_append(vms, name);
        }
        json_decref(name);
    }
    json_t *copy = json_deep_copy(before);
    json_object_set_new(copy, "vms", vms);
    return copy;
}

static void compare_finding(struct assessment *a, struct assess_finding *finding,
                            const json_t *findings)
{
    json_t *measure = since_measure(a, finding);
    const json_t *earlier = earlier_finding(findings, finding->key);
    json_t *before = comparable(a, finding, findings, json_object_get(earlier, "measure"));
    if (earlier == NULL) {
        finding->change = CHANGE_NEW;
    } else if (is_worse(measure, before) || is_worse(before, measure)) {
        finding->change = is_worse(measure, before) ? CHANGE_WORSE : CHANGE_BETTER;
        finding->earlier_title = SAY(a, "%s", text_of(earlier, "title"));
    }

    const json_t *stored =
        earlier_finding(json_object_get(a->options->earlier, "findings"), finding->key);
    const json_t *accepted_as = json_object_get(stored, "accepted_as");
    if (json_is_object(accepted_as) && !is_worse(measure, accepted_as)) {
        finding->is_accepted = true;
        finding->accepted_as = accepted_as;
    }
    json_decref(before);
    json_decref(measure);
}

void since_mark_changes(struct assessment *a, const json_t *findings)
{
    for (uint32_t i = 0; i < a->findings.count; i++) {
        compare_finding(a, a->findings.items[i], findings);
    }

    /* A finding may only seem gone because its event has not run. */
    for (size_t i = 0; i < json_array_size(findings) && a->doubts.count == 0; i++) {
        const json_t *each = json_array_get(findings, i);
        if (findings_find(a, text_of(each, "key")) == NULL) {
            LIST_ADD(a->arena, a->gone,
                     (struct gone_finding){SAY(a, "%s", text_of(each, "key")),
                                           SAY(a, "%s", text_of(each, "title"))});
        }
    }
}

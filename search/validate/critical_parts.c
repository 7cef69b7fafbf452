/* search/validate/critical_parts.c - collects and reports the single points of failure. */
#include "language/part_labels.h"
#include "language/storage/scenario_storage.h"
#include "report/summary/name_list.h"
#include "search/validate/checks.h"

#include <string.h>

/* With more parts than this, parts of the same kind share one sentence. */
#define SEPARATE_SENTENCES_MAX 4U
/* A sentence names at most so many VMs and parts, to stay short. */
#define VM_NAMES_MAX   3U
#define PART_NAMES_MAX 6U

void names_add(struct validation *validation, struct names *names, const char *name)
{
    /* The array grows whenever the count is 0 or a power of two. */
    if ((names->count & (names->count - 1)) == 0) {
        const char **grown =
            (const char **)arena_alloc(&validation->arena, (names->count + 1) * sizeof *grown * 2);
        for (uint32_t i = 0; i < names->count; i++) {
            grown[i] = names->items[i];
        }
        names->items = grown;
    }
    names->items[names->count++] = name;
}

const char *names_words(struct validation *validation, struct names names, uint32_t names_max)
{
    struct report_text text = {0};
    name_list_add(&text, names.items, names.count, names_max);
    return arena_print(&validation->arena, "%s", text.bytes);
}

void record_critical_part(struct validator *v, struct scenario_part part, const char *noun,
                          struct names vms)
{
    const char *name = part_shown(v->scenario, part);
    const bool is_disk_group =
        part.kind == SCENARIO_DISK && v->scenario->disks[part.index]->machine.kind == SCENARIO_SAN;
    if (is_disk_group) {
        noun = "disk group"; /* An array's disk models many drives and their RAID. */
    }
    if (part.kind == SCENARIO_DISK && state_part_is_guessed(v->scenario, part)) {
        noun = is_disk_group ? "guessed storage" : "guessed storage of";
        name = part_shown(v->scenario, v->scenario->disks[part.index]->machine);
    }
    struct critical_part **at = &v->validation->failures.critical_parts;
    while (*at != NULL && (strcmp((*at)->name, name) != 0 || strcmp((*at)->noun, noun) != 0)) {
        at = &(*at)->next;
    }
    if (*at == NULL) {
        *at = arena_alloc(&v->validation->arena, sizeof **at);
        **at = (struct critical_part){
            .name = WORDS(v, "%s", name), .noun = noun, .has_own_redundancy = is_disk_group};
    }
    if (vms.count > (*at)->vm_count) {
        (*at)->vm_count = vms.count;
        (*at)->vms = vms.count > VM_NAMES_MAX ? WORDS(v, "%u VMs", vms.count)
                                              : names_words(v->validation, vms, VM_NAMES_MAX);
    }
}

/* Returns the sentence that reports the part and, with `groups_by_kind`, all other parts of its
 * kind. Returns NULL if an earlier part's sentence covers it. */
static const char *part_sentence(struct validator *v, const struct critical_part *part,
                                 bool groups_by_kind)
{
    const struct critical_part *worst = part;
    struct names group = {0};
    for (const struct critical_part *other = v->validation->failures.critical_parts; other != NULL;
         other = other->next) {
        if (other == part || (groups_by_kind && strcmp(other->noun, part->noun) == 0)) {
            names_add(v->validation, &group, other->name);
            if (other->vm_count > worst->vm_count) {
                worst = other;
            }
        }
    }
    if (group.count == 0 || group.items[0] != part->name) {
        return NULL;
    }
    if (group.count == 1) {
        return WORDS(v, "Without the %s %s, %s %s down.", part->noun, part->name,
                     part->vms != NULL ? part->vms : "VMs", part->vm_count == 1 ? "stays" : "stay");
    }
    return WORDS(v, "Without any one %s%s %s, %s down.", part->noun,
                 strstr(part->noun, " of") != NULL ? "" : " of",
                 names_words(v->validation, group, PART_NAMES_MAX),
                 worst->vm_count > 1 ? WORDS(v, "up to %u VMs stay", worst->vm_count)
                                     : "a VM stays");
}

/* Makes the single points of failure a warning, if the validation would pass otherwise. Where other
 * checks have run, they mostly name the same parts, and with a better remedy. */
static void warn_of_critical_parts(struct validator *v)
{
    struct validation *validation = v->validation;
    if (validation->result != CHECK_PASS) {
        return;
    }

    v->check = validation->failures.check;
    for (const struct critical_part *part = validation->failures.critical_parts; part != NULL;
         part = part->next) {
        if (!part->has_own_redundancy) {
            add_finding(v, CHECK_WARNING, part->name, "cannot fail without leaving VMs down",
                        v->only != NULL ? "Make each such part redundant; the checks that --only "
                                          "has left out may say how."
                                        : "Make each such part redundant.");
        }
    }
    validation->result = v->check->result;
}

void report_critical_parts(struct validator *v)
{
    struct failure_report *report = &v->validation->failures;
    uint32_t count = 0;
    if (report->check == NULL || report->check->result == CHECK_SKIPPED) {
        report->critical_parts = NULL;
        report->lead = report->check != NULL && v->failed_step > STEP_VMS
                           ? WORDS(v, "No single failure was tried: %s.", report->check->summary)
                           : NULL;
        return;
    }

    for (const struct critical_part *other = report->critical_parts; other != NULL;
         other = other->next) {
        count++;
    }
    warn_of_critical_parts(v);

    const bool is_complete = report->check->result != CHECK_UNKNOWN &&
                             !v->validation->was_interrupted &&
                             (report->table != NULL || !report->lacks_memory);
    if (count > 0) {
        report->lead =
            WORDS(v, "There %s %s%u single point%s of failure.", count == 1 ? "is" : "are",
                  is_complete ? "" : "at least ", count, count == 1 ? "" : "s");
    } else if (is_complete) {
        report->lead = "No single point of failure leaves a VM down.";
    }

    for (const struct critical_part *other = report->critical_parts; other != NULL;
         other = other->next) {
        const char *sentence = part_sentence(v, other, count > SEPARATE_SENTENCES_MAX);
        if (sentence != NULL) {
            names_add(v->validation, &report->sentences, sentence);
        }
    }
    if (report->recoverable_summary != NULL) {
        names_add(v->validation, &report->sentences, report->recoverable_summary);
    }
}

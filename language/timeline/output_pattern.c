#include "language/timeline/output_pattern.h"

#include "language/loader.h"
#include "language/schema_maps.h"
#include "language/vms/scenario_images.h"
#include "language/vms/scenario_vms.h"

#include <string.h>

static const struct schema_key keys[] = {
    {.name = "vm",
     AT(output_pattern, vms),
     .type = SCHEMA_PART_LIST,
     .parts = PART(SCENARIO_VM),
     .required = true,
     .meaning = "The VM, whose guest has an `image`. The lines of several VMs are counted "
                "together. `*` is a wildcard."},
    {.name = "service",
     AT(output_pattern, service),
     .type = SCHEMA_TEXT,
     .derived = "all services, the commands of `exec`, and the kernel's console",
     .meaning = "Only the lines of this service."},
    {.name = "has",
     AT(output_pattern, has),
     .type = SCHEMA_TEXT,
     .derived = "any line",
     .meaning = "Only the lines that contain exactly this text. A line of more than 240 bytes "
                "counts as several."},
};

const struct schema_map schema_output_pattern = {
    .name = "timeline.output",
    .bytes = sizeof(struct output_pattern),
    .source_marks = true,
    KEYS(keys),
    .meaning = "Lines that guests write. The program that wrote a line is not stopped there.",
};

static void check_vm(const struct scenario_vm *vm, const struct output_pattern *pattern,
                     struct diagnostics *diagnostics)
{
    char quoted[DIAGNOSTICS_QUOTE_BYTES], hint[DIAGNOSTICS_QUOTE_BYTES];
    if (vm->guest.image_name == NULL) {
        diagnostics_error(diagnostics, loader_place(pattern->source, "vm"),
                          "'%s' is no VM with an image", vm->name);
    } else if (pattern->service != NULL &&
               scenario_program_find(&vm->guest, pattern->service) == SIM_NONE) {
        struct nearest_word nearest;
        nearest_word_init(&nearest, pattern->service);
        for (uint32_t i = 0; i < vm->guest.program_count; i++) {
            nearest_word_offer(&nearest, vm->guest.programs[i].name);
        }
        diagnostics_error(diagnostics, loader_place(pattern->source, "service"),
                          "'%s' has no service %s%s", vm->name,
                          diagnostics_quote(pattern->service, quoted),
                          nearest_word_hint(&nearest, hint));
    }
}

void output_pattern_check(const struct scenario *scenario, const struct output_pattern *pattern,
                          struct diagnostics *diagnostics)
{
    for (uint32_t i = 0; i < pattern->vms.count; i++) {
        if (pattern->vms.items[i].kind == SCENARIO_VM) {
            check_vm(&scenario->vms[pattern->vms.items[i].index], pattern, diagnostics);
        }
    }
    if (pattern->has != NULL && strpbrk(pattern->has, "\t\r\n") != NULL) {
        diagnostics_error(diagnostics, loader_place(pattern->source, "has"),
                          "no line contains a line break, and a tab is recorded as a space");
    }
}

bool output_pattern_matches(const struct output_pattern *pattern, const char *service,
                            const char *line)
{
    return (pattern->service == NULL || strcmp(pattern->service, service) == 0) &&
           (pattern->has == NULL || strstr(line, pattern->has) != NULL);
}

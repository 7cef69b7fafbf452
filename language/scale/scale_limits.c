/* language/scale/scale_limits.c - what cannot be scaled. */
#include "language/scale/scale.h"

#include "base/report_text.h"
#include "language/hosts/scenario_clusters.h"
#include "language/user_services.h"
#include "language/vms/scenario_vms.h"

/* The hypervisor hands out memory in regions of this size. */
#define VM_BYTES_MIN (INT64_C(2) << 20)

/* Returns why the VM cannot be scaled, as the rest of a sentence that begins with its name, or
 * NULL if it can be scaled. */
static const char *vm_refusal_reason(const struct scenario *scenario, const struct scenario_vm *vm)
{
    const int64_t scale = scale_of(scenario);
    const struct scenario_guest *guest = &vm->guest;
    if (guest->machine == SCENARIO_PC) {
        return "is a PC guest, whose software needs all its memory";
    }
    if (guest->trace.source != NULL) {
        return "replays a trace, which names single pages";
    }
    if (guest->like != SCENARIO_LIKE_NONE && guest->scale % scale != 0) {
        return "replays a trace (`like`), and its number of copies cannot be divided by that";
    }
    if (vm->from.source != NULL) {
        return "comes from a folder, whose files have their sizes";
    }
    if (vm->startup_bytes / scale < VM_BYTES_MIN) {
        return "would have less than 2 MiB of memory";
    }
    return NULL;
}

bool scale_is_refused(const struct scenario *scenario, struct report_text *why)
{
    for (uint32_t i = 0; i < scenario->vm_count; i++) {
        const char *reason = vm_refusal_reason(scenario, &scenario->vms[i]);
        if (reason != NULL) {
            report_add(why, "the VM '%s' %s", scenario->vms[i].name, reason);
            return true;
        }
    }
    for (uint32_t i = 0; i < scenario->volume_count; i++) {
        if (scenario->volumes[i]->image != NULL) {
            report_add(why, "the volume '%s' comes from an image, which has its size",
                       scenario->volumes[i]->name);
            return true;
        }
    }
    if (scenario->software_count > 0) {
        report_add(why, "the software '%s' would send as much as at full size",
                   scenario->software[0].service);
        return true;
    }
    return false;
}

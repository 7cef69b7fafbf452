#include "checks/judge/cluster/skip_reasons.h"

const struct skip_reason_info skip_reason_table[SKIP_REASONS] = {
    [SKIP_NO_QUORUM] = {"no-quorum", true},
    [SKIP_NO_HOST] = {"no-host", true},
    [SKIP_NO_STORAGE] = {"no-storage", true},
    [SKIP_NO_PEER] = {"no-peer", true},
    [SKIP_HELD_BACK] = {"held-back", true},
    [SKIP_SHORT_TIMEOUT] = {"short-timeout", true},
    [SKIP_STORAGE_FULL] = {"storage-full", false},
    [SKIP_DAMAGED] = {"damaged", false},
    [SKIP_OVERRIDDEN] = {"overridden", false},
    [SKIP_LASTING_FAULT] = {"lasting-fault", false},
    [SKIP_OVERLOAD] = {"overload", false},
    [SKIP_AFFECTED] = {"touched", false},
    [SKIP_IDLE_DISK] = {"idle-disk", true},
    [SKIP_OWN_SOFTWARE] = {"own-software", false},
    [SKIP_LONG_ROUND_TRIP] = {"long-round-trip", false},
    [SKIP_CLOCK_DRIFT] = {"clock-drift", false},
};

void skip_reasons_add_names(struct report_text *text, uint32_t set)
{
    const char *separator = "";
    for (uint32_t i = 0; i < SKIP_REASONS; i++) {
        if ((set >> i & 1U) != 0) {
            report_add(text, "%s%s", separator, skip_reason_table[i].name);
            separator = ", ";
        }
    }
}

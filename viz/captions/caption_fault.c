/* What is in the way of a migration, as far as a recording tells. */
#include "viz/captions/caption_private.h"

#include "records/fault_kinds.h"
#include "records/fault_target_text.h"

#include <string.h>

void caption_add_fault(struct report_text *text, const struct history *history, uint32_t fault)
{
    report_add(text, "%s", history->faults[fault].words);
}

static bool acts(const struct history_fault *fault, sim_time at)
{
    return fault->from <= at && at < fault->until;
}

static bool has_reached(const struct history_fault *fault, uint32_t origin)
{
    for (uint32_t i = 0; i < fault->reached_count; i++) {
        if (fault->reached[i] == origin) {
            return true;
        }
    }
    return false;
}

static bool has_reached_machine(const struct history *history, const struct history_fault *fault,
                                uint32_t machine)
{
    return machine < history->machine_count &&
           has_reached(fault, history->machines[machine].origin);
}

/* Faults name parts by their paths, not by their labels. */
static const char *path_of_machine(const struct history *history, uint32_t machine)
{
    return machine < history->machine_count
               ? recording_origin(history->recording, history->machines[machine].origin)
               : "?";
}

/* Whether the fault's own record names the machine, or one of its links or disks. */
static bool names(const struct history *history, const struct history_fault *fault,
                  uint32_t machine)
{
    const char *path = path_of_machine(history, machine);
    return fault_target_text_names(fault->where, path, strlen(path));
}

/* Whether the migration has sent over the link, up to that instant. */
static bool carries(const struct history_link *link, const struct history_move *move, sim_time at)
{
    for (uint32_t i = link->use_count; i > 0 && link->use[i - 1].at >= move->from; i--) {
        if (link->use[i - 1].at - link->use[i - 1].interval_ns <= at &&
            link->use[i - 1].bytes[HISTORY_MIGRATION] > 0) {
            return true;
        }
    }
    return false;
}

static bool cuts_link(const struct history *history, const struct history_fault *fault,
                      const struct history_move *move, sim_time at)
{
    for (uint32_t i = 0; i < history->link_count; i++) {
        const struct history_link *link = &history->links[i];
        size_t length = strlen(link->name) - 1; /* both directions have the name of the link */
        if (link->machine != SIM_NONE &&
            (link->machine == move->source || link->machine == move->target) &&
            fault_target_text_names(fault->where, link->name, length) && carries(link, move, at)) {
            return true;
        }
    }
    return false;
}

static bool hinders(const struct history *history, const struct history_fault *fault,
                    const struct history_move *move, sim_time at)
{
    const char *source = path_of_machine(history, move->source);
    const char *target = path_of_machine(history, move->target);
    switch (fault->kind) {
    case FAULT_DOWN:
    case FAULT_HANG:
        return cuts_link(history, fault, move, at);
    case FAULT_PARTITION:
        return fault_target_text_separates(fault->where, source, target);
    case FAULT_CRASH:
    case FAULT_FREEZE:
        return names(history, fault, move->source) || names(history, fault, move->target);
    default:
        return false;
    }
}

uint32_t caption_hindrance(const struct history *history, const struct history_move *move,
                           sim_time at)
{
    for (uint32_t i = history->fault_count; i > 0; i--) {
        if (acts(&history->faults[i - 1], at) &&
            hinders(history, &history->faults[i - 1], move, at)) {
            return i - 1;
        }
    }
    return SIM_NONE;
}

uint32_t caption_trouble_of(const struct history *history, uint32_t one, uint32_t other,
                            uint32_t vm, sim_time at)
{
    for (uint32_t i = history->fault_count; i > 0; i--) {
        const struct history_fault *fault = &history->faults[i - 1];
        if (acts(fault, at) &&
            (names(history, fault, one) || names(history, fault, other) ||
             has_reached_machine(history, fault, one) ||
             has_reached_machine(history, fault, other) ||
             (vm < history->vm_count && has_reached(fault, history->vms[vm].origin)))) {
            return i - 1;
        }
    }
    return SIM_NONE;
}

/* viz/views/control_follow.c - the window follows what happens, until the user chooses. */
#include "viz/views/control.h"

#include "base/report_text.h"

#include <string.h>

void control_follow(struct selection *selection, const struct history *history)
{
    uint32_t follows = selection->follows;
    struct view_claim best = {.weight = WEIGHT_EMPTY, .vm = SIM_NONE};
    if (selection->vm == SIM_NONE && history->vm_count > 0) {
        selection->vm = 0;
    }

    if ((follows & FOLLOW_VIEW) != 0) {
        for (enum view_kind kind = 0; kind < VIEW_KINDS; kind++) {
            struct view_claim claim = view_rows[kind]->claim(history, selection);
            if (claim.weight > best.weight) {
                best = claim;
                selection->view = kind;
            }
        }
    } else if ((follows & (FOLLOW_VM | FOLLOW_AXES)) != 0) {
        best = view_rows[selection->view]->claim(history, selection);
    }

    if ((follows & FOLLOW_VM) != 0 && best.vm != SIM_NONE && best.vm != selection->vm) {
        selection->vm = best.vm;
        selection->move = SIM_NONE;
        selection->first_page = 0;
    }

    if ((follows & FOLLOW_AXES) != 0) {
        bool shows_now = best.from <= selection->at && selection->at <= best.until;
        bool has_span = best.from < best.until && (shows_now || (follows & FOLLOW_VIEW) == 0);
        selection->from = has_span ? best.from : 0;
        selection->until = has_span ? best.until : history->end;
    }

    if ((follows & FOLLOW_SPEED) != 0) {
        selection->speed = control_pace(history, selection).speed;
    }
}

/* Selects the named view and turns off the automatic choice of views. Returns false if there is no
 * such view; the message for that is appended to `why` even on success. */
static bool choose_view(struct selection *selection, const char *name, struct report_text *why)
{
    report_add(why, "there is no view \"%s\"; there are", name);
    for (enum view_kind kind = 0; kind < VIEW_KINDS; kind++) {
        if (strcmp(view_rows[kind]->name, name) == 0) {
            selection->view = kind;
            selection->follows &= ~(uint32_t)FOLLOW_VIEW;
            return true;
        }
        report_add(why, "%s %s", kind > 0 ? "," : "", view_rows[kind]->name);
    }
    return false;
}

/* Selects the named VM and turns off the automatic choice of VMs. Returns false, with a message in
 * `why`, if there is no such VM. */
static bool choose_vm(struct selection *selection, const struct history *history, const char *name,
                      struct report_text *why)
{
    for (uint32_t i = 0; i < history->vm_count; i++) {
        if (strcmp(recording_origin(history->recording, history->vms[i].origin), name) == 0) {
            selection->vm = i;
            selection->move = SIM_NONE;
            selection->follows &= ~(uint32_t)FOLLOW_VM;
            return true;
        }
    }
    report_add(why, "this run has no VM \"%s\"", name);
    return false;
}

/* Zooms in on the named node. Returns false, with a message in `why`, if there is no such node. */
static bool choose_node(struct selection *selection, const struct history *history,
                        const char *name, struct report_text *why)
{
    for (uint32_t i = 0; i < history->machine_count; i++) {
        const struct history_machine *machine = &history->machines[i];
        if (!machine->is_client &&
            strcmp(recording_origin(history->recording, machine->origin), name) == 0) {
            selection->zoomed = true;
            selection->node = i;
            return true;
        }
    }
    report_add(why, "this run has no node \"%s\"", name);
    return false;
}

bool control_choose(struct selection *selection, const struct history *history,
                    const struct control_names *names, char *why, size_t why_capacity)
{
    struct report_text text = {0};
    bool found = (names->vm == NULL || choose_vm(selection, history, names->vm, &text)) &&
                 (names->node == NULL || choose_node(selection, history, names->node, &text)) &&
                 (names->view == NULL || choose_view(selection, names->view, &text));
    if (found) {
        control_follow(selection, history);
    } else {
        snprintf(why, why_capacity, "%s", text.bytes);
    }
    return found;
}

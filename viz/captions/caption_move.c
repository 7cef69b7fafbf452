/* How far a migration is, and how it ended. */
#include "viz/captions/caption_private.h"

#include "cluster/migration/migration_records.h"
#include "records/reported_migration.h"
#include "viz/history/move_rounds.h"

#include <string.h>

/* Its last step, and what the two nodes last said for good, until that instant; "" for none. */
struct progress {
    const char *step, *stage;
    bool prepared, given, owned;
};

static struct progress progress_of(const struct history_move *move, sim_time at)
{
    struct progress progress = {.step = ""};
    for (uint32_t i = 0; i < move->step_count && move->steps[i].at <= at; i++) {
        progress.step = move->steps[i].name;
    }
    for (uint32_t i = 0; i < move->stage_count && move->stages[i].at <= at; i++) {
        progress.prepared |= strcmp(move->stages[i].name, HANDOVER_PREPARED) == 0;
        progress.given |= strcmp(move->stages[i].name, HANDOVER_GIVEN) == 0;
        progress.owned |= strcmp(move->stages[i].name, HANDOVER_OWNED) == 0;
    }
    return progress;
}

static void add_round(struct report_text *text, const struct history *history,
                      const struct history_move *move, sim_time at)
{
    char figure[REPORT_FIGURE_BYTES];
    uint32_t round = history_round_at(move, at);
    if (move->ruled <= at) {
        report_add(text, "Pre-copy of %s ends: ", caption_vm(history, move->vm));
        report_add_reason(text, move->rule);
        return;
    }
    if (round == SIM_NONE || round == 0 || round > move->round_count) {
        report_add(text, "Round 1: sending all %s of %s while it runs",
                   report_plural(move->pages_all, "page", "pages", figure),
                   caption_vm(history, move->vm));
        return;
    }
    if (round < move->round_count && move->rounds[round].last) {
        report_add(text, "%s is about to be paused", caption_vm(history, move->vm));
        return;
    }
    const struct history_round *before = &move->rounds[round - 1];
    report_add(text, "Round %u: sending the %s dirtied during round %u", before->number + 1,
               report_plural(before->dirtied_pages, "page", "pages", figure), before->number);
}

/* The pages that are sent after the pause: known when they have arrived, and foreseen by the round before. */
static uint64_t last_pages(const struct history_move *move)
{
    const struct history_round *last =
        move->round_count > 0 ? &move->rounds[move->round_count - 1] : NULL;
    return last == NULL ? 0 : last->last ? last->pages : last->dirtied_pages;
}

static void add_pause(struct report_text *text, const struct history *history,
                      const struct history_move *move, sim_time at, const struct progress *progress)
{
    char figure[REPORT_FIGURE_BYTES];
    const char *vm = caption_vm(history, move->vm),
               *source = caption_machine(history, move->source);
    const char *target = caption_target(history, move);
    uint64_t pages = last_pages(move);
    if (move->paused > at) {
        report_add(text, "%s is about to be paused", vm);
        return;
    }
    report_add(text, "%s is paused: ", vm);
    if (strcmp(progress->step, MIGRATION_STEP_SAVE) == 0) {
        report_add(text, "%s saves it to its LUN", source);
    } else if (strcmp(progress->step, MIGRATION_STEP_RESTORE) == 0 && !progress->owned) {
        report_add(text, "%s has its LUN now, and reads it from there", target);
    } else if (progress->owned) {
        report_add(text, "it belongs to %s now, and is about to run there", target);
    } else if (progress->given) {
        report_add(text, "%s has committed, and %s takes over", source, target);
    } else if (progress->prepared) {
        report_add(text, "%s is ready to run it, and %s commits", target, source);
    } else if (strcmp(progress->step, MIGRATION_STEP_STOP_COPY) != 0 &&
               strcmp(progress->step, MIGRATION_STEP_PRE_COPY) != 0) {
        report_add(text, "%s has %s, and prepares to run it", target,
                   move->missing_count > 0 ? "its state" : "all pages");
    } else if (pages == 0) {
        report_add(text, "its state goes to %s", target);
    } else {
        report_add(text, "the last %s and its state go to %s",
                   report_plural(pages, "page", "pages", figure), target);
    }
}

static void add_waiting(struct report_text *text, const struct history *history,
                        const struct history_move *move, sim_time at)
{
    const char *vm = caption_vm(history, move->vm),
               *source = caption_machine(history, move->source);
    if (move->waits > at) {
        report_add(text, "%s is asked to move %s", source, vm);
    } else {
        report_add(text, "%s is queued: %s and %s are at their limit of simultaneous migrations",
                   vm, source, caption_target(history, move));
    }
}

static void add_post_copy(struct report_text *text, const struct history *history,
                          const struct history_move *move, sim_time at)
{
    char pages[REPORT_FIGURE_BYTES];
    const struct history_missing state = move_missing_at(move, at);
    const char *verb = state.stalled_since <= at ? "is stalled" : "runs";
    report_add(text, "Post-copy: %s %s on %s, with %s still on %s", caption_vm(history, move->vm),
               state.is_lost ? "was lost" : verb, caption_target(history, move),
               report_plural(state.pages, "page", "pages", pages),
               caption_machine(history, move->source));
}

void caption_add_phase(struct report_text *text, const struct history *history,
                       const struct history_move *move, sim_time at)
{
    char figure[REPORT_FIGURE_BYTES];
    const char *vm = caption_vm(history, move->vm),
               *source = caption_machine(history, move->source);
    const char *target = caption_target(history, move);
    struct progress progress = progress_of(move, at);
    if (move->from > at) {
        add_waiting(text, history, move, at);
    } else if (move_missing_at(move, at).pages > 0) {
        add_post_copy(text, history, move, at);
    } else if (reported_step_of(progress.step) == REPORTED_POST_COPY) {
        report_add(text, "Post-copy: %s takes over %s, and fetches its missing pages from %s",
                   target, vm, source);
    } else if (reported_step_of(progress.step) == REPORTED_RECOVER) {
        report_add(text, "Post-copy of %s is interrupted: %s connects to %s again", vm, source,
                   target);
    } else if (move->resumed <= at) {
        report_add(text, "%s runs again, ", vm);
        report_add_absence(text, "and ", move_downtime(move));
        if (move->completed) {
            report_add(text, "; %s frees its copy", source);
        }
    } else if (strcmp(progress.step, MIGRATION_STEP_CONNECT) == 0) {
        report_add(text, "%s connects to %s, to move %s", source, target, vm);
    } else if (strcmp(progress.step, MIGRATION_STEP_CONFIGURE) == 0) {
        report_add(text, "%s sends %s the configuration of %s", source, target, vm);
    } else if (strcmp(progress.step, MIGRATION_STEP_RESERVE) == 0) {
        report_add(text, "%s reserves memory for %s: %s", target, vm,
                   report_size(move->pages_all * 4096, figure));
    } else if (strcmp(progress.step, MIGRATION_STEP_STORAGE) == 0) {
        report_add(text, "%s copies the disks of %s to %s, while the VM runs", source, vm, target);
    } else if (strcmp(progress.step, MIGRATION_STEP_PRE_COPY) == 0 && at < move->paused) {
        add_round(text, history, move, at);
    } else {
        add_pause(text, history, move, at, &progress);
    }
}

/* Where the VM is after a migration that came to nothing. */
static void add_place(struct report_text *text, const struct history *history,
                      const struct history_move *move, sim_time at)
{
    if (move->vm == SIM_NONE) {
        return;
    }
    const struct history_vm *vm = &history->vms[move->vm];
    uint32_t stay = history_stay_at(vm, at);
    if (stay != SIM_NONE) {
        report_add(text, "; it %s on %s",
                   vm->stays[stay].kind == HISTORY_RUNS ? "runs" : "is paused",
                   caption_machine(history, vm->stays[stay].machine));
    } else {
        report_add(text, "; it was lost with %s", caption_machine(history, move->source));
    }
}

/* Appends why a migration failed. A reason with a colon of its own stands in parentheses. */
static void add_reason(struct report_text *text, const struct history_move *move)
{
    struct report_text reason = {0};
    report_add_reason(&reason, move->how);
    report_add(text, strchr(reason.bytes, ':') != NULL ? " (%s)" : ": %s", reason.bytes);
}

void caption_add_outcome(struct report_text *text, const struct history *history,
                         const struct history_move *move, sim_time at)
{
    char figure[REPORT_FIGURE_BYTES];
    bool away = move->paused != SIM_NEVER && move->resumed <= at;
    const char *vm = caption_vm(history, move->vm),
               *source = caption_machine(history, move->source);
    const struct history_missing missing = move_missing_at(move, at);
    if (missing.pages > 0) {
        report_add_way(text, vm,
                       missing.is_lost ? "did not survive its move" : "is stuck in its move",
                       source, caption_target(history, move));
        add_reason(text, move);
        return;
    }
    if (move->target == SIM_NONE) {
        report_add(text, "%s did not leave %s", vm, source);
    } else {
        report_add_way(text, vm, move->completed ? "moved" : "did not move", source,
                       caption_target(history, move));
    }
    if (move->completed) {
        report_add(text, " in %s", report_time(move->until - move->ordered, figure));
    } else {
        add_reason(text, move);
        add_place(text, history, move, at);
    }
    if (away) {
        report_add_absence(text, " and ", move_downtime(move));
    }
}

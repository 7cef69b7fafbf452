#include "viz/panels/view_pause.h"

#include "base/report_text.h"
#include "cluster/migration/migration_records.h"
#include "sim/basics.h"
#include "viz/history/move_rounds.h"
#include "viz/panels/view_parts.h"

#define STEPS_MAX 16U

/* In tenths of an em. */
enum { ROW_LEAST = 11, ROW_USUAL = 17, TIME_WIDTH = 50, BAR_HEIGHT = 6, FRAME_HEIGHT = 62 };

struct step {
    sim_time at;
    bool is_at_target;
    const char *words;
};

struct pause {
    const struct history_move *move;
    sim_time until;                   /* The end of the run, if the VM never resumes. */
    struct step steps[STEPS_MAX + 1]; /* The last place is kept for the end of the pause. */
    uint32_t count;
};

/* Returns what a host does in a step of the migration or a stage of its hand-over. */
static const char *words_of(const char *name)
{
    static const char *const words[][2] = {
        {MIGRATION_STEP_STOP_COPY, "sends the final round"},
        {MIGRATION_STEP_SAVE, "saves the VM"},
        {MIGRATION_STEP_DISKS, "hands over the disks"},
        {MIGRATION_STEP_RESUME, "asks to resume"},
        {MIGRATION_STEP_RESTORE, "asks to restore"},
        {MIGRATION_STEP_POST_COPY, "begins post-copy"},
        {HANDOVER_PREPARED, "is ready"},
        {HANDOVER_GIVEN, "gives the VM up"},
        {HANDOVER_OWNED, "takes the VM over"},
        {HANDOVER_DISCARDED, "discards its copy"},
        {HANDOVER_TAKEN_BACK, "takes the VM back"},
    };
    for (size_t i = 0; i < ARRAY_LENGTH(words); i++) {
        if (strcmp(words[i][0], name) == 0) {
            return words[i][1];
        }
    }
    return name;
}

/* Inserts a step in the order of time, if it lies within the pause. */
static void add_step(struct pause *pause, struct step step)
{
    if (step.at < pause->move->paused || step.at > pause->until || pause->count == STEPS_MAX) {
        return;
    }
    uint32_t place = pause->count++;
    for (; place > 0 && pause->steps[place - 1].at > step.at; place--) {
        pause->steps[place] = pause->steps[place - 1];
    }
    pause->steps[place] = step;
}

static struct pause pause_of(const struct history *history, const struct history_move *move)
{
    struct pause pause = {.move = move, .until = min_i64(move->resumed, history->end)};
    add_step(&pause, (struct step){move->paused, false, "pauses the VM"});
    for (uint32_t i = 0; i < move->stage_count; i++) {
        const struct history_stage *stage = &move->stages[i];
        add_step(&pause,
                 (struct step){stage->at, stage->machine != move->source, words_of(stage->name)});
    }
    for (uint32_t i = 0; i < move->step_count; i++) {
        struct step step = {move->steps[i].at, false, words_of(move->steps[i].name)};
        if (strcmp(move->steps[i].name, MIGRATION_STEP_STOP_COPY) == 0 ||
            strcmp(move->steps[i].name, MIGRATION_STEP_SAVE) == 0) {
            step.at = max_i64(step.at, move->paused); /* These steps begin by pausing the VM. */
        }
        if (strcmp(move->steps[i].name, MIGRATION_STEP_STOP_COPY) == 0 &&
            move_post_copy_start(move) != SIM_NEVER) {
            step.words = "sends the VM's state";
        }
        add_step(&pause, step);
    }
    if (!move->completed) {
        add_step(&pause, (struct step){move->until, false, "the migration ends"});
    }

    if (move->resumed != SIM_NEVER) {
        const struct history_vm *vm = &history->vms[move->vm];
        const uint32_t stay = history_stay_at(vm, move->resumed);
        const uint32_t machine = stay != SIM_NONE ? vm->stays[stay].machine : move->target;
        const bool is_third_host = machine != move->source && machine != move->target;
        pause.steps[pause.count++] =
            (struct step){move->resumed, move->completed || machine != move->source,
                          is_third_host ? "another host runs it" : "runs the VM"};
    }
    return pause;
}

static sim_time end_of_step(const struct pause *pause, uint32_t index)
{
    return index + 1 < pause->count ? pause->steps[index + 1].at : pause->until;
}

static enum ink ink_of_host(bool is_target)
{
    return is_target ? INK_RUNNING : INK_WARNING;
}

/* Draws the pause to scale, with each step in the colour of its host. */
static void draw_bar(struct display *display, const struct view *view, struct box box,
                     const struct pause *pause)
{
    const sim_time from = pause->move->paused;
    const struct parts_axis axis = {box.x, max_i32(box.width, 1), from,
                                    max_i64(pause->until, from + 1)};
    for (uint32_t i = 0; i < pause->count; i++) {
        const int32_t left = parts_axis_x(&axis, pause->steps[i].at);
        const int32_t right = parts_axis_x(&axis, end_of_step(pause, i));
        display_fill(display, (struct box){left, box.y, max_i32(right - left - 1, 1), box.height},
                     0, ink_of_host(pause->steps[i].is_at_target));
    }
    parts_axis_now(display, view, &axis, box.y - parts_em(view, 2),
                   box.y + box.height + parts_em(view, 2));
}

/* Returns the part of a row that belongs to one of the two hosts. */
static struct box column_of(const struct view *view, struct box row, bool is_target)
{
    parts_cut_left(&row, parts_em(view, TIME_WIDTH));
    const struct box source = parts_cut_left(&row, row.width * 53 / 100);
    return is_target ? row : source;
}

static const char *host_name(const struct view *view, const struct history_move *move,
                             bool is_target)
{
    const uint32_t machine = is_target ? move->target : move->source;
    return machine != SIM_NONE ? view->history->machines[machine].name : "?";
}

static void draw_step(struct display *display, const struct view *view, struct box row,
                      const struct pause *pause, uint32_t index)
{
    const struct step *step = &pause->steps[index];
    const sim_time now = view->selection->at;
    const struct text_style time = parts_aligned(view, PARTS_SMALL, INK_TEXT_DIM, DISPLAY_END);
    const struct text_style words =
        parts_style(view, PARTS_SMALL, step->at <= now ? INK_TEXT : INK_TEXT_DIM);
    char offset[REPORT_FIGURE_BYTES];
    report_time(step->at - pause->move->paused, offset);
    if (step->at <= now && now < end_of_step(pause, index)) {
        display_fill(display, row, 0, INK_GRID);
    }

    struct box column = column_of(view, row, step->is_at_target);
    parts_write(display, (struct box){row.x, row.y, parts_em(view, TIME_WIDTH - 5), row.height},
                &time, offset);
    display_fill(display, parts_cut_left(&column, parts_em(view, 2)), 0,
                 ink_of_host(step->is_at_target));
    parts_cut_left(&column, parts_em(view, 3));
    parts_write(display, column, &words, step->words);

    struct report_text hint = {0};
    report_add(&hint, "After %s, on %s: %s", offset,
               host_name(view, pause->move, step->is_at_target), step->words);
    display_zone(display,
                 &(struct display_zone){.kind = ZONE_INSTANT, .box = row, .from = step->at},
                 hint.bytes);
}

int32_t view_pause_height(const struct view *view)
{
    const struct history_move *move = view_move(view);
    if (move == NULL || move->paused > min_i64(move->resumed, view->history->end)) {
        return 0;
    }
    return parts_em(view, FRAME_HEIGHT) +
           ((int32_t)pause_of(view->history, move).count * parts_em(view, ROW_USUAL));
}

void view_pause(struct display *display, const struct view *view, struct box box)
{
    const struct pause pause = pause_of(view->history, view_move(view));
    const struct history_move *move = pause.move;
    char length[REPORT_FIGURE_BYTES];
    struct report_text title = {0};
    report_add(&title, "The pause, enlarged · %s",
               move->resumed != SIM_NEVER ? report_time(move->resumed - move->paused, length)
                                          : "not over");
    struct box rest = parts_panel(display, view, box, title.bytes);
    draw_bar(display, view, parts_cut_top(&rest, parts_em(view, BAR_HEIGHT)), &pause);
    parts_cut_top(&rest, parts_em(view, 3));

    const int32_t even_height = rest.height / (int32_t)(pause.count + 1);
    const int32_t height =
        max_i32(parts_em(view, ROW_LEAST), min_i32(even_height, parts_em(view, ROW_USUAL)));
    const struct box head = parts_cut_top(&rest, height);
    for (int is_target = 0; is_target < 2; is_target++) {
        const struct text_style style = parts_style(view, PARTS_SMALL_BOLD, ink_of_host(is_target));
        parts_write(display, column_of(view, head, is_target), &style,
                    host_name(view, move, is_target));
    }
    for (uint32_t i = 0; i < pause.count && rest.height >= height; i++) {
        draw_step(display, view, parts_cut_top(&rest, height), &pause, i);
    }
}

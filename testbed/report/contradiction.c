#include "testbed/report/contradiction.h"

#include "testbed/language/action.h"
#include "testbed/report/report_private.h"
#include "viz/paint/display.h"

#include <inttypes.h>
#include <sys/param.h>

void contradiction_add_operation(struct report_text *text, const struct operation *operation)
{
    const struct operation_event *is = &operation->is;
    bool changes = is->f == OPERATION_ADD || is->f == OPERATION_WRITE;
    report_add(text, "%s", operation_f_words[is->f]);
    if (is->has_value) {
        report_add(text, " %" PRId64, is->value);
    } else if (is->f == OPERATION_READ) {
        report_add(text, " nothing");
    }
    if (is->key != 0) {
        report_add(text, " (key %" PRId64 ")", is->key);
    }
    if (is->server[0] != '\0') {
        report_add(text, " %s %s", changes ? "on" : "from", is->server);
    }
}

/* Keeps the order of starts. */
static void add_span(struct contradiction *out, struct contradiction_span span,
                     const struct report_text *text)
{
    uint32_t at = out->count++;
    size_t length = MIN(text->length, sizeof span.text - 1);
    while ((text->bytes[length] & 0xc0) == 0x80) {
        length--;
    }
    snprintf(span.text, sizeof span.text, "%.*s", (int)length, text->bytes);
    for (; at > 0 && out->spans[at - 1].from > span.from; at--) {
        out->spans[at] = out->spans[at - 1];
    }
    out->spans[at] = span;
}

static void add_operation(struct contradiction *out, const struct operation *operation,
                          const char *remark)
{
    struct report_text text = {0};
    bool changes = operation->is.f == OPERATION_ADD || operation->is.f == OPERATION_WRITE;
    bool is_sure = operation->is.type == OPERATION_OK;
    contradiction_add_operation(&text, operation);
    report_add(&text, "%s", !is_sure ? ", not acknowledged" : changes ? ", acknowledged" : remark);
    add_span(out,
             (struct contradiction_span){.kind = changes ? SPAN_CHANGES : SPAN_LOOKS,
                                         .from = operation->is.at,
                                         .until = is_sure ? operation->completed_at : SIM_NEVER},
             &text);
    out->from = MIN(out->from, operation->is.at);
    out->until = MAX(out->until, is_sure ? operation->completed_at : operation->is.at);
}

/* Adds those that lie within the time of the operations, or else those that were over before. */
static uint32_t add_actions(const struct run_result *result, struct contradiction *out,
                            bool are_earlier, uint32_t room)
{
    for (uint32_t i = result->scenario->item_count; i-- > 0 && room > 0;) {
        const struct scenario_item *item = &result->scenario->timeline[i];
        struct report_text text = {0};
        const char *how = NULL;
        sim_time from = judge_action_start(result->judge, i);
        sim_time until = judge_action_end(result->judge, i, &how);
        if (from > out->until || (until < out->from) != are_earlier ||
            action_of(item)->is_traffic || judge_workload(result->judge, i) != NULL) {
            continue;
        }
        if (item->kind == SCENARIO_FAULT) {
            report_add_fault(&text, result->scenario, i);
        } else {
            report_add(&text, "%s (%s)", item->name, action_of(item)->word);
        }
        add_span(out,
                 (struct contradiction_span){.kind = item->kind == SCENARIO_FAULT ? SPAN_FAULT
                                                                                  : SPAN_ACTION,
                                             .from = from,
                                             .until = until},
                 &text);
        room--;
    }
    return room;
}

void contradiction_of(const struct run_result *result, uint32_t item, struct contradiction *out)
{
    const struct judge_workload *workload = judge_workload(result->judge, item);
    *out = (struct contradiction){.from = SIM_NEVER};
    if (workload == NULL) {
        return;
    }
    const struct operation *operations = workload->history.operations;
    const struct set_check *set = &workload->set;
    for (uint32_t i = 0; i < MIN(workload->registers.witness_count, REGISTER_WITNESS_SHOWN); i++) {
        add_operation(out, &operations[workload->registers.witness[i]], "");
    }
    if (out->count == 0 && set->lost.count > 0) {
        add_operation(out, &operations[set->first_lost], "");
        if (set->lost.count > 1) {
            add_operation(out, &operations[set->last_lost], "");
        }
        add_operation(out, &operations[set->list],
                      set->lost.count > 1 ? ", without them" : ", without it");
    }
    if (out->count == 0 && set->stale.count > 0) {
        add_operation(out, &operations[set->first_stale], "");
        add_operation(out, &operations[set->stale_list], ", without it");
    }
    if (out->count > 0) {
        (void)add_actions(result, out, true,
                          add_actions(result, out, false, CONTRADICTION_ACTIONS_MAX));
    }
}

/* ---- the picture ---- */

enum { WIDTH = 900, LABELS = 340, ROW = 26, BAR = 14, MARGIN = 16, TEXT_SIZE = 13, BAR_MIN = 3 };

static int32_t x_of(const struct contradiction *contradiction, sim_time at)
{
    sim_time from = contradiction->spans[0].from;
    sim_time span = MAX(contradiction->until - from, 1);
    sim_time unit = (span / INT32_MAX) + 1; /* keeps the product within 64 bits */
    return LABELS + (int32_t)((MIN(at, contradiction->until) - from) / unit *
                              (WIDTH - LABELS - MARGIN) / MAX(span / unit, 1));
}

void contradiction_draw(const struct contradiction *contradiction, struct display *display)
{
    static const enum ink inks[] = {[SPAN_CHANGES] = INK_STORAGE,
                                    [SPAN_LOOKS] = INK_CLIENTS,
                                    [SPAN_FAULT] = INK_ALARM,
                                    [SPAN_ACTION] = INK_WARNING};
    char figure[REPORT_FIGURE_BYTES];
    int32_t bottom = MARGIN + (ROW * (int32_t)contradiction->count);
    display_begin(display, WIDTH, bottom + ROW);
    display_fill(display, display->whole, 4, INK_PANEL);
    for (uint32_t i = 0; i < contradiction->count; i++) {
        const struct contradiction_span *span = &contradiction->spans[i];
        int32_t x = x_of(contradiction, span->from), y = MARGIN + (ROW * (int32_t)i);
        struct box bar = {x, y, MAX(x_of(contradiction, span->until) - x, BAR_MIN), BAR};
        display_fill(display, (struct box){LABELS, y + (BAR / 2), WIDTH - LABELS - MARGIN, 1}, 0,
                     INK_GRID);
        display_text(display, MARGIN, y + BAR - 2, LABELS - (2 * MARGIN),
                     &(struct text_style){.size = TEXT_SIZE, .ink = INK_TEXT}, span->text);
        if (span->kind == SPAN_FAULT) {
            display_hatch(display, bar, 2, inks[span->kind]);
        }
        if (span->kind == SPAN_FAULT || span->until == SIM_NEVER) {
            display_outline(display, bar, 0, 1, inks[span->kind]);
        } else {
            display_fill(display, bar, 0, inks[span->kind]);
        }
    }
    display_text(display, LABELS, bottom + BAR, 0,
                 &(struct text_style){.size = TEXT_SIZE, .ink = INK_TEXT_DIM},
                 report_moment(contradiction->spans[0].from, figure));
    display_text(display, WIDTH - MARGIN, bottom + BAR, 0,
                 &(struct text_style){.size = TEXT_SIZE, .align = DISPLAY_END, .ink = INK_TEXT_DIM},
                 report_moment(contradiction->until, figure));
}

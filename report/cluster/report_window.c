/* report/cluster/report_window.c - the maintenance window in the text report and in JSON. */
#include "base/json_output.h"
#include "report/cluster/maintenance_window.h"
#include "report/sections.h"

static void show(struct report_page *page)
{
    struct maintenance_window window;
    if (page->result->scenario->window_start != NULL &&
        window_open(&window, page->result, NULL, WINDOW_STORED_WORDS)) {
        const struct report_text headline = window_headline(&window);
        page->paragraph(page, &headline);
        window_close(&window);
    }
}

static const struct report_field period_fields[] = {
    {"name", FIELD_TEXT, .meaning = "The VM, node, order or cluster."},
    {"began_ns", FIELD_INTEGER, .meaning = "When it began."},
    {"length_ns", FIELD_INTEGER,
     .meaning = "How long it lasted, at most until the end of the run."},
    {"text", FIELD_TEXT, .meaning = "The reason, in words."},
    {0},
};

static const struct report_field window_fields[] = {
    {"start", FIELD_TEXT, .meaning = "The time of day at which it begins."},
    {"end", FIELD_TEXT_OR_NULL, .meaning = "That of its end; null if the run ended first."},
    {"began_ns", FIELD_INTEGER, .meaning = "When it began in the run."},
    {"length_ns", FIELD_INTEGER,
     .meaning = "How long it lasted, at most until the end of the run."},
    {"down", FIELD_OBJECTS, "The interruptions of VMs, except pauses of less than a second.",
     period_fields, false},
    {"undecided", FIELD_INTEGER,
     "In an estimate: the pauses that may or may not reach a second, which `down` lacks.", NULL,
     true},
    {"blockers", FIELD_OBJECTS, "What kept the work from being done.", period_fields, false},
    {"risks", FIELD_OBJECTS,
     "With `--html`: when a cluster had nothing to spare for another crash.", period_fields, true},
    {"at_risk_ns", FIELD_INTEGER, "With `--html`: the part of the window that those cover.", NULL,
     true},
    {0},
};

static const struct report_field fields[] = {
    {"window", FIELD_OBJECT, "In a patch night: the maintenance window.", window_fields, true},
    {0},
};

static json_t *periods_json(const struct maintenance_window *window,
                            const struct window_period *period)
{
    json_t *list = json_array();
    for (; period != NULL; period = period->next) {
        json_array_append_new(list, json_pack("{s:o, s:I, s:I, s:o}", "name",
                                              json_output_text(period->name), "began_ns",
                                              (json_int_t)period->from, "length_ns",
                                              (json_int_t)window_length_of(window, period), "text",
                                              json_output_text(period->text)));
    }
    return list;
}

static void json(json_t *document, const struct run_result *result)
{
    struct maintenance_window window;
    char start[REPORT_FIGURE_BYTES];
    char end[REPORT_FIGURE_BYTES];
    if (!window_open(&window, result, result->history, WINDOW_STORED_WORDS)) {
        return;
    }
    json_t *object = json_pack(
        "{s:s, s:s?, s:I, s:I, s:o, s:o}", "start", window_clock(&window, window.from, start),
        "end", window.why_open == NULL ? window_clock(&window, window.until, end) : NULL,
        "began_ns", (json_int_t)window.from, "length_ns", (json_int_t)(window.until - window.from),
        "down", periods_json(&window, window.down), "blockers",
        periods_json(&window, window.blockers));
    if (window.undecided_count > 0) {
        json_object_set_new(object, "undecided", json_integer(window.undecided_count));
    }
    if (result->history != NULL) {
        json_object_set_new(object, "risks", periods_json(&window, window.risks));
        json_object_set_new(object, "at_risk_ns", json_integer(window_time_at_risk(&window)));
    }
    json_object_set_new(document, "window", object);
    window_close(&window);
}

const struct report_section report_section_window = {
    .title = "The window", .leads = true, .show = show, .json = json, .fields = fields};

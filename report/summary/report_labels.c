/* report/summary/report_labels.c - which names the labels in a report stand for. */
#include "base/json_output.h"
#include "language/part_labels.h"
#include "report/sections.h"

static void show(struct report_page *page)
{
    const struct scenario *scenario = page->result->scenario;
    struct report_table *table = NULL;
    uint32_t rows = 0;
    for (uint32_t i = 0; i < scenario->name_count; i++) {
        const struct scenario_label *label = part_label(scenario, scenario->names[i].part);
        if (label == NULL || rows++ >= page->rows_max) {
            continue;
        }
        if (table == NULL) {
            table = report_table_new("ll");
            report_cell(table, "name");
            report_cell(table, "label");
            report_row(table, NULL);
        }
        report_cell(table, "%s", scenario->names[i].name);
        report_cell(table, "%s", label->shown);
        report_row(table, NULL);
    }
    if (table != NULL && rows > page->rows_max) {
        report_cell(table, "... %u more", (unsigned)(rows - page->rows_max));
        report_row(table, NULL);
    }
    page->table(page, table);
}

static const struct report_field label_fields[] = {
    {"name", FIELD_TEXT, "The part's name, which all other fields use.", NULL, false},
    {"label", FIELD_TEXT, "Its label, exactly as it was given.", NULL, false},
    {0},
};

static const struct report_field fields[] = {
    {"labels", FIELD_OBJECTS, "The parts that have a label.", label_fields, true},
    {0},
};

static void json(json_t *document, const struct run_result *result)
{
    const struct scenario *scenario = result->scenario;
    json_t *labels = json_array();
    for (uint32_t i = 0; i < scenario->name_count; i++) {
        const struct scenario_label *label = part_label(scenario, scenario->names[i].part);
        if (label != NULL) {
            json_array_append_new(labels, json_pack("{s:s, s:o}", "name", scenario->names[i].name,
                                                    "label", json_output_text(label->text)));
        }
    }
    if (json_array_size(labels) > 0) {
        json_object_set(document, "labels", labels);
    }
    json_decref(labels);
}

const struct report_section report_section_labels = {
    .title = "Labels",
    .show = show,
    .json = json,
    .fields = fields,
};

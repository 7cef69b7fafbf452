#include "report/earlier_report.h"

#include "base/json_size.h"
#include "base/report_text.h"
#include "base/terminal.h"
#include "base/text_file.h"
#include "report/report_docs.h"

#include <jansson.h>
#include <stdlib.h>

#define FILE_BYTES_MAX ((size_t)256 << 20)
#define VALUES_MAX     2000000u
#define ADVICE                                                                                     \
    "--since needs the report that 'orrery run --json' writes of a single run or a recording"

bool earlier_report_read(struct earlier_report *report)
{
    struct text_error error;
    json_error_t syntax;
    char why[REPORT_TEXT_BYTES];
    size_t length = 0;
    if (report->path == NULL) {
        return true;
    }

    char *text = text_file_read(report->path, FILE_BYTES_MAX, TEXT_STRICT, &length, &error);
    if (text == NULL) {
        terminal_complain("%s; " ADVICE, text_file_explain(report->path, &error, why, sizeof why));
        return false;
    }

    if (json_size_of(text, "").values > VALUES_MAX) {
        terminal_complain("%s: it has more than %u values; " ADVICE, report->path, VALUES_MAX);
        free(text);
        return false;
    }

    json_t *document = report->document = json_loadb(text, length, 0, &syntax);
    free(text);
    if (document == NULL) {
        terminal_complain("%s:%d:%d: %s; " ADVICE, report->path, syntax.line, syntax.column,
                          syntax.text);
        return false;
    }

    if (!json_is_object(json_object_get(document, "metrics")) ||
        !json_is_string(json_object_get(document, "verdict"))) {
        terminal_complain("%s: it lacks 'metrics' or 'verdict'; " ADVICE, report->path);
        return false;
    }
    if (json_integer_value(json_object_get(document, "schema")) != REPORT_SCHEMA) {
        terminal_complain("%s: this version of Orrery does not know its 'schema'", report->path);
        return false;
    }
    return true;
}

void earlier_report_close(struct earlier_report *report)
{
    json_decref(report->document);
    report->document = NULL;
}

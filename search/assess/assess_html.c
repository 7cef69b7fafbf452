/* search/assess/assess_html.c - an assessment as one web page: its JSON, and the files of web/assessment,
 * which draw it. */
#include "search/assess/assess_html.h"

#include "base/json_output.h"
#include "sim/assert.h"
#include "sim/basics.h"

#include <stdlib.h>
#include <string.h>

/* Prints a module without its imports, so that the modules together are one script. */
static void print_module(const char *text, FILE *out)
{
    while (*text != '\0') {
        size_t length = strcspn(text, "\n");
        length += text[length] == '\n';
        if (strncmp(text, "import ", strlen("import ")) != 0) {
            (void)fwrite(text, 1, length, out);
        }
        text += length;
    }
}

/* JSON has "<" only in strings. Without it, no name can end the element or begin a comment. */
static void print_document(const struct assessment *assessment, FILE *out)
{
    char *text = NULL;
    size_t length = 0;
    FILE *memory = open_memstream(&text, &length);
    SIM_ASSERT(memory != NULL);
    json_t *document = assess_json(assessment, false);
    const bool is_dumped = json_output_dump(document, memory, JSON_COMPACT) == 0;
    const bool is_closed = fclose(memory) == 0;
    SIM_ASSERT(is_dumped && is_closed);
    json_decref(document);

    for (size_t i = 0; i < length; i++) {
        if (text[i] == '<') {
            (void)fputs("\\u003c", out);
        } else {
            (void)fputc(text[i], out);
        }
    }
    free(text);
}

bool assess_html(const struct assessment *assessment, FILE *out)
{
    const char *const modules[] = {assessment_words_js,   assessment_drawing_js,
                                   assessment_finding_js, assessment_lists_js,
                                   assessment_paper_js,   assessment_screen_js};
    (void)fprintf(
        out,
        "<!DOCTYPE html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
        "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
        "style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:\">\n"
        "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
        "<title>Orrery</title>\n<link rel=\"icon\" href=\"data:,\">\n"
        "<style>\nbody { margin: 0; }\n%s</style>\n"
        "<div id=\"assessment\" class=\"assessment\">This report needs JavaScript.</div>\n"
        "<script id=\"report\" type=\"application/json\">",
        assessment_css);
    print_document(assessment, out);
    (void)fputs("</script>\n<script type=\"module\">\n", out);
    for (size_t i = 0; i < ARRAY_LENGTH(modules); i++) {
        print_module(modules[i], out);
    }
    (void)fputs("showStoredAssessment();\n</script>\n", out);
    return ferror(out) == 0;
}

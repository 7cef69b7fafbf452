#include "search/campaign/html_output.h"

#include "base/terminal.h"
#include "report/report_html.h"
#include "search/campaign/output_write.h"

#include <stdlib.h>

void html_output_prepare(struct html_output *output, struct run_options *run)
{
    if (output->path == NULL) {
        return;
    }
    output->record = run->record;
    if (run->record == NULL) {
        run->record_memory = &output->memory;
    }
    if (run->record_pages == NULL) {
        run->record_pages = "all";
    }
}

void html_output_discard(struct html_output *output)
{
    free(output->memory.bytes);
    output->memory = (struct recording_memory){0};
}

struct document {
    const struct run_result *result;
    struct recording *recording;
};

static bool print(const void *context, FILE *out)
{
    const struct document *document = context;
    return report_html(out, document->result, document->recording);
}

bool html_output_write(struct html_output *output, const struct run_result *result)
{
    char why[1024];
    if (output->path == NULL) {
        return true;
    }
    struct document document = {.result = result};
    document.recording =
        output->record != NULL
            ? recording_open(output->record, why, sizeof why)
            : recording_open_bytes(output->memory.bytes, output->memory.length, why, sizeof why);
    bool good = document.recording != NULL && output_write(output->path, print, &document);
    if (document.recording == NULL) {
        terminal_complain("%s", why);
    } else {
        recording_close(document.recording);
    }
    html_output_discard(output);
    return good;
}

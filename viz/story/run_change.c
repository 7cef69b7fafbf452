#include "viz/story/run_change.h"

#include "viz/captions/caption.h"
#include "viz/history/history_lacks.h"

#include <ctype.h>

/* A run writes its harms when it ends, so only whole runs can be compared. */
static bool have_lists(const struct history *a, const struct history *b)
{
    return a->complete && b->complete && history_lists_harms(a) && history_lists_harms(b);
}

static struct harm_difference difference_of(const struct history *a, const struct history *b)
{
    if (!have_lists(a, b)) {
        return (struct harm_difference){0};
    }
    return harm_first_difference(&(struct harm_list){.items = a->harms, .count = a->harm_count},
                                 &(struct harm_list){.items = b->harms, .count = b->harm_count});
}

bool run_change_add_figure(struct report_text *text, const struct history *a,
                           const struct history *b)
{
    const struct harm_difference difference = difference_of(a, b);
    for (uint32_t side = 0; side < 2 && difference.kind != HARM_KIND_NONE; side++) {
        report_add(text, "%sIn %s, ", text->length > 0 ? " " : "", side == 0 ? "A" : "B");
        harm_difference_add(text, &difference, side);
        report_add(text, ".");
    }
    return difference.kind != HARM_KIND_NONE;
}

static void add_run(struct report_text *text, const struct history *history,
                    const struct harm_difference *difference, uint32_t side)
{
    char end[REPORT_FIGURE_BYTES];
    if (!history->complete) {
        report_add(text, "%s %s", history->running ? "running, at" : "no verdict, stopped at",
                   report_moment(history->end, end));
        return;
    }
    for (const char *letter = history->verdict; *letter != '\0'; letter++) {
        report_add(text, "%c", toupper((unsigned char)*letter));
    }
    if (history->caveat_at > 0) {
        report_add(text, CAPTION_WITH_CAVEAT);
    }
    if (difference->kind != HARM_KIND_NONE) {
        report_add(text, ", ");
        harm_difference_add(text, difference, side);
    }
}

struct report_text run_change_line(const struct history *before, const struct history *now)
{
    const struct harm_difference difference = difference_of(before, now);
    struct report_text text = {0};
    report_add(&text, "Before: ");
    add_run(&text, before, &difference, 0);
    report_add(&text, ". Now: ");
    add_run(&text, now, &difference, 1);
    if (difference.kind == HARM_KIND_NONE && have_lists(before, now)) {
        report_add(&text, now->harm_count > 0 ? ", with the same harms" : ", still without harm");
    }
    report_add(&text, ".");
    return text;
}

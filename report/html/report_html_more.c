/* What the HTML report has for those who want to know more: links, records, and the scenario. */
#include "report/html/report_html_private.h"

#include "sim/assert.h"
#include "viz/history/view_facts.h"
#include "viz/paint/xml_text.h"

#include <stdlib.h>

#define LINKS_SHOWN 12u
#define IDLE_PERMILLE                                                                              \
    10u /* links that never carried a hundredth of what they can are not shown, unless they lost something */
#define EVENTS_SHOWN 500u

/* ---- links ------------------------------------------------------------------------------------------------------------------------- */

struct link_sum {
    const struct history_link *link;
    uint64_t bytes, queue_bytes, lost;
    uint32_t busiest_permille;
};

static struct link_sum sum_of(const struct history_link *link)
{
    struct link_sum sum = {.link = link};
    for (uint32_t i = 0; i < link->use_count; i++) {
        const struct history_use *use = &link->use[i];
        uint32_t permille = facts_use_permille(link, use);
        sum.bytes += facts_use_bytes(use);
        sum.lost += use->lost;
        sum.queue_bytes = use->queue_bytes > sum.queue_bytes ? use->queue_bytes : sum.queue_bytes;
        sum.busiest_permille = permille > sum.busiest_permille ? permille : sum.busiest_permille;
    }
    return sum;
}

/* The one that carried most first; those that carried as much in the order of the scenario. */
static int compare(const void *a, const void *b)
{
    const struct link_sum *one = a, *other = b;
    if (one->bytes != other->bytes) {
        return one->bytes < other->bytes ? 1 : -1;
    }
    return one->link < other->link ? -1 : one->link > other->link;
}

/* "node1 -> lan" for what the node sends. */
static void add_name(struct report_table *table, const struct history *history,
                     const struct history_link *link)
{
    const char *who = link->machine != SIM_NONE ? history->machines[link->machine].name
                      : link->vm != SIM_NONE    ? history->vms[link->vm].name
                                                : NULL;
    if (who == NULL || link->network == SIM_NONE) {
        report_cell(table, "%s", link->name);
    } else {
        const char *network = history->networks[link->network].name;
        struct report_text name = {0};
        report_add(&name, "%s -> %s", link->sends ? who : network, link->sends ? network : who);
        if (link->member > 0) {
            report_add(&name, ", NIC %u", link->member + 1);
        }
        report_cell(table, "%s", name.bytes);
    }
}

static void add_link(struct report_table *table, const struct history *history,
                     const struct link_sum *sum)
{
    char figure[REPORT_FIGURE_BYTES];
    add_name(table, history, sum->link);
    report_cell(table, "%s", report_rate(sum->link->rate_bps, figure));
    report_cell(table, "%s", report_size(sum->bytes, figure));
    report_cell(table, "%u%%", (sum->busiest_permille + 5) / 10);
    report_cell(table, "%s", report_size(sum->queue_bytes, figure));
    report_cell(table, "%s", report_count(sum->lost, figure));
    report_row(table, NULL);
}

void html_links(const struct html_page *page)
{
    static const char *const headings[] = {"link",    "rate",          "carried",
                                           "busiest", "longest queue", "frames lost"};
    const struct history *history = report_pictures_history(page->pictures);
    struct link_sum *sums = calloc((size_t)history->link_count + 1, sizeof *sums);
    uint32_t count = 0;
    SIM_ASSERT(sums != NULL);
    for (uint32_t i = 0; i < history->link_count; i++) {
        sums[count] = sum_of(&history->links[i]);
        count += sums[count].busiest_permille >= IDLE_PERMILLE || sums[count].lost > 0;
    }
    if (count > 0) {
        qsort(sums, count, sizeof *sums, compare);
        struct report_table *table = report_table_new("lrrrrr");
        for (uint32_t i = 0; i < sizeof headings / sizeof *headings; i++) {
            report_cell(table, "%s", headings[i]);
        }
        report_row(table, NULL);
        for (uint32_t i = 0; i < count && i < LINKS_SHOWN; i++) {
            add_link(table, history, &sums[i]);
        }
        html_table(page->out, table);
        report_table_free(table);
    }
    if (count > LINKS_SHOWN) {
        fprintf(page->out, "<p class=\"caption\">The %u links that carried most, of %u.</p>\n",
                LINKS_SHOWN, history->link_count);
    } else if (count > 0 && count < history->link_count) {
        fputs("<p class=\"caption\">All others carried less than 1% of what they could.</p>\n",
              page->out);
    }
    free(sums);
}

/* ---- records ------------------------------------------------------------------------------------------------------------------------- */

static void print_value(void *context, const char *name, const char *value)
{
    FILE *out = context;
    fputs("<span>", out);
    xml_print(out, name);
    fputs(" <b>", out);
    html_text(out, value);
    fputs("</b></span> ", out);
}

static void print_event(const struct html_page *page, struct history *history,
                        const struct view_event_row *row)
{
    const struct history_event *event = &history->events[row->event];
    const struct record_kind *kind = recording_kind(page->recording, event->kind);
    char figure[REPORT_FIGURE_BYTES];
    fprintf(page->out, "<tr><td class=\"figure\">%s</td><td>", report_moment(event->at, figure));
    xml_print(page->out, recording_origin(page->recording, event->origin));
    fputs("</td><td title=\"", page->out);
    xml_print(page->out, kind->meaning);
    fputs("\">", page->out);
    xml_print(page->out, kind->name);
    if (row->more > 0) {
        fprintf(page->out, " × %s", report_count(row->more + 1, figure));
    }
    fputs("</td><td class=\"values\">", page->out);
    view_event_values(history, row->event, print_value, page->out);
    fputs("</td></tr>\n", page->out);
}

void html_events(const struct html_page *page)
{
    struct history *history = report_pictures_history(page->pictures);
    struct view_event_row *rows = calloc(EVENTS_SHOWN, sizeof *rows);
    SIM_ASSERT(rows != NULL);
    uint32_t count = view_event_rows(history, "", 0, rows, EVENTS_SHOWN);
    if (count > 0) {
        fputs(
            "<details class=\"events\"><summary>What happened, record by record</summary>\n"
            "<div class=\"sideways\"><table><thead><tr><th class=\"figure\">time</th><th>part</th>"
            "<th>record</th><th>its values</th></tr></thead>\n<tbody>",
            page->out);
        for (uint32_t i = 0; i < count; i++) {
            print_event(page, history, &rows[i]);
        }
        fputs("</tbody></table></div>\n", page->out);
        if (count == EVENTS_SHOWN) {
            fprintf(page->out,
                    "<p class=\"caption\">The first %u rows; <code>orrery export</code> has all "
                    "records.</p>\n",
                    EVENTS_SHOWN);
        }
        fputs("</details>\n", page->out);
    }
    free(rows);
}

/* ---- the scenario --------------------------------------------------------------------------------------------------------------------- */

void html_scenario(const struct html_page *page)
{
    fputs("<details><summary>The scenario, with all defaults</summary>\n"
          "<pre><code>",
          page->out);
    xml_print(page->out, recording_scenario(page->recording));
    fputs("</code></pre></details>\n", page->out);
}

/* report/html/report_html_private.h - what the parts of the HTML report share: the page (report_html.c) and its appendix (report_html_more.c). */
#ifndef ORRERY_TESTBED_REPORT_HTML_PRIVATE_H
#define ORRERY_TESTBED_REPORT_HTML_PRIVATE_H

#include "report/html/report_html.h"
#include "report/report_private.h"
#include "viz/pictures/report_pictures.h"

struct html_page {
    FILE *out;
    const struct run_result *result;
    struct recording *recording;
    struct report_pictures *pictures;
    uint32_t
        told; /* the migration that pictures of the whole run look at, by its number in the history; SIM_NONE */
};

/* The figures that matter, below the verdict (report_html_tiles.c). */
void html_tiles(const struct html_page *page);

/* The answers for a change request: who is down, what blocks the work, the risks and the steps
 * (report_html_window.c). */
struct maintenance_window;
void html_window(const struct html_page *page, const struct maintenance_window *window);
/* Prints the time at risk, and the caveats that the tables of the window do not show. */
void html_window_summary(FILE *out, const struct maintenance_window *window);
void html_window_steps(const struct html_page *page, const struct maintenance_window *window);
/* Prints what the rehearsal takes for granted, and the backup jobs. */
void html_window_premises(const struct html_page *page);

/* How much went over the busiest links. Nothing where nothing did. */
void html_links(const struct html_page *page);
/* What happened, record by record, folded away. */
void html_events(const struct html_page *page);
/* The scenario as it was run, folded away. */
void html_scenario(const struct html_page *page);

#endif

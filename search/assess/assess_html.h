/* search/assess/assess_html.h - an assessment as one web page, which needs no other file. */
#ifndef ORRERY_SEARCH_ASSESS_HTML_H
#define ORRERY_SEARCH_ASSESS_HTML_H

#include "search/assess/assess.h"

/* Prints the JSON document, and the script and styles that draw it here and in the simulator's page. */
bool assess_html(const struct assessment *assessment, FILE *out);

/* The files of web/assessment, which the build embeds. */
extern const char assessment_css[], assessment_drawing_js[], assessment_finding_js[],
    assessment_lists_js[], assessment_paper_js[], assessment_screen_js[], assessment_words_js[];

#endif

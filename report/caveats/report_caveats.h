/* report/caveats/report_caveats.h - the caveats of a list of results, as sentences and as JSON. */
#ifndef ORRERY_REPORT_REPORT_CAVEATS_H
#define ORRERY_REPORT_REPORT_CAVEATS_H

#include "checks/verdict/verdict.h"
#include "report/sections.h"

/* So many caveats are named beside a verdict. The others are counted. */
#define REPORT_CAVEATS_TOLD 3U

/* Returns whether the verdict is PASS, or a caveat has decided it. The caveats then stand before
 * all other sentences. */
bool report_caveats_lead(const struct verdict_list *list);
/* Returns the sentence with the `most` gravest open caveats, such as "although db was down for
 * 12 s". It is empty if none is open. */
struct report_text report_caveats_sentence(const struct verdict_list *list, uint32_t most);
/* Appends a name as an element of a list in YAML's flow style. */
void report_caveats_add_entry(struct report_text *text, const char *name);
/* Returns the line of a scenario that accepts all open caveats, such as "accept: [outage/db]". */
struct report_text report_caveats_acceptance(const struct verdict_list *list);

/* Sets `caveats` in the object: the open ones, the gravest first, and then the accepted ones. */
void report_caveats_json(struct json_t *object, const struct verdict_list *list);
extern const struct report_field report_caveat_fields[];
#define REPORT_CAVEATS_FIELD                                                                       \
    {                                                                                              \
        "caveats", FIELD_OBJECTS, "what the verdict takes for granted, the gravest first",         \
            report_caveat_fields, true                                                             \
    }

#endif

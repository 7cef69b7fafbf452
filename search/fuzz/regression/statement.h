/* search/fuzz/regression/statement.h - writes the key `finding` and relative paths into the text of a finding.
 *
 * Within a search, paths are absolute. A saved finding has them as its scenario had, and names that
 * scenario (language/load/finding_origin.h). */
#ifndef ORRERY_SEARCH_STATEMENT_H
#define ORRERY_SEARCH_STATEMENT_H

#include "language/scenario.h"
#include "language/yaml/yaml_patch.h"

/* The scenario of a search, and its relative paths. */
struct statement_origin {
    const char *file; /* Its absolute path. */
    struct statement_path *paths;
};

/* What is to be stated. Texts that are NULL leave their keys as they are. */
struct statement {
    const char *scenario;
    const char *symptom;
    const char *run;
    uint32_t judged, failed; /* They are stated if `judged` is not 0. */
    const char *fixed_run;
    uint32_t fixed_passes;
};

struct statement_origin statement_origin_of(struct arena *arena, const struct scenario *scenario);
/* Returns a text of the search as it is saved in a folder below `artifacts`. */
const char *statement_saved_text(struct arena *arena, const char *text,
                                 const struct statement_origin *origin, const char *artifacts,
                                 struct statement statement);
/* Adds the key `finding` to a file, or updates it. */
void statement_write(struct yaml_patch *patch, const struct statement *statement);
/* Returns any text as a quoted value of a scenario. */
const char *statement_quote(struct arena *arena, const char *text);

#endif

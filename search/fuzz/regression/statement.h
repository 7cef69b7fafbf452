/* search/fuzz/regression/statement.h - turns the scenario of a failed plan into a file that the user
 * can keep as a test.
 *
 * The file gets the key `finding`, whose content is called its *statement* here:
 *
 *     finding: {scenario: "db.yaml", failure: "...", neighbours: 10, failed: 6, run: "..."}
 *
 * Within a search all paths are absolute. The saved file gets back the relative paths of the searched
 * scenario, and names that scenario so that the loader finds them (language/load/finding_origin.h). */
#ifndef ORRERY_SEARCH_STATEMENT_H
#define ORRERY_SEARCH_STATEMENT_H

#include "language/scenario.h"
#include "language/yaml/yaml_patch.h"

/* The scenario of a search, and its relative paths. */
struct statement_origin {
    const char *file; /* Its absolute path. */
    struct statement_path *paths;
};

/* The values for the key `finding`. A text that is NULL leaves its key as it is. */
struct statement {
    const char *scenario;
    const char *symptom;
    const char *run;
    /* The numbers of neighbours (survey.h). `judged` is 0 if no rate was measured. */
    uint32_t judged, failed;
    const char *fixed_run;
    uint32_t fixed_passes;
};

/* Collects the relative paths of the searched scenario. */
struct statement_origin statement_origin_of(struct arena *arena, const struct scenario *scenario);
/* Returns the scenario `text` with the statement and with relative paths, for a file below the folder
 * `artifacts`. Returns `text` itself if it cannot be edited. */
const char *statement_saved_text(struct arena *arena, const char *text,
                                 const struct statement_origin *origin, const char *artifacts,
                                 struct statement statement);
/* Adds the key `finding` to a file, or updates it. */
void statement_write(struct yaml_patch *patch, const struct statement *statement);
/* Returns any text as a quoted value of a scenario. */
const char *statement_quote(struct arena *arena, const char *text);

#endif

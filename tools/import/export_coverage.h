/* tools/import/export_coverage.h - says where each key of a scenario comes from in an import of
 * Hyper-V, and notes what Export-OrreryInventory.ps1 has not asked for.
 *
 *  E1. Each key of networks, lines, nodes, clusters and VMs has a row. The export reads it, or the
 *      import guesses it, or the export does not ask, or Windows has no setting for it.
 *      tests/lib/tools/export_coverage.py compares the rows with the schema.
 *  E2. Each part of an export gets a note for each row that the export's version does not read. The
 *      row's first key ends that note. */
#ifndef ORRERY_TOOLS_EXPORT_COVERAGE_H
#define ORRERY_TOOLS_EXPORT_COVERAGE_H

#include <stdio.h>

#include "tools/import/inventory.h"

/* The version that the script writes. docs/reference/formats.md says what older ones lack. */
#define EXPORT_VERSION 4

enum export_gap { EXPORT_IS_OLD, EXPORT_NEVER_ASKS };

/* Adds the notes of E2 to a complete inventory. */
void export_coverage_note(struct inventory *inventory);
/* Returns whether export_coverage_note uses the topic. */
bool export_coverage_has_topic(enum topic topic);
/* Returns one line for the terminal in place of those `notes` that are of a kind, or NULL if there are none. */
char *export_coverage_line(struct arena *arena, struct inventory_list notes, enum export_gap gap);
/* Prints the rows as a section of docs/reference/formats/inventory-columns.md. */
void export_coverage_print(FILE *out);

#endif

/* language/schema/schema_docs.h - docs/reference/scenario.md: the reference of the scenario language, printed from the tables the loader checks by. */
#ifndef ORRERY_TESTBED_SCHEMA_DOCS_H
#define ORRERY_TESTBED_SCHEMA_DOCS_H

#include <stdio.h>

/* The whole reference as one document. */
void schema_docs_print(FILE *out);
/* The same as docs/reference/scenario.md and its pages docs/reference/scenario/NAME.md: one for each top-level key that
 * holds more than a scalar, and a few topics. Names count from 0; NULL follows the last. */
void schema_docs_print_index(FILE *out);
const char *schema_docs_page_name(unsigned index);
void schema_docs_print_page(FILE *out, const char *name);
/* The examples in it: index from 0, NULL after the last. Each is a piece of a scenario; tests load them all. */
const char *schema_docs_example(unsigned index);

#endif

/* base/follow_on_errors.h - keeps one mistake in an input from filling the list of diagnostics.h,
 * which implements this.
 *
 *  O1. An error that repeats one in the same file is not printed again. The first lists its lines.
 *  O2. The errors about one unknown name count as such repetitions. So do those about names that
 *      differ only in a final number or `*`.
 *  O3. Of the errors that one rule finds with different parts, only the first few are printed.
 *  O4. Errors that may only follow from an earlier one are not printed. A last line says so. */
#ifndef ORRERY_BASE_FOLLOW_ON_ERRORS_H
#define ORRERY_BASE_FOLLOW_ON_ERRORS_H

#include "base/diagnostics.h"

/* What the errors that are reported from now on are based on. */
enum error_basis {
    BASIS_TEXT,  /* The text as it is written. */
    BASIS_RULES, /* Rules about what was read from it (O3). */
};

/* What the errors so far have left in doubt (O4). */
enum error_doubt {
    DOUBT_NONE,
    DOUBT_CONNECTIONS, /* A part lacks a connection, so diagnostics_unconnected may follow. */
    DOUBT_NAMES, /* Whole parts were not read, so unknown names and all errors of rules may follow. */
};

/* BASIS_TEXT also ends all doubt. */
void diagnostics_set_basis(struct diagnostics *diagnostics, enum error_basis basis);
/* Follows an error. The greatest doubt holds. */
void diagnostics_doubt(struct diagnostics *diagnostics, enum error_doubt doubt);
/* Reports an error that says that parts do not reach each other, or do not belong together. */
void diagnostics_unconnected(struct diagnostics *diagnostics, struct source_place place,
                             const char *format, ...) __attribute__((format(printf, 3, 4)));
/* Says that the next error is about the unknown name in the first `length` bytes of `name`. */
void diagnostics_next_is_unknown(struct diagnostics *diagnostics, const char *name, size_t length);
/* Returns whether a source was brought in by another, directly or not. What a file lacks may follow
 * from a wrong name for a part of such a base. */
bool diagnostics_is_base(const struct diagnostics *diagnostics, uint32_t source, uint32_t of);
/* Returns whether a source is an option of the command line. */
bool diagnostics_is_option(const struct diagnostics *diagnostics, uint32_t source);

#endif

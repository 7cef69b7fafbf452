/* cluster/base/format.h - keys, paths and messages for node software, which has no stdio. */
#ifndef ORRERY_CLUSTER_BASE_FORMAT_H
#define ORRERY_CLUSTER_BASE_FORMAT_H

#include "rt/reason.h"
#include "rt/rt.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stddef.h>

/* The part of snprintf that knows %s, %d, %u, %x and %%. Numbers may have a width that is filled with zeroes, and l or ll, as in "%016" PRIx64.
 * What does not fit is cut off; `capacity` is at least 1. Returns `out`.
 * If the format or a string is a reason, so is the result (rt/reason.h C3). */
__attribute__((format(printf, 3, 4))) char *format_text(char *out, size_t capacity,
                                                        const char *format, ...);
__attribute__((format(printf, 3, 0))) char *format_text_list(char *out, size_t capacity,
                                                             const char *format, va_list arguments);

/* Returns the description of an error, such as "the deadline passed". */
const char *format_error(enum rt_error error);

/* Returns the text of format_error as a reason, which also carries a cause. */
const char *format_error_reason(enum rt_error error);
/* Builds a reason from a sentence and a cause that is known only at run time. Returns `out`. */
char *format_reason(char *out, size_t capacity, uint32_t cause, const char *sentence);

#endif

/* records/fault_target_text.h - writes and reads the text of the records fault.starts and
 * fault.stops, which names the fault's targets.
 *
 *     node1/lan, node2/lan        a list of parts
 *     node1, node2 and node3      two groups of machines; the fault acts between them
 *     node1 -> array              the connections from one machine to another
 *
 * Names contain no spaces. The text is part of recordings and of the run's hash, so its bytes must
 * not change. A text that does not fit into a record is cut off. */
#ifndef ORRERY_RECORDS_FAULT_TARGET_TEXT_H
#define ORRERY_RECORDS_FAULT_TARGET_TEXT_H

#include <stdbool.h>
#include <stddef.h>

/* What stands before a name. */
enum fault_target_separator {
    FAULT_TARGET_FIRST,
    FAULT_TARGET_NEXT,
    FAULT_TARGET_OTHER_GROUP,
    FAULT_TARGET_CONNECTED_TO,
};

/* Appends the separator and the name to the string `text`, as far as they fit. */
void fault_target_text_add(char *text, size_t capacity, enum fault_target_separator separator,
                           const char *name);

/* The readers also accept a text that has other words and a space before it. */

bool fault_target_text_has_list(const char *text);
bool fault_target_text_has_groups(const char *text);
/* Returns the length of the first group. The text must have groups. */
size_t fault_target_text_first_group(const char *text);
/* Returns the second group, within the text. The text must have groups. */
const char *fault_target_text_other_group(const char *text);
bool fault_target_text_has_connections(const char *text);
/* Returns whether the text names a part or something that belongs to it, as node1/lan does to
 * node1. The part's name is the first `length` bytes of `name`. */
bool fault_target_text_names(const char *text, const char *name, size_t length);
/* Returns whether the machines `a` and `b` are in different groups. */
bool fault_target_text_separates(const char *text, const char *a, const char *b);

#endif

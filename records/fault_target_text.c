#include "records/fault_target_text.h"

#include <stdio.h>
#include <string.h>

static const char *const separators[] = {
    [FAULT_TARGET_FIRST] = "",
    [FAULT_TARGET_NEXT] = ", ",
    [FAULT_TARGET_OTHER_GROUP] = " and ",
    [FAULT_TARGET_CONNECTED_TO] = " -> ",
};

void fault_target_text_add(char *text, size_t capacity, enum fault_target_separator separator,
                           const char *name)
{
    const size_t used = strlen(text);
    (void)snprintf(text + used, capacity - used, "%s%s", separators[separator], name);
}

bool fault_target_text_has_list(const char *text)
{
    return strstr(text, separators[FAULT_TARGET_NEXT]) != NULL;
}

bool fault_target_text_has_groups(const char *text)
{
    return strstr(text, separators[FAULT_TARGET_OTHER_GROUP]) != NULL;
}

size_t fault_target_text_first_group(const char *text)
{
    return (size_t)(strstr(text, separators[FAULT_TARGET_OTHER_GROUP]) - text);
}

const char *fault_target_text_other_group(const char *text)
{
    return text + fault_target_text_first_group(text) +
           strlen(separators[FAULT_TARGET_OTHER_GROUP]);
}

bool fault_target_text_has_connections(const char *text)
{
    return strstr(text, separators[FAULT_TARGET_CONNECTED_TO]) != NULL;
}

/* Works like fault_target_text_names on the first `text_length` bytes of the text. */
static bool range_names(const char *text, size_t text_length, const char *name, size_t length)
{
    for (size_t i = 0; i + length <= text_length; i++) {
        const bool begins_word = i == 0 || text[i - 1] == ' ';
        const bool ends_name = i + length == text_length || strchr(" ,/", text[i + length]) != NULL;
        if (begins_word && ends_name && strncmp(text + i, name, length) == 0) {
            return true;
        }
    }
    return false;
}

bool fault_target_text_names(const char *text, const char *name, size_t length)
{
    return range_names(text, strlen(text), name, length);
}

/* Returns whether `first` is in the first group and `second` in the other one. */
static bool has_in_order(const char *text, const char *first, const char *second)
{
    const char *separator = separators[FAULT_TARGET_OTHER_GROUP];
    const char *middle = strstr(text, separator);
    return middle != NULL && range_names(text, (size_t)(middle - text), first, strlen(first)) &&
           fault_target_text_names(middle + strlen(separator), second, strlen(second));
}

bool fault_target_text_separates(const char *text, const char *a, const char *b)
{
    return has_in_order(text, a, b) || has_in_order(text, b, a);
}

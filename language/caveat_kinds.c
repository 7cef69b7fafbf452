/* language/caveat_kinds.c - the table of the kinds of caveats. */
#include "language/caveat_kinds.h"

#include <string.h>

#define ROW(constant, word, subject, meaning) [constant] = {word, subject, meaning},
const struct caveat_row caveat_rows[CAVEAT_KINDS] = {CAVEAT_KINDS_LIST(ROW)};
#undef ROW

enum caveat_kind caveat_kind_of(const char *name)
{
    const size_t length = strcspn(name, "/");
    for (enum caveat_kind kind = 0; kind < CAVEAT_KINDS; kind++) {
        const char *word = caveat_rows[kind].word;
        if (strlen(word) == length && memcmp(word, name, length) == 0) {
            return kind;
        }
    }
    return CAVEAT_KINDS;
}

/* language/caveat_kinds.c - the table of the kinds of caveats. */
#include "language/caveat_kinds.h"

#include <string.h>

#define ROW(constant, class, word, subject, meaning) [constant] = {CAVEAT_##class, word, subject, meaning},
const struct caveat_row caveat_rows[CAVEAT_KINDS] = {CAVEAT_KINDS_LIST(ROW)};
#undef ROW

const char *const caveat_class_words[CAVEAT_CLASSES] = {
    [CAVEAT_HARM] = "harm", [CAVEAT_GAP] = "gap", [CAVEAT_REMARK] = "remark"};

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

void caveat_kinds_print(FILE *out)
{
    static const char *const headings[CAVEAT_CLASSES] = {
        [CAVEAT_HARM] = "Harm\n\nThese make the verdict FAIL.",
        [CAVEAT_GAP] = "Gaps\n\nThese make the verdict UNKNOWN.",
        [CAVEAT_REMARK] = ("Remarks\n\nThese change no verdict, except that `--strict` turns a "
                           "PASS into UNKNOWN."),
    };
    (void)fputs("# Kinds of caveats\n\n"
                "A [caveat](../concepts/verdicts.md#caveats) is named `WORD/SUBJECT`, or `WORD` if "
                "it concerns the whole or several parts.\nThe gravest kind comes first. "
                "`orrery docs caveats` prints this page.\n",
                out);

    for (enum caveat_class class = 0; class < CAVEAT_CLASSES; class ++) {
        (void)fprintf(out, "\n## %s\n\n| Word | Subject | Meaning |\n|---|---|---|\n",
                      headings[class]);
        for (const struct caveat_row *row = caveat_rows; row < caveat_rows + CAVEAT_KINDS; row++) {
            if (row->class == class) {
                (void)fprintf(out, "| `%s` | %s | %s |\n", row->word, row->subject, row->meaning);
            }
        }
    }
}

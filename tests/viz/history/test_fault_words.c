/* Words of faults know units and ends as the table of kinds has them. */
#include "base/quantity.h"
#include "language/schema.h"
#include "language/timeline/fault_table.h"
#include "records/fault_words.h"

#include <criterion/criterion.h>
#include <string.h>

Test(fault_words, agree_with_the_kinds)
{
    char figure[QUANTITY_TEXT_BYTES];
    for (uint32_t kind = 0; kind < FAULT_KINDS; kind++) {
        const struct fault_row *row = &fault_table[kind];
        struct fault_facts facts = fault_facts_empty();
        struct report_text text = {0};
        const char *words = text.bytes;
        facts.value[kind] = 1500000000;
        fault_words_add(&text, &facts, FAULT_PRESENT);
        cr_expect_null(strstr(words, "a fault"), "%s has words", row->key->name);
        if (row->key->type == SCHEMA_QUANTITY) {
            quantity_print(row->key->unit, 1500000000, figure);
            cr_expect_not_null(strstr(words, figure), "%s: %s in %s", row->key->name, figure,
                               words);
        }
        /* A crash lasts until somebody switches on again, and a kill keeps a service down. */
        cr_expect_eq(fault_strikes_once(kind),
                     (row->ways & FAULT_LASTS) == 0 && kind != FAULT_CRASH && kind != FAULT_KILL,
                     "%s", row->key->name);
    }
}

Test(fault_words, follow_tense_and_number)
{
    static const struct {
        enum fault_kind kind;
        enum fault_tense tense;
        bool is_plural;
        const char *words;
    } rows[] = {
        {FAULT_DOWN, FAULT_PAST, false, "a was down"},
        {FAULT_DOWN, FAULT_PAST, true, "a were down"},
        {FAULT_DOWN, FAULT_PRESENT, false, "a is down"},
        {FAULT_DOWN, FAULT_PRESENT, true, "a are down"},
        {FAULT_LOSS, FAULT_PAST, false, "a lost 2% of its frames"},
        {FAULT_LOSS, FAULT_PRESENT, true, "a lose 2% of their frames"},
        {FAULT_KINDS, FAULT_PRESENT, false, "a has a fault"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct fault_facts facts = fault_facts_empty();
        struct report_text text = {0};
        facts.target = "a";
        facts.is_plural = rows[i].is_plural;
        if (rows[i].kind < FAULT_KINDS) {
            facts.value[rows[i].kind] = 20000000;
        }
        fault_words_add(&text, &facts, rows[i].tense);
        cr_expect_str_eq(text.bytes, rows[i].words);
    }
}

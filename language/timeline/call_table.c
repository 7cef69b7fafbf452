#include "language/timeline/call_table.h"

#include "language/timeline/guest_call_table.h"

#define HANGS                           true
#define AT_ONCE                         false
#define ROW(upper, lower, error, hangs) {"rt_" #lower, RT_##error, hangs},

const struct call_row call_table[CALL_NAMES] = {CALL_TABLE(ROW)};

#define GUEST_ROW(number, word, object, effect) [number] = {word, NAMES_##object, EFFECT_##effect},

const struct guest_call_row guest_call_table[GUEST_CALL_NUMBERS] = {GUEST_CALL_TABLE(GUEST_ROW)};

const char *call_word(int name)
{
    return name < CALL_NAMES ? call_table[name].word : guest_call_table[name - CALL_NAMES].word;
}

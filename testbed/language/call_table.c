#include "testbed/language/call_table.h"

#define HANGS                           true
#define AT_ONCE                         false
#define ROW(upper, lower, error, hangs) {"rt_" #lower, RT_##error, hangs},

const struct call_row call_table[CALL_NAMES] = {CALL_TABLE(ROW)};

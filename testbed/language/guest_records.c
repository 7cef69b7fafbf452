#include "testbed/language/guest_records.h"

__extension__ const struct record_kind guest_record_kinds[GUEST_RECORDS] = {
    RECORD_ROWS(GUEST_RECORD_LIST)};

bool guest_assertion_fails(const struct guest_assertion_fields *said)
{
    return said->hit &&
           (said->kind == GUEST_UNREACHABLE || (said->kind == GUEST_ALWAYS && !said->condition));
}

bool guest_assertion_is_met(const struct guest_assertion_fields *said)
{
    return said->hit &&
           (said->kind == GUEST_REACHABLE || (said->kind == GUEST_SOMETIMES && said->condition));
}

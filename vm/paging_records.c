#include "vm/paging_records.h"

__extension__ static const struct record_kind kinds[] = {RECORD_ROWS(PAGING_RECORD_LIST)};

void paging_records_want(struct recorder *recorder)
{
    if (paging_records_base(recorder) != SIM_NONE) {
        return;
    }
    const uint32_t base = recorder_add_kinds(recorder, kinds, PAGING_RECORDS);
    for (uint32_t kind = 0; kind < PAGING_RECORDS; kind++) {
        recorder_want(recorder, base + kind);
    }
}

uint32_t paging_records_base(const struct recorder *recorder)
{
    return recorder_kind_find(recorder, kinds[0].name);
}

/* vm/paging_records.h - the records of single pages in post-copy, for the window's map.
 *
 * For example, a page that the guest needs before the source has pushed it has `page.missing`, then
 * `page.awaited`, and then `page.arrived` of vm/vm_records.h. Only a run that records pages has
 * these kinds, and they do not enter its hash. */
#ifndef ORRERY_VM_PAGING_RECORDS_H
#define ORRERY_VM_PAGING_RECORDS_H

#include "rt/record_list.h"
#include "sim/recording/recorder.h"

/* clang-format off */
#define PAGING_RECORD_LIST(KIND, FIELD)                                                            \
    KIND(PAGING_MISSING, page_missing, "page.missing", FIELD(instance, NUMBER) FIELD(page, PAGE),  \
         "The target of a post-copy has to start without this page.", .detail = true)              \
    KIND(PAGING_AWAITED, page_awaited, "page.awaited", FIELD(instance, NUMBER) FIELD(page, PAGE),  \
         "The guest has touched this missing page, and waits for it.", .detail = true)
/* clang-format on */

enum paging_record { RECORD_CONSTANTS(PAGING_RECORD_LIST) PAGING_RECORDS };
RECORD_STRUCTS(PAGING_RECORD_LIST)

/* Adds the kinds to the recorder and asks for their records, unless it has them already. */
void paging_records_want(struct recorder *recorder);
/* Returns the recorder's number for the first of the kinds, or SIM_NONE if it does not have them. */
uint32_t paging_records_base(const struct recorder *recorder);

#endif

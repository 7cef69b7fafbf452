#include "testbed/world/world_costs.h"

struct world_costs world_costs(int64_t divisor)
{
    struct world_costs costs = {vm_costs_default, dirty_log_costs_default};
    costs.vms.gib_pages /= (uint64_t)divisor;
    costs.dirty_log.write_fault_ns *= divisor;
    costs.dirty_log.split_ns *= divisor;
    costs.dirty_log.pml_full_ns *= divisor;
    costs.dirty_log.scan_page_ns_per_1000 *= divisor;
    costs.dirty_log.clear_page_ns *= divisor;
    return costs;
}

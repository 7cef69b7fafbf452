#include "search/fuzz/fuzz_pairs.h"

void fuzz_pairs_record(struct coverage *coverage, const struct server_pairs *known,
                       const struct draft *draft, const struct trial *trial)
{
    for (const struct server_pair *each = known != NULL ? server_pairs_first(known) : NULL;
         each != NULL; each = each->next) {
        (void)coverage_feature(coverage, FEATURE_PAIR, each->name);
    }

    for (uint32_t i = 0; draft->pairs != NULL && i < draft->pairs->count; i++) {
        const uint32_t fault = trial->plan.pair_faults[i];
        if (fault > 0 && (trial->verdict.started_items >> fault & 1U) != 0) {
            coverage_feature(coverage, FEATURE_PAIR, draft->pairs->steps[i].pair->name)->plans++;
        }
    }
}

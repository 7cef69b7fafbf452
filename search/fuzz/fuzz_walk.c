#include "search/fuzz/fuzz_walk.h"

static void enter(void *coverage, const char *name)
{
    (void)coverage_feature(coverage, FEATURE_SINGLE_FAULT, name);
}

void fuzz_walk_record(struct coverage *coverage, const struct server_walk *walk,
                      const struct draft *draft, const struct trial *trial)
{
    if (walk != NULL) {
        server_walk_list(walk, enter, coverage);
    }
    if (draft->walk_name != NULL && trial->plan.count > 0) {
        coverage_feature(coverage, FEATURE_SINGLE_FAULT, draft->walk_name)->plans++;
    }
}

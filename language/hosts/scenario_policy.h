/* language/hosts/scenario_policy.h - the constants of a migration policy.
 *
 * The rules S1 to S6 of scenario.h hold here. */
#ifndef ORRERY_LANGUAGE_SCENARIO_POLICY_H
#define ORRERY_LANGUAGE_SCENARIO_POLICY_H

#include "language/scenario_parts.h"

/* The preset from which a migration policy takes its constants
 * (cluster/migration/migration_policy.h). After loading, every constant has a value. */
enum scenario_policy_like {
    SCENARIO_POLICY_LIKE_DERIVED, /* only while loading */
    SCENARIO_POLICY_HYPER_V,
    SCENARIO_POLICY_QEMU,
    SCENARIO_POLICY_XEN,
    SCENARIO_POLICY_XEN_2005,
    SCENARIO_POLICY_XEN_LATER,
    SCENARIO_POLICY_KUBEVIRT,
    SCENARIO_POLICY_PROXMOX,
};
enum scenario_remedy {
    SCENARIO_REMEDY_DERIVED, /* only while loading */
    SCENARIO_REMEDY_SWITCH,
    SCENARIO_REMEDY_ABORT,
    SCENARIO_REMEDY_THROTTLE,
    SCENARIO_REMEDY_POST_COPY,
};
/* The chosen variant of a policy rule, in the order in which the reference lists the variants. */
enum scenario_policy_way {
    SCENARIO_POLICY_DERIVED, /* only while loading */
    SCENARIO_POLICY_FIRST,
    SCENARIO_POLICY_SECOND,
    SCENARIO_POLICY_THIRD,
};
struct scenario_policy {
    const struct yaml_node *source;
    enum scenario_policy_like like;
    int64_t rounds, threshold_ns, few_pages, sent_limit_ppb; /* 0: not in force */
    enum scenario_policy_way few_of, no_gain, beyond_rate, redirtied, predict_by;
    int64_t look_pages;
    int64_t rate_start_bps, rate_step_bps, rate_max_bps, rate_final_bps; /* 0: unlimited */
    int64_t bandwidth_bps; /* QUANTITY_ABSENT: no cap */
    enum scenario_remedy remedy;
    int64_t trigger_ppb, throttle_first_ppb, throttle_step_ppb, throttle_max_ppb;
    int64_t limit_ns_per_gib, progress_limit_ns;
    enum scenario_policy_way limit_counts;
    int64_t post_copy_after_ns, recovery_limit_ns;
    int64_t threshold_max_ns, threshold_steps, threshold_after, threshold_every_ns;
    int64_t doubles_after;
    int64_t sync_every_ns, page_cost_ns, zero_page_cost_ns;
    int64_t silence_timeout_ns, disk_wait_ns;
    uint32_t batch_pages;   /* Set by scale.c, and otherwise 0. It has no key. */
    uint32_t limit_divisor; /* The same. */
    bool has_page_cost;     /* Derived: `page-cost` differs from that of the `like` preset. */
};

/* Returns whether a decided policy can begin post-copy by itself. */
static inline bool scenario_policy_has_post_copy(const struct scenario_policy *policy)
{
    return policy->remedy == SCENARIO_REMEDY_POST_COPY || policy->post_copy_after_ns > 0;
}

#endif

/* search/validate/advice.c - chooses between the keys of a scenario and the steps of a real product. */
#include "language/product.h"
#include "search/validate/checks.h"

/* Returns the product of the cluster under test. A check of the whole file has one only if no node is
 * known to run another. */
static enum product product_under_test(const struct validator *v)
{
    const struct scenario *scenario = v->whole;
    if (v->check->cluster != NULL && v->nodes.count > 0) {
        return product_of_node(scenario, v->nodes.items[0].index);
    }
    enum product common = PRODUCT_UNKNOWN;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const enum product product = product_of_node(scenario, i);
        if (product_is_stand_in(scenario, scenario->nodes[i].cluster) ||
            (product != PRODUCT_UNKNOWN && common != PRODUCT_UNKNOWN && product != common)) {
            return PRODUCT_UNKNOWN;
        }
        if (product != PRODUCT_UNKNOWN) {
            common = product;
        }
    }
    return common;
}

const char *advice_choose(const struct validator *v, struct advice advice)
{
    if (!v->is_imported) {
        return advice.keys;
    }
    const enum product product = product_under_test(v);
    if (product == PRODUCT_HYPER_V && advice.hyper_v != NULL) {
        return advice.hyper_v;
    }
    return product == PRODUCT_PROXMOX && advice.proxmox != NULL ? advice.proxmox : advice.steps;
}

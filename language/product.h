/* language/product.h - tells which real product a host runs, so that advice has its words and commands.
 *
 * The `version` of a cluster chooses what is simulated. With `stands-for`, that is only a stand-in for
 * a product of which Orrery has no model, and no advice may name a setting or command of the stand-in. */
#ifndef ORRERY_LANGUAGE_PRODUCT_H
#define ORRERY_LANGUAGE_PRODUCT_H

#include "language/scenario.h"

enum product { PRODUCT_UNKNOWN, PRODUCT_HYPER_V, PRODUCT_PROXMOX };

/* Returns PRODUCT_UNKNOWN for a node without a version, and for a node of a stand-in. */
enum product product_of_node(const struct scenario *scenario, uint32_t node);
/* Returns whether the cluster, which may be SIM_NONE, is a stand-in. */
bool product_is_stand_in(const struct scenario *scenario, uint32_t cluster);
/* Returns the sentences that tell what a stand-in means for the results, or NULL if there is none. */
const char *product_stand_in_words(struct arena *arena, const struct scenario *scenario);

#endif

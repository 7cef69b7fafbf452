/* checks/verdict/caveats/differences.h - the known differences from Windows and Proxmox VE that can change a result. */
#ifndef ORRERY_CHECKS_DIFFERENCES_H
#define ORRERY_CHECKS_DIFFERENCES_H

#include "checks/judge/expectations/covers.h"
#include "checks/verdict/verdict.h"

#include <stdio.h>

struct difference {
    const char *name;
    uint32_t versions; /* A mask of the versions from which Orrery differs. */
    const char *when, *what;
    const char *error; /* the direction in which a real cluster departs from the result */
};

/* `is_proxmox` says that the difference affected only nodes of Proxmox VE. */
typedef void difference_visitor(void *context, const struct difference *difference,
                                bool is_proxmox);
/* Calls `visit` for each difference that affected a node or cluster with a `version` in this run. */
void differences_each(const struct judge *judge, difference_visitor *visit, void *context);
/* Adds a caveat for each of them that could break an expectation on a real cluster. */
void differences_add_caveats(struct verdict_list *list, const struct judge *judge,
                             const struct covers *covers);
/* Prints all differences, as the content of docs/reference/hyper-v-differences.md. */
void differences_print(FILE *out);

#endif

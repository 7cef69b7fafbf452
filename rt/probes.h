/* rt/probes.h - lists and watches the coverage marks (RT_SOMETIMES) that are linked into this
 * program. */
#ifndef ORRERY_RT_PROBES_H
#define ORRERY_RT_PROBES_H

#include "rt/rt.h"

/* Returns all coverage marks, in the linker's order. No result may depend on that order. */
const struct rt_probe *rt_probes_list(size_t *count);

/* A listener receives the index of each coverage mark that any node reaches. The caller owns the
 * struct. */
struct rt_probe_listener {
    void (*reached)(void *context, size_t probe);
    void *context;
    struct rt_probe_listener *next;
};
void rt_probes_listen(struct rt_probe_listener *listener);
/* Removes a listener. Does nothing if it is not registered. */
void rt_probes_leave(const struct rt_probe_listener *listener);

#endif

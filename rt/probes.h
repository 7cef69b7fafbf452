/* rt/probes.h - lists and watches the probes (RT_SOMETIMES) that are linked into this program. */
#ifndef ORRERY_RT_PROBES_H
#define ORRERY_RT_PROBES_H

#include "rt/rt.h"

/* In the linker's order, on which no result may depend. */
const struct rt_probe *rt_probes_list(size_t *count);

/* Gets the index of each probe that any node reaches. The storage is the caller's. */
struct rt_probe_listener {
    void (*reached)(void *context, size_t probe);
    void *context;
    struct rt_probe_listener *next;
};
void rt_probes_listen(struct rt_probe_listener *listener);
/* Does nothing if it does not listen. */
void rt_probes_leave(const struct rt_probe_listener *listener);

#endif

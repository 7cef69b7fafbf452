/* cluster/storage/parting.h - how other services of a lone host take part when a VM has left it. */
#ifndef ORRERY_CLUSTER_STORAGE_PARTING_H
#define ORRERY_CLUSTER_STORAGE_PARTING_H

#include "rt/rt.h"

struct storage_service;

struct storage_parting {
    /* Removes from the store anything that would make the node claim the VM after a reboot.
     * storage_part calls it, and retries after an error. */
    RT_BLOCKS enum rt_error (*part)(void *context, const char *vm, rt_time deadline);
    void *context;
    struct storage_parting *next;
};

/* Registers `parting`, which is borrowed for as long as the node runs. */
void storage_add_parting(struct storage_service *service, struct storage_parting *parting);

#endif

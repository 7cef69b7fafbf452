/* search/validate/check_ceph.h - the checks of `orrery validate` for a Ceph pool: which losses would
 * block the disks, and whether Ceph could recover. For example, a volume whose `min-size` equals its
 * number of copies blocks whenever a host with OSDs is down. */
#ifndef ORRERY_SEARCH_CHECK_CEPH_H
#define ORRERY_SEARCH_CHECK_CEPH_H

#include "search/validate/checks.h"

/* Adds the findings for the validator's cluster, whose pool must be Ceph and have a mirror. */
void check_ceph(struct validator *v);

#endif

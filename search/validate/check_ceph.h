/* search/validate/check_ceph.h - the part of the check of a pool that is about Ceph. */
#ifndef ORRERY_SEARCH_CHECK_CEPH_H
#define ORRERY_SEARCH_CHECK_CEPH_H

#include "search/validate/checks.h"

/* Adds the findings for the validator's cluster, whose pool must be Ceph and have a mirror. */
void check_ceph(struct validator *v);

#endif

/* search/fuzz/plans/server_disks.h - gives the disks and file systems of a plan the settings of an
 * ordinary host, where the scenario leaves them open (servers.h, V8). */
#ifndef ORRERY_SEARCH_SERVER_DISKS_H
#define ORRERY_SEARCH_SERVER_DISKS_H

#include "search/fuzz/plans/sketch.h"

void server_disks_prepare(struct sketch *sketch);

#endif

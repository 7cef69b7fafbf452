/* guests/agent/containers.h - the namespaces of isolated containers, which are numbered as their services.
 *
 *     NIC ── eth0 ── the guest routes ──┬── container0 ── eth0 of service 0 ─┬─ mounts of the
 *                                       └── container1 ── eth0 of service 1 ─┘  guest's folders
 *
 * The namespaces for mounts, network, host name and IPC last from the boot until the guest stops. So a
 * service that starts again keeps its files on the disk and its address, and its peers get resets meanwhile. */
#ifndef ORRERY_GUESTS_AGENT_CONTAINERS_H
#define ORRERY_GUESTS_AGENT_CONTAINERS_H

#include "guests/agent/system.h"

/* Makes the container's namespaces, root and link. After a failure it may be called again. The caller's
 * working directory becomes /. */
bool container_create(uint32_t number);
/* Makes the container's mounts, unless it has them. This waits until its first process is due, because a
 * job that runs before may create or replace their sources and mount points. */
bool container_mount(uint32_t number);
/* Moves the caller into the container. Returns false on failure. */
bool container_enter(uint32_t number);
void container_cut_off(uint32_t number, bool is_cut_off);

#endif

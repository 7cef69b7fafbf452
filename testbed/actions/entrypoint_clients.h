/* testbed/actions/entrypoint_clients.h - finds out what the containers of a project without a test
 * template are doing.
 *
 * A *client* is a container that runs and listens on no port. It is *silent* until it has sent a packet.
 *
 *  E1. The clients are *late* if a server or a finished job has reported the setup, some container
 *      listens, and there are clients, all of them silent. The workload has then not begun yet. */
#ifndef ORRERY_TESTBED_ENTRYPOINT_CLIENTS_H
#define ORRERY_TESTBED_ENTRYPOINT_CLIENTS_H

#include "testbed/agents/agents.h"
#include "testbed/run/timeline/timeline_item.h"

struct entrypoint_clients {
    struct timeline_item *item;
    struct container_probe *probes;
    uint32_t count;
};

/* Returns whether a service, an image or a file of any guest mentions Antithesis. If none does, no
 * program can be expected to report `setup_complete`. It may read all images. */
bool entrypoints_mention_protocol(struct world *world);

/* Asks all containers what they do. Each answer arms the item's event. */
void entrypoint_clients_ask(struct entrypoint_clients *clients, struct timeline_item *item);
/* Asks the silent clients again. */
void entrypoint_clients_ask_silent(struct entrypoint_clients *clients);
bool entrypoint_clients_have_answered(const struct entrypoint_clients *clients);
/* Returns whether the VM has one service, which listens on no port. */
bool entrypoint_clients_fill_vm(const struct entrypoint_clients *clients, uint32_t vm);
/* Records each VM whose running containers all listen, and each isolated container that is a client. */
void entrypoint_clients_say_servers(const struct entrypoint_clients *clients);
/* E1, by the latest answers. */
bool entrypoint_clients_are_late(const struct entrypoint_clients *clients);
/* Does nothing if `clients` is all zeros. */
void entrypoint_clients_close(struct entrypoint_clients *clients);

#endif

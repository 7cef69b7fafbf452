/* tests/lib/shares/rig.h - a file server on one node of the simulator, and a test's body on another.
 *
 * The server has the share "vms", by both protocols, with a few small files in memory. Afterwards
 * the rig stops it, and asserts that nothing is left on either node. */
#ifndef ORRERY_TESTS_SHARES_RIG_H
#define ORRERY_TESTS_SHARES_RIG_H

#include "san/share/share_client.h"
#include "san/share/share_server.h"

#define RIG_FILES      8u
#define RIG_FILE_BYTES (512u << 10)
#define RIG_MS         INT64_C(1000000)

enum rig_protocol { RIG_SMB, RIG_NFS };

struct rig_file {
    struct share_file base;
    char path[SHARE_PATH_BYTES];
    bool exists;
    uint32_t users;
    uint8_t *content, *durable; /* from when it is first opened */
};

struct rig {
    struct share_files files; /* first */
    /* Set by the test. */
    void (*body)(struct rig *rig);
    bool is_continuous;
    rt_time next_write_ns; /* the next write takes so long, and takes effect at its end */
    void *context;

    struct rt *rt, *server_rt;
    uint32_t ip4, own_ip4; /* of the server, and of the body */
    struct rig_file entries[RIG_FILES];
    uint64_t last_id;
    bool restarts, is_over;
};

/* A client, with what it borrows. */
struct rig_client {
    struct share_client *client;
    struct share_client_options options;
    struct rt_address portal;
};

void rig_play(struct rig *rig);
/* The server loses its power, and with it what is not durable. */
RT_BLOCKS void rig_restart(struct rig *rig);
/* NULL if there is none. */
struct rig_file *rig_find(struct rig *rig, const char *path);
/* It is not connected yet. */
void rig_client_init(struct rig *rig, struct rig_client *out, enum rig_protocol protocol,
                     const char *name);

#endif

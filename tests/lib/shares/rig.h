/* tests/lib/shares/rig.h - a file server on one node of the simulator, and a test's body on another.
 *
 * The server exports the share "vms" over SMB and NFS, with a few small files in memory. After
 * the body has run, the rig stops the server and asserts that neither node has leaked anything. */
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
    uint8_t *content, *durable; /* The current and the flushed data, allocated at the first open. */
};

struct rig {
    struct share_files files; /* Must be the first member, because callbacks cast it to the rig. */
    /* Set by the test. */
    void (*body)(struct rig *rig);
    bool is_continuous;
    rt_time next_write_ns; /* The duration of the next write, which takes effect when it ends. */
    void *context;

    struct rt *rt, *server_rt;
    uint32_t ip4, own_ip4; /* The addresses of the server and of the node that runs the body. */
    struct rig_file entries[RIG_FILES];
    uint64_t last_id;
    bool restarts, is_over;
};

/* A client, together with the options and the address that it points to. */
struct rig_client {
    struct share_client *client;
    struct share_client_options options;
    struct rt_address portal;
};

/* Builds the two nodes, runs `rig->body`, and checks for leaks. */
void rig_play(struct rig *rig);
/* Restarts the server as after a power loss, discarding all data that is not durable. */
RT_BLOCKS void rig_restart(struct rig *rig);
/* Returns the file at `path`, or NULL if there is none. */
struct rig_file *rig_find(struct rig *rig, const char *path);
/* Creates a client of the rig's share, without connecting it. */
void rig_client_init(struct rig *rig, struct rig_client *out, enum rig_protocol protocol,
                     const char *name);

#endif

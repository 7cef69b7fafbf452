/* tests/lib/shares/rig.c - the files in memory, the server, and the run around them. */
#include "tests/lib/shares/rig.h"

#include "base/diagnostics.h"
#include "language/scenario_load.h"
#include "san/iscsi/iscsi_pdu.h"
#include "san/nfs/nfs_client.h"
#include "san/nfs/nfs_server.h"
#include "san/nfs/nfs_wire.h"
#include "san/smb/smb_client.h"
#include "san/smb/smb_server.h"
#include "san/smb/smb_wire.h"
#include "sim/assert.h"
#include "testbed/run/run.h"
#include "testbed/world/world.h"

#include <stdlib.h>
#include <string.h>

/* ---- files ---- */

/* Also asserts that the server never passes a path that could escape from a folder. */
struct rig_file *rig_find(struct rig *rig, const char *path)
{
    for (const char *name = path; *name != 0; name += *name == '/') {
        size_t length = strcspn(name, "/");
        SIM_ASSERT(length > 2 || strncmp(name, "..", length) != 0);
        name += length;
    }
    for (struct rig_file *file = rig->entries; file < rig->entries + RIG_FILES; file++) {
        if (file->exists && strcmp(file->path, path) == 0) {
            return file;
        }
    }
    return NULL;
}

static enum rt_error look_up(struct share_files *files, const char *path, struct share_status *out)
{
    const struct rig_file *file = rig_find((struct rig *)files, path);
    *out = file != NULL ? file->base.status : (struct share_status){0};
    return file != NULL ? RT_OK : RT_NOT_FOUND;
}

static enum rt_error list(struct share_files *files, const char *path,
                          void (*found)(void *, const char *, const struct share_status *),
                          void *context)
{
    const struct rig *rig = (struct rig *)files;
    for (const struct rig_file *file = rig->entries + 1; file < rig->entries + RIG_FILES; file++) {
        char above[SHARE_PATH_BYTES];
        memcpy(above, file->path, sizeof above);
        share_path_up(above);
        if (file->exists && strcmp(above, path) == 0) {
            found(context, file->path + strlen(above) + (above[0] != 0), &file->base.status);
        }
    }
    return RT_OK;
}

static enum rt_error make(struct share_files *files, const char *path, bool is_directory)
{
    struct rig *rig = (struct rig *)files;
    if (rig_find(rig, path) != NULL) {
        return RT_IN_USE;
    }
    for (struct rig_file *file = rig->entries; file < rig->entries + RIG_FILES; file++) {
        if (!file->exists && file->users == 0) {
            free(file->content);
            *file = (struct rig_file){
                .base = {.files = files,
                         .status = {.id = ++rig->last_id, .is_directory = is_directory}},
                .exists = true};
            memcpy(file->path, path, strlen(path) + 1);
            return RT_OK;
        }
    }
    return RT_NO_SPACE;
}

static enum rt_error remove_path(struct share_files *files, const char *path)
{
    struct rig_file *file = rig_find((struct rig *)files, path);
    SIM_ASSERT(path[0] != 0);
    if (file != NULL) {
        file->exists = false;
    }
    return file != NULL ? RT_OK : RT_NOT_FOUND;
}

static enum rt_error rename_path(struct share_files *files, const char *from, const char *to,
                                 bool replaces)
{
    struct rig_file *file = rig_find((struct rig *)files, from);
    (void)replaces;
    SIM_ASSERT(from[0] != 0 && to[0] != 0);
    if (file == NULL || rig_find((struct rig *)files, to) != NULL) {
        return file == NULL ? RT_NOT_FOUND : RT_IN_USE;
    }
    memcpy(file->path, to, strlen(to) + 1);
    return RT_OK;
}

static enum rt_error measure(struct share_files *files, uint64_t *bytes, uint64_t *free_bytes)
{
    (void)files;
    *bytes = *free_bytes = RIG_FILE_BYTES;
    return RT_OK;
}

static enum rt_error open_file(struct share_files *files, const char *path, bool writes,
                               struct share_file **out)
{
    struct rig_file *file = rig_find((struct rig *)files, path);
    (void)writes;
    if (file == NULL) {
        return RT_NOT_FOUND;
    }
    if (file->content == NULL) {
        file->content = calloc(2, RIG_FILE_BYTES);
        SIM_ASSERT(file->content != NULL);
        file->durable = file->content + RIG_FILE_BYTES;
    }
    file->users++;
    *out = &file->base;
    return RT_OK;
}

static void close_file(struct share_file *file)
{
    SIM_ASSERT(((struct rig_file *)file)->users > 0);
    ((struct rig_file *)file)->users--;
}

static enum rt_error flush(struct share_file *base)
{
    const struct rig_file *file = (struct rig_file *)base;
    memcpy(file->durable, file->content, base->status.bytes);
    return RT_OK;
}

static enum rt_error read_file(struct share_file *file, struct share_range range,
                               struct rt_slices *out)
{
    range = share_range_before(range, file->status.bytes);
    return range.bytes == 0
               ? RT_OK
               : share_slices_add(((struct rig *)file->files)->server_rt, out,
                                  ((struct rig_file *)file)->content + range.offset, range.bytes);
}

static enum rt_error resize(struct share_file *base, uint64_t bytes)
{
    const struct rig_file *file = (struct rig_file *)base;
    if (bytes > RIG_FILE_BYTES) {
        return RT_NO_SPACE;
    }
    if (bytes < base->status.bytes) {
        memset(file->content + bytes, 0, base->status.bytes - bytes);
        memset(file->durable + bytes, 0, base->status.bytes - bytes);
    }
    base->status.bytes = bytes;
    return RT_OK;
}

static enum rt_error write_file(struct share_file *base, struct share_range range,
                                const struct rt_slices *data, bool through)
{
    const struct rig_file *file = (struct rig_file *)base;
    struct rig *rig = (struct rig *)base->files;
    const rt_time until = rt_now(rig->server_rt) + rig->next_write_ns;
    const uint64_t end = range.offset + range.bytes;
    rig->next_write_ns = 0;
    SIM_ASSERT(rt_sleep_until(rig->server_rt, until) == RT_OK && file->users > 0);
    if (end > base->status.bytes && resize(base, end) != RT_OK) {
        return RT_NO_SPACE;
    }
    (void)iscsi_slices_copy(rig->server_rt, data, file->content + range.offset,
                            (uint32_t)range.bytes);
    return through ? flush(base) : RT_OK;
}

static enum rt_error clear(struct share_file *file, struct share_range range, bool through)
{
    range = share_range_before(range, file->status.bytes);
    if (range.bytes > 0) {
        memset(((struct rig_file *)file)->content + range.offset, 0, range.bytes);
    }
    return through ? flush(file) : RT_OK;
}

static enum rt_error find_data(struct share_file *file, struct share_range *range)
{
    *range = share_range_before(*range, file->status.bytes);
    return RT_OK;
}

/* ---- the two nodes ---- */

/* The server's task: runs the SMB and NFS servers, and restarts them on request until the test
 * is over. */
static void host(struct rt *rt, void *context)
{
    struct rig *rig = context;
    const struct share share = {"vms", &rig->files, .is_continuous = rig->is_continuous};
    const struct rt_address portals[] = {{.port = SMB_PORT}, {.port = NFS_PORT}};
    const struct share_server_options options[] = {
        {&portals[RIG_SMB], 1, &share, .share_count = 1},
        {&portals[RIG_NFS], 1, &share, .share_count = 1}};
    while (!rig->is_over) {
        struct smb_server *smb = NULL;
        struct nfs_server *nfs = NULL;
        SIM_ASSERT(smb_server_start(rt, &options[RIG_SMB], &smb) == RT_OK);
        SIM_ASSERT(nfs_server_start(rt, &options[RIG_NFS], true, &nfs) == RT_OK);
        rig->restarts = false;
        while (!rig->is_over && !rig->restarts) {
            SIM_ASSERT(rt_sleep_until(rt, rt_now(rt) + 500 * RIG_MS) == RT_OK);
        }
        smb_server_stop(smb);
        nfs_server_stop(nfs);
        for (struct rig_file *file = rig->entries; file < rig->entries + RIG_FILES; file++) {
            SIM_ASSERT(file->users == 0);
            if (file->content != NULL) {
                memcpy(file->content, file->durable, file->base.status.bytes);
            }
        }
    }
}

void rig_restart(struct rig *rig)
{
    for (rig->restarts = true; rig->restarts;) {
        SIM_ASSERT(rt_sleep_until(rig->rt, rt_now(rig->rt) + 100 * RIG_MS) == RT_OK);
    }
}

void rig_client_init(struct rig *rig, struct rig_client *out, enum rig_protocol protocol,
                     const char *name)
{
    out->portal = (struct rt_address){rig->ip4, protocol == RIG_SMB ? SMB_PORT : NFS_PORT};
    out->options = (struct share_client_options){.portals = &out->portal,
                                                 .portal_count = 1,
                                                 .server = "filer",
                                                 .share = "vms",
                                                 .name = name};
    out->client = (protocol == RIG_SMB ? smb_client_new : nfs_client_new)(rig->rt, &out->options);
    SIM_ASSERT(out->client != NULL);
}

/* The client node's task: runs the test's body. */
static void visit(struct rt *rt, void *context)
{
    struct rig *rig = context;
    SIM_ASSERT(rt_sleep_until(rt, rt_now(rt) + 100 * RIG_MS) == RT_OK);
    rig->body(rig);
    rig->is_over = true;
}

static void begin(void *context)
{
    struct rig *rig = context;
    struct rt_task *server = NULL, *visitor = NULL;
    SIM_ASSERT(rt_spawn(rig->server_rt, "host", host, rig, &server) == RT_OK);
    SIM_ASSERT(rt_spawn(rig->rt, "visit", visit, rig, &visitor) == RT_OK);
    rt_detach(rig->server_rt, server);
    rt_detach(rig->rt, visitor);
}

static void play_in(struct run *run, struct rig *rig)
{
    struct world *world = run_world(run);
    size_t blocks[2];
    uint32_t streams[2];
    SIM_ASSERT(run_go(run, SIM_S / 2) == RUN_GOES_ON);
    for (uint32_t i = 0; i < 2; i++) {
        blocks[i] = machine_ledger_blocks(world->nodes[i].machine);
        streams[i] = rt_streams_open(world->nodes[i].side);
    }
    rig->server_rt = &world->nodes[0].side->rt;
    rig->rt = &world->nodes[1].side->rt;
    rig->ip4 = world->nodes[0].addresses[0].v;
    rig->own_ip4 = world->nodes[1].addresses[0].v;
    uint32_t event = sim_event_new(world->sim, world->control_origin, begin, rig);
    sim_event_arm(world->sim, event, SIM_S);
    SIM_ASSERT(run_go(run, SIM_NEVER) == RUN_OVER && rig->is_over);
    for (uint32_t i = 0; i < 2; i++) {
        SIM_ASSERT(rt_page_ledger_held(world->nodes[i].side->page_ledger) == 0);
        SIM_ASSERT(rt_streams_open(world->nodes[i].side) == streams[i]);
        SIM_ASSERT(machine_ledger_blocks(world->nodes[i].machine) == blocks[i]);
    }
    sim_event_free(world->sim, event);
}

void rig_play(struct rig *rig)
{
    static const struct share_files_kind kind = {
        look_up,   list,       make,  remove_path, rename_path, measure, open_file,
        read_file, write_file, clear, find_data,   flush,       resize,  close_file};
    static const char text[] = "networks: {lan: 10Gbit/s}\n"
                               "nodes:\n"
                               "  filer: {memory: 64MiB, nics: [lan]}\n"
                               "  host: {memory: 64MiB, nics: [lan]}\n"
                               "end: {at: 1h}\n";
    char why[512];
    struct diagnostics *diagnostics = diagnostics_new();
    struct scenario *scenario = scenario_load_text("shares", text, sizeof text - 1,
                                                   &(struct scenario_options){0}, diagnostics);
    diagnostics_free(diagnostics);
    SIM_ASSERT(scenario != NULL);
    struct run *run =
        run_new(&(struct run_options){.scenario = scenario, .until = SIM_NEVER, .version = "test"},
                why, sizeof why);
    rig->files.kind = &kind;
    SIM_ASSERT(run != NULL && make(&rig->files, "", true) == RT_OK);
    play_in(run, rig);
    SIM_ASSERT(run_finish(run, why, sizeof why));
    run_free(run);
    scenario_free(scenario);
    for (uint32_t i = 0; i < RIG_FILES; i++) {
        free(rig->entries[i].content);
    }
}

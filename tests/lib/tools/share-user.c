/* tests/lib/tools/share-user.c - Orrery's clients of SMB and NFS, against a server on 127.0.0.1.
 *
 * usage: share-user smb|nfs SHARE MOUNT-PORT [PATH]
 *
 * With PATH, the tool writes one sector to that file and flushes it. Otherwise it tries every
 * kind of request. */
#include "rt/posix_node.h"
#include "san/nfs/nfs_client.h"
#include "san/nfs/nfs_wire.h"
#include "san/smb/smb_client.h"
#include "san/smb/smb_wire.h"
#include "tests/lib/shares/user.h"

#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct job {
    char **words;
    const char *failed;
};

/* Writes and flushes one sector of the file. Returns the name of the step that failed, or NULL. */
static const char *write_to(struct share_client *client, const char *path)
{
    const struct rt_disk_request write = {.op = RT_DISK_WRITE, .sectors = 1};
    const struct rt_disk_request flush = {.op = RT_DISK_FLUSH};
    struct share_handle file = {.path = path, .writes = true, .creates = true, .incarnation = 1};
    struct share_wait *wait = USER_WAIT(client, 60000);
    if (user_open(client, &file) != RT_OK) {
        return "the open";
    }
    const char *failed = user_run(client, &file, write, 'A', wait) != RT_OK ? "the write"
                         : user_run(client, &file, flush, 0, wait) != RT_OK ? "the flush"
                                                                            : NULL;
    return client->kind->close(client, &file, false, wait) != RT_OK ? "the close" : failed;
}

static void use(struct rt *rt, void *context)
{
    struct job *job = context;
    const bool is_smb = strcmp(job->words[0], "smb") == 0;
    const struct rt_address portal = {INADDR_LOOPBACK, is_smb ? SMB_PORT : NFS_PORT};
    const struct share_client_options options = {.portals = &portal,
                                                 .portal_count = 1,
                                                 .server = "127.0.0.1",
                                                 .share = job->words[1],
                                                 .name = "user",
                                                 .mount_port =
                                                     (uint16_t)strtoul(job->words[2], NULL, 10)};
    struct share_client *client = (is_smb ? smb_client_new : nfs_client_new)(rt, &options);
    RT_ASSERT(rt, client != NULL);
    job->failed = job->words[3] != NULL ? write_to(client, job->words[3]) : user_exercise(client);
    share_client_free(client);
}

int main(int argc, char **argv)
{
    struct job job = {argv + 1, "the start"};
    struct posix_loop *loop = argc >= 4 ? posix_loop_new(&(struct posix_loop_options){0}) : NULL;
    struct rt *rt =
        loop != NULL ? posix_node_new(loop, &(struct posix_node_options){.name = "user"}) : NULL;
    struct rt_task *task = NULL;
    if (rt != NULL && rt_spawn(rt, "user", use, &job, &task) == RT_OK) {
        rt_detach(rt, task);
        posix_loop_run(loop);
        posix_node_free(rt);
        posix_loop_free(loop);
    }
    if (job.failed != NULL) {
        printf("%s fails\n", job.failed);
    }
    return job.failed != NULL;
}

/* tests/lib/shares/user.c - requests with content that can be checked. */
#include "tests/lib/shares/user.h"

#include "san/iscsi/iscsi_pdu.h"

#include <stdlib.h>
#include <string.h>

#define USER_PATIENCE_MS 20000

enum rt_error user_connect(struct share_client *client)
{
    struct share_wait *wait = USER_WAIT(client, USER_PATIENCE_MS);
    enum rt_error err = RT_RESET;
    while (err == RT_RESET) {
        err = share_client_connect(client, wait);
    }
    return err;
}

enum rt_error user_open(struct share_client *client, struct share_handle *handle)
{
    enum rt_error err = user_connect(client);
    return err != RT_OK ? err
                        : client->kind->open(client, handle, USER_WAIT(client, USER_PATIENCE_MS));
}

enum rt_error user_run(struct share_client *client, struct share_handle *handle,
                       struct rt_disk_request request, uint8_t fill, struct share_wait *wait)
{
    const uint32_t bytes = (uint32_t)request.sectors * 512;
    uint8_t *wanted = calloc(2, bytes + 1);
    RT_ASSERT(client->rt, wanted != NULL);
    for (uint64_t i = 0; fill != 0 && i < request.sectors; i++) {
        memset(wanted + i * 512, (uint8_t)(fill + i), 512);
    }
    enum rt_error err = request.op == RT_DISK_WRITE
                            ? share_slices_add(client->rt, &request.slices, wanted, bytes)
                            : RT_OK;
    err = err != RT_OK ? err : client->kind->run(client, handle, &request, wait);
    if (err == RT_OK && request.op == RT_DISK_READ) {
        (void)iscsi_slices_copy(client->rt, &request.slices, wanted + bytes, bytes);
        err = memcmp(wanted, wanted + bytes, bytes) == 0 ? RT_OK : RT_MEDIUM;
    }
    rt_release_all(client->rt, &request.slices);
    free(wanted);
    return err;
}

static const struct {
    const char *name;
    struct rt_disk_request request;
    uint8_t fill;
} user_steps[] = {
    {"a read of zeroes", {.op = RT_DISK_READ, .sectors = 8}, 0},
    {"a short write", {.op = RT_DISK_WRITE, .fua = true, .sector = 1, .sectors = 1}, 7},
    {"a long write", {.op = RT_DISK_WRITE, .sector = 9, .sectors = 128}, 9},
    {"a flush", {.op = RT_DISK_FLUSH}, 0},
    {"a short read", {.op = RT_DISK_READ, .sector = 1, .sectors = 1}, 7},
    {"a long read", {.op = RT_DISK_READ, .sector = 9, .sectors = 128}, 9},
    {"an unmap", {.op = RT_DISK_UNMAP, .fua = true, .sector = 8, .sectors = 16}, 0},
    {"a read of what is unmapped", {.op = RT_DISK_READ, .sector = 8, .sectors = 16}, 0},
    {"a read beside it", {.op = RT_DISK_READ, .sector = 24, .sectors = 8}, 24},
    {"a block status", {.op = RT_DISK_BLOCK_STATUS, .sectors = 256}, 0},
};

const char *user_exercise(struct share_client *client)
{
    const struct share_client_kind *kind = client->kind;
    struct share_wait *wait = USER_WAIT(client, 3 * USER_PATIENCE_MS);
    struct share_handle file = {.path = "web/d\xc3\xa9j\xc3\xa0/disk1.vhdx",
                                .writes = true,
                                .creates = true,
                                .instance = 1,
                                .incarnation = 1};

    if (user_open(client, &file) != RT_OK || kind->resize(client, &file, 131072, wait) != RT_OK) {
        return "making the file";
    }

    for (size_t i = 0; i < sizeof user_steps / sizeof *user_steps; i++) {
        if (user_run(client, &file, user_steps[i].request, user_steps[i].fill, wait) != RT_OK) {
            return user_steps[i].name;
        }
    }

    share_line_end(client->rt, &client->line);
    if (user_connect(client) != RT_OK || kind->resume(client, &file, wait) != RT_OK ||
        user_run(client, &file, user_steps[4].request, user_steps[4].fill, wait) != RT_OK) {
        return "a reconnect";
    }

    file.creates = false;
    if (share_client_ping(client, wait) != RT_OK ||
        kind->close(client, &file, false, wait) != RT_OK || user_open(client, &file) != RT_OK ||
        file.bytes != 131072) {
        return "opening it again";
    }

    return kind->close(client, &file, true, wait) != RT_OK ||
                   user_open(client, &file) != RT_NOT_FOUND
               ? "removing it"
               : NULL;
}

/* san/nfs/nfs_wire.c - the header of a call, opaque data and statuses. */
#include "san/nfs/nfs_wire.h"

#include "rt/basics.h"
#include "san/share/share_server.h"

struct share_reader nfs_take_opaque(struct share_reader *in, uint32_t bytes_max)
{
    uint32_t length = share_take32(in);
    in->failed |= length > bytes_max;
    struct share_reader opaque = share_part(in, in->at, length);
    (void)share_take_bytes(in, (opaque.length + 3) & ~3u);
    return opaque;
}

void nfs_put_opaque(struct share_message *out, const void *bytes, size_t length)
{
    SHARE_PUT(out, {4, length});
    share_put_bytes(out, bytes, length);
    share_align(out, 4);
}

struct rpc_call rpc_take_call(struct share_reader *in)
{
    struct rpc_call call;
    call.xid = share_take32(in);
    bool is_call = share_take32(in) == RPC_CALL;
    call.rpc_version = share_take32(in);
    call.program = share_take32(in);
    call.version = share_take32(in);
    call.procedure = share_take32(in);
    call.flavor = share_take32(in);
    call.credential = nfs_take_opaque(in, NFS_AUTH_BYTES_MAX);
    (void)share_take32(in);
    (void)nfs_take_opaque(in, NFS_AUTH_BYTES_MAX);
    in->failed |= !is_call;
    return call;
}

/* The first row of an error is the status that a server answers it with. */
static const struct {
    uint32_t status;
    enum rt_error err;
} statuses[] = {
    {NFS_OK, RT_OK},          {NFS_NOENT, RT_NOT_FOUND},     {NFS_EXIST, RT_IN_USE},
    {NFS_ACCES, RT_DENIED},   {NFS_PERM, RT_DENIED},         {NFS_ROFS, RT_DENIED},
    {NFS_NOSPC, RT_NO_SPACE}, {NFS_DQUOT, RT_NO_SPACE},      {NFS_INVAL, RT_INVALID},
    {NFS_STALE, RT_CLOSED},   {NFS_JUKEBOX, RT_WRONG_STATE}, {NFS_NOTDIR, RT_NOT_FOUND},
};

uint32_t nfs_status_of(enum rt_error err)
{
    err = err == RT_WRONG_STATE ? RT_DENIED : err; /* JUKEBOX would have clients try for ever */
    for (size_t i = 0; i < ARRAY_LENGTH(statuses); i++) {
        if (statuses[i].err == err) {
            return statuses[i].status;
        }
    }
    return share_ends_connection(err) ? NFS_DISCONNECT : NFS_IO;
}

enum rt_error nfs_error_of(uint32_t status)
{
    for (size_t i = 0; i < ARRAY_LENGTH(statuses); i++) {
        if (statuses[i].status == status) {
            return statuses[i].err;
        }
    }
    return RT_MEDIUM;
}

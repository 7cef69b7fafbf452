/* san/nfs/nfs_wire.h - the format of NFS 3 and of its RPC, for both ends. All numbers are big-endian.
 *
 * Spec: RFC 5531 (RPC), RFC 1813 (NFS 3, and MOUNT in its appendix I). The program BAR and the mark
 * in a credential are Orrery's own. BAR takes a machine name and an incarnation of 8 bytes, and
 * its second procedure, CLAIM, a key of 8 bytes and whether to keep it. Both return a status of NFS. */
#ifndef ORRERY_SAN_NFS_NFS_WIRE_H
#define ORRERY_SAN_NFS_NFS_WIRE_H

#include "san/share/share_wire.h"

#define NFS_PORT             2049u
#define NFS_PORTMAPPER_PORT  111u
#define NFS_HANDLE_BYTES_MAX 64u
#define NFS_ATTRIBUTE_BYTES  84u
#define NFS_AUTH_BYTES_MAX   400u
#define NFS_MACHINE_BYTES    256u

/* The groups of a node's AUTH_SYS credential are this mark, and the two halves of its incarnation. */
#define NFS_NODE_MARK 0x4f525259u
/* An incarnation that no bar covers, for calls that change nothing. It is not all ones, because
 * servers refuse such a group. */
#define NFS_ANY_INCARNATION UINT64_C(0x7fffffff7fffffff)

enum { RPC_CALL, RPC_REPLY, RPC_VERSION };
enum { RPC_ACCEPTED, RPC_DENIED };
enum { RPC_MISMATCH, RPC_AUTH_ERROR };
enum { RPC_AUTH_NONE, RPC_AUTH_SYS, RPC_AUTH_REJECTED };
enum rpc_acceptance {
    RPC_SUCCESS,
    RPC_NO_PROGRAM,
    RPC_PROGRAM_MISMATCH,
    RPC_NO_PROCEDURE,
    RPC_GARBAGE,
    RPC_SYSTEM_ERROR,
};

enum rpc_program {
    RPC_PORTMAPPER = 100000,
    RPC_NFS = 100003,
    RPC_MOUNT = 100005,
    RPC_BAR = 0x204f5252, /* from the range that is left to users */
};

enum nfs_procedure {
    NFS_NULL,
    NFS_GETATTR,
    NFS_SETATTR,
    NFS_LOOKUP,
    NFS_ACCESS,
    NFS_READLINK,
    NFS_READ,
    NFS_WRITE,
    NFS_CREATE,
    NFS_MKDIR,
    NFS_SYMLINK,
    NFS_MKNOD,
    NFS_REMOVE,
    NFS_RMDIR,
    NFS_RENAME,
    NFS_LINK,
    NFS_READDIR,
    NFS_READDIRPLUS,
    NFS_FSSTAT,
    NFS_FSINFO,
    NFS_PATHCONF,
    NFS_COMMIT,
    NFS_PROCEDURES
};
enum { NFS_MOUNT = 1, NFS_DUMP, NFS_UNMOUNT, NFS_UNMOUNT_ALL, NFS_EXPORT };
enum { NFS_GETPORT = 3, NFS_BAR = 1, NFS_CLAIM };

enum nfs_status {
    NFS_OK = 0,
    NFS_PERM = 1,
    NFS_NOENT = 2,
    NFS_IO = 5,
    NFS_ACCES = 13,
    NFS_EXIST = 17,
    NFS_XDEV = 18,
    NFS_NOTDIR = 20,
    NFS_ISDIR = 21,
    NFS_INVAL = 22,
    NFS_FBIG = 27,
    NFS_NOSPC = 28,
    NFS_ROFS = 30,
    NFS_NAMETOOLONG = 63,
    NFS_NOTEMPTY = 66,
    NFS_DQUOT = 69,
    NFS_STALE = 70,
    NFS_BADHANDLE = 10001,
    NFS_NOT_SYNC = 10002,
    NFS_NOTSUPP = 10004,
    NFS_TOOSMALL = 10005,
    NFS_JUKEBOX = 10008,
    NFS_DISCONNECT = 0x7fffffff, /* never on the wire: the connection ends instead of an answer */
};

enum { NFS_UNSTABLE, NFS_DATA_SYNC, NFS_FILE_SYNC };
enum { NFS_UNCHECKED, NFS_GUARDED, NFS_EXCLUSIVE };
enum { NFS_REGULAR = 1, NFS_DIRECTORY };

struct rpc_call {
    uint32_t xid, rpc_version, program, version, procedure;
    uint32_t flavor;
    struct share_reader credential;
};
/* Parses a call's header, up to the arguments. The reader fails if the message is not a call. */
struct rpc_call rpc_take_call(struct share_reader *in);

/* These read and write variable-length opaque data, with its padding. */
struct share_reader nfs_take_opaque(struct share_reader *in, uint32_t bytes_max);
void nfs_put_opaque(struct share_message *out, const void *bytes, size_t length);

uint32_t nfs_status_of(enum rt_error err);
enum rt_error nfs_error_of(uint32_t status);

#endif

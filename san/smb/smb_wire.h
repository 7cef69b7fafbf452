/* san/smb/smb_wire.h - the format of SMB 2 and 3, for both ends. All numbers are little-endian.
 *
 * Spec: [MS-SMB2] 2.2, Message Syntax; [MS-FSCC] for the classes of information. */
#ifndef ORRERY_SAN_SMB_SMB_WIRE_H
#define ORRERY_SAN_SMB_SMB_WIRE_H

#include "san/share/share_wire.h"

#define SMB_PORT         445u
#define SMB_HEADER_BYTES 64u
#define SMB_MAGIC        0x424d53feu /* "\xfeSMB" */
#define SMB_GUID_BYTES   16u
#define SMB_CREDIT_BYTES 65536u
#define SMB_DIALECT_311  0x0311u
#define SMB_UNASKED      UINT64_MAX /* the MessageId of an oplock break */

enum smb_command {
    SMB_NEGOTIATE,
    SMB_SESSION_SETUP,
    SMB_LOGOFF,
    SMB_TREE_CONNECT,
    SMB_TREE_DISCONNECT,
    SMB_CREATE,
    SMB_CLOSE,
    SMB_FLUSH,
    SMB_READ,
    SMB_WRITE,
    SMB_LOCK,
    SMB_IOCTL,
    SMB_CANCEL,
    SMB_ECHO,
    SMB_QUERY_DIRECTORY,
    SMB_CHANGE_NOTIFY,
    SMB_QUERY_INFO,
    SMB_SET_INFO,
    SMB_OPLOCK_BREAK,
    SMB_COMMANDS
};

/* Offsets in the header, and its flags. */
enum {
    SMB_AT_CHARGE = 6,
    SMB_AT_STATUS = 8,
    SMB_AT_NEXT = 20,
    SMB_AT_MESSAGE_ID = 24,
    SMB_AT_TREE = 36,
    SMB_AT_SESSION = 40,
    SMB_IS_ANSWER = 1,
    SMB_IS_ASYNC = 2,
    SMB_IS_RELATED = 4,
    SMB_IS_REPLAY = 0x20000000,
};

#define SMB_OK                     0u
#define SMB_PENDING                0x00000103u
#define SMB_BUFFER_OVERFLOW        0x80000005u
#define SMB_NO_MORE_FILES          0x80000006u
#define SMB_UNSUCCESSFUL           0xc0000001u
#define SMB_INVALID_INFO_CLASS     0xc0000003u
#define SMB_INFO_LENGTH_MISMATCH   0xc0000004u
#define SMB_INVALID_PARAMETER      0xc000000du
#define SMB_NO_SUCH_FILE           0xc000000fu
#define SMB_INVALID_DEVICE_REQUEST 0xc0000010u
#define SMB_END_OF_FILE            0xc0000011u
#define SMB_MORE_PROCESSING        0xc0000016u
#define SMB_ACCESS_DENIED          0xc0000022u
#define SMB_NAME_INVALID           0xc0000033u
#define SMB_NAME_NOT_FOUND         0xc0000034u
#define SMB_NAME_COLLISION         0xc0000035u
#define SMB_PATH_NOT_FOUND         0xc000003au
#define SMB_SHARING_VIOLATION      0xc0000043u
#define SMB_DELETE_PENDING         0xc0000056u
#define SMB_LOGON_FAILURE          0xc000006du
#define SMB_DISK_FULL              0xc000007fu
#define SMB_INSUFFICIENT_RESOURCES 0xc000009au
#define SMB_FILE_FORCED_CLOSED     0xc00000b6u
#define SMB_FILE_IS_A_DIRECTORY    0xc00000bau
#define SMB_NOT_SUPPORTED          0xc00000bbu
#define SMB_NETWORK_NAME_DELETED   0xc00000c9u
#define SMB_BAD_NETWORK_NAME       0xc00000ccu
#define SMB_REQUEST_NOT_ACCEPTED   0xc00000d0u
#define SMB_INVALID_OPLOCK         0xc00000e3u
#define SMB_UNEXPECTED_IO_ERROR    0xc00000e9u
#define SMB_DIRECTORY_NOT_EMPTY    0xc0000101u
#define SMB_NOT_A_DIRECTORY        0xc0000103u
#define SMB_FILE_CLOSED            0xc0000128u
#define SMB_USER_SESSION_DELETED   0xc0000203u
#define SMB_DUPLICATE_OBJECTID     0xc000022au
/* Never on the wire: the connection ends instead of an answer. */
#define SMB_DISCONNECT 0xffffffffu

enum {
    SMB_CAP_LEASING = 0x02,
    SMB_CAP_LARGE_MTU = 0x04,
    SMB_CAP_PERSISTENT = 0x10,
    SMB_SHARE_IS_CONTINUOUS = 0x10,
    SMB_PREAUTH_CONTEXT = 1,

    /* Access, 2.2.13.1.1. */
    SMB_READ_DATA = 0x01,
    SMB_WRITE_DATA = 0x02,
    SMB_APPEND_DATA = 0x04,
    SMB_EXECUTE = 0x20,
    SMB_READ_ATTRIBUTES = 0x80,
    SMB_DELETE = 0x10000,
    SMB_ACCESS_TO_READ = 0x1200a9,
    SMB_ACCESS_TO_ALL = 0x1f01ff,

    SMB_SHARES_READ = 1,
    SMB_SHARES_WRITE = 2,
    SMB_SHARES_DELETE = 4,

    SMB_WANTS_DIRECTORY = 0x01,
    SMB_WANTS_WRITE_THROUGH = 0x02,
    SMB_WANTS_FILE = 0x40,
    SMB_WANTS_DELETE_ON_CLOSE = 0x1000,

    SMB_OPLOCK_NONE = 0,
    SMB_OPLOCK_II = 1,
    SMB_OPLOCK_EXCLUSIVE = 8,
    SMB_OPLOCK_BATCH = 9,
    SMB_OPLOCK_LEASE = 0xff,

    SMB_CACHES_READS = 1,
    SMB_CACHES_HANDLES = 2,
    SMB_CACHES_WRITES = 4,

    SMB_HANDLE_IS_PERSISTENT = 2,
    SMB_WRITE_THROUGH = 1,

    SMB_INFO_FILE = 1,
    SMB_INFO_FILE_SYSTEM = 2,
    SMB_FILE_DISPOSITION = 13,
    SMB_FILE_END_OF_FILE = 20,

    SMB_SET_SPARSE = 0x000900c4,
    SMB_SET_ZERO_DATA = 0x000980c8,
    SMB_QUERY_ALLOCATED_RANGES = 0x000940cf,
};

enum smb_disposition {
    SMB_SUPERSEDE,
    SMB_OPEN,
    SMB_CREATE_NEW,
    SMB_OPEN_IF,
    SMB_OVERWRITE,
    SMB_OVERWRITE_IF,
};

struct smb_header {
    uint16_t charge, command, credits;
    uint32_t status, flags, next, tree;
    uint64_t message_id, session;
};
/* Parses a header. The reader fails if the input is not an SMB 2 header. */
struct smb_header smb_take_header(struct share_reader *in);
void smb_put_header(struct share_message *out, const struct smb_header *header);
/* The `measure_head` of struct share_framing. The head is everything but the data of an
 * uncompounded WRITE request or READ response. */
uint32_t smb_measure_head(void *context, struct share_reader head);

/* Create contexts, 2.2.13.2. */
enum smb_context {
    SMB_DURABLE,
    SMB_RECONNECT,
    SMB_DURABLE_V2,
    SMB_RECONNECT_V2,
    SMB_INSTANCE,
    SMB_INSTANCE_VERSION,
    SMB_MAXIMAL_ACCESS,
    SMB_FILE_ID,
    SMB_LEASE,
    SMB_CONTEXTS
};
/* Sets a reader for the data of each context in the list. `bytes` is NULL for absent contexts.
 * Returns false if the list is malformed. */
RT_CHECKED bool smb_take_contexts(struct share_reader list, struct share_reader out[SMB_CONTEXTS]);
/* Appends the header of a create context, whose `bytes` of data the caller appends next. `*last`
 * is the offset of the previous context, or 0. */
void smb_put_context(struct share_message *out, uint32_t *last, enum smb_context context,
                     uint32_t bytes);

/* Converts UTF-16 to UTF-8. Returns false if the text is invalid or too long. */
RT_CHECKED bool smb_take_text(struct share_reader text, char *out, size_t capacity);
/* Appends UTF-8 text as UTF-16, with "\" for "/" and U+FFFD for invalid input. Returns the
 * number of bytes appended. */
uint32_t smb_put_text(struct share_message *out, const char *text);

uint32_t smb_status_of(enum rt_error err);
enum rt_error smb_error_of(uint32_t status);

#endif

/* san/smb/smb_wire.c - headers, create contexts, text and statuses. */
#include "san/smb/smb_wire.h"

#include "rt/basics.h"
#include "san/share/share_server.h"

#include <string.h>

#define WRITE_BYTES       48u /* The size of the fixed part of a WRITE request. */
#define READ_ANSWER_BYTES 16u
#define CONTEXT_BYTES     16u

/* ---- headers: 2.2.1 ---- */

struct smb_header smb_take_header(struct share_reader *in)
{
    struct smb_header header;
    bool is_header = share_take32(in) == SMB_MAGIC && share_take16(in) == SMB_HEADER_BYTES;
    in->failed |= !is_header;
    header.charge = share_take16(in);
    header.status = share_take32(in);
    header.command = share_take16(in);
    header.credits = share_take16(in);
    header.flags = share_take32(in);
    header.next = share_take32(in);
    header.message_id = share_take(in, 8);
    (void)share_take_bytes(in, 4);
    header.tree = share_take32(in);
    header.session = share_take(in, 8);
    (void)share_take_bytes(in, 16); /* the signature */
    return header;
}

void smb_put_header(struct share_message *out, const struct smb_header *header)
{
    SHARE_PUT(out, {4, SMB_MAGIC}, {2, SMB_HEADER_BYTES}, {2, header->charge}, {4, header->status},
              {2, header->command}, {2, header->credits}, {4, header->flags}, {4, header->next},
              {8, header->message_id}, {4, 0}, {4, header->tree}, {8, header->session}, {16, 0});
}

uint32_t smb_measure_head(void *context, struct share_reader head)
{
    const uint32_t shortest = SMB_HEADER_BYTES + READ_ANSWER_BYTES;
    (void)context;
    if (head.length < shortest) {
        return shortest;
    }
    const struct smb_header header = smb_take_header(&head);
    bool is_answer = (header.flags & SMB_IS_ANSWER) != 0;
    (void)share_take16(&head);
    uint32_t data_at = (uint32_t)share_take(&head, is_answer ? 1 : 2);
    bool has_data = is_answer
                        ? header.command == SMB_READ && data_at >= shortest
                        : header.command == SMB_WRITE && data_at >= SMB_HEADER_BYTES + WRITE_BYTES;
    return has_data && header.next == 0 ? data_at : UINT32_MAX;
}

/* ---- create contexts ---- */

static const struct {
    const char *name;
    uint32_t length;
} contexts[SMB_CONTEXTS] = {
    [SMB_DURABLE] = {"DHnQ", 4},
    [SMB_RECONNECT] = {"DHnC", 4},
    [SMB_DURABLE_V2] = {"DH2Q", 4},
    [SMB_RECONNECT_V2] = {"DH2C", 4},
    [SMB_INSTANCE] = {"\x45\xbc\xa6\x6a\xef\xa7\xf7\x4a\x90\x08\xfa\x46\x2e\x14\x4d\x74", 16},
    [SMB_INSTANCE_VERSION] = {"\xb9\x82\xd0\xb7\x3b\x56\x07\x4f\xa0\x7b\x52\x4a\x81\x16\xa0\x10",
                              16},
    [SMB_MAXIMAL_ACCESS] = {"MxAc", 4},
    [SMB_FILE_ID] = {"QFid", 4},
    [SMB_LEASE] = {"RqLs", 4},
};

bool smb_take_contexts(struct share_reader list, struct share_reader out[SMB_CONTEXTS])
{
    memset(out, 0, SMB_CONTEXTS * sizeof *out);
    while (list.length > 0) {
        uint32_t next = share_take32(&list);
        uint16_t name_at = share_take16(&list), name_bytes = share_take16(&list);
        (void)share_take16(&list);
        uint16_t data_at = share_take16(&list);
        struct share_reader data = share_part(&list, data_at, share_take32(&list));
        struct share_reader name = share_part(&list, name_at, name_bytes);
        if (list.failed || next > list.length || (next > 0 && next < CONTEXT_BYTES)) {
            return false;
        }
        for (uint32_t i = 0; i < SMB_CONTEXTS; i++) {
            if (name.length == contexts[i].length &&
                memcmp(name.bytes, contexts[i].name, name.length) == 0) {
                out[i] = data;
            }
        }
        list = share_part(&list, next, next > 0 ? list.length - next : 0);
    }
    return !list.failed;
}

void smb_put_context(struct share_message *out, uint32_t *last, enum smb_context context,
                     uint32_t bytes)
{
    uint32_t length = contexts[context].length;
    share_align(out, 8);
    if (*last != 0) {
        share_patch(out, *last, (struct share_field){4, out->length - *last});
    }
    *last = out->length;
    SHARE_PUT(out, {4, 0}, {2, CONTEXT_BYTES}, {2, length}, {2, 0},
              {2, CONTEXT_BYTES + ((length + 7) & ~7u)}, {4, bytes});
    share_put_bytes(out, contexts[context].name, length);
    share_align(out, 8);
}

/* ---- text ---- */

bool smb_take_text(struct share_reader text, char *out, size_t capacity)
{
    static const uint8_t leads[] = {0x00, 0xc0, 0xe0, 0xf0};
    size_t at = 0;
    while (text.at < text.length) {
        uint32_t point = share_take16(&text);
        if (point >> 10 == 0xd800 >> 10) {
            uint32_t low = share_take16(&text);
            point = low >> 10 == 0xdc00 >> 10 ? 0x10000 + ((point & 1023) << 10 | (low & 1023)) : 0;
        }
        uint32_t more = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
        if (point == 0 || point >> 10 == 0xdc00 >> 10 || at + more + 2 > capacity) {
            return false;
        }
        out[at++] = (char)(leads[more] | point >> 6 * more);
        while (more-- > 0) {
            out[at++] = (char)(0x80 | (point >> 6 * more & 63));
        }
    }
    out[at] = 0;
    return !text.failed;
}

/* Decodes one UTF-8 code point and advances `*text` past it. Returns U+FFFD if it cannot be
 * decoded. */
static uint32_t next_point(const uint8_t **text)
{
    uint32_t point = *(*text)++;
    uint32_t more = point < 0xc2 ? 0 : point < 0xe0 ? 1 : point < 0xf0 ? 2 : 3;
    if (more == 0) {
        return point < 0x80 ? point : 0xfffd;
    }
    for (point &= 0x3fu >> more; more > 0 && (**text & 0xc0) == 0x80; more--) {
        point = point << 6 | (*(*text)++ & 63u);
    }
    return more > 0 || point < 0x80 || point > 0x10ffff ? 0xfffd : point;
}

uint32_t smb_put_text(struct share_message *out, const char *text)
{
    const uint32_t start = out->length;
    for (const uint8_t *at = (const uint8_t *)text; *at != 0;) {
        uint32_t point = next_point(&at);
        if (point >= 0x10000) {
            SHARE_PUT(out, {2, 0xd800 + ((point - 0x10000) >> 10)}, {2, 0xdc00 + (point & 1023)});
        } else {
            SHARE_PUT(out, {2, point == '/' ? '\\' : point});
        }
    }
    return out->length - start;
}

/* ---- statuses ---- */

/* The first row of an error is the status that a server answers it with. */
static const struct {
    uint32_t status;
    enum rt_error err;
} statuses[] = {
    {SMB_OK, RT_OK},
    {SMB_NAME_NOT_FOUND, RT_NOT_FOUND},
    {SMB_PATH_NOT_FOUND, RT_NOT_FOUND},
    {SMB_BAD_NETWORK_NAME, RT_NOT_FOUND},
    {SMB_NAME_COLLISION, RT_IN_USE},
    {SMB_ACCESS_DENIED, RT_DENIED},
    {SMB_LOGON_FAILURE, RT_DENIED},
    {SMB_DISK_FULL, RT_NO_SPACE},
    {SMB_INVALID_PARAMETER, RT_INVALID},
    {SMB_NAME_INVALID, RT_INVALID},
    {SMB_END_OF_FILE, RT_INVALID},
    {SMB_SHARING_VIOLATION, RT_WRONG_STATE},
    {SMB_FILE_FORCED_CLOSED, RT_REFUSED},
    {SMB_DELETE_PENDING, RT_WRONG_STATE},
    {SMB_INSUFFICIENT_RESOURCES, RT_WRONG_STATE},
    {SMB_FILE_CLOSED, RT_CLOSED},
};

uint32_t smb_status_of(enum rt_error err)
{
    for (size_t i = 0; i < ARRAY_LENGTH(statuses); i++) {
        if (statuses[i].err == err) {
            return statuses[i].status;
        }
    }
    return share_ends_connection(err) ? SMB_DISCONNECT : SMB_UNEXPECTED_IO_ERROR;
}

enum rt_error smb_error_of(uint32_t status)
{
    for (size_t i = 0; i < ARRAY_LENGTH(statuses); i++) {
        if (statuses[i].status == status) {
            return statuses[i].err;
        }
    }
    return RT_MEDIUM;
}

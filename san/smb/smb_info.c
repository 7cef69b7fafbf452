/* san/smb/smb_info.c - lists directories, and queries and sets file information.
 *
 * A file has one time and no attributes of its own: those that a client sets are accepted and
 * forgotten. Classes have their numbers of [MS-FSCC] 2.4 and 2.5. */
#include "san/smb/smb_parts.h"

#include <string.h>

#define ANSWER_DATA_AT  (SMB_HEADER_BYTES + 8)
#define RESTARTS        0x11u /* SMB2_RESTART_SCANS, SMB2_REOPEN */
#define RETURNS_ONE     0x02u
#define SECONDS_TO_1970 UINT64_C(11644473600)

enum file_class {
    DIRECTORY = 1,
    FULL_DIRECTORY = 2,
    BOTH_DIRECTORY = 3,
    BASIC = 4,
    STANDARD = 5,
    INTERNAL = 6,
    EA = 7,
    ACCESS = 8,
    RENAME = 10,
    NAMES = 12,
    POSITION = 14,
    MODE = 16,
    ALIGNMENT = 17,
    ALL = 18,
    ALLOCATION = 19,
    STREAMS = 22,
    NETWORK_OPEN = 34,
    ATTRIBUTE_TAG = 35,
    ID_BOTH_DIRECTORY = 37,
    ID_FULL_DIRECTORY = 38,
};
enum system_class { VOLUME = 1, SIZE = 3, DEVICE = 4, ATTRIBUTES = 5, FULL_SIZE = 7, SECTORS = 11 };

uint64_t smb_time(rt_time wall_clock)
{
    return SECONDS_TO_1970 * 10000000 + (uint64_t)(wall_clock / 100);
}

static uint32_t attributes_of(const struct share_status *status)
{
    return status->is_directory ? 0x10 : 0x20;
}

static uint64_t size_of(const struct share_status *status)
{
    return status->is_directory ? 0 : status->bytes;
}

static uint64_t allocation_of(const struct share_status *status)
{
    return (size_of(status) + RT_PAGE_BYTES - 1) / RT_PAGE_BYTES * RT_PAGE_BYTES;
}

static void put_times(struct share_message *out, const struct share_status *status)
{
    uint64_t time = smb_time(status->modified_at);
    SHARE_PUT(out, {8, time}, {8, time}, {8, time}, {8, time});
}

void smb_put_summary(struct share_message *out, const struct share_status *status)
{
    put_times(out, status);
    SHARE_PUT(out, {8, allocation_of(status)}, {8, size_of(status)}, {4, attributes_of(status)});
}

/* Appends a name, and stores its length in the 4-byte field at `length_at`. */
static void put_name(struct share_message *out, uint32_t length_at, const char *name)
{
    share_patch(out, length_at, (struct share_field){4, smb_put_text(out, name)});
}

/* Appends the common start of QUERY_INFO and QUERY_DIRECTORY responses. Returns the offset of
 * the data. */
static uint32_t begin_data(struct share_message *out)
{
    SHARE_PUT(out, {2, 9}, {2, ANSWER_DATA_AT}, {4, 0});
    return out->length;
}

static void end_data(struct share_message *out, uint32_t start)
{
    share_patch(out, start - 4, (struct share_field){4, out->length - start});
}

/* Looks up an open's file by its path. Returns RT_CLOSED if another program has moved or removed
 * the file. */
RT_BLOCKS static enum rt_error look_up_open(struct share_files *files, const struct smb_open *open,
                                            struct share_status *out)
{
    enum rt_error err = files->kind->look_up(files, open->grant.path, out);
    return err == RT_NOT_FOUND || (err == RT_OK && out->id != open->grant.file_id) ? RT_CLOSED
                                                                                   : err;
}

enum rt_error smb_describe_open(const struct smb_request *request, struct share_status *out)
{
    const struct smb_open *open = request->open;
    enum rt_error err = look_up_open(request->share->share->files, open, out);
    if (err == RT_CLOSED && open->file != NULL) {
        *out = open->file->status;
        return RT_OK;
    }
    return err;
}

/* ---- directories ---- */

RT_BLOCKS static enum rt_error read_listing(const struct smb_request *request,
                                            struct share_listing *out)
{
    struct share_files *files = request->share->share->files;
    struct share_status status;
    enum rt_error err = look_up_open(files, request->open, &status);
    return err != RT_OK ? err
                        : share_listing_read(request->rt, files, request->open->grant.path, out);
}

/* Returns whether a UTF-8 name matches a pattern with the wildcards `*` and `?`. Case matters. */
static bool matches(const char *pattern, const char *name)
{
    const char *star = NULL, *resume = NULL;
    while (*name != 0) {
        if (*pattern == '*') {
            star = ++pattern;
            resume = name;
        } else if (*pattern == '?') {
            pattern++;
            while ((*++name & 0xc0) == 0x80) { /* the rest of one character */
            }
        } else if (*pattern == *name) {
            pattern++, name++;
        } else if (star != NULL) {
            pattern = star;
            name = ++resume;
        } else {
            return false;
        }
    }
    while (*pattern == '*') {
        pattern++;
    }
    return *pattern == 0;
}

/* Appends a directory entry in the format of the information class `class`. */
static void put_entry(struct share_message *out, uint32_t class, const char *name,
                      const struct share_status *status)
{
    SHARE_PUT(out, {8, 0});
    if (class != NAMES) {
        put_times(out, status);
        SHARE_PUT(out, {8, size_of(status)}, {8, allocation_of(status)},
                  {4, attributes_of(status)});
    }
    const uint32_t length_at = out->length;
    SHARE_PUT(out, {4, 0}, {class != NAMES && class != DIRECTORY ? 4 : 0, 0},
              {class == BOTH_DIRECTORY || class == ID_BOTH_DIRECTORY ? 26 : 0, 0});
    if (class == ID_BOTH_DIRECTORY || class == ID_FULL_DIRECTORY) {
        SHARE_PUT(out, {class == ID_BOTH_DIRECTORY ? 2 : 4, 0}, {8, status->id});
    }
    put_name(out, length_at, name);
}

/* Appends the matching directory entries that fit in `room` bytes. Returns whether there were
 * any. */
static bool put_entries(struct smb_request *request, uint32_t class, uint32_t room, bool only_one)
{
    struct share_message *out = request->out;
    struct smb_open *open = request->open;
    uint32_t start = begin_data(out), last = 0;
    for (; open->listing.first != NULL && !(only_one && last != 0);
         share_listing_drop_first(request->rt, &open->listing)) {
        char name[SMB_SHOWN_BYTES];
        if (!matches(open->pattern, smb_show_path(open->listing.first->name, name))) {
            continue;
        }
        const uint32_t end = out->length;
        share_align(out, 8);
        const uint32_t at = out->length;
        put_entry(out, class, name, &open->listing.first->status);
        if (out->length - start > room) {
            out->length = end;
            break;
        }
        if (last != 0) {
            share_patch(out, last, (struct share_field){4, at - last});
        }
        last = at;
    }
    end_data(out, start);
    return last != 0;
}

uint32_t smb_query_directory(struct smb_request *request)
{
    struct share_reader *in = &request->in;
    struct smb_open *open = request->open;
    uint32_t class = (uint32_t)share_take(in, 1), flags = (uint32_t)share_take(in, 1);
    (void)share_take_bytes(in, 20);
    uint16_t pattern_at = share_take16(in), pattern_bytes = share_take16(in);
    uint32_t room = share_take32(in);

    if (!open->is_directory || room > SHARE_IO_BYTES) {
        return SMB_INVALID_PARAMETER;
    }
    if ((class < DIRECTORY || class > BOTH_DIRECTORY) && class != NAMES &&
        class != ID_BOTH_DIRECTORY && class != ID_FULL_DIRECTORY) {
        return SMB_INVALID_INFO_CLASS;
    }

    bool begins = !open->has_listed || (flags & RESTARTS) != 0;
    if (begins) {
        char pattern[sizeof open->pattern] = "*";
        if (pattern_bytes > 0 &&
            !smb_take_text(share_part(in, pattern_at, pattern_bytes), pattern, sizeof pattern)) {
            return SMB_NAME_INVALID;
        }
        enum rt_error err = read_listing(request, &open->listing);
        if (err != RT_OK) {
            return smb_status_of(err);
        }
        memcpy(open->pattern, pattern, sizeof pattern);
        open->has_listed = true;
    }

    return put_entries(request, class, room, (flags & RETURNS_ONE) != 0) ? SMB_OK
           : open->listing.first != NULL                                 ? SMB_INFO_LENGTH_MISMATCH
           : begins                                                      ? SMB_NO_SUCH_FILE
                                                                         : SMB_NO_MORE_FILES;
}

/* ---- queries ---- */

/* Appends the file information of the given class. Returns false if the class is not supported. */
static bool put_file_info(struct share_message *out, uint32_t class, const struct smb_open *open,
                          const struct share_status *status)
{
    switch (class) {
    case BASIC:
        put_times(out, status);
        SHARE_PUT(out, {8, attributes_of(status)});
        return true;
    case STANDARD:
        SHARE_PUT(out, {8, allocation_of(status)}, {8, size_of(status)}, {4, 1},
                  {1, open->is_delete_pending}, {3, status->is_directory});
        return true;
    case INTERNAL:
    case POSITION:
        SHARE_PUT(out, {8, class == INTERNAL ? status->id : open->position});
        return true;
    case EA:
    case MODE:
    case ALIGNMENT:
    case ACCESS:
        SHARE_PUT(out, {4, class == ACCESS ? open->grant.access : 0});
        return true;
    case NETWORK_OPEN:
        smb_put_summary(out, status);
        SHARE_PUT(out, {4, 0});
        return true;
    case ATTRIBUTE_TAG:
        SHARE_PUT(out, {8, attributes_of(status)});
        return true;
    case STREAMS:
        if (!status->is_directory) {
            SHARE_PUT(out, {8, 0}, {8, size_of(status)}, {8, allocation_of(status)});
            put_name(out, out->length - 20, "::$DATA");
        }
        return true;
    default:
        return false;
    }
}

/* Appends the open file's information of the given class to the response, and returns an SMB
 * status. */
RT_BLOCKS static uint32_t describe_file(struct smb_request *request, uint32_t class)
{
    static const uint8_t parts[] = {BASIC,  STANDARD, INTERNAL, EA,
                                    ACCESS, POSITION, MODE,     ALIGNMENT};
    const struct smb_open *open = request->open;
    struct share_message *out = request->out;
    struct share_status status;
    enum rt_error err = smb_describe_open(request, &status);
    if (err != RT_OK || class != ALL) {
        return err != RT_OK                               ? smb_status_of(err)
               : put_file_info(out, class, open, &status) ? SMB_OK
                                                          : SMB_NOT_SUPPORTED;
    }
    for (size_t i = 0; i < sizeof parts; i++) {
        (void)put_file_info(out, parts[i], open, &status);
    }
    SHARE_PUT(out, {4, 0}, {2, '\\'});
    const uint32_t length_at = out->length - 6;
    char path[SMB_SHOWN_BYTES];
    share_patch(
        out, length_at,
        (struct share_field){4, 2 + smb_put_text(out, smb_show_path(open->grant.path, path))});
    return SMB_OK;
}

/* Appends the share's file system information of the given class to the response, and returns an
 * SMB status. */
RT_BLOCKS static uint32_t describe_system(struct smb_request *request, uint32_t class)
{
    const struct share *share = request->share->share;
    struct share_message *out = request->out;
    uint64_t bytes = 0, free_bytes = 0;
    enum rt_error err = share->files->kind->measure(share->files, &bytes, &free_bytes);

    switch (class) {
    case VOLUME:
        SHARE_PUT(out, {8, 0}, {4, share_hash(share->name)}, {6, 0});
        put_name(out, out->length - 6, share->name);
        break;
    case SIZE:
    case FULL_SIZE:
        SHARE_PUT(out, {8, bytes / RT_PAGE_BYTES}, {8, free_bytes / RT_PAGE_BYTES},
                  {class == FULL_SIZE ? 8 : 0, free_bytes / RT_PAGE_BYTES},
                  {4, RT_PAGE_BYTES / 512}, {4, 512});
        break;
    case DEVICE:
        SHARE_PUT(out, {4, 7}, {4, 0x20}); /* a disk that is mounted */
        break;
    case ATTRIBUTES: /* names are Unicode and case-sensitive; files are sparse */
        SHARE_PUT(out, {4, 0x47}, {4, SHARE_NAME_BYTES - 1}, {4, 0});
        put_name(out, out->length - 4, "NTFS");
        break;
    case SECTORS:
        SHARE_PUT(out, {4, 512}, {4, 512}, {4, 512}, {4, 512}, {4, 3}, {8, 0});
        break;
    default:
        return SMB_NOT_SUPPORTED;
    }
    return smb_status_of(err);
}

uint32_t smb_query_info(struct smb_request *request)
{
    struct share_message *out = request->out;
    uint32_t type = (uint32_t)share_take(&request->in, 1);
    uint32_t class = (uint32_t)share_take(&request->in, 1), room = share_take32(&request->in);
    uint32_t start = begin_data(out);
    uint32_t status = type == SMB_INFO_FILE          ? describe_file(request, class)
                      : type == SMB_INFO_FILE_SYSTEM ? describe_system(request, class)
                                                     : SMB_NOT_SUPPORTED;
    if (status == SMB_OK && out->length - start > room) {
        bool ends_with_name = type == SMB_INFO_FILE ? class == ALL || class == STREAMS
                                                    : class == VOLUME || class == ATTRIBUTES;
        status = ends_with_name && room > 0 ? SMB_BUFFER_OVERFLOW : SMB_INFO_LENGTH_MISMATCH;
        out->length = start + room;
    }
    end_data(out, start);
    return status;
}

/* ---- changes ---- */

/* Sets or clears the pending delete on all opens of the file, and returns an SMB status. The root
 * and directories that are not empty cannot be deleted. */
RT_BLOCKS static uint32_t set_disposition(struct smb_request *request, bool deletes)
{
    struct smb_open *open = request->open;
    if ((open->grant.access & SMB_DELETE) == 0 || open->grant.path[0] == 0) {
        return SMB_ACCESS_DENIED;
    }
    if (deletes && open->is_directory) {
        struct share_listing listing = {0};
        enum rt_error err = read_listing(request, &listing);
        bool has_entries = err == RT_OK && listing.first->next->next != NULL;
        share_listing_close(request->rt, &listing);
        if (err != RT_OK || has_entries) {
            return err != RT_OK ? smb_status_of(err) : SMB_DIRECTORY_NOT_EMPTY;
        }
    }
    for (struct smb_open *each = request->share->opens; each != NULL; each = each->next) {
        if (each->grant.file_id == open->grant.file_id) {
            each->is_delete_pending = deletes;
        }
    }
    return SMB_OK;
}

/* Renames an open's file. Opens refer to their files by path, so this fails if another open is
 * at or below either name. */
RT_BLOCKS static enum rt_error move(struct smb_share *share, struct smb_open *open, const char *to,
                                    bool replaces)
{
    struct share_files *files = share->share->files;
    for (const struct smb_open *other = share->opens; other != NULL; other = other->next) {
        if (other != open && (share_path_is_within(other->grant.path, open->grant.path) ||
                              share_path_is_within(other->grant.path, to))) {
            return RT_WRONG_STATE;
        }
    }
    struct share_status status;
    enum rt_error err = look_up_open(files, open, &status);
    err = err != RT_OK ? err : files->kind->rename(files, open->grant.path, to, replaces);
    if (err != RT_OK) {
        return err;
    }
    memcpy(open->grant.path, to, SHARE_PATH_BYTES);
    return open->is_persistent ? smb_store_open(share, open) : RT_OK;
}

RT_BLOCKS static uint32_t rename_file(struct smb_request *request, struct share_reader *info)
{
    struct smb_share *share = request->share;
    const struct smb_grant *grant = &request->open->grant;
    char to[SHARE_PATH_BYTES];
    bool replaces = share_take(info, 1) != 0;
    (void)share_take_bytes(info, 15);
    uint32_t bytes = share_take32(info);
    if (!smb_take_path(share_part(info, info->at, bytes), to) || to[0] == 0) {
        return SMB_NAME_INVALID;
    }
    if ((grant->access & SMB_DELETE) == 0 || grant->path[0] == 0) {
        return SMB_ACCESS_DENIED;
    }
    uint64_t id = grant->id;
    smb_release_open(request);
    smb_take_turn(share, request->connection);
    struct smb_open *open = smb_find_open(share, id);
    enum rt_error err = open == NULL || open->session != request->header.session ? RT_CLOSED
                        : strcmp(open->grant.path, to) == 0 ? RT_OK
                                                            : move(share, open, to, replaces);
    smb_end_turn(share);
    return smb_status_of(err);
}

/* Resizes the open file and returns an SMB status. The class ALLOCATION can only shrink it. */
RT_BLOCKS static uint32_t set_size(struct smb_request *request, uint32_t class, uint64_t bytes)
{
    struct smb_open *open = request->open;
    if (open->is_directory || bytes > SHARE_BYTES_MAX) {
        return SMB_INVALID_PARAMETER;
    }
    if ((open->grant.access & SMB_WRITE_DATA) == 0) {
        return SMB_ACCESS_DENIED;
    }
    return class == ALLOCATION && bytes >= open->file->status.bytes
               ? SMB_OK
               : smb_status_of(open->file->files->kind->resize(open->file, bytes));
}

uint32_t smb_set_info(struct smb_request *request)
{
    struct share_reader *in = &request->in;
    uint32_t type = (uint32_t)share_take(in, 1), class = (uint32_t)share_take(in, 1);
    uint32_t bytes = share_take32(in);
    struct share_reader info = share_part(in, share_take16(in), bytes), first = info;
    uint64_t value = share_take(&first, class == SMB_FILE_DISPOSITION ? 1 : 8);
    SHARE_PUT(request->out, {2, 2});
    if (type != SMB_INFO_FILE || first.failed) {
        return type != SMB_INFO_FILE ? SMB_NOT_SUPPORTED : SMB_INFO_LENGTH_MISMATCH;
    }
    switch (class) {
    case BASIC:
        return request->share->share->is_read_only ? SMB_ACCESS_DENIED : SMB_OK;
    case POSITION:
        request->open->position = value;
        return SMB_OK;
    case RENAME:
        return rename_file(request, &info);
    case SMB_FILE_DISPOSITION:
        return set_disposition(request, value != 0);
    case ALLOCATION:
    case SMB_FILE_END_OF_FILE:
        return set_size(request, class, value);
    default:
        return SMB_NOT_SUPPORTED;
    }
}

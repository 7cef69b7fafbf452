/* san/smb/smb_io.c - reads, writes, clears, flushes and closes files. */
#include "san/smb/smb_parts.h"

#include "san/scsi/scsi_device.h"

#define READ_DATA_AT      (SMB_HEADER_BYTES + 16)
#define CONTROL_DATA_AT   (SMB_HEADER_BYTES + 48)
#define WANTS_ATTRIBUTES  1u
#define FILE_OFFSET_LIMIT ((uint64_t)INT64_MAX)

static const struct share_files_kind *kind_of(const struct smb_request *request)
{
    return request->share->share->files->kind;
}

/* Checks that the open is a file with the given access. After SMB_OK, `open->file` is set. */
static uint32_t check_access(const struct smb_request *request, uint32_t access)
{
    return request->open->is_directory                   ? SMB_INVALID_DEVICE_REQUEST
           : (request->open->grant.access & access) == 0 ? SMB_ACCESS_DENIED
                                                         : SMB_OK;
}

uint32_t smb_close(struct smb_request *request)
{
    struct smb_share *share = request->share;
    struct smb_open *open = request->open;
    struct share_status status;
    bool describes = (share_take16(&request->in) & WANTS_ATTRIBUTES) != 0 &&
                     smb_describe_open(request, &status) == RT_OK;
    uint64_t id = open->grant.id;
    smb_release_open(request);
    smb_take_turn(share, request->connection);
    open = smb_find_open(share, id);
    enum rt_error err = open != NULL && open->session == request->header.session
                            ? smb_close_open(share, open)
                            : RT_CLOSED;
    smb_end_turn(share);
    SHARE_PUT(request->out, {2, 60}, {2, describes}, {4, 0});
    if (describes) {
        smb_put_summary(request->out, &status);
    } else {
        SHARE_PUT(request->out, {52, 0});
    }
    return smb_status_of(err);
}

uint32_t smb_flush(struct smb_request *request)
{
    SHARE_PUT(request->out, {2, 4}, {2, 0});
    if ((request->open->grant.access & SMB_WRITES) == 0) {
        return SMB_ACCESS_DENIED;
    }
    struct share_file *file = request->open->file;
    return file != NULL ? smb_status_of(kind_of(request)->flush(file)) : SMB_OK;
}

uint32_t smb_read(struct smb_request *request)
{
    struct share_reader *in = &request->in;
    struct share_message *out = request->out;
    struct share_range range;
    (void)share_take16(in);
    range.bytes = share_take32(in);
    range.offset = share_take(in, 8);
    (void)share_take_bytes(in, 16);
    uint32_t least = share_take32(in), status = check_access(request, SMB_READS);
    if (status != SMB_OK) {
        return status;
    }
    if (range.bytes > SHARE_IO_BYTES || range.offset > FILE_OFFSET_LIMIT - range.bytes) {
        return SMB_INVALID_PARAMETER;
    }
    enum rt_error err = range.bytes > 0 && share_range_is_valid(range)
                            ? kind_of(request)->read(request->open->file, range, &out->data)
                            : RT_OK;
    out->data_bytes = (uint32_t)scsi_slices_length(&out->data);
    if (err != RT_OK || out->data_bytes < least || (out->data_bytes == 0 && range.bytes > 0)) {
        return err != RT_OK ? smb_status_of(err) : SMB_END_OF_FILE;
    }
    request->open->position = range.offset + out->data_bytes;
    SHARE_PUT(out, {2, 17}, {1, READ_DATA_AT}, {1, 0}, {4, out->data_bytes}, {8, 0});
    return SMB_OK;
}

uint32_t smb_write(struct smb_request *request)
{
    struct share_reader *in = &request->in;
    struct smb_open *open = request->open;
    struct rt_slices data = {0};
    struct share_range range;
    uint32_t data_at = request->in_at + share_take16(in);
    range.bytes = share_take32(in);
    range.offset = share_take(in, 8);
    (void)share_take_bytes(in, 28);
    bool through = (share_take32(in) & SMB_WRITE_THROUGH) != 0 ||
                   (open->writes_through && !RT_PLANTED(smb_write_not_through));
    uint32_t status = check_access(request, SMB_WRITES);
    if (status != SMB_OK) {
        return status;
    }
    if (range.bytes > SHARE_IO_BYTES || range.offset > FILE_OFFSET_LIMIT ||
        (range.bytes > 0 && !share_range_is_valid(range))) {
        return SMB_INVALID_PARAMETER;
    }
    enum rt_error err =
        share_message_take(request->message, (struct share_range){data_at, range.bytes}, &data);
    if (err == RT_OK && range.bytes > 0) {
        err = share_write(&request->connection->base, open->file, range, &data, through);
    }
    rt_release_all(request->rt, &data);
    SHARE_PUT(request->out, {2, 17}, {2, 0}, {4, range.bytes}, {8, 0});
    return smb_status_of(err);
}

/* ---- IOCTL ---- */

/* Zeroes the range of the open file that `input` gives, and returns an SMB status. */
RT_BLOCKS static uint32_t clear(struct smb_request *request, struct share_reader *input)
{
    uint64_t offset = share_take(input, 8), end = share_take(input, 8);
    uint32_t status = check_access(request, SMB_WRITE_DATA);
    if (status != SMB_OK || input->failed || end < offset || end > SHARE_BYTES_MAX) {
        return status != SMB_OK ? status : SMB_INVALID_PARAMETER;
    }
    return smb_status_of(kind_of(request)->clear(request->open->file,
                                                 (struct share_range){offset, end - offset},
                                                 request->open->writes_through));
}

/* Appends the file's allocated ranges within the range that `input` gives. Returns an SMB status,
 * which is SMB_BUFFER_OVERFLOW if they do not fit into `room` bytes. */
RT_BLOCKS static uint32_t list_data(struct smb_request *request, struct share_reader *input,
                                    uint32_t room)
{
    struct share_range left;
    left.offset = share_take(input, 8);
    left.bytes = share_take(input, 8);
    uint32_t status = check_access(request, SMB_READ_DATA);
    if (status != SMB_OK || input->failed || !share_range_is_valid(left)) {
        return status != SMB_OK ? status : SMB_INVALID_PARAMETER;
    }
    for (room = room < SMB_CREDIT_BYTES ? room : SMB_CREDIT_BYTES; left.bytes > 0; room -= 16) {
        struct share_range found = left;
        enum rt_error err = kind_of(request)->find_data(request->open->file, &found);
        if (err != RT_OK || found.bytes == 0 || room < 16) {
            return err != RT_OK || found.bytes == 0 ? smb_status_of(err) : SMB_BUFFER_OVERFLOW;
        }
        SHARE_PUT(request->out, {8, found.offset}, {8, found.bytes});
        left.bytes -= found.offset + found.bytes - left.offset;
        left.offset = found.offset + found.bytes;
    }
    return SMB_OK;
}

uint32_t smb_control(struct smb_request *request)
{
    struct share_reader *in = &request->in;
    struct share_message *out = request->out;
    (void)share_take16(in);
    uint32_t code = share_take32(in);
    (void)share_take_bytes(in, 16);
    uint32_t input_at = share_take32(in), input_bytes = share_take32(in);
    (void)share_take_bytes(in, 12);
    uint32_t room = share_take32(in);
    struct share_reader input = share_part(in, input_at, input_bytes);
    SHARE_PUT(out, {2, 49}, {2, 0}, {4, code}, {8, request->open->grant.id},
              {8, request->open->grant.id}, {4, CONTROL_DATA_AT}, {4, 0}, {4, CONTROL_DATA_AT},
              {12, 0});
    const uint32_t start = out->length;
    uint32_t status = code == SMB_SET_SPARSE               ? SMB_OK /* all files are sparse */
                      : code == SMB_SET_ZERO_DATA          ? clear(request, &input)
                      : code == SMB_QUERY_ALLOCATED_RANGES ? list_data(request, &input, room)
                                                           : SMB_INVALID_DEVICE_REQUEST;
    share_patch(out, start - 12, (struct share_field){4, out->length - start});
    return status;
}

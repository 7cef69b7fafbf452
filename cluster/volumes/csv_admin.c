/* cluster/volumes/csv_admin.c - what an administrator orders of a volume, on any member. */
#include "cluster/base/format.h"
#include "cluster/volumes/csv_parts.h"

#include <string.h>

static struct csv_volume *volume_at(struct csv_service *service, uint32_t number)
{
    RT_ASSERT(service->rt, number < service->volume_count);
    return &service->volumes[number];
}

enum rt_error csv_move(struct csv_service *service, uint32_t number, uint32_t member,
                       rt_time deadline)
{
    struct csv_volume *volume = volume_at(service, number);
    enum rt_error err = RT_WRONG_STATE;
    member = member != MEMBER_NONE ? member : csv_best_successor(volume);
    while (err == RT_WRONG_STATE) {
        struct csv_role next = volume->role;
        if (!csv_can_coordinate(volume, member)) {
            return RT_UNREACHABLE;
        }
        if (next.backup != CSV_NO_BACKUP && next.owner != member) {
            return RT_IN_USE;
        }
        next.owner = member;
        next.modes &= (uint8_t)~CSV_MODE_FAILED;
        next.chosen_for = csv_topology(service);
        err = csv_role_commit(volume, &next, deadline);
    }
    while (err == RT_OK && !(volume->link.up && volume->link.member == member)) {
        err = volume->role.owner == member ? rt_wait(service->rt, &volume->changed, deadline)
                                           : RT_WRONG_STATE;
    }
    return err;
}

enum rt_error csv_set_mode(struct csv_service *service, uint32_t number, enum csv_mode mode,
                           bool on, rt_time deadline)
{
    struct csv_volume *volume = volume_at(service, number);
    struct csv_role next = volume->role;
    next.modes = (uint8_t)(on ? next.modes | mode : next.modes & ~mode);
    return csv_role_commit(volume, &next, deadline);
}

/* Sends the request with the given paths to the coordinator until it is answered, and returns the
 * reply's error, or INVALID if a path is too long. The optional `is_repeated` receives whether an
 * earlier reply was lost. */
RT_BLOCKS static enum rt_error ask(struct csv_volume *volume, struct csv_message *request,
                                   const char *path, const char *to, bool *is_repeated,
                                   rt_time deadline)
{
    struct csv_hold hold = {
        .volume = volume, .deadline = deadline, .incarnation = volume->service->incarnation};
    struct csv_message reply;
    if (strlen(path) >= CSV_PATH_BYTES || strlen(to) >= CSV_PATH_BYTES) {
        return RT_INVALID;
    }
    format_text(request->path, sizeof request->path, "%s", path);
    format_text(request->to, sizeof request->to, "%s", to);
    enum rt_error err = csv_call(&hold, request, &reply);
    csv_message_release(volume->rt, &reply);
    if (is_repeated != NULL) {
        *is_repeated = hold.lost_reply;
    }
    return err;
}

enum rt_error csv_put_file(struct csv_service *service, uint32_t number, const char *path,
                           uint64_t bytes, bool *is_repeated, rt_time deadline)
{
    struct csv_message request = {.op = CSV_PUT, .bytes = bytes};
    return ask(volume_at(service, number), &request, path, "", is_repeated, deadline);
}

enum rt_error csv_find_file(struct csv_service *service, uint32_t number, const char *path,
                            rt_time deadline)
{
    struct csv_message lookup = {.op = CSV_RENAME};
    enum rt_error err = ask(volume_at(service, number), &lookup, path, path, NULL, deadline);
    return err == RT_IN_USE ? RT_OK : err;
}

enum rt_error csv_delete_file(struct csv_service *service, uint32_t number, const char *path,
                              rt_time deadline)
{
    struct csv_message request = {.op = CSV_DELETE};
    return ask(volume_at(service, number), &request, path, "", NULL, deadline);
}

enum rt_error csv_rename_file(struct csv_service *service, uint32_t number, const char *path,
                              const char *to, rt_time deadline)
{
    struct csv_message request = {.op = CSV_RENAME};
    return ask(volume_at(service, number), &request, path, to, NULL, deadline);
}

enum rt_error csv_extend(struct csv_service *service, uint32_t number, uint64_t bytes,
                         rt_time deadline)
{
    struct csv_message request = {.op = CSV_EXTEND, .bytes = bytes};
    return ask(volume_at(service, number), &request, "", "", NULL, deadline);
}

/* cluster/orders/orders_files.c - orders for the files of a shared volume, and for its size (O12).
 *
 *     taken ──► the coordinator answers, and has the name ──► `has_begun` ──► the request ──► ended
 *
 * Only the finisher asks the coordinator. When it is fenced, the leader becomes the finisher. */
#include "cluster/orders/orders_parts.h"

#include "cluster/base/format.h"

#define ANSWER_NS (60 * ORDERS_S)

static bool removes_name(const struct file_order *file)
{
    return file->verb == FILE_DELETE || file->verb == FILE_RENAME;
}

/* It changes nothing. */
RT_BLOCKS static enum rt_error check(const struct job *job)
{
    const struct file_order *file = &job->order.file;
    struct csv_service *volumes = job->orders->with.volumes;
    rt_time deadline = rt_now(job->orders->rt) + ANSWER_NS;
    return removes_name(file) ? csv_find_file(volumes, file->volume, file->path, deadline)
                              : csv_extend(volumes, file->volume, 0, deadline);
}

/* If the name has gone since `check`, an earlier attempt has removed it. */
RT_BLOCKS static enum rt_error request(const struct job *job)
{
    const struct file_order *file = &job->order.file;
    struct csv_service *volumes = job->orders->with.volumes;
    rt_time deadline = job->changed_at + job->order.limit_ns;
    if (!removes_name(file)) {
        return file->verb == FILE_PUT
                   ? csv_put_file(volumes, file->volume, file->path, file->bytes, deadline)
                   : csv_extend(volumes, file->volume, file->bytes, deadline);
    }
    if (file->verb == FILE_DELETE) {
        enum rt_error err = csv_delete_file(volumes, file->volume, file->path, deadline);
        return err == RT_NOT_FOUND ? RT_OK : err;
    }
    enum rt_error err = csv_rename_file(volumes, file->volume, file->path, file->to, deadline);
    return err == RT_NOT_FOUND ? csv_find_file(volumes, file->volume, file->to, deadline) : err;
}

RT_BLOCKS static void tell(struct job *job, enum rt_error err)
{
    const struct file_order *file = &job->order.file;
    if (err == RT_IN_USE) {
        job_end_in_cluster(
            job, RESULT_REFUSED,
            file->verb == FILE_RENAME
                ? "a node has the file open, or its VM is on, or the new name is taken"
                : "a node has the file open, or its VM is on");
    } else if (err == RT_NOT_FOUND) {
        job_end_in_cluster(job, RESULT_REFUSED, "there is no such file or directory");
    } else if (err == RT_DENIED) {
        job_end_in_cluster(job, RESULT_REFUSED,
                           "it is not a regular file, or the volume is read-only");
    } else if (err == RT_TIMED_OUT) {
        job_end_in_cluster(job, file->has_begun ? RESULT_IN_DOUBT : RESULT_FAILED,
                           file->has_begun
                               ? "the coordinator may have made the change, but did not answer"
                               : "the volume has no coordinator");
    } else {
        job_end_in_cluster(job, RESULT_FAILED,
                           err == RT_NO_SPACE ? "there is not enough free space"
                                              : format_error(err));
    }
}

static bool is_finisher(const struct job *job)
{
    return job->order.finisher == orders_status(job->orders).self &&
           job_member_lives(job, job->order.finisher) && orders_have_lease(job->orders);
}

/* A failure counts only while no other member can have taken the order over. */
RT_BLOCKS static void go_on(struct job *job)
{
    struct file_order *file = &job->order.file;
    enum rt_error err = job->orders->with.volumes == NULL ? RT_NO_MEMORY
                        : file->has_begun                 ? request(job)
                                                          : check(job);
    if (err == RT_OK && file->has_begun) {
        job_end_in_cluster(job, RESULT_SUCCEEDED, "");
    } else if (err == RT_OK) {
        file->has_begun = true;
        (void)job_write(job);
    } else if (is_finisher(job)) {
        tell(job, err);
    }
}

/* None of its requests can reach the coordinator any more. */
static bool finisher_is_fenced(const struct job *job)
{
    const struct member_info info = orders_member(job->orders, job->order.finisher);
    return info.state == MEMBER_FENCED ||
           info.incarnation != job->order.incarnations[job->order.finisher];
}

void job_change_file(struct job *job)
{
    while (job_read_with_lease(job)) {
        bool leads = orders_status(job->orders).leads;
        if (is_finisher(job)) {
            go_on(job);
        } else if (leads && finisher_is_fenced(job)) {
            RT_REACHED("the leader takes over an order for a file");
            job_note_members(job);
            (void)job_write(job);
        } else if (leads && job_is_late(job)) {
            job_end_in_cluster(job, RESULT_IN_DOUBT,
                               "the node that had it fell silent, and could not be fenced");
        } else {
            job_idle(job);
        }
    }
}

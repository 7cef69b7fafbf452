/* cluster/orders/orders_files.c - orders for the files of a shared volume, and for its size (O12).
 *
 *     taken ──► the coordinator has the name ──► begun ──► the request ──► answered ──► ended
 *                                                  └──► repeated ──┘
 *
 * Only the finisher asks the coordinator. When the finisher is fenced, the leader takes its
 * place. The answer is stored before it is reported, so no request is repeated after its order
 * has ended. */
#include "cluster/orders/orders_parts.h"

#include "cluster/base/format.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define ANSWER_NS (60 * RT_S)

static bool removes_name(const struct file_order *file)
{
    return file->verb == FILE_DELETE || file->verb == FILE_RENAME;
}

/* Checks that the coordinator answers and, for a delete or rename, that the file exists. Changes
 * nothing. */
RT_BLOCKS static enum rt_error check(const struct job *job)
{
    const struct file_order *file = &job->order.file;
    struct csv_service *volumes = job->orders->with.volumes;
    rt_time deadline = rt_now(job->orders->rt) + ANSWER_NS;
    return removes_name(file) ? csv_find_file(volumes, file->volume, file->path, deadline)
                              : csv_extend(volumes, file->volume, 0, deadline);
}

/* Asks the coordinator to put the file. A repeated put that is refused may have been admitted
 * the first time, so it returns RT_RESET (in doubt). */
RT_BLOCKS static enum rt_error put(const struct job *job, rt_time deadline)
{
    const struct file_order *file = &job->order.file;
    bool is_repeated = false;
    enum rt_error err = csv_put_file(job->orders->with.volumes, file->volume, file->path,
                                     file->bytes, &is_repeated, deadline);
    return err == RT_IN_USE && (is_repeated || file->stage == FILE_REPEATED) ? RT_RESET : err;
}

/* Sends the order's request to the coordinator. If the name has gone since `check`, an earlier
 * attempt has removed it. */
RT_BLOCKS static enum rt_error request(const struct job *job)
{
    const struct file_order *file = &job->order.file;
    struct csv_service *volumes = job->orders->with.volumes;
    rt_time deadline = job->changed_at + job->order.limit_ns;
    if (!removes_name(file)) {
        return file->verb == FILE_PUT ? put(job, deadline)
                                      : csv_extend(volumes, file->volume, file->bytes, deadline);
    }
    if (file->verb == FILE_DELETE) {
        enum rt_error err = csv_delete_file(volumes, file->volume, file->path, deadline);
        return err == RT_NOT_FOUND ? RT_OK : err;
    }
    enum rt_error err = csv_rename_file(volumes, file->volume, file->path, file->to, deadline);
    return err == RT_NOT_FOUND ? csv_find_file(volumes, file->volume, file->to, deadline) : err;
}

/* Ends the order with the outcome that its stored answer implies. */
RT_BLOCKS static void tell_answer(struct job *job)
{
    const struct file_order *file = &job->order.file;
    switch (file->answer) {
    case RT_OK:
        job_end_in_cluster(job, OUTCOME_SUCCEEDED, "");
        break;
    case RT_IN_USE:
        job_end_in_cluster(
            job, OUTCOME_REFUSED,
            file->verb == FILE_RENAME
                ? REASON(IN_USE,
                         "a node has the file open, or its VM is on, or the new name is taken")
                : REASON(IN_USE, "a node has the file open, or its VM is on"));
        break;
    case RT_NOT_FOUND:
        job_end_in_cluster(job, OUTCOME_REFUSED,
                           REASON(NOT_FOUND, "there is no such file or directory"));
        break;
    case RT_DENIED:
        job_end_in_cluster(
            job, OUTCOME_REFUSED,
            REASON(WRONG_STATE, "it is not a regular file, or the volume is read-only"));
        break;
    case RT_RESET:
        job_end_in_cluster(job, OUTCOME_IN_DOUBT,
                           REASON(STORAGE_OFFLINE,
                                  "the coordinator may have made the change, but did not answer"));
        break;
    case RT_TIMED_OUT:
        job_end_in_cluster(job, OUTCOME_FAILED,
                           REASON(STORAGE_OFFLINE, "the volume has no coordinator"));
        break;
    case RT_NO_SPACE:
        job_end_in_cluster(job, OUTCOME_FAILED, REASON(NO_SPACE, "there is not enough free space"));
        break;
    default:
        job_end_in_cluster(job, OUTCOME_FAILED, format_error_reason(file->answer));
        break;
    }
}

static bool is_finisher(const struct job *job)
{
    return job->order.finisher == orders_status(job->orders).self &&
           job_member_lives(job, job->order.finisher);
}

/* Stores the coordinator's answer in the order. The answer is dropped if another member may have
 * taken the order over. */
RT_BLOCKS static void store_answer(struct job *job, enum rt_error answer)
{
    struct file_order *file = &job->order.file;
    while (job_read_with_lease(job) && is_finisher(job) && file->stage != FILE_ANSWERED) {
        file->stage = FILE_ANSWERED;
        file->answer = answer;
        (void)job_write(job);
    }
}

/* On the finisher, advances the order by one stage. */
RT_BLOCKS static void go_on(struct job *job)
{
    struct file_order *file = &job->order.file;
    if (job->orders->with.volumes == NULL) {
        store_answer(job, file->stage == FILE_TAKEN ? RT_NO_MEMORY : RT_RESET);
        return;
    }
    if (file->stage != FILE_TAKEN) {
        enum rt_error err = request(job);
        store_answer(job, err == RT_TIMED_OUT ? RT_RESET : err);
        return;
    }
    enum rt_error err = check(job);
    if (err == RT_OK) {
        file->stage = FILE_BEGUN;
        (void)job_write(job);
    } else {
        store_answer(job, err);
    }
}

/* Returns whether the finisher is fenced, so that none of its requests can reach the coordinator
 * any more. */
static bool finisher_is_fenced(const struct job *job)
{
    const struct member_info info = orders_member(job->orders, job->order.finisher);
    return info.state == MEMBER_FENCED ||
           info.incarnation != job->order.incarnations[job->order.finisher];
}

void job_change_file(struct job *job)
{
    struct file_order *file = &job->order.file;
    while (job_read_with_lease(job)) {
        bool leads = orders_status(job->orders).leads;
        bool is_left = !job_member_lives(job, job->order.finisher) || job_is_late(job);
        if (file->stage == FILE_ANSWERED && (is_finisher(job) || (leads && is_left))) {
            tell_answer(job);
        } else if (is_finisher(job)) {
            go_on(job);
        } else if (leads && finisher_is_fenced(job)) {
            RT_REACHED("the leader takes over an order for a file");
            job_note_members(job);
            file->stage = file->stage == FILE_BEGUN ? FILE_REPEATED : file->stage;
            (void)job_write(job);
        } else if (leads && job_is_late(job)) {
            job_end_in_cluster(
                job, OUTCOME_IN_DOUBT,
                REASON(NOT_FENCED, "the node that had it fell silent, and could not be fenced"));
        } else {
            job_idle(job);
        }
    }
}

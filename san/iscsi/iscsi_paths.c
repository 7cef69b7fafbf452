#include "san/iscsi/iscsi_paths_parts.h"

#include "san/iscsi/iscsi_awaited.h"

#include <string.h>

#define NAP_NS         INT64_C(10000000) /* before a busy unit is asked again */
#define IN_FLIGHT_NS   INT64_C(1000000000) /* an answer may be so much later than a fault */
#define ATTENTIONS_MAX 16u               /* unit attentions and the like in a row that are taken */

/* ---- which path ------------------------------------------------------------------------------------------------------------------------------ */

bool path_is_ready(struct rt *rt, const struct path *path)
{
    return path->session != NULL && !path->suspect &&
           iscsi_session_state(rt, path->session) == ISCSI_LOGGED_IN &&
           path->looked_at == iscsi_session_logins(path->session) &&
           path->access <= SCSI_ACTIVE_NON_OPTIMIZED;
}

/* Whether `a` comes before `b`, which follows it from the last chosen one on. */
static bool is_better(const struct iscsi_disk *disk, const struct path *a, const struct path *b)
{
    if (a->access != b->access) {
        return a->access < b->access;
    }
    return disk->options.policy == ISCSI_LEAST_QUEUE && a->depth < b->depth;
}

/* NULL: none works. */
static struct path *choose(struct rt *rt, struct iscsi_disk *disk)
{
    struct path *best = NULL;
    bool stays = disk->options.policy == ISCSI_FAILOVER_ONLY;
    uint32_t first = !stays ? disk->last + 1 : disk->options.failback ? 0 : disk->last;
    for (uint32_t i = 0; i < disk->path_count; i++) {
        struct path *path = &disk->paths[(first + i) % disk->path_count];
        if (path_is_ready(rt, path) && (best == NULL || is_better(disk, path, best))) {
            best = path;
        }
    }
    if (best != NULL) {
        disk->last = (uint32_t)(best - disk->paths);
    }
    return best;
}

static struct rt_thing lun_of(const struct iscsi_disk *disk)
{
    return iscsi_lun_thing(disk->options.session.target_name, disk->options.lun);
}

/* Names the LUN, and the portals of the paths that do not work, as missed since the last answer. That
 * answer may have been on its way when the fault began. */
static void miss_paths(struct rt *rt, const struct iscsi_disk *disk)
{
    const rt_time for_ns = rt_now(rt) - disk->served_at + IN_FLIGHT_NS;
    rt_misses(rt, lun_of(disk), IN_FLIGHT_NS);
    for (uint32_t i = 0; i < disk->path_count; i++) {
        if (!path_is_ready(rt, &disk->paths[i])) {
            rt_misses(rt, rt_peer(disk->options.session.portals[i].ip4), for_ns);
        }
    }
}

/* ---- M1 ---------------------------------------------------------------------------------------------------------------------------------------- */

static bool path_is_loose(const struct path *path)
{
    const struct iscsi_disk *disk = path->disk;
    return path->session != NULL ? iscsi_session_is_loose(path->session, disk->options.lun)
                                 : disk->options.has_rebooted && !path->is_fenced && !disk->closing;
}

static bool is_loose(const struct iscsi_disk *disk)
{
    for (uint32_t i = 0; i < disk->path_count; i++) {
        if (path_is_loose(&disk->paths[i])) {
            return true;
        }
    }
    return false;
}

/* The paths with loose commands that have no connection any more: nobody but another path can end these. */
static uint64_t broken_ones(struct rt *rt, const struct iscsi_disk *disk)
{
    uint64_t broken = 0;
    for (uint32_t i = 0; i < disk->path_count; i++) {
        const struct iscsi_session *session = disk->paths[i].session;
        if (path_is_loose(&disk->paths[i]) &&
            (session == NULL || iscsi_session_state(rt, session) != ISCSI_LOGGED_IN)) {
            broken |= UINT64_C(1) << i;
        }
    }
    return broken;
}

/* Ends all commands of the unit through `by`. Those of other paths that work have been ended, too, without a word: they are told. */
RT_BLOCKS static void fence(struct rt *rt, struct iscsi_disk *disk, struct path *by,
                            uint64_t broken)
{
    RT_ASSERT(rt, disk->settling);
    RT_ASSERT(rt, broken != 0);
    RT_REACHED("the commands of a failed path are ended through another");
    enum scsi_management function =
        disk->one_task_set ? SCSI_CLEAR_TASK_SET : SCSI_LOGICAL_UNIT_RESET;
    enum scsi_management_answer answer = SCSI_REJECTED;
    rt_time patience_ns = disk->options.session.command_timeout_ns;
    uint64_t lun = disk->options.lun;
    if (iscsi_manage(rt, by->session, function, lun, &answer, rt_now(rt) + patience_ns) != RT_OK ||
        answer != SCSI_DONE) {
        path_suspect(rt, by);
        return;
    }
    for (uint32_t i = 0; i < disk->path_count; i++) {
        struct path *path = &disk->paths[i];
        if (disk->closing) {
            return;
        }
        if ((broken >> i & 1) != 0) {
            path->is_fenced = true;
            if (path->session != NULL &&
                iscsi_session_state(rt, path->session) != ISCSI_LOGGED_IN) {
                iscsi_session_settle(rt, path->session, lun);
            }
        } else if (path != by && path->depth > 0 && path_is_ready(rt, path) &&
                   iscsi_manage(rt, path->session, SCSI_ABORT_TASK_SET, lun, &answer,
                                rt_now(rt) + patience_ns) != RT_OK) {
            path_suspect(rt, path);
        }
    }
}

/* Returns when nothing is loose. RESET: iscsi_disk_abandon was called meanwhile. */
RT_BLOCKS static enum rt_error settle(struct rt *rt, struct iscsi_disk *disk, rt_time deadline)
{
    uint32_t abandoned = disk->abandoned;
    enum rt_error err = RT_OK;
    while (err == RT_OK && (disk->settling || is_loose(disk))) {
        if (disk->abandoned != abandoned) {
            return RT_RESET;
        }
        uint64_t broken = broken_ones(rt, disk);
        struct path *by = choose(rt, disk);
        if (disk->settling || broken == 0 || by == NULL) {
            miss_paths(rt, disk);
            err = rt_wait(rt, &disk->changed, deadline);
            continue;
        }
        disk->settling = true;
        fence(rt, disk, by, broken);
        disk->settling = false;
        paths_changed(rt, disk);
    }
    return err;
}

enum rt_error iscsi_disk_settle(struct rt *rt, struct iscsi_disk *disk, rt_time deadline)
{
    disk->users++;
    enum rt_error err = RT_RESET;
    while (err == RT_RESET) {
        err = settle(rt, disk, deadline);
    }
    disk->users--;
    paths_changed(rt, disk);
    return err;
}

void iscsi_disk_abandon(struct rt *rt, struct iscsi_disk *disk)
{
    disk->abandoned++;
    paths_changed(rt, disk);
}

void iscsi_disk_preempted(struct rt *rt, struct iscsi_disk *disk)
{
    uint64_t broken = broken_ones(rt, disk);
    for (uint32_t i = 0; i < disk->path_count; i++) {
        if ((broken >> i & 1) != 0 && disk->paths[i].session != NULL) {
            iscsi_session_settle(rt, disk->paths[i].session, disk->options.lun);
        }
    }
    paths_changed(rt, disk);
}

/* ---- what a status means ------------------------------------------------------------------------------------------------------------------------- */

uint16_t path_sense(const struct iscsi_command *command, uint8_t *key)
{
    const uint8_t *sense = command->sense;
    bool has_descriptors = (sense[0] & 0x7f) >= 0x72; /* SPC-4, 4.5 */
    bool is_there = command->sense_length >= (has_descriptors ? 4 : 14);
    if (key != NULL) {
        *key = !is_there ? SCSI_NO_SENSE : (has_descriptors ? sense[1] : sense[2]) & 0x0f;
    }
    return !is_there ? 0 : get_be16(sense + (has_descriptors ? 2 : 12));
}

enum verdict {
    SETTLED,   /* the error says how */
    AGAIN,     /* it was not carried out, for a reason that is gone now */
    LATER,     /* ... for one that may go */
    ELSEWHERE, /* not on this path */
    LOOK       /* what is behind the path is another */
};

static enum verdict judge_check_condition(const struct iscsi_disk *disk,
                                          const struct iscsi_command *command, enum rt_error *err)
{
    uint8_t key;
    uint16_t code = path_sense(command, &key);
    *err = RT_MEDIUM;
    switch (key) {
    case SCSI_UNIT_ATTENTION:
        return code == SCSI_ASC_ASYMMETRIC_ACCESS_STATE_CHANGED ||
                       code == SCSI_ASC_CAPACITY_DATA_HAS_CHANGED
                   ? LOOK
                   : AGAIN;
    case SCSI_ABORTED_COMMAND:
        return AGAIN;
    case SCSI_NOT_READY:
        return code == SCSI_ASC_NOT_READY_TARGET_PORT_IN_STANDBY ||
                       code == SCSI_ASC_NOT_READY_TARGET_PORT_UNAVAILABLE
                   ? ELSEWHERE
               : code == SCSI_ASC_NOT_READY_BECOMING_READY ? LATER
                                                           : SETTLED;
    case SCSI_DATA_PROTECT:
        *err = code == SCSI_ASC_SPACE_ALLOCATION_FAILED_WRITE_PROTECT ? RT_NO_SPACE : RT_DENIED;
        return SETTLED;
    case SCSI_MISCOMPARE:
        *err = RT_MISCOMPARE;
        return SETTLED;
    case SCSI_ILLEGAL_REQUEST:
        /* A controller that hands over its units has none for a moment. */
        *err = RT_INVALID;
        return disk->known && code == SCSI_ASC_LOGICAL_UNIT_NOT_SUPPORTED ? ELSEWHERE : SETTLED;
    case SCSI_NO_SENSE:
    case SCSI_RECOVERED_ERROR:
        *err = RT_OK;
        return SETTLED;
    default:
        return SETTLED;
    }
}

static enum verdict judge(const struct iscsi_disk *disk, const struct iscsi_command *command,
                          enum rt_error *err)
{
    *err = RT_OK;
    switch (command->status) {
    case SCSI_GOOD:
    case SCSI_CONDITION_MET:
        return SETTLED;
    case SCSI_CHECK_CONDITION:
        return judge_check_condition(disk, command, err);
    case SCSI_RESERVATION_CONFLICT:
        *err = RT_DENIED;
        return SETTLED;
    case SCSI_TASK_ABORTED:
        return AGAIN;
    default: /* BUSY, TASK SET FULL, ACA ACTIVE */
        return LATER;
    }
}

/* ---- a command until it has a status that settles it --------------------------------------------------------------------------------------------- */

/* What is behind the path is to be had through others only. */
static void note_standby(struct rt *rt, struct path *path, const struct iscsi_command *command)
{
    path_set_access(rt, path,
                    path_sense(command, NULL) == SCSI_ASC_NOT_READY_TARGET_PORT_IN_STANDBY
                        ? SCSI_STANDBY
                        : SCSI_UNAVAILABLE);
}

/* Others ended commands of the unit. Where that was done without a word, whoever waits for one waits in vain: they are told. */
RT_BLOCKS static void look_for_lost(struct rt *rt, struct path *path,
                                    const struct iscsi_command *command)
{
    enum scsi_management_answer answer;
    uint8_t key;
    uint16_t code = path_sense(command, &key);
    if (command->status == SCSI_CHECK_CONDITION && key == SCSI_UNIT_ATTENTION &&
        (code == SCSI_ASC_COMMANDS_CLEARED_BY_ANOTHER_INITIATOR ||
         code == SCSI_ASC_BUS_DEVICE_RESET_FUNCTION || code == SCSI_ASC_POWER_ON_OR_RESET) &&
        path->depth > 0 && !path->disk->closing &&
        iscsi_manage(rt, path->session, SCSI_ABORT_TASK_SET, path->disk->options.lun, &answer,
                     rt_now(rt) + path->disk->options.session.command_timeout_ns) != RT_OK) {
        RT_REACHED("another initiator has ended commands of the LUN");
        path_suspect(rt, path);
    }
}

enum rt_error path_run(struct rt *rt, struct path *path, struct iscsi_command *command,
                       rt_time deadline)
{
    enum rt_error err = RT_OK, meaning = RT_MEDIUM;
    for (uint32_t i = 0; i < ATTENTIONS_MAX; i++) {
        if (path->disk->closing) {
            return RT_CANCELLED;
        }
        const rt_time sent_at = rt_now(rt);
        command->lun = path->disk->options.lun;
        err = iscsi_run(rt, path->session, command, deadline);
        if (err != RT_OK) {
            return err;
        }
        path_note_answer(rt, path);
        path_note_round_trip(rt, path, command, sent_at);
        enum verdict verdict = judge(path->disk, command, &meaning);
        if (verdict == LATER) {
            err = rt_sleep_until(rt, rt_now(rt) + NAP_NS);
        }
        if (verdict == ELSEWHERE) {
            note_standby(rt, path, command);
            return RT_RESET;
        }
        if (verdict == SETTLED || err != RT_OK) {
            return err != RT_OK ? err : meaning;
        }
        rt_release(rt, &command->in);
        look_for_lost(rt, path, command);
    }
    return meaning == RT_OK ? RT_MEDIUM : meaning;
}

enum rt_error path_ask(struct rt *rt, struct path *path, const uint8_t *cdb, uint32_t cdb_length,
                       uint8_t *out, uint32_t capacity, uint32_t *length, rt_time deadline)
{
    struct iscsi_command command = {.cdb_length = cdb_length, .in_length = capacity};
    memcpy(command.cdb, cdb, cdb_length);
    enum rt_error err = path_run(rt, path, &command, deadline);
    *length = err == RT_OK ? iscsi_slices_copy(rt, &command.in, out, capacity) : 0;
    rt_release_all(rt, &command.in);
    return err;
}

/* Does what the verdict asks for before the command is sent again. */
RT_BLOCKS static enum rt_error prepare_again(struct rt *rt, struct path *path,
                                             const struct iscsi_command *command,
                                             enum verdict verdict, rt_time deadline)
{
    switch (verdict) {
    case AGAIN:
        look_for_lost(rt, path, command);
        return RT_OK;
    case LATER:
        rt_awaits(rt, lun_of(path->disk));
        return rt_sleep_until(rt, rt_now(rt) + NAP_NS);
    case ELSEWHERE:
        note_standby(rt, path, command);
        return RT_OK;
    case LOOK:
        if (path_look(rt, path, deadline) != RT_OK) {
            path_suspect(rt, path);
        }
        paths_changed(rt, path->disk); /* the look may have made paths ready */
        return RT_OK;
    case SETTLED:
        break;
    }
    return RT_OK;
}

/* A path that works, with nothing loose anywhere. RESET: there was none for too long, or the command was abandoned. */
RT_BLOCKS static enum rt_error find_path(struct rt *rt, struct iscsi_disk *disk, uint32_t abandoned,
                                         rt_time deadline, struct path **out)
{
    rt_time patience = rt_now(rt) + disk->options.session.recovery_ns;
    rt_time until = patience < deadline ? patience : deadline;
    enum rt_error err = RT_OK;
    *out = NULL;
    while (err == RT_OK && *out == NULL) {
        if (disk->abandoned == abandoned) {
            err = disk->closing ? RT_CANCELLED : settle(rt, disk, until);
        }
        if (disk->abandoned != abandoned) {
            return RT_RESET;
        }
        *out = err == RT_OK ? choose(rt, disk) : NULL;
        if (err == RT_OK && *out == NULL) {
            miss_paths(rt, disk);
            err = rt_wait(rt, &disk->changed, until);
        }
    }
    return err == RT_TIMED_OUT && patience < deadline ? RT_RESET : err;
}

enum rt_error paths_run(struct rt *rt, struct iscsi_disk *disk, struct iscsi_command *command,
                        bool once, rt_time deadline)
{
    uint32_t attentions = 0, had = command->in.count, abandoned = disk->abandoned;
    command->lun = disk->options.lun;
    for (;;) {
        struct path *path = NULL;
        enum rt_error err = find_path(rt, disk, abandoned, deadline, &path), meaning = RT_OK;
        if (err != RT_OK) {
            return err;
        }
        if (disk->options.needs_key && command->out_count > 0 &&
            path->registration != PATH_REGISTERED) {
            return RT_DENIED;
        }
        RT_ASSERT(rt, !is_loose(disk)); /* M1 */
        const rt_time sent_at = rt_now(rt);
        path_note_command(rt, path);
        err = iscsi_run(rt, path->session, command, deadline);
        RT_ASSERT(rt, path->depth > 0);
        path->depth--;
        if (err == RT_OK) {
            path_note_answer(rt, path);
            path_note_round_trip(rt, path, command, sent_at);
            enum verdict verdict = judge(disk, command, &meaning);
            if (verdict == SETTLED || (verdict == AGAIN && attentions++ == ATTENTIONS_MAX)) {
                disk->served_at = rt_now(rt);
                return meaning;
            }
            while (command->in.count > had) {
                rt_page_unref(rt, command->in.items[--command->in.count].page);
            }
            err = prepare_again(rt, path, command, verdict, deadline);
            if (err != RT_OK) {
                return err;
            }
        } else if (err != RT_RESET && (err != RT_TIMED_OUT || rt_now(rt) >= deadline)) {
            return err;
        } else if (once && command->departed) {
            return RT_RESET;
        } else if (err == RT_TIMED_OUT) {
            RT_REACHED("a command times out on its path");
            path_suspect(rt, path); /* the session has ended it; a check decides */
        }
    }
}

/* ---- open and close ---------------------------------------------------------------------------------------------------------------------------- */

static void stop(struct rt *rt, struct iscsi_disk *disk, rt_time deadline)
{
    disk->closing = true;
    paths_changed(rt, disk);
    bool is_cancelled = false;
    for (uint32_t i = 0; i < disk->path_count; i++) {
        path_resign(rt, &disk->paths[i]);
        if (disk->paths[i].watcher != NULL) {
            rt_cancel(rt, disk->paths[i].watcher);
            is_cancelled |= rt_join(rt, disk->paths[i].watcher, RT_FOREVER) != RT_OK;
        }
    }
    for (uint32_t i = 0; i < disk->path_count && !is_cancelled; i++) {
        struct iscsi_pooled *pooled = disk->paths[i].pooled;
        disk->paths[i].pooled = NULL;
        disk->paths[i].session = NULL;
        if (pooled != NULL) { /* if that closes the session, iscsi_run returns CANCELLED */
            iscsi_pool_leave(rt, disk->options.pool, pooled, deadline);
        }
    }
    while (disk->users > 0 && !is_cancelled) {
        is_cancelled = rt_wait(rt, &disk->changed, RT_FOREVER) != RT_OK;
    }
    if (!is_cancelled) { /* else others still refer to it: it ends with the node */
        rt_free(rt, disk);
    }
}

static struct iscsi_disk *new_disk(struct rt *rt, const struct iscsi_disk_options *options)
{
    uint32_t count = options->session.portal_count;
    struct iscsi_disk *disk = rt_alloc(rt, sizeof *disk + count * sizeof disk->paths[0]);
    if (disk == NULL) {
        return NULL;
    }
    disk->options = *options;
    disk->path_count = count;
    if (disk->options.check_interval_ns == 0) {
        disk->options.check_interval_ns = INT64_C(5000000000);
    }
    if (disk->options.session.recovery_ns == 0) {
        disk->options.session.recovery_ns = ISCSI_RECOVERY_NS;
    }
    if (disk->options.session.command_timeout_ns == 0) {
        disk->options.session.command_timeout_ns = INT64_C(30000000000);
    }
    if (disk->options.pool == NULL) {
        disk->options.pool = &disk->own_pool;
    }
    return disk;
}

static enum rt_error start_path(struct rt *rt, struct iscsi_disk *disk, uint32_t index)
{
    struct path *path = &disk->paths[index];
    struct iscsi_session_options options = disk->options.session;
    options.portals += index;
    options.portal_count = 1;
    options.isid[5] = (uint8_t)(options.isid[5] + index);
    options.solicited_only = options.first_burst_bytes == 0; /* M1 */
    options.recovery_ns = -1;                                /* there are other paths */
    path->disk = disk;
    path->pooled = iscsi_pool_join(rt, disk->options.pool, &options);
    if (path->pooled == NULL) {
        return RT_NO_MEMORY;
    }
    return rt_spawn(rt, "iSCSI path", path_watch, path, &path->watcher);
}

enum rt_error iscsi_disk_open(struct rt *rt, const struct iscsi_disk_options *options,
                              struct iscsi_disk **out, const char **why)
{
    uint32_t count = options->session.portal_count;
    *why = "the options of the disk are not valid";
    if (count == 0 || count > 64 || options->session.target_name == NULL) {
        return RT_INVALID;
    }
    *why = "there is no memory for a disk";
    struct iscsi_disk *disk = new_disk(rt, options);
    enum rt_error err = disk != NULL ? RT_OK : RT_NO_MEMORY;
    for (uint32_t i = 0; i < count && err == RT_OK; i++) {
        err = start_path(rt, disk, i);
    }
    while (err == RT_OK && !disk->known) {
        uint32_t tried = 0;
        for (uint32_t i = 0; i < count; i++) {
            tried += disk->paths[i].tried;
        }
        /* The first path has no error if it is trying again, and has logged in this time. */
        const bool has_failed = tried == count && disk->paths[0].err != RT_OK;
        err = has_failed ? disk->paths[0].err : rt_wait(rt, &disk->changed, RT_FOREVER);
        *why = has_failed ? disk->paths[0].why : "nobody waits for the disk any more";
    }
    if (err == RT_OK) {
        *out = disk;
        *why = "";
    } else if (disk != NULL) {
        stop(rt, disk, rt_now(rt));
    }
    return err;
}

void iscsi_disk_close(struct rt *rt, struct iscsi_disk *disk, rt_time deadline)
{
    stop(rt, disk, deadline);
}

uint32_t iscsi_disk_logins(const struct iscsi_disk *disk)
{
    uint32_t logins = 0;
    for (const struct path *path = disk->paths; path < disk->paths + disk->path_count; path++) {
        logins += path->session != NULL ? iscsi_session_logins(path->session) : 0;
    }
    return logins;
}

void iscsi_disk_info(struct rt *rt, const struct iscsi_disk *disk, struct rt_disk_info *out)
{
    (void)rt;
    *out = disk->info;
}

static bool is_reachable(struct rt *rt, const struct iscsi_disk *disk)
{
    for (uint32_t i = 0; i < disk->path_count; i++) {
        if (path_is_ready(rt, &disk->paths[i])) {
            return true;
        }
    }
    return false;
}

void paths_changed(struct rt *rt, struct iscsi_disk *disk)
{
    rt_signal_all(rt, &disk->changed);
    bool reachable = is_reachable(rt, disk);
    if (reachable || disk->closing) {
        rt_signal_all(rt, &disk->found);
    }
    if (!reachable || disk->closing) {
        rt_signal_all(rt, &disk->lost);
    }
}

enum rt_error iscsi_disk_await_reachable(struct rt *rt, struct iscsi_disk *disk, bool reachable,
                                         rt_time deadline)
{
    enum rt_error err = RT_OK;
    disk->users++;
    while (err == RT_OK && is_reachable(rt, disk) != reachable) {
        if (reachable) {
            miss_paths(rt, disk);
        }
        err = disk->closing ? RT_CANCELLED
                            : rt_wait(rt, reachable ? &disk->found : &disk->lost, deadline);
    }
    if (err == RT_TIMED_OUT) {
        miss_paths(rt, disk);
    }
    disk->users--;
    paths_changed(rt, disk);
    return err;
}

void iscsi_disk_path(struct rt *rt, const struct iscsi_disk *disk, uint32_t index,
                     struct iscsi_path_info *out)
{
    const struct path *path = &disk->paths[index];
    *out = (struct iscsi_path_info){
        .works = path_is_ready(rt, path), .access = path->access, .depth = path->depth};
}

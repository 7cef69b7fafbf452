#include "servers/linux/guest_files.h"

#include "servers/agents/agents_private.h"
#include "servers/linux/linux_change.h"
#include "servers/linux/unsynced_files.h"
#include "sim/basics.h"
#include "vm/pc/board_front.h"

#include <string.h>

#define CALLS_MAX     128U /* The most calls that are followed at once. */
#define LOSSES_MAX    512U /* The most changes that are recorded of one power cut. */
#define SYSCALL_BYTES 2U
/* What lies below this folder belongs to the agent. */
#define AGENT_FOLDER "/.orrery"

/* Constants of Linux on x86-64. */
#define LINUX_ENOENT    2
#define LINUX_ACCESS    03U
#define LINUX_O_WRONLY  01U
#define LINUX_O_CREAT   0100U
#define LINUX_O_TRUNC   01000U
#define LINUX_RWF_SYNCS 6U /* RWF_DSYNC and RWF_SYNC */
#define LINUX_WRITE     1
#define LINUX_PWRITE64  18
#define LINUX_PWRITEV2  328

enum role {
    IGNORED,
    WRITES,
    RESIZES,
    SYNCS,
    SYNCS_VOLUME,
    SYNCS_ALL,
    MAY_SYNC, /* The call can sync a file that its arguments do not show. */
    OPENS,
    ASKS,
    TRUNCATES,
    CREATES,
    REMOVES,
    RENAMES
};

/* Returns whether a call adds a name to a folder, or removes one. */
static bool changes_names(enum role role)
{
    return role == CREATES || role == REMOVES || role == RENAMES;
}

static bool takes_path(enum role role)
{
    return role == OPENS || role == ASKS || role == TRUNCATES || changes_names(role);
}

static bool is_sync(enum role role)
{
    return role == SYNCS || role == SYNCS_VOLUME || role == SYNCS_ALL;
}

/* The positions of a call's arguments count from 1, and 0 means that it has no such argument. A
 * path is relative to the descriptor. Spec: <asm/unistd_64.h> for the numbers. */
static const struct followed_call {
    uint8_t role, descriptor, path, flags, new_descriptor, new_path;
} rows[] = {
    [LINUX_WRITE] = {WRITES, .descriptor = 1},                /* write */
    [LINUX_PWRITE64] = {WRITES, .descriptor = 1},             /* pwrite64 */
    [20] = {WRITES, .descriptor = 1},                         /* writev */
    [296] = {WRITES, .descriptor = 1},                        /* pwritev */
    [LINUX_PWRITEV2] = {WRITES, .descriptor = 1, .flags = 6}, /* pwritev2 */
    [40] = {WRITES, .descriptor = 1},                         /* sendfile */
    [326] = {WRITES, .descriptor = 3},                        /* copy_file_range */
    [77] = {RESIZES, .descriptor = 1},                        /* ftruncate */
    [285] = {RESIZES, .descriptor = 1},                       /* fallocate */
    [74] = {SYNCS, .descriptor = 1},                          /* fsync */
    [75] = {SYNCS, .descriptor = 1},                          /* fdatasync */
    [306] = {SYNCS_VOLUME, .descriptor = 1},                  /* syncfs */
    [162] = {.role = SYNCS_ALL},                              /* sync */
    [26] = {.role = MAY_SYNC},                                /* msync */
    [209] = {.role = MAY_SYNC},                               /* io_submit */
    [426] = {.role = MAY_SYNC},                               /* io_uring_enter */
    [2] = {OPENS, .path = 1, .flags = 2},                     /* open */
    [257] = {OPENS, .descriptor = 1, .path = 2, .flags = 3},  /* openat */
    [85] = {OPENS, .path = 1},                                /* creat */
    [4] = {ASKS, .path = 1},                                  /* stat */
    [6] = {ASKS, .path = 1},                                  /* lstat */
    [21] = {ASKS, .path = 1},                                 /* access */
    [262] = {ASKS, .descriptor = 1, .path = 2},               /* newfstatat */
    [269] = {ASKS, .descriptor = 1, .path = 2},               /* faccessat */
    [332] = {ASKS, .descriptor = 1, .path = 2},               /* statx */
    [439] = {ASKS, .descriptor = 1, .path = 2},               /* faccessat2 */
    [76] = {TRUNCATES, .path = 1},                            /* truncate */
    [83] = {CREATES, .path = 1},                              /* mkdir */
    [258] = {CREATES, .descriptor = 1, .path = 2},            /* mkdirat */
    [86] = {CREATES, .path = 2},                              /* link */
    [265] = {CREATES, .descriptor = 3, .path = 4},            /* linkat */
    [88] = {CREATES, .path = 2},                              /* symlink */
    [266] = {CREATES, .descriptor = 2, .path = 3},            /* symlinkat */
    [87] = {REMOVES, .path = 1},                              /* unlink */
    [84] = {REMOVES, .path = 1},                              /* rmdir */
    [263] = {REMOVES, .descriptor = 1, .path = 2},            /* unlinkat */
    [82] = {RENAMES, .path = 1, .new_path = 2},               /* rename */
    [264] = {RENAMES, 1, 2, 0, 3, 4},                         /* renameat */
    [316] = {RENAMES, 1, 2, 0, 3, 4},                         /* renameat2 */
};

/* A call that has not returned. */
struct open_call {
    uint64_t task, return_address;
    enum role role;
    struct file_call is;
    struct linux_file file;
    uint64_t flags;
    bool lacks_path; /* A path was empty or cut, so it seems to name another file or a folder. */
    char path[GUEST_OBJECT_BYTES], new_path[GUEST_OBJECT_BYTES];
};

/* A file that a power cut put at risk, and that no program has read since. */
struct watched_file {
    char path[GUEST_OBJECT_BYTES];
    enum guest_look look; /* The closest look that has been recorded. */
    bool is_changed;      /* A program may have changed it since the boot (F3). */
};

struct guest_files {
    struct agent *agent;
    uint64_t events;
    uint32_t call_count, loss_count, watched_count;
    struct guest_cut_fields cut;
    const char *looker; /* The program whose call is ending. */
    struct open_call calls[CALLS_MAX];
    struct unsynced_change losses[LOSSES_MAX]; /* What the next boot records. */
    struct watched_file watched[LOSSES_MAX];
    struct unsynced_files unsynced;
};

static sim_time now_of(const struct guest_files *files)
{
    return sim_now(recorder_sim(files->agent->all->recorder));
}

static void say_program(const struct guest_files *files, const char *program)
{
    char name[RECORD_TEXT_MAX + 1];
    agents_say(files->agent->all, GUEST_PROGRAM, files->agent->origin, NULL,
               agent_clean(program, strlen(program), name));
}

/* ---- looks after a power cut ---- */

/* Records a look, unless it tells nothing new. */
static void say_look(struct guest_files *files, struct watched_file *file,
                     struct guest_looks_fields seen)
{
    char path[RECORD_TEXT_MAX + 1];
    if (file->is_changed) {
        seen.found = GUEST_FOUND_UNKNOWN;
    }
    if (seen.look > file->look || (seen.found == GUEST_FOUND_PRESENT && seen.size >= 0)) {
        say_program(files, files->looker);
        agents_say(files->agent->all, GUEST_LOOKS, files->agent->origin,
                   RECORD_VALUES(guest_looks, .look = seen.look, .found = seen.found,
                                 .size = seen.size, .service = seen.service),
                   agent_clean(file->path, strlen(file->path), path));
    }
    if (seen.look > file->look) {
        file->look = (enum guest_look)seen.look;
    }
}

/* Tells the watched files about a look at `path`, which may be one of them or their folder. */
static void look_at(struct guest_files *files, const char *path, struct guest_looks_fields seen)
{
    for (uint32_t i = files->watched_count; i-- > 0;) {
        struct watched_file *each = &files->watched[i];
        struct guest_looks_fields indirect = {.size = -1, .service = seen.service};
        if (strcmp(each->path, path) == 0) {
            say_look(files, each, seen);
        } else if (seen.found == GUEST_FOUND_MISSING && path_below(each->path, path) != NULL) {
            indirect.look = GUEST_OPENS_ITS_FOLDER;
            indirect.found = GUEST_FOUND_MISSING;
            say_look(files, each, indirect);
        } else if (seen.look == GUEST_OPENS_TO_READ && path_is_entry_of(each->path, path)) {
            indirect.look = GUEST_OPENS_ITS_FOLDER;
            say_look(files, each, indirect);
        }
        if (each->look == GUEST_OPENS_TO_READ) {
            *each = files->watched[--files->watched_count];
        }
    }
}

/* Notes that the file at `path`, or the files below it, may no longer be as the boot found them. */
static void note_change(struct guest_files *files, const char *path)
{
    for (uint32_t i = 0; i < files->watched_count; i++) {
        files->watched[i].is_changed |= path_below(files->watched[i].path, path) != NULL;
    }
}

static void watch(struct guest_files *files, const char *path)
{
    uint32_t i = 0;
    while (i < files->watched_count && strcmp(files->watched[i].path, path) != 0) {
        i++;
    }
    if (i < LOSSES_MAX) {
        files->watched[i] = (struct watched_file){0};
        memcpy(files->watched[i].path, path, strlen(path) + 1);
        files->watched_count += i == files->watched_count;
    }
}

/* ---- the end of a call ---- */

static enum guest_look look_of(const struct open_call *call)
{
    if (call->role == ASKS) {
        return GUEST_ASKS_FOR_IT;
    }
    return (call->flags & LINUX_ACCESS) == LINUX_O_WRONLY || (call->flags & LINUX_O_TRUNC) != 0
               ? GUEST_OPENS_TO_WRITE
               : GUEST_OPENS_TO_READ;
}

static bool opens_to_change(uint64_t flags)
{
    return (flags & (LINUX_ACCESS | LINUX_O_CREAT | LINUX_O_TRUNC)) != 0;
}

/* Handles an `open` that has returned this descriptor. */
static void end_open(struct guest_files *files, struct open_call *call,
                     const struct running_thread *thread, uint32_t descriptor)
{
    struct unsynced_files *unsynced = &files->unsynced;
    struct linux_file file;
    if (!linux_thread_file(thread, descriptor, &file)) {
        return;
    }

    linux_thread_path_of(thread, descriptor, call->path);
    const bool truncates = (call->flags & LINUX_O_TRUNC) != 0;
    const struct linux_inode_state state =
        linux_volume_inode(unsynced->kernel, unsynced->memory, file.inode);
    look_at(files, call->path,
            (struct guest_looks_fields){.look = look_of(call),
                                        .found = file.is_created ? GUEST_FOUND_MISSING
                                                                 : GUEST_FOUND_PRESENT,
                                        .size = truncates ? -1 : state.size,
                                        .service = (int32_t)call->is.service});

    if (file.is_folder || state.is_unlinked || !opens_to_change(call->flags)) {
        return;
    }
    note_change(files, call->path);
    if (call->is.volume != file.inode.volume) { /* A link has led to another volume. */
        call->is.volume = file.inode.volume;
        call->is.open_transaction = 0;
    }

    if (file.is_created) {
        unsynced_files_create(unsynced, call->path, &call->is);
    }
    struct unsynced_file *opened =
        unsynced_files_add(unsynced, call->path, file.inode, call->is.at);
    if (truncates && !file.is_created) {
        unsynced_files_write(opened, &call->is);
    }
}

/* Applies a call that has succeeded, other than an `open`. */
static void apply(struct guest_files *files, const struct open_call *call)
{
    struct unsynced_files *unsynced = &files->unsynced;
    struct unsynced_file *file =
        call->file.inode.address != 0 ? unsynced_files_find(unsynced, call->file.inode) : NULL;
    if ((call->role == WRITES || call->role == RESIZES) && file != NULL) {
        unsynced_files_write(file, &call->is);
    } else if (call->role == SYNCS && file != NULL) {
        unsynced_files_sync(file, &call->is);
    } else if (call->role == SYNCS && call->file.is_folder) {
        unsynced_files_sync_folder(unsynced, call->path, &call->is);
    } else if (call->role == SYNCS_VOLUME || call->role == SYNCS_ALL) {
        unsynced_files_sync_volume(unsynced, &call->is);
    } else if (call->role == CREATES) {
        unsynced_files_create(unsynced, call->path, &call->is);
    } else if (call->role == REMOVES) {
        unsynced_files_remove(unsynced, call->path, &call->is);
    } else if (call->role == RENAMES) {
        unsynced_files_rename(unsynced, call->path, call->new_path, &call->is);
    }
}

/* Notes the paths that a call has changed, or may have. */
static void note_changes(struct guest_files *files, const struct open_call *call)
{
    if (call->role == TRUNCATES || changes_names(call->role) ||
        (call->role == OPENS && opens_to_change(call->flags))) {
        note_change(files, call->path);
    }
    if (call->role == RENAMES) {
        note_change(files, call->new_path);
    }
}

static void note_failed_sync(struct guest_files *files, const struct open_call *call)
{
    struct unsynced_file *file = call->file.inode.address != 0
                                     ? unsynced_files_find(&files->unsynced, call->file.inode)
                                     : NULL;
    if (file != NULL) {
        file->sync_failed_at = call->is.at;
    }
}

/* Returns whether a call has ended with ENOSPC, or is a `write` or `pwrite64` that was short. */
static bool has_found_no_room(const struct open_call *call, const uint64_t *general)
{
    if (call->is.service == SIM_NONE && strcmp(call->is.program, "agent") == 0) {
        return false; /* It fills an XFS until that fails. */
    }
    const bool has_length = call->is.number == LINUX_WRITE || call->is.number == LINUX_PWRITE64;
    return (int64_t)general[X86_EAX] == -LINUX_ENOSPC ||
           (has_length && general[X86_EAX] < general[X86_EDX]);
}

static void end_call(struct guest_files *files, struct open_call *call,
                     const struct running_thread *thread)
{
    const int64_t result = (int64_t)thread->on->general[X86_EAX];
    call->is.ended = ++files->events;
    files->looker = call->is.program;
    files->agent->calls_without_room +=
        files->agent->faults.is_full && has_found_no_room(call, thread->on->general);

    if (call->role == OPENS && result >= 0) {
        end_open(files, call, thread, (uint32_t)result);
    } else if ((call->role == OPENS || call->role == ASKS) && !call->lacks_path &&
               (result >= 0 || result == -LINUX_ENOENT)) {
        look_at(files, call->path,
                (struct guest_looks_fields){.look = look_of(call),
                                            .found = result >= 0 ? GUEST_FOUND_PRESENT
                                                                 : GUEST_FOUND_MISSING,
                                            .size = -1,
                                            .service = (int32_t)call->is.service});
    } else if (result >= 0) {
        apply(files, call);
        note_changes(files, call);
    } else if (call->role == SYNCS) {
        note_failed_sync(files, call);
    }
}

/* ---- the start of a call ---- */

/* Removes empty components, `.` and `..` from an absolute path. */
static void simplify(char *path)
{
    char *end = path;
    for (const char *next = path; *next != '\0';) {
        const size_t length = 1 + strcspn(next + 1, "/");
        if (length == 3 && strncmp(next, "/..", length) == 0) {
            char *parent = memrchr(path, '/', (size_t)(end - path));
            end = parent != NULL ? parent : path;
        } else if (length > 2 || (length == 2 && next[1] != '.')) {
            end = (char *)memmove(end, next, length) + length;
        }
        next += length;
    }
    end += end == path; /* The root keeps its slash. */
    *end = '\0';
}

/* Replaces the two links by which distributions lead from the disk into /run, which is in memory.
 * No other link in a path is followed. */
static void follow_usual_links(char *path)
{
    static const struct {
        const char *link, *target;
    } links[] = {{"/var/run", "/run"}, {"/var/lock", "/run/lock"}};
    for (size_t i = 0; i < ARRAY_LENGTH(links); i++) {
        const char *rest = path_below(path, links[i].link);
        if (rest != NULL) { /* No target is longer than its link. */
            memmove(mempcpy(path, links[i].target, strlen(links[i].target)), rest,
                    strlen(rest) + 1);
        }
    }
}

static uint64_t argument(const struct x86_thread *on, uint8_t position)
{
    static const uint8_t registers[] = {X86_EDI, X86_ESI, X86_EDX, X86_R8 + 2, X86_R8, X86_R8 + 1};
    return on->general[registers[position - 1]];
}

/* Reads a path. Returns false if it is empty or cut. */
static bool read_path(const struct running_thread *thread, uint8_t descriptor, uint8_t path,
                      char out[GUEST_OBJECT_BYTES])
{
    const bool is_whole = linux_thread_path_at(
        thread, descriptor > 0 ? (int32_t)argument(thread->on, descriptor) : LINUX_AT_FDCWD,
        argument(thread->on, path), out);
    simplify(out);
    follow_usual_links(out);
    return is_whole;
}

/* Reads the arguments of a call on a descriptor. Returns whether the call is to be followed. */
static bool begin_on_descriptor(struct guest_files *files, const struct running_thread *thread,
                                uint32_t descriptor, struct open_call *call)
{
    struct unsynced_files *unsynced = &files->unsynced;
    if (!linux_thread_file(thread, descriptor, &call->file)) {
        return false;
    }
    call->is.volume = call->file.inode.volume;
    if (call->file.is_folder) {
        linux_thread_path_of(thread, descriptor, call->path);
        call->is.volume = linux_thread_volume(thread, call->path);
        return call->is.volume != 0;
    }
    if (call->role == WRITES &&
        (call->file.is_synchronous || (call->flags & LINUX_RWF_SYNCS) != 0)) {
        call->role = IGNORED; /* It leaves nothing unsynced, but may find no room. */
        return files->agent->faults.is_full;
    }
    if (!is_sync(call->role) && unsynced_files_find(unsynced, call->file.inode) == NULL &&
        !linux_volume_inode(unsynced->kernel, unsynced->memory, call->file.inode).is_unlinked) {
        linux_thread_path_of(thread, descriptor, call->path);
        (void)unsynced_files_add(unsynced, call->path, call->file.inode, call->is.at);
    }
    return true;
}

/* Reads the arguments of a call on paths. Returns whether the call is to be followed. */
static bool begin_on_path(const struct guest_files *files, const struct running_thread *thread,
                          const struct followed_call *row, struct open_call *call)
{
    if (call->role == OPENS && row->flags == 0) {
        call->flags = LINUX_O_WRONLY | LINUX_O_CREAT | LINUX_O_TRUNC;
    }
    if (call->role == OPENS && !opens_to_change(call->flags) && files->watched_count == 0) {
        return false;
    }
    call->lacks_path = !read_path(thread, row->descriptor, row->path, call->path);
    if (call->role == RENAMES) {
        call->lacks_path |= !read_path(thread, row->new_descriptor, row->new_path, call->new_path);
    }
    if (changes_names(call->role) || (call->role == OPENS && (call->flags & LINUX_O_CREAT) != 0)) {
        call->is.volume = linux_thread_volume(thread, call->path);
        call->is.open_transaction =
            linux_volume_journal(thread->kernel, thread->on->memory, call->is.volume).open;
    }
    return !changes_names(call->role) || call->is.volume != 0 || call->lacks_path;
}

/* Reads a call's paths again if they were cut, since the kernel has now brought their pages into
 * memory. A call keeps the registers of its arguments. Returns whether the call is to be ended. */
static bool complete_paths(const struct guest_files *files, const struct running_thread *thread,
                           struct open_call *call)
{
    if (!call->lacks_path) {
        return true;
    }
    return begin_on_path(files, thread, &rows[call->is.number], call) &&
           (!changes_names(call->role) || call->is.volume != 0);
}

static const struct followed_call *row_of(const struct guest_files *files,
                                          const struct x86_thread *on)
{
    const uint64_t number = on->general[X86_EAX];
    const bool is_followed = number < ARRAY_LENGTH(rows) && rows[number].role != IGNORED &&
                             (rows[number].role != ASKS || files->watched_count > 0);
    return is_followed ? &rows[number] : NULL;
}

static void remove_call(struct guest_files *files, struct open_call *call)
{
    const struct open_call *end = files->calls + files->call_count--;
    memmove(call, call + 1, (size_t)(end - call - 1) * sizeof *call);
}

/* Stops following a call, which may still succeed. */
static void give_up_oldest_call(struct guest_files *files)
{
    const struct open_call *call = files->calls;
    if (is_sync(call->role) && call->is.began > files->unsynced.hidden_sync) {
        files->unsynced.hidden_sync = call->is.began;
    }
    note_changes(files, call);
    remove_call(files, files->calls);
}

static void begin_call(struct guest_files *files, const struct running_thread *thread,
                       const struct followed_call *row)
{
    struct open_call call = {.task = thread->task,
                             .return_address = thread->on->eip + SYSCALL_BYTES,
                             .role = row->role,
                             .is = {.number = (int32_t)thread->on->general[X86_EAX],
                                    .at = now_of(files),
                                    .began = ++files->events},
                             .flags = row->flags > 0 ? argument(thread->on, row->flags) : 0};

    if (call.role == MAY_SYNC) {
        files->unsynced.hidden_sync = call.is.began;
        return;
    }
    bool is_followed = true;
    if (takes_path(call.role)) {
        is_followed = begin_on_path(files, thread, row, &call);
    } else if (call.role != SYNCS_ALL) {
        const uint32_t descriptor = (uint32_t)argument(thread->on, row->descriptor);
        is_followed = begin_on_descriptor(files, thread, descriptor, &call);
    }
    if (!is_followed) {
        return;
    }

    (void)linux_thread_program(thread, call.is.program);
    call.is.service = linux_thread_service(thread);
    if (call.is.service >= files->agent->vm->guest.program_count) {
        call.is.service = SIM_NONE;
    }

    if (files->call_count == CALLS_MAX) {
        give_up_oldest_call(files);
    }
    files->calls[files->call_count++] = call;
}

/* ---- the tap ---- */

/* A call that is not followed matters if it will return to the same address as an open one: its
 * result must not be taken for that one's. */
bool guest_files_want(const struct guest_files *files, enum x86_tap_event event,
                      const struct x86_thread *on)
{
    const uint64_t address = on->eip + (event == X86_TAP_SYSCALL ? SYSCALL_BYTES : 0);
    bool wants = event == X86_TAP_SYSCALL && row_of(files, on) != NULL;
    for (uint32_t i = 0; i < files->call_count && !wants; i++) {
        wants = files->calls[i].return_address == address;
    }
    return wants && event != X86_TAP_COUNTED;
}

void guest_files_see(struct guest_files *files, enum x86_tap_event event,
                     const struct running_thread *thread)
{
    struct open_call *call = files->calls;
    files->unsynced.kernel = thread->kernel;
    files->unsynced.memory = thread->on->memory;
    while (call < files->calls + files->call_count && call->task != thread->task) {
        call++;
    }
    const bool is_open = call < files->calls + files->call_count;
    if (event == X86_TAP_RETURN) {
        if (is_open && call->return_address == thread->on->eip) {
            if (complete_paths(files, thread, call)) {
                end_call(files, call, thread);
            }
            remove_call(files, call);
        }
        return;
    }
    if (is_open) { /* The thread was held or interrupted before it, and begins anew (F2). */
        remove_call(files, call);
    }
    const struct followed_call *row = row_of(files, thread->on);
    if (row != NULL) {
        begin_call(files, thread, row);
    }
}

void guest_files_end_slice(struct guest_files *files, const struct board_front *front)
{
    if (files != NULL) {
        files->unsynced.memory = front_memory(front);
        files->loss_count = 0;
    }
}

/* ---- power cuts ---- */

const struct unsynced_files *guest_files_unsynced(const struct guest_files *files)
{
    return files != NULL && files->unsynced.memory != NULL ? &files->unsynced : NULL;
}

/* Notes the changes of a file. A write that is under way has changed it only if it is dirty. */
static void note_losses(struct guest_files *files, const struct unsynced_file *tracked)
{
    struct unsynced_file file = *tracked;
    struct unsynced_change changes[2];
    const struct unsynced_files *unsynced = &files->unsynced;
    for (const struct open_call *call = files->calls; call < files->calls + files->call_count;
         call++) {
        if ((call->role == WRITES || call->role == RESIZES) &&
            call->file.inode.address == file.inode.address && file.data.ended == 0 &&
            linux_volume_inode(unsynced->kernel, unsynced->memory, file.inode).is_dirty) {
            unsynced_files_write(&file, &call->is);
        }
    }
    const uint32_t count = unsynced_files_at_risk(unsynced, &file, files->cut.at, changes);
    if (files->loss_count + count > LOSSES_MAX) {
        files->cut.omitted += count > 0;
        return;
    }
    memcpy(files->losses + files->loss_count, changes, count * sizeof *changes);
    files->loss_count += count;
}

void guest_files_lose_memory(struct guest_files *files, const struct guest_mmu *memory,
                             bool has_stopped)
{
    if (files == NULL || memory != files->unsynced.memory) {
        return;
    }
    files->cut = (struct guest_cut_fields){
        .at = now_of(files), .by_itself = has_stopped, .omitted = files->unsynced.forgotten};
    for (uint32_t i = files->unsynced.count; i-- > 0;) {
        if (strstr(files->unsynced.files[i].path, AGENT_FOLDER) == NULL) {
            note_losses(files, &files->unsynced.files[i]);
        }
    }
    files->unsynced.memory = NULL;
}

static void say_losses(struct guest_files *files)
{
    struct agent *agent = files->agent;
    char path[RECORD_TEXT_MAX + 1];
    for (uint32_t kind = GUEST_CUT; kind <= GUEST_PROGRAM; kind++) {
        recorder_want(agent->all->recorder, agent->all->record_base + kind);
    }
    agents_say(agent->all, GUEST_CUT, agent->origin,
               RECORD_VALUES(guest_cut, .at = files->cut.at, .by_itself = files->cut.by_itself,
                             .omitted = files->cut.omitted),
               "");
    for (uint32_t i = 0; i < files->loss_count; i++) {
        const struct unsynced_change *loss = &files->losses[i];
        const struct guest_unsynced_fields *is = &loss->is;
        say_program(files, loss->program);
        agents_say(agent->all, GUEST_UNSYNCED, agent->origin,
                   RECORD_VALUES(guest_unsynced, .change = is->change,
                                 .is_discarded = is->is_discarded, .call = is->call,
                                 .service = is->service, .first = is->first, .last = is->last,
                                 .size = is->size),
                   agent_clean(loss->path, strlen(loss->path), path));
        if (loss->sync_failed_at != 0) {
            recorder_want(agent->all->recorder, agent->all->record_base + GUEST_SYNC_FAILED);
            agents_say(agent->all, GUEST_SYNC_FAILED, agent->origin,
                       RECORD_VALUES(guest_sync_failed, .at = loss->sync_failed_at), "");
        }
        watch(files, loss->path);
    }
}

void guest_files_boot(struct agent *agent)
{
    if (agent->vm->disk_count == 0) {
        return;
    }
    if (agent->files == NULL) {
        agent->files = arena_alloc(&agent->all->arena, sizeof *agent->files);
        agent->files->agent = agent;
        agent_install_tap(agent);
    }
    struct guest_files *files = agent->files;
    if (files->loss_count > 0) {
        say_losses(files);
    }
    files->call_count = files->loss_count = 0;
    files->unsynced.count = files->unsynced.forgotten = 0;
}

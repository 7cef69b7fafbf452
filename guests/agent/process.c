#include "guests/agent/process.h"

#include "guests/agent/containers.h"
#include "guests/agent/elf.h"
#include "guests/agent/spares.h"

#define TEXTS_MAX  4096U
#define GROUPS_MAX 256U
#define FILE_BYTES (1U << 20)
#define PATH_BYTES 8448U
#define NOT_FOUND  127
#define WRAPPED    "ORRERY_VARIABLE_"
#define SETTINGS   "/.orrery/image/settings"
#define OWN_TOOLS  ":/.orrery/bin"
#define OWN_PYTHON "/.orrery/python"

enum { CLONE_NEWNS = 0x20000, CLONE_NEWPID = 0x20000000, ENOEXEC = 8, ENOTDIR = 20 };
enum { NAME, PASSWORD, UID, GID, COMMENT, HOME, FIELDS, GROUP_ID = 2, MEMBERS = 3 };

struct texts {
    uint32_t count;
    const char *items[TEXTS_MAX];
};

static char image[FILE_BYTES];
static char **inherited;
static struct texts variables, words;

static _Noreturn void give_up(int status, const char *why, const char *what)
{
    SYSTEM(SYS_WRITE, 2, why, text_length(why));
    SYSTEM(SYS_WRITE, 2, what, text_length(what));
    exit_with(status);
}

static void add(struct texts *texts, const char *text)
{
    if (texts->count + 2 >= TEXTS_MAX) {
        give_up(PROCESS_CANNOT_RUN, "too many arguments or variables at ", text);
    }
    texts->items[texts->count++] = text;
}

static char *join(char out[PATH_BYTES], const char *first, const char *second, const char *third)
{
    if (text_length(first) + text_length(second) + text_length(third) >= PATH_BYTES) {
        give_up(PROCESS_CANNOT_RUN, "too long: ", first);
    }
    text_copy(text_copy(text_copy(out, first), second), third);
    return out;
}

/* Reads a file into `out`, ends it with two zeros, and returns `out`. */
static char *read_file(const char *path, char out[FILE_BYTES])
{
    long fd = SYSTEM(SYS_OPEN, path, O_RDONLY);
    long length = SYSTEM(SYS_READ, fd, out, FILE_BYTES - 2);
    length = length > 0 ? length : 0;
    out[length] = out[length + 1] = '\0';
    SYSTEM(SYS_CLOSE, fd);
    return out;
}

/* ---- settings ---- */

void process_init(char **environment)
{
    inherited = environment;
    read_file(SETTINGS, image);
}

const char *setting_find(const char *settings, enum agent_setting kind)
{
    while (*settings != '\0' && *settings != (char)kind) {
        settings = text_behind(settings);
    }
    return *settings != '\0' ? settings + 1 : NULL;
}

bool process_may_have_check(const char *settings)
{
    return setting_find(settings, AGENT_ISOLATED) != NULL ||
           setting_find(image, AGENT_HEALTH_CHECK) != NULL;
}

static bool is_container(const struct process *process)
{
    return setting_find(process->settings, AGENT_IS_CONTAINER) != NULL;
}

/* Appends all settings of a kind to the argument list. Returns false if there are none. */
static bool add_words(const char *settings, enum agent_setting kind)
{
    uint32_t before = words.count;
    for (const char *at = settings; (at = setting_find(at, kind)) != NULL; at = text_behind(at)) {
        add(&words, at);
    }
    return words.count > before;
}

/* ---- the environment ---- */

/* Returns the environment's slot for the name in `variable`, or the empty slot at the end if
 * that name is not set. */
static const char **variable_like(const char *variable)
{
    const char **each = variables.items;
    for (; *each != NULL; each++) {
        for (size_t i = 0; (*each)[i] == variable[i] && variable[i] != '\0'; i++) {
            if (variable[i] == '=') {
                return each;
            }
        }
    }
    return each;
}

static void set_variable(const char *variable)
{
    const char **place = variable_like(variable);
    if (*place == NULL) {
        add(&variables, variable);
    }
    *place = variable;
}

static void set_variables(const char *settings)
{
    for (const char *at = settings; (at = setting_find(at, AGENT_VARIABLE)) != NULL;
         at = text_behind(at)) {
        set_variable(at);
    }
}

/* Also passes each variable with a name such as `node.role` as the value of a wrapper variable,
 * because dash and BusyBox drop such names. `entrypoint` unwraps them. Returns whether any
 * variable was wrapped. */
static bool wrap_odd_variables(void)
{
    static char room[FILE_BYTES + (2 * AGENT_ORDER_BYTES)];
    char *end = room;
    for (uint32_t i = 0, count = variables.count; i < count; i++) {
        const char *variable = variables.items[i], *at = variable;
        while (*at == '_' || ((*at | 0x20) >= 'a' && (*at | 0x20) <= 'z') ||
               (at > variable && *at >= '0' && *at <= '9')) {
            at++;
        }
        if (*at != '=') {
            add(&variables, end);
            end = text_copy(text_copy(text_number(text_copy(end, WRAPPED), i), "="), variable) + 1;
        }
    }
    return end > room;
}

static void inherit_variables(void)
{
    for (char **each = inherited; *each != NULL; each++) {
        set_variable(text_begins(*each, WRAPPED) ? text_cut(*each, '=') : *each);
    }
}

/* ---- the user ---- */

/* Parses a numeric user or group ID. Returns -1 if the text is not a valid number. */
static long number_of(const char *text)
{
    long number = *text != '\0' && text_length(text) <= 10 ? 0 : -1;
    for (; *text != '\0' && number >= 0; text++) {
        number = *text >= '0' && *text <= '9' ? (number * 10) + (*text - '0') : -1;
    }
    return number < UINT32_MAX ? number : -1;
}

/* Splits a line of /etc/passwd or /etc/group into fields, in place. Returns the next line. */
static char *split_line(char *line, char *fields[FIELDS])
{
    char *rest = text_cut(line, '\n');
    for (uint32_t i = 0; i < FIELDS; i++) {
        fields[i] = line;
        line = text_cut(line, ':');
    }
    return rest;
}

static bool is_among(const char *user, char *members)
{
    for (char *rest = NULL; *members != '\0'; members = rest) {
        rest = text_cut(members, ',');
        if (text_is(members, user)) {
            return true;
        }
    }
    return false;
}

/* Sets the primary group and the user's supplementary groups. If `given` names a group, the
 * process joins only that group. */
static void join_groups(const char *user, long gid, const char *given)
{
    static char file[FILE_BYTES];
    uint32_t groups[GROUPS_MAX], count = 1;
    gid = *given != '\0' ? number_of(given) : gid;
    for (char *line = read_file("/etc/group", file), *fields[FIELDS]; *line != '\0';) {
        line = split_line(line, fields);
        long id = number_of(fields[GROUP_ID]);
        if (*given != '\0') {
            gid = gid < 0 && text_is(fields[NAME], given) ? id : gid;
        } else if (id >= 0 && id != gid && count < GROUPS_MAX && is_among(user, fields[MEMBERS])) {
            groups[count++] = (uint32_t)id;
        }
    }
    groups[0] = (uint32_t)gid;
    if (gid < 0 || SYSTEM(SYS_SETGROUPS, count, groups) != 0 || SYSTEM(SYS_SETGID, gid) != 0) {
        give_up(PROCESS_CANNOT_RUN, "the image has no group ", given);
    }
}

/* Switches to the process's user, which is USER or USER:GROUP, by names or numbers. A numeric ID
 * need not exist in the image. */
static void become(const struct process *process)
{
    static char file[FILE_BYTES], user[PATH_BYTES], home[PATH_BYTES], login[PATH_BYTES];
    const char *given =
        *process->user == '\0' && is_container(process) && setting_find(image, AGENT_USER) != NULL
            ? setting_find(image, AGENT_USER)
            : process->user;
    const char *group = text_cut(join(user, given, "", ""), ':');
    const char *name = "", *folder = is_container(process) ? "/" : "/tmp";
    long uid = *user != '\0' ? number_of(user) : 0, gid = 0;

    for (char *line = read_file("/etc/passwd", file), *fields[FIELDS]; *line != '\0';) {
        line = split_line(line, fields);
        if (uid < 0 ? text_is(fields[NAME], user) : number_of(fields[UID]) == uid) {
            uid = number_of(fields[UID]);
            gid = number_of(fields[GID]);
            name = fields[NAME];
            folder = fields[HOME];
            break;
        }
    }

    join_groups(name, gid, group);
    SYSTEM(SYS_FCHOWN, 1, uid, -1); /* so that /dev/stdout can be opened */
    SYSTEM(SYS_FCHOWN, 2, uid, -1);
    if (process->is_fed) {
        SYSTEM(SYS_FCHOWN, 0, uid, -1);
    }
    if (uid < 0 || SYSTEM(SYS_SETUID, uid) != 0) {
        give_up(PROCESS_CANNOT_RUN, "the image has no user ", user);
    }

    set_variable(join(home, "HOME=", folder, ""));
    if (!is_container(process)) {
        set_variable(join(login, "USER=", name, ""));
    }
}

/* ---- the program ---- */

/* Returns the working directory that the settings give the process, or NULL. */
static const char *folder_of(const struct process *process)
{
    const char *folder = setting_find(process->settings, AGENT_DIRECTORY);
    return folder != NULL ? folder : setting_find(image, AGENT_DIRECTORY);
}

uint64_t process_digest(const struct process *process)
{
    struct stat folder = {0};
    SYSTEM(SYS_STAT, folder_of(process) != NULL ? folder_of(process) : ".", &folder);
    uint64_t digest = digest_mix_file(digest_mix(folder.device, folder.inode), "/bin/sh");
    return digest_mix_file(digest_mix_file(digest, "/etc/passwd"), "/etc/group");
}

/* Changes to the process's working directory, creating it if it is missing. */
static void enter_folder(const struct process *process)
{
    char path[PATH_BYTES];
    const char *folder = folder_of(process);
    if ((folder == NULL && !is_container(process)) ||
        SYSTEM(SYS_CHDIR, join(path, "/", folder != NULL ? folder : "", "/")) == 0) {
        return;
    }
    for (char *at = path + 1; *at != '\0'; at[-1] = '/') {
        at = text_cut(at, '/');
        SYSTEM(SYS_MKDIR, path, 0755);
    }
    if (SYSTEM(SYS_CHDIR, path) != 0) {
        give_up(PROCESS_CANNOT_RUN, "cannot enter the folder ", path + 1);
    }
}

/* Executes the program at `path`, passing a script without `#!` to sh as execvp(3) does. Returns
 * only on failure: true if the file exists, and false otherwise. */
static bool try_program(const char *path)
{
    long error = SYSTEM(SYS_EXECVE, path, words.items, variables.items);
    if (error == -ENOEXEC) {
        for (uint32_t i = words.count; i > 1; i--) {
            words.items[i] = words.items[i - 1];
        }
        words.items[0] = "sh";
        words.items[1] = path;
        SYSTEM(SYS_EXECVE, "/bin/sh", words.items, variables.items);
    }
    return error != -ENOENT && error != -ENOTDIR;
}

/* Returns whether sh may have a command of its own in place of the program with this name. */
static bool is_built_in(const char *program)
{
    const char *name = "echo\0false\0kill\0printf\0pwd\0test\0time\0true\0";
    while (*name != '\0' && !text_is(name, program)) {
        name = text_behind(name);
    }
    /* The shell of an image without one is BusyBox, which prefers its applets. */
    char path[PATH_BYTES];
    struct stat applet;
    return *name != '\0' ||
           (SYSTEM(SYS_STAT, join(path, "/.orrery/bin/", program, ""), &applet) == 0 &&
            digest_mix_file(0, "/bin/sh") == digest_mix_file(0, "/.orrery/busybox"));
}

/* Returns whether a variable makes the dynamic linker do more than link, as LD_DEBUG does. */
static bool instructs_linker(void)
{
    for (const char **each = variables.items; *each != NULL; each++) {
        if (text_begins(*each, "LD_") && !text_begins(*each, "LD_LIBRARY_PATH=") &&
            !text_begins(*each, "LD_BIND_NOW=")) {
            return true;
        }
    }
    return false;
}

/* Writes the path of the file that sh would execute for this name. Returns false if there is none. */
static bool find_program(const char *program, char path[PATH_BYTES])
{
    char folders[PATH_BYTES];
    struct stat file;
    if (*text_cut(join(path, program, "", ""), '/') != '\0') {
        return SYSTEM(SYS_STAT, join(path, program, "", ""), &file) == 0;
    }
    char *folder = text_cut(join(folders, *variable_like("PATH="), "", ""), '=');
    for (char *rest = NULL; *folder != '\0'; folder = rest) {
        rest = text_cut(folder, ':');
        if (SYSTEM(SYS_STAT, join(path, *folder != '\0' ? folder : ".", "/", program), &file) ==
            0) {
            return !is_built_in(program);
        }
    }
    return false;
}

/* Executes the argument list, searching PATH for the program. Exits with 126 or 127 on failure. */
static _Noreturn void run_words(void)
{
    char folders[PATH_BYTES], path[PATH_BYTES];
    const char *program = words.items[0], *search = *variable_like("PATH=");
    if (program == NULL) {
        give_up(NOT_FOUND, "the image names no program", "");
    }
    bool has_folder = *text_cut(join(path, program, "", ""), '/') != '\0' || search == NULL;
    bool exists = has_folder && try_program(program);
    char *folder = text_cut(join(folders, has_folder ? "" : search, "", ""), '=');
    for (char *rest = NULL; *folder != '\0'; folder = rest) {
        rest = text_cut(folder, ':');
        exists |= try_program(join(path, *folder != '\0' ? folder : ".", "/", program));
    }
    give_up(exists ? PROCESS_CANNOT_RUN : NOT_FOUND,
            exists ? "cannot run " : "the image lacks this program, or its interpreter: ", program);
}

/* Shells differ in how they start a last command without `exec`. So a repeated program gets that word
 * whether or not it leaves a spare. */
static _Noreturn void run_shell(const struct process *process)
{
    char path[PATH_BYTES], command[PATH_BYTES];
    const char *arguments[] = {"sh", "-c", process->command, NULL};
    const bool has_odd_variables = wrap_odd_variables();
    if (process->program != NULL && find_program(process->program, path)) {
        const bool leaves_spare = process->spare_socket != 0 && !has_odd_variables &&
                                  !instructs_linker() && elf_accepts_preload(path);
        if (leaves_spare) {
            SYSTEM(SYS_DUP2, process->spare_socket, SPARE_SOCKET);
            SYSTEM(SYS_FCNTL, SPARE_SOCKET, F_SETFD, 0);
        }
        arguments[2] =
            join(command, "exec ", leaves_spare ? PROCESS_AGENT " " PROCESS_PRELOAD " " : "",
                 process->command);
    }
    if (has_odd_variables) {
        SYSTEM(SYS_EXECVE, "/bin/bash", arguments, variables.items);
    }
    SYSTEM(SYS_EXECVE, "/bin/sh", arguments, variables.items);
    give_up(PROCESS_CANNOT_RUN, "cannot run ", "/bin/sh");
}

/* Makes future children start in the PID namespace of process `pid`. Returns false on failure. */
static bool use_namespace_of(int pid)
{
    long fd = SYSTEM(SYS_PIDFD_OPEN, pid);
    bool does = SYSTEM(SYS_SETNS, fd, CLONE_NEWPID) == 0;
    SYSTEM(SYS_CLOSE, fd);
    return does;
}

/* Moves the caller into an isolated container, and reads the settings of that image. */
static void enter_container(uint32_t number)
{
    if (!container_enter(number)) {
        give_up(PROCESS_CANNOT_RUN, "cannot enter the container", "");
    }
    read_file(SETTINGS, image);
}

int process_fork(struct process *process)
{
    const char *isolated = setting_find(process->settings, AGENT_ISOLATED);
    process->lacks_mounts = isolated != NULL && !container_mount((uint32_t)(*isolated - '0'));
    const bool has_own_pids = is_container(process) && !process->is_job;
    const bool may_fork =
        !has_own_pids || (process->checks != 0 ? use_namespace_of(process->checks)
                                               : SYSTEM(SYS_UNSHARE, CLONE_NEWPID) == 0);
    int pid = may_fork ? (int)SYSTEM(SYS_FORK) : -1;
    if (pid == 0 && isolated != NULL) {
        enter_container((uint32_t)(*isolated - '0'));
    }
    if (has_own_pids && pid != 0) {
        (void)use_namespace_of(1);
    } else if (has_own_pids && SYSTEM(SYS_UNSHARE, CLONE_NEWNS) == 0) {
        SYSTEM(SYS_MOUNT, "proc", "/proc", "proc");
    }
    return pid;
}

/* Forks, and returns in the child. The parent stays the container's first process: it reaps orphans,
 * passes signals on, and exits as the child does. A shutdown signals all processes from outside the
 * container, where the sender has the ID 0, so that signal is not passed on a second time. */
static void leave_init_behind(void)
{
    const uint64_t all = UINT64_MAX, none = 0;
    SYSTEM(SYS_SIGPROCMASK, SIG_SETMASK, &all, NULL, sizeof all);
    const long child = SYSTEM(SYS_FORK);
    if (child == 0) {
        SYSTEM(SYS_SIGPROCMASK, SIG_SETMASK, &none, NULL, sizeof none);
        SYSTEM(SYS_SETPGID, 0, 0);
        return;
    }
    if (child < 0) {
        give_up(PROCESS_CANNOT_RUN, "init cannot fork", "");
    }
    SYSTEM(SYS_CLOSE_RANGE, 3, UINT32_MAX);
    for (;;) {
        struct {
            int unused[4], sender, rest[27];
        } info = {0};
        int code = 0;
        const long signal = SYSTEM(SYS_SIGTIMEDWAIT, &all, &info, NULL, sizeof all);
        if (signal > 0 && signal != SIGCHLD && info.sender != 0) {
            SYSTEM(SYS_KILL, child, signal);
        }
        for (long pid; (pid = SYSTEM(SYS_WAIT4, -1, &code, WNOHANG)) > 0;) {
            if (pid == child) {
                exit_with((int)exit_status_of(code));
            }
        }
    }
}

/* Appends the folder of the module `orrery` to Python's search path. */
static void offer_python_module(void)
{
    static char path[PATH_BYTES];
    const char *given = *variable_like("PYTHONPATH=");
    set_variable(given != NULL ? join(path, given, ":", OWN_PYTHON) : "PYTHONPATH=" OWN_PYTHON);
}

void process_run(const struct process *process, const char *variable)
{
    char search[PATH_BYTES];
    const uint64_t none = 0;
    SYSTEM(SYS_SIGPROCMASK, SIG_SETMASK, &none, NULL, sizeof none);
    SYSTEM(SYS_SETSID);
    if (process->lacks_mounts && !process->is_job) {
        give_up(PROCESS_CANNOT_RUN, "cannot make the container's mounts; ",
                "one inside a read-only mount needs its mount point there");
    }

    enter_folder(process);
    become(process);

    inherit_variables();
    set_variables(image);
    set_variables(process->settings);
    set_variable(join(search, *variable_like("PATH="), OWN_TOOLS, ""));
    set_variable("ANTITHESIS_OUTPUT_DIR=" AGENT_SDK_FOLDER);
    set_variable(variable);
    if (!is_container(process)) {
        offer_python_module();
    }

    if (*process->command != '\0') {
        run_shell(process);
    }
    if (process->checks != 0) {
        if (!add_words(image, AGENT_HEALTH_CHECK)) {
            exit_with(0);
        }
        run_words();
    }
    if (setting_find(process->settings, AGENT_HAS_INIT) != NULL) {
        leave_init_behind();
    }

    bool is_own = add_words(process->settings, AGENT_ENTRYPOINT);
    (void)add_words(is_own ? "" : image, AGENT_ENTRYPOINT);
    is_own |= add_words(process->settings, AGENT_ARGUMENT);
    (void)add_words(is_own ? "" : image, AGENT_ARGUMENT);
    run_words();
}

void process_run_entrypoint(char **arguments)
{
    inherit_variables();
    (void)add_words(image, AGENT_ENTRYPOINT);
    (void)add_words(*arguments != NULL ? "" : image, AGENT_ARGUMENT);
    for (; *arguments != NULL; arguments++) {
        add(&words, *arguments);
    }
    run_words();
}

void process_run_words(char **arguments, char **environment)
{
    for (char **each = environment; *each != NULL; each++) {
        if (text_is(arguments[0], PROCESS_PRELOAD) && text_begins(*each, SPARE_VARIABLE)) {
            /* The linker skips empty names (spares.h F5). */
            for (size_t i = 0; (*each)[i] != '\0'; i++) {
                (*each)[i] = i < text_length(SPARE_PRELOAD) ? SPARE_PRELOAD[i] : ':';
            }
        }
        add(&variables, *each);
    }
    while (*++arguments != NULL) {
        add(&words, *arguments);
    }
    run_words();
}

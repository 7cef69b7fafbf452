#include "guests/agent/spares.h"

/* Each spare holds a few megabytes. A workload needs one for each length of each of its commands. */
#define SPARES_MAX 8U

enum { SOCK_SEQPACKET = 5, AF_UNIX = 1, SOL_SOCKET = 1, SCM_RIGHTS = 1 };
enum { MSG_DONTWAIT = 0x40, MSG_NOSIGNAL = 0x4000 };

static struct spare {
    uint64_t kind;    /* A digest of what F2 compares. */
    uint64_t used_at; /* The number of the last job, or 0 if the slot is free. */
    int ends[2];      /* The agent's end of the socket, and the spare's. */
} spares[SPARES_MAX];

static uint64_t mix_text(uint64_t digest, const char *text)
{
    do {
        digest = digest_mix(digest, (uint8_t)*text);
    } while (*text++ != '\0');
    return digest;
}

/* Returns the slot of this kind, or else the one that was used least recently. */
static struct spare *slot_for(uint64_t kind)
{
    struct spare *oldest = spares;
    for (struct spare *each = spares; each < spares + SPARES_MAX; each++) {
        if (each->kind == kind) {
            return each;
        }
        oldest = each->used_at < oldest->used_at ? each : oldest;
    }
    return oldest;
}

/* Gives the job's pipes to its user, as process_run does. */
static void give_pipes(int pid, const struct process *process, const int descriptors[3])
{
    char path[32];
    struct stat owner = {0};
    text_number(text_copy(path, "/proc/"), (uint32_t)pid);
    SYSTEM(SYS_STAT, path, &owner);
    for (uint32_t i = process->is_fed ? 0 : 1; i < 3; i++) {
        SYSTEM(SYS_FCHOWN, descriptors[i], owner.user, -1);
    }
}

/* Sends the request to the spare, and returns its process, or 0 if it does not wait (F4). */
static int hand_over(const struct spare *spare, const struct process *process,
                     const int descriptors[3], const char *variable)
{
    long pid = SYSTEM(SYS_FCNTL, spare->ends[1], F_GETOWN);
    if (pid <= 0) {
        return 0;
    }
    const struct spare_descriptors control = {offsetof(struct spare_descriptors, each) +
                                                  sizeof control.each,
                                              SOL_SOCKET,
                                              SCM_RIGHTS,
                                              {descriptors[0], descriptors[1], descriptors[2]}};
    const struct iovec texts[] = {{variable, text_length(variable) + 1},
                                  {process->command, text_length(process->command) + 1}};
    const struct msghdr request = {
        .parts = texts, .part_count = 2, .control = &control, .control_bytes = sizeof control};
    if (*process->user != '\0') {
        give_pipes((int)pid, process, descriptors);
    }
    SYSTEM(SYS_FCNTL, spare->ends[1], F_SETOWN, 0);
    return SYSTEM(SYS_SENDMSG, spare->ends[0], &request, MSG_DONTWAIT | MSG_NOSIGNAL) > 0 ? (int)pid
                                                                                          : 0;
}

/* Frees the slot. Its spare ends when its socket does. */
static void release(struct spare *spare)
{
    for (uint32_t i = 0; i < 2 && spare->used_at != 0; i++) {
        SYSTEM(SYS_CLOSE, spare->ends[i]);
    }
    spare->kind = spare->used_at = 0;
}

void spares_end(void)
{
    for (struct spare *each = spares; each < spares + SPARES_MAX; each++) {
        long pid = each->used_at != 0 ? SYSTEM(SYS_FCNTL, each->ends[1], F_GETOWN) : 0;
        if (pid > 0 && SYSTEM(SYS_KILL, pid, SIGKILL) == 0) {
            SYSTEM(SYS_WAIT4, pid);
        }
        release(each);
    }
}

int spare_start(struct process *process, const struct words *words, const int descriptors[3],
                const char *variable)
{
    static uint64_t jobs;
    uint64_t kind = digest_mix(digest_mix(process_digest(process), words->count), words->length);
    kind = mix_text(mix_text(kind, process->user), words->bytes);
    struct spare *spare = slot_for(kind);
    int pid = spare->kind == kind ? hand_over(spare, process, descriptors, variable) : 0;
    if (pid == 0) {
        release(spare);
        if (SYSTEM(SYS_SOCKETPAIR, AF_UNIX, SOCK_SEQPACKET | O_CLOEXEC, 0, spare->ends) != 0) {
            return 0;
        }
        SYSTEM(SYS_WRITE, spare->ends[0], variable, text_length(variable) + 1); /* F5 */
        process->spare_socket = spare->ends[1];
    }
    spare->kind = kind;
    spare->used_at = ++jobs;
    return pid;
}

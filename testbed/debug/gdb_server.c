#include "testbed/debug/gdb_server.h"

#include "sim/assert.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#define PACKET_BYTES 16384U
#define FILES_MAX    256U
#define CTRL_C       3
#define MALFORMED    "E16" /* EINVAL */
#define NO_MEMORY    "E0e" /* EFAULT */
#define READ_ONLY    "E1e" /* EROFS */
#define NO_ROOM      "E1c" /* ENOSPC */

struct gdb_server {
    int input, output;
    const struct gdb_target *target;
    uint8_t buffer[4096];
    size_t buffered, taken;
    bool is_gone, has_no_acks;
    char *last; /* packet that was sent */
    size_t last_length;
    uint32_t thread; /* whose registers and memory are asked for */
    struct gdb_stop stop;
    struct gdb_points points;
    int files[FILES_MAX]; /* -1: free */
};

/* ---- bytes and packets ---- */

static volatile sig_atomic_t awaited_at = -1; /* the output, while GDB waits */

static void on_timer(int number)
{
    int before = errno;
    (void)number;
    if (awaited_at >= 0 && write(awaited_at, " ", 1) < 0) {
        _exit(0);
    }
    errno = before;
}

static void send_bytes(struct gdb_server *server, const char *bytes, size_t length)
{
    awaited_at = -1;
    while (length > 0 && !server->is_gone) {
        ssize_t sent = write(server->output, bytes, length);
        server->is_gone = sent < 0 && errno != EINTR;
        bytes += sent > 0 ? sent : 0;
        length -= sent > 0 ? (size_t)sent : 0;
    }
}

/* -1 if GDB is gone. */
static int next_byte(struct gdb_server *server)
{
    while (server->taken == server->buffered && !server->is_gone) {
        ssize_t count = read(server->input, server->buffer, sizeof server->buffer);
        server->is_gone = count == 0 || (count < 0 && errno != EINTR);
        server->buffered = count > 0 ? (size_t)count : 0;
        server->taken = 0;
    }
    return server->is_gone ? -1 : server->buffer[server->taken++];
}

bool gdb_server_is_interrupted(struct gdb_server *server)
{
    struct pollfd input = {.fd = server->input, .events = POLLIN};
    while (server->taken < server->buffered || poll(&input, 1, 0) > 0) {
        int byte = next_byte(server);
        if (byte == '$') { /* it has not waited for the answer */
            server->taken--;
            return false;
        }
        if (byte == CTRL_C || byte < 0) {
            return true;
        }
    }
    return false;
}

static void send_packet(struct gdb_server *server, const char *bytes, size_t length)
{
    uint8_t sum = 0;
    free(server->last);
    char *out = server->last = malloc((2 * length) + sizeof "$#00");
    SIM_ASSERT(out != NULL);
    *out++ = '$';
    for (size_t i = 0; i < length; i++) {
        bool is_special = bytes[i] != '\0' && strchr("$#}*", bytes[i]) != NULL;
        if (is_special) {
            *out++ = '}';
        }
        *out++ = (char)(is_special ? bytes[i] ^ 0x20 : bytes[i]);
    }
    for (const char *at = server->last + 1; at < out; at++) {
        sum += (uint8_t)*at;
    }
    server->last_length = (size_t)(out - server->last) + (size_t)sprintf(out, "#%02x", sum);
    send_bytes(server, server->last, server->last_length);
}

static int digit_of(int byte)
{
    return byte < 0 || isxdigit(byte) == 0 ? -1
           : byte <= '9'                   ? byte - '0'
                                           : (byte | 0x20) - 'a' + 10;
}

/* False if none has come that is to be answered. */
static bool receive_packet(struct gdb_server *server, char packet[PACKET_BYTES + 1])
{
    int byte = next_byte(server);
    if (byte == '-' && server->last != NULL && !server->has_no_acks) {
        send_bytes(server, server->last, server->last_length);
    }
    if (byte != '$') {
        return false;
    }
    size_t length = 0;
    uint8_t sum = 0;
    while ((byte = next_byte(server)) >= 0 && byte != '#') {
        packet[length < PACKET_BYTES ? length : PACKET_BYTES] = (char)byte;
        length = byte == '$' ? 0 : length + 1;
        sum = (uint8_t)(byte == '$' ? 0 : sum + byte);
    }
    int high = digit_of(next_byte(server)), low = digit_of(next_byte(server));
    bool is_whole = high >= 0 && low >= 0 && (16 * high) + low == sum;
    if (!server->has_no_acks) {
        send_bytes(server, is_whole ? "+" : "-", 1);
    }
    if (is_whole ? length > PACKET_BYTES : server->has_no_acks) {
        send_packet(server, MALFORMED, strlen(MALFORMED));
    }
    packet[length < PACKET_BYTES ? length : PACKET_BYTES] = '\0';
    return is_whole && length <= PACKET_BYTES;
}

/* ---- arguments: each function steps over what it has taken ---- */

static bool take_text(const char **at, const char *text)
{
    bool is_there = strncmp(*at, text, strlen(text)) == 0;
    *at += is_there ? strlen(text) : 0;
    return is_there;
}

static bool take_number(const char **at, uint64_t *out)
{
    const char *first = *at;
    for (*out = 0; digit_of((uint8_t) * *at) >= 0 && *out >> 60 == 0; ++*at) {
        *out = *out << 4 | (uint64_t)digit_of((uint8_t) * *at);
    }
    return *at > first;
}

/* "A,B", and nothing more. */
static bool take_last_pair(const char **at, uint64_t *first, uint64_t *second)
{
    return take_number(at, first) && take_text(at, ",") && take_number(at, second) && **at == '\0';
}

static bool take_hex_text(const char **at, char out[PATH_MAX])
{
    size_t length = 0;
    for (; digit_of((uint8_t)(*at)[0]) >= 0 && digit_of((uint8_t)(*at)[1]) >= 0 &&
           length + 1 < PATH_MAX;
         *at += 2) {
        out[length++] = (char)((16 * digit_of((uint8_t)(*at)[0])) + digit_of((uint8_t)(*at)[1]));
    }
    out[length] = '\0';
    return strlen(out) == length && digit_of((uint8_t) * *at) < 0;
}

/* Any or all of them stand for the one that has stopped. */
static bool take_thread(const struct gdb_server *server, const char **at, uint32_t *out)
{
    uint64_t id = 0;
    if ((!take_text(at, "-1") && !take_number(at, &id)) || id > server->target->thread_count) {
        return false;
    }
    *out = id == 0 ? server->stop.thread : (uint32_t)id - 1;
    return true;
}

/* ---- answers: each prints one, or returns it ---- */

static const char *tell_stop(struct gdb_server *server, const char *at, FILE *out)
{
    static const char *const words[] = {[GDB_STEPPED] = "",
                                        [GDB_BREAK] = "swbreak:;",
                                        [GDB_WATCH] = "watch:",
                                        [GDB_ACCESS] = "awatch:",
                                        [GDB_INTERRUPTED] = "",
                                        [GDB_AT_BEGIN] = "replaylog:begin;",
                                        [GDB_AT_END] = "replaylog:end;"};
    const struct gdb_stop *stop = &server->stop;
    (void)at;
    server->thread = stop->thread;
    (void)fprintf(out, "T%02xthread:%x;%s", stop->reason == GDB_INTERRUPTED ? 2 : 5,
                  stop->thread + 1, words[stop->reason]);
    if (stop->reason == GDB_WATCH || stop->reason == GDB_ACCESS) {
        (void)fprintf(out, "%" PRIx64 ";", stop->address);
    }
    return "";
}

static const char *go(struct gdb_server *server, struct gdb_motion motion, FILE *out)
{
    const struct gdb_target *target = server->target;
    server->stop = target->go != NULL
                       ? target->go(target->context, &motion, &server->points)
                       : (struct gdb_stop){.reason = motion.is_backward ? GDB_AT_BEGIN : GDB_AT_END,
                                           .thread = motion.thread};
    return tell_stop(server, "", out);
}

static const char *go_on(struct gdb_server *server, const char *at, FILE *out)
{
    struct gdb_motion motion = {.thread = server->stop.thread, .is_alone = true};
    if (take_text(&at, "?")) {
        return "vCont;c;C;s;S";
    }
    do {
        uint64_t signal = 0;
        uint32_t thread = server->stop.thread;
        bool steps = take_text(&at, ";s") || (take_text(&at, ";S") && take_number(&at, &signal));
        if ((!steps && !take_text(&at, ";c") &&
             !(take_text(&at, ";C") && take_number(&at, &signal))) ||
            (take_text(&at, ":") && !take_thread(server, &at, &thread))) {
            return MALFORMED;
        }
        motion.thread = steps ? thread : motion.thread;
        motion.steps |= steps;
        motion.is_alone &= steps;
    } while (*at != '\0');
    return go(server, motion, out);
}

static const char *go_back(struct gdb_server *server, const char *at, FILE *out)
{
    if (strcmp(at, "s") != 0 && strcmp(at, "c") != 0) {
        return MALFORMED;
    }
    return go(server,
              (struct gdb_motion){.is_backward = true,
                                  .steps = *at == 's',
                                  .is_alone = *at == 's',
                                  .thread = server->thread},
              out);
}

static const char *step(struct gdb_server *server, const char *at, FILE *out)
{
    return *at != '\0'
               ? READ_ONLY
               : go(server, (struct gdb_motion){.steps = true, .thread = server->thread}, out);
}

static const char *resume(struct gdb_server *server, const char *at, FILE *out)
{
    return *at != '\0' ? READ_ONLY : go(server, (struct gdb_motion){.thread = server->thread}, out);
}

static const char *tell_registers(struct gdb_server *server, const char *at, FILE *out)
{
    struct gdb_registers registers = {0};
    if (*at != '\0') {
        return MALFORMED;
    }
    server->target->registers(server->target->context, server->thread, &registers);
    gdb_registers_print(out, server->target->is_64, &registers);
    return "";
}

static const char *tell_memory(struct gdb_server *server, const char *at, FILE *out)
{
    uint8_t bytes[GDB_READ_BYTES];
    uint64_t address, length;
    if (!take_last_pair(&at, &address, &length)) {
        return MALFORMED;
    }
    length = server->target->read(server->target->context, server->thread, address, bytes,
                                  length < sizeof bytes ? length : sizeof bytes);
    gdb_print_hex(out, bytes, length);
    return length > 0 ? "" : NO_MEMORY;
}

static const char *choose_thread(struct gdb_server *server, const char *at, FILE *out)
{
    uint32_t thread;
    (void)out;
    bool is_any = strcmp(at, "c0") == 0 || strcmp(at, "c-1") == 0;
    if ((!take_text(&at, "g") && !take_text(&at, "c")) || !take_thread(server, &at, &thread) ||
        *at != '\0') {
        return MALFORMED;
    }
    server->thread = is_any ? server->thread : thread;
    return "OK";
}

static const char *tell_alive(struct gdb_server *server, const char *at, FILE *out)
{
    uint32_t thread;
    (void)out;
    return take_thread(server, &at, &thread) && *at == '\0' ? "OK" : MALFORMED;
}

/* Types 0 and 1 are breakpoints 2 is a watchpoint for writes, and 4 one for all accesses.
 * As with a real x86, GDB makes one for reads (3) of that. */
static const char *change_point(struct gdb_points *points, const char *at, bool adds)
{
    uint64_t type, address, length;
    uint32_t i = 0;
    if (!take_number(&at, &type) || !take_text(&at, ",") ||
        !take_last_pair(&at, &address, &length)) {
        return MALFORMED;
    }
    if (type == 3 || type > 4) {
        return "";
    }
    if (type < 2) {
        while (i < points->break_count && points->breaks[i] != address) {
            i++;
        }
        if (adds && i == GDB_BREAKS_MAX) {
            return NO_ROOM;
        }
        if (adds && i == points->break_count) {
            points->breaks[points->break_count++] = address;
        } else if (!adds && i < points->break_count) {
            points->breaks[i] = points->breaks[--points->break_count];
        }
        return "OK";
    }
    const struct gdb_watch watch = {address, length, type == 4};
    while (i < points->watch_count && memcmp(&points->watches[i], &watch, sizeof watch) != 0) {
        i++;
    }
    if (adds && (i == GDB_WATCHES_MAX || length == 0 || length > GDB_WATCH_BYTES)) {
        return NO_ROOM;
    }
    if (adds && i == points->watch_count) {
        points->watches[points->watch_count++] = watch;
    } else if (!adds && i < points->watch_count) {
        points->watches[i] = points->watches[--points->watch_count];
    }
    return "OK";
}

static const char *add_point(struct gdb_server *server, const char *at, FILE *out)
{
    (void)out;
    return change_point(&server->points, at, true);
}

static const char *remove_point(struct gdb_server *server, const char *at, FILE *out)
{
    (void)out;
    return change_point(&server->points, at, false);
}

static const char *tell_features(struct gdb_server *server, const char *at, FILE *out)
{
    (void)at;
    (void)fprintf(out,
                  "PacketSize=%x;QStartNoAckMode+;swbreak+;qXfer:features:read+;qXfer:threads:read+"
                  ";ReverseStep+;ReverseContinue+",
                  PACKET_BYTES);
    return server->target->program != NULL ? ";qXfer:auxv:read+;qXfer:exec-file:read+" : "";
}

static void print_threads(const struct gdb_target *target, FILE *out)
{
    (void)fputs("<threads>", out);
    for (uint32_t i = 0; i < target->thread_count; i++) {
        struct report_text text = {0};
        target->describe(target->context, i, &text);
        (void)fprintf(out, "<thread id='%x'>", i + 1);
        for (const char *at = text.bytes; *at != '\0'; at++) {
            (void)fputc(*at < ' ' || *at > '~' || strchr("<>&", *at) != NULL ? '?' : *at, out);
        }
        (void)fputs("</thread>", out);
    }
    (void)fputs("</threads>", out);
}

/* A piece of a document. */
static const char *transfer(struct gdb_server *server, const char *at, FILE *out)
{
    const struct gdb_target *target = server->target;
    char *bytes = NULL;
    size_t size = 0;
    uint64_t offset, length;
    FILE *document = open_memstream(&bytes, &size);
    SIM_ASSERT(document != NULL);
    if (take_text(&at, "features:read:target.xml:")) {
        gdb_registers_describe(document, target->is_64, target->program != NULL);
    } else if (take_text(&at, "threads:read::")) {
        print_threads(target, document);
    } else if (target->program != NULL && take_text(&at, "auxv:read::")) {
        (void)fwrite(target->auxv, 1, target->auxv_bytes, document);
    } else if (target->program != NULL && take_text(&at, "exec-file:read::")) {
        (void)fputs(target->program, document);
    }
    bool is_valid = fclose(document) == 0 && size > 0 && take_last_pair(&at, &offset, &length);
    if (is_valid) {
        offset = offset < size ? offset : size;
        length = length < size - offset ? length : size - offset;
        (void)fputc(offset + length < size ? 'm' : 'l', out);
        (void)fwrite(bytes + offset, 1, length, out);
    }
    free(bytes);
    return is_valid ? "" : MALFORMED;
}

static const char *monitor(struct gdb_server *server, const char *at, FILE *out)
{
    char command[PATH_MAX], *said = NULL;
    size_t size = 0;
    if (!take_hex_text(&at, command) || *at != '\0') {
        return MALFORMED;
    }
    FILE *text = open_memstream(&said, &size);
    SIM_ASSERT(text != NULL);
    server->target->monitor(server->target->context, command, text);
    int closed = fclose(text);
    SIM_ASSERT(closed == 0);
    gdb_print_hex(out, said, size);
    free(said);
    return size > 0 ? "" : "OK";
}

/* ---- files, from which GDB takes symbols ---- */

static const char *open_file(struct gdb_server *server, const char *at, FILE *out)
{
    char path[PATH_MAX];
    uint64_t flags, mode;
    uint32_t slot = 0;
    if (server->target->open == NULL) {
        return "";
    }
    if (!take_hex_text(&at, path) || !take_text(&at, ",") || !take_last_pair(&at, &flags, &mode)) {
        return "F-1,16";
    }
    while (slot < FILES_MAX && server->files[slot] >= 0) {
        slot++;
    }
    if (flags != 0 || slot == FILES_MAX) {
        return flags != 0 ? "F-1,1e" : "F-1,18";
    }
    server->files[slot] = path[0] == '/' ? server->target->open(server->target->context, path) : -1;
    if (server->files[slot] < 0) {
        return "F-1,2";
    }
    (void)fprintf(out, "F%x", slot);
    return "";
}

static int *take_file(struct gdb_server *server, const char **at)
{
    uint64_t slot;
    return take_number(at, &slot) && slot < FILES_MAX && server->files[slot] >= 0
               ? &server->files[slot]
               : NULL;
}

static const char *read_file(struct gdb_server *server, const char *at, FILE *out)
{
    char bytes[PACKET_BYTES];
    uint64_t length, offset;
    const int *file = take_file(server, &at);
    if (file == NULL || !take_text(&at, ",") || !take_last_pair(&at, &length, &offset)) {
        return "F-1,9";
    }
    ssize_t count =
        pread(*file, bytes, length < sizeof bytes ? length : sizeof bytes, (off_t)offset);
    if (count < 0) {
        return "F-1,16";
    }
    (void)fprintf(out, "F%zx;", (size_t)count);
    (void)fwrite(bytes, 1, (size_t)count, out);
    return "";
}

static const char *close_file(struct gdb_server *server, const char *at, FILE *out)
{
    int *file = take_file(server, &at);
    (void)out;
    if (file == NULL) {
        return "F-1,9";
    }
    (void)close(*file);
    *file = -1;
    return "F0";
}

/* ---- the session ---- */

static const struct {
    const char *start;
    const char *(*answer)(struct gdb_server *server, const char *rest, FILE *out);
    const char *always;
} requests[] = {
    {"?", tell_stop, NULL},
    {"g", tell_registers, NULL},
    {"m", tell_memory, NULL},
    {"H", choose_thread, NULL},
    {"T", tell_alive, NULL},
    {"Z", add_point, NULL},
    {"z", remove_point, NULL},
    {"vCont", go_on, NULL},
    {"c", resume, NULL},
    {"s", step, NULL},
    {"b", go_back, NULL},
    {"qSupported", tell_features, NULL},
    {"qXfer:", transfer, NULL},
    {"qRcmd,", monitor, NULL},
    {"vFile:open:", open_file, NULL},
    {"vFile:pread:", read_file, NULL},
    {"vFile:close:", close_file, NULL},
    {"qAttached", NULL, "1"},
    {"QStartNoAckMode", NULL, "OK"},
    {"D", NULL, "OK"},
    {"vKill", NULL, "OK"},
    {"G", NULL, READ_ONLY},
    {"P", NULL, READ_ONLY},
    {"M", NULL, READ_ONLY},
    {"X", NULL, READ_ONLY},
};

/* What is not known gets an empty answer. */
static void answer(struct gdb_server *server, const char *packet)
{
    char *bytes = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&bytes, &length);
    SIM_ASSERT(out != NULL);
    awaited_at = server->output;
    for (size_t i = 0; i < sizeof requests / sizeof *requests; i++) {
        if (take_text(&packet, requests[i].start)) {
            (void)fputs(requests[i].answer != NULL ? requests[i].answer(server, packet, out)
                                                   : requests[i].always,
                        out);
            break;
        }
    }
    int closed = fclose(out);
    SIM_ASSERT(closed == 0);
    send_packet(server, bytes, length);
    free(bytes);
}

struct gdb_server *gdb_server_open(int input, int output)
{
    const struct timeval half_a_second = {.tv_usec = 500000};
    struct gdb_server *server = calloc(1, sizeof *server);
    SIM_ASSERT(server != NULL);
    server->input = input;
    server->output = output;
    memset(server->files, -1, sizeof server->files);
    (void)signal(SIGPIPE, SIG_IGN);
    (void)sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_timer, .sa_flags = SA_RESTART},
                    NULL);
    awaited_at = output;
    (void)setitimer(ITIMER_REAL, &(struct itimerval){half_a_second, half_a_second}, NULL);
    return server;
}

void gdb_server_serve(struct gdb_server *server, const struct gdb_target *target)
{
    static char packet[PACKET_BYTES + 1];
    server->target = target;
    server->stop = target->first_stop;
    server->thread = server->stop.thread;
    awaited_at = -1;
    while (!server->is_gone) {
        if (!receive_packet(server, packet)) {
            continue;
        }
        if (packet[0] != 'k') {
            answer(server, packet);
        }
        server->has_no_acks |= strcmp(packet, "QStartNoAckMode") == 0;
        server->is_gone |= packet[0] == 'k' || packet[0] == 'D' || strncmp(packet, "vKill", 5) == 0;
    }
}

void gdb_server_disown(const struct gdb_server *server)
{
    (void)close(server->input);
    (void)close(server->output);
}

void gdb_server_close(struct gdb_server *server)
{
    awaited_at = -1;
    (void)setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL);
    for (uint32_t i = 0; i < FILES_MAX; i++) {
        if (server->files[i] >= 0) {
            (void)close(server->files[i]);
        }
    }
    free(server->last);
    free(server);
}

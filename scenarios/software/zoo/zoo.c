/* A server around store.h, with a thread for each request, and its clients.
 *
 *     zoo serve BUG
 *     zoo ask HOST VERB [NUMBER]      ping, add, list; write and read for a register behind a cache
 *     zoo insist HOST VERB [NUMBER]   the same, and again if there is no answer soon
 *     zoo pairs HOST                  keeps adding two numbers at once, and reports that
 *
 * An answer is whole if it ends with a full stop. */
#include "store.h"

#include <arpa/inet.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum { PORT = 7000, ANSWER_BYTES = 12 * STORE_VALUES_MAX, LEASE_MS = 200, MARGIN_MS = 50 };

/* ---- clients ---- */

/* A static program cannot use the resolver. */
static in_addr_t address_of(const char *host)
{
    char address[64], name[64] = "";
    FILE *hosts = fopen("/etc/hosts", "r");
    require(hosts != NULL, "/etc/hosts");
    do {
        require(fscanf(hosts, "%63s %63s%*[^\n]", address, name) == 2, host);
    } while (strcmp(name, host) != 0);
    fclose(hosts);
    return inet_addr(address);
}

/* A failure shows when the answer is read. */
static int connect_to(const char *host, long timeout_ms)
{
    const struct sockaddr_in to = {AF_INET, htons(PORT), .sin_addr = {address_of(host)}};
    const struct timeval timeout = {timeout_ms / 1000, timeout_ms % 1000 * 1000};
    int peer = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(peer, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    setsockopt(peer, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    if (connect(peer, (const struct sockaddr *)&to, sizeof to) != 0) {
        shutdown(peer, SHUT_RDWR);
    }
    return peer;
}

static bool take_answer(int peer, char answer[ANSWER_BYTES])
{
    ssize_t length = recv(peer, answer, ANSWER_BYTES, MSG_WAITALL);
    bool is_whole = length > 0 && answer[length - 1] == '.';
    answer[is_whole ? length - 1 : 0] = '\0';
    close(peer);
    return is_whole;
}

static bool ask(int peer, const char *verb, const char *number, char answer[ANSWER_BYTES])
{
    dprintf(peer, "%s %s", verb, number != NULL ? number : "");
    return take_answer(peer, answer);
}

static void report(FILE *out, const char *type, int value)
{
    fprintf(out, "{\"process\": %d, \"type\": \"%s\", \"f\": \"add\", \"value\": %d}\n", value % 2,
            type, value);
    fflush(out);
}

static void add_pairs(const char *host)
{
    static char answer[ANSWER_BYTES];
    const char *folder = getenv("ANTITHESIS_OUTPUT_DIR");
    FILE *out = folder != NULL && chdir(folder) == 0 ? fopen("sdk.jsonl", "a") : NULL;
    require(out != NULL, "sdk.jsonl");
    for (int value = 2;; value += 2) {
        const int peers[] = {connect_to(host, 500), connect_to(host, 500)};
        report(out, "invoke", value);
        report(out, "invoke", value + 1);
        usleep(40000);
        for (int i = 0; i < 2; i++) {
            dprintf(peers[i], "add %d", value + i);
        }
        for (int i = 0; i < 2; i++) {
            report(out, take_answer(peers[i], answer) ? "ok" : "info", value + i);
        }
    }
}

/* ---- the register: the latest value of the store ---- */

static long granted_until;

static long now_ms(void)
{
    struct timespec now;
    clock_gettime(store_has_bug("lease") ? CLOCK_REALTIME : CLOCK_MONOTONIC, &now);
    return (now.tv_sec * 1000) + (now.tv_nsec / 1000000);
}

static bool write_register(int value)
{
    while (now_ms() <= granted_until + MARGIN_MS) {
        usleep(20000);
    }
    return store_add(value);
}

static void grant_lease(FILE *out)
{
    granted_until = now_ms() + LEASE_MS;
    fprintf(out, "%ld", granted_until);
    if (store_count > 0) {
        fprintf(out, " %d\n", store_values[store_count - 1]);
    }
}

static bool read_cache(FILE *out)
{
    static char grant[ANSWER_BYTES], *value = grant;
    static long valid_until;
    long asked_at = now_ms();
    if (asked_at >= valid_until) {
        valid_until = 0;
        if (!ask(connect_to("db", 1000), "grant", NULL, grant)) {
            return false;
        }
        long by_other_clock = strtol(grant, &value, 10);
        valid_until = store_has_bug("lease") ? by_other_clock : asked_at + LEASE_MS;
    }
    return fputs(value, out) >= 0;
}

/* ---- the server ---- */

static bool carry_out(const char *verb, int value, FILE *out)
{
    if (strcmp(verb, "list") == 0) {
        for (int i = 0; i < store_count; i++) {
            fprintf(out, "%d\n", store_values[i]);
        }
        return true;
    }
    if (strcmp(verb, "grant") == 0) {
        grant_lease(out);
        return true;
    }
    return strcmp(verb, "add") == 0     ? store_add(value)
           : strcmp(verb, "write") == 0 ? write_register(value)
           : strcmp(verb, "read") == 0  ? read_cache(out)
                                        : strcmp(verb, "ping") == 0;
}

static void *answer_request(void *connection)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    char request[32] = "";
    bool locks = !store_has_bug("race");
    char *blank =
        read(fileno(connection), request, sizeof request - 1) > 0 ? strchr(request, ' ') : NULL;
    if (blank != NULL && (!locks || pthread_mutex_lock(&lock) == 0)) {
        *blank = '\0';
        fputs(carry_out(request, (int)strtol(blank + 1, NULL, 10), connection) ? "." : "",
              connection);
        require(!locks || pthread_mutex_unlock(&lock) == 0, "unlock");
    }
    fclose(connection);
    return NULL;
}

static void serve(const char *bug)
{
    const struct sockaddr_in own = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    store_open(bug);
    granted_until = now_ms() + LEASE_MS; /* before a restart, perhaps */
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    require(bind(listener, (const struct sockaddr *)&own, sizeof own) == 0 &&
                listen(listener, 64) == 0,
            "listen");
    for (;;) {
        pthread_t thread = 0;
        FILE *connection = fdopen(accept(listener, NULL, NULL), "w");
        require(connection != NULL &&
                    pthread_create(&thread, NULL, answer_request, connection) == 0,
                "accept");
        pthread_detach(thread);
    }
}

int main(int argc, char **argv)
{
    static char answer[ANSWER_BYTES];
    signal(SIGPIPE, SIG_IGN);
    setlinebuf(stdout);
    if (argc == 3) {
        (strcmp(argv[1], "serve") == 0 ? serve : add_pairs)(argv[2]);
    }
    bool insists = argc > 3 && strcmp(argv[1], "insist") == 0;
    for (int tries = insists ? 5 : 1; tries > 0 && argc > 3; tries--) {
        if (ask(connect_to(argv[2], insists ? 300 : 2500), argv[3], argv[4], answer)) {
            return fputs(answer, stdout) < 0;
        }
    }
    return 1;
}

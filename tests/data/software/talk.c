/* For software-connections.sh: a server that echoes, and clients that print what happens to them.
 *
 *     talk serve           echoes on port 7000
 *     talk idle ADDRESS    exchanges a byte, waits for 300 ms, and exchanges another
 *     talk flood ADDRESS   sends 1 MB
 *     talk portal ADDRESS  connects to port 3260, and waits for 300 ms
 *     talk retry ADDRESS   exchanges a byte in up to two attempts, and fails only if both are reset
 */
#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define ECHO_PORT  7000
#define ISCSI_PORT 3260
#define IDLE_MS    300

enum outcome { WORKED, REFUSED, RESET_WHILE_IDLE, RESET_IN_EXCHANGE, OTHER_ERROR };

static char buffer[1000000];

/* Echoes all but the zeroes of a flood. */
static int serve(void)
{
    const struct sockaddr_in own = {.sin_family = AF_INET, .sin_port = htons(ECHO_PORT)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (listener < 0 || bind(listener, (const struct sockaddr *)&own, sizeof own) != 0 ||
        listen(listener, SOMAXCONN) != 0) {
        return 1;
    }
    for (int peer; (peer = accept(listener, NULL, NULL)) >= 0; close(peer)) {
        if (fork() == 0) {
            while (read(peer, buffer, sizeof buffer) > 0 &&
                   (buffer[0] == 0 || write(peer, buffer, 1) == 1)) {
            }
            return 0;
        }
    }
    return 1;
}

static enum outcome failure(void)
{
    return errno == ECONNRESET || errno == EPIPE ? RESET_IN_EXCHANGE : OTHER_ERROR;
}

static enum outcome exchange(int peer)
{
    return write(peer, "x", 1) == 1 && read(peer, buffer, 1) == 1 ? WORKED : failure();
}

static enum outcome stay_idle(int peer)
{
    if (poll(&(struct pollfd){.fd = peer, .events = POLLIN}, 1, IDLE_MS) == 0) {
        return WORKED;
    }
    return read(peer, buffer, 1) < 0 && errno == ECONNRESET ? RESET_WHILE_IDLE : OTHER_ERROR;
}

static enum outcome flood(int peer)
{
    for (ssize_t left = sizeof buffer, sent; left > 0; left -= sent) {
        if ((sent = write(peer, buffer, (size_t)left)) < 0) {
            return failure();
        }
    }
    return WORKED;
}

static enum outcome talk(const char *mode, const char *address)
{
    bool is_portal = strcmp(mode, "portal") == 0;
    const struct sockaddr_in server = {.sin_family = AF_INET,
                                       .sin_port = htons(is_portal ? ISCSI_PORT : ECHO_PORT),
                                       .sin_addr = {inet_addr(address)}};
    int peer = socket(AF_INET, SOCK_STREAM, 0);
    if (peer < 0 || connect(peer, (const struct sockaddr *)&server, sizeof server) != 0) {
        return errno == ECONNREFUSED ? REFUSED : OTHER_ERROR;
    }
    if (is_portal) {
        return stay_idle(peer);
    }
    enum outcome outcome = strcmp(mode, "flood") == 0 ? flood(peer) : exchange(peer);
    if (outcome != WORKED || strcmp(mode, "idle") != 0) {
        return outcome;
    }
    outcome = stay_idle(peer);
    return outcome == WORKED ? exchange(peer) : outcome;
}

int main(int count, char **arguments)
{
    signal(SIGPIPE, SIG_IGN);
    if (count < 3) {
        return serve();
    }
    enum outcome outcome = talk(arguments[1], arguments[2]);
    if (strcmp(arguments[1], "retry") == 0 && outcome == RESET_IN_EXCHANGE) {
        usleep(10000);
        outcome = talk(arguments[1], arguments[2]);
    }
    printf("%d\n", outcome);
    return 0;
}

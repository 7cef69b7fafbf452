/* rt/posix_watch.c - lets a task wait for a file descriptor that was not opened through rt.h. */
#include "rt/posix_streams.h"

#include <unistd.h>

struct posix_watch {
    struct posix_socket socket; /* Must be the first member. */
    struct rt_condition readable;
};

static void on_readable(struct posix_socket *socket, int events)
{
    struct posix_watch *watch = (struct posix_watch *)(void *)socket;
    (void)events;
    posix_socket_poll(socket, 0);
    posix_signal(&socket->node->rt, &watch->readable, true);
}

static void holds_nothing(struct posix_socket *socket)
{
    (void)socket;
}

struct posix_watch *posix_watch_new(struct rt *rt, int fd)
{
    struct posix_watch *watch = posix_alloc(rt, sizeof *watch);
    if (watch == NULL) {
        close(fd);
    } else if (posix_socket_open(posix_node_of(rt), &watch->socket, fd, on_readable,
                                 holds_nothing) != RT_OK) {
        posix_free(rt, watch);
        watch = NULL;
    }
    return watch;
}

enum rt_error posix_watch_wait(struct posix_watch *watch, rt_time deadline)
{
    posix_socket_poll(&watch->socket, UV_READABLE);
    return posix_wait(&watch->socket.node->rt, &watch->readable, deadline);
}

void posix_watch_close(struct posix_watch *watch)
{
    posix_socket_close(&watch->socket);
}

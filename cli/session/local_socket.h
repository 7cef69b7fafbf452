/* cli/session/local_socket.h - Unix sockets between two processes of one user.
 *
 * The socket's file has mode 0600, and each end also asks the kernel which user owns the peer
 * process. */
#ifndef ORRERY_CLI_LOCAL_SOCKET_H
#define ORRERY_CLI_LOCAL_SOCKET_H

/* Each function returns a descriptor, or -1 on failure. */

/* Listens at `path`, replacing a socket that nobody listens on, but no other file. Prints the
 * reason for a failure. */
int local_socket_listen(const char *path);
/* Accepts a connection, unless the peer belongs to another user. */
int local_socket_accept(int listener);
/* Connects to `path`, retrying for three seconds in case the session has only just been started.
 * Prints the reason for a failure. */
int local_socket_connect(const char *path);

#endif

/* nic/tcp/tcp_phase.h - the place of a segment in the life of its TCP connection. */
#ifndef ORRERY_NIC_TCP_PHASE_H
#define ORRERY_NIC_TCP_PHASE_H

enum tcp_phase {
    TCP_PHASE_NONE, /* The segment is a bare ACK, a RST, or repeats what has already passed. */
    TCP_PHASE_SYN,
    TCP_PHASE_SYN_ACK,
    TCP_PHASE_HANDSHAKE_ACK,
    TCP_PHASE_FIRST_DATA, /* The segment has the first data of its direction. */
    TCP_PHASE_TURN,       /* It has later data, and the data before it went the other way. */
    TCP_PHASE_DATA,       /* It has any other data. */
    TCP_PHASE_FIN,        /* It has a FIN and no data. */
    TCP_PHASES
};

#define TCP_PHASES_WITH_DATA (1 << TCP_PHASE_FIRST_DATA | 1 << TCP_PHASE_TURN | 1 << TCP_PHASE_DATA)

#endif

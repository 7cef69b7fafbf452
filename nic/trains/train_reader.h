/* nic/trains/train_reader.h - a stand-in for a task that reads pages from a train, piece by piece.
 *
 * A *train* computes a bulk TCP transfer without an event for each frame (nic/trains.h). This module keeps
 * that saving when, for example, the target of a migration reads the pages in small pieces.
 *
 * Such a task spends CPU time on a piece (PAYING), waits until the next piece has arrived, and
 * takes it, which opens the receive window. Each of these steps is an event that would interrupt
 * the train. The stand-in computes the steps inside the train's loops instead, while the task is
 * absent (sim/machine/task.h).
 *
 *          ┌─ the piece is there: take it ─┐
 *          └──────────► PAYING ────────────┴─ it is not ─► WAITING ─ it arrives ─► WOKEN
 *                          ▲                                                         │
 *                          └───────────────────────── take it ───────────────────────┘
 *
 * The task is *recalled* when the last piece arrives, or before other code could notice its
 * absence. It resumes in the state that it would have reached by then.
 *
 * The stand-in reserves a core for the task. If more readers wait than a host has cores, a
 * reader with no data in flight releases its core. If that reader does not get a core back in
 * time, the arrival of its next piece recalls the task.
 *
 * The target of a migration reads 32 KiB at a time. The stand-in is not used for compressed pages. */
#ifndef ORRERY_NIC_TRAIN_READER_H
#define ORRERY_NIC_TRAIN_READER_H

#include "nic/tcp/tcp.h"
#include "sim/machine/task.h"

enum train_reader_state { TRAIN_READER_PAYING, TRAIN_READER_WAITING, TRAIN_READER_WOKEN };

struct train_reader {
    /* The owner sets these fields. */
    uint32_t piece_pages;
    /* The most pieces that the stand-in takes. The task itself reads one more. */
    uint32_t pieces_max;
    sim_time piece_ns; /* processor time from one read to the next */
    /* The shortest time after which a wait of the task can end without data. */
    sim_time wait_ns_min;
    /* Called on recall. It must take `pieces` pieces out of the connection, and call
     * task_return_waiting if the state is WAITING. */
    sim_callback *recalled;
    void *context;

    enum train_reader_state state;
    uint32_t pieces;
    /* When the last wait began, by the machine's clock, and how many bytes had been received. */
    sim_time wait_began;
    uint64_t wait_received;

    struct task *task;
    struct train *train;
    struct core_hold hold;
    struct sim_position due; /* When the next step is due; SIM_NEVER while WAITING. */
    uint64_t wanted;         /* RCV.NXT that completes the next piece */
    uint64_t end;            /* RCV.NXT that completes the last piece */
    sim_time recall_by;
    bool has_core;
    /* The CPU time used since the core was acquired, and the value of `pieces` at that moment. */
    sim_time paid_ns;
    uint32_t pieces_before;
};

/* Takes over from the running task, which is about to spend the CPU time of a read and must call
 * task_leave next. Returns false if taking over is impossible or would save nothing. */
bool train_reader_begin(struct train_reader *reader, struct tcp_connection *connection);
/* Makes a waiting reader try to acquire a core if data may arrive before its port plans again
 * (`data_comes`), and release its core otherwise. */
void train_reader_prepare(struct train_reader *reader, bool data_comes);
/* Ends the stand-in and returns control to the task. */
void train_reader_recall(struct train_reader *reader);

#endif

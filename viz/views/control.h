/* viz/views/control.h - what keys, clicks and the wheel change: a function from a selection and an input to the next selection.
 *
 * No window and no clock in it, so every key has a test without either. Keys are named by what every European layout has without AltGr;
 * symbols that some layouts have directly come as typed text and mean the same.
 *
 *     Space            plays, or stops            N, Tab            the next VM
 *     Left, Right      one event                  1 to 5            show or hide a layer
 *     Shift + those    one round                  Ctrl+F            type a filter; Esc leaves it
 *     PgUp, PgDn       the fault before, after    M                 mark an instant and measure from there
 *     Home, End        start, end                 P                 a picture (PNG) of this instant
 *     +, -             faster, slower             F11, F1, Q        full screen, help, quit
 *     Ctrl and +, -    size of text               wheel             zooms: the page map, an axis of time
 *     O, L, F, S, R    a view                     A                 view, VM, axes and speed follow the run again
 *     Z                zoom to the VM's node, and back
 *     V                hides the verdict, and shows it again
 *     B                shows the run before the last order beside this one, and hides it again
 *     T                how an address was translated; a click on a page asks for that page
 *     right button     the menu of a part         dragging a VM     migrates it (view_orders.h)
 *     E                the same menus by keys: Left and Right choose the part, Up, Down and Enter a row
 *     Ctrl+S           saves the scenario         Ctrl+Z            takes the last order back */
#ifndef ORRERY_VIZ_CONTROL_H
#define ORRERY_VIZ_CONTROL_H

#include "viz/views/views.h"

enum control_kind {
    CONTROL_KEY,
    CONTROL_TEXT,
    CONTROL_PRESS,
    CONTROL_DRAG,
    CONTROL_RELEASE,
    CONTROL_WHEEL,
    CONTROL_POINT,
    CONTROL_MENU /* the right button */
};

struct control_input {
    enum control_kind kind;
    enum control_key key;
    bool shift, control;
    struct point at;
    struct point pressed; /* for CONTROL_DRAG: where the button went down */
    int32_t wheel;        /* notches, up is positive */
    const char *text;     /* UTF-8, for CONTROL_TEXT */
};

/* What only the program can do. */
enum control_wish {
    WISH_NOTHING,
    WISH_QUIT,
    WISH_PICTURE,
    WISH_FULL_SCREEN,
    WISH_LARGER_TEXT,
    WISH_SMALLER_TEXT,
    WISH_ORDER,
    WISH_NEXT_CELL,
    WISH_PREVIOUS_CELL,
    WISH_BOTH_RUNS,
    WISH_UNDO,
    WISH_SAVE
};

/* Changes the selection. `display` is the picture that the user saw. */
enum control_wish control_take(struct selection *selection, const struct history *history,
                               const struct display *display, const struct control_input *input);
/* The window then stays with that VM. */
void control_select_vm(struct selection *selection, uint32_t vm);
/* How a window starts: at the instant that tells most (the translation that a run was made for, if there is one; a failure; the first failover; else the pause of the longest migration, the
 * longest wait for disks, or the start), with that migration on the axes. */
struct selection control_begin(const struct history *history);
/* Does the same with another failure than the first. It may be NULL. */
struct selection control_begin_with(const struct history *history,
                                    const struct history_mark *failure);
/* Sets what follows the instant (selection->follows): the view that matters most, its VM and its
 * span of time, and the speed. Also for a history that has grown. */
void control_follow(struct selection *selection, const struct history *history);
/* Chooses a view, a VM or the node to zoom to by its name. False: there is none, and `why` says so. */
struct control_names {
    const char *view, *vm, *node; /* NULL: as it is */
};
bool control_choose(struct selection *selection, const struct history *history,
                    const struct control_names *names, char *why, size_t why_capacity);

/* Where a play begins: the first migration or fault, or the first action after those that set the
 * run up at 0 s. While a run in progress has had none, its newest instant. */
sim_time control_first_action(const struct history *history);
/* The speed at which the present instant can be followed, and until when that holds: rounds and
 * pauses are slowed down, and a quiet stretch passes in a second. */
struct control_pace {
    uint32_t speed;
    sim_time until;
};
struct control_pace control_pace(const struct history *history, const struct selection *selection);
/* Plays from the first action on, at that pace. */
void control_replay(struct selection *selection, const struct history *history);

/* Where playing stops by itself. */
enum control_stop { STOP_AT_END, STOP_AT_ROUNDS, STOP_AT_STEPS };
/* `elapsed_ns` of real time have passed. Stops at the run's end, and at the next round or step where asked to; waits at the end of what is known of a
 * run that goes on. */
void control_play(struct selection *selection, const struct history *history, sim_time elapsed_ns,
                  enum control_stop stop);

/* Goes to an instant, which axes then show. */
void control_go(struct selection *selection, const struct history *history, sim_time at);
/* The same by its name: "4.9s", "round:3" (of the longest migration), "failure" (the first that was found), "start", "end". False: there is none,
 * and `why` says so. */
bool control_go_by_name(struct selection *selection, const struct history *history,
                        const char *name, char *why, size_t why_capacity);

#endif

/* records/order_lines.h - the protocol between the window and `orrery viz`, with one line per
 * packet.
 *
 *     window ──► "order NS ITEM"   an item of the timeline as JSON, given at that instant
 *                "extend NS ITEM"  the same, at the very end of the run
 *                "undo", "save"
 *                "next", "previous"  asks for another cell of the file
 *            ◄── "again TEXT"      the recording has begun anew, with that order or without it
 *                "cell TEXT"       the recording has begun anew, with the cell that TEXT names
 *                "said TEXT"       nothing runs again; for people
 *
 * Each line from the window gets one answer, and the window waits for that answer before it
 * sends another line. */
#ifndef ORRERY_RECORDS_ORDER_LINES_H
#define ORRERY_RECORDS_ORDER_LINES_H

/* The environment variable that gives the window the descriptor of its end of the socket. */
#define ORDER_LINES_VARIABLE "ORRERY_ORDERS_FD"
#define ORDER_LINES_BYTES    1024U
/* The environment variable that names the first cell that is shown, if the file has several. */
#define ORDER_LINES_CELL_VARIABLE "ORRERY_SHOWN_CELL"

#define ORDER_LINES_ORDER    "order "
#define ORDER_LINES_EXTEND   "extend "
#define ORDER_LINES_UNDO     "undo"
#define ORDER_LINES_SAVE     "save"
#define ORDER_LINES_NEXT     "next"
#define ORDER_LINES_PREVIOUS "previous"
#define ORDER_LINES_CELL     "cell "
#define ORDER_LINES_AGAIN    "again "
#define ORDER_LINES_SAID     "said "

#endif

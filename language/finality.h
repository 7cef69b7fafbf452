/* language/finality.h - says for each kind of property whether its value could still have grown when
 * the run ended.
 *
 * For example, a run ends when a VM has been down for 5 s. The length of that outage is then *open*: 5
 * s is only a lower bound. A value that is not open is *final*. Each property that is a quantity names
 * one of the rules below (property_table.h), and checks/judge/expectations/open_values.c applies the
 * rule. Words, flags and instants describe the present, and are always final. */
#ifndef ORRERY_LANGUAGE_FINALITY_H
#define ORRERY_LANGUAGE_FINALITY_H

/* Each row has the constant, and the words of the manual for when the value is open. */
/* clang-format off */
#define FINALITY_LIST(ROW) \
    /* It describes the present, or has a value only once its subject is complete. */ \
    ROW(FINAL_STATE, "") \
    /* It sums up routine work, so it depends on the length of any run. */ \
    ROW(FINAL_WORK, "") \
    /* It counts events that a healthy, idle world does not have. */ \
    ROW(FINAL_EVENTS, "") \
    ROW(OPEN_GROWING, "while it grows") \
    ROW(OPEN_DOWN, "while the VM is down") \
    ROW(OPEN_PAUSED, "while the VM stands still") \
    ROW(OPEN_PAUSED_UNASKED, "while the VM stands still, unless the file expects that") \
    ROW(OPEN_MOVE_PAUSED, "while a migration has left a VM paused") \
    ROW(OPEN_STALLED, "while the VM waits for a disk, or is down") \
    ROW(OPEN_UNREAD, "while the records cannot be read") \
    ROW(OPEN_SILENT, "while its last requests have no answer") \
    ROW(OPEN_LOSING, "while it goes on without answers") \
    ROW(OPEN_VACANT, "while there is no holder or coordinator") \
    ROW(OPEN_OVERDUE, "while a cycle is overdue") \
    ROW(OPEN_RESYNCING, "during a comparison") \
    ROW(OPEN_SPLIT, "while the VM runs at two sites") \
    ROW(OPEN_MERGING, "during a merge") \
    ROW(OPEN_UNREPAIRED, "while the mirror lacks a copy") \
    ROW(OPEN_LACKING_PAGES, "while a post-copy lacks pages, unless the file expects its failure") \
    ROW(OPEN_UNFINISHED, "until it has ended") \
    ROW(OPEN_UNSUCCESSFUL, "unless it has succeeded")
/* clang-format on */

#define FINALITY_CONSTANT(constant, words) constant,
enum finality { FINALITY_LIST(FINALITY_CONSTANT) };
#undef FINALITY_CONSTANT

#endif

/* testbed/language/guest_records.h - what the software of guests says and does (testbed/agents).
 *
 * The origin is the VM, or the action that runs the command or has the operation. */
#ifndef ORRERY_TESTBED_GUEST_RECORDS_H
#define ORRERY_TESTBED_GUEST_RECORDS_H

#include "rt/record_list.h"
#include "sim/recording/record.h"

/* clang-format off */
#define GUEST_RECORD_LIST(KIND, FIELD)                                                             \
    KIND(GUEST_BOOTS, guest_boots, "guest.boots", ,                                                \
         "A guest begins to boot its image.", .text = "digest")                                    \
    KIND(GUEST_BOOTED, guest_booted, "guest.booted", ,                                             \
         "A guest with an image has booted, and starts its services.")                             \
    KIND(GUEST_SERVICE, guest_service, "guest.service",                                            \
         FIELD(service, NUMBER) FIELD(state, NUMBER) FIELD(status, NUMBER),                        \
         "A service of a guest changes its state.", .text = "name")                                \
    KIND(GUEST_OUTPUT, guest_output, "guest.output", FIELD(service, NUMBER),                       \
         "A service, or else (-1) the command of an action, wrote a line.", .text = "line")        \
    KIND(GUEST_PROBE, guest_probe, "guest.probe", FIELD(service, NUMBER) FIELD(status, NUMBER),    \
         "The `ready` of a service failed, with another last line than before.", .text = "line")   \
    KIND(GUEST_EXIT, guest_exit, "guest.exit",                                                     \
         FIELD(status, NUMBER) FIELD(has_value, FLAG) FIELD(value, NUMBER),                        \
         "The command of an `exec` or a client ended, and perhaps printed a number.")              \
    KIND(GUEST_OPERATION, guest_operation, "guest.operation",                                      \
         FIELD(process, NUMBER) FIELD(type, NUMBER) FIELD(f, NUMBER) FIELD(key, NUMBER)            \
         FIELD(has_value, FLAG) FIELD(value, NUMBER),                                              \
         "An operation of a workload is invoked, or has ended.", .text = "server")                 \
    KIND(GUEST_LISTED, guest_listed, "guest.listed", FIELD(first, NUMBER) FIELD(last, NUMBER),     \
         "The list that succeeds next has these values.")                                          \
    KIND(GUEST_ASSERTION, guest_assertion, "guest.assertion",                                      \
         FIELD(kind, NUMBER) FIELD(hit, FLAG) FIELD(condition, FLAG),                              \
         "A program declared an assertion, or met it in a new way.", .text = "message")            \
    KIND(GUEST_EVENT, guest_event, "guest.event", ,                                                \
         "A program said something else on the channel; or the details of the assertion that "     \
         "has just failed.", .text = "json")                                                       \
    KIND(GUEST_REFUSED, guest_refused, "guest.refused", FIELD(flooded, FLAG),                      \
         "What a guest wrote was dropped, or it has flooded its channel.", .text = "what")
/* clang-format on */

enum guest_record { RECORD_CONSTANTS(GUEST_RECORD_LIST) GUEST_RECORDS };
RECORD_STRUCTS(GUEST_RECORD_LIST)
extern const struct record_kind guest_record_kinds[GUEST_RECORDS];

enum guest_assertion { GUEST_ALWAYS, GUEST_SOMETIMES, GUEST_REACHABLE, GUEST_UNREACHABLE };

/* Whether it shows a bug, and whether it shows what was hoped for. */
bool guest_assertion_fails(const struct guest_assertion_fields *said);
bool guest_assertion_is_met(const struct guest_assertion_fields *said);

#endif

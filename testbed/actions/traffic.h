/* testbed/actions/traffic.h - what ping, request, tcp-bulk and video share. */
#ifndef ORRERY_TESTBED_TRAFFIC_H
#define ORRERY_TESTBED_TRAFFIC_H

#include "base/report_text.h"
#include "language/schema_maps.h"
#include "report/storage/fault_log.h"
#include "report/summary/teller.h"
#include "testbed/run/timeline/timeline_item.h"
#include "vm/traffic/traffic.h"

#define FROM_TO(type_name, what, to_parts, to_meaning)                                             \
    {.name = "from",                                                                               \
     AT(type_name, from),                                                                          \
     .type = SCHEMA_PART,                                                                          \
     .parts = ANY_MACHINE,                                                                         \
     .required = true,                                                                             \
     .meaning = "The machine that " what "."},                                                     \
        {.name = "to",                                                                             \
         AT(type_name, to),                                                                        \
         .type = SCHEMA_PART,                                                                      \
         .parts = (to_parts),                                                                      \
         .required = true,                                                                         \
         .meaning = (to_meaning)},                                                                 \
    {                                                                                              \
        .name = "over", AT(type_name, over), .type = SCHEMA_INDEX,                                 \
        .parts = PART(SCENARIO_NETWORK),                                                           \
        .derived = "the first of the sender's networks that the other end is on",                  \
        .meaning = "The network it goes over."                                                     \
    }

#define ANY_END "The machine at the other end: a VM, a node or a client."

/* The two ends of an item's traffic, and its network. */
struct traffic_way {
    struct scenario_part from, to;
    uint32_t over;
};

/* Checks that both ends reach the network `*over`, or chooses a network if none is given. */
void traffic_decide_over(const struct scenario *scenario, const struct yaml_node *source,
                         struct scenario_part from, struct scenario_part to, uint32_t *over,
                         struct diagnostics *diagnostics);
/* Returns the description of one end that vm/traffic/traffic.h needs. */
struct traffic_end traffic_end_of(struct timeline_item *item, struct scenario_part part);
/* Returns the item's options that all kinds of traffic in vm/traffic/traffic.h share. Unless
 * `source` has the key `over`, the traffic goes to the address that its target has at present. */
struct traffic_common traffic_common_of(struct timeline_item *item, const struct yaml_node *source,
                                        struct traffic_way way);
/* Returns the value of a property of a `ping` or `request` item. */
struct expression_value traffic_value(const struct judge *judge, struct scenario_part part,
                                      const struct property_row *property);

/* Appends the longest gap between replies, as in "; longest gap 1.2 s, from 5.000 s". */
void traffic_add_gap(const struct teller *teller, const struct judge_ping *ping,
                     struct report_text *text);
/* Adds the sentence `text` about traffic whose longest wait was `wait`. A wait of a second or more
 * is harm, and the sentence then says which end had no link, if that is why. */
void traffic_say(const struct teller *teller, struct report_text *text, struct traffic_way way,
                 struct period wait);

#endif

/* cluster/orders/orders_records.c - their names, fields and meanings. */
#include "cluster/orders/orders_records.h"

const struct rt_record_kind orders_record_kinds[ORDERS_RECORDS] = {
    [ORDERS_TAKEN] = {.name = "order.taken",
                      .meaning = "An order about a host is in the cluster database, or in the "
                                 "node's store.",
                      .fields = {{"order", RT_UNIT_NUMBER}}},
    [ORDERS_DROPPED] = {.name = "order.dropped",
                        .meaning = "The node no longer tries to take an order. If it is in doubt, "
                                   "an earlier proposal may still be committed.",
                        .fields = {{"order", RT_UNIT_NUMBER}, {"in_doubt", RT_UNIT_FLAG}},
                        .text = "why"},
    [ORDERS_MOVES] = {.name = "order.moves",
                      .meaning = "The node begins a migration that an order has planned.",
                      .fields = {{"order", RT_UNIT_NUMBER},
                                 {"vm", RT_UNIT_NUMBER},
                                 {"source", RT_UNIT_NUMBER},
                                 {"target", RT_UNIT_NUMBER}},
                      .text = "VM"},
    [ORDERS_MOVE_FAILS] = {.name = "order.move-fails",
                           .meaning = "Such a migration cannot begin, or its source was removed.",
                           .fields = {{"order", RT_UNIT_NUMBER},
                                      {"vm", RT_UNIT_NUMBER},
                                      {"source", RT_UNIT_NUMBER},
                                      {"target", RT_UNIT_NUMBER}},
                           .text = "why"},
    [ORDERS_STAYS] = {.name = "order.stays",
                      .meaning = "The cluster finds no target for a VM of an order.",
                      .fields = {{"order", RT_UNIT_NUMBER}, {"vm", RT_UNIT_NUMBER}},
                      .text = "why"},
    [ORDERS_ENDS] = {.name = "order.ends",
                     .meaning = "An order has ended. Its migrations have results of their own.",
                     .fields = {{"order", RT_UNIT_NUMBER}, {"failed", RT_UNIT_FLAG}},
                     .text = "why"},
};

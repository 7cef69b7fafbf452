#include "language/timeline/scenario_segments.h"

#include "language/schema_maps.h"
#include "language/storage/scenario_places.h"
#include "language/vms/scenario_vms.h"
#include "nic/tcp/tcp_phase.h"
#include "sim/assert.h"

/* A choice comes before those that include it. */
const struct schema_choice scenario_phase_choices[] = {
    {"syn", 1 << TCP_PHASE_SYN, "the first step of the handshake"},
    {"syn-ack", 1 << TCP_PHASE_SYN_ACK, "its second step"},
    {"handshake-ack", 1 << TCP_PHASE_HANDSHAKE_ACK, "its third step, if that has no data"},
    {"first-data", 1 << TCP_PHASE_FIRST_DATA, "the sender's first data on a connection"},
    {"turn", 1 << TCP_PHASE_TURN, "later data that follows data in the other direction"},
    {"data", TCP_PHASES_WITH_DATA, "any data"},
    {"fin", 1 << TCP_PHASE_FIN, "a FIN without data"},
    {0}};

const struct schema_choice *scenario_phase_choice(int phases)
{
    const struct schema_choice *choice = scenario_phase_choices;
    while ((choice->value & phases) != phases) {
        choice++;
        SIM_ASSERT(choice->word != NULL);
    }
    return choice;
}

bool scenario_is_pc(const struct scenario *scenario, struct scenario_part part)
{
    return part.kind == SCENARIO_VM && scenario->vms[part.index].guest.machine == SCENARIO_PC;
}

static bool connects(const struct scenario_connection *connection, struct scenario_part client,
                     struct scenario_part server)
{
    return scenario_same_part(connection->from, client) &&
           scenario_same_part(connection->to, server);
}

bool scenario_targets_own_connection(const struct scenario_item *item)
{
    const struct scenario_fault *fault = &item->action.fault;
    const struct scenario_segment *segment = &item->segment;
    if (item->trigger != SCENARIO_SEGMENT || item->kind != SCENARIO_FAULT ||
        fault->target != SCENARIO_FAULT_CONNECTION || fault_is(fault, FAULT_REFUSES)) {
        return false;
    }
    return fault->connection.nth == QUANTITY_ABSENT && fault->connection.port == segment->port &&
           (connects(&fault->connection, segment->from, segment->to) ||
            connects(&fault->connection, segment->to, segment->from));
}

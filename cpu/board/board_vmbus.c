/* cpu/board/board_vmbus.c - joins the VMBus to the hypervisor's interface, and to the board's ports. */
#include "cpu/board/board_private.h"

#define VMBUS_SOURCE       2u /* The synthetic interrupt source (SINT) of the VMBus. */
#define VMBUS_MESSAGE_TYPE 1u

static bool post(void *context, uint32_t processor, const uint8_t *message, uint32_t bytes)
{
    const struct board *board = context;
    return hyperv_post(board->hyperv, processor, VMBUS_SOURCE, VMBUS_MESSAGE_TYPE, message, bytes);
}

/* Signals a channel to the guest. The signal is dropped if the guest has no event page. */
static void signal_channel(void *context, uint32_t processor, uint32_t channel)
{
    const struct board *board = context;
    (void)hyperv_signal(board->hyperv, processor, VMBUS_SOURCE, channel);
}

static uint64_t reference_time(void *context)
{
    const struct board *board = context;
    return hyperv_reference_time(board->hyperv);
}

static sim_time wall_clock(void *context)
{
    const struct board *board = context;
    return board->ports->wall_clock != NULL ? board->ports->wall_clock(board->context)
                                            : board->rtc.offset_s * SIM_S + board_now(board);
}

/* Passes a VMBus event to the board's owner. */
static void tell(void *context, const struct vmbus_news *news)
{
    const struct board *board = context;
    if (board->ports->vmbus != NULL) {
        board->ports->vmbus(board->context, news);
    }
}

/* Returns the status of a VMBus hypercall, and ends the board's run if the call produced output. */
static enum hyperv_status end_call(struct board *board, bool has_connection)
{
    if (vmbus_take_output(board->vmbus)) {
        board_leave(board);
    }
    return has_connection ? HYPERV_SUCCESS : HYPERV_INVALID_CONNECTION;
}

static enum hyperv_status on_message(void *context, uint32_t connection, uint32_t type,
                                     const uint8_t *payload, uint32_t bytes)
{
    struct board *board = context;
    (void)type;
    return end_call(board, vmbus_message(board->vmbus, connection, payload, bytes));
}

static enum hyperv_status on_event(void *context, uint32_t connection, uint32_t flag)
{
    struct board *board = context;
    (void)flag;
    return end_call(board, vmbus_signal(board->vmbus, connection));
}

void board_add_vmbus(struct board *board)
{
    static const struct hyperv_parent parent = {on_message, on_event};
    board->vmbus = vmbus_new(&(struct vmbus_options){
        .memory = board->memory,
        .processors = board->processor_count,
        .host = {post, signal_channel, reference_time, wall_clock, tell, board},
        .ports = board->ports,
        .context = board->context,
    });
    hyperv_connect(board->hyperv, &parent, board);
}

struct vmbus *board_vmbus(struct board *board)
{
    return board->vmbus;
}

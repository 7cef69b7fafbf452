/* testbed/real/tap.c - converts between the frames of guests and the bytes on a TAP device. */
#include "testbed/real/tap.h"

#include "nic/frame_bytes.h"
#include "rt/posix_node.h"
#include "testbed/real/clock.h"
#include "testbed/real/network.h"

#include <fcntl.h>
#include <linux/ethtool.h>
#include <linux/if_tun.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

/* The first two ports of a virtual switch, as world_build.c adds them. */
enum { UPLINK, HOST };

struct tap {
    struct process *process;
    int fd; /* The TAP device, or -1 to drop all frames. */
    struct frame_sink guests;
    uint8_t bytes[FRAME_BYTES_MAX];
    uint32_t length; /* The length of the frame that was last read into `bytes`. */
};

static void send_frame(void *context, struct frame *frame)
{
    const struct tap *tap = context;
    struct net *net = &tap->process->world->net;
    uint8_t bytes[FRAME_BYTES_MAX];
    if (tap->fd >= 0) {
        /* A failed write is just a lost frame. */
        (void)!write(tap->fd, bytes, frame_bytes(net, frame, bytes));
    }
    frame_free(net->frames, net->pages, frame);
}

/* Passes the frame that was read to the guests. Frames that the parser does not know, such as
 * IPv6, are dropped because guests do not use them. */
static void deliver(void *context)
{
    struct tap *tap = context;
    struct net *net = &tap->process->world->net;
    struct frame *frame = frame_new(net->frames);
    if (frame_parse(net, tap->bytes, tap->length, frame) == FRAME_OK) {
        tap->guests.receive(tap->guests.context, frame);
    } else {
        frame_free(net->frames, net->pages, frame);
    }
}

static void receive_frames(struct rt *rt, void *context)
{
    struct tap *tap = context;
    struct posix_watch *watch = posix_watch_new(rt, tap->fd);
    SIM_ASSERT(watch != NULL);
    while (posix_watch_wait(watch, RT_FOREVER) == RT_OK) {
        ssize_t length = read(tap->fd, tap->bytes, sizeof tap->bytes);
        if (length > 0) {
            tap->length = (uint32_t)length;
            clock_call(tap->process, deliver, tap);
        }
    }
}

/* Queries the device's carrier, which makes Linux notify the bridge of it now instead of within
 * a second. */
static void announce_carrier(struct ifreq *request)
{
    struct ethtool_value value = {.cmd = ETHTOOL_GLINK};
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    request->ifr_data = (void *)&value;
    (void)ioctl(fd, SIOCETHTOOL, request);
    (void)close(fd);
}

static int open_device(uint32_t nic)
{
    struct ifreq request = {.ifr_flags = IFF_TAP | IFF_NO_PI};
    (void)snprintf(request.ifr_name, sizeof request.ifr_name, NETWORK_TAP, nic);
    int fd = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
    bool is_attached = fd >= 0 && ioctl(fd, TUNSETIFF, &request) == 0;
    /* This cannot fail, since `ip` created the device with the same calls. */
    SIM_ASSERT(is_attached);
    announce_carrier(&request);
    return fd;
}

void tap_connect(struct process *process)
{
    struct arena *arena = &process->world->arena;
    struct tap *nowhere = arena_alloc(arena, sizeof *nowhere);
    nowhere->process = process;
    nowhere->fd = -1;
    for (uint32_t i = 0; i < process->machine->link_count; i++) {
        struct ether_switch *own = process->machine->links[i]->virtual_switch;
        struct tap *tap = nowhere;
        if (own == NULL) {
            continue;
        }
        if (process->plan->has_taps) {
            tap = arena_alloc(arena, sizeof *tap);
            tap->process = process;
            tap->fd = open_device(i);
            tap->guests = ether_switch_port(own, UPLINK);
            process_spawn(process, "tap", receive_frames, tap);
        }
        ether_switch_set_out(own, UPLINK, (struct frame_sink){send_frame, tap});
        ether_switch_set_out(own, HOST, (struct frame_sink){send_frame, nowhere});
    }
}

/* cpu/devices/ports.h - how the devices of a PC reach the world, whichever bus they are on. */
#ifndef ORRERY_CPU_DEVICES_PORTS_H
#define ORRERY_CPU_DEVICES_PORTS_H

#include "sim/pages/rope.h"

#define BOARD_NICS_MAX  8u
#define BOARD_DISKS_MAX 16u
#define BOARD_SCSI_MAX  4u /* The maximum number of SCSI controllers. */
#define BOARD_SCSI_LUNS 64u

/* The callbacks through which devices reach outside the VM. The board's owner provides them.
 * They are called within board_run or board_disk_done, at board_now. */
struct board_disk_request;
struct vmbus_news;
struct board_ports {
    /* Transmits a frame from NIC `nic`. The frame is borrowed and has no preamble or FCS. */
    void (*send)(void *context, uint32_t nic, const uint8_t *frame, uint32_t bytes);
    /* Starts a disk request. The owner calls board_disk_done later, never from within this call.
     * Whole pages are passed as handles. */
    void (*disk)(void *context, uint32_t disk, struct board_disk_request *request);
    /* Receives a byte that the guest wrote to a serial port (0, 1) or to port 0xE9 (2). */
    void (*console)(void *context, uint32_t port, uint8_t byte);
    void (*post_code)(void *context, uint8_t code);
    /* Reports that the board has stopped: the guest wrote to port 0xF4 or powered off. */
    void (*exit)(void *context, uint32_t value);
    /* Reports a VMBus event. May be NULL. */
    void (*vmbus)(void *context, const struct vmbus_news *news);
    /* Returns the host's time in nanoseconds since 1970. If it is NULL, the board's RTC is used. */
    sim_time (*wall_clock)(void *context);
    /* A program made the hypercall of cpu/x86/x86_channel.h; returns the answer. May be NULL. */
    uint64_t (*channel)(void *context, uint32_t what, uint64_t address, uint64_t length);
};

enum board_disk_op { BOARD_READ, BOARD_WRITE, BOARD_FLUSH };
/* A disk request, in sectors of 512 bytes. The board owns the struct, which is valid until the
 * request is done. Write data is a snapshot of RAM at submission, with one slice for each whole
 * page. */
struct board_disk_request {
    enum board_disk_op op;
    uint64_t sector;
    uint32_t sectors;
    struct rope data; /* The data to write. For a read, the owner appends `sectors` sectors. */
    /* The guest-physical addresses of a write's first and last byte, or 0. Only virtio sets them. */
    uint64_t first_address, last_address;
    bool fua;           /* The write must be durable before it completes. */
    bool failed;        /* to be set before board_disk_done */
    uint32_t tag, slot; /* Private to the board. */
};

/* What is in a slot of a SCSI controller. Requests name it as BOARD_DISKS_MAX + number. */
struct board_scsi_disk {
    uint32_t number;
    uint64_t sectors; /* 0: there is no disk */
};

/* The hypervisor's side of a memory balloon. */
struct board_balloon_host {
    /* Returns whether the balloon may change now, with the guest taking up to `pages` back. */
    bool (*allows)(void *context, uint64_t pages);
    void (*resized)(void *context, uint64_t ballooned_pages);
    /* Reports how many more pages the guest could allocate without swapping. */
    void (*reported)(void *context, uint64_t available_pages);
    void *context;
};

#endif

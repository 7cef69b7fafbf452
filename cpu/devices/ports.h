/* cpu/devices/ports.h - how the devices of a PC reach the world, whichever bus they are on. */
#ifndef ORRERY_CPU_DEVICES_PORTS_H
#define ORRERY_CPU_DEVICES_PORTS_H

#include "sim/pages/rope.h"

#define BOARD_NICS_MAX  8u
#define BOARD_DISKS_MAX 16u
#define BOARD_SCSI_MAX  4u /* controllers */
#define BOARD_SCSI_LUNS 64u

/* What lies outside of the VM; filled in by whoever owns the board. Called within board_run or board_disk_done, at board_now. */
struct board_disk_request;
struct vmbus_news;
struct board_ports {
    /* A frame leaves NIC `nic`: without preamble and FCS; borrowed. */
    void (*send)(void *context, uint32_t nic, const uint8_t *frame, uint32_t bytes);
    /* A disk request; board_disk_done is called for it later, never from within. Pages are handles where they are whole. */
    void (*disk)(void *context, uint32_t disk, struct board_disk_request *request);
    /* What the guest wrote to a serial port (0, 1) or to port 0xE9 (2). */
    void (*console)(void *context, uint32_t port, uint8_t byte);
    void (*post_code)(void *context, uint8_t code);
    /* Port 0xF4, or the machine was switched off by software; the board has stopped. */
    void (*exit)(void *context, uint32_t value);
    /* Something happened on the VMBus. May be NULL. */
    void (*vmbus)(void *context, const struct vmbus_news *news);
    /* The host's time, in nanoseconds since 1970. NULL: it is that of the board's RTC. */
    sim_time (*wall_clock)(void *context);
    /* A program made the hypercall of cpu/x86/x86_channel.h; returns the answer. May be NULL. */
    uint64_t (*channel)(void *context, uint32_t what, uint64_t address, uint64_t length);
};

enum board_disk_op { BOARD_READ, BOARD_WRITE, BOARD_FLUSH };
/* The board's storage until it is done. Sectors of 512 bytes. What is written is RAM as it was when the guest asked; whole pages are whole slices. */
struct board_disk_request {
    enum board_disk_op op;
    uint64_t sector;
    uint32_t sectors;
    struct rope data;   /* write: to be read; read: whoever answers appends `sectors` of them */
    bool fua;           /* write: it has to be durable before it is done */
    bool failed;        /* to be set before board_disk_done */
    uint32_t tag, slot; /* the board's */
};

/* What is in a slot of a SCSI controller. Requests name it as BOARD_DISKS_MAX + number. */
struct board_scsi_disk {
    uint32_t number;
    uint64_t sectors; /* 0: there is no disk */
};

/* The hypervisor's side of a memory balloon. */
struct board_balloon_host {
    /* Whether the balloon may change now, with the guest taking up to so many pages back. */
    bool (*allows)(void *context, uint64_t pages);
    void (*resized)(void *context, uint64_t ballooned_pages);
    /* The guest could allocate so many more pages without swapping. */
    void (*reported)(void *context, uint64_t available_pages);
    void *context;
};

#endif

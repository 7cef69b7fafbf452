/* words/fault_kinds.h - the kinds of faults, by the numbers that recordings have.
 * testbed/language/fault_table.h says how to add one. */
#ifndef ORRERY_TESTBED_FAULT_KINDS_H
#define ORRERY_TESTBED_FAULT_KINDS_H

enum fault_kind {
    FAULT_DOWN,   /* link: all that has not arrived is lost, nothing is taken */
    FAULT_LOSS,   /* link: each arriving frame is lost with this probability, ppb */
    FAULT_DELAY,  /* link: added to the delay, ns */
    FAULT_RATE,   /* link: this rate instead, bit/s */
    FAULT_QUEUE,  /* link: this queue limit instead, bytes */
    FAULT_CRASH,  /* machine: power is gone; with `for:`, comes back after it */
    FAULT_FREEZE, /* machine: hangs, and thaws after `for:` */
    FAULT_REBOOT, /* machine: a new incarnation at once; with `for:`, crash now and power on after it */
    /* More of links: nic/link/link_fault.h has the models. */
    FAULT_FLAP,             /* down and up again and again */
    FAULT_BURSTS,           /* loss in two states */
    FAULT_DUPLICATE,        /* this share of frames comes twice, ppb */
    FAULT_CORRUPT,          /* this share fails its checksum, ppb */
    FAULT_CORRUPT_REPAIRED, /* this share has another payload and right checksums, ppb */
    FAULT_REORDER,          /* this share is held for a time and overtaken, ppb */
    FAULT_JITTER,           /* each frame takes up to this much longer, ns */
    FAULT_BLACK_HOLE,       /* longer IP packets vanish, bytes */
    /* Of NICs, named by their links. */
    FAULT_RING,  /* the receive ring has this many places instead */
    FAULT_STALL, /* nobody takes frames from the receive ring */
    FAULT_HANG,  /* neither sends nor receives, and is reset at the end */
    FAULT_RESET, /* loses its ring and its queue, at once */
    /* Of machines. */
    FAULT_CLAIMS, /* answers for the address of another */
    /* Of switches; crash and reboot of machines are theirs too. */
    FAULT_FORGET,               /* loses its table, at once */
    FAULT_TABLE,                /* the table has this many places instead */
    FAULT_STALE,                /* learns nothing and keeps what it knows */
    FAULT_LOSE_ANNOUNCEMENTS,   /* this share of gratuitous ARPs is lost, ppb */
    FAULT_REPEAT_ANNOUNCEMENTS, /* each gratuitous ARP comes this many times more */
    /* Of what goes between two groups of machines; loss and delay are theirs too. */
    FAULT_PARTITION, /* nothing goes */
    /* Of clocks and processors (testbed/run/fault_machines.h). */
    FAULT_CLOCK_STEP,   /* machine: the wall clock jumps, ns; for good */
    FAULT_CLOCK_OFFSET, /* machine: the wall clock is off by this, ns, and right again at the end */
    FAULT_CLOCK_DRIFT,  /* machine: the oscillator runs at this rate instead, ppb */
    FAULT_CLOCK_STROBE, /* machine: the wall clock jumps by this and back, again and again, ns */
    FAULT_STEAL,        /* VM: this share of its processor time is taken away, ppb */
    FAULT_SLOW,         /* node: its cores lack this share of their speed, ppb */
    /* Of TCP connections (testbed/run/fault_connections.h). */
    FAULT_TCP_RESET,       /* a reset that counts is injected */
    FAULT_TCP_BLIND_RESET, /* one that does not, in the window (RFC 5961) */
    FAULT_TCP_HALF_OPEN,   /* an end forgets them */
    FAULT_TCP_REFUSE,      /* new ones are refused */
    FAULT_TCP_HANG,        /* new ones get no answer */
    /* Of disks (san/disk/disk.h has what each does). */
    FAULT_DISK_LATENCY,  /* each request takes so much longer, ns */
    FAULT_DISK_STALL,    /* none is done until the end */
    FAULT_DISK_THROTTLE, /* not faster than this, bit/s */
    FAULT_READ_ERRORS,   /* this share of requests, ppb, as of all that follow */
    FAULT_WRITE_ERRORS,
    FAULT_FLUSH_ERRORS,
    FAULT_ROT,
    FAULT_TORN_WRITES,
    FAULT_PHANTOM_WRITES,
    FAULT_MISDIRECTED_WRITES,
    FAULT_STALE_READS,
    FAULT_LYING_FLUSHES,
    /* Of LUNs: what an array's target does to this share of commands, ppb (san/iscsi/iscsi_target.h). */
    FAULT_BUSY,
    FAULT_TASK_SET_FULL,
    FAULT_LOST_REPLIES,
    /* Of arrays (san/iscsi/iscsi_array.h). */
    FAULT_FAIL_OVER,    /* the active controller hands over, at once */
    FAULT_TARGET_RESET, /* its target is reset, at once */
    /* Of the memory of nodes. */
    FAULT_MEMORY_PRESSURE,    /* the host needs this share of its RAM for itself, ppb */
    FAULT_FAILED_ALLOCATIONS, /* this share of its software's allocations fails, ppb */
    FAULT_MEMORY_ERROR,       /* an uncorrectable error kills one of its VMs, at once */
    /* Of node software and what it keeps. */
    FAULT_SERVICE_CRASH, /* node: its cluster service is dead until the end */
    FAULT_CALL_FAILS,   /* machine: the call at which it starts, and all like it, return an error */
    FAULT_CALL_HANGS,   /* machine: they wait for its end */
    FAULT_STORE_ERRORS, /* machine: this share of the writes to its store fails, ppb */
    FAULT_STORE_FULL,   /* machine: its store takes nothing more */
    FAULT_STORE_LATENCY, /* machine: each write to it takes so much longer, ns */
    FAULT_DISK_DEAD,     /* disk: every request fails */
    /* Of PC guests. */
    FAULT_KILL,      /* VM: the processes of a service die; with `for:`, it stays down so long */
    FAULT_PAUSE,     /* VM: they stand still */
    FAULT_STUTTER,   /* VM: its processors stall for random times up to this, ns */
    FAULT_DISK_FULL, /* VM: /data has no room */
    FAULT_DAMAGE,    /* VM: a byte of a file changes, at once */
    FAULT_PREEMPT,   /* VM: its threads are preempted for random times up to this, ns */
    FAULT_KINDS
};

#endif

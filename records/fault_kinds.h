/* records/fault_kinds.h - the fault kinds, whose numbers are stored in recordings.
 * language/timeline/fault_table.h says how to add a kind. */
#ifndef ORRERY_RECORDS_FAULT_KINDS_H
#define ORRERY_RECORDS_FAULT_KINDS_H

enum fault_kind {
    FAULT_DOWN,   /* link: frames in flight are lost, and no new ones are accepted */
    FAULT_LOSS,   /* link: each arriving frame is lost with this probability, ppb */
    FAULT_DELAY,  /* link: added to the delay, ns */
    FAULT_RATE,   /* link: the rate is replaced by this value, bit/s */
    FAULT_QUEUE,  /* link: the queue limit is replaced by this value, bytes */
    FAULT_CRASH,  /* machine: loses power; with `for:`, power returns after that time */
    FAULT_FREEZE, /* machine: hangs, and thaws after `for:` */
    FAULT_REBOOT, /* machine: restarts at once; with `for:`, loses power for that time */
    /* More faults of links. nic/link/link_fault.h has the models. */
    FAULT_FLAP,      /* the link goes down and up repeatedly */
    FAULT_BURSTS,    /* frames are lost in bursts (a two-state model) */
    FAULT_DUPLICATE, /* this share of frames comes twice, ppb */
    FAULT_CORRUPT,   /* this share of frames fails its checksum, ppb */
    /* this share of frames has a changed payload and valid checksums, ppb */
    FAULT_CORRUPT_REPAIRED,
    FAULT_REORDER,    /* this share of frames is held for a time and overtaken, ppb */
    FAULT_JITTER,     /* each frame takes up to this much longer, ns */
    FAULT_BLACK_HOLE, /* IP packets longer than this are dropped silently, bytes */
    /* Faults of NICs, which are named by their links. */
    FAULT_RING,  /* the receive ring has this many slots */
    FAULT_STALL, /* no frames are taken from the receive ring */
    FAULT_HANG,  /* the NIC neither sends nor receives, and is reset at the end */
    FAULT_RESET, /* the NIC loses its ring and its queue, at once */
    /* Faults of machines. */
    FAULT_CLAIMS, /* the machine answers for the address of another machine */
    /* Faults of switches. FAULT_CRASH and FAULT_REBOOT apply to switches too. */
    FAULT_FORGET,               /* the switch loses its address table, at once */
    FAULT_TABLE,                /* the address table has this many entries */
    FAULT_STALE,                /* the switch learns no addresses and keeps its old entries */
    FAULT_LOSE_ANNOUNCEMENTS,   /* this share of gratuitous ARPs is lost, ppb */
    FAULT_REPEAT_ANNOUNCEMENTS, /* each gratuitous ARP is repeated this many times */
    /* Faults of the traffic between two groups of machines. FAULT_LOSS and FAULT_DELAY apply
     * here too. */
    FAULT_PARTITION, /* no traffic passes */
    /* Faults of clocks and processors (testbed/run/faults/fault_machines.h). */
    FAULT_CLOCK_STEP,   /* machine: the wall clock jumps permanently, ns */
    FAULT_CLOCK_OFFSET, /* machine: the wall clock is off by this, ns, and right again at the end */
    FAULT_CLOCK_DRIFT,  /* machine: the oscillator runs at this rate instead, ppb */
    FAULT_CLOCK_STROBE, /* machine: the wall clock jumps by this and back, again and again, ns */
    FAULT_STEAL,        /* VM: this share of its processor time is taken away, ppb */
    FAULT_SLOW,         /* node: its cores lack this share of their speed, ppb */
    /* Faults of TCP connections (testbed/run/faults/fault_connections.h). */
    FAULT_TCP_RESET,       /* a valid reset is injected */
    FAULT_TCP_BLIND_RESET, /* an inexact reset within the window is injected (RFC 5961) */
    FAULT_TCP_HALF_OPEN,   /* one end forgets the connections */
    FAULT_TCP_REFUSE,      /* new connections are refused */
    FAULT_TCP_HANG,        /* new connections get no answer */
    /* Faults of disks. san/disk/disk.h describes each. */
    FAULT_DISK_LATENCY,  /* each request takes this much longer, ns */
    FAULT_DISK_STALL,    /* no request completes until the fault ends */
    FAULT_DISK_THROTTLE, /* throughput is limited to this rate, bit/s */
    FAULT_READ_ERRORS,   /* this and the following disk faults affect a share of requests, ppb */
    FAULT_WRITE_ERRORS,
    FAULT_FLUSH_ERRORS,
    FAULT_ROT,
    FAULT_TORN_WRITES,
    FAULT_PHANTOM_WRITES,
    FAULT_MISDIRECTED_WRITES,
    FAULT_STALE_READS,
    FAULT_LYING_FLUSHES,
    /* Faults of LUNs. An array's target applies each to a share of commands, in ppb
     * (san/iscsi/iscsi_target.h). */
    FAULT_BUSY,
    FAULT_TASK_SET_FULL,
    FAULT_LOST_REPLIES,
    /* Faults of arrays (san/iscsi/iscsi_array.h). */
    FAULT_FAIL_OVER,    /* the active controller hands over, at once */
    FAULT_TARGET_RESET, /* the array's target is reset, at once */
    /* Faults of the memory of nodes. */
    FAULT_MEMORY_PRESSURE,    /* the host needs this share of its RAM for itself, ppb */
    FAULT_FAILED_ALLOCATIONS, /* this share of the node software's allocations fails, ppb */
    FAULT_MEMORY_ERROR,       /* an uncorrectable error kills one of the node's VMs, at once */
    /* Faults of node software and its stored state. */
    FAULT_SERVICE_CRASH, /* node: its cluster service is dead until the end */
    FAULT_CALL_FAILS,    /* machine: the triggering call, and all matching calls, return an error */
    FAULT_CALL_HANGS,    /* machine: the matching calls block until the fault ends */
    FAULT_STORE_ERRORS,  /* machine: this share of the writes to its store fails, ppb */
    FAULT_STORE_FULL,    /* machine: its store accepts no more data */
    FAULT_STORE_LATENCY, /* machine: each write to its store takes this much longer, ns */
    FAULT_DISK_DEAD,     /* disk: every request fails */
    /* Faults of PC guests. */
    /* VM: the processes of a service die; with `for:`, the service stays down that long */
    FAULT_KILL,
    FAULT_PAUSE,     /* VM: the processes of a service are suspended */
    FAULT_STUTTER,   /* VM: its processors stall for random times up to this, ns */
    FAULT_DISK_FULL, /* VM: /data has no room */
    FAULT_DAMAGE,    /* VM: a byte of a file changes, at once */
    FAULT_PREEMPT,   /* VM: its threads are preempted for random times up to this, ns */
    /* Faults of fencing (testbed/run/faults/fencing.h). */
    FAULT_WATCHDOG_FAILS, /* VM: its watchdog does not reset it */
    FAULT_FENCE_DELAY,    /* VM: the requests of fence agents about it take this much longer, ns */
    FAULT_FENCE_FAILS,    /* VM: those requests fail */
    FAULT_FENCE_LIES,     /* VM: those requests succeed without effect */
    /* Faults of the TCP connections of PC guests. */
    FAULT_TCP_DROP,  /* the segment at which the item starts is lost */
    FAULT_TCP_STALL, /* all segments are lost */
    FAULT_CUT_OFF,   /* VM: all packets of an isolated container are lost */
    FAULT_TRUNCATE,  /* VM: a file loses its end, at once */
    /* VM: Linux writes a part of what is not synced; an enum write_back (guest_fault_words.h) */
    FAULT_WRITE_BACK,
    FAULT_KINDS
};

#endif

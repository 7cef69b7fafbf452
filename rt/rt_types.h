/* rt/rt_types.h - the values that the calls of rt/rt.h take, and the tables that a side fills in.
 *
 * Include rt/rt.h, not this file. */
#ifndef ORRERY_RT_RT_TYPES_H
#define ORRERY_RT_RT_TYPES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef int64_t rt_time; /* nanoseconds */
#define RT_FOREVER    INT64_MAX
#define RT_PAGE_BYTES 4096u
#define RT_BLOCKS /* Marks a function that may block. Its callers are marked too. */
#define RT_CHECKED    __attribute__((warn_unused_result))

#define RT_ERRORS(X)                                                                               \
    X(OK, "done")                                                                                  \
    X(TIMED_OUT, "the deadline passed")                                                            \
    X(CANCELLED, "the task was cancelled, or the object closed under it")                          \
    X(CLOSED, "the peer finished the stream")                                                      \
    X(RESET, "the connection was reset")                                                           \
    X(REFUSED, "the peer refused the connection")                                                  \
    X(UNREACHABLE, "no way leads to that address")                                                 \
    X(NO_MEMORY, "not enough memory")                                                              \
    X(NO_SPACE, "not enough space on the medium")                                                  \
    X(IN_USE, "the address or name is in use")                                                     \
    X(NOT_FOUND, "no such object")                                                                 \
    X(INVALID, "the arguments or the data are not valid")                                          \
    X(WRONG_STATE, "the object is in a state that does not allow this")                            \
    X(MISCOMPARE, "compare-and-write found other data")                                            \
    X(MEDIUM, "the medium failed")                                                                 \
    X(DENIED, "reserved by another, or write-protected")

#define RT_ERROR_NAME(name, text) RT_##name,
enum rt_error { RT_ERRORS(RT_ERROR_NAME) RT_ERROR_COUNT };
#undef RT_ERROR_NAME

struct rt;
struct rt_task;
struct rt_listener;
struct rt_stream;
struct rt_socket;
struct rt_disk;
struct rt_vm;

/* ---- values --------------------------------------------------------------------------------------------------------- */
struct rt_page {
    uint64_t v;
};
struct rt_slice {
    const void *bytes; /* The caller's bytes, or NULL if the data is in `page`. */
    struct rt_page page;
    uint32_t offset;
    uint32_t length;
};
/* The slices that a read fills in. The array is charged to the node's memory ledger, and reused
 * from call to call. Initialize with {0}. */
struct rt_slices {
    struct rt_slice *items;
    uint32_t count, capacity;
};
struct rt_address {
    uint32_t ip4; /* host order */
    uint16_t port;
};
/* A condition variable for tasks, embedded in its owner's struct. Initialize with {0}. */
struct rt_condition {
    void *waiters[2];
};
/* The state of rt_serial_enter for one lock. Initialize with {0}. */
struct rt_serial {
    rt_time entered_at, free_at;
};

struct rt_nic_info {
    char name[32];
    uint32_t ip4, gateway; /* In host byte order. A gateway of 0 means none. */
    uint8_t prefix_bits;
    bool up;                  /* it has a carrier */
    uint64_t bits_per_second; /* 0: not known */
    uint32_t mtu;
};
struct rt_load {
    uint32_t cores;
    rt_time cores_busy_ns; /* summed over all cores, guests included; only differences count */
    uint64_t pages, pages_free;
};

/* ---- records: what node software says happened (sim/recording/record.h has the meaning of units) ---- */
enum rt_unit {
    RT_UNIT_END,
    RT_UNIT_COUNT,
    RT_UNIT_PAGES,
    RT_UNIT_BYTES,
    RT_UNIT_NS,
    RT_UNIT_INSTANT,
    RT_UNIT_BPS,
    RT_UNIT_FLAG,
    RT_UNIT_NUMBER,
};
struct rt_record_kind {
    const char *name, *meaning;
    struct {
        const char *name;
        enum rt_unit unit;
    } fields[8];
    const char *text;
};

/* ---- disks ---- */
enum rt_disk_op {
    RT_DISK_READ,
    RT_DISK_WRITE,
    RT_DISK_FLUSH,
    RT_DISK_UNMAP,
    RT_DISK_WRITE_ZEROES,
    RT_DISK_BLOCK_STATUS,
    RT_DISK_COMPARE_AND_WRITE,
};
/* A disk request. The caller owns the struct and keeps it until it is done. Many may be in
 * flight, and they complete in any order. */
struct rt_disk_request {
    enum rt_disk_op op;
    bool fua;
    uint64_t sector; /* The first sector. Sectors have 512 bytes. */
    uint64_t sectors;
    /* A write borrows them until done. A read fills them in, and the caller releases them.
     * Compare-and-write has both halves. */
    struct rt_slices slices;
    /* Block status: the length of the uniform extent at `sector`. */
    uint64_t allocated_sectors;
    bool allocated; /* Block status: whether that extent is allocated. */
    bool done;
    enum rt_error error;
    struct rt_condition *completed; /* signalled when done, if not NULL */
    void *side;                     /* Private to the runtime's implementation. */
};
struct rt_disk_info {
    uint64_t sectors;
    uint32_t physical_sector_bytes;
    bool read_only;
};

/* ---- virtual machines ---- */
enum rt_vm_state {
    RT_VM_EMPTY, /* memory is reserved; it has never run here */
    RT_VM_RUNNING,
    RT_VM_PAUSED,
    RT_VM_FAILED,
};
struct rt_vm_info {
    const char *name; /* borrowed until the VM is destroyed */
    uint64_t pages;
    uint32_t vcpus;
    enum rt_vm_state state;
    bool stopped_by_lease; /* The VM is PAUSED only because its lease expired. */
    bool hangs;            /* it is RUNNING, but its guest sends no heartbeats */
    rt_time busy_ns;       /* processor time that its guest has used; only differences count */
};
/* What happened to a VM without an order from node software. */
enum rt_vm_news {
    RT_VM_OFF,        /* its guest or an administrator switched it off */
    RT_VM_DIED,       /* it crashed */
    RT_VM_LEASE_OVER, /* the hypervisor paused it */
    RT_VM_ON,         /* an administrator switched it on */
    RT_VM_HUNG,       /* it runs, but its guest no longer answers its heartbeat */
};
struct rt_vm_event {
    char vm[64];
    struct rt_vm *handle; /* The VM's instance, which may no longer exist. */
    enum rt_vm_news what;
    rt_time at; /* The time of the event, by rt_uptime. */
};
#define RT_VM_EVENTS_KEPT 4096u
/* The schedule on which a newly arrived VM announces its location: `count` times, the first at
 * once. */
struct rt_announcement {
    uint32_t count;
    rt_time spacing_ns;     /* the gap between the first two announcements */
    rt_time step_ns;        /* how much longer each further gap is */
    rt_time spacing_ns_max; /* the longest gap */
};

/* ---- dynamic memory; all sizes in pages ---- */
enum rt_balloon {
    RT_BALLOON_STATIC,   /* the VM has no dynamic memory */
    RT_BALLOON_STARTING, /* the guest boots, and its driver has not reported yet */
    RT_BALLOON_WORKS,
    RT_BALLOON_REFUSES, /* the guest was asked for memory, and has given none for a while */
    RT_BALLOON_MISSING,
};
/* What an administrator can change of a VM's dynamic memory. */
struct rt_memory_limits {
    uint64_t minimum, maximum;
    uint32_t buffer_permille, priority;
};
struct rt_vm_memory {
    struct rt_vm *vm;
    uint64_t minimum, maximum;
    uint32_t buffer_permille, priority;
    uint64_t assigned, target;
    uint64_t demand; /* 0: not reported */
    uint64_t paged;  /* what the guest has beyond `assigned`: the host keeps it on disk */
    enum rt_balloon driver;
    bool held; /* The size is fixed for now: the VM is not running, or is migrating. */
};
struct rt_host_memory {
    uint64_t pages;
    uint64_t withheld; /* The pages that the host needs for itself. */
    int64_t spare;     /* The free pages. Negative if VMs hold memory that the host needs. */
    uint64_t room;     /* The free pages, or the balancer's last offer if that is more. */
    uint64_t wanted;   /* to be kept free for VMs that are about to start or arrive */
};

/* A guest's request to one of its disks. The runtime owns the struct, which is valid until
 * rt_vm_disk_done. */
struct rt_vm_disk_request {
    /* Ready for rt_disk_submit. Sectors are relative to the virtual disk. */
    struct rt_disk_request io;
    struct rt_vm *vm;
    uint32_t disk; /* The index of the disk in the VM. */
};
struct rt_vm_disk_info {
    /* The configured backing store. Borrowed until the VM is destroyed. */
    const char *source;
    uint64_t sectors;
};

/* The SCSI controllers of a VM. A slot is controller * RT_SCSI_SLOTS + location. */
#define RT_SCSI_CONTROLLERS 4u
#define RT_SCSI_SLOTS       64u
#define RT_SCSI_DETACHED    UINT16_MAX
struct rt_vm_scsi {
    uint32_t controllers, disk_count;
    const uint16_t *slots; /* The slot of each disk of the VM. Ignored for non-SCSI disks. */
};

/* ---- the tables that a side fills in; call them through the functions of rt.h --------------------------------------- */
struct rt_node_table {
    rt_time (*now)(struct rt *);
    rt_time (*wall_clock)(struct rt *);
    enum rt_error (*sleep_until)(struct rt *, rt_time);
    enum rt_error (*spawn)(struct rt *, const char *, void (*)(struct rt *, void *), void *,
                           struct rt_task **);
    enum rt_error (*join)(struct rt *, struct rt_task *, rt_time);
    void (*cancel)(struct rt *, struct rt_task *);
    void (*detach)(struct rt *, struct rt_task *);
    enum rt_error (*wait)(struct rt *, struct rt_condition *, rt_time);
    void (*signal)(struct rt *, struct rt_condition *, bool);
    void *(*alloc)(struct rt *, size_t);
    void (*free)(struct rt *, void *);
    void (*charge)(struct rt *, rt_time);
    rt_time (*busy)(struct rt *);
    uint64_t (*draw)(struct rt *, const char *, uint64_t);
    const char *(*id)(struct rt *);
    void (*record)(struct rt *, const struct rt_record_kind *, const int64_t *, const char *);
    void (*assert_failed)(struct rt *, const char *, const char *, int);
    rt_time (*uptime)(struct rt *);
    void (*load)(struct rt *, struct rt_load *);
    void (*move_deadline)(struct rt *, struct rt_condition *, struct rt_task *, rt_time);
};
struct rt_page_reads;
struct rt_stream_table {
    enum rt_error (*listen)(struct rt *, struct rt_address, uint32_t, struct rt_listener **);
    enum rt_error (*accept)(struct rt *, struct rt_listener *, rt_time, struct rt_stream **,
                            struct rt_address *);
    void (*close_listener)(struct rt *, struct rt_listener *);
    enum rt_error (*connect)(struct rt *, struct rt_address, rt_time, struct rt_stream **);
    enum rt_error (*read_exact)(struct rt *, struct rt_stream *, uint64_t, struct rt_slices *,
                                rt_time);
    enum rt_error (*read_some)(struct rt *, struct rt_stream *, uint64_t, struct rt_slices *,
                               rt_time);
    enum rt_error (*read_bytes)(struct rt *, struct rt_stream *, void *, size_t, rt_time);
    enum rt_error (*write)(struct rt *, struct rt_stream *, const struct rt_slice *, uint32_t,
                           rt_time);
    void (*set_patience)(struct rt *, struct rt_stream *, rt_time);
    enum rt_error (*finish)(struct rt *, struct rt_stream *);
    void (*close)(struct rt *, struct rt_stream *);
    enum rt_error (*bind)(struct rt *, uint16_t, struct rt_socket **);
    enum rt_error (*send)(struct rt *, struct rt_socket *, struct rt_address,
                          const struct rt_slice *, uint32_t);
    enum rt_error (*receive)(struct rt *, struct rt_socket *, rt_time, struct rt_address *,
                             struct rt_slices *);
    void (*close_socket)(struct rt *, struct rt_socket *);
    uint64_t (*readable)(struct rt *, struct rt_stream *);
    enum rt_error (*nic_info)(struct rt *, uint32_t, struct rt_nic_info *);
    void (*delay_keep_alive)(struct rt *, struct rt_stream *, rt_time);
    /* May be NULL. */
    enum rt_error (*read_pages)(struct rt *, struct rt_stream *, struct rt_page_reads *,
                                struct rt_slices *, rt_time);
    uint64_t (*writable)(struct rt *, struct rt_stream *);   /* may be NULL */
    void (*carry_requests)(struct rt *, struct rt_stream *); /* only in a scaled run */
};
struct rt_disk_table {
    enum rt_error (*open)(struct rt *, const char *, struct rt_disk **);
    void (*info)(struct rt *, struct rt_disk *, struct rt_disk_info *);
    void (*submit)(struct rt *, struct rt_disk *, struct rt_disk_request *);
    void (*close)(struct rt *, struct rt_disk *);
    void (*seize)(struct rt *, struct rt_disk *); /* NULL: no other node reaches these disks */
};
struct rt_store_table {
    enum rt_error (*put)(struct rt *, const char *, const void *, uint32_t, rt_time);
    enum rt_error (*get)(struct rt *, const char *, void *, uint32_t, uint32_t *);
    enum rt_error (*remove)(struct rt *, const char *, rt_time);
    enum rt_error (*next)(struct rt *, const char *, const char *, char *, uint32_t);
};
struct rt_page_table {
    struct rt_page (*ref)(struct rt *, struct rt_page);
    void (*unref)(struct rt *, struct rt_page);
    bool (*is_zero)(struct rt *, struct rt_page);
    void (*bytes)(struct rt *, struct rt_page, uint32_t, uint32_t, void *);
    uint32_t (*page_crc32c)(struct rt *, struct rt_page);
    bool (*equal)(struct rt *, struct rt_page, struct rt_page);
    enum rt_error (*make)(struct rt *, const struct rt_slice *, uint32_t, struct rt_page *);
    enum rt_error (*compress)(struct rt *, struct rt_page, struct rt_slice *);
    enum rt_error (*expand)(struct rt *, const struct rt_slice *, uint32_t, struct rt_page *);
    uint32_t (*crc32c)(struct rt *, uint32_t, const void *, size_t);
    uint32_t (*crc32c_concat)(struct rt *, uint32_t, uint32_t, uint64_t);
    /* Optional: where these are NULL, the calls go page by page. */
    uint32_t (*crc32c_many)(struct rt *, uint32_t, const struct rt_page *, uint32_t);
    void (*unref_many)(struct rt *, const struct rt_page *, uint32_t);
};
struct rt_vm_table {
    enum rt_error (*create)(struct rt *, const void *, uint32_t, struct rt_vm **, const char **);
    void (*destroy)(struct rt *, struct rt_vm *);
    enum rt_error (*find)(struct rt *, const char *, struct rt_vm **);
    void (*info)(struct rt *, struct rt_vm *, struct rt_vm_info *);
    enum rt_error (*config)(struct rt *, struct rt_vm *, void **, uint32_t *);
    enum rt_error (*pause)(struct rt *, struct rt_vm *);
    enum rt_error (*resume)(struct rt *, struct rt_vm *);
    enum rt_error (*state_save)(struct rt *, struct rt_vm *, void **, uint32_t *);
    enum rt_error (*state_load)(struct rt *, struct rt_vm *, const void *, uint32_t);
    enum rt_error (*log_start)(struct rt *, struct rt_vm *);
    void (*log_stop)(struct rt *, struct rt_vm *);
    enum rt_error (*harvest)(struct rt *, struct rt_vm *, uint64_t *, uint64_t *);
    enum rt_error (*peek)(struct rt *, struct rt_vm *, uint64_t *);
    void (*throttle)(struct rt *, struct rt_vm *, uint32_t);
    struct rt_page (*page_get)(struct rt *, struct rt_vm *, uint64_t);
    enum rt_error (*page_put)(struct rt *, struct rt_vm *, uint64_t, struct rt_page);
    uint64_t (*pages_get)(struct rt *, struct rt_vm *, uint64_t, uint64_t, struct rt_page *);
    enum rt_error (*pages_put)(struct rt *, struct rt_vm *, uint64_t, uint64_t,
                               const struct rt_page *);
    enum rt_error (*disks_release)(struct rt *, struct rt_vm *, rt_time);
    enum rt_error (*disks_acquire)(struct rt *, struct rt_vm *, rt_time);
    void (*announce)(struct rt *, struct rt_vm *, const struct rt_announcement *);
    enum rt_error (*disk_info)(struct rt *, struct rt_vm *, uint32_t, struct rt_vm_disk_info *);
    enum rt_error (*disk_next)(struct rt *, rt_time, struct rt_vm_disk_request **);
    void (*disk_done)(struct rt *, struct rt_vm_disk_request *, enum rt_error);
    void (*lease)(struct rt *, struct rt_vm *, rt_time);
    enum rt_error (*boot)(struct rt *, struct rt_vm *);
    enum rt_error (*shut_down)(struct rt *, struct rt_vm *, rt_time);
    enum rt_error (*quiesce)(struct rt *, struct rt_vm *, bool, rt_time);
    enum rt_error (*event_next)(struct rt *, uint64_t *, rt_time, struct rt_vm_event *);
    enum rt_error (*next)(struct rt *, const char *, struct rt_vm **);
    enum rt_error (*scsi_set)(struct rt *, struct rt_vm *, const struct rt_vm_scsi *);
    enum rt_error (*disk_drain)(struct rt *, struct rt_vm *, uint32_t, rt_time);
    enum rt_error (*disk_grow)(struct rt *, struct rt_vm *, uint32_t, uint64_t);
};
struct rt_memory_table {
    void (*host)(struct rt *, struct rt_host_memory *);
    enum rt_error (*info)(struct rt *, struct rt_vm *, struct rt_vm_memory *);
    uint32_t (*list)(struct rt *, struct rt_vm_memory *, uint32_t);
    enum rt_error (*set)(struct rt *, struct rt_vm *, uint64_t);
    void (*hold)(struct rt *, struct rt_vm *, bool);
    uint64_t (*next_present)(struct rt *, struct rt_vm *, uint64_t);
    void (*offer)(struct rt *, uint64_t);
    enum rt_error (*await_request)(struct rt *, rt_time);
    enum rt_error (*reserve)(struct rt *, struct rt_vm *, uint64_t);
    void (*limit)(struct rt *, struct rt_vm *, const struct rt_memory_limits *);
    uint64_t (*next_absent)(struct rt *, struct rt_vm *, uint64_t);
};
struct rt_copy_table {
    void (*begin)(struct rt *);
    rt_time (*pass)(struct rt *);
    void (*rest)(struct rt *);
    void (*serial)(struct rt *, struct rt_serial *, bool);
    bool (*is_calm)(struct rt *);
    rt_time (*stretched_now)(struct rt *);
    rt_time (*struck_at)(struct rt *rt);
    void (*data)(struct rt *, bool);
};
/* What a task awaits or serves (rt.h, "causes"). Members that are 0 or NULL do not count. */
struct rt_thing {
    const char *node; /* whose thing it is; NULL for one that all nodes share */
    const char *name;
    uint32_t aspect; /* enum rt_aspect */
    uint32_t peer_ip4;
    struct rt_stream *stream;
};
enum rt_aspect {
    RT_ASPECT_ITSELF,  /* of a drive: its requests */
    RT_ASPECT_ORDER,   /* of the word of an action: an order of that kind is under way */
    RT_ASPECT_DISKS,   /* of a VM: its requests, and the opening of its disks */
    RT_ASPECT_REPLICA, /* of a VM: what its site sends */
    RT_ASPECT_LEASE,   /* of a node */
    RT_ASPECT_PATH,    /* of a volume: a node's path to its medium */
    RT_ASPECT_ACCESS,  /* of a volume: a node's way for requests */
    RT_ASPECT_LINK,    /* of a volume: a node's link to the coordinator */
    RT_ASPECT_SESSION, /* of a volume: a node's sessions with the primaries of Ceph */
    RT_ASPECT_SERVICE, /* of a volume: what its coordinator does for others */
    RT_ASPECT_COPIES,  /* of a volume: enough copies to be online */
    RT_ASPECT_LUN /* of an iSCSI target: the commands of the LUN with the number 0, and so on */
};
struct rt_cause_table {
    void (*awaits)(struct rt *, const struct rt_thing *);
    void (*serves)(struct rt *, const struct rt_thing *);
    void (*misses)(struct rt *, const struct rt_thing *, rt_time);
    void (*lacks)(struct rt *, const struct rt_thing *);
    void (*regains)(struct rt *, const struct rt_thing *);
    void (*queues)(struct rt *, const struct rt_thing *, const struct rt_thing *);
};

struct rt {
    const struct rt_node_table *node;
    const struct rt_stream_table *streams;
    const struct rt_disk_table *disks;
    const struct rt_store_table *store;
    const struct rt_page_table *pages;
    const struct rt_vm_table *vms;
    const struct rt_memory_table *memory; /* NULL on a side without VMs */
    const char *caller;                   /* the function that makes a call: rt/rt_callers.h */
    const int64_t *thresholds;            /* See rt/thresholds.h. NULL selects the usual values. */
    const struct rt_copy_table *copies;   /* NULL except in a scaled run */
    uint32_t copy_depth;                  /* see rt_copy_depth */
    const struct rt_paging_table *paging; /* rt/paging.h; NULL on a side without demand paging */
    const struct rt_cause_table *causes;  /* NULL on a side that keeps no causes */
};

#endif

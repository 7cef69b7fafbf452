/* viz/history/history.h - a recording as lists by subject: what there is, what moved, what broke, what clients felt.
 *
 * Built in one pass over the records; then every view asks it for an instant or a span of time and answers by binary search, so that
 * scrubbing costs the same at the start and at the end of ten million records. Page states have a store of their own (viz/pagemap/pages.h).
 *
 *     history_open ─► history_grow (again while the recording grows) ─► views read the lists ─► history_close
 *
 *  H1. Lists are in the order of time, and only grow; a number of a part or an item stays what it was.
 *  H2. Everything comes from the recording; kinds and fields are found by name, and what is missing (an older recording, a damaged chunk)
 *      leaves its list shorter, never wrong.
 *  H3. What has not ended yet ends at SIM_NEVER.
 *  H4. No bytes of a recording make it crash, or take memory beyond a small multiple of its records' (fuzz target). Lists that would take
 *      more than HISTORY_BYTES_MAX end at an earlier instant (`cut`).
 *  H5. Growing in any steps gives what one pass gives.
 *
 * Numbers of parts are indices into the lists here; SIM_NONE is none. */
#ifndef ORRERY_VIZ_HISTORY_H
#define ORRERY_VIZ_HISTORY_H

#include "records/downtime.h"
#include "records/reachability.h"
#include "records/walk_words.h"
#include "sim/content_layout.h"
#include "sim/recording/recording.h"

#define HISTORY_BYTES_MAX (1u << 30)
/* 31 years: what lies behind is shown there, so that sums of a few instants fit. */
#define HISTORY_TIME_MAX (1000000000 * SIM_S - 1)

/* ---- what there is ------------------------------------------------------------------------------------------------------------ */

struct history_network {
    const char *name;
    uint32_t origin;
    uint64_t rate_bps;
    bool is_cable;                /* and has no switch */
    struct history_state *states; /* of the power of its switches */
    uint32_t state_count;
};

enum history_power { HISTORY_ON, HISTORY_OFF, HISTORY_FROZEN };
struct history_power_change {
    sim_time at;
    enum history_power power;
    bool in_order;    /* it was shut down, and did not crash */
    const char *word; /* as the record says it */
};

/* Of a node or a VM: viz/history/history_memory.h. Empty in runs that do not track memory. */
struct history_memory {
    struct history_memory_change *changes;
    uint32_t count;
    uint64_t shown, newest; /* instances of the VM */
};

/* A node, a client, or a controller of an array. */
struct history_machine {
    const char *name;
    uint32_t origin;
    bool is_client;         /* not a node */
    uint32_t array;         /* whose controller it is, by origin; SIM_NONE: of none */
    uint64_t memory_bytes;  /* 0: not known */
    uint64_t reserve_bytes; /* of that, not for VMs */
    uint32_t cores;
    bool has_ceph_monitor;
    uint32_t system;        /* Of a real host: the VM whose name it has. Otherwise SIM_NONE. */
    const char *hypervisor; /* Of a real host: "KVM", "Xen" or "". */
    struct history_power_change *power;
    uint32_t power_count;
    struct history_load *load;
    uint32_t load_count;
    struct history_memory memory;
    struct history_patch_step *patch_steps; /* viz/history/history_patches.h */
    uint32_t patch_step_count;
    struct history_member *member; /* viz/history/history_clusters.h; NULL: in no cluster */
};

/* What a node did in a sample: from the end of the sample before (or `at - interval_ns`) to `at`. */
struct history_load {
    sim_time at, interval_ns;
    sim_time busy_ns; /* of all cores */
    uint64_t memory_used_bytes;
};

enum history_class {
    HISTORY_MIGRATION,
    HISTORY_STORAGE,
    HISTORY_CLUSTER,
    HISTORY_CLIENTS,
    HISTORY_HTTP, /* replication, and requests of clients; older recordings count it as CLIENTS */
    HISTORY_CLASSES
};

struct history_use {
    sim_time at, interval_ns;
    uint64_t bytes[HISTORY_CLASSES]; /* on the wire */
    uint64_t queue_bytes;            /* the most that waited */
    uint32_t lost;                   /* frames */
};

/* One direction of a link: a NIC sends, or receives. */
struct history_link {
    const char *name; /* "node1/lan>" */
    uint32_t origin;
    uint32_t machine; /* whose NIC: a machine, or SIM_NONE where it is a VM's */
    uint32_t vm;
    uint32_t network;
    uint32_t member;    /* of its team, from 0 */
    uint32_t at_switch; /* where its network has several, else SIM_NONE */
    bool sends;
    uint64_t rate_bps;
    struct history_use *use; /* samples without traffic are not there */
    uint32_t use_count;
    struct history_state *states; /* "up", "down", other rates, as records say it */
    uint32_t state_count;
};
struct history_state {
    sim_time at;
    bool down;
    const char *word;
};

/* A disk of a machine. */
struct history_disk {
    const char *name; /* "node1/disk1" */
    const char *model;
    uint32_t owner; /* the node or the array that it is in, by origin */
    struct history_disk_use *use;
    uint32_t use_count;
};
struct history_disk_use {
    sim_time at, interval_ns;
    sim_time busy_ns; /* that its work takes at full capacity */
    uint64_t read_bytes, written_bytes;
};

/* Where an instance of a VM is, and what it does there. A VM that moves has two for a while. */
enum history_stay_kind { HISTORY_ARRIVES, HISTORY_RUNS, HISTORY_PAUSED, HISTORY_LEFT };
struct history_stay {
    sim_time from, until;
    uint32_t machine;
    uint64_t instance;
    enum history_stay_kind kind; /* LEFT: it ran here, and the other instance took over */
    uint32_t first_open;         /* All stays before this index had ended when this stay began. */
};

struct history_vm {
    const char *name;
    uint32_t origin;
    uint64_t pages;
    uint64_t used_bytes;            /* what it takes from a node that overcommits; otherwise 0 */
    struct content_layout content;  /* at the start */
    struct history_writer *writers; /* of its memory, by their numbers from 1 */
    uint32_t writer_count;
    struct history_stay *stays; /* by `from` */
    uint32_t stay_count;
    const char *networks;     /* their paths, with blanks between them; or NULL */
    struct downtime downtime; /* at the end of the history */
    struct reachability reachability;
    struct history_outage *outages; /* viz/history/outages.h */
    uint32_t outage_count;
    uint32_t home; /* the machine that has it before its first stay, or SIM_NONE */
    struct history_work *work;
    uint32_t work_count;
    struct history_memory memory;
    sim_time *announced; /* its addresses, by gratuitous ARP */
    uint32_t announced_count;
    struct history_snapshots {
        sim_time at;
        uint64_t count, depth, bytes;
        bool merging;
    } *snapshots; /* from each change on */
    uint32_t snapshot_count;
    struct history_io *io; /* what came back from its disks */
    uint32_t io_count;
    struct history_stall *stalls; /* it waited for its disks, and nothing came back */
    uint32_t stall_count;
    struct history_copy {
        sim_time at;
        uint64_t left_bytes;
    } *copies; /* of its storage moves */
    uint32_t copy_count;
    uint64_t copy_bytes_max;
    uint64_t io_done, io_failed;       /* requests, of the whole run */
    uint64_t lost_bytes, lost_records; /* in its last failover to a replica, */
    sim_time lost_at;                  /* which was then; 0: it had none */
    const char **places; /* that have held its disks; none in the recordings of older releases */
    uint32_t place_count;
    bool starts_off;             /* The scenario has it switched off. */
    bool is_nested;              /* It runs inside other VMs (viz/history/history_nested.c). */
    bool is_system;              /* It is shown as its node (viz/history/real_hosts.h). */
    struct history_group *group; /* viz/history/history_clusters.h; NULL: in no cluster */
};
/* What came back from disks in one millisecond. */
struct history_io {
    sim_time at; /* the last of it */
    sim_time
        longest_ns; /* that one of these requests took; those that a stall held up do not count */
    uint64_t read_bytes, written_bytes;
    uint64_t written_bytes_before; /* since the run began */
    uint32_t done, failed;
};
/* At least REPORT_STALL_NS (base/report_text.h) long; known when it is over. */
struct history_stall {
    sim_time from, until;
};
struct history_writer {
    const char *name;  /* "writer 2 (64 MiB from 512 MiB)" */
    bool compressible; /* what it writes; */
    bool computes;     /* anything */
};
/* What the guest got done in a sample, and would have, had nothing stood in its way. */
struct history_work {
    sim_time at, interval_ns;
    sim_time done_ns;
    uint64_t stores;
};

/* A translation that somebody asked for: each table entry that was read, in order. */
struct history_walk {
    sim_time at;
    uint32_t vm;
    struct walk_facts facts;
};

/* ---- what happened --------------------------------------------------------------------------------------------------------------- */

/* An item of the timeline that fired. */
struct history_action {
    const char *name; /* its `as`, or its word with a number */
    const char *what; /* "live-migrate" */
    uint32_t origin;
    uint32_t drain; /* the action that it is a part of, or SIM_NONE */
    sim_time from, until;
    uint64_t id;     /* of its record */
    uint64_t number; /* that other records name it by */
    const char *how; /* it ended; "" */
    bool has_failed; /* or was refused, or is in doubt */
};

/* A drain waits for the backup of a volume that its node coordinates. */
struct history_drain_wait {
    uint32_t machine;
    const char *volume;
    sim_time from, until; /* `until` is SIM_NEVER unless the backup succeeded. */
};

/* One kind of a fault. The kinds of one item follow each other, and have the words for all. */
struct history_fault {
    const char *words; /* "node2/lan loses 2% of its frames (inbound only)" */
    const char *where; /* the parts it acts on (records/fault_target_text.h) */
    bool is_further;   /* It is not the first kind of its item. */
    bool lasts;        /* Without an end, it is known to act until the run's end. */
    uint32_t action;   /* that it belongs to, or SIM_NONE */
    uint32_t kind;     /* enum fault_kind */
    sim_time from, until;
    uint64_t id;
    uint32_t *reached; /* The origins of the records that have it at the root of their causes. */
    uint32_t reached_count;
};

struct history_step {
    sim_time at;
    const char *name; /* "connect", ... */
};

/* A node took a step of the hand-over that it will not go back on by itself. */
struct history_stage {
    sim_time at;
    uint32_t machine;
    const char *name; /* "prepared", "given", "owned", "freed", ... */
};

struct history_round {
    uint32_t number;   /* from 1 */
    bool last;         /* sent after the pause */
    bool is_post_copy; /* A real hypervisor reports its post-copy as one more round. */
    sim_time from, until;
    uint64_t pages, zero_pages, bytes, dirtied_pages;
    sim_time pause_if_stopped_ns;
    sim_time threshold_ns; /* the policy's, at the round's end; 0: none, or not known */
    bool unfinished;       /* see viz/history/move_rounds.h */
};

/* One connection of a stream of a migration. */
struct history_stream {
    uint32_t number, address;
    uint32_t network; /* of the address, or SIM_NONE */
    sim_time from, until;
    uint64_t bytes;
    uint32_t limit, percent; /* enum migration_limit, and how much it was used */
    bool at_target;          /* the limit was there */
    bool broke;
};

/* What one stream of a migration has delivered over time, on all its connections. */
struct history_flow {
    struct history_delivery {
        sim_time at, interval_ns;
        uint64_t bytes;   /* since the migration began */
        uint32_t network; /* or SIM_NONE */
    } *samples;
    uint32_t sample_count;
    int64_t connection;        /* the latest, ... */
    uint64_t connection_bytes; /* ... and what that has delivered */
};

/* A migration. */
struct history_move {
    uint32_t vm, source, target; /* target: SIM_NONE until it is known */
    uint32_t source_host;        /* Of a nested guest: the origin of the VM that it leaves. */
    uint32_t action;             /* that asked for it, or SIM_NONE */
    sim_time ordered;            /* always known */
    sim_time waits;              /* for its turn, from then on; SIM_NEVER: it did not */
    sim_time from;               /* its first step; SIM_NEVER: none yet */
    sim_time until;
    sim_time paused, resumed;      /* SIM_NEVER: not yet */
    struct downtime_move downtime; /* The state of the rule that decides those two times. */
    bool completed;
    const char *how;  /* it ended; "" */
    const char *rule; /* why pre-copy ended; "" */
    sim_time ruled;   /* when that was decided, or SIM_NEVER */
    struct history_step *steps;
    uint32_t step_count;
    struct history_stage *stages;
    uint32_t stage_count;
    struct history_round *rounds; /* that ended */
    uint32_t round_count;
    uint64_t pages_all;             /* that the VM has */
    struct history_stream *streams; /* that ended */
    uint32_t stream_count;
    struct history_flow *flows; /* by stream; none in older recordings */
    uint32_t flow_count;
    sim_time threshold_ns; /* the latest; 0: none, or not known */
    struct history_progress {
        sim_time at;
        uint32_t round;
        uint64_t sent_pages;    /* in that round so far */
        uint64_t carried_pages; /* that the round before left unsent, as a continuous policy does */
    } *progress;                /* none in older recordings */
    uint32_t progress_count;
    /* The course of its post-copy. The figures are totals. */
    struct history_missing {
        sim_time at;
        uint64_t pages, waits;
        sim_time waited_ns, longest_ns; /* These cover the waits that have ended. */
        sim_time stalled_since;         /* The start of a long wait that goes on, or SIM_NEVER. */
        bool is_lost;
    } *missing;
    uint32_t missing_count;
    sim_time stalled_since; /* As in the next item of `missing`. */
};

/* Something that a client tries again and again: pings, requests. */
struct history_try {
    sim_time at;
    sim_time took_ns; /* SIM_NEVER: no answer */
    uint32_t number;  /* rising */
    uint32_t lost;    /* of all tries up to this one, itself included */
    bool given_up;    /* lost; without an answer and not given up: it may still come */
};
struct history_probe {
    uint32_t action;
    uint32_t from; /* the machine that tries; SIM_NONE: a VM does, or it is not known */
    uint32_t vm;   /* that is asked, or SIM_NONE */
    bool is_ping;
    struct history_try *tries;
    uint32_t try_count;
};

/* What a player has in its buffer, and how long it stood still. */
struct history_video {
    uint32_t action;
    uint32_t from, vm; /* as in history_probe */
    struct history_buffer *buffer;
    uint32_t buffer_count;
};
struct history_buffer {
    sim_time at;
    sim_time left_ns; /* 0 and `stalled`: the picture stands */
    bool stalled;
};

enum history_verdict { HISTORY_HELD, HISTORY_FAILED, HISTORY_UNKNOWN };
/* An expectation or an oracle, as it was judged. They come in the order of the scenario, all at the end of the run. */
struct history_mark {
    sim_time at; /* when it was decided; the end of the run where no instant did */
    enum history_verdict verdict;
    bool is_oracle;
    const char *text, *actual;
    sim_time since; /* it was false from then until `at`; 0: not known */
};

/* One record of the run, up to the sums that are written at its end, for the list of events. Its values are read from the recording when they are shown (history_record). */
struct history_event {
    sim_time at;
    uint64_t id;    /* rising; records of detail have none and are not in the list */
    uint64_t cause; /* or 0 */
    const char *
        words; /* what its phrase says (viz/history/event_words.h), else the record's text; "" for none */
    const char *sentence; /* viz/history/event_sentences.h; NULL for a routine kind */
    uint32_t kind, origin;
    uint32_t fault, action; /* At the root of its causes, or SIM_NONE. */
    bool is_routine;        /* it is listed only on request */
};

struct history {
    struct recording *recording; /* borrowed */
    sim_time end;                /* the last instant it knows of */
    bool complete;               /* the run ended in order: */
    const char *verdict;         /* "" before */
    const char *headline;    /* the report's first sentence; NULL before, and in older recordings */
    uint32_t caveat_at;      /* where the headline's caveat begins; 0 if it has none */
    bool is_caveat_told;     /* The words before that caveat are about the same harm. */
    bool running;            /* the recording is still being written */
    uint32_t stranded_count; /* VMs for which a drain found no node */
    bool cut;                /* at `end`, for want of memory */
    bool is_real;            /* of real processes, whose loads nobody has measured */
    const char *scenario_name;
    uint32_t
        scale; /* by which sizes were divided and multiplied back; the numbers of pages are those of the small VM */
    const char **labels; /* by origin; NULL for a part that has none */
    uint32_t label_count;
    struct history_cluster *clusters;
    uint32_t cluster_count;
    struct history_site *sites; /* viz/history/history_sites.h */
    struct history_switch *switches;
    struct history_line *lines;
    uint32_t site_count, switch_count, line_count;
    struct history_network *networks;
    struct history_machine
        *machines; /* nodes, then clients, then controllers, as the scenario has them */
    struct history_link *links;
    struct history_vm *vms;
    struct history_disk *disks;
    struct history_mount *mounts; /* viz/history/history_volumes.h */
    uint32_t mount_count;
    struct history_path *paths; /* viz/history/history_paths.h; those of one VM follow each other */
    uint32_t path_count;
    struct history_mirror *mirrors; /* viz/history/history_mirrors.h */
    uint32_t mirror_count, drive_count;
    struct history_drive *drives;     /* of pools, likewise */
    struct history_replica *replicas; /* viz/history/history_replicas.h */
    uint32_t replica_count;
    struct history_action *actions;
    struct history_drain_wait *drain_waits;
    uint32_t drain_wait_count;
    struct history_lack *lacks; /* viz/history/history_lacks.h */
    uint32_t lack_count;
    struct harm_entry *harms; /* records/harm.h; none in the recordings of older releases */
    uint32_t harm_count;
    struct history_fault *faults;
    struct history_move *moves;
    struct history_probe *probes;
    struct history_video *videos;
    struct history_mark *marks;
    struct history_event *events;
    struct history_walk *walks;
    uint32_t network_count, machine_count, link_count, vm_count, disk_count, action_count,
        fault_count, move_count, probe_count, video_count, mark_count, event_count, walk_count;
};

/* Reads all records there are. The recording is borrowed until the close and moved at will; nobody else reads it meanwhile. */
struct history *history_open(struct recording *recording);
/* Reads what the recording has gained (recording_follow). True where there was something. */
bool history_grow(struct history *history);
void history_close(struct history *history);
/* Asserts all invariants. */
void history_check(const struct history *history);

/* What people call a part: its label, else its path. That is also the `name` in the lists. */
const char *history_label(const struct history *history, uint32_t origin);

/* Reads the record of an event again, wherever the reader stands. Its text is borrowed until the next call. False where it cannot be read. */
bool history_record(struct history *history, uint32_t event, struct record *record);
/* The frame with that id, which arrived at `at`; false where frames were not recorded. */
bool history_frame(struct history *history, uint64_t id, sim_time at,
                   struct recording_frame *frame);

/* ---- at an instant -------------------------------------------------------------------------------------------------------------- */

/* The event that was last at or before `at`; the one with that id. SIM_NONE for none. */
uint32_t history_event_at(const struct history *history, sim_time at);
uint32_t history_event_find(const struct history *history, uint64_t id);
/* The instance that runs, or is paused without another one that runs: where the VM is. SIM_NONE while there is none. */
uint32_t history_stay_at(const struct history_vm *vm, sim_time at);
/* The migration of a VM that is under way, else the last one, else the next. An order that has only
 * waited behind another migration of the VM does not count. */
uint32_t history_move_of(const struct history *history, uint32_t vm, sim_time at);
/* The round that goes on; `round_count` while the first one after the last that ended is under way, SIM_NONE outside of pre-copy. */
uint32_t history_round_at(const struct history_move *move, sim_time at);
enum history_power history_power_at(const struct history_machine *machine, sim_time at);
/* Whether it is off because it was shut down in order. */
bool history_is_shut_down(const struct history_machine *machine, sim_time at);
/* Since when a VM waits for its disks; SIM_NEVER: it does not. */
sim_time history_stalled_since(const struct history_vm *vm, sim_time at);
/* The longest time that any VM waited for its disks; NULL: none did. */
const struct history_stall *history_longest_stall(const struct history *history, uint32_t *vm);
/* The expectation or oracle that failed first, or NULL; and its first wrong moment. */
const struct history_mark *history_first_failure(const struct history *history);
sim_time history_wrong_at(const struct history_mark *failure);
bool history_link_down_at(const struct history_link *link, sim_time at);

#endif

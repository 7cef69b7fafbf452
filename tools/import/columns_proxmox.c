/* tools/import/columns_proxmox.c - the decision for each key of Proxmox VE, and the notes about
 * those that are marked or unknown. The other proxmox*.c read the mapped keys. */
#include <string.h>

#include "tools/import/proxmox_parts.h"
#include "tools/import/row.h"

#define READ(names, words) MAPPED(names, FIELD_NONE, words)
#define READ_ONE_OF(names, known, words)                                                           \
    {                                                                                              \
        names, COLUMN_MAPPED, FIELD_NONE, words, known, NULL, NULL, 0, 0, TOPIC_UNKNOWN            \
    }
#define NUMBERED(name) name "?|" name "??"

/* clang-format off */
static const struct column_rule guest[] = {
    READ("name|hostname;memory;cores;sockets;vcpus", "The VM, its `memory` and its `vcpus`"),
    READ("onboot", "`starts-with-node`, and without HA `always-starts`"),
    READ("cpu", "`cpu-type`, which also guides the guess of the nodes' `cpu`"),
    READ("machine;vga;rng?", "A note, if one of their options is marked"),
    READ("template", "A template is left out"),
    READ("ide?;sata?;rootfs;cdrom;" NUMBERED("scsi") ";" NUMBERED("virtio") ";" NUMBERED("mp"), "`disks`"),
    READ("efidisk?;tpmstate?", "If it is local and not replicated, `ha: ignored` and a note"),
    READ("cicustom", "A note, if a snippet is local"),
    READ(NUMBERED("net"), "`nics`"),
    READ("serial?;parallel?;virtiofs?;ivshmem;amd-sev;intel-tdx;" NUMBERED("hostpci") ";" NUMBERED("usb"),
         "`migration: none`, unless it is a socket or SPICE"),
    READ(NUMBERED("dev"), "`devices-on` or a note, unless every node has the device"),
    READ("lock", "`lock`"),
    MARKED(TOPIC_DEVICES, "args;hookscript", "", "nothing hinders a migration here"),
    MARKED(TOPIC_PLACEMENT, "balloon;shares;hugepages;keephugepages", "0", "its `used-memory` never changes here"),
    MARKED(TOPIC_SHARES, "cpulimit;cpuunits;numa?", "0", "VMs compete as equals here"),
    MARKED(TOPIC_SHARES, "affinity", "", "it runs on any core here"),
    MARKED(TOPIC_SPEED, "migrate_speed", "0", "the cluster's `policy` decides here"),
    MARKED(TOPIC_DEVICES, "migrate_downtime", "0;0.1", "the cluster's `policy` decides here"),
    MARKED(TOPIC_START, "startup;freeze", "0", "it starts at once here"),
    MARKED(TOPIC_FAILOVER, "watchdog", "", "`failover.heartbeat-timeout` decides here"),
    MARKED(TOPIC_FAILOVER, "reboot", "1", "a guest that reboots runs on here"),
    MARKED(TOPIC_STORAGE_SETTINGS, NUMBERED("unused") ";vmstate", "", "it takes no space here"),
    MARKED(TOPIC_DEVICES, "arch", "x86_64;amd64;i386", "it runs on the nodes' own processors here"),
    MARKED(TOPIC_DEVICES, "kvm", "True", "it runs on the nodes' own processors here"),
    MARKED(TOPIC_LOCAL_FILES, "lxc.mount*;lxc.cgroup*;lxc.hook*;lxc.idmap", "", "it needs no file or device of its node here"),
    MARKED(TOPIC_NETWORK_SETTINGS, "lxc.net*", "", "only its `net` keys give it NICs here"),
    NO_BEARING("acpi;agent;audio?;autostart;bios;boot;bootdisk;hotplug;keyboard;localtime;numa;ostype;"
               "scsihw;smbios?;spice_enhancements;startdate;tablet;tdf;vmgenid",
               "Firmware and emulated devices move with the VM"),
    NO_BEARING("ipconfig*", "An address changes no part, but that of a storage or the QDevice gives a note"),
    NO_BEARING("ci*;nameserver;searchdomain;sshkeys;timezone;env;entrypoint", "They configure software in the guest"),
    NO_BEARING("cmode;console;debug;features;swap;tty;unprivileged;lxc*", "They configure the inside of a container"),
    NO_BEARING("description;meta;parent;protection;tags;vmstatestorage", "They describe the guest or its snapshots"),
    {0},
};

static const struct column_rule disk[] = {
    READ("file|volume;size", "`place` and `size`; a device is no disk"),
    READ_ONE_OF("media", "disk;cdrom", "A CD is no disk. A local one bars migrations, and another gives a note"),
    READ_ONE_OF("shared", "True;False", "Whether all nodes have a device"),
    MARKED(TOPIC_STORAGE_SETTINGS, "mbps*;bps*;iops*", "0", "a disk has no limits here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "cache", "none;directsync;writethrough", "the host caches no writes here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "rerror;werror", "", "`disk-timeout` and `when-full` decide here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "backup", "True", "all disks are copied here"),
    MARKED(TOPIC_FAILOVER, "replicate", "True", "a replica has all disks here, but its guest does not fail over"),
    NO_BEARING("acl;aio;detect_zeroes;discard;format;iothread;model;mountoptions;mp;queues;quota;ro;serial;ssd;wwn",
               "They change neither where the disk lies nor how large it is"),
    {0},
};

static const struct column_rule nic[] = {
    READ("bridge", "`nics`"),
    MARKED(TOPIC_NETWORK_SETTINGS, "tag;trunks", "", "a bridge is one network without VLANs here"),
    MARKED(TOPIC_NETWORK_SETTINGS, "link_down;rate;mtu", "0", "the NIC is up and like its network here"),
    NO_BEARING("virtio;e1000*;rtl8139;vmxnet3;model;macaddr;hwaddr;name;type;ip;ip6;gw;gw6;firewall;queues",
               "Models, addresses and filters change no path"),
    {0},
};

static const struct column_rule hardware[] = {
    READ("cputype", "`cpu-type`"),
    MARKED(TOPIC_DEVICES, "flags;phys-bits;guest-phys-bits", "", "its CPU type alone decides where it runs here"),
    MARKED(TOPIC_DEVICES, "clipboard;viommu", "", "nothing hinders a migration here"),
    MARKED(TOPIC_LOCAL_FILES, "source", "/dev/urandom;/dev/random", "it needs no file or device of its node here"),
    NO_BEARING("type;memory;hidden;hv-vendor-id;max_bytes;period;enable-s?", "Emulated devices move with the VM"),
    {0},
};

static const struct column_rule storage[] = {
    READ("content;shared", "Whether it becomes a share"),
    READ("pool;monhost", "Whether it is on the cluster's own Ceph, and in which pool"),
    MARKED(TOPIC_PLACEMENT, "nodes", "", "here it only limits where HA resources on shared storage run"),
    MARKED(TOPIC_PLACEMENT, "disable", "False", "its guests cannot migrate, but they start here"),
    MARKED(TOPIC_STORAGE_SETTINGS, "bwlimit;options;smbversion", "", "the share has the default settings here"),
    NO_BEARING("server;portal;base", "An address changes no part, but that of a node or a guest gives a note"),
    NO_BEARING("path;export;share;subdir;target;namespace;fs-name;vgname;volume;"
               "username;password;domain;keyring", "They are addresses and credentials"),
    NO_BEARING("format;krbd;mkdir;create-*;is_mountpoint;preallocation;sparse;saferemove;maxfiles;prune-backups;max-protected-backups",
               "They say how files are made and removed"),
    {0},
};

static const struct column_rule datacenter[] = {
    READ("ha;max_workers;bwlimit;migration", "`ha`, `policy.bandwidth` and `migration-networks`"),
    READ("replication", "`over` of each `replica`"),
    READ("crs;fencing", "A note, unless it is the default"),
    NO_BEARING("console;consent-text;description;email_from;http_proxy;keyboard;language;mac_prefix;next-id;notify;"
               "registered-tags;tag-style;u2f;user-tag-access;webauthn", "They concern the web interface, mail and new guests"),
    {0},
};

static const struct column_rule datacenter_option[] = {
    READ("shutdown_policy;network;migration;default", "As the key that has the option"),
    READ_ONE_OF("type", "secure;insecure", "Unless it is `insecure`, the speed of migrations is a guess"),
    NO_BEARING("clone;move;restore", "No question of an import does these"),
    {0},
};

static const struct column_rule corosync[] = {
    READ("cluster_name;name;nodeid;quorum_votes;ring?_addr", "The cluster, its `nodes`, their votes and their networks"),
    READ("host", "The QDevice's network, and whether it runs on a node or in a guest"),
    MARKED(TOPIC_FAILOVER, "token*;consensus", "", "`heartbeat` decides here"),
    MARKED(TOPIC_NETWORK_SETTINGS, "knet*", "", "all links are alike here"),
    MARKED(TOPIC_NETWORK_SETTINGS, "link_mode", "passive", "all links are alike here"),
    MARKED(TOPIC_QUORUM, "algorithm;votes;tie_breaker", "ffsplit;1;lowest", "the QDevice follows the number of nodes here"),
    NO_BEARING("version;config_version;ip_version;linknumber;ringnumber;bindnetaddr;port;model;tls;secauth;crypto*;"
               "debug;to_syslog;to_logfile;logfile;timestamp", "They are addresses, encryption and logging"),
    {0},
};

static const struct column_rule ha[] = {
    READ("state;group;failback;nofailback", "`ha` of the VM"),
    READ("nodes;resources;strict;restricted;disable", "`ha.rules`"),
    READ_ONE_OF("affinity", "positive;negative", "`ha.rules`"),
    READ("max_restart;max_relocate", "`ha.max-restart` and `ha.max-relocate`"),
    NO_BEARING("comment", "It is a text for people"),
    {0},
};

static const struct column_rule replication[] = {
    READ("target;source;schedule;rate;disable;remove_job", "`replica` of the VM"),
    NO_BEARING("comment", "It is a text for people"),
    {0},
};

static const struct column_rule listed_guest[] = {
    READ("vmid;name;node;status;hastate;template;maxmem;maxcpu;maxdisk", "The VM; its file in /etc/pve goes first"),
    READ("mem;memhost", "`used-memory`"),
    READ("lock", "`lock`"),
    READ("diskwrite;uptime", "The bytes that `guest.io` writes"),
    {0},
};

static const struct column_rule listed_node[] = {
    READ("node;status;maxmem;maxcpu", "The node, its `state`, its `memory` and its `cores`"),
    READ("mem", "`reserve`, which is what its guests do not account for"),
    MARKED(TOPIC_HOST_STATE, "hastate", "online;maintenance", "the node takes VMs here; `maintenance` gives `state: paused`"),
    NO_BEARING("maxdisk;level;cgroup-mode", "They describe the node's own system"),
    {0},
};

static const struct column_rule listed_storage[] = {
    READ("storage;plugintype;shared;content;maxdisk", "A share and its `size`; storage.cfg goes first"),
    READ("disk", "The `free` of a share, or of a node's `stores`. On Ceph, the `used` of its disks. A node without local guests gets the rest of a local storage as a disk"),
    MARKED(TOPIC_PLACEMENT, "status", "available", "all nodes reach the storage here"),
    READ("node", "Which node has the room of a local storage"),
    {0},
};

const struct column_rule proxmox_listed_columns[] = {
    READ("type", "Whether it is a node, a storage, a VM or a container"),
    NO_BEARING("id;pool;tags", "They name or group the entry"),
    NO_BEARING("cpu;disk;diskread;diskwrite;netin;netout;uptime", "They are passing readings; the workload is a guess of its own"),
    {0},
};

static const struct column_rule none[] = {{0}};

const struct table_kind proxmox_kinds[PVE_KINDS + 1] = {
    [PVE_GUEST] = {.name = "a guest's file", .rules = guest, .shared = none},
    [PVE_DISK] = {.name = "a disk", .rules = disk, .shared = none},
    [PVE_NIC] = {.name = "a NIC", .rules = nic, .shared = none},
    [PVE_HARDWARE] = {.name = "cpu, machine, vga or rng", .rules = hardware, .shared = none},
    [PVE_STORAGE] = {.name = "storage.cfg", .rules = storage, .shared = none},
    [PVE_DATACENTER] = {.name = "datacenter.cfg", .rules = datacenter, .shared = none},
    [PVE_DATACENTER_OPTION] = {.name = "an option in datacenter.cfg", .rules = datacenter_option, .shared = none},
    [PVE_COROSYNC] = {.name = "corosync.conf", .rules = corosync, .shared = none},
    [PVE_HA] = {.name = "the HA files", .rules = ha, .shared = none},
    [PVE_REPLICATION] = {.name = "replication.cfg", .rules = replication, .shared = none},
    [PVE_LISTED_GUEST] = {.name = "a guest in pvesh", .rules = listed_guest, .shared = proxmox_listed_columns},
    [PVE_LISTED_NODE] = {.name = "a node in pvesh", .rules = listed_node, .shared = proxmox_listed_columns},
    [PVE_LISTED_STORAGE] = {.name = "a storage in pvesh", .rules = listed_storage, .shared = proxmox_listed_columns},
};
/* clang-format on */

/* Returns the spelling that the rule has for the matched name. */
static const char *matched_name(struct arena *arena, struct column_match match)
{
    const char *name = match.rule->names;
    for (uint32_t i = 0; i < match.rank; i++) {
        name += strcspn(name, ";|") + 1;
    }
    return arena_copy(arena, name, strcspn(name, ";|?*"));
}

/* Adds a note if the key is marked or unknown, or has an unknown value. It quotes nothing of the input (proxmox.h, P1). */
static void mark(struct inventory *inventory, const struct table_kind *kind,
                 struct inventory_property property, struct inventory_part *part)
{
    const struct column_title title = column_title_of(property.key);
    const struct column_match match = column_match(kind, &title);
    if (match.rule == NULL) {
        inventory_note(
            inventory, part, TOPIC_UNKNOWN, "a key of %s that Orrery does not know%s", kind->name,
            property.line > 0 ? arena_print(&inventory->arena, ", in line %u", property.line) : "");
    } else if (match.rule->decision == COLUMN_MARKED && !row_is_usual(match.rule, property.value)) {
        inventory_note(inventory, part, match.rule->topic, "the key %s of %s; %s",
                       matched_name(&inventory->arena, match), kind->name, match.rule->words);
    } else if (match.rule->decision == COLUMN_MAPPED && *match.rule->usual != '\0' &&
               !row_is_usual(match.rule, property.value)) {
        inventory_note(inventory, part, TOPIC_UNKNOWN,
                       "a value of the key %s of %s that Orrery does not know",
                       matched_name(&inventory->arena, match), kind->name);
    }
}

void proxmox_mark_keys(struct proxmox *pve, enum proxmox_kind kind,
                       const struct inventory_section *section, struct inventory_part *part)
{
    INVENTORY_EACH(property, each, section->properties) {
        /* A key without a value is true. */
        const struct inventory_property property = {
            each->key, *each->value != '\0' ? each->value : "1", each->line};
        mark(pve->inventory, &proxmox_kinds[kind], property, part);
    }
}

void proxmox_mark_options(struct proxmox *pve, enum proxmox_kind kind, const char *value,
                          struct inventory_part *part)
{
    char *rest = arena_copy(&pve->inventory->arena, value, strlen(value));
    while (rest != NULL) {
        char *option = strsep(&rest, ",");
        const char *key = strsep(&option, "=");
        if (option != NULL) {
            mark(pve->inventory, &proxmox_kinds[kind], (struct inventory_property){key, option, 0},
                 part);
        }
    }
}

void proxmox_mark_fields(struct proxmox *pve, enum proxmox_kind kind, const json_t *entry,
                         struct inventory_part *part)
{
    json_t *object = (json_t *)entry;
    for (void *at = json_object_iter(object); at != NULL; at = json_object_iter_next(object, at)) {
        const char *key = json_object_iter_key(at);
        mark(pve->inventory, &proxmox_kinds[kind],
             (struct inventory_property){key, proxmox_json_text(entry, key), 0}, part);
    }
}

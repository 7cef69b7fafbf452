#include "language/reference/samples.h"

#include "language/part_names.h"
#include "sim/basics.h"

#include <string.h>

static const char *const worlds[] = {
    /* A cluster on an array. */
    ("networks: {lan: {rate: 1Gbit/s}, storage: 10Gbit/s}\n"
     "nodes:\n"
     "  hv1..hv2: {memory: 32GiB, nics: [lan, storage], disks: [{size: 1TiB}, {size: 1TiB, space: "
     "100GiB}]}\n"
     "  vault: {memory: 8GiB, nics: [lan], disks: [4TiB]}\n"
     "clients: {desk: {nics: [lan]}}\n"
     "sans:\n"
     "  array: {portals: [storage], controllers: 2, disks: [2TiB], luns: {vms: {size: 1TiB}}}\n"
     "clusters: {prod: {nodes: hv*, volumes: {data: {lun: array/vms}}}}\n"
     "vms:\n"
     "  db:\n"
     "    cluster: prod\n"
     "    node: hv1\n"
     "    memory: 1GiB\n"
     "    nics: [lan]\n"
     "    disks: [{size: 10GiB, as: vhdx, place: prod/data}, {size: 1GiB, place: prod/data, bus: "
     "scsi}]\n"
     "    guest: {}\n"
     "  web: {node: hv2, memory: 1GiB, dynamic-memory: {maximum: 2GiB}, guest: {}}\n"
     "timeline:\n"
     "  - {at: 1min, restart: db}\n"
     "  - {at: 3s, add-disk: {vm: db, size: 1GiB, place: prod/data}, as: spare}\n"
     "  - {at: 2min, restart: db}\n"
     "  - {at: 1s, ping: {from: desk, to: db}, as: pings}\n"
     "  - {at: 2s, snapshot: {vm: db, name: monday}}\n"
     "  - {at: 5s, export: db, as: saved}\n"
     "  - {at: 10s, backup: prod/data, as: nightly}\n"
     "  - {at: 20s, drain: hv2, as: emptied}\n"
     "  - {at: 50s, live-migrate: {vm: db, to: hv2}, as: move}\n"
     "end: {at: 10min}\n"),

    /* Two sites with a replica. */
    ("sites: {head: {machines: hv*}, branch: dr*}\n"
     "networks: {lan: {rate: 1Gbit/s}, branch-lan: 1Gbit/s, test: 1Gbit/s}\n"
     "lines: {wan: {between: [lan, branch-lan], rate: 100Mbit/s}}\n"
     "nodes:\n"
     "  hv1..hv2: {memory: 32GiB, nics: [lan], disks: [1TiB, 1TiB]}\n"
     "  dr1..dr2: {memory: 32GiB, nics: [branch-lan, test], disks: [1TiB]}\n"
     "clusters: {prod: {nodes: hv*}}\n"
     "vms:\n"
     "  db:\n"
     "    node: hv1\n"
     "    memory: 1GiB\n"
     "    nics: [lan]\n"
     "    disks: [{size: 10GiB}]\n"
     "    replica: {to: dr1, nics: {lan: branch-lan}}\n"
     "timeline:\n"
     "  - {at: 1min, restart: db}\n"),

    /* A cluster with a pool. */
    ("networks: {lan: {rate: 10Gbit/s}}\n"
     "nodes: {hv1..hv3: {memory: 32GiB, nics: [lan], disks: [1TiB, 1TiB]}}\n"
     "clusters:\n"
     "  prod:\n"
     "    nodes: hv*\n"
     "    pool: {disks: hv*/disk*, added-later: hv3/disk2}\n"
     "    volumes: {data: {size: 100GiB, mirror: 2}}\n"
     "vms:\n"
     "  db: {cluster: prod, memory: 1GiB, disks: [{size: 10GiB, place: prod/data}]}\n"
     "timeline:\n"
     "  - {at: 1min, restart: db}\n"),

    /* A cluster of Proxmox VE. */
    ("networks: {lan: {rate: 10Gbit/s}}\n"
     "nodes: {hv1..hv3: {memory: 32GiB, nics: [lan], disks: [1TiB]}}\n"
     "clusters:\n"
     "  prod:\n"
     "    nodes: hv*\n"
     "    version: proxmox\n"
     "    pool: {disks: hv*/disk1, ceph: lan}\n"
     "    volumes: {data: {size: 100GiB, mirror: 3}}\n"
     "vms: {db: {cluster: prod, memory: 1GiB}, web: {cluster: prod, memory: 1GiB}}\n"),

    /* Real servers. */
    ("networks: {lan: 1Gbit/s}\n"
     "nodes: {hv1..hv2: {memory: 8GiB, nics: [lan], disks: [1TiB]}}\n"
     "sans:\n"
     "  array: {portals: [lan], disks: [1TiB], luns: {logs: {size: 10GiB}}}\n"
     "file-servers: {nas: {portals: [lan], disks: [2TiB], shares: {files: {size: 1TiB}}}}\n"
     "images: {server: {debian: [redis-server]}}\n"
     "resources: {leader: {}}\n"
     "vms:\n"
     "  db:\n"
     "    node: hv1\n"
     "    memory: 256MiB\n"
     "    nics: [lan]\n"
     "    disks: [1GiB]\n"
     "    guest:\n"
     "      image: server\n"
     "      watchdog: i6300esb\n"
     "      services: {store: {run: redis-server}}\n"
     "  web:\n"
     "    node: hv2\n"
     "    memory: 256MiB\n"
     "    nics: [lan]\n"
     "    disks: [1GiB]\n"
     "    guest: {image: server, fence-agent: {}, services: {store: {run: redis-server}}}\n"
     "timeline:\n"
     "  - {at: 5s, power: {machine: db, do: reboot}}\n"
     "  - at: 1s\n"
     "    workload: {vm: web, add: 'redis-cli -h db sadd all {value}', list: redis-cli -h db "
     "smembers all, for: 10s}\n"
     "    as: load\n"
     "  - {at: 20s, workload: {vm: web, template: bank, for: 10s}, as: trial}\n"
     "  - {at: 50s, fault: {machine: db, watchdog-fails: true, for: 5s}}\n"
     "  - call: {machine: hv1, name: rt_store_put}\n"
     "    fault: {machine: hv1, call-hangs: true, for: 5s}\n"
     "  - segment: {from: web, to: db, port: 6379}\n"
     "    fault: {connection: {from: web, to: db, port: 6379}, tcp-drop: true}\n"),

    /* Standalone hosts on Fibre Channel. */
    ("networks: {lan: 1Gbit/s, fabric: {rate: 16Gbit/s, kind: fibre-channel}}\n"
     "nodes: {hv1..hv2: {memory: 32GiB, nics: [lan, fabric]}}\n"
     "sans:\n"
     "  array: {portals: [fabric], disks: [1TiB], luns: {vms: {size: 500GiB}}}\n"
     "vms:\n"
     "  db: {node: hv1, memory: 1GiB, disks: [{size: 10GiB, place: array/vms}]}\n"
     "timeline:\n"
     "  - {at: 1min, force-luns: {vm: db}}\n"),

    /* A server in a container. */
    ("networks: {lan: 1Gbit/s}\n"
     "nodes: {hv1: {memory: 8GiB, nics: [lan], disks: [1TiB]}}\n"
     "images: {server: {debian: [redis-server]}}\n"
     "vms:\n"
     "  db:\n"
     "    node: hv1\n"
     "    memory: 256MiB\n"
     "    nics: [lan]\n"
     "    disks: [1GiB]\n"
     "    guest: {image: server, services: {cache: {image: server, command: [redis-server]}}}\n"
     "  web: {node: hv1, memory: 256MiB, nics: [lan], guest: {image: server}}\n"
     "timeline:\n"
     "  - {at: 10s, fault: {machine: db, service: cache, cut-off: true, for: 5s}}\n"),
};

#define CHECKSUM "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"

/* A sample with `KEY: null` takes that key out of the map. */
static const struct {
    const char *maps; /* A pattern for the names of the maps. */
    const char *text;
} samples[] = {
    {"scenario", "name: A host dies at night"},
    {"scenario", "window-start: '22:00'"},
    {"scenario", "time-of-day: 10h"},
    {"scenario", "window-date: '2027-03-09'"},
    {"scenario", "exported: '2027-02-02 10:00'"},
    {"scenario", "organisation: Example Ltd"},
    {"scenario", "thresholds: {log-entries: 64}"},
    {"scenario", "resources: {leader: {holders: 1}}"},
    {"scenario", "sweep: {fault: {machine: hv2, crash: true}, at: each move.step}"},
    {"scenario", "sweep: {fault: {link: hv2/lan, loss: 100%}, at: each frame}"},
    {"scenario", "sweep: {fault: {machine: db, crash: true}, at: each line, output: {vm: db}}"},
    {"scenario", "expect: [{that: db.away < 1min}]"},
    {"scenario", "expect: [{holds: db.state == running, within: 1min, after: move.end}]"},
    {"scenario", "accept: [data-loss]"},
    {"scenario", "report: [{show: db.away}]"},
    {"scenario", "best: {min: db.away}"},
    {"scenario", "assumptions: {dirty-rate: {guess: the dirty rate of db}}"},
    {"scenario", "finding: {failure: db.away < 1min}"},
    {"scenario", "prepare: {from: db, script: setup.sh}"},
    {"scenario", "prepare: {from: db, playbook: site.yml}"},
    {"networks.NAME", "subnet: 10.1.0.0/16"},
    {"networks.NAME.qos", "management: {weight: 10}"},
    {"networks.NAME.qos", "storage: {weight: 30}"},
    {"networks.NAME.qos", "replica: {weight: 10}"},
    {"networks.NAME.qos", "other: {weight: 10}"},
    {"nodes.NAME", "reserve: {size: 2GiB}"},
    {"nodes.NAME", "replica: {max-transfers: 2}"},
    {"nodes.NAME", "rack: left"},
    {"nodes.NAME.disks", "iops: 5000"},
    {"clusters.NAME", "heartbeat: {interval: 1s}"},
    {"clusters.NAME", "quarantine: {threshold: 3}"},
    {"clusters.NAME", "networks: {storage: {role: cluster}}"},
    {"clusters.NAME", "backup-jobs: [{schedule: '22:00', vms: db}]"},
    {"clusters.NAME", "failover: {starts-at-once: 4}"},
    {"clusters.NAME", "balance: {mode: move}"},
    {"clusters.NAME", "ha: {max-workers: 4}"},
    {"clusters.NAME.volumes.NAME", "image: volume.img"},
    {"clusters.NAME.volumes.NAME", "free: {size: 20GiB}"},
    {"clusters.NAME.volumes.NAME", "disks: hv*/disk1"},
    {"clusters.NAME.pool", "ceph: {network: lan}"},
    {"clusters.NAME.ha", "rules: [{resources: db, nodes: {hv1: 2, hv2: 1}}]"},
    {"clusters.NAME.ha", "rules: [{resources: [db, web], affinity: negative}]"},
    {"clusters.NAME.ha.rules", "name: near-storage"},
    {"images.NAME", "oci: redis.tar"},
    {"images.NAME", "tag: latest, oci: redis.tar"},
    {"images.NAME", "folder: root"},
    {"images.NAME", "packed: server.img"},
    {"images.NAME",
     "repositories: [{url: 'https://apt.example.org/debian', suite: stable, key-file: key.asc}]"},
    {"images.NAME", "debs: [{from: server.deb}]"},
    {"images.NAME", "debs: [{url: 'https://example.org/server.deb', sha256: " CHECKSUM "}]"},
    {"images.NAME", "kernel: {flavour: generic}"},
    {"images.NAME", "kernel: {from: bzImage}"},
    {"images.NAME", "modules: [drbd], kernel: generic"},
    {"images.NAME", "files: [{from: redis.conf, to: /etc/redis.conf}]"},
    {"images.NAME", "files: [{text: appendonly yes, to: /etc/redis.conf}]"},
    {"images.NAME", "files: [{program: checker, to: /boot/checker}]"},
    {"images.NAME", "exclude: [{pattern: '*.o'}], files: [{from: src, to: /src}]"},
    {"images.NAME.repositories", "components: [main]"},
    {"images.NAME.repositories", "key: 'https://apt.example.org/key.asc', fingerprint: "
                                 "0123456789ABCDEF0123456789ABCDEF01234567, key-file: null"},
    {"images.NAME.repositories", "fingerprint: 0123456789ABCDEF0123456789ABCDEF01234567"},
    {"images.NAME.repositories", "mirror: 'https://mirror.example.org/debian'"},
    {"images.NAME.kernel", "modules: lib/modules"},
    {"images.NAME.kernel", "deb: linux-image.deb"},
    {"images.NAME.kernel", "package: linux-image-amd64"},
    {"images.NAME.kernel", "release: trixie, package: linux-image-amd64"},
    {"images.NAME.files", "entries: [{path: secret.conf, mode: '600'}]"},
    {"images.NAME.files", "mode: '644'"},
    {"vms.NAME", "snapshots: {type: standard}"},
    {"vms.NAME", "from: {folder: exported/db}"},
    {"vms.NAME", "failover: {priority: high}"},
    {"vms.NAME", "ha: {state: started}"},
    {"vms.NAME", "announce: {count: 3}"},
    {"vms.NAME", "qos: {weight: 10}"},
    {"vms.NAME", "lock: backup"},
    {"clusters.NAME", "stands-for: vSphere"},
    {"clusters.NAME", "witness-on: hv1"},
    {"vms.NAME.failover", "anti-affinity: databases"},
    {"vms.NAME.failover", "affinity: shop"},
    {"vms.NAME.failover", "failback: 10min, preferred-owners: [hv1]"},
    {"vms.NAME.ha", "sid: 'vm:100'"},
    {"vms.NAME.guest", "writable: [/var/lib/redis]"},
    {"vms.NAME.guest", "tmpfs: [/var/cache]"},
    {"vms.NAME.guest", "xen: {enabled: true}"},
    {"vms.NAME.guest", "healthy: {run: redis-cli ping}"},
    {"vms.NAME.guest", "cpu-without: [popcnt]"},
    {"vms.NAME.guest", "date: '2027-03-09'"},
    {"vms.NAME.guest", "fence-agent: {delay: 1s}"},
    {"vms.NAME.guest", "console: console.log"},
    {"vms.NAME.guest", "content: {zero: 25%}"},
    {"vms.NAME.guest", "writers: [{pages: 64MiB, touch: 1000/s}]"},
    {"vms.NAME.guest", "dirty: {rate: 20MB/s}"},
    {"vms.NAME.guest", "reads: [{pages: 64MiB, touch: 1000/s}]"},
    {"vms.NAME.guest", "trace: {file: db.trace}"},
    {"vms.NAME.guest", "services: [{port: 80}]"},
    {"vms.NAME.guest", "demand: {size: 768MiB}"},
    {"vms.NAME.guest", "balloon: {after: 1s}"},
    {"vms.NAME.guest", "io: [{rate: 500/s, size: 8KiB, writes: 30%}]"},
    {"vms.NAME.guest", "hostname: db1"},
    {"vms.NAME.guest", "address: 10.1.0.50"},
    {"vms.NAME.guest", "aliases: [database]"},
    {"vms.NAME.guest", "heartbeat-timeout: 1min, board: hyper-v"},
    {"guest.writers", "phases: [{at: 10s, for: 1min, touch: 5000/s}]"},
    {"guest.dirty", "phases: [{at: 10s, for: 1min, rate: 80MB/s}]"},
    {"guest.dirty", "long-rate: 5MB/s"},
    {"guest.dirty", "long-interval: 1min, long-rate: 2MB/s"},
    {"guest.demand", "phases: [{at: 10s, for: 1min, size: 1GiB}]"},
    {"guest.io", "phases: [{at: 10s, for: 1min, rate: 2000/s}]"},
    {"guest.xen", "from: xen.gz"},
    {"guest.xen", "options: loglvl=all"},
    {"guest.boot", "kernel: bzImage"},
    {"guest.boot", "multiboot: kernel.elf"},
    {"guest.boot", "rom: bios.bin"},
    {"guest.boot", "disk: boot.img"},
    {"guest.boot", "initrd: initrd.gz, kernel: bzImage"},
    {"guest.boot", "symbols: kernel.map, multiboot: kernel.elf"},
    {"guest.boot", "cmdline: quiet, kernel: bzImage"},
    {"guest.services.NAME", "unit: redis-server.service, run: null"},
    {"guest.services.NAME", "command: [redis-server, --appendonly, 'yes'], run: null"},
    {"guest.services.NAME", "entrypoint: [redis-server], run: null"},
    {"guest.services.NAME", "env: {LANG: C}"},
    {"guest.services.NAME", "directory: /data"},
    {"guest.services.NAME", "setup: mkdir -p /data/redis"},
    {"guest.services.NAME", "ready: redis-cli ping"},
    {"guest.services.NAME", "waits-for: [{vm: web}]"},
    {"guest.services.NAME", "offers: [{run: redis-cli bgrewriteaof}]"},
    {"guest.services.NAME", "post-start: [{run: redis-cli ping}]"},
    {"guest.services.NAME", "hostname: store1"},
    {"guest.services.NAME", "address: 10.1.0.50"},
    {"guest.services.NAME", "aliases: [database]"},
    {"guest.services.NAME", "mounts: [{from: /data/redis, to: /var/lib/redis}]"},
    {"guest.services.NAME.waits-for", "service: store"},
    {"guest.services.NAME.offers", "undo: redis-cli config resetstat"},
    {"vms.NAME.disks", "parent: base.vhdx"},
    {"vms.NAME.disks", "file: db/system.vhdx"},
    {"vms.NAME.replica", "nics: {lan: {network: branch-lan}}"},
    {"vms.NAME.replica", "first-copy: {by: network}"},
    {"vms.NAME.replica", "resync: {start: manual}"},
    {"vms.NAME.replica", "job: 100-0"},
    {"vms.NAME.replica", "journal: {size: 1GiB}"},
    {"vms.NAME.replica", "extend: {to: dr2, nics: {lan: branch-lan}}"},
    {"replica.journal", "place: hv1/disk2"},
    {"prepare", "packed: prepared"},
    {"prepare", "groups: {servers: web}"},
    {"prepare", "inventory: hosts.ini"},
    {"prepare", "vars: {port: 6379}"},
    {"prepare", "arguments: [--verbose]"},
    {"prepare", "files: [config]"},
    {"prepare", "downloads: [{url: 'https://example.org/server.tar.gz', sha256: " CHECKSUM "}]"},
    {"prepare",
     "repositories: [{url: 'https://apt.example.org/debian', suite: stable, key-file: key.asc}]"},
    {"prepare", "packages: [redis-server]"},
    {"prepare", "skip: [Install the monitoring agent]"},
    {"prepare.downloads", "from: server.tar.gz"},
    {"prepare.downloads", "mirror: 'https://mirror.example.org/server'"},
    {"resources.NAME", "domain: guest1"},
    {"resources.NAME", "replica: {of: load, every: 30s}"},
    {"timeline", "when: move.end"},
    {"timeline", "call: {machine: hv1, name: rt_store_put}, fault: {machine: hv1, crash: true}"},
    {"timeline", "call: {machine: db, name: fsync}, fault: {machine: db, crash: true}"},
    {"timeline", "output: {vm: db, has: Ready}"},
    {"timeline", "segment: {from: web, to: db, port: 6379}"},
    {"timeline", "every: 1min, times: 3"},
    {"timeline", "times: 3, every: 1min"},
    {"timeline", "title: the restart of the database"},
    {"timeline", "ping: {from: desk, to: db, every: 100ms}"},
    {"timeline", "request: {from: desk, to: db, every: 100ms}"},
    {"timeline", "tcp-bulk: {from: hv1, to: hv2, bytes: 1GiB}"},
    {"timeline", "live-migrate: {vm: db, to: hv2}"},
    {"timeline", "quick-migrate: {vm: db, to: hv2}"},
    {"timeline", "cancel: {migration: move}"},
    {"timeline", "fault: {machine: hv1, crash: true, for: 5min}"},
    {"timeline", "fault: {link: hv1/lan, loss: 1%, for: 10s}"},
    {"timeline", "fault: {switch: lan, crash: true, for: 10s}"},
    {"timeline", "fault: {line: wan, down: true, for: 10s}"},
    {"timeline", "fault: {site: branch, partition: true, for: 10s}"},
    {"timeline", "fault: {between: hv1, and: hv2, partition: true, for: 10s}"},
    {"timeline", "fault: {disk: hv1/disk1, latency: 50ms, for: 10s}"},
    {"timeline", "fault: {lun: array/vms, busy: 10%, for: 10s}"},
    {"timeline", "fault: {machine: array, crash: true, for: 10s}"},
    {"timeline", "fault: {machine: db, kill: true}"},
    {"timeline", "fault: {connection: {from: desk, to: db, port: 80}, tcp-reset: true}"},
    {"timeline", "fault: {machine: db, call-fails: true, calls: sync, for: 10s}"},
    {"timeline", "power: {machine: db, do: power-off}"},
    {"timeline", "force-resume: {vm: db, node: hv1}"},
    {"timeline", "stop: {what: pings}"},
    {"timeline", "video: {from: db, to: desk}"},
    {"timeline", "drain: {node: hv1}"},
    {"timeline", "return: {drain: emptied}"},
    {"timeline", "console: {vm: db, wait-for: 'login:', send: root}"},
    {"timeline", "restart: {vm: db}"},
    {"timeline", "fail-over: {vm: db, how: unplanned}"},
    {"timeline", "fail-over: {vm: db, how: test, for: 5min}"},
    {"timeline", "fail-over: {vm: db, how: planned}"},
    {"timeline", "recover: {how: unplanned, groups: [{vms: db, title: data, then: 5min}]}"},
    {"timeline", "recover: {how: test, for: 5min}"},
    {"timeline", "move-volume: {volume: prod/data, to: hv2}"},
    {"timeline", "redirect: {volume: prod/data, for: 1min}"},
    {"timeline", "maintenance: {volume: prod/data, for: 1min}"},
    {"timeline", "backup: {volume: prod/data}"},
    {"timeline", "put-file: {volume: prod/data, path: setup.iso, size: 1GiB}"},
    {"timeline", "delete-file: {volume: prod/data, path: setup.iso}"},
    {"timeline", "rename-file: {volume: prod/data, path: setup.iso, to: old.iso}"},
    {"timeline", "extend-volume: {volume: prod/data, size: 200GiB}"},
    {"timeline", "add-space: {disk: hv1/disk2, size: 10GiB}"},
    {"timeline", "evict: {node: hv2}"},
    {"timeline", "join: {node: hv2}"},
    {"timeline", "force-quorum: {node: hv1}"},
    {"timeline", "shut-down: {machine: hv1, for: 5min}"},
    {"timeline", "replicate: {vm: db}"},
    {"timeline", "bind: {link: hv1/lan, use: migration}"},
    {"timeline", "unbind: {link: hv1/lan, use: migration}"},
    {"timeline", "remove-virtual-network: {link: hv1/lan}"},
    {"timeline", "add-disk: {vm: db, size: 10GiB}"},
    {"timeline", "remove-disk: {vm: db, disk: 2}"},
    {"timeline", "remove-disk: {vm: db, name: spare}"},
    {"timeline", "add-disk: {vm: db, name: spare}"},
    {"timeline", "set-controllers: {vm: db, scsi: 2}"},
    {"timeline", "move-storage: {vm: db, to: hv1/disk2}"},
    {"timeline", "move-storage: {vm: db, name: spare, to: prod/data}"},
    {"timeline", "snapshot: {vm: db, name: before-update}"},
    {"timeline", "apply-snapshot: {vm: db, name: monday}"},
    {"timeline", "delete-snapshot: {vm: db, name: monday}"},
    {"timeline", "export: {vm: db}"},
    {"timeline", "import: {vm: db, from: saved}"},
    {"timeline", "set-memory: {vm: web, maximum: 4GiB}"},
    {"timeline", "demand: {vm: web, size: 2GiB}"},
    {"timeline", "pause-node: {node: hv1}"},
    {"timeline", "resume-node: {node: hv1}"},
    {"timeline", "move-vm: {vm: db}"},
    {"timeline", "prefer: {vm: db, owners: [hv2]}"},
    {"timeline", "prevent-quorum: {node: hv2}"},
    {"timeline", "restore: {vm: db, from: nightly}"},
    {"timeline", "resize-disk: {vm: db, size: 20GiB}"},
    {"timeline", "resize-disk: {vm: db, name: spare, size: 20GiB}"},
    {"timeline", "patch: {cluster: prod, reboot: 5min}"},
    {"timeline", "force-luns: {vm: db}"},
    {"timeline", "exec: {vm: db, run: redis-cli save}"},
    {"timeline", "workload: {vm: web, add: 'redis-cli -h db sadd all {value}', list: redis-cli -h "
                 "db smembers all, for: 10s}"},
    {"timeline", "workload: {vm: web, write: 'redis-cli -h db set key {value}', read: redis-cli -h "
                 "db get key, for: 10s}"},
    {"timeline", "workload: {vm: web, python: client.py, for: 10s}"},
    {"timeline", "workload: {vm: web, template: bank, for: 10s}"},
    {"timeline", "workload: {vm: web, run: /usr/bin/client, for: 10s}"},
    {"timeline", "replace-disk: {disk: hv1/disk1}"},
    {"timeline", "burst: {workload: load}"},
    {"timeline", "checkup: {}"},
    {"timeline", "add-to-pool: {disks: hv3/disk2}"},
    {"timeline", "storage-maintenance: {disks: hv1}"},
    {"timeline", "set-migration: {node: hv1, transport: smb}"},
    {"timeline", "configure: {part: hv1, set: {migration.max-at-once: 4}}"},
    {"timeline", "reseed: {seed: 7}"},
    {"timeline", "post-copy: {migration: move}"},
    {"timeline.call", "in: migration"},
    {"timeline.call", "task: migration"},
    {"timeline.call", "object: '*'"},
    {"timeline.call", "after: migration.begins"},
    {"timeline.call", "service: store"},
    {"timeline.call", "once: db.ready"},
    {"timeline.output", "service: store"},
    {"timeline.request", "think: 100ms"},
    {"timeline.tcp-bulk", "from-disk: {rate: 100MB/s}"},
    {"timeline.tcp-bulk", "to-disk: {rate: 100MB/s}"},
    {"timeline.tcp-bulk", "compress: {to: 50%}"},
    {"timeline.live-migrate", "storage: prod/data"},
    {"timeline.live-migrate", "compress: {workers: 2}"},
    {"timeline.fault", "service: store"},
    {"timeline.fault",
     "pauses: [{thread: 163, site: 451880974, steps: 40, for: 2ms}], preempt: 1s"},
    {"timeline.fault", "files: '*.aof'"},
    {"timeline.fault", "frames: tcp port 6600"},
    {"timeline.fault", "damage: '*.aof'"},
    {"timeline.fault", "truncate: '*.aof'"},
    {"timeline.fault", "hold: 5ms, reorder: 1%"},
    {"timeline.fault", "shape: normal, jitter: 1ms"},
    {"timeline.fault", "strobe-every: 1s, clock-strobe: 100ms"},
    {"timeline.fault", "peers: [web], cut-off: true, service: cache"},
    {"timeline.fault", "flap: {down: 1s, up: 5s}"},
    {"timeline.fault", "bursts: {begin: 1%, end: 30%}"},
    {"timeline.fault", "connection: {from: web, to: db, port: 6379}, tcp-reset: true"},
    {"timeline.fail-over", "to: dr1"},
    {"timeline.recover", "groups: [{vms: db, title: data, then: 5min}]"},
    {"timeline.add-disk", "place: prod/data"},
    {"timeline.add-disk", "disk: 2, size: null"},
    {"timeline.exec", "user: redis"},
    {"timeline.exec", "results: [{pattern: /tmp/junit.xml}], judged: true"},
    {"timeline.exec", "always-fails: {tests: 1, status: 2}, judged: true"},
    {"timeline.exec", "tap: false, judged: true"},
    {"timeline.exec", "repairs: true, timeout: 1min"},
    {"timeline.workload", "first: first_fill"},
    {"timeline.workload", "open: redis-cli -h db"},
    {"timeline.workload", "ok: ^OK$, open: redis-cli -h db"},
    {"timeline.workload", "ignore: ^Warning, open: redis-cli -h db"},
    {"timeline.workload", "cas: 'cas {old} {value}'"},
    {"timeline.workload", "final: redis-cli -h db ping"},
    {"timeline.workload", "outlasts: none"},
    {"timeline.workload", "members: db, servers: db"},
    {"timeline.workload", "echo: 'echo {mark}', open: redis-cli -h db"},
    {"timeline.burst", "commands: [{run: serial_driver_transfer}], workload: trial"},
    {"end", "when: db.state == failed"},
    {"expect", "never: db.state == failed"},
    {"expect", "always: db.state == running"},
    {"expect", "sequence: [{becomes: db.state == paused}, {becomes: db.state == running}]"},
    {"expect", "sequence: [{record: vm.paused}]"},
    {"expect", "reaches: a drain waits for a backup"},
    {"expect", "waived-by: {listed-after: move}"},
    {"expect.waived-by", "listed-after: move"},
    {"expect.waived-by", "hitting: [hv1]"},
    {"expect.sequence", "of: db"},
    {"expect.sequence", "text: db"},
    {"report", "heading: downtime"},
    {"best", "max: db.pages-written"},
    {"assumptions.NAME", "left-out: the backup network"},
    {"assumptions.NAME", "cases: [{of: db, key: memory, value: 1GiB}]"},
    {"assumptions.NAME.cases", "note: The export has no such column."},
    {"finding", "scenario: cluster.yaml"},
    {"finding", "run: 9f86d081884c7d65"},
    {"finding", "fixed-run: 9f86d081884c7d65"},
    {"images.NAME.debs", "mirror: 'https://mirror.example.org/server'"},
    {"clients.NAME", "clock: {offset: 2s}"},
    {"policy", "throttle-max: 90%"},
    {"images.NAME.files.entries", "mode: '644'"},
    {"guest.writers.phases", "daily: 8h, for: 10h, at: null"},
    {"guest.dirty.phases", "daily: 8h, for: 10h, at: null"},
    {"guest.demand.phases", "daily: 8h, for: 10h, at: null"},
    {"guest.io.phases", "daily: 8h, for: 10h, at: null"},
    {"replica.first-copy", "takes: 2h, by: media"},
    {"replica.first-copy", "differs: 10%, by: backup"},
    {"replica.extend", "nics: {lan: branch-lan}"},
    {"timeline.segment", "once: db.ready"},
    {"timeline.drain", "compress: {workers: 2}"},
    {"timeline.return", "compress: {workers: 2}"},
    {"timeline.redirect", "enable: false, for: null"},
    {"timeline.maintenance", "enable: false, for: null"},
    {"timeline.backup", "changed: 10%, incremental: true"},
    {"timeline.backup", "parallel: 2, vms: db"},
    {"timeline.backup", "to: vault/disk1"},
    {"timeline.backup", "over: lan, to: vault/disk1"},
    {"timeline.backup", "delete-failed: true, to: vault/disk1"},
    {"timeline.replicate", "point: 1, do: revert"},
    {"timeline.replicate", "hold: true, do: reverse"},
    {"timeline.delete-snapshot", "all: true, name: null"},
    {"timeline.force-luns", "to: hv2"},
    {"file-servers.NAME.shares.NAME", "vms: db, protocol: nfs"},
    {"*", "label: Accounting"},
    {"*", "known-as: Accounting"},
    {"*", "sha256: " CHECKSUM},
    {"*", "digest: 9f86d081884c7d65"},
    {"*", "file-order: '2,0x3;1'"},
    {"*", "user: nobody"},
    {"*", "owner: '1000:1000'"},
    {"*", "tcp: {profile: windows}"},
    {"*", "policy: {like: hyper-v}"},
};

const char *sample_world(uint32_t index)
{
    return index < ARRAY_LENGTH(worlds) ? worlds[index] : NULL;
}

const char *sample_of_key(const struct schema_map *map, const struct schema_key *key,
                          uint32_t index)
{
    const size_t length = strlen(key->name);
    for (size_t i = 0; i < ARRAY_LENGTH(samples); i++) {
        const char *text = samples[i].text;
        if (strncmp(text, key->name, length) != 0 || text[length] != ':' ||
            !part_name_fits(samples[i].maps, map->name)) {
            continue;
        }
        if (index == 0) {
            return text;
        }
        index--;
    }
    return NULL;
}

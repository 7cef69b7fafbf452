#include "language/other_words.h"

#include "language/part_names.h"
#include "sim/basics.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

static const struct other_words key_rows[] = {
    /* Hosts and machines. */
    {"*", "nodes", .accepted = {"hosts"}, .advised = {"servers", "hypervisors", "members"}},
    {"*", "node", .accepted = {"host"}, .advised = {"server", "hypervisor", "owner", "runs-on"}},
    {"*", "machines", .accepted = {"hosts", "nodes"}},
    {"*", "machine", .advised = {"target", "server", "array", "san", "client"}},
    {"timeline.fault", "machine", .accepted = {"host", "node", "vm"}},
    {"timeline.power", "machine", .accepted = {"host", "node", "vm"}},
    {"timeline.shut-down", "machine", .accepted = {"host", "node"}, .advised = {"cluster"}},
    {"nodes.NAME", "memory", .accepted = {"ram"}, .advised = {"mem"}},
    {"nodes.NAME", "cores", .accepted = {"cpus"}, .advised = {"vcpus", "processors"}},
    {"nodes.NAME", "disks", .accepted = {"disk"}},
    {"vms.NAME", "memory", .accepted = {"ram"}, .advised = {"mem", "size"}},
    {"vms.NAME", "vcpus", .accepted = {"cpus", "cores"}, .advised = {"cpu", "processors"}},
    {"vms.NAME", "disks", .accepted = {"disk"}},
    {"vms.NAME", "replica", .accepted = {"replication"}},
    {"vms.NAME", "snapshots", .accepted = {"checkpoints"}},
    {"*", "version", .accepted = {"product"}, .advised = {"os", "release"}},
    {"*", "vms", .advised = {"guests", "virtual-machines", "machines"}},
    {"*failover", "priority", .advised = {"restart-priority", "ha-priority"}},
    {"*", "balance", .advised = {"drs", "load-balancing", "crs"}},
    {"*", "max-at-once", .advised = {"parallel", "at-once", "concurrency", "simultaneous"}},
    {"*", "bandwidth", .advised = {"bwlimit", "max-bandwidth", "speed"}},
    {"timeline.fault", "crash",
     .advised = {"lost-power", "power-loss", "power-cut", "power-off", "dies", "fail"}},
    {"timeline.fault", "freeze", .advised = {"hang", "hung", "froze", "frozen"}},

    /* Networks. */
    {"*", "nics", .accepted = {"networks", "network"}, .advised = {"links", "adapters"}},
    {"*", "portals", .accepted = {"nics", "networks", "network"}},
    {"networks.NAME", "rate", .accepted = {"bandwidth", "speed"}},
    {"networks.NAME", "delay", .accepted = {"latency"}},
    {"lines.NAME", "rate", .accepted = {"bandwidth", "speed"}},
    {"lines.NAME", "delay", .accepted = {"latency"}},
    {"*", "rate", .advised = {"bandwidth", "speed", "throughput"}},
    {"*", "lines", .accepted = {"wan-links"}, .advised = {"wan", "wans"}},
    {"timeline.fault", "link", .accepted = {"cable"}, .advised = {"nic"}},
    {"timeline.fault", "line", .accepted = {"wan-link"}, .advised = {"wan"}},
    {"timeline.fault", "switch", .advised = {"network"}},
    {"*", "over", .advised = {"network", "via"}},
    {"timeline.fault", "loss", .accepted = {"packet-loss"}},
    {"timeline.fault", "delay", .advised = {"latency"}},
    {"timeline.fault", "partition", .advised = {"isolate", "isolated", "split", "split-brain"},
     .remark = "It is written between: HOSTS, and: OTHERS, partition: true"},
    {"timeline.fault", "down", .advised = {"unplug", "disconnect", "cut", "link-down"}},

    /* Storage, and what guests do. */
    {"*", "sans", .accepted = {"arrays"}, .advised = {"storage", "array"}},
    {"*", "volumes", .accepted = {"shared-volumes"}, .advised = {"csv", "csvs", "datastores"}},
    {"*", "disks", .accepted = {"drives"}, .advised = {"storage"}},
    {"*", "disk", .accepted = {"drive"}},
    {"vms.NAME.disks", "place", .accepted = {"volume"},
     .advised = {"lun", "share", "storage", "datastore"}},
    {"vms.NAME.disks", "as", .accepted = {"format"}},
    {"*", "size", .advised = {"capacity"}},
    {"guest.io", "rate", .accepted = {"iops"}, .remark = "For 500 IOPS, the rate is 500/s"},
    {"guest.io", "depth", .accepted = {"queue-depth"}},
    {"guest.io", "size", .accepted = {"block-size"}},
    {"vms.NAME.guest", "dirty", .accepted = {"dirty-rate"}},
    {"vms.NAME.guest", "load", .advised = {"cpu-load", "cpu-usage"}},
    {"vms.NAME.replica", "every", .accepted = {"interval"}, .advised = {"frequency", "rpo"}},
    {"vms.NAME.replica", "points", .accepted = {"recovery-points"}},

    /* The timeline. */
    {"*", "timeline", .advised = {"events", "actions", "orders", "faults", "steps"}},
    {"*", "expect", .accepted = {"expectations"}, .advised = {"assert", "checks"}},
    {"scenario", "end", .accepted = {"duration"}, .advised = {"until", "run-time"}},
    {"timeline", "as", .accepted = {"name"}, .advised = {"id", "label"}},
    {"timeline", "at", .accepted = {"time"}},
    {"timeline", "when", .advised = {"after", "if"}},
    {"timeline.*", "for", .accepted = {"duration"}},
    {"timeline.*", "every", .accepted = {"interval"}},
    {"timeline.*", "to", .accepted = {"target", "destination"}, .advised = {"host", "node"}},
    {"timeline.patch", "reboot", .accepted = {"reboot-time"}},
    {"timeline.*", "from", .advised = {"source"}},
    {"timeline.*", "parallel", .advised = {"at-once", "concurrency"}},

    /* Actions. */
    {"timeline", "live-migrate", .accepted = {"migrate", "live-migration"},
     .advised = {"move", "migration", "vmotion"}},
    {"timeline", "quick-migrate", .accepted = {"quick-migration"}},
    {"timeline", "fail-over", .accepted = {"failover"}},
    {"timeline", "shut-down", .accepted = {"shutdown"}},
    {"timeline", "fault", .advised = {"crash", "fail", "failure", "kill", "power-loss", "reboot"},
     .remark = "A host dies by fault: {machine: NAME, crash: true}, or with reboot: true"},
    {"timeline", "fault", .advised = {"unplug", "disconnect", "cut", "link-down"},
     .remark = "A cable fails by fault: {link: HOST/NETWORK, down: true}"},
    {"timeline", "power", .advised = {"power-on", "power-off", "start", "boot"},
     .remark = "It is written power: {machine: NAME, do: power-on}"},
    {"timeline", "drain", .advised = {"evacuate", "maintenance-mode"}},
    {"timeline", "patch", .advised = {"update", "upgrade", "patch-night"}},
    {"timeline", "snapshot", .accepted = {"checkpoint"},
     .advised = {"checkpoint-vm", "take-snapshot", "create-snapshot", "new-snapshot",
                 "snapshot-create"}},
    {"timeline", "apply-snapshot", .accepted = {"apply-checkpoint"},
     .advised = {"revert", "rollback", "revert-snapshot", "restore-snapshot", "snapshot-revert",
                 "apply", "restore-checkpoint"}},
    {"timeline", "delete-snapshot", .accepted = {"delete-checkpoint"},
     .advised = {"remove-snapshot", "snapshot-delete", "remove-checkpoint", "merge",
                 "consolidate"}},
    {"timeline", "import", .advised = {"clone", "clone-vm", "copy-vm"},
     .remark = "A clone is another VM that imports an 'export'"},
    {"timeline", "add-disk",
     .advised = {"attach-disk", "new-disk", "create-disk", "hot-add", "hot-plug"}},
    {"timeline", "remove-disk", .advised = {"detach-disk", "delete-disk", "hot-remove"}},
    {"timeline", "resize-disk",
     .advised = {"grow-disk", "expand-disk", "extend-disk", "resize-vhd", "resize"}},
    {"timeline", "move-storage",
     .advised = {"move-disk", "storage-migrate", "migrate-storage", "storage-migration",
                 "storage-vmotion", "blockcopy"}},
    {"timeline", "set-memory", .advised = {"setmem", "resize-memory", "add-memory"}},
};

/* These counts turn a feature off with 0, so people write a flag for them. */
static const struct {
    const char *map;
    const char *key;
    const char *when_true;
} counts_with_flags[] = {
    {"compress", "workers", "2"},
    {"nodes.NAME.migration", "compress", "2"},
    {"timeline.set-migration", "compress", "2"},
};

/* An accepted word replaces the last word of a property's name. */
static const struct {
    const char *word;
    const char *meant;
} accepted_in_properties[] = {
    {"host", "node"},
    {"ram", "memory"},
    {"median", "p50"},
    {"average", "mean"},
};

static const struct {
    const char *property;
    const char *advised[OTHER_WORDS_MAX];
} advised_properties[] = {
    {"away", {"outage", "down", "unavailable", "offline", "rto", "recovery-time"}},
    {"away-total", {"total-downtime", "availability", "uptime"}},
    {"longest-pause", {"downtime", "pause", "blackout"}},
    {"downtime", {"pause", "blackout", "stun", "stun-time"}},
    {"longest-gap", {"downtime", "outage", "gap"}},
    {"duration", {"time"}},
    {"start", {"began"}},
    {"end", {"ended", "until"}},
    {"bytes-sent", {"sent"}},
    {"pages-sent", {"pages"}},
    {"post-copy.duration", {"at-risk", "post-copy.at-risk"}},
    {"post-copy.interruptions", {"breaks", "post-copy.breaks"}},
    {"storage.hold-time", {"held", "io-held"}},
    {"bytes", {"carried"}},
    {"drops", {"frames-lost", "lost"}},
    {"queue-max", {"longest-queue"}},
    {"outcome", {"result", "status", "succeeded", "success", "state"}},
    {"state", {"status", "running", "up"}},
    {"replica.age.max", {"rpo", "lag", "replica.lag", "replica.rpo", "oldest", "replica.oldest"}},
    {"replica.lost", {"data-loss", "lost", "lost-data"}},
    {"ledger.missing", {"data-loss", "lost", "lost-data"}},
    {"snapshots.count", {"snapshots", "checkpoints", "checkpoints.count"}},
    {"io.done", {"iops", "io.iops", "requests", "io.requests"}},
    {"io.latency.max", {"slowest", "io.slowest"}},
    {"io.longest-stall", {"stall", "io.stall", "no-disk"}},
    {"io.failed", {"errors", "io.errors", "io-errors"}},
    {"ledger.records", {"durable", "ledger.durable", "ledger.confirmed"}},
    {"membership", {"member", "removed", "evicted", "isolated", "quarantined"}},
    {"io.latency.p99", {"latency", "io.latency"}},
    {"rtt.max", {"latency", "rtt"}},
    {"latency.p99", {"latency"}},
    {"lost", {"loss", "dropped"}},
    {"coordinator", {"owner", "node"}},
};

static bool has_word(const char *const words[OTHER_WORDS_MAX], const char *word,
                     int (*compare)(const char *, const char *))
{
    for (uint32_t i = 0; i < OTHER_WORDS_MAX && words[i] != NULL; i++) {
        if (compare(words[i], word) == 0) {
            return true;
        }
    }
    return false;
}

static bool holds_in(const struct other_words *row, const struct schema_map *map)
{
    const struct schema_key *key = schema_key_find(map, row->key);
    return key != NULL && !key->next && part_name_fits(row->maps, map->name);
}

const struct other_words *other_words_row(uint32_t index)
{
    return index < ARRAY_LENGTH(key_rows) ? &key_rows[index] : NULL;
}

const struct schema_key *other_words_key(const struct schema_map *map, const char *word)
{
    const struct schema_key *key = schema_key_find(map, word);
    for (size_t i = 0; key == NULL && i < ARRAY_LENGTH(key_rows); i++) {
        if (has_word(key_rows[i].accepted, word, strcmp) && holds_in(&key_rows[i], map)) {
            key = schema_key_find(map, key_rows[i].key);
        }
    }
    return key;
}

const char *other_words_accepted(const struct schema_map *map, const struct schema_key *key,
                                 uint32_t index)
{
    for (size_t i = 0; i < ARRAY_LENGTH(key_rows); i++) {
        const struct other_words *row = &key_rows[i];
        if (strcmp(row->key, key->name) != 0 || !holds_in(row, map)) {
            continue;
        }
        for (uint32_t at = 0; at < OTHER_WORDS_MAX && row->accepted[at] != NULL; at++) {
            if (other_words_key(map, row->accepted[at]) != key) {
                continue;
            }
            if (index == 0) {
                return row->accepted[at];
            }
            index--;
        }
    }
    return NULL;
}

const struct other_words *other_words_find(const struct schema_map *map, const char *word)
{
    for (size_t i = 0; i < ARRAY_LENGTH(key_rows); i++) {
        const struct other_words *row = &key_rows[i];
        const bool has_it =
            has_word(row->accepted, word, strcasecmp) || has_word(row->advised, word, strcasecmp);
        if (has_it && holds_in(row, map)) {
            return row;
        }
    }
    return NULL;
}

const char *other_words_proper_name(const struct schema_key *key,
                                    const struct schema_choice *choice)
{
    const char *name = choice->meaning;
    if (!isupper((unsigned char)name[0]) || strchr(name, ' ') == NULL) {
        return NULL;
    }
    for (const char *space = strchr(name, ' '); space != NULL; space = strchr(space + 1, ' ')) {
        if (!isupper((unsigned char)space[1]) && !isdigit((unsigned char)space[1])) {
            return NULL;
        }
    }
    for (const struct schema_choice *other = key->choices; other->word != NULL; other++) {
        if (other != choice && strcmp(other->meaning, name) == 0) {
            return NULL;
        }
    }
    return name;
}

const char *other_words_when_true(const struct schema_map *map, const struct schema_key *key)
{
    for (size_t i = 0; i < ARRAY_LENGTH(counts_with_flags); i++) {
        if (strcmp(counts_with_flags[i].map, map->name) == 0 &&
            strcmp(counts_with_flags[i].key, key->name) == 0) {
            return counts_with_flags[i].when_true;
        }
    }
    return NULL;
}

bool other_words_take_lone_value(const struct schema_key *key)
{
    if (key->type != SCHEMA_MAP_LIST || key->map->shorthand == NULL) {
        return key->type == SCHEMA_INDEX_LIST;
    }
    const enum schema_type type = schema_key_find(key->map, key->map->shorthand)->type;
    return type == SCHEMA_QUANTITY || type == SCHEMA_CONDITION || type == SCHEMA_VALUE;
}

const char *other_words_property(struct arena *arena, const char *name)
{
    const char *dot = strrchr(name, '.');
    const char *last = dot != NULL ? dot + 1 : name;
    for (size_t i = 0; i < ARRAY_LENGTH(accepted_in_properties); i++) {
        if (strcmp(last, accepted_in_properties[i].word) == 0) {
            return arena_print(arena, "%.*s%s", (int)(last - name), name,
                               accepted_in_properties[i].meant);
        }
    }
    return name;
}

bool other_words_mean_property(const char *word, const struct property_row *property)
{
    for (size_t i = 0; i < ARRAY_LENGTH(advised_properties); i++) {
        if (strcmp(advised_properties[i].property, property->name) == 0 &&
            has_word(advised_properties[i].advised, word, strcasecmp)) {
            return true;
        }
    }
    return false;
}

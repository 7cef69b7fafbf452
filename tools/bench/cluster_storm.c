/* tools/bench/cluster_storm.c - generates a random timeline of orders and faults. */
#include "tools/bench/cluster_storm.h"

#include "sim/assert.h"
#include "sim/chance.h"

#include <inttypes.h>
#include <stdio.h>

#define NODES  5u
#define VMS    6u
#define EVENTS 7u

struct storm {
    FILE *out;
    struct chance chance;
    uint64_t draws;
    enum storm_disks disks;
};

#define PUT(storm, ...) ((void)fprintf((storm)->out, __VA_ARGS__))

static uint32_t below(struct storm *storm, uint32_t limit)
{
    return (uint32_t)chance_below(storm->chance, storm->draws++, limit);
}

/* Writes the scenario's equipment as YAML: the networks, a five-node cluster with a random quorum
 * mode, the array if disks are used, and the VMs. */
static void put_world(struct storm *storm)
{
    static const char *const luns[VMS] = {"array/one", "array/two", "array/two",
                                          "array/all", "array/all", "array/all"};
    const char *quorum = below(storm, 2) == 0 ? "static" : "dynamic";
    PUT(storm, "networks: {lan: 1Gbit/s, san: 1Gbit/s}\n"
               "nodes: {node1..node5: {memory: 64MiB, nics: [lan, san]}}\n");
    PUT(storm, "clusters: {all: {nodes: node*, quorum: %s, networks: {san: none}%s}}\n", quorum,
        storm->disks == STORM_VOLUME ? ", volumes: {csv: array/all}" : "");
    if (storm->disks != STORM_NO_DISKS) {
        PUT(storm, "sans: {array: {portals: [san], disks: [8GiB],\n"
                   "  luns: {one: 1GiB, two: 1GiB, all: {size: 2GiB, shared: true}}}}\n");
    }
    PUT(storm, "vms:\n");
    for (uint32_t i = 0; i < VMS; i++) {
        PUT(storm, "  vm%u:\n    cluster: all\n    memory: 256KiB\n", i + 1);
        PUT(storm, "    failover: {threshold: 99, priority: %s, boot-time: %ums}\n",
            i % 3 == 0 ? "high" : "low", i * 300);
        if (storm->disks != STORM_NO_DISKS) {
            PUT(storm,
                "    disks: [{size: 32MiB, place: %s, as: vhd}]\n"
                "    guest: {ledgers: [{batch: 2, every: 2s, records: 64}]}\n",
                storm->disks == STORM_VOLUME ? "all/csv" : luns[i]);
        }
    }
}

/* Writes a timeline item with a random temporary fault of the node or one of its links. */
static void put_fault(struct storm *storm, uint32_t at_us, uint32_t node)
{
    uint32_t other = 1 + (node + below(storm, NODES - 1)) % NODES;
    uint32_t amount = 1 + below(storm, 999);
    const char *sign = below(storm, 2) == 0 ? "-" : "";
    uint32_t for_ms = 1 + below(storm, 12000);

    PUT(storm, "  - {at: %uus, fault: {", at_us);
    switch (below(storm, 10)) {
    case 0:
    case 1:
        PUT(storm, "machine: node%u, crash: true", node);
        break;
    case 2:
    case 3:
        PUT(storm, "machine: node%u, freeze: true", node);
        break;
    case 4:
        PUT(storm, "link: node%u/lan, down: true", node);
        break;
    case 5:
        PUT(storm, "between: node%u, and: node%u, partition: true, one-way: %s", node, other,
            amount % 2 == 0 ? "true" : "false");
        break;
    case 6:
        PUT(storm, "link: node%u/lan, delay: %ums", node, amount * 4);
        break;
    case 7:
        PUT(storm, "link: node%u/%s, loss: %u%%", node, amount % 2 == 0 ? "lan" : "san",
            1 + amount / 10);
        break;
    case 8:
        PUT(storm, "machine: node%u, clock-drift: %s%uppm", node, sign, amount);
        break;
    default:
        PUT(storm, "machine: node%u, clock-offset: %s%us", node, sign, amount);
        break;
    }
    PUT(storm, ", for: %ums}}\n", for_ms);
}

/* Writes a random order to the timeline: a failover, VM crash, drain, shutdown or migration. The
 * two VMs of a LUN group are migrated together. */
static void put_order(struct storm *storm, uint32_t at_us, uint32_t node)
{
    uint32_t vm = 1 + below(storm, VMS);
    uint32_t kind = below(storm, 9);
    PUT(storm, "  - {at: %uus, ", at_us);
    if (kind == 0) {
        PUT(storm, "fail-over: vm%u}\n", vm);
    } else if (kind == 1) {
        PUT(storm, "power: {machine: vm%u, do: crash}}\n", vm);
    } else if (kind == 2) {
        PUT(storm, "drain: node%u}\n", 1 + node % 3);
    } else if (kind == 8) {
        static const char *const fates[] = {"migrate", "fail-over", "wait"};
        PUT(storm, "shut-down: {machine: node%u, for: 1s, vms: %s}}\n", node, fates[vm % 3]);
    } else if (storm->disks == STORM_LUNS && (vm == 2 || vm == 3)) {
        PUT(storm, "quick-migrate: {vm: vm2, to: node%u}}\n", node);
        PUT(storm, "  - {at: %uus, quick-migrate: {vm: vm3, to: node%u}}\n", at_us, node);
    } else {
        PUT(storm, "%s-migrate: {vm: vm%u, to: node%u}}\n",
            kind == 3 && storm->disks != STORM_NO_DISKS ? "quick" : "live", vm, node);
    }
}

char *cluster_storm(uint64_t seed, enum storm_disks disks)
{
    char *text = NULL;
    size_t length = 0;
    struct storm storm = {open_memstream(&text, &length), chance_key(seed, "storm", ""), 0, disks};
    SIM_ASSERT(storm.out != NULL);
    PUT(&storm, "name: storm\nseed: %" PRIu64 "\n", seed);
    put_world(&storm);
    PUT(&storm, "timeline:\n");
    for (uint32_t i = 0; i < EVENTS; i++) {
        uint32_t at_us = below(&storm, 20000000);
        put_order(&storm, at_us, 1 + below(&storm, NODES));
        /* Half of the faults aim at the hand-over, which comes about 45 ms after its order. */
        at_us += i % 2 == 0 ? 42000 + below(&storm, 9000) : below(&storm, 3000000);
        put_fault(&storm, at_us, 1 + below(&storm, NODES));
    }
    PUT(&storm, "end: {at: %umin}\nexpect: [each(vm*.state == running)]\n",
        disks == STORM_NO_DISKS ? 1 : 4);
    int failed = fclose(storm.out);
    SIM_ASSERT(failed == 0);
    return text;
}

/* tools/import/inventory_hosts.c - guesses the memory, cores and processors that the imported files do
 * not give. For example, a host of unknown memory gets enough to take over the VMs of a drained
 * neighbour. A host's *neighbours* are the hosts of its cluster.
 *
 *  H1. A host's unknown values are taken from the other hosts of its cluster.
 *  H2. No guess keeps a VM from migrating, or leaves it without room when a host is drained. */
#include "tools/import/inventory.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/quantity.h"
#include "sim/basics.h"

#define HOST_RESERVE (8 * INVENTORY_GIB)
#define BUILD_2012   9200

/* ---- processors ---- */

/* Returns whether `text` names `cpu`, either as the scenario language does or as an EVC mode
 * such as "intel-icelake". */
static bool is_spelling(const char *text, const char *cpu)
{
    size_t maker = strcspn(cpu, "/");
    return strncasecmp(text, cpu, maker) == 0 && text[maker] != '\0' &&
           strcasecmp(text + maker + 1, cpu + maker + 1) == 0;
}

/* Returns the scenario language's name for a processor model or EVC mode, or NULL if it is not
 * recognized. */
static const char *cpu_named(const char *processor)
{
    /* In a Xeon Scalable's number the second digit is the generation, in an EPYC's the last. */
    static const struct {
        const char *cpu, *pattern;
    } models[] = {
        {"intel/broadwell", "*E[357]-*v4*"},
        {"intel/haswell", "*E[357]-*v3*"},
        {"intel/westmere", "*E[357]-*"},
        {"intel/westmere", "*Xeon*[ELX]56[0-9][0-9]*"},
        {"intel/nehalem", "*Xeon*[ELX]55[0-9][0-9]*"},
        {"intel/skylake", "*Xeon*[a-z] [3-9]1[0-9][0-9]*"},
        {"intel/cascadelake", "*Xeon*[a-z] [3-9]2[0-9][0-9]*"},
        {"intel/icelake", "*Xeon*[a-z] [3-9]3[0-9][0-9]*"},
        {"intel/sapphirerapids", "*Xeon*[a-z] [3-9]4[0-9][0-9]*"},
        {"intel/emeraldrapids", "*Xeon*[a-z] [3-9]5[0-9][0-9]*"},
        {"amd/zen", "*EPYC [0-9]??1*"},
        {"amd/zen2", "*EPYC [0-9]??2*"},
        {"amd/zen3", "*EPYC [0-9]??3*"},
        {"amd/zen4", "*EPYC [0-9]??4*"},
        {"amd/zen5", "*EPYC [0-9]??5*"},
        {"amd/k10", "*Opteron*"},
        {"amd/k8", "*Athlon*64*"},
        {"intel/core2", "*Core(TM)2*"},
    };

    for (size_t i = 0; processor != NULL && i < ARRAY_LENGTH(models); i++) {
        if (fnmatch(models[i].pattern, processor, FNM_CASEFOLD) == 0 ||
            is_spelling(processor, models[i].cpu)) {
            return models[i].cpu;
        }
    }
    return NULL;
}

/* Returns whether `host` has a known CPU whose vendor fits the processor of `maker_of`. */
static bool has_cpu(const struct inventory_host *host, const struct inventory_host *maker_of)
{
    const char *processor = maker_of->hardware.processor, *cpu = host->hardware.cpu;
    return cpu != NULL &&
           (processor == NULL || (strcasestr(processor, "AMD") != NULL) == (cpu[0] == 'a'));
}

static bool same_cpu(const struct inventory_host *a, const struct inventory_host *b)
{
    return a->hardware.cpu != NULL && b->hardware.cpu != NULL &&
           strcmp(a->hardware.cpu, b->hardware.cpu) == 0;
}

/* Returns a neighbour that has the most common CPU of the host's vendor, or NULL if there is
 * none. */
static const struct inventory_host *usual_neighbour(const struct inventory_host *host,
                                                    struct inventory_list neighbours)
{
    const struct inventory_host *usual = NULL;
    uint32_t most = 0;
    INVENTORY_EACH(host, one, neighbours) {
        uint32_t count = 0;
        INVENTORY_EACH(host, other, neighbours) {
            count += has_cpu(one, host) && same_cpu(one, other);
        }
        if (count > most) {
            usual = one;
        }
        most = max_u32(most, count);
    }
    return usual;
}

static void guess_cpu(struct inventory *inventory, struct inventory_host *host,
                      struct inventory_list neighbours)
{
    struct inventory_hardware *own = &host->hardware;
    const struct inventory_host *usual = usual_neighbour(host, neighbours);
    bool amd = own->processor != NULL && strcasestr(own->processor, "AMD") != NULL;
    if (own->likely_cpu != NULL) {
        own->cpu = own->likely_cpu;
    } else {
        const char *common = amd ? "amd/zen3" : "intel/icelake";
        own->cpu = usual != NULL ? usual->hardware.cpu : common;
        own->may_hide_features = true;
    }
    inventory_note(inventory, &host->part, TOPIC_HOST_CPU, "cpu%s%s%s",
                   usual != NULL && same_cpu(host, usual) ? ", like its neighbours" : "",
                   own->processor != NULL ? ", for " : "",
                   own->processor != NULL ? own->processor : "");
}

static bool is_mixed(struct inventory_list hosts)
{
    INVENTORY_EACH(host, host, hosts) {
        if (!same_cpu(host, hosts.items[0])) {
            return true;
        }
    }
    return false;
}

/* Decides which of the host's VMs run in processor compatibility mode. `mixed` means that the
 * cluster has different CPUs. */
static void choose_compatibility(struct inventory *inventory, struct inventory_host *host,
                                 bool mixed)
{
    INVENTORY_EACH(vm, vm, host->vms) {
        const char *own_mode = cpu_named(vm->evc);
        bool began_older =
            vm->evc != NULL && (own_mode == NULL || strcmp(own_mode, host->hardware.cpu) != 0);
        vm->compatible |= host->hardware.hides_features || (mixed && began_older);
        if (!vm->compatible && mixed && host->hardware.may_hide_features) {
            inventory_note(inventory, &vm->part, TOPIC_COMPATIBLE,
                           "compatible, so that it can migrate");
            vm->compatible = true;
        }
    }
}

/* Sets the host's cores, and the load of the VMs for which Hyper-V has given a share of the host. A
 * core of the scenario runs one vCPU at a time, and so stands for a logical processor. */
static void complete_cores(struct inventory *inventory, struct inventory_host *host,
                           int64_t known_cores)
{
    int64_t *cores = &host->hardware.cores;
    if (*cores == 0) {
        inventory_note(inventory, &host->part, TOPIC_HOST_CORES, "cores");
        *cores = known_cores > 0 ? known_cores : 32;
    }

    INVENTORY_EACH(vm, vm, host->vms) {
        if (vm->mean_mhz > 0 && host->clock_mhz > 0) {
            const int64_t all_mhz = host->clock_mhz * vm->vcpus;
            vm->load_percent = min_i64(
                max_i64(((min_i64(vm->mean_mhz, all_mhz) * 100) + (all_mhz / 2)) / all_mhz, 1),
                100);
            continue;
        }
        if (vm->host_load_percent == 0) {
            continue;
        }
        const int64_t busy_percent = min_i64(vm->host_load_percent, 100) * *cores;
        vm->load_percent = min_i64(max_i64((busy_percent + (vm->vcpus / 2)) / vm->vcpus, 1), 100);
        if (!inventory_has_setting(&host->part, INVENTORY_THREADS_KEY)) {
            inventory_note(inventory, &vm->part, TOPIC_LOAD,
                           "load; it is a share of the host, whose logical processors are taken to "
                           "be its `cores`");
        }
    }
    inventory_limit(inventory, &host->part, TOPIC_HOST_CORES, "cores", cores, 1, 256);
}

/* Returns whether a processor is known to track the pages that a device writes. Microsoft's page "GPU
 * partitioning" asks that of a live migration, and names Milan and Sapphire Rapids. */
static bool tracks_device_writes(const char *processor)
{
    static const char *const able[] = {"intel/sapphirerapids", "intel/emeraldrapids", "amd/zen3",
                                       "amd/zen4", "amd/zen5"};
    const char *cpu = cpu_named(processor);
    for (size_t i = 0; cpu != NULL && i < ARRAY_LENGTH(able); i++) {
        if (strcmp(cpu, able[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* Decides whether a VM with a GPU partition can migrate among the hosts of its cluster. */
static void complete_gpu_partition(struct inventory *inventory, struct inventory_vm *vm)
{
    const struct inventory_cluster *cluster = vm->host->cluster;
    const char *obstacle = NULL;
    INVENTORY_EACH(host, host, cluster->hosts) {
        if (!tracks_device_writes(host->hardware.processor)) {
            obstacle = "unless all hosts have at least Sapphire Rapids or Milan";
        }
    }
    if (cluster->build < INVENTORY_BUILD_2025) {
        obstacle = "before Windows Server 2025";
    }

    if (obstacle != NULL) {
        inventory_set(inventory, &vm->part, "migration", "none");
        inventory_note(inventory, &vm->part, TOPIC_UNMOVABLE,
                       "a GPU partition bars its migration %s", obstacle);
    } else if (!vm->needs_its_host) {
        inventory_note(inventory, &vm->part, TOPIC_DEVICES,
                       "that its GPU partition migrates only to a free partition of the same GPU, "
                       "with a driver that allows it; it migrates freely here");
    }
}

/* ---- memory ---- */

/* Adds the VM to its host's list and, unless it is off, to the host's memory totals. */
static void add_vm(struct inventory *inventory, struct inventory_vm *vm)
{
    struct inventory_host *host = vm->host;
    int64_t busy_bytes = max_i64(vm->memory_bytes, vm->is_dynamic ? vm->demand_bytes * 6 / 5 : 0);
    inventory_append(inventory, &host->vms, vm);
    if (!vm->off) {
        host->running_bytes += vm->used_memory_bytes > 0 ? vm->used_memory_bytes : vm->memory_bytes;
        host->busy_bytes += busy_bytes + INVENTORY_VM_OVERHEAD;
        host->largest_bytes = max_i64(host->largest_bytes, busy_bytes + INVENTORY_VM_OVERHEAD);
    }
}

/* Returns whether the VMs of each host are certain to fit on the other hosts, in whatever order
 * they move. */
static bool can_drain_each(struct inventory_list hosts)
{
    INVENTORY_EACH(host, drained, hosts) {
        int64_t room_bytes = drained->largest_bytes;
        INVENTORY_EACH(host, other, hosts) {
            int64_t free_bytes = other->hardware.memory_bytes - other->busy_bytes;
            if (other != drained) {
                room_bytes += max_i64(free_bytes - drained->largest_bytes, 0);
            }
        }
        if (drained->busy_bytes > 0 &&
            (room_bytes < drained->busy_bytes || room_bytes == drained->largest_bytes)) {
            return false;
        }
    }
    return true;
}

/* Returns a memory size that holds the host's own VMs and all VMs of its busiest neighbour. */
static int64_t roomy_memory(const struct inventory_host *host, struct inventory_list neighbours)
{
    int64_t guest_bytes = 0;
    INVENTORY_EACH(host, other, neighbours) {
        guest_bytes = max_i64(guest_bytes, other != host ? other->busy_bytes : 0);
    }
    return inventory_round_up(host->busy_bytes + guest_bytes + HOST_RESERVE, 32 * INVENTORY_GIB);
}

/* Gives each host of unknown memory the largest known size among `hosts` if that suffices, and
 * otherwise a size at which all VMs find room. */
static void guess_memory(struct inventory *inventory, struct inventory_list hosts)
{
    struct inventory_list unknown = {0};
    int64_t known_bytes = 0, roomy_bytes = 0;
    INVENTORY_EACH(host, host, hosts) {
        known_bytes = max_i64(known_bytes, host->hardware.memory_bytes);
        if (host->hardware.memory_bytes == 0) {
            inventory_append(inventory, &unknown, host);
            roomy_bytes = max_i64(roomy_bytes, roomy_memory(host, hosts));
        }
    }
    bool suffices = known_bytes > 0;
    INVENTORY_EACH(host, host, unknown) {
        host->hardware.memory_bytes = known_bytes;
        suffices &= host->busy_bytes <= known_bytes;
    }
    suffices = known_bytes >= roomy_bytes || (suffices && can_drain_each(hosts));
    INVENTORY_EACH(host, host, unknown) {
        inventory_note(inventory, &host->part, TOPIC_HOST_MEMORY, "memory, %s",
                       suffices ? "like its neighbours" : "so that all VMs find room");
        host->hardware.memory_bytes = suffices ? known_bytes : roomy_bytes;
    }
}

/* Raises the host's memory if its running VMs would not fit, and shrinks VMs that are off and
 * larger than the host. */
static void fit_memory(struct inventory *inventory, struct inventory_host *host)
{
    char size[QUANTITY_TEXT_BYTES];
    int64_t *bytes = &host->hardware.memory_bytes;
    if (*bytes < host->running_bytes + 2 * INVENTORY_MIB) {
        inventory_note(inventory, &host->part, TOPIC_HOST_MEMORY,
                       "memory; it has %s, and its VMs start with more",
                       quantity_print_rounded(QUANTITY_SIZE, *bytes, size));
        *bytes = inventory_round_up(host->busy_bytes + 1, INVENTORY_GIB);
    }
    inventory_limit(inventory, &host->part, TOPIC_HOST_MEMORY, "memory", bytes, INVENTORY_MIB,
                    64 * INVENTORY_TIB);
    *bytes -= *bytes % INVENTORY_MIB;
    INVENTORY_EACH(vm, vm, host->vms) {
        /* Even at the reduced size, the VM cannot start here. */
        if (vm->off && vm->memory_bytes > *bytes) {
            inventory_limit(inventory, &vm->part, TOPIC_VM_MEMORY, "memory", &vm->memory_bytes,
                            INVENTORY_MIB, *bytes);
            vm->minimum_bytes = min_i64(vm->minimum_bytes, *bytes);
        }
    }
}

/* Gives a host of Windows the memory that it was measured to use itself, as far as its VMs leave it. */
static void set_reserve(struct inventory *inventory, struct inventory_host *host)
{
    const int64_t own_mib =
        min_i64(host->own_memory_bytes, host->hardware.memory_bytes - host->running_bytes) /
        INVENTORY_MIB;
    if (own_mib > 0) {
        inventory_set(inventory, &host->part, "reserve",
                      arena_print(&inventory->arena, "%" PRId64 "MiB", own_mib));
    }
}

/* Gives a host of Proxmox VE the memory that it uses beyond its guests. Outside a cluster it has no
 * `version`, so it is told to overcommit. */
static void complete_proxmox_host(struct inventory *inventory, struct inventory_host *host)
{
    struct inventory_part *part = &host->part;
    const int64_t own_mib =
        (min_i64(host->used_memory_bytes, host->hardware.memory_bytes) - host->running_bytes) /
        INVENTORY_MIB;
    if (host->cluster == NULL) {
        inventory_set(inventory, part, "overcommit", "true");
    }
    if (own_mib > 0) {
        inventory_set(inventory, part, "reserve",
                      arena_print(&inventory->arena, "%" PRId64 "MiB", own_mib));
    } else {
        inventory_note(inventory, part, TOPIC_HOST_RESERVE, "it uses no memory itself");
    }

    if (host->cluster != NULL) {
        inventory_set(inventory, part, "boot-time", "3min");
        inventory_note(inventory, part, TOPIC_HOST_BOOT, "boot-time");
    }
}

/* ---- the hosts of a cluster, or a standalone host ---- */

/* Sets how many live migrations a host takes part in. From Windows Server 2022 on, the cluster's
 * MaximumParallelMigrations overrides the host's own limit (the reference of Set-VMHost). */
static void limit_migrations(struct inventory *inventory, struct inventory_host *host)
{
    const struct inventory_cluster *cluster = host->cluster;
    const int64_t build = cluster != NULL ? cluster->build : host->build;
    const int64_t version = host->part.site->version;
    const char *shared =
        cluster != NULL ? inventory_setting(&cluster->part, INVENTORY_MIGRATIONS_KEY) : NULL;
    if (shared != NULL) {
        host->migrations_max = strtoll(shared, NULL, 10);
    } else if (cluster != NULL && build >= INVENTORY_BUILD_2022 && version > 0 && version < 3) {
        inventory_note(
            inventory, &host->part, TOPIC_MIGRATION_LIMIT,
            "one live migration at a time, the default of the cluster's MaximumParallelMigrations");
        return;
    }

    inventory_limit(inventory, &host->part, TOPIC_LIMITS, "max-per-pair", &host->migrations_max, 1,
                    1000);
    if (host->migrations_max > 0) {
        inventory_set(inventory, &host->part, "migration.max-per-pair",
                      arena_print(&inventory->arena, "%u", (unsigned)host->migrations_max));
    }
    /* The default of `max-at-once` rises with `max-per-pair`, but does not fall with it. */
    if (host->migrations_max == 1 && build >= BUILD_2012) {
        inventory_set(inventory, &host->part, "migration.max-at-once", "1");
    }
}

/* Fills in and clamps the memory, cores, CPU and migration settings of the hosts of one cluster, or
 * of one standalone host. */
static void complete_neighbours(struct inventory *inventory, struct inventory_list hosts)
{
    int64_t known_cores = 0;
    INVENTORY_EACH(host, host, hosts) {
        struct inventory_hardware *own = &host->hardware;
        own->cpu = cpu_named(own->processor) != NULL ? cpu_named(own->processor)
                                                     : cpu_named(own->best_evc);
        const char *threads = inventory_setting(&host->part, INVENTORY_THREADS_KEY);
        if (threads != NULL) {
            own->cores = strtoll(threads, NULL, 10);
        }
        known_cores = max_i64(known_cores, own->cores);
    }

    guess_memory(inventory, hosts);
    INVENTORY_EACH(host, host, hosts) {
        fit_memory(inventory, host);
        if (host->runs_proxmox) {
            complete_proxmox_host(inventory, host);
        } else {
            set_reserve(inventory, host);
        }
        complete_cores(inventory, host, known_cores);
        limit_migrations(inventory, host);
        if (host->hardware.cpu == NULL) {
            guess_cpu(inventory, host, hosts);
        }
    }

    INVENTORY_EACH(host, host, hosts) {
        choose_compatibility(inventory, host, is_mixed(hosts));
    }
}

void inventory_complete_hosts(struct inventory *inventory)
{
    INVENTORY_EACH(vm, vm, inventory->parts[INVENTORY_VMS]) {
        add_vm(inventory, vm);
        if (vm->has_gpu_partition) {
            complete_gpu_partition(inventory, vm);
        }
    }
    INVENTORY_EACH(cluster, cluster, inventory->parts[INVENTORY_CLUSTERS]) {
        complete_neighbours(inventory, cluster->hosts);
    }
    INVENTORY_EACH(host, host, inventory->parts[INVENTORY_HOSTS]) {
        if (host->cluster == NULL) {
            complete_neighbours(inventory, (struct inventory_list){(void *[]){host}, 1});
        }
    }
}

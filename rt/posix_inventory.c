/* rt/posix_inventory.c - the processors, memory and NICs of this host: rt_load and rt_nic_info. */
#include "rt/posix_parts.h"

#include <ifaddrs.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void posix_load(struct rt *rt, struct rt_load *out)
{
    uv_cpu_info_t *cpus = NULL;
    int count = 0;
    (void)rt;
    *out = (struct rt_load){.cores = 1,
                            .pages = uv_get_total_memory() / RT_PAGE_BYTES,
                            .pages_free = uv_get_free_memory() / RT_PAGE_BYTES};
    if (uv_cpu_info(&cpus, &count) != 0) {
        return;
    }
    out->cores = (uint32_t)count;
    for (int i = 0; i < count; i++) {
        const struct uv_cpu_times_s *ms = &cpus[i].cpu_times;
        out->cores_busy_ns += (rt_time)(ms->user + ms->nice + ms->sys + ms->irq) * POSIX_NS_PER_MS;
    }
    uv_free_cpu_info(cpus, count);
}

/* Returns a numeric sysfs attribute of a NIC, or 0 if it is unavailable. */
static uint64_t nic_number(const char *nic, const char *attribute)
{
    char text[128];
    (void)snprintf(text, sizeof text, "/sys/class/net/%s/%s", nic, attribute);
    FILE *file = fopen(text, "r");
    if (file == NULL) {
        return 0;
    }
    long number = fgets(text, sizeof text, file) != NULL ? strtol(text, NULL, 10) : 0;
    (void)fclose(file);
    return number > 0 ? (uint64_t)number : 0;
}

/* Returns the gateway of the NIC's default route, or 0. A line of /proc/net/route begins with
 * NIC, destination and gateway. */
static uint32_t nic_gateway(const char *nic)
{
    char line[256], start[64];
    uint32_t gateway = 0;
    size_t length = (size_t)snprintf(start, sizeof start, "%s\t00000000\t", nic);
    FILE *file = fopen("/proc/net/route", "r");
    if (file == NULL) {
        return 0;
    }
    while (gateway == 0 && fgets(line, sizeof line, file) != NULL) {
        if (strncmp(line, start, length) == 0) {
            gateway = ntohl((uint32_t)strtoul(line + length, NULL, 16));
        }
    }
    (void)fclose(file);
    return gateway;
}

static uint32_t ip4_of(const struct sockaddr *address)
{
    struct sockaddr_in in;
    memcpy(&in, address, sizeof in);
    return ntohl(in.sin_addr.s_addr);
}

static void describe(const struct ifaddrs *nic, struct rt_nic_info *out)
{
    *out = (struct rt_nic_info){
        .ip4 = ip4_of(nic->ifa_addr),
        .gateway = nic_gateway(nic->ifa_name),
        .prefix_bits = (uint8_t)__builtin_popcount(ip4_of(nic->ifa_netmask)),
        .up = (nic->ifa_flags & IFF_RUNNING) != 0,
        .bits_per_second = nic_number(nic->ifa_name, "speed") * 1000000,
        .mtu = (uint32_t)nic_number(nic->ifa_name, "mtu"),
    };
    (void)snprintf(out->name, sizeof out->name, "%s", nic->ifa_name);
}

enum rt_error posix_nic_info(struct rt *rt, uint32_t number, struct rt_nic_info *out)
{
    struct ifaddrs *all = NULL;
    enum rt_error err = RT_NOT_FOUND;
    (void)rt;
    if (getifaddrs(&all) != 0) {
        return err;
    }
    for (const struct ifaddrs *nic = all; nic != NULL && err != RT_OK; nic = nic->ifa_next) {
        if (nic->ifa_addr == NULL || nic->ifa_addr->sa_family != AF_INET) {
            continue;
        }
        if (number-- == 0) {
            describe(nic, out);
            err = RT_OK;
        }
    }
    freeifaddrs(all);
    return err;
}

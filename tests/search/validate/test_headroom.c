/* tests/search/validate/test_headroom.c - a cluster that grows by its reported headroom still
 * passes, and fails one step beyond that. */
#include "search/validate/validation.h"

#include <criterion/criterion.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define MIB (INT64_C(1) << 20)

struct outcome {
    enum check_result result;
    int64_t headrooms[HEADROOM_KINDS]; /* The headroom of each kind, or -1 if none is reported. */
    char sentence[256];                /* The sentence of the last headroom reported. */
};

__attribute__((format(printf, 2, 3))) static struct outcome validate(const char *only,
                                                                     const char *format, ...)
{
    char text[2048];
    va_list arguments;
    va_start(arguments, format);
    int length = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    const struct validation_options options = {
        .file = "grown.yaml", .text = text, .length = (size_t)length, .only = only};
    struct validation *validation = validation_run(&options, stderr);
    cr_assert_not_null(validation, "%s", text);
    struct outcome outcome = {validation->result, {-1, -1, -1, -1}, ""};
    for (const struct headroom *entry = validation->headrooms; entry != NULL; entry = entry->next) {
        outcome.headrooms[entry->kind] = entry->value;
        (void)snprintf(outcome.sentence, sizeof outcome.sentence, "%s", entry->sentence);
    }
    validation_free(validation);
    return outcome;
}

/* Validates the spare memory of a cluster with two host sizes and three VM sizes. It adds
 * `added_vms` VMs of the median size, 100 MiB, and grows each VM by `percent`. */
static struct outcome validate_memory(int64_t added_vms, int64_t percent)
{
    long long sizes[] = {300, 100, 50};
    for (size_t i = 0; i < 3; i++) {
        sizes[i] += (sizes[i] * percent + 199) / 200 * 2;
    }
    return validate(
        "system.spare-memory",
        "networks: {lan: 1Gbit/s}\n"
        "nodes: {big: {memory: 1GiB, nics: [lan]}, hv1..hv2: {memory: 700MiB, nics: [lan]}}\n"
        "clusters: {prod: {nodes: [big, hv*]}}\n"
        "vms:\n"
        "  db: {cluster: prod, memory: %lldMiB, failover: {boot-time: 20s}}\n"
        "  app1..app%lld: {cluster: prod, memory: %lldMiB}\n"
        "  web1..web2: {cluster: prod, memory: %lldMiB}\n",
        sizes[0], 4 + (long long)added_vms, sizes[1], sizes[2]);
}

Test(headroom, of_vms_and_memory_are_exact)
{
    const struct outcome baseline = validate_memory(0, 0);
    int64_t vms = baseline.headrooms[HEADROOM_VMS], percent = baseline.headrooms[HEADROOM_MEMORY];
    cr_assert(vms > 0 && percent > 0);
    const struct outcome full = validate_memory(vms, 0);
    cr_expect_eq(full.result, CHECK_PASS);
    cr_expect_eq(full.headrooms[HEADROOM_VMS], 0);
    cr_expect_eq(validate_memory(vms + 1, 0).result, CHECK_FAIL);
    cr_expect_eq(validate_memory(0, percent).result, CHECK_PASS);
    cr_expect_eq(validate_memory(0, percent + 1).result, CHECK_FAIL);
}

/* Validates the volumes after the disk on the fullest volume has grown by `more_bytes`. */
static struct outcome validate_space(int64_t more_bytes)
{
    return validate(
        "storage.volumes",
        "networks: {lan: 1Gbit/s}\n"
        "sans: {array: {portals: [lan], disks: [1TiB], luns: {a: 10GiB, b: 10GiB}}}\n"
        "nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}\n"
        "clusters: {prod: {nodes: hv*, volumes: {A: array/a, B: array/b}}}\n"
        "vms:\n"
        "  web: {cluster: prod, memory: 8MiB, disks: [{size: 1GiB, place: prod/A}]}\n"
        "  db: {cluster: prod, memory: 8MiB, disks: [{size: %lldMiB, place: prod/B}]}\n",
        4096 + (long long)more_bytes / MIB);
}

Test(headroom, of_space_is_that_of_the_fullest_volume)
{
    const struct outcome baseline = validate_space(0);
    cr_expect_not_null(strstr(baseline.sentence, "prod/B"), "%s", baseline.sentence);
    cr_expect_eq(validate_space(baseline.headrooms[HEADROOM_SPACE] - MIB).result, CHECK_PASS);
    cr_expect_gt(validate_space(baseline.headrooms[HEADROOM_SPACE] + MIB).result, CHECK_WARNING);
}

/* Returns the free space of a volume of 10 GiB that holds the replica of a fixed disk of 4 GiB,
 * whose guest rewrites 1 GiB at `requests` writes per second. */
static int64_t space_beside_replica(int requests)
{
    return validate("storage.volumes",
                    "networks: {lan: 1Gbit/s}\n"
                    "sans: {array: {portals: [lan], disks: [1TiB], luns: {b: 10GiB}}}\n"
                    "nodes:\n"
                    "  hv: {memory: 1GiB, nics: [lan], disks: [1TiB]}\n"
                    "  dr1..dr3: {memory: 1GiB, nics: [lan]}\n"
                    "clusters: {dr: {nodes: dr*, volumes: {B: array/b}}}\n"
                    "vms:\n"
                    "  db: {node: hv, memory: 8MiB, disks: [{size: 4GiB, as: fixed-vhdx}],\n"
                    "       replica: {to: dr, place: dr/B, every: 5min},\n"
                    "       guest: {io: [{span: 1GiB, rate: %d/s, writes: 100%%}]}}\n",
                    requests)
        .headrooms[HEADROOM_SPACE];
}

Test(headroom, of_space_counts_what_a_journal_holds_and_not_its_limit)
{
    const int64_t quiet = space_beside_replica(1), busy = space_beside_replica(10000);
    cr_expect(quiet > 5500 * MIB && quiet < 6144 * MIB, "%lld", (long long)quiet);
    cr_expect(quiet - busy > 1000 * MIB && quiet - busy <= 1024 * MIB, "%lld", (long long)busy);
}

#define BPS_PER_REQUEST (8 * 8192)

/* Validates replication at `requests` writes per second. `fast_line` is the YAML of an additional
 * line, or empty. */
static struct outcome validate_line(const char *fast_line, int64_t requests)
{
    return validate(
        "replica.line",
        "networks: {lan: 10Gbit/s, far: 10Gbit/s}\n"
        "lines: {%s radio: {between: [lan, far], rate: 100Mbit/s}}\n"
        "nodes:\n"
        "  hv: {memory: 1GiB, nics: [lan], disks: [1TiB]}\n"
        "  dr: {memory: 1GiB, nics: [far], disks: [1TiB]}\n"
        "vms:\n"
        "  db: {node: hv, memory: 8MiB, disks: [100GiB], replica: {to: dr, every: 30s},\n"
        "       guest: {io: [{size: 8KiB, rate: %lld/s, writes: 100%%}]}}\n",
        fast_line, (long long)requests);
}

Test(headroom, of_replication_is_that_of_the_spare_line)
{
    const struct outcome baseline =
        validate_line("fibre: {between: [lan, far], rate: 1Gbit/s},", 100);
    int64_t requests_max = 100 + baseline.headrooms[HEADROOM_REPLICATION] / BPS_PER_REQUEST;
    cr_expect_not_null(strstr(baseline.sentence, "Without fibre"), "%s", baseline.sentence);
    cr_expect_neq(validate_line("", requests_max).result, CHECK_FAIL);
    cr_expect_eq(validate_line("", requests_max + 1).result, CHECK_FAIL);
}

static struct outcome validate_standby(const char *replica)
{
    return validate(
        "storage.volumes",
        "networks: {lan: 1Gbit/s}\n"
        "sans: {array: {portals: [lan], disks: [1TiB], luns: {a: 10GiB, b: 10GiB}}}\n"
        "nodes: {dr1..dr3: {memory: 1GiB, nics: [lan]}, hv: {memory: 1GiB, nics: [lan], "
        "disks: [1TiB]}}\n"
        "clusters: {dr: {nodes: [dr1, dr2, dr3], volumes: {A: array/a, B: array/b}}}\n"
        "vms:\n"
        "  web: {cluster: dr, memory: 8MiB, disks: [{size: 1GiB, place: dr/A}]}\n"
        "  db: {node: hv, memory: 8MiB, disks: [{size: 4GiB, used: 4GiB}]%s}\n",
        replica);
}

Test(headroom, of_space_counts_replicas)
{
    const struct outcome with_replica = validate_standby(", replica: {to: dr, place: dr/B}");
    cr_expect_not_null(strstr(validate_standby("").sentence, "dr/A"));
    cr_expect_not_null(strstr(with_replica.sentence, "dr/B"), "%s", with_replica.sentence);
    cr_expect_leq(with_replica.headrooms[HEADROOM_SPACE], 6144 * MIB);
}

/* search/validate/lun_probe.c - runs the commands of the storage checks in tasks of the nodes. */
#include "search/validate/lun_probe.h"

#include "language/hosts/scenario_networks.h"
#include "language/rules/timeline_rules.h"
#include "language/storage/scenario_storage.h"
#include "san/scsi/scsi_device.h"
#include "san/scsi/scsi_wire.h"

#include <string.h>

#define GUEST_TIMEOUT_NS (60 * SIM_S)
#define PAGE_SECTORS     (RT_PAGE_BYTES / SCSI_SECTOR_BYTES)
/* The time that an array gets to start, and that the paths get to come up after the login. */
#define ARRAY_START_NS (5 * SIM_S)
#define PATHS_UP_NS    (2 * SIM_S)

struct probe_request {
    struct probe_port *port;
    enum lun_command command;
    /* Reservation keys. A member's key is also the byte that fills its pattern. */
    uint64_t key, other_key;
};

/* Writes the member's pattern to the test page, or reads the page and compares it with the other
 * member's pattern. */
RT_BLOCKS static enum rt_error transfer(struct rt *rt, const struct probe_request *probe_request,
                                        rt_time deadline)
{
    bool writes = probe_request->command == PROBE_WRITE;
    uint8_t pattern[RT_PAGE_BYTES], found[RT_PAGE_BYTES];
    struct rt_slice slice = {.bytes = pattern, .length = sizeof pattern};
    struct rt_disk_info info;
    struct rt_page page;
    memset(pattern, (int)(writes ? probe_request->key : probe_request->other_key), sizeof pattern);
    iscsi_disk_info(rt, probe_request->port->disk, &info);
    struct rt_disk_request request = {.op = writes ? RT_DISK_WRITE : RT_DISK_READ,
                                      .fua = writes,
                                      .sector = info.sectors / 2 / PAGE_SECTORS * PAGE_SECTORS,
                                      .sectors = PAGE_SECTORS};
    if (writes) {
        request.slices = (struct rt_slices){&slice, 1, 1};
        return iscsi_disk_run(rt, probe_request->port->disk, &request, deadline);
    }
    enum rt_error err = iscsi_disk_run(rt, probe_request->port->disk, &request, deadline);
    if (err == RT_OK) {
        err = rt_page_make(rt, request.slices.items, request.slices.count, &page);
    }
    if (err == RT_OK) {
        rt_page_bytes(rt, page, 0, sizeof found, found);
        rt_page_unref(rt, page);
        err = memcmp(found, pattern, sizeof found) == 0 ? RT_OK : RT_MISCOMPARE;
    }
    rt_release_all(rt, &request.slices);
    return err;
}

/* Performs the request's command on its LUN. PROBE_VERIFY_HOLDER returns RT_MISCOMPARE unless
 * `other_key` holds the reservation. */
RT_BLOCKS static enum rt_error send_command(struct rt *rt,
                                            const struct probe_request *probe_request,
                                            rt_time deadline)
{
    const uint8_t type = SCSI_WRITE_EXCLUSIVE_REGISTRANTS_ONLY;
    struct iscsi_disk *disk = probe_request->port->disk;
    struct iscsi_reservation reservation;
    const char *why = NULL;
    switch (probe_request->command) {
    case PROBE_OPEN:
        return iscsi_disk_open(rt, probe_request->port->options, &probe_request->port->disk, &why);
    case PROBE_CLOSE:
        iscsi_disk_close(rt, disk, deadline);
        return RT_OK;
    case PROBE_WRITE:
    case PROBE_READ:
        return transfer(rt, probe_request, deadline);
    case PROBE_REGISTER:
        return iscsi_disk_reserve(rt, disk, ISCSI_REGISTER, probe_request->key, 0, type, deadline);
    case PROBE_RESERVE:
        return iscsi_disk_reserve(rt, disk, ISCSI_RESERVE, probe_request->key, 0, type, deadline);
    case PROBE_PREEMPT:
        return iscsi_disk_reserve(rt, disk, ISCSI_PREEMPT_AND_ABORT, probe_request->key,
                                  probe_request->other_key, type, deadline);
    case PROBE_VERIFY_HOLDER:
        break;
    }
    enum rt_error err = iscsi_disk_reservation(rt, disk, &reservation, deadline);
    return err == RT_OK && reservation.holder != probe_request->other_key ? RT_MISCOMPARE : err;
}

RT_BLOCKS static enum rt_error time_command(struct rt *rt, void *context)
{
    const struct probe_request *probe_request = context;
    rt_time began = rt_now(rt);
    enum rt_error err = send_command(rt, probe_request, began + GUEST_TIMEOUT_NS);
    probe_request->port->latency_ns = rt_now(rt) - began;
    return err;
}

member_set lun_probe_all(struct lun_probe *probe, member_set members, enum lun_command command,
                         uint32_t other)
{
    struct probe_request requests[MEMBERS_MAX];
    struct trial_job jobs[MEMBERS_MAX];
    uint32_t count = 0;
    member_set succeeded = 0;
    for (uint32_t i = 0; i < MEMBERS_MAX; i++) {
        if (member_set_has(members & probe->members, i)) {
            requests[i] = (struct probe_request){&probe->ports[i], command, i + 1, other + 1};
            jobs[count++] =
                (struct trial_job){.member = i, .work = time_command, .context = &requests[i]};
        }
    }
    trial_run_jobs(probe->trial, jobs, count);
    for (uint32_t i = 0; i < count; i++) {
        probe->ports[jobs[i].member].error = jobs[i].error;
        if (jobs[i].error == RT_OK) {
            succeeded |= member_set_of(jobs[i].member);
        }
    }
    return succeeded;
}

enum rt_error lun_probe_one(struct lun_probe *probe, uint32_t member, enum lun_command command,
                            uint32_t other)
{
    (void)lun_probe_all(probe, member_set_of(member), command, other);
    return probe->ports[member].error;
}

const char *lun_probe_words(enum rt_error err)
{
    switch (err) {
    case RT_OK:
        return "the array allowed it";
    case RT_MISCOMPARE:
        return "the array returned wrong data";
    case RT_MEDIUM:
        return "the array reported a medium error";
    case RT_DENIED:
        return "the array reported a reservation conflict";
    case RT_NO_SPACE:
        return "the array is full";
    case RT_WRONG_STATE:
        return "the node does not run";
    case RT_TIMED_OUT:
        return "the array did not answer in time";
    default:
        return "the connection to the array failed";
    }
}

uint32_t lun_probe_paths(const struct lun_probe *probe, uint32_t member)
{
    const struct probe_port *port = &probe->ports[member];
    uint32_t count = 0;
    for (uint32_t i = 0; i < port->options->session.portal_count; i++) {
        struct iscsi_path_info path;
        iscsi_disk_path(trial_node(probe->trial, member)->rt, port->disk, i, &path);
        if (path.works) {
            count++;
        }
    }
    return count;
}

void lun_probe_open(struct lun_probe *probe, struct trial *trial, uint32_t lun, member_set members)
{
    *probe =
        (struct lun_probe){.trial = trial, .lun = lun, .name = trial->v->scenario->luns[lun]->name};
    if (trial->now < ARRAY_START_NS) {
        trial_wait(trial, ARRAY_START_NS);
    }
    for (uint32_t i = 0; i < trial->v->nodes.count; i++) {
        const struct storage_settings *storage = &trial_node(trial, i)->storage;
        probe->ports[i].error = RT_NOT_FOUND;
        for (uint32_t j = 0; member_set_has(members, i) && j < storage->lun_count; j++) {
            if (strcmp(storage->luns[j].name, probe->name) == 0) {
                probe->ports[i].options = &storage->luns[j].target;
                probe->members |= member_set_of(i);
            }
        }
    }
    probe->members = lun_probe_all(probe, members, PROBE_OPEN, 0);
    trial_wait(trial, PATHS_UP_NS);
}

void lun_probe_close(struct lun_probe *probe)
{
    (void)lun_probe_all(probe, probe->members, PROBE_CLOSE, 0);
}

void lun_probe_each(struct validator *v, uint32_t members_min,
                    void (*test)(struct lun_probe *probe, void *context), void *context)
{
    struct trial trial;
    bool tested = false;
    if (!trial_start(&trial, v, (struct trial_plan){.last_step = STEP_STORAGE})) {
        return;
    }
    for (uint32_t lun = 0; lun < v->scenario->lun_count; lun++) {
        struct lun_probe probe;
        if (member_set_size(v->lun_members[lun]) < members_min) {
            continue;
        }
        lun_probe_open(&probe, &trial, lun, v->lun_members[lun]);
        if (probe.members == v->lun_members[lun]) {
            test(&probe, context);
        } else {
            add_finding(v, CHECK_FAIL, probe.name, "did not accept every login this time",
                        "Look for packet loss on the storage network.");
        }
        lun_probe_close(&probe);
        tested = true;
    }
    if (!tested) {
        check_skip(v, "no two nodes share a LUN");
    }
    trial_end(&trial);
}

uint32_t representative_lun(const struct validator *v, uint32_t san)
{
    uint32_t best = SIM_NONE;
    uint32_t best_count = 0;
    for (uint32_t i = 0; i < v->scenario->lun_count; i++) {
        if (v->scenario->luns[i]->san == san && member_set_size(v->lun_members[i]) > best_count) {
            best_count = member_set_size(v->lun_members[i]);
            best = i;
        }
    }
    return best;
}

const char *lun_access_remedy(struct validator *v, uint32_t lun, uint32_t node)
{
    const struct scenario *scenario = v->scenario;
    const struct scenario_san *san = &scenario->sans[scenario->luns[lun]->san];
    for (uint32_t i = 0; i < san->portals.count; i++) {
        if (nics_include(&scenario->nodes[node].nics, san->portals.items[i])) {
            return ADVICE(v, "Present the disk: add the node to the `nodes` of the LUN.",
                          .steps = "On the array, present the LUN to this host too.");
        }
    }
    if (san->portals.count == 0) {
        return ADVICE(v, WORDS(v, "Add a network to the `portals` of %s.", san->name),
                      .steps = WORDS(v, "Connect %s to a network of the hosts.", san->name));
    }
    return ADVICE(v,
                  WORDS(v, "Connect the initiator: add %s to the node's `nics`.",
                        scenario->networks[san->portals.items[0]].name),
                  .steps = WORDS(v, "Connect the host to %s, and log its initiator in.",
                                 scenario->networks[san->portals.items[0]].name));
}

/* cluster/vms/vms_needs.c - tests the disks, CDs and devices of a VM on this node. */
#include "cluster/vms/vms_needs.h"

#include "cluster/storage/lun_fence.h"
#include "cluster/storage/storage_starts.h"
#include "cluster/vms/vms_parts.h"

#define PORTMAPPER_PORT 111
#define CONNECT_NS      (2 * RT_S)    /* The time for one address of a server to answer. */
#define PAUSE_NS        (100 * RT_MS) /* The pause after an attempt that has failed. */

static bool has_devices(const struct vms_vm *vm)
{
    const bool *by_host = vm->settings->needs->has_devices;
    return by_host == NULL || by_host[vm->service->settings->host];
}

/* Returns whether a member that the cluster has removed may still have keys on a LUN of the VM. */
static bool lacks_fence(const struct vms_vm *vm)
{
    struct storage_service *storage = vm->service->storage;
    const uint32_t member_count = vm->settings->needs->member_count;
    for (uint32_t member = 0; storage != NULL && member < member_count; member++) {
        if (fence_missing_under(storage, vm->settings->name, member) != NULL) {
            return true;
        }
    }
    return false;
}

RT_BLOCKS static enum storage_answer check_disks(const struct vms_vm *vm)
{
    const struct vms_needs *needs = vm->settings->needs;
    enum storage_answer answer = vm->storage_lost ? STORAGE_BLOCKS : STORAGE_ANSWERS; /* vms.h V8 */
    for (uint32_t i = 0; i < needs->disk_count && answer == STORAGE_ANSWERS; i++) {
        answer =
            storage_check_disk(vm->service->storage, needs->disks[i], needs->checks_local_disks);
    }
    if (answer == STORAGE_ANSWERS && lacks_fence(vm)) {
        return STORAGE_BLOCKS;
    }
    return answer;
}

/* Connects to the addresses of a CD's machine in turn. A refusal is an answer too, because the
 * machine runs no server in the simulation. */
RT_BLOCKS static enum storage_answer ask_machine(struct rt *rt, const struct vms_cd *cd,
                                                 rt_time deadline)
{
    for (uint32_t turn = 0; cd->address_count > 0 && rt_now(rt) < deadline; turn++) {
        const struct rt_address address = {cd->addresses[turn % cd->address_count],
                                           PORTMAPPER_PORT};
        struct rt_stream *stream = NULL;
        const enum rt_error err =
            rt_connect(rt, address, min_i64(deadline, rt_now(rt) + CONNECT_NS), &stream);
        if (err == RT_OK) {
            rt_close(rt, stream);
        }
        if (err == RT_OK || err == RT_REFUSED) {
            return STORAGE_ANSWERS;
        }
        if (rt_sleep_until(rt, rt_now(rt) + PAUSE_NS) != RT_OK) {
            break;
        }
    }
    return STORAGE_NO_SERVER;
}

RT_BLOCKS static enum storage_answer check_cds(const struct vms_vm *vm, rt_time deadline)
{
    const struct vms_needs *needs = vm->settings->needs;
    enum storage_answer answer = STORAGE_ANSWERS;
    for (uint32_t i = 0; i < needs->cd_count && answer == STORAGE_ANSWERS; i++) {
        const struct vms_cd *cd = &needs->cds[i];
        if (cd->medium != NULL) {
            answer = storage_check_medium(vm->service->storage, cd->kind, cd->medium, deadline);
        } else {
            answer = ask_machine(vm->service->rt, cd, deadline);
        }
    }
    return answer;
}

struct vms_lack vms_check_needs(struct vms_vm *vm, rt_time began)
{
    const struct vms_needs *needs = vm->settings->needs;
    struct rt *rt = vm->service->rt;
    if (needs == NULL) {
        return (struct vms_lack){0};
    }
    if (needs->has_copy != NULL && !needs->has_copy[vm->service->settings->host]) {
        RT_REACHED("a start lacks the copy of a replication job");
        return (struct vms_lack){REASON(INCOMPLETE, "its node has no copy of its disks"),
                                 .fails_start = true};
    }
    if (!has_devices(vm)) {
        RT_REACHED("a start lacks a device");
        return (struct vms_lack){REASON(NOT_FOUND, "its node lacks one of its devices"),
                                 .fails_start = true};
    }
    if (needs->has_processor != NULL && !needs->has_processor[vm->service->settings->host]) {
        return (struct vms_lack){REASON(INCOMPATIBLE, "its node has an incompatible processor"),
                                 .fails_start = true};
    }

    const char *why = REASON(STORAGE_OFFLINE, "its node cannot open its disks");
    enum storage_answer answer = check_disks(vm);
    const bool has_disks = answer == STORAGE_ANSWERS;
    if (has_disks) {
        why = REASON(STORAGE_OFFLINE, "its node cannot open its CD");
        answer = check_cds(vm, rt_now(rt) + STORAGE_ANSWER_NS);
    }
    if (answer == STORAGE_ANSWERS) {
        return (struct vms_lack){0};
    }

    RT_REACHED("a start does not reach its storage");
    const rt_time timeout_ns =
        answer == STORAGE_NO_SERVER ? needs->server_timeout_ns : needs->timeout_ns;
    const bool is_cancelled = rt_sleep_until(rt, rt_now(rt) + PAUSE_NS) != RT_OK;
    const bool is_late = rt_now(rt) - began >= timeout_ns;
    return (struct vms_lack){why,
                             .fails_start = answer == STORAGE_MISSING || is_late || is_cancelled,
                             .is_cd = has_disks};
}

const char *vms_await_needs(struct vms_vm *vm)
{
    const rt_time began = rt_now(vm->service->rt);
    const uint32_t life = vm->life;
    struct vms_lack lack = {0};
    do {
        lack = vms_check_needs(vm, began);
        if (vm->life != life || (lack.why != NULL && vm->service->is_stopping)) {
            return REASON(SWITCHED_OFF, "it was turned off");
        }
    } while (lack.why != NULL && !lack.fails_start);
    return lack.why;
}

const char *vms_check_arrival(struct vms_vm *vm, rt_time deadline)
{
    if (vm->settings->needs == NULL) {
        return NULL;
    }
    if (!has_devices(vm)) {
        return REASON(INCOMPATIBLE, "it lacks a device of the VM");
    }
    if (check_cds(vm, deadline) != STORAGE_ANSWERS) {
        RT_REACHED("a target does not reach the CD of a VM");
        return REASON(STORAGE_OFFLINE, "it does not reach the VM's CD");
    }
    return NULL;
}

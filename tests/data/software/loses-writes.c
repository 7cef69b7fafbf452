/* A library that plants a bug of live migration in a QEMU that uses KVM. The file /run/bug names
 * the bug, and QEMU works as usual without one of these names:
 *
 *     empty-log    The log of dirty pages never has a page.
 *     last-word    The last word of each dirty bitmap is lost.
 *     last-log     The log is not read once the guest has stopped.
 *     ring-entry   One entry of the dirty ring is lost.
 *     zero-page    The log lacks the pages that have become zero.
 *     last-round   Once the guest has stopped, a page is sent as it was sent before. */
#include <linux/kvm.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#define PAGE_BYTES      4096U
#define SLOTS           64U
#define RAM_BYTES_MAX   (8U << 20)
#define LOST_RING_ENTRY 60U /* By then, QEMU has sent its page in the first round. */

static char bug[32];
static struct kvm_userspace_memory_region slots[SLOTS];
static uintptr_t ram; /* The address of the guest's RAM in QEMU. */
static uint64_t ram_bytes;
static bool has_stopped;
static struct kvm_dirty_gfn *ring;
static uint8_t sent[RAM_BYTES_MAX]; /* What has been sent of the RAM. */

static bool is_bug(const char *name)
{
    return strcmp(bug, name) == 0;
}

static void read_bug(void)
{
    FILE *file = fopen("/run/bug", "r");
    if (file != NULL) {
        (void)!fscanf(file, "%31s", bug);
        fclose(file);
    }
}

static bool is_ram(const void *address)
{
    return (uintptr_t)address - ram < ram_bytes;
}

static void note_slot(const struct kvm_userspace_memory_region *slot)
{
    const uint64_t end = slot->guest_phys_addr + slot->memory_size;
    if (slot->slot < SLOTS) {
        slots[slot->slot] = *slot;
    }
    if (end > ram_bytes && end <= RAM_BYTES_MAX) {
        ram = slot->userspace_addr - slot->guest_phys_addr;
        ram_bytes = end;
    }
}

static uint64_t count_pages(const struct kvm_dirty_log *log)
{
    return log->slot < SLOTS ? slots[log->slot].memory_size / PAGE_BYTES : 0;
}

static void drop_last_word(const struct kvm_dirty_log *log)
{
    uint64_t *words = log->dirty_bitmap;
    if (count_pages(log) > 0) {
        words[(count_pages(log) - 1) / 64] = 0;
    }
}

static void drop_zero_pages(const struct kvm_dirty_log *log)
{
    static const uint8_t zeros[PAGE_BYTES];
    uint64_t *words = log->dirty_bitmap;
    for (uint64_t page = 0; page < count_pages(log); page++) {
        const uint64_t bit = UINT64_C(1) << page % 64;
        /* NOLINTNEXTLINE(performance-no-int-to-ptr): KVM takes addresses as numbers. */
        const void *bytes = (const void *)(slots[log->slot].userspace_addr + page * PAGE_BYTES);
        if ((words[page / 64] & bit) != 0 && memcmp(bytes, zeros, PAGE_BYTES) == 0) {
            words[page / 64] &= ~bit;
        }
    }
}

/* Overwrites the entry with the one before it, as soon as KVM has added it. */
static void drop_ring_entry(int processor)
{
    static bool is_dropped;
    if (ring == NULL) {
        ring = mmap(NULL, PAGE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, processor,
                    KVM_DIRTY_LOG_PAGE_OFFSET * PAGE_BYTES);
    }
    if (!is_dropped && ring[LOST_RING_ENTRY].flags == KVM_DIRTY_GFN_F_DIRTY) {
        ring[LOST_RING_ENTRY].slot = ring[LOST_RING_ENTRY - 1].slot;
        ring[LOST_RING_ENTRY].offset = ring[LOST_RING_ENTRY - 1].offset;
        is_dropped = true;
    }
}

int ioctl(int file, unsigned long long_request, void *argument)
{
    const unsigned request = (unsigned)long_request;
    if (request == KVM_CREATE_VM) {
        read_bug();
    } else if (request == KVM_SET_USER_MEMORY_REGION) {
        note_slot(argument);
    } else if (request == KVM_RUN || request == KVM_GET_REGS) {
        has_stopped = request == KVM_GET_REGS;
    } else if (request == KVM_GET_DIRTY_LOG &&
               (is_bug("empty-log") || (is_bug("last-log") && has_stopped))) {
        return 0;
    }

    const int result = (int)syscall(SYS_ioctl, file, long_request, argument);
    if (request == KVM_GET_DIRTY_LOG && is_bug("last-word")) {
        drop_last_word(argument);
    } else if (request == KVM_GET_DIRTY_LOG && is_bug("zero-page")) {
        drop_zero_pages(argument);
    } else if (request == KVM_RUN && is_bug("ring-entry")) {
        drop_ring_entry(file);
    }
    return result;
}

/* QEMU sends pages straight from the guest's RAM. */
ssize_t sendmsg(int socket, const struct msghdr *message, int flags)
{
    for (size_t i = 0; is_bug("last-round") && i < message->msg_iovlen; i++) {
        const struct iovec *part = &message->msg_iov[i];
        if (!is_ram(part->iov_base)) {
            continue;
        }
        uint8_t *copy = sent + ((uintptr_t)part->iov_base - ram);
        if (has_stopped) {
            memcpy(part->iov_base, copy, part->iov_len);
        } else {
            memcpy(copy, part->iov_base, part->iov_len);
        }
    }
    return syscall(SYS_sendmsg, socket, message, flags);
}

#include "mmu/guest_transfer.h"

#include "mmu/guest_mmu_private.h"
#include "sim/pages/content_hash.h"

#include <string.h>

/* Copies the part from `done` on that lies in one page. Returns its length, or 0 on a fault. */
static size_t copy_piece(const struct guest_mmu *mmu, const struct guest_transfer *copy,
                         size_t done)
{
    struct guest_mmu *devices = mmu->siblings->all[0];
    struct guest_walk walk;
    const bool writes = copy->kind == GUEST_COPY_IN;
    const uint64_t address = copy->address + done;
    const size_t room = MMU_PAGE_BYTES - (address % MMU_PAGE_BYTES);
    const size_t piece = copy->length - done < room ? copy->length - done : room;
    guest_mmu_walk(mmu, address, writes ? GUEST_WRITE : GUEST_READ, copy->is_user, &walk);
    const bool moved =
        walk.answer != GUEST_MMU_FAULT && walk.answer != GUEST_MMU_DEVICE &&
        (writes ? guest_mmu_dma_write(devices, walk.gpa, (const char *)copy->from + done, piece)
                : guest_mmu_dma_read(devices, walk.gpa, (char *)copy->to + done, piece));
    return moved ? piece : 0;
}

/* Reads through the kernel's entry in the TLB. Returns false if there is none for all the bytes. */
static bool read_cached(const struct guest_mmu *mmu, const struct guest_transfer *peek)
{
    const struct guest_tlb_entry *entry =
        &mmu->tlb.supervisor[guest_tlb_index(mmu->tlb.shape, peek->address)];
    const uint64_t offset = peek->address & PAGE_MASK;
    if (mmu->epoch != vm_memory_epoch(mmu->memory) || entry->read != peek->address - offset ||
        peek->length > MMU_PAGE_BYTES - offset) {
        return false;
    }
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): the TLB keeps host addresses as offsets. */
    memcpy(peek->to, (const uint8_t *)(entry->host + peek->address), peek->length);
    return true;
}

/* Returns whether a walk through tables of four levels ends at an entry that is zero. */
static bool is_unmapped(const struct guest_mmu *mmu, uint64_t linear)
{
    uint64_t entry = mmu->registers.cr3;
    for (uint32_t shift = 39; shift >= MMU_PAGE_SHIFT; shift -= 9) {
        const struct gpa at = {(entry & ENTRY_ADDRESS) + ((linear >> shift & 511) * sizeof entry)};
        if (!guest_read_physical(mmu, at, &entry, sizeof entry)) {
            return false;
        }
        if ((entry & (ENTRY_PRESENT | ENTRY_LARGE)) != ENTRY_PRESENT) {
            break;
        }
    }
    return entry == 0;
}

static uint64_t hash_page(const struct guest_mmu *mmu, uint64_t linear)
{
    static const uint8_t zeros[MMU_PAGE_BYTES];
    uint8_t bytes[MMU_PAGE_BYTES];
    const struct gpa tables = {mmu->registers.cr3};
    if (guest_read_linear(mmu, tables, linear, bytes, sizeof bytes) != sizeof bytes) {
        return is_unmapped(mmu, linear) ? GUEST_PAGE_UNMAPPED : GUEST_PAGE_UNREADABLE;
    }
    if (memcmp(bytes, zeros, sizeof bytes) == 0) {
        return GUEST_PAGE_ZERO;
    }
    return content_hash_of(bytes, sizeof bytes).low | UINT64_C(1) << 63;
}

static size_t hash_pages(const struct guest_mmu *mmu, const struct guest_transfer *transfer)
{
    for (size_t i = 0; i < transfer->length / sizeof(uint64_t); i++) {
        const uint64_t hash = hash_page(mmu, transfer->address + (i * MMU_PAGE_BYTES));
        memcpy((uint8_t *)transfer->to + (i * sizeof hash), &hash, sizeof hash);
    }
    return transfer->length;
}

size_t guest_transfer(const struct guest_mmu *mmu, const struct guest_transfer *transfer)
{
    const struct guest_proxy *proxy = mmu->siblings->proxy;
    size_t done = 0;
    if (proxy != NULL) {
        return proxy->transfer(proxy->context, mmu, transfer);
    }
    if (transfer->kind == GUEST_HASH_PAGES) {
        return hash_pages(mmu, transfer);
    }
    if (transfer->kind == GUEST_PEEK_PHYSICAL) {
        return guest_read_physical(mmu, (struct gpa){transfer->address}, transfer->to,
                                   (uint32_t)transfer->length)
                   ? transfer->length
                   : 0;
    }
    if (transfer->kind == GUEST_PEEK_CACHED && read_cached(mmu, transfer)) {
        return transfer->length;
    }
    if (transfer->kind <= GUEST_PEEK_THROUGH) {
        const struct gpa own = {mmu->registers.cr3};
        return guest_read_linear(mmu, transfer->kind == GUEST_PEEK_THROUGH ? transfer->tables : own,
                                 transfer->address, transfer->to, transfer->length);
    }
    for (size_t piece = 1; done < transfer->length && piece > 0; done += piece) {
        piece = copy_piece(mmu, transfer, done);
    }
    return done;
}

void guest_transfer_redirect(struct guest_mmu *mmu, const struct guest_proxy *proxy)
{
    mmu->siblings->proxy = proxy;
}

size_t guest_peek(const struct guest_mmu *mmu, uint64_t linear, void *out, size_t length)
{
    return guest_transfer(
        mmu, &(struct guest_transfer){GUEST_PEEK, .address = linear, .length = length, .to = out});
}

size_t guest_peek_cached(const struct guest_mmu *mmu, uint64_t linear, void *out, size_t length)
{
    return guest_transfer(mmu, &(struct guest_transfer){GUEST_PEEK_CACHED, .address = linear,
                                                        .length = length, .to = out});
}

size_t guest_peek_through(const struct guest_mmu *mmu, struct gpa tables, uint64_t linear,
                          void *out, size_t length)
{
    return guest_transfer(mmu,
                          &(struct guest_transfer){GUEST_PEEK_THROUGH, .tables = tables,
                                                   .address = linear, .length = length, .to = out});
}

bool guest_peek_physical(const struct guest_mmu *mmu, struct gpa gpa, void *out, uint32_t length)
{
    return guest_transfer(mmu, &(struct guest_transfer){GUEST_PEEK_PHYSICAL, .address = gpa.v,
                                                        .length = length, .to = out}) == length;
}

void guest_hash_pages(const struct guest_mmu *mmu, uint64_t linear, uint64_t *out, size_t count)
{
    const struct guest_transfer hashes = {GUEST_HASH_PAGES, .address = linear,
                                          .length = count * sizeof *out, .to = out};
    for (size_t i = guest_transfer(mmu, &hashes) / sizeof *out; i < count; i++) {
        out[i] = GUEST_PAGE_UNREADABLE;
    }
}

#include "testbed/agents/linux_volume.h"

/* Constants of Linux 6.1, which BTF does not have. */
#define EXT4_MAGIC 0xef53U
/* The flag of a file's page cache that says that some page has PAGECACHE_TAG_DIRTY. */
#define HAS_DIRTY_PAGE (UINT32_C(1) << 27)

struct linux_inode_state linux_volume_inode(const struct linux_kernel *kernel,
                                            const struct guest_mmu *memory,
                                            struct linux_inode inode)
{
    const uint32_t *fields = kernel->fields;
    const uint64_t at = inode.address;
    if (at == 0 || linux_kernel_word(memory, at + fields[INODE_NUMBER]) != inode.number ||
        linux_kernel_word(memory, at + fields[INODE_VOLUME]) != inode.volume) {
        return (struct linux_inode_state){.size = -1};
    }
    return (struct linux_inode_state){
        .size = (int64_t)(linux_kernel_word(memory, at + fields[INODE_SIZE]) & INT64_MAX),
        .is_unlinked = (uint32_t)linux_kernel_word(memory, at + fields[INODE_LINKS]) == 0,
        .is_dirty =
            (linux_kernel_word(memory, at + fields[INODE_PAGE_MARKS]) & HAS_DIRTY_PAGE) != 0};
}

struct linux_journal linux_volume_journal(const struct linux_kernel *kernel,
                                          const struct guest_mmu *memory, uint64_t volume)
{
    const uint32_t *fields = kernel->fields;
    for (uint32_t i = EXT4_JOURNAL; i <= JOURNAL_COMMITTED; i++) {
        if (fields[i] == SIM_NONE) {
            return (struct linux_journal){0};
        }
    }
    const uint64_t ext4 = linux_kernel_word(memory, volume + fields[VOLUME_PRIVATE]);
    const uint64_t journal = linux_kernel_word(memory, ext4 + fields[EXT4_JOURNAL]);
    if (linux_kernel_word(memory, volume + fields[VOLUME_MAGIC]) != EXT4_MAGIC || journal == 0) {
        return (struct linux_journal){0};
    }
    const uint32_t next = (uint32_t)linux_kernel_word(memory, journal + fields[JOURNAL_NEXT]);
    const bool is_running = linux_kernel_word(memory, journal + fields[JOURNAL_RUNNING]) != 0;
    return (struct linux_journal){
        .is_known = true,
        .open = is_running ? next - 1 : next,
        .newest = next - 1,
        .committed = (uint32_t)linux_kernel_word(memory, journal + fields[JOURNAL_COMMITTED])};
}

/* Fuzzes the kernel loaders (cpu/boot/boot.h), which accept Multiboot, a bzImage, a vmlinux or
 * an image of the 16-bit protocol. Nothing may be read outside the file, and a refusal must give
 * a reason and leave memory unchanged. Each input goes to both loaders, with and without an
 * initrd. */
#include "cpu/boot/boot.h"
#include "cpu/boot/symbols.h"
#include "cpu/x86/x86_model.h"
#include "sim/assert.h"

#define RAM_PAGES 512u
#define KERNEL_AT 0x100000u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void assert_untouched(struct board *board, struct page_pool *pages)
{
    for (uint32_t frame = 0; frame < RAM_PAGES; frame++) {
        struct gpa at = {(uint64_t)frame * MMU_PAGE_BYTES};
        if (guest_mmu_is_ram(board_memory(board), at, MMU_PAGE_BYTES)) {
            struct page page = guest_mmu_dma_take(board_memory(board), frame);
            SIM_ASSERT(page_is_zero(pages, page));
            page_unref(pages, page);
        }
    }
}

static void load(const struct boot_options *options)
{
    static const struct board_ports ports;
    char why[BOOT_WHY_BYTES] = "";
    struct page_pool *pages = page_pool_new();
    struct host_memory *host = host_memory_new(pages, UINT64_C(16) * MMU_LARGE_BYTES);
    struct vm_memory *memory = vm_memory_new(
        &(struct vm_memory_options){.host = host, .page_count = RAM_PAGES, .resident = true});
    SIM_ASSERT(memory != NULL);
    struct board *board =
        board_new(&(struct board_options){.model = x86_model_find("intel/pentium3"),
                                          .clock_hz = 1000000,
                                          .memory = memory,
                                          .ports = &ports});
    if (!boot_load(board, options, why)) {
        SIM_ASSERT(why[0] != '\0');
        assert_untouched(board, pages);
    }
    board_check(board);
    board_free(board);
    vm_memory_close(memory);
    host_memory_free(host);
    page_pool_close(pages);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const enum boot_kind kinds[] = {BOOT_LINUX, BOOT_MULTIBOOT};
    const struct boot_file file = {data, size};
    char name[SYMBOLS_NAME_BYTES];
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        load(&(struct boot_options){.kind = kinds[i], .image = file});
        load(&(struct boot_options){
            .kind = kinds[i], .image = file, .initrd = file, .command_line = "console=ttyS0"});
    }
    (void)!symbols_find(&file, KERNEL_AT, name);
    return 0;
}

/* Loaders: what each boot protocol promises is in memory and in the processor's registers; what cannot be loaded says why and leaves memory alone. Images are
 * made here, field by field. */
#include "cpu/boot/boot.h"

#include "cpu/little_endian.h"
#include "cpu/x86/x86_model.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define MIB          (UINT64_C(1) << 20)

struct fixture {
    struct page_pool *pages;
    struct host_memory *host;
    struct vm_memory *memory;
    struct board *board;
    uint8_t *image;
    struct boot_options options;
    char why[160];
};

static void ignore_console(void *context, uint32_t port, uint8_t byte)
{
    (void)context, (void)port, (void)byte;
}

static void ignore_code(void *context, uint8_t code)
{
    (void)context, (void)code;
}

static void ignore_exit(void *context, uint32_t value)
{
    (void)context, (void)value;
}

static const struct board_ports ports = {
    .console = ignore_console, .post_code = ignore_code, .exit = ignore_exit};

#define IMAGE_BYTES (4 * MIB)
static void make(struct fixture *f, uint64_t ram_bytes)
{
    *f = (struct fixture){.pages = page_pool_new()};
    f->host = host_memory_new(f->pages, ram_bytes + 16 * MMU_LARGE_BYTES);
    f->memory = vm_memory_new(&(struct vm_memory_options){
        .host = f->host, .page_count = ram_bytes >> MMU_PAGE_SHIFT, .resident = true});
    f->board = board_new(&(struct board_options){.model = x86_model_find("intel/pentium3"),
                                                 .clock_hz = 100000000,
                                                 .memory = f->memory,
                                                 .ports = &ports});
    f->image = calloc(1, IMAGE_BYTES);
    f->options.image = (struct boot_file){f->image, IMAGE_BYTES};
}

static void close(struct fixture *f)
{
    free(f->image);
    board_free(f->board);
    vm_memory_close(f->memory);
    host_memory_free(f->host);
    page_pool_close(f->pages);
}

static uint32_t peek(const struct fixture *f, uint64_t at)
{
    uint8_t bytes[4];
    cr_assert(guest_mmu_dma_read(board_memory(f->board), (struct gpa){at}, bytes, 4));
    return get_le32(bytes);
}

static struct x86_registers registers_of(const struct fixture *f)
{
    struct x86_registers registers;
    x86_get_registers(board_processor(f->board), &registers);
    return registers;
}

/* Flat protected mode without paging and interrupts, as both protocols want it. */
static void check_flat(const struct fixture *f, uint32_t eip)
{
    struct x86_registers r = registers_of(f);
    cr_assert_eq(r.eip, eip, "%#lx", r.eip);
    cr_assert_eq(r.cr0 & 0x80000001, 1);
    cr_assert_eq(r.eflags & 0x20200, 0);
    for (uint32_t i = X86_ES; i <= X86_GS; i++) {
        cr_assert_eq(r.segments[i].base, 0);
        cr_assert_eq(r.segments[i].limit, UINT32_MAX);
        cr_assert_eq(r.segments[i].selector, i == X86_CS ? 0x10 : 0x18);
    }
}

/* ---- images ------------------------------------------------------------------------------------------------------------------- */

/* A bzImage whose second part begins with a number. */
#define SETUP_BYTES 1024u
static void put_bzimage(struct fixture *f)
{
    uint8_t *b = f->image;
    f->options.kind = BOOT_LINUX;
    b[0x1f1] = 1;
    put_le16(b + 0x1fe, 0xaa55);
    b[0x201] = 0x6a;
    put_le32(b + 0x202, 0x53726448);
    put_le16(b + 0x206, 0x20f);
    b[0x211] = 1;
    put_le32(b + 0x22c, 0x37ffffff);
    put_le32(b + 0x238, 255);
    put_le64(b + 0x258, 0x1000000);
    put_le32(b + 0x260, 0x800000);
    put_le32(b + SETUP_BYTES, 0x12345678);
}

/* An ELF file with one segment, its last page zeros. */
#define SEGMENT_OFFSET 0x1000u
static void put_elf(struct fixture *f, uint32_t virtual_at, uint32_t physical_at, uint32_t entry)
{
    uint8_t *b = f->image;
    memcpy(b, "\177ELF\1\1\1", 7);
    put_le16(b + 16, 2);
    put_le16(b + 18, 3);
    put_le32(b + 24, entry);
    put_le32(b + 28, 52);
    put_le16(b + 42, 32);
    put_le16(b + 44, 1);
    uint8_t *segment = b + 52;
    put_le32(segment, 1);
    put_le32(segment + 4, SEGMENT_OFFSET);
    put_le32(segment + 8, virtual_at);
    put_le32(segment + 12, physical_at);
    put_le32(segment + 16, 0x1000);
    put_le32(segment + 20, 0x2000);
    put_le32(b + SEGMENT_OFFSET, 0x12345678);
    put_le32(b + SEGMENT_OFFSET + 0x1000, 0xffffffff);
}

static void put_multiboot(uint8_t *header, uint32_t flags)
{
    put_le32(header, 0x1badb002);
    put_le32(header + 4, flags);
    put_le32(header + 8, 0 - (0x1badb002u + flags));
}

/* ---- Linux -------------------------------------------------------------------------------------------------------------------- */

Test(boot, bzimage_finds_parameters_command_line_and_initrd)
{
    static const uint8_t initrd[5000] = {1, 2, 3, 4};
    struct fixture f;
    make(&f, 32 * MIB);
    put_bzimage(&f);
    f.options.command_line = "console=ttyS0";
    f.options.initrd = (struct boot_file){initrd, sizeof initrd};
    cr_assert(boot_load(f.board, &f.options, f.why), "%s", f.why);
    check_flat(&f, 0x100000);
    cr_assert_eq(peek(&f, 0x100000), 0x12345678);
    uint32_t at = (uint32_t)registers_of(&f).general[X86_ESI];
    cr_assert_eq(peek(&f, at + 0x202), 0x53726448);
    cr_assert_eq(peek(&f, at + 0x210) & 0xff, 0xff);
    cr_assert_eq(peek(&f, peek(&f, at + 0x228)), get_le32((const uint8_t *)"cons"));
    cr_assert_eq(peek(&f, at + 0x218), 30 * MIB + 0x1fe000, "as high as there is memory");
    cr_assert_eq(peek(&f, at + 0x21c), sizeof initrd);
    cr_assert_eq(peek(&f, peek(&f, at + 0x218)), 0x04030201);
    cr_assert_eq(peek(&f, at + 0x1e8) & 0xff, 4);
    cr_assert_eq(peek(&f, at + 0x2d0 + 3 * 20), 0x100000);
    cr_assert_eq(peek(&f, at + 0x2d0 + 3 * 20 + 8), 31 * MIB);
    close(&f);
}

Test(boot, vmlinux_is_entered_where_it_says)
{
    struct fixture f;
    make(&f, 32 * MIB);
    put_elf(&f, 0xc1000000, 0x1000000, 0x1000010);
    f.options.kind = BOOT_LINUX;
    cr_assert(boot_load(f.board, &f.options, f.why), "%s", f.why);
    check_flat(&f, 0x1000010);
    cr_assert_eq(peek(&f, 0x1000000), 0x12345678);
    cr_assert_eq(peek(&f, 0x1001000), 0);
    uint32_t at = (uint32_t)registers_of(&f).general[X86_ESI];
    cr_assert_eq(peek(&f, at + 0x202), 0x53726448);
    put_le32(f.image + 24, 0xc1000020); /* a virtual entry is found, too */
    cr_assert(boot_load(f.board, &f.options, f.why));
    check_flat(&f, 0x1000020);
    close(&f);
}

/* ---- Multiboot ------------------------------------------------------------------------------------------------------------------ */

Test(boot, multiboot_elf_gets_memory_map_and_module)
{
    static const uint8_t module[10] = {9, 8, 7, 6};
    struct fixture f;
    make(&f, 16 * MIB);
    put_elf(&f, 0x400000, 0x400000, 0x400004);
    put_multiboot(f.image + 0x100, 3);
    f.options.kind = BOOT_MULTIBOOT;
    f.options.command_line = "a b";
    f.options.initrd = (struct boot_file){module, sizeof module};
    cr_assert(boot_load(f.board, &f.options, f.why), "%s", f.why);
    check_flat(&f, 0x400004);
    struct x86_registers r = registers_of(&f);
    uint32_t at = (uint32_t)r.general[X86_EBX];
    cr_assert_eq(r.general[X86_EAX], 0x2badb002);
    cr_assert_eq(peek(&f, at), 0x24d);
    cr_assert_eq(peek(&f, at + 8), 15 * 1024);
    cr_assert_eq(peek(&f, peek(&f, at + 16) + 7), get_le32((const uint8_t *)"a b"));
    cr_assert_eq(peek(&f, at + 20), 1);
    uint32_t entry = peek(&f, at + 24);
    cr_assert_eq(peek(&f, entry), 0x402000);
    cr_assert_eq(peek(&f, entry + 4), 0x40200a);
    cr_assert_eq(peek(&f, 0x402000), 0x06070809);
    uint32_t last = peek(&f, at + 48) + 3 * 24;
    cr_assert_eq(peek(&f, last), 20);
    cr_assert_eq(peek(&f, last + 4), 0x100000);
    cr_assert_eq(peek(&f, last + 12), 15 * MIB);
    close(&f);
}

Test(boot, several_initrds_all_arrive)
{
    static const uint8_t first[5] = {1, 1, 1, 1, 1}, last[4] = {2, 2, 2, 2};
    const struct boot_file further[] = {{NULL, 0}, {last, sizeof last}};
    for (int is_linux = 0; is_linux < 2; is_linux++) {
        struct fixture f;
        make(&f, 32 * MIB);
        if (is_linux) {
            put_bzimage(&f);
        } else {
            put_elf(&f, 0x400000, 0x400000, 0x400004);
            put_multiboot(f.image + 0x100, 3);
        }
        f.options.initrd = (struct boot_file){first, sizeof first};
        f.options.further_initrds = further;
        f.options.further_initrd_count = 2;
        cr_assert(boot_load(f.board, &f.options, f.why), "%s", f.why);
        uint32_t at = (uint32_t)registers_of(&f).general[is_linux ? X86_ESI : X86_EBX];
        if (is_linux) {
            uint32_t ramdisk = peek(&f, at + 0x218);
            cr_expect_eq(peek(&f, at + 0x21c), 12);
            cr_expect_eq(peek(&f, ramdisk + 4), 1);
            cr_expect_eq(peek(&f, ramdisk + 8), 0x02020202);
        } else {
            uint32_t table = peek(&f, at + 24);
            cr_expect_eq(peek(&f, at + 20), 3);
            cr_expect_eq(peek(&f, peek(&f, table)), 0x01010101);
            cr_expect_eq(peek(&f, table + 16), peek(&f, table + 20), "an empty module");
            cr_expect_eq(peek(&f, table + 32), 0x403000);
            cr_expect_eq(peek(&f, table + 36), 0x403004);
            cr_expect_eq(peek(&f, 0x403000), 0x02020202);
            cr_expect_eq(peek(&f, peek(&f, table + 8)) & 0xff, 0, "an empty string");
        }
        close(&f);
    }
}

Test(boot, multiboot_addresses_go_before_the_file_s_kind)
{
    struct fixture f;
    make(&f, 16 * MIB);
    put_multiboot(f.image + 0x100, 1u << 16);
    static const uint32_t fields[] = {0x200100, 0x200010, 0x201000, 0x202000, 0x200800};
    for (uint32_t i = 0; i < COUNT(fields); i++) {
        put_le32(f.image + 0x10c + 4 * i, fields[i]);
    }
    put_le32(f.image + 0x10, 0x12345678);
    put_le32(f.image + 0x1000, 0xffffffff);
    f.options.kind = BOOT_MULTIBOOT;
    cr_assert(boot_load(f.board, &f.options, f.why), "%s", f.why);
    check_flat(&f, 0x200800);
    cr_assert_eq(peek(&f, 0x200010), 0x12345678);
    cr_assert_eq(peek(&f, 0x201000), 0, "what lies behind load_end_addr is not loaded");
    close(&f);
}

/* ---- ROM ------------------------------------------------------------------------------------------------------------------------ */

Test(boot, rom_ends_at_one_mebibyte)
{
    struct fixture f;
    make(&f, 2 * MIB);
    f.options.kind = BOOT_ROM;
    f.options.image.length = 0x10000;
    put_le32(f.image + 0xfff0, 0x12345678);
    cr_assert(boot_load(f.board, &f.options, f.why), "%s", f.why);
    cr_assert_eq(peek(&f, 0xffff0), 0x12345678);
    struct x86_registers r = registers_of(&f);
    cr_assert_eq(r.eip, 0xfff0);
    cr_assert_eq(r.segments[X86_CS].base, 0xffff0000);
    close(&f);
}

/* ---- what is refused ---------------------------------------------------------------------------------------------------------------- */

enum kind { BZIMAGE, VMLINUX, MULTIBOOT, MULTIBOOT_ADDRESSES, ROM };

/* One field is changed, or the length; memory has 16 MiB. */
static const struct {
    const char *why;
    enum kind kind;
    uint32_t at, value, length;
} refused[] = {
    {"the image is empty", ROM, 0, 0, 0},
    {"the ROM is larger than 256 KiB", ROM, 0, 0, 0x40001},
    {"the kernel is neither a bzImage nor an ELF file", BZIMAGE, 0x202, 0, 0x10000},
    {"the kernel is 64-bit, and the processor is not; choose a model such as intel/nehalem-64",
     BZIMAGE, 0x236, 1, 0x10000},
    {"the kernel is cut short", BZIMAGE, 0x1ef, 0xff0000, 0x10000},
    {"the kernel needs 24 MiB of memory and there are 16", BZIMAGE, 0x1000, 0, 0x10000},
    {"the kernel is 64-bit, and the processor is not; choose a model such as intel/nehalem-64",
     VMLINUX, 4, 0x010102, 0x10000},
    {"the image is no program for i386", VMLINUX, 18, 62, 0x10000},
    {"the image is cut short", VMLINUX, 28, 0xfffffff0, 0x10000},
    {"the image is cut short", VMLINUX, 56, 0xfffffff0, 0x10000},
    {"the image has a segment that is longer than its memory", VMLINUX, 72, 0xfff, 0x10000},
    {"the image needs 4096 MiB of memory and there are 16", VMLINUX, 64, 0xffffe000, 0x10000},
    {"the image has nothing to load", VMLINUX, 52, 4, 0x10000},
    {"the image has no Multiboot header", MULTIBOOT, 0x108, 0, 0x10000},
    {"the image is no ELF file, and names no addresses to load it at", MULTIBOOT, 0, 0, 0x10000},
    {"the image's Multiboot header names impossible addresses", MULTIBOOT_ADDRESSES, 0x110,
     0x100000, 0x10000},
    {"the image is cut short", MULTIBOOT_ADDRESSES, 0x114, 0x300000, 0x10000},
};

static void put_image(struct fixture *f, enum kind kind)
{
    static const uint32_t fields[] = {0x200100, 0x200000, 0x201000, 0x202000, 0x200800};
    switch (kind) {
    case BZIMAGE:
        put_bzimage(f);
        break;
    case VMLINUX:
        put_elf(f, 0xc0200000, 0x200000, 0x200000);
        f->options.kind = BOOT_LINUX;
        break;
    case MULTIBOOT:
        put_elf(f, 0x200000, 0x200000, 0x200000);
        put_multiboot(f->image + 0x100, 0);
        f->options.kind = BOOT_MULTIBOOT;
        break;
    case MULTIBOOT_ADDRESSES:
        put_multiboot(f->image + 0x100, 1u << 16);
        for (uint32_t i = 0; i < COUNT(fields); i++) {
            put_le32(f->image + 0x10c + 4 * i, fields[i]);
        }
        f->options.kind = BOOT_MULTIBOOT;
        break;
    case ROM:
        f->options.kind = BOOT_ROM;
        break;
    }
}

Test(boot, bad_images_are_refused_with_a_reason)
{
    for (uint32_t i = 0; i < COUNT(refused); i++) {
        struct fixture f;
        make(&f, 16 * MIB);
        put_image(&f, refused[i].kind);
        if (refused[i].at != 0 || refused[i].kind == MULTIBOOT) {
            put_le32(f.image + refused[i].at, refused[i].value);
        }
        f.options.image.length = refused[i].length;
        cr_assert(!boot_load(f.board, &f.options, f.why), "row %u: %s", i, refused[i].why);
        cr_assert_str_eq(f.why, refused[i].why);
        cr_assert_eq(vm_memory_stores(f.memory), 0, "%s: memory has changed", refused[i].why);
        close(&f);
    }
}

Test(boot, initrd_and_command_line_have_to_fit)
{
    struct fixture f;
    char text[300];
    make(&f, 32 * MIB);
    put_bzimage(&f);
    f.options.initrd = (struct boot_file){f.image, 0};
    memset(text, 'x', sizeof text - 1);
    text[sizeof text - 1] = 0;
    f.options.command_line = text;
    cr_assert(!boot_load(f.board, &f.options, f.why));
    cr_assert_str_eq(f.why, "the command line has 299 characters, the kernel takes 255");
    f.options.command_line = NULL;
    uint8_t *large = calloc(1, 9 * MIB);
    f.options.initrd = (struct boot_file){large, 9 * MIB};
    cr_assert(!boot_load(f.board, &f.options, f.why));
    cr_assert_str_eq(f.why, "the initrd needs 33 MiB of memory and there are 32");
    free(large);
    close(&f);
}

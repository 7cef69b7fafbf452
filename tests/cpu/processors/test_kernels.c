/* Tests features that small Multiboot kernels assume on a board with ACPI, without checking
 * CPUID. */
#include "rig.h"

#include "cpu/boot/boot.h"
#include "cpu/little_endian.h"

#include <criterion/criterion.h>
#include <string.h>

#define LOAD_AT      0x8000u
#define HEADER_BYTES 32u

/* Loads 32-bit code as a Multiboot kernel, and appends a write to the exit port. */
static void boot_code(struct rig *rig, const char *code, size_t bytes)
{
    static const uint8_t end[] = {0xe6, 0xf4}; /* OUT 0F4h, AL */
    const uint32_t header[] = {0x1badb002, 0x10000, 0u - 0x1badb002 - 0x10000, LOAD_AT, LOAD_AT,
                               0,          0,       LOAD_AT + HEADER_BYTES};
    uint8_t image[256];
    char why[BOOT_WHY_BYTES];
    for (size_t i = 0; i < HEADER_BYTES / 4; i++) {
        put_le32(image + 4 * i, header[i]);
    }
    memcpy(image + HEADER_BYTES, code, bytes);
    memcpy(image + HEADER_BYTES + bytes, end, sizeof end);
    const struct boot_options options = {.kind = BOOT_MULTIBOOT,
                                         .image = {image, HEADER_BYTES + bytes + sizeof end}};
    cr_assert(boot_load(rig->board, &options, why), "%s", why);
}

#define CODE(text) text, sizeof(text) - 1

Test(kernels, fences_and_the_counters_of_amd_are_there)
{
    /* clang-format off */
    static const struct {
        const char *name, *model, *code;
        size_t bytes;
        enum board_stop stop;
    } rows[] = {
        {"LFENCE, MFENCE, SFENCE", NULL,      CODE("\x0f\xae\xe8\x0f\xae\xf0\x0f\xae\xf8"), BOARD_OFF},
        {"CLFLUSH",                NULL,      CODE("\x0f\xae\x38"),                         BOARD_DEAD},
        {"LOCK MFENCE",            NULL,      CODE("\xf0\x0f\xae\xf0"),                     BOARD_DEAD},
        {"WRMSR C0010000h",        "amd/k8",  CODE("\xb9\x00\x00\x01\xc0\x0f\x30"),         BOARD_OFF},
        {"WRMSR C0010007h",        "amd/zen", CODE("\xb9\x07\x00\x01\xc0\x0f\x30"),         BOARD_OFF},
        {"the same on Intel's",    NULL,      CODE("\xb9\x07\x00\x01\xc0\x0f\x30"),         BOARD_DEAD},
    };
    /* clang-format on */
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct rig rig;
        rig_open(&rig,
                 (struct rig_options){.kind = BOARD_ACPI, .processors = 1, .model = rows[i].model});
        boot_code(&rig, rows[i].code, rows[i].bytes);
        cr_expect_eq(rig_run(&rig, SIM_MS), rows[i].stop, "%s", rows[i].name);
        rig_close(&rig);
    }
}

static void go_on_in_real_mode(struct rig *rig)
{
    struct x86_registers registers;
    x86_start_up(rig->board->cpu, LOAD_AT + HEADER_BYTES);
    x86_get_registers(rig->board->cpu, &registers);
    registers.general[X86_ESP] = LOAD_AT;
    x86_set_registers(rig->board->cpu, &registers);
}

Test(kernels, the_timer_wakes_a_kernel_that_has_returned_to_real_mode)
{
    struct rig rig;
    rig_open(&rig, (struct rig_options){.kind = BOARD_ACPI, .processors = 1});
    boot_code(&rig, CODE("\xb0\x07\xfb\xf4\xf4\xf4")); /* MOV AL, 7; STI; three times HLT */
    go_on_in_real_mode(&rig);
    cr_expect_eq(rig_run(&rig, 200 * SIM_MS), BOARD_OFF);
    cr_expect_eq(rig.exit_value, 7);
    rig_close(&rig);
}

Test(kernels, a_kernel_that_has_returned_to_real_mode_can_call_the_firmware)
{
    /* clang-format off */
    static const struct {
        const char *name, *code;
        size_t bytes;
        uint8_t al;
    } rows[] = {
        {"INT 12h: low memory",         CODE("\xcd\x12"),                                     639 & 0xff},
        {"INT 11h: equipment",          CODE("\xcd\x11"),                                     0x22},
        {"INT 10h: video mode",         CODE("\xb4\x0f\xcd\x10"),                             3},
        {"INT 15h: is A20 open?",       CODE("\xb8\x02\x24\xcd\x15"),                         1},
        {"the first call keeps BL",     CODE("\xb3\x5a\xcd\x12\x88\xd8"),                     0x5a},
        {"only the first call sets up", CODE("\xcd\x12\xc6\x06\x13\x04\x09\xcd\x12"),         9},
    };
    /* clang-format on */
    for (size_t i = 0; i < 2 * sizeof rows / sizeof *rows; i++) {
        struct rig rig;
        rig_open(&rig, (struct rig_options){.kind = i % 2 == 0 ? BOARD_LEGACY : BOARD_ACPI,
                                            .processors = 1});
        boot_code(&rig, rows[i / 2].code, rows[i / 2].bytes);
        go_on_in_real_mode(&rig);
        cr_expect_eq(rig_run(&rig, 20 * SIM_MS), BOARD_OFF, "%s", rows[i / 2].name);
        cr_expect_eq(rig.exit_value, rows[i / 2].al, "%s", rows[i / 2].name);
        rig_close(&rig);
    }
}

/* On a real board the first NMI is being handled when the others arrive, and only one of the
 * others stays pending. */
Test(kernels, two_nmis_outlast_the_wait_for_a_turn)
{
    enum { HANDLER_AT = 0x7000, NMI = 0x400 };
    for (uint32_t sent = 1; sent <= 3; sent++) {
        struct rig rig;
        rig_open(&rig, (struct rig_options){.kind = BOARD_ACPI, .processors = 2});
        boot_code(&rig, CODE(""));
        go_on_in_real_mode(&rig);
        rig_store(&rig, 2 * 4, HANDLER_AT);
        rig_store(&rig, HANDLER_AT, 0xcf40); /* INC AX; IRET */
        rig_act_as(&rig, 1);
        for (uint32_t i = 0; i < sent; i++) {
            rig_store(&rig, APIC_AT + COMMAND, NMI);
        }
        rig_move(&rig);
        cr_expect_eq(rig_run(&rig, SIM_MS), BOARD_OFF);
        cr_expect_eq(rig.exit_value, sent < 2 ? sent : 2);
        rig_close(&rig);
    }
}

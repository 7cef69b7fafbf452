/* Tests ACPI's tables and sleep states, and the ports that test images query. */
#include "rig.h"

#include "cpu/boot/boot.h"

#include <criterion/criterion.h>
#include <string.h>

static uint8_t byte_at(struct rig *rig, uint32_t address)
{
    return (uint8_t)rig_load(rig, address);
}

/* Returns whether the bytes at `address` begin with the signature and have a valid ACPI
 * checksum. */
static bool is_sound(struct rig *rig, uint32_t address, const char *signature, uint32_t bytes)
{
    uint8_t sum = 0;
    for (uint32_t i = 0; i < bytes; i++) {
        if (i < strlen(signature) && byte_at(rig, address + i) != (uint8_t)signature[i]) {
            return false;
        }
        sum = (uint8_t)(sum + byte_at(rig, address + i));
    }
    return sum == 0;
}

static bool is_table(struct rig *rig, uint32_t address, const char *signature)
{
    return is_sound(rig, address, signature, rig_load(rig, address + 4));
}

/* Finds an ACPI table as an operating system does, through the root pointer in the BIOS area,
 * which is the only place that a paravirtual dom0 of Xen can read. Returns the table's address, or 0 if it is missing. */
static uint32_t find_table(struct rig *rig, const char *signature)
{
    for (uint32_t at = 0xe0000; at < 0x100000; at += 16) {
        if (!is_sound(rig, at, "RSD PTR ", 20)) {
            continue;
        }
        uint32_t root = rig_load(rig, at + 16);
        cr_assert(is_table(rig, root, "RSDT"));
        for (uint32_t entry = 36; entry < rig_load(rig, root + 4); entry += 4) {
            if (is_table(rig, rig_load(rig, root + entry), signature)) {
                return rig_load(rig, root + entry);
            }
        }
    }
    return 0;
}

static uint32_t count_processors(struct rig *rig)
{
    uint32_t madt = find_table(rig, "APIC"), count = 0;
    for (uint32_t at = 44; madt != 0 && at < rig_load(rig, madt + 4);
         at += byte_at(rig, madt + at + 1)) {
        count += byte_at(rig, madt + at) == 0 && byte_at(rig, madt + at + 3) == count;
    }
    return count;
}

Test(acpi, tables_name_the_processors_with_and_without_firmware)
{
    static const struct {
        struct rig_options board;
        const char *program;
        uint32_t listed;
    } rows[] = {
        {{.kind = BOARD_LEGACY, .processors = 1}, "work", 0},
        {{.kind = BOARD_ACPI, .processors = 1}, "work", 1},
        {{.kind = BOARD_ACPI, .processors = 2}, "bios", 2},
        {{.kind = BOARD_HYPER_V, .processors = 32}, "work", 32},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct rig rig;
        rig_open(&rig, rows[i].board);
        rig_boot(&rig, rows[i].program, "");
        (void)rig_run(&rig, 20 * SIM_MS);
        cr_expect_eq(count_processors(&rig), rows[i].listed, "row %zu", i);
        if (rows[i].listed > 0) {
            cr_expect(is_table(&rig, rig_load(&rig, find_table(&rig, "FACP") + 40), "DSDT"));
            board_bus.port_write(rig.board, 0x510, 2, 5);
            cr_expect_eq(board_bus.port_read(rig.board, 0x511, 1), rows[i].listed);
        }
        rig_close(&rig);
    }
}

Test(acpi, a_small_rom_has_the_root_pointer_in_both_places)
{
    static const uint8_t rom[4096];
    const struct boot_options options = {.kind = BOOT_ROM, .image = {rom, sizeof rom}};
    char why[BOOT_WHY_BYTES];
    struct rig rig;
    rig_open(&rig, (struct rig_options){.kind = BOARD_ACPI, .processors = 2});
    cr_assert(boot_load(rig.board, &options, why), "%s", why);
    cr_expect_eq(count_processors(&rig), 2);
    cr_expect(is_sound(&rig, 0x9fe00, "RSD PTR ", 20));
    rig_close(&rig);
}

Test(acpi, the_clock_wakes_a_suspended_board_at_its_waking_vector)
{
    static const uint8_t alarm_each_second[][2] = {{1, 0xc0}, {3, 0xc0}, {5, 0xc0}, {11, 0x22}};
    struct rig rig;
    rig_open(&rig, (struct rig_options){.kind = BOARD_ACPI, .processors = 2});
    rig_boot(&rig, "parallel", "rounds=1000");
    cr_assert_eq(rig_run(&rig, 5 * SIM_MS), BOARD_UNTIL);
    uint32_t fadt = find_table(&rig, "FACP");
    rig_store(&rig, rig_load(&rig, fadt + 36) + 12, 0x1234);
    rig_store(&rig, 0x1234, 0xf4e607b0); /* MOV AL, 7; OUT F4h, AL */
    for (size_t i = 0; i < sizeof alarm_each_second / sizeof *alarm_each_second; i++) {
        board_bus.port_write(rig.board, 0x70, 1, alarm_each_second[i][0]);
        board_bus.port_write(rig.board, 0x71, 1, alarm_each_second[i][1]);
    }
    board_bus.port_write(rig.board, (uint16_t)(rig_load(&rig, fadt + 56) + 2), 2, 0x400);
    board_bus.port_write(rig.board, (uint16_t)rig_load(&rig, fadt + 64), 2, 0x2400);
    cr_expect_eq(rig_run(&rig, 500 * SIM_MS), BOARD_IDLE);
    rig_move(&rig);
    cr_expect_eq(rig_run(&rig, 2 * SIM_S), BOARD_OFF);
    cr_expect_eq(rig.exit_value, 7);
    rig_close(&rig);
}

Test(acpi, sleep_type_0_switches_off)
{
    struct rig rig;
    rig_open(&rig, (struct rig_options){.kind = BOARD_ACPI, .processors = 2});
    rig_boot(&rig, "parallel", "rounds=1000");
    board_bus.port_write(rig.board, 0x604, 2, 0x0001);
    cr_expect_eq(rig_run(&rig, 5 * SIM_MS), BOARD_UNTIL);
    board_bus.port_write(rig.board, 0x604, 2, 0x2001);
    cr_expect_eq(rig_run(&rig, 10 * SIM_MS), BOARD_OFF);
    rig_close(&rig);
}

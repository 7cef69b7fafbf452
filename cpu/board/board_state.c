#include "cpu/board/board_private.h"
#include "cpu/board/ne2000.h"
#include "cpu/board/virtio_balloon.h"
#include "cpu/board/virtio_scsi.h"
#include "sim/assert.h"
#include "sim/planted.h"

#include <string.h>

#define SECTION UINT32_C(0x424f4152) /* "BOAR" */
#define VERSION 2u
/* A board with ACPI has a section of its own, which says first what kind it is. */
#define SECTION_ACPI UINT32_C(0x424f4141) /* "BOAA" */
#define VERSION_ACPI 1u

/* In the order in which they are saved. */
enum part {
    PART_PROCESSOR,
    PART_APICS,
    PART_CHIPSET,
    PART_HYPERV,
    PART_PICS,
    PART_PIT,
    PART_RTC,
    PART_UARTS,
    PART_PCI,
    PART_REST,
    PART_WATCHDOG,
    PART_BALLOON,
    PART_NICS,
    PART_DISKS,
    PART_VMBUS,
    PART_OVERLAY,
    PARTS
};

static void save_rest(const struct board *board, struct state_writer *writer)
{
    uint64_t seen = board->timers_seen;
    if (SIM_PLANTED(timers_go_back)) {
        seen &= ~UINT64_C(0xfffff); /* what came since then comes again */
    }
    state_put_u8(writer, board->speaker);
    state_put_u8(writer, board->keyboard);
    state_put_u8(writer, board->keyboard_full);
    state_put_u8(writer, board->keyboard_command);
    state_put_u8(writer, board->keyboard_mode);
    state_put_u8(writer, board->a20);
    state_put_u64(writer, seen);
    state_put_u64(writer, board->passed);
}

static void save_nic(const struct board_card *card, struct state_writer *writer)
{
    if (card->virtio != NULL) {
        virtio_save(card->virtio, writer);
    } else if (card->emulated != NULL) {
        ne2000_save(card->emulated, writer);
    }
}

static uint32_t shape_of(const struct board *board)
{
    enum board_kind kind = board->hyperv != NULL ? BOARD_HYPER_V : BOARD_ACPI;
    return (uint32_t)kind << 16 | board->processor_count;
}

static void save_acpi_part(const struct board *board, enum part part, struct state_writer *writer)
{
    if (part == PART_APICS) {
        board_turns_save(board, writer);
        board_apics_save(board, writer);
    } else if (part == PART_CHIPSET) {
        board_chipset_save(board, writer);
    } else if (part == PART_HYPERV && board->hyperv != NULL) {
        hyperv_save(board->hyperv, writer);
    } else if (board->vmbus != NULL) {
        vmbus_save(board->vmbus, writer);
    }
}

static void save_part(const struct board *board, enum part part, struct state_writer *writer)
{
    switch (part) {
    case PART_PROCESSOR:
        for (uint32_t i = 0; i < board->processor_count; i++) {
            x86_save(board->processors[i].cpu, writer);
        }
        break;
    case PART_APICS:
    case PART_CHIPSET:
    case PART_HYPERV:
    case PART_VMBUS:
        if (board->chipset != NULL) {
            save_acpi_part(board, part, writer);
        }
        break;
    case PART_PICS:
        pic_save(&board->pics, writer);
        break;
    case PART_PIT:
        pit_save(&board->pit, writer);
        break;
    case PART_RTC:
        rtc_save(&board->rtc, writer);
        break;
    case PART_UARTS:
        for (uint32_t i = 0; i < BOARD_UARTS; i++) {
            uart_save(&board->uarts[i], writer);
        }
        break;
    case PART_PCI:
        pci_save(&board->pci, writer);
        break;
    case PART_REST:
        save_rest(board, writer);
        break;
    case PART_WATCHDOG:
        watchdog_save(board, writer);
        break;
    case PART_BALLOON:
        if (board->balloon != NULL) {
            virtio_balloon_save(board->balloon, writer);
        }
        break;
    case PART_NICS:
        for (uint32_t i = 0; i < board->nic_count; i++) {
            save_nic(&board->nics[i], writer);
        }
        break;
    case PART_DISKS:
        for (uint32_t i = 0; i < board->disk_count; i++) {
            virtio_storage_save(board->disks[i], writer);
        }
        for (uint32_t i = 0; i < board->scsi_count; i++) {
            virtio_scsi_save(board->scsi[i], writer);
        }
        break;
    case PART_OVERLAY:
        if (board->hyperv != NULL) {
            hyperv_overlay_save(board->hyperv, writer);
        }
        break;
    case PARTS:
        break;
    }
}

static bool load_processors(struct board *board, struct state_reader *reader)
{
    if (board->chipset != NULL && state_get_u32(reader) != shape_of(board)) {
        return false;
    }
    for (uint32_t i = 0; i < board->processor_count; i++) {
        if (!x86_load(board->processors[i].cpu, reader)) {
            return false;
        }
    }
    if (board->chipset != NULL) {
        board_turns_load(board, reader);
        board_apics_load(board, reader);
        board_chipset_load(board, reader);
    }
    if (board->hyperv != NULL) {
        hyperv_load(board->hyperv, reader);
    }
    return true;
}

static void load_chips(struct board *board, struct state_reader *reader)
{
    pic_load(&board->pics, reader);
    pit_load(&board->pit, reader);
    rtc_load(&board->rtc, reader);
    for (uint32_t i = 0; i < BOARD_UARTS; i++) {
        uart_load(&board->uarts[i], reader);
    }
    pci_load(&board->pci, reader);
    board->speaker = state_get_u8(reader);
    board->keyboard = state_get_u8(reader);
    board->keyboard_full = state_get_u8(reader) != 0;
    board->keyboard_command = state_get_u8(reader);
    board->keyboard_mode = state_get_u8(reader);
    board->a20 = state_get_u8(reader);
    board->timers_seen = state_get_u64(reader);
    board->passed = state_get_u64(reader);
}

void board_save(const struct board *board, struct state_writer *writer)
{
    bool has_acpi = board->chipset != NULL;
    size_t place = state_begin_section(writer, has_acpi ? SECTION_ACPI : SECTION,
                                       has_acpi ? VERSION_ACPI : VERSION);
    if (has_acpi) {
        state_put_u32(writer, shape_of(board));
    }
    for (enum part part = 0; part < PARTS; part++) {
        save_part(board, part, writer);
    }
    state_end_section(writer, place);
}

const char *board_differs(const struct board *a, const struct board *b)
{
    static const char *const names[PARTS] = {[PART_PROCESSOR] = "processor",
                                             [PART_PICS] = "interrupt controllers",
                                             [PART_PIT] = "timer",
                                             [PART_RTC] = "clock",
                                             [PART_UARTS] = "serial ports",
                                             [PART_PCI] = "PCI bus",
                                             [PART_REST] = "board",
                                             [PART_WATCHDOG] = "watchdog",
                                             [PART_BALLOON] = "balloon",
                                             [PART_NICS] = "network cards",
                                             [PART_DISKS] = "disk controllers",
                                             [PART_APICS] = "local APICs",
                                             [PART_CHIPSET] = "chipset",
                                             [PART_HYPERV] = "Hyper-V interface",
                                             [PART_VMBUS] = "VMBus",
                                             [PART_OVERLAY] = "RAM below the hypercall page"};
    const char *differs = NULL;
    for (enum part part = 0; part < PARTS && differs == NULL; part++) {
        struct state_writer ours, theirs;
        state_writer_init(&ours);
        state_writer_init(&theirs);
        save_part(a, part, &ours);
        save_part(b, part, &theirs);
        if (ours.length != theirs.length ||
            (ours.length > 0 && memcmp(ours.bytes, theirs.bytes, ours.length) != 0)) {
            differs = names[part];
        }
        state_writer_close(&ours);
        state_writer_close(&theirs);
    }
    return differs;
}

bool board_load(struct board *board, struct state_reader *reader)
{
    struct state_reader section = board->chipset != NULL
                                      ? state_get_section(reader, SECTION_ACPI, VERSION_ACPI)
                                      : state_get_section(reader, SECTION, VERSION);
    if (!state_reader_ok(&section) || !load_processors(board, &section)) {
        return false;
    }
    load_chips(board, &section);
    if (!watchdog_load(board, &section)) {
        return false;
    }
    if (board->balloon != NULL) {
        virtio_balloon_load(board->balloon, &section);
    }
    for (uint32_t i = 0; i < board->nic_count; i++) {
        if (board->nics[i].virtio != NULL) {
            virtio_load(board->nics[i].virtio, &section);
        } else if (board->nics[i].emulated != NULL) {
            ne2000_load(board->nics[i].emulated, &section);
        }
    }
    for (uint32_t i = 0; i < board->disk_count; i++) {
        virtio_storage_load(board->disks[i], &section);
    }
    for (uint32_t i = 0; i < board->scsi_count; i++) {
        virtio_scsi_load(board->scsi[i], &section);
    }
    if (board->vmbus != NULL) {
        vmbus_load(board->vmbus, &section);
    }
    if (board->hyperv != NULL) {
        hyperv_overlay_load(board->hyperv, &section);
    }
    board->loaded = true;
    board_update_pics(board);
    return state_reader_done(&section);
}

bool board_load_booted(struct board *board, struct state_reader *reader)
{
    int64_t date_s = board->rtc.offset_s;
    bool is_loaded = board_load(board, reader);
    board->rtc.offset_s = date_s;
    board->passed = board_cycles(board);
    return is_loaded;
}

void board_check(const struct board *board)
{
    for (uint32_t i = 0; i < board->processor_count; i++) {
        const struct board_processor *processor = &board->processors[i];
        x86_check(processor->cpu);
        guest_mmu_check(processor->memory);
        SIM_ASSERT(x86_cycles(processor->cpu) <= board_cycles(board));
        SIM_ASSERT(board->chipset == NULL ||
                   x86_is_idle(processor->cpu) == ((board->turns.runnable >> i & 1) == 0));
    }
}

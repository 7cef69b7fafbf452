#include "vm/guest/guest_ledger.h"

#include "sim/assert.h"
#include "vm/guest/disk_probe.h"
#include "vm/guest/io_records.h"
#include "vm/guest/stagger.h"

#include <stdlib.h>
#include <string.h>

#define READ_PAGES   64u
#define REST_NS      (100 * SIM_MS) /* after a failure */
#define LEDGER_SHIFT 41u
#define RECORD_BITS  ((UINT64_C(1) << LEDGER_SHIFT) - 1)

enum phase { READS, WRITES, FLUSHES, CHECKS, RESTS };

struct guest_ledger {
    const struct guest_ledger_spec *spec;
    struct guest_disk_place place;
    uint64_t prefix; /* of its records' contents */
    uint32_t vm, index;
    bool loaded;
    enum phase phase;
    uint64_t next;      /* the first record of the batch */
    uint64_t position;  /* READS: the page that is read next. CHECKS: the record */
    uint64_t under_way; /* WRITES: a bit for each record of the batch that is not heard of */
    bool failed;
    sim_time rest_until;
    sim_time lead_ns; /* by which the first pause after a boot is shorter */
    /* What READS has found so far. */
    uint64_t found, missing, damaged;
    struct machine_timer timer;
    struct write {
        struct guest_ledger *ledger;
        struct disk_request request;
    } writes[GUEST_LEDGER_BATCH_MAX];
    struct disk_request request; /* of all other phases */
    /* In a scaled run, a batch with its flush and its check is one sample. */
    struct weights *weights;
    struct ticket ticket;
    struct disk_alarm *alarm;
    struct disk_probe *probe;
    enum phase probed; /* last */
    bool cannot_check; /* so at full size it would not get to its next batch */
};

/* ---- records ------------------------------------------------------------------------------------------------------------ */

static struct page page_of(const struct guest_ledger *ledger, uint64_t record)
{
    uint32_t author = ledger->place.receipts[ledger->index].author;
    uint64_t vm = author != 0 ? author - 1 : ledger->vm;
    return page_pattern(PAGE_RANDOM, vm << 48 | ledger->prefix | record);
}

static uint64_t place_of(const struct guest_ledger *ledger, uint64_t record)
{
    return (record - 1) % ledger->spec->page_count;
}

static struct guest_receipt *receipt_of(const struct guest_ledger *ledger)
{
    return &ledger->place.receipts[ledger->index];
}

/* The last of the first `records` records that lies in that place; 0 for none. */
static uint64_t last_in(const struct guest_ledger *ledger, uint64_t place, uint64_t records)
{
    return records > place ? records - (records - 1 - place) % ledger->spec->page_count : 0;
}

/* The record that a page has: 0 for none, RECORD_BITS + 1 for damage. A page that came through bytes is as good as the handle. */
#define DAMAGED (RECORD_BITS + 1)
static uint64_t record_in(const struct guest_ledger *ledger, uint64_t place, struct page page)
{
    const struct page_pool *pages = ledger->place.pages;
    uint64_t head;
    if (page_is_zero(pages, page)) {
        return 0;
    }
    page_copy_out(pages, page, 0, sizeof head, &head);
    uint64_t record = head & RECORD_BITS;
    bool is_record = record > 0 && place_of(ledger, record) == place &&
                     page_equal(pages, page, page_of(ledger, record));
    return is_record ? record : DAMAGED;
}

static void judge(struct guest_ledger *ledger, uint64_t place, struct page page)
{
    const struct guest_receipt *receipt = receipt_of(ledger);
    uint64_t due = last_in(ledger, place, receipt->durable);
    uint64_t record = record_in(ledger, place, page);
    if (receipt->inherited && due == 0) {
        return;
    }
    if (record == DAMAGED) {
        ledger->damaged += last_in(ledger, place, receipt->begun) <= receipt->durable; /* L2 */
        return;
    }
    ledger->damaged += receipt->went_back && record > receipt->begun; /* L4 */
    ledger->found += record > 0;
    ledger->missing += record < due;
}

static void say_read(struct guest_ledger *ledger)
{
    const struct guest_disk_place *place = &ledger->place;
    const int64_t values[] = {ledger->index, (int64_t)ledger->found,
                              (int64_t)receipt_of(ledger)->durable, (int64_t)ledger->missing,
                              (int64_t)ledger->damaged};
    recorder_record(place->recorder, place->record_base + LEDGER_READ,
                    machine_origin(place->machine), 0, values, "");
    ledger->found = 0;
    ledger->missing = 0;
    ledger->damaged = 0;
}

static void give_receipt(struct guest_ledger *ledger)
{
    const struct guest_disk_place *place = &ledger->place;
    const int64_t values[] = {ledger->index, (int64_t)(ledger->next - 1)};
    receipt_of(ledger)->durable = ledger->next - 1;
    recorder_record(place->recorder, place->record_base + LEDGER_DURABLE,
                    machine_origin(place->machine), 0, values, "");
}

/* ---- phases ----------------------------------------------------------------------------------------------------------------- */

static void enter(struct guest_ledger *ledger, enum phase phase);

static void submit(const struct guest_ledger *ledger, struct disk_request *request)
{
    const struct disk_port *port = &ledger->place.ports[ledger->spec->disk];
    request->ticket = ledger->ticket;
    port->submit(port->context, request);
}

/* Returns how long the sample has to rest. */
static sim_time close_ticket(struct guest_ledger *ledger)
{
    const struct ticket ticket = ledger->ticket;
    ledger->ticket.v = 0;
    return ticket.v != 0 ? ticket_close(ledger->weights, ticket).rest_ns : 0;
}

static void aim_write(const struct guest_ledger *ledger, struct disk_request *request,
                      uint64_t record)
{
    request->op = DISK_WRITE;
    request->sector = (ledger->spec->first_page + place_of(ledger, record)) * DISK_PAGE_SECTORS;
    request->sectors = DISK_PAGE_SECTORS;
    rope_push(&request->data, ledger->place.pages,
              (struct slice){page_of(ledger, record), 0, PAGE_BYTES});
}

/* Probes go through the phases of a batch. They write only its first record, and get no receipt (L3). */
static bool aim_probe(void *context, struct disk_request *request, uint64_t ordinal)
{
    struct guest_ledger *ledger = context;
    struct guest_receipt *receipt = receipt_of(ledger);
    (void)ordinal;
    if (ledger->phase != RESTS || ledger->position != WRITES ||
        machine_now(ledger->place.machine) >= ledger->rest_until) {
        return false;
    }
    ledger->cannot_check = ledger->probed == CHECKS && request->error != DISK_OK;
    if (receipt->reads_again) {
        ledger->probed = CHECKS;
    } else if (request->error == DISK_OK) {
        ledger->probed = ledger->probed == CHECKS ? WRITES : ledger->probed + 1;
    } else if (ledger->probed == FLUSHES) {
        ledger->probed = WRITES;
    }
    if (ledger->probed == WRITES) {
        receipt->begun = ledger->next > receipt->begun ? ledger->next : receipt->begun;
        aim_write(ledger, request, ledger->next);
    } else {
        request->op = ledger->probed == FLUSHES ? DISK_FLUSH : DISK_READ;
        request->sector = ledger->spec->first_page * DISK_PAGE_SECTORS;
        request->sectors = request->op == DISK_READ ? DISK_PAGE_SECTORS : 0;
    }
    return true;
}

static void on_probed(void *context, sim_time took_ns)
{
    const struct guest_ledger *ledger = context;
    (void)took_ns;
    if (ledger->probed != CHECKS) {
        disk_probe_retry(ledger->probe);
    }
}

/* After a failure the phase is tried again, a little later. */
static void rest(struct guest_ledger *ledger, enum phase phase, sim_time for_ns)
{
    ledger->phase = RESTS;
    ledger->position = phase;
    ledger->rest_until = machine_now(ledger->place.machine) + for_ns + close_ticket(ledger);
    machine_timer_arm(&ledger->timer, ledger->rest_until);
}

static void on_rested(void *context)
{
    struct guest_ledger *ledger = context;
    if (ledger->probe != NULL && disk_probe_under_way(ledger->probe) > 0) {
        /* Or the probe might land on a later record. */
        machine_timer_arm(&ledger->timer, machine_now(ledger->place.machine) + REST_NS);
        return;
    }
    if (receipt_of(ledger)->reads_again) {
        ledger->position = 0;
        enter(ledger, READS);
        return;
    }
    const enum phase next = ledger->cannot_check ? CHECKS : (enum phase)ledger->position;
    ledger->cannot_check = false;
    enter(ledger, next);
}

static void on_written(void *context, struct disk_request *request)
{
    struct write *write = context;
    struct guest_ledger *ledger = write->ledger;
    ledger->under_way &= ~(UINT64_C(1) << (write - ledger->writes));
    ledger->failed = ledger->failed || request->error != DISK_OK;
    rope_drop(&request->data, ledger->place.pages, request->data.bytes);
    if (ledger->under_way > 0) {
        return;
    }
    if (ledger->failed) {
        rest(ledger, WRITES, REST_NS); /* L3 */
    } else {
        enter(ledger, FLUSHES);
    }
}

static void write_batch(struct guest_ledger *ledger)
{
    uint64_t last = ledger->next + ledger->spec->batch - 1;
    struct guest_receipt *receipt = receipt_of(ledger);
    receipt->begun = last > receipt->begun ? last : receipt->begun;
    for (uint32_t i = 0; i < ledger->spec->batch; i++) {
        struct disk_request *request = &ledger->writes[i].request;
        uint64_t record = ledger->next + i;
        if ((ledger->under_way >> i & 1) == 0) {
            continue;
        }
        request->done = on_written;
        request->context = &ledger->writes[i];
        aim_write(ledger, request, record);
        submit(ledger, request);
    }
}

/* After a boot it goes on where the receipts end, whatever is there already: L3. */
static void end_reading(struct guest_ledger *ledger)
{
    say_read(ledger);
    receipt_of(ledger)->reads_again = false;
    ledger->next = receipt_of(ledger)->durable + 1;
    enter(ledger, WRITES);
}

/* A page arrives in pieces where it straddles two pages of the medium below. */
static struct page take_page(struct rope *data, struct page_pool *pages)
{
    uint8_t bytes[PAGE_BYTES];
    if (rope_whole_pages(data, (struct rope_cursor){data->head, 0}, 1) == 1) {
        return rope_take(data, pages, PAGE_BYTES).page;
    }
    rope_copy_out(data, pages, 0, PAGE_BYTES, bytes);
    rope_drop(data, pages, PAGE_BYTES);
    return page_literal(pages, bytes, PAGE_BYTES);
}

static void on_read(struct guest_ledger *ledger, uint64_t first, struct rope *data)
{
    while (data->bytes > 0) {
        struct page page = take_page(data, ledger->place.pages);
        judge(ledger, first++, page);
        page_unref(ledger->place.pages, page);
    }
}

static void on_done(void *context, struct disk_request *request)
{
    struct guest_ledger *ledger = context;
    uint64_t first = request->sector / DISK_PAGE_SECTORS - ledger->spec->first_page;
    enum phase phase = ledger->phase;
    if (request->error != DISK_OK) {
        rope_drop(&request->data, ledger->place.pages, request->data.bytes);
        rest(ledger, phase == FLUSHES ? WRITES : phase, REST_NS); /* L3 */
        return;
    }
    if (phase == FLUSHES) {
        ledger->next += ledger->spec->batch;
        give_receipt(ledger);
        enter(ledger, CHECKS);
        return;
    }
    on_read(ledger, first, &request->data);
    if (phase == CHECKS) {
        say_read(ledger);
        rest(ledger, WRITES, ledger->spec->every_ns - ledger->lead_ns);
        ledger->lead_ns = 0;
        return;
    }
    ledger->position = first + request->sectors / DISK_PAGE_SECTORS;
    if (ledger->position < ledger->spec->page_count) {
        enter(ledger, READS);
    } else {
        end_reading(ledger);
    }
}

static void read_pages(struct guest_ledger *ledger, uint64_t first, uint64_t count)
{
    struct disk_request *request = &ledger->request;
    request->op = DISK_READ;
    request->sector = (ledger->spec->first_page + first) * DISK_PAGE_SECTORS;
    request->sectors = count * DISK_PAGE_SECTORS;
    submit(ledger, request);
}

/* Any of the records that are durable and not yet written over. */
static uint64_t draw_record(const struct guest_ledger *ledger)
{
    struct sim *sim = machine_sim(ledger->place.machine);
    const char *path = sim_origin_path(sim, machine_origin(ledger->place.machine));
    uint64_t last = receipt_of(ledger)->durable, count = ledger->spec->page_count;
    if (last == 0) {
        return 1; /* it was resumed from an imported snapshot, which has no receipts */
    }
    return last - chance_below(chance_key(sim_seed(sim), "guest.ledger", path), last,
                               last < count ? last : count);
}

/* Does what the phase begins with; after a move, what it had begun. */
static void enter(struct guest_ledger *ledger, enum phase phase)
{
    uint64_t left = ledger->spec->page_count - ledger->position;
    const struct disk_port *port = &ledger->place.ports[ledger->spec->disk];
    if (*port->detached ||
        ledger->spec->first_page + ledger->spec->page_count > port->sectors / DISK_PAGE_SECTORS) {
        ledger->phase = RESTS; /* until guest_ledger_disk_added */
        ledger->position = READS;
        return;
    }
    ledger->phase = phase;
    switch (phase) {
    case READS:
        read_pages(ledger, ledger->position, left < READ_PAGES ? left : READ_PAGES);
        break;
    case WRITES:
        if (ledger->weights != NULL && ledger->ticket.v == 0) {
            ledger->ticket = ticket_open(ledger->weights);
        }
        ledger->failed = false;
        ledger->under_way = UINT64_MAX >> (64 - ledger->spec->batch);
        write_batch(ledger);
        break;
    case FLUSHES:
        ledger->request.op = DISK_FLUSH;
        ledger->request.sector = ledger->spec->first_page * DISK_PAGE_SECTORS;
        ledger->request.sectors = 0;
        submit(ledger, &ledger->request);
        break;
    case CHECKS:
        ledger->position = draw_record(ledger);
        read_pages(ledger, place_of(ledger, ledger->position), 1);
        break;
    case RESTS:
        break;
    }
}

/* ---- life --------------------------------------------------------------------------------------------------------------------- */

bool guest_ledgers_agree(const struct guest_disk_spec *a, const struct guest_disk_spec *b,
                         uint32_t index)
{
    return index < a->ledger_count && index < b->ledger_count &&
           a->ledgers[index].disk == b->ledgers[index].disk &&
           a->ledgers[index].first_page == b->ledgers[index].first_page &&
           a->ledgers[index].page_count == b->ledgers[index].page_count;
}

struct guest_ledger *guest_ledger_new(const struct guest_disk_spec *spec, uint32_t index,
                                      const struct guest_disk_place *place)
{
    struct guest_ledger *ledger = calloc(1, sizeof *ledger);
    SIM_ASSERT(ledger != NULL);
    ledger->spec = &spec->ledgers[index];
    ledger->place = *place;
    ledger->weights = weights_of(machine_sim(place->machine));
    ledger->alarm = spec->alarm;
    ledger->index = index;
    ledger->vm = spec->vm;
    ledger->prefix = GUEST_DISK_BIT | (uint64_t)(GUEST_DISK_LOADS_MAX + index) << LEDGER_SHIFT;
    ledger->next = 1;
    if (spec->staggered) {
        ledger->lead_ns =
            stagger_lead(place->machine, "guest.ledger-phase", index, ledger->spec->every_ns);
    }
    SIM_ASSERT(index < GUEST_DISK_LOADS_MAX);
    SIM_ASSERT(ledger->spec->batch > 0 && ledger->spec->batch <= GUEST_LEDGER_BATCH_MAX);
    SIM_ASSERT(ledger->spec->batch <= ledger->spec->page_count);
    for (uint32_t i = 0; i < GUEST_LEDGER_BATCH_MAX; i++) {
        ledger->writes[i].ledger = ledger;
        rope_init(&ledger->writes[i].request.data);
    }
    rope_init(&ledger->request.data);
    ledger->request.done = on_done;
    ledger->request.context = ledger;
    machine_timer_init(&ledger->timer, place->machine, on_rested, ledger);
    return ledger;
}

void guest_ledger_free(struct guest_ledger *ledger)
{
    for (uint32_t i = 0; i < GUEST_LEDGER_BATCH_MAX; i++) {
        rope_close(&ledger->writes[i].request.data, ledger->place.pages);
    }
    rope_close(&ledger->request.data, ledger->place.pages);
    (void)close_ticket(ledger);
    disk_probe_free(ledger->probe);
    machine_timer_close(&ledger->timer);
    free(ledger);
}

void guest_ledger_start(struct guest_ledger *ledger)
{
    if (ledger->weights != NULL && ledger->probe == NULL) {
        ledger->probe = disk_probe_new(&(struct disk_probe_options){
            .alarm = ledger->alarm,
            .guest = ledger->place.machine,
            .pages = ledger->place.pages,
            .port = &ledger->place.ports[ledger->spec->disk],
            .gap_ns = ledger->spec->every_ns / weights_scale(ledger->weights),
            .depth = 1,
            .aim = aim_probe,
            .answered = on_probed,
            .context = ledger,
        });
    }
    ledger->lead_ns = ledger->loaded ? 0 : ledger->lead_ns;
    if (!ledger->loaded) {
        enter(ledger, receipt_of(ledger)->begun > 0 ? READS : WRITES);
    } else if (ledger->phase == WRITES) {
        write_batch(ledger);
    } else if (ledger->phase == RESTS) {
        machine_timer_arm(&ledger->timer, ledger->rest_until);
    } else if (ledger->phase == CHECKS) {
        read_pages(ledger, place_of(ledger, ledger->position), 1);
    } else {
        enter(ledger, ledger->phase);
    }
}

void guest_ledger_disk_added(struct guest_ledger *ledger)
{
    if (ledger->phase == RESTS) {
        ledger->found = 0;
        rest(ledger, receipt_of(ledger)->begun > 0 ? READS : WRITES, 0);
    }
}

/* ---- saved state ------------------------------------------------------------------------------------------------------------------ */

void guest_ledger_save(const struct guest_ledger *ledger, struct state_writer *writer)
{
    const uint64_t numbers[] = {
        ledger->next,    ledger->position, ledger->under_way,           ledger->found,
        ledger->missing, ledger->damaged,  (uint64_t)ledger->rest_until};
    state_put_u8(writer, (uint8_t)ledger->phase);
    state_put_u8(writer, ledger->failed);
    for (uint32_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        state_put_u64(writer, numbers[i]);
    }
}

bool guest_ledger_load(struct guest_ledger *ledger, struct state_reader *reader)
{
    uint8_t phase = state_get_u8(reader), failed = state_get_u8(reader);
    ledger->next = state_get_u64(reader);
    ledger->position = state_get_u64(reader);
    ledger->under_way = state_get_u64(reader);
    ledger->found = state_get_u64(reader);
    ledger->missing = state_get_u64(reader);
    ledger->damaged = state_get_u64(reader);
    uint64_t rest = state_get_u64(reader);
    ledger->phase = (enum phase)phase;
    ledger->failed = failed != 0;
    ledger->rest_until = (sim_time)rest;
    ledger->loaded = true;
    return state_reader_ok(reader) && phase <= RESTS && failed <= 1 && ledger->next > 0 &&
           ledger->next <= RECORD_BITS && rest <= (uint64_t)SIM_NEVER / 8 &&
           (phase != READS || ledger->position < ledger->spec->page_count) &&
           (phase != CHECKS || (ledger->position > 0 && ledger->position <= RECORD_BITS)) &&
           (phase != RESTS || ledger->position < RESTS) &&
           (phase != WRITES || (ledger->under_way > 0 &&
                                ledger->under_way <= UINT64_MAX >> (64 - ledger->spec->batch)));
}

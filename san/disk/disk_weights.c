/* san/disk/disk_weights.c - books the stages of san/disk/disk_medium.h for a weighted request.
 *
 * The disk carries the request out as at full size. The calendars (sim/kernel/weights.h) only say how
 * long it would have queued behind all the requests that the scale leaves out. */
#include "san/disk/disk_private.h"

#include "sim/basics.h"

/* The longest backlog that a write cache hides. Without this limit, the cache of a run at scale
 * N would hide N times as much. */
#define HIDDEN_NS_MAX (250 * SIM_MS)
/* The usage of a disk is that of about so many last requests. */
#define USAGE_REQUESTS 32
#define USAGE_ONE      1024
/* Even a saturated disk serves a single request after so many others. */
#define QUEUED_REQUESTS_MAX 16

struct passage {
    struct disk *disk;
    struct weights *weights;
    const struct disk_request *request;
    sim_time at, queued_ns;
    sim_time slowest_ns; /* The longest service of any stage. */
};

/* Books the request on a stage that serves `width` requests at once, and advances its time. */
static void pass(struct passage *passage, struct calendar *stage, sim_time takes_ns, sim_time width)
{
    const struct booking booking = {passage->request->ticket, passage->at, takes_ns / width};
    const sim_time waited_ns =
        calendar_book(passage->weights, stage, booking) - booking.at - booking.service_ns;
    passage->queued_ns += waited_ns;
    passage->at += waited_ns + takes_ns;
    passage->slowest_ns =
        booking.service_ns > passage->slowest_ns ? booking.service_ns : passage->slowest_ns;
}

static sim_time backlog_ns(const struct passage *passage, const struct calendar *stage)
{
    return calendar_wait(passage->weights, stage,
                         (struct booking){.ticket = passage->request->ticket, .at = passage->at});
}

static sim_time transfer_ns(const struct passage *passage, uint64_t rate)
{
    return disk_transfer_ns(passage->request->sectors * DISK_SECTOR_BYTES,
                            disk_medium_rate(&passage->disk->medium, rate));
}

/* Estimates the seek and rotation time of a request. Two random positions are a third of their
 * range apart, and an elevator crosses the range once for all waiting requests. */
static sim_time positioning_ns(const struct passage *passage)
{
    const struct disk *disk = passage->disk;
    const uint64_t byte = passage->request->sector * DISK_SECTOR_BYTES;
    const uint64_t head = disk->calendars->head;
    const sim_time half_turn_ns = disk->medium.turn_ns / 2;
    const sim_time waiting =
        min_i64(backlog_ns(passage, &disk->calendars->reads) /
                    (half_turn_ns + transfer_ns(passage, disk->model.read_rate)),
                disk->model.queue_depth);
    const uint64_t distance = byte > head ? byte - head : head - byte;
    if (distance > 0 && byte == disk->calendars->ends[passage->request->op != DISK_READ]) {
        /* The elevator serves all waiting requests of a sequential stream with one seek. */
        return (half_turn_ns + disk_medium_seek_ns(&disk->medium, distance)) / (1 + waiting);
    }
    return distance == 0
               ? 0
               : half_turn_ns +
                     disk_medium_seek_ns(&disk->medium, 3 * distance / (uint64_t)(3 + waiting));
}

/* Books the request's time on the disk's medium, according to the disk model, and moves the head
 * position to the request's end. */
static void pass_medium(struct passage *passage, bool writes)
{
    const struct disk_model *model = &passage->disk->model;
    struct disk_calendars *calendars = passage->disk->calendars;
    const sim_time moves_ns = transfer_ns(passage, writes ? model->write_rate : model->read_rate);
    if (model->delay_ns > 0) {
        pass(passage, &calendars->reads, moves_ns, 1);
        passage->at += writes ? 0 : model->read_ns;
    } else if (model->rpm > 0) {
        pass(passage, &calendars->reads, positioning_ns(passage) + moves_ns, 1);
    } else if (writes) {
        pass(passage, &calendars->writes, moves_ns, 1);
        pass(passage, &calendars->channels, model->program_ns, model->program_channels);
    } else {
        passage->at += model->read_ns; /* the controller is slower than all channels together */
        pass(passage, &calendars->reads, moves_ns, 1);
    }
    calendars->head = (passage->request->sector + passage->request->sectors) * DISK_SECTOR_BYTES;
    calendars->ends[writes] = calendars->head;
}

/* Books a cached write or a read-ahead on the medium. Only a backlog delays the request. */
static void pass_behind(struct passage *passage, bool writes)
{
    struct passage behind = *passage;
    behind.queued_ns = 0;
    pass_medium(&behind, writes);
    passage->slowest_ns = behind.slowest_ns;
    const sim_time own_ns = behind.at - passage->at - behind.queued_ns;
    const sim_time fitting = (sim_time)(passage->disk->model.cache_bytes / DISK_SECTOR_BYTES /
                                        passage->request->sectors);
    const sim_time hidden_ns =
        writes
            ? min_i64(own_ns * fitting, own_ns + (HIDDEN_NS_MAX / weights_scale(passage->weights)))
            : 0;
    const sim_time waited_ns = behind.queued_ns - min_i64(hidden_ns, behind.queued_ns);
    passage->queued_ns += waited_ns;
    passage->at += waited_ns;
}

static void await_write_back(struct passage *passage)
{
    const struct disk_model *model = &passage->disk->model;
    const struct disk_calendars *calendars = passage->disk->calendars;
    const bool is_flash = model->rpm == 0 && model->delay_ns == 0;
    const sim_time waited_ns =
        backlog_ns(passage, is_flash ? &calendars->channels : &calendars->reads);
    passage->queued_ns += waited_ns;
    passage->at += waited_ns;
}

/* Adds the request's duration, multiplied by the scale, to the disk's busy time. Time before the
 * end of the previous busy period is not counted. */
static void count_busy(const struct passage *passage)
{
    struct disk_calendars *calendars = passage->disk->calendars;
    const sim_time now = sim_now(passage->disk->sim);
    const sim_time from = now + ticket_bill(passage->weights, passage->request->ticket).rest_ns;
    const sim_time until = from + ((passage->at - now) * weights_scale(passage->weights));
    if (until > calendars->busy_until) {
        calendars->busy_ns += min_i64(until - from, until - calendars->busy_until);
        calendars->busy_until = until;
    }
}

static void count_usage(const struct passage *passage)
{
    struct disk_usage *usage = &passage->disk->calendars->usage;
    const sim_time now = sim_now(passage->disk->sim);
    usage->service_ns += passage->slowest_ns - (usage->service_ns / USAGE_REQUESTS);
    usage->span_ns += now - usage->last_at - (usage->span_ns / USAGE_REQUESTS);
    usage->count += USAGE_ONE - (usage->count / USAGE_REQUESTS);
    usage->last_at = now;
}

/* Returns when a single request may end (W6). On a disk that is busy for the share u of its time,
 * u / (1 - u) other requests come between two requests of a chain. */
static sim_time book_single(const struct disk *disk)
{
    const struct weights *weights = weights_of(disk->sim);
    const struct disk_usage *usage = &disk->calendars->usage;
    if (!weights_in_hand_over(weights) || usage->service_ns == 0) {
        return 0;
    }
    const sim_time now = sim_now(disk->sim);
    const sim_time busy_ns = usage->service_ns * weights_scale(weights);
    const sim_time idle_ns = usage->span_ns + now - usage->last_at - busy_ns;
    const sim_time others = idle_ns > busy_ns / QUEUED_REQUESTS_MAX
                                ? USAGE_ONE * busy_ns / idle_ns
                                : (sim_time)USAGE_ONE * QUEUED_REQUESTS_MAX;
    return now + disk->model.delay_ns + (usage->service_ns * others / usage->count);
}

sim_time disk_book(struct disk *disk, const struct disk_request *request)
{
    if (request->ticket.v == 0) {
        return book_single(disk);
    }
    const struct disk_model *model = &disk->model;
    struct passage passage = {disk, weights_of(disk->sim), request, sim_now(disk->sim), 0, 0};
    const bool is_safe = model->loss == DISK_KEEPS_ALL;
    const bool reads = request->op == DISK_READ;
    const bool writes = request->op == DISK_WRITE || request->op == DISK_COMPARE_AND_WRITE;
    if (disk_fault_value(disk, DISK_SLOW) > 0 || disk->medium.throttle_rate > 0) {
        ticket_note_slowed(passage.weights, request->ticket);
    }
    pass(&passage, &disk->calendars->controller, model->command_ns, 1);
    passage.at += disk_fault_value(disk, DISK_SLOW) +
                  (model->delay_ns > 0 ? model->delay_ns - model->command_ns : 0);
    if (request->op == DISK_FLUSH && !is_safe) {
        await_write_back(&passage);
    } else if (request->sectors > 0 && (reads || writes)) {
        const bool is_hidden =
            reads ? model->rpm > 0 && request->sector * DISK_SECTOR_BYTES == disk->calendars->head
                  : request->sectors * DISK_SECTOR_BYTES <= model->cache_bytes / 2 &&
                        (is_safe || !request->fua);
        (is_hidden ? pass_behind : pass_medium)(&passage, writes);
    }
    count_busy(&passage);
    count_usage(&passage);
    ticket_cover(passage.weights, request->ticket, passage.at);
    return passage.queued_ns > 0 ? passage.at : 1;
}

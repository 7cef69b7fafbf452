#include "san/disk/disk_medium.h"

#include "sim/assert.h"

#define WHOLE_BITS 31u /* a share of the surface is a number of so many bits */

sim_time disk_transfer_ns(uint64_t bytes, uint64_t rate)
{
    SIM_ASSERT(rate > 0 && bytes % rate < UINT64_C(1) << 34);
    uint64_t part_ns = (bytes % rate * (uint64_t)SIM_S + rate - 1) / rate;
    return (sim_time)(bytes / rate * (uint64_t)SIM_S + part_ns);
}

static sim_time later(sim_time a, sim_time b)
{
    return a > b ? a : b;
}

void disk_medium_init(struct disk_medium *medium, const struct disk_model *model, uint64_t bytes)
{
    *medium = (struct disk_medium){.model = model, .bytes = bytes};
    SIM_ASSERT(model->rpm > 0 || (model->channels > 0 && model->channels <= DISK_CHANNELS_MAX));
    SIM_ASSERT(model->program_channels <= model->channels);
    if (model->rpm == 0) {
        return;
    }
    /* The mean of sqrt(d) over random pairs is 8/15, that of d 1/3. */
    int64_t average = model->seek_average_ns - model->seek_track_ns;
    int64_t full = model->seek_full_ns - model->seek_track_ns;
    medium->seek_root_ns = 5 * average - 5 * full / 3;
    medium->seek_line_ns = full - medium->seek_root_ns;
    SIM_ASSERT(medium->seek_root_ns >= 0 && medium->seek_line_ns >= 0);
    while (bytes >> medium->scale_bits > UINT32_MAX) {
        medium->scale_bits++;
    }
    medium->turn_ns = 60 * SIM_S / model->rpm;
    medium->track_bytes = model->read_rate * (uint64_t)medium->turn_ns / (uint64_t)SIM_S;
}

void disk_medium_reset(struct disk_medium *medium, sim_time now)
{
    medium->controller_free = now;
    medium->read_free = now;
    medium->write_free = now;
    medium->cache_free = now;
    for (uint32_t i = 0; i < DISK_CHANNELS_MAX; i++) {
        medium->channel_free[i] = now;
    }
    medium->head = 0;
    medium->head_at = now;
    medium->head_reads = false;
}

sim_time disk_medium_command(struct disk_medium *medium, sim_time now, sim_time extra_ns)
{
    const struct disk_model *model = medium->model;
    sim_time turn = later(now, medium->controller_free);
    medium->controller_free = turn + model->command_ns;
    return turn + (model->delay_ns > 0 ? model->delay_ns : model->command_ns) + extra_ns;
}

uint64_t disk_medium_rate(const struct disk_medium *medium, uint64_t rate)
{
    return medium->throttle_rate > 0 && medium->throttle_rate < rate ? medium->throttle_rate : rate;
}

/* Moves bytes over something that moves one thing after the other. */
static sim_time pass(sim_time *free_at, sim_time begin, sim_time takes)
{
    *free_at = later(begin, *free_at) + takes;
    return *free_at;
}

sim_time disk_medium_cache(struct disk_medium *medium, sim_time begin, uint64_t bytes)
{
    uint64_t rate = disk_medium_rate(medium, medium->model->interface_rate);
    return pass(&medium->cache_free, begin, disk_transfer_ns(bytes, rate)) +
           medium->model->cache_ns;
}

/* ---- flash ------------------------------------------------------------------------------------------------------------ */

/* The channel that is free first, the lowest among equals. */
static sim_time *first_channel(struct disk_medium *medium, uint32_t count)
{
    sim_time *first = medium->channel_free;
    for (uint32_t i = 1; i < count; i++) {
        first = medium->channel_free[i] < *first ? &medium->channel_free[i] : first;
    }
    return first;
}

static sim_time move_flash(struct disk_medium *medium, const struct disk_move *move)
{
    const struct disk_model *model = medium->model;
    if (move->writes) {
        sim_time takes = disk_transfer_ns(move->bytes, disk_medium_rate(medium, model->write_rate));
        sim_time there = pass(&medium->write_free, move->begin, takes);
        return pass(first_channel(medium, model->program_channels), there, model->program_ns);
    }
    sim_time takes = disk_transfer_ns(move->bytes, disk_medium_rate(medium, model->read_rate));
    sim_time read = pass(first_channel(medium, model->channels), move->begin, model->read_ns);
    return pass(&medium->read_free, read, takes);
}

/* ---- spinning --------------------------------------------------------------------------------------------------------- */

static uint64_t square_root(uint64_t value)
{
    uint64_t root = 0;
    for (uint64_t bit = UINT64_C(1) << 31; bit > 0; bit >>= 1) {
        uint64_t tried = root | bit;
        root = tried * tried <= value ? tried : root;
    }
    return root;
}

sim_time disk_medium_seek_ns(const struct disk_medium *medium, uint64_t distance)
{
    if (distance < medium->track_bytes) {
        return 0;
    }
    uint64_t share =
        (distance >> medium->scale_bits << WHOLE_BITS) / (medium->bytes >> medium->scale_bits);
    uint64_t root = square_root(share << WHOLE_BITS);
    return medium->model->seek_track_ns + (medium->seek_root_ns * (int64_t)root >> WHOLE_BITS) +
           (medium->seek_line_ns * (int64_t)share >> WHOLE_BITS);
}

/* How long until the byte passes under the head, from `at` on. */
static sim_time rotation_ns(const struct disk_medium *medium, uint64_t byte, sim_time at)
{
    uint64_t in_track = byte % medium->track_bytes;
    sim_time angle = (sim_time)(in_track * (uint64_t)medium->turn_ns / medium->track_bytes);
    sim_time wait = angle - at % medium->turn_ns;
    return wait < 0 ? wait + medium->turn_ns : wait;
}

static sim_time move_arm(struct disk_medium *medium, const struct disk_move *move)
{
    const struct disk_model *model = medium->model;
    uint64_t rate = disk_medium_rate(medium, move->writes ? model->write_rate : model->read_rate);
    sim_time takes = disk_transfer_ns(move->bytes, rate), end;
    if (move->byte == medium->head && medium->head_reads && !move->writes) {
        end = later(medium->head_at + takes, move->begin);
    } else if (move->byte == medium->head && move->begin <= medium->head_at) {
        end = medium->head_at + takes;
    } else {
        uint64_t distance =
            move->byte > medium->head ? move->byte - medium->head : medium->head - move->byte;
        sim_time there =
            later(move->begin, medium->head_at) + disk_medium_seek_ns(medium, distance);
        end = there + rotation_ns(medium, move->byte, there) + takes;
    }
    medium->head = move->byte + move->bytes;
    medium->head_at = end;
    medium->head_reads = !move->writes;
    return end;
}

sim_time disk_medium_move(struct disk_medium *medium, const struct disk_move *move)
{
    SIM_ASSERT(move->byte <= medium->bytes && move->bytes <= medium->bytes - move->byte);
    if (medium->model->delay_ns > 0) {
        uint64_t rate = disk_medium_rate(medium, medium->model->read_rate);
        return pass(&medium->read_free, move->begin, disk_transfer_ns(move->bytes, rate)) +
               (move->writes ? 0 : medium->model->read_ns);
    }
    return medium->model->rpm > 0 ? move_arm(medium, move) : move_flash(medium, move);
}

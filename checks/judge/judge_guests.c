#include "checks/judge/judge_guests.h"

#include <string.h>

#include "checks/judge/judge_private.h"
#include "records/run_records.h"
#include "sim/assert.h"
#include "vm/vm_records.h"

static struct expression_value number(int64_t value)
{
    return (struct expression_value){.known = true, .number = value};
}

void judge_video_init(struct judge_video *video)
{
    *video = (struct judge_video){.low = SIM_NEVER, .stalled_since = SIM_NEVER};
}

static void stall_ends(struct judge_video *video, sim_time from, sim_time lasted)
{
    video->stalled_for += lasted;
    if (lasted > video->longest_stall) {
        video->longest_stall = lasted;
        video->longest_from = from;
    }
    video->stalled_since = SIM_NEVER;
}

static void take_plays(void *context, const struct record *record)
{
    struct judge_video *video = context;
    const struct video_plays_fields *said = record_fields(record);
    video->plays = true;
    video->startup = said->waited;
}

static void take_stalled(void *context, const struct record *record)
{
    struct judge_video *video = context;
    video->stalls++;
    video->stalled_since = record->time;
}

static void take_resumed(void *context, const struct record *record)
{
    struct judge_video *video = context;
    const struct video_resumed_fields *said = record_fields(record);
    bool stood = video->stalled_since != SIM_NEVER;
    video->stalls += stood ? 0 : 1; /* the player itself stood still, and says so afterwards */
    stall_ends(video, stood ? video->stalled_since : record->time - said->stalled, said->stalled);
}

static void take_low(void *context, const struct record *record)
{
    struct judge_video *video = context;
    const struct video_low_fields *said = record_fields(record);
    video->low = said->left;
}

static void take_shown(void *context, const struct record *record)
{
    struct judge_video *video = context;
    const struct video_shown_fields *said = record_fields(record);
    video->shown = (uint64_t)said->frames;
}

static void take_lost(void *context, const struct record *record)
{
    struct judge_video *video = context;
    (void)record;
    video->reconnects++;
}

void judge_video_finish(struct judge_video *video, sim_time now)
{
    if (video->stalled_since != SIM_NEVER) {
        video->ends_stalled = true;
        stall_ends(video, video->stalled_since, now - video->stalled_since);
    }
}

struct expression_value judge_video_value(const struct judge_video *video, const char *property)
{
    if (strcmp(property, "reconnects") == 0) {
        return number((int64_t)video->reconnects);
    }
    if (!video->plays) {
        return (struct expression_value){.known = false};
    }
    if (strcmp(property, "startup") == 0) {
        return number(video->startup);
    }
    if (strcmp(property, "stalls") == 0) {
        return number((int64_t)video->stalls);
    }
    if (strcmp(property, "longest-stall") == 0) {
        return number(video->longest_stall);
    }
    if (strcmp(property, "stalled-for") == 0) {
        return number(video->stalled_for);
    }
    if (strcmp(property, "frames") == 0) {
        return number((int64_t)video->shown);
    }
    SIM_ASSERT(strcmp(property, "buffer-low") == 0);
    return video->low == SIM_NEVER ? (struct expression_value){.known = false} : number(video->low);
}

void judge_work_take(struct judge_work *work, const struct record *record)
{
    const struct vm_work_fields *said = record_fields(record);
    *work = (struct judge_work){
        .work = said->work,
        .served = said->served,
        .stolen = said->stolen,
        .pages_read = (uint64_t)said->loads,
    };
}

bool judge_work_value(const struct judge_work *work, const char *property,
                      struct expression_value *out)
{
    if (strcmp(property, "processor-time") == 0) {
        *out = number(work->served);
    } else if (strcmp(property, "stolen-time") == 0) {
        *out = number(work->stolen);
    } else if (strcmp(property, "pages-read") == 0) {
        *out = number((int64_t)work->pages_read);
    } else {
        return false;
    }
    return true;
}

static void *find_video(void *context, const struct record *record)
{
    struct judge *judge = context;
    uint32_t index = judge_touch(judge, record, SCENARIO_ACTION);
    return index != SIM_NONE ? &judge->items[index].video : NULL;
}

const struct reading judge_guest_readings[] = {
    READS_INTO(vm_record_kinds[TRAFFIC_VIDEO_PLAYS], find_video, take_plays),
    READS_INTO(vm_record_kinds[TRAFFIC_VIDEO_STALLED], find_video, take_stalled),
    READS_INTO(vm_record_kinds[TRAFFIC_VIDEO_RESUMED], find_video, take_resumed),
    READS_INTO(vm_record_kinds[TRAFFIC_VIDEO_LOW], find_video, take_low),
    READS_INTO(vm_record_kinds[TRAFFIC_VIDEO_SHOWN], find_video, take_shown),
    READS_INTO(vm_record_kinds[TRAFFIC_VIDEO_LOST], find_video, take_lost),
    {0},
};

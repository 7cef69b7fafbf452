/* The recordings in scenarios/recordings can be watched, and tell nothing of the computer that made them. */
#include "tests/viz/views/seen.h"

#include "sim/basics.h"
#include "viz/captions/caption.h"
#include "viz/history/move_rounds.h"
#include "viz/views/control.h"

#include <criterion/criterion.h>

static const struct {
    const char *path, *scenario;
    const char *words[4]; /* The window shows these when it opens. */
} shipped[] = {
    {"scenarios/recordings/kvm.orr",
     "kvm.yaml",
     {"PASS", "guest is paused", "% dirty pages", "has received all"}},
    {"scenarios/recordings/kvm-post-copy.orr",
     "kvm.yaml",
     {"PASS", "Post-copy: ", "Pages are missing", "guest: down"}},
    {"scenarios/recordings/datacenter.orr",
     "datacenter.yaml",
     {"PASS", "db is paused", "% dirty pages", "standby"}},
};

static struct recording *open_shipped(size_t index)
{
    char why[256];
    struct recording *recording = recording_open(shipped[index].path, why, sizeof why);
    cr_assert_not_null(recording, "%s", why);
    return recording;
}

Test(shipped, recordings_show_their_migration)
{
    for (size_t i = 0; i < ARRAY_LENGTH(shipped); i++) {
        struct recording *recording = open_shipped(i);
        struct history *history = history_open(recording);
        const struct selection selection = control_begin(history);
        const struct view view = {
            .history = history, .pages = pages_open(history), .selection = &selection, .text = 12};
        struct display display = {0};
        char why[512];
        view_draw(&display, &view, 1600, 1000);

        cr_expect(history->complete && !recording_has_bad_chunks(recording));
        cr_expect_not(seen_illegible(&display, why, sizeof why), "%s", why);
        cr_expect_not(seen_says(&display, "prints"));
        cr_expect(seen_says(&display, ": a pause"));
        for (size_t k = 0; k < ARRAY_LENGTH(shipped[i].words); k++) {
            cr_expect(seen_says(&display, shipped[i].words[k]), "%s", shipped[i].words[k]);
        }

        char caption[CAPTION_BYTES];
        caption_at(history, selection.vm, 0, history->moves[0].paused - 1, caption);
        cr_expect(move_post_copy_start(&history->moves[0]) != SIM_NEVER ||
                      strstr(caption, "about to be paused") != NULL,
                  "%s", caption);

        display_free(&display);
        pages_close(view.pages);
        history_close(history);
        recording_close(recording);
    }
}

/* Expects no home folder, cache, temporary folder of the recording, or address of a mirror. */
static void expect_nothing_local(const char *text, size_t length)
{
    static const char *const signs[] = {"/home/",    "/root/",  ".cache/",
                                        "/tmp/tmp.", "http://", "https://"};
    for (size_t i = 0; i < ARRAY_LENGTH(signs); i++) {
        const char *found = memmem(text, length, signs[i], strlen(signs[i]));
        if (found != NULL) {
            cr_expect_fail("%.*s", (int)min_i64(text + length - found, 80), found);
        }
    }
}

Test(shipped, recordings_have_no_local_paths_and_no_mirrors)
{
    for (size_t i = 0; i < ARRAY_LENGTH(shipped); i++) {
        struct recording *recording = open_shipped(i);
        cr_expect_str_eq(recording_scenario_path(recording), shipped[i].scenario);
        expect_nothing_local(recording_scenario(recording), strlen(recording_scenario(recording)));

        const char *path = NULL;
        const void *bytes = NULL;
        uint64_t length = 0;
        uint64_t digest = 0;
        for (uint32_t k = 0; recording_file(recording, k, &path, &length, &digest, &bytes); k++) {
            cr_expect_neq(path[0], '/', "%s", path);
            expect_nothing_local(path, strlen(path));
            if (bytes != NULL) {
                expect_nothing_local(bytes, length);
            }
        }

        for (struct record record; recording_next(recording, &record);) {
            expect_nothing_local(record.text, strlen(record.text));
        }
        recording_close(recording);
    }
}

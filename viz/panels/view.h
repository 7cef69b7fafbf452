/* viz/panels/view.h - the panels: each is a pure function of a recording, a selection and a box.
 *
 * The window's views (viz/views/views.h), the HTML report and the contact sheet arrange them. */
#ifndef ORRERY_VIZ_VIEW_H
#define ORRERY_VIZ_VIEW_H

#include "viz/history/history.h"
#include "viz/pagemap/pages.h"
#include "viz/paint/display.h"

enum view_layer { LAYER_WORLD, LAYER_PAGES, LAYER_ROUNDS, LAYER_STRIPS, LAYER_EVENTS, LAYERS };

/* A button in a panel (ZONE_KEY) stands for one of these keys, with Shift if its `from` is 1. */
enum control_key {
    KEY_SPACE,
    KEY_LEFT,
    KEY_RIGHT,
    KEY_UP,
    KEY_DOWN,
    KEY_PAGE_UP,
    KEY_PAGE_DOWN,
    KEY_HOME,
    KEY_END,
    KEY_PLUS,
    KEY_MINUS,
    KEY_TAB,
    KEY_1,
    KEY_2,
    KEY_3,
    KEY_4,
    KEY_5,
    KEY_6,
    KEY_F,
    KEY_M,
    KEY_P,
    KEY_Q,
    KEY_F1,
    KEY_F11,
    KEY_ESCAPE,
    KEY_ENTER,
    KEY_BACKSPACE,
    KEY_T,
    KEY_A,
    KEY_L,
    KEY_O,
    KEY_R,
    KEY_S,
    KEY_V,
    KEY_Z,
    KEY_H,
    KEY_C,
    KEY_B,
    KEYS
};

#define VIEW_FILTER_BYTES 128u

/* What goes with the instant by itself, until the user chooses. */
enum view_follows {
    FOLLOW_SPEED = 1,
    FOLLOW_VIEW = 2,
    FOLLOW_VM = 4,
    FOLLOW_AXES = 8,
    FOLLOW_ALL = 15
};

enum view_kind {
    VIEW_OVERVIEW,
    VIEW_MIGRATION,
    VIEW_FAILOVER,
    VIEW_STORAGE,
    VIEW_REPLICA,
    VIEW_PATCH,
    VIEW_KINDS
};

enum strip_topic {
    STRIPS_END,
    STRIPS_GUEST, /* its downtime, and STRIPS_CLIENTS */
    STRIPS_CLIENTS,
    STRIPS_MEMORY,
    STRIPS_VOLUMES,
    STRIPS_DISKS,
    STRIPS_PATHS, /* what links carry for storage, if a way to it was disturbed or is a guest's own */
    STRIPS_REPLICAS, /* their ages */
    STRIPS_LOSSES,   /* the same, of those replicas only whose failovers lost writes */
    STRIPS_LINKS,
    STRIPS_LINES /* what replication goes over */
};

/* An order that is being given (viz/views/view_orders.h). */
struct selection_orders {
    struct display_part menu; /* whose menu is open, */
    struct point menu_at;     /* and where */
    struct display_part held; /* the VM that the button went down on */
    bool drags;               /* it has been moved since */
    char item[512];           /* of WISH_ORDER */
    char said[256];           /* what came of it; shown until the next key or click */
};

/* What the user looks at. Plain data: viz/views/control.h changes it, tests compare it. */
struct selection {
    sim_time at;
    sim_time from, until; /* the span of time that axes show */
    uint32_t vm;          /* or SIM_NONE where there is none */
    uint32_t move;        /* follows vm and instant, unless one was clicked; SIM_NONE */
    enum view_kind view;
    bool zoomed;         /* the overview shows one node, */
    uint32_t node;       /* this one */
    uint32_t layers;     /* bit for each enum view_layer that shows */
    bool shows_details;  /* The strips of a send queue and of a VM's speed are shown too. */
    uint64_t first_page; /* of the page map; */
    uint32_t page_zoom;  /* a cell is 2^page_zoom pages; VIEW_ZOOM_FIT: all pages fit */
    uint64_t event;      /* selected record's id, or 0 */
    bool event_open;     /* its values, or a frame's headers, are shown */
    char filter[VIEW_FILTER_BYTES];
    bool filter_typed; /* keys go into it */
    sim_time mark;     /* measured from there; SIM_NEVER: no mark */
    bool help;
    bool hides_verdict; /* and how each expectation came out, so that a class can predict them */
    bool walk;          /* a translation shows in place of rounds, strips and events */
    uint64_t walk_page; /* of one of these guest-physical pages; VIEW_ANY_PAGE: the latest */
    uint64_t walk_pages;
    uint32_t follows; /* a set of enum view_follows */
    bool playing;
    uint32_t speed;     /* simulated time to real time: 2^(speed - VIEW_SPEED_REAL) */
    struct point mouse; /* -1, -1 outside */
    struct selection_orders orders;
    char cell[128]; /* Which of its file's cells the run is, or "" if there is no other. */
};
#define VIEW_ANY_PAGE   UINT64_MAX
#define VIEW_ZOOM_FIT   255u
#define VIEW_SPEED_REAL 16u
#define VIEW_SPEED_MOST 32u /* as fast as a run goes that is followed */

/* The greatest value of each chart in two runs, by a hash of the chart's name. */
#define VIEW_SCALES_MAX 64u
struct view_scales {
    uint64_t keys[VIEW_SCALES_MAX], values[VIEW_SCALES_MAX];
    uint32_t count;
};

struct view;
/* A panel that stands above the list of events: the story of a failure. */
struct view_aside {
    int32_t (*height)(const struct view *view, int32_t width);
    void (*draw)(struct display *display, const struct view *view, struct box box);
    const void *content;
};

struct view {
    struct history
        *history;        /* an open event moves its reader (history_record); nothing else changes */
    struct pages *pages; /* NULL: page states are not shown */
    const struct selection *selection;
    int32_t text;       /* em of plain text in pixels; everything else follows from it */
    const char *notice; /* a bar at the top: "cut short at 5.2 s"; NULL for none */
    const char *change; /* A bar on what the last order has changed, or NULL. */
    const enum strip_topic *topics; /* of strips, the most important first; NULL: all */
    int32_t margin;      /* at the right of axes of time, so that those of two panels agree */
    bool above_timeline; /* whose labels of the axis then serve the strips too */
    sim_time clock;      /* if not 0, axes show times of day, and the run begins at this one */
    bool takes_orders;   /* the mouse can give faults and migrations */
    const struct view_aside *aside; /* or NULL */
    const struct history_move
        *compared;              /* of another run, whose rounds have the same scales; or NULL */
    struct view_scales *scales; /* that the strips share with those of that run; or NULL */
};

/* Returns the migration that was clicked, else that of the selected VM, or NULL. */
const struct history_move *view_move(const struct view *view);

void view_world(struct display *display, const struct view *view, struct box box);
void view_pages(struct display *display, const struct view *view, struct box box);
void view_rounds(struct display *display, const struct view *view, struct box box);
void view_replicas(struct display *display, const struct view *view, struct box box);
void view_strips(struct display *display, const struct view *view, struct box box);
void view_timeline(struct display *display, const struct view *view, struct box box);
void view_events(struct display *display, const struct view *view, struct box box);
void view_walk(struct display *display, const struct view *view, struct box box);
void view_failovers(struct display *display, const struct view *view, struct box box);
#define VIEW_FAILOVERS_MARGIN 66 /* tenths of an em that it keeps at the right of its axis */
void view_patch(struct display *display, const struct view *view, struct box box);
void view_volumes(struct display *display, const struct view *view, struct box box);

/* The least width in which the names of all machines are whole. */
int32_t view_world_width(const struct view *view);
/* How high some of them would be, given the choice: for pages that grow downwards. */
int32_t view_world_height(const struct view *view, int32_t width, bool least);
int32_t view_failovers_height(const struct view *view, int32_t width);
int32_t view_patch_height(const struct view *view, int32_t width);
int32_t view_volumes_height(const struct view *view); /* 0: there are none */
int32_t view_volumes_width(const struct view *view);  /* with which no name is cut */
void view_pool(struct display *display, const struct view *view, struct box box);
int32_t view_pool_height(const struct view *view, int32_t width); /* 0: there is none */
int32_t view_replicas_height(const struct view *view);
int32_t view_strips_height(const struct view *view); /* 0: all would be empty */
int32_t view_timeline_height(const struct view *view);
/* The memory at the source alone, in squares so small that a row of such maps shows how it changes; and what the colours mean. Returns how many
 * pages a square stands for; 0 where nothing is known. */
uint64_t view_pages_small(struct display *display, const struct view *view, struct box box);
void view_pages_legend(struct display *display, const struct view *view, struct box box,
                       struct box map);

/* The first page of the cell at a point of a ZONE_PAGES. Its `value` is columns << 16 | all << 8 | zoom: a cell is 2^zoom pages, and
 * 2^all where all pages show. */
uint64_t view_page_at(const struct display_zone *zone, struct point at);

/* An event, and how many more like it follow and stand behind the same row: lost pings, frames lost on a dead link. */
struct view_event_row {
    uint32_t event, more;
};
/* Rows that the list shows with this filter, from event number `from` on; returns how many, at most `room`. */
uint32_t view_event_rows(const struct history *history, const char *filter, uint32_t from,
                         struct view_event_row *rows, uint32_t room);

/* Calls `put` with each value of an event's record, in words, its text last. */
void view_event_values(struct history *history, uint32_t event,
                       void (*put)(void *context, const char *name, const char *value),
                       void *context);

/* The next event after number `event` that the list shows with this filter, or the one before it; SIM_NONE for none. `event` may be SIM_NONE for
 * the start, and event_count for the end. */
uint32_t view_event_step(const struct history *history, const char *filter, uint32_t event,
                         bool forward);

#endif

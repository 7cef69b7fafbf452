/* viz/history/history_sites.h - sites, the lines between their networks, and networks of several switches.
 *
 * The rules of viz/history/history.h hold. Recordings of scenarios without these have empty lists. */
#ifndef ORRERY_VIZ_HISTORY_SITES_H
#define ORRERY_VIZ_HISTORY_SITES_H

#include "viz/history/history.h"

struct history_site {
    const char *name;
};

/* One of the switches of a network that has several. */
struct history_switch {
    const char *name; /* A name such as "lan/1". */
    uint32_t network;
    struct history_state *states; /* The changes of the switch's power. */
    uint32_t state_count;
};

struct history_line {
    const char *name;
    uint32_t networks[2];
    /* The link that leaves each of the two networks, or SIM_NONE if the recording lacks it. */
    uint32_t links[2];
};

/* Returns the site of the machine or network with this origin, or SIM_NONE. A controller is at
 * its array's site. */
uint32_t history_site_of(const struct history *history, uint32_t origin);
/* Returns whether all switches of a network are off or, unless `number` is SIM_NONE, whether
 * that switch is. */
bool history_switch_is_off(const struct history *history, uint32_t network, uint32_t number,
                           sim_time at);

struct history_book;
/* Records a change of power of a switch or a whole network. Returns false if the record is about
 * another part. */
bool history_note_switch_power(struct history_book *book, const struct record *record);
void history_free_sites(struct history *history);

#endif

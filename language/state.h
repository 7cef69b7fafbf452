/* language/state.h - lists what is wrong with the state in which a scenario begins.
 *
 * A *blemish* is something that an administrator would mend today, such as a paused host, a dead cable
 * or a replica that has stopped. `orrery validate`, the line "At the start" of a report and a repeated
 * import all take their words from here.
 *
 *  B1. The list follows from the scenario's keys alone. It is in the order of the kinds, and within a
 *      kind in the order of the parts.
 *  B2. The scenario with a blemish's `override` lacks that blemish.
 *  B3. Sentences have the labels of parts, and commands their real names. Each name in a command is
 *      quoted for PowerShell, or under Proxmox VE for a POSIX shell. A stand-in (product.h) gets no
 *      command.
 *  B4. A blemish has the same `key` in each export of a cluster, wherever its VMs run. */
#ifndef ORRERY_LANGUAGE_STATE_H
#define ORRERY_LANGUAGE_STATE_H

#include "language/scenario.h"

/* Each kind's comment names its part, and its figure if it has one. */
enum blemish_kind {
    BLEMISH_DOWN_HOST,     /* The node. */
    BLEMISH_PAUSED_HOST,   /* The node. */
    BLEMISH_WITNESS,       /* The cluster. */
    BLEMISH_LINK,          /* The link. */
    BLEMISH_SWITCH,        /* The node that lacks a network of VMs; the number of those VMs. */
    BLEMISH_FAILED_ROLE,   /* The VM. */
    BLEMISH_LOCK,          /* The VM. */
    BLEMISH_SPACE,         /* The volume or share, or the node of a store; the free bytes. */
    BLEMISH_REDIRECTED,    /* The volume. */
    BLEMISH_CHECKPOINT,    /* The VM; the bytes of its old checkpoints. */
    BLEMISH_REPLICA,       /* The VM; the replica's age in nanoseconds, or 0 if that is unknown. */
    BLEMISH_EXCLUDED_DISK, /* The VM; the disk's number, from 1. */
    BLEMISH_INNER_WITNESS, /* The cluster. */
    BLEMISH_SAME_HOST,     /* The VM that runs beside an earlier one from which a rule keeps it. */
    BLEMISH_KINDS
};

struct blemish {
    enum blemish_kind kind;
    struct scenario_part part;
    const char *part_name, *key;
    int64_t figure;
    int64_t
        days_left; /* Until it stops VMs by itself, counting today; 0 if that is not foreseen. */
    /* Whoever writes a scenario by hand may mean this, as with a disk that is not replicated. */
    bool is_setting;
    const char *override; /* What `--set` takes, such as "nodes.hv4.state=up". */
    /* These have no full stop. `brief` is a few words, `sentence` adds the consequence, and `mended`
     * says that the blemish has ended. */
    const char *brief, *sentence, *mended;
    const char *remedy;  /* Whole sentences. */
    const char *command; /* NULL if the remedy is work by hand. */
};

struct blemishes {
    struct blemish *items;
    uint32_t count;
};

/* Returns the blemishes of a loaded scenario of full size. All texts lie in `arena`. */
struct blemishes state_blemishes(struct arena *arena, const struct scenario *scenario);
/* Returns a kind's word in JSON, such as "paused-host". */
const char *state_kind_word(enum blemish_kind kind);
/* Returns whether the scenario stands for a real system, whose settings nobody has chosen for a test. */
bool state_is_imported(const struct scenario *scenario);

/* Returns the sentence "At the start, ..." with up to `most` blemishes, or NULL if the scenario has
 * neither a blemish nor the key `exported`. */
const char *state_at_start(struct arena *arena, const struct scenario *scenario, uint32_t most);
/* Returns a clause such as "the export is of 2027-02-02 10:00, 7 days before the window", or NULL. */
const char *state_export_words(struct arena *arena, const struct scenario *scenario);
/* Returns a value of the key `exported` in seconds since 1970, or -1 if it is NULL or malformed. */
int64_t state_export_s(const char *exported);
/* Returns a time in whole days from two days on, and otherwise as a report has it. */
const char *state_age_words(struct arena *arena, sim_time ns);

#endif

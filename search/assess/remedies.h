/* search/assess/remedies.h - the table of causes, and the candidates for a remedy that each proposes.
 *
 * A candidate is only a proposal. cures.h runs it, and says what it does. */
#ifndef ORRERY_SEARCH_ASSESS_REMEDIES_H
#define ORRERY_SEARCH_ASSESS_REMEDIES_H

#include "search/assess/assessment.h"

typedef void remedy_proposer(struct assessment *a, struct assess_finding *finding);

struct assess_cause_row {
    const char *name; /* It begins the keys of stored findings, and so never changes. */
    /* A sentence that explains the cause, and the same in the words of Proxmox VE if they differ. */
    const char *why, *proxmox_why;
    remedy_proposer *propose; /* May be NULL. */
    uint32_t guards;          /* The kinds of events that expose the remedy's usual side effect. */
    bool takes_part; /* The first candidate that helps in part is the best that there is. */
};
extern const struct assess_cause_row assess_causes[WHYS];

/* Returns the sentence of the finding's cause, or NULL. */
const char *remedies_why(const struct assessment *a, const struct assess_finding *finding);
/* Adds the candidates of its cause, unless the finding has some. */
void remedies_propose(struct assessment *a, struct assess_finding *finding);
/* Adds a candidate. The result is valid until the next is added. */
struct remedy *remedy_add(struct assessment *a, struct assess_finding *finding,
                          const char *sentence);
#define REMEDY_SET(a, remedy, ...)     LIST_ADD((a)->arena, (remedy)->sets, SAY(a, __VA_ARGS__))
#define REMEDY_COMMAND(a, remedy, ...) LIST_ADD((a)->arena, (remedy)->commands, SAY(a, __VA_ARGS__))
/* Returns `one` for a finding with a single VM, and else `many`. */
const char *remedy_pronoun(const struct assess_finding *finding, const char *one, const char *many);

/* remedies_vms.c changes the settings of VMs. */
remedy_proposer propose_cluster_role, propose_eject, propose_no_device, propose_auto_start,
    propose_owners, propose_copy_rule, propose_compatibility, propose_live_moves;
/* remedies_replicas.c */
remedy_proposer propose_replicas, propose_resync, propose_interval;
/* remedies_clusters.c changes hosts, networks, storage and clusters. */
remedy_proposer propose_network, propose_soft_anti_affinity, propose_memory, propose_witness,
    propose_second_path, propose_second_controller, propose_third_copy, propose_less_patience,
    propose_more_patience, propose_migration_network, propose_drives, propose_other_night;

#endif

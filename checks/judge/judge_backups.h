/* checks/judge/judge_backups.h - the facts about backups that belong to a chain. */
#ifndef ORRERY_CHECKS_JUDGE_BACKUPS_H
#define ORRERY_CHECKS_JUDGE_BACKUPS_H

#include "checks/judge/judge.h"

/* Returns the share of an incremental backup that the run's own writes account for, or 0 if the
 * item is no such backup. */
int64_t judge_backup_written_percent(const struct judge *judge, uint32_t item);

#endif

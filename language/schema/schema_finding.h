/* language/schema/schema_finding.h - the map of the key `finding`. */
#ifndef ORRERY_LANGUAGE_SCHEMA_FINDING_H
#define ORRERY_LANGUAGE_SCHEMA_FINDING_H

#define FINDING_NEIGHBOURS_MAX 10000

struct schema_map;
extern const struct schema_map schema_finding;

#endif

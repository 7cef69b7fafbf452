/* testbed/report/why_streams.h - what the streams of a migration say of its speed. */
#ifndef ORRERY_TESTBED_WHY_STREAMS_H
#define ORRERY_TESTBED_WHY_STREAMS_H

#include "cluster/migration/migration_records.h"
#include "words/report_text.h"

struct why_facts; /* why_causes.h */

struct why_streams {
    uint32_t count; /* 0: the source recorded none */
    uint32_t broken;
    uint32_t links;                         /* that carried them to the end */
    const struct scenario_network *network; /* of the first of those */
    /* What held most bytes back, where, and for how much of the time. */
    enum migration_limit limit;
    bool at_target;
    uint32_t percent;
};

/* Sets facts->streams, and widens facts->capacity_bps to all their links. */
void why_find_streams(struct why_facts *facts);
/* For a limit of threads or cores: "The ... was the bottleneck: ...", without the full stop. */
void why_add_busy_part(const struct why_facts *facts, struct report_text *text);
/* A sentence on what would lift that limit. */
void why_add_cpu_remedy(const struct why_facts *facts, struct report_text *text);
/* The same for full links. */
void why_add_link_remedy(const struct why_facts *facts, struct report_text *text);
/* Sentences on streams that broke, and on compression that had no core. */
void why_add_stream_troubles(const struct why_facts *facts, struct report_text *text);

#endif

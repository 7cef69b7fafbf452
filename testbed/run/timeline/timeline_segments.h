/* testbed/run/timeline/timeline_segments.h - items that start at a TCP segment of a guest. */
#ifndef ORRERY_TESTBED_TIMELINE_SEGMENTS_H
#define ORRERY_TESTBED_TIMELINE_SEGMENTS_H

struct timeline_item;

/* Registers an item if it waits for a segment. Call it for each item that is added to the
 * timeline. */
void timeline_segments_add(struct timeline_item *item);

#endif

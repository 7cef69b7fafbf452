/* cluster/base/format_size.h - formats a size for the messages of node software.
 *
 * A scaled run divides all memory and data, and what people read has to be at full size. So a size
 * becomes text only here, with the `scale` from the settings of the service. */
#ifndef ORRERY_CLUSTER_BASE_FORMAT_SIZE_H
#define ORRERY_CLUSTER_BASE_FORMAT_SIZE_H

#include <stdint.h>

#define FORMAT_SIZE_BYTES 32U

/* Formats `bytes` times `scale`, rounded down, like "512 MiB" or, from 10 GiB on, like "31.5
 * GiB". A scale of 0 counts as 1. Returns `out`. */
const char *format_size(char out[FORMAT_SIZE_BYTES], uint64_t bytes, uint32_t scale);

#endif

/* san/vhd/vhd_file.h - byte-level I/O on the file that holds a VHD. */
#ifndef ORRERY_SAN_VHD_FILE_H
#define ORRERY_SAN_VHD_FILE_H

#include "san/vhd/vhd.h"

/* These read into and write from the caller's buffer. A read may have any alignment. A write
 * must cover whole sectors. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_file_read(struct rt *rt, const struct vhd_file *file,
                                                 uint64_t offset, void *bytes, uint32_t length,
                                                 rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error vhd_file_write(struct rt *rt, const struct vhd_file *file,
                                                  uint64_t offset, const void *bytes,
                                                  uint32_t length, rt_time deadline);
/* Fills a range with 0xff bytes, as for an empty table or the bitmap of a fully present block. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_file_write_ones(struct rt *rt, const struct vhd_file *file,
                                                       uint64_t offset, uint64_t length,
                                                       rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error vhd_file_flush(struct rt *rt, const struct vhd_file *file,
                                                  rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error vhd_file_resize(struct rt *rt, struct vhd_file *file,
                                                   uint64_t bytes, rt_time deadline);
/* Extends the file, so that it ends with `footer` at `at`. After a failure the old length is
 * restored, if possible. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_file_append(struct rt *rt, struct vhd_file *file,
                                                   uint64_t at, const uint8_t *footer,
                                                   rt_time deadline);
/* Makes `footer` at `at` the durable end of the file. The footer is in place before the file is
 * truncated. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_file_end_at(struct rt *rt, struct vhd_file *file,
                                                   uint64_t at, const uint8_t *footer,
                                                   rt_time deadline);
/* Makes bytes zero, and gives their space back where the medium can. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_file_clear(struct rt *rt, const struct vhd_file *file,
                                                  uint64_t offset, uint64_t length,
                                                  rt_time deadline);
RT_CHECKED RT_BLOCKS enum rt_error vhd_file_copy(struct rt *rt, const struct vhd_file *file,
                                                 uint64_t from, uint64_t to, uint64_t length,
                                                 rt_time deadline);
/* Finds the first sector that is not zero, from `offset` on. Sets `*found` to `length` if all
 * are zero. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_file_find_data(struct rt *rt, const struct vhd_file *file,
                                                      uint64_t offset, uint64_t length,
                                                      uint64_t *found, rt_time deadline);
/* Finds the old footer of a fixed VHD that crashed while growing: only zeroes follow it. Returns
 * RT_NOT_FOUND if there is none. */
RT_CHECKED RT_BLOCKS enum rt_error vhd_find_old_footer(struct rt *rt, const struct vhd_file *file,
                                                       uint8_t footer[512], uint64_t *at,
                                                       rt_time deadline);

#endif

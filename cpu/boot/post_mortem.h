/* cpu/boot/post_mortem.h - a guest that can do nothing any more: where it stands, what its registers hold, which exceptions led there, and who had called.
 *
 *     triple fault at 0010:c0101234, in start_kernel+0x12
 *     eax 00000000  ebx 00000000  ecx 00000000  edx 00000000
 *     ...
 *     #DF at 0010:c0101234, in start_kernel+0x12
 *     called from c0100f00, in i386_start_kernel+0x40
 *
 * Callers are what the stack has of them: words of 32 or 64 bits behind an instruction that calls. One that returned long ago may still be among them. */
#ifndef ORRERY_CPU_POST_MORTEM_H
#define ORRERY_CPU_POST_MORTEM_H

#include "cpu/boot/boot.h"

#define POST_MORTEM_LINE_BYTES 160u

typedef void post_mortem_line(void *context, const char *line);

/* "0010:c0101234, in start_kernel+0x12": where the processor stands. `booted` says where names are. */
void post_mortem_place(struct board *board, const struct boot_options *booted,
                       char out[POST_MORTEM_LINE_BYTES]);
/* "triple fault", or "halted with interrupts off". */
const char *post_mortem_cause(struct board *board);
/* "; it had just asked for 64-bit mode, ...", or "". */
const char *post_mortem_hint(struct board *board);
/* "a program needs AVX, ...". False: no instruction was refused for lack of an extension. */
SIM_CHECKED bool post_mortem_missed(const struct board *board, char out[POST_MORTEM_LINE_BYTES]);
/* All lines but the first. Changes nothing of the guest. */
void post_mortem_tell(struct board *board, const struct boot_options *booted, post_mortem_line *say,
                      void *context);

#endif

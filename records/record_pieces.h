/* records/record_pieces.h - divides a text that is too long for one record among several. */
#ifndef ORRERY_RECORDS_RECORD_PIECES_H
#define ORRERY_RECORDS_RECORD_PIECES_H

#include "sim/recording/record.h"

#include <string.h>

/* Returns how many bytes of `text` one record takes. The piece ends between characters. */
static inline size_t record_piece_length(const char *text)
{
    size_t length = strnlen(text, RECORD_TEXT_MAX);
    while (length > 1 && (text[length] & 0xc0) == 0x80) {
        length--;
    }
    return length;
}

#endif

#include "words/volume_words.h"

const struct volume_reason volume_reasons[VOLUME_REASONS] = {
    {"", "the LUN did not answer"},
    {"no path to the LUN", "no path to the LUN"},
    {"by an administrator", "an administrator's order"},
    {"backup", "a backup"},
    {"no coordinator", "no answer from a coordinator"},
    {"the volume is full", "the volume was full"},
    {"the thin LUN is full", "the thin LUN was full"},
    {"not registered with the LUN", "no registration on the LUN"},
    {"the node is without quorum", "the node was without quorum"},
    {"it is a mirror", "it is a mirror"},
    {"no current copy is in reach", "no current copy was in reach"},
    {"the pool is without quorum", "the pool was without quorum"},
};

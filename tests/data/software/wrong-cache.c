/* tests/data/software/wrong-cache.c - a planted bug of the state cache, for the linker's --wrap=memo_ask.
 * While the cache follows a guest, the world reads 4243 where the guest's memory has 4242. */
#include "vm/pc/memo.h"

#include <string.h>

void real_ask(struct memo *memo, const struct message *request,
              struct message *reply) __asm__("__real_memo_ask");
void wrong_ask(struct memo *memo, const struct message *request,
               struct message *reply) __asm__("__wrap_memo_ask");

void wrong_ask(struct memo *memo, const struct message *request, struct message *reply)
{
    static uint8_t copy[PAGE_BYTES];
    real_ask(memo, request, reply);
    if (reply->length == 0 || reply->length > sizeof copy) {
        return;
    }

    uint8_t *found = memmem(memcpy(copy, reply->bytes, reply->length), reply->length, "4242", 4);
    if (found != NULL) {
        found[3] = '3';
        reply->bytes = copy;
    }
}

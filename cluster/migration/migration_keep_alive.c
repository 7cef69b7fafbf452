#include "cluster/migration/migration_keep_alive.h"

#include "cluster/migration/migration_internal.h"
#include "rt/basics.h"

/* A sign of life is sent when the source has this much patience left. That covers a round of the
 * balancer and a long round trip. */
#define MARGIN_NS RT_S

void migration_keep_alive_send(struct migration_service *service)
{
    struct rt *rt = service->rt;
    /* An entry stays in the list while `is_sending` is set. */
    for (struct migration_incoming *each = service->incoming; each != NULL; each = each->next) {
        struct migration_keep_alive *keep_alive = &each->keep_alive;
        if (keep_alive->stream == NULL ||
            rt_now(rt) - keep_alive->silent_since < each->timeouts.silence_ns - MARGIN_NS) {
            continue;
        }

        RT_REACHED("a target makes its source wait while it frees memory");
        keep_alive->silent_since = rt_now(rt);
        keep_alive->is_sending = true;
        (void)!migration_say(rt, keep_alive->stream, MIGRATION_ROUND_OK, each->entry.id, 0,
                             rt_now(rt) + MIGRATION_ASK_NS);
        keep_alive->is_sending = false;
        rt_signal_all(rt, &keep_alive->sent);
    }
}

void migration_keep_alive_stop(struct rt *rt, struct migration_keep_alive *keep_alive)
{
    keep_alive->stream = NULL;
    while (keep_alive->is_sending) {
        (void)!rt_wait(rt, &keep_alive->sent, RT_FOREVER); /* The write has a deadline. */
    }
}

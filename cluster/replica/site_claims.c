/* cluster/replica/site_claims.c - how the sites of a VM learn of each other's failovers (R5).
 *
 * Each site keeps the claims of all sites, and every message carries them. Of two claims of one
 * site the higher serial wins, so the route and delay of a claim do not matter. A messenger
 * calls its peer until the peer's answer contains all that this site knows. So nothing is sent
 * while nothing fails over, and changes spread over any line that works. */
#include "cluster/replica/site.h"

#include "rt/basics.h"

#include <string.h>

/* The longest pause between calls to a site that does not answer. */
#define REST_NS_MAX (30 * RT_S)

_Static_assert(REPLICA_CLAIMS == REPLICA_SITES_MAX, "each site has a claim");

static struct replica_claim claim_of(const struct site *site, uint32_t whose)
{
    return replica_claim_unpack(site->state.claims[whose]);
}

static void set_claim(struct site *site, uint32_t whose, struct replica_claim claim)
{
    RT_ASSERT(site->rt, whose < site->vm->site_count);
    site->state.claims[whose] = replica_claim_pack(claim);
    rt_signal_all(site->rt, &site->news);
}

struct replica_claim site_rival(const struct site *site)
{
    struct replica_claim latest = {0};
    for (uint32_t i = 0; i < site->vm->site_count; i++) {
        if (i != site->vm->site && replica_life_is_later(claim_of(site, i).life, latest.life)) {
            latest = claim_of(site, i);
        }
    }
    return latest;
}

struct replica_life site_latest_life(const struct site *site)
{
    struct replica_life theirs = site_rival(site).life;
    return replica_life_is_later(theirs, site->state.life) ? theirs : site->state.life;
}

/* ---- sending claims ---- */

/* Returns whether the site must hold back a new claim. No VM should be stopped for a failover
 * whose disks are not ready, or started because a failover is cancelled only to choose another
 * point. */
static bool is_undecided(const struct site *site)
{
    return site->relation->chooses_again ||
           (site->state.role == SITE_FAILED_OVER && site->state.start.how != REPLICA_HOW_NONE);
}

void site_update_claim(struct site *site)
{
    const struct site_state *state = &site->state;
    uint32_t own = site->vm->site;
    struct replica_claim claim = {.serial = claim_of(site, own).serial,
                                  .life = state->life,
                                  .is_pending =
                                      state->role == SITE_FAILED_OVER ||
                                      (state->role == SITE_SUPERSEDED && state->can_cancel)};
    bool is_first = claim.serial == 0 && state->life.number == 1;
    if (!is_first && !is_undecided(site) && replica_claim_pack(claim) != state->claims[own]) {
        claim.serial++;
        set_claim(site, own, claim);
    }
}

RT_BLOCKS static void store_claims(struct site *site)
{
    if (!site->closed &&
        memcmp(site->state.claims, site->stored_claims, sizeof site->stored_claims) != 0) {
        site_commit(site);
    } else {
        site_await_commit(site);
    }
}

void site_tell(struct site *site, struct replica_message *message)
{
    site_update_claim(site);
    message->site = site->vm->site;
    message->life = site->state.life.number;
    message->version = message->life > 1 ? REPLICA_VERSION_CLAIMS : 0;
    for (uint32_t i = 0; i < site->vm->site_count; i++) {
        message->claims[i] = site->state.claims[i];
        message->version = message->claims[i] != 0 ? REPLICA_VERSION_CLAIMS : message->version;
    }
    store_claims(site);
}

/* ---- receiving claims ---- */

/* A version 1 message has only the generation number, so the rest is inferred. A sender that is
 * not a rival ranks lowest. */
struct replica_life site_life_of(const struct site *site, const struct replica_message *message)
{
    struct replica_life claimed = replica_claim_unpack(message->claims[message->site]).life;
    if (claimed.number == message->life) {
        return claimed;
    }
    if (message->life == 1) {
        return REPLICA_FIRST_LIFE;
    }
    bool is_rival =
        message->op == REPLICA_OP_ANSWER ? message->role != SITE_REPLICA : message->site == 2;
    return (struct replica_life){site->state.life.unplanned, (uint32_t)message->life,
                                 is_rival ? (uint32_t)message->site : 0};
}

static struct replica_claim claim_in(const struct site *site, const struct replica_message *message,
                                     uint32_t whose)
{
    if (message->version == 0 && whose == message->site && message->life > 1) {
        return (struct replica_claim){.life = site_life_of(site, message),
                                      .is_pending = message->role != SITE_PRIMARY};
    }
    return replica_claim_unpack(message->claims[whose]);
}

/* Adopts the message's claim for site `whose` unless it is stale. Returns whether another site's
 * claim changed. */
static bool take_claim(struct site *site, const struct replica_message *message, uint32_t whose)
{
    struct replica_claim heard = claim_in(site, message, whose), known = claim_of(site, whose);
    bool is_first_hand = whose == message->site || whose == site->vm->site;
    if (replica_claim_pack(heard) == site->state.claims[whose] ||
        heard.serial < known.serial + !is_first_hand || heard.life.site >= site->vm->site_count) {
        return false;
    }
    if (whose != site->vm->site) {
        set_claim(site, whose, heard);
    } else if (heard.serial > 0) {
        /* This site's journal has gone back in time, as after a restore. */
        known.serial = heard.serial + 1;
        set_claim(site, whose, known);
    }
    return whose != site->vm->site;
}

void site_hear(struct site *site, const struct replica_message *message)
{
    bool is_news = false;
    if (site->closed || message->life == 0 || message->site >= site->vm->site_count) {
        return;
    }
    for (uint32_t i = 0; i < site->vm->site_count; i++) {
        is_news |= take_claim(site, message, i);
    }
    if (message->op == REPLICA_OP_ANSWER) {
        memcpy(site->told[message->site], message->claims, sizeof message->claims);
    }
    if (is_news) {
        site->sender.prompt = true;
        rt_signal_all(site->rt, &site->changed);
        site_heed_rival(site);
    }
}

/* ---- the messengers ---- */

/* Returns whether this site has a claim that the peer has not confirmed, and an address to send
 * it to. */
static bool has_news_for(const struct site *site, uint32_t peer)
{
    bool has_news = false;
    for (uint32_t i = 0; i < site->vm->site_count; i++) {
        has_news |= claim_of(site, i).serial > replica_claim_unpack(site->told[peer][i]).serial;
    }
    return has_news && site->vm->sites[peer].address_count > 0;
}

void site_messenger(struct site *site, uint32_t peer)
{
    rt_time rest = 0;
    while (!site->closed) {
        site_update_claim(site);
        if (!has_news_for(site, peer)) {
            rest = 0;
            site_wait(site->rt, &site->news, RT_FOREVER); /* until a claim changes, or site_close */
            continue;
        }
        if (rest > 0 && site_wait(site->rt, &site->news, rt_now(site->rt) + rest)) {
            rest = 0;
            continue;
        }
        struct site_survey survey;
        if (!site->closed && site_host_speaks(site->relation)) {
            /* `told` shows whether the claims arrived. */
            (void)!site_survey(site, 1U << peer, &survey);
        }
        rest = 2 * rest + RT_S < REST_NS_MAX ? 2 * rest + RT_S : REST_NS_MAX;
    }
}

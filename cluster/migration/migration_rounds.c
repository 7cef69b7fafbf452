#include "cluster/migration/migration_rounds.h"

#include "cluster/migration/migration_sender.h"
#include "cluster/migration/postcopy.h"
#include "rt/reason.h"

#include <string.h>

#define WORD_BITS 64u
_Static_assert(MIGRATION_BATCH_PAGES == WORD_BITS, "only an empty batch has room for a word");
/* What a guest has that nobody throttles. */
#define FULL_PERCENT 100u

/* ---- batches ------------------------------------------------------------------------------------------------------------ */

/* add_pages for the usual case of the first round: a whole word goes into an empty batch. */
static void add_word(struct migration_source *m, uint64_t word)
{
    struct migration_batch *batch = &m->batch;
    uint64_t zeroes = ~rt_vm_pages_get(m->service->rt, m->vm, word, UINT64_MAX, batch->pages);
    bool all_zero = zeroes == UINT64_MAX;
#pragma GCC unroll 8
    for (uint64_t i = 0; i < WORD_BITS; i++) {
        batch->entries[i] = ((word * WORD_BITS + i) << 1) + all_zero;
    }
    batch->count = WORD_BITS;
    batch->page_count = all_zero ? 0 : WORD_BITS;
    m->left_pages -= WORD_BITS;
    for (; !all_zero && zeroes != 0; zeroes &= zeroes - 1) {
        batch->entries[__builtin_ctzll(zeroes)] |= 1;
        batch->page_count--;
    }
}

/* Adds as many pages of a word to the batch as it has room for. Returns the bits of the others. */
static uint64_t add_pages(struct migration_source *m, uint64_t word, uint64_t bits)
{
    struct migration_batch *batch = &m->batch;
    uint64_t *entries = &batch->entries[batch->count];
    uint32_t room = m->batch_pages - batch->count, count = 0;
    uint64_t left = bits;
    RT_ASSERT(m->service->rt, batch->count < m->batch_pages);
    if (bits == UINT64_MAX && room == WORD_BITS) {
        add_word(m, word);
        return 0;
    }
    for (; left != 0 && count < room; left &= left - 1) {
        entries[count++] = (word * WORD_BITS + (uint64_t)__builtin_ctzll(left)) << 1;
    }
    bits ^= left;
    uint64_t zeroes =
        bits ^ rt_vm_pages_get(m->service->rt, m->vm, word, bits, &batch->pages[batch->page_count]);
    batch->count += count;
    batch->page_count += count;
    m->left_pages -= count;
    for (uint32_t i = 0; zeroes != 0 && i < count; i++) {
        uint32_t zero = zeroes >> (entries[i] >> 1) % WORD_BITS & 1;
        entries[i] |= zero;
        batch->page_count -= zero;
    }
    return left;
}

/* ---- which pages go ----------------------------------------------------------------------------------------------------------- */

/* Looks, now and then, which pages have been written again. */
RT_BLOCKS static enum rt_error look_again(struct migration_source *m)
{
    if (m->again == NULL || m->sent.pages < m->peek_at_pages) {
        return RT_OK;
    }
    m->peek_at_pages = m->sent.pages + m->order.policy.look_pages;
    enum rt_error err = rt_vm_peek(m->service->rt, m->vm, m->again);
    if (err != RT_OK) {
        migration_source_why(m, REASON(WRONG_STATE, "the dirty log could not be read: "),
                             migration_source_reason(m, err));
    }
    return err;
}

/* What of a word is to be sent; what has been written again waits (N1). */
static uint64_t take_word(struct migration_source *m, uint64_t word)
{
    uint64_t bits = m->dirty[word];
    m->dirty[word] = 0;
    if (m->again != NULL) {
        for (uint64_t skipped = bits & m->again[word]; skipped != 0; skipped &= skipped - 1) {
            m->skipped_pages++;
            m->left_pages--;
        }
        bits &= ~m->again[word];
    }
    return bits;
}

static void raise_threshold(struct migration_source *m, rt_time now)
{
    const struct migration_poll poll = {now, m->left_pages, m->sent.bytes};
    if (migration_policy_raise(&m->order.policy, &m->progress, now) ||
        migration_policy_poll(&m->order.policy, &m->progress, poll)) {
        const int64_t values[] = {(int64_t)m->order.request, (int64_t)m->progress.round,
                                  migration_policy_threshold_ns(&m->order.policy, &m->progress)};
        rt_record(m->service->rt, &migration_record_kinds[MIGRATION_THRESHOLD], values, "");
    }
}

/* Between two batches of pre-copy: whether the policy ends the round here. */
static bool ends_early(struct migration_source *m)
{
    const struct migration_policy *policy = &m->order.policy;
    rt_time now = rt_now(m->service->rt);
    raise_threshold(m, now);
    m->early = postcopy_source_due(m);
    if (m->early == MIGRATION_GO_ON) {
        m->early = migration_policy_sample(policy, &m->progress, now, m->left_pages);
    }
    return m->early != MIGRATION_GO_ON ||
           migration_policy_wants_sync(policy, &m->progress, m->round_began_at, now, m->left_pages);
}

/* Sends every page whose bit is set, as it is now, and clears the bits; fewer where a limit of the policy ends the round half-way (N2). */
RT_BLOCKS static enum rt_error send_dirty(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->logging); /* M1 */
    uint64_t words = (m->pages + WORD_BITS - 1) / WORD_BITS;
    RT_ASSERT(rt, m->batch.count == 0);
    RT_ASSERT(rt, !m->paused || m->again == NULL); /* N1 */
    m->batch_pages = migration_sender_batch_pages(m);
    for (uint64_t i = m->next_word; i < m->next_word + words; i++) {
        uint64_t w = i < words ? i : i - words;
        enum rt_error err = look_again(m);
        if (err != RT_OK) {
            return err;
        }
        uint64_t bits = take_word(m, w);
        while (bits != 0) {
            bits = add_pages(m, w, bits);
            if (m->batch.count < m->batch_pages) {
                continue;
            }
            err = migration_sender_put(m);
            m->batch_pages = migration_sender_batch_pages(m);
            if (err != RT_OK || (!m->paused && ends_early(m))) {
                m->next_word = m->order.policy.continuous ? w : 0;
                m->dirty[w] |= bits;
                return err != RT_OK ? err : migration_sender_flush(m);
            }
        }
    }
    RT_ASSERT(rt, m->paused || m->left_pages == 0); /* N2 */
    return migration_sender_flush(m);
}

/* ---- a round ---------------------------------------------------------------------------------------------------------------------- */

static enum rt_error harvest(struct migration_source *m, uint64_t *dirtied_pages)
{
    RT_ASSERT(m->service->rt, m->logging); /* M1 */
    enum rt_error err = rt_vm_harvest(m->service->rt, m->vm, m->dirty, dirtied_pages);
    if (err != RT_OK) {
        migration_source_why(m, REASON(WRONG_STATE, "the dirty log could not be read: "),
                             migration_source_reason(m, err));
    }
    return err;
}

static void record_round(struct migration_source *m, uint32_t round, rt_time took, uint64_t dirtied,
                         rt_time pause_ns)
{
    const int64_t values[] = {(int64_t)m->order.request, (int64_t)round,
                              (int64_t)m->sent.pages,    (int64_t)m->sent.zero_pages,
                              (int64_t)m->sent.bytes,    took,
                              (int64_t)dirtied,          pause_ns};
    rt_record(m->service->rt, &migration_record_kinds[MIGRATION_ROUND], values, "");
}

/* How fast it may have been, and what waits for the next: where the policy has a say in that. */
static void record_pace(struct migration_source *m, uint32_t round)
{
    const int64_t values[] = {(int64_t)m->order.request, (int64_t)round, (int64_t)m->rate_bps,
                              (int64_t)m->skipped_pages};
    if (m->rate_bps > 0 || m->again != NULL) {
        rt_record(m->service->rt, &migration_record_kinds[MIGRATION_PACE], values, "");
    }
}

static void record_rule(struct migration_source *m, enum migration_decision decision)
{
    const int64_t values[] = {(int64_t)m->order.request, (int64_t)m->progress.round};
    rt_record(m->service->rt, &migration_record_kinds[MIGRATION_RULE], values,
              migration_decision_text(decision));
}

static void begin_round(struct migration_source *m)
{
    m->sent = (struct migration_sent){0};
    m->skipped_pages = 0;
    m->peek_at_pages = 0;
    m->early = MIGRATION_GO_ON;
    if (m->again != NULL) {
        memset(m->again, 0, (size_t)((m->pages + WORD_BITS - 1) / WORD_BITS) * sizeof m->again[0]);
    }
}

/* Reads the dirty log. Like QEMU, a continuous policy does not count a page as dirtied if it was
 * still waiting to be sent. */
static enum rt_error count_dirtied(struct migration_source *m)
{
    struct migration_progress *progress = &m->progress;
    enum rt_error err = harvest(m, &progress->dirtied_pages);
    progress->unsent_pages = m->left_pages;
    if (err == RT_OK && m->order.policy.continuous && m->left_pages > 0) {
        uint64_t pending = 0;
        for (uint64_t w = 0; w * WORD_BITS < m->pages; w++) {
            for (uint64_t bits = m->dirty[w]; bits != 0; bits &= bits - 1) {
                pending++;
            }
        }
        RT_ASSERT(m->service->rt, pending >= m->left_pages); /* N2 */
        progress->dirtied_pages = pending - m->left_pages;
    }
    return err;
}

RT_BLOCKS static enum rt_error drain(struct migration_source *m)
{
    RT_ASSERT(m->service->rt, m->batch.count == 0);                                         /* M2 */
    RT_ASSERT(m->service->rt, m->packer == NULL || migration_packer_count(m->packer) == 0); /* M2 */
    enum rt_error err = migration_sender_keep_pace(m); /* the last batch takes its time, too */
    return err == RT_OK ? migration_sender_confirm(m) : err;
}

/* Returns what follows from a round that has been measured. Post-copy that is due goes before all but
 * convergence. */
static enum migration_decision decide(const struct migration_source *m)
{
    const enum migration_decision due = postcopy_source_due(m);
    const enum migration_decision decision =
        m->early != MIGRATION_GO_ON ? m->early
                                    : migration_policy_decide(&m->order.policy, &m->progress);
    const bool converges = decision != MIGRATION_GO_ON && !migration_decision_is_remedied(decision);
    return converges || due == MIGRATION_GO_ON ? decision : due;
}

/* Sends a round, measures it, and asks the policy. A round that a continuous policy cuts short
 * flows into the next; the target confirms it only if it may be the last. The guest goes on writing
 * while the send buffer drains, so the log is then read once more. Streams confirm every round
 * (migration_streams.h T2). */
RT_BLOCKS static enum rt_error copy_round(struct migration_source *m,
                                          enum migration_decision *decision,
                                          enum migration_act *act)
{
    struct rt *rt = m->service->rt;
    const struct migration_policy *policy = &m->order.policy;
    struct migration_progress *progress = &m->progress;
    m->round_began_at = rt_now(rt);
    begin_round(m);
    progress->round++;
    raise_threshold(m, m->round_began_at);
    enum rt_error err = send_dirty(m);
    RT_ASSERT(rt, m->early == MIGRATION_GO_ON || policy->limit_ns_per_gib > 0 ||
                      policy->progress_limit_ns > 0 ||
                      migration_policy_post_copies(policy, m->early)); /* O1 */
    bool flows_on = m->left_pages > 0 && m->early == MIGRATION_GO_ON && m->streams == NULL;
    if (err == RT_OK && flows_on) {
        err = count_dirtied(m);
        flows_on =
            migration_policy_pause_ns(progress) >= migration_policy_threshold_ns(policy, progress);
    }
    if (err == RT_OK && !flows_on) {
        err = drain(m);
    }
    if (err == RT_OK && !flows_on) {
        err = count_dirtied(m);
    }
    if (err != RT_OK) {
        return err;
    }
    progress->sent_pages = m->sent.pages;
    progress->skipped_pages = m->skipped_pages;
    progress->sent_bytes = m->sent.bytes;
    progress->took_ns = rt_now(rt) - m->round_began_at;
    migration_policy_measure(policy, progress);
    *decision = decide(m);
    *act = migration_policy_act(policy, progress, *decision);
    RT_ASSERT(rt, *decision != MIGRATION_STOP_THRESHOLD || progress->goodput_bps > 0); /* O2 */
    RT_ASSERT(rt, progress->throttle_percent <= policy->throttle_percent_max);         /* O3 */
    if (!flows_on) {
        migration_policy_drained(progress, rt_now(rt));
    } else if (*act == MIGRATION_ACT_SWITCH) {
        err = drain(m);
    }
    record_round(m, progress->round, rt_now(rt) - m->round_began_at, progress->dirtied_pages,
                 migration_policy_pause_ns(progress));
    record_pace(m, progress->round);
    return err;
}

/* ---- all rounds ---------------------------------------------------------------------------------------------------------------------- */

/* The guest gets what the policy leaves it. */
static void throttle(struct migration_source *m)
{
    uint32_t left = FULL_PERCENT - m->progress.throttle_percent;
    RT_ASSERT(m->service->rt, left > 0 && left <= m->share_percent); /* O3 */
    if (left == m->share_percent) {
        return;
    }
    const int64_t values[] = {(int64_t)m->order.request, (int64_t)m->progress.round + 1,
                              (int64_t)left};
    m->share_percent = left;
    rt_vm_throttle(m->service->rt, m->vm, left);
    rt_record(m->service->rt, &migration_record_kinds[MIGRATION_THROTTLED], values, "");
}

/* Sets the bits from `first` up to `end`. Returns how many of them were clear. */
static uint64_t mark_range(uint64_t *bitmap, uint64_t first, uint64_t end)
{
    uint64_t marked = 0;
    while (first < end) {
        const uint64_t room = WORD_BITS - first % WORD_BITS;
        const uint64_t count = end - first < room ? end - first : room;
        const uint64_t bits = UINT64_MAX >> (WORD_BITS - count) << first % WORD_BITS;
        uint64_t clear = bits & ~bitmap[first / WORD_BITS];
        bitmap[first / WORD_BITS] |= bits;
        first += count;
        if (clear == bits) {
            marked += count;
            continue;
        }
        for (; clear != 0; clear &= clear - 1) {
            marked++;
        }
    }
    return marked;
}

uint64_t migration_mark_pages(struct rt *rt, struct rt_vm *vm, uint64_t pages, uint64_t *bitmap)
{
    uint64_t marked = 0;
    for (uint64_t end = 0; end < pages;) {
        const uint64_t first = rt_vm_page_next(rt, vm, end);
        end = rt_vm_page_next_absent(rt, vm, first);
        marked += mark_range(bitmap, first, end < pages ? end : pages);
    }
    return marked;
}

/* What rounds need of this node: bitmaps, workers, the log. */
static enum rt_error begin_rounds(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    RT_ASSERT(rt, m->packer == NULL && m->again == NULL); /* N3 */
    size_t words = (size_t)((m->pages + WORD_BITS - 1) / WORD_BITS);
    if (m->order.policy.skip_redirtied) {
        m->again = rt_alloc(rt, words * sizeof m->again[0]);
    }
    enum rt_error err = m->order.policy.skip_redirtied && m->again == NULL
                            ? migration_source_lacks_memory(m)
                            : migration_sender_begin(m);
    if (err != RT_OK) {
        return err;
    }
    err = rt_vm_log_start(rt, m->vm);
    if (err != RT_OK) {
        migration_source_why(m, REASON(WRONG_STATE, "the dirty log could not be started: "),
                             migration_source_reason(m, err));
        return err;
    }
    m->logging = true;
    m->left_pages = migration_mark_pages(rt, m->vm, m->pages, m->dirty); /* the first round */
    migration_policy_begin(&m->order.policy, &m->progress, m->left_pages, rt_now(rt));
    m->rate_bps = m->progress.rate_bps;
    m->share_percent = FULL_PERCENT;
    m->progress.has_streams = m->streams != NULL;
    m->progress.disk_pages = m->disk_pages;
    m->progress.disks_ns = m->disks_ns;
    m->pace_at = 0;
    return RT_OK;
}

enum rt_error migration_rounds_copy(struct migration_source *m)
{
    enum rt_error err = begin_rounds(m);
    while (err == RT_OK) {
        enum migration_decision decision = MIGRATION_GO_ON;
        enum migration_act act = MIGRATION_ACT_GO_ON;
        err = copy_round(m, &decision, &act);
        if (err != RT_OK) {
            return err;
        }
        if (act != MIGRATION_ACT_GO_ON) {
            record_rule(m, decision);
        }
        if (act == MIGRATION_ACT_SWITCH) {
            m->ending = decision;
            m->postcopy.is_chosen = migration_policy_post_copies(&m->order.policy, decision);
            return RT_OK;
        }
        if (act == MIGRATION_ACT_ABORT) {
            migration_source_why(m, REASON(NO_CONVERGENCE, "did not converge: "),
                                 migration_decision_text(decision));
            return RT_CANCELLED;
        }
        throttle(m);
        migration_policy_next_round(&m->order.policy, &m->progress);
        m->rate_bps = m->progress.rate_bps;
        RT_ASSERT(m->service->rt,
                  m->rate_bps <= migration_policy_top_bps(&m->order.policy)); /* O4 */
        RT_ASSERT(m->service->rt,
                  m->rate_bps >= m->order.policy.rate_start_bps ||
                      m->rate_bps == migration_policy_top_bps(&m->order.policy)); /* O4 */
        m->left_pages += m->progress.dirtied_pages;
    }
    return err;
}

/* ---- after the pause ------------------------------------------------------------------------------------------------------------------- */

/* Whether the round that has just ended had the measured rate, and the last one will have it too. */
static bool has_steady_rate(const struct migration_source *m)
{
    const uint64_t bytes = m->sent.bytes + (m->sent.bytes / 16) + (UINT64_C(4) * RT_PAGE_BYTES);
    return 2 * m->sent.zero_pages <= m->sent.pages &&
           m->rate_bps == migration_policy_pause_bps(&m->order.policy, m->ending) &&
           m->progress.took_ns <= migration_policy_pace_ns(m->progress.goodput_bps, bytes);
}

/* In a scaled run each frame and message takes N times as long, which outweighs a few pages. So these
 * and all that follows go at the link's real speed, and the pages then wait for the rate of the rounds. */
RT_BLOCKS static enum rt_error send_few_scaled(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    const rt_time began = rt_now(rt);
    rt_carry_requests(rt, m->stream);
    const enum rt_error err = send_dirty(m);
    const rt_time takes_ns = migration_policy_pace_ns(m->progress.goodput_bps, m->sent.bytes);
    return err == RT_OK ? migration_sender_wait(m, began + takes_ns) : err;
}

enum rt_error migration_rounds_send_rest(struct migration_source *m, uint64_t *pages)
{
    RT_ASSERT(m->service->rt, m->paused);
    enum rt_error err = RT_OK;
    const bool knows_rate = has_steady_rate(m);
    *pages = 0;
    begin_round(m);
    rt_free(m->service->rt, m->again); /* nothing is written any more */
    m->again = NULL;
    m->rate_bps = migration_policy_pause_bps(&m->order.policy, m->ending);
    m->pace_at = 0;
    if (!RT_PLANTED(no_final_harvest)) {
        err = harvest(m, pages);
    }
    err = err != RT_OK ? err : postcopy_source_defer(m);
    m->left_pages += m->progress.dirtied_pages + *pages; /* at most */
    const bool is_few_scaled = rt_is_scaled(m->service->rt) && m->streams == NULL &&
                               m->left_pages <= (knows_rate ? MIGRATION_BATCH_PAGES : 0);
    if (err != RT_OK) {
        return err;
    }
    return is_few_scaled ? send_few_scaled(m) : send_dirty(m);
}

enum rt_error migration_rounds_confirm_rest(struct migration_source *m)
{
    RT_ASSERT(m->service->rt, m->paused && m->batch.count == 0); /* M2 */
    RT_ASSERT(m->service->rt, m->skipped_pages == 0);            /* N1 */
    RT_ASSERT(m->service->rt, m->early == MIGRATION_GO_ON);      /* N2 */
    enum rt_error err = migration_sender_confirm(m);
    if (err == RT_OK) {
        record_round(m, m->progress.round + 1, rt_now(m->service->rt) - m->paused_at, 0, 0);
        record_pace(m, m->progress.round + 1);
        migration_sender_record(m);
    }
    return err;
}

void migration_rounds_end(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    migration_sender_end(m);
    if (m->share_percent > 0 && m->share_percent < FULL_PERCENT) {
        rt_vm_throttle(rt, m->vm, FULL_PERCENT);
    }
    m->share_percent = 0;
    rt_free(rt, m->again);
    m->again = NULL;
}

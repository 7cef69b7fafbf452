/* cluster/migration/migration_sender.c - compresses, paces and sends batches. */
#include "cluster/migration/migration_sender.h"

#include "cluster/migration/migration_streams.h"

/* At the ends of a round, each worker and stream should still get so many batches. */
#define BATCHES_PER_TASK 4U

enum rt_error migration_sender_confirm(struct migration_source *m)
{
    if (m->streams != NULL) {
        return migration_streams_confirm(m->streams);
    }
    uint64_t received = 0;
    enum rt_error err = migration_say(m->service->rt, m->stream, MIGRATION_ROUND_END, m->id,
                                      m->progress.round + m->paused, m->give_up_at);
    if (err != RT_OK) {
        migration_source_why(m, REASON(UNREACHABLE, "the end of a round could not be sent: "),
                             migration_source_reason(m, err));
        return err;
    }
    err = migration_source_await(m, MIGRATION_ROUND_OK, &received);
    if (err == RT_OK && received != m->entries_sent) {
        migration_source_why(m, REASON(BAD_DATA, "the target received another number of pages"),
                             "");
        err = RT_INVALID;
    }
    return err;
}

enum rt_error migration_sender_wait(struct migration_source *m, rt_time until)
{
    struct rt *rt = m->service->rt;
    rt_time patience = m->order.policy.silence_timeout_ns;
    enum rt_error err = RT_OK;
    while (err == RT_OK && until - rt_now(rt) > patience) {
        err = migration_source_take_time(m, rt_now(rt) + patience);
        if (err == RT_OK) {
            err = migration_sender_confirm(m);
        }
    }
    return err == RT_OK ? migration_source_take_time(m, until) : err;
}

/* ---- pace ---- */

/* Waits until `turn`, or until the migration's time limit, which the caller then checks. */
RT_BLOCKS static enum rt_error wait_for_turn(struct migration_source *m, rt_time turn)
{
    struct rt *rt = m->service->rt;
    rt_time until = turn < m->give_up_at ? turn : m->give_up_at;
    if (until <= rt_now(rt)) {
        return RT_OK;
    }
    bool long_wait = until - rt_now(rt) > m->order.policy.silence_timeout_ns;
    return long_wait ? migration_sender_wait(m, until) : rt_sleep_until(rt, until);
}

enum rt_error migration_sender_keep_pace(struct migration_source *m)
{
    return m->rate_bps > 0 ? wait_for_turn(m, m->pace_at) : RT_OK;
}

/* Counts bytes whose sending started at `began` against the policy's rate. */
static void count_pace(struct migration_source *m, uint64_t bytes, rt_time began)
{
    rt_time takes_ns = migration_policy_pace_ns(m->rate_bps, bytes);
    m->pace_at = (m->pace_at > began ? m->pace_at : began) + takes_ns;
    m->paced_ns += takes_ns;
}

rt_time migration_sender_book(struct migration_service *service, uint64_t bytes)
{
    rt_time takes_ns = migration_policy_pace_ns(service->settings.transport.bandwidth_bps, bytes);
    if (takes_ns == 0) {
        return 0;
    }
    rt_time now = rt_now(service->rt);
    rt_time turn = service->booked_until > now ? service->booked_until : now;
    service->booked_until = turn + takes_ns;
    service->booked_ns += takes_ns;
    return turn;
}

/* ---- batches ---- */

/* A policy has batches of its own where each page stands for many. Workers, threads and links would
 * then wait long for each other at the ends of a round, so batches are smaller still there. */
uint32_t migration_sender_batch_pages(const struct migration_source *m)
{
    uint32_t most = m->order.policy.batch_pages;
    if (most == 0 || most >= MIGRATION_BATCH_PAGES) {
        return MIGRATION_BATCH_PAGES;
    }
    uint64_t tasks =
        m->order.compress_workers + (m->streams != NULL ? migration_streams_count(m->streams) : 1);
    uint64_t from_end = m->left_pages < m->sent.pages ? m->left_pages : m->sent.pages;
    /* A continuous policy measures and decides between batches. */
    uint64_t pages =
        1 + from_end / (BATCHES_PER_TASK * tasks * (m->order.policy.continuous ? most : 1));
    return pages < most ? (uint32_t)pages : most;
}

void migration_sender_charge(const struct migration_source *m, const struct migration_batch *batch,
                             bool by_rdma)
{
    const struct migration_transport *transport = &m->transport;
    if (!transport->has_costs || !m->order.policy.page_cost_is_default) {
        rt_charge(m->service->rt, m->order.policy.page_cost_ns * batch->page_count);
    }
    migration_charge_bytes(m->service->rt, (by_rdma ? transport->rdma : transport->tcp).send_ns,
                           migration_batch_bytes(batch));
}

RT_BLOCKS static enum rt_error send_on_connection(struct migration_source *m, uint64_t bytes)
{
    migration_sender_charge(m, &m->batch, false);
    enum rt_error err =
        migration_send_pages(m->service->rt, m->stream, m->id, &m->batch, m->give_up_at);
    m->meter.bytes += bytes;
    if (err != RT_OK) {
        migration_source_why(m, REASON(UNREACHABLE, "pages could not be sent: "),
                             migration_source_reason(m, err));
    }
    return err;
}

/* Sends m->batch, compressed or not. */
RT_BLOCKS static enum rt_error send_batch(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    const uint32_t count = m->batch.count;
    const uint32_t zeroes = count - m->batch.page_count;
    const uint64_t bytes = migration_batch_bytes(&m->batch);

    enum rt_error err = migration_sender_keep_pace(m);
    err = err != RT_OK ? err : wait_for_turn(m, migration_sender_book(m->service, bytes));
    err = err != RT_OK ? err : migration_source_wanted(m);
    if (err != RT_OK) {
        return err;
    }

    rt_time began = rt_now(rt);
    rt_charge(rt, m->order.policy.zero_page_cost_ns * zeroes);
    err = m->streams != NULL ? migration_streams_put(m->streams, &m->batch)
                             : send_on_connection(m, bytes);
    if (err != RT_OK) {
        return err;
    }

    count_pace(m, bytes, began);
    if (m->order.policy.continuous) {
        migration_policy_sent(&m->progress, rt_now(rt), bytes);
    }
    if (m->transport.has_costs) {
        m->busy_ns = rt_busy(rt);
        migration_cores_look(rt, &m->service->cores);
    }

    m->entries_sent += count;
    m->sent.pages += count;
    m->sent.zero_pages += zeroes;
    m->sent.bytes += bytes;
    return RT_OK;
}

/* Sends the oldest batch that the workers have. */
RT_BLOCKS static enum rt_error send_packed(struct migration_source *m)
{
    enum rt_error err = migration_packer_take(m->packer, &m->batch);
    return err == RT_OK ? send_batch(m) : err;
}

enum rt_error migration_sender_put(struct migration_source *m)
{
    if (m->packer == NULL) {
        return send_batch(m);
    }
    migration_packer_put(m->packer, &m->batch);
    return migration_packer_full(m->packer) ? send_packed(m) : RT_OK;
}

enum rt_error migration_sender_flush(struct migration_source *m)
{
    enum rt_error err = m->batch.count > 0 ? migration_sender_put(m) : RT_OK;
    while (err == RT_OK && m->packer != NULL && migration_packer_count(m->packer) > 0) {
        err = send_packed(m);
    }
    return err;
}

/* ---- beginning and end ---- */

struct migration_usage migration_sender_usage(const struct migration_source *m)
{
    struct migration_usage usage = {.at = rt_now(m->service->rt)};
    if (m->packer != NULL) {
        struct migration_packer_totals totals;
        migration_packer_totals(m->packer, &totals);
        usage.used_ns[MIGRATION_LIMIT_WORKERS] = totals.busy_ns / m->order.compress_workers;
    }
    /* A rate limit that is lifted at the pause still counts as the limit during the pause. */
    bool is_lifted = m->paused && m->rate_bps == 0 && m->paced_ns > 0;
    usage.used_ns[MIGRATION_LIMIT_POLICY] = m->paced_ns + (is_lifted ? usage.at - m->paused_at : 0);
    usage.used_ns[m->streams != NULL ? MIGRATION_LIMIT_READER : MIGRATION_LIMIT_THREAD] =
        m->busy_ns;
    usage.used_ns[MIGRATION_LIMIT_BANDWIDTH] = m->service->booked_ns;
    usage.used_ns[MIGRATION_LIMIT_CORES] = m->service->cores.full_ns;
    return usage;
}

enum rt_error migration_sender_begin(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    const struct migration_packer_options options = {.workers = m->order.compress_workers,
                                                     .transport = &m->transport,
                                                     .cores = &m->service->cores};
    m->packer = options.workers > 0 ? migration_packer_start(rt, &options) : NULL;
    if (options.workers > 0 && m->packer == NULL) {
        return migration_source_lacks_memory(m);
    }
    if (m->transport.has_costs) {
        migration_cores_look(rt, &m->service->cores);
        m->busy_ns = rt_busy(rt);
        m->meter = (struct migration_meter){.number = 1,
                                            .ip4 = m->order.target.addresses[m->address].ip4,
                                            .from = migration_sender_usage(m)};
    }
    return m->target_takes_streams ? migration_streams_start(m) : RT_OK;
}

void migration_sender_record(struct migration_source *m)
{
    if (m->streams != NULL) {
        migration_streams_record(m->streams);
    } else if (m->transport.has_costs) {
        m->meter.until = migration_sender_usage(m);
        migration_meter_record(m->service->rt, &m->meter, m->order.request, PACKED_AT_SOURCE);
    }
}

void migration_sender_end(struct migration_source *m)
{
    struct rt *rt = m->service->rt;
    migration_sender_record(m);
    migration_release_batch(rt, &m->batch);
    if (m->packer != NULL) {
        struct migration_packer_totals totals;
        struct migration_packer *packer = m->packer;
        m->packer = NULL;
        migration_packer_totals(packer, &totals);
        migration_packer_stop(packer);
        migration_record_packed(rt, m->order.request, totals.pages, totals.before_bytes,
                                totals.after_bytes, totals.busy_ns, PACKED_AT_SOURCE);
    }
}

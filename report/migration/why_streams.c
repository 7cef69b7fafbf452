/* report/migration/why_streams.c - sums up the streams of a migration, and says what would speed them up. */
#include "report/migration/why_streams.h"

#include "checks/judge/cluster/judge_precopy.h"
#include "checks/judge/estimates/migration_range.h"
#include "cluster/migration/migration_transport.h"
#include "language/hosts/scenario_machines.h"
#include "language/hosts/versions.h"
#include "language/timeline/scenario_timeline.h"
#include "report/migration/why_causes.h"
#include "sim/basics.h"

/* A rate of at least this share of a link's capacity shows that another link was used. */
#define BEYOND_LINK_PERCENT 110
#define NEARLY_ALL_PERCENT  90

/* Finds the limit that slowed more than half of the bytes at one end, and stores it in `out` if
 * it outranks the limit found so far. */
static void find_limit(const struct judge_precopy *precopy, bool at_target, struct why_streams *out)
{
    int64_t all = 0;
    int64_t bytes[MIGRATION_LIMITS] = {0};
    int64_t weighted[MIGRATION_LIMITS] = {0};
    for (uint32_t i = 0; i < precopy->stream_count; i++) {
        const struct migration_stream_fields *said = &precopy->streams[i].said;
        if (precopy->streams[i].at_target == at_target) {
            all += said->bytes;
            bytes[said->limit] += said->bytes;
            weighted[said->limit] += said->bytes * said->percent;
        }
    }
    for (uint32_t limit = 0; limit < MIGRATION_LIMITS; limit++) {
        if (2 * bytes[limit] > all && migration_limit_rank(limit, weighted[limit] / bytes[limit]) >
                                          migration_limit_rank(out->limit, out->percent)) {
            out->limit = (enum migration_limit)limit;
            out->at_target = at_target;
            out->percent = (uint32_t)(weighted[limit] / bytes[limit]);
        }
    }
}

/* Derives the limit from the time that compression took, for nodes without page costs, which
 * record no streams. Such nodes decompress on one thread. */
static void find_limit_of_compression(struct why_facts *facts)
{
    const struct judge_migration *m = facts->m;
    const int64_t workers =
        facts->migrate->compress.source != NULL
            ? facts->migrate->compress.workers
            : facts->result->scenario->nodes[m->from_node].migration.compress_workers;
    sim_time took_ns = 0;
    for (uint32_t i = 0; i < m->round_count; i++) {
        took_ns += m->rounds[i].took;
    }
    for (uint32_t end = 0; end < 2 && m->has_final; end++) {
        uint64_t percent = report_percent((uint64_t)m->packed[end].busy,
                                          (uint64_t)(took_ns * (end == 0 ? workers : 1)));
        if (percent >= MIGRATION_REACHED_PERCENT) {
            facts->streams.percent = percent < 100 ? (uint32_t)percent : 100;
            facts->streams.limit = end == 0 ? MIGRATION_LIMIT_WORKERS : MIGRATION_LIMIT_THREAD;
            facts->streams.at_target = end == 1;
        }
    }
}

/* Returns how many links of a network carried streams to the end. For a team, the number is
 * inferred from the rate. */
static uint32_t links_on(const struct why_facts *facts, const struct scenario_network *network)
{
    const struct judge_carried_bytes sent =
        judge_precopy_carried(judge_precopy(facts->result->judge, facts->item), network);
    const uint64_t percent =
        report_percent(report_bps(sent.bytes, sent.took_ns) * facts->sharing_percent / 100,
                       migration_capacity_bps(network));
    uint32_t links = sent.bytes > 0;
    while (links > 0 && links < scenario_team_size(&network->team) &&
           percent >= (uint64_t)links * BEYOND_LINK_PERCENT) {
        links++;
    }
    return links;
}

/* Stores in `facts` how many of the source's links carried streams to the end, their total
 * capacity, and the first of their networks. Changes nothing if there were none. */
static void find_links(struct why_facts *facts)
{
    const struct scenario *scenario = facts->result->scenario;
    const struct scenario_indices *nics = &scenario->nodes[facts->m->from_node].nics;
    for (uint32_t i = 0; i < nics->count; i++) {
        const struct scenario_network *network = &scenario->networks[nics->items[i]];
        const uint32_t links = links_on(facts, network);
        if (links > 0 && facts->streams.links == 0) {
            facts->streams.network = network;
            facts->capacity_bps = 0;
        }
        facts->streams.links += links;
        facts->capacity_bps += links * migration_capacity_bps(network);
    }
}

void why_find_streams(struct why_facts *facts)
{
    const struct judge_precopy *precopy = judge_precopy(facts->result->judge, facts->item);
    struct why_streams *out = &facts->streams;
    out->network = facts->m->way;
    for (uint32_t i = 0; i < precopy->stream_count; i++) {
        const struct judge_stream *stream = &precopy->streams[i];
        if (!stream->at_target && stream->said.number > out->count) {
            out->count = (uint32_t)stream->said.number;
        }
        out->broken += stream->said.broke != 0;
    }
    find_limit(precopy, false, out);
    find_limit(precopy, true, out);
    if (out->count > 0) {
        find_links(facts);
    } else if (facts->m->packed[0].pages > 0) {
        find_limit_of_compression(facts);
    }
}

/* ---- sentences ---- */

void why_add_busy_part(const struct why_facts *facts, struct report_text *text)
{
    const struct why_streams *streams = &facts->streams;
    const char *node =
        facts->result->scenario->nodes[streams->at_target ? facts->m->to_node : facts->m->from_node]
            .label.shown;
    const char *does = streams->at_target ? "receiving" : "sending";
    if (streams->limit == MIGRATION_LIMIT_WORKERS) {
        why_begin(text, "The");
        report_add(text, " compressor was the bottleneck: its threads on %s were busy", node);
    } else if (streams->limit == MIGRATION_LIMIT_CORES) {
        why_begin(text, "The");
        report_add(text, " CPU was the bottleneck: all cores of %s were busy", node);
    } else if (streams->limit == MIGRATION_LIMIT_READER) {
        why_begin(text, "One");
        report_add(text,
                   " thread was the bottleneck: the one that reads the VM's memory on %s was busy",
                   node);
    } else if (streams->count > 1) {
        why_begin(text, "One");
        report_add(
            text,
            " thread for each of %u streams was the bottleneck: the %s threads of %s were busy",
            streams->count, does, node);
    } else {
        why_begin(text, "One");
        report_add(text, " thread was the bottleneck: the %s thread of %s was busy", does, node);
    }
    report_add(text, " %u%% of the time", streams->percent);
}

/* Returns whether the node's version supports migration by SMB, and the node does not use it. */
static bool could_take_smb(const struct why_facts *facts, uint32_t index)
{
    const struct scenario_node *node = &facts->result->scenario->nodes[index];
    return node->migration.transport != SCENARIO_TRANSPORT_SMB &&
           node->version != SCENARIO_VERSION_PROXMOX &&
           (node->version == SCENARIO_VERSION_NONE ||
            node->version >= version_row_of("migration.transport")->new_words[0].since);
}

void why_add_cpu_remedy(const struct why_facts *facts, struct report_text *text)
{
    const struct why_streams *streams = &facts->streams;
    if (!why_speed_matters(facts)) {
        return;
    }
    if (streams->limit == MIGRATION_LIMIT_WORKERS) {
        const struct judge_packed *packed = &facts->m->packed[0];
        bool slows = report_percent(facts->goodput_bps, facts->capacity_bps) <
                     report_percent(packed->after, packed->before);
        report_add(
            text, "More threads (compress) or a higher migration.compress-rate would lift that%s. ",
            slows ? "; the link alone is faster" : "");
    } else if (streams->limit == MIGRATION_LIMIT_CORES) {
        report_add(text, "More idle cores would lift that. ");
    } else if (streams->limit == MIGRATION_LIMIT_READER ||
               streams->count == MIGRATION_STREAMS_MAX) {
        report_add(text, "Only several migrations at once would lift that. ");
    } else {
        report_add(text, "More streams (migration.streams%s) would lift that. ",
                   streams->count > 1 || !could_take_smb(facts, facts->m->from_node)
                       ? ""
                       : ", or migration.transport: smb");
    }
}

void why_add_link_remedy(const struct why_facts *facts, struct report_text *text)
{
    const struct scenario *scenario = facts->result->scenario;
    const struct scenario_indices *over = &facts->migrate->over;
    uint32_t links = 0;
    if (facts->streams.links == 0 || facts->streams.broken > 0 || !why_speed_matters(facts)) {
        return;
    }
    for (uint32_t i = 0; i < over->count; i++) {
        const struct scenario_network *network = &scenario->networks[over->items[i]];
        if (network->rate_bps >= facts->streams.network->rate_bps) {
            links += network->team.balance == SCENARIO_TEAM_FAILOVER
                         ? 1
                         : scenario_team_size(&network->team);
        }
    }
    const bool could =
        could_take_smb(facts, facts->m->from_node) || could_take_smb(facts, facts->m->to_node);
    report_add(text, "A faster network%s would lift that. ",
               links > facts->streams.links && could
                   ? ", or more NICs at once (migration.transport: smb on both nodes),"
                   : "");
}

void why_add_stream_troubles(const struct why_facts *facts, struct report_text *text)
{
    const struct judge_migration *m = facts->m;
    const uint64_t pages = m->pages_sent - m->zero_pages;
    const uint64_t packed_percent = report_percent(m->packed[0].pages, pages);
    char figure[REPORT_FIGURE_BYTES];
    if (facts->streams.broken > 0 && m->completed) {
        report_add(text, "%s broke, and unconfirmed pages were sent again. ",
                   report_plural(facts->streams.broken, "stream", "streams", figure));
    }
    const bool had_workers = judge_precopy(facts->result->judge, facts->item)->had_workers;
    if (facts->streams.links > 0 && !had_workers && facts->migrate->compress.source == NULL) {
        const struct scenario_migration_rules *rules =
            &facts->result->scenario->nodes[m->from_node].migration;
        const int64_t bps =
            rules->compress_bps > 0 ? rules->compress_workers * rules->compress_bps : 0;
        if (bps > 0 && bps < m->way->rate_bps) {
            report_add(
                text, "Nothing was compressed, as the network is faster than the compressor's %s. ",
                report_rate((uint64_t)bps, figure));
        }
    }
    if (had_workers && m->completed && pages > 0 && packed_percent < NEARLY_ALL_PERCENT) {
        report_add(text, "%u%% of the pages went uncompressed, because no core was idle. ",
                   (unsigned)(100 - packed_percent));
    }
}

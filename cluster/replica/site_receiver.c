/* cluster/replica/site_receiver.c - the HTTP server: takes transfers, and answers other sites.
 *
 * Every request that changes state names the generation, cut, transfer and position that it
 * expects. So a message that is repeated, late or out of order is refused and changes nothing. */
#include "cluster/replica/site.h"

#include "cluster/base/format.h"
#include "rt/basics.h"
#include "rt/reason.h"

#define CONNECTIONS_MAX 4096u
/* The timeout between requests. The sender reads its log in that time. */
#define IDLE_NS    RT_HOUR
#define DIGESTS_NS (10 * RT_S) /* The longest scan for one answer with digests. */

struct verdict {
    enum replica_http_status status;
    const char *reason;
};
#define ACCEPTED         ((struct verdict){REPLICA_HTTP_OK, "OK"})
#define CONFLICT(reason) ((struct verdict){REPLICA_HTTP_CONFLICT, reason})
#define NOT_HERE                                                                                   \
    ((struct verdict){REPLICA_HTTP_OTHER_NODE,                                                     \
                      REASON(STORAGE_OFFLINE, "no node has the VM's disks open")})

struct connection {
    struct replica_service *service;
    struct replica_line *line;
    struct replica_message request;
    struct relation *relation; /* The relation of the last request that named one. */
    struct site *site;         /* Set during a request, if this node acts for the site. */
    struct encoder body;
    char reason[REPLICA_REASON_BYTES]; /* The buffer for a verdict's formatted reason. */
    uint64_t from, to;                 /* the positions before and after the chunks in `batches` */
    uint32_t count;
    bool body_has_hashes;
    struct batch batches[]; /* Has rt_copy_depth entries. */
};

static bool is_accepted(struct verdict verdict)
{
    return verdict.status == REPLICA_HTTP_OK;
}

static struct verdict verdict_of(enum rt_error err)
{
    if (err == RT_OK || err == RT_CANCELLED) {
        return err == RT_OK ? ACCEPTED : NOT_HERE;
    }
    return (struct verdict){err == RT_NO_SPACE ? REPLICA_HTTP_NO_SPACE : REPLICA_HTTP_FAILED,
                            site_error_text(err)};
}

/* Sends the verdict with the site's state, after that state has become durable. */
RT_BLOCKS static enum rt_error answer(struct connection *connection, struct verdict verdict)
{
    struct site *site = connection->site;
    struct replica_message message = {0};
    if (site != NULL) {
        const struct site_receiving *in = &site->state.in;
        message = (struct replica_message){
            .length = connection->body.length,
            .role = site->state.role,
            .base = in->latest.id,
            .transfer = in->transfer,
            .position = in->open ? site->position : 0,
            .running =
                site_is_active(site) && (site->state.start.due || site_host_has_vm(site->relation)),
            .imported = in->imported,
            .dropped = in->has_dropped ? site_dropped_disks(site) : 0,
        };
        site_tell(site, &message);
        if (connection->body_has_hashes) {
            message.version = REPLICA_VERSION_HASHES;
        }
        bool speaks = site_host_speaks(site->relation); /* R9 */
        if (site->closed || !speaks) {
            message = (struct replica_message){0};
            verdict = is_accepted(verdict) || !speaks ? NOT_HERE : verdict;
        }
    }

    /* A VM can run without its journal, and must not be taken for gone. Its generation is
     * unknown. */
    if (verdict.status == REPLICA_HTTP_OTHER_NODE && connection->request.op == REPLICA_OP_STATUS &&
        site_host_has_vm(connection->relation) && site_host_speaks(connection->relation)) {
        RT_REACHED("a node without the journal says that it runs the VM");
        message.running = true;
        verdict = ACCEPTED;
    }

    message.status = verdict.status;
    format_text(message.reason, sizeof message.reason, "%s", reason_sentence(verdict.reason));
    message.cause = reason_cause(verdict.reason);
    return replica_line_write(connection->line, &message, connection->body.bytes);
}

/* ---- who may send ---- */

/* Accepts the request only if it comes from this replica's sender in the present generation, and
 * the replica is neither paused nor busy. */
static struct verdict check_sender(const struct connection *connection)
{
    const struct site *site = connection->site;
    const struct site_state *state = &site->state;
    if (state->role != SITE_REPLICA || connection->request.life != state->life.number ||
        connection->request.site != state->in.from) {
        return CONFLICT(REASON(WRONG_STATE, "the VM has been failed over"));
    }
    if (state->in.paused) {
        return (struct verdict){REPLICA_HTTP_PAUSED,
                                REASON(WRONG_STATE, "replication is paused at the replica")};
    }
    if (state->in.work != SITE_IDLE) {
        return site->work_error != RT_OK
                   ? verdict_of(site->work_error)
                   : (struct verdict){REPLICA_HTTP_BUSY, REASON(WRONG_STATE, "it is merging")};
    }
    return ACCEPTED;
}

/* Checks the sender, and that the request follows this replica's latest cut (replica.h R4). */
static struct verdict check_base(const struct connection *connection)
{
    struct verdict verdict = check_sender(connection);
    if (is_accepted(verdict) && connection->request.base != connection->site->state.in.latest.id) {
        return CONFLICT(REASON(WRONG_STATE, "the changes do not follow its latest cut"));
    }
    return verdict;
}

/* Accepts the request only if check_base does, and it continues the open transfer exactly at the
 * position reached so far. */
static struct verdict check_position(const struct connection *connection, uint64_t position)
{
    const struct site *site = connection->site;
    struct verdict verdict = check_base(connection);
    if (is_accepted(verdict) &&
        (!site->state.in.open || connection->request.transfer != site->state.in.transfer ||
         position != site->position)) {
        return CONFLICT(REASON(BAD_DATA, "the changes are repeated or out of order"));
    }
    return verdict;
}

/* Returns whether the VM is off and cannot come back. The role task turns off a VM that was
 * running when the site was superseded. Any other VM is turned off here: it may be saved, and
 * its cluster would later restore that memory on top of other disks. */
RT_BLOCKS static bool is_off_for_good(struct site *site)
{
    if (site_host_has_vm(site->relation) || site->relation->writes != NULL) {
        return false;
    }
    return !site->closed && site_host_stop(site->relation, VMS_TURN_OFF) && !site->closed;
}

static bool is_from_latest_life(const struct connection *connection)
{
    const struct site *site = connection->site;
    struct replica_life life = site_life_of(site, &connection->request);
    return replica_life_is_later(life, site->state.life) &&
           !replica_life_is_later(site_rival(site).life, life);
}

/* Makes this site a replica of the request's sender. A pause is lifted, because it applied to
 * the previous sender. */
RT_BLOCKS static void follow(struct site *site, const struct replica_message *request)
{
    struct site_state *state = &site->state;
    struct replica_life life = site_life_of(site, request);
    if (life.unplanned > state->life.unplanned) {
        site_fail_start(site, SITE_REPLACED);
    }
    if (state->role != SITE_REPLICA) {
        site_keep_own_disks(site, (uint32_t)request->site);
    }
    state->life = life;
    state->in.from = (uint32_t)request->site;
    state->in.paused = false;
    site_extend(site);
    site_commit(site);
}

/* Serves the request that begins an attempt. The site follows a sender of the latest generation,
 * whatever its own role was (replica.h R5). */
RT_BLOCKS static struct verdict serve_open(struct connection *connection)
{
    struct site *site = connection->site;
    if (is_from_latest_life(connection) && site->state.role != SITE_REPLICA &&
        (site_is_active(site) || !is_off_for_good(site))) {
        return (struct verdict){REPLICA_HTTP_BUSY, REASON(WRONG_STATE, "it is stopping the VM")};
    }
    enum rt_error err = RT_OK;
    if (is_from_latest_life(connection)) {
        site_lock(site->rt, &site->disks_lock);
        err = site->state.role == SITE_SUPERSEDED ? site_settle_disks(site) : RT_OK;
        if (err == RT_OK && is_from_latest_life(connection) && !site_is_active(site)) {
            follow(site, &connection->request);
        }
        site_unlock(site->rt, &site->disks_lock);
    }
    return err != RT_OK ? verdict_of(err) : check_sender(connection);
}

/* Serves the same request for a job, under the disks lock (site_job.c J3). */
RT_BLOCKS static struct verdict serve_job_open(struct connection *connection)
{
    const enum rt_error err = site_job_follow(connection->site);
    if (err == RT_OK && connection->site->state.role != SITE_REPLICA) {
        return (struct verdict){REPLICA_HTTP_BUSY, REASON(WRONG_STATE, "it still has the VM")};
    }
    return err != RT_OK ? verdict_of(err) : check_sender(connection);
}

/* ---- digests ---- */

/* Stores the page's hash at `index`, if it has one. Allocates `*hashes` for the first such page. */
static enum rt_error add_hash(struct rt *rt, struct rt_page page, uint32_t index,
                              struct replica_hashes **hashes)
{
    const struct replica_hash hash = replica_hash_of(rt, page);
    if (replica_hash_equal(hash, (struct replica_hash){0})) {
        return RT_OK;
    }

    *hashes = *hashes != NULL ? *hashes : rt_alloc(rt, sizeof **hashes);
    if (*hashes == NULL) {
        return RT_NO_MEMORY;
    }
    (*hashes)->pages[index] = hash;
    return RT_OK;
}

/* Collects the digests of pages from the request's position on, until the disks end, `out` is full
 * or DIGESTS_NS has passed. `out->end` gets the position reached. The caller frees `*hashes`. */
RT_BLOCKS static enum rt_error gather_digests(struct connection *connection,
                                              struct replica_digests *out,
                                              struct replica_hashes **hashes)
{
    struct site *site = connection->site;
    const struct batch *batch = connection->batches;
    struct site_scan scan = {.at = connection->request.position, .end = site->relation->pages};
    rt_time until = rt_now(site->rt) + DIGESTS_NS;
    enum rt_error err = RT_OK;
    while (scan.at < scan.end && out->count + BATCH_PAGES <= REPLICA_DIGEST_PAGES &&
           rt_now(site->rt) < until && err == RT_OK) {
        err = site_scan(site, &scan, connection->batches);
        for (uint32_t i = 0; i < batch->count && err == RT_OK; i++) {
            RT_ASSERT(site->rt, out->count < REPLICA_DIGEST_PAGES);
            err = add_hash(site->rt, batch->data[i].page, out->count, hashes);
            out->numbers[out->count] = batch->numbers[i];
            out->crcs[out->count++] = batch->crcs[i];
        }
    }
    out->end = scan.at;
    return err;
}

/* Encodes the answer's body, after enlarging its buffer if there are hashes. */
static enum rt_error encode_digests(struct connection *connection,
                                    const struct replica_digests *digests,
                                    const struct replica_hashes *hashes)
{
    struct encoder *body = &connection->body;
    if (hashes != NULL) {
        rt_free(connection->service->rt, body->bytes);
        body->capacity += REPLICA_HASHES_BYTES;
        body->bytes = rt_alloc(connection->service->rt, body->capacity);
        if (body->bytes == NULL) {
            return RT_NO_MEMORY;
        }
    }

    replica_digests_encode(digests, hashes, body);
    connection->body_has_hashes = hashes != NULL;
    return RT_OK;
}

RT_BLOCKS static struct verdict serve_digests(struct connection *connection)
{
    struct rt *rt = connection->service->rt;
    struct verdict verdict = check_base(connection);
    if (!is_accepted(verdict) ||
        connection->request.position >= connection->site->relation->pages) {
        return is_accepted(verdict)
                   ? CONFLICT(REASON(INCOMPATIBLE, "the position is beyond its disks"))
                   : verdict;
    }
    if (connection->request.sizes != site_sizes(connection->site)) { /* R11 */
        return (struct verdict){
            REPLICA_HTTP_NOT_RESIZED,
            REASON(INCOMPATIBLE,
                   "its disks have other sizes; make them equal, then resume replication")};
    }
    /* From now on no chunk of an earlier connection may change what is being compared. */
    connection->site->receiver = connection;
    struct replica_digests *digests = rt_alloc(rt, sizeof *digests);
    struct replica_hashes *hashes = NULL;
    connection->body = (struct encoder){.bytes = rt_alloc(rt, REPLICA_DIGESTS_BYTES),
                                        .capacity = REPLICA_DIGESTS_BYTES};
    enum rt_error err = digests != NULL && connection->body.bytes != NULL
                            ? gather_digests(connection, digests, &hashes)
                            : RT_NO_MEMORY;
    if (err == RT_OK) {
        err = encode_digests(connection, digests, hashes);
    }
    rt_free(rt, hashes);
    rt_free(rt, digests);
    return verdict_of(err);
}

/* ---- changes ---- */

void site_discard_transfer(struct site *site)
{
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    if (site->state.in.open) {
        site->state.in.open = false;
        spool_delete(&site->spool, &site->state.in.inbox);
    }
}

/* Returns whether chunks bypass the inbox. Disks that hold no cut have nothing to lose, and are
 * written directly. */
static bool is_direct(const struct site *site)
{
    return site->state.in.latest.id == 0;
}

/* Opens a new transfer, discarding the previous one, or resumes the open one. If the request is
 * accepted, only this connection may store chunks. */
RT_BLOCKS static struct verdict begin_transfer(struct connection *connection)
{
    struct site *site = connection->site;
    struct site_receiving *in = &site->state.in;
    const struct replica_message *request = &connection->request;
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    bool is_new =
        request->transfer > in->transfer || (request->transfer == in->transfer && !in->open);
    bool is_start =
        request->position == 0 || (request->position == site->relation->pages && !is_direct(site));
    if (is_accepted(check_base(connection)) && is_new && is_start) {
        bool frees_space = in->inbox.serial != 0;
        site_discard_transfer(site);
        in->open = true;
        in->is_copy = request->position == 0;
        in->transfer = request->transfer;
        in->position = site->position = request->position;
        if (frees_space) {
            site_commit(site);
        }
    }
    struct verdict verdict = check_position(connection, request->position);
    if (is_accepted(verdict)) {
        site->receiver = connection;
        site_step(site, "receive");
    }
    return verdict;
}

/* Refuses a page that lies beyond the end of the replica's disks, or of the disk that it belongs
 * to. */
static struct verdict check_page(struct connection *connection, uint64_t page)
{
    if (page >= connection->site->relation->pages) {
        return CONFLICT(REASON(INCOMPATIBLE, "a page is beyond its disks"));
    }
    const struct replica_disk *disk = site_too_small_for(connection->site, page);
    if (disk == NULL) {
        return ACCEPTED;
    }
    RT_REACHED("a replica gets a write beyond the end of its disk"); /* R11 */
    return (struct verdict){
        REPLICA_HTTP_NOT_RESIZED,
        format_text(connection->reason, sizeof connection->reason,
                    REASON(INCOMPATIBLE,
                           "a write lies beyond its disk %u; resize that, then resume replication"),
                    disk->part + 1)};
}

/* Removes the pages of disks that this site lacks, so that the other disks stay protected
 * (replica.h R10). */
static void drop_lacking_pages(struct site *site, struct batch *batch)
{
    if (site_lacking_disks(site) == 0) {
        return;
    }
    for (uint32_t i = batch->count; i-- > 0;) {
        if (site_lacks_page(site, batch->numbers[i])) {
            RT_REACHED("a replica gets a page of a disk that has stayed behind");
            site->state.in.has_dropped = true;
            batch_remove(site->rt, batch, i);
        }
    }
}

/* Gives up the cut on a yielded site's disks when the inbox is full. The sender then finds its
 * transfer out of sequence, and begins one that is written directly. */
RT_BLOCKS static struct verdict give_up_own_disks(struct site *site)
{
    RT_REACHED("a site that has yielded has no room to keep its disks");
    site_become_replica(site, site->state.in.from, 0);
    site_commit(site);
    return CONFLICT("its journal has no room for the differences, so its disks are overwritten");
}

/* Checks the received batches, writes them directly to the disks or appends them to the journal,
 * and advances the transfer's position. */
RT_BLOCKS static struct verdict store_chunk(struct connection *connection)
{
    struct site *site = connection->site;
    struct batch *batch = connection->batches;
    struct verdict verdict = site->receiver == connection
                                 ? check_position(connection, connection->from)
                                 : CONFLICT(REASON(OVERTAKEN, "a newer connection has taken over"));
    for (uint32_t k = 0; k < connection->count; k++) {
        for (uint32_t i = 0; i < batch[k].count && is_accepted(verdict); i++) {
            verdict = check_page(connection, batch[k].numbers[i]);
        }
    }
    if (!is_accepted(verdict)) {
        return verdict;
    }

    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    RT_ASSERT(site->rt, site->state.role == SITE_REPLICA);                     /* R5 */
    RT_ASSERT(site->rt, connection->request.base == site->state.in.latest.id); /* R4 */
    RT_ASSERT(site->rt, connection->count == 1 || is_direct(site));
    for (uint32_t k = 0; k < connection->count; k++) {
        drop_lacking_pages(site, &batch[k]);
    }

    enum rt_error err = RT_OK;
    /* A smaller chunk is the last of a cycle. */
    if (is_direct(site) || batch->count >= BATCH_PAGES / 4) {
        rt_copy_begin(site->rt);
    }
    if (is_direct(site) || RT_PLANTED(replica_applies_in_part)) {
        err = site_write_many(site, batch, connection->count);
    } else if (batch->count > 0) {
        do {
            err = spool_append(&site->spool, &site->state.in.inbox, batch);
        } while (err == RT_NO_SPACE && site_points_make_room(site));
    }
    (void)rt_copy_pass(site->rt); /* The copy's pause overlaps with receiving the next chunk. */

    if (err == RT_NO_SPACE && site->state.in.is_own) {
        return give_up_own_disks(site);
    }
    if (err == RT_OK) {
        site->position = connection->to;
    }
    return verdict_of(err);
}

/* Makes the position durable, so that the transfer goes on from there after a crash. */
RT_BLOCKS static struct verdict checkpoint(struct connection *connection)
{
    RT_REACHED("a transfer stores its position");
    struct site *site = connection->site;
    struct site_receiving *in = &site->state.in;
    RT_ASSERT(site->rt, site_lock_is_held(&site->disks_lock));
    if (!in->open || in->position == site->position) {
        return ACCEPTED;
    }
    enum rt_error err = is_direct(site) ? site_flush(site) : RT_OK;
    if (err != RT_OK) {
        site->position = in->position;
        return verdict_of(err);
    }
    in->position = site->position;
    return site_commit(site) ? ACCEPTED : NOT_HERE;
}

/* Runs `step` under the disks lock. */
RT_BLOCKS static struct verdict locked(struct connection *connection,
                                       struct verdict (*step)(struct connection *connection))
{
    site_lock(connection->site->rt, &connection->site->disks_lock);
    struct verdict verdict = step(connection);
    site_unlock(connection->site->rt, &connection->site->disks_lock);
    return verdict;
}

/* Reads one chunk, or several during a first copy. Chunks read before an error or the end of the
 * body (NOT_FOUND) are valid. */
RT_BLOCKS static enum rt_error read_chunks(struct connection *connection)
{
    struct replica_line *line = connection->line;
    const uint32_t depth = connection->request.base == 0 ? rt_copy_depth(line->rt, 1) : 1;
    for (connection->count = 0; connection->count < depth; connection->count++) {
        enum rt_error err = replica_line_read_chunk(line, &connection->batches[connection->count]);
        if (err != RT_OK || (connection->count > 0 && line->chunk.from != connection->to)) {
            return err != RT_OK ? err : RT_INVALID;
        }
        connection->from = connection->count == 0 ? line->chunk.from : connection->from;
        connection->to = line->chunk.to;
    }
    return RT_OK;
}

RT_BLOCKS static struct verdict serve_changes(struct connection *connection)
{
    struct verdict verdict = locked(connection, begin_transfer);
    if (!is_accepted(verdict)) {
        return verdict;
    }
    enum rt_error err = answer(connection, (struct verdict){REPLICA_HTTP_CONTINUE, "Continue"});
    while (err == RT_OK && is_accepted(verdict)) {
        err = read_chunks(connection);
        if (connection->count > 0) {
            verdict = locked(connection, store_chunk);
        }
        if (is_accepted(verdict) && err != RT_OK && err != RT_NOT_FOUND) {
            verdict =
                (struct verdict){REPLICA_HTTP_GARBLED,
                                 err == RT_INVALID ? REASON(BAD_DATA, "a chunk arrived garbled")
                                                   : REASON(BAD_DATA, "the changes broke off")};
        }
    }
    struct verdict saved = locked(connection, checkpoint);
    return is_accepted(verdict) ? saved : verdict;
}

/* Accepts a complete transfer as the latest cut, and makes it durable before acknowledging it
 * (replica.h R3). */
RT_BLOCKS static struct verdict serve_commit(struct connection *connection)
{
    struct site *site = connection->site;
    struct site_receiving *in = &site->state.in;
    const struct replica_message *request = &connection->request;
    struct verdict verdict = request->cut != 0 && request->position >= site->relation->pages
                                 ? check_position(connection, request->position)
                                 : CONFLICT(REASON(WRONG_STATE, "the transfer is not complete"));
    verdict = is_accepted(verdict) ? checkpoint(connection) : verdict;
    if (!is_accepted(verdict)) {
        return verdict;
    }
    RT_ASSERT(site->rt, !in->open || in->position == site->position); /* R3 */
    in->open = false;
    RT_ASSERT(site->rt, site->state.role == SITE_REPLICA && in->work == SITE_IDLE); /* R3 */
    in->work = SITE_RECEIVED;
    in->latest = (struct site_cut){request->cut, request->keep != 0, request->consistent != 0};
    if (!RT_PLANTED(replica_acknowledges_early)) {
        site_commit(site);
    }
    site_say(site, REPLICA_RECEIVED, "",
             RECORD_VALUES(replica_received, .cut = (int64_t)request->cut));
    site_step(site, REPLICA_STEP_RECEIVED);
    rt_signal_all(site->rt, &site->changed);
    return ACCEPTED;
}

/* ---- a planned failover ---- */

/* Answers whether this replica could take over in a planned failover: its disks are large enough,
 * no test failover runs, and the host has memory for the VM. */
RT_BLOCKS static struct verdict serve_check(struct connection *connection)
{
    struct verdict verdict = check_sender(connection);
    if (!is_accepted(verdict) && verdict.status != REPLICA_HTTP_BUSY) {
        return verdict;
    }
    uint64_t page = connection->request.position; /* A page that exists at the primary. */
    if (page >= connection->site->relation->pages) {
        return CONFLICT(REASON(INCOMPATIBLE, "the position is beyond its disks"));
    }
    const struct replica_disk *disk = site_too_small_for(connection->site, page);
    if (disk != NULL) { /* R11 */
        return CONFLICT(format_text(
            connection->reason, sizeof connection->reason,
            REASON(INCOMPATIBLE, "its disk %u is smaller than the primary's; resize that first"),
            disk->part + 1));
    }
    const char *why = connection->site->test.request != 0
                          ? REASON(IN_USE, "a test failover is running")
                      : !vms_has_room(connection->site->relation->record)
                          ? REASON(NO_MEMORY, "not enough memory on the host")
                          : NULL;
    return why != NULL ? CONFLICT(why) : ACCEPTED;
}

/* Returns whether an unplanned failover outranks `life` (replica.h R6). The site's own claim
 * counts too, because it stays in force while a failover chooses another point. */
static bool is_overtaken(const struct site *site, struct replica_life life)
{
    return site_latest_life(site).unplanned > life.unplanned ||
           replica_claim_unpack(site->state.claims[site->vm->site]).life.unplanned > life.unplanned;
}

/* Makes this replica the primary in a planned failover, if it has merged the last cut, and
 * schedules the VM's start. A repeated request is accepted too. */
RT_BLOCKS static struct verdict serve_take_over(struct connection *connection)
{
    struct site *site = connection->site;
    struct site_state *state = &site->state;
    const struct replica_message *request = &connection->request;
    struct replica_life life = site_life_of(site, request);
    life.site = site->vm->site;
    enum rt_error err = state->role == SITE_REPLICA ? site_work(site) : RT_OK;

    if (is_overtaken(site, life)) {
        RT_REACHED("an unplanned failover has overtaken a planned one");
        return CONFLICT(REASON(OVERTAKEN, "an unplanned failover came first"));
    }
    if (!replica_life_is_later(life, state->life)) {
        RT_REACHED("a takeover is requested twice");
        return ACCEPTED; /* The site has taken over already. */
    }
    if (err != RT_OK) {
        return verdict_of(err);
    }
    if (state->role != SITE_REPLICA || request->cut == 0 || request->cut != state->in.merged) {
        return CONFLICT(REASON(INTERRUPTED, "it does not have the last changes"));
    }

    site_step(site, REPLICA_STEP_TAKE_OVER);
    site->relation->takeovers++;
    state->life = life;
    state->start = (struct site_start){.due = true,
                                       .how = REPLICA_HOW_PLANNED,
                                       .request = (uint32_t)request->request,
                                       .cut = request->cut};
    site_become_primary(site);
    if (request->reverse) {
        site_sender_aim(site, (uint32_t)request->site, request->cut);
    }
    site_commit(site);
    return ACCEPTED;
}

/* ---- connections ---- */

RT_BLOCKS static struct verdict dispatch(struct connection *connection)
{
    switch (connection->request.op) {
    case REPLICA_OP_NOTIFY:
        connection->site->sender.prompt = true;
        rt_signal_all(connection->service->rt, &connection->site->changed);
        return ACCEPTED;
    case REPLICA_OP_OPEN:
        return connection->site->vm->is_job && connection->site->state.role != SITE_REPLICA
                   ? locked(connection, serve_job_open)
                   : serve_open(connection);
    case REPLICA_OP_DIGESTS:
        return locked(connection, serve_digests);
    case REPLICA_OP_CHANGES:
        return serve_changes(connection);
    case REPLICA_OP_COMMIT:
        return locked(connection, serve_commit);
    case REPLICA_OP_CHECK:
        return serve_check(connection);
    case REPLICA_OP_TAKE_OVER:
        return locked(connection, serve_take_over);
    default:
        return ACCEPTED;
    }
}

/* Finds the request's VM, checks that this node acts for its site, merges the sender's claims and
 * dispatches the request. Leaves a reference in `connection->site` if the checks pass. */
RT_BLOCKS static struct verdict serve_request(struct connection *connection)
{
    const struct replica_message *request = &connection->request;
    struct relation *relation = relation_find(connection->service, request->vm);
    if (relation == NULL || request->site >= relation->vm->site_count ||
        request->site == relation->vm->site) {
        return (struct verdict){REPLICA_HTTP_UNKNOWN_VM,
                                REASON(INCOMPATIBLE, "it has no replica of this VM")};
    }
    if (request->disks != relation->digest) {
        return (struct verdict){REPLICA_HTTP_OTHER_DISKS,
                                REASON(INCOMPATIBLE, "its disks have other sizes")};
    }
    connection->relation = relation;
    if (relation->site == NULL || relation->leaving || !site_host_speaks(relation)) { /* R9 */
        return NOT_HERE;
    }
    connection->site = site_ref(relation->site);
    site_hear(connection->site, request);
    return dispatch(connection);
}

/* Serves one request. Returns whether another may follow. */
RT_BLOCKS static bool serve_next(struct rt *rt, struct connection *connection)
{
    const struct replica_message *request = &connection->request;
    rt_set_patience(rt, connection->line->stream, IDLE_NS);
    enum rt_error err = replica_line_read(connection->line, &connection->request);
    if (err != RT_OK && err != RT_INVALID) {
        return false;
    }
    rt_set_patience(rt, connection->line->stream, REPLICA_LINE_TIMEOUT_NS);
    struct verdict verdict = {REPLICA_HTTP_GARBLED, REASON(BAD_DATA, "a request arrived garbled")};
    if (err == RT_OK && request->op != REPLICA_OP_ANSWER && request->length == 0 &&
        request->life < UINT32_MAX) {
        verdict = serve_request(connection);
    }
    err = answer(connection, verdict);
    if (connection->site != NULL) {
        site_unref(connection->site);
        connection->site = NULL;
    }
    for (uint32_t i = 0; i < rt_copy_depth(rt, 1); i++) {
        batch_clear(rt, &connection->batches[i]);
    }
    rt_free(rt, connection->body.bytes);
    connection->body = (struct encoder){0};
    connection->body_has_hashes = false;
    if (err == RT_OK && !is_accepted(verdict)) {
        replica_line_drain(connection->line);
    }
    return err == RT_OK && is_accepted(verdict);
}

/* Serves the requests on a connection until it ends, and then frees it. */
static void serve(struct rt *rt, void *context)
{
    struct connection *connection = context;
    bool goes_on = true;
    while (goes_on) {
        goes_on = serve_next(rt, connection);
    }
    connection->service->connections--;
    replica_line_free(connection->line);
    rt_free(rt, connection);
}

void site_accept(struct rt *rt, void *context)
{
    struct replica_service *service = context;
    struct rt_stream *stream = NULL;
    struct rt_address peer;
    /* The loop lasts for as long as the node runs. */
    while (rt_accept(rt, service->listener, RT_FOREVER, &stream, &peer) == RT_OK) {
        struct replica_line *line = replica_line_new(rt, stream, "");
        struct connection *connection =
            rt_alloc(rt, sizeof *connection + rt_copy_depth(rt, 1) * sizeof *connection->batches);
        if (line != NULL && connection != NULL && service->connections < CONNECTIONS_MAX) {
            connection->service = service;
            connection->line = line;
            if (spawn_detached(rt, "replica", serve, connection)) {
                service->connections++;
                continue;
            }
        }
        replica_line_free(line);
        rt_free(rt, connection);
    }
}

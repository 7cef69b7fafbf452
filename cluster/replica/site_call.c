/* cluster/replica/site_call.c - asks other sites, at whichever of their nodes acts for them. */
#include "cluster/replica/site.h"

#include "cluster/base/format.h"
#include "rt/basics.h"
#include "rt/reason.h"

#include <string.h>

#define CONNECT_NS (10 * RT_S)

enum rt_error site_call_hear(struct site_call *call)
{
    struct replica_message *answer = &call->answer;
    enum rt_error err = replica_line_read(call->line, answer);
    if (err != RT_OK || answer->op != REPLICA_OP_ANSWER) {
        *answer = (struct replica_message){0};
        return err != RT_OK ? err : RT_INVALID;
    }
    return answer->status <= REPLICA_HTTP_OK ? RT_OK : RT_DENIED;
}

enum rt_error site_call_ask(struct site_call *call, struct replica_message request)
{
    const struct site *site = call->site;
    if (site->closed) {
        return RT_CANCELLED;
    }
    format_text(request.vm, sizeof request.vm, "%s", site->vm->name);
    request.version = call->own.version;
    request.site = call->own.site;
    request.life = call->own.life;
    memcpy(request.claims, call->own.claims, sizeof request.claims);
    request.disks = site->relation->digest;
    enum rt_error err = replica_line_write(call->line, &request, NULL);
    return err == RT_OK ? site_call_hear(call) : err;
}

RT_BLOCKS static void prepare(struct site_call *call, struct site *site, uint32_t peer)
{
    RT_ASSERT(site->rt, peer < REPLICA_SITES_MAX);
    *call = (struct site_call){.site = site, .peer = peer, .epoch = site->sender.epoch};
    site_tell(site, &call->own);
}

/* Returns whether the answer came from the node that acts for the peer. */
static bool has_found_site(const struct site_call *call, enum rt_error err)
{
    return err == RT_OK || (err == RT_DENIED && call->answer.status != REPLICA_HTTP_OTHER_NODE);
}

/* Connects to one node of the peer site, sends the request and reads the answer. If that node acts
 * for the site, remembers it and merges the claims in its answer. */
RT_BLOCKS static enum rt_error ask_node(struct site_call *call, uint32_t node,
                                        struct replica_message request)
{
    struct site *site = call->site;
    const struct replica_site *other = &site->vm->sites[call->peer];
    struct rt_stream *stream = NULL;
    enum rt_error err =
        rt_connect(site->rt, other->addresses[node], rt_now(site->rt) + CONNECT_NS, &stream);
    if (err != RT_OK) {
        return err;
    }
    call->line = replica_line_new(site->rt, stream, other->name);
    err = call->line != NULL ? site_call_ask(call, request) : RT_NO_MEMORY;
    if (has_found_site(call, err)) {
        site->relation->last_address[call->peer] = node;
        site_hear(site, &call->answer);
    }
    return err;
}

enum rt_error site_call_begin(struct site_call *call, struct site *site, uint32_t peer,
                              struct replica_message request)
{
    uint32_t first = site->relation->last_address[peer];
    uint32_t count = site->vm->sites[peer].address_count;
    enum rt_error err = RT_UNREACHABLE;
    prepare(call, site, peer);
    for (uint32_t i = 0; i < count && !has_found_site(call, err); i++) {
        site_call_end(call);
        err = ask_node(call, (first + i) % count, request);
    }
    return err;
}

void site_call_end(struct site_call *call)
{
    replica_line_free(call->line);
    call->line = NULL;
}

const char *site_call_why(const struct site_call *call, enum rt_error err,
                          char out[REPLICA_REASON_BYTES])
{
    const char *name = call->site->vm->sites[call->peer].name;
    if (err == RT_DENIED && call->answer.status > REPLICA_HTTP_OK) {
        char why[REPLICA_REASON_BYTES];
        format_reason(why, sizeof why, (uint32_t)call->answer.cause, call->answer.reason);
        return format_text(out, REPLICA_REASON_BYTES, REASON(WRONG_STATE, "%s refuses: %s"), name,
                           why);
    }
    if (err == RT_TIMED_OUT || err == RT_UNREACHABLE || err == RT_REFUSED) {
        return format_text(out, REPLICA_REASON_BYTES, REASON(UNREACHABLE, "%s does not answer"),
                           name);
    }
    return format_text(out, REPLICA_REASON_BYTES, REASON(UNREACHABLE, "sending to %s failed: %s"),
                       name, site_error_text(err));
}

/* ---- all at once ---- */

/* The state of a survey, shared with one task for each queried node. The tasks may outlive the
 * survey, so the last user frees it. */
struct poll {
    struct site *site;
    uint32_t users;
    uint32_t awaited[REPLICA_SITES_MAX]; /* nodes that may yet answer for the site */
    enum rt_error error;
    struct site_survey found;
    struct rt_condition changed;
    struct question {
        struct poll *poll;
        uint32_t peer, node;
    } questions[];
};

static void leave_poll(struct rt *rt, struct poll *poll)
{
    if (--poll->users == 0) {
        site_unref(poll->site);
        rt_free(rt, poll);
    }
}

/* The task that asks one node for its status. */
static void put_question(struct rt *rt, void *context)
{
    const struct question *question = context;
    struct poll *poll = question->poll;
    struct site_call call;
    prepare(&call, poll->site, question->peer);
    enum rt_error err =
        ask_node(&call, question->node, (struct replica_message){.op = REPLICA_OP_STATUS});
    site_call_end(&call);
    poll->awaited[call.peer]--;
    poll->found.answers[call.peer] |= err == RT_OK;
    poll->found.runs_vm[call.peer] |= err == RT_OK && call.answer.running != 0;
    poll->error = err == RT_NO_MEMORY ? err : poll->error;
    rt_signal(rt, &poll->changed);
    leave_poll(rt, poll);
}

/* Returns whether a site that has not answered may still do so. */
static bool is_open(const struct poll *poll)
{
    bool is_awaited = false;
    for (uint32_t peer = 0; peer < REPLICA_SITES_MAX; peer++) {
        is_awaited |= poll->awaited[peer] > 0 && !poll->found.answers[peer];
    }
    return is_awaited;
}

/* Returns how many nodes of `peer` a survey of `peers` queries. */
static uint32_t nodes_of(const struct site *site, uint32_t peers, uint32_t peer)
{
    bool is_asked = (peers >> peer & 1) != 0 && peer != site->vm->site;
    return is_asked ? site->vm->sites[peer].address_count : 0;
}

enum rt_error site_survey(struct site *site, uint32_t peers, struct site_survey *out)
{
    /* CONNECT_NS and the line's timeout bound the wait. */
    return site_survey_until(site, peers, RT_FOREVER, out);
}

enum rt_error site_survey_until(struct site *site, uint32_t peers, rt_time deadline,
                                struct site_survey *out)
{
    struct rt *rt = site->rt;
    uint32_t count = 0;
    for (uint32_t peer = 0; peer < site->vm->site_count; peer++) {
        count += nodes_of(site, peers, peer);
    }
    struct poll *poll = rt_alloc(rt, sizeof *poll + count * sizeof *poll->questions);
    if (poll == NULL) {
        return RT_NO_MEMORY;
    }

    poll->site = site_ref(site);
    poll->users = 1;
    struct question *question = poll->questions;
    for (uint32_t peer = 0; peer < site->vm->site_count; peer++) {
        for (uint32_t node = 0; node < nodes_of(site, peers, peer); node++, question++) {
            *question = (struct question){poll, peer, node};
            bool is_put = spawn_detached(rt, "replica", put_question, question);
            poll->users += is_put;
            poll->awaited[peer] += is_put;
            poll->error = is_put ? poll->error : RT_NO_MEMORY;
        }
    }

    while (is_open(poll) && rt_now(rt) < deadline) {
        site_wait(rt, &poll->changed, deadline);
    }

    enum rt_error err = poll->error;
    *out = poll->found;
    leave_poll(rt, poll);
    return err;
}

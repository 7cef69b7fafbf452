#include "tests/viz/history/told.h"

#include "sim/assert.h"

#include <inttypes.h>
#include <stdlib.h>

/* "1.040462947", or "-" for an instant that has not come. */
static const char *at(sim_time time, char out[32])
{
    if (time == SIM_NEVER) {
        return "-";
    }
    snprintf(out, 32, "%" PRId64 ".%09" PRId64, time / SIM_S, time % SIM_S);
    return out;
}

static const char *machine(const struct history *history, uint32_t number)
{
    return number == SIM_NONE ? "-" : history->machines[number].name;
}

static const char *vm(const struct history *history, uint32_t number)
{
    return number == SIM_NONE ? "-" : history->vms[number].name;
}

static const char *action(const struct history *history, uint32_t number)
{
    return number == SIM_NONE ? "-" : history->actions[number].name;
}

static void tell_machines(FILE *out, const struct history *history, bool all)
{
    char from[32];
    for (uint32_t i = 0; i < history->machine_count; i++) {
        const struct history_machine *m = &history->machines[i];
        fprintf(out, "%s %s: %" PRIu64 " bytes, %u cores, %u samples\n",
                m->is_client ? "client" : "node", m->name, m->memory_bytes, m->cores,
                m->load_count);
        for (uint32_t j = 0; j < m->power_count; j++) {
            fprintf(out, "    %s %s\n", at(m->power[j].at, from), m->power[j].word);
        }
        for (uint32_t j = 0; all && j < m->load_count; j++) {
            fprintf(out, "    %s busy %" PRId64 " used %" PRIu64 "\n", at(m->load[j].at, from),
                    m->load[j].busy_ns, m->load[j].memory_used_bytes);
        }
    }
}

static void tell_links(FILE *out, const struct history *history, bool all)
{
    char from[32];
    for (uint32_t i = 0; i < history->network_count; i++) {
        fprintf(out, "network %s: %" PRIu64 " bit/s\n", history->networks[i].name,
                history->networks[i].rate_bps);
    }
    for (uint32_t i = 0; i < history->link_count; i++) {
        const struct history_link *link = &history->links[i];
        fprintf(out, "link %s: %s %s %s %s, %" PRIu64 " bit/s, %s\n", link->name,
                machine(history, link->machine), vm(history, link->vm),
                link->sends ? "sends to" : "receives from",
                link->network == SIM_NONE ? "-" : history->networks[link->network].name,
                link->rate_bps, link->use_count > 0 ? "used" : "not used");
        for (uint32_t j = 0; j < link->state_count; j++) {
            fprintf(out, "    %s %s\n", at(link->states[j].at, from), link->states[j].word);
        }
        for (uint32_t j = 0; all && j < link->use_count; j++) {
            const struct history_use *use = &link->use[j];
            fprintf(out, "    %s %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 " lost %u\n",
                    at(use->at, from), use->bytes[0], use->bytes[1], use->bytes[2],
                    use->bytes[3] + use->bytes[4], use->lost);
        }
    }
}

static void tell_vms(FILE *out, const struct history *history, bool all)
{
    static const char *const kinds[] = {"arrives", "runs", "paused", "left"};
    char from[32], until[32];
    for (uint32_t i = 0; i < history->vm_count; i++) {
        const struct history_vm *v = &history->vms[i];
        fprintf(out, "VM %s: %" PRIu64 " pages, announced %u times\n", v->name, v->pages,
                v->announced_count);
        for (uint32_t j = 0; j < v->stay_count; j++) {
            const struct history_stay *stay = &v->stays[j];
            fprintf(out, "    %s to %s: instance %" PRIu64 " on %s %s\n", at(stay->from, from),
                    at(stay->until, until), stay->instance, machine(history, stay->machine),
                    kinds[stay->kind]);
        }
        for (uint32_t j = 0; all && j < v->work_count; j++) {
            fprintf(out, "    %s done %" PRId64 "\n", at(v->work[j].at, from), v->work[j].done_ns);
        }
        if (v->io_done + v->io_failed > 0) {
            fprintf(out, "    disks: %" PRIu64 " requests done, %" PRIu64 " failed\n", v->io_done,
                    v->io_failed);
        }
        for (uint32_t j = 0; j < v->stall_count; j++) {
            fprintf(out, "    %s to %s: waits for its disks\n", at(v->stalls[j].from, from),
                    at(v->stalls[j].until, until));
        }
        for (uint32_t j = 0; all && j < v->io_count; j++) {
            const struct history_io *io = &v->io[j];
            fprintf(out, "    %s %u done, %u failed, %" PRIu64 " %" PRIu64 " %" PRId64 "\n",
                    at(io->at, from), io->done, io->failed, io->read_bytes, io->written_bytes,
                    io->longest_ns);
        }
    }
}

static void tell_disks(FILE *out, const struct history *history, bool all)
{
    char from[32];
    for (uint32_t i = 0; i < history->disk_count; i++) {
        const struct history_disk *disk = &history->disks[i];
        fprintf(out, "disk %s: %s in %s, %s\n", disk->name, disk->model,
                recording_origin(history->recording, disk->owner),
                disk->use_count > 0 ? "used" : "not used");
        for (uint32_t j = 0; all && j < disk->use_count; j++) {
            const struct history_disk_use *use = &disk->use[j];
            fprintf(out, "    %s %" PRId64 " %" PRIu64 " %" PRIu64 "\n", at(use->at, from),
                    use->busy_ns, use->read_bytes, use->written_bytes);
        }
    }
}

static void tell_move(FILE *out, const struct history *history, const struct history_move *move)
{
    char a[32], b[32], c[32], d[32], e[32];
    fprintf(out,
            "migration %s of %s, %s to %s: ordered %s, %s to %s, paused %s to %s, %s: %s; %s\n",
            action(history, move->action), vm(history, move->vm), machine(history, move->source),
            machine(history, move->target), at(move->ordered, a), at(move->from, b),
            at(move->until, c), at(move->paused, d), at(move->resumed, e),
            move->completed ? "completed" : "not completed", move->how, move->rule);
    for (uint32_t i = 0; i < move->step_count; i++) {
        fprintf(out, "    %s %s\n", at(move->steps[i].at, a), move->steps[i].name);
    }
    for (uint32_t i = 0; i < move->round_count; i++) {
        const struct history_round *round = &move->rounds[i];
        fprintf(out, "    %s to %s round %u%s: %" PRIu64 " pages, %" PRIu64 " written\n",
                at(round->from, a), at(round->until, b), round->number, round->last ? ", last" : "",
                round->pages, round->dirtied_pages);
    }
    for (uint32_t i = 0; i < move->stage_count; i++) {
        fprintf(out, "    %s %s by %s\n", at(move->stages[i].at, a), move->stages[i].name,
                machine(history, move->stages[i].machine));
    }
}

static void tell_traffic(FILE *out, const struct history *history, bool all)
{
    char from[32];
    for (uint32_t i = 0; i < history->probe_count; i++) {
        const struct history_probe *probe = &history->probes[i];
        fprintf(out, "%s %s from %s to %s: %u, %u lost\n", probe->is_ping ? "pings" : "requests",
                action(history, probe->action), machine(history, probe->from),
                vm(history, probe->vm), probe->try_count,
                probe->try_count > 0 ? probe->tries[probe->try_count - 1].lost : 0);
        for (uint32_t j = 0; all && j < probe->try_count; j++) {
            const struct history_try *try = &probe->tries[j];
            fprintf(out, "    %s %u: %" PRId64 ", lost %u%s\n", at(try->at, from), try->number,
                    try->took_ns, try->lost, try->given_up ? " with it" : "");
        }
    }
    for (uint32_t i = 0; i < history->video_count; i++) {
        const struct history_video *video = &history->videos[i];
        fprintf(out, "video %s: %u changes\n", action(history, video->action), video->buffer_count);
        for (uint32_t j = 0; j < video->buffer_count; j++) {
            if (all || video->buffer[j].stalled) {
                fprintf(out, "    %s %" PRId64 "%s\n", at(video->buffer[j].at, from),
                        video->buffer[j].left_ns, video->buffer[j].stalled ? ", stalled" : "");
            }
        }
    }
}

void told(FILE *out, const struct history *history, bool all)
{
    static const char *const verdicts[] = {"held", "failed", "unknown"};
    char from[32], until[32];
    fprintf(out, "%s: %s at %s, %u events\n", history->scenario_name,
            history->complete ? history->verdict : "goes on", at(history->end, from),
            history->event_count);
    tell_machines(out, history, all);
    tell_links(out, history, all);
    tell_vms(out, history, all);
    tell_disks(out, history, all);
    for (uint32_t i = 0; i < history->action_count; i++) {
        const struct history_action *a = &history->actions[i];
        fprintf(out, "action %s (%s): %s to %s%s%s\n", a->name, a->what, at(a->from, from),
                at(a->until, until), a->how[0] != 0 ? ", " : "", a->how);
    }
    for (uint32_t i = 0; i < history->fault_count; i++) {
        const struct history_fault *fault = &history->faults[i];
        fprintf(out, "fault %s: %s to %s, %s\n", action(history, fault->action),
                at(fault->from, from), at(fault->until, until), fault->words);
    }
    for (uint32_t i = 0; i < history->move_count; i++) {
        tell_move(out, history, &history->moves[i]);
    }
    tell_traffic(out, history, all);
    for (uint32_t i = 0; i < history->mark_count; i++) {
        const struct history_mark *mark = &history->marks[i];
        fprintf(out, "%s %s: %s at %s, %s\n", mark->is_oracle ? "oracle" : "expectation",
                mark->text, verdicts[mark->verdict], at(mark->at, from), mark->actual);
    }
}

char *told_text(const struct history *history, bool all)
{
    char *text = NULL;
    size_t length = 0;
    FILE *out = open_memstream(&text, &length);
    SIM_ASSERT(out != NULL);
    told(out, history, all);
    fclose(out);
    return text;
}

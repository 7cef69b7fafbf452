/* report/storage/report_shares.c - file servers in the report: takeovers, and VMs that waited for a share. */
#include "checks/judge/storage/judge_shares.h"
#include "language/storage/scenario_shares.h"
#include "language/vms/scenario_vms.h"
#include "report/sections.h"

/* Reports which controller last took over the shares of a file server, if any did. */
static void tell_server(const struct teller *teller, uint32_t san)
{
    const struct judge_file_server *server = judge_file_server(teller->judge, san);
    struct report_text text = {0};
    if (server->takeovers == 0) {
        return;
    }
    report_add(&text, "%s took over the shares of %s",
               teller->scenario->controllers[server->controller].name,
               teller->scenario->sans[san].label.shown);
    if (server->takeovers > 1) {
        report_add(&text, ", in the last of %u takeovers", server->takeovers);
    }
    teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_NONE});
    sentences_last(teller->sentences)->is_news = true;
}

/* Adds a sentence about the VMs for which `is_meant` holds. It names the first VM, counts the
 * others, and ends with `one` or `several`. */
static void tell_vms(const struct teller *teller, bool (*is_meant)(const struct judge_share_vm *),
                     const char *one, const char *several)
{
    struct report_text text = {0};
    uint32_t count = 0;
    for (uint32_t i = 0; i < teller->scenario->vm_count; i++) {
        if (is_meant(judge_share_vm(teller->judge, i)) && count++ == 0) {
            report_add_subject(&text, teller->scenario->vms[i].label.shown);
        }
    }
    if (count > 1) {
        report_add(&text, " and %u other VM%s", count - 1, count > 2 ? "s" : "");
    }
    if (count > 0) {
        report_add(&text, " %s", count > 1 ? several : one);
        teller_say_as(teller, &text, (struct sentence_traits){.harm = HARM_INTERRUPTION});
    }
    for (uint32_t i = 0; i < teller->scenario->vm_count; i++) {
        if (is_meant(judge_share_vm(teller->judge, i))) {
            teller_explain(teller, teller->scenario->vms[i].label.shown, PROPERTIES_OF_DOWNTIME);
        }
    }
}

static bool lacked_room(const struct judge_share_vm *vm)
{
    return vm->pauses > 0 && vm->lacked_room;
}

static bool lacked_share(const struct judge_share_vm *vm)
{
    return vm->pauses > 0 && !vm->lacked_room;
}

static void tell(const struct teller *teller)
{
    for (uint32_t i = teller->scenario->array_count; i < teller->scenario->san_count; i++) {
        tell_server(teller, i);
    }
    tell_vms(teller, lacked_room, "was paused because its share was full",
             "were paused because their shares were full");
    tell_vms(teller, lacked_share, "was paused because it had lost its share",
             "were paused because they had lost their shares");
}

const struct report_section report_section_shares = {.title = "Shares", .tell = tell};

#include "records/guest_records.h"

#include "guests/agent/wire.h"
#include "sim/basics.h"

__extension__ const struct record_kind guest_record_kinds[GUEST_RECORDS] = {
    RECORD_ROWS(GUEST_RECORD_LIST)};

bool guest_assertion_fails(const struct guest_assertion_fields *said)
{
    return said->hit &&
           (said->kind == GUEST_UNREACHABLE || (said->kind == GUEST_ALWAYS && !said->condition));
}

bool guest_assertion_is_met(const struct guest_assertion_fields *said)
{
    return said->hit &&
           (said->kind == GUEST_REACHABLE || (said->kind == GUEST_SOMETIMES && said->condition));
}

const char *guest_signal_name(int64_t status)
{
    static const char *const names[] = {
        "SIGHUP",  "SIGINT",    "SIGQUIT", "SIGILL",  "SIGTRAP", "SIGABRT", "SIGBUS",  "SIGFPE",
        "SIGKILL", "SIGUSR1",   "SIGSEGV", "SIGUSR2", "SIGPIPE", "SIGALRM", "SIGTERM", "SIGSTKFLT",
        NULL,      NULL,        NULL,      NULL,      NULL,      NULL,      NULL,      "SIGXCPU",
        "SIGXFSZ", "SIGVTALRM", "SIGPROF", NULL,      "SIGIO",   "SIGPWR",  "SIGSYS"};
    return status > 128 && status <= 128 + (int64_t)ARRAY_LENGTH(names) ? names[status - 129]
                                                                        : NULL;
}

const char *guest_state_words(int64_t state)
{
    static const char *const words[] = {
        "is being set up", "could not be set up", "starts",     "",
        "is ready",        "has ended",           "was killed", "has finished"};
    return words[state];
}

bool guest_state_is_end(int64_t state)
{
    return state == AGENT_ENDED || state == AGENT_WAS_KILLED || state == AGENT_DONE;
}

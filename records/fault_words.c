#include "records/fault_words.h"

#include "base/quantity.h"
#include "records/fault_kinds.h"

#include <stdio.h>
#include <string.h>

#define NO_VALUE QUANTITY_KINDS

/* A verb in three forms, then the value, where the kind has one, and what comes behind it. An `@` says whose. */
static const struct words {
    const char *verbs[3];
    enum quantity_kind unit;
    const char *behind;
} words_of[FAULT_KINDS] = {
    [FAULT_DOWN] = {{"was down", "is down", "are down"}, NO_VALUE, ""},
    [FAULT_LOSS] = {{"lost ", "loses ", "lose "}, QUANTITY_SHARE, " of @ frames"},
    [FAULT_DELAY] = {{"took ", "takes ", "take "}, QUANTITY_TIME, " longer"},
    [FAULT_RATE] = {{"carried only ", "carries only ", "carry only "}, QUANTITY_RATE, ""},
    [FAULT_QUEUE] = {{"had queues of ", "has queues of ", "have queues of "}, QUANTITY_SIZE, ""},
    [FAULT_CRASH] = {{"lost power", "has no power", "have no power"}, NO_VALUE, ""},
    [FAULT_FREEZE] = {{"froze", "hangs", "hang"}, NO_VALUE, ""},
    [FAULT_REBOOT] = {{"was restarted", "restarts", "restart"}, NO_VALUE, ""},
    [FAULT_FLAP] = {{"flapped", "flaps", "flap"}, NO_VALUE, ""},
    [FAULT_BURSTS] = {{"lost", "loses", "lose"}, NO_VALUE, " frames in bursts"},
    [FAULT_DUPLICATE] = {{"doubled ", "doubles ", "double "}, QUANTITY_SHARE, " of @ frames"},
    [FAULT_CORRUPT] = {{"damaged ", "damages ", "damage "}, QUANTITY_SHARE, " of @ frames"},
    [FAULT_CORRUPT_REPAIRED] = {{"changed ", "changes ", "change "},
                                QUANTITY_SHARE,
                                " of @ frames with valid checksums"},
    [FAULT_REORDER] = {{"had ", "has ", "have "}, QUANTITY_SHARE, " of @ frames reordered"},
    [FAULT_JITTER] = {{"took up to ", "takes up to ", "take up to "}, QUANTITY_TIME, " longer"},
    [FAULT_BLACK_HOLE] = {{"dropped packets longer than ", "drops packets longer than ",
                           "drop packets longer than "},
                          QUANTITY_SIZE,
                          ""},
    [FAULT_RING] = {{"had a receive ring of ", "has a receive ring of ", "have receive rings of "},
                    QUANTITY_COUNT,
                    ""},
    [FAULT_STALL] = {{"took nothing from @ receive ring", "takes nothing from @ receive ring",
                      "take nothing from @ receive rings"},
                     NO_VALUE,
                     ""},
    [FAULT_HANG] = {{"hung", "hangs", "hang"}, NO_VALUE, ""},
    [FAULT_RESET] = {{"was reset", "is reset", "are reset"}, NO_VALUE, ""},
    [FAULT_CLAIMS] = {{"claimed", "claims", "claim"}, NO_VALUE, " the address of another machine"},
    [FAULT_FORGET] = {{"forgot", "forgets", "forget"}, NO_VALUE, " all addresses"},
    [FAULT_TABLE] = {{"had a table of ", "has a table of ", "have tables of "}, QUANTITY_COUNT, ""},
    [FAULT_STALE] = {{"learnt", "learns", "learn"}, NO_VALUE, " nothing"},
    [FAULT_LOSE_ANNOUNCEMENTS] = {{"lost ", "loses ", "lose "},
                                  QUANTITY_SHARE,
                                  " of the announcements"},
    [FAULT_REPEAT_ANNOUNCEMENTS] = {{"repeated each announcement ", "repeats each announcement ",
                                     "repeat each announcement "},
                                    QUANTITY_COUNT,
                                    " times"},
    [FAULT_PARTITION] = {{"could not", "cannot", "cannot"}, NO_VALUE, " reach each other"},
    [FAULT_CLOCK_STEP] = {{"had @ wall clock stepped by ", "has @ wall clock stepped by ",
                           "have @ wall clocks stepped by "},
                          QUANTITY_TIME,
                          ""},
    [FAULT_CLOCK_OFFSET] = {{"had a wall clock that was off by ",
                             "has a wall clock that is off by ",
                             "have wall clocks that are off by "},
                            QUANTITY_TIME,
                            ""},
    [FAULT_CLOCK_DRIFT] = {{"had a clock that drifted by ", "has a clock that drifts by ",
                            "have clocks that drift by "},
                           QUANTITY_DRIFT,
                           ""},
    [FAULT_CLOCK_STROBE] = {{"had a wall clock that jumped by ", "has a wall clock that jumps by ",
                             "have wall clocks that jump by "},
                            QUANTITY_TIME,
                            " and back"},
    [FAULT_STEAL] = {{"had ", "has ", "have "}, QUANTITY_SHARE, " of @ processor time stolen"},
    [FAULT_SLOW] = {{"lacked ", "lacks ", "lack "}, QUANTITY_SHARE, " of @ processors' speed"},
    [FAULT_TCP_RESET] = {{"were reset", "has connections reset", "have connections reset"},
                         NO_VALUE,
                         ""},
    [FAULT_TCP_BLIND_RESET] = {{"were sent resets", "is sent resets", "are sent resets"},
                               NO_VALUE,
                               " with a guessed sequence number"},
    [FAULT_TCP_HALF_OPEN] = {{"were forgotten", "has connections forgotten",
                              "have connections forgotten"},
                             NO_VALUE,
                             " by an end"},
    [FAULT_TCP_REFUSE] = {{"were refused", "has new connections refused",
                           "have new connections refused"},
                          NO_VALUE,
                          ""},
    [FAULT_TCP_HANG] = {{"got no answer", "has new connections unanswered",
                         "have new connections unanswered"},
                        NO_VALUE,
                        ""},
    [FAULT_TCP_DROP] = {{"lost a segment", "loses a segment", "lose a segment"}, NO_VALUE, ""},
    [FAULT_TCP_STALL] = {{"stalled", "has connections stalled", "have connections stalled"},
                         NO_VALUE,
                         ""},
    [FAULT_DISK_LATENCY] = {{"took ", "takes ", "take "},
                            QUANTITY_TIME,
                            " longer for each request"},
    [FAULT_DISK_STALL] = {{"was stuck", "is stuck", "are stuck"}, NO_VALUE, ""},
    [FAULT_DISK_DEAD] = {{"was dead", "is dead", "are dead"}, NO_VALUE, ""},
    [FAULT_DISK_THROTTLE] = {{"moved only ", "moves only ", "move only "}, QUANTITY_RATE, ""},
    [FAULT_READ_ERRORS] = {{"failed ", "fails ", "fail "}, QUANTITY_SHARE, " of @ reads"},
    [FAULT_WRITE_ERRORS] = {{"failed ", "fails ", "fail "}, QUANTITY_SHARE, " of @ writes"},
    [FAULT_FLUSH_ERRORS] = {{"failed ", "fails ", "fail "}, QUANTITY_SHARE, " of @ flushes"},
    [FAULT_ROT] = {{"flipped a bit in ", "flips a bit in ", "flip a bit in "},
                   QUANTITY_SHARE,
                   " of @ reads"},
    [FAULT_TORN_WRITES] = {{"tore ", "tears ", "tear "}, QUANTITY_SHARE, " of @ writes"},
    [FAULT_PHANTOM_WRITES] = {{"dropped ", "drops ", "drop "},
                              QUANTITY_SHARE,
                              " of @ writes silently"},
    [FAULT_MISDIRECTED_WRITES] = {{"misplaced ", "misplaces ", "misplace "},
                                  QUANTITY_SHARE,
                                  " of @ writes"},
    [FAULT_STALE_READS] = {{"had ", "has ", "have "}, QUANTITY_SHARE, " of @ reads stale"},
    [FAULT_LYING_FLUSHES] = {{"pretended ", "pretends ", "pretend "},
                             QUANTITY_SHARE,
                             " of @ flushes"},
    [FAULT_BUSY] = {{"answered BUSY to ", "answers BUSY to ", "answer BUSY to "},
                    QUANTITY_SHARE,
                    " of @ commands"},
    [FAULT_TASK_SET_FULL] = {{"answered TASK SET FULL to ", "answers TASK SET FULL to ",
                              "answer TASK SET FULL to "},
                             QUANTITY_SHARE,
                             " of @ commands"},
    [FAULT_LOST_REPLIES] = {{"lost ", "loses ", "lose "}, QUANTITY_SHARE, " of @ replies"},
    [FAULT_FAIL_OVER] = {{"was told to hand over to its other controller",
                          "hands over to its other controller",
                          "hand over to their other controllers"},
                         NO_VALUE,
                         ""},
    [FAULT_TARGET_RESET] = {{"had @ target reset", "has @ target reset", "have @ targets reset"},
                            NO_VALUE,
                            ""},
    [FAULT_MEMORY_PRESSURE] = {{"withheld ", "withholds ", "withhold "},
                               QUANTITY_SHARE,
                               " of @ memory from VMs"},
    [FAULT_FAILED_ALLOCATIONS] = {{"failed ", "fails ", "fail "},
                                  QUANTITY_SHARE,
                                  " of @ memory allocations"},
    [FAULT_MEMORY_ERROR] = {{"had", "has", "have"}, NO_VALUE, " an uncorrectable memory error"},
    [FAULT_SERVICE_CRASH] = {{"ran", "runs", "run"}, NO_VALUE, " without @ cluster service"},
    [FAULT_CALL_FAILS] = {{"had", "has", "have"}, NO_VALUE, " a call that failed"},
    [FAULT_CALL_HANGS] = {{"had", "has", "have"}, NO_VALUE, " a call that hung"},
    [FAULT_STORE_ERRORS] = {{"failed ", "fails ", "fail "},
                            QUANTITY_SHARE,
                            " of the writes to @ store"},
    [FAULT_STORE_FULL] = {{"had", "has", "have"}, NO_VALUE, " no room in @ store"},
    [FAULT_STORE_LATENCY] = {{"took ", "takes ", "take "},
                             QUANTITY_TIME,
                             " longer to write to @ store"},
    [FAULT_KILL] = {{"had", "has", "have"}, NO_VALUE, " @ software killed"},
    [FAULT_PAUSE] = {{"had", "has", "have"}, NO_VALUE, " @ software paused"},
    [FAULT_DISK_FULL] = {{"had", "has", "have"}, NO_VALUE, " a full disk"},
    [FAULT_DAMAGE] = {{"had", "has", "have"}, NO_VALUE, " a file damaged"},
    [FAULT_WATCHDOG_FAILS] = {{"had", "has", "have"}, NO_VALUE, " a broken watchdog"},
    [FAULT_FENCE_DELAY] = {{"took ", "takes ", "take "}, QUANTITY_TIME, " longer to be fenced"},
    [FAULT_FENCE_FAILS] = {{"had", "has", "have"}, NO_VALUE, " a broken fence device"},
    [FAULT_FENCE_LIES] = {{"had", "has", "have"}, NO_VALUE, " a fence device without effect"},
    [FAULT_PREEMPT] = {{"had threads preempted by up to ", "has threads preempted by up to ",
                        "have threads preempted by up to "},
                       QUANTITY_TIME,
                       ""},
    [FAULT_STUTTER] = {{"stuttered by up to ", "stutters by up to ", "stutter by up to "},
                       QUANTITY_TIME,
                       ""},
};

/* Appends words, with `whose` in place of an `@`. */
static void add(char out[FAULT_WORDS_BYTES], const char *text, const char *whose)
{
    size_t used = strlen(out), before = strcspn(text, "@");
    snprintf(out + used, FAULT_WORDS_BYTES - used, "%.*s%s%s", (int)before, text,
             text[before] != 0 ? whose : "", text[before] != 0 ? text + before + 1 : "");
}

const char *fault_words(int64_t kind, int64_t value, enum fault_tense tense, const char *whose,
                        char out[FAULT_WORDS_BYTES])
{
    char figure[QUANTITY_TEXT_BYTES];
    out[0] = 0;
    if (kind < 0 || kind >= FAULT_KINDS || words_of[kind].behind == NULL) {
        add(out, tense == FAULT_DID ? "had" : tense == FAULT_DOES ? "has" : "have", whose);
        add(out, " a fault", whose);
        return out;
    }
    const struct words *words = &words_of[kind];
    add(out, words->verbs[tense], whose);
    if (words->unit != NO_VALUE) {
        add(out, quantity_print(words->unit, value, figure), whose);
    }
    add(out, words->behind, whose);
    return out;
}

bool fault_strikes_once(int64_t kind)
{
    static const enum fault_kind instants[] = {
        FAULT_REBOOT,    FAULT_RESET,        FAULT_FORGET,          FAULT_CLOCK_STEP,
        FAULT_DAMAGE,    FAULT_TCP_RESET,    FAULT_TCP_BLIND_RESET, FAULT_TCP_HALF_OPEN,
        FAULT_FAIL_OVER, FAULT_TARGET_RESET, FAULT_MEMORY_ERROR,    FAULT_TCP_DROP};
    for (size_t i = 0; i < sizeof instants / sizeof *instants; i++) {
        if (kind == (int64_t)instants[i]) {
            return true;
        }
    }
    return false;
}

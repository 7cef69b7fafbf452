/* tests/cluster/members/test_cases.c - tables of what a cluster does under faults and orders. */
#include "tests/cluster/members/cluster_run.h"

#include <criterion/criterion.h>

/* clang-format off */
static const struct cluster_case heartbeats[] = {
    {"one node is a cluster", 1, "",
     FAULT("2s", "machine: n1, reboot: true"), "3s",
     FINALLY("c.quorum and n1.removals == 1"), NULL},
    {"sixteen nodes form at once", 16, "witness: array/witness",
     "", "20ms",
     FINALLY("each(n*.quorum) and c.view == 16"), NULL},
    {"the next network takes over", 3, "",
     FAULT("5s", "switch: beat, crash: true, for: 20s"), "30s",
     ALWAYS("each(n*.quorum)") SOMETIME("c.broken-networks == 1")
     FINALLY("c.elections == 1 and c.broken-networks == 0"), "and used lan"},
    {"a network fails in one direction", 3, "",
     FAULT("5s", "link: n1/beat, loss: 100%, direction: from"), "30s",
     ALWAYS("each(n*.quorum)") FINALLY("c.elections == 1"), NULL},
    {"a network with the role none is no fallback", 3, "networks: {lan: none}",
     FAULT("5s", "switch: beat, crash: true, for: 20s"), "45s",
     FINALLY("each(n*.quorum) and each(n*.removals == 0)") FINALLY("c.without-quorum > 15s"),
     "it needed 2 of the 3 votes"},
    {"a short outage costs no lease", 5, "",
     FAULT("5s", "link: n*/*, down: true, for: 3s"), "30s",
     ALWAYS("each(n*.quorum)"), "kept its quorum"},
    {"a fifth of all frames is lost", 5, "",
     FAULT("1s", "link: n*/*, loss: 20%, direction: to"), "5min",
     ALWAYS("each(n*.quorum)"), NULL},
    {"a slow network costs no lease", 3, "",
     FAULT("1s", "link: n*/*, jitter: 200ms"), "2min",
     ALWAYS("each(n*.quorum)"), NULL},
    {"the leader cannot receive", 3, "",
     CUT("5s", "n2, n3", "n1", ", one-way: true"), "30s",
     ALWAYS("n2.quorum and n3.quorum") FINALLY("n1.fenced"), NULL},
    {"a follower cannot receive", 3, "",
     CUT("5s", "n1, n2", "n3", ", one-way: true"), "30s",
     FINALLY("n3.fenced and c.elections == 1"), NULL},
    {"only the leader is out of reach", 3, "",
     CUT("5s", "n1", "n2", ""), "60s",
     FINALLY("n2.removals == 1 and c.elections == 1"), NULL},
    {"a drifting clock is reported", 3, "",
     FAULT("40s", "machine: n2, clock-drift: 5000ppm"), "80s",
     ALWAYS("each(n*.quorum)"), "ppm faster than that of n1"},
    {"the leader waits longer for a slow clock", 3, "",
     FAULT("1s", "machine: n3, clock-drift: -400000ppm") CUT("10s", "n3", "n1, n2", ""), "25s",
     ALWAYS("not (n3.fenced and n3.quorum)") FINALLY("n3.fenced"), "ppm slower"},
    {"so does the fast successor of a slow leader", 3, "",
     FAULT("1s", "machine: n1, clock-drift: -300000ppm")
     FAULT("1s", "machine: n2, clock-drift: 500000ppm") CUT("10s", "n1", "n2, n3", ""), "25s",
     ALWAYS("not (n1.fenced and n1.quorum)") FINALLY("n1.fenced"), NULL},
    {"wall clocks do not matter", 3, "",
     FAULT("5s", "machine: n1, clock-strobe: -5h"), "30s",
     ALWAYS("each(n*.quorum)"), NULL},
};

static const struct cluster_case membership[] = {
    {"a quick reboot is a new incarnation", 3, "volumes: {v: array/data}",
     FAULT("5s", "machine: n2, reboot: true"), "7s",
     FINALLY("each(n*.quorum) and n2.removals == 1"), "because it had rebooted"},
    {"the leader hangs for a minute", 3, "volumes: {v: array/data}",
     FAULT("5s", "machine: n1, freeze: true, for: 1min"), "70s",
     ALWAYS("n2.quorum") SOMETIME("n1.fenced") FINALLY("each(n*.quorum) and c.leader == n2"),
     NULL},
    {"a node is back after days", 3, "heartbeat: 1min",
     FAULT("5min", "machine: n1, crash: true, for: 72h"), "73h",
     ALWAYS("n2.quorum") FINALLY("each(n*.quorum)"), NULL},
    {"all lose power", 4, "witness: array/witness, volumes: {v: array/data}",
     FAULT("5s", "machine: [n*, array], crash: true, for: 10s"), "20s",
     FINALLY("each(n*.quorum) and each(n*.removals == 1)"), NULL},
    {"another node fences for a leader without storage", 3, "volumes: {v: array/data}",
     FAULT("2s", "link: n1/san, down: true") CRASH("20s", "n3"), "28s",
     FINALLY("n3.fenced and c.leader == n1"), NULL},
    {"nobody can fence", 3, "volumes: {v: array/data}",
     CRASH("2s", "array") CRASH("5s", "n3"), "60s",
     FINALLY("not n3.fenced and n3.membership == down"), "could not fence n3"},
    {"the leader is evicted", 3, "volumes: {v: array/data}",
     AT("5s", "evict: n1"), "40s",
     ALWAYS("n2.quorum") FINALLY("n1.membership == evicted and c.votes == 2")
     FINALLY("c.view == 2 and not n1.quorum"), NULL},
    {"one of two is evicted and added again", 2, "",
     AT("5s", "evict: n1") AT("20s", "join: n1"), "25s",
     ALWAYS("n2.quorum") SOMETIME("c.votes == 1") FINALLY("each(n*.quorum) and c.votes == 2"),
     NULL},
    {"a node was evicted while it was off", 3, "",
     CRASH("2s", "n3") AT("10s", "evict: n3") START("20s", "n3"), "50s",
     FINALLY("not n3.quorum and c.view == 2"), "its sender was evicted"},
    {"an evicted node wins an election", 2, "",
     AT("5868ms", "evict: n2") FAULT("5913ms", "machine: n1, crash: true, for: 5879ms")
     FAULT("14499ms", "machine: n1, freeze: true, for: 10251ms"), "40s",
     FINALLY("n1.quorum and c.leader == n1"), NULL},
    {"eviction needs quorum", 2, "",
     CRASH("2s", "n2") AT("10s", "evict: n2, as: e"), "11s",
     FINALLY("e.outcome == refused"), "no other node of c has quorum"},
    {"a cluster grows from one node", 3, "joins-later: [n2, n3]",
     AT("10s", "join: n2") AT("10s", "join: n3") CRASH("20s", "n1"), "40s",
     SOMETIME("c.votes == 1 and n2.membership == absent") FINALLY("c.quorum and c.votes == 3"),
     NULL},
    {"an isolated node returns", 3, "version: 2016",
     CUT("5s", "n3", "n1, n2", ", for: 200s"), "210s",
     FINALLY("each(n*.quorum) and n3.removals == 0"), "n3 was isolated in c from 15 s"},
    {"isolation ends", 3, "version: 2016",
     CRASH("5s", "n3"), "256s",
     FINALLY("n3.fenced"), "removed n3 at 4 min 15 s"},
    {"quarantine ends by itself", 3, "quarantine: {threshold: 3, duration: 1min}",
     FAULT("5s", "machine: n3, crash: true, for: 10s")
     FAULT("25s", "machine: n3, crash: true, for: 10s")
     FAULT("45s", "machine: n3, crash: true, for: 10s"), "115s",
     FINALLY("each(n*.quorum)"), "n3 was quarantined by c from 50 s"},
    {"join ends a quarantine", 3, "quarantine: 3",
     FAULT("5s", "machine: n3, crash: true, for: 10s")
     FAULT("25s", "machine: n3, crash: true, for: 10s")
     FAULT("45s", "machine: n3, crash: true, for: 10s") AT("80s", "join: n3"), "82s",
     SOMETIME("n3.membership == quarantined") FINALLY("each(n*.quorum)"), NULL},
    {"a step of the clock does not end a quarantine", 3, "quarantine: 3",
     FAULT("5s", "machine: n3, crash: true, for: 10s")
     FAULT("25s", "machine: n3, crash: true, for: 10s")
     FAULT("45s", "machine: n3, crash: true, for: 10s")
     FAULT("60s", "machine: n1, clock-step: 5h"), "80s",
     FINALLY("n3.membership == quarantined"), NULL},
    {"nor does a step or a new leader prolong it", 5, "quarantine: {threshold: 3, duration: 1min}",
     FAULT("5s", "machine: n3, crash: true, for: 10s")
     FAULT("25s", "machine: n3, crash: true, for: 10s")
     FAULT("45s", "machine: n3, crash: true, for: 10s")
     FAULT("60s", "machine: n*, clock-step: -5h") CRASH("80s", "n1"), "115s",
     FINALLY("n3.quorum"), NULL},
    {"a quarter of the nodes is quarantined at most", 5, "quarantine: 1",
     FAULT("5s", "machine: [n4, n5], crash: true, for: 10s"), "20s",
     FINALLY("count(n*.membership == quarantined) == 1"), NULL},
};

static const struct cluster_case witnesses[] = {
    {"the leader defends the disk", 2, "witness: array/witness",
     CUT("5s", "n1", "n2", ""), "2min",
     ALWAYS("n1.quorum") FINALLY("n2.fenced and c.elections == 1"), NULL},
    {"the share restarts during a cut", 2, "witness: share",
     CUT("5s", "n1", "n2", "") FAULT("20.1s", "machine: share, reboot: true"), "1min",
     ALWAYS("n1.quorum") FINALLY("c.elections == 1"), NULL},
    {"the share refuses a node with an old database", 2, "witness: share",
     CRASH("5s", "n2") CRASH("20s", "n1") FAULT("22s", "machine: share, reboot: true")
     START("25s", "n2"), "1min",
     FINALLY("not c.quorum"), NULL},
    {"the disk brings that node up to date", 2, "witness: array/witness",
     CRASH("5s", "n2") CRASH("20s", "n1, array") START("22s", "array") START("25s", "n2"), "40s",
     FINALLY("n2.quorum and n1.fenced"), NULL},
    {"the witness knows no more than a slow node", 2, "witness: share",
     FAULT("2s", "link: n2/*, delay: 100ms") AT("5s", "join: n2")
     FAULT("5.05s", "link: n2/*, down: true, for: 200ms") CRASH("5.05s", "n1"), "30s",
     ALWAYS("n2.quorum"), NULL},
    {"the half with the witness wins", 4, "witness: share",
     CUT("5s", "n1, n2", "n3, n4, share", ""), "30s",
     ALWAYS("n3.quorum and n4.quorum") FINALLY("n1.fenced and n2.fenced"), NULL},
    {"a leader without a majority gives up the disk", 4, "witness: array/witness",
     CRASH("2s", "n4") CUT("15s", "n1", "n2, n3", ""), "35s",
     FINALLY("n2.quorum and n1.fenced"), NULL},
    {"the disk loses replies", 2, "witness: array/witness",
     FAULT("2s", "lun: array/witness, lost-replies: 10%, for: 1min") CUT("5s", "n1", "n2", ""),
     "2min",
     FINALLY("count(n*.quorum) == 1"), NULL},
    {"a failed witness is reported", 2, "witness: share",
     CRASH("5s", "share"), "20s",
     ALWAYS("each(n*.quorum)") FINALLY("c.witness.state == offline"),
     "could not reach its witness share"},
    {"disk-only stops without the disk", 3, "witness: array/witness, quorum: disk-only",
     CRASH("5s", "array"), "20s",
     FINALLY("not c.quorum"), "the only vote, that of the witness"},
};

static const struct cluster_case votes[] = {
    {"nodes without a vote do not count", 5, "no-vote: [n1, n2]",
     CRASH("5s", "n1, n2, n3"), "30s",
     ALWAYS("n5.quorum and c.votes == 3"), NULL},
    {"the tie-breaker keeps one half alive", 4, "quorum: dynamic",
     CUT("5s", "n1, n2", "n3, n4", ""), "30s",
     ALWAYS("n1.quorum") FINALLY("n3.fenced"), NULL},
    {"loses-ties chooses the half", 4, "quorum: dynamic, witness: share, loses-ties: n1",
     CRASH("2s", "share") CUT("15s", "n1, n2", "n3, n4", ""), "40s",
     ALWAYS("n3.quorum") FINALLY("n1.fenced and c.witness.votes == 0"), NULL},
    {"votes return with their owners", 4, "quorum: dynamic, witness: share",
     FAULT("2s", "machine: [share, n1], crash: true, for: 20s"), "30s",
     SOMETIME("c.votes == 3") FINALLY("c.votes == 5"), NULL},
    {"the last node standing must start first", 3, "quorum: dynamic",
     CRASH("5s", "n3") CRASH("15s", "n2") CRASH("25s", "n1") START("26s", "n2") START("26s", "n3")
     START("50s", "n1"), "55s",
     FINALLY("each(n*.quorum) and c.votes == 3"), "no quorum from 25.000 s to 50."},
    {"a forced quorum replaces a living majority", 3, "volumes: {v: array/data}",
     CUT("5s", "n3", "n1, n2", ", for: 40s") AT("20s", "force-quorum: n3"), "60s",
     SOMETIME("c.forced and n3.quorum")
     FINALLY("each(n*.quorum) and not c.forced and c.votes == 3"), "member/n3"},
    {"both halves are forced", 2, "volumes: {v: array/data}",
     CUT("5s", "n1", "n2", ", for: 40s") AT("15s", "force-quorum: n2")
     AT("25s", "force-quorum: n1"), "60s",
     FINALLY("each(n*.quorum) and c.votes == 2"), NULL},
    {"a forced quorum survives a reboot", 3, "",
     CRASH("2s", "n1, n2") AT("10s", "force-quorum: n3") FAULT("20s", "machine: n3, reboot: true"),
     "30s",
     FINALLY("c.forced and c.quorum"), "discarded no change"},
    {"an evicted node is forced after a reboot", 3, "",
     AT("2s", "evict: n3") FAULT("10s", "machine: n3, reboot: true")
     AT("15s", "force-quorum: n3"), "30s",
     FINALLY("each(n*.quorum) and not c.forced"), NULL},
    {"an order succeeds only when it has taken effect", 3, "volumes: {v: array/data}",
     AT("2s", "evict: n2, as: e") AT("15s", "join: n2, as: j") CRASH("30s", "n1, n2")
     AT("45s", "force-quorum: n3, as: f"), "60s",
     "  - {within: 0s, after: e.outcome == succeeded, holds: n2.membership == evicted}\n"
     "  - {within: 0s, after: j.outcome == succeeded, holds: n2.membership == up}\n"
     "  - {within: 0s, after: f.outcome == succeeded, holds: n3.quorum}\n", NULL},
    {"a node with quorum is not forced", 3, "",
     AT("2s", "force-quorum: n3, as: f"), "3s",
     FINALLY("f.outcome == refused"), NULL},
};
/* clang-format on */

static void run_all(const struct cluster_case *cases, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        cluster_run(&cases[i]);
    }
}

Test(cases, heartbeats)
{
    run_all(heartbeats, sizeof heartbeats / sizeof heartbeats[0]);
}

Test(cases, membership)
{
    run_all(membership, sizeof membership / sizeof membership[0]);
}

Test(cases, witnesses)
{
    run_all(witnesses, sizeof witnesses / sizeof witnesses[0]);
}

Test(cases, votes)
{
    run_all(votes, sizeof votes / sizeof votes[0]);
}

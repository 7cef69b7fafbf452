#!/usr/bin/env bash
# Migrations that a program in a guest reports, and built-in programs among an image's files, under Debian's Linux.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir root || exit 1
cat >root/say <<'END'
say() { orrery-report "{\"migration\": \"inner\", $1}"; }
begin() { say '"to": "a2", "memory": 4096000, "service": "idle"'; }
round() { sleep 0.1 && say "\"round\": {\"pages\": $1, \"bytes\": $(($1 * 4096)), \"dirty-pages\": $2$3}"; }
step() { say "\"step\": \"$1\""; }
hold() { orrery-report "{\"$1\": \"inner\"}"; }
move() {
    hold holds && begin && step pre-copy && round 1000 200 ', "predicted-downtime-ns": 7000000' && round 200 30
    hold releases && step stop-copy && round 10 20 && step post-copy && step recover && round 20 0
    say '"outcome": "succeeded"'
}
mistakes() {
    step pre-copy
    say '"to": "node2", "memory": 1' && say '"to": "a2"' && orrery-report '{"migration": "iner"}'
    begin && step precopy && round -1 0 && round 1 0 ', "zero": 1' && say '"outcome": "done"'
}
END
cat >root/qmp <<'END'
says() { orrery-report "{\"orrery_qemu\": 0, \"service\": ${service:-null}, \"says\": $1}"; }
answer() { says "{\"id\": $1, \"return\": {$2}}"; }
event() { line="{\"event\": \"$1\", \"data\": {$2}}" && says "$line"; }
sent() { answer "$line" "\"ram\": {\"normal\": $1, \"transferred\": $(($1 * 4096))}"; }
status() { event MIGRATION "\"status\": \"$1\""; }
answer '"name"' '"name": "Web.example"'
awaits() { answer '"status"' '"status": "inmigrate"'; }
listens() {
    awaits && status setup && answer "$line" '"socket-address": [{"port": "49152"}]'
    nc -l -p 49152 -e wc
}
sends() {
    event RESUME && status setup && status active && seq 30000 | nc a2 49152
    event MIGRATION_PASS '"pass": 2' && sent 100
    event STOP && status pre-switchover && sent 120 && status device && status completed && sent 130
}
END
# The cluster brings the oracles that count the migrations of nodes.
cat >world.yaml <<'END'
networks: {lan: 10Gbit/s}
nodes: {node1..node3: {memory: 1GiB, nics: [lan], disks: [2GiB]}}
clusters: {all: {nodes: [node1, node2, node3]}}
images: {small: {folder: root, files: [{program: checker, to: /checker}]}}
resources: {inner: {}}
vms:
  a1..a2: {node: node1..node2, memory: 96MiB, nics: [lan], guest: {image: small, services: {idle: {run: exec sleep 1000}}}}
end: {after-last: 1s}
END
expect_exit 2 "$orrery" check world.yaml --set 'images.small.files=[{program: cheker, to: /c}]'
expect_said checker
expect_exit 2 "$orrery" check world.yaml --set 'images.small.files=[{program: checker, text: x, to: /c}]'
expect_said "neither 'from' nor 'text'"
build_images world.yaml

cat >move.yaml <<END
extends: world.yaml
timeline:
  - {when: each(a*.ready), exec: {vm: a1, run: . /say; move}}
  - {when: a2.ready, exec: {vm: a2, run: md5sum /checker | grep $(md5sum <"$root/guests/images/checker" | cut -c 1-32)}, as: same}
  - {when: inner.migration.step == post-copy, exec: {vm: a2, run: . /say; hold holds}}
expect:
  - same.status == 0
  - inner.migration.outcome == succeeded and inner.migration.rounds == 2 and inner.migration.recoveries == 1
  - inner.migration.pages-sent == 1230 and inner.migration.bytes-sent == 4920KiB
  - inner.migration.downtime == 100ms +- 10% and inner.migration.total-time == 400ms +- 10%
END
expect_exit 0 "$orrery" run move.yaml --html move.html --record move.orr
for row in '1 +1000 .* 200 +7.00 ms' '2 +200 .* 30 +-' 'final +10 .*' 'post-copy +20 .*'; do
    grep -qE "^ *$row$" out || fail "no row '$row': $(<out)"
done
grep -q 'Rounds of inner' move.html || fail 'the rounds are not drawn'
expect_exit 0 "$orrery" explain move.orr
expect_said 'migration of inner'

cat >wrong.yaml <<'END'
extends: world.yaml
timeline:
  - {when: a1.ready, exec: {vm: a1, run: . /say; hold holds; mistakes}, as: wrong}
  - {when: wrong.end, fault: {machine: a1, kill: true, for: 1ms}}
expect: [inner.migration.outcome == in-doubt, inner.migration.rounds == 0]
END
expect_exit 0 "$orrery" run wrong.yaml --record wrong.orr
expect_exit 0 "$orrery" export wrong.orr --what guest.refused --jsonl -
[[ $(grep -c migration out) == 8 ]] || fail "not all 8 mistakes are refused: $(<out)"

# The observer of QEMU, with the lines that its relay would send. software-libvirt.sh has a real QEMU.
cat >observed.yaml <<'END'
extends: world.yaml
resources: {inner: {domain: Web.example}}
timeline:
  - {when: each(a*.ready), exec: {vm: a2, run: . /qmp; listens}}
  - {output: {vm: a2, has: MIGRATION setup}, delay: 100ms, exec: {vm: a1, run: . /qmp; sends}, as: sent}
  - {when: sent.end, exec: {vm: $resumes, run: . /qmp; status completed; event RESUME}}
vary: {resumes: [a1, a2]}
expect:
  - inner.holder == $resumes and inner.migration.rounds == 2 and inner.migration.pages-sent == 130
  - (inner.moves == 1 and inner.migration.outcome == succeeded) or (inner.moves == 0 and inner.migration.outcome == failed)
END
expect_exit 0 "$orrery" run observed.yaml --cell resumes=a1
expect_exit 0 "$orrery" run observed.yaml --cell resumes=a2 --record observed.orr
expect_exit 0 "$orrery" export observed.orr --what sample.link --jsonl -
jq -se 'map(.migration_bytes) | add > 100000' out >/dev/null || fail "no traffic counts as migration: $(tail -n 3 out)"

# A guest that lacks pages has not survived, whichever end shows that.
cat >stalls.yaml <<'END'
extends: world.yaml
resources: {inner: {domain: Web.example, survives: 500ms}}
timeline:
  - {when: each(a*.ready), exec: {vm: a2, run: . /qmp; awaits}, as: awaits}
  - {when: awaits.end, exec: {vm: a1, run: . /qmp; event RESUME; status setup; event STOP; status postcopy-active}, as: switches}
  - {when: switches.end, exec: {vm: a2, run: . /qmp; event RESUME}, as: resumes}
  - {when: resumes.end, exec: $breaks}
vary: {breaks: {destination: {vm: a2, run: . /qmp; status postcopy-paused}, source: {vm: a1, run: . /qmp; says null}}}
END
for end in source destination; do
    expect_exit 5 "$orrery" run stalls.yaml --cell breaks=$end
    expect_said 'inner stalled'
done

# A guest that loses its state has not survived either. Without `survives`, a crash is a caveat.
cat >crashes.yaml <<'END'
extends: world.yaml
resources: {inner: {domain: Web.example, survives: 500ms}}
timeline: [{when: each(a*.ready), exec: {vm: a1, run: . /qmp; event RESUME; $then}}]
vary:
  then:
    panics: event GUEST_PANICKED
    resets: event RESET '"reason":"guest-reset"'
    boots: says null; . /qmp; event RESUME
    reverts: says null; . /qmp; awaits; event RESUME
    restores: event STOP; says null; . /qmp; awaits; event RESUME
    crashes: says null
    quits: event SHUTDOWN; says null
    sleeps: event SUSPEND
    wakes: event SUSPEND; event WAKEUP
    hangs: says false
    recovers: says false; says true
    hangs-and-ends: says false; says null
END
for row in 'panics inner panicked' 'resets inner reset itself' 'boots inner was booted anew' 'sleeps inner stopped' \
    'reverts inner ended with its QEMU' 'hangs inner hung with its QEMU' 'hangs-and-ends inner stopped'; do
    expect_exit 5 "$orrery" run crashes.yaml --cell "then=${row%% *}"
    expect_said "${row#* }"
done
for cell in wakes restores recovers; do
    expect_exit 0 "$orrery" run crashes.yaml --cell then=$cell
done

# QEMU also runs a guest that hangs, so something else has to check the guest.
expect_exit 4 "$orrery" run crashes.yaml --cell then=wakes --strict
expect_said unchecked-guest/inner
expect_exit 4 "$orrery" run crashes.yaml --cell then=wakes --strict --set 'vms.a1..a2.guest.healthy=exit 0'
expect_said 'no output of it'

# A guest on a bridge has to answer the check. Here a1 plays that guest, with another MAC address.
cat >bridged.yaml <<'END'
extends: world.yaml
resources: {inner: {domain: Web.example, survives: 500ms}}
timeline:
  - when: each(a*.ready)
    exec: {vm: a1, run: ". /qmp; event RESUME; ip link set eth0 address 52:54:00:00:00:01 && ping -c 1 a2 && sleep 1"}
    as: boot
  - when: boot.end
    workload: {vm: a2, every: 200ms, for: 500ms, add: "echo {value} >>/run/set", list: "ping -c 1 $asks >/dev/null && cat /run/set"}
vary: {asks: [a1, localhost]}
END
expect_exit 0 "$orrery" run bridged.yaml --cell asks=a1 --strict
expect_exit 4 "$orrery" run bridged.yaml --cell asks=localhost --strict --set 'vms.a1..a2.guest.healthy=exit 0'
expect_said 'no answer of it'

# The hosts in the sentence are those of the last migration alone. A failed command is told once.
cat >twice.yaml <<'END'
extends: world.yaml
timeline:
  - {when: each(a*.ready), exec: {vm: a1, run: . /say; move; move; hold holds; sleep 9, timeout: 2s}, as: both, outcome: failed}
END
expect_exit 0 "$orrery" run twice.yaml
expect_said 'the last of 2 migrations of inner, this one from a1 to a2,'
[[ $(sed '/^$/,$d' out | grep -cw both) == 1 ]] || fail "the command is not told once: $(<out)"

# A QEMU may end with a service that a fault kills.
cat >killed.yaml <<'END'
extends: world.yaml
resources: {inner: {domain: Web.example, survives: 500ms}}
timeline:
  - {when: each(a*.ready), exec: {vm: a1, run: service=0; . /qmp; event RESUME}, as: runs}
  - {when: runs.end, fault: {machine: a1, kill: true, for: 1ms}}
  - {when: runs.end, delay: 10ms, exec: {vm: a1, run: . /qmp; says null; . /qmp; awaits; event RESUME}}
END
expect_exit 0 "$orrery" run killed.yaml

# Only the QEMU that runs the guest has to answer, and its silence does not outlast its host.
cat >silent.yaml <<'END'
extends: world.yaml
resources: {inner: {domain: Web.example, survives: 500ms}}
timeline:
  - {when: each(a*.ready), exec: {vm: a1, run: . /qmp; event RESUME}, as: runs}
  - {when: runs.end, exec: {vm: a2, run: . /qmp; awaits; says false}}
END
expect_exit 0 "$orrery" run silent.yaml
cat >silent.yaml <<'END'
extends: world.yaml
resources: {inner: {domain: Web.example, survives: 500ms}}
timeline:
  - {when: each(a*.ready), exec: {vm: a1, run: service=0; . /qmp; event RESUME; says false}, as: hangs}
  - {when: hangs.end, fault: {machine: a1, kill: true, for: 1ms}}
  - {when: hangs.end, delay: 10ms, exec: {vm: a2, run: . /qmp; event RESUME}}
END
expect_exit 0 "$orrery" run silent.yaml

sed -i 's/, survives: 500ms//' crashes.yaml killed.yaml
for cell in panics crashes; do
    expect_exit 1 "$orrery" run crashes.yaml --cell then=$cell
    expect_said 'inner panicked, reset itself or'
done
expect_exit 0 "$orrery" run crashes.yaml --cell then=quits --set 'expect=[inner.holders == 0]'
! grep -q panicked out || fail "an announced end counts as a crash: $(<out)"
expect_exit 0 "$orrery" run killed.yaml --strict

# A workload counts the faults that are listed after it, as soon as they begin.
cat >added.yaml <<'END'
extends: world.yaml
timeline:
  - {when: w.start, fault: {link: node3/lan, loss: 100%, for: 1ms}}
  - {when: a1.ready, workload: {vm: a1, every: 100ms, for: 500ms, add: "echo {value} >>/run/set", list: cat /run/set}, as: w}
  - {when: w.start, delay: 200ms, fault: {link: node3/lan, loss: 100%, for: 1ms}, as: added}
  - {when: w.added-faults == 1, exec: {vm: a2, run: . /say; hold holds}, as: noticed}
expect: [w.added-faults == 1, noticed.start == added.start]
END
expect_exit 0 "$orrery" run added.yaml

#!/usr/bin/env bash
# A fault that never starts or affects nothing has a caveat, and the same fault at work has none.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh

expect_caveats() { # NAMES WORLD ITEMS [EXPECTATION]
    local found
    echo "{extends: $2, timeline: [$3], expect: [${4:-}]}" >it.yaml
    found=$("$orrery" run it.yaml --json - | grep -oE '(idle|unstarted)-fault/[a-z0-9]+' | sort -u)
    [[ $found == "$1" ]] || fail "$3: expected '$1', but got '$found'"
}

# Tries each effect on a target at which it affects nothing, and on one at which it does.
expect_each() { # WORLD IDLE-TARGET BUSY-TARGET EFFECT...
    for effect in "${@:4}"; do
        expect_caveats idle-fault/f "$1" "{at: 1s, as: f, fault: {$2, $effect, for: 1s}}"
        expect_caveats '' "$1" "{at: 1s, as: f, fault: {$3, $effect, for: 1s}}"
    done
}

cat >hosts.yaml <<'YAML'
networks: {lan: 1Gbit/s, spare: 1Gbit/s}
sans:
  array: {portals: [lan], controllers: 2, disks: [64MiB], luns: {used: 16MiB}}
  shelf: {portals: [lan], controllers: 2, disks: [64MiB], luns: {unused: 16MiB}}
nodes: {n1..n4: {memory: 16MiB, nics: [lan, spare]}}
clients: {user: {nics: [lan]}}
vms:
  web: {node: n1, memory: 256KiB, nics: [lan]}
  db: {node: n1, memory: 256KiB, disks: [{size: 1MiB, place: array/used}], guest: {io: [{writes: 50%, rate: 40/s}]}}
timeline:
  - {at: 0s, power: {machine: n4, do: crash}}
  - {at: 0s, power: {machine: shelf, do: crash}}
  - {at: 1100ms, live-migrate: {vm: web, to: n2, over: [lan]}, as: move}
end: {at: 3s}
YAML
expect_each hosts.yaml 'link: n2/spare' 'link: n2/lan' {down,stall,hang}': true' {loss,duplicate,corrupt,corrupt-repaired,reorder}': 100%' \
    {delay,jitter}': 1ms' 'rate: 100Mbit/s' 'queue: 16KiB' 'ring: 8' 'black-hole: 576B' 'flap: {down: 500ms, up: 1s}' 'bursts: {begin: 50%, end: 50%}'
expect_each hosts.yaml 'link: n2/lan, frames: tcp port 6060' 'link: n2/lan, frames: tcp port 6600' 'loss: 100%'
expect_each hosts.yaml 'switch: spare' 'switch: lan' {crash,reboot,stale}': true' 'table: 1' 'lose-announcements: 100%' 'repeat-announcements: 2'
expect_each hosts.yaml 'between: n3, and: user' 'between: n1, and: n2' 'partition: true' 'delay: 1ms'
expect_each hosts.yaml 'connection: {from: n1, to: n2, port: 6060}' 'connection: {from: n1, to: n2, port: 6600}' tcp-{refuse,hang}': true'
expect_each hosts.yaml 'machine: n4' 'machine: n3' {crash,freeze,reboot}': true' clock-{step,offset,strobe}': 1s' {slow,memory-pressure}': 50%'
expect_each hosts.yaml 'machine: n3' 'machine: n1' {memory-error,store-full}': true' {failed-allocations,store-errors}': 100%' 'store-latency: 1ms'
expect_each hosts.yaml 'machine: shelf' 'machine: array' {fail-over,target-reset}': true'
expect_each hosts.yaml 'lun: shelf/unused' 'lun: array/used' {busy,task-set-full,lost-replies}': 100%'
expect_each hosts.yaml 'disk: shelf/disk1' 'disk: array/disk1' {stuck,dead}': true' 'latency: 1ms' 'throttle: 8Mbit/s' {read,write}'-errors: 100%'

expect_caveats unstarted-fault/f hosts.yaml '{when: move.rounds == 9, as: f, fault: {machine: n1, crash: true}}'
expect_exit 4 "$orrery" run it.yaml
expect_exit 0 "$orrery" run it.yaml --set 'accept=[unstarted-fault/f]'
expect_caveats unstarted-fault/f hosts.yaml '{when: move.end, delay: 1h, as: f, power: {machine: n1, do: crash}}'
expect_caveats idle-fault/f hosts.yaml '{at: 1s, fault: {link: n2/lan, down: true}}, {at: 1050ms, as: f, fault: {link: n2/lan, rate: 1Mbit/s}}'
on_frozen_host='{at: 1s, fault: {machine: n1, freeze: true, for: TIME}}, {at: 1050ms, as: f, fault: {machine: db, freeze: true, for: 1s}}'
expect_caveats idle-fault/f hosts.yaml "${on_frozen_host/TIME/1500ms}"
expect_caveats '' hosts.yaml "${on_frozen_host/TIME/500ms}"
expect_caveats idle-fault/f hosts.yaml '{at: 1s, as: f, power: {machine: n4, do: crash}}'
# These are sound: one repetition hits, no hit is expected, a VM is cut off, and an outage is prolonged.
expect_caveats '' hosts.yaml '{at: 500ms, every: 550ms, times: 3, as: f, fault: {link: n2/lan, loss: 100%, frames: tcp port 6600, for: 100ms}}'
expect_caveats '' hosts.yaml '{at: 1s, as: f, fault: {link: n2/spare, down: true}}' 'f.hits == 0'
expect_caveats '' hosts.yaml '{at: 2900ms, as: f, fault: {link: n2/lan, down: true}}'
expect_caveats '' hosts.yaml '{at: 1s, fault: {machine: n3, crash: true, for: 1s}}, {at: 1500ms, as: f, fault: {machine: n3, crash: true}}'
expect_caveats '' hosts.yaml '{at: 1s, shut-down: {machine: n3, for: 1s}}, {at: 1500ms, as: f, fault: {machine: n3, crash: true}}'
expect_caveats '' hosts.yaml '{at: 1600ms, fault: {link: n2/lan, down: true, for: 300ms}}, {at: 1700ms, as: f, fault: {link: n2/lan, hang: true, for: 1s}}'
# The frames that this delay holds arrive after its end.
expect_caveats '' hosts.yaml '{at: 1s, as: f, fault: {link: n2/lan, delay: 1s, for: 200ms}}'

# ---- in guests ----

expect_exit 0 "$orrery" image world.yaml
echo '{extends: world.yaml, end: {at: 2s}}' >guests.yaml
for effect in kill pause; do
    expect_caveats idle-fault/f guests.yaml "{at: 0s, as: f, fault: {machine: db, $effect: true, for: 1us}}"
    expect_caveats '' guests.yaml "{when: db.ready, as: f, fault: {machine: db, $effect: true, for: 100ms}}"
done

#!/usr/bin/env bash
# Tests that a run takes the work of its guests from the cache, and that no state of the cache changes a result.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
unset ORRERY_TRANSLATOR
expect_exit 2 env ORRERY_STATE_CACHE=of "$orrery" --version
(($(df --output=avail -B 1G "$scratch" | tail -n 1) > 6)) || skip 'the cache keeps nothing on so full a disk'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/bin finding || exit 1
cat >root/bin/store <<'END'
[ $# = 0 ] || [ ! -e log ] || kill -ABRT $$
i=0
while [ $i -lt 3000 ]; do i=$((i + 1)); done
echo start >>log
head -c 8 /dev/urandom >/tmp/ready
[ $# = 0 ] || exec sleep 1000
while sleep 0.02; do echo $((i += 1)) >>log; done
END
cat >world.yaml <<'END'
networks: {lan: 10Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan], disks: [2GiB]}}
images: {plain: {folder: root}}
vms:
  db:
    node: node1
    memory: 96MiB
    nics: [lan]
    disks: [64MiB]
    guest: {image: plain, commit-interval: 5s, services: {store: {run: sh /bin/store, ready: test -e /tmp/ready}}}
end: {at: 1500ms}
END
build_images world.yaml
mkdir cache && ln -s "$(realpath "$ORRERY_IMAGES/names")" cache/names
export ORRERY_IMAGES=$scratch/cache ORRERY_STATE_CACHE=verbose
states=$ORRERY_IMAGES/states

# A scenario of this name counts as a finding.
write() { # ITEMS
    echo "{extends: ../world.yaml, timeline: [$1]}" >finding/minimal.yaml
}
note_executed() { # FILE WITH STANDARD ERROR
    executed=$(sed -n 's/^The guests have executed \([0-9]*\) instructions.*/\1/p' "$1")
}
run() { # OPTION...
    "$orrery" run finding/minimal.yaml --record run.orr --json run.json "$@" >run.txt 2>said
    (($? <= 1)) || fail "the run has not ended well: $(<said)"
    note_executed said
    cat run.orr run.json run.txt >results
}
note_expected() { # OPTION...
    ORRERY_STATE_CACHE=off run "$@"
    mv results expected
}
# Runs with the cache. CONDITION is arithmetic on the count of instructions that were executed.
expect_same() { # WHAT CONDITION OPTION...
    run "${@:3}"
    cmp -s results expected || fail "$1: the cache has changed a result"
    (($2)) || fail "$1: $executed instructions were executed, of $all"
}
hit='executed < all / 50' start_hit='executed < all * 3 / 4' miss='executed > all * 3 / 4' all=0

restore() {
    rm -r "$states" && cp -r whole "$states"
}
flip() { # FILE
    printf '\xa5\x5a' | dd of="$1" bs=1 seek=$(($(stat -c %s "$1") / 2)) conv=notrunc status=none
}
# Runs another timeline with the states of the first one, and then with its own.
expect_other() { # WHAT CONDITION ITEMS
    restore
    write "$3"
    note_expected
    expect_same "$1" "$2"
    expect_same "$1, again" "$hit"
}
look() { # CONDITION OPTION...
    local command=("$orrery" debug finding --vm db --run 'cat /proc/uptime log; od /tmp/ready' "${@:2}")
    ORRERY_STATE_CACHE=off "${command[@]}" >without 2>said
    "${command[@]}" >with 2>said
    note_executed said
    [[ -s with ]] || fail "debug ${*:2} shows nothing: $(<said)"
    cmp -s with without || fail "debug ${*:2} shows something else with the cache: $(<with)"
    (($1)) || fail "debug ${*:2} has executed $executed instructions, of $all"
}

# The start of the service and the last command each take about half of the instructions.
ping='{at: 900ms, ping: {from: node2, to: db, count: 3}}'
plain="$ping, {at: 1s, exec: {vm: db, run: 'sync; seq 3000 | sh -c \"while read x; do :; done\"'}}"
write "$plain"
note_expected
[[ ! -e $states ]] || fail 'a state was saved although that is switched off'
expect_same cold 'executed > 0'
all=$executed
expect_same warm "$hit"
cp -r "$states" whole
files=("$states"/*)
[[ ${#files[@]} == 2 ]] || fail "the start and the rest are in ${#files[@]} files"
flip "${files[0]}" && truncate -s -1 "${files[1]}"
expect_same 'with damaged files' 'executed == all'
chmod o+w "${files[@]}"
expect_same 'with files that anybody may write' 'executed == all'
look 'executed < all / 20'
look 'executed > 0' --at 1ms

# This run leaves the journal within an instruction.
expect_other 'a kill at a call' "$start_hit" \
    '{call: {machine: db, name: write, object: /data/log, from: 1s}, fault: {machine: db, kill: true, for: 1s}}'
write "$plain"
note_expected
expect_same 'after a run that has branched off' "$hit"

# The search keeps what the first run of its finding needs. This service cannot start twice.
rm -r "$states"
cat >searched.yaml <<'END'
extends: world.yaml
vms: {db: {guest: {services: {store: {run: sh /bin/store once}}}}}
END
expect_exit 5 "$orrery" fuzz searched.yaml --faults machine --jobs 1 --runs 10 --fail-fast --no-shrink
expect_exit 5 "$orrery" run findings/*/plan.yaml
note_executed out
((executed < all / 4)) || fail "the first run of a finding has executed $executed instructions"
expect_exit 0 "$orrery" debug findings/*/ --vm db --run true
note_executed out
((executed < all / 4)) || fail "the debugger has executed $executed instructions of a guest that is not ready"

# A search pays once for its start, with the set-up, and for its run without faults. The disk is slow,
# so requests are in progress wherever a segment ends.
rm -r "$states"
cat >served.yaml <<'END'
extends: world.yaml
nodes: {node1..node2: {disks: [{size: 2GiB, latency: 5ms}]}}
vms: {db: {guest: {services: {store: {run: 'touch /tmp/ready; dd if=/dev/zero of=busy bs=4k count=500 oflag=direct; exec sleep 1000'}}}}}
timeline:
  - {when: db.ready, as: table, exec: {vm: db, run: 'seq 6000 | while read x; do :; done'}}
  - when: table.end
    as: writes
    workload: {vm: db, servers: db, for: 1s, every: 50ms, add: 'echo {value} >>/data/set', list: cat /data/set}
end: {at: null, when: writes.end, at-most: 1min}
expect: [writes.lost == 0]
END
# Sets `executed` to the count of the search's own process, in which the start runs.
search() { # FOLDER OPTION...
    rm -rf findings
    expect_exit 1 "$orrery" fuzz served.yaml --faults machine --jobs 1 --runs 10 --fail-fast --no-shrink "${@:2}"
    note_executed out
    executed=${executed%%$'\n'*}
    mv findings "$1"
    diff -r uncached "$1" >&2 || fail "$1: the cache has changed a finding"
}
ORRERY_STATE_CACHE=off search uncached
search first
start=$executed
((start > all / 2)) || fail "the first search has executed only $start instructions"
search second
((executed < start / 10)) || fail "the second search has executed $executed instructions, of $start"
expect_exit 0 "$orrery" run served.yaml
note_executed out
((executed < start)) || fail "a run after a search has executed $executed instructions; the start has $start"

# A run that is no finding keeps only a start that has taken seconds.
rm -r "$states"
expect_exit 0 "$orrery" run world.yaml
[[ ! -e $states ]] || fail 'a cheap run has saved a state'

# An interrupted run keeps at most its start.
"$orrery" run finding/minimal.yaml '--set=end={at: 10h}' >run.txt 2>&1 &
await has_used $! 2
kill $! && wait $!
(($(find cache/ -path '*/states/*' | wc -l) <= 1)) || fail "an interrupted run has kept $(ls "$states")"

# Pruning removes states and the files of killed writers, and nothing else.
mkdir -p other/{boots,states} && touch other/orrery-cache other/{boots,states}/0123456789abcdef{,.12,.txt,-copy,01}
expect_exit 0 env ORRERY_IMAGES=other "$orrery" image --prune
[[ $(find other/*/ -type f | wc -l) == 6 && -e other/states/0123456789abcdef.txt ]] || fail "pruning has left $(find other -type f)"

rm -rf "$states"
is_long 'further states of the cache, and further runs' || exit 0
write "$plain"
note_expected
expect_same 'with an empty cache' 'executed == all'
mv "${files[0]}" first && mv "${files[1]}" "${files[0]}" && mv first "${files[1]}"
expect_same 'with exchanged files' 'executed == all'
rm -r "$states" && touch "$states"
expect_same 'where nothing can be written' 'executed == all'

restore
look 'executed < all / 20' --at when:db.ready
look "$start_hit" --at 1200ms
look 'executed < all / 20' --at 1200ms
expect_same 'from the state of a debugger' 'executed < all / 4'

for option in --seed=2 --set=vms.db.vcpus=2; do
    note_expected "$option"
    expect_same "$option" "$miss" "$option"
    expect_same "$option, again" "$hit" "$option"
done
note_expected --record-walks
expect_same 'a recording of TLB misses' 1 --record-walks

early='executed > all / 3'
expect_other 'a power cut' 'executed > 0' \
    '{at: 1s, power: {machine: db, do: crash}}, {at: 1010ms, power: {machine: db, do: power-on}}'
expect_other 'a stutter and a reset' 'executed > 0' \
    '{at: 900ms, fault: {machine: db, stutter: 1ms, for: 100ms}}, {at: 1100ms, exec: {vm: db, run: reboot -f}}'
expect_other 'a panic' 'executed > 0' '{at: 1s, exec: {vm: db, run: echo c >/proc/sysrq-trigger}}'
expect_other 'an early kill at a call' "$early" \
    '{call: {machine: db, name: write, object: /data/log}, fault: {machine: db, kill: true, for: 1ms}}'
expect_other 'an early preemption' "$early" '{at: 1ms, fault: {machine: db, preempt: 1ms, for: 1s}}'
expect_other 'an early command' "$early" '{at: 1ms, exec: {vm: db, run: echo 1}}'
write '{at: 1ms, exec: {vm: db, run: echo 22}}'
note_expected
expect_same 'another answer to a call' "$early"

# A migration needs the memory itself, and shows each page's handle and whether it was stored to.
no_disk='--set=vms.db.disks=[]'
write "$plain" && run "$no_disk"
write "$ping, {at: 1s, live-migrate: {vm: db, to: node2}}"
note_expected "$no_disk" --record-pages db
expect_same 'a migration' 'executed < all / 4' "$no_disk" --record-pages db

restore
write "$plain"
echo : >>root/bin/store
ORRERY_IMAGES=$(realpath cache/names/..) build_images world.yaml
note_expected
expect_same 'with a changed file' "$miss"

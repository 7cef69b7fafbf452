#!/usr/bin/env bash
# A plan among servers ends once they are steady, but not before the scenario's own end. A search says if its start took its time.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir root || exit 1
# After a restart, the service runs the command that it is given.
cat >root/store <<'END'
say() { orrery-report "{\"process\": $$, \"$1\": \"lock\"}"; }
[ -e started ] && again=$1
touch started && sync && say holds && touch /tmp/up
eval "$again"
exec sleep 10000
END
write() { # COMMAND END [KEY OF THE GUEST]
    cat >it.yaml <<END
nodes: {node1: {memory: 1GiB, disks: [2GiB]}}
images: {plain: {folder: root}}
resources: {lock: {}}
vms:
  db: {node: node1, memory: 96MiB, disks: [64MiB], guest: {image: plain, services: {store: {run: 'exec sh /store "$1"', ready: test -e /tmp/up}}, ${3:-}}}
timeline: [{when: db.ready, as: work, exec: {vm: db, run: sleep 1}}]
end: $2
expect: [lock.held]
END
}
search() { # STATUS OPTION...
    expect_exit "$1" "$orrery" fuzz it.yaml --jobs 1 --runs 3 --faults machine --fail-fast --no-shrink --json result.json "${@:2}"
    early=$(jq '.scenarios[0].ended_early' result.json)
}

write true '{when: work.end}'
build_images it.yaml
search 0 --cpu-time 10h
((early > 0)) || fail 'no steady plan has ended early'
! grep -q 'the start and' out || fail 'a cheap start is blamed'
"$orrery" fuzz it.yaml --jobs 1 --cpu-time 1ms >out 2>&1
expect_said 'the start and the run without faults took'

# The lock is lost late: after changes that go on, or within the scenario's own time.
write 'for i in 1 2 3 4 5 6; do sleep 7; say releases; say holds; done; say releases' '{when: work.end}'
search 1 --runs 20
write 'sleep 30; say releases' '{when: work.end, then: 59s}'
search 1 --runs 20

# A watchdog may strike without any sign before.
write true '{when: work.end}' 'watchdog: i6300esb'
search 0
((early == 0)) || fail 'a plan with a watchdog has ended early'

# So may the timeout of an array, but not after a mere kill. The first two plans cut the power and kill.
write true '{when: work.end}'
sed -i 's/^nodes: {node1: {/networks: {san: 1Gbit\/s}\nsans: {array: {portals: [san], disks: [1GiB]}}\n&nics: [san], /' it.yaml
search 0 --runs 1
((early == 0)) || fail 'a power cut beside an array has ended early'
search 0 --runs 2
((early == 1)) || fail 'a kill beside an array has not ended early'

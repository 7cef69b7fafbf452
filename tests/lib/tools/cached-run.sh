# Runs a small guest with an empty state cache of its own, and keeps the states in the folder `whole`. It changes to $scratch.
# shellcheck shell=bash disable=SC2034,SC2154
unset ORRERY_TRANSLATOR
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
    [[ $? == [014] ]] || fail "the run has not ended well: $(<said)"
    note_executed said
    cat run.orr run.json run.txt >results
}
# shellcheck disable=SC2120 # Only some callers have options.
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

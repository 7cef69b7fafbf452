#!/usr/bin/env bash
# Tests that a shrunk finding which differs without the state cache is reported as a defect of Orrery.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
unset ORRERY_STATE_CACHE ORRERY_TRANSLATOR

built=${orrery%/*}
grep -q sanitize "$built/options.stamp" && skip 'the planted bug is linked without sanitizers'
objects=("$built"/generated/{templates,commit}.o)
for source in cli/*.c cli/*/*.c; do
    objects+=("$built/${source%.c}.o")
done
read -ra libraries < <(sed -n 's/^LIBS *:= //p' Makefile)
expect_exit 0 cc -s -D_GNU_SOURCE -I. -o "$scratch/planted" -Wl,--wrap=memo_ask tests/data/software/wrong-cache.c \
    "${objects[@]}" "$built/liborrery.a" "${libraries[@]}"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
expect_exit 0 "$orrery" image world.yaml

search() { # STATUS PROGRAM EXPECTATION
    cat >it.yaml <<END
extends: world.yaml
timeline:
  - {when: db.ready, as: e, exec: {vm: db, run: print 4242}}
  - {when: e.end, as: w, workload: {vm: db, servers: db, every: 100ms, for: 1s, add: "add {value}", list: list}}
end: {when: w.end, at-most: 20s}
expect: [$3]
END
    rm -rf findings
    expect_exit "$1" "$2" fuzz it.yaml --jobs 1 --runs 12 --faults machine --fail-fast --json it.json --html it.html
}

# The stand-in loses its values in a crash, which is a true finding.
search 1 "$orrery" 'w.lost == 0'
! grep -q 'cache' out || fail "a true finding is doubted: $(<out)"
ORRERY_STATE_CACHE=off search 1 ./planted 'w.lost == 0'

# The bug changes the run of the first finding, and causes the second.
for expectation in 'w.lost == 0' 'w.lost == 0 or e.value == 4242'; do
    search 3 ./planted "$expectation"
    expect_said 'defect of Orrery: this run differs with ORRERY_STATE_CACHE=off'
    expect_exit 0 grep -q 'defect of Orrery' findings/*/minimal.yaml
    expect_exit 3 "$orrery" merge it.json
done

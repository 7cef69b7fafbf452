#!/usr/bin/env bash
# orrery walk: a translation in the middle of a run, on three kinds of hosts, as text, as JSON and in a recording; and what is wrong with its usage.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
scenario=$root/tests/data/golden/small-migration.yaml
walk=("$orrery" walk "$scenario" --vm web --gva 0x3123)
cd "$scratch" || exit 1

# As many references as the host's tables have levels: 3 with large leaves, 2 in shadow tables.
expect_exit 0 "${walk[@]}" --at 100ms
expect_said "web on node1 at 0.100 s: a read of 0x00003123"
expect_said "3   EPT PD"
expect_said "3 memory references, 30 cycles"
expect_exit 0 "${walk[@]}" --at 100ms --mmu npt
expect_said "3   NPT PD"
expect_exit 0 "${walk[@]}" --at 100ms --mmu shadow
expect_said "2   shadow PT"
expect_said "2 memory references, 20 cycles"
expect_exit 0 "${walk[@]}" --at 100ms --gva 0xfffff000
expect_said "no memory lies there"

# While pages are logged, a page that was not written yet refuses a write.
expect_exit 0 "${walk[@]}" --at 'when:move.rounds > 0' --access write --json
"$PYTHON" - "$scratch/out" <<'CHECK' || fail "the document is not what was expected"
import json, sys
walk = json.load(open(sys.argv[1]))
assert walk["access"] == "write" and walk["mmu"] == "ept", walk
assert walk["references"] == len(walk["steps"]) in (3, 4), walk
assert walk["outcome"] == "translated" and int(walk["spa"], 16) % 4096 == 0x123, walk
CHECK

# A recording has it too, and is one of the same run.
expect_exit 0 "${walk[@]}" --at 100ms --record walk.orr
expect_exit 0 "$orrery" export walk.orr --csv walks.csv --what 'walk.*'
[[ $(wc -l <walks.csv) -eq 6 ]] || fail "the recording has $(wc -l <walks.csv) lines of walks instead of 6"
"$orrery" run walk.orr --quiet >out 2>&1
[[ ! -s out ]] || fail "a run of the recording says: $(head -n 2 out)"

expect_exit 4 "${walk[@]}" --at 10h
expect_said "before that"
while IFS='|' read -r arguments said; do
    # shellcheck disable=SC2086 # several words
    expect_exit 2 "$orrery" walk $arguments
    expect_said "$said"
done <<CASES
|which scenario?
$scenario --vm web --at 1s|--vm, --at and --gva say what is translated
$scenario --vm wb --at 1s --gva 1|there is no VM 'wb'; did you mean 'web'?
$scenario --vm web --at 1s --gva 0x100000000|the guest's addresses have 32 bits then
$scenario --vm web --at 1s --gva 1x|an address is expected
$scenario --vm web --at soon --gva 1|--at
$scenario --vm web --at when:move.nds>1 --gva 1|has no property 'nds'
$scenario --vm web --at 1s --gva 1 --mmu tlb|ept, npt or shadow is expected
$scenario $scenario|is a second
CASES

#!/usr/bin/env bash
# Tests post-copy: faults at each of its steps, what the report says, and where it is refused.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
data=tests/data/post-copy
expect_exit 0 "$orrery" test "$data"

expect_words() { # CODE WORDS ARGUMENT...
    expect_exit "$1" "$orrery" run "${@:3}"
    tr -s ' \n' ' ' <"$scratch/out" | grep -qF "$2" || fail "not '$2': $(<"$scratch/out")"
}
expect_words 0 'the loss of node1 or node2 would have lost it' "$data/resumes.yaml"
expect_words 0 'the source no longer has its pages' "$data/lost.yaml" --cell fault=source-returns

# PCs whose network cards write into missing pages, and PCs with several processors.
for name in answers-while-moving several-processors; do
    expect_words 0 'its guest waited' "scenarios/machines/$name.yaml" --set policy.post-copy-after=1us --set policy.threshold=0s
done

cat >"$scratch/move.yaml" <<'END'
policy: {post-copy-after: 1ms}
networks: {lan: 1Gbit/s}
nodes:
  a: {memory: 8GiB, nics: [lan]}
  b: {memory: 8GiB, nics: [lan]}
vms: {web: {node: a, memory: 64MiB}}
timeline: [{at: 100ms, live-migrate: {vm: web, to: b}, as: move}]
expect: [move.outcome == refused]
END
expect_words 2 'Hyper-V has no post-copy' "$scratch/move.yaml" --set nodes.a.version=2022
expect_words 0 'faults on huge pages' "$scratch/move.yaml" --set vms.web.dirty-page-size=2MiB

# The report blames the host that has failed.
for host in source target; do
    expect_words 0 "the $host lost power (in post-copy" "$data/lost.yaml" --cell fault=$host \
        --set policy.recovery-limit=0s --set end.at=6min --set 'expect=[move.outcome == failed]' --set 'accept=[still-down/web]'
done
# The target that has lost its source waits for ever, so the VM still exists.
expect_words 1 'web is stuck in its move' "$data/lost.yaml" --cell fault=source --set policy.recovery-limit=0s --set end.at=6min

# A round that ends before any bandwidth is known predicts no downtime.
expect_exit 0 "$orrery" run "$scratch/move.yaml" --set policy.like=qemu --set 'expect=[move.outcome == succeeded]'
grep -qE '^ +1 .* -$' "$scratch/out" || fail "a prediction: $(<"$scratch/out")"

# The page of a maintenance window counts post-copy among its risks.
expect_exit 0 "$orrery" run "$data/drain-waits.yaml" --set 'clusters={lab: {nodes: node*}}' --html "$scratch/page.html"
grep -q 'web is in post-copy, and is lost with either host' "$scratch/page.html" || fail 'the page lacks the risk'

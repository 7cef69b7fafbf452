#!/usr/bin/env bash
# Each size in the outputs of a scaled run is multiplied back, in sentences and refusals too: the
# outputs at two scales have the same sizes.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

cat >world.yaml <<'END'
networks: {lan: 10Gbit/s, iscsi: 10Gbit/s}
sans: {array: {portals: [iscsi], disks: [1TiB], luns: {vms: 500GiB}}}
nodes: {hv1..hv3: {memory: 64GiB, nics: [lan, iscsi]}}
clusters: {prod: {nodes: hv*, volumes: {V1: array/vms}}}
vms:
  db: {cluster: prod, node: hv1, memory: 4GiB, disks: [{size: 100GiB, used: 4GiB, place: prod/V1}]}
  big1..big3: {cluster: prod, node: hv1..hv3, memory: 40GiB}
timeline:
  - {at: 1s, backup: {volume: prod/V1}, as: nightly}
  - {at: 20s, fault: {machine: hv3, crash: true}}
end: {at: 40s}
END

# Prints "WORD BYTES" for each size of a GiB or more, with the word that follows it.
sizes() {
    tr -s ' \n' ' ' | grep -oE '[0-9.]+ [GT]iB [a-z]+' |
        awk '{ printf "%s %.0f\n", $3, $1 * ($2 == "TiB" ? 2^40 : 2^30) }'
}

for scale in 128 512; do
    expect_exit 0 "$orrery" run world.yaml --scale $scale --json run.json --record run.orr
    sed '/^$/q' out | sizes >"report.$scale"
    jq -r '.. | strings' run.json | sizes >"json.$scale"
    "$orrery" export run.orr --what action.ends,group.waits --jsonl - |
        jq -r '.how // .why' | uniq | sizes >"records.$scale"
done
for output in report json records; do
    for word in were free; do
        grep -q "^$word " "$output.512" || fail "the $output has no large size before '$word'"
    done
    paste "$output.128" "$output.512" |
        awk '$1 != $3 || $2 > 1.3 * $4 || $4 > 1.3 * $2 { print; exit 1 }' >differs ||
        fail "the $output differs between the scales: $(cat differs)"
done

expect_exit 0 "$orrery" run world.yaml --scale 2048 --until 1s
tr -s ' \n' ' ' <out | grep -q 'leaves iscsi only 4.88 Mbit/s.*leaves db only 2.00 MiB' ||
    fail 'nothing says that the scale is too large'

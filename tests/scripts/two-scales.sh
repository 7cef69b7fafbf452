#!/usr/bin/env bash
# Tests that a scaled run prints every size at full scale, in sentences and refusals too, by
# comparing the outputs at two scales.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

cat >world.yaml <<'END'
networks: {lan: 10Gbit/s, iscsi: 10Gbit/s}
sans: {array: {portals: [iscsi], disks: [1TiB], luns: {vms: 500GiB}}}
nodes: {hv1..hv6: {memory: 64GiB, nics: [lan, iscsi]}}
clusters: {prod: {nodes: hv*, volumes: {V1: array/vms}}}
vms:
  db:
    {cluster: prod, node: hv1, memory: 4GiB, guest: {dirty: {rate: 10MB/s, working-set: 2GiB}},
     disks: [{size: 100GiB, used: 4GiB, place: prod/V1}]}
  big1..big6: {cluster: prod, node: hv1..hv6, memory: 40GiB}
timeline:
  - {at: 1s, backup: {volume: prod/V1}, as: nightly}
  - {at: 10s, live-migrate: {vm: big2, to: hv4}}
  - {at: 11s, drain: hv1}
  - {at: 20s, fault: {machine: hv3, crash: true}}
end: {at: 40s}
expect: [big3.state == running]
END

# Prints "WORD BYTES" for each size of a MiB or more in a sentence, with the word that follows it.
sizes() {
    tr -s ' \n' ' ' | grep -oE '[0-9.]+ [MGT]iB (free|were|in|from)|needs [0-9.]+ [MGT]iB|\([0-9.]+ [MGT]iB' |
        sed -E 's/^(needs |\()(.*)/\2 \1/' |
        awk '{ printf "%s %.0f\n", $3, $1 * 2 ^ (10 * index("KMGT", substr($2, 1, 1))) }' | uniq
}

for scale in 128 512; do
    expect_exit 1 "$orrery" run world.yaml --scale $scale --json run.json --record run.orr --html run.html
    sed -n '1,/^$/p; /^details /,/^$/p' out | sizes >"report.$scale"
    jq -r '.. | strings' run.json | sizes >"json.$scale"
    # A square of the memory map really stands for more at a larger scale.
    sed 's/A square is [^<]*//g; s/<[^>]*>/ /g; s/&#160;/ /g' run.html | sizes | sort -u >"page.$scale"
    "$orrery" export run.orr --jsonl - | jq -r '.[] | strings' | sizes | sort -u >"records.$scale"
    "$orrery" explain run.orr | sizes >"story.$scale"
done
for output in report json page records story; do
    for word in free were needs; do
        [[ $output == story && $word != free ]] || grep -q "^$word " "$output.512" ||
            fail "the $output has no size with '$word'"
    done
    # Each size at one scale is there at the other too, but for the rounding of large pages.
    for pair in "128 512" "512 128"; do
        awk 'NR == FNR { word[NR] = $1; bytes[NR] = $2; next }
             { for (i in word) if (word[i] == $1 && $2 < 1.3 * bytes[i] && bytes[i] < 1.3 * $2) next
               print; exit 1 }' "$output.${pair% *}" "$output.${pair#* }" >differs ||
            fail "the $output has a size only at the scale ${pair#* }: $(cat differs)"
    done
done
grep -qE '[0-9] nodes have at most [0-9.]+ GiB free' run.json || fail 'many full nodes are not counted'

# What has a fixed size, such as the copies of the database on a witness, still has room.
expect_exit 0 "$orrery" run world.yaml --set sans.array.luns.quorum=1GiB --set clusters.prod.witness=array/quorum \
    --scale 2048 --until 1s --set 'expect=[]'

# Each of the 6,000 writes that a mirror misses costs it a region of 1 MiB, at any scale.
cat >mirror.yaml <<'END'
networks: {lan: 10Gbit/s}
nodes: {hv1..hv3: {memory: 64GiB, nics: [lan], disks: [{size: 2TiB, model: nvme}]}}
clusters: {prod: {nodes: hv*, pool: hv*/disk*, volumes: {V: {size: 1TiB, mirror: 3}}}}
vms:
  db:
    {cluster: prod, node: hv2, memory: 4GiB, disks: [{size: 200GiB, place: prod/V}],
     guest: {io: [{size: 64KiB, rate: 100/s, writes: 100%}]}}
timeline: [{at: 5s, fault: {machine: hv3, crash: true, for: 60s}}]
end: {at: 2min}
expect: [prod/V.repaired > 5GiB and prod/V.repaired < 7GiB]
accept: [doubtful-estimate] # No figure of a run with a fault is trusted, but this one has to be right.
END
for scale in 16 256; do
    expect_exit 0 "$orrery" run mirror.yaml --scale $scale --verbose
    grep -qE '^hv2 +V .* ([1-9][0-9]{2} us|ms)$' out || fail 'the latency of redirected I/O was divided by the scale'
done
expect_exit 0 "$orrery" run mirror.yaml --scale 256 --set 'timeline=[]' --set 'expect=[]' --set vms.db.guest.io.0.size=1MiB
expect_said 'PASS  prod kept its quorum'

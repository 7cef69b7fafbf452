#!/usr/bin/env bash
# Tests migrations over several streams: the faults that they survive, their speed, and the
# bottleneck that the report names.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
expect_exit 0 "$orrery" test tests/data/streams

# Columns: network | source | target | VM | expected goodput | expected words in the report
while IFS='|' read -r network source target vm rate words; do
    cat >"$scratch/case.yaml" <<END
networks: {lan: {mtu: 9000B, $network}}
nodes:
  a: {memory: 4GiB, nics: [lan], $source}
  b: {memory: 4GiB, nics: [lan], ${target:-$source}}
vms: {v: {node: a, memory: 1GiB, $vm}}
timeline: [{at: 1s, live-migrate: {vm: v, to: b}, as: move}]
expect: [move.goodput == $rate +- 6%]
END
    expect_exit 0 "$orrery" run "$scratch/case.yaml"
    tr -s ' \n' ' ' <"$scratch/out" | grep -q "$words" || fail "$network, $source: not '$words': $(cat "$scratch/out")"
    # A scaled run starts from the resolved text, which has to give the same costs.
    [[ $source == cores:\ 2* ]] || expect_exit 0 "$orrery" run "$scratch/case.yaml" --scale 8 --set 'accept=[doubtful-estimate]'
done <<'END'
rate: 25Gbit/s|version: 2022|||15.2Gbit/s|the sending thread of a was busy.*More streams.*Nothing was compressed
rate: 25Gbit/s|version: 2022, cpu: intel/haswell|||7Gbit/s|One thread was the bottleneck
rate: 25Gbit/s|migration: {streams: 2}|migration: {page-cost: 8us}||8.2Gbit/s|the receiving threads of b were busy
rate: 25Gbit/s|migration: {streams: 2}|||24.8Gbit/s|The link was the bottleneck
rate: 100Gbit/s|cores: 2, migration: {streams: 8}|cores: 16||30.5Gbit/s|all cores of a were busy
rate: 40Gbit/s, rdma: true|migration: {transport: smb, streams: 1}|||26Gbit/s|One thread was the bottleneck
rate: 40Gbit/s, rdma: true|migration: {transport: tcp}|||15.2Gbit/s|migration.transport: smb
rate: 10Gbit/s, team: 2|migration: {streams: 4}|||9.9Gbit/s|more NICs at once
rate: 10Gbit/s, team: 2|migration: {transport: smb, streams: 2}|cores: 4||9.9Gbit/s|smb on both nodes
rate: 10Gbit/s, team: 3|version: 2022, migration: {transport: smb}|||29.7Gbit/s|maximum on 3 links
rate: 10Gbit/s, team: {nics: 2, balance: failover}|migration: {transport: smb}|||9.9Gbit/s|A faster network would
rate: 10Gbit/s|version: 2022, migration: {transport: smb, bandwidth: 750MB/s}|||6Gbit/s|The bandwidth limit was.*migration.bandwidth
rate: 10Gbit/s|cores: 8, version: 2022||guest: {content: {compressible: 100%}}|3.2Gbit/s|The compressor was the bottleneck
rate: 1Gbit/s|cores: 2, version: 2022||vcpus: 2, guest: {load: 100%, content: {compressible: 100%}}|990Mbit/s|100% of the pages went uncompressed
END

# An order's `compress: false` overrides its node's compression, and `true` says why random pages gain nothing.
cat >"$scratch/order.yaml" <<'END'
vary: {compress: [false, true], share: [0%, 100%]}
networks: {lan: 1Gbit/s}
nodes: {h1..h2: {memory: 4GiB, nics: [lan], migration: {compress: true}}}
vms: {v: {node: h1, memory: 64MiB, guest: {content: {compressible: $share}}}}
timeline: [{at: 1s, live-migrate: {vm: v, to: h2, compress: $compress}, as: move}]
END
expect_exit 0 "$orrery" run "$scratch/order.yaml" --cell compress=false,share=100% --set 'expect=[move.bytes-sent > 64MiB]'
expect_exit 0 "$orrery" run "$scratch/order.yaml" --cell compress=true,share=100% --set 'expect=[move.bytes-sent < 32MiB]'
! grep -q 'content.compressible' "$scratch/out" || fail "the report advises what the guest already has: $(<"$scratch/out")"
expect_exit 0 "$orrery" run "$scratch/order.yaml" --cell compress=true,share=0%
grep -q 'content.compressible' "$scratch/out" || fail "the report does not say why nothing was saved: $(<"$scratch/out")"

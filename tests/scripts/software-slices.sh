#!/usr/bin/env bash
# The slices of a guest with an image grow while it only computes, and delay a frame by at most 200 us (vm/pc/pc.h Z5).
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir root || exit 1
# A round trip without a wait takes less than 40 us.
cat >it.yaml <<'END'
networks: {lan: {rate: 10Gbit/s, delay: 1us}}
nodes: {node1: {memory: 1GiB, nics: [lan]}}
clients: {alice: {nics: [lan]}}
images: {plain: {folder: root}}
vms: {db: {node: node1, memory: 96MiB, nics: [lan], guest: {image: plain}}}
timeline:
  - {at: 900ms, ping: {from: alice, to: db, count: 2, every: 10ms}}
  - {at: 950ms, ping: {from: alice, to: db, count: 20, every: 937us}, as: idle}
  - {at: 1s, exec: {vm: db, run: "timeout 0.1 sh -c 'while :; do :; done'; true"}}
  - {at: 1020ms, ping: {from: alice, to: db, count: 20, every: 937us}, as: computing}
  - {at: 1045ms, fault: {machine: db, stutter: 1us, for: 25ms}}
  - {at: 1046ms, ping: {from: alice, to: db, count: 20, every: 937us}, as: stuttering}
end: {at: 1200ms}
expect:
  - idle.rtt.max < 50us
  - computing.rtt.max > 100us
  - computing.rtt.max < 240us
  - stuttering.rtt.max < 50us
END
build_images it.yaml
expect_exit 0 "$orrery" run it.yaml

#!/usr/bin/env bash
# Tests that a boot resumes a saved kernel, and that a damaged or missing cache does not change a run.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
expect_exit 0 "$orrery" image world.yaml
boots=$ORRERY_IMAGES/boots

# The stand-in boots for 100 ms. One VM moves meanwhile, and the other boots twice.
cat >it.yaml <<'END'
extends: world.yaml
vms: {other: {guest: {services: {own: {run: serves}}}}}
timeline:
  - {at: 1ms, live-migrate: {vm: other, to: node1}, as: move}
  - {when: db.ready, power: {machine: db, do: power-off}, as: stop}
  - {when: stop.end, power: {machine: db, do: power-on}, as: start}
  - {when: start.end and db.ready and move.end, exec: {vm: other, run: print 42}, as: last}
end: {when: last.end, at-most: 20s}
expect: [last.value == 42, stop.start > 90ms]
END
run() {
    expect_exit 0 "$orrery" run it.yaml "$@"
    hash=$(grep -o 'hash .*' out)
}
run
first=$hash
saved=("$boots"/*)
[[ ${#saved[@]} == 1 && -s ${saved[0]} ]] || fail "two VMs of one shape and program have the boots ${saved[*]}"
cp "${saved[0]}" whole
for damage in : 'truncate -s 0' 'truncate -s -1' 'shred -n 1 -s 64' rm; do
    $damage "${saved[0]}"
    run
    [[ $hash == "$first" ]] || fail "the hash has changed after '$damage'"
    cmp -s whole "${saved[0]}" || fail "the boot is not as before after '$damage'"
done

rm -r "$boots" && touch "$boots"
run
[[ $hash == "$first" ]] || fail 'the hash has changed where no boot can be kept'

# An image with a digest but no `resume` boots in full, because such findings were made that way.
rm -r "$boots"
run --set images.plain.resume=false
run --set images.plain.digest=abc
[[ ! -e $boots ]] || fail 'a full boot was saved'

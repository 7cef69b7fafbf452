#!/usr/bin/env bash
# The template `kvm` migrates its guest in each mode, and only its weakened setting loses writes with a host.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/kvm-template.sh
. "$root/tests/lib/tools/kvm-template.sh"

for mode in multifd auto-converge post-copy pre-copy; do
    expect_migration $mode --record move.orr --record-pages guest
done
expect_exit 0 "$orrery" export move.orr --what page.dirtied --jsonl -
(($(wc -l <out) > 1000)) || fail "the map has only $(wc -l <out) dirty pages"

cat >crash.yaml <<'END'
extends: kvm.yaml
timeline:
  - {when: move.start, delay: 100ms, power: {machine: host1, do: crash}, as: cut}
  - {when: cut.end, delay: 1s, power: {machine: host1, do: power-on}}
END
expect_exit 0 "$orrery" run crash.yaml --cell mode=pre-copy
expect_exit 1 "$orrery" run crash.yaml --cell mode=unsafe-cache
expect_said writes.lost

# No later write repairs a block that the disk has lost, and the values behind it are still found.
cat >hole.yaml <<'END'
extends: kvm.yaml
timeline:
  - {when: guest.migration.step == stop-copy, exec: {vm: host1, run: dd if=/dev/zero of=/dev/sda bs=4096 count=1 oflag=direct}}
END
expect_exit 1 "$orrery" run hole.yaml --cell mode=pre-copy
expect_said 'writes lost 1 of'

# A migration that fails without a fault fails the run.
expect_exit 1 "$orrery" run kvm.yaml --cell mode=pre-copy --set "timeline.move.exec.run=exit 1 \$options"
expect_said 'guest.holder == host2'

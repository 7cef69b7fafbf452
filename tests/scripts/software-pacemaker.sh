#!/usr/bin/env bash
# One partition tells Pacemaker's fence race from its control, and sbd uses the watchdog through Linux's driver.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" || exit 1
cat >race.yaml <<END
extends: $root/scenarios/software/pacemaker-fence-race.yaml
timeline: [{when: formed.start, fault: {between: node1, and: node2, partition: true}}]
end: {at: 23s}
expect: [h2.fenced == 1, web.holder == h1]
accept: [early-end/h2] # The fenced node may still be booting.
END
build_images race.yaml "$root/scenarios/software/sbd-watchdog.yaml"
expect_exit 1 "$orrery" run race.yaml --cell delay=0s
expect_said 'h1 and h2 fenced each other'
expect_exit 0 "$orrery" run race.yaml --cell delay=10s
expect_exit 0 "$orrery" run "$root/scenarios/software/sbd-watchdog.yaml"

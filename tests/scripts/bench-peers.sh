#!/usr/bin/env bash
# Tests bench/peers.py and bench/growth.py: the order of runs, ratios, missing peers and failures.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
type -P time >/dev/null || skip 'GNU time is not there'

# Two mock programs log the order of their runs. One needs many times the CPU time of the other.
cat >"$scratch/fast" <<'SCRIPT'
#!/bin/sh
printf '%s ' "${0##*/}" >>"${0%/*}/turns"
[ "${0##*/}" = fast ] || awk 'BEGIN { for (i = 0; i < 5000000; i++); }'
SCRIPT
chmod +x "$scratch/fast"
cp "$scratch/fast" "$scratch/slow"
expect_exit 0 bench/peers.py --runs 2 --orrery "$scratch/fast" --release "$scratch/slow" drain-1t
grep -qE '\| (reached|stretch) ' "$scratch/out" || fail "the faster one misses: $(<"$scratch/out")"
[[ $(<"$scratch/turns") == 'slow fast fast slow ' ]] || fail "turns: $(<"$scratch/turns")"
expect_exit 0 bench/peers.py --runs 1 --orrery "$scratch/slow" --release "$scratch/fast" drain-1t
expect_said '| missed '

expect_exit 0 env PATH="$scratch" bench/peers.py --orrery "$scratch/fast" tcp-1g cpu-compute
expect_said 'install ns2'
expect_exit 1 bench/peers.py --orrery /bin/false --release /bin/true drain-1t
expect_said '| failed '
expect_exit 2 bench/peers.py --orrery "$scratch/fast" tcp
expect_said "there is no row 'tcp'"
expect_exit 2 bench/peers.py --release "$scratch/none"
expect_said 'is not a program'
expect_exit 1 bench/growth.py --orrery /bin/false time

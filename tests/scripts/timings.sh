#!/usr/bin/env bash
# Tests bench/timings.py and bench/timing_pages.py with a mock program: medians, resuming, disturbed
# samples, the refusal to mix builds or machines, and the generated figures.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
type -P time >/dev/null || skip 'GNU time is not there'
data=$scratch/timings.json

# The mock takes each result from the file `values`. It fails when none is left. A value with a
# star comes with other work on the machine.
cat >"$scratch/orrery" <<'SCRIPT'
#!/bin/sh
cd "${0%/*}" || exit 2
[ "$1" != --version ] || exec echo "orrery 9 (commit ${COMMIT:-abc1234})"
read -r value <values || exit 1
sed -i 1d values
case $value in *'*') echo >>others ;; esac
printf '{\n  "schema": 1, "results": [{"value": %s, "peak_rss_bytes": 7340032, "simulated_ns": 6e11, "machine": 1.5}]}\n' "${value%'*'}"
SCRIPT
chmod +x "$scratch/orrery"
: >"$scratch/others"

# This runs the command with two rows, on a machine whose load and cores the test decides.
cat >"$scratch/timings.py" <<'SCRIPT'
import itertools, os, runpy, sys, time
sys.path.insert(0, "bench")
import machine, timing_rows
for name in set(timing_rows.ROWS) - {"company-drain", "company-host-dies"}:
    del timing_rows.ROWS[name]
calls = itertools.count()
others = os.path.join(os.path.dirname(__file__), "others")
machine.others_cpu_s = lambda: 1000 * (next(calls) if "BUSY" in os.environ else os.path.getsize(others))
time.sleep = lambda seconds: None
os.cpu_count = lambda: int(os.environ.get("CORES", 2))
runpy.run_path("bench/timings.py", run_name="__main__")
SCRIPT

timings() { # STATUS 'VALUE...' OPTION...
    tr ' ' '\n' <<<"$2" | grep . >"$scratch/values"
    expect_exit "$1" "$PYTHON" -B "$scratch/timings.py" --orrery "$scratch/orrery" --data "$data" "${@:3}"
    [[ ! -s $scratch/values ]] || fail "not all of '$2' were measured"
}
expect_stored() { # MEDIANS
    local stored
    stored=$(jq -r '[.rows[].medians.cpu_s | . + 0] | join(" ")' "$data")
    [[ $stored == "$1" ]] || fail "the medians are '$stored' instead of '$1'"
}
show() { # STATUS
    # shellcheck disable=SC2016 # the inner shell expands them
    expect_exit "$1" sh -c 'bench/timing_pages.py "$1" <"$2"' - "$data" "$scratch/page.md"
}
printf '%s\n' '<!-- timings: setup -->' 'stale' '<!-- end -->' '<!-- timings: clusters -->' 'stale' '<!-- end -->' \
    '| [Speed](docs/concepts/performance.md#clusters) | stale |' >"$scratch/page.md"

BUSY=1 timings 1 ''
expect_said 'the machine is not idle'
BUSY=1 timings 0 '1 2' --try
[[ ! -e $data ]] || fail 'a busy machine has stored figures'
show 0
expect_said 'No row has been measured'

# The second row fails after one sample. A range is not shown until it has all its rows.
timings 1 '9 2 4 5'
expect_said 'not measured: company-host-dies'
expect_stored 4
show 0
expect_said '| 10 min | 4.0 s | 7 MiB |'
expect_said 'crashes. | not measured |'
expect_said '#clusters) | Not measured |'
! grep -q stale "$scratch/out" || fail 'an old figure stays in the page'

# Only the missing row is measured, and its disturbed sample does not count. The code is the same.
COMMIT=def5678 timings 0 '10 1* 30 20'
expect_stored '4 20'
timings 0 ''
show 0
expect_said '#clusters) | One simulated minute takes 0.40 to 2.0 seconds'
expect_said 'commit abc1234'
expect_said 'up to 350% longer'
timings 1 '1* 1* 1* 1*' company-drain
expect_said 'disturbed 4 attempts'
timings 0 '7 5 6' company-drain
expect_stored '6 20'

CORES=64 timings 1 '' company-drain
expect_said 'from another machine'
timings 1 '' company-drain --compiler other
expect_said 'from another compiler'
echo '# another build' >>"$scratch/orrery"
timings 1 ''
expect_said 'from another build'
expect_stored '6 20'
timings 0 '1 1 1' company-host-dies --restart
expect_stored 1

echo 'a page without figures' >"$scratch/page.md"
show 1
echo '{' >"$data"
timings 1 ''
expect_said "$data: "

# Each table of the rows has its place in the manual.
for table in $(cd bench && "$PYTHON" -B -c 'from timing_rows import ROWS; print(*{row.table for row in ROWS.values()})'); do
    grep -qxF "<!-- timings: $table -->" docs/concepts/performance.md || fail "the manual does not show the table $table"
done

#!/usr/bin/env bash
# Tests that scripts/check-regressions.py notices a scenario that passes although it no longer reaches its step.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

check() { # STATUS TEXT TIMELINE [LINE...]
    printf '%s\n' 'networks: {lan: 1Gbit/s}' 'nodes: {n1..n2: {memory: 1GiB, nics: [lan]}}' 'vms: {web: {node: n1, memory: 1MiB}}' \
        'end: {at: 3s}' "timeline: [$3]" "${@:4}" >case.yaml
    # The script checks the steps of a scenario even if that accepts their gaps.
    echo 'accept: [failed-order, unstarted-order, unstarted-fault, early-end]' >>case.yaml
    expect_exit "$1" "$PYTHON" -B "$root/scripts/check-regressions.py" --orrery "$orrery" case.yaml
    expect_said "$2"
}
migration='live-migrate: {vm: web, to: n2}, as: move'
move="at: 1s, $migration"
off='{at: 500ms, power: {machine: web, do: power-off}}'
sweep=('sweep:' '  fault: {machine: n2, crash: true}' '  at: each move.step')
passes='1 passed, 0 failed' refused='the outcome of the order move is refused, and not succeeded'

# ---- an order succeeds, unless the scenario demands another end ----
check 0 "$passes" "{$move}"
check 0 "$passes" "{$move}" "${sweep[@]}"
check 1 "$refused" "$off, {$move}"
check 1 "$refused" "$off, {$move}" 'sweep: {fault: {machine: n2, crash: true}, at: each record of action.starts}'
for expectation in 'web.state != running' 'move.outcome != failed' 'move.outcome == failed or web.state != running' \
    '{never: move.outcome == failed}'; do
    check 1 "$refused" "$off, {$move}" "expect: [$expectation]"
done
for expectation in 'move.outcome == refused and web.state != running' 'each(mo*.cause == not-found)'; do
    check 0 "$passes" "$off, {$move}" "expect: [$expectation]"
done
check 0 "$passes" "$off, {$move, outcome: refused}"
check 0 "$passes" "$off, {$move, outcome: any}"
check 1 'misses its outcome' "{$move, outcome: failed}"
check 1 'is unfinished' "{at: 2999ms, $migration, outcome: succeeded}"
check 0 "$passes" "{at: 2999ms, $migration, outcome: any}"

# ---- each cell and each repetition counts ----
check 1 "[time=1s]: $refused" "$off, {at: \$time, $migration}" 'vary: {time: [100ms, 1s]}'
check 1 'the outcome of the order move-2 is' "{$move, every: 1s, times: 2}"

# ---- each order and each fault begins ----
check 1 'the order move has not begun' "{at: 1h, $migration, outcome: any}" 'expect: [web.state == running]'
check 1 'the fault crash has not begun' "{$move}, {at: 1h, fault: {machine: n2, crash: true}, as: crash}"
check 0 "$passes" "{at: 2999ms, $migration, outcome: any}, {when: move.end, restart: web, outcome: any}"

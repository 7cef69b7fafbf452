#!/usr/bin/env bash
# The runner of the tests counts what passed, and lets nothing that failed, crashed, hung or said nothing pass.
. "${0%/*}/../lib/tools/runner-tree.sh"

closes() { # CASE EXIT LINE [TIER...]
    expect_exit "$2" .ci/run "${@:4}"
    expect_closing "$1" "$3"
}
# case | a suite (3 pass) | a script | the golden script | exit | the closing line
while IFS='|' read -r name suite script golden code line; do
    put build/suites/one "${suite:-summary 3 3 0}"
    put tests/scripts/a.sh "$script"
    put scripts/golden.sh "${golden:-echo 0 passed, 0 failed}"
    closes "$name" "$code" "$line"
done <<'CASES'
a test failed|summary 3 2 1; exit 1|||2|5 passed, 1 failed
a suite ends badly after its tests|summary 3 3 0; exit 1|||2|6 passed, 1 failed
a suite leaks|echo "==1==ERROR: LeakSanitizer: detected memory leaks" >&2; summary 3 3 0|||2|6 passed, 1 failed
a test is skipped|echo "ok - a::b # SKIP needs c" >"${4#--tap=}"; summary 3 3 0|||0|6 passed, 0 failed, 1 skipped
a suite dies|kill -9 $$|||2|3 passed, 1 failed
a suite says nothing|exit 0|||2|3 passed, 1 failed
a script says FAIL||echo "FAIL a"||2|5 passed, 1 failed
a script complains||echo "a.sh: line 3: oops"||2|5 passed, 1 failed
a script ends badly||exit 3||2|5 passed, 1 failed
a script skips||echo "SKIP a: needs b"||0|5 passed, 0 failed, 1 skipped
a script skips a part||echo "SKIP part of a: needs b"||0|6 passed, 0 failed, 1 skipped
a script skips a part and the rest||echo "SKIP part of a: needs b"; echo "SKIP a: no check"||0|5 passed, 0 failed, 1 skipped
goldens hold|||echo 7 passed, 0 failed|0|13 passed, 0 failed
goldens differ|||echo FAIL x; echo 7 passed, 2 failed; exit 1|2|13 passed, 2 failed
goldens are skipped in part|||echo 7 passed, 0 failed, 1 skipped|0|13 passed, 0 failed, 1 skipped
goldens say nothing|||exit 0|2|6 passed, 1 failed
their JSON cannot be checked|||touch "$GOLDEN_JSON/a.json"; echo 7 passed, 0 failed|2|13 passed, 1 failed
all is well||||0|6 passed, 0 failed
CASES

# The end of the output repeats why a step has failed.
put tests/scripts/a.sh 'echo "FAIL a: wrong"'
expect_exit 2 .ci/run
[[ $(tail -n 3 "$scratch/out") == $'script a: FAIL a: wrong\nfailed: script a\n'* ]] || fail "the end is: $(tail -n 3 "$scratch/out")"
put tests/scripts/a.sh ''

# Standard error fails a script test, except for the lines that only a slow machine makes Orrery print.
while IFS='|' read -r code line; do
    expect_exit "$code" bash -c ". '$root/tests/lib/tools/script-test.sh'; echo '$line' >&2"
    # The runner fails a script that prints anything. `expect_exit` may drop the line by itself.
    ((code == 1)) || [[ $(bash -c ". '$root/tests/lib/tools/script-test.sh'; echo '$line' >&2" 2>&1) != *"$line"* ]] ||
        fail "a script passes on: $line"
done <<'CASES'
1|orrery: a.yaml:3: something is wrong
0|orrery: this run will fail: the oracle failed
0|orrery: 41%: 4.1 of 10.0 s simulated in 30 s
0|orrery: a.yaml: 8 plans, 0 failed, 1 finding after 31 s
CASES

closes 'one tier' 0 '2 passed, 0 failed' test-strict
closes 'no tier' 2 '0 passed, 1 failed' tset

touch build/broken-gcc
closes 'the release does not build' 2 '2 passed, 1 failed'
expect_said 'x.c:1:1: error: wrong'
mv build/broken-{gcc,clang}
closes 'the build with sanitizers does not build' 2 '4 passed, 1 failed'
rm build/broken-clang

put build/clang-O2-san/orrery 'echo "4 passed, 0 failed, 1 without a scenario  (0.1 s)"; echo a notice'
expect_exit 0 scripts/run-tests.sh --step 'scenarios, sanitizers'
expect_closing 'orrery test' '4 passed, 0 failed, 1 skipped'

# A step that make test leaves out is counted there, can be listed, and runs once in CI.
row 'script a' more 0 0 - chromium
expect_exit 0 scripts/run-tests.sh
expect_said 'steps of make test-more; scripts/run-tests.sh --more --list'
expect_closing 'make test' '3 passed, 0 failed'
expect_exit 0 scripts/run-tests.sh --more --list
expect_said 'script a'
closes 'a step is left to make test-more' 0 '6 passed, 0 failed'

# A step that hangs fails at the limit. On a busy machine the build may do so before it.
put build/suites/one 'sleep 600'
TEST_LIMIT=1 expect_exit 1 scripts/run-tests.sh
expect_said 'FAIL did not end within 1 s'

# A failure is printed while its step goes on. A signal ends the runner, and that step.
mkfifo started
put build/suites/one 'echo "[FAIL] early"; echo $$ >started; exec sleep 600'
for signal in INT TERM; do
    env --default-signal=INT scripts/run-tests.sh >"$scratch/out" 2>&1 &
    read -r step <started
    await grep -q early "$scratch/out"
    kill "-$signal" $!
    wait $! && fail "exit 0 after SIG$signal"
    expect_said interrupted
    ! kill "$step" 2>/dev/null || fail "a step outlives SIG$signal"
done

# A run that gets nowhere still closes with counts.
echo 'script b test' >>"$table"
closes 'the table cannot be read' 2 '0 passed, 1 failed'
expect_said "$table:$(wc -l <"$table"): expected"

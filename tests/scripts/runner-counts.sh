#!/usr/bin/env bash
# The runner of the tests counts what passed, and lets nothing that failed, crashed, hung or said nothing pass.
. "${0%/*}/../lib/tools/script-test.sh"

# A tree whose make builds nothing, and whose suites and scripts are pieces of shell.
tree=$scratch/tree
mkdir -p "$tree/scripts" "$tree/tests/scripts" "$tree/build/suites" "$tree/build/clang-O2-san/suites" "$tree/.ci" "$scratch/bin"
cp scripts/run-tests.sh scripts/variants.sh "$tree/scripts/"
cp .ci/run "$tree/.ci/"
put() { # FILE SHELL
    cat >"$1" <<PIECE
#!/usr/bin/env bash
summary() { echo "[====] Synthesis: Tested: \$1 | Passing: \$2 | Failing: \$3 | Crashing: 0 " >&2; }
$2
PIECE
    chmod +x "$1"
}
put "$scratch/bin/make" '
case $* in
list-suites) echo one ;;
list-fuzzers) echo ;;
test-more*) scripts/run-tests.sh --more || { echo "make: *** [Makefile:9: test-more] Error 1" >&2; exit 2; } ;;
test-strict*) scripts/run-tests.sh --strict || { echo "make: *** [Makefile:9: test-strict] Error 1" >&2; exit 2; } ;;
test*) scripts/run-tests.sh || { echo "make: *** [Makefile:9: test] Error 1" >&2; exit 2; } ;;
*) [[ ! -e broken-${1##*/} ]] || { echo "x.c:1:1: error: wrong"; exit 2; } ;;
esac'
unset ORRERY_TEST_LONG RESUME
export PATH=$scratch/bin:$PATH TEST_LIMIT=600
for script in matrix golden plants gross-bugs fuzz fuzz-worlds docs screenshots lint; do
    put "$tree/scripts/$script.sh" 'echo 0 passed, 0 failed'
done
put "$tree/scripts/released-scenarios.py" 'echo 0 passed, 0 failed'
put "$tree/build/clang-O2-san/suites/one" 'summary 2 2 0'
put "$tree/build/clang-O2-san/orrery" 'echo "0 passed, 0 failed  (0.1 s)"'

closes() { # CASE EXIT LINE
    expect_exit "$2" "$tree/.ci/run"
    [[ $(tail -n 1 "$scratch/out") == "$3" ]] || fail "$1: closes with '$(tail -n 1 "$scratch/out")' instead of '$3'"
    [[ $(grep -cE '^[0-9]+ passed, ' "$scratch/out") -eq 1 ]] || fail "$1: not one line of counts"
}
# case | a suite (3 pass) | a script | the golden script, run three times | exit | the closing line
while IFS='|' read -r name suite script golden code line; do
    put "$tree/build/suites/one" "${suite:-summary 3 3 0}"
    put "$tree/tests/scripts/a.sh" "$script"
    put "$tree/scripts/golden.sh" "${golden:-echo 0 passed, 0 failed}"
    closes "$name" "$code" "$line"
done <<'CASES'
all is well||||0|6 passed, 0 failed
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
goldens hold|||echo 7 passed, 0 failed|0|27 passed, 0 failed
goldens differ|||echo FAIL x; echo 7 passed, 2 failed; exit 1|2|27 passed, 6 failed
goldens are skipped in part|||echo 7 passed, 0 failed, 1 skipped|0|27 passed, 0 failed, 3 skipped
goldens say nothing|||exit 0|2|6 passed, 3 failed
CASES

put "$tree/build/suites/one" 'summary 3 3 0'
put "$tree/tests/scripts/a.sh" ''
put "$tree/scripts/golden.sh" 'echo 0 passed, 0 failed'
touch "$tree/broken-B=build"
closes 'the release does not build' 2 '2 passed, 2 failed'
rm "$tree/broken-B=build"
touch "$tree/broken-clang-O2-san"
closes 'the build with sanitizers does not build' 2 '4 passed, 1 failed'

rm "$tree/broken-clang-O2-san"
put "$tree/scripts/lint.sh" 'echo 0 passed, 1 failed; exit 1'
closes 'the linter finds something' 2 '6 passed, 1 failed'

put "$tree/scripts/lint.sh" 'echo 0 passed, 0 failed'

# A step that make test leaves out is named there, and runs once in CI.
mkdir "$tree/tests/data"
echo 'script a   | a large tool' >"$tree/tests/data/more-steps.txt"
expect_exit 0 "$tree/scripts/run-tests.sh"
expect_said 'a large tool: script a'
[[ $(tail -n 1 "$scratch/out") == '3 passed, 0 failed' ]] || fail "make test closes with $(tail -n 1 "$scratch/out")"
closes 'a step is left to make test-more' 0 '6 passed, 0 failed'
put "$tree/tests/scripts/a.sh" 'echo FAIL a'
closes 'and fails there' 2 '5 passed, 1 failed'
while IFS='|' read -r step _; do
    read -r kind name <<<"$step"
    case $kind in
    '#' | '') ;;
    script) [[ -e tests/scripts/$name.sh ]] ;;
    suite) compgen -G "tests/*/$name/test_*.c" >/dev/null ;;
    *) grep -qF "\"$kind${name:+ $name}\"" scripts/run-tests.sh ;;
    esac || fail "tests/data/more-steps.txt names no step: $step"
done <tests/data/more-steps.txt

# The long tests resume with what has not passed on the same tree.
ran() { # CASE EXIT STEPS WORD...
    rm -f "$tree/build/ran"
    touch "$tree/build/ran"
    expect_exit "$2" "$tree/scripts/run-tests.sh" --long "${@:4}"
    [[ $(sort "$tree/build/ran" | xargs) == "$3" ]] || fail "$1: these steps ran: $(xargs <"$tree/build/ran")"
}
put "$tree/tests/scripts/a.sh" 'echo a >>build/ran'
put "$tree/tests/scripts/b.sh" 'echo b >>build/ran; [[ -e build/mended ]]'
put "$tree/tests/scripts/c.sh" 'echo c >>build/ran'
ran 'one part' 0 a 'script a'
RESUME=1 ran 'the rest' 1 'b c'
expect_said 'have passed on this tree before (1)'
touch "$tree/build/mended"
RESUME=1 ran 'what failed' 0 b
ran 'a new start' 0 'a b c' script
echo changed >"$tree/source.c"
RESUME=1 ran 'another tree' 0 'a b c' script
rm "$tree"/tests/scripts/[bc].sh

# A step that hangs fails at the limit. On a busy machine the build may do so before it.
put "$tree/build/suites/one" 'sleep 600'
TEST_LIMIT=1 expect_exit 1 "$tree/scripts/run-tests.sh"
expect_said 'FAIL did not end within 1 s'

# A signal ends the runner, and the step that it is in.
mkfifo "$tree/started"
put "$tree/build/suites/one" 'echo $$ >started; exec sleep 600'
for signal in INT TERM; do
    env --default-signal=INT "$tree/scripts/run-tests.sh" >"$scratch/out" 2>&1 &
    read -r step <"$tree/started"
    kill "-$signal" $!
    wait $! && fail "exit 0 after SIG$signal"
    expect_said interrupted
    ! kill "$step" 2>/dev/null || fail "a step outlives SIG$signal"
done

# make that gets nowhere still closes with counts.
put "$scratch/bin/make" 'echo "make: *** No rule to make target test" >&2; exit 2'
closes 'make gets nowhere' 2 '0 passed, 3 failed'

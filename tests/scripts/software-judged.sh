#!/usr/bin/env bash
# An `exec` with `judged`: its status, a hang, TAP, JUnit and result files. Also `exclude` and `randomize-addresses`.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root project/{build,src/build} || exit 1
touch project/{a.key,build/a,src/a.c,src/b.key,src/build/a}
cat >project/junit <<'END'
mkdir -p /tmp/out
echo "<testsuite name='s'><testcase name='a'/><testcase name='b'>$1</testcase></testsuite>" >'/tmp/out/a b.xml'
END
cat >it.yaml <<'END'
nodes: {host: {memory: 1GiB}}
images:
  it: {folder: root, file-times: equal, files: [{from: project, to: /project}], exclude: ['*.key', /build]}
vms: {box: {node: host, memory: 96MiB, guest: {image: it}}}
timeline:
  - {when: box.ready, as: old, exec: {vm: box, run: echo old >/tmp/old.xml}}
  - {when: old.end, as: tests, exec: {vm: box, run: 'true', judged: true, timeout: 1s}}
end: {when: tests.end, at-most: 5s}
END
build_images it.yaml

judge() { # EXIT-CODE COMMAND [OPTION...]
    expect_exit "$1" "$orrery" run it.yaml --set "timeline.tests.exec.run=\"$2\"" "${@:3}"
}

judge 0 'true'
judge 5 'echo broken; exit 3' && expect_said "'tests exits with status 0' was false" && expect_said 'status 3: broken'
judge 5 'echo waiting; sleep 9' && expect_said "'tests ends in time' was false" && expect_said 'after: waiting'
judge 5 'sleep 9' --set timeline.tests.exec.timeout=1h && expect_said "'tests ends in time' was false"
judge 0 'exit 3' --set timeline.tests.exec.judged=false --set 'expect=[tests.status == 3]'

judge 0 'echo 1..1; echo ok 1 reads'
judge 5 'echo 1..2; echo ok 1 reads; echo not ok 2 writes' && expect_said "'writes passes' was false"
judge 5 'echo 1..2; echo ok 1 reads' && expect_said 'tests planned: 2, reported: 1'
judge 5 'echo ok 1 reads' && expect_said 'has no plan' && expect_said 'was read as TAP'
judge 0 'echo ok; echo ok 200'
# A plan alone never passes, but may be no TAP at all.
judge 4 'echo 1..5' && expect_said 'tests planned: 5, reported: 0'
judge 5 'echo TAP version 14; echo 1..5' && expect_said 'tests planned: 5, reported: 0'
expect_exit 4 "$orrery" flaky it.yaml --runs 1 --set 'timeline.tests.exec.run=echo 1..5' && expect_said 'was read as TAP'
judge 0 'echo 1..5; echo not ok' --set timeline.tests.exec.tap=false
judge 5 'echo 1..5; false' --set timeline.tests.exec.tap=false
# A test that always fails explains only the usual status.
usual=(--set 'timeline.tests.exec.always-fails={tests: 1, status: 1}')
for command in 'echo not ok 1 a; exit 2' 'echo ok 1 a; exit 1'; do
    judge 5 "$command" "${usual[@]}"
    grep -q 'FAILED  *tests exits with status 0' out || fail "the tests explain the status of: $command"
done
for command in 'echo not ok 1 a; exit 1' 'echo not ok 1 a; echo not ok 2 b; exit 2'; do
    judge 5 "$command" "${usual[@]}"
    ! grep -q 'FAILED  *tests exits with status 0' out || fail "the tests do not explain the status of: $command"
done
judge 4 'echo 1..0' && expect_said 'it ran no test'
judge 4 "echo 1..1; echo 'ok 1 # SKIP'" && expect_said 'it skipped all its tests'

# The command has two turns: it starts a process after its first, and that wakes.
judge 0 '(true); sleep 0.1; true' --record turns.orr
expect_exit 0 "$orrery" export turns.orr --jsonl turns.jsonl
[[ $(grep -o '[0-9]* of tests' turns.jsonl | xargs) == '1 of tests 2 of tests' ]] || fail "turns: $(grep 'of tests' turns.jsonl)"

# A file from before the command is no result.
files=(--set "timeline.tests.exec.results=['/tmp/*.xml', '/tmp/out/*']")
judge 4 'true' "${files[@]}" && expect_said 'it wrote no file'
judge 0 'sh /project/junit' "${files[@]}"
judge 5 "sh /project/junit '<failure/>'" "${files[@]}" --results got && expect_said "'s.b passes' was false"
[[ $(find got -type f) == 'got/tests/box/tmp/out/a b.xml' ]] || fail "the results are: $(find got -type f)"
judge 5 'mkdir /tmp/out; echo not ok 1 a >/tmp/out/a.tap' "${files[@]}" && expect_said "'a passes' was false"
judge 5 'mkdir /tmp/out; touch /tmp/out/a.tap' "${files[@]}" && expect_said 'a.tap: it has no TAP'
for folder in /tmp/out /tmp/out/a/b; do
    judge 5 "mkdir -p $folder; echo not ok 1 a >$folder/a.tap" --set "timeline.tests.exec.results=['/tmp/out/**/*.tap']"
done
judge 2 'true' --set "timeline.tests.exec.results=['/tmp/**/a/**/*.tap']" && expect_said "one '**'"
expect_exit 0 "$orrery" flaky it.yaml --runs 1 && expect_said 'only its exit status was judged'
judge 2 'true' "${files[@]}" --set timeline.tests.exec.judged=false

judge 5 'find /project -type f | sort | xargs; false'
expect_said 'status 1: /project/junit /project/src/a.c /project/src/build/a'

stack() { # SEED FLAG
    judge 5 'grep stack /proc/self/maps; false' --seed "$1" --set "vms.box.guest.randomize-addresses=$2"
    grep -om 1 'status 1: [0-9a-f]*-' out
}
first=$(stack 1 true)
[[ -n $first && $first == "$(stack 1 true)" && $first != "$(stack 2 true)" ]] || fail 'the seed does not choose addresses'
[[ $(stack 1 false) == "$(stack 2 false)" ]] || fail 'addresses are random without the key'

#!/usr/bin/env bash
# A saved finding moves with its project, and `orrery test` tells a fix from an edit. finding-edits.sh measures that at length.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
mkdir -p "$scratch"/first/{root,tests/deep} && cd "$scratch/first" || exit 1
# The server empties its store at each start.
echo ': >/tmp/set; exec sleep 1000' >root/server
cat >it.yaml <<'END'
nodes: {node1: {memory: 1GiB}}
images: {app: {folder: root}}
vms:
  db: {node: node1, memory: 96MiB, guest: {image: app, services: {server: {run: sh /server, ready: test -e /tmp/set}}}}
timeline:
  - {when: db.ready, as: w, workload: {vm: db, servers: db, for: 1s, every: 100ms, add: "echo {value} >>/tmp/set", list: "sleep 2; cat /tmp/set", timeout: 5s}}
end: {when: w.end, at-most: 2min}
expect: [w.lost == 0]
END
retest() { # STATUS CONDITION-ON-THE-EVIDENCE ARGUMENT...
    expect_exit "$1" "$orrery" test --jobs 1 --json r.json "${@:3}"
    jq -e ".runs[0].finding | $2" r.json >/dev/null || fail "not $2: $(head -n 3 "$scratch/out")"
}
build_images it.yaml
expect_exit 1 "$orrery" fuzz it.yaml --jobs 1 --runs 10 --fail-fast
finding=tests/deep/it.yaml
cp findings/*/minimal.yaml $finding && echo '# A remark.' >>$finding
! grep -F "$scratch" findings/*/*.yaml || fail 'a finding has an absolute path'
retest 1 '.changed == false and .neighbours == 0' tests

# ---- A slower start keeps the failure, and a neighbour finds what the plan misses. ----

cp -r . ../second
sed -i '1i sleep 1.5' root/server && build_images it.yaml
retest 1 '.changed' tests
{
    grep -v 'as: fuzz' $finding | sed '/^end:/,$d'
    echo '- {call: {machine: db, name: write, object: /renamed, once: w.acknowledged >= 3}, fault: {machine: db, kill: true, for: 1ms}, as: fuzz1}'
    sed -n '/^end:/,$p' $finding
} >renamed.yaml
retest 1 '.failing_neighbour > 0' renamed.yaml --artifacts failed
expect_exit 1 "$orrery" run failed/renamed.yaml/neighbour.yaml

if is_long 'a bug that an edit has moved to later operations'; then
    # shellcheck disable=SC2016
    echo 'touch /tmp/set; [ $(wc -l </tmp/set) -lt 15 ] || : >/tmp/set; exec sleep 1000' >root/server
    build_images it.yaml
    sed '/workload/s/for: 1s/for: 3s/; s/{call: {[^}]*}/{when: w.acknowledged >= 3/' renamed.yaml >later.yaml
    retest 1 '.failing_neighbour > .passes_needed' later.yaml
fi

# This half of a fix keeps the store aside during a restart, and loses it if that is interrupted.
echo '[ -e /tmp/old ] && { cat /tmp/set >/tmp/old; rm /tmp/set; sleep 1; }; touch /tmp/old; cat /tmp/old >>/tmp/set; exec sleep 1000' >root/server
build_images it.yaml
sed 's/add: "/&test -e \/tmp\/set \&\& /' $finding >half.yaml
retest 1 '.passed == .passes_needed' half.yaml --artifacts failed
expect_said 'one more fault'
expect_exit 1 "$orrery" run failed/half.yaml/neighbour.yaml

# ---- The second checkout has the fix. ----

cd ../second && sed -i 's/>/>>/' root/server && build_images it.yaml
expect_exit 4 "$orrery" run $finding --strict
expect_said 'one run shows no'
cp $finding before
retest 4 '.state == "undecided" and .passed == 1' tests --neighbours 1 --record-fix
expect_said 'use --neighbours '
expect_exit 0 cmp before $finding
if is_long 'findings without a rate, or whose fault never starts'; then
    retest 4 '.passes_needed == 0' findings/*/plan.yaml --neighbours 1
    sed 's/>= [0-9]*/>= 100000/' $finding >never.yaml
    retest 4 '.passed == 0' never.yaml --neighbours 1
fi
retest 0 '.state == "fixed" and .passed == .passes_needed' tests --record-fix --junit r.xml
expect_exit 0 grep -q 'neighbours failed before, and 0 of' r.xml
expect_exit 0 diff before <(sed -E 's/fixed-[a-z]*: [^,]*, //g' $finding)
retest 0 '.state == "fix-recorded" and .neighbours == 0' tests
if is_long 'an edit after the recorded fix'; then
    sed -i '1i echo starting' root/server && build_images it.yaml
    retest 0 '.state == "fix-recorded" and .passed == 4' tests
fi

# ---- Wrong input ----

expect_exit 2 "$orrery" run $finding --set finding.failed=999
expect_said "is more than the finding's"
rm it.yaml
expect_exit 2 "$orrery" run $finding
expect_said 'move the finding into its project'
cd ../first && "$orrery" test --jobs 1 --neighbours 1 ../second/$finding >"$scratch/out" 2>&1
expect_said "the tested files are those of $(pwd -P)"

# ---- A finding of a release without the key runs, and one command brings it up to date. ----

mkdir -p "$scratch"/zoo/{root/bin,tests} && cd "$scratch/zoo" || exit 1
cc -O1 -static -pthread -o root/bin/zoo "$root"/scenarios/software/zoo/*.c || skip 'the zoo cannot be built'
sed "s|/PROJECT|$PWD|" "$root/tests/data/released/finding-1bd6f93c.yaml" | tee before >tests/old.yaml
build_images tests/old.yaml
sed -e '1i # A remark.' -e 's/serve no-fsync/serve none/' before >mended.yaml
retest 0 '. == null' mended.yaml
expect_said 'orrery test --rate'
retest 1 '.state == "fails"' tests --rate --neighbours 1
expect_exit 0 diff <(grep -v 'folder:\|as: fuzz1' before) <(grep -v 'folder:\|as: fuzz1\|^finding:' tests/old.yaml)
expect_exit 0 grep -qz 'failed: 1.*folder: "../root".*when: writes\.[a-z]* >= ' tests/old.yaml

#!/usr/bin/env bash
# Tests that four findings of the zoo tell harmless edits from their fixes, and lead `git bisect` to the right commit.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
has_program git && has_program jq || exit 0

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images} PATH=${orrery%/*}:$PATH
export GIT_CONFIG_GLOBAL=/dev/null GIT_{AUTHOR,COMMITTER}_{NAME,EMAIL}=test
mkdir -p "$scratch/zoo/tests" && cd "$scratch/zoo" && cp "$root"/scenarios/software/zoo/*.{c,h,yaml} . || exit 1
cat >Makefile <<'END'
all:
	rm -rf root && mkdir -p root/bin && cc -O1 -static -pthread -o root/bin/zoo *.c
	ldd root/bin/zoo 2>/dev/null | grep -o '/[^ ]*' | xargs -r cp -L --parents -t root
END
git init -q . && git add . && git commit -qm start || exit 1

edits=(log-request log-value start-30ms start-600ms linking O0 O2 renamed)
edit() { # NAME
    case $1 in
    log-request) sed -i 's/^ *\*blank = .*/& puts(request);/' zoo.c ;;
    log-value) sed -i 's/^ *store_count = place + 1;/& printf("stored %d\\n", value);/' store.c ;;
    start-*) sed -i "s/store_open(bug);/usleep(${1//[!0-9]/}000); &/" zoo.c ;;
    linking) sed -i 's/ -static//' Makefile ;;
    O?) sed -i "s/-O./-$1/" Makefile ;;
    renamed) sed -i 's/"log"/"journal"/; s/"set/"values/g' store.c ;;
    fix-race) sed -i 's/locks = .*/locks = true;/' zoo.c ;;
    break-race) sed -i 's/locks = .*/locks = false;/' zoo.c ;;
    fix-*) sed -i "s/store_has_bug(\"${1#fix-}\")/false/" store.c ;;
    esac
    ! git diff --quiet || fail "the edit $1 changes nothing"
}
build() {
    expect_exit 0 make
    build_images race.yaml
}
# Tests findings after one edit, and adds their rows to the file `table`.
measure() { # EDIT FINDINGS
    edit "$1" && build
    orrery test "$2" --jobs 1 --json result.json >/dev/null
    jq -r --arg edit "$1" '.runs[] | [$edit, .file, .verdict, (.cpu_seconds | ceil), .finding.evidence] | @tsv' result.json >>table
    git checkout -q .
}

build
bugs=(race no-fsync rename-no-fsync fsyncgate)
for bug in "${bugs[@]}"; do
    world=(set.yaml)
    [[ $bug != race ]] || world=(race.yaml --faults 'network,message')
    expect_exit 1 orrery fuzz "${world[@]}" --cell "bug=$bug" --jobs 1 --fail-fast --artifacts "$bug"
    cp "$(grep -l 'failure: .writes.lost' "$bug"/*/minimal.yaml)" "tests/$bug.yaml" || exit 1
done

for name in "${edits[@]}"; do
    measure "$name" tests
done
! cut -f 3 table | grep -qx pass || fail "a harmless edit passes as a fix: $(grep -w pass table)"
(($(cut -f 3 table | grep -cx fail) >= 28)) || fail 'fewer than 28 of the 32 tests fail'

for bug in "${bugs[@]}"; do
    measure "fix-$bug" "tests/$bug.yaml"
    expect_exit 0 jq -e '.runs[0] | .verdict == "pass" and .cpu_seconds <= 60' result.json
done

# Sixteen commits follow a good one. The script that tests them is the manual's.
for name in fix-race start-10ms O2 log-value start-30ms Os break-race renamed log-request O1 start-600ms linking O0 log-value start-5ms O3 log-request; do
    edit "$name" && git commit -qam "$name"
done
# shellcheck disable=SC2016 # the backquotes are Markdown
sed -n '/^# bisect.sh/,/^```/{/^```/!p}' "$root/docs/guides/testing/regressions.md" >bisect.sh
expect_exit 0 git bisect start HEAD HEAD~16
expect_exit 0 git bisect run sh bisect.sh tests/race.yaml
[[ $(git log -1 --format=%s refs/bisect/bad) == break-race ]] || fail "git bisect blames another commit: $(git bisect log | tail -n 1)"

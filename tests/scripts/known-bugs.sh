#!/usr/bin/env bash
# Tests the verdicts of scripts/known-bugs.sh with a stand-in for Orrery, and holds its table against the manual.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
has_program jq || exit 0

table=tests/data/known-bugs.tsv manual=$scratch/manual.md
cat docs/concepts/what-searches-find.md docs/internals/known-bugs.md >"$manual"

# ---- the table and the manual ----

# These two print "NAME" or "NAME missed" for each bug and defect.
listed_in_table() { # TABLE
    awk -F '\t' '/^(bug|defect) / {
        name = substr($1, 5)
        if (/^defect/) { name = $2; gsub(/.*\/|\.yaml$/, "", name) }
        print name ($8 == "missed" ? " missed" : "")
    }' "$1" | sort -u
}

listed_in_manual() { # PAGE
    awk -F '|' '
        !/^\|/ { kind = "" }
        kind != "" {
            mark = /\*\*missed\*\*/ ? " missed" : ""
            for (rest = $2; match(rest, kind == "Name" ? "`[^`]+`" : "/[^/]+\\.md"); rest = substr(rest, RSTART + RLENGTH)) {
                name = substr(rest, RSTART, RLENGTH)
                gsub(/[`\/]|\.md$/, "", name)
                print name mark
            }
        }
        /^\| (Name \| Bug|Defect) \|/ { kind = $2; gsub(/ /, "", kind) }' "$1" | sort -u
}

compare() { # TABLE PAGE
    diff <(listed_in_table "$1") <(listed_in_manual "$2")
}

expect_exit 0 compare $table "$manual"
grep -v '^defect garage-key' $table >"$scratch/fewer.tsv"
expect_exit 1 compare "$scratch/fewer.tsv" "$manual"
grep -v '^| .nats. ' "$manual" >"$scratch/fewer.md"
expect_exit 1 compare $table "$scratch/fewer.md"
sed '/^| .nats. /s/| 1 |$/| **missed** |/' "$manual" >"$scratch/missed.md"
expect_exit 1 compare $table "$scratch/missed.md"

defects=$(sed -n '/^| Defect |/,/^$/p' "$manual" | grep -c '^| \[')
grep -q " $defects defects " "$manual" || fail "the manual does not count $defects defects"

# shellcheck disable=SC2016 # awk expands these
expect_exit 0 awk -F '\t' '
    /^#/ { next }
    seen[$1]++ { print $1 ": two rows have this name" }
    NF < 9 || $1 != "second search" && length($9) < 8 { print $1 ": it has no text" }
    system("test -f scenarios/software/" $2) { print $1 ": its file does not exist" }
    /^defect/ && $4 == "-" { print $1 ": it has no control" }
    /^bug/ { has_bug[$2] = 1; bug_file[$1] = $2; bug_text[$1] = $9 }
    /^control/ {
        if (!has_bug[$2] || NF > 9) print $1 ": it needs one text, and a bug with its file before it"
        for (bug in bug_file) if (bug_file[bug] == $2 && !index(bug_text[bug], $9)) print $1 ": it would overlook " bug
    }' $table
expect_silent

# ---- the verdicts ----

# The stand-in does what the cell says: STATUS,PLANS,UNKNOWN,FINDING... A finding is its message, with _ for a space.
# A run with PLANS passes unless its seed is that number.
# With the status `endless`, it saves one finding after another, and then runs until it is stopped.
mkdir "$scratch/bin"
cat >"$scratch/bin/orrery" <<'END'
#!/usr/bin/env bash
if [[ $1 == image ]]; then
    [[ $2 != nats.yaml ]] || { echo "$IMAGE_ERROR" && exit 2; }
    exit 0
fi
IFS=, read -r status plans unknown messages <<<"$4"
messages=${messages//_/ }
if [[ $1 == run ]]; then
    [[ $6 == "${plans:-$6}" ]] || exit 0
    printf '%s\n' "${messages// /$'\n'    }"
    exit "$status"
elif [[ $* == *1ms* ]]; then
    [[ $6 == 1 ]] && echo 'the run without faults took 10 s' || echo "the run without faults took $plans s"
    exit 4
fi
json=${!#} findings=
save() {
    echo "{\"cpu_seconds\": 1, \"scenarios\": [{\"plans\": $plans, \"unknown\": $unknown, \"findings\": [${findings#,}]}]}" >"$json.new"
    mv "$json.new" "$json"
}
trap 'exit 143' TERM
[[ $status == unsaved ]] && exit 0 || save
IFS=,
for message in $messages; do
    [[ $message == crash ]] && type=defect || type=expectation
    findings+=",{\"type\": \"$type\", \"plan\": 1, \"message\": \"$message\"}"
    save
done
while [[ $status == endless ]] && ((SECONDS < 300)); do
    sleep 0.05
done
[[ $status != endless ]] || exit 3
exit "$status"
END
cat >"$scratch/bin/micromamba" <<'END'
#!/usr/bin/env bash
mkdir "$5"
[[ ${!#} == good=1 ]] || { echo 'no such package' && exit 1; }
END
chmod +x "$scratch"/bin/*
export PATH=$scratch/bin:$PATH ORRERY=$scratch/bin/orrery WORK=$scratch/work KNOWN_BUGS=$scratch/table.tsv
unset BUG_SECONDS CONTROL_SECONDS SEED

row() { # STEP CELL [CONTROL]; the variables file, releases and listed change these columns
    printf '%s\t' "$1" "${file:-redis.yaml}" "$2" "${3:--}" 9 - "${releases:--}" "${listed:--}" 'writes lost'
    echo 'power cut'
}

expect_step() { # passed|failed|skipped WORDS STEP CELL [CONTROL]
    local -A last=([passed]='1 passed, 0 failed' [failed]='0 passed, 1 failed' [skipped]='0 passed, 0 failed, 1 skipped')
    local -A mark=([passed]='' [failed]=FAIL [skipped]=SKIP) status=([passed]=0 [failed]=1 [skipped]=0)
    row "${@:3}" >"$KNOWN_BUGS"
    expect_exit "${status[$1]}" scripts/known-bugs.sh --step "$3"
    expect_said "$2"
    [[ $(tail -n 1 "$scratch/out") == "${last[$1]}" ]] || fail "${*:3} has not $1: $(<"$scratch/out")"
    [[ $(tail -n 2 "$scratch/out" | grep -oE '^(FAIL|SKIP) ') == "${mark[$1]:+${mark[$1]} }" ]] ||
        fail "${*:3} has the wrong line before its last: $(<"$scratch/out")"
}

bug=writes_lost_in_a_power_cut
expect_step passed found 'bug a' 1,5,0,$bug
expect_step passed found 'bug a' endless,5,0,another,$bug
expect_step failed 'only other failures' 'bug a' 1,5,0,writes_lost,power_cut
expect_step failed 'the bug is missed' 'bug a' 0,5,0
listed=missed expect_step skipped 'as the manual says' 'bug a' 0,5,0
listed=missed expect_step failed 'Orrery has failed' 'bug a' 139,5,0
expect_step failed 'Orrery has failed' 'bug a' endless,5,0,crash,$bug
expect_step failed 'Orrery has failed' 'bug a' 143,5,0,another
expect_step failed 'Orrery has failed' 'control a' unsaved

expect_step passed silent 'control a' 0,5,0
expect_step passed 'plan 1: another' 'control a' 5,5,0,another
expect_step failed 'the control shows the bug' 'control a' endless,5,0,another,$bug
expect_step failed 'has no verdict' 'control a' 4,5,5
expect_step failed 'judged no plan' 'control a' 1,0,0,another
CONTROL_SECONDS=0 expect_step skipped 'is 0' 'control a' 0,5,0

expect_step passed found 'defect a' 5,,,$bug 0
expect_step failed 'only other failures' 'defect a' 1,,,writes_lost 0
expect_step failed 'the bug is missed' 'defect a' 0,,,$bug 0
expect_step failed 'the run ended with the status 3' 'defect a' 3,,,$bug 0
expect_step failed 'the control ended with the status 1' 'defect a' 1,,,$bug 1,,,another
expect_step passed found 'defect a' 5,9,,$bug 0
expect_step failed 'the bug is missed' 'defect a' 5,10,,$bug 0
expect_step failed 'the control ended with the status 5' 'defect a' 5,,,$bug 5,2,,$bug
CONTROL_SECONDS=0 expect_step skipped found 'defect a' 1,,,$bug 1

expect_step passed cached 'second search' 4,2
expect_step failed slow 'second search' 4,3

# A release that was fetched in part is not taken for complete at the second attempt.
releases=good-1 expect_step passed found 'bug a' 1,5,0,$bug
releases=bad-1 expect_step skipped 'bad-1 cannot be fetched' 'bug a' 1,5,0,$bug
releases=bad-1 expect_step skipped 'bad-1 cannot be fetched' 'bug a' 1,5,0,$bug
IMAGE_ERROR='there is no mmdebstrap' file=nats.yaml expect_step skipped 'cannot be built here' 'bug a' 1,5,0,$bug
IMAGE_ERROR='unknown key' file=nats.yaml expect_step failed 'do not build' 'bug a' 1,5,0,$bug

# A pattern chooses several rows, and a failed row does not keep the next from running.
{ row 'bug a' 0,5,0 && row 'control a' 0,5,0 && file=mariadb.yaml row 'bug b' 0,5,0; } >"$KNOWN_BUGS"
expect_exit 1 scripts/known-bugs.sh redis
expect_said '1 passed, 1 failed'
BUG_SECONDS=0 expect_exit 0 scripts/known-bugs.sh
expect_said '1 passed, 0 failed'
expect_exit 2 scripts/known-bugs.sh --step 'bug c'

row 'bug a' 1,5,0,another | cut -f 1-8 >"$KNOWN_BUGS"
expect_exit 1 scripts/known-bugs.sh
expect_said 'names no text'

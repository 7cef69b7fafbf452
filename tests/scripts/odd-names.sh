#!/usr/bin/env bash
# Tests that no command passes control characters from a name to the terminal, and that long and
# non-ASCII names work.
# shellcheck disable=SC2016 # dollars name variables of scenarios
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

odd=$'a\e[31m\nLINE\r\u009b\u202eb'
[[ $odd != *'\u'* ]] || odd=$'a\e[31m\nLINE\r\xc2\x9b\xe2\x80\xaeb'
cat >plain.yaml <<'YAML'
name: "n\e[31m\nLINE"
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms: {web: {node: node1, memory: 1MiB}}
timeline: [{at: 10ms, live-migrate: {vm: web, to: node2}, as: move}]
end: {at: 200ms}
expect: [move.downtime < 1ns]
YAML
"$orrery" check plain.yaml &>/dev/null || sed -i 1d plain.yaml
mkdir "$odd"
cp plain.yaml "$odd/$odd.yaml"
echo 'nodes: [' >"$odd.broken"
{ cat plain.yaml && echo 'vary: {seed: [1, 2]}' && echo 'seed: $seed'; } >"$odd.cells"

is_clean() { # ARGUMENT...
    "$orrery" "$@" >"$scratch/out" 2>&1 </dev/null
    ! LC_ALL=C grep -qaE $'[\e\r]|^LINE|\xc2\x9b|\xe2\x80[\x8f\xae]|\xe2\x81\xa7|\xd8\x9c' "$scratch/out" ||
        fail "$1 ${2@Q} prints $(grep -a -m 1 -B 1 LINE "$scratch/out" | cat -v | tr '\n' '|')"
}
for file in "$odd/$odd.yaml" "$odd.broken" "$odd.cells" "$odd.absent" "$odd"; do
    for command in check run test explain export merge; do
        is_clean "$command" "$file"
    done
    is_clean diff "$file" plain.yaml
    is_clean vhd info "$file"
    is_clean vhd check "$file"
    is_clean boot --kernel "$file"
done
is_clean run "$odd/$odd.yaml" --record "$odd.orr" --json "$odd/$odd/$odd"
is_clean run "$odd.orr"
is_clean run plain.yaml "$odd"
is_clean diff "$odd.orr" plain.yaml
is_clean validate "$odd.absent"
is_clean test "$odd" --tap --artifacts kept --write-baseline "$odd.json"
is_clean test plain.yaml --baseline "$odd.json"
is_clean fuzz "$odd" --runs 1 --json "$odd.fuzz"
is_clean merge "$odd.fuzz"
is_clean new two-node -o "$odd.new"
is_clean vhd create "$odd.vhd" --size 4MiB
is_clean vhd create child.vhd --parent "$odd.vhd"
for command in info check compact merge; do
    is_clean vhd "$command" "$odd.vhd"
    is_clean vhd "$command" child.vhd
done
is_clean vhd resize "$odd.vhd" 8MiB
is_clean vhd convert "$odd.vhd" "$odd.img"
is_clean vhd compare "$odd.img" child.vhd
is_clean vhd reconnect child.vhd "$odd.vhd"
rm "$odd.vhd"
is_clean vhd info child.vhd

# Control characters in a scenario's name reach no table or document on standard output.
cat >named.yaml <<'YAML'
extends: plain.yaml
name: "n\e[31m\r\x9b1m\u202e\u200f\u2067\u061c\x7f"
YAML
{ cat named.yaml && echo 'vary: {seed: [1, 2]}' && echo 'seed: $seed'; } >named.cells
expect_exit 1 "$orrery" run named.cells
expect_exit 1 "$orrery" run named.yaml --record named.orr
while read -ra words; do
    is_clean "${words[@]}"
    ! grep -qE 'unrecognized|requires an argument' "$scratch/out" || fail "${words[*]}: $(head -n 1 "$scratch/out")"
done <<'COMMANDS'
export named.orr --csv -
export named.orr --jsonl -
export named.orr --perfetto -
explain named.orr
diff named.orr plain.yaml
check named.yaml
check named.yaml --resolved
check named.orr --resolved
run named.yaml --verbose
run named.yaml --json -
run named.yaml --html -
run named.cells --json -
test named.yaml --tap
test named.yaml --json -
test named.yaml --junit -
fuzz named.yaml --runs 1 --no-shrink --json -
fuzz named.yaml --plan 1
validate named.yaml
COMMANDS

# The scenarios that are printed keep such a name.
"$orrery" check --resolved named.yaml >resolved.yaml
"$orrery" run resolved.yaml --json resolved.json &>/dev/null
"$orrery" run named.yaml --json named.json &>/dev/null
[[ $(jq -e .name resolved.json) == "$(jq .name named.json)" && $(jq .name named.json) != null ]] || fail 'the resolved scenario has another name'

printf 'extends: plain.yaml\norganisation: a\xe2\x80\xaeb\n' >unquoted.yaml
is_clean fuzz unquoted.yaml --plan 1
expect_said 'organisation: "a\u202Eb"'

# The messages about wrong arguments have no control characters either.
word=${odd//$'\n'/}
is_clean run "--$word"
is_clean run plain.yaml --seed "$word"
is_clean check plain.yaml "$word"
expect_said 'is a second'

# The printed command still finds such a file.
for file in "$odd/$odd.yaml" $'feed\n'; do
    cp plain.yaml "$file"
    again=$("$orrery" run "$file" --json - | jq -r .repeat.command)
    PATH=${orrery%/*}:$PATH expect_exit 1 bash -c "$again"
done

# Each scenario gets a folder of its own, in which its name can be read.
mkdir many
long=$(printf 'ü%.0s' {1..120})
for name in 日本 中国 Prüfung "${long}1" "${long}2"; do
    cp plain.yaml "many/$name.yaml"
done
expect_exit 1 "$orrery" test many --artifacts tested
[[ $(find tested -name report.txt | wc -l) == 5 && -d tested/many/日本.yaml ]] || fail "folders of test: $(ls tested/many)"
sed -i 's/^expect: .*/expect: [web.node == node2]/' many/*
expect_exit 1 "$orrery" fuzz many --runs 60 --fail-fast --no-shrink --artifacts found
[[ $(find found -name plan.yaml | wc -l) -ge 1 && $(ls found) != *--* ]] || fail "folders of fuzz: $(ls found)"

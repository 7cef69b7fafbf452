#!/usr/bin/env bash
# Tests `orrery session` and `orrery ctl` as processes: outside clients, the socket, saving into
# other folders, and clients that die.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
command -v jq >/dev/null || skip "there is no jq"
world=$root/tests/tools/session/world.yaml
cd "$scratch" || exit 1
session=
trap '[[ -z $session ]] || kill "$session" 2>/dev/null' EXIT

request() { # METHOD [PARAMS]
    jq -nc --arg method "$1" --argjson params "${2:-null}" '{jsonrpc: "2.0", id: $method, method: $method, params: ($params // {})}'
}
hash_of() { # SCENARIO
    "$orrery" run "$1" --json - 2>/dev/null | jq -r .run_hash
}
expect_end() { # STATUS of the session in the background
    local status=0
    wait "$session" || status=$?
    session=
    [[ $status -eq $1 ]] || fail "the session exits with $status instead of $1"
}

# Call all methods through a pipe. The results must fit the OpenRPC document, and all outputs must
# have the same hash.
{
    request subscribe '{"kinds": ["action.*"]}'
    request run '{"for": "5s"}'
    request pause
    request "do" '{"item": {"drain": "node1"}}'
    request set '{"part": "node2", "values": {"migration.max-at-once": 4}}'
    request step '{"records": 3}'
    request settle '{"limit": "1s"}'
    request get '{"expressions": ["db.node", "drain2.end"]}'
    request list '{"kind": "vms"}'
    request save '{"path": "piped.yaml"}'
    request finish
} >requests
"$orrery" session "$world" --json piped.json --junit piped.xml --record piped.orr <requests >answers
[[ $? == 4 ]] || fail "the piped session, which ends before its timeline does, is not UNKNOWN"
"$PYTHON" - "$root/docs/session.openrpc.json" answers <<'CHECK' || fail "the answers do not fit the OpenRPC document"
import json, sys, jsonschema
document = json.load(open(sys.argv[1]))
schemas = {method["name"]: method["result"]["schema"] for method in document["methods"]}
lines = [json.loads(line) for line in open(sys.argv[2])]
assert {line.get("id") for line in lines} == {None, *schemas}
for line in lines:
    schema = schemas[line["id"]] if "id" in line else document["components"]["schemas"]["record"]
    jsonschema.validate(line.get("result", line.get("params")), {**schema, "additionalProperties": False})
CHECK
hashes=$({ jq -r '.result.hash // empty' answers; jq -r .run_hash piped.json; hash_of piped.yaml; hash_of piped.orr; } | uniq -c)
[[ $hashes =~ ^\ *5\ [0-9a-f]{16}$ ]] || fail "not one hash five times: $hashes"
grep -q 'tests="1" failures="0"' piped.xml || fail "JUnit: $(head -n 3 piped.xml)"

# A scenario with a base in another folder, variables and a relative path gives the same run whether
# it is saved beside, below or above the original.
mkdir -p tree/{base/traces,own/below}
# shellcheck disable=SC2016 # the dollar is part of the name
cp "$(find "$root/scenarios" -name '*.pwt*' -printf '%s %p\n' | sort -n | sed -n '1s/^[0-9]* //p')" 'tree/base/traces/a $b.pwt'
cat >tree/base/base.yaml <<'YAML'
networks: {lan: $rate}
nodes: {node1..node2: {memory: 8GiB, nics: [lan]}}
vms: {web: {node: node1, label: "Café $$5", memory: 2GiB, nics: [lan], guest: {trace: {file: traces/a $$b.pwt}}}}
YAML
printf 'extends: ../base/base.yaml\nvary: {rate: [10Gbit/s, 40Gbit/s]}\nexpect: [web.node == node1]\n' >tree/own/own.yaml
expect_exit 2 "$orrery" session tree/own/own.yaml
expect_said "choose one, as in --cell rate=10Gbit/s"
{
    request "do" '{"item": {"live-migrate": {"vm": "web", "to": "node2"}}}'
    request run '{"until": "web.node == node2"}'
    for folder in tree/own tree/own/below tree; do request save "{\"path\": \"$folder/saved.yaml\"}"; done
} | "$orrery" session tree/own/own.yaml --cell rate=40Gbit/s --seed 9 --set nodes.node1..node2.cores=3 >answers
[[ ${PIPESTATUS[1]} -eq 1 ]] || fail "the file's expectation is not in force"
mv tree moved
rm moved/base/base.yaml
hashes=$({ jq -r '.result.hash // empty' answers; for folder in moved/own moved/own/below moved; do hash_of $folder/saved.yaml; done; } | uniq -c)
[[ $hashes =~ ^\ *6\ [0-9a-f]{16}$ ]] || fail "not one hash six times: $hashes $(cut -c 1-200 answers)"

# A file that the user wrote or edited is not replaced, and a failed save keeps the previous one.
cp "$world" mine.yaml
expect_exit 2 "$orrery" session "$world" --save mine.yaml
expect_said "Orrery did not save it"
expect_exit 2 "$orrery" session mine.yaml --json mine.yaml
cmp -s "$world" mine.yaml || fail "a file was replaced"
{ cat piped.yaml; echo '# mine'; } >edited.yaml
expect_exit 2 "$orrery" session "$world" --save edited.yaml
expect_said "was edited after Orrery saved it"
cp piped.yaml before.yaml
request save '{"path": "piped.yaml"}' | (ulimit -f 1 && exec "$orrery" session "$world") | jq -e '.error.code == 2' >/dev/null || fail "a full disk is no error"
cmp -s before.yaml piped.yaml || fail "a save that failed has changed the file"

# Both `orrery ctl` and socat can use the socket.
"$orrery" session "$world" --socket s --save socket.yaml &
session=$!
await listens_at s
expect_exit 0 "$orrery" ctl s run 5s
[[ $(stat -c %a s) == 600 ]] || fail "the socket has mode $(stat -c %a s)"
expect_exit 2 "$orrery" session "$world" --socket s
expect_said "another session listens there"
expect_exit 0 "$orrery" ctl s "do" 'live-migrate: {vm: db, to: node3, rounds: 3}'
expect_said live-migrate1
expect_exit 4 "$orrery" ctl s get live-migrate1.end
expect_exit 4 "$orrery" ctl s run 'until=db.node==branch' limit=500ms
expect_exit 0 "$orrery" ctl s get db.node
expect_said node3
expect_exit 2 "$orrery" ctl s "do" 'drain: ndoe1'
expect_said "did you mean 'node1'"
expect_exit 2 "$orrery" ctl s "do" 'drain: {'
if has_program socat; then
    [[ $(request get '{"expression": "db.node"}' | socat -t 60 - UNIX-CONNECT:s | jq -r .result.value) == node3 ]] || fail "socat gets no answer"
fi

# A run of a year is stopped by a pause, and by the death of its client. A record shows that it has begun.
start_year() {
    coproc client { exec socat - UNIX-CONNECT:s; }
    { request subscribe '{"kinds": ["replica.*"]}'; request run '{"for": "8000h"}'; } >&"${client[1]}"
    grep -q -m 1 '"method":"record"' <&"${client[0]}"
}
if has_program socat; then
    start_year
    expect_exit 0 "$orrery" ctl s pause
    grep -q -m 1 '"stopped":"pause"' <&"${client[0]}" || fail "the run was not paused"
    # shellcheck disable=SC2154 # set by coproc
    kill "$client_PID" && wait "$client_PID"
    start_year
    kill -KILL "$client_PID" && wait "$client_PID" 2>/dev/null
    expect_exit 0 "$orrery" ctl s get db.node
fi
expect_exit 0 "$orrery" ctl s finish
[[ ! -e s ]] || fail "the socket is left"
expect_end 0
expect_said "orrery run socket.yaml"
expect_said "hash $(hash_of socket.yaml)"
expect_exit 2 "$orrery" session missing.yaml --socket s
[[ ! -e s ]] || fail "a session that did not begin leaves its socket"

# A killed session leaves a socket that the next one takes over; no other file is taken.
"$orrery" session "$world" --socket s &
session=$!
await listens_at s
expect_exit 0 "$orrery" ctl s pause
{ kill -KILL "$session" && expect_end 137; } 2>/dev/null
"$orrery" session "$world" --socket s --save signal.yaml &
session=$!
await listens_at s
expect_exit 0 "$orrery" ctl s run 1s
kill "$session"
expect_end 143
[[ ! -e s && -s signal.yaml ]] || fail "after a signal: $(ls)"
expect_exit 2 "$orrery" session "$world" --socket mine.yaml
cmp -s "$world" mine.yaml || fail "a file was taken for a socket"

# The client on standard input dies in the middle of a run of a year: the session saves, and ends.
{ request "do" '{"item": {"restart": "web1"}}'; request run '{"for": "8000h"}'; } >requests
"$orrery" session "$world" --save dead.yaml --record dead.orr <requests | head -n 1 >/dev/null
grep -q restart1 dead.yaml || fail "the orders of a dead client are lost"
exit 0

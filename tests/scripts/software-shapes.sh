#!/usr/bin/env bash
# Under Debian's Linux, the first plans find the leader, learn its lease, and follow its successor. The walk finds bugs of one fault.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir root || exit 1
# db2 leads, and db3 takes over after 5 s without its heartbeat. The second argument says how a leader shows itself.
cat >root/member <<'END'
beat() { while sleep "$2"; do echo; done | nc "$1" 9; }
lead() {
    case $1 in
    holds) orrery-report '{"holds": "role"}' ;;
    acknowledges) nc -ll -p 7 -e echo 1 ;;
    sends) beat db1 0.2 ;;
    esac
}
case $1 in
db1) nc -ll -p 9 -e wc ;;
db2) sleep 0.1; lead "$2" & beat db3 1 ;;
db3) nc -l -p 9 | { while read -r -t 5; do :; done; lead "$2"; } ;;
esac
exec sleep 1000
END
cat >world.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {node1..node4: {memory: 1GiB, nics: [lan], disks: [2GiB]}}
images: {plain: {folder: root}}
END
members() { # EVIDENCE REST
    cat >it.yaml <<END
extends: world.yaml
vms:
  db1..db3: {node: node1..node3, memory: 96MiB, nics: [lan], guest: {image: plain, services: {member: 'sleep 1000 | sh /member {name} $1'}}}
  client: {node: node4, memory: 96MiB, nics: [lan], guest: {image: plain}}
$2
END
}
expect_plan() { # NUMBER PATTERN...
    expect_exit 0 "$orrery" fuzz it.yaml --jobs 1 --faults network --plan "$1"
    for pattern in "${@:2}"; do
        tr -s ' \n' ' ' <out | grep -qE "$pattern" || fail "plan $1 lacks '$pattern': $(<out)"
    done
}
idle=$'timeline: [{when: each(db*.ready), exec: {vm: client, run: sleep 3}}]\nend: {after-last: 1s}'
members acknowledges 'timeline: [{at: 1s, workload: {vm: client, servers: db*, for: 10s, every: 300ms, checkup: none, add: "nc {server} 7 # {value}", list: echo}}]
accept: [wrong-answers] # The members store nothing.'
build_images it.yaml
outage='[^}]*for: (7|8|9|10)s'
expect_plan 3 'between: node2,[^}]*for: 40s' "between: node3,$outage"
members sends "$idle"
expect_plan 3 'between: node2,[^}]*for: 40s' "between: node3,$outage"
# Both hold the role, so the first plan fails. It still shows who leads.
members holds "$idle"$'\nresources: {role: {}}'
expect_exit 5 "$orrery" fuzz it.yaml --jobs 1 --runs 1 --no-shrink --verbose
expect_said 'a partition was aimed at the server that leads'

# A holder that gets no answer to its hand-over takes the role back.
cat >root/hand-over <<'END'
say() { orrery-report "{\"$1\": \"role\"}"; }
case $1 in
take) read -r && say holds && echo taken ;;
db1) say holds && sleep 1 && say releases && { echo take | nc db2 9 | grep taken || say holds; } && sleep 1000 ;;
*) nc -ll -p 9 -e sh /hand-over take ;;
esac
END
sed -i 's|/member|/hand-over|' it.yaml
build_images it.yaml
expect_exit 5 "$orrery" fuzz it.yaml --jobs 1 --runs 1
expect_said 'tcp-reset'

# The walk also resets the connection in the middle of an event. This copy takes any end of its input for success.
cat >it.yaml <<'END'
extends: world.yaml
vms:
  db1..db2: {node: node1..node2, memory: 96MiB, nics: [lan], guest: {image: plain, services: {receiver: nc -ll -p 9 -e tee /tmp/copy}}}
timeline:
  - {when: each(db*.ready), delay: 5s, as: copy, exec: {vm: db1, run: '{ echo a; sleep 0.2; echo b; } | nc db2 9; true'}}
  - {when: copy.end, delay: 1s, as: check, exec: {vm: db2, run: grep b /tmp/copy}}
end: {when: check.end}
expect: [check.status == 0]
END
expect_exit 1 "$orrery" fuzz it.yaml --jobs 1 --runs 2 --faults message --no-shrink --artifacts copy
expect_exit 0 grep -q 'at: 5.*tcp-reset' copy/*/plan.yaml

# Only the source syncs, and it sends all values again when it starts. So the replica has to lose power alone.
cat >root/mirror <<'END'
case $1 in
db1) until ls | grep '^[0-9]' | sed 's/^/touch /' | { cat; echo exit; } | nc db2 9; do sleep 0.1; done ;;
add) touch "$2" && sync && echo "touch $2; exit" | nc db2 9 && echo OK || echo error; exit ;;
esac
exec nc -ll -p 9 -e sh
END
cat >it.yaml <<'END'
extends: world.yaml
vms:
  db1..db2:
    node: node1..node2
    memory: 96MiB
    nics: [lan]
    disks: [64MiB]
    guest: {image: plain, services: {store: {run: 'sh /mirror {name}', ready: 'netstat -ltn | grep -q :9'}}}
  client: {node: node3, memory: 96MiB, nics: [lan], guest: {image: plain}}
timeline:
  - when: each(db*.ready)
    as: w
    workload: {vm: client, servers: db1, list-from: db*, for: 1s, every: 200ms, checkup-timeout: 8s, open: 'nc {server} 9', add: 'sh /mirror add {value}', list: 'ls | grep ^[0-9]'}
end: {when: w.end, at-most: 2min}
expect: [w.lost == 0]
END
build_images it.yaml
expect_exit 1 "$orrery" fuzz it.yaml --jobs 1 --runs 12 --faults machine --fail-fast --no-shrink --artifacts mirror
expect_exit 0 grep -q 'machine: node2, crash' mirror/*/plan.yaml

# After a failed write this store acknowledges values that its next start drops.
cat >it.yaml <<'END'
extends: world.yaml
vms:
  db: {node: node1, memory: 96MiB, disks: [64MiB], guest: {image: plain, services: {store: ': >/tmp/late; exec sleep 1000'}}}
timeline:
  - when: db.ready
    as: w
    workload:
      vm: db
      for: 2s
      every: 200ms
      add: 'if [ -e /tmp/failed ]; then [ -s /tmp/late ] || echo >probe && echo {value} >>/tmp/late; else echo {value} >v{value} || ! touch /tmp/failed; fi'
      list: cat v* /tmp/late
end: {when: w.end, at-most: 2min}
expect: [w.lost == 0]
END
expect_exit 1 "$orrery" fuzz it.yaml --jobs 1 --runs 1 --faults disk --no-shrink

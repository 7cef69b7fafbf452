#!/usr/bin/env bash
# What a failure of servers says about its cause, under Debian's Linux: lost files, errors, failed operations and signatures.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/bin || exit 1
gcc -O1 -static -o root/bin/unsynced "$root/tests/data/software/unsynced.c" 2>/dev/null || skip 'gcc links no static programs'
# It never syncs its key, its log or its pid file, and ends with a stack trace if the key is empty.
cat >root/bin/keyed <<'END'
echo started >>a.log
cat a.pid 2>/dev/null; echo $$ >a.pid
[ -e "$(hostname).key" ] || { echo secret >"$(hostname).key" && dd if=/dev/null of=mark conv=fsync 2>/dev/null; }
read -r key <"$(hostname).key" && exec sleep 1000
echo "2024-01-01T00:00:0$(($$ % 10))Z ERROR peer 10.0.0.$$ is away"
echo "2024-01-01T00:00:0$(($$ % 10))Z FATAL [$$] $(hostname) cannot use $(hostname).key"
printf 'stack backtrace:\n   0: main\n   1: <unknown>\nERROR exiting\n'
kill -ABRT $$
END
cat >world.yaml <<'END'
networks: {lan: 10Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan], disks: [2GiB]}}
images: {zoo: {folder: root}}
vms: {db: {node: node1, memory: 128MiB, nics: [lan], disks: [512MiB], guest: {image: zoo}}}
END
build_images world.yaml

flatten() { tr -s ' \n' ' ' <out >flat && mv flat out; }
holds() { expect_exit 0 jq -se "$@"; }

# ---- The files that are called discarded are those that a program finds gone. ----

cat >files.yaml <<'END'
extends: world.yaml
vary: {fs: [ext4, xfs], wait: [300ms, 70s]}
vms: {db: {guest: {file-system: $fs, console: db.log, services: {a: {run: unsynced change}}}}}
timeline:
  - {when: db.ready, delay: $wait, power: {machine: db, do: crash}, as: cut}
  - {when: cut.end, power: {machine: db, do: power-on}, as: back}
  - {when: back.end and db.ready, exec: {vm: db, run: unsynced check}, as: check}
end: {when: check.end, at-most: 5min}
expect: [check.status == 1]
END
build_images files.yaml
# A migration frees a guest's memory too, but loses nothing.
sed 's/^  - {when: db.ready, delay/  - {when: db.ready, delay: 100ms, live-migrate: {vm: db, to: node2, storage: local}, as: move}\n  - {when: move.end, delay/' files.yaml >moved.yaml
for each in files:fs=ext4,wait=300ms files:fs=xfs,wait=300ms files:fs=ext4,wait=70s moved:fs=ext4,wait=300ms; do
    cell=${each#*:}
    expect_exit 1 "$orrery" run "${each%:*}.yaml" --cell "$cell" --verbose
    gone=$(sed -n 's/.* gone //p' db.log | sort)
    listed=$(grep -E '^ *[0-9.]+ s +db +/' out)
    discarded=$(grep -v perhaps <<<"$listed" | awk '{ print $4 }' | sort)
    [[ -z $(comm -13 <(echo "$gone") <(echo "$discarded")) ]] || fail "$each: more is called discarded than is gone: $listed"
    [[ $cell == *70s || $(awk '{ print $4 }' <<<"$listed" | sort) == "$gone" ]] || fail "$each: gone are $gone, but listed are $listed"
    [[ $cell != fs=ext4,wait=300ms || ($discarded == "$gone" && $(wc -l <<<"$gone") == 8) ]] || fail "$each: ext4 leaves a doubt: $listed"
    grep -qE '/(overwritten|mapped) .*finds it missing' <<<"$listed" && fail "$each: a file that exists is called missing: $listed"
done

# What a program creates in /var/run or /var/lock was never to reach the disk.
cat >links.yaml <<'END'
extends: world.yaml
timeline:
  - when: db.ready
    as: make
    exec: {vm: db, run: "mkdir -p /var /run/lock && ln -s /run /run/lock /var && sync && mkdir /var/run/a /var/lock/b /var/runs"}
  - {when: make.end, fault: {machine: db, reboot: true, for: 100ms}, as: cut}
end: {when: cut.end and db.ready, at-most: 1min}
expect: [make.status == 0]
END
expect_exit 0 "$orrery" run links.yaml --verbose
[[ $(awk '$2 == "s" && $3 == "db" && $4 ~ /^\// { print $4 }' out) == /var/runs ]] || fail "the wrong names are called unsynced: $(<out)"

# A sync at which the thread is held begins twice. It has synced nothing until it returns.
cat >held.yaml <<'END'
extends: world.yaml
vms: {db: {guest: {services: {a: {run: unsynced change}}}}}
timeline:
  - {call: {machine: db, name: fdatasync}, fault: {machine: db, flush-errors: 100%, for: 700us}, as: hold}
  - {when: hold.end, fault: {machine: db, reboot: true, for: 1ms}, as: cut}
end: {when: cut.end, then: 1s}
expect: [db.services.ended > 0]
END
expect_exit 1 "$orrery" run held.yaml
grep -q '/data/early/fdatasync .*data (write)' out || fail "a sync that has not returned counts: $(<out)"

# ---- Among equal files, the one that an acknowledged change wrote leads. Older baselines have the other. ----

cat >tied.yaml <<'END'
extends: world.yaml
vms: {db: {guest: {services: {a: {run: "touch a.dat z.idx; sync; cat a.dat z.idx; while echo x >>a.dat; do sleep 0.23; done"}}}}}
timeline:
  - when: db.ready
    delay: 100ms
    as: w
    workload: {vm: db, servers: db, every: 200ms, for: 500ms, add: "echo {value} >>z.idx", list: cat z.idx}
  - {when: w.acknowledged == 2, delay: 190ms, power: {machine: db, do: crash}, as: cut}
  - {when: cut.end, power: {machine: db, do: power-on}}
end: {when: w.end, at-most: 2min}
expect: [w.lost == 0]
END
expect_exit 1 "$orrery" fuzz tied.yaml --jobs 1 --runs 1 --artifacts tied --json tied.json --write-baseline tied-baseline.json
holds '.[0].scenarios[0].findings[0] | .cause == "unsynced /data/z.idx"' tied.json
# No plan has run, so the merge is UNKNOWN if the baseline knows the finding.
for each in a.dat:1 z.idx:4; do
    jq --arg cause "unsynced /data/${each%:*}" '.findings[].cause = $cause' tied-baseline.json >baseline.json
    expect_exit "${each#*:}" "$orrery" merge tied.json --baseline baseline.json
done
expect_exit 0 "$orrery" fuzz tied.yaml --jobs 1 --runs 1 --artifacts tied --baseline baseline.json

# ---- A long error in colours is quoted from its beginning. ----

cat >coloured.yaml <<'END'
extends: world.yaml
vms: {db: {guest: {services: {a: {run: 'printf "\033[31mERROR\033[0m no quorum %0230d: the peers failed\n" 0; exit 1', ready: exit 1}}}}}
end: {at: 1s}
expect: [db.ready]
END
expect_exit 1 "$orrery" run coloured.yaml
flatten
expect_said "a on db wrote 'no quorum"

# ---- The error and the file lead, and are the same cause on each member. ----

cat >keyed.yaml <<'END'
networks: {lan: 10Gbit/s}
nodes: {node1..node3: {memory: 1GiB, nics: [lan], disks: [2GiB]}}
images: {zoo: {folder: root}}
vms:
  east: {node: node1, memory: 96MiB, nics: [lan], disks: [64MiB], guest: &keyed {image: zoo, services: {keyed: {run: sh /bin/keyed}}}}
  west: {node: node2, memory: 96MiB, nics: [lan], disks: [64MiB], guest: *keyed}
  client: {node: node3, memory: 96MiB, nics: [lan], guest: {image: zoo}}
timeline:
  - when: east.ready and west.ready and client.ready
    as: w
    workload:
      {vm: client, servers: [east, west], for: 1s, every: 200ms, timeout: 100ms, checkup-timeout: 2s, list: cat /tmp/set,
       add: "case {value} in 2) sleep 1 ;; 3 | 4) echo no room for {value} >&2; exit 7 ;; esac; echo {value} >>/tmp/set"}
end: {when: w.end, at-most: 20s}
expect: [w.lost == 0]
END
expect_account() {
    # How many lines of progress come first depends on the speed of the machine.
    sed -i '/^orrery: keyed\(\.yaml\)\?: /d' out
    head -n 10 out | grep -qE '/data/(east|west)\.key' || fail "$1 lacks the file in its first lines: $(<out)"
    flatten
    grep -qE "keyed on (east|west) wrote '(east|west) cannot use (east|west).key' at" out || fail "$1 lacks the error: $(<out)"
    expect_said 'discarded the unsynced data of /data/'
    expect_said 'finds 0 bytes instead of 7'
    expect_said "2 ended with status 7 after 'no room for 3'; 1 timed out"
}
expect_exit 5 "$orrery" fuzz keyed.yaml --jobs 1 --runs 12 --faults machine --no-shrink --json new.json --html page.html --write-baseline new-baseline.json
expect_account 'the finding'
holds '.[0].scenarios[0].findings | length == 1 and .[0].count > 1 and .[0].cause == "* cannot use *.key"' new.json
expect_exit 0 "$orrery" explain findings/*
expect_account explain
cp findings/*/report.txt out && expect_account 'the report'
grep -q '^FAIL  keyed on .* wrote' findings/*/report.txt || fail 'the report does not lead with the error'
grep -q 'class="lead">keyed on .* wrote' findings/*/report.html || fail 'its page does not lead with the error'
grep -q 'stack backtrace' findings/*/guests.log || fail 'a finding that is not shrunk lacks its log'
sed '/class="figures"/q' page.html | grep -q 'discarded the unsynced' || fail "the campaign's page does not lead with its findings"

# ---- Files without causes stand for any cause, and those with one only for that. ----

jq 'del(.findings[].cause)' new-baseline.json >old-baseline.json
jq '.findings[].cause = "another"' new-baseline.json >other-baseline.json
jq '.findings[].cause = ""' new-baseline.json >unknown-baseline.json
for each in new:0 old:0 other:5 unknown:5; do
    expect_exit "${each#*:}" "$orrery" merge new.json --baseline "${each%:*}-baseline.json"
done
jq '.scenarios[0].tried[].seed = 2 | del(.scenarios[0].findings[] | .cause, .account)' new.json >old.json
jq '.scenarios[0].tried[].seed = 3 | .scenarios[0].findings[].cause = "another"' new.json >other.json
for files in 'old.json new.json' 'new.json old.json'; do
    # shellcheck disable=SC2086
    expect_exit 5 "$orrery" merge $files --json sum.json
    expect_said 'cannot use'
    holds 'map(.scenarios[0].findings) | (.[0] | map([.cause, .count])) == (.[1] | map([.cause, 2 * .count]))' sum.json new.json
done
expect_exit 5 "$orrery" merge new.json old.json other.json
expect_said '3 findings'

#!/usr/bin/env bash
# Tests `orrery debug` on Debian's Redis: copying a file, a shell on a terminal, and GDB across a migration.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
type -P gdb >/dev/null || skip 'there is no gdb'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" || exit 1

cat >redis.yaml <<'END'
networks: {lan: 10Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
images: {redis: {debian: [redis-server]}}
vms:
  db:
    node: node1
    memory: 128MiB
    nics: [lan]
    guest: {image: redis, services: {redis: {run: redis-server --dir /data --appendonly yes, ready: redis-cli -e ping}}}
timeline:
  - {when: db.ready, exec: {vm: db, run: redis-cli sadd s early}, as: early}
  - {when: early.end, live-migrate: {vm: db, to: node2}, as: move}
  - {when: move.end, exec: {vm: db, run: redis-cli del s}, as: late}
end: {when: late.end, at-most: 1min}
expect: [move.outcome == succeeded]
END
build_images redis.yaml
hash=$("$orrery" run redis.yaml | sed -n 's/^repeat .* \(hash [0-9a-f]*\)$/\1/p')

expect_exit 0 "$orrery" debug redis.yaml --at when:early.end --vm db --copy /data/appendonlydir/appendonly.aof.1.incr.aof --output log
[[ $(<log) == *early* && $(<log) != *del* ]] || fail "the log is not as it was then: $(<log)"

"$PYTHON" - "$orrery" <<'END' || fail 'the shell does not answer'
import os, pty, sys

child, terminal = pty.fork()
if child == 0:
    os.execv(sys.argv[1], "orrery debug redis.yaml --at when:early.end --vm db".split())
for awaited, typed in (b"db# ", b"redis-cli smembers s\r"), (b"early", b"exit 3\r"):
    said = b""
    while awaited not in said:
        said += os.read(terminal, 4096)
    os.write(terminal, typed)
assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 3
END

expect_exit 0 gdb -nx -batch -ex "target remote | '$orrery' debug redis.yaml --vm db --gdb --process redis-server" \
    -ex 'break saddCommand' -ex reverse-continue -ex bt -ex 'break delCommand' -ex continue -ex 'monitor hash'
for said in 'in saddCommand' 'in processCommand' 'in main ' 'in delCommand' "${hash:-no hash}"; do
    expect_said "$said"
done

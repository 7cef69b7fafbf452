#!/usr/bin/env bash
# A workload's commands come from spares (guests/agent/spares.h), and do not notice it.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/{bin,lib,lib64,opt} || exit 1
cp -L /lib64/ld-linux-x86-64.so.2 root/lib64/ 2>/dev/null || skip 'there is no glibc for x86-64'
! readelf -d "$(gcc -print-file-name=libpthread.so.0)" | grep -q INITFIRST || skip 'glibc is older than 2.34'
source=$root/tests/data/software/operation.c clients=$root/tests/data/software/clients
for version in 1 2 3; do
    expect_exit 0 gcc -D_GNU_SOURCE -DVERSION=$version -shared -fpic -o root/lib/version$version "$source"
done
mv root/lib/version1 root/lib/libversion.so
# shellcheck disable=SC2016 # The linker expands it.
expect_exit 0 gcc -D_GNU_SOURCE -o root/bin/operation "$source" -Lroot/lib -lversion -Wl,-rpath,'$ORIGIN/../opt:/lib'
expect_exit 0 gcc -D_GNU_SOURCE -fstack-protector-all -o root/bin/client "$clients/client.c"
cp root/bin/operation root/bin/env
echo 'void _start(void) { __asm__("syscall" : : "a"(60), "D"(0)); }' >bare.c
expect_exit 0 gcc -nostdlib -fpie -pie -o root/bin/bare bare.c
commands=(bare)
if has_program perl; then
    cp "$(type -P perl)" "$clients/client.pl" root/bin/ && commands+=('perl /bin/client.pl')
fi
if is_full_size; then
    if has_program go; then
        export GOCACHE=$root/build/go-cache
        expect_exit 0 env CGO_ENABLED=1 CC=gcc go build -ldflags=-linkmode=external -o root/bin/go-libc "$clients/client.go"
        expect_exit 0 env CGO_ENABLED=0 go build -buildmode=pie -o root/bin/go-alone "$clients/client.go"
        commands+=(go-libc go-alone)
    fi
    has_program rustc && expect_exit 0 rustc -C strip=symbols -o root/bin/rust "$clients/client.rs" && commands+=(rust)
fi
commands=("${commands[@]:0:2}" client "${commands[@]:2}")
shells=('')
is_full_size && shells+=(dash bash)
ldd root/bin/* /bin/bash 2>/dev/null | awk '$2 == "=>" && $3 ~ /^\// && $1 != "libversion.so" { print $3 }' | sort -u | xargs cp -Lt root/lib
cat >world.yaml <<'END'
nodes: {node1: {memory: 1GiB}}
images: {it: {folder: root}}
vms:
  db: {node: node1, memory: 128MiB, guest: {image: it, console: db.log}}
end: {when: shows.end, at-most: 1min}
END


shown() {
    sed -n 's/.* shows: //p' db.log
}

# ---- when a spare is used ----
cat >it.yaml <<'END'
extends: world.yaml
vms:
  db:
    guest:
      services:
        updates: |
          after() { until grep -qs "^$$1 " log; do usleep 20000; done; }
          after 3; mv /lib/version2 /lib/libversion.so
          after 6; mv /lib/version3 /opt/libversion.so
          after 12; killall -9 orrery-spare
          after 15; echo other:x:1001:0::/:/bin/sh >>/etc/passwd
          exec sleep 1000
timeline:
  - at: 1s
    as: writes
    workload: {vm: db, user: '1000', every: 100ms, for: 2s, add: "operation {value} 'a b'", list: "cut -d ' ' -f 1 log"}
  - {at: 2.75s, exec: {vm: db, run: "! pidof operation orrery-spare && : >>/bin/operation"}, as: looks}
  - {when: writes.end, exec: {vm: db, run: "grep -v forked log >&2"}, as: shows}
expect: [writes.lost == 0, writes.acknowledged == 20, looks.status == 0]
END
build_images it.yaml
expect_exit 0 "$orrery" run it.yaml
# After a new library, the spare executes the program, and the next command leaves a new one. A longer
# value, a spare that was killed, a new user and an `exec` each lead to a new spare at once.
[[ $(shown) == "$(printf '%s executed\n' '1 1' '4 2' '5 2' '7 3' '8 3' '10 3' '13 3' '16 3' '19 3')" ]] || fail "the commands found: $(shown)"

# A command that needs its shell gets one.
expect_exit 0 "$orrery" run it.yaml --set "timeline.0.workload.add=operation {value} a\\ b" --set 'expect=[writes.lost == 0]'
[[ $(shown | grep -c executed) == 20 ]] || fail "the commands of sh found: $(shown)"

# ---- what a program sees, with spares and without ----
# Runs each command four times behind the prefix, and writes what they have seen. The values of the third
# command go from one digit to two.
observe() { # PREFIX FILE COMMAND...
    local trigger='at: 1s' count=0 command
    {
        printf 'extends: world.yaml\ntimeline:\n'
        for command in "${@:3}"; do
            echo "  - {$trigger, as: w$((++count)), workload: {vm: db, user: '1000', every: 200ms, for: 800ms,"
            echo "      checkup: none, add: \"$1$command {value} '' 'a b'\", list: 'seq 1'}}"
            trigger="when: w$count.end"
        done
        echo "  - {$trigger, exec: {vm: db, run: cat log >&2}, as: shows}"
        echo 'accept: [wrong-answers] # The commands store nothing.'
        echo "expect: [$(seq -f 'w%g.acknowledged == 4' -s , $count)]"
    } >it.yaml
    expect_exit 0 "$orrery" run it.yaml
    shown | grep -v ^random >"$2"
    [[ -z $(shown | grep ^random | sort | uniq -d) ]] || fail 'commands share random numbers'
}

# BusyBox runs its own `env` instead of the image's. Without `exec`, it leaves SIGQUIT ignored.
observe '' spares 'env client'
observe 'exec ' fresh 'env client'
if [[ ! -s fresh ]] || ! diff -I SigIgn fresh spares >differences; then
    fail "an applet's child differs: $(head -n 12 differences)"
fi

for shell in "${shells[@]}"; do
    if [[ -n $shell ]]; then
        cp "/bin/$shell" root/bin/sh && build_images it.yaml
    fi
    observe '' spares "${commands[@]}"
    observe 'exec ' fresh "${commands[@]}"
    [[ $(grep -c ^ended fresh) == $((4 * ${#commands[@]} - 4)) ]] || fail "not all commands have reported with ${shell:-BusyBox}"
    diff fresh spares >differences || fail "spares differ with ${shell:-BusyBox}: $(head -n 12 differences)"
done

#!/usr/bin/env bash
# Tests GDB on a guest process with threads, on two processors with AVX: signals, the ways in which
# it can end, and reverse execution from there.
# shellcheck disable=SC2016 # dollars are GDB's
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/under-gdb.sh
. "$root/tests/lib/tools/under-gdb.sh"
[[ -n $orrery ]] || skip 'there is no program'
type -P gdb >/dev/null || skip 'there is no gdb'
[[ $(uname -m) == x86_64 ]] || skip 'the compiler is not one for x86-64'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" || exit 1

mkdir root && gcc -g -pthread -o root/threads "$root/tests/data/software/threads.c" || exit 1
ldd root/threads | grep -o '/[^ ]*' | xargs cp -L --parents -t root
scenario() { # HOW [FAULT]
    cat >s.yaml <<END
nodes: {node1: {memory: 1GiB, cpu: amd/zen}}
images: {own: {folder: root}}
vms: {a: {node: node1, memory: 96MiB, vcpus: 2, guest: {image: own, cpu: amd/zen-v3, services: {s: {run: exec /threads $1}}}}}
timeline: [{when: a.ready, exec: {vm: a, run: sleep 0.2}, as: start}, ${2:+"{when: start.end, delay: 800ms, fault: {machine: a, $2}}"}]
end: {at: 3s}
END
}
in_process() { # COMMAND...
    under_gdb '' 's.yaml --at when:start.end --vm a --process threads' "$@"
}
scenario crash
build_images s.yaml

# The handler of the crash aborts. The service starts again, which is another process.
in_process 'break main' continue 'print $_siginfo._sifields._sigfault.si_addr' 'print own' 'info threads' \
    'thread 2' 'frame function sleeper' 'info locals' 'print own' 'print (int)errno' 'print $ymm9.v8_int32[7]' 'thread 1' 'print own' \
    continue bt continue continue reverse-continue reverse-continue 'thread apply all print own' reverse-next 'print $_thread' \
    'watch target' reverse-continue 'print $_thread' 'monitor hash'
expect_lines 'signal SIGSEGV' 'worker \(' '= \(void \*\) 0x0' '= 52' 'threads of process' 'sleeper of' 'worker of' \
    'local = 41' '= 42' '= 43' '= 41' '= 7' 'signal SIGABRT' ' on_signal ' ' worker ' \
    'terminated with signal SIGABRT' 'terminated with signal SIGABRT' 'signal SIGABRT' 'signal SIGSEGV' '[$][0-9]+ = 3' \
    'New value = [^<]*<cell>' 'target = NULL' '= 1' "$(hash_of s.yaml)"

# Stepping by lines also works in a statically linked program.
gcc -g -pthread -static -o root/threads "$root/tests/data/software/threads.c" && "$orrery" image s.yaml >built 2>&1 || exit 1
in_process continue 'print own' reverse-next reverse-next next next
expect_lines 'signal SIGSEGV' '= 52' "how == 'w'" 'target = 1' 'signal SIGSEGV'

while IFS='|' read -r how fault first second; do
    scenario "$how" "$fault"
    in_process 'break main' continue continue 'echo back\n' 'handle SIGKILL nostop noprint' reverse-continue 'info threads'
    expect_lines "$first" "$second" back 'Breakpoint 1, main'
    [[ $(<out) != *'Breakpoint 1, '*$'back\n'* && $(<out) != *'worker of'* ]] || fail "GDB sees what is not there: $(<out)"
done <<'CASES'
x||exited with code 3|exited with code 3
exec||executing another program|
wait|kill: true, for: 10ms|received signal SIGKILL|terminated with signal SIGKILL
wait|reboot: true, for: 1ms|ended with its guest|
CASES

# GDB attaches to the program of an `exec` that has only milliseconds to live.
echo 'int usleep(unsigned); int main(void) { usleep(7000); }' | gcc -g -static -o root/short -xc -
cat >short.yaml <<'END'
extends: s.yaml
timeline: [{at: 1s, exec: {vm: a, run: /short}, as: short}]
END
build_images short.yaml
under_gdb '' 'short.yaml --at 1.007s --vm a --process short' bt
expect_lines 'main \(\)'

# Without AVX the report says what to add, also if the program has asked CPUID first.
for command in /threads 'echo CPU does not support x86-64-v3'; do
    "$orrery" run s.yaml --set vms.a.guest.cpu=amd/zen-64 --set timeline=[] --set end.at=1s --set "vms.a.guest.services.s.run=$command" 2>&1 |
        tr -s ' \n' ' ' >out
    expect_said "give its guest 'cpu: amd/zen-v3'"
done

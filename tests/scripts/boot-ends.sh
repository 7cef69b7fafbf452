#!/usr/bin/env bash
# Tests that the boot loader leaves an image intact at any load address, and that a report begins
# with a guest that is stuck.
# shellcheck disable=SC2016 # dollars are the assembler's
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
as --32 -o /dev/null </dev/null 2>/dev/null || skip 'there is no assembler for i386'
cd "$scratch" || exit 1

assemble() { # NAME ADDRESS, and the program behind a Multiboot header on standard input
    { printf '%s\n' .code32 'head: .long 0x1badb002, 0x10000, -0x1baeb002, head, head, end, end, start' start: &&
        cat && echo end:; } | as --32 -o "$1.o" && ld -m elf_i386 -Ttext="$2" -e "$2" --oformat binary -o "$1" "$1.o"
}

# The guest uses the stack and the GDT, reads the boot information, and then checks its own data.
while read -r address bytes; do
    assemble image "$address" <<ASM
    push %ds; pop %ds; pusha
    mov 64(%ebx), %esi; cmpl \$0x6572726f, (%esi); jne 1f
    mov \$data, %edi; mov \$(end - data), %ecx; mov \$0x5a, %al; cld; repe scasb
1:  setne %al; out %al, \$0xf4
data: .fill $bytes, 1, 0x5a
ASM
    expect_exit 0 "$orrery" boot --multiboot image --initrd image --until 1s
done <<'PLACES'
0x200 0x1000
0x5000 0x2000
0x8000 0x3000
0x100 0x9f000
PLACES

# Each --initrd is a module.
assemble modules 0x100000 <<<'mov 20(%ebx), %al; out %al, $0xf4'
expect_exit 1 "$orrery" boot --multiboot modules --initrd image --initrd modules --initrd image
expect_said 'the guest wrote 3 to port 0xF4'

# Four guests get stuck on a 32-bit processor. Both `orrery boot` and `orrery run` must mention 64-bit
# mode for the first two only:
#   cpuid  asks for the extended CPUID leaves, as a test for 64-bit mode does, and halts at once.
#   efer   reads EFER, the register that enables 64-bit mode.
#   brand  asks like cpuid, but goes on to read the processor's name.
#   later  asks like cpuid, but halts only after a long loop.
ask='mov $0x80000000, %eax; cpuid'
assemble cpuid 0x100000 <<<"$ask; hlt"
assemble efer 0x100000 <<<'mov $0xc0000080, %ecx; rdmsr'
assemble brand 0x100000 <<<"$ask; mov \$0x80000002, %eax; cpuid; hlt"
assemble later 0x100000 <<<"$ask; mov \$500000, %ecx; 1: loop 1b; hlt"
headline() { # BOOT-KEYS TIMELINE: runs one PC, and keeps the report's first paragraph for expect_said
    printf '%s\n' 'nodes: {node1: {memory: 1GiB}}' "timeline: [$2]" 'end: {at: 50ms}' \
        "vms: {web: {node: node1, memory: 4MiB, guest: {machine: pc, boot: {$1}}}}" >s.yaml
    "$orrery" run s.yaml | sed '/^$/q' | tr -s ' \n' ' ' >"$scratch/out"
}
for image in cpuid efer brand later; do
    "$orrery" boot --multiboot "$image" --until 1s </dev/null >booted 2>&1
    headline "multiboot: $image" ''
    expect_said 'the guest of web stopped for good'
    count=$(cat booted "$scratch/out" | grep -c 64-bit)
    [[ $image == cpuid || $image == efer ]] && wanted=2 || wanted=0
    [[ $count == "$wanted" ]] || fail "$image: 64 bits are named $count times"
done
headline 'program: dirtier' '{at: 0s, console: {vm: web, wait-for: "login:"}, as: booted}'
expect_said "booted (console) still waited for web to print 'login:'"

# Each VM of a range has its own console file.
cat >range.yaml <<'END'
nodes: {node1: {memory: 1GiB}}
vms: {pc1..pc2: {node: node1, memory: 16MiB, guest: {machine: pc, boot: {program: dirtier}, console: "{name}-{name}.log"}}}
end: {at: 10ms}
END
expect_exit 0 "$orrery" run range.yaml
expect_exit 0 ls pc1-pc1.log pc2-pc2.log
cat >>range.yaml <<'END'
vary: {draw: [1, 2]}
seed: $draw
END
expect_exit 0 "$orrery" run range.yaml
expect_exit 0 ls pc1-pc1-draw={1,2}.log pc2-pc2-draw={1,2}.log

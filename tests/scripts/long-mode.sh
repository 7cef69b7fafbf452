#!/usr/bin/env bash
# 64-bit guests, from the command line: small ELF kernels that are entered in 64-bit mode.
# shellcheck disable=SC2016 # dollars are the assembler's
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
as --64 -o /dev/null </dev/null 2>/dev/null || skip 'there is no assembler for x86-64'
cd "$scratch" || exit 1

assemble() { # NAME, and the program on standard input
    { echo '.globl start; start: mov $0x90000, %esp' && cat; } | as --64 -o "$1.o" &&
        ld -m elf_x86_64 -Ttext=0x200000 -e start -o "$1" "$1.o"
}
scenario() { # KERNEL MEMORY TIMELINE END
    printf '%s\n' 'networks: {lan: 100Gbit/s}' 'nodes: {node1..node2: {memory: 8GiB, nics: [lan]}}' "timeline: [$3]" "end: $4" \
        "vms: {web: {node: node1, memory: $2, guest: {machine: pc, cpu: intel/nehalem-64, clock: 1MHz, boot: {kernel: $1}}}}" >s.yaml
}

# The crash report has 64-bit registers and callers, and names the extension.
assemble avx <<<'call outer; outer: call inner; nop; inner: movabs $0x1122334455667788, %r15; vzeroupper'
expect_exit 1 "$orrery" boot --kernel avx
expect_said 'r15 1122334455667788'
expect_said 'in outer+0x5'
expect_said 'a program needs AVX'
scenario avx 4MiB '' '{at: 10ms}'
"$orrery" run s.yaml | tr -s ' \n' ' ' >"$scratch/out"
expect_said 'a program needs AVX'
while IFS='|' read -r setting said; do
    expect_exit 2 "$orrery" check s.yaml --set "$setting"
    expect_said "$said"
done <<'WRONG'
vms.web.guest.cpu=intel/nehalem|the kernel is 64-bit
nodes.node1..node2.paging=shadow|64-bit mode over EPT or NPT
nodes.node1..node2.cpu=amd/k10|has SSSE3
vms.web.guest.date="2026-02-30"|a day of the years
vms.web.memory=65GiB|up to 64GiB
WRONG

# It prints the clock's year, the seed that the boot protocol gave it, and a random number.
assemble tells <<'ASM'
    mov 0x250(%rsi), %rsi; mov $9, %al; out %al, $0x70; in $0x71, %al; movzbl %al, %ebx; call print
    mov 16(%rsi), %rbx; call print; rdrand %rbx; call print; xor %eax, %eax; out %al, $0xf4
print: mov $16, %ecx
1:  rol $4, %rbx; mov %bl, %al; and $15, %al; add $'0', %al; out %al, $0xe9; loop 1b
    mov $10, %al; out %al, $0xe9; ret
ASM
tells() { "$orrery" boot --kernel tells --cpu intel/haswell "$@" </dev/null; }
[[ $(tells | head -n 1) == *026 && $(tells --date 2031-05-06 | head -n 1) == *031 ]] || fail 'the clock does not show the date'
[[ $(tells) == "$(tells)" && $({ tells && tells --seed 2; } | sort -u | wc -l) == 5 ]] || fail 'the seed does not decide what is random'

# It counts in two pages above 4 GiB and in registers, and stops if they disagree.
assemble counts <<'ASM'
    mov %cr4, %rax; or $0x200, %eax; mov %rax, %cr4
    mov %cr3, %rax; mov (%rax), %rax; and $-4096, %rax; movq $0x80003, 32(%rax)
    movabs $0x100000083, %rax; mov %rax, 0x80000; sub $0x83, %rax
1:  inc %r9; incq (%rax); movq %xmm9, %rbx; inc %rbx; movq %rbx, %xmm9; incq 0x5000(%rax)
    cmp (%rax), %r9; jne 2f; cmp 0x5000(%rax), %rbx; je 1b
2:  hlt
ASM
scenario counts 4100MiB '{at: 5ms, live-migrate: {vm: web, to: node2}, as: move}' '{when: move.end, then: 5ms}'
echo 'expect: [move.outcome == succeeded, web.instructions > 10000]' >>s.yaml
expect_exit 0 "$orrery" run s.yaml
! grep -q 'stopped for good' "$scratch/out" || fail 'the guest has lost a count'
expect_exit 0 "$orrery" walk s.yaml --vm web --at 4ms --gva 0x100005000
expect_said 'guest PML4'
expect_said '15 memory references'
expect_exit 2 "$orrery" walk s.yaml --vm web --at 4ms --gva 0x800000000000
expect_said 'not canonical'
expect_exit 2 "$orrery" walk s.yaml --vm web --at 4ms --gva 0 --mmu shadow

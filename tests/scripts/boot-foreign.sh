#!/bin/bash
# Tests the behaviour that guests written for QEMU or a real PC rely on, and how their exits are
# judged. With ORRERY_TEST_LONG=1 the small guests also run under qemu-system-i386, if installed.
# shellcheck disable=SC2016 # the dollars are the assembler's
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit
PATH=$PATH:/usr/sbin:/sbin

# The code ends with the zero flag set if all is well. Then the guest writes 42 to port F4.
END='jnz bad; mov $42,%al; out %al,$0xf4; bad: mov $1,%al; out %al,$0xf4'
link() { as --32 -o guest.o && ld -m elf_i386 -N --no-warn-rwx-segments "$@" guest.o; }
kernel() { link -Ttext=0x100000 -o kernel <<<".long 0x1badb002,0,-0x1badb002; .globl _start; _start: $1; $END"; }
sector() {
    link -Ttext=0x7c00 --oformat binary -o disk <<<".code16; .globl _start; _start: $1; $END; .org 510; .word 0xaa55"
    truncate -s 4M disk
}
expect_good() { # WHAT OPTION FILE QEMU-OPTION...
    "$orrery" boot "$2" "$3" --until 1s 2>&1 </dev/null | grep -q 'wrote 42' || fail "$1"
    if [[ $# -gt 3 ]] && is_long QEMU && has_program qemu-system-i386; then
        timeout 600 qemu-system-i386 -display none -nic none -no-reboot -device isa-debug-exit,iobase=0xf4 "${@:4}" </dev/null
        [[ $? -eq 85 ]] || fail "QEMU differs: $1"
    fi
}

while IFS='|' read -r what code; do
    kernel "$code"
    expect_good "$what" --kernel kernel -kernel kernel
done <<'ROWS'
a stack|push $7; pop %eax; cmp $7,%eax
the loader's name|mov (%ebx),%eax; not %eax; test $0x200,%eax
serial ports in the BIOS data|cmpw $0x3f8,0x400
a running timer|1: in $0x20,%al; not %al; test $1,%al; jnz 1b
retrace|mov $0x3da,%dx; 1: in %dx,%al; test $8,%al; jz 1b; 2: in %dx,%al; test $8,%al; jnz 2b
the i8042's command byte|mov $0x60,%al; out %al,$0x64; mov $0x44,%al; out %al,$0x60; mov $0x20,%al; out %al,$0x64; in $0x60,%al; cmp $0x44,%al
a keyboard's reset|mov $0xff,%al; out %al,$0x60; in $0x60,%al; mov %al,%ah; in $0x60,%al; cmp $0xfaaa,%ax
a UART's interrupt without OUT2|mov $0x3fc,%dx; mov $0,%al; out %al,%dx; mov $0x3f9,%dx; mov $2,%al; out %al,%dx; in $0x20,%al; not %al; test $0x10,%al
ROWS

while IFS='|' read -r what code; do
    sector "$code"
    expect_good "$what" --disk disk -drive file=disk,format=raw,if=virtio
done <<'ROWS'
no shift key|mov $0x12,%ah; int $0x16; test $0xff0f,%ax
a stored key|mov $5,%ah; mov $0x1e61,%cx; int $0x16; mov $0,%ah; int $0x16; cmp %ax,%cx
reserved low memory|movw $600,0x413; int $0x12; cmp $600,%ax
a wait|mov 0x46c,%si; mov $0x86,%ah; mov $2,%cx; xor %dx,%dx; int $0x15; jc bad; cmp 0x46c,%si; je bad; xor %ax,%ax
a hook on the timer|jmp 2f; 1: incw %cs:0x7d00; iret; 2: movl $1b,0x70; mov $7,%ax; sti; 3: hlt; cmpw $2,0x7d00; jb 3b; cmp $7,%ax
a block move|jmp 2f; 1: .quad 0,0,0x93007dfeffff,0x93100000ffff,0,0; 2: mov $1b,%si; mov $1,%cx; mov $0x87,%ah; int $0x15; push $-1; pop %ds; cmpw $0xaa55,0x10
the PCI BIOS|mov $0xb102,%ax; mov $0x1001,%cx; mov $0x1af4,%dx; xor %si,%si; int $0x1a; mov $0xb109,%ax; xor %di,%di; int $0x1a; cmp %cx,%dx
serial status|mov $0x300,%ax; xor %dx,%dx; int $0x14; cmp $0x60,%ah
the cursor in the BIOS data|mov $2,%ah; xor %bx,%bx; mov $0x305,%dx; int $0x10; cmp 0x450,%dx
a read across blocks|jmp 2f; 1: .word 16,2,0x7e00,0; .quad 4095; 2: movw $1,0x8000; mov $1b,%si; mov $0x42,%ah; int $0x13; cmpw $0,0x8000
ROWS
"$orrery" vhd convert disk dynamic.vhd && "$orrery" vhd convert disk fixed.vhd --to fixed
"$orrery" vhd create child.vhd --parent dynamic.vhd
for file in *.vhd; do expect_good "booting from $file" --disk "$file"; done
sector 'mov $0x7006,%sp; movl $-1,0x6ffc; sti; hlt; hlt; cmpl $-1,0x6ffc'
expect_good "timer ticks on a stack of 6 bytes" --disk disk

while IFS='|' read -r status said code; do
    sector "$code"
    expect_exit "$status" "$orrery" boot --disk disk --until 1s
    [[ -z $said ]] || expect_said "$said"
done <<'ROWS'
1|reset the machine|mov $0xfe,%al; out %al,$0x64
1|reset the machine|mov $1,%al; out %al,$0x92
1|reset the machine|mov $6,%al; mov $0xcf9,%dx; out %al,%dx
1|nothing to boot|int $0x18
1|kernel panicked|mov $1f,%si; mov $26,%cx; mov $0x3f8,%dx; rep outsb; cli; hlt; 1: .ascii "Kernel panic - not syncing"
1|kernel panicked|mov $1f,%si; mov $36,%cx; mov $0x3f8,%dx; rep outsb; mov $5000000,%ecx; 2: dec %ecx; jnz 2b; mov $1,%al; out %al,$0x92; 1: .ascii "---[ end Kernel panic - not syncing"; .byte 10
0||mov $0x2000,%ax; mov $0x604,%dx; out %ax,%dx
0||mov $0x5307,%ax; mov $1,%bx; mov $3,%cx; int $0x15
0|Hi|push $0xb800; pop %ds; movl $0x07690748,0; cli; hlt
ROWS
"$orrery" boot --disk disk </dev/null >/dev/full 2>&1 && fail "lost output is a good end"
sector 'mov $0,%ah; int $0x16; cmp $0x1e61,%ax; jnz bad; mov $0,%ah; int $0x16; cmp $0x4800,%ax'
printf 'a\033[A' >keys
"$orrery" boot --disk disk --until 1s <keys 2>&1 | grep -q 'wrote 42' || fail "scan codes"

# SYSLINUX boots its default entry by itself; MEMDISK, of boot protocol 2.03, boots a floppy.
memdisk=/usr/lib/syslinux/memdisk
[[ -n $(type -P syslinux) && -e $memdisk ]] || skip "there is no SYSLINUX"
sector 'test %dl,%dl'
head -c 1440K disk >floppy
expect_exit 1 "$orrery" boot --kernel "$memdisk" --initrd floppy --until 5s && expect_said 'wrote 42'
echo 'DEFAULT memdisk initrd=floppy' >syslinux.cfg
mformat -C -T 8192 -h 16 -s 32 -i fat.img :: && mcopy -i fat.img "$memdisk" floppy syslinux.cfg :: && syslinux --install fat.img
expect_good "SYSLINUX" --disk fat.img

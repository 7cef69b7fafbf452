#!/usr/bin/env bash
# orrery boot: what it refuses and why, how a run ends and with which status, text from the guest, keys to it, and the same run twice.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit 1
head -c 2000 /dev/zero >zeros
: >empty
mkdir folder
gzip -k zeros

while IFS='|' read -r arguments said; do
    # shellcheck disable=SC2086 # several words
    expect_exit 2 "$orrery" boot $arguments
    expect_said "$said"
done <<'CASES'
|nothing to boot; for Linux use --kernel FILE
zeros|'zeros': is it a --kernel, a --multiboot image, a --rom or a --disk?
--disk never|never: No such file or directory
--disk folder|folder: Is a directory
--kernel never|never: No such file or directory
--kernel folder|folder: Is a directory
--kernel empty|empty: the image is empty
--kernel zeros|zeros: the kernel is neither a bzImage nor an ELF file
--multiboot zeros|zeros: the image has no Multiboot header
--multiboot zeros --initrd never|never: No such file or directory
--multiboot zeros --initrd never --initrd zeros|never: No such file or directory
--multiboot zeros -i 1 -i 2 -i 3 -i 4 -i 5 -i 6 -i 7 -i 8 -i 9|--initrd 9: a guest can have 8
--multiboot zeros.gz|zeros.gz: the image is compressed; unpack it with gunzip
--disk never --disk zeros|never: No such file or directory
--kernel zeros --rom zeros|one image at a time; zeros is a second
--program worc|there is no program 'worc'; did you mean 'work'?
--program work --cpu intel/pentium4|there is no processor 'intel/pentium4'; did you mean
--program work --memory 100|--memory 100: needs a unit
--program work --memory 4GiB|more than 3584MiB need a 64-bit processor
--program work --memory 65GiB|1MiB to 64GiB
--program work --date 2026-13-01|a day of the years
--program work --clock 0|1 to 10000 MHz
--program work --until 5|--until 5: needs a unit
CASES

expect_exit 0 "$orrery" boot --program work --append 'pages=64 rounds=5' --memory 8MiB
expect_said 'done'
cp out first
expect_exit 0 "$orrery" boot --program work --append 'pages=64 rounds=5' --memory 64MiB --cpu amd/zen --clock 33
cmp -s out first || fail "the digest depends on the machine"

# A guest that never ends, up to an instant of its own time.
expect_exit 0 "$orrery" boot --program dirtier --append 'rate=500' --until 2.5s
expect_said 'dirtied 1000'

# An image that dies: it loads an empty interrupt table (lidt cs:[fff8]), then its next instruction is undefined. One that halts has ended.
{ head -c 65520 /dev/zero; printf '\x2e\x0f\x01\x1e\xf8\xff\x0f\x0b'; head -c 8 /dev/zero; } >dies
expect_exit 1 "$orrery" boot --rom dies
expect_said 'the guest cannot go on after a triple fault'
{ head -c 65520 /dev/zero; printf '\xfa\xf4'; head -c 14 /dev/zero; } >halts
expect_exit 0 "$orrery" boot --rom halts
expect_said 'the guest has halted for good, at f000:0000fff2'

# One with names says where it was, what had happened, and who had called; names can come from another file, too.
gcc -m32 -nostdlib -static -no-pie -Wl,--build-id=none -Wl,-Ttext=0x100000 -o named "$root/tests/cpu/boot/dies.s"
expect_exit 1 "$orrery" boot --multiboot named
for said in 'triple fault, at 0010:00100025, in inner+0x7' 'eax 2badb002' '#DF(0) at' '#UD(0) at 0010:00100025, in inner+0x7' \
    'called from 0010001d, in outer+0x7'; do
    expect_said "$said"
done
printf '00100000 T other\n' >names
expect_exit 1 "$orrery" boot --multiboot named --symbols names
expect_said 'in other+0x25'
expect_exit 2 "$orrery" boot --multiboot named --symbols never
expect_said 'never: No such file or directory'

# A disk that boots: its first sector writes into itself, on the disk, and ends with what it reads back. The file stays as it is. One that cannot boot says so.
{
    printf '\xb8\x01\x03\xbb\x00\x7c\xb9\x01\x00\xb6\x00\xcd\x13' # mov ax,301; mov bx,7c00; mov cx,1; mov dh,0; int 13
    printf '\x72\x02\xb0\x00\xe6\xf4'                                 # jc over it; mov al,0; out f4,al
    head -c 491 /dev/zero
    printf '\x55\xaa'
} >disk
cp disk same
expect_exit 0 "$orrery" boot --disk disk
cmp -s disk same || fail "a guest has changed the file of its disk"
expect_exit 1 "$orrery" boot --disk zeros
expect_said 'Cannot boot: the first sector of the first disk does not end with 55 AA'
expect_exit 1 "$orrery" boot --disk empty
expect_said 'Cannot boot'

# It reads a key from COM1 and ends with it: in al,dx until the line status says so; out F4.
{
    head -c 65504 /dev/zero
    printf '\xba\xfd\x03\xec\xa8\x01\x74\xfb\xba\xf8\x03\xec\xe6\xf4\xf4\x90' # mov dx,3fd; in; test al,1; jz; mov dx,3f8; in; out f4,al; hlt
    printf '\xeb\xee'                                                       # jmp back to it
    head -c 14 /dev/zero
} >key
printf '\0' | "$orrery" boot --rom key || fail "a zero byte to port F4 is no good end"
printf 'x' | "$orrery" boot --rom key 2>/dev/null && fail "another byte is a good end"
"$orrery" boot --rom key </dev/zero || fail "a device cannot be read"

# guests/bios/entry.s - where the processor enters the firmware: after power-on, and at each interrupt (bios.h).

    .set ROM, 0xf000
    .set RAM, 0xe000            # BIOS_AT
    .set TICKS, 0x46c           # since midnight, in the data that software reads
    .set DAY, 0x1800b0          # ticks of a day

    # struct bios_caller
    .set ESP, 32
    .set SS, 36
    .set DS, 38
    .set ES, 40
    .set FS, 42
    .set IP, 44
    .set CS, 46
    .set FLAGS, 48
    .set INTERRUPT, 50

    .code16
    .section .reset, "ax"
    ljmp $ROM, $begin

    .text
begin:
    cli
    cld
    movw $ROM, %ax
    movw %ax, %ds
    movw $RAM, %ax
    movw %ax, %es
    xorw %si, %si
    xorw %di, %di
    movw $0x4000, %cx
    rep movsl
    ljmp $RAM, $1f
1:  movw %ax, %ds
    movw %ax, %ss
    movl $stack_top, %esp
    calll bios_begin
    int $0x19

# Every vector leads to one of these; the table is for bios_begin. A loader that starts a kernel
# without running the firmware takes its vectors from the table in the section .late instead.
    .macro LATE number, entry
    .section .late, "a"
    .word \number, 3f
    .text
3:  call open_once
    jmp \entry
    .endm
    .macro SERVICE number
    LATE \number, 2f
    .section .rodata
    .word \number, 2f
    .text
2:  pushw $\number
    jmp service
    .endm
    .section .rodata
    .globl bios_entries
bios_entries:
    SERVICE 0x10
    SERVICE 0x11
    SERVICE 0x12
    SERVICE 0x13
    SERVICE 0x14
    SERVICE 0x16
    SERVICE 0x18
    SERVICE 0x19
    SERVICE 0x1a
    .section .rodata
    .word 0x08, timer
    .word 0x15, system
    .word 0, 0
    LATE 0x15, system
    .section .late
    .word 0x08, timer
    .word 0x1c, bios_nothing
    .word 0, 0

    .text
# Runs bios_open at the first call through the table in .late, and keeps all registers but the flags.
open_once:
    btsw $0, %cs:is_open
    jc 1f
    movl %esp, %cs:caller + ESP
    movw %ss, %cs:caller + SS
    pushw %cs
    popw %ss
    movl $stack_top, %esp
    pushal
    pushw %ds
    pushw %es
    pushl %fs
    movw %ss, %ax
    movw %ax, %ds
    movw %ax, %es
    cld
    calll bios_open
    popl %fs
    popw %es
    popw %ds
    popal
    movw %cs:caller + SS, %ss
    movl %cs:caller + ESP, %esp
1:  ret

service:
    popw %cs:caller + INTERRUPT
    popw %cs:caller + IP
    popw %cs:caller + CS
    popw %cs:caller + FLAGS
    movl %esp, %cs:caller + ESP
    movw %ss, %cs:caller + SS
    movw %ds, %cs:caller + DS
    movw %es, %cs:caller + ES
    movw %fs, %cs:caller + FS
    pushw %cs
    popw %ss
    movl $caller + 32, %esp
    pushal                      # the first eight members
    movw %ss, %ax
    movw %ax, %ds
    movw %ax, %es
    movl $stack_top, %esp
    cld
    calll bios_service
    movb %al, again
    movl $caller, %esp
    popal
    movw %cs:caller + FS, %fs
    movw %cs:caller + ES, %es
    movw %cs:caller + DS, %ds
    movw %cs:caller + SS, %ss
    movl %cs:caller + ESP, %esp
    pushw %cs:caller + FLAGS
    pushw %cs:caller + CS
    pushw %cs:caller + IP
    cmpb $0, %cs:again
    jne 1f
    iret
1:  pushw %cs:caller + INTERRUPT
    sti
    hlt
    cli
    jmp service

# INT 15h. Function 86h waits CX:DX microseconds, here and not in C, because interrupts go on.
system:
    cmpb $0x86, %ah
    je 1f
    pushw $0x15
    jmp service
1:  pushal
    sti
    shll $16, %ecx
    movw %dx, %cx
2:  inb $0x61, %al              # bit 4 turns every 15 microseconds
    movb %al, %ah
3:  inb $0x61, %al
    xorb %ah, %al
    testb $0x10, %al
    jz 3b
    subl $15, %ecx
    jae 2b
    movw %sp, %bp
    andb $0xfe, 36(%bp)         # the caller's carry
    popal
    movb $0, %ah
    iret

    .globl bios_flatten_fs
bios_flatten_fs:
    subl $8, %esp
    sgdtl (%esp)
    lgdtl flat_table
    movl %cr0, %eax
    leal 1(%eax), %edx
    movl %edx, %cr0
    movw $8, %dx
    movw %dx, %fs
    movl %eax, %cr0
    lgdtl (%esp)
    addl $8, %esp
    retl
flat_table:                     # its unused first entry holds its own limit and address
    .word 15
    .long flat_table + (RAM << 4)
    .word 0
    .quad 0x008f93000000ffff

# Boot sectors can have tiny stacks, so a tick pushes nothing unless the guest has hooked INT 1Ch.
timer:
    movw %ds, %cs:timer_ds
    movl %eax, %cs:timer_eax
    xorw %ax, %ax
    movw %ax, %ds
    movl TICKS, %eax
    incl %eax
    cmpl $DAY, %eax
    jb 1f
    xorl %eax, %eax
    movb $1, TICKS + 4          # midnight has passed
1:  movl %eax, TICKS
    cmpl $bios_nothing + (RAM << 16), 4 * 0x1c
    jne 2f
    movb $0x20, %al
    outb %al, $0x20
    movl %cs:timer_eax, %eax
    movw %cs:timer_ds, %ds
    iret
2:  pushw %cs:timer_ds          # the hook may let the next tick in
    pushl %cs:timer_eax
    int $0x1c
    movb $0x20, %al
    outb %al, $0x20
    popl %eax
    popw %ds
    iret

# Interrupts of devices that nobody has asked for, and software's that have no service.
    .globl bios_second_device, bios_device, bios_nothing
bios_second_device:
    pushw %ax
    movb $0x20, %al
    outb %al, $0xa0
    jmp 1f
bios_device:
    pushw %ax
    movb $0x20, %al
1:  outb %al, $0x20
    popw %ax
bios_nothing:
    iret

    .bss
timer_eax:
    .skip 4
timer_ds:
    .skip 2
is_open:
    .skip 2
again:
    .skip 1
    .balign 16
    .skip 4096
stack_top:

    .section .note.GNU-stack, "", @progbits

# guests/start.s - where the loader enters a guest program. The Multiboot Specification 0.6.96, "OS image format" and "Machine state".

    .file "start.s" /* or else the image holds the name of a temporary file */
    .set FLAGS, 3               # modules at pages, a memory map
.ifdef IS_FLAT
    .set FLAGS, FLAGS | 1 << 16 # the header has the addresses, because the image is no ELF file
.endif

    .section .multiboot, "a"
0:  .long 0x1badb002, FLAGS, -(0x1badb002 + FLAGS)
.ifdef IS_FLAT
    .long 0b, 0b, 0, guest_end, start
.endif

    .text
    .globl start
start:
    movl $stack_top, %esp
    xorl %ebp, %ebp
    pushl $0
    popfl
    pushl %ebx                  # boot information
    call guest_begin
1:  cli
    hlt
    jmp 1b

    .bss
    .balign 16
    .skip 16384
stack_top:

    .section .note.GNU-stack, "", @progbits

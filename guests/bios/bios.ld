/* guests/bios/bios.ld - one segment of 64 KiB, zeros included, with the reset vector at its end. */
SECTIONS
{
    . = 0;
    .text : { *(.text*) *(.rodata*) *(.data*) }
    .bss : { *(.bss*) *(COMMON) }
    bios_end = .;
    /* cpu/boot reads the table of entry.s here, and writes ACPI's root pointer to 0xffc0. */
    .late 0xff00 : { *(.late) }
    .reset 0xfff0 : { *(.reset) . = 16; }
    ASSERT(bios_end <= 0xff00, "the firmware is larger than its segment")
    /DISCARD/ : { *(.note*) *(.comment*) *(.eh_frame*) }
}

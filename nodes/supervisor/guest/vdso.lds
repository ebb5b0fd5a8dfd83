/* The layout that libc and Go expect of a vDSO: one segment, and symbols of version LINUX_2.6. */
VERSION {
    LINUX_2.6 { global: __vdso_*; local: *; };
}
PHDRS {
    image PT_LOAD FILEHDR PHDRS FLAGS(5);
    table PT_DYNAMIC FLAGS(4);
}
SECTIONS {
    . = SIZEOF_HEADERS;
    .dynamic : { *(.dynamic) } :image :table
    .hash : { *(.hash) } :image
    .gnu.hash : { *(.gnu.hash) }
    .dynsym : { *(.dynsym) }
    .dynstr : { *(.dynstr) }
    .gnu.version : { *(.gnu.version) }
    .gnu.version_d : { *(.gnu.version_d) }
    .text : { *(.text .text.* .rodata .rodata.*) }
    /DISCARD/ : { *(.note .note.* .eh_frame .eh_frame_hdr .comment) }
}

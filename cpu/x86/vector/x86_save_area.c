/* cpu/x86/vector/x86_save_area.c - FXSAVE, XSAVE and its variants, and XCR0.
 *
 *     0: x87 and MXCSR      160: XMM registers      512: header      576: upper halves of the YMM registers
 *
 * XSAVE marks every saved component as in use, which the architecture allows. So XSAVEOPT is the same as XSAVE.
 * The compacted format of XSAVEC has the same places, but another header, and MXCSR belongs to SSE alone there. */
#include "cpu/little_endian.h"
#include "cpu/x86/x86_functions.h"
#include "cpu/x86/x86_svm.h"
#include "cpu/x86/x86_watch.h"

enum {
    CODE_POINTER_AT = 8,
    DATA_POINTER_AT = 16,
    MXCSR_AT = 24,
    MXCSR_MASK_AT = 28,
    XMM_AT = 160,
    HEADER_AT = 512,
    FORMAT_AT = 520,
    RESERVED_AT = 528,
};

/* The format has this bit, and those of the parts for which the area has room; or it is 0. */
#define COMPACTED (UINT64_C(1) << 63)

/* What an instruction saves or restores. */
struct request {
    uint32_t parts; /* The state components, as XCR0 bits. */
    uint32_t bytes;
    bool has_long_pointers, is_compacted;
};

static bool has_xsave(struct x86 *cpu)
{
    return (cpu->cr4 & X86_CR4_OSXSAVE) != 0 || x86_fault(cpu, X86_UD);
}

static bool has_mxcsr(const struct request *r)
{
    return (r->parts & X86_XCR0_SSE) != 0 || ((r->parts & X86_XCR0_AVX) != 0 && !r->is_compacted);
}

/* Returns how much of the XMM registers is moved. With EFER.FFXSR, a 64-bit kernel's FXSAVE and FXRSTOR leave them out. */
static size_t moved_xmm_bytes(const struct x86 *cpu, const struct request *r)
{
    const bool is_fast = (cpu->msr_efer & X86_EFER_FFXSR) != 0 && r->bytes == HEADER_AT &&
                         cpu->cpl == 0 && x86_in_64_bit_mode(cpu);
    return is_fast ? 0 : x86_xmm_bytes(cpu);
}

/* Finds out whether XRSTOR has a compacted area, which may be shorter. Returns false after a fault. */
static bool read_format(struct x86 *cpu, struct request *r)
{
    uint64_t format = 0;
    if (r->bytes > HEADER_AT && (cpu->features & X86_HAS_XSAVEC) != 0 &&
        !x86_read(cpu, cpu->linear + FORMAT_AT, sizeof format, cpu->cpl == 3, &format)) {
        return false;
    }
    if ((format & COMPACTED) != 0) {
        r->is_compacted = true;
        r->bytes = x86_xsave_bytes(r->parts & (uint32_t)format);
    }
    return true;
}

/* Fills in the request, makes all checks except those of the content, and reads the area.
 * Returns false after a fault. */
static bool open_area(struct x86 *cpu, const struct x86_op *op, enum guest_access access,
                      struct request *r, uint8_t area[X86_XSAVE_BYTES])
{
    bool is_extended = x86_variant(op) != 0;
    r->parts = is_extended ? cpu->xcr0 & X86_R32(X86_EAX)
                           : X86_XCR0_X87 | ((cpu->features & X86_HAS_SSE) != 0 ? X86_XCR0_SSE : 0);
    r->bytes = is_extended ? x86_xsave_bytes(r->parts) : HEADER_AT;
    r->is_compacted = false;
    r->has_long_pointers = (op->form & X86_FORM_QUAD) != 0;
    return (!is_extended || has_xsave(cpu)) &&
           ((cpu->cr0 & (X86_CR0_TS | (is_extended ? 0 : X86_CR0_EM))) == 0 ||
            x86_fault(cpu, X86_NM)) &&
           x86_address(cpu, op, r->bytes, access) &&
           ((cpu->linear & (is_extended ? 63 : 15)) == 0 || x86_fault_code(cpu, X86_GP, 0)) &&
           (access == GUEST_WRITE || read_format(cpu, r)) &&
           (access == GUEST_READ || x86_probe(cpu, cpu->linear, r->bytes, access, cpu->cpl == 3)) &&
           x86_read_bytes(cpu, cpu->linear, area, r->bytes);
}

/* Writes the requested x87, SSE and AVX state into `area`, and marks those parts in the XSAVE
 * header if there is one. */
static void fill(const struct x86 *cpu, const struct request *r, size_t xmm_bytes, uint8_t *area)
{
    if ((r->parts & X86_XCR0_X87) != 0) {
        x87_fxsave(&cpu->x87, area);
        if (r->has_long_pointers) {
            put_le64(area + CODE_POINTER_AT, cpu->x87.code_offset);
            put_le64(area + DATA_POINTER_AT, cpu->x87.data_offset);
        }
    }
    if (has_mxcsr(r)) {
        put_le32(area + MXCSR_AT, cpu->mxcsr);
        put_le32(area + MXCSR_MASK_AT, x86_mxcsr_bits(cpu));
    }
    if ((r->parts & X86_XCR0_SSE) != 0) {
        memcpy(area + XMM_AT, cpu->xmm, xmm_bytes);
    }
    if ((r->parts & X86_XCR0_AVX) != 0) {
        memcpy(area + X86_XSAVE_AVX_AT, cpu->ymm_upper, xmm_bytes);
    }
    if (r->is_compacted) {
        put_le64(area + HEADER_AT, r->parts);
        put_le64(area + FORMAT_AT, COMPACTED | r->parts);
    } else if (r->bytes > HEADER_AT) {
        area[HEADER_AT] |= (uint8_t)r->parts;
    }
}

void x86_get_float_registers(const struct x86 *cpu, uint8_t out[X86_XSAVE_BYTES])
{
    fill(cpu, &(struct request){.parts = X86_XCR0_ALL, .has_long_pointers = true}, sizeof cpu->xmm,
         out);
}

static bool save(struct x86 *cpu, const struct x86_op *op, bool is_compacted)
{
    struct request r;
    uint8_t area[X86_XSAVE_BYTES];
    if (!open_area(cpu, op, GUEST_WRITE, &r, area)) {
        return false;
    }
    r.is_compacted = is_compacted;
    fill(cpu, &r, moved_xmm_bytes(cpu, &r), area);
    return x86_write_bytes(cpu, cpu->linear, area, r.bytes);
}

bool x86_save_area(struct x86 *cpu, const struct x86_op *op)
{
    return save(cpu, op, false);
}

bool x86_save_compacted(struct x86 *cpu, const struct x86_op *op)
{
    return save(cpu, op, true);
}

static bool has_valid_header(const struct x86 *cpu, const struct request *r, const uint8_t *area)
{
    static const uint8_t zeros[X86_XSAVE_AVX_AT - RESERVED_AT];
    const uint64_t used = get_le64(area + HEADER_AT), format = get_le64(area + FORMAT_AT);
    if (!r->is_compacted) {
        return (used & ~(uint64_t)cpu->xcr0) == 0 && format == 0 &&
               get_le64(area + RESERVED_AT) == 0;
    }
    const uint64_t present = format & ~COMPACTED;
    return (present & ~(uint64_t)cpu->xcr0) == 0 && (used & ~present) == 0 &&
           memcmp(area + RESERVED_AT, zeros, sizeof zeros) == 0;
}

bool x86_restore_area(struct x86 *cpu, const struct x86_op *op)
{
    static const uint8_t initial[X86_XSAVE_BYTES] = {0x7f, 0x03}; /* the x87's control word */
    struct request r;
    uint8_t area[X86_XSAVE_BYTES];
    if (!open_area(cpu, op, GUEST_READ, &r, area)) {
        return false;
    }

    const bool has_header = r.bytes > HEADER_AT;
    const uint64_t used = has_header ? get_le64(area + HEADER_AT) : r.parts;
    uint32_t mxcsr = cpu->mxcsr;
    if (has_mxcsr(&r)) {
        const bool is_initial = r.is_compacted && (used & X86_XCR0_SSE) == 0;
        mxcsr = is_initial ? X86_MXCSR_RESET : get_le32(area + MXCSR_AT);
    }
    if ((mxcsr & ~x86_mxcsr_bits(cpu)) != 0 || (has_header && !has_valid_header(cpu, &r, area))) {
        return x86_fault_code(cpu, X86_GP, 0);
    }

    /* Nothing can fault from here on. A requested part that the header marks as unused gets its
     * initial state. */
    cpu->mxcsr = mxcsr;
    if ((r.parts & X86_XCR0_X87) != 0) {
        x87_fxrstor(&cpu->x87, (used & X86_XCR0_X87) != 0 ? area : initial);
    }
    if ((r.parts & used & X86_XCR0_X87) != 0 && r.has_long_pointers) {
        cpu->x87.code_offset = get_le64(area + CODE_POINTER_AT);
        cpu->x87.data_offset = get_le64(area + DATA_POINTER_AT);
        cpu->x87.code_selector = cpu->x87.data_selector = 0;
    }

    if ((r.parts & X86_XCR0_SSE) != 0) {
        memcpy(cpu->xmm, ((used & X86_XCR0_SSE) != 0 ? area : initial) + XMM_AT,
               moved_xmm_bytes(cpu, &r));
    }
    if ((r.parts & X86_XCR0_AVX) != 0) {
        memcpy(cpu->ymm_upper, ((used & X86_XCR0_AVX) != 0 ? area : initial) + X86_XSAVE_AVX_AT,
               x86_xmm_bytes(cpu));
    }
    return true;
}

bool x86_move_xcr(struct x86 *cpu, const struct x86_op *op)
{
    bool sets = x86_variant(op) != 0;
    uint64_t value = cpu->r[X86_EDX] << 32 | X86_R32(X86_EAX);
    if (!has_xsave(cpu) || (sets && !svm_allows(cpu, SVM_XSETBV))) {
        return false;
    }
    /* Register 1 tells which parts are in use, and all enabled parts count as such. */
    const uint32_t last = !sets && (cpu->features & X86_HAS_XGETBV1) != 0 ? 1 : 0;
    if (X86_R32(X86_ECX) > last || (sets && (cpu->cpl != 0 || !x86_is_xcr0(value)))) {
        return x86_fault_code(cpu, X86_GP, 0);
    }
    if (sets) {
        cpu->xcr0 = (uint32_t)value;
    } else {
        cpu->r[X86_EAX] = cpu->xcr0;
        cpu->r[X86_EDX] = 0;
    }
    return true;
}

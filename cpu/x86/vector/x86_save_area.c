/* cpu/x86/vector/x86_save_area.c - FXSAVE, XSAVE in its standard format, and XCR0.
 *
 *     0: x87 and MXCSR      160: XMM registers      512: header      576: upper halves of the YMM registers
 *
 * XSAVE marks every saved component as in use, which the architecture allows. */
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
};

/* What an instruction saves or restores. */
struct request {
    uint32_t parts; /* The state components, as XCR0 bits. */
    uint32_t bytes;
    bool has_long_pointers;
};

static bool has_xsave(struct x86 *cpu)
{
    return (cpu->cr4 & X86_CR4_OSXSAVE) != 0 || x86_fault(cpu, X86_UD);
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
    r->has_long_pointers = (op->form & X86_FORM_QUAD) != 0;
    return (!is_extended || has_xsave(cpu)) &&
           ((cpu->cr0 & (X86_CR0_TS | (is_extended ? 0 : X86_CR0_EM))) == 0 ||
            x86_fault(cpu, X86_NM)) &&
           x86_address(cpu, op, r->bytes, access) &&
           ((cpu->linear & (is_extended ? 63 : 15)) == 0 || x86_fault_code(cpu, X86_GP, 0)) &&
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
    if ((r->parts & (X86_XCR0_SSE | X86_XCR0_AVX)) != 0) {
        put_le32(area + MXCSR_AT, cpu->mxcsr);
        put_le32(area + MXCSR_MASK_AT, X86_MXCSR_BITS);
    }
    if ((r->parts & X86_XCR0_SSE) != 0) {
        memcpy(area + XMM_AT, cpu->xmm, xmm_bytes);
    }
    if ((r->parts & X86_XCR0_AVX) != 0) {
        memcpy(area + X86_XSAVE_AVX_AT, cpu->ymm_upper, xmm_bytes);
    }
    if (r->bytes > HEADER_AT) {
        area[HEADER_AT] |= (uint8_t)r->parts;
    }
}

void x86_get_float_registers(const struct x86 *cpu, uint8_t out[X86_XSAVE_BYTES])
{
    fill(cpu, &(struct request){.parts = X86_XCR0_ALL, .has_long_pointers = true}, sizeof cpu->xmm,
         out);
}

bool x86_save_area(struct x86 *cpu, const struct x86_op *op)
{
    struct request r;
    uint8_t area[X86_XSAVE_BYTES];
    if (!open_area(cpu, op, GUEST_WRITE, &r, area)) {
        return false;
    }
    fill(cpu, &r, x86_xmm_bytes(cpu), area);
    return x86_write_bytes(cpu, cpu->linear, area, r.bytes);
}

bool x86_restore_area(struct x86 *cpu, const struct x86_op *op)
{
    static const uint8_t initial[X86_XSAVE_BYTES] = {0x7f, 0x03}; /* the x87's control word */
    struct request r;
    uint8_t area[X86_XSAVE_BYTES];
    if (!open_area(cpu, op, GUEST_READ, &r, area)) {
        return false;
    }

    const uint8_t *header = area + HEADER_AT;
    bool has_header = r.bytes > HEADER_AT,
         has_mxcsr = (r.parts & (X86_XCR0_SSE | X86_XCR0_AVX)) != 0;
    uint64_t used = has_header ? get_le64(header) : r.parts;
    if ((has_mxcsr && get_le32(area + MXCSR_AT) > X86_MXCSR_BITS) ||
        (has_header &&
         ((used & ~(uint64_t)cpu->xcr0) | get_le64(header + 8) | get_le64(header + 16)) != 0)) {
        return x86_fault_code(cpu, X86_GP, 0);
    }

    /* Nothing can fault from here on. A requested part that the header marks as unused gets its
     * initial state. */
    cpu->mxcsr = has_mxcsr ? get_le32(area + MXCSR_AT) : cpu->mxcsr;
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
               x86_xmm_bytes(cpu));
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
    if (X86_R32(X86_ECX) != 0 || (sets && (cpu->cpl != 0 || !x86_is_xcr0(value)))) {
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

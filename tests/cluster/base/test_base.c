/* tests/cluster/base/test_base.c - the codec and the formatter of node software. */
#include "cluster/base/codec.h"
#include "cluster/base/format.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

static void encode_sample(struct encoder *out)
{
    encode_u8(out, 1);
    encode_u16(out, 0x0203);
    encode_string(out, "node1");
    encode_u32(out, 0x04050607);
    encode_u64(out, UINT64_MAX - 1);
}

/* Returns whether the input holds exactly what encode_sample writes. */
static bool decodes_sample(struct decoder *in, uint32_t name_capacity)
{
    char name[8];
    bool same = decode_u8(in) == 1 && decode_u16(in) == 0x0203;
    decode_string(in, name, name_capacity);
    return same && strcmp(name, "node1") == 0 && decode_u32(in) == 0x04050607 &&
           decode_u64(in) == UINT64_MAX - 1 && decode_finished(in);
}

Test(codec, takes_the_exact_length_only)
{
    uint8_t whole[32] = {0};
    struct encoder measure = {0};
    encode_sample(&measure);
    encode_sample(&(struct encoder){.bytes = whole, .capacity = sizeof whole});
    for (uint32_t length = 0; length < sizeof whole; length++) {
        uint8_t bytes[sizeof whole] = {0};
        struct encoder out = {.bytes = bytes, .capacity = length};
        struct decoder in = {.bytes = whole, .length = length}, again = in;
        encode_sample(&out);
        cr_expect_eq(out.failed, length < measure.length, "%u bytes", length);
        cr_expect_eq(bytes[length], 0, "%u bytes", length);
        cr_expect_eq(decodes_sample(&in, 6), length == measure.length, "%u bytes", length);
        cr_expect_not(decodes_sample(&again, 5), "no room for the terminator");
    }
}

#define FORMAT       "%s %d %05u%% %016" PRIx64 " %04" PRId64
#define ARGUMENTS(n) "key", (int)(n), (unsigned)(n), (uint64_t)(n), (n)

Test(format, agrees_with_snprintf_at_each_capacity)
{
    static const int64_t numbers[] = {0, 7, -7, 123456, INT32_MIN, INT64_MIN, INT64_MAX};
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        char expected[128], found[128];
        snprintf(expected, sizeof expected, FORMAT, ARGUMENTS(numbers[i]));
        for (size_t capacity = sizeof found; capacity > 0; capacity--) {
            expected[capacity - 1] = '\0';
            format_text(found, capacity, FORMAT, ARGUMENTS(numbers[i]));
            cr_expect_eq(strcmp(found, expected), 0, "%s instead of %s", found, expected);
        }
    }
}

/* Tests the encoding of the entry that a standalone host stores for a VM
 * (cluster/vms/vm_entry.h). */
#include "cluster/vms/vm_entry.h"

#include <criterion/criterion.h>
#include <stdio.h>

Test(entry, comes_back_whole_or_not_at_all)
{
    const struct vm_entry entry = {ENTRY_FORGOTTEN, 2, 3, ENTRY_ORDERED_OFF, 10, true, 4, 5,
                                   {6, 7, 8, 9}};
    struct vm_entry read = {0};
    uint8_t bytes[VM_ENTRY_BYTES], again[VM_ENTRY_BYTES];
    vm_entry_encode(&entry, bytes);
    for (uint32_t length = 0; length < VM_ENTRY_BYTES; length++) {
        cr_expect(!vm_entry_decode(bytes, length, &read) && read.home == ENTRY_ELSEWHERE,
                  "%u bytes", length);
    }
    cr_assert(vm_entry_decode(bytes, sizeof bytes, &read));
    vm_entry_encode(&read, again);
    cr_expect_arr_eq(again, bytes, sizeof bytes);
    bytes[0]++;
    cr_expect(!vm_entry_decode(bytes, sizeof bytes, &read), "a later format");
}

Test(entry, reads_the_mark_of_0_4_0)
{
    uint8_t mark[VM_ENTRY_BYTES];
    FILE *file = fopen("tests/data/released/0.4.0/saved-mark.bin", "rb");
    cr_assert_not_null(file);
    uint32_t length = (uint32_t)fread(mark, 1, sizeof mark, file);
    cr_assert_eq(fclose(file), 0);
    struct vm_entry read = {.limits.maximum = 7};
    cr_assert(vm_entry_decode(mark, length, &read));
    cr_expect(read.is_saved && read.home == ENTRY_HERE && read.area_disk == 0 &&
              read.limits.maximum == 7);
}

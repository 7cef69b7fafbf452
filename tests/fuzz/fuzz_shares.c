/* tests/fuzz/fuzz_shares.c - fuzzes the servers and clients of SMB and NFS, as meddler.h says. */
/* NOLINTBEGIN(bugprone-suspicious-include): fuzzers are one file each */
#include "tests/lib/shares/meddler.c"
#include "tests/lib/shares/rig.c"
#include "tests/lib/shares/user.c"
/* NOLINTEND(bugprone-suspicious-include) */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    (void)meddle(data, size);
    return 0;
}

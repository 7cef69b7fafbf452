/* Fuzzes the decoder of snapshot manifests. An accepted manifest must stay valid and keep all
 * its snapshots while its deleted layers are removed and merged. */
#include "cluster/snapshots/manifest.h"
#include "cluster/storage/folder.h"
#include "sim/assert.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Removes or merges one deleted layer. Returns false if no layer can be removed or merged. */
static bool tidy_one(struct manifest *manifest)
{
    for (uint32_t i = 0; i < manifest->count; i++) {
        const struct layer *layer = &manifest->layers[i];
        if (manifest_is_garbage(manifest, layer)) {
            manifest_remove(manifest, layer->number);
            return true;
        }
        if (manifest_merges(manifest, layer)) {
            manifest_absorb(manifest, layer->number);
            return true;
        }
    }
    return false;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct manifest manifest;
    static uint8_t bytes[FOLDER_DOCUMENT_BYTES];
    if (manifest_decode(&manifest, &(struct decoder){data, .length = (uint32_t)size}) != NULL) {
        return 0;
    }
    uint32_t snapshots = manifest_snapshots(&manifest);
    do {
        struct encoder out = {bytes, .capacity = sizeof bytes};
        manifest_encode(&manifest, &out);
        const char *wrong =
            manifest_decode(&manifest, &(struct decoder){bytes, .length = out.length});
        SIM_ASSERT(!out.failed && wrong == NULL);
        SIM_ASSERT(manifest_snapshots(&manifest) == snapshots);
    } while (tidy_one(&manifest));
    SIM_ASSERT(manifest.count <= 2 * snapshots + 1);
    return 0;
}

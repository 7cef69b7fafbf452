/* language/files/image_format.c - the signatures of other tools' images and archives. */
#include "language/files/image_format.h"

#include "sim/basics.h"

#include <string.h>
#include <strings.h>

#define CONVERT "convert it with 'qemu-img convert -O raw' first"
#define UNPACK  "unpack it first"

static const struct image_format formats[] = {
    {"a qcow2 image", CONVERT, ".qcow2", 0, "QFI\xfb"},
    {"a qcow image", CONVERT, ".qcow", 0, "QFI\xfb"},
    {"a QED image", CONVERT, ".qed", 0, "QED"},
    {"a VMDK image", CONVERT, ".vmdk", 0, "KDMV"},
    {"a VMDK image", CONVERT, ".vmdk", 0, "COWD"},
    {"a VMDK descriptor", CONVERT, ".vmdk", 0, "# Disk DescriptorFile"},
    {"a VDI image", CONVERT, ".vdi", 64, "\x7f\x10\xda\xbe"},
    {"a Parallels image", CONVERT, ".hds", 0, "WithoutFreeSpace"},
    {"a Parallels image", CONVERT, ".hds", 0, "WithouFreSpacExt"},
    {"a gzip file", UNPACK, ".gz", 0, "\x1f\x8b\x08"},
    {"an xz file", UNPACK, ".xz", 0, "\3757zXZ"},
    {"a zstd file", UNPACK, ".zst", 0, "\x28\xb5\x2f\xfd"},
    {"a bzip2 file", UNPACK, ".bz2", 4, "1AY&SY"},
    {"a ZIP archive", UNPACK, ".zip", 0, "PK\3\4"},
    {"a 7z archive", UNPACK, ".7z", 0, "7z\xbc\xaf\x27\x1c"},
    {"an OVA or tar archive", UNPACK, ".ova", 257, "ustar"},
};
#define FORMAT_COUNT ARRAY_LENGTH(formats)

const struct image_format *image_format_of(const uint8_t *head, size_t length)
{
    for (const struct image_format *format = formats; format < formats + FORMAT_COUNT; format++) {
        size_t bytes = strlen(format->magic);
        if (format->magic_at + bytes <= length &&
            memcmp(head + format->magic_at, format->magic, bytes) == 0) {
            return format;
        }
    }
    return NULL;
}

const struct image_format *image_format_named(const char *path)
{
    const char *suffix = strrchr(path, '.');
    for (size_t i = 0; suffix != NULL && i < FORMAT_COUNT; i++) {
        if (strcasecmp(suffix, formats[i].suffix) == 0) {
            return &formats[i];
        }
    }
    return NULL;
}

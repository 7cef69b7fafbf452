/* testbed/import/xml_archive.h - XML files in a ZIP archive that is in memory.
 *
 *  A1. Before any XML is parsed, the sizes that the archive declares have been checked against the
 *      limit, and its content against those sizes.
 *  A2. A document type declaration is an error, so no entity is ever expanded or fetched.
 *  A3. The parser's memory has a limit, whatever the depth and the length of the tags. */
#ifndef ORRERY_TESTBED_XML_ARCHIVE_H
#define ORRERY_TESTBED_XML_ARCHIVE_H

#include "testbed/import/inventory.h"

#define XML_ARCHIVE_BYTES_MAX (UINT64_C(256) << 20) /* unpacked */
#define XML_ARCHIVE_PARTS_MAX 4096u

struct xml_archive;

/* Names come without their prefix. Any function may be NULL. An error of the inventory ends the
 * reading. */
struct xml_reader {
    void (*begin)(void *context, const char *name, const char **attributes);
    void (*end)(void *context, const char *name);
    void (*text)(void *context, const char *text, size_t length);
    void *context;
};

/* NULL after an error of the inventory. `bytes` are borrowed until it is closed. */
struct xml_archive *xml_archive_open(struct inventory *inventory, const char *file,
                                     const char *bytes, size_t length);
bool xml_archive_has(struct xml_archive *archive, const char *part);
void xml_archive_read(struct xml_archive *archive, const char *part, struct xml_reader reader);
void xml_archive_close(struct xml_archive *archive);

/* The value of the attribute with this name, whatever its prefix; "" if there is none. */
const char *xml_attribute(const char **attributes, const char *name);

#endif

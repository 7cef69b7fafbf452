/* tools/import/proxmox_text.h - the files of /etc/pve as sections of properties.
 *
 *  T1. These files may hold passwords, so no error quotes their text. It names the file, the line
 *      and at most a key that the caller has asked for.
 *
 * Spec: qm.conf(5), pct.conf(5), datacenter.cfg(5), pvesm(1), ha-manager(1) and corosync.conf(5). */
#ifndef ORRERY_TOOLS_PROXMOX_TEXT_H
#define ORRERY_TOOLS_PROXMOX_TEXT_H

#include "tools/import/inventory.h"

enum proxmox_syntax {
    PROXMOX_KEYS,     /* "key: value" up to the first "[name]", as one section without a type */
    PROXMOX_SECTIONS, /* "type: name", and below it lines of "key value" */
    PROXMOX_BRACES,   /* "type {", lines of "key: value" and further sections, and "}" */
    PROXMOX_INI,      /* "[name]", and below it lines of "key = value", as in ceph.conf */
};

struct inventory_property {
    const char *key, *value;
    uint32_t line;
};

struct inventory_section {
    const char *file, *type, *name;
    uint32_t line;
    bool has_more;    /* Snapshots or pending changes follow a guest's keys. */
    bool keeps_first; /* Of two equal keys the first counts, as in all PROXMOX_SECTIONS. */
    struct inventory_list properties;
};

/* Returns the sections of a UTF-8 text in the order in which they begin. */
struct inventory_list proxmox_text_parse(struct inventory *inventory, const char *file,
                                         const char *text, enum proxmox_syntax syntax);
/* Returns the value of a key, or NULL. */
const char *proxmox_text_get(const struct inventory_section *section, const char *key);
/* Returns the name with which a value begins, or NULL if `value` is NULL. A name has no blanks, and
 * what follows it is somebody's remark, which may be a secret. */
const char *proxmox_text_name(struct inventory *inventory, const char *value);
/* Records an error at the line of the key, or at that of the section if it lacks the key. */
void proxmox_text_refuse(struct inventory *inventory, const struct inventory_section *section,
                         const char *key, const char *complaint);
/* Returns `text`, which is the key's value or a part of it, as a whole number, or `absent` if it
 * is NULL. */
int64_t proxmox_text_number(struct inventory *inventory, const struct inventory_section *section,
                            const char *key, const char *text, int64_t absent);
/* Returns the truth value of a key. A key without a value is true. */
bool proxmox_text_flag(struct inventory *inventory, const struct inventory_section *section,
                       const char *key, bool absent);
/* Returns the option `name` of a value such as "nas:vm-1-disk-0,size=8G", or NULL. With
 * `is_default`, an item without a name counts too. `value` may be NULL. */
const char *proxmox_text_option(struct inventory *inventory, const char *value, const char *name,
                                bool is_default);
/* Returns the strings of a list that commas, semicolons or blanks separate. `value` may be NULL. */
struct inventory_list proxmox_text_list(struct inventory *inventory, const char *value);

#endif

/* san/smb/smb_names.h - the names under which clients see files that SMB cannot name.
 *
 * A name in a served folder may hold characters that SMB reserves, and bytes that are not valid
 * UTF-8. Each such byte B is shown as the private-use character U+EF00 + B. The range from
 * U+F000 is left alone, because clients put their own substitutes there (Microsoft, KB 117258).
 *
 *  N1. Each stored name has one shown name, and no two have the same: where a stored name holds
 *      one of the substitutes itself, its three bytes are replaced too. */
#ifndef ORRERY_SAN_SMB_SMB_NAMES_H
#define ORRERY_SAN_SMB_SMB_NAMES_H

#include "san/share/share_files.h"
#include "san/share/share_wire.h"

#define SMB_SHOWN_BYTES (3 * SHARE_PATH_BYTES)

/* Converts a stored name or path to the UTF-8 that clients see, for smb_put_text. Returns `out`. */
const char *smb_show_path(const char *stored, char out[SMB_SHOWN_BYTES]);
/* Converts a path that a client has sent to the stored path. Returns false if no file can have
 * that path. */
RT_CHECKED bool smb_take_path(struct share_reader sent, char out[SHARE_PATH_BYTES]);

#endif

/* cli/run/question_file.h - a question is a small scenario that lies beside the one it extends. */
#ifndef ORRERY_CLI_QUESTION_FILE_H
#define ORRERY_CLI_QUESTION_FILE_H

#include <limits.h>
#include <stdbool.h>

/* The start of the value of `extends`; NULL if the text is no question. */
const char *question_file_base_in(const char *text);
/* "acme.yaml" and "-host-dies" give "acme-host-dies.yaml". False if that is too long. */
bool question_file_path(const char *base_path, const char *suffix, char out[PATH_MAX]);
/* Writes it so that it extends `base_path`, and says so. False, and a message, where that fails. */
bool question_file_write(const char *path, const char *text, const char *base_path, bool replaces);

#endif

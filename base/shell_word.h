/* base/shell_word.h - quotes the words of a printed command, so that a shell reads them back unchanged. */
#ifndef ORRERY_BASE_SHELL_WORD_H
#define ORRERY_BASE_SHELL_WORD_H

#include <stdio.h>

struct arena;

#define SHELL_WORD_BYTES 4096U

/* Prints one word, in quotes if it needs them. No control character is printed as it is. */
void shell_word_put(FILE *out, const char *word);
/* Prints a path in the same way, with "./" in front if it would be taken for an option. */
void shell_word_put_path(FILE *out, const char *path);

/* These write the same into `out`, clipped to fit, and return `out`. */
const char *shell_word(const char *word, char out[SHELL_WORD_BYTES]);
const char *shell_word_of_path(const char *path, char out[SHELL_WORD_BYTES]);

/* Returns a text as a string of PowerShell, always in quotes. */
const char *shell_word_powershell(struct arena *arena, const char *text);
/* The same for a parameter that takes wildcards, such as -VMName: the string matches only this name. */
const char *shell_word_powershell_exact(struct arena *arena, const char *name);

#endif

/* A set of numbers in the current folder, with one classic bug at a time. It exits when its disk fails. */
#ifndef ZOO_STORE_H
#define ZOO_STORE_H

#include <stdbool.h>

enum { STORE_VALUES_MAX = 4096 };

extern int store_values[STORE_VALUES_MAX]; /* in the order of their arrival */
extern volatile int store_count;

void store_open(const char *bug);
bool store_has_bug(const char *bug);
/* False if it is full. Not for two threads at once. */
bool store_add(int value);

void require(bool holds, const char *what);

#endif

/* rt/record_list.h - kinds of records, each declared once.
 *
 * A module lists its kinds in a header. An entry has the constant, the stem of a struct's name, the
 * name in recordings, the fields and the meaning. `.text` and `.detail` may follow.
 *
 *     #define VM_KINDS(KIND, FIELD)                                \
 *         KIND(VM_LOG, vm_log, "vm.log",                           \
 *              FIELD(instance, NUMBER) FIELD(on, FLAG),            \
 *              "Dirty logging was switched on or off.")
 *
 *     enum vm_record { RECORD_CONSTANTS(VM_KINDS) VM_RECORD_KINDS };
 *     RECORD_STRUCTS(VM_KINDS)
 *
 * Its source file makes the table with RECORD_ROWS, or in node software with RT_RECORD_ROWS.
 * Writers and readers name the fields:
 *
 *     rt_record(rt, &vm_kinds[VM_LOG], RECORD_VALUES(vm_log, .instance = number, .on = true), "");
 *
 *     const struct vm_log_fields *said = record_fields(record);
 *     if (said->on) ...
 *
 * Recordings hold the order of kinds and of fields, so new ones go to the end. */
#ifndef ORRERY_RT_RECORD_LIST_H
#define ORRERY_RT_RECORD_LIST_H

#include <stdint.h>
#include <string.h>

#define RECORD_CONSTANTS(list) list(RECORD_CONSTANT, RECORD_MEMBER)
#define RECORD_STRUCTS(list)   list(RECORD_STRUCT, RECORD_MEMBER)
/* A kind may have no field, so the definition of a table begins with __extension__. */
#define RECORD_ROWS(list)    list(RECORD_ROW, RECORD_COLUMN)
#define RT_RECORD_ROWS(list) list(RECORD_ROW, RT_RECORD_COLUMN)

/* Returns the values of a struct record, to be read as a `..._fields` struct. They live as long
 * as the record. */
#define record_fields(record) ((const void *)(record)->values)
/* Returns a `..._fields` struct as the array of values that the writers of records take. */
#define record_values(fields) ((const int64_t *)(const void *)(fields))
/* Returns the values of one record from the initialisers of its fields. A field that is left out is
 * 0. The values live until the end of the enclosing block. */
#define RECORD_VALUES(stem, ...) ((int64_t *)(void *)&(struct stem##_fields){__VA_ARGS__})
/* Returns whether a record's text is `word`, a constant that is defined beside the list of
 * kinds. */
#define record_says(record, word) (strcmp((record)->text, (word)) == 0)

/* clang-format off */
#define RECORD_CONSTANT(constant, ...) constant,
#define RECORD_STRUCT(constant, stem, kind, members, ...) \
    __extension__ struct __attribute__((may_alias)) stem##_fields { members };
#define RECORD_MEMBER(field, unit) int64_t field;
#define RECORD_ROW(constant, stem, kind, columns, ...) \
    {.name = (kind), .fields = {columns}, .meaning = __VA_ARGS__},
#define RECORD_COLUMN(field, unit)    {#field, RECORD_##unit},
#define RT_RECORD_COLUMN(field, unit) {#field, RT_UNIT_##unit},
/* FIELD##_NAMED is for a field whose name in recordings is a keyword of C. */
#define RECORD_MEMBER_NAMED(field, name, unit) int64_t field;
#define RECORD_COLUMN_NAMED(field, name, unit) {(name), RECORD_##unit},
/* clang-format on */

#endif

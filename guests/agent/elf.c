#include "guests/agent/elf.h"

#include "guests/agent/system.h"

#define SEGMENTS_MAX 32U
#define MAGIC_64     UINT64_C(0x02464c457f) /* "\177ELF", and the class for 64 bits */
#define SET_IDS      06000U
#define ENTRIES_MAX  256U
#define LINKER       "ld-linux-x86-64.so.2"

enum { PT_LOAD = 1, PT_DYNAMIC = 2, PT_INTERP = 3, DT_NEEDED = 1, DT_STRTAB = 5 };
enum { DT_SONAME = 14, DT_DEPAUDIT = 0x6ffffefb, DT_AUDIT = 0x6ffffefc, X_OK = 1 };

struct header {
    uint64_t magic, unused[3], segments_at, more[2];
    uint16_t segment_count, rest[3];
};

struct segment {
    uint32_t type, flags;
    uint64_t offset, address, physical, file_bytes, memory_bytes, alignment;
};

struct program {
    long fd;
    struct segment segments[SEGMENTS_MAX];
    struct entry {
        uint64_t tag, value;
    } dynamic[ENTRIES_MAX + 1]; /* The dynamic section, which a tag of 0 ends. */
};

/* Returns the offset in the file of the first segment of a type, or 0. */
static uint64_t offset_of_type(const struct program *program, uint32_t type)
{
    for (uint32_t i = 0; i < SEGMENTS_MAX; i++) {
        if (program->segments[i].type == type) {
            return program->segments[i].offset;
        }
    }
    return 0;
}

static uint64_t offset_of_address(const struct program *program, uint64_t address)
{
    for (const struct segment *each = program->segments; each < program->segments + SEGMENTS_MAX;
         each++) {
        if (each->type == PT_LOAD && address - each->address < each->file_bytes) {
            return each->offset + (address - each->address);
        }
    }
    return 0;
}

/* Returns the value of the dynamic section's first entry with this tag, or 0. */
static uint64_t dynamic_value(const struct program *program, uint64_t tag)
{
    const struct entry *each = program->dynamic;
    while (each->tag != 0 && each->tag != tag) {
        each++;
    }
    return each->tag != 0 ? each->value : 0;
}

static bool has_text_at(const struct program *program, uint64_t offset, const char *text)
{
    char found[32] = "";
    SYSTEM(SYS_PREAD, program->fd, found, text_length(text), offset);
    return text_is(found, text);
}

/* Returns whether an entry of the dynamic section with this tag has a name that begins so. */
static bool has_name(const struct program *program, uint64_t tag, const char *start)
{
    const uint64_t names = offset_of_address(program, dynamic_value(program, DT_STRTAB));
    for (const struct entry *each = program->dynamic; each->tag != 0; each++) {
        if (each->tag == tag && has_text_at(program, names + each->value, start)) {
            return true;
        }
    }
    return false;
}

/* Opens a file and reads its tables into `out`, which must be zeroed. Returns false unless it is a
 * dynamically linked file for 64 bits. The caller closes it in either case. */
static bool open_program(const char *path, struct program *out)
{
    struct header header = {0};
    out->fd = SYSTEM(SYS_OPEN, path, O_RDONLY | O_NONBLOCK);
    SYSTEM(SYS_PREAD, out->fd, &header, sizeof header);
    return (header.magic & UINT64_C(0xffffffffff)) == MAGIC_64 &&
           header.segment_count <= SEGMENTS_MAX &&
           SYSTEM(SYS_PREAD, out->fd, out->segments, header.segment_count * sizeof(struct segment),
                  header.segments_at) > 0 &&
           offset_of_type(out, PT_DYNAMIC) != 0 &&
           SYSTEM(SYS_PREAD, out->fd, out->dynamic, ENTRIES_MAX * sizeof(struct entry),
                  offset_of_type(out, PT_DYNAMIC)) > 0;
}

/* Systems with musl may have another linker at the path of glibc's. */
static bool has_linker_of_glibc(const struct program *program)
{
    static struct program linker;
    if (!has_text_at(program, offset_of_type(program, PT_INTERP), "/lib64/" LINKER)) {
        return false;
    }
    bool has = open_program("/lib64/" LINKER, &linker) && has_name(&linker, DT_SONAME, LINKER);
    SYSTEM(SYS_CLOSE, linker.fd);
    return has;
}

/* The address sanitizer refuses to run unless its library is the first one, and a library that
 * audits the linker runs before any other. */
static bool has_own_first_library(const struct program *program)
{
    return has_name(program, DT_NEEDED, "libasan") || has_name(program, DT_NEEDED, "libclang_rt") ||
           dynamic_value(program, DT_AUDIT) != 0 || dynamic_value(program, DT_DEPAUDIT) != 0;
}

bool elf_accepts_preload(const char *path)
{
    static struct program program;
    struct stat file = {0};
    /* The linker preloads nothing into a program that gains rights. */
    if (SYSTEM(SYS_STAT, path, &file) != 0 || (file.mode & SET_IDS) != 0 ||
        SYSTEM(SYS_ACCESS, path, X_OK) != 0 ||
        SYSTEM(SYS_GETXATTR, path, "security.capability") >= 0) {
        return false;
    }
    bool accepts = open_program(path, &program) && has_name(&program, DT_NEEDED, "libc.so.6") &&
                   has_linker_of_glibc(&program) && !has_own_first_library(&program);
    SYSTEM(SYS_CLOSE, program.fd);
    return accepts;
}

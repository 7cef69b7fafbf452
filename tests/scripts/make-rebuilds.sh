#!/usr/bin/env bash
# make compiles what must be compiled again, and nothing else.
. "${0%/*}/../lib/tools/script-test.sh"
. scripts/toolchain.env

# The lists of files that are optimised or get precompiled headers name nothing that is gone.
expect_exit 0 make check-paths
for list in WARM_FILES HOT_FOLDERS READERS_viz HEADERS_viz; do
    expect_exit 2 make check-paths "$list=gone/a.c"
    expect_said 'no file matches gone/a.c'
done

mkdir -p "$scratch/tree/sim" "$scratch/tree/cli" "$scratch/tree/tests/sums"
cp --parents Makefile scripts/make/*.mk scripts/folders.{sh,txt} scripts/{group-units.awk,compile-unit.sh,check-compiler.sh,toolchain.env} "$scratch/tree/"
cd "$scratch/tree" || exit 1
echo 'int sim_one(void);' >sim/one.h
printf '#include "sim/one.h"\nint sim_one(void)\n{\n    return 1;\n}\n' >sim/one.c
printf 'int sim_two(void);\nint sim_two(void)\n{\n    return 2;\n}\n' >sim/two.c
printf '#include "sim/one.h"\nint main(void)\n{\n    return sim_one() - 1;\n}\n' >cli/main.c
printf '#include <criterion/criterion.h>\n#include "sim/one.h"\nTest(sums, one)\n{\n    cr_assert(sim_one() == 1);\n}\n' >tests/sums/test_one.c

made() { # WORD COUNT: the last make said so many lines with it
    local count
    count=$(grep -c "$1" "$scratch/out")
    [[ $count -eq $2 ]] || fail "$3: $count lines of $1 instead of $2: $(tr '\n' '|' <"$scratch/out")"
}
builds() { # CASE COMPILED LINKED MAKE-ARGUMENTS...
    local name=$1 compiled=$2 linked=$3
    shift 3
    expect_exit 0 make V=files all suites "$@"
    made ' CC ' "$compiled" "$name"
    made ' LINK ' "$linked" "$name"
}
change() { # FILE: becomes newer than all that was built, however coarse the file system's clock is
    touch "$scratch/built"
    until [[ $1 -nt $scratch/built ]]; do touch "$1"; done
}
builds 'from nothing' 4 2
builds 'nothing changed' 0 0
expect_exit 0 build/orrery
expect_exit 0 build/suites/sums
change sim/one.h
builds 'a header changed' 3 2
builds 'another optimization' 4 2 O=0
builds 'the same again' 0 0 O=0
builds 'another compiler' 4 2 O=0 CC='gcc -m64'
builds 'more flags, with quotes' 4 2 EXTRA_CFLAGS="-DNAME='\"x y\"'"
builds 'another directory' 4 2 B=build/other
builds 'another directory again' 0 0 B=build/other
builds 'the first directory, as it was last' 0 0 EXTRA_CFLAGS="-DNAME='\"x y\"'"
rm sim/two.c
builds 'a module went away' 0 2 EXTRA_CFLAGS="-DNAME='\"x y\"'"
ar t build/liborrery.a >"$scratch/out"
[[ $(cat "$scratch/out") == one.o ]] || fail "the archive holds $(tr '\n' ' ' <"$scratch/out")"

# Goals that start a make of their own, or take the build away, do not run beside other goals.
cat >scripts/deps.sh <<'END'
#!/bin/sh
[ -e build/orrery ] && [ -e build/liborrery.a ] || echo 'set up too early'
END
chmod +x scripts/deps.sh
for jobs in 2 8; do
    expect_exit 0 make clean
    expect_exit 0 make -j$jobs V=files all window
    made 'too early' 0 'all and window'
    made ' CC ' 2 'all and window'
    made ' LINK ' 1 'all and window'
done
expect_exit 2 make no-such-goal clean
[[ -e build/orrery ]] || fail 'make went on after a goal had failed'
while read -r goal; do
    expect_exit 0 make -n MAKE=: all "$goal"
    expect_said ": all"
done < <(awk -F: '/^[a-z][a-z-]*:/ { goal = $1 } /^\t.*\$\((MAKE|renew_simulator)\)/ && goal != "" { print goal }' \
    "$root"/{Makefile,scripts/make/*.mk,packaging/install.mk} | sort -u)

# The hot folders are optimised as one for the program, and only when one of their files has changed.
mkdir sim/kernel
printf '#!/bin/sh\nexec "$@"\n' >scripts/count-branches.sh
chmod +x scripts/count-branches.sh
mv sim/one.c sim/kernel/
printf '#include "sim/one.h"\nint sim_two(void);\nint sim_two(void)\n{\n    return 2 * sim_one();\n}\n' >sim/kernel/two.c
printf '#!/bin/sh\ncase "$*" in *-flto*) exit 1 ;; esac\nexec gcc "$@"\n' >cc-without-lto
chmod +x cc-without-lto
for compiler in ./cc-without-lto "clang-$CLANG_RELEASE" gcc; do
    type -P "$compiler" >/dev/null || continue
    expect_exit 0 make LTO=1 "CC=$compiler" WERROR=1
    expect_exit 0 build/orrery
    [[ $compiler != ./cc-without-lto || ! -e build/hot.o ]] || fail "$compiler made hot.o"
    [[ -e build/hot.o ]] || continue
    # The installed library takes it in, so it must be machine code.
    objdump -dr build/hot.o >"$scratch/out"
    made '<sim_one>:' 1 "$compiler: machine code"
    made 'R_.*sim_one' 0 "$compiler: the call between the files is inlined"
done
[[ -e build/hot.o ]] || fail 'gcc made no hot.o'
[[ ! -e build/counting ]] || fail 'the default build counted branches'
change cli/main.c
expect_exit 0 make LTO=1
made ' LTO ' 0 'a cold file changed'
change sim/one.h
expect_exit 0 make LTO=1
made ' LTO ' 1 'a header of a hot file changed'

change sim/kernel/two.c
expect_exit 0 make V=files LTO=1
made ' CC ' 2 'one hot file changed'

# A profile is made on request, and made anew for other sources: gcc can crash on an old one.
expect_exit 0 make LTO=1 PGO=1
[[ -s build/hot/sim/kernel/one.gcda ]] || fail 'no branches were counted'
expect_exit 0 make LTO=1 PGO=1
made ' RUN ' 0 'the profile is current'
change sim/one.h
expect_exit 0 make LTO=1 PGO=1
made ' RUN ' 1 'the profile is of older sources'

expect_exit 0 make V=files LTO=0
made ' CC ' 0 'without link-time optimisation'
made ' LINK ' 1 'without link-time optimisation'

# WERROR changes no stamp of options. The tests call make both with and without it, while other tests run the program.
stamps=(build/options.stamp build/wasm/options.stamp)
expect_exit 0 make WERROR=1 "${stamps[@]}"
cat "${stamps[@]}" >"$scratch/stamps"
expect_exit 0 make WERROR=0 "${stamps[@]}"
cat "${stamps[@]}" | cmp -s - "$scratch/stamps" || fail 'WERROR changes a stamp of options'

# Cold files are compiled in units, and mean what they mean alone.
mkdir -p tools
for name in a b c; do
    printf '#define STEP %d\nstatic int count_%s;\nint tools_%s(void);\nint tools_%s(void)\n{\n    return count_%s += STEP;\n}\n' \
        "'$name" $name $name $name $name >tools/$name.c
done
sed -i 's/count_c/count_a/' tools/c.c
printf 'const char *tools_file(void);\nconst char *tools_file(void)\n{\n    return __FILE__;\n}\n' >>tools/b.c
cat >cli/main.c <<'C'
#include <stdio.h>
int tools_a(void), tools_b(void), tools_c(void);
const char *tools_file(void);
int main(void)
{
    int a = tools_a(), b = tools_b();
    return printf("%d %d %d %s\n", a, b, tools_c(), tools_file()) < 0;
}
C
units() { # CASE COMPILED OUTPUT
    expect_exit 0 make V=files LTO=0 WERROR=1
    made ' CC ' "$2" "$1"
    [[ $(build/orrery) == "$3" ]] || fail "$1: the program prints $(build/orrery)"
}
units 'a unit, and a file with a private name of that unit' 3 '97 98 99 tools/b.c'
[[ -e build/tools/a.unit.o && ! -s build/tools/a.unit.log ]] || fail "no unit was compiled: $(cat build/tools/a.unit.log)"
units 'no file of the unit changed' 0 '97 98 99 tools/b.c'
printf 'static int tools_c(void)\n{\n    return 7;\n}\nint tools_seven(void);\nint tools_seven(void)\n{\n    return tools_c();\n}\n' >>tools/a.c
sed -i '1i int tools_c(void);
    s/return count_b += STEP/return count_b += STEP + tools_c()/' tools/b.c
change tools/a.c
units 'a private function has the name of a public one' 1 '97 197 198 tools/b.c'
sed -i 's/return 7/return 8/' tools/a.c
change tools/a.c
units 'a file of that unit changed' 1 '97 197 198 tools/b.c'
echo 'static int never_used;' >>tools/b.c
change tools/b.c
expect_exit 2 make LTO=0 WERROR=1
expect_said 'tools/b.c:'
sed -i '/never_used/d' tools/b.c

# An old or missing compiler gets one message, and only from goals that need it.
fake_compiler() { # FILE CLANG GCC
    printf '#!/bin/sh\necho %s %s\n' "$2" "$3" >"$1"
    chmod +x "$1"
}
fake_compiler old-gcc __clang_major__ $((GCC_RELEASE - 1))
fake_compiler old-clang $((CLANG_RELEASE - 1)) $((GCC_RELEASE + 1))
for compiler in ./old-gcc ./old-clang ./no-compiler; do
    for goal in all run test suites; do
        expect_exit 2 make B=build/old "CC=$compiler" $goal
        made 'make gcc' 1 "$compiler, $goal"
        made 'set up too early\| CC \|rror: ' 0 "$compiler, $goal"
    done
    for goal in help deps check-paths; do
        expect_exit 0 make B=build/old "CC=$compiler" STALE_PATHS= $goal
    done
done

# An embedded file arrives byte for byte, also after a change of which only ccache could lose track.
mkdir -p report/html search/assess
: >search/assess/assess_html.h
echo 'extern const char page_css[], empty_js[];' >report/html/report_html.h
: >report/html/empty.js
printf '#include "report/html/report_html.h"\n#include <stdio.h>\nint main(void)\n{\n    return printf("%%s%%s", page_css, empty_js) < 0;\n}\n' >cli/main.c
compiler=gcc
! type -P ccache >/dev/null || compiler='ccache gcc'
for text in $'first "\\ \303\274\n' $'other "\\ \377\200\n'; do
    printf %s "$text" >report/html/page.css
    change report/html/page.css
    # ccache stores nothing that was made from very new files.
    CCACHE_DIR=$scratch/ccache CCACHE_SLOPPINESS=include_file_mtime,include_file_ctime \
        expect_exit 0 env -u CCACHE_DEPEND make B=build/embedding "CC=$compiler" LTO=0 WERROR=1 programs
    build/embedding/orrery | cmp -s - report/html/page.css || fail "the program holds $(build/embedding/orrery)"
done

# A warning is an error, and a failed make says so.
echo 'int unused_parameter(int x) { return 0; }' >sim/three.c
expect_exit 2 make all WERROR=1
expect_said 'unused'

#!/usr/bin/env bash
# packaging/image/catalog.py lists the assertions of Python and Java programs, and stays within the image.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" && mkdir -p image/opt/antithesis/catalog image/app outside || exit 1

expect_catalog() { # ENTRY...
    local found
    rm -rf listed
    expect_exit 0 "$PYTHON" "$root/packaging/image/catalog.py" image listed
    found=$(jq -r '.antithesis_assert | "\(.assert_type):\(.must_hit):\(.message)"' listed/declarations.jsonl | xargs)
    [[ $found == "$*" ]] || fail "the catalog has: $found"
}

cat >image/app/a.py <<'END'
import antithesis.assertions
from antithesis import assertions as checks
from antithesis.assertions import always, unreachable as never
always(f(1, 2), "one", {})
never("two", {})
checks.sometimes_less_than(1, 2, "th" "ree", {})
antithesis.assertions.always_or_unreachable(True, message="four", details={})
always(True, f"computed {x}", {})
other.always(True, "foreign", {})
sometimes(True, "not imported", {})
# always(True, "comment", {})
END
echo 'antithesis assertions (' >image/app/broken.py
sed 's/"one"/"outside"/' image/app/a.py >outside/b.py
ln -s ../../../../../app image/opt/antithesis/catalog/app
ln -s "$PWD/outside" image/opt/antithesis/catalog/escape
ln -s "$PWD/outside/b.py" image/app/b.py
ln -s loop image/opt/antithesis/catalog/loop
expect_catalog always:true:one reachability:false:two sometimes:true:three always:false:four
expect_said 'cannot read the assertions of' broken.py

# The class file of this program is stored, so that the test needs no JDK. WRITE=1 compiles it again.
class=$root/tests/data/catalog/Work.class
cat >Assert.java <<'END'
package com.antithesis.sdk;
public class Assert {
    public static void always(boolean c, String m, Object d) {}
    public static void reachable(String m, Object d) {}
    public static <T extends Number> void sometimesGreaterThan(T a, T b, String m, Object d) {}
}
END
cat >Work.java <<'END'
import static com.antithesis.sdk.Assert.*;
class Work {
    static final String NAME = "two";
    long total = 1L << 40;
    void work(int n, double[] list, String text) {
        switch (n) { case 1: case 2: case 3: n += 1000; break; default: n = 0; }
        switch (n) { case 1: n++; break; case 5000: n--; }
        always(text.equals("operand") && n > 0, "one", java.util.Map.of("key", total * list[n], "other", new int[n][2]));
        reachable(NAME, n > 1 ? "detail" : null);
        always(true, "computed".concat(text), null);
        always(true, text, "detail");
        Runnable later = () -> sometimesGreaterThan(total, 2L, "three", this);
    }
}
END
[[ -z ${WRITE:-} ]] || { javac -d classes Assert.java Work.java && install -D -m 644 classes/Work.class "$class"; } || exit 1
rm image/app/* && "$PYTHON" -m zipfile -c inner.jar "$class" &&
    "$PYTHON" -m zipfile -c image/app/work.jar inner.jar || exit 1
expect_catalog always:true:one reachability:true:two sometimes:true:three

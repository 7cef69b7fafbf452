#!/usr/bin/env bash
# Does the work of one step of action.yml, in a job of GitHub Actions.
#
# usage: packaging/action.sh prepare|compiler|build|images|test
#
# The action's inputs come as variables, so that no shell evaluates them.
set -euo pipefail
tree=$(realpath "${BASH_SOURCE[0]%/*}/..")
program_folder=$RUNNER_TEMP/orrery/program
images_folder=$RUNNER_TEMP/orrery/images
compiler_folder=$RUNNER_TEMP/orrery/compiler

digest() {
    sha256sum | cut -c 1-32
}

# Splits a text at spaces and lines into the array `words`. Quotes keep a word together, as in a shell.
split_words() { # TEXT
    xargs --no-run-if-empty printf '%s\0' <<<"$1" >"$RUNNER_TEMP/orrery/words"
    mapfile -d '' words <"$RUNNER_TEMP/orrery/words"
}

# Prints the program's key in the cache, which changes with the system and with every file that Orrery is built or installed from.
program_key() {
    local folders
    mapfile -t folders < <("$tree/scripts/folders.sh" browser program layer model)
    printf 'orrery-program-'
    {
        uname -m
        cat /etc/os-release
        cd "$tree"
        find Makefile docs guests packaging scenarios scripts "${folders[@]}" -type f ! -name '*.pyc' -print0 | LC_ALL=C sort -z | xargs -0 sha256sum
    } | digest
}

# Prints how the keys of the images begin. Jobs that name other scenarios have caches of their own.
images_prefix() {
    echo "orrery-images-$(digest <<<"$IMAGES")-"
}

step_prepare() {
    local groups=(run)
    if [[ -n $IMAGES ]]; then
        groups+=(image)
        echo "ORRERY_IMAGES=$images_folder" >>"$GITHUB_ENV"
    fi
    YES=1 VIZ=0 "$tree/scripts/deps.sh" "${groups[@]}"

    echo "$program_folder/bin" >>"$GITHUB_PATH"
    {
        echo "program-folder=$program_folder"
        echo "program-key=$(program_key)"
        echo "images-folder=$images_folder"
        echo "images-prefix=$(images_prefix)"
    } >>"$GITHUB_OUTPUT"
}

has_compiler() {
    "$tree/scripts/check-compiler.sh" gcc 2>/dev/null
}

# Asks for micromamba if GCC has to be fetched.
step_compiler() {
    if ! has_compiler && ! type -P micromamba >/dev/null; then
        echo "micromamba-path=$compiler_folder/bin/micromamba" >>"$GITHUB_OUTPUT"
    fi
}

# Only this step sees a fetched GCC, so the job's own software keeps its compiler.
step_build() {
    if ! has_compiler; then
        PATH=$compiler_folder/bin:$PATH
        "$tree/scripts/install-gcc.sh" "$compiler_folder"
    fi
    make -C "$tree" install-program VIZ=0 "PREFIX=$program_folder"
}

# Builds the images, removes those that the scenarios no longer name, and derives the key from the cache's links.
# Those lead from each definition to the digest of its content. The other files can change with each restore.
step_images() {
    split_words "$IMAGES"
    orrery image "${words[@]}"
    orrery image --prune=0 "${words[@]}"

    mkdir -p "$images_folder"
    echo "key=$(images_prefix)$(find "$images_folder" -type l -printf '%P %l\n' | LC_ALL=C sort | digest)" >>"$GITHUB_OUTPUT"
}

step_test() {
    split_words "$SCENARIOS $OPTIONS"
    orrery test "${words[@]}" --junit "$JUNIT" --artifacts "$ARTIFACTS"
}

mkdir -p "$RUNNER_TEMP/orrery"
case ${1:-} in
prepare) step_prepare ;;
compiler) step_compiler ;;
build) step_build ;;
images) step_images ;;
test) step_test ;;
*)
    echo 'usage: packaging/action.sh prepare|compiler|build|images|test' >&2
    exit 2
    ;;
esac

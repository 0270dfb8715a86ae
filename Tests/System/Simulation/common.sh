# shellcheck shell=bash
# What the scripts beside this file share. A failed run does not stop the later ones; `finish` lists all failures.

program=${1:?name the simulator}
failures=()

# Runs the simulator with these flags.
simulate() { "$program" "$@" || failures+=("$program $*"); }

finish() {
    [ ${#failures[@]} != 0 ] || exit 0
    printf 'failed: %s\n' "${failures[@]}"
    exit 1
}

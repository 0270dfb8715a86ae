# shellcheck shell=bash
# What the scripts for the provisioner `command` share. Each is called as
#
#   SCRIPT [OPTION OF THE PROVIDER'S PROGRAM...] launch NAME | list | terminate NAME
#
# and defines the functions launch, list and terminate, and `full`: the errors that mean "no capacity now".
set -euo pipefail
shopt -s inherit_errexit

fail() {
    echo "$1" >&2
    exit "${2:-1}"
}

# need PROGRAM PACKAGE
need() { command -v "$1" >/dev/null || fail "$1 is missing: sudo apt install $2"; }

# Runs the provider's program. The scaler shows only the last line of standard error, so this joins the lines.
call() {
    local errors
    { errors=$("$@" 2>&1 >&3); } 3>&1 && return
    read -r errors < <(tr -s '\n ' ' ' <<<"$errors"; echo)
    [[ -z ${full:-} || ! $errors =~ $full ]] || fail "$errors" 75
    fail "$errors"
}

main() {
    local credentials=/etc/hokmd/cloud.env
    if [ -e $credentials ]; then
        [ -r $credentials ] || fail "the service can't read $credentials: sudo chown root:hokmd $credentials"
        set -a
        # shellcheck source=/dev/null
        . $credentials
        set +a
    fi
    cluster=${HOKMD_CLUSTER:?the scaler names its cluster in this variable}
    if [ "${*: -1}" = list ]; then
        list
        return
    fi
    [ $# -ge 2 ] || fail "usage: $0 [OPTION...] launch NAME | list | terminate NAME" 64
    name=${*: -1}
    # The machine's name at the provider. Several clusters may share a project.
    # shellcheck disable=SC2034
    machine=${cluster//_/-}-$name
    case ${*: -2:1} in
    launch)
        [ -n "${HOKMD_INSTANCE_CLOUD_INIT:-}" ] ||
            fail "$name can't be invited; if the cluster has no key, run: sudo hokmd invite"
        launch "${@:1:$#-2}"
        ;;
    terminate) terminate ;;
    *) fail "unknown action: ${*: -2:1}" 64 ;;
    esac
}

is_listed() {
    local lines
    lines=$(list) || exit
    grep -q "^$name " <<<"$lines"
}

# Shared by the procedures; see docs/procedures.md. They read these variables:
#   BOOTSTRAP_SERVER or TESTBED_PROFILE   the cluster
#   NODE_STOP, NODE_START                 shell commands that get a node id as $1
#   TESTBED                               the program, by default testbed
#   WAIT_SECONDS                          how long the cluster may take to become healthy, by default 3600
#   THROTTLE                              bytes a second for moving replicas, by default 50000000
set -eu

say() { printf '%s\n' "$*" >&2; }

fail() {
    say "$(basename "$0"): $1"
    exit "${2:-1}"
}

usage() { fail "usage: $(basename "$0") $1" 2; }

require() {
    for name; do
        eval "[ -n \"\${$name:-}\" ]" || fail "set $name to a shell command that gets the node id as \$1" 2
    done
}

require_id() {
    for given; do
        case $given in '' | *[!0-9]*) fail "'$given' is not a node id" 2 ;; esac
    done
}

# hook COMMAND ID
hook() { sh -c "$1" hook "$2" || fail "this command has failed for node $2: $1"; }

tb() { "${TESTBED:-testbed}" "$@" ${BOOTSTRAP_SERVER:+--bootstrap-server "$BOOTSTRAP_SERVER"}; }

wait_until_healthy() { tb health --wait "${WAIT_SECONDS:-3600}" || fail "stopped, because the cluster is not healthy"; }

# retry COMMAND...: for a step that needs a node that is still starting.
retry() {
    for _ in $(seq 60); do
        "$@" 2>/dev/null && return
        sleep 1
    done
    "$@"
}

# Prints the ids of the running brokers, one on each line.
brokers() { tb brokers --json | grep -o '"id":[0-9][0-9]*' | cut -d: -f2; }

is_broker() { brokers | grep -qx "$1"; }

voters() { tb quorum describe --replication | awk '$NF == "Leader" || $NF == "Follower" { print $1 }'; }

is_voter() { voters | grep -qx "$1"; }

# Moves replicas until they are spread over these brokers, given with commas.
spread_over() {
    plan=$(mktemp)
    trap 'rm -f "$plan"' EXIT
    tb reassign-partitions --generate --broker-list "$1" --json >"$plan"
    if grep -q '"topic"' "$plan"; then
        tb reassign-partitions --execute --reassignment-json-file "$plan" --throttle "${THROTTLE:-50000000}" --wait
    fi
}

elect_preferred_leaders() { tb leader-election --election-type preferred --all-topic-partitions; }

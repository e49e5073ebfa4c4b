#!/bin/sh
# Restarts a node with an empty disk. NODE_REPLACE_DISK runs while the node is stopped.
. "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || [ $# -eq 2 ] || usage 'ID [CONTROLLER://host:port]'
require_id "$1"
require NODE_STOP NODE_REPLACE_DISK NODE_START

topics=$(tb topics --describe)
if printf '%s\n' "$topics" | grep -E "Isr: $1([[:space:]]|\$)" >&2; then
    fail "only broker $1 has all records of these partitions. Give them another broker first, with testbed reassign-partitions"
fi
hook "$NODE_STOP" "$1"
hook "$NODE_REPLACE_DISK" "$1"
hook "$NODE_START" "$1"
if [ $# -eq 2 ]; then
    # A dynamic quorum identifies a voter by the id of its metadata directory.
    ! is_voter "$1" || tb quorum remove-controller --controller-id "$1"
    retry tb quorum add-controller --controller-id "$1" --listener "$2"
fi
wait_until_healthy
elect_preferred_leaders

#!/bin/sh
# Restarts a node with an empty disk. NODE_REPLACE_DISK runs while the node is stopped.
. "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || [ $# -eq 2 ] || usage 'ID [CONTROLLER://host:port]'
require_id "$1"
require NODE_STOP NODE_REPLACE_DISK NODE_START

topics=$(tb topics --describe)
# A broker that is down has left the ISR, so look for another member instead of for this broker.
if printf '%s\n' "$topics" | grep -E "Replicas: ([0-9]+,)*$1[,[:space:]].*Isr: ($1)?([[:space:]]|\$)" >&2; then
    fail "no other broker has all records of these partitions. Start their other brokers, or give them one with testbed reassign-partitions"
fi
if tb health --json | grep -Eo '"kind":"(broker-down|controller-behind|quorum-unknown)","problem":"[^"]*' |
    cut -d'"' -f8 | grep -Ev "^(broker|controller) $1 " >&2; then
    fail "the cluster needs all other nodes while node $1 is empty. Start them first"
fi
if is_voter "$1" && [ "$(voters | wc -l)" -lt 3 ]; then
    fail "the other voters are no majority without node $1. Add controllers first, with add-node.sh"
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

#!/bin/sh
# Starts a new node. A broker gets its share of the replicas, and a controller becomes a voter.
. "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || [ $# -eq 2 ] || usage 'ID [CONTROLLER://host:port]'
require_id "$1"
require NODE_START

wait_until_healthy
hook "$NODE_START" "$1"
if [ $# -eq 2 ]; then
    is_voter "$1" || retry tb quorum add-controller --controller-id "$1" --listener "$2"
else
    retry is_broker "$1" || fail "broker $1 has not joined; see its log"
fi
wait_until_healthy
spread_over "$(brokers | paste -sd, -)"
elect_preferred_leaders

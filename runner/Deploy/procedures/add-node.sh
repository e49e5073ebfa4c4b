#!/bin/sh
# Starts a new node. A broker gets its share of the replicas, and a controller becomes a voter.
. "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || [ $# -eq 2 ] || usage 'ID [CONTROLLER://host:port]'
require_id "$1"
require NODE_START
maintain add "$1" --start "$NODE_START" ${2:+--listener "$2"} ${THROTTLE:+--throttle "$THROTTLE"}

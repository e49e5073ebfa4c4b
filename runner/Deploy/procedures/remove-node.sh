#!/bin/sh
# Removes a broker, a controller or a node with both roles for good. The node may be down.
. "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || usage ID
require_id "$1"
require NODE_STOP
maintain remove "$1" --stop "$NODE_STOP" ${THROTTLE:+--throttle "$THROTTLE"}

#!/bin/sh
# Removes a broker, a controller or a node with both roles for good.
. "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || usage ID
require_id "$1"
require NODE_STOP

wait_until_healthy
was_broker=false
if is_broker "$1"; then
    was_broker=true
    "$(dirname "$0")/drain-broker.sh" "$1"
fi
if is_voter "$1"; then
    tb quorum remove-controller --controller-id "$1"
fi
hook "$NODE_STOP" "$1"
if $was_broker; then
    retry tb unregister --id "$1"
fi
wait_until_healthy

#!/bin/sh
# Removes a broker, a controller or a node with both roles for good. The node may be down.
. "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || usage ID
require_id "$1"
require NODE_STOP
require_full_view
require_member "$1"
require_others_running "$1"
! is_voter "$1" || require_dynamic_quorum

was_broker=false
if is_broker "$1" || is_down "$1"; then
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

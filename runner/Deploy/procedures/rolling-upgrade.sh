#!/bin/sh
# Restarts the nodes one at a time. NODE_UPGRADE, if set, runs while a node is stopped.
. "$(dirname "$0")/common.sh"
[ $# -gt 0 ] || usage 'ID...'
require_id "$@"
require NODE_STOP NODE_START
maintain restart "$@" --stop "$NODE_STOP" --start "$NODE_START" ${NODE_UPGRADE:+--upgrade "$NODE_UPGRADE"}

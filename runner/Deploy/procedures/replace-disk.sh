#!/bin/sh
# Restarts a node with an empty disk. NODE_REPLACE_DISK runs while the node is stopped.
. "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || usage ID
require_id "$1"
require NODE_STOP NODE_REPLACE_DISK NODE_START
[ "${KNOWS_CLUSTER_ID:-}" != yes ] || set -- "$1" --knows-cluster-id
maintain replace-disk "$@" --stop "$NODE_STOP" --replace-disk "$NODE_REPLACE_DISK" --start "$NODE_START"

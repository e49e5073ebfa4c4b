#!/bin/sh
# Moves all replicas away from a broker. The broker keeps running, or may be down.
. "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || usage ID
require_id "$1"
maintain drain "$1" ${THROTTLE:+--throttle "$THROTTLE"}

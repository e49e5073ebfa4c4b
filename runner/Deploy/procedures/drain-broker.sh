#!/bin/sh
# Moves all replicas away from a broker. The broker keeps running.
. "$(dirname "$0")/common.sh"
[ $# -eq 1 ] || usage ID
require_id "$1"

others=$(brokers | grep -vx "$1" | paste -sd, -)
[ -n "$others" ] || fail "no other broker is running"
spread_over "$others"

#!/bin/sh
# Unpacks a backup into an empty log directory, and checks it.
. "$(dirname "$0")/common.sh"
[ $# -eq 2 ] || usage 'FILE.tar.gz LOG-DIRECTORY'
[ -f "$1" ] || fail "$1 does not exist"

mkdir -p "$2"
if ls -A "$2" | grep -qvx 'lost+found'; then
    fail "$2 is not empty. Move its files away first"
fi
tar --extract --gzip --directory "$2" --file - <"$1"
"${TESTBED:-testbed}" log verify "$2"

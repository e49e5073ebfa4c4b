#!/bin/sh
# Unpacks a backup into an empty log directory, and checks it.
. "$(dirname "$0")/common.sh"
[ $# -eq 2 ] || usage 'FILE.tar.gz LOG-DIRECTORY'
[ -f "$1" ] || fail "$1 does not exist"

mkdir -p "$2"
files=$(ls -A "$2")
if printf %s "$files" | grep -qvx 'lost+found'; then
    fail "$2 is not empty. Move its files away first"
fi
tar --extract --gzip --directory "$2" --file - <"$1"
sync --file-system "$2"    # the next start trusts the files of a node that was stopped cleanly
"${TESTBED:-testbed}" log verify "$2"

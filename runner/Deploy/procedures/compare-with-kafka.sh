#!/bin/sh
# Checks that Testbed has each committed record of Kafka. MirrorMaker copies a partition in order.
. "$(dirname "$0")/common.sh"
[ $# -eq 2 ] || usage 'KAFKA-BROKERS|PROFILE TESTBED-BROKERS|PROFILE'
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
mkfifo "$work/copy"

# Both programs read Kafka's records, and those of the copy from a file. They print the first offset that the copy lacks.
functions='
function content(line) {
    sub(/"offset":[0-9]+,("timestamp":[0-9]+,"timestampType":"LogAppendTime")?/, "", line)
    return line
}
function offset(line) { match(line, /"offset":[0-9]+/); return substr(line, RSTART + 9, RLENGTH - 9) }
function key(line) { sub(/,"value(Base64)?":.*/, "", line); return substr(line, index(line, "\"key")) }'

# The copy may have a record twice, and records that Kafka has deleted since.
in_order='
!lacks {
    wanted = content($0)
    do lacks = (getline line <copy) <= 0; while (!lacks && content(line) != wanted)
    if (lacks) print offset($0)
}
END { while ((getline line <copy) > 0) continue }'

# The two clusters compact at different times, so only the last record of each key counts.
by_key='
{ last[key($0)] = $0 }
END {
    while ((getline line <copy) > 0) { copied[key(line)] = content(line); place[key(line)] = offset(line) }
    for (it in last) {
        is_there = (it in copied) ? copied[it] == content(last[it]) : last[it] ~ /,"value":null/
        if (!is_there && (first == "" || offset(last[it]) + 0 < first + 0)) first = offset(last[it])
    }
    if (first == "" && keeps_keys) for (it in copied) {
        if (!(it in last) && copied[it] !~ /,"value":null/) first = place[it] " of the copy, whose key Kafka has deleted"
    }
    if (first != "") print first
}'

# records CLUSTER TOPIC PARTITION NUMBER: the number keeps the errors of the two readers apart.
records() {
    on "$1" consume --topic="$2" --partition "$3" --json --from-beginning --exit-at-end 2>"$work/error$4" ||
        echo "$2 cannot be read at $1: $(cat "$work/error$4")" >"$work/failed"
}

# gaps KAFKA TESTBED TOPIC: prints where the copy of each partition is not complete.
gaps() {
    program=$in_order
    on "$1" configs --describe --all --topic="$3" >"$work/settings"
    ! grep -q '^ *cleanup\.policy=[a-z,]*compact' "$work/settings" || program=$by_key
    keeps_keys=$(grep -c '^ *cleanup\.policy=compact ' "$work/settings" || true)
    on "$1" offsets --topic="$3" >"$work/ends"
    for partition in $(awk -F: -v topic="$3" '$1 == topic { print $2 }' "$work/ends"); do
        records "$2" "$3" "$partition" 2 >"$work/copy" &
        first=$(records "$1" "$3" "$partition" 1 | LC_ALL=C awk -v copy="$work/copy" -v keeps_keys="$keeps_keys" "$functions $program")
        wait
        [ ! -e "$work/failed" ] || fail "$(cat "$work/failed")"
        [ -z "$first" ] || printf ' partition %s at offset %s' "$partition" "$first"
    done
}

on "$1" topics --list >"$work/topics"
on "$2" topics --list >"$work/copies"
code=0
for topic in $(grep -Ev '^(__(consumer_offsets|transaction_state|share_group_state)|mm2-.*\.internal)$' "$work/topics"); do
    case $topic in
    __* | .*) verdict='missing, because MirrorMaker skips this name. Create it, and pipe consume --json into produce --json' ;;
    *) verdict=missing ;;
    esac
    if grep -qxF -e "$topic" "$work/copies"; then
        gaps "$1" "$2" "$topic" >"$work/gaps"
        behind=$(sed 's/\([0-9]\) partition/\1, partition/g' "$work/gaps")
        verdict=${behind:+behind in$behind}
    fi
    echo "$topic: ${verdict:-complete}"
    [ -z "$verdict" ] || code=1
done
[ $code -eq 0 ] || fail "the copy is not complete. Wait and repeat this, or look for ERROR in MirrorMaker's output"

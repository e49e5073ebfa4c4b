#!/usr/bin/env bash
# later-backups.sh FOLDER HOST: changes the past of one node between two backups, and restores the second.
# FOLDER/testbed starts the program under test.
set -euo pipefail
cd "$1"
address=$2:19092
node=(--override log.dirs=data --override "listeners=PLAINTEXT://$address" --override http.listener=none
    --override log.cleaner.backoff.ms=200)
trap 'code=$?; kill -9 "$pid"; ((code == 0)) || tail -n 4 node.log >&2' EXIT

tb() { ./testbed "$@" --bootstrap-server "$address"; }
start() { ./testbed start "${node[@]}" >>node.log 2>&1 & pid=$!; tb health --wait 120 >/dev/null; }
records() { tb consume --topic "$1" --from-beginning --exit-at-end | paste -sd ' '; }
write() { printf '%s\n' "${@:2}" | tb produce --topic "$1" --property parse.key=true \
    --property key.separator=: --property null.marker=NULL; }
restore() {
    kill "$pid"
    wait "$pid"
    rm -r data
    newest=$(./testbed backup list --from "$1" | awk 'END { print $1 }')
    ./testbed format --from-backup "$1" --backup "$newest" --brokers 1 "${node[@]}"
    start
}

start
tb topics --create --topic log
tb topics --create --topic keys --config cleanup.policy=compact --config delete.retention.ms=1 \
    --config segment.ms=100 --config min.cleanable.dirty.ratio=0.01

# The tombstone comes and goes between the backups, and the setting does not show that afterwards.
write keys gone:purged kept:stays
tb backup create --to first
write keys gone:NULL
until [[ $(records keys) != *@(purged|null)* && $(records keys) == 'stays tick'* ]]; do write keys clock:tick; done
tb configs --alter --topic keys --add-config delete.retention.ms=86400000
tb backup create --to first
restore first
[[ $(records keys) == 'stays tick'* ]]
echo 'ok a purged key stays deleted'

# Both restores of the first store have the same cluster id and the same leader epochs.
write log a:old
tb backup create --to second
restore first
write log a:new
write log b:new
tb backup create --to second
restore second
[[ $(records log) == 'new new' ]]
echo 'ok a cluster that went back is copied again'

# The two imports differ only in their first batch.
import() {
    echo "{\"value\":\"$1\",\"timestamp\":$now}" | tb produce --topic log --json
    echo "{\"value\":\"last\",\"timestamp\":$now}" | tb produce --topic log --json
}
now=$(date +%s)000
restore first
import wrong
tb backup create --to third
restore first
import right
tb backup create --to third
restore third
[[ $(records log) == 'right last' ]]
echo 'ok the same last batch hides no other record'

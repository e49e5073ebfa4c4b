#!/usr/bin/env bash
# backup.sh FOLDER HOST: backs up three nodes twice under a transactional copier, and restores them as five.
source "$(dirname "$0")/copier-cluster.sh"

tb topics --create --topic in --partitions 4
tb topics --create --topic out --partitions 5 --config retention.ms=123456789
tb topics --create --topic keys --partitions 1 --config cleanup.policy=compact --config segment.ms=200
tb topics --create --topic cold --partitions 1 --config remote.storage.enable=true --config segment.ms=200 \
    --config local.retention.ms=1
tb topics --create --topic jobs --partitions 1
tb configs --alter --entity-type users --entity-name ann --add-config 'SCRAM-SHA-256=[password=secret]'
for round in 1 2 3; do
    seq 50 | sed "s/.*/&:$round/" | tb produce --topic keys --property parse.key=true --property key.separator=:
    seq 100 | tb produce --topic cold
done
seq 10 | tb produce --topic jobs
echo '{"partitions":[{"topic":"jobs","partition":0,"offset":2}]}' >deletion.json
tb delete-records --offset-json-file deletion.json
tb share-groups --reset-offsets --group workers --topic jobs --to-latest --execute
await compgen -G 'tiers/*/topics/*cold/0/segments/*/*.log' >/dev/null

(for ((number = 1; ; number++)); do echo $number; ((number % 5)) || sleep 0.01; done) |
    ./testbed produce --topic in --bootstrap-server "$servers" & echo $! >feeder.pid
copy
await has_output 200
tb backup create --to 'all backups'
await has_output "$(numbers out | wc -l)"
second=$(tb backup create --to 'all backups' --json)
python3 -c 'import json, sys; it = json.loads(sys.argv[1]); assert it["copiedBytes"] < it["sizeBytes"], it' "$second"
first=$(./testbed backup list --from 'all backups' | awk 'NR == 1 { print $1 }')
./testbed backup verify --from 'all backups'
whole cold >cold.json
whole jobs >jobs.json
kill -9 $(cat ./*.pid)
rm -r ./*.pid tiers/*
echo ok two backups

configure new 19200 1 2 3 4 5
restore() { ./testbed format --config "new$1.properties" --from-backup 'all backups' --brokers 1,2,3,4,5 "${@:2}"; }
for id in 1 2 3 4; do restore $id; start new$id; done
restore 5 --backup "$first"
start new5
await grep -qi 'cluster id\|another cluster' new5.log
kill -9 "$(cat new5.pid)" || true
wait "$(cat new5.pid)" || true
rm -r new5-a new5-b
restore 5
start new5
await has_healthy 5
echo ok another moment is refused

whole cold | cmp - cold.json
whole jobs | cmp - jobs.json
[[ $(tb consume --topic keys --from-beginning --exit-at-end | tail -50 | sort -u) == 3 ]]
[[ $(tb configs --describe --topic out) == *retention.ms=123456789* ]]
[[ $(tb configs --describe --entity-type users) == *ann*SCRAM-SHA-256* ]]
echo next | tb produce --topic jobs
[[ $(tb share-consume --group workers --topic jobs --max-messages 1 --timeout-ms 60000) == next ]]
echo ok all is kept

seq 1000001 1000100 | tb produce --topic in
copy
await is_copied
(($(numbers out | wc -l) > 300))
echo ok each input once

piece=$(find 'all backups/packs' -type f -size +1k | head -1)
printf x | dd of="$piece" bs=1 seek=100 conv=notrunc status=none
damaged=$(for id in $(./testbed backup list --from 'all backups' | cut -d' ' -f1); do
    ./testbed backup verify --from 'all backups' --backup "$id" || true
done)
[[ $damaged == *'is missing or damaged'* ]]
[[ $(tb backup create --to 'all backups' 2>&1) == *'a folder of its own'* ]]
echo ok damage is found

#!/usr/bin/env bash
# topic-restore.sh FOLDER HOST: restores a compacted topic with transactions under a new name, into the three
# nodes that it comes from. kcat compares the two.
source "$(dirname "$0")/copier-cluster.sh"

records() {
    kcat -C -b "$servers" -t "$1" -e -q -X isolation.level=read_committed -f '%p %o %T %k %S %s %h\n' |
        sort -n -k1,1 -k2,2
}
offsets() { tb groups --describe --group readers | awk -v topic="$1" '$2 == topic { print $3, $4 }' | sort; }
is_compacted() { (($(records stock | wc -l) < 10000)); }

tb topics --create --topic stock --partitions 3 --config cleanup.policy=compact --config segment.ms=200 \
    --config min.cleanable.dirty.ratio=0.01
/usr/bin/python3 "$here/stock_writer.py" "$servers" >writer.log 2>&1 & echo $! >writer.pid
await grep -q 'is open' writer.log
await is_compacted
tb configs --alter --topic stock --add-config min.compaction.lag.ms=86400000
tb backup create --to backups
[[ $(tb health) == *'last whole backup: '* ]]

# The first run is killed as soon as it has created the topic.
./testbed backup restore --from backups --topic stock --to-topic again --group readers --bootstrap-server "$servers" &
until tb topics --list | grep -qx again; do :; done
kill -9 $! 2>/dev/null || true
second=$(tb backup restore --from backups --topic stock --to-topic again --group readers 2>&1) ||
    [[ $second == *'that restore is complete'* ]]

records stock >stock.txt
records again | cmp - stock.txt
grep -q ' committed' stock.txt
grep -q ' -1  ' stock.txt
[[ $(tb consume --topic again --from-beginning --exit-at-end) != *@(aborted|open)* ]]
[[ $(tb offsets --topic again) == "$(tb offsets --topic stock | sed s/stock/again/)" ]]
echo ok the same records at the same offsets

[[ $(offsets again) == "$(offsets stock)" && $(offsets again) == '0 58'* ]]
[[ $(tb configs --describe --topic again) == *cleanup.policy=compact* ]]
tb scrub --topic again
echo ok the same groups and settings

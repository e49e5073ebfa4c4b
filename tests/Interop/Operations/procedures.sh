#!/usr/bin/env bash
# procedures.sh FOLDER HOST maintain | separate | features | mirror KAFKA: runs the procedures as their docs page shows.
# FOLDER/testbed starts the program under test.
set -euo pipefail
[[ $3 != features || -v HAS_OWN_MOUNTS ]] || HAS_OWN_MOUNTS=1 exec unshare --mount bash "$0" "$@"
procedures=$(cd "$(dirname "$0")/../../../runner/Deploy/procedures" && pwd)
here=$(cd "$(dirname "$0")" && pwd)
cd "$1"
host=$2

export TESTBED=$PWD/testbed WAIT_SECONDS=120 BOOTSTRAP_SERVER=$host:19091,$host:19092,$host:19093,$host:19094
export NODE_START='"$TESTBED" start --config "$1.properties" >>"$1.log" 2>&1 & echo $! >"$1.pid"'
export NODE_STOP='kill "$(cat "$1.pid")"; rm "$1.pid"; flock "data$1/.lock" true'
export NODE_REPLACE_DISK='rm -r "data$1"'
export NODE_UPGRADE='touch "$1.upgraded"'
trap 'code=$?; kill -9 $(cat ./*.pid); ((code == 0)) || tail -n 4 ./*.log >&2' EXIT

tb() { "$TESTBED" "$@" --bootstrap-server "$BOOTSTRAP_SERVER"; }
hook() { sh -c "$1" hook "$2"; }
maintain() { tb maintain "$@" --wait "$WAIT_SECONDS"; }
restart_nodes() { maintain restart "$@" --stop "$NODE_STOP" --upgrade "$NODE_UPGRADE" --start "$NODE_START"; }
add_node() { maintain add "$1" --start "$NODE_START" ${2:+--listener "$2"}; }
drain_broker() { maintain drain "$1"; }
remove_node() { maintain remove "$1" --stop "$NODE_STOP"; }
replace_disk() { maintain replace-disk "$@" --stop "$NODE_STOP" --replace-disk "$NODE_REPLACE_DISK" --start "$NODE_START"; }
controller() { echo "CONTROLLER://$host:1919$1"; }

# Passes if the topic has each number up to $count once, and the group its offsets.
check() {
    tb consume --topic t --from-beginning --exit-at-end | sort -n | cmp - <(seq "$count")
    [[ $(tb groups --describe --group g | awk '$2 == "t" { sum += $4 } END { print sum }') == 100 ]]
    echo "ok $1"
}

for id in 1 2 3 4; do
    cat >$id.properties <<END
node.id=$id
cluster.id=q1Sh-9_ISia_zwGINzRvyQ
process.roles=broker,controller
listeners=PLAINTEXT://$host:1909$id,$(controller $id)
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=$host:19191,$host:19192,$host:19193,$host:19194
log.dirs=data$id
http.listener=none
offsets.topic.num.partitions=1
END
done
if [[ $3 == separate ]]; then
    for id in 1 2 3; do
        sed -i 's/=broker,controller/=controller/; s/PLAINTEXT:[^,]*,//' $id.properties
    done
    sed -i 's/=broker,controller/=broker/; s/,CONTROLLER:.*//' 4.properties
    hook "$NODE_START" 4
fi
if [[ $3 == features ]]; then
    source "$here/features.sh"
    configure_features
fi
voters=$(for id in 1 2 3; do echo "$id@$host:1919$id:AAAAAAAAAAAAAAAAAAA${id}AA"; done | paste -sd,)
for id in 1 2 3; do
    "$TESTBED" format --config $id.properties --cluster-id q1Sh-9_ISia_zwGINzRvyQ --initial-controllers "$voters"
    hook "$NODE_START" $id
done
if [[ $3 == separate ]]; then
    tb health --wait 120
    id=$(tb quorum describe --replication | awk '$NF == "Follower" { id = $1 } END { print id }')
    hook "$NODE_STOP" "$id"
    hook "$NODE_REPLACE_DISK" "$id"
    hook "$NODE_START" "$id"
    logs() { timeout 60 sh -c 'until grep -q "$1" "$0.log"; do sleep 0.2; done' "$id" "$1"; }
    logs "warning: controller $id has returned.*remove-controller"
    [[ $(tb health --json) == *'"kind":"voter-replaced"'* ]]
    [[ $(add_node "$id" "$(controller "$id")" 2>&1) == *'first run testbed quorum remove-controller'* ]]
    tb quorum remove-controller --controller-id "$id"
    add_node "$id" "$(controller "$id")"
    logs "no longer true: controller $id has returned"
    echo ok a lost vote is reported
    exit
fi
until [[ ${report:-} == 'healthy: 3 of 3'* ]]; do report=$(tb health --wait 120); done
# A cluster without topics has nothing to move.
add_node 3 "$(controller 3)"
drain_broker 3
add_node 3 "$(controller 3)"    # lifts the cordon

# Creates the topic t with 100 records, which the group g has read.
fill() {
    tb topics --create --topic t --partitions 4 --replication-factor "$1"
    count=100
    seq 100 | tb produce --topic t
    tb groups --reset-offsets --group g --topic t --to-latest --execute
}

if [[ $3 == features ]]; then
    run_with_features
    exit
fi

if [[ $3 == mirror ]]; then
    source=$("$4" start kafka -p 29392 -h 256M offsets.topic.num.partitions=1 share.coordinator.state.topic.num.partitions=1)
    cp kafka/node1.pid kafka.pid
    BOOTSTRAP_SERVER=$source fill 1
    BOOTSTRAP_SERVER=$source tb topics --create --topic big.replica --config max.message.bytes=3000000
    printf '%2000000s\n' x | kcat -P -b "$source" -t big.replica -X message.max.bytes=3000000
    tb topics --create --topic t --partitions 4
    compare() { "$procedures/compare-with-kafka.sh" "$source" "$BOOTSTRAP_SERVER"; }
    [[ $(compare || echo failed) == *'big.replica: missing'*'t: behind in partition'*failed ]]
    printf '#!/bin/sh\nexec "%s" mirror-maker "$@"\n' "$4" >mirror-maker
    chmod +x mirror-maker
    MIRROR_MAKER=$PWD/mirror-maker "$procedures/mirror-from-kafka.sh" "$source" "$BOOTSTRAP_SERVER" >mirror.log 2>&1 &
    echo $! >mirror.pid
    until [[ $(tb groups --describe --group g | awk '$2 == "t" { sum += $4 } END { print sum }') == 100 ]]; do
        kill -0 "$(cat mirror.pid)"
        sleep 2
    done
    until compare; do sleep 2; done
    move_workers() {
        BOOTSTRAP_SERVER=$source tb share-groups --reset-offsets --group workers --topic t "$1" --execute &&
            "$procedures/copy-groups-from-kafka.sh" "$source" "$BOOTSTRAP_SERVER"
    }
    [[ $(move_workers --to-earliest 2>&1) == *'workers has not reached the end'* ]]
    move_workers --to-latest
    count=101
    echo $count | tb produce --topic t
    [[ $(tb share-consume --group workers --topic t --max-messages 1 --timeout-ms 60000) == "$count" ]]
    check mirror-from-kafka
    exit
fi

fill 3
(for ((count = 101; ; count++)); do
    echo $count
    [[ ! -e enough ]] || { echo $count >count; break; }
    sleep 0.02
done) | tb produce --topic t &
producer=$!
restart_nodes 1 2 3
touch enough
wait $producer
count=$(cat count)
ls {1,2,3}.upgraded
check rolling-upgrade

# refuses WORDS COMMAND ARGUMENT...
refuses() { [[ $(NODE_STOP=false "${@:2}" 2>&1) == *$1* ]]; }

# Node 4 takes the place of node 1, which has died.
hook "$NODE_STOP" 1
add_node 4 "$(controller 4)"
tb quorum describe --replication | grep -E '^4\s.*Follower'
check add-node

NODE_STOP=true remove_node 1
ls -d data4/t-*
[[ $(tb health) == 'healthy: 3 of 3'* ]]
check remove-node

rm -r data1
tb configs --alter --broker 2 --add-config leader.replication.throttled.rate=7
add_node 1 "$(controller 1)"
[[ $(tb configs --describe --broker 2 | awk '/throttled/ { print $1 }') == leader.replication.throttled.rate=7 ]]
add_node 1    # has nothing to move
ls -d data1/t-*
[[ $(tb maintain may-stop 1) == 'node 1 may stop'* ]]
# Of two that ask at once, one waits until the other has had its time to stop.
for id in 2 3; do (tb maintain may-stop $id --reserve --wait 60 >/dev/null && date +%s >"yes$id") & askers+=($!); done
for asker in "${askers[@]}"; do wait "$asker"; done
gap=$(($(cat yes2) - $(cat yes3)))
((${gap#-} >= 15))
[[ $(tb maintain remove 1 --stop false --dry-run --json) == *'"ok":true'*'"unregister broker 1"'* && -e 1.pid ]]
remove_node 1
[[ $(tb health) == 'healthy: 3 of 3'* && ! -e 1.pid ]]

tb topics --create --topic lone --replica-assignment 3
hook "$NODE_STOP" 3
until tb topics --describe --topic lone | grep -q 'Leader: none'; do sleep 0.2; done
[[ $(tb maintain may-stop 2 --json) == *'"mayStop":false'*'"kind":"quorum-at-risk"'* ]]
refuses 'no other broker has all records' replace_disk 3
refuses 'needs all nodes other than 2' replace_disk 2
refuses 'needs all nodes other than 2' drain_broker 2
refuses 'is not a node id' "$procedures/replace-kafka.sh" try 03
TESTBED_PROFILE=admin refuses 'profile admin is not used' "$procedures/replace-kafka.sh" try 03
refuses 'has no node 9' remove_node 9
tb topics --delete --topic lone
refuses 'does not show the setting cluster.id=q1Sh-9' replace_disk 3
NODE_STOP=true replace_disk 3 --knows-cluster-id
refuses 'this command has failed for node 2: false' replace_disk 2    # a running broker shows its setting
hook "$NODE_STOP" 2
sed -i "s/servers=.*/servers=$host:19192/" 2.properties
hook "$NODE_START" 2
tb health --wait 120
refuses 'names only itself in controller.quorum.bootstrap.servers' replace_disk 2
ls -d data3/t-{0,1,2,3}
[[ $(tb quorum describe --replication | grep -Ec 'Leader|Follower') == 3 ]]
check replace-disk

if "$procedures/backup.sh" data2 running.tar.gz; then exit 1; fi
export procedures
copy() { tb maintain "$@" --stop "$NODE_STOP" --start "$NODE_START"; }
[[ $(copy backup 2 3 --backup false 2>&1) == *'you have not named node 4'* ]]
copy backup 2 3 4 --backup '"$procedures/backup.sh" data$1 $1.tar.gz'
echo later | tb produce --topic t
copy restore 2 3 4 --restore 'rm -r data$1; "$procedures/restore.sh" $1.tar.gz data$1'
[[ $(tb configs --describe --entity-type clients) != *backup* ]]
[[ $(tb maintain restart 2 --stop '' --start true 2>&1) == *'--stop is empty'* ]]
[[ $(tb maintain restart 2 --stop 'kill $PPID' --start true --json) == *'still be stopped: 2'*'"interrupted"'* ]]
check 'backup and restore'

if "$procedures/restore.sh" 2.tar.gz data2; then exit 1; fi
head -c -100 2.tar.gz >truncated.tar.gz
if "$procedures/restore.sh" truncated.tar.gz empty; then exit 1; fi
if TESTBED=missing-program "$procedures/restore.sh" 2.tar.gz empty; then exit 1; fi
"$procedures/restore.sh" 2.tar.gz empty

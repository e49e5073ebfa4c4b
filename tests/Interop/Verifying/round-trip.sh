#!/usr/bin/env bash
# round-trip.sh FOLDER HOST RELEASED: upgrades three nodes of the last release one at a time, goes back, and upgrades
# again, while `testbed verify` watches. FOLDER/testbed starts the program under test.
set -euo pipefail
set -m    # otherwise a background command ignores Ctrl-C
cd "$1"
host=$2
ln -s "$3" released
brokers=(--bootstrap-server "$host:19091,$host:19092,$host:19093")

start='$(cat "$1.program") start --config "$1.properties" >>"$1.log" 2>&1 & echo $! >"$1.pid"'
stop='kill "$(cat "$1.pid")"; while [ -e "/proc/$(cat "$1.pid")/cwd" ]; do sleep 0.1; done; rm "$1.pid"'
trap 'code=$?; kill -9 $(cat ./*.pid) || true; ((code == 0)) || tail -n 5 ./*.log' EXIT

create() {
    ./testbed topics --create --topic "$1" --partitions 1 --replication-factor 3 "${brokers[@]}"
    seq 0 99 | ./testbed produce --topic "$1" "${brokers[@]}"
}

# delete_below TOPIC OFFSET
delete_below() {
    echo "{\"partitions\": [{\"topic\": \"$1\", \"partition\": 0, \"offset\": $2}]}" >offsets.json
    ./testbed delete-records --offset-json-file offsets.json "${brokers[@]}"
}

# expect_start TOPIC OFFSET: each replica's checkpoint counts, so all nodes must agree.
expect_start() {
    diff <(seq "$2" 99) <(./testbed consume --topic "$1" --from-beginning --timeout-ms 3000 "${brokers[@]}")
    ./testbed scrub --topic "$1" "${brokers[@]}"
}

# A node that has found one of its files damaged or outdated shows that as a warning.
roll_to() {
    ./testbed maintain restart 1 2 3 --stop "$stop" --start "$start" --upgrade "echo $1 >\$1.program" "${brokers[@]}"
    "$1" health --wait 60 --json "${brokers[@]}" | tee health.json
    ! grep -q '"warnings": *\[[^]]' <(tr -d ' \n' <health.json)
}

for id in 1 2 3; do
    cat >$id.properties <<END
node.id=$id
process.roles=broker,controller
listeners=PLAINTEXT://$host:1909$id,CONTROLLER://$host:1919$id
controller.listener.names=CONTROLLER
controller.quorum.voters=1@$host:19191,2@$host:19192,3@$host:19193
log.dirs=data$id
http.listener=none
END
    echo ./released >$id.program
    ./released format --config $id.properties
done
for id in 1 2 3; do
    sh -c "$start" sh $id
done
./released health --wait 60 "${brokers[@]}"
./testbed verify "${brokers[@]}" >verify.log 2>&1 &
echo $! >verify.pid
create trimmed
delete_below trimmed 10

roll_to ./testbed
expect_start trimmed 10
delete_below trimmed 20
create reborn
delete_below reborn 50
./testbed scrub "${brokers[@]}"
echo 'ok upgrade'

# The last release changes what the new files describe, without knowing them.
roll_to ./released
expect_start trimmed 20
delete_below trimmed 30
./testbed topics --delete --topic reborn "${brokers[@]}"
create reborn
echo 'ok back'

roll_to ./testbed
expect_start trimmed 30
expect_start reborn 0
echo 'ok upgrade again'

kill -INT "$(cat verify.pid)"
wait "$(cat verify.pid)"
rm verify.pid
cat verify.log
echo 'ok verify'

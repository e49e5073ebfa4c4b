#!/usr/bin/env bash
# overlapping-backups.sh FOLDER HOST STORE SETTING...: backs up three nodes 50 times under a transactional copier, by
# jobs that overlap and are killed or paused at random. Then it restores each backup that is listed.
source "$(dirname "$0")/copier-cluster.sh"
store=$3
printf '%s\n' "${@:4}" >store.properties
seed=${BACKUP_SEED:-$RANDOM}
RANDOM=$seed
echo "BACKUP_SEED=$seed draws the same fates" >&2

create=(./testbed backup create --to "$store" --store-config store.properties --keep 4 --bootstrap-server "$servers")
list() { ./testbed backup list --from "$store" --store-config store.properties; }

# A pause outlasts the lease. A job that is not killed must succeed. The throttle grows with the logs, so that each job
# copies for some seconds.
job() {
    local fate=$1 delay=$2 pid
    "${create[@]}" --throttle $((round * 200000)) >>jobs.log 2>&1 & pid=$!
    sleep "$delay"
    case $fate in
        0) kill -9 $pid 2>/dev/null || true ;;
        1) kill -STOP $pid 2>/dev/null && sleep 25 && kill -CONT $pid || true ;;
    esac
    wait $pid || ((fate == 0))
}

tb topics --create --topic in --partitions 4
tb topics --create --topic out --partitions 5
(for ((number = 1; ; number++)); do echo $number; sleep 0.05; done) |
    ./testbed produce --topic in --bootstrap-server "$servers" & echo $! >feeder.pid
copy
await has_output 20
for round in {1..10}; do
    pids=()
    for _ in {1..5}; do
        job $((RANDOM % 5)) "$((1 + RANDOM % 8)).$((RANDOM % 10))" & pids+=($!)
    done
    for pid in "${pids[@]}"; do wait "$pid"; done
    [[ $(list) != *@(damaged|incomplete)* ]]
done
"${create[@]}"
echo ok 50 jobs

ids=$(list | awk '$NF == "whole" { print $1 }')
for id in $ids; do
    kill -9 $(cat ./*.pid)
    wait
    rm -rf ./*.pid new?-?
    configure new 19200 1 2 3
    for node in 1 2 3; do
        ./testbed format --config new$node.properties --from-backup "$store" --store-config store.properties \
            --brokers 1,2,3 --backup "$id"
        start new$node
    done
    await has_healthy 3
    await has_output 20
    copy
    await is_copied
    echo ok restored
done

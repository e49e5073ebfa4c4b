# shellcheck shell=bash
# The nodes and the transactional copier of the scripts that test backups. They get FOLDER and HOST, and
# FOLDER/testbed starts the program under test.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cd "$1"
host=$2
trap 'code=$?; kill -9 $(cat ./*.pid) 2>/dev/null; ((code == 0)) || tail -n 4 ./*.log >&2' EXIT

tb() { ./testbed "$@" --bootstrap-server "$servers"; }
await() { for _ in {1..300}; do "$@" && return; sleep 0.5; done; return 1; }
start() { ./testbed start --config "$1.properties" >>"$1.log" 2>&1 & echo $! >"$1.pid"; }
copy() { /usr/bin/python3 "$here/exact_copier.py" "$servers" >>copier.log 2>&1 & echo $! >copier.pid; }
numbers() { tb consume --topic "$1" --from-beginning --exit-at-end --isolation-level read_committed | sort -n; }
whole() { tb consume --topic "$1" --from-beginning --exit-at-end --json; }
has_healthy() { [[ $(tb health) == "healthy: $1 of $1"* ]]; }
has_output() { (($(numbers out | wc -l) > $1)); }
is_copied() { numbers out | cmp -s - <(numbers in); }

# configure NAME PORT IDS...: the first three nodes are also controllers.
configure() {
    local name=$1 port=$2 id roles listeners
    servers=$host:$((port + 1)),$host:$((port + 2))
    for id in "${@:3}"; do
        roles=broker listeners=PLAINTEXT://$host:$((port + id))
        ((id > 3)) || roles+=,controller listeners+=,CONTROLLER://$host:$((port + 10 + id))
        cat >"$name$id.properties" <<END
node.id=$id
process.roles=$roles
listeners=$listeners
controller.listener.names=CONTROLLER
controller.quorum.voters=1@$host:$((port + 11)),2@$host:$((port + 12)),3@$host:$((port + 13))
log.dirs=$name$id-a,$name$id-b
http.listener=none
offsets.topic.num.partitions=3
transaction.state.log.num.partitions=3
share.coordinator.state.topic.num.partitions=1
remote.log.storage.url=file://$PWD/tiers
remote.log.manager.task.interval.ms=200
log.retention.check.interval.ms=200
log.cleaner.backoff.ms=200
END
    done
}

mkdir tiers
configure old 19100 1 2 3
for id in 1 2 3; do ./testbed format --config old$id.properties >/dev/null; start old$id; done
await has_healthy 3

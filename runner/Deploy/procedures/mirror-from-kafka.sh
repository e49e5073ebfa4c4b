#!/bin/sh
# Copies topics and group offsets from Kafka with MirrorMaker 2, under the same names, until it is stopped.
. "$(dirname "$0")/common.sh"
[ $# -eq 2 ] || [ $# -eq 3 ] || usage 'KAFKA-BROKERS TESTBED-BROKERS [MORE.properties]'
program=${MIRROR_MAKER:-${KAFKA_HOME:-}/bin/connect-mirror-maker.sh}
[ -x "$program" ] || fail "$program cannot be run; set KAFKA_HOME to an installation of Kafka, or MIRROR_MAKER to its script" 2

BOOTSTRAP_SERVER=$2
replicas=$(tb brokers --json | grep -o '"id":[0-9]' | head -n 3 | wc -l)
[ "$replicas" -gt 0 ] || fail "no broker of $2 is running"
settings=$(mktemp)
cat >"$settings" <<END
clusters=kafka,testbed
kafka.bootstrap.servers=$1
testbed.bootstrap.servers=$2
kafka->testbed.enabled=true
kafka->testbed.topics=.*
kafka->testbed.topics.exclude=__.*,mm2-.*[.]internal
refresh.topics.interval.seconds=30
testbed.producer.max.request.size=104857600
testbed.producer.buffer.memory=134217728
replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
kafka.consumer.isolation.level=read_committed
sync.group.offsets.enabled=true
sync.group.offsets.interval.seconds=5
emit.checkpoints.interval.seconds=5
refresh.groups.interval.seconds=30
offset.lag.max=0
offset.flush.interval.ms=5000
offset-syncs.topic.location=target
emit.heartbeats.enabled=false
testbed->kafka.emit.heartbeats.enabled=false
END
for name in '' checkpoints.topic. heartbeats.topic. offset-syncs.topic. offset.storage. status.storage. config.storage.; do
    echo "${name}replication.factor=$replicas" >>"$settings"
done
[ $# -eq 2 ] || cat "$3" >>"$settings"

# The open descriptor outlives the file, which may contain passwords.
exec 9<"$settings"
rm "$settings"
exec "$program" /dev/fd/9

#!/usr/bin/env bash
# Runs brokers and tools of Apache Kafka 4 from the jars in $KAFKA_HOME/libs. Needs Java 17 or later.
#
#   kafka.sh start DIR [-n NODES] [-p PORT] [-h HEAP] [NAME=VALUE...]    starts a cluster; prints its addresses
#   kafka.sh stop DIR
#   kafka.sh kill DIR NODE
#   kafka.sh restart DIR NODE
#   kafka.sh TOOL ARGUMENT...           runs a tool of the list below
#   kafka.sh class CLASS ARGUMENT...    runs a main class or a Java source file
#
# Node N has the folder DIR/dataN, and the files DIR/nodeN.properties, .log and .pid.
set -euo pipefail
shopt -s nullglob

readonly start_seconds_max=100 stop_seconds_max=30
readonly tools=org.apache.kafka.tools
declare -rA classes=(
    [acls]=$tools.AclCommand
    [cluster]=$tools.ClusterTool
    [configs]=kafka.admin.ConfigCommand
    [connect-distributed]=org.apache.kafka.connect.cli.ConnectDistributed
    [console-consumer]=$tools.consumer.ConsoleConsumer
    [console-producer]=$tools.ConsoleProducer
    [consumer-groups]=$tools.consumer.group.ConsumerGroupCommand
    [delegation-tokens]=$tools.DelegationTokenCommand
    [delete-records]=$tools.DeleteRecordsCommand
    [dump-log]=$tools.DumpLogSegments
    [features]=$tools.FeatureCommand
    [get-offsets]=$tools.GetOffsetShell
    [groups]=$tools.GroupsCommand
    [leader-election]=$tools.LeaderElectionCommand
    [log-compaction-tester]=$tools.LogCompactionTester
    [log-dirs]=$tools.LogDirsCommand
    [metadata-quorum]=$tools.MetadataQuorumCommand
    [mirror-maker]=org.apache.kafka.connect.mirror.MirrorMaker
    [producer-perf]=$tools.ProducerPerformance
    [reassign-partitions]=$tools.reassign.ReassignPartitionsCommand
    [topics]=$tools.TopicCommand
    [transactions]=$tools.TransactionsCommand
    [verifiable-consumer]=$tools.VerifiableConsumer
    [verifiable-producer]=$tools.VerifiableProducer
)
readonly java=(java -cp "${KAFKA_HOME:?must name an installation of Kafka}/libs/*"
    "-Dlog4j2.configurationFile=$(dirname "$0")/kafka-log.properties")

boot() {
    "${java[@]}" "-Xmx$(<"$folder/heap")" -Dlevel=INFO kafka.Kafka "$folder/node$1.properties" \
        >>"$folder/node$1.log" 2>&1 </dev/null &
    echo $! >"$folder/node$1.pid"
}

await_start() {
    until grep -q 'Kafka Server started' "$folder/node$1.log"; do
        if ((SECONDS > start_seconds_max)) || ! kill -0 "$(<"$folder/node$1.pid")"; then
            echo "node $1 has not started: $(tail -20 "$folder/node$1.log")" >&2
            exit 1
        fi
        sleep 0.2
    done
}

start() {
    local count=1 port=29092 heap=1G flag node voters='' addresses=''
    while getopts n:p:h: flag; do
        case $flag in n) count=$OPTARG ;; p) port=$OPTARG ;; h) heap=$OPTARG ;; *) exit 2 ;; esac
    done
    shift $((OPTIND - 1))
    local replicas=$((count < 3 ? count : 3))
    mkdir -p "$folder"
    echo "$heap" >"$folder/heap"
    for node in $(seq "$count"); do
        voters+=${voters:+,}$node@127.0.0.1:$((port + 100 + node))
        addresses+=${addresses:+,}127.0.0.1:$((port + node - 1))
    done
    for node in $(seq "$count"); do
        printf '%s\n' process.roles=broker,controller "node.id=$node" "log.dirs=$folder/data$node" \
            "listeners=PLAINTEXT://127.0.0.1:$((port + node - 1)),CONTROLLER://127.0.0.1:$((port + 100 + node))" \
            "advertised.listeners=PLAINTEXT://127.0.0.1:$((port + node - 1))" \
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT \
            controller.listener.names=CONTROLLER "controller.quorum.voters=$voters" \
            {offsets.topic,transaction.state.log}.replication.factor=$replicas \
            "share.coordinator.state.topic.replication.factor=$replicas" \
            "share.coordinator.state.topic.min.isr=$((replicas / 2 + 1))" \
            "transaction.state.log.min.isr=$((replicas / 2 + 1))" group.initial.rebalance.delay.ms=0 \
            "$@" >"$folder/node$node.properties"
        "${java[@]}" kafka.tools.StorageTool format --cluster-id a2Fma2EtdW5kZXItdGVzdA \
            --config "$folder/node$node.properties" >"$folder/node$node.log"
        boot "$node"
    done
    for node in $(seq "$count"); do await_start "$node"; done
    echo "$addresses"
}

# halt SIGNAL PID_FILE...: signals all nodes at once, because the last node would otherwise wait for a quorum.
halt() {
    local file
    for file in "${@:2}"; do kill "-$1" "$(<"$file")" 2>/dev/null || true; done
    for file in "${@:2}"; do
        while ((SECONDS < stop_seconds_max)) && kill -0 "$(<"$file")" 2>/dev/null; do sleep 0.1; done
        kill -KILL "$(<"$file")" 2>/dev/null || true
        rm "$file"
    done
}

readonly folder=${2:-}
case ${1:?needs a command; see the top of this script} in
    start) start "${@:3}" ;;
    stop) halt TERM "$folder"/node*.pid ;;
    kill) halt KILL "$folder/node$3.pid" ;;
    restart) : >"$folder/node$3.log"; boot "$3"; await_start "$3" ;;
    class) exec "${java[@]}" -Xmx256m "${@:2}" ;;
    *) exec "${java[@]}" -Xmx256m "${classes[$1]:?has no tool $1; add its class to this script}" "${@:2}" ;;
esac

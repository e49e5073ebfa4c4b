# Part of procedures.sh: the procedures with tiers, schemas, a share group, transactions and metadata directories,
# while the store or a disk fails. It needs a mount namespace of its own.

configure_features() {
    mkdir store small
    mount -t tmpfs -o size=64m none small
    mkdir small/data
    ln -s small/data data3
    for id in 1 2 3 4; do
        sed -i "s|^http.listener=.*|http.listener=http://$host:1929$id|" $id.properties
        cat >>$id.properties <<END
metadata.log.dir=meta$id
remote.log.storage.url=file://$PWD/store
remote.log.manager.task.interval.ms=500
log.retention.check.interval.ms=1000
transaction.state.log.num.partitions=1
share.coordinator.state.topic.num.partitions=1
END
    done
    NODE_REPLACE_DISK='find "data$1/" "meta$1/" -mindepth 1 -delete'
    rounds=0
}

await() {
    local deadline=$((SECONDS + WAIT_SECONDS))
    until "$@"; do
        ((SECONDS < deadline))
        sleep 0.5
    done
}

has_problem() { [[ $(tb health --json) == *"\"kind\":\"$1\""* ]]; }
is_remote() { [[ $(tb offsets --topic tiered --time earliest-local) != *:0 ]]; }
schemas() { "$TESTBED" schemas "$@" --schema-registry "http://$host:19291,http://$host:19292"; }

has_all_rounds() {
    tb consume --topic tiered --from-beginning --exit-at-end --isolation-level read_committed | cmp - <(seq $rounds)
}

# Uses each feature once more, and passes if each has kept all earlier rounds.
check_features() {
    rounds=$((rounds + 1))
    echo $rounds | kcat -P -b "$BOOTSTRAP_SERVER" -t tiered -X transactional.id=writer -m 60
    await has_all_rounds    # the marker follows the commit
    [[ $(tb share-consume --group workers --topic tiered --max-messages 1 --timeout-ms 60000) == "$rounds" ]]
    echo '"int"' | schemas register --subject "round-$rounds" --type avro --file -
    [[ $(schemas list | grep -c round-) == "$rounds" ]]
    check "$1"
}

# Fills the disk of broker 3, and writes until that broker has left the ISRs of t.
fill_disk() {
    if cat /dev/zero >small/filler; then exit 1; fi
    await has_problem disk-full
    for partition in 0 1 2 3; do
        count=$((count + 1))
        echo $count | kcat -P -b "$BOOTSTRAP_SERVER" -t t -p $partition -X enable.idempotence=true
    done
    await has_problem under-replicated-partitions
}

run_with_features() {
    fill 3
    tb topics --create --topic tiered --replica-assignment 3:2:1 --config remote.storage.enable=true \
        --config retention.ms=-1 --config local.retention.ms=1000
    tb configs --alter --group workers --add-config share.auto.offset.reset=earliest
    check_features start
    await is_remote
    [[ $(NODE_STOP=false NODE_USE_KAFKA=false "$procedures/replace-kafka.sh" back 1 2>&1) == *'are tiered'* ]]

    mv store unmounted
    await has_problem store-failing
    restart_nodes 1
    NODE_UPGRADE='rm -rf store; mv unmounted store' restart_nodes 1
    tb health --wait 120
    check_features 'a restart while the store fails'

    hook "$NODE_STOP" 2
    touch data2/t-{0,1,2,3}/00000000000000009999.log    # an offset gap
    hook "$NODE_START" 2
    tb health --wait 120
    check_features 'a broker repairs its replicas'

    fill_disk
    restart_nodes 3 2
    check_features 'a restart with a full disk'

    add_node 4 "$(controller 4)"
    remove_node 3
    check_features 'a new node replaces a full one'

    replace_disk 2
    NODE_REPLACE_DISK='rm -r "data$1"' replace_disk 1
    check_features replace-disk

    for id in 1 2 4; do hook "$NODE_STOP" $id; done
    if cat /dev/zero >>small/filler || "$procedures/backup.sh" data1 small/1.tar.gz; then exit 1; fi
    [[ ! -e small/1.tar.gz.part ]]
    for directory in {data,meta}{1,2,4}; do
        "$procedures/backup.sh" $directory $directory.tar.gz
        rm -r $directory
        "$procedures/restore.sh" $directory.tar.gz $directory
    done
    for id in 1 2 4; do hook "$NODE_START" $id; done
    tb health --wait 120
    check_features 'backup and restore'
}

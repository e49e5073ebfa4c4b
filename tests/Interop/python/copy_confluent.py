"""copy_confluent.py BROKERS INPUT OUTPUT: copies records and commits their offsets in the same transactions.
Aborts every seventh transaction on purpose. Exits after a fatal error.
"""
import faulthandler
import itertools
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

BATCH_SECONDS = 0.1
CALL_SECONDS = 5
TRANSACTION_SECONDS = 10
ABORT_PERIOD = 7

brokers, source, target = sys.argv[1:]
common = {
    "bootstrap.servers": brokers,
    "topic.metadata.refresh.interval.ms": 3000,    # for the same reason as kcat in MemberProgram.cs
}
producer = Producer({**common, "transactional.id": target, "transaction.timeout.ms": TRANSACTION_SECONDS * 1000})
consumer = Consumer({
    **common,
    "group.id": target,
    "auto.offset.reset": "earliest",
    "enable.auto.commit": False,
    "isolation.level": "read_committed",
    "session.timeout.ms": 6000,
    "heartbeat.interval.ms": 1000,
})
batch = []


def retry(call, *arguments):
    while True:
        try:
            return call(*arguments, CALL_SECONDS)
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise
            print(failure, file=sys.stderr)


def fill_batch():
    batch.clear()
    end = time.monotonic() + BATCH_SECONDS
    while not batch or time.monotonic() < end:
        message = consumer.poll(BATCH_SECONDS)
        if message is None:
            continue
        if message.error():
            raise KafkaException(message.error())
        batch.append(message)


def commits_batch(is_aborted):
    try:
        for message in batch:
            producer.produce(target, message.value(), message.key())
        ends = {message.partition(): message.offset() + 1 for message in batch}
        offsets = [TopicPartition(source, partition, end) for partition, end in ends.items()]
        retry(producer.send_offsets_to_transaction, offsets, consumer.consumer_group_metadata())
        if is_aborted:
            producer.flush(CALL_SECONDS)
            return False
        retry(producer.commit_transaction)
        return True
    except KafkaException as failure:
        if not failure.args[0].txn_requires_abort():
            raise
        print(failure, file=sys.stderr)
        return False


def rewind():
    starts = {message.partition(): message.offset() for message in reversed(batch)}
    for partition, start in starts.items():
        consumer.seek(TopicPartition(source, partition, start))


retry(producer.init_transactions)
# After a rebalance, the consumer reads again from the committed offsets.
consumer.subscribe([source], on_revoke=lambda *_: batch.clear())
for number in itertools.count(1):
    fill_batch()
    faulthandler.dump_traceback_later(TRANSACTION_SECONDS, exit=True)    # see ConfluentCopier.TransactionLimit
    producer.begin_transaction()
    if not commits_batch(is_aborted=number % ABORT_PERIOD == 0):
        retry(producer.abort_transaction)
        rewind()
    faulthandler.cancel_dump_traceback_later()

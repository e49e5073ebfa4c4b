"""group_confluent.py BROKERS TOPIC GROUP SESSION_MS: a member of a group that gives up only what others are to have,
until SIGTERM. Prints `partition offset value` for each record, and then lets it be committed.
"""
import signal
import sys
import threading

from confluent_kafka import Consumer, KafkaException

brokers, topic, group, session_ms = sys.argv[1:]
leaving = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: leaving.set())

consumer = Consumer({
    "bootstrap.servers": brokers,
    "group.id": group,
    "auto.offset.reset": "earliest",
    "auto.commit.interval.ms": 500,
    "enable.auto.offset.store": False,
    "partition.assignment.strategy": "cooperative-sticky",
    "session.timeout.ms": int(session_ms),
    "heartbeat.interval.ms": 1000,
    "topic.metadata.refresh.interval.ms": 3000,    # for the same reason as kcat in MemberProgram.cs
})
consumer.subscribe([topic])
while not leaving.is_set():
    message = consumer.poll(0.2)
    if message is None:
        continue
    if message.error():
        print(message.error(), file=sys.stderr)
        continue
    sys.stdout.write(f"{message.partition()} {message.offset()} {message.value().decode()}\n")
    try:
        consumer.store_offsets(message)
    except KafkaException as gone:    # the partition has another owner meanwhile, who reads the record again
        print(gone, file=sys.stderr)
consumer.close()

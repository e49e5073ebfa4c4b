"""Makes the calls of all.txt with the wheel."""

import re
import sys
from typing import Any

from testbed_kafka import Cluster, ClusterError, Fault, NewRecord, StoredRecord


def start(words: list[str]) -> Cluster:
    """Starts a cluster with options such as firstBrokerId=0."""
    options: dict[str, Any] = {}
    for word in words:
        name, value = word.split("=", 1)
        name = re.sub("[A-Z]", lambda letter: f"_{letter[0].lower()}", name)
        if name in ("settings", "users"):
            options[name] = dict([value.split("=", 1)])
        elif name in ("topics", "ports"):
            options[name] = [value]
        else:
            options[name] = True if value == "true" else value
    return Cluster(**options)


def show(value: object) -> str:
    """Returns a result as all.txt spells it."""
    if isinstance(value, StoredRecord):
        return f"{value.partition}:{value.offset}:{show(value.key)}={show(value.value)}"
    if isinstance(value, list):
        return f"[{', '.join(map(show, value))}]"
    if isinstance(value, tuple):
        return " ".join(map(show, value))
    return "null" if value is None else value.hex() if isinstance(value, bytes) else str(value)


def describe(record: StoredRecord) -> tuple[object, ...]:
    """Returns all parts of a record."""
    headers = [f"{name}={text} {show(record.header_bytes[name])}" for name, text in record.headers.items()]
    return (record, record.key_bytes, record.value_bytes, *headers, record.timestamp_ms)


def calls_of(cluster: Cluster, rules: list[Fault]) -> dict[str, Any]:
    """Returns a function for each first word of a line."""

    def add(rule: Fault) -> int:
        rules.append(rule)
        return len(rules) - 1

    def move_leader(topic: str, partition: str, broker: str) -> None:
        cluster.move_leader(topic, int(partition), int(broker))

    config = cluster.client_config
    containers = (cluster.container_bootstrap_servers, cluster.container_schema_registry_url)
    return {
        "control": lambda: cluster.control_url,
        "addresses": lambda: (cluster.bootstrap_servers, cluster.schema_registry_url, *containers),
        "security": lambda: (config["security.protocol"], config["sasl.mechanism"]),
        "connect-and-read": lambda topic: Cluster.connect(cluster.control_url).read(topic),
        "create-topic": lambda topic, count: cluster.create_topic(topic, int(count)),
        "leader": lambda topic, partition: cluster.leader_of(topic, int(partition)),
        "move-leader": move_leader,
        "produce": cluster.produce,
        "produce-record": lambda topic, key, value, partition, name, header, ms: cluster.produce(
            topic, NewRecord(value, key, {name: header}, int(partition), int(ms))
        ),
        "produce-bytes": lambda topic, partition, digits: cluster.produce(
            topic, NewRecord(bytes.fromhex(digits), partition=int(partition))
        ),
        "produce-tombstone": lambda topic, partition: cluster.produce(
            topic, NewRecord(None, partition=int(partition))
        ),
        "produce-with-schema": cluster.produce_with_schema,
        "register": cluster.register_schema,
        "read": cluster.read,
        "describe-last": lambda topic: describe(cluster.read(topic)[-1]),
        "wait-records": lambda topic, count, ms: cluster.wait_for_records(
            topic, int(count), timeout=int(ms) / 1000
        ),
        "wait-assignment": lambda group, members, ms: cluster.wait_for_assignment(
            group, int(members), timeout=int(ms) / 1000
        ),
        "wait-catch-up": lambda group, ms: cluster.wait_for_catch_up(group, timeout=int(ms) / 1000),
        "count-requests": lambda api, topic: add(cluster.count_requests(api, topic=topic)),
        "fault": lambda api, topic, partition, error, times: add(
            cluster.fault(api, topic=topic, partition=int(partition), answer=error, times=int(times))
        ),
        "count": lambda index: rules[int(index)].count,
        "kill": lambda broker: cluster.kill(int(broker)),
        "report": cluster.report,
        "begin-test": cluster.begin_test,
        "clean": cluster.clean,
        "heal": cluster.heal,
        "reset": cluster.reset,
        "close": cluster.close,
    }


def main() -> None:
    """Prints one line for each line of the input."""
    calls: dict[str, Any] = {}
    for line in sys.stdin:
        name, *words = line.split()
        try:
            if name == "start":
                calls, result = calls_of(start(words), []), None
            else:
                result = calls[name](*words)
        except ClusterError as error:
            result = f"error: {error}"
        print("ok" if result is None else show(result).replace("\n", " "), flush=True)


main()

"""The operations of a test cluster. The program validates and performs each of them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Literal
from urllib.parse import quote

from ._fault import Fault
from ._names import ApiName, ErrorName
from ._process import ClusterProcess
from ._records import StoredRecord, from_route, to_route
from ._routes import ClusterError, call


class Cluster:
    """Running brokers. They end with `close`, a `with` block, or this process.

    Args:
        brokers: The number of brokers. Three survive a killed one.
        first_broker_id: The id of the first broker. The others have the following ids.
        topics: Topics that exist from the start, each as NAME or NAME:PARTITIONS.
        settings: Entries of server.properties.
        port: The port of the first broker, for a service whose address is fixed; 0 for a free one.
        ports: The ports of several brokers, instead of `port`.
        registry_port: The port of the schema registry.
        control_port: The port of the routes that control the cluster.
        sasl: Clients must log in. The brokers accept all three mechanisms, and `client_config` has this one.
        users: The names and passwords for SASL. By default there is "test", with a generated password.
        tls: Clients must use TLS. The certificate and its authority are generated.
        container_host: The name under which containers reach this machine. The brokers and the registry
            then get second ports, at the address that this name stands for.
        sync_topic_creation: A Metadata request that creates a topic waits until the topic exists.
        clean_each_test: `begin_test` does a `clean`.
        keep_data: `report` copies the brokers' files to a folder that stays.
    """

    def __init__(
        self,
        brokers: int = 1,
        *,
        first_broker_id: int = 1,
        topics: Iterable[str] = (),
        settings: Mapping[str, object] | None = None,
        port: int = 0,
        ports: Iterable[int] = (),
        registry_port: int = 0,
        control_port: int = 0,
        sasl: Literal["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"] | None = None,
        users: Mapping[str, str] | None = None,
        tls: bool = False,
        container_host: str | None = None,
        sync_topic_creation: bool = False,
        clean_each_test: bool = False,
        keep_data: bool = False,
    ) -> None:
        if port and ports:
            raise ClusterError("Give either port or ports.")
        single = {
            "brokers": brokers,
            "first-broker-id": first_broker_id,
            "registry-port": registry_port,
            "control-port": control_port,
            "sasl": sasl,
            "tls": tls,
            "container-host": container_host,
            "sync-topic-creation": sync_topic_creation,
            "clean-each-test": clean_each_test,
            "keep-data": keep_data,
        }
        flags = [f"--{name}={value}" for name, value in single.items() if value is not None]
        flags += [f"--port={number}" for number in ports or [port]]
        flags += [f"--topic={topic}" for topic in ([topics] if isinstance(topics, str) else topics)]
        flags += [f"--override={name}={value}" for name, value in (settings or {}).items()]
        flags += [f"--user={name}={password}" for name, password in (users or {}).items()]
        process = ClusterProcess(flags)
        self._attach(process.description, process)

    @classmethod
    def connect(cls, control_url: str) -> Cluster:
        """Uses a cluster that another process has started. Closing it leaves the cluster to its owner."""
        cluster = cls.__new__(cls)
        cluster._attach(call(control_url, "GET", "/"), None)
        return cluster

    @property
    def client_config(self) -> dict[str, Any]:
        """A new dictionary with the settings with which confluent-kafka connects and logs in."""
        return dict(self._description["clientConfig"])

    @property
    def is_disturbed(self) -> bool:
        """Whether this object has added a fault or changed a broker since the last `heal`."""
        return self._is_disturbed

    @property
    def is_closed(self) -> bool:
        """Whether this object has ended its cluster."""
        return self._process is not None and self._process.is_closed

    def create_topic(
        self,
        name: str,
        partitions: int | None = None,
        configs: Mapping[str, object] | None = None,
        *,
        if_not_exists: bool = False,
    ) -> None:
        """Creates a topic, and waits until all brokers know it. The default is num.partitions."""
        topic = {"name": name, "partitions": partitions, "configs": dict(configs or {})}
        self._post("/topics", {**topic, "ifNotExists": if_not_exists})

    def leader_of(self, topic: str, partition: int = 0) -> int:
        """Returns the partition's leader. If that broker is down or paused, waits for its successor."""
        return int(call(self.control_url, "GET", f"{_path_of(topic)}/{partition}/leader")["broker"])

    def move_leader(self, topic: str, partition: int = 0, broker: int | None = None) -> int:
        """Lets this broker, or any other, lead the partition. Returns its id when all brokers know it."""
        return int(self._post(f"{_path_of(topic)}/{partition}/leader", {"broker": broker})["broker"])

    def produce(self, topic: str, *records: object) -> None:
        """Writes records, and waits until all are stored. Each is a NewRecord, or just its value."""
        self._post(f"{_path_of(topic)}/records", {"records": [*map(to_route, records)]})

    def produce_with_schema(self, topic: str, *records: object) -> None:
        """Like `produce`, but in the latest schemas of TOPIC-value and TOPIC-key. A string is JSON here."""
        self._post(f"{_path_of(topic)}/records", {"records": [*map(to_route, records)], "withSchema": True})

    def register_schema(
        self,
        subject: str,
        schema: str | Mapping[str, object],
        type: Literal["AVRO", "JSON", "PROTOBUF"] = "AVRO",
    ) -> int:
        """Registers a schema, and returns its id."""
        return int(self._post("/schemas", {"subject": subject, "schema": schema, "type": type})["id"])

    def read(self, topic: str) -> list[StoredRecord]:
        """Returns the committed records that a topic has now, by partition and offset."""
        return from_route(call(self.control_url, "GET", f"{_path_of(topic)}/records"))

    def wait_for_records(self, topic: str, count: int, *, timeout: float = 30) -> list[StoredRecord]:
        """Waits until a topic has at least so many records, and returns all that it has."""
        return from_route(self._wait("records", {"topic": topic, "count": count}, timeout))

    def wait_for_assignment(self, group: str, members: int = 1, *, timeout: float = 30) -> None:
        """Waits until a group has its partitions, and will get each record that is written later."""
        self._wait("assignment", {"group": group, "members": members}, timeout)

    def wait_for_catch_up(self, group: str, *, timeout: float = 30) -> None:
        """Waits until a group has committed all records of the topics that it reads."""
        self._wait("catch-up", {"group": group}, timeout)

    def kill(self, *brokers: int) -> None:
        """Stops brokers as `kill -9` would."""
        self._change("kill", brokers)

    def stop(self, *brokers: int) -> None:
        """Shuts brokers down cleanly."""
        self._change("stop", brokers)

    def restart(self, *brokers: int) -> None:
        """Starts brokers again with their data and ports, and waits until they serve."""
        self._change("restart", brokers)

    def pause(self, *brokers: int) -> None:
        """Freezes brokers as SIGSTOP would."""
        self._change("pause", brokers)

    def resume(self, *brokers: int) -> None:
        """Lets paused brokers continue."""
        self._change("resume", brokers)

    def disconnect(self, client_id: str) -> int:
        """Closes the connections of the clients with this client.id, and returns their number."""
        return int(self._post("/disconnect", {"clientId": client_id})["count"])

    def fault(
        self,
        api: ApiName,
        *,
        topic: str | None = None,
        partition: int | None = None,
        client_id: str | None = None,
        broker: int | None = None,
        after: int = 0,
        times: int | None = None,
        answer: ErrorName | int | None = None,
        delay_ms: int | None = None,
        lose_request: bool = False,
        lose_response: bool = False,
    ) -> Fault:
        """Adds a rule for the requests of an API, such as "Produce".

        Args:
            api: The name of Kafka's API.
            topic: Matches only requests that name this topic.
            partition: Matches only requests that name this partition of it. An answer spares their others.
            client_id: Matches only requests with this client.id.
            broker: Matches only requests to this broker.
            after: Lets so many matching requests pass first.
            times: Hits at most so many requests.
            answer: Responds with this error, such as "NOT_ENOUGH_REPLICAS".
            delay_ms: Holds the request back; another effect may follow.
            lose_request: Closes the connection before the broker sees the request.
            lose_response: Closes the connection after the broker has acted.
        """
        rule = {
            "api": api,
            "topic": topic,
            "partition": partition,
            "clientId": client_id,
            "broker": broker,
            "after": after,
            "times": times,
            "answer": answer,
            "delayMs": delay_ms,
            "loseRequest": lose_request,
            "loseResponse": lose_response,
        }
        return self._add(rule)

    def count_requests(
        self,
        api: ApiName,
        *,
        topic: str | None = None,
        partition: int | None = None,
        client_id: str | None = None,
        broker: int | None = None,
    ) -> Fault:
        """Counts the matching requests from now on, also those that a fault hits."""
        conditions = {"topic": topic, "partition": partition, "clientId": client_id, "broker": broker}
        return self._add({"api": api, **conditions, "countOnly": True})

    def heal(self) -> None:
        """Ends all faults, brings all brokers back, and waits until all replicas are in sync."""
        self._is_disturbed = False
        self._post("/heal")

    def clean(self) -> None:
        """Deletes all records, and the groups without members. Topics and schemas stay, as can clients."""
        self._post("/clean")

    def begin_test(self) -> None:
        """Starts a new report, after cleaning if the options say so. The pytest plugin calls it."""
        self._post("/begin-test")

    def report(self) -> str:
        """Describes the test's refused requests and faults, and each group's members and lag."""
        return str(self._post("/report")["report"])

    def reset(self) -> None:
        """Heals the cluster, and deletes all topics, groups and schemas. Close the clients first."""
        self._post("/reset")

    def close(self) -> None:
        """Ends the brokers, and deletes their data."""
        if self._process is not None:
            self._process.close()

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"<Cluster at {self.bootstrap_servers}, console at {self.console_url}>"

    def _attach(self, description: dict[str, Any], process: ClusterProcess | None) -> None:
        self._description = description
        self._process = process
        self._is_disturbed = False
        self.bootstrap_servers: str = description["bootstrapServers"]
        self.schema_registry_url: str = description["schemaRegistryUrl"]
        self.control_url: str = description["controlUrl"]
        self.console_url: str = description["consoleUrl"]
        self.container_bootstrap_servers: str | None = description["containerBootstrapServers"]
        self.container_schema_registry_url: str | None = description["containerSchemaRegistryUrl"]

    def _add(self, rule: Mapping[str, object]) -> Fault:
        self._is_disturbed = True
        return Fault(self.control_url, self._post("/faults", rule)["id"])

    def _wait(self, route: str, wanted: Mapping[str, object], seconds: float) -> dict[str, Any]:
        body = {**wanted, "timeoutMs": round(seconds * 1000)}
        return call(self.control_url, "POST", f"/wait/{route}", body, wait=seconds)

    def _change(self, action: str, brokers: tuple[int, ...]) -> None:
        self._is_disturbed = True
        self._post(f"/brokers/{','.join(map(str, brokers))}/{action}")

    def _post(self, path: str, body: object = None) -> dict[str, Any]:
        return call(self.control_url, "POST", path, body)


def _path_of(topic: str) -> str:
    return f"/topics/{quote(topic, safe='')}"

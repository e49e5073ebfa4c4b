"""The operations of a test cluster. The program validates and performs each of them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any
from urllib.parse import quote

from ._process import ClusterProcess
from ._routes import call


class Fault:
    """A rule that changes how brokers treat some requests. A `with` block ends it."""

    def __init__(self, url: str, number: int) -> None:
        self._url = url
        self._path = f"/faults/{number}"

    @property
    def count(self) -> int:
        """The number of requests that the rule has hit. Assert it, so that no test passes without them."""
        return int(call(self._url, "GET", self._path)["count"])

    def remove(self) -> None:
        """Ends the rule."""
        call(self._url, "POST", f"{self._path}/end")

    def __enter__(self) -> Fault:
        return self

    def __exit__(self, *_: object) -> None:
        self.remove()


class Cluster:
    """Running brokers with the ids 1, 2 and so on. They end with `close`, a `with` block, or this process.

    Args:
        brokers: The number of brokers. Three survive a killed one.
        topics: Topics that exist from the start, each as NAME or NAME:PARTITIONS.
        settings: Entries of server.properties.
        port: The port of broker 1, for a service whose address is fixed; 0 for a free one.
    """

    def __init__(
        self,
        brokers: int = 1,
        *,
        topics: Iterable[str] = (),
        settings: Mapping[str, object] | None = None,
        port: int = 0,
    ) -> None:
        flags = [f"--brokers={brokers}", f"--port={port}"]
        flags += [f"--topic={topic}" for topic in ([topics] if isinstance(topics, str) else topics)]
        flags += [f"--override={name}={value}" for name, value in (settings or {}).items()]
        self._process = ClusterProcess(flags)
        self._is_disturbed = False
        self.bootstrap_servers: str = self._process.description["bootstrapServers"]
        self.schema_registry_url: str = self._process.description["schemaRegistryUrl"]
        self.control_url: str = self._process.description["controlUrl"]
        self.console_url: str = self._process.description["consoleUrl"]

    @property
    def is_disturbed(self) -> bool:
        """Whether this object has added a fault or changed a broker since the last `heal`."""
        return self._is_disturbed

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
        path = f"/topics/{quote(topic, safe='')}/{partition}/leader"
        return int(call(self.control_url, "GET", path)["broker"])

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
        api: str,
        *,
        topic: str | None = None,
        client_id: str | None = None,
        broker: int | None = None,
        after: int = 0,
        times: int | None = None,
        answer: str | int | None = None,
        delay_ms: int | None = None,
        lose_request: bool = False,
        lose_response: bool = False,
    ) -> Fault:
        """Adds a rule for the requests of an API, such as "Produce".

        Args:
            api: The name of Kafka's API.
            topic: Matches only requests that name this topic.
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
            "clientId": client_id,
            "broker": broker,
            "after": after,
            "times": times,
            "answer": answer,
            "delayMs": delay_ms,
            "loseRequest": lose_request,
            "loseResponse": lose_response,
        }
        self._is_disturbed = True
        return Fault(self.control_url, self._post("/faults", rule)["id"])

    def heal(self) -> None:
        """Ends all faults, brings all brokers back, and waits until all replicas are in sync."""
        self._is_disturbed = False
        self._post("/heal")

    def reset(self) -> None:
        """Heals the cluster, and deletes all topics, groups and schemas. Close the clients first."""
        self._post("/reset")

    def close(self) -> None:
        """Ends the brokers, and deletes their data."""
        self._process.close()

    def __enter__(self) -> Cluster:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"<Cluster at {self.bootstrap_servers}, console at {self.console_url}>"

    def _change(self, action: str, brokers: tuple[int, ...]) -> None:
        self._is_disturbed = True
        self._post(f"/brokers/{','.join(map(str, brokers))}/{action}")

    def _post(self, path: str, body: object = None) -> dict[str, Any]:
        return call(self.control_url, "POST", path, body)

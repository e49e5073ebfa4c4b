"""Kafka-compatible brokers and a schema registry for tests, with faults on demand."""

from ._cluster import Cluster, Fault
from ._routes import ClusterError
from ._version import __version__

__all__ = ["Cluster", "ClusterError", "Fault", "__version__"]

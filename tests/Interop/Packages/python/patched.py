"""Prints the brokers' log while gevent has made all pipes non-blocking."""

from gevent import monkey

monkey.patch_all()

from testbed_kafka import Cluster  # noqa: E402

with Cluster(settings={"logging.level": "INFO"}) as cluster:
    cluster.restart(1)

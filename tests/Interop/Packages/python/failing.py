"""A test that fails, so that its report can be checked."""

from testbed_kafka import Cluster


def test_an_invoice_is_written(testbed: Cluster) -> None:
    testbed.kill(3)
    testbed.wait_for_records("payments", 1, timeout=0)

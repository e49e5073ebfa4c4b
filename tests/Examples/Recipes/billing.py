"""Writes an invoice for each order. The bug: it commits before the broker has stored the invoice."""
from shop import HAS_BUG, batches, producer, send

for [order] in batches("orders"):
    if HAS_BUG:
        producer.produce("invoices", order.value())
    else:
        send("invoices", order.value())

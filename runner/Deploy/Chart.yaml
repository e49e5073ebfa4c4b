apiVersion: v2
name: testbed
description: A cluster of Testbed, the Kafka-compatible broker
version: 1.0.0
appVersion: 1.0.0
kubeVersion: ">=1.28.0-0"    # a node's id comes from the label apps.kubernetes.io/pod-index

---
# Source: testbed/templates/nodes.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: testbed
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: testbed}
---
# Source: testbed/templates/nodes.yaml
apiVersion: v1
kind: Service
metadata:
  name: testbed-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true    # the nodes must find each other before they are ready
  selector: {app: testbed}
  ports:
    - {name: kafka, port: 9092}
    - {name: controller, port: 9093}
---
# Source: testbed/templates/services.yaml
apiVersion: v1
kind: Service
metadata:
  name: testbed
spec:
  selector: {app: testbed}
  ports:
    - {name: kafka, port: 9092}
    - {name: http, port: 11092}

---
# Source: testbed/templates/nodes.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: testbed
  annotations:
    testbed/pod-checksum: "9f8a041c57c6c3d0"
spec:
  serviceName: testbed-nodes
  replicas: 3
  podManagementPolicy: Parallel    # no node becomes ready alone
  minReadySeconds: 30              # lets clients find a restarted node before the next one stops
  selector:
    matchLabels: {app: testbed}
  template:
    metadata:
      labels:
        app: testbed
      annotations:
        prometheus.io/port: "11092"
        prometheus.io/scrape: "true"
    spec:
      enableServiceLinks: false    # a service named kafka would add KAFKA_ variables
      terminationGracePeriodSeconds: 120
      securityContext:
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        runAsUser: 1654
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: testbed}
      containers:
        - name: testbed
          image: registry.example/testbed:1.0.0
          env:
            - name: KAFKA_NODE_ID
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: DOMAIN
              value: "testbed-nodes.$(NAMESPACE).svc"
            - name: KAFKA_ADVERTISED_LISTENERS
              value: "PLAINTEXT://testbed-$(KAFKA_NODE_ID).$(DOMAIN):9092"
            - name: KAFKA_CONTROLLER_LISTENER_NAMES
              value: "CONTROLLER"
            - name: KAFKA_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE
              value: "true"
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: "0@testbed-0.$(DOMAIN):9093,1@testbed-1.$(DOMAIN):9093,2@testbed-2.$(DOMAIN):9093"
            - name: KAFKA_DEFAULT_REPLICATION_FACTOR
              value: "3"
            - name: KAFKA_HTTP_ALLOWED_HOSTS
              value: "testbed.$(NAMESPACE),testbed.$(NAMESPACE).svc,testbed.$(NAMESPACE).svc.cluster.local"
            - name: KAFKA_HTTP_LISTENER
              value: "http://:11092"
            - name: KAFKA_LISTENERS
              value: "PLAINTEXT://:9092,CONTROLLER://:9093"
            - name: KAFKA_LOG_DIRS
              value: "/var/lib/kafka/data/logs"
            - name: KAFKA_LOGGING_FORMAT
              value: "json"
            - name: KAFKA_MIN_INSYNC_REPLICAS
              value: "2"
            - name: KAFKA_PROCESS_ROLES
              value: "broker,controller"
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: controller, containerPort: 9093}
            - {name: http, containerPort: 11092}
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - >-
                    testbed maintain may-stop "$KAFKA_NODE_ID" --reserve --wait 60 --bootstrap-server testbed:9092
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTP}
            timeoutSeconds: 15
            failureThreshold: 6
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}

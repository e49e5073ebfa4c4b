fullnameOverride: kafka
image: {pullSecrets: [registry]}
broker: {replicaCount: 4, persistence: {storageClass: fast}}
tls: {existingSecret: certificates, keystore: tls-combined.pem, requireClientCertificate: true}
rack: {enabled: true, names: [a, b, c, a]}
externalAccess: {type: NodePort, nodePorts: [30090, 30091, 30092, 30093]}
tieredStorage: {url: "s3://tiers/chart", region: us-east-1, existingSecret: store}
backup: {schedule: "30 2 * * *", timeZone: Etc/UTC, url: "s3://tiers/backups", region: us-east-1, existingSecret: store, keep: 7}
metrics: {podMonitor: true}
config:
  log.retention.bytes: 10000000000
  auto.create.topics.enable: false
  remote.log.manager.task.interval.ms: 500
extraEnvVars: [{name: AWS_EC2_METADATA_DISABLED, value: "true"}]
tolerations: [{key: kafka, operator: Exists}]
serviceAccountName: kafka

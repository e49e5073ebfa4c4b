controller: {controllerOnly: true, persistence: {size: 1Gi}}
tls: {existingSecret: issued, ca: {existingConfigMap: bundle, entry: root.pem}}
config: {cluster.id: MkU3OEVBNTcwNTJENDM2Qg}
sasl: {existingSecret: passwords, users: [admin, prometheus], superUsers: [admin, prometheus]}
rack: {enabled: true}
externalAccess:
  type: LoadBalancer
  hosts: [kafka-0.shop.test, kafka-1.shop.test, kafka-2.shop.test]
  port: 19094
  externalTrafficPolicy: Local
  loadBalancerClass: shop.test/balancer
  annotations: {external-dns.alpha.kubernetes.io/hostname: "{host}"}
metrics: {podMonitor: true, prometheusRule: true, dashboard: true, user: prometheus}
backup: {schedule: "@daily", existingClaim: backups, keepDays: 30}

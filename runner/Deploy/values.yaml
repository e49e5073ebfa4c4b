# The values of the Helm chart; see docs/operating/kubernetes.md. Any other name is an error.
fullnameOverride: ""    # the name of the objects; by default the release's name

image:
  repository: registry.example/testbed    # a placeholder: push the image to your own registry
  tag: ""                                 # by default the chart's appVersion
  pullPolicy: ""
  pullSecrets: []

broker:
  replicaCount: 3
  persistence: {size: 20Gi, storageClass: ""}    # "-" asks for volumes without a class
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 2Gi}    # a node derives its own limits from this one

controller:
  replicaCount: 3            # cannot change after the installation
  controllerOnly: false      # false: the first brokers are the controllers. It cannot change either.
  persistence: {}            # with controllerOnly: the differences from the brokers
  resources: {}

config: {}          # settings of all nodes, such as {cluster.id: ID}; $(NAME) takes one of extraEnvVars

tls:
  existingSecret: ""    # turns TLS on; has tls.crt and tls.key
  ca: {}                # the authority, by default the entry ca.crt of that secret. Another place is given
                        # by `entry`, and by `existingSecret` or `existingConfigMap`.
  keystore: ""          # an entry with both key and certificate, which nodes reload, such as tls-combined.pem
  requireClientCertificate: false

sasl:
  existingSecret: ""    # turns SASL on; has a password under each user's name, and one under `node`
  users: []             # the users of PLAIN
  superUsers: []        # turns ACLs on

rack:
  enabled: false    # spreads the pods over zones, and makes each broker's zone its rack
  names: []         # in place of the zones: the rack of each broker, if volumes tie the pods to places

externalAccess:
  type: ""                  # LoadBalancer or NodePort gives each broker a service
  hosts: []                 # the public host of each broker; with NodePort, by default its machine's address
  port: 0                   # with LoadBalancer: the public port, if it is not 9094
  nodePorts: []             # with NodePort: the port of each broker
  annotations: {}           # {host} stands for the broker's public host
  externalTrafficPolicy: "" # by default Local; with Cluster, ACLs and limits see the machines' addresses
  loadBalancerClass: ""
  loadBalancerSourceRanges: []
  allowAnonymous: false     # allows this access without SASL or client certificates

tieredStorage:
  url: ""               # s3://BUCKET/PREFIX
  endpoint: ""
  region: ""
  existingSecret: ""    # has AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; not needed with a role

backup:
  schedule: ""          # turns backups on; as for cron, such as "30 2 * * *"
  timeZone: ""          # of the schedule; by default that of Kubernetes' controllers
  url: ""               # s3://BUCKET/PREFIX, with the three values below as for tieredStorage
  endpoint: ""
  region: ""
  existingSecret: ""
  existingClaim: ""     # in place of url: a volume that gets the backups
  keep: 0               # as --keep and --keep-days of `testbed backup create`; without them, all backups stay
  keepDays: 0
  excludeTopics: []
  resources: {}         # by default a request of 256Mi

pdb: {create: true, maxUnavailable: 1}

rollout:
  admissionPolicy: true    # stops no ready pod while another is unready; needs rights for the whole cluster
  stopWaitSeconds: 60      # how long a deleted pod keeps running while the cluster needs it; 0 to 90

networkPolicy:
  create: true             # without clients, only if another policy isolates the pods
  clients: []              # who reaches the brokers and the console, as in the `from` of a NetworkPolicy
  controllerClients: []    # who reaches the controllers' port, besides the nodes

metrics:
  podMonitor: false
  prometheusRule: false    # the rules cover all releases, so turn them on in one
  dashboard: false         # a ConfigMap for Grafana's sidecar
  labels: {}               # the labels by which Prometheus selects these objects
  user: ""                 # with SASL: the one of sasl.users as which Prometheus logs in

# These go into all pods.
podLabels: {}
podAnnotations: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1654
  fsGroup: 1654
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
podAntiAffinityPreset: ""    # by default hard, which gives each pod its own machine; soft only prefers that
affinity: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
serviceAccountName: ""
extraEnvVars: []
extraVolumes: []
extraVolumeMounts: []

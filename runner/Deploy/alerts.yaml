# Rules for Prometheus. They expect the job name testbed; see docs/reference/metrics.md.
groups:
  - name: testbed
    rules:
      # A coordinator knows the committed offsets, and a leader the ends of the partitions.
      - record: kafka_consumergroup_lag
        expr: >-
          clamp_min(-(max by (job, consumergroup, topic, partition) (kafka_consumergroup_current_offset)
          - on (job, topic, partition) group_left
          max by (job, topic, partition) (kafka_topic_partition_current_offset)), 0)
      - alert: TestbedNodeDown
        expr: up{job="testbed"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not respond. Start the node, or check its network."
      - alert: TestbedNodeNotReady
        expr: testbed_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not serve clients. Its log has the reason."
      - alert: TestbedNoActiveController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No controller is active. Start a majority of the controllers."
      - alert: TestbedOfflinePartitions
        expr: kafka_controller_kafkacontroller_offlinepartitionscount > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader. Start their brokers; testbed health lists them."
      - alert: TestbedUnderMinIsr
        expr: kafka_server_replicamanager_underminisrpartitioncount > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions refuse writes with acks=all. Start their brokers."
      - alert: TestbedUnderReplicated
        expr: kafka_server_replicamanager_underreplicatedpartitions > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.instance }} lack replicas. Run testbed health."
      - alert: TestbedDirectoryOffline
        expr: testbed_problem{kind="directory-offline"} > 0
        labels: {severity: critical}
        annotations:
          summary: "A log directory of {{ $labels.instance }} has failed. Repair the disk and restart the node."
      - alert: TestbedReplicaOffline
        expr: testbed_problem{kind="replica-offline"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a replica that is not open. testbed health names the cause."
      - alert: TestbedTaskStopped
        expr: testbed_problem{kind="task-stopped"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Background work such as compaction has stopped on {{ $labels.instance }}. Run testbed health."
      - alert: TestbedStoreFailing
        expr: testbed_problem{kind=~"store-failing|store-slow"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The object store of {{ $labels.instance }} fails or is slow, so its disks fill. Run testbed health."
      - alert: TestbedStoreConflict
        expr: testbed_problem{kind="store-conflict"} > 0
        labels: {severity: critical}
        annotations:
          summary: "A restored or cloned cluster uses the object store of {{ $labels.instance }}. Run testbed health."
      - alert: TestbedObjectDamaged
        expr: testbed_problem{kind="object-damaged"} > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged object in its store. testbed health names it."
      - alert: TestbedFileDamaged
        expr: testbed_problem{kind=~"damaged-file|replicas-differ"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found damage that it cannot repair. Do not stop it, and run testbed health."
      - alert: TestbedRepaired
        expr: increase(testbed_repairs_total[1d]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.directory }} of {{ $labels.instance }} has needed a repair. Check that disk."
      - alert: TestbedClientsRefused
        expr: testbed_problem{kind="clients-refused"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A limit of {{ $labels.instance }} turns new clients away. testbed health names the cause."
      - alert: TestbedPossibleLoss
        expr: testbed_problem{kind="possible-loss"} > 0
        labels: {severity: critical}
        annotations:
          summary: "A partition may have lost acknowledged records. testbed health names it and the offsets."
      - alert: TestbedDeadLettersBlocked
        expr: testbed_problem{kind="dead-letters-blocked"} > 0
        labels: {severity: critical}
        annotations:
          summary: "A share group cannot write to its dead-letter topic on {{ $labels.instance }}. Run testbed health."
      - alert: TestbedLoginFailing
        expr: testbed_problem{kind="login-failing"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot log in at another node. Restart no node, and read the cause in its log."
      - alert: TestbedCertificateEnds
        expr: testbed_problem{kind=~"certificate-expiring|certificate-expired"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "A certificate of {{ $labels.instance }} ends soon, or has ended. Its log names the listener."
      # The series exists after the first backup. Eight days suit a weekly job; lower them for a more frequent one.
      - alert: TestbedBackupOld
        expr: min by (job) (testbed_backup_age_seconds) > 8 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The last whole backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old. Check the job that makes them."
      - alert: TestbedBrokerSick
        expr: testbed_problem{kind=~"broker-demoted|disk-slow"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports a stalled or slow broker. testbed health names it and the cause."
      - alert: TestbedDiskFull
        expr: testbed_problem{kind="disk-full"} > 0
        labels: {severity: critical}
        annotations:
          summary: "A disk of {{ $labels.instance }} is full and refuses records. Lower the retention, or enlarge the disk."
      - alert: TestbedDiskFillsSoon
        expr: predict_linear(testbed_disk_usable_bytes[1h], 4 * 3600) < 0 and testbed_disk_usable_bytes / testbed_disk_total_bytes < 0.4
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.directory }} of {{ $labels.instance }} will be full within four hours at its present rate."
      - alert: TestbedDiskAlmostFull
        expr: testbed_problem{kind="disk-almost-full"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A disk of {{ $labels.instance }} is almost full. Lower the retention, or enlarge the disk."
      - alert: TestbedNodeCutOff
        expr: testbed_problem{kind="no-controller"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reaches no controller. Check its network."
      - alert: TestbedVoterReplaced
        expr: testbed_problem{kind="voter-replaced"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a new disk and no longer votes. Remove it from the quorum, and add it again."
      - alert: TestbedFollowerBehind
        expr: testbed_problem{kind="follower-behind"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A follower of {{ $labels.instance }} runs, but does not catch up. Check its disk and network."
      - alert: TestbedFewDescriptors
        expr: testbed_problem{kind="no-descriptors"} > 0 or process_open_fds{job="testbed"} / process_max_fds > 0.8
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs out of file descriptors. Raise LimitNOFILE or ulimit -n."
      - alert: TestbedClockJump
        expr: testbed_problem{kind="clock-jump"} > 0
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} has jumped. Check its time synchronization."
      - alert: TestbedMainShardBusy
        expr: testbed_shard_load{shard="0"} > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The main shard of {{ $labels.instance }} has no time to spare. Check that it gets a core, or add a broker."
      - alert: TestbedShardStalls
        expr: testbed_shard_longest_turn_seconds > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Shard {{ $labels.shard }} of {{ $labels.instance }} keeps stalling for over a second. Check its disks, memory and CPU limit."

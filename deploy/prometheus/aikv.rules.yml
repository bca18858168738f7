# Alerts for AiKv. docs/operating/monitoring.md says how to use them.
groups:
  - name: aikv
    rules:
      - alert: AikvDown
        expr: up{job="aikv"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Prometheus has not reached the server for a minute."
      - alert: AikvMemoryNearlyFull
        expr: redis_memory_used_bytes / (redis_memory_max_bytes > 0) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of maxmemory"
          description: "Beyond it keys are evicted, or writes refused, as maxmemory-policy says."
      - alert: AikvProcessNearlyFull
        expr: >-
          redis_memory_used_bytes / aikv_memory_limit_bytes > 0.9
          unless aikv_memory_limit_bytes == redis_memory_max_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of what one process holds"
          description: "This limit applies whatever maxmemory says. MEMORY DOCTOR has details."
      - alert: AikvHeapNearlyFull
        expr: aikv_heap_used_bytes / aikv_heap_limit_bytes > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of V8's heap"
          description: "JSON documents and scripts are there. Commands that need more of it are refused."
      - alert: AikvSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(aikv_event_loop_delay_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Clients of {{ $labels.instance }} wait for {{ $value | humanizeDuration }}"
          description: "Something takes long: see SLOWLOG GET and LATENCY DOCTOR."
      - alert: AikvClientsNearlyTooMany
        expr: redis_connected_clients / redis_config_maxclients > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of maxclients"
          description: "Further clients are refused."
      - alert: AikvRefusesClients
        expr: increase(redis_rejected_connections_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has refused clients"
          description: "More than maxclients wanted to connect."
      - alert: AikvReplicaWithoutMaster
        expr: redis_master_link_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has lost its master {{ $labels.master_host }}:{{ $labels.master_port }}"
          description: "It serves old data, or none, as replica-serve-stale-data says."
      - alert: AikvCannotSave
        expr: >-
          redis_rdb_last_bgsave_status == 0 or redis_aof_last_write_status == 0
          or redis_aof_last_bgrewrite_status == 0 or aikv_lsm_last_checkpoint_status == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write its data"
          description: "The log of the server says why; often the disk is full."
      - alert: AikvTablesDamaged
        expr: aikv_lsm_corrupt_tables > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} damaged tables"
          description: "LSM STATS names them. Restore them from a replica or a backup."
      - alert: AikvClusterDown
        expr: redis_cluster_state == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The cluster of {{ $labels.instance }} is down"
          description: "Some slots have no node that serves them: see CLUSTER SHARDS."
      - alert: AikvClusterSlotsFailed
        expr: redis_cluster_slots_fail > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} slots have no master, says {{ $labels.instance }}"
          description: "A master has gone, and no replica has taken its place."
      - alert: AikvShardDown
        expr: aikv_cluster_shard_down == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The shard of {{ $labels.instance }} cannot serve clients"
          description: "A node in sync is gone, and the shard cannot go on without it. The log says why."
      - alert: AikvClusterStoreUnreachable
        expr: aikv_cluster_store_reachable == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not reach the cluster's store"
          description: "No master can be replaced, and a shard that loses a node is down."
      - alert: AikvClusterStoreUnwritable
        expr: aikv_cluster_store_writable == 0 and aikv_cluster_store_reachable == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The cluster's store takes no changes from {{ $labels.instance }}"
          description: "Usually etcd is over its quota: compact it, defragment it and disarm its alarm."

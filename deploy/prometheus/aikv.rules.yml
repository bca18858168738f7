# Alerts for AiKv. docs/operating/monitoring.md says how to use them.
groups:
  - name: aikv
    rules:
      - alert: AikvDown
        expr: up{job="aikv"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          description: "Prometheus has been unable to scrape the server for a minute."
      - alert: AikvMemoryNearlyFull
        expr: redis_memory_used_bytes / (redis_memory_max_bytes > 0) > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of maxmemory"
          description: "At the limit, keys are evicted or writes are rejected, depending on maxmemory-policy."
      - alert: AikvProcessNearlyFull
        expr: >-
          redis_memory_used_bytes / aikv_memory_limit_bytes > 0.9
          unless aikv_memory_limit_bytes == redis_memory_max_bytes
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of the memory that its machine or container has for data"
          description: "This limit applies regardless of maxmemory. See MEMORY DOCTOR for details."
      - alert: AikvHeapNearlyFull
        expr: aikv_heap_used_bytes / aikv_heap_limit_bytes > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of the V8 heap"
          description: "It holds JSON documents and scripts. When it is full, commands that need more are rejected."
      - alert: AikvSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le)
          (rate(aikv_event_loop_delay_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The p99 event loop delay of {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          description: "Something is blocking the server. See SLOWLOG GET and LATENCY DOCTOR."
      - alert: AikvClientsNearlyTooMany
        expr: redis_connected_clients / redis_config_maxclients > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is at {{ $value | humanizePercentage }} of maxclients"
          description: "At the limit, new connections are rejected."
      - alert: AikvRefusesClients
        expr: increase(redis_rejected_connections_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has rejected connections"
          description: "The maxclients limit was reached."
      - alert: AikvReplicaWithoutMaster
        expr: redis_master_link_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has lost the link to its master {{ $labels.master_host }}:{{ $labels.master_port }}"
          description: "It serves stale data or rejects reads, depending on replica-serve-stale-data."
      - alert: AikvCannotSave
        expr: >-
          redis_rdb_last_bgsave_status == 0 or redis_aof_last_write_status == 0
          or redis_aof_last_bgrewrite_status == 0 or aikv_lsm_last_checkpoint_status == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot persist its data"
          description: "Check the server log for the reason. A full disk is a common cause."
      - alert: AikvTablesDamaged
        expr: aikv_lsm_corrupt_tables > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} corrupt SSTables"
          description: "LSM STATS lists them. Restore them from a replica or a backup."
      - alert: AikvClusterDown
        expr: redis_cluster_state == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The cluster of {{ $labels.instance }} is down"
          description: "Some slots are not served by any node. See CLUSTER SHARDS."
      - alert: AikvClusterSlotsFailed
        expr: redis_cluster_slots_fail > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} reports {{ $value }} slots without a master"
          description: "A master has failed and no replica has taken over."
      - alert: AikvShardDown
        expr: aikv_cluster_shard_down == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The shard of {{ $labels.instance }} cannot serve clients"
          description: "An in-sync node is unreachable and the shard cannot continue without it. Check the server log for the reason."
      - alert: AikvClusterStoreUnreachable
        expr: aikv_cluster_store_reachable == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot reach the cluster store"
          description: "Failover is unavailable, and a shard that loses a node goes down."
      - alert: AikvClusterStoreUnwritable
        expr: aikv_cluster_store_writable == 0 and aikv_cluster_store_reachable == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The cluster store is rejecting writes from {{ $labels.instance }}"
          description: "Usually etcd is over its quota: compact it, defragment it and disarm its alarm."
      - alert: AikvShardDegraded
        expr: >-
          redis_cluster_shard_nodes - redis_cluster_shard_nodes_in_sync > 0
          and aikv_cluster_node_master == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The shard of {{ $labels.instance }} has {{ $value }} nodes outside its in-sync set"
          description: "They cannot take over. The master's log says why they were removed."
      - alert: AikvShardAtMinimum
        expr: >-
          redis_cluster_shard_nodes_in_sync <= aikv_cluster_min_in_sync
          and redis_cluster_shard_nodes_in_sync < redis_cluster_shard_nodes
          and aikv_cluster_node_master == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The shard of {{ $labels.instance }} is down to {{ $value }} in-sync nodes"
          description: "It cannot lose another one and keep serving. Start or replace the missing nodes."
      - alert: AikvNodeNotInSync
        expr: aikv_cluster_node_in_sync == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is running but not in its shard's in-sync set"
          description: "It is still copying the data, or cannot replicate. See INFO replication and its log."
      - alert: AikvReplicaInconsistent
        expr: redis_cluster_node_inconsistent == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has other data than its master"
          description: "It will not be elected. aikv-cluster status names the slots and says what to do."
      - alert: AikvShardNeedsOperator
        expr: aikv_cluster_shard_problem == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The shard of {{ $labels.instance }} needs an operator"
          description: "aikv-cluster status says why, and what to do."
      - alert: AikvClusterFormatUnreadable
        expr: aikv_cluster_format_error == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot read the cluster's state"
          description: "A later release has written it. The node rejects commands until it is upgraded."
      - alert: AikvClusterUpgradeUnfinished
        expr: aikv_cluster_formats_held_back == 1
        for: 6h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is in a cluster with nodes of an older release"
          description: "Newer formats stay unused until all nodes are upgraded. See CLUSTER MEMBERS."
      - alert: AikvTransactionsInDoubt
        expr: redis_cluster_transactions_in_doubt > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot learn the outcome of cross-shard transactions"
          description: "Their slots stay locked until the deciding shard has a master that this node can reach."
      - alert: AikvBackupStale
        expr: aikv_backup_age_seconds{mode="continuous"} > 300 or aikv_backup_age_seconds{mode="once"} > 26 * 3600
        labels: { severity: warning }
        annotations:
          summary: "The last backup of {{ $labels.instance }} is {{ $value | humanizeDuration }} old"
          description: "Check that aikv-backup is running and that its storage accepts writes."
      - alert: AikvBackupMissing
        expr: max_over_time(aikv_backup_age_seconds{mode="continuous"}[1d]) unless ignoring (mode) aikv_backup_age_seconds
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has had no backup since it restarted"
          description: "Check that aikv-backup is running and can reach this server."

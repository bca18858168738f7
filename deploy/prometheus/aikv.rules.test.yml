# promtool test rules aikv.rules.test.yml
rule_files: [aikv.rules.yml]
evaluation_interval: 30s
tests:
  - interval: 30s
    input_series:
      - series: up{job="aikv", instance="a"}
        values: 1 1 1 0x10
      - series: redis_memory_used_bytes{instance="a"}
        values: 95x20
      - series: redis_memory_max_bytes{instance="a"}
        values: 100x20
      - series: aikv_memory_limit_bytes{instance="a"}
        values: 100x20
      # Without maxmemory the limit is that of the process.
      - series: aikv_memory_limit_bytes{instance="b"}
        values: 100x20
      - series: redis_memory_used_bytes{instance="b"}
        values: 95x20
      - series: redis_memory_max_bytes{instance="b"}
        values: 0x20
      - series: redis_aof_last_write_status{instance="a"}
        values: 0x20
      - series: redis_rdb_last_bgsave_status{instance="a"}
        values: 1x20
    alert_rule_test:
      - eval_time: 1m
        alertname: AikvDown
      - eval_time: 3m
        alertname: AikvDown
        exp_alerts:
          - exp_labels: { severity: critical, job: aikv, instance: a }
            exp_annotations:
              summary: a is not responding
              description: Prometheus has been unable to scrape the server for a minute.
      - eval_time: 6m
        alertname: AikvMemoryNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: a uses 95% of maxmemory
              description: At the limit, keys are evicted or writes are rejected, depending on maxmemory-policy.
      - eval_time: 6m
        alertname: AikvProcessNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: b }
            exp_annotations:
              summary: b uses 95% of the memory that its machine or container has for data
              description: This limit applies regardless of maxmemory. See MEMORY DOCTOR for details.
      - eval_time: 2m
        alertname: AikvCannotSave
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: a cannot persist its data
              description: Check the server log for the reason. A full disk is a common cause.
  - interval: 30s
    input_series:
      - series: aikv_cluster_store_reachable{instance="a"}
        values: 0x10
      - series: aikv_cluster_store_writable{instance="a"}
        values: 0x10
      - series: aikv_cluster_shard_down{instance="a"}
        values: 0x10
      - series: aikv_cluster_store_reachable{instance="b"}
        values: 1x10
      - series: aikv_cluster_store_writable{instance="b"}
        values: 0x10
      - series: aikv_cluster_shard_down{instance="b"}
        values: 1x10
    alert_rule_test:
      - eval_time: 2m
        alertname: AikvShardDown
        exp_alerts:
          - exp_labels: { severity: critical, instance: b }
            exp_annotations:
              summary: The shard of b cannot serve clients
              description: An in-sync node is unreachable and the shard cannot continue without it. Check the server log for the reason.
      - eval_time: 2m
        alertname: AikvClusterStoreUnreachable
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: a cannot reach the cluster store
              description: Failover is unavailable, and a shard that loses a node goes down.
      - eval_time: 2m
        alertname: AikvClusterStoreUnwritable
        exp_alerts:
          - exp_labels: { severity: critical, instance: b }
            exp_annotations:
              summary: The cluster store is rejecting writes from b
              description: "Usually etcd is over its quota: compact it, defragment it and disarm its alarm."
  - interval: 1m
    input_series:
      - series: redis_cluster_shard_nodes{instance="healthy"}
        values: 3x20
      - series: redis_cluster_shard_nodes_in_sync{instance="healthy"}
        values: 3x20
      - series: aikv_cluster_min_in_sync{instance="healthy"}
        values: 1x20
      - series: aikv_cluster_node_master{instance="healthy"}
        values: 1x20
      - series: aikv_cluster_node_in_sync{instance="healthy"}
        values: 1x20
      - series: redis_cluster_shard_nodes{instance="degraded"}
        values: 3x20
      - series: redis_cluster_shard_nodes_in_sync{instance="degraded"}
        values: 2x20
      - series: aikv_cluster_min_in_sync{instance="degraded"}
        values: 1x20
      - series: aikv_cluster_node_master{instance="degraded"}
        values: 1x20
      - series: aikv_cluster_node_in_sync{instance="degraded"}
        values: 1x20
      - series: redis_cluster_shard_nodes{instance="last"}
        values: 2x20
      - series: redis_cluster_shard_nodes_in_sync{instance="last"}
        values: 1x20
      - series: aikv_cluster_min_in_sync{instance="last"}
        values: 1x20
      - series: aikv_cluster_node_master{instance="last"}
        values: 1x20
      - series: aikv_cluster_node_in_sync{instance="last"}
        values: 1x20
      - series: redis_cluster_shard_nodes{instance="behind"}
        values: 2x20
      - series: redis_cluster_shard_nodes_in_sync{instance="behind"}
        values: 1x20
      - series: aikv_cluster_min_in_sync{instance="behind"}
        values: 1x20
      - series: aikv_cluster_node_master{instance="behind"}
        values: 0x20
      - series: aikv_cluster_node_in_sync{instance="behind"}
        values: 0x20
      - series: redis_cluster_shard_nodes{instance="alone"}
        values: 1x20
      - series: redis_cluster_shard_nodes_in_sync{instance="alone"}
        values: 1x20
      - series: aikv_cluster_min_in_sync{instance="alone"}
        values: 1x20
      - series: aikv_cluster_node_master{instance="alone"}
        values: 1x20
      - series: aikv_cluster_node_in_sync{instance="alone"}
        values: 1x20
      - series: redis_cluster_shard_nodes{instance="restarted"}
        values: 2x20
      - series: redis_cluster_shard_nodes_in_sync{instance="restarted"}
        values: 2 1 1 2x17
      - series: aikv_cluster_min_in_sync{instance="restarted"}
        values: 1x20
      - series: aikv_cluster_node_master{instance="restarted"}
        values: 1x20
      - series: aikv_cluster_node_in_sync{instance="restarted"}
        values: 1x20
      - series: aikv_cluster_format_error{instance="old"}
        values: 1x400
      - series: aikv_cluster_format_error{instance="new"}
        values: 0x400
      - series: aikv_cluster_formats_held_back{instance="old"}
        values: 0x400
      - series: aikv_cluster_formats_held_back{instance="new"}
        values: 1x400
      - series: redis_cluster_transactions_in_doubt{instance="stuck"}
        values: 2x20
      - series: redis_cluster_transactions_in_doubt{instance="resolved"}
        values: 0 1 0x18
      - series: redis_cluster_node_inconsistent{instance="stuck"}
        values: 1x20
      - series: aikv_cluster_shard_problem{instance="stuck"}
        values: 1x20
      - series: aikv_cluster_shard_problem{instance="resolved"}
        values: 0 1 0x18
    alert_rule_test:
      - eval_time: 2m
        alertname: AikvReplicaInconsistent
        exp_alerts:
          - exp_labels: { severity: critical, instance: stuck }
            exp_annotations:
              summary: stuck has other data than its master
              description: It will not be elected. aikv-cluster status names the slots and says what to do.
      - eval_time: 2m
        alertname: AikvShardNeedsOperator
        exp_alerts:
          - exp_labels: { severity: critical, instance: stuck }
            exp_annotations:
              summary: The shard of stuck needs an operator
              description: aikv-cluster status says why, and what to do.
      - eval_time: 2m
        alertname: AikvTransactionsInDoubt
        exp_alerts:
          - exp_labels: { severity: critical, instance: stuck }
            exp_annotations:
              summary: stuck cannot learn the outcome of cross-shard transactions
              description: Their slots stay locked until the deciding shard has a master that this node can reach.
      - eval_time: 9m
        alertname: AikvShardDegraded
      - eval_time: 11m
        alertname: AikvShardDegraded
        exp_alerts:
          - exp_labels: { severity: warning, instance: degraded }
            exp_annotations:
              summary: The shard of degraded has 1 nodes outside its in-sync set
              description: They cannot take over. The master's log says why they were removed.
          - exp_labels: { severity: warning, instance: last }
            exp_annotations:
              summary: The shard of last has 1 nodes outside its in-sync set
              description: They cannot take over. The master's log says why they were removed.
      - eval_time: 3m
        alertname: AikvShardAtMinimum
      - eval_time: 6m
        alertname: AikvShardAtMinimum
        exp_alerts:
          - exp_labels: { severity: critical, instance: last }
            exp_annotations:
              summary: The shard of last is down to 1 in-sync nodes
              description: It cannot lose another one and keep serving. Start or replace the missing nodes.
      - eval_time: 14m
        alertname: AikvNodeNotInSync
      - eval_time: 16m
        alertname: AikvNodeNotInSync
        exp_alerts:
          - exp_labels: { severity: warning, instance: behind }
            exp_annotations:
              summary: behind is running but not in its shard's in-sync set
              description: It is still copying the data, or cannot replicate. See INFO replication and its log.
      - eval_time: 1m
        alertname: AikvClusterFormatUnreadable
        exp_alerts:
          - exp_labels: { severity: critical, instance: old }
            exp_annotations:
              summary: old cannot read the cluster's state
              description: A later release has written it. The node rejects commands until it is upgraded.
      - eval_time: 5h
        alertname: AikvClusterUpgradeUnfinished
      - eval_time: 6h1m
        alertname: AikvClusterUpgradeUnfinished
        exp_alerts:
          - exp_labels: { severity: warning, instance: new }
            exp_annotations:
              summary: new is in a cluster with nodes of an older release
              description: Newer formats stay unused until all nodes are upgraded. See CLUSTER MEMBERS.
  - interval: 1m
    input_series:
      - series: aikv_backup_age_seconds{instance="a", mode="continuous"}
        values: 0+60x30
      - series: aikv_backup_age_seconds{instance="b", mode="once"}
        values: 0+60x30
      - series: aikv_backup_age_seconds{instance="c", mode="continuous"}
        values: 2 2 stale
    alert_rule_test:
      - eval_time: 10m
        alertname: AikvBackupStale
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, mode: continuous }
            exp_annotations:
              summary: The last backup of a is 10m 0s old
              description: Check that aikv-backup is running and that its storage accepts writes.
      - eval_time: 20m
        alertname: AikvBackupMissing
        exp_alerts:
          - exp_labels: { severity: warning, instance: c, mode: continuous }
            exp_annotations:
              summary: c has had no backup since it restarted
              description: Check that aikv-backup is running and can reach this server.

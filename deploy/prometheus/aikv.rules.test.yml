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

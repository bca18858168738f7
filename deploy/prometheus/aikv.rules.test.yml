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
              summary: a does not answer
              description: Prometheus has not reached the server for a minute.
      - eval_time: 6m
        alertname: AikvMemoryNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: a uses 95% of maxmemory
              description: Beyond it keys are evicted, or writes refused, as maxmemory-policy says.
      - eval_time: 6m
        alertname: AikvProcessNearlyFull
        exp_alerts:
          - exp_labels: { severity: warning, instance: b }
            exp_annotations:
              summary: b uses 95% of what one process holds
              description: This limit applies whatever maxmemory says. MEMORY DOCTOR has details.
      - eval_time: 2m
        alertname: AikvCannotSave
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: a cannot write its data
              description: The log of the server says why; often the disk is full.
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
              description: A node in sync is gone, and the shard cannot go on without it. The log says why.
      - eval_time: 2m
        alertname: AikvClusterStoreUnreachable
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: a does not reach the cluster's store
              description: No master can be replaced, and a shard that loses a node is down.
      - eval_time: 2m
        alertname: AikvClusterStoreUnwritable
        exp_alerts:
          - exp_labels: { severity: critical, instance: b }
            exp_annotations:
              summary: The cluster's store takes no changes from b
              description: "Usually etcd is over its quota: compact it, defragment it and disarm its alarm."

# Stuck: reads and writes of key x. `durable.routes` lists a region as open that d1 has dropped.
name: misses-quick-restart
summary: A datanode restarts between two heartbeats.
protocol: ../protocol.ts
bug: misses-quick-restart
nodes: [meta, storage, d1, d2, d3]
until: 12s
network: { latency: 5ms }
faults:
  - { do: crash, target: d1, at: 1020ms, for: 50ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

# Stuck: replica n1. Its `durable.logView` stays below `durable.view`, and its DoViewChange and StartViewChange loop.
name: misses-start-view
summary: The old primary is isolated while the next view starts.
protocol: ../protocol.ts
bug: misses-start-view
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: partition, shape: { isolate: n1 }, at: 1s, for: 1s }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

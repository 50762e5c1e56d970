# Stuck: replica n3. Its `volatile.phase` stays `recover`, so AcceptDecide loops without an Accepted.
name: asks-to-rejoin-once
summary: A follower restarts during a short partition.
protocol: ../protocol.ts
bug: asks-to-rejoin-once
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: crash, target: n3, at: 1s, for: 200ms }
  - { do: partition, shape: { isolate: n3 }, at: 1150ms, for: 100ms }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

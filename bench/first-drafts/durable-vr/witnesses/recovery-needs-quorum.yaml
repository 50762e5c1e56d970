# Stuck: the whole service. `volatile.recovery` stays empty at every replica, and Recovery loops without an answer.
name: recovery-needs-quorum
summary: All replicas restart together.
protocol: ../protocol.ts
bug: recovery-needs-quorum
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: crash, target: all, at: 1s, for: 200ms }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

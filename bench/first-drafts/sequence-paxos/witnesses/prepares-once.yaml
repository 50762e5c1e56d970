# Stuck: the whole service. `volatile.phase` stays `prepare` at the leader n2, which sends only Heartbeat.
name: prepares-once
summary: The leader stays down, and the Prepare of its successor is lost.
protocol: ../protocol.ts
bug: prepares-once
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: crash, target: n1, at: 1s }
  - { do: link, types: [Prepare], rule: { loss: 1 }, at: 1s, for: 600ms }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

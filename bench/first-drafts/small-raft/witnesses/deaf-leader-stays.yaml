# Stuck: the whole service. `volatile.role` stays leader at n1. Heartbeat loops, and every HeartbeatReply is lost.
name: deaf-leader-stays
summary: The leader can send to the other servers, but never hears from them again.
protocol: ../protocol.ts
bug: deaf-leader-stays
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, from: [n2, n3], types: [PreVote], rule: { loss: 1 }, at: 0ms, for: 500ms }
  - { do: partition, shape: { from: [n2, n3], to: n1 }, at: 1s }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

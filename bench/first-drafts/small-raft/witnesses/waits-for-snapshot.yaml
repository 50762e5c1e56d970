# Stuck: replica n3. `volatile.followers.n3.sendingSnapshot` stays true at n1.
name: waits-for-snapshot
summary: A follower is down when the leader sends it a snapshot.
protocol: ../protocol.ts
bug: waits-for-snapshot
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, from: [n2, n3], types: [PreVote], rule: { loss: 1 }, at: 0ms, for: 500ms }
  - { do: crash, target: n3, at: 1s, for: 1s }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

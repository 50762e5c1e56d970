# Stuck: replica n3. `volatile.followers.n3.inflight` stays at its limit at n1.
name: leaks-window
summary: A full window of appends to one follower is lost.
protocol: ../protocol.ts
bug: leaks-window
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, from: [n2, n3], types: [PreVote], rule: { loss: 1 }, at: 0ms, for: 500ms }
  - { do: link, to: n3, types: [Append], rule: { loss: 1 }, at: 1s, for: 1s }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

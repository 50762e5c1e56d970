# Stuck: replica n3. `durable.log` is empty at n1, which therefore sends n3 only heartbeats.
name: idle-purged
summary: A follower misses nine writes, the last of which compacts the log, and clients then only read.
protocol: ../protocol.ts
bug: idle-purged
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }] }
faults:
  - { do: link, from: [n2, n3], types: [PreVote], rule: { loss: 1 }, at: 0ms, for: 500ms }
  - { do: crash, target: n3, at: 900ms, for: 1s }
script:
  - { at: 1000ms, client: c4, target: n1, request: write, args: { key: x, value: 1 } }
  - { at: 1050ms, client: c4, target: n1, request: write, args: { key: x, value: 2 } }
  - { at: 1100ms, client: c4, target: n1, request: write, args: { key: x, value: 3 } }
  - { at: 1150ms, client: c4, target: n1, request: write, args: { key: x, value: 4 } }
  - { at: 1200ms, client: c4, target: n1, request: write, args: { key: x, value: 5 } }
  - { at: 1250ms, client: c4, target: n1, request: write, args: { key: x, value: 6 } }
  - { at: 1300ms, client: c4, target: n1, request: write, args: { key: x, value: 7 } }
  - { at: 1350ms, client: c4, target: n1, request: write, args: { key: x, value: 8 } }
  - { at: 1400ms, client: c4, target: n1, request: write, args: { key: x, value: 9 } }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

name: installs-old-snapshot
summary: Each snapshot takes 86 ms, and the answers of n3 are slow.
protocol: ../protocol.ts
bug: installs-old-snapshot
nodes: 3
until: 4s
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }], target: random, think: 20ms }
faults:
  - { do: link, from: all, to: all, types: [Install], rule: { latency: 86ms }, at: 0ms }
  - { do: link, from: n3, to: all, types: [Appended], rule: { latency: 30ms }, at: 0ms }
check: { consistency: linearizable, model: kv }

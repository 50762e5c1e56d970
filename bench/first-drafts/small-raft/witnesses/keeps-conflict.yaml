# Stuck: writes, and replica n1. `durable.log` at n1 keeps index 10 of term 1, so Append and Rejected loop.
name: keeps-conflict
summary: A deposed leader gets a snapshot that ends within its uncommitted entries, and then n3 stays down.
protocol: ../protocol.ts
bug: keeps-conflict
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, start: 2500ms, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, from: [n2, n3], types: [PreVote], rule: { loss: 1 }, at: 0ms, for: 500ms }
  - { do: partition, shape: { isolate: n1 }, at: 1s, for: 1s }
  - { do: link, from: n3, types: [PreVote], rule: { loss: 1 }, at: 1s, for: 1s }
  - { do: crash, target: n3, at: 2400ms }
script:
  - { at: 600ms, client: c4, target: n1, request: write, args: { key: x, value: 1001 } }
  - { at: 650ms, client: c4, target: n1, request: write, args: { key: x, value: 1002 } }
  - { at: 700ms, client: c4, target: n1, request: write, args: { key: x, value: 1003 } }
  - { at: 750ms, client: c4, target: n1, request: write, args: { key: x, value: 1004 } }
  - { at: 800ms, client: c4, target: n1, request: write, args: { key: x, value: 1005 } }
  - { at: 850ms, client: c4, target: n1, request: write, args: { key: x, value: 1006 } }
  - { at: 900ms, client: c4, target: n1, request: write, args: { key: x, value: 1007 } }
  - { at: 1050ms, client: c5, target: n1, request: write, args: { key: x, value: 1008 } }
  - { at: 1050ms, client: c6, target: n1, request: write, args: { key: x, value: 1009 } }
  - { at: 1800ms, client: c4, target: n2, request: write, args: { key: x, value: 1010 } }
  - { at: 1850ms, client: c4, target: n2, request: write, args: { key: x, value: 1011 } }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

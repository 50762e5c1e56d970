# Stuck: reads and writes of key x. `durable.tickets` at the server begins with the ticket of a finished job. Enqueue
# and Queued loop.
name: abandons-release
summary: A Release is lost.
protocol: ../protocol.ts
bug: abandons-release
nodes: [server, w1, w2]
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, target: random, start: 1200ms, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, from: w1, types: [Release], rule: { loss: 1 }, at: 1s, for: 50ms }
script:
  - { at: 1000ms, client: c4, target: w1, request: write, args: { key: x, value: 1001 } }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

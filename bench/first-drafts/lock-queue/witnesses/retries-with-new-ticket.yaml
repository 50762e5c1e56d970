# Stuck: reads and writes of key x. `durable.tickets` at the server begins with a ticket that w1 has forgotten. Enqueue
# and Queued loop.
name: retries-with-new-ticket
summary: The answer to an Enqueue is lost.
protocol: ../protocol.ts
bug: retries-with-new-ticket
nodes: [server, w1, w2]
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, target: random, start: 1200ms, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, to: w1, types: [Queued], rule: { loss: 1 }, at: 1s, for: 50ms }
script:
  - { at: 1000ms, client: c4, target: w1, request: write, args: { key: x, value: 1001 } }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

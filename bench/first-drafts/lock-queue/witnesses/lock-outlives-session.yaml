# Stuck: reads and writes of key x. `durable.tickets` at the server begins with a ticket of a closed session. Enqueue
# and Queued loop.
name: lock-outlives-session
summary: A worker restarts while it holds a lock.
protocol: ../protocol.ts
bug: lock-outlives-session
nodes: [server, w1, w2]
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, target: random, start: 1200ms, operations: [{ request: read }, { request: write }] }
faults:
  - { do: crash, target: w1, when: { delivered: Queued }, for: 100ms }
script:
  - { at: 1000ms, client: c4, target: w1, request: write, args: { key: x, value: 1001 } }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

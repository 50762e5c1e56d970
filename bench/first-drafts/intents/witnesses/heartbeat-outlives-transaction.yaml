# Stuck: transactions with key x. `durable.locks` keeps x at n1, and n3 sends Heartbeat for ever.
name: heartbeat-outlives-transaction
summary: The coordinator is cut off until its transaction has timed out.
protocol: ../protocol.ts
bug: heartbeat-outlives-transaction
nodes: 3
until: 12s
network: { latency: 5ms }
faults:
  - { do: partition, shape: { isolate: n3 }, when: { delivered: Lock }, for: 270ms }
script:
  - { at: 100ms, client: c4, target: n3, request: txn, args: [[append, x, 9001]] }
clients:
  count: 3
  target: random
  start: 1500ms
  operations:
    - { request: txn, args: [[r, y, null], [append, x, $unique]] }
    - { request: txn, args: [[r, x, null], [append, x, $unique]] }
    - { request: txn, args: [[r, z, null], [append, y, $unique], [append, z, $unique]] }
check: { isolation: strict-serializable }
progress: 2s

# Stuck: transactions with key x. An ended transaction is first in `durable.queues.x`.
name: promotes-ended-waiter
summary: A waiter ends before the holder, whose grant was lost.
protocol: ../protocol.ts
bug: promotes-ended-waiter
nodes: [storage, cn1, cn2, cn3]
until: 12s
network: { latency: 5ms }
faults:
  - { do: link, from: storage, to: cn1, types: [Granted], rule: { loss: 1 }, at: 0ms, for: 200ms }
  - { do: crash, target: cn2, at: 150ms, for: 50ms }
script:
  - { at: 100ms, client: c4, target: cn1, request: txn, args: [[append, x, 9001]] }
  - { at: 120ms, client: c5, target: cn2, request: txn, args: [[append, x, 9002]] }
clients:
  count: 3
  target: { nodes: [cn2, cn3] }
  start: 1500ms
  operations:
    - { request: txn, args: [[r, y, null], [append, x, $unique]] }
    - { request: txn, args: [[r, x, null], [append, x, $unique]] }
    - { request: txn, args: [[r, z, null], [append, y, $unique], [append, z, $unique]] }
check: { isolation: strict-serializable }
progress: 2s

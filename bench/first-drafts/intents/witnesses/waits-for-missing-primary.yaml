# Stuck: transactions with key x. `durable.locks` keeps x at n1, and n2 ignores every CheckStatus.
name: waits-for-missing-primary
summary: The shard of the primary key is down during a transaction.
protocol: ../protocol.ts
bug: waits-for-missing-primary
nodes: 3
until: 12s
network: { latency: 5ms }
faults:
  - { do: crash, target: n2, at: 50ms, for: 500ms }
script:
  - { at: 100ms, client: c4, target: n3, request: txn, args: [[append, y, 9001], [append, x, 9002]] }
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

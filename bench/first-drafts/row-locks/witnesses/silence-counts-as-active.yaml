# Stuck: transactions with key x. The storage node sends IsActive to cn1 for ever.
name: silence-counts-as-active
summary: A compute node is lost while it holds a lock.
protocol: ../protocol.ts
bug: silence-counts-as-active
nodes: [storage, cn1, cn2, cn3]
until: 12s
network: { latency: 5ms }
faults:
  - { do: crash, target: cn1, when: { delivered: Lock } }
script:
  - { at: 100ms, client: c4, target: cn1, request: txn, args: [[append, x, 9001]] }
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

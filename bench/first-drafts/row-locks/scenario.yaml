name: row-locks
summary: A storage node and three compute nodes.
protocol: ./protocol.ts
nodes: [storage, cn1, cn2, cn3]
until: 6s
clients:
  count: 3
  target: { nodes: [cn1, cn2, cn3] }
  operations:
    - { request: txn, args: [[r, x, null], [append, y, $unique], [r, z, null]] }
    - { request: txn, args: [[r, y, null], [append, x, $unique]] }
    - { request: txn, args: [[append, x, $unique], [append, y, $unique]] }
    - { request: txn, args: [[append, y, $unique], [append, z, $unique], [append, x, $unique]] }
    - { request: txn, args: [[r, x, null], [append, x, $unique]] }
    - { request: txn, args: [[r, z, null], [append, y, $unique], [append, z, $unique]] }
    - { request: txn, args: [[r, x, null], [r, y, null], [r, z, null]] }
    - { request: txn, args: [[append, z, $unique], [r, x, null], [r, z, null]] }
check: { isolation: strict-serializable }
progress: 2s
swarm: { permanent: { not: storage } }

# Stuck: reads and writes of key x. At the donor, `durable.outgoing` stays in the phase `committing`, because
# `volatile.hasTask` is false.
name: orphaned-move
summary: A donor restarts just before it commits a move.
protocol: ../protocol.ts
bug: orphaned-move
nodes: [ctl, g1, g2, g3]
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, target: random, retry: true, operations: [{ request: read }, { request: write }] }
faults:
  - { do: crash, target: subject, when: { delivered: Cloned }, for: 5ms }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

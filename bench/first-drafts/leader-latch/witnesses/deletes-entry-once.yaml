# Stuck: the oldest entry in `durable.folder` has a ticket that its owner has abandoned.
name: deletes-entry-once
summary: The leader loses its connection, but not its session.
protocol: ../protocol.ts
bug: deletes-entry-once
nodes: [store, app1, app2, app3]
until: 12s
network: { latency: 5ms }
faults:
  - { do: partition, shape: { isolate: leader }, at: 1s, for: 380ms }

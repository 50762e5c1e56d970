# Stuck: the peers of n1 keep it as dead at incarnation 2, while it announces incarnation 1.
name: ignores-stale-alive
summary: A member refutes one accusation, and later restarts.
protocol: ../protocol.ts
bug: ignores-stale-alive
nodes: 5
until: 12s
network: { latency: 5ms }
faults:
  - { do: partition, shape: { isolate: n1 }, at: 500ms, for: 1s }
  - { do: crash, target: n1, at: 2500ms, for: 1s }

# Stuck: all requests. `volatile.candidates` lacks db3 at the monitor.
name: waits-for-every-standby
summary: A standby is lost, and the primary restarts later.
protocol: ../protocol.ts
bug: waits-for-every-standby
nodes: [monitor, db1, db2, db3]
until: 12s
network: { latency: 5ms }
faults:
  - { do: crash, target: db3, at: 500ms }
  - { do: crash, target: db1, at: 1s, for: 1s }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

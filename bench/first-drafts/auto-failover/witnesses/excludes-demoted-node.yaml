# Stuck: all requests. `durable.demoted` stays db1 at the monitor.
name: excludes-demoted-node
summary: The second primary is lost before the first returns.
protocol: ../protocol.ts
bug: excludes-demoted-node
nodes: [monitor, db1, db2, db3]
until: 12s
network: { latency: 5ms }
faults:
  - { do: crash, target: db1, at: 500ms, for: 1600ms }
  - { do: crash, target: primary, at: 2s }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

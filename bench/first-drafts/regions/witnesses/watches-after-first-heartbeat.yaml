# Stuck: reads and writes of key x. `durable.routes` keeps d1 as an owner.
name: watches-after-first-heartbeat
summary: A datanode is lost while the meta server restarts.
protocol: ../protocol.ts
bug: watches-after-first-heartbeat
nodes: [meta, storage, d1, d2, d3]
until: 12s
network: { latency: 5ms }
faults:
  - { do: crash, target: meta, at: 1s, for: 300ms }
  - { do: crash, target: d1, at: 1100ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]
# Without this claim, a partial outage is excused while a node is down.
swarm: { permanent: true }

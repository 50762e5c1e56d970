# Stuck: reads and writes of key x. `durable.prepared` keeps x at rm1 and rm2.
name: forgets-transactions
summary: The coordinator restarts between the two phases.
protocol: ../protocol.ts
bug: forgets-transactions
nodes: [coordinator, rm1, rm2]
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, start: 500ms, operations: [{ request: read }, { request: write }] }
faults:
  - { do: crash, target: coordinator, when: { delivered: Prepare }, for: 100ms }
script:
  - { at: 100ms, client: c4, target: coordinator, request: write, args: { key: x, value: 1001 } }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

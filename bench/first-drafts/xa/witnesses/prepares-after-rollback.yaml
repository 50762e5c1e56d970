# Stuck: writes of key x, and its reads at rm2. `durable.prepared` keeps x at rm2.
name: prepares-after-rollback
summary: A rollback overtakes its Prepare.
protocol: ../protocol.ts
bug: prepares-after-rollback
nodes: [coordinator, rm1, rm2]
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, start: 500ms, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, to: rm2, types: [Prepare], rule: { latency: 300ms }, at: 50ms, for: 100ms }
script:
  - { at: 100ms, client: c4, target: coordinator, request: write, args: { key: x, value: 1001 } }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

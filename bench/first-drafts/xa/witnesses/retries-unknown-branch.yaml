# Stuck: writes of key x. `durable.transactions` keeps x at the coordinator, and Rollback and UnknownBranch loop.
name: retries-unknown-branch
summary: A Prepare is lost, so its rollback finds no branch.
protocol: ../protocol.ts
bug: retries-unknown-branch
nodes: [coordinator, rm1, rm2]
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, start: 500ms, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, to: rm2, types: [Prepare], rule: { loss: 1 }, at: 50ms, for: 100ms }
script:
  - { at: 100ms, client: c4, target: coordinator, request: write, args: { key: x, value: 1001 } }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

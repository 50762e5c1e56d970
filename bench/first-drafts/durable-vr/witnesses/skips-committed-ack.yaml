# Stuck: the whole service. `durable.commit` is 1 at n1 and 0 at the primary n2, whose Prepare for op 1 loops without a
# PrepareOk.
name: skips-committed-ack
summary: Only the old primary knows that an op is committed, and the other backup then stays down.
protocol: ../protocol.ts
bug: skips-committed-ack
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, start: 2s, operations: [{ request: read }, { request: write }] }
faults:
  - { do: partition, shape: { isolate: n1 }, at: 1030ms, for: 1s }
  - { do: link, from: n3, to: n2, types: [PrepareOk], rule: { loss: 1 }, at: 1s, for: 1s }
  - { do: crash, target: n3, at: 1900ms }
script:
  - { at: 1005ms, client: c4, target: n1, request: write, args: { key: x, value: 1001 } }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

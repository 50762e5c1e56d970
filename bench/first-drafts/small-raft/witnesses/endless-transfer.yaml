# Stuck: writes. `volatile.transfer` stays set at n1.
name: endless-transfer
summary: The TimeoutNow of a transfer is lost.
protocol: ../protocol.ts
bug: endless-transfer
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, from: [n2, n3], types: [PreVote], rule: { loss: 1 }, at: 0ms, for: 500ms }
  - { do: link, types: [TimeoutNow], rule: { loss: 1 }, at: 1s, for: 500ms }
script:
  - { at: 1100ms, client: c4, target: n1, request: transfer, args: { to: n2 } }
check: { consistency: linearizable, model: kv, leaveOut: [transfer] }
progress: 2s
strict: [stall]

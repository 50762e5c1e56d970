# Stuck: the whole service. n1 has the longer log and n2 the later `durable.term`, so PreVote and a refusing
# PreVoteReply loop.
name: ignores-refusal-term
summary: An isolated leader appends an entry while n2 raises its term, and then n3 stays down.
protocol: ../protocol.ts
bug: ignores-refusal-term
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, from: [n2, n3], types: [PreVote], rule: { loss: 1 }, at: 0ms, for: 500ms }
  - { do: partition, shape: { isolate: n1 }, at: 1s, for: 1s }
  - { do: link, from: n3, types: [PreVote], rule: { loss: 1 }, at: 1s, for: 1s }
  - { do: link, types: [Vote], rule: { loss: 1 }, at: 1s, for: 1s }
  - { do: crash, target: n3, at: 1900ms }
script:
  - { at: 1050ms, client: c4, target: n1, request: write, args: { key: x, value: 1001 } }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

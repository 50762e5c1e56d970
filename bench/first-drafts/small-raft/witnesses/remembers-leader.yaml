# Stuck: the whole service. `volatile.leader` stays n1 at n2 and n3, so PreVote and a refusing PreVoteReply loop.
name: remembers-leader
summary: The leader crashes and stays down.
protocol: ../protocol.ts
bug: remembers-leader
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: link, from: [n2, n3], types: [PreVote], rule: { loss: 1 }, at: 0ms, for: 500ms }
  - { do: crash, target: n1, at: 1s }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

# Stuck: the whole service. `durable.view` stays 1 at n1 and n3, whose primary n2 is down. DoViewChange and
# RequestStartView loop.
name: no-view-change-timeout
summary: The next primary crashes as its view change begins, and stays down.
protocol: ../protocol.ts
bug: no-view-change-timeout
nodes: 3
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, operations: [{ request: read }, { request: write }] }
faults:
  - { do: partition, shape: { isolate: n1 }, at: 1s, for: 600ms }
  - { do: link, types: [DoViewChange], rule: { loss: 1 }, at: 1s, for: 500ms }
  - { do: crash, target: n2, at: 1450ms }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

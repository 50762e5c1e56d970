# Stuck: the whole service. `durable.session` stays 1 at both workers, and KeepAlive and Expired loop.
name: keeps-expired-session
summary: The server is isolated for longer than the session timeout.
protocol: ../protocol.ts
bug: keeps-expired-session
nodes: [server, w1, w2]
until: 12s
network: { latency: 5ms }
clients: { count: 3, keys: 2, target: random, operations: [{ request: read }, { request: write }] }
faults:
  - { do: partition, shape: { isolate: server }, at: 1s, for: 1s }
check: { consistency: linearizable, model: kv }
progress: 2s
strict: [stall]

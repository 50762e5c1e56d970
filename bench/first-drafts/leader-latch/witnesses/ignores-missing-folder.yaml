# Stuck: the store answers every List with NoFolder.
name: ignores-missing-folder
summary: The store is cut off until all sessions have expired.
protocol: ../protocol.ts
bug: ignores-missing-folder
nodes: [store, app1, app2, app3]
until: 12s
network: { latency: 5ms }
faults:
  - { do: partition, shape: { isolate: store }, at: 1s, for: 1s }

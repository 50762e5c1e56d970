name: lists-at-any-revision
summary: The agent waits at the stalled m1 until m2 has compacted, and then lists at m1.
protocol: ../protocol.ts
bug: lists-at-any-revision
nodes: [primary, m1, m2, agent1]
until: 3s
network: { latency: 2ms }
script:
  - { at: 100ms, client: c1, request: put, args: { key: x, value: 1 }, target: primary }
  - { at: 300ms, client: c1, request: put, args: { key: x, value: 2 }, target: primary }
  - { at: 800ms, client: c1, request: put, args: { key: x, value: 3 }, target: primary }
  - { at: 900ms, client: c1, request: put, args: { key: x, value: 4 }, target: primary }
faults:
  - { do: partition, shape: { groups: [m1, primary] }, at: 200ms }
  - { do: pause, target: agent1, at: 1300ms, for: 400ms }

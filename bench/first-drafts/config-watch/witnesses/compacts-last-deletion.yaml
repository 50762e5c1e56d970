name: compacts-last-deletion
summary: The agent is cut off just before a deletion, at whose revision the primary then compacts.
protocol: ../protocol.ts
bug: compacts-last-deletion
nodes: [primary, m1, m2, agent1]
until: 3s
network: { latency: 2ms }
script:
  - { at: 100ms, client: c1, request: put, args: { key: x, value: 1 }, target: primary }
  - { at: 400ms, client: c1, request: remove, args: { key: x }, target: primary }
  - { at: 1500ms, client: c1, request: put, args: { key: y, value: 2 }, target: primary }
faults:
  - { do: link, from: [m1, m2], to: agent1, types: [Changes], rule: { loss: 1 }, at: 300ms, for: 900ms }

name: restore-skips-watches
summary: The member that the agent watches misses more changes than the log keeps.
protocol: ../protocol.ts
bug: restore-skips-watches
nodes: [primary, m1, m2, agent1]
until: 3s
network: { latency: 2ms }
script:
  - { at: 100ms, client: c1, request: put, args: { key: x, value: 1 }, target: primary }
  - { at: 110ms, client: c1, request: put, args: { key: y, value: 2 }, target: primary }
  - { at: 120ms, client: c1, request: put, args: { key: y, value: 3 }, target: primary }
  - { at: 130ms, client: c1, request: put, args: { key: y, value: 4 }, target: primary }
  - { at: 140ms, client: c1, request: put, args: { key: y, value: 5 }, target: primary }
  - { at: 150ms, client: c1, request: put, args: { key: y, value: 6 }, target: primary }
  - { at: 160ms, client: c1, request: put, args: { key: y, value: 7 }, target: primary }
  - { at: 170ms, client: c1, request: put, args: { key: y, value: 8 }, target: primary }
  - { at: 180ms, client: c1, request: put, args: { key: y, value: 9 }, target: primary }
  - { at: 500ms, client: c1, request: put, args: { key: y, value: 10 }, target: primary }
faults:
  - { do: pause, target: m2, at: 90ms, for: 110ms }

name: restore-rewinds-watches
summary: The agent moves to m1 while m1 installs a snapshot that is two changes behind the agent.
protocol: ../protocol.ts
bug: restore-rewinds-watches
nodes: [primary, m1, m2, agent1]
until: 3s
network: { latency: 2ms }
script:
  - { at: 500ms, client: c1, request: put, args: { key: x, value: 1 }, target: primary }
  - { at: 510ms, client: c1, request: put, args: { key: y, value: 2 }, target: primary }
  - { at: 520ms, client: c1, request: put, args: { key: y, value: 3 }, target: primary }
  - { at: 530ms, client: c1, request: put, args: { key: y, value: 4 }, target: primary }
  - { at: 540ms, client: c1, request: put, args: { key: y, value: 5 }, target: primary }
  - { at: 550ms, client: c1, request: put, args: { key: y, value: 6 }, target: primary }
  - { at: 560ms, client: c1, request: put, args: { key: y, value: 7 }, target: primary }
  - { at: 570ms, client: c1, request: put, args: { key: y, value: 8 }, target: primary }
  - { at: 580ms, client: c1, request: put, args: { key: y, value: 9 }, target: primary }
  - { at: 660ms, client: c1, request: put, args: { key: x, value: 10 }, target: primary }
  - { at: 670ms, client: c1, request: put, args: { key: x, value: 11 }, target: primary }
faults:
  - { do: pause, target: m1, at: 490ms, for: 150ms }

name: overlapping-faults
summary: Faults, selectors and links whose meaning differs between the runtime versions 9 and 10.
protocol: abd
nodes: 4
until: 1s
network: { bandwidth: 20000 }
clients: { count: 2, operations: [{ request: read }, { request: write }], timeout: 100ms }
availability: 0.99
faults:
  - { do: crash, target: n1, at: 100ms, for: 200ms }
  - { do: crash, target: n1, at: 200ms }
  - { do: pause, target: n2, at: 300ms, for: 50ms, every: 300ms }
  - { do: partition, shape: { halves: true }, at: 400ms, for: 100ms }
  - { do: link, rule: { bandwidth: 100 }, at: 700ms, for: 100ms }

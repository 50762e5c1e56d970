name: sweeps-by-old-marks
summary: An orphan is tagged again between the marking and the sweep.
protocol: ../protocol.ts
bug: sweeps-by-old-marks
nodes: [catalog, store, collector, api1]
until: 2s
network: { latency: 2ms }
check: { consistency: linearizable, model: ../model.ts }
script:
  - { at: 100ms, client: c1, request: push, args: { key: x, layer: alpine }, target: api1 }
  - { at: 200ms, client: c1, request: untag, args: { key: x }, target: api1 }
  - { at: 410ms, client: c1, request: push, args: { key: y, layer: alpine }, target: api1 }
  - { at: 600ms, client: c1, request: pull, args: { key: y }, target: api1 }

name: retry-reports-conflict
summary: The first reply to a commit is lost.
protocol: ../protocol.ts
bug: retry-reports-conflict
nodes: [catalog, store, collector, api1]
until: 2s
network: { latency: 2ms }
check: { consistency: linearizable, model: ../model.ts }
script:
  - { at: 100ms, client: c1, request: push, args: { key: x, layer: alpine }, target: api1 }
  - { at: 600ms, client: c1, request: pull, args: { key: x }, target: api1 }
faults:
  - { do: link, from: catalog, to: api1, types: [Decided], rule: { loss: 1 }, at: 0ms, for: 200ms }

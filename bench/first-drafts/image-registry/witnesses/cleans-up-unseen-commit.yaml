name: cleans-up-unseen-commit
summary: Both attempts of a commit arrive after the server has looked for it.
protocol: ../protocol.ts
bug: cleans-up-unseen-commit
nodes: [catalog, store, collector, api1]
until: 2s
network: { latency: 2ms }
check: { consistency: linearizable, model: ../model.ts }
script:
  - { at: 100ms, client: c1, request: push, args: { key: x, layer: alpine }, target: api1 }
  - { at: 1000ms, client: c1, request: pull, args: { key: x }, target: api1 }
  - { at: 1100ms, client: c1, request: push, args: { key: y, layer: alpine }, target: api1 }
  - { at: 1200ms, client: c1, request: pull, args: { key: y }, target: api1 }
faults:
  - { do: link, from: api1, to: catalog, types: [Commit], rule: { latency: 500ms }, at: 0ms, for: 400ms }
